#!/usr/bin/env python3
"""What is selected is what is sent, with a real Kafka at $KAFKA_BROKER. selection.bats and released_producers.bats run it.

SEEDS=7,8,9 runs the property test on other histories. RELEASED_PRODUCER is the producer of a release.
"""

import json
import os
import random
import re
import sys
import time
import unittest
import urllib.parse
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from ask_monitor import WAIT_SECONDS  # noqa: E402
from refusing_shop import hours_ago, now_ms, post  # noqa: E402
from shop_test import ShopTest, content, order_of, place_of  # noqa: E402

CAUSES = ["timeout", "timeout after charging #", "-it's \"$(touch x)\" & <b> for #", "no stock of #\n\tat Stock.take"]
COUPONS = ["10%", "=a&b", "it's $(touch x)", "Noël *"]
ODD_IDS = ["-7", "it's $(touch x)", "<script>", "a b&c=d", "Zoë", "two\nlines"]
READERS = ["--send", "readers"]  # each service has taken records that the other has refused


def stamp(ms):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(ms // 1000))


def cause_of(refusal):
    return re.sub(r"\d+", "#", refusal.error.split("\n")[0])


class Property(ShopTest):
    def write_history(self):
        self.shop.environment["MONITOR_FIELDS"] = "Coupon=coupon"
        rng, at_ms = self.rng, hours_ago(20)
        self.refusals, self.outdated, self.sent, self.totals = [], set(), set(), {}
        for order in rng.sample(ODD_IDS + [f"SO-{n}" for n in range(150)], 156):
            at_ms += rng.randrange(10, 400) * 1000
            self.totals[order] = rng.randrange(1, 100)
            offset = self.shop.event(order, "paid", at_ms, total=self.totals[order], coupon=COUPONS[self.totals[order] % 4])
            for service in rng.sample(self.services, rng.choice([0, 1, 1, 1, 2])):
                error = rng.choice(CAUSES).replace("#", str(rng.randrange(99)))
                self.refusals.append(self.shop.refuse(offset, service, error, at_ms + rng.randrange(1, 4) * 1000))
            if rng.random() < 0.15:
                self.shop.event(order, "cancelled", at_ms + 5000)
                self.outdated.add(offset)
        self.shop.trace()
        self.dismissed = rng.sample(self.refusals, 10)
        self.monitor("--dismiss", "--refusals", "-", text="".join(r.position + "\n" for r in self.dismissed))

    def select(self, is_for_page):
        """Returns options, the page's arguments, and the refusals that they select by the words of the manual."""
        rng, options, arguments, chosen = self.rng, [], [], self.refusals
        times = sorted(r.at_ms for r in chosen)
        keys = [("order", "id", ODD_IDS + rng.sample(sorted(self.totals), 30), lambda r, v: r.order == v),
                ("service", "service", rng.sample(self.services, rng.choice([1, 1, 2])), lambda r, v: r.service == v),
                ("exact-cause", "cause", [cause_of(r) for r in rng.sample(chosen, 2)], lambda r, v: cause_of(r) == v),
                ("field", "field", [f"Coupon={c}" for c in rng.sample(COUPONS, 2)],
                 lambda r, v: f"Coupon={COUPONS[self.totals[r.order] % 4]}" == v),
                ("after", "from", [stamp(rng.choice(times[:80]))], lambda r, v: stamp(r.at_ms) >= v),
                ("before", "to", [stamp(rng.choice(times[80:]))], lambda r, v: stamp(r.at_ms) < v)]
        only_options = [("cause", None, rng.sample(["timeout", "Stock.take", "$(", "charging"], 2), lambda r, v: v in r.error),
                        ("refusal", None, [r.position for r in rng.sample(chosen, 50)], lambda r, v: r.position == v)]
        for option, argument, values, has in rng.sample(keys, 2) + [rng.choice(keys[:4] if is_for_page else only_options)]:
            if not any(word.startswith(f"--{option}=") for word in options):
                options += [f"--{option}={value}" for value in values]
                arguments += [(argument, value) for value in values]
                chosen = [r for r in chosen if any(has(r, value) for value in values)]
        return options, urllib.parse.urlencode(arguments), chosen

    def sendable(self, chosen):
        return [r for r in chosen if r not in self.dismissed and r.offset not in self.outdated | self.sent]

    def check_page(self, page, query, chosen, dry_run):
        answers = [json.loads(page.get(f"/list?refused&{query}&page={n}")[1]) for n in (1, 2, 3, 4)]
        self.assertCountEqual([(row["id"], row["refusal"]["service"]) for answer in answers for row in answer["rows"]],
                              [(r.order, r.service) for r in chosen])
        preview = post(page, f"preview?refused&{query}", action="send", refusals="all")
        shared = r"(?m)^.*(?:would go to|these groups|outdated event).*$"
        self.assertCountEqual(re.findall(shared, preview["text"]), re.findall(shared, dry_run))
        return preview["token"]

    def paste(self, commands):
        """asking.py has the doubts."""
        self.shop.run("sh", "-ec", "\n".join(commands).replace("--with-earlier", "--with-earlier --skip-outdated --send readers"))

    def play(self, page, way):
        options, query, chosen = next(s for s in (self.select("page" in way) for _ in range(999)) if self.sendable(s[2]))
        print(way, options, file=sys.stderr)
        self.assertCountEqual([(r["id"], r["service"]) for r in self.listed(*options)], [(r.order, r.service) for r in chosen])
        expected = self.sendable(chosen)
        dry_run = self.redrive(*options, "--skip-outdated", "--dry-run", *READERS).stdout
        readers = re.findall(r".*these groups.*\n", self.preview(*options, "--skip-outdated"))
        orders = {r.order for r in expected}
        self.assertRegex(dry_run, rf"(?m)^{len(orders)} records? of {len(orders)} orders? \({sum(map(self.totals.get, orders))}\.00")
        self.assertEqual(dry_run.splitlines()[-1], f"{len(orders)} would be sent")
        for service in self.services:
            refused = {r.order for r in self.sendable(self.refusals) if r.service == service}  # selected or not
            self.assertEqual(bool(re.search(f"not refused: .*{service}", "".join(readers))), bool(orders - refused))
        token = "page" in way and self.check_page(page, query, chosen, dry_run + "".join(readers))
        if way == "options":
            self.redrive(*options, "--skip-outdated", *READERS)
        elif way == "commands of the inbox":
            self.paste(re.findall(r"send again  (.*)", self.monitor("--refused", "--by-cause", *options)))
        elif way == "button of the page":
            post(page, "confirm", token=token, name="anna")
            next(None for _ in page.attempts("the redrive") if '"state":"running"' not in page.get("/acting")[1])
        else:
            if way == "command of the page, by total":
                total = self.totals[expected[0].order]
                query += f"&min={total - 10}&max={total + 10}"
                expected = [r for r in expected if abs(self.totals[r.order] - total) <= 10]
            command = json.loads(page.get(f"/list?refused&{query}")[1])["redrive"]
            self.paste([command, command])
        self.assert_arrived(expected)
        self.sent |= {r.offset for r in expected}

    def test_list_preview_commands_page_and_kafka_have_the_same_set(self):
        ways = ["options", "commands of the inbox", "button of the page", "command of the page", "command of the page, by total"]
        for seed in os.environ.get("SEEDS", "1,2").split(","):
            with self.subTest(seed=seed):
                self.rng = random.Random(int(seed))
                self.open_shop()
                self.write_history()
                for way in self.rng.sample(ways, len(ways)):
                    with self.shop.monitor.page() as page:
                        self.play(page, way)
                    if self.rng.random() < 0.3:
                        self.shop.trace()
                self.redrive("--skip-outdated", *READERS)
                self.assert_arrived(self.sendable(self.refusals))
                self.redrive("--skip-outdated", *READERS)
                self.assert_arrived([])
                self.assertFalse((self.shop.folder / "x").exists())


class Progress(ShopTest):
    def test_the_last_release_and_this_one_take_turns_and_send_each_record_once(self):
        self.take_turns(released_needs_consent=True)

    def test_so_does_a_release_that_only_warns(self):
        self.take_turns(released_needs_consent=False)

    def take_turns(self, released_needs_consent):
        """The dead letters lie in another sequence than their records, and a run without the journal has only the progress."""
        released, rng = os.environ["RELEASED_PRODUCER"], random.Random(1)
        self.open_shop(partitions=2)
        staging = self.shop.create(f"{self.shop.name}-staging")
        events = [self.shop.event(f"SO-{n}", status, hours_ago(9 - step), partition=n % 2)
                  for step, status in enumerate(["created", "paid", "packed"]) for n in range(30)]
        for event in rng.sample(events, len(events)):
            self.shop.refuse(event, rng.choice(self.services), rng.choice(["timeout", "no stock"]), hours_ago(1))
        self.shop.trace()
        sent, agreed = [], ["--send", "readers,outdated,overtakes,unchecked"]
        agreed_by = {"producer": agreed, released: agreed if released_needs_consent else []}
        for options in ["--max", "4"], ["--cause", "stock", "--max", "5"], ["--to", staging.name, "--max", "3"]:
            for program, journal in ("producer", []), (released, ["--events", "elsewhere.events"]), ("producer", []), (released, []):
                self.redrive(*options, *journal, *agreed_by[program], program=program)
                arrived = self.shop.arrived() + self.shop.arrived(staging)
                self.assertEqual(len(arrived), int(options[-1]))
                sent += arrived
        self.redrive(*agreed)
        self.redrive("--events", "elsewhere.events", *agreed_by[released], program=released)
        self.redrive(*agreed_by[released], program=released)
        self.assertCountEqual(map(content, sent + self.shop.arrived()), map(content, self.shop.records))

    def test_a_release_that_cannot_read_the_file_of_actions_repeats_nothing(self):
        released = os.environ["RELEASED_PRODUCER"]
        self.open_shop("billing")
        refusals = self.refuse(*(f"SO-{n}" for n in range(6000)))
        self.shop.trace()

        def send(some):
            self.redrive("--refusals", "-", text="".join(r.position + "\n" for r in some))
            self.assert_arrived(some)
            return self.shop.admin("commits", f"{self.shop.name}-redrive", f"{self.services[0]}-dlt")

        self.assertNotIn("unsent", send(refusals[0:100:2]))
        self.redrive("--order", "SO-3001", program=released)
        self.assert_arrived([refusals.pop(3001)])
        odd = [r for r in refusals if r.offset % 2]
        self.assertIn("unsent", send([r for r in refusals[100:] if r.offset % 2 == 0]))
        self.redrive(program=released)
        self.assert_arrived([])

        lines = self.actions.read_text()
        self.actions.write_text(lines.partition("\n")[2])
        self.assertIn("an earlier run sent", self.redrive().stderr)
        self.assert_arrived([])
        self.actions.write_text(lines)

        self.assertNotIn("unsent", send(odd[:2500]))
        self.redrive(program=released)
        self.assert_arrived(odd[2500:])
        self.redrive()
        self.assert_arrived([])


class Recording(ShopTest):
    def test_a_send_is_recorded_and_a_note_needs_that(self):
        self.open_shop("billing")
        a, b, c = self.refuse("A", "B", "C")
        self.shop.trace()
        self.assertRegex(self.monitor("--refused", "--since", "30m"), "^0 refusals")
        self.actions.mkdir()
        self.assertIn("nothing was sent", self.redrive("--note", "why", status=1).stderr)
        self.assertIn("nothing was sent", self.redrive("--note", "why", "--events", "other.events", status=1).stderr)
        self.assertIn("at most 2000", self.redrive("--note", "x" * 2001, status=2).stderr)
        self.assertIn("the sends are not recorded", self.redrive("--order", "A").stderr)
        self.assert_arrived([a])
        self.actions.rmdir()

        done = self.redrive("--order", "B", "--order", "typo", "--note=-\"ticket\" 7\n$(x)")
        self.assertIn("order typo has no dead letter", done.stderr)
        self.assert_arrived([b])
        line = json.loads(self.actions.read_text())
        self.assertEqual([line[name] for name in ("by", "note", "id", "dead_letter", "sent_to")],
                         ["anna", "-\"ticket\" 7\n$(x)", "B", b.position, f"{self.shop.name}/0 @4"])
        self.assertRegex(self.monitor("--order", "B"), "sent again.*anna")
        self.assertIn(f"waits for {b.service}", self.redrive("--dry-run").stdout)

        self.shop.admin("commit", f"{self.shop.name}-redrive", f"{b.service}-dlt", "0", "1", "v1 next=0")  # as after a kill
        self.redrive()
        self.assert_arrived([c])
        self.shop.admin("commit", f"{self.shop.name}-redrive", f"{b.service}-dlt", "0", "2")  # a reset on purpose
        self.redrive()
        self.assert_arrived([c])

    def test_no_refusal_of_a_closed_order_is_sent_even_if_it_comes_later(self):
        self.open_shop()
        offset = self.shop.event("A", "paid", hours_ago(2))
        first = self.shop.refuse(offset, self.services[0], "no", hours_ago(1))
        self.shop.trace()
        self.assertIn(f"not refused: {self.services[1]}", self.monitor("--refused", "--by-cause"))
        self.monitor("--close", "--order", "A", "--note", "refunded")
        self.shop.refuse(offset, self.services[1], "no", hours_ago(0))
        for step in self.shop.send, self.shop.trace:
            step()
            self.redrive()
            self.assert_arrived([])
        self.monitor("--unclose", "--order", "A")
        self.redrive()
        self.assert_arrived([first])


class Mishaps(ShopTest):
    def test_two_redrives_with_one_journal_take_turns(self):
        self.open_shop("billing")
        refusals = self.refuse(*"ABCDEFGH")
        self.shop.trace()
        self.shop.run("kafka-topic", "cut", f"{self.services[0]}-dlt", "0", "4")
        for option, expected in ("--from-journal", refusals[:4]), ("", refusals[4:]):
            with self.subTest(option):
                command = f"producer -c trace.yaml --redrive --rate 3 {option}"
                self.shop.run("sh", "-ec", f"{command} & {command}; wait $!")
                self.assertEqual([r["key"] for r in self.shop.arrived()], [f"key of {r.order}" for r in expected])

    def test_all_dead_letters_of_a_record_that_kafka_has_not_taken_stay_open(self):
        for has_one_topic in False, True:
            with self.subTest(has_one_topic=has_one_topic):
                self.open_shop()
                if has_one_topic:
                    self.shop.letters[self.services[1]] = self.shop.letters[self.services[0]]
                refusals = self.refuse("A")
                self.shop.trace()
                self.shop.admin("config", self.shop.name, "max.message.bytes=70")
                self.redrive(status=1)
                self.shop.admin("config", self.shop.name, "max.message.bytes=")
                self.redrive("--service", self.services[1])
                self.assert_arrived(refusals)
                self.redrive()
                self.assert_arrived([])


class Meanwhile(ShopTest):
    def test_a_dismissal_a_closing_and_a_later_event_count_within_two_seconds(self):
        """A redrive may take the orders in any sequence, so each action concerns several of them."""
        self.open_shop("billing", partitions=2)
        fates = {f"SO-{n}": "kept" if n % 10 == 9 else ["dismissed", "closed", "cancelled"][n % 3] for n in range(30)}
        self.refuse(*fates)
        self.shop.trace()
        acted_ms = {}

        def orders(fate):
            return [order for order in fates if fates[order] == fate]

        with self.running_redrive("--skip-outdated", "--rate", "2") as process:
            self.shop.wait_for_records(1, process)
            for order in orders("cancelled"):  # in the other partition, whose offsets the shop can still count
                self.shop.event(order, "cancelled", now_ms(), partition=1)
            self.shop.trace()
            acted_ms["cancelled"] = now_ms()
            self.monitor("--dismiss", *(f"--order={order}" for order in orders("dismissed")))
            acted_ms["dismissed"] = now_ms()
            self.monitor("--close", "--note", "refunded", *(f"--order={order}" for order in orders("closed")))
            acted_ms["closed"] = now_ms()
            self.assertEqual(process.wait(WAIT_SECONDS), 0)
        sent_ms = {order_of(record): record["ts"] for record in self.shop.arrived()}
        self.assertLessEqual(set(orders("kept")), set(sent_ms))
        self.assertEqual([(order, fate) for fate, at_ms in acted_ms.items() for order in orders(fate)
                          if sent_ms.get(order, 0) > at_ms + 2000], [])

        self.monitor("--unclose", *(f"--order={order}" for order in orders("closed")))
        self.monitor("--reopen", *(f"--order={order}" for order in orders("dismissed")))
        self.redrive("--send", "outdated")
        self.assert_orders_arrived(set(fates) - set(sent_ms))

    def test_a_missing_dead_letter_topic_blocks_no_selection_that_does_not_need_it(self):
        self.open_shop()
        for order in "ABC":
            last = self.shop.refuse(self.shop.event(order, "paid", hours_ago(2)), self.services[0], "no", hours_ago(1))
        self.shop.trace()
        self.shop.admin("delete", self.shop.letters[self.services[1]].name)
        for selection, order in (["--order", "A"], "A"), (["--refusal", last.position], "C"), (["--service", self.services[0]], "B"):
            self.preview(*selection)
            self.redrive(*selection, *READERS)
            self.assert_orders_arrived([order])


class Diverted(ShopTest):
    ORDERS = ["A", "B", "C"]

    def each_kind_of_shop(self):
        """Yields once the shop has refused ORDERS."""
        self.open_tracked_shop()
        for order in self.ORDERS:
            self.shop.event(order, "paid", hours_ago(2))
        self.shop.process()
        yield "our tracker"
        self.open_shop("billing")
        self.refuse(*self.ORDERS)
        self.shop.trace()
        yield "a trace"

    def divert(self, *options):
        """Sends all to another topic. A second run must repeat nothing."""
        staging = self.shop.create(f"{self.shop.name}-staging")
        for expected in self.ORDERS, []:
            self.redrive("--to", staging.name, *options)
            self.assert_orders_arrived(expected, staging)
        return staging

    def lose_progress(self):
        self.shop.admin("delete-group", f"{self.shop.settings['kafka']['consumer_group']}-redrive")

    def test_a_rehearsal_under_another_group_does_not_count_for_the_real_redrive(self):
        for kind in self.each_kind_of_shop():
            with self.subTest(kind):
                everything = ["--all-groups"] if kind == "our tracker" else []
                self.divert(*everything, "-s", f"kafka.consumer_group={self.shop.name}-rehearsal")
                for expected in self.ORDERS, []:
                    self.redrive()
                    self.assert_orders_arrived(expected)

    def test_without_their_progress_diverted_records_are_named_and_sent_only_on_request(self):
        for kind in self.each_kind_of_shop():
            with self.subTest(kind):
                staging = self.divert()
                self.redrive()
                self.lose_progress()
                self.redrive("--to", staging.name)
                self.assert_orders_arrived([], staging)
                self.lose_progress()
                for _ in range(2):
                    errors = self.redrive(status=1).stderr
                    for words in "--send-diverted", *(place_of(row["dead_letter"]) for row in self.listed()):
                        self.assertIn(words, errors)
                self.assert_orders_arrived([])
                self.assertEqual([row["open"] for row in self.listed()], [True] * len(self.ORDERS))
                for options, expected in (["--send-diverted"], self.ORDERS), (["--send-diverted"], []), ([], []):
                    self.redrive(*options)
                    self.assert_orders_arrived(expected)

    def test_a_run_to_the_wrong_topic_shows_in_the_story_and_can_be_repaired(self):
        for kind in self.each_kind_of_shop():
            with self.subTest(kind):
                staging = self.divert()
                self.assertIn(f"with --to {staging.name}", self.monitor("--order", "B"))
                for options, expected in (["--order", "B"], ["B"]), ([], ["A", "C"]), ([], []):
                    self.redrive("--send-diverted", *options)
                    self.assert_orders_arrived(expected)
                    self.redrive()
                    self.assert_orders_arrived([])

    def test_a_send_to_the_retry_topic_of_one_service_does_not_count_for_the_other(self):
        self.open_shop()
        billing, shipping = self.services
        retry = self.shop.create(f"{shipping}-retry")
        self.shop.settings["trace"]["retry_topics"] = {retry.name: {"source": self.shop.name, "service": shipping}}
        self.shop.save_settings()
        self.refuse(*self.ORDERS)
        self.shop.trace()
        for expected in self.ORDERS, [], []:
            self.redrive("--to", retry.name)
            self.assert_orders_arrived(expected, retry)
            if not expected:  # so one repeat comes before the trace has seen the sends, and one after
                self.shop.trace()
        self.redrive("--service", shipping)
        self.assert_orders_arrived([])
        for expected in self.ORDERS, []:
            self.redrive("--service", billing, *READERS)
            self.assert_orders_arrived(expected)


class Correcting(ShopTest):
    def assert_closed_for_good(self, *options):
        for step in self.shop.send, self.shop.trace:
            step()
            self.redrive(*options)
            self.redrive(*options, "--from-journal")
            self.assert_arrived([])
        self.assertEqual({r["open"] for r in self.listed(*options)}, {False})

    def test_an_edited_record_keeps_key_and_headers_and_closes_its_refusals(self):
        self.open_shop()
        a, _ = self.refuse("A", "B")
        self.shop.trace()
        self.assertIn(f"--refusal '{a.position}'", self.redrive("--edit", "--cause", "method", status=2, EDITOR="true").stderr)
        for editor, message in ("true", "unchanged"), ("sed -i s/}//", "changes are kept"), ("false", "editor has failed"):
            self.assertIn(message, self.redrive("--edit", "--order", "A", status=1, EDITOR=editor).stderr)
        done = self.redrive("--edit", "--refusal", a.position, EDITOR="sed -i s/kard/card/")
        self.assertRegex(done.stdout, r'(?m)^- .*"kard"}\n\+ .*"card"}$')
        self.assertEqual([content(r) for r in self.shop.arrived()],
                         [("key of A", '{"id": "A", "status": "paid", "method": "card"}', ["n", "0"])])
        self.assertEqual(len(list(self.shop.folder.glob("order-*.json"))), 1)
        self.redrive("--order", "A", "--events", "on-another-machine.events")
        self.assert_closed_for_good("--order", "A")

        quicker = "producer -c trace.yaml --redrive -q; sed -i s/kard/card/"
        self.redrive("--edit", "--order", "B", status=1, EDITOR=quicker)
        self.assertEqual(len(self.shop.arrived()), 1)

    def test_the_journals_copy_is_sent_once_and_only_without_a_dead_letter(self):
        self.open_shop()
        self.refuse("A", "B", "C")
        self.shop.trace()
        self.assertIn("6 left out: Kafka still has", self.redrive("--from-journal").stdout)
        for service, end in zip(self.services, "23"):
            self.shop.run("kafka-topic", "cut", f"{service}-dlt", "0", end)
        self.assertIn("--from-journal sends", self.redrive("--dry-run").stdout)
        self.redrive("--from-journal", "--edit", "--order", "A", EDITOR="sed -i s/kard/card/")
        self.redrive("--from-journal")
        self.assertEqual([content(r) for r in self.shop.arrived()],
                         [("key of A", self.shop.records[0]["payload"].replace("kard", "card"), ["n", "0"]),
                          content(self.shop.records[1])])
        self.assert_closed_for_good("--order", "A", "--order", "B")
        self.shop.admin("delete", f"{self.services[0]}-dlt")
        self.shop.run("kafka-topic", "cut", self.shop.name, "0", "3")
        self.assertIn("lacks the headers", self.redrive("--from-journal").stdout)
        self.assertEqual([content(r) for r in self.shop.arrived()], [("key of C", self.shop.records[2]["payload"], None)])

    def test_input_writes_only_to_a_topic_that_is_named_and_exists(self):
        self.open_shop("billing")
        command, order = ["producer", "-c", "trace.yaml", "--input", "-"], '{"id":"A"}\n'
        self.assertIn("kafka.topic", self.shop.run(*command, text=order, status=2).stderr)
        names = {"KAFKA_TOPIC": f"{self.shop.name}-new", "DLQ_TOPIC": f"{self.shop.name}-new-dlq"}
        self.shop.run(*command, text=order, status=1, **names)
        names["KAFKA_TOPIC"] = self.shop.name
        for first in "// export of March", '{"count":1}':
            self.assertIn("line 1: ", self.shop.run(*command, text=f"{first}\n{order}", status=1, **names).stderr)
        self.shop.run(*command, text=order, **names)
        self.assertEqual([content(r)[:2] for r in self.shop.arrived()], [("A", order.strip())])
        self.assertNotIn(f"{self.shop.name}-new", self.shop.run("kcat", "-b", self.shop.broker, "-m", "60", "-L").stdout)


if __name__ == "__main__":
    unittest.main(buffer=True)
