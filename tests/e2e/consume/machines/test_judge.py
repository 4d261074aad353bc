"""Tests the judge with made-up diaries. It needs neither Kafka nor the programs. The times are seconds of a short day."""

import pathlib
import unittest

import failure_counts
import judge
from diary import MAX_IN_FLIGHT, NOTICE_SECONDS, Alarm, Decision, Diary, Event, Listing, Period, Post, Refund, Request, Verdict

ORDER = "SO-1"
PLACE = "orders/0 @1"
REMINDER = Alarm("dlq", "warn", count=1)


def stored(status, at, order=ORDER):
    return Event(order, status, produced=at - 1, written=at - 1, stored=at, requests=[Request(at, 200)])


def verdict(at, *alarms, **figures):
    level = alarms[0].level.upper() if alarms else "OK"
    return Verdict(level, at, at + 1, level, list(alarms), **figures)


def result(may_be_booked=False, fates=()):
    return {"may_be_booked": may_be_booked, "events": [{"record": place, "fate": fate} for place, fate in fates]}


class Judged(unittest.TestCase):
    """Each test begins with a flawless day, on which one order is created and paid."""

    RULE = 0

    def setUp(self):
        self.created, self.paid = stored("created", 2), stored("paid", 4)
        self.diary = Diary(orders={ORDER: [self.created, self.paid]}, verdicts=[verdict(50)], last_verdict=verdict(55))
        self.show("paid")

    def show(self, status):
        self.diary.statuses = [{"id": ORDER, "status": status}]

    def refuse_payment(self):
        """The monitor lists the refusal, and a person has dismissed it."""
        self.paid.stored, self.paid.requests = float("inf"), [Request(4, 422)]
        self.paid.letters, self.paid.places = [(5, set())], [PLACE]
        self.diary.refusals = [{"record": PLACE, "order_id": ORDER, "status": "paid", "is_open": False}]
        self.diary.dismissed = [PLACE]
        self.show("created")

    def refund(self, at):
        refund = Refund(ORDER, begin=at, closed=at, confirmed=at + 1, results=[(at, result())])
        self.created.refund = self.paid.refund = refund
        return refund

    def accepts(self):
        self.assertEqual(judge.judge(self.diary), [])

    def excuses(self, exception):
        self.assertEqual([(rule, breach.exception) for rule, breach in judge.judge(self.diary)], [(self.RULE, exception)])

    def objects(self, words):
        self.excuses("")
        self.assertIn(words, judge.judge(self.diary)[0][1].text)


class OkLeavesNothingOpen(Judged):
    RULE = 5

    def test_a_refusal_warns_until_its_event_is_stored(self):
        self.paid.letters, self.paid.stored = [(5, set())], 40
        self.accepts()
        self.paid.stored = 60
        self.objects("was OK")


class NothingIsLost(Judged):
    RULE = 1

    def test_stored_events(self):
        self.accepts()

    def test_an_event_without_an_outcome(self):
        self.refuse_payment()
        self.accepts()
        self.paid.letters = []
        self.objects("neither stored nor a dead letter")

    def test_a_dead_letter_that_the_monitor_does_not_list(self):
        self.refuse_payment()
        self.diary.refusals = []
        self.objects("does not list")

    def test_after_a_loss_an_event_must_still_be_stored_or_a_dead_letter(self):
        self.refuse_payment()
        self.diary.refusals, self.diary.has_loss = [], True
        self.accepts()
        self.paid.letters = []
        self.objects("neither stored nor a dead letter")

    def test_a_refusal_that_nobody_has_closed(self):
        self.refuse_payment()
        self.diary.dismissed, self.diary.verdicts = [], []
        self.objects("left the inbox by itself")


