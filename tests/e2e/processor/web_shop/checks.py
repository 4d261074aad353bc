"""What a person must see. The application's database decides what has really happened to an order."""

import json
import re
import time
from collections import Counter
from datetime import datetime

from harness import PROVIDERS, Report, Shop, event_of, is_deferral, provider_of

DATABASE_ERROR = "unable to open database file"
FAILING_PROVIDER = PROVIDERS[0]
POISON_ERRORS = (": quantity: ", "division by zero")
GIVEN_UP = "given up by hand"
MAINTENANCE = "moving the database"
HANDLER_IS_DOWN = "cannot be processed|processed no order|[Rr]epair the handler|handler is unavailable|seems to be down"
OUTAGE_IS_OVER = "Orders are processed again|The orders are no longer retrying|The handler keeps up again"
RECOVERY_SECONDS = 30  # an alarm about the handler may outlast an outage by so much


def assert_none(found, what):
    assert not found, f"{len(found)} {what}, such as {next(iter(found))}"


def time_of(line):
    return datetime.fromisoformat(line["timestamp"].replace("Z", "+00:00")).timestamp()


# ---- orders


def dead_letters_of_scene(shop):
    return {line["order_id"]: line["error"] for line in shop.journal()
            if line["outcome"] != "processed" and time_of(line) >= shop.scene_began}


def no_dead_letter(shop):
    assert_none(dead_letters_of_scene(shop).items(), "dead letters")


def only_poison_or_database_made_dead_letters(shop):
    assert_none([(order, error) for order, error in dead_letters_of_scene(shop).items()
                 if order not in shop.poison and DATABASE_ERROR not in error], "needless dead letters")


def no_request_repeated_after_stop(shop):
    query = "select order_id from requests group by order_id, status having min(at) < ? and max(at) > ?"
    assert_none(shop.select(query, shop.stopped_at, shop.stopped_at), "orders came again after a clean stop")


def each_valid_order_is_booked_once(shop):
    valid = [event for event in shop.events if event[0] not in shop.poison]
    shop.wait_until_handled()
    bookings = Counter(shop.booked_events())
    assert_none([event for event in valid if bookings[event] == 0], "valid events are not booked")
    assert_none([event for event in valid if bookings[event] > 1], "events are booked more than once")


def no_valid_order_is_dead_letter(shop: Shop) -> None:
    assert_none([item for item in dead_letters_of_scene(shop).items() if item[0] not in shop.poison],
                "valid orders are dead letters")


def events_are_booked_in_sequence(shop: Shop) -> None:
    statuses: dict[str, list[str]] = {}
    for order, status in shop.booked_events():
        if order != shop.cancelled:
            statuses.setdefault(order, []).append(status)
    sequence = ["created", *shop.later_statuses]
    assert_none([item for item in statuses.items() if item[1] != sequence[:len(item[1])]], "orders are out of sequence")


def each_event_has_one_outcome(shop: Shop) -> None:
    assert_none([item for item in Counter(map(event_of, shop.journal())).items() if item[1] > 1], "events have several outcomes")


def other_providers_are_served(shop: Shop) -> None:
    """The provider stays down while this waits, so an order that is held up by it never comes."""
    first = len(shop.events)

    def shipped() -> set[str]:
        return {order for order, status in set(shop.events[first:]).intersection(shop.booked_events())
                if status == "shipped" and provider_of(order) != FAILING_PROVIDER}

    shop.wait_for("orders of other providers are shipped", lambda: len(shipped()) >= 3)
    others = {event for event in shop.events if provider_of(event[0]) != FAILING_PROVIDER}
    shop.wait_for("all orders of other providers are handled", lambda: others <= shop.handled())


def only_rejected_poison_is_dead_letter(shop: Shop) -> None:
    rejected, failing = shop.poison
    assert set(dead_letters_of_scene(shop)) == {rejected}, f"the dead letters are {dead_letters_of_scene(shop)}"
    assert any(is_deferral(line) and line["order_id"] == failing for line in shop.lines("tracker.events")), f"{failing} is not deferred"


def booked_of_cancelled(shop: Shop) -> list[str]:
    return [status for order, status in shop.booked_events() if order == shop.cancelled]


