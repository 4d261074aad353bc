#!/usr/bin/env python3
"""A redrive asks before anybody gets a step twice. accidents.bats runs this file with a real Kafka at $KAFKA_BROKER."""

import contextlib
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import kafka_admin  # noqa: E402
from cluster import wait_for  # noqa: E402
from refusing_shop import WAIT_SECONDS, hours_ago, now_ms, post  # noqa: E402
from shop_test import ShopTest  # noqa: E402


def printed_commands(done):
    return [shlex.split(line) for line in re.findall(r"^ +(producer .*)", done.stderr, re.M)]


class Asking(ShopTest):
    def refused(self, order, status, n):
        index = self.shop.event(order, status, hours_ago(2) + n, n=n)
        self.shop.refuse(index, self.services[0], "outage", hours_ago(1) + n)

    def with_twins(self, *services):
        self.open_shop(*services or ["billing"])
        for n, (order, status) in enumerate([("A", "new"), ("A", "new"), ("A", "paid"), ("B", "new")]):
            self.refused(order, status, n)
        self.shop.trace()

    def numbers(self):
        return sorted(json.loads(record["payload"])["n"] for record in self.shop.arrived())

    @contextlib.contextmanager
    def at_question(self, *options: str):
        with subprocess.Popen(["producer", "-c", self.shop.settings_file, "--redrive", "--ask", *options],
                              cwd=self.shop.folder, text=True,
                              env=self.shop.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as redrive:
            self.assertIn("warning", redrive.stdout.readline())
            yield redrive

    def test_only_an_offered_word_sends_twins_and_later_events_wait_for_them(self):
        self.with_twins()
        self.assertIn("2 records may repeat a step", self.preview("--ask"))
        self.redrive("--ask", "--refusals", "-", status=2)
        self.assertIn("an earlier event", self.redrive("--ask", "--max", "1", text="yes\n", status=1).stderr)
        self.assertEqual(self.numbers(), [3])
        self.redrive("--ask", text=" ALL\r\n")
        self.assertEqual(self.numbers(), [0, 1, 2])

    def test_the_success_of_the_newest_closes_its_twins(self):
        self.with_twins()
        self.redrive("--ask", text="newest\n")
        self.redrive("--ask", text="newest\n", status=1)  # its twin is on its way now
        self.assertEqual(self.numbers(), [1, 2, 3])
        self.shop.trace()
        self.assertEqual(self.listed("--open"), [])

    def test_a_step_that_the_service_has_taken_is_a_doubt_but_an_update_is_not(self):
        self.open_tracked_shop()
        for n, (order, status) in enumerate([("A", "new"), ("B", "order.updated")] * 2):
            self.shop.event(order, status, hours_ago(1) + n, n=n)
        self.shop.process(refused=".n > 1")
        self.assertIn("1 record may repeat a step", self.redrive("--ask", text="newest\n", status=1).stderr)
        self.assertEqual(self.numbers(), [3])

    def test_the_newest_fits_into_a_trial_and_overtakes_no_other_step(self):
        self.with_twins()
        self.redrive("--ask", "--max", "1", text="newest\n")
        self.assertEqual(self.numbers(), [1])
        self.refused("B", "paid", 4)
        self.refused("B", "new", 5)
        self.shop.trace()
        self.redrive("--ask", "--order", "B", text="newest\n", status=1)
        self.assertEqual(self.numbers(), [])

    def test_a_command_that_overtakes_an_earlier_refusal_asks(self):
        self.open_shop("billing")
        for n, (order, status) in enumerate([("A", "paid"), ("A", "delivered"), ("B", "paid"), ("B", "packed")]):
            self.refused(order, status, n)
        self.shop.trace()
        self.assertIn("leaves out 1 earlier refusal", self.preview("--status", "packed"))
        self.assertEqual(self.redrive("--ask", "--status", "packed", text="send\n").stderr.count("would overtake"), 1)
        self.assertEqual(self.numbers(), [3])
        self.redrive("--status", "delivered", "--skip-outdated", "--with-earlier", "--ask")
        self.assertEqual([json.loads(record["payload"])["n"] for record in self.shop.arrived()], [0, 1])

    def test_a_record_that_waits_for_a_running_tracker_is_a_doubt_for_its_order(self):
        self.open_tracked_shop()
        for order in "AB":
            self.shop.event(order, "paid", hours_ago(1))
        self.shop.process()
        self.shop.event("A", "cancelled", hours_ago(0))
        self.shop.send()
        os.mkfifo(self.shop.folder / "began")
        with self.shop.running("tracker", "-c", self.shop.settings_file, "-q",
                               "-s", "processor.command=head -n 1 >began; cat >unanswered"):
            self.shop.run("cat", "began")
            self.assertIn("newer records of these orders", self.redrive("--ask", status=1).stderr)
        self.assert_orders_arrived(["B"])

    def test_a_later_event_that_is_pending_is_a_doubt_and_one_that_is_retrying_is_not(self):
        self.open_tracked_shop()
        for order in "AB":
            self.shop.event(order, "paid", hours_ago(1))
        self.shop.process()
        for order in "ABC":
            self.shop.event(order, "shipped", hours_ago(0))
        self.shop.send()
        (self.shop.folder / "handler.jq").write_text(
            'select(.order.id != "A") | {id, result: (if .order.id == "B" then "retry" else "ok" end), error: "down"}')
        with self.shop.running("tracker", "-c", self.shop.settings_file, "-q", "-s", "processor.timeout_ms=600000",
                               "-s", "tracker.drain_timeout_ms=10000"):
            journal = self.shop.folder / "tracker.events"
            wait_for(WAIT_SECONDS, "the line of C", lambda: '"order_id":"C"' in journal.read_text())
        self.assertIn("newer records of these orders", self.redrive(status=1).stderr)
        self.assert_orders_arrived(["B"])
        self.assertIn("waits in Kafka", self.redrive("--skip-outdated").stderr)
        self.redrive("--send", "unchecked")
        self.assert_orders_arrived(["A"])

    def test_the_retry_topic_of_another_service_is_a_doubt(self):
        self.open_shop("billing", "mail")
        retries = self.shop.create(self.shop.name + "-retry")
        self.shop.settings["trace"]["retry_topics"] = {retries.name: {"source": self.shop.name, "service": self.services[1]}}
        self.shop.save_settings()
        self.refused("A", "paid", 0)
        self.shop.trace()
        self.assertIn(self.services[1], self.redrive("--ask", "--to", retries.name, status=1).stderr)
        self.assertEqual(self.shop.arrived(retries), [])

    def test_the_page_leaves_out_a_later_event_that_was_refused_first(self):
        self.open_shop("billing")
        for n, status in enumerate(["new", "new", "paid"]):
            self.shop.refuse(self.shop.event("A", status, hours_ago(2) + n, n=n), self.services[0], "outage", hours_ago(1) - n)
        self.shop.trace()
        with self.shop.monitor.page() as page:
            page.get("/list")
            self.assertEqual(post(page, "preview", action="send", refusals="all", without=["twin"])["records"], 0)

    def test_a_question_holds_no_lock_and_covers_only_what_it_has_counted(self):
        self.with_twins()
        with self.at_question() as redrive:
            redrive.send_signal(signal.SIGINT)
            self.assertEqual(redrive.wait(WAIT_SECONDS), 1)
        self.assertEqual(self.numbers(), [])
        with self.at_question() as redrive:
            self.redrive("--order", "nobody")
            self.refused("B", "new", 4)
            self.shop.trace()
            self.assertIn("you were not asked about", redrive.communicate("all\n", WAIT_SECONDS)[0])
        self.assertEqual(self.numbers(), [0, 1, 2])

    def test_a_service_that_has_refused_the_record_too_is_no_doubt(self):
        self.open_shop()
        self.refuse("A")
        self.shop.trace()
        self.assertNotIn("warning", self.redrive("--ask", "--service", self.services[0]).stderr)
        self.assert_orders_arrived(["A"])

    def test_the_page_has_the_doubts_of_the_redrive_and_can_leave_their_records_out(self):
        self.with_twins("billing", "mail")
        with self.shop.monitor.page() as page:
            page.get("/list")
            preview = post(page, "preview", action="send", refusals="all")
            self.assertEqual(preview["doubts"], {"readers": 4, "twin": 2, "stale": 4, "older": 0, "tracker": 0, "share_group": 0,
                                                 "booked": 0, "unconfirmed": 0, "closed": 0})
            self.assertTrue(preview["text"].startswith("warning: "))
            self.assertEqual(post(page, "preview", action="send", refusals="all", without=["twin"])["records"], 1)
        said = self.redrive("--ask", text="send\n", status=1).stderr
        self.assertRegex(said, "(?s)4 records would reach other services.*-mail.*2 records may repeat")
        self.assertEqual(self.numbers(), [3])

    def test_a_stopped_tracker_is_a_doubt_only_if_kafka_has_more_also_after_a_rotation(self):
        self.open_tracked_shop()
        for order in "AB":
            self.shop.event(order, "paid", hours_ago(1))
        self.shop.process()
        self.shop.run("sh", "-c", "for f in tracker.events tracker.log; do gzip <$f >$f.1.gz; rm $f; touch $f; done")
        self.redrive("--ask", "--order", "A")
        self.assert_orders_arrived(["A"])
        self.shop.event("B", "cancelled", hours_ago(0))
        self.shop.send()
        self.assertIn("the tracker is stopped", self.redrive("--ask", status=1).stderr)
        self.redrive("--send", "unchecked")
        self.assert_orders_arrived(["B"])

    def test_a_send_from_the_page_is_not_stopped_by_the_limit_of_a_job(self):
        self.open_tracked_shop()
        self.shop.event("A", "paid", hours_ago(1))
        for _ in range(4):
            self.shop.process()
            said = self.redrive("--quiet").stderr
        self.assertIn("--max-replays 4", said)
        with self.shop.monitor.page() as page:
            page.get("/list")
            post(page, "confirm", token=post(page, "preview", action="send", refusals="all")["token"], name="operator")
            next(None for _ in page.attempts("the redrive") if '"state":"running"' not in page.get("/acting")[1])
        self.assert_orders_arrived(["A"] * 4)

    def test_a_script_holds_back_only_the_order_whose_newer_record_waits_in_kafka(self):
        self.open_tracked_shop()
        for order in "ABC":
            self.shop.event(order, "paid", hours_ago(1))
        self.shop.process()
        self.shop.event("A", "cancelled", hours_ago(2))
        self.shop.send()
        self.assertRegex(self.preview("--skip-outdated", "--order", "A"), "(?s)waits in Kafka.*0 would be sent")
        self.assertIn("cannot be sent 0", self.redrive("--skip-outdated", "--order", "A").stdout)
        self.assertIn("waits in Kafka", self.redrive("--skip-outdated", "--quiet", "--max", "1").stderr)
        self.assert_orders_arrived(["B"])
        self.redrive("--skip-outdated", "--ask", text="hold\n", status=1)  # the question is about A
        self.assert_orders_arrived(["C"])
        self.shop.process(refused="false")
        self.assertIn("1 outdated event left out", self.redrive("--skip-outdated").stdout)

    def with_refused(self, *events: str) -> None:
        self.open_tracked_shop()
        for n, event in enumerate(events):
            self.shop.event(*event.split(), hours_ago(2) + n, n=n)
        self.shop.process()

    def test_a_waiting_send_holds_back_only_earlier_events(self) -> None:
        self.with_refused("A paid", "A cancelled", "B new", "B paid")
        for status in "cancelled", "new":
            self.redrive("--status", status, "--send", "overtakes")
        self.redrive("--skip-outdated")
        self.assertEqual(self.numbers(), [1, 2, 3])

    def test_a_waiting_record_without_an_id_holds_back_all_orders_of_its_key(self) -> None:
        self.open_tracked_shop()
        for order, key in zip("ABC", ["anna", "anna", "7"]):
            self.shop.records[self.shop.event(order, "paid", hours_ago(1))]["key"] = key
        self.shop.process()
        self.shop.records[self.shop.event("B", "cancelled", hours_ago(0))].update(key="anna", payload="unreadable")
        self.shop.event("7", "paid", hours_ago(0))
        self.shop.send()
        self.redrive("--skip-outdated")
        self.assert_orders_arrived(["C"])

    def test_a_reading_that_fails_only_after_the_questions_warns(self) -> None:
        self.with_refused("A paid", "A paid")
        with self.at_question("--skip-outdated") as redrive:
            self.shop.admin("delete", self.shop.name)
            self.shop.create(self.shop.name)
            self.assertIn("cannot tell whether newer records", redrive.communicate("hold\n", WAIT_SECONDS)[0])

    def test_a_record_that_may_be_booked_needs_an_answer_and_is_not_sent_as_an_earlier_one(self) -> None:
        self.open_tracked_shop()
        for n, event in enumerate(["A paid", "B paid", "A packed", "C packed", "C packed"]):
            self.shop.event(*event.split(), hours_ago(2) + n, n=n)
        self.shop.process(error='if .n < 2 then "timeout; the order may be booked" else "outage" end')
        with self.shop.monitor.page() as page:
            page.get("/list")
            for without, records in ([], 5), (["booked"], 2):
                preview = post(page, "preview", action="send", refusals="all", without=without)
                self.assertEqual(preview["records"], records)
                self.assertIn("2 records may be booked", preview["text"])
        self.assertIn("2 records may be booked", self.preview("--events", "elsewhere"))
        self.redrive("--ask", "--with-earlier", "--cause", "outage", text="all\n", status=1)
        self.assertEqual(self.numbers(), [3, 4])
        self.redrive("--ask", "--order", "A", text="send\n")
        self.assertIn("look the order up", self.redrive(status=1).stderr)
        self.redrive("--send", "booked")
        self.assertEqual(self.numbers(), [0, 1, 2])

    def test_corrections_go_through_the_refusals_of_an_order_in_their_sequence(self) -> None:
        self.with_refused("A new", "A paid", "A packed")
        self.assertIn("would overtake", self.redrive("--edit", "--ask", "--status", "paid", status=1, EDITOR="touch opened").stderr)
        self.assertFalse((self.shop.folder / "opened").exists())
        commands = [shlex.split(line) for line in re.findall(r"correct +(.*)", self.monitor("--order", "A"))]
        for n in range(3):
            command, = commands
            commands = printed_commands(self.shop.run(*command, EDITOR="sed -i 's/{/{\"zip\":1,/'"))
            self.assertEqual(self.numbers(), [n])
            if n == 0:
                self.shop.process(refused="false")
        self.assertEqual(commands, [])

    def test_an_open_transaction_is_a_doubt_for_its_partition(self) -> None:
        self.open_tracked_shop(partitions=2)
        for order, partition in zip("ABC", [0, 0, 1]):
            self.shop.event(order, "paid", hours_ago(1), partition)
        self.shop.process()
        with subprocess.Popen(["kafka-fill", self.shop.name, "--abort"], env=self.shop.environment, text=True,
                              stdin=subprocess.PIPE) as writer, self.shop.monitor.page() as page:
            page.get("/list")
            print(json.dumps(self.shop.records[0]), file=writer.stdin, flush=True)
            self.shop.wait_for_records(1, writer)
            self.assertIn("2 records may be outdated", self.redrive("--ask", "--skip-outdated", text="send\n", status=1).stderr)
            post(page, "confirm", token=post(page, "preview", action="send", refusals="all", without=["unread"])["token"], name="operator")
            next(None for _ in page.attempts("the redrive") if '"state":"running"' not in page.get("/acting")[1])
            self.assertEqual(self.shop.unread(self.shop.orders), [1, 1])
            self.assertIn("a transaction is open", self.redrive("--skip-outdated", "--send", "unchecked").stderr)
            self.assertEqual(self.shop.unread(self.shop.orders), [3, 1])

    def delete_history(self):
        self.shop.run("sh", "-c", "rm -rf store tracker.events")

    def test_a_dead_letter_from_before_the_journal_needs_an_answer_and_is_no_failure(self):
        self.open_tracked_shop()
        for n, order in enumerate("ABC"):
            self.shop.event(order, "paid", hours_ago(2), n=n)
        self.shop.process()
        self.delete_history()
        self.shop.event("A", "shipped", hours_ago(1), n=3)
        self.shop.event("D", "paid", hours_ago(1), n=4)
        self.shop.process()
        self.assertRegex(self.redrive("--ask", status=1).stderr, "(?s)3 records may have been dealt with.*an earlier event")
        self.assertEqual(self.numbers(), [4])
        self.redrive("--ask", "--skip-outdated", "--order", "A", text="send\n")
        self.assertEqual(self.numbers(), [0, 3])
        self.assertIn("2 refusals held back", self.redrive("--ask", "--skip-outdated").stderr)
        self.assertIn("2 refusals held back", self.redrive().stderr)
        self.assertEqual(self.redrive("--quiet", "--send", "unchecked").stderr, "")
        self.assertEqual(self.numbers(), [1, 2])

    def test_a_refund_holds_without_the_lines_of_its_events(self) -> None:
        self.open_tracked_shop()
        for order in "AB":
            self.shop.event(order, "new", hours_ago(2))
        self.shop.process(refused="false")
        for order in "AB":
            self.shop.event(order, "paid", hours_ago(1))
        self.shop.send()
        self.refund_unconfirmed("A", "B")
        self.shop.process(refused="false")
        self.delete_history()
        self.assertIn("2 dismissed", self.redrive().stdout)
        self.shop.event("A", "refunded", now_ms())
        self.shop.process(refused="false")
        self.assertIn("2 dismissed", self.redrive("-s", "order.id_path=unreadable").stdout)
        self.monitor("--unclose", "--order", "A")
        self.redrive("--send", "unchecked,outdated")
        sent, = self.shop.arrived()
        self.assertEqual(sent["headers"][::2], ["n", "dlq.id", "dlq.first-id", "dlq.first-failure-ms", "dlq.replay-count"])
        command, = printed_commands(self.redrive("--quiet", "--events", "elsewhere"))
        self.assert_orders_arrived([])
        self.shop.run(*command, "--send", "unchecked")
        self.assert_orders_arrived(["B"])

    def test_an_older_letter_is_outdated_by_a_later_event_that_the_journal_has(self) -> None:
        self.with_refused("A paid", "B paid", "C new", "C paid")
        self.delete_history()
        self.shop.event("A", "cancelled", hours_ago(3))
        self.shop.event("B", "paid", hours_ago(1))
        self.shop.process(refused="false")
        for n in 2, 3:
            self.redrive("--ask", "--skip-outdated", "--max", "1", text="send\n")
            self.assertEqual(self.numbers(), [n])
            self.shop.process(refused="false")

    def test_an_older_letter_of_a_trace_is_outdated_too(self) -> None:
        self.open_shop("billing")
        for n, (order, status) in enumerate([("A", "paid"), ("B", "new"), ("B", "paid")]):
            self.refused(order, status, n)
        self.shop.trace()
        self.shop.run("sh", "-c", "rm -rf store; : >trace.events")
        self.shop.event("A", "paid", hours_ago(0))
        for n in 1, 2:
            self.shop.trace()
            self.redrive("--ask", "--skip-outdated", "--max", "1", text="send\n")
            self.assertEqual(self.numbers(), [n])

    def test_older_twins_get_the_question_about_twins(self) -> None:
        self.with_refused("A new", "A paid", "A paid", "B paid")
        self.delete_history()
        self.shop.event("B", "paid", hours_ago(1), n=4)
        self.shop.process()
        self.redrive("--ask", text="newest\nsend\n")
        self.assertEqual(self.numbers(), [0, 2, 4])

    def test_an_older_letter_that_cannot_be_sent_fails_only_a_run_that_names_it(self) -> None:
        self.with_refused("A paid")
        self.redrive("--to", self.shop.create(self.shop.name + "-trial").name)
        kafka_admin.commit(self.shop.broker, f"{self.services[0]}-redrive", f"{self.services[0]}-dlt", 0, 0)
        self.delete_history()
        self.shop.event("B", "paid", hours_ago(1))
        self.shop.process(refused="false")
        self.redrive("--ask")
        self.redrive("--ask", "--order", "A", status=1)

    def test_a_twin_is_settled_by_the_success_of_the_newest_also_when_its_lines_are_gone(self):
        self.open_tracked_shop()
        for n, order in enumerate("AABB"):
            self.shop.event(order, "updated", hours_ago(2) + n, n=n)
        self.shop.process()
        self.redrive("--ask", text="newest\n")
        self.assertEqual(self.numbers(), [1, 3])
        self.shop.process(refused='.id == "B"')
        self.assertEqual([refusal["id"] for refusal in self.listed("--open")], ["B", "B"])
        self.delete_history()
        self.shop.event("C", "paid", hours_ago(1))
        self.shop.process(refused="false")
        self.assertEqual(self.redrive("--quiet", "--send", "unchecked,twin").stderr, "")
        self.assertEqual(self.numbers(), [2, 3])
        twin, = (a for a in map(json.loads, self.actions.read_text().splitlines()) if a["record"] == f"{self.shop.name}/0 @0")
        self.redrive("--ask", "--refusal", twin["dead_letter"], text="send\n")
        self.assertEqual(self.numbers(), [0])

    def test_a_trace_doubts_the_dead_letters_of_a_tracker_unless_it_has_that_journal_too(self):
        self.open_tracked_shop()
        for order in "AB":
            self.shop.event(order, "paid", hours_ago(1))
        self.shop.process()
        self.shop.add_trace()
        self.assertIn("2 records may be dismissed", self.redrive("--ask", status=1).stderr)
        self.assertNotIn("may be dismissed", self.preview("--events", "trace.events", "--events", "tracker.events"))
        self.redrive("--ask", "--order", "A", text="send\n")
        self.assertIn("1 record may be dismissed", self.redrive(status=1).stderr)
        self.redrive("--send", "unchecked")
        self.assert_orders_arrived(["A", "B"])

    def test_a_group_without_commits_is_known_by_its_dead_letters(self):
        self.open_shop("billing", "mail")
        self.refuse("A")
        self.refused("B", "paid", 1)
        self.shop.send()
        self.shop.run("tracker", "-c", self.shop.settings_file, "--drain", "-q")
        with self.shop.monitor.page() as page:
            page.get("/list")
            for without, records in (["readers"], 2), (["share_group"], 1):
                self.assertEqual(post(page, "preview", action="send", refusals="all", without=without)["records"], records)
        self.assertRegex(self.redrive("--ask", status=1).stderr, "(?s)1 record would reach .* share group.*-mail")
        self.assert_orders_arrived(["A"])


if __name__ == "__main__":
    unittest.main(buffer=True)
