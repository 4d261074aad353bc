#!/usr/bin/env python3
"""--edit with several events of one order. selection.bats runs this file with a real Kafka at $KAFKA_BROKER."""

import json
import os
import random
import re
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from refusing_shop import hours_ago  # noqa: E402
from shop_test import ShopTest  # noqa: E402

FIX = "sed -i s/MISSING/10115/"


class Correcting(ShopTest):
    def add_events(self, *events):
        for n, event in enumerate(events):
            self.shop.event(*event.split(), hours_ago(2) + n, n=n, zip="MISSING")

    def with_refused(self, *events, **answers):
        self.open_tracked_shop()
        self.add_events(*events)
        self.shop.process(**answers)

    def edit(self, editor, *options, **more):
        return self.redrive("--order", "A", "--edit", *options, EDITOR=editor, **more)

    def in_terminal(self, command, **more):
        return self.shop.run("script", "-qec", f"stty cols 80; {command}", "/dev/null", **more).stdout

    def arrived(self):
        return [(order["n"], order["zip"]) for order in (json.loads(r["payload"]) for r in self.shop.arrived())]

    def kept_files(self):
        return list(self.shop.folder.glob("order-*.jsonl"))

    def test_all_events_are_sent_in_sequence_and_only_changed_ones_get_a_new_id(self):
        self.open_tracked_shop()
        self.shop.environment["PROCESSOR_COMMAND"] = \
            """while read -r line; do echo "$line" >>requests; echo "$line"; done | jq --unbuffered -c -f handler.jq"""
        self.add_events("A new", "B new", "A paid", "A packed")
        self.shop.process()
        done = self.edit("sed -i '2!s/MISSING/10115/'")
        self.assertIn("line 2, paid: unchanged", done.stdout)
        self.assertNotIn("next refusal", done.stderr)
        self.assertEqual(self.arrived(), [(0, "10115"), (2, "MISSING"), (3, "10115")])
        self.assertEqual([json.loads(line).get("edited", False) for line in self.actions.read_text().splitlines()],
                         [True, False, True])
        self.assertEqual(self.kept_files(), [])
        self.shop.process(refused="false")
        ids = [json.loads(line)["id"] for line in (self.shop.folder / "requests").read_text().splitlines()]
        self.assertEqual([new in ids[:4] for new in ids[4:]], [False, True, False])
        self.assertEqual([r["id"] for r in self.listed("--open")], ["B"])

    def test_a_bad_edit_sends_nothing_and_is_kept(self):
        self.with_refused("A new", "A paid", "A packed", "B new")
        self.assertIn("unchanged", self.edit("true", status=1).stderr)
        self.assertEqual(self.kept_files(), [])
        for script, message in ("3s/}//", "line 3: the value is not"), ("2d", "2 lines for 3"), ("1{h;d};2G", "line 1 looks like"):
            done = self.edit(f"sed -i -e s/MISSING/10115/ -e '{script}'", status=1)
            kept, = self.kept_files()
            self.assertIn(message, done.stderr)
            self.assertIn(f"{kept.name}; copy them from there", done.stderr)
            self.assertIn("10115", kept.read_text())
            kept.unlink()
        self.assertIn("--refusal with a position", self.redrive("--edit", EDITOR=FIX, status=2).stderr)
        self.assertIn("choose one", self.edit(FIX, "--order", "B", status=2).stderr)
        self.assertIn("sequence; choose one", self.edit(FIX, "--events", "elsewhere", status=2).stderr)
        self.assertIn("--max allows fewer; choose one", self.edit(FIX, "--max", "2", status=2).stderr)
        self.assertNotIn("are kept", self.edit("rm", status=2).stderr)
        self.edit(FIX, "--dry-run", "--max", "3")
        self.assertEqual(self.arrived(), [])

    def test_an_event_that_may_be_booked_needs_an_answer_even_if_it_is_unchanged(self):
        self.with_refused("A new", "A paid", error='if .n == 0 then "timeout; the order may be booked" else "outage" end')
        for options in [], ["--ask"], ["--quiet"]:
            self.assertIn("may be booked", self.edit("touch opened", *options, status=1).stderr)
        self.assertFalse((self.shop.folder / "opened").exists())
        done = self.edit("sed -i 2s/MISSING/10115/", "--ask", text="send\n")
        self.assertEqual((done.stdout + done.stderr).count("may be booked already"), 1)
        self.assertEqual(self.arrived(), [(0, "MISSING"), (1, "10115")])

    def test_an_outdated_event_needs_an_answer_or_is_skipped(self):
        events = "new", "paid", "packed", "labelled"
        self.with_refused(*(f"{order} {status}" for order in "AB" for status in events), refused='.status != "paid"')
        for options in [], ["--ask"]:
            self.assertRegex(self.edit(FIX, *options, text="hold\n", status=1).stderr, r"would be outdated.*\n.* new\n")
        self.assertEqual(self.arrived(), [])
        self.edit(FIX, "--ask", text="send\n")
        self.redrive("--order", "B", "--edit", "--skip-outdated", EDITOR=FIX)
        self.assertEqual([n for n, _ in self.arrived()], [0, 2, 3, 6, 7])

    def test_a_later_event_that_waits_in_kafka_needs_an_answer_and_one_of_another_order_does_not(self):
        self.with_refused("A new", "A paid", "B new", "B paid")
        cancel = """echo '{"id": "A", "status": "cancelled", "n": 9, "zip": ""}' | producer -c tracker.yaml --input -"""
        self.assertIn("changed meanwhile", self.edit(f"{cancel}; {FIX}", status=1).stderr)
        for options in [], ["--quiet"]:
            self.assertRegex(self.edit("touch opened", *options, status=1).stderr, r"(?s)newer records .*--send unchecked")
        self.assertFalse((self.shop.folder / "opened").exists())
        self.assertIn("2 records may no longer be needed", self.edit(FIX, "--dry-run", status=1).stderr)
        self.redrive("--order", "B", "--edit", EDITOR=FIX)
        self.edit(FIX, "--send", "unchecked")
        self.assertEqual([n for n, _ in self.arrived()], [9, 2, 3, 0, 1])

    def test_nothing_is_sent_if_the_order_changes_while_the_editor_is_open(self):
        self.with_refused("A new", "A paid", "A packed")
        dismiss = "monitor -c tracker.yaml --dismiss --order A --status paid"
        self.assertIn("changed meanwhile", self.edit(f"{dismiss}; {FIX}", status=1).stderr)
        self.assertEqual(self.arrived(), [])
        cancel = """echo '{"id": "A", "status": "cancelled", "n": 9, "zip": ""}' | producer -c tracker.yaml --input -"""
        (self.shop.folder / "handler.jq").write_text('{id, result: "ok"}')
        self.assertIn("changed meanwhile", self.edit(f"{cancel}; tracker -c tracker.yaml --drain -q; {FIX}", status=1).stderr)
        self.assertEqual(self.arrived(), [(9, "")])
        self.assertEqual(len(self.kept_files()), 2)

    def test_an_event_that_kafka_refuses_holds_the_later_ones_back(self):
        self.with_refused("A new", "A paid", "A packed")
        (self.shop.folder / "long.sed").write_text(f"2s/MISSING/{random.Random(1).randbytes(2_000_000).hex()}/\ns/MISSING/10115/\n")
        self.assertIn("changes are kept", self.edit("sed -i -f long.sed", status=1).stderr)
        self.assertEqual(self.arrived(), [(0, "10115")])

    def test_the_answer_newest_keeps_older_twins_out_of_the_editor(self):
        self.with_refused("A new", "A new", "A paid")
        self.edit(f"grep -c MISSING >lines order-*.jsonl; {FIX}", "--ask", text="newest\n")
        self.assertEqual((self.shop.folder / "lines").read_text(), "2\n")
        self.assertEqual(self.arrived(), [(1, "10115"), (2, "10115")])

    def test_a_running_tracker_gets_each_of_several_events_with_one_status(self):
        self.with_refused("A updated", "A updated", "A new", "A new")
        (self.shop.folder / "handler.jq").write_text('{id, result: "ok"}')
        self.shop.event("B", "new", hours_ago(0))
        self.shop.send()
        os.mkfifo(self.shop.folder / "began")
        handler = """{ read -r line; echo >began; echo "$line"; cat; } | jq --unbuffered -c -f handler.jq"""
        with self.shop.running("tracker", "-c", self.shop.settings_file, "-q", PROCESSOR_COMMAND=handler):
            self.shop.run("cat", "began")
            self.edit(FIX, "--rate", "1", "--send", "twin")
        self.assertEqual([n for n, _ in self.arrived()], [0, 1, 2, 3])

    def test_in_a_trace_each_record_is_sent_once_and_a_refused_end_outdates_nothing(self):
        self.open_shop()
        self.add_events("A new", "A paid", "A delivered")
        for index in 2, 0, 1:
            for service in self.services:
                self.shop.refuse(index, service, "no postcode", hours_ago(1))
        self.shop.trace()
        self.edit(FIX)
        self.assertEqual(self.arrived(), [(0, "10115"), (1, "10115"), (2, "10115")])
        self.redrive()
        self.assertEqual(self.arrived(), [])

    def test_the_command_that_the_monitor_prints_also_opens_the_events_before_a_refused_end(self):
        self.open_shop("billing")
        self.add_events("A new", "A paid", "A delivered")
        for index in range(3):
            self.shop.refuse(index, self.services[0], "no postcode", hours_ago(1))
        self.shop.trace()
        story = self.in_terminal(f"monitor -c {self.shop.settings_file} order A")
        command, = re.findall(r"^ +correct +(producer .*)", story, re.M)
        self.shop.run("sh", "-c", command, EDITOR=FIX)
        self.assertEqual(self.arrived(), [(0, "10115"), (1, "10115"), (2, "10115")])

    def test_a_warning_does_not_continue_the_row_with_the_counters(self):
        self.with_refused("A new", "A new")
        shown = self.in_terminal("producer -c tracker.yaml --redrive", status=1)
        self.assertIn("warning: ", shown)
        self.assertNotRegex(shown, r"failed 0\x1b\[Kwarning")


if __name__ == "__main__":
    unittest.main(buffer=True)