def cancellation_waits_for_payment(shop: Shop) -> None:
    assert booked_of_cancelled(shop) == ["created"], f"the application has booked {booked_of_cancelled(shop)}"


def only_payment_is_given_up(shop: Shop) -> None:
    assert booked_of_cancelled(shop) == ["created", "cancelled"], f"the application has booked {booked_of_cancelled(shop)}"
    errors = dead_letters_of_scene(shop)
    assert list(errors) == [shop.cancelled] and errors[shop.cancelled].startswith(GIVEN_UP), f"the dead letters are {errors}"


def no_order_has_failed(shop: Shop) -> None:
    assert_none([line for line in shop.lines("tracker.events") if DATABASE_ERROR in line.get("error", "") and time_of(line) >= shop.scene_began],
                "lines have the error of the database")


def tracker_was_not_restarted(shop: Shop) -> None:
    assert shop.tracker.poll() is None, f"the tracker has exited with {shop.tracker.returncode}"
    assert_none([line for line in shop.lines("tracker.log") if line.get("event") == "tracker.started" and time_of(line) >= shop.scene_began],
                "starts of the tracker")


def order_is_being_retried(shop):
    """The monitor learns it from the tracker's next line of metrics."""
    def has_new_metrics():
        log = shop.lines("tracker.log")
        second_attempt = shop.select("select at from requests where order_id = ? order by at limit 1, 1", shop.sold_out)
        return second_attempt and any(line.get("event") == "tracker.metrics" and time_of(line) > second_attempt[0] for line in log)

    shop.wait_for("a line of metrics after the first failure", has_new_metrics)
    answer = shop.run(f"./bin/monitor order {shop.sold_out}")
    assert re.search("being retried|RETRYING", answer.stdout + answer.stderr), f"monitor order says: {answer.stdout}{answer.stderr}"


def inbox_explains_poison_orders(shop):
    inbox = shop.must("./bin/monitor refused --by-cause")
    for word in (*shop.poison, *POISON_ERRORS):
        assert word in inbox, f"the inbox lacks '{word}': {inbox}"


def inbox_has_only_poison_orders(shop: Shop) -> None:
    refused = {json.loads(line)["id"] for line in shop.run("./bin/monitor --refused --json").stdout.splitlines()}
    assert refused == set(shop.poison), f"{len(refused)} orders are refused, such as {sorted(refused)[:5]}"


def monitor_finds_journal_whole(shop: Shop) -> None:
    report = json.loads(shop.run("./bin/monitor --json").stdout)
    assert_none([(name, report[name]) for name in ("gaps_total", "dups_total", "rewinds_total") if report[name]], "counts are not 0")
    assert report["coverage"]["level"] == "whole", f"the journal has holes: {report['coverage']}"


def all_trackers_have_no_refusal(shop: Shop) -> None:
    shop.wait_for("no refusal is open", lambda: "No refusal is open" in shop.inbox())


def no_event_was_refused_twice(shop: Shop) -> None:
    refusals = Counter(event_of(line) for line in shop.journal() if line["outcome"] != "processed")
    assert_none([event for event, count in refusals.items() if count > 1], "events were refused again")


def inbox_is_empty(shop):
    shop.wait_for("no refusal is open", lambda: json.loads(shop.run("./bin/monitor --json").stdout)["refusals"]["open"] == 0)


# ---- alarms


def alarm(rule, level=None, text=""):
    def is_wanted(found):
        return found["rule"] == rule and level in (None, found["level"]) and text in found["text"]

    def alarm_is_raised(shop):
        shop.wait_for(f"the alarm {rule}", lambda: any(map(is_wanted, shop.reports[-1].alarms)))

    return alarm_is_raised


def verdict_names_error_of_provider(shop: Shop) -> None:
    """A note does so first. It becomes an alarm when five orders have failed for a minute. Both mask the provider's name,
    which is a value of the order."""
    def is_named() -> bool:
        report = shop.reports[-1]
        return any("# does not answer" in reason["text"] for reason in report.alarms + report.notes)

    shop.wait_for("the verdict names the provider's error", is_named, shop.scene_began + 90 - time.time())