class DecisionsHold(Judged):
    RULE = 2

    def test_a_dismissed_event_is_stored_only_after_it_is_reopened(self):
        self.paid.settled = [Decision("dismissed", 3, 3.5)]
        self.accepts()
        self.paid.settled = [Decision("dismissed", 3)]
        self.objects("was dismissed, and then stored")

    def test_a_pause_holds_back_a_new_event(self):
        self.diary.pauses = [Period("a pause", 2.5, 3.5)]
        self.accepts()
        self.diary.pauses = [Period("a pause", 2.5, 10)]
        self.objects("attempted in a pause")

    def test_a_closing_gives_up_only_what_its_refund_covers(self):
        self.refuse_payment()
        self.paid.letters = [(5, {"dlq.closed-ms"})]
        self.objects("which no refund covers")
        self.refund(4)
        self.accepts()

    def test_a_refund_that_comes_too_late_says_so(self):
        refund = self.refund(3.5)
        self.objects("the story does not say")
        refund.too_late = {"paid"}
        self.objects("no alarm says")
        self.diary.last_verdict = verdict(2000)
        self.accepts()

    def test_a_refund_warns_of_an_unanswered_event(self):
        self.paid.requests, self.paid.letters = [Request(4, None)], [(5, set())]
        refund = self.refund(20)
        self.objects("does not warn")
        refund.results = [(20, result(may_be_booked=True))]
        self.accepts()

    def test_a_refund_calls_only_a_stored_event_processed(self):
        self.refuse_payment()
        self.created.places = ["orders/0 @0"]
        refund = self.refund(10)
        refund.results = [(10, result(fates=[("orders/0 @0", "processed"), (PLACE, "given up")]))]
        self.accepts()
        refund.results = [(10, result(fates=[(PLACE, "processed")]))]
        self.objects("processed, which is not stored")
        refund.results = [(10, result(fates=[("orders/0 @0", "given up")]))]
        self.objects("given up, which is stored")
        refund.results = [(10, result(fates=[("orders/0 @9", "given up")]))]
        self.objects("no record of that order")


class SequenceHolds(Judged):
    RULE = 3

    def test_an_event_that_overtakes_another_even_after_a_loss(self):
        self.paid.requests.insert(0, Request(1.5, 503))
        self.objects("has arrived before created was stored")
        self.diary.has_loss = True
        self.objects("has arrived before created was stored")

    def test_a_watcher_has_not_seen_that_a_retrying_later_event_has_just_succeeded(self):
        self.diary.is_alone, self.diary.commands = False, [Period("producer --redrive", 10, 12)]
        self.created.letters, self.created.copies = [(2, set())], [11]
        self.created.stored, self.created.requests = 12, [Request(2, 422), Request(12, 200)]
        self.paid.stored, self.paid.requests = 9, [Request(4, 502), Request(9, 200)]
        self.excuses(judge.OVERTAKEN)
        self.diary.is_alone = True
        self.objects("sent again after paid")

    def test_a_redrive_sends_only_what_is_not_stored(self):
        self.diary.commands = [Period("producer --redrive", 10, 12)]
        self.paid.copies = [11]
        self.objects("was stored, and then sent again")
        self.paid.stored, self.paid.requests, self.paid.letters = 13, [Request(4, 422), Request(13, 200)], [(5, set())]
        self.accepts()

    def test_a_watcher_misses_a_success_only_if_no_commit_has_told_it(self):
        self.diary.is_alone = False
        self.paid.stored, self.paid.requests, self.paid.letters = 9, [Request(4, 422), Request(9, 200)], [(5, set())]
        self.diary.breaks = [Period("SIGKILL", 6, 7)]
        self.diary.commands, self.paid.copies = [Period("producer --redrive", 10, 12)], [11]
        self.excuses(judge.UNSEEN)
        self.diary.commands, self.paid.copies = [Period("producer --redrive", 100, 102)], [101]
        self.objects("was stored, and then sent again")
        self.diary.breaks.append(Period("SIGKILL", 9.5, 10))
        self.excuses(judge.UNSEEN)

    def test_a_success_is_repeated_only_for_an_idempotent_handler(self):
        self.paid.requests.append(Request(20, 200))
        self.accepts()
        self.diary.is_idempotent = False
        self.objects("was repeated after 200")
        self.diary.breaks = [Period("a kill", 5, 15)]
        self.excuses(judge.UNCOMMITTED)

    def repeat_after_rush(self, order):
        event = stored("created", 6, order)
        event.requests.append(Request(30, 200))
        self.diary.orders[order] = [event]
        self.diary.statuses.append({"id": order, "status": "created"})

    def test_an_outage_of_kafka_repeats_only_the_requests_in_flight(self):
        self.diary.rush_end = 20
        for number in range(MAX_IN_FLIGHT):
            self.repeat_after_rush(f"RUSH-{number}")
        self.accepts()
        self.repeat_after_rush("RUSH-LAST")
        self.objects("an outage of Kafka has repeated")