def chat_says(pattern):
    def chat_has_message(shop):
        shop.wait_for(f"the chat says '{pattern}'", lambda: any(
            re.search(pattern, message["text"]) for message in shop.lines("messages")[shop.earlier_messages:]))

    return chat_has_message


def chat_ends_outage(shop):
    """On a slow machine, the handler may have had a warning before. The end of a problem that has come back is announced
    at least 15 minutes late, so the chat may only lower its verdict then."""
    earlier = shop.lines("messages")[:shop.earlier_messages]
    if any(re.search(OUTAGE_IS_OVER, message["text"]) for message in earlier):
        shop.wait_for("the chat's verdict leaves CRIT", lambda: any(
            message["previous_verdict"] == "CRIT" != message["verdict"] for message in shop.lines("messages")[len(earlier):]))
    else:
        chat_says(OUTAGE_IS_OVER)(shop)


def calls_handler_down(found):
    return re.search(HANDLER_IS_DOWN, found["text"]) or (found["rule"], found["level"]) == ("processor", "crit")


def working_handler_was_not_called_down(shop):
    wrong, last_without_alarm = [], shop.scene_began
    for report in shop.reports_since(shop.scene_began):
        levels = {found["level"] for found in report.alarms if calls_handler_down(found)}
        if not levels:
            last_without_alarm = report.answered
            continue
        is_outage = any(began <= report.answered and report.at <= ended + RECOVERY_SECONDS for began, ended in shop.outages)
        # One failed attempt is a WARN until the monitor learns of the next success.
        is_brief_warning = levels == {"warn"} and report.at <= last_without_alarm + RECOVERY_SECONDS
        if not is_outage and not is_brief_warning:
            wrong.append(report)
    assert_none(wrong, "reports call a working handler down")


# ---- the verdict


def never_crit(shop):
    shop.report_after(time.time() + 2)  # the monitor must have read the late orders, too
    assert_none([report for report in shop.reports_since(shop.scene_began) if report.verdict == "crit"], "reports are CRIT")


def verdict_leaves_crit(shop):
    shop.report_after(time.time())
    shop.wait_for("the verdict is OK or WARN", lambda: shop.reports[-1].verdict in ("ok", "warn"))


def never_crit_until_order_is_booked(shop):
    (booked_at,) = shop.wait_for("the order is booked",
                                 lambda: shop.select("select at from bookings where order_id = ?", shop.sold_out))
    assert len(shop.booked(since=shop.sold_out_at)) > 5, "no other orders have succeeded meanwhile"
    assert_none([report for report in shop.reports_since(shop.sold_out_at) if report.verdict == "crit" and report.answered < booked_at],
                "reports are CRIT")


def rules_excused_by_load(shop):
    """An overloaded machine makes orders late, and an alarm about that is true. Only the orders of this scene count, so
    that the delays of an earlier outage excuse nothing."""
    for line in shop.journal():
        placed = line["kafka_timestamp_ms"] / 1000
        if placed >= shop.scene_began and time_of(line) - placed > 1:
            return {"latency", "progress", "reader"}
    return set()


def is_ok(shop, report):
    if not report.alarms:
        return report.verdict == "ok"
    return {a["rule"] for a in report.alarms} <= rules_excused_by_load(shop)


def verdict_becomes_ok(shop):
    now = time.time()
    shop.wait_for("the verdict is OK", lambda: any(is_ok(shop, report) for report in shop.reports_since(now)[-1:]), 90)
    shop.ok_at = time.time()


def verdict_stays_ok(shop):
    since = max(shop.ok_at, shop.scene_began)
    shop.report_after(since + 25)  # two more lines of metrics
    assert_none([report for report in shop.reports_since(since) if not is_ok(shop, report)], "reports are not OK")


def no_alarm_returns_later(shop):
    """The rules judge other periods as the orders grow older. The tracker seems silent then, so not all rules count."""
    for minutes in (2, 14, 20, 480):
        then = time.time() + 60 * minutes
        report = Report.parse(then, shop.run(f"MONITOR_NOW={int(then * 1000)} ./bin/monitor --json").stdout)
        rules = {"success", "dlq", "latency", "processor"} - rules_excused_by_load(shop)
        assert_none([f"[{a['rule']}] {a['text']}" for a in report.alarms if a["rule"] in rules], f"alarms {minutes} minutes later")