class VerdictIsTrue(Judged):
    RULE = 4

    def test_a_healthy_shop_has_no_crit(self):
        self.diary.verdicts.append(verdict(60, Alarm("progress", "crit")))
        self.diary.healthy = [Period("morning", 0, 55)]
        self.accepts()
        self.diary.healthy = [Period("morning", 0, 65)]
        self.objects("a healthy shop was CRIT")

    def test_an_alarm_lasts_as_long_as_its_outage(self):
        self.diary.verdicts += [verdict(60, Alarm("processor", "warn"), is_handler_down=True), verdict(70)]
        self.diary.outages = [Period("maintenance", 55, 65, "handler")]
        self.accepts()
        self.diary.outages = [Period("maintenance", 55, 75, "handler")]
        self.objects("after the alarm for maintenance")
        self.diary.verdicts[-1] = verdict(70, REMINDER)
        self.objects("after the alarm for maintenance")

    def test_the_alarm_of_another_trouble_may_end(self):
        self.diary.verdicts += [verdict(60, Alarm("progress", "crit", waits=True)), verdict(70)]
        self.diary.outages = [Period("maintenance", 55, 75, "handler")]
        self.accepts()
        self.diary.outages = [Period("maintenance", 55, 75, "kafka")]
        self.objects("after the alarm for maintenance")

    def test_unserved_orders_raise_an_alarm_in_time_and_with_a_remedy(self):
        due = 101 + NOTICE_SECONDS
        waiting = stored("created", 1000, "SO-2")
        waiting.written = 101
        self.diary.orders["SO-2"] = [waiting]
        self.diary.statuses.append({"id": "SO-2", "status": "created"})
        self.diary.stops = [Period("a stranger", 100, 999, "old-importer")]
        alarm = Alarm("progress", "crit", "old-importer holds partition 0", remedy="stop it")
        post = self.diary.posts["a"] = Post([verdict(due - 10), verdict(due + 20, alarm)])
        self.accepts()
        post.verdicts[0] = verdict(due + 10)
        self.objects("orders waited unserved under OK")
        post.verdicts = [verdict(due + 20, alarm._replace(remedy=None))]
        self.objects("no alarm has named the cause and the remedy")


class RepairEndsAll(Judged):
    RULE = 5

    def test_an_alarm_in_the_evening(self):
        self.diary.last_verdict = verdict(55, REMINDER)
        self.objects("the day ends with WARN")
        self.refund(3.5).too_late = {"paid"}
        self.excuses(judge.REMINDER)
        self.diary.last_verdict = verdict(55, REMINDER, Alarm("progress", "warn"))
        self.objects("the day ends with WARN")

    def test_a_refusal_that_stays_open(self):
        self.refuse_payment()
        self.diary.refusals[0]["is_open"] = True
        self.objects("leave paid of SO-1 open")

    def test_only_a_refunded_order_is_closed_by_hand(self):
        self.show("closed by hand")
        self.objects("the monitor shows closed by hand")
        self.refund(10)
        self.accepts()


class FailureCounts(Judged):
    def test_a_payment_that_is_stored_while_its_request_hangs_heals_only_with_a_response(self):
        self.paid.requests = [Request(4, None), Request(20, 200)]
        self.assertIsNone(failure_counts.sure_fate(self.diary, self.paid, Listing("failures", 15, 16)))
        self.assertEqual(failure_counts.sure_fate(self.diary, self.paid, Listing("failures", 30, 31)), "healed")

    def test_so_does_one_that_was_sent_again(self):
        self.paid.letters, self.paid.copies = [(2, "rejected")], [3]
        self.paid.requests = [Request(1, 422), Request(4, None), Request(20, 200)]
        self.assertIsNone(failure_counts.sure_fate(self.diary, self.paid, Listing("failures", 15, 16)))
        self.assertEqual(failure_counts.sure_fate(self.diary, self.paid, Listing("failures", 30, 31)), "processed")

    def test_a_repetition_after_the_listing_leaves_the_fate_sure(self):
        self.paid.requests = [Request(4, None), Request(20, 200), Request(200, 200)]
        self.assertEqual(failure_counts.sure_fate(self.diary, self.paid, Listing("failures", 30, 31)), "healed")


class Rules(unittest.TestCase):
    def test_the_page_of_the_rules_names_each_exception(self):
        page = pathlib.Path(__file__).with_name("rules.md").read_text()
        self.assertEqual([name for name in judge.EXCEPTIONS if f"\n| {name}. |" not in page], [])


if __name__ == "__main__":
    unittest.main()
