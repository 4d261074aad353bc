#!/usr/bin/env python3
"""The guards and limits of the routes that act, without a browser or Kafka. tests/e2e/monitor/acting.bats runs this file."""

import csv
import fcntl
import http.client
import io
import json
import os
import select
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "support"))
import shop  # noqa: E402
from browser import PATIENCE_S  # noqa: E402
from cluster import free_port  # noqa: E402
from journal_lines import append, log_line  # noqa: E402
from retrying_shop import RetryingShop  # noqa: E402

BIN = Path(__file__).resolve().parents[4] / "bin"
READER, OPERATOR = "the-key-of-all-readers", "the-key-of-operators"
KEYS = {"MONITOR_PAGE_KEY": READER, "MONITOR_OPERATOR_KEY": OPERATOR}
HOSTILE = "--to=x \"a\" 'b' <script>window.hacked=1</script> $(touch hacked) `touch hacked`\n=1+1"


def wait_for(condition):
    end = time.monotonic() + PATIENCE_S
    while not (result := condition()):
        assert time.monotonic() < end, f"the condition in line {condition.__code__.co_firstlineno} stays false"
        time.sleep(0.05)
    return result


def recorded(journal="tracker.events"):
    return [json.loads(line) for end in ("dismissed", "actions") if os.path.exists(f"{journal}.{end}")
            for line in Path(f"{journal}.{end}").read_text().splitlines()]


def children_of(process):
    return [int(pid) for pid in subprocess.run(["pgrep", "-P", str(process.pid)], capture_output=True).stdout.split()]


def is_redrive_running():
    folder = os.open(".", os.O_RDONLY)
    found = fcntl.fcntl(folder, fcntl.F_OFD_GETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0))
    os.close(folder)
    return struct.unpack_from("h", found)[0] != fcntl.F_UNLCK


class Routes(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.chdir(folder.name)
        self.journal = shop.Journal()
        self.addCleanup(self.journal.file.close)
        self.refuse("SO-1", "SO-2", "SO-3")
        self.port = free_port()
        # A redrive stays running, since this broker never answers.
        silent = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(silent.close)
        self.broker = f"kafka.broker=127.0.0.1:{silent.getsockname()[1]}"
        self.settings = {"MONITOR_INDEX_FOLDER": "-", "DLQ_TOPIC": "shop-dlq", "KAFKA_CONNECT_TIMEOUT_MS": "120000"} | KEYS

    def refuse(self, *ids, error="no stock"):
        for order_id in ids:
            self.journal.event(time.time(), {"id": order_id, "status": "paid"}, error)

    def start(self, *options, program=BIN / "monitor", **settings):
        self.monitor = subprocess.Popen([program, "--listen", str(self.port), "-s", self.broker, *options],
                                        env=self.settings | settings, stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.monitor.communicate)
        self.addCleanup(self.monitor.terminate)
        return self.monitor.stderr.readline()

    def listen(self, *options, **settings):
        self.assertIn("serving", self.start(*options, **settings))
        wait_for(lambda: self.request("GET", f"/list?key={READER}")[0] == 200)

    def request(self, method, path, body=None, headers=None, source="127.0.0.1"):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, PATIENCE_S, (source, 0))
        self.addCleanup(connection.close)
        connection.request(method, path, body and json.dumps(body), headers or {})
        answer = connection.getresponse()
        text = answer.read().decode()
        return answer.status, json.loads(text) if text.startswith("{") else text

    def post(self, route, headers=None, source="127.0.0.1", **body):
        return self.request("POST", f"/acting/{route}", body, {"X-Operator-Key": OPERATOR} | (headers or {}), source)

    def preview(self, action="dismiss", query="", **body):
        status, answer = self.post(f"preview{query}", action=action, **body or {"refusals": "all"})
        self.assertEqual(status, 200, answer)
        return {"token": answer["token"], "name": "anna"}

    def check_refused(self, answer, status, text):
        self.assertEqual(answer[0], status, answer)
        self.assertIn(text, answer[1])

    def test_without_the_setting_the_page_is_read_only(self):
        self.listen(MONITOR_OPERATOR_KEY="")
        self.assertEqual(self.post("preview")[0], 405)
        self.assertEqual(os.listdir(), ["tracker.events"])

    def test_nothing_changes_with_a_get_the_readers_key_a_cookie_or_from_another_origin(self):
        self.listen()
        body, key = self.preview(), {"X-Operator-Key": OPERATOR}
        for method in ("GET", "HEAD", "OPTIONS", "PUT"):
            self.assertEqual(self.request(method, f"/acting/confirm?token={body['token']}&name=a", None, key)[0], 405)
        for status, query, headers in (
                (401, f"?key={READER}", {}), (401, f"?key={OPERATOR}", {}), (401, "", {"X-Operator-Key": READER}),
                (401, "", {"Cookie": f"order-monitor-1={READER}; order-monitor-2={OPERATOR}; X-Operator-Key={OPERATOR}"}),
                (403, "", key | {"Origin": "http://other.example"}), (403, "", key | {"Origin": "null"}),
                (403, "", key | {"Origin": f"http://127.0.0.1:{self.port}0"}),
                (403, "", key | {"Sec-Fetch-Site": "same-site"}), (403, "", key | {"Sec-Fetch-Site": "cross-site"})):
            self.assertEqual(self.request("POST", f"/acting/confirm{query}", body, headers)[0], status, (query, headers))
        self.assertEqual(self.request("GET", "/acting")[0], 401)
        self.assertEqual(recorded(), [])
        self.assertEqual(self.post("confirm", {"Origin": f"http://127.0.0.1:{self.port}"}, **body)[0], 200)
        self.assertEqual(len(recorded()), 3)

    def test_a_replaced_key_file_takes_effect_unless_its_key_is_unusable(self):
        def replace(name, key, news):
            Path("new").write_text(key + "\n")
            os.replace("new", name)
            self.assertTrue(select.select([self.monitor.stderr], [], [], PATIENCE_S)[0], news)
            self.assertIn(news, self.monitor.stderr.readline())

        def statuses(reader, operator):
            return (self.request("GET", f"/acting?key={reader}")[0],
                    self.post("preview", {"X-Operator-Key": operator}, action="note", order="SO-1")[0])

        Path("page.key").write_text(READER)
        Path("operator.key").write_text(OPERATOR)
        self.listen(MONITOR_PAGE_KEY="${file:page.key}", MONITOR_OPERATOR_KEY="${file:operator.key}")
        replace("operator.key", "short", "monitor.operator_key stays as it was: needs 16")
        replace("operator.key", READER, "must differ")
        self.assertEqual([statuses(READER, OPERATOR), statuses(READER, READER)], [(200, 200), (200, 401)])
        replace("operator.key", OPERATOR + "2", "monitor.operator_key has changed")
        replace("page.key", READER + "2", "monitor.page_key has changed")
        self.assertEqual([statuses(READER, OPERATOR), statuses(READER + "2", OPERATOR + "2")], [(401, 401), (200, 200)])

    def test_a_key_from_a_pipe_is_read_only_once(self):
        os.mkfifo("page.key")
        with subprocess.Popen(["sh", "-c", f"echo {READER} >page.key"]):
            self.listen(MONITOR_PAGE_KEY="${file:page.key}")

    def test_wrong_keys_slow_down_their_address_for_a_while(self):
        self.listen()
        wait_for(lambda: self.post("preview", {"X-Operator-Key": "wrong"})[0] == 429 == self.post("preview")[0])
        self.assertEqual(self.post("preview", source="127.0.0.2", action="note", order="SO-1")[0], 200)
        wait_for(lambda: self.post("preview", action="note", order="SO-1")[0] == 200)

    def test_exceptions_that_cannot_be_read_select_nothing(self):
        self.listen()
        self.assertEqual(self.post("preview", action="dismiss", refusals="all", **{"except": "SO-1"})[0], 400)

    def test_a_preview_is_confirmed_once_and_covers_nothing_that_has_changed_since(self):
        self.listen()
        first, second = self.preview(), self.preview()
        self.refuse("SO-4")
        subprocess.run([BIN / "monitor", "--dismiss", "--order", "SO-2"], env=self.settings, check=True, capture_output=True)
        self.assertEqual(self.post("confirm", **first), (200, {"refusals": 2, "gone": 1}))
        self.check_refused(self.post("confirm", **first), 409, "confirmed already")
        self.check_refused(self.post("confirm", **second), 409, "nothing was done")
        self.assertEqual([line["id"] for line in recorded()], ["SO-2", "SO-1", "SO-3"])

    def test_all_means_the_narrowed_list_on_all_its_pages_and_no_ticks_mean_nothing(self):
        self.refuse(*(f"X-{n}" for n in range(60)), error="fraud")
        self.listen()
        self.assertEqual(self.post("confirm", **self.preview(refusals=[]))[0], 409)
        self.assertEqual(self.post("confirm", **self.preview(query="?cause=fraud&page=2"))[0], 200)
        self.assertEqual([line["cause"] for line in recorded()], ["fraud"] * 60)

    def test_an_order_that_has_moved_since_the_preview_is_not_closed(self):
        self.listen()
        body = self.preview("close", order="SO-1")
        self.journal.event(time.time(), {"id": "SO-1", "status": "packed"})
        self.check_refused(self.post("confirm", note="refunded", **body), 409, "a new event")

    def test_only_this_machine_and_named_proxies_may_give_the_name(self):
        self.listen(MONITOR_USER_HEADER="X-User", MONITOR_TRUSTED_PROXIES="fd00::/8, 127.0.0.4/31")
        for source in ("127.0.0.1", "127.0.0.5", "127.0.0.6"):
            self.post("confirm", {"X-User": "ben"}, source, note="called", **self.preview("note", order="SO-1"))
        self.assertEqual([(a["by"], "name_typed" in a) for a in recorded()], [("ben", False), ("ben", False), ("anna", True)])

    def test_what_is_beyond_a_limit_or_makes_no_sense_gets_a_clear_refusal(self):
        self.refuse(*(f"X-{n}" for n in range(9998)))
        self.listen()
        note = self.preview("note", order="SO-1")
        for route, body, status, text in (
                ("preview", {"action": "send", "refusals": "all"}, 400, "at most 10000 refusals"),
                ("preview", {"action": "send", "refusals": [f"{n:016}" for n in range(10001)]}, 400, "at most 10000 refusals"),
                ("preview?" + "a&" * 2000 + "id=SO-1", {"action": "send", "refusals": "all"}, 400, "at most 2000 query parameters"),
                ("preview", {"action": "send"}, 400, "refusals must be"), ("preview", {"action": "eat"}, 400, "action must be"),
                ("preview", {}, 400, "JSON object"), ("preview", {"action": "close", "order": "SO"}, 409, "no journal has"),
                ("confirm", note | {"note": "é" * 2001}, 400, "at most 2000"), ("confirm", note, 400, "needs a note"),
                ("confirm", self.preview(query="?id=SO-1") | {"note": "x" * 2001}, 400, "at most 2000"),
                ("confirm", note | {"note": "x", "name": "x" * 101}, 400, "at most 100"),
                ("confirm", note | {"note": "x", "name": " "}, 400, "your name"), ("confirm", note | {"token": ""}, 409, "preview"),
                *(("confirm", self.preview("send", "?id=SO-1") | {"rate": rate}, 400, "rate must be") for rate in (0, 0.5, "2", 1e7)),
                ("confirm", note | {"note": "x" * 300000}, 413, "at most 262144 bytes")):
            self.check_refused(self.post(route, **body), status, text)
        self.assertEqual(recorded(), [])
        self.assertEqual(self.post("confirm", note="é" * 2000, **note)[0], 200)

    def test_a_condition_narrows_an_action_or_is_refused_and_an_unknown_id_is_named(self):
        self.listen()
        everything = {"action": "dismiss", "refusals": "all"}
        for route, body, text in (
                ("preview?servcie=billing", everything, "is not known"), ("preview?overdue", everything, "does not apply"),
                ("preview?cause_contains=", everything, "expected a part"), ("preview", everything | {"order": "SO-1"}, "?id="),
                ("preview", everything | {"service": "billing"}, "?service="),
                ("preview", everything | {"order": None, "id": "SO-1"}, "?id="),
                ("preview", everything | {"after": None, "from": "1h"}, "?from="),
                ("preview?id=SO-1&id=SO-2", {"action": "close", "order": "SO-1"}, "does not apply"),
                ("preview?status=paid", {"action": "close", "order": "SO-1"}, "does not apply")):
            self.check_refused(self.post(route, **body), 400, text)
        self.assertEqual(self.post("preview?status=nothing&refused&column=Name&sort=id", **everything)[1]["refusals"], 0)
        answer = self.post("preview?id=SO-1&id=S0-2", **everything)[1]
        self.assertEqual((answer["refusals"], answer["unmatched"]), (1, "order S0-2 has no open refusal in this list\n"))

    def test_an_extra_argument_or_member_is_taken_where_the_action_cannot_be_wider_than_was_meant(self):
        self.listen()
        key = self.request("GET", f"/list?refused&id=SO-1&key={READER}")[1]["rows"][0]["refusal"]["key"]
        self.preview(query="?_=1798027200000", refusals="all", id=None)
        self.preview(refusals=[key], order="SO-1", reason="a test order")
        self.preview("close", "?id=SO-1", order="SO-1", status="refunded")

    def test_a_limit_that_an_address_repeats_has_its_last_value(self):
        self.journal.event(time.time(), {"id": "SO-4", "status": "paid", "total": 50}, "no stock")
        self.listen()
        for query in ("min=1&min=99", "max=99&max=1", "from=2001-01-01T00:00:00Z&from=2999-01-01T00:00:00Z",
                      "to=2999-01-01T00:00:00Z&to=2001-01-01T00:00:00Z"):
            self.assertEqual(self.request("GET", f"/list?{query}&key={READER}")[1]["count"], 0, query)
            self.assertEqual(self.post(f"preview?{query}", action="dismiss", refusals="all")[1]["refusals"], 0, query)

    def test_ticks_count_in_a_list_that_was_narrowed_by_a_number_but_all_needs_the_id(self):
        self.journal.event(time.time(), {"id": "SO-4", "status": "paid"}, "no stock", order_number="N4")
        self.listen()
        key = self.request("GET", f"/list?refused&id=N4&key={READER}")[1]["rows"][0]["refusal"]["key"]
        self.assertEqual(self.post("preview?id=N4", action="dismiss", refusals=[key])[1]["examples"], ["SO-4"])
        self.assertEqual(self.post("preview?id=N4", action="dismiss", refusals="all")[1]["examples"], [])

    def test_hostile_texts_stay_text_in_the_files_and_in_csv(self):
        order_id = HOSTILE.split("\n")[0]
        self.refuse(order_id, error=HOSTILE)
        self.listen()
        self.post("confirm", **self.preview("close", order=order_id) | {"name": HOSTILE, "note": HOSTILE})
        self.assertEqual([(a["id"], a["by"], a["note"]) for a in recorded()], [(order_id, HOSTILE, HOSTILE)] * 2)
        text = subprocess.check_output([BIN / "monitor", "--csv", "--sql", "SELECT order_id, person, note FROM actions"],
                                       env=self.settings, text=True)
        rows = [[cell.replace("\n", " ").replace("?", " ") for cell in row] for row in csv.reader(io.StringIO(text))]
        self.assertEqual(rows[1:], [[f"'{order_id}", f"'{order_id} =1+1", f"'{order_id} =1+1"]] * 2)

    def test_one_child_at_a_time_gets_the_settings_and_each_text_as_one_argument(self):
        self.listen()
        self.post("confirm", **self.preview("send", "?id=SO-2") | {"name": HOSTILE, "note": HOSTILE, "rate": 7})
        child, = children_of(self.monitor)
        wait_for(lambda: "--redrive" in Path(f"/proc/{child}/cmdline").read_text())
        self.assertLessEqual({f"--note={HOSTILE}", f"--by={HOSTILE}", "--rate=7", self.broker},
                             set(Path(f"/proc/{child}/cmdline").read_text().split("\0")))
        self.assertEqual(Path(f"/proc/{child}/fd/0").read_text(), "shop-dlq/0 @1\n")
        self.check_refused(self.post("confirm", **self.preview("send", "?id=SO-1")), 409, "still running")
        os.kill(child, 9)
        wait_for(lambda: self.request("GET", f"/acting?key={READER}")[1]["redrive"]["state"] == "failed")
        self.assertEqual((recorded(), os.path.exists("hacked")), ([], False))

    def test_who_dismisses_or_closes_a_record_that_was_sent_learns_that_it_is_too_late(self):
        self.refuse("SO-4", "SO-5")
        self.listen()
        for offset in range(4):
            shop.record_send(f"SO-{offset + 1}", offset, 10 + offset)
        for options, order in (["--dismiss", "--order", "SO-1"], "SO-1"), (["--close", "--order", "SO-2", "--note", "x"], "SO-2"):
            done = subprocess.run([BIN / "monitor", *options], env=self.settings, check=True, capture_output=True, text=True)
            self.assertIn(f"too late for {order}: the record was already sent again", done.stderr)
        self.assertEqual(self.post("confirm", note="x", **self.preview("close", order="SO-3"))[1]["too_late"]["sent"], ["SO-3"])
        answer = self.post("confirm", **self.preview())[1]
        self.assertEqual((answer["refusals"], answer["too_late"]["sent"], answer["too_late"]["on_the_way"]), (2, ["SO-4"], []))

    def redrive(self):
        return self.request("GET", f"/acting?key={READER}")[1]["redrive"]

    def test_the_report_follows_the_sent_records_and_the_list_marks_those_that_are_refused_again(self):
        self.refuse("SO-4")
        self.listen()
        self.post("confirm", **self.preview("send"))
        counts = lambda: [self.redrive()[name] for name in ("sent", "processed", "refused_again", "waiting")]
        for offset in range(3):
            shop.record_send(f"SO-{offset + 1}", offset, 4 + offset)
        wait_for(lambda: counts() == [3, 0, 0, 3])
        for offset, error in enumerate(("", "no stock")):
            self.journal.repeat(offset, {"id": f"SO-{offset + 1}", "status": "paid"}, error)
        wait_for(lambda: counts() == [3, 1, 1, 1])
        rows = self.request("GET", f"/list?refused&key={READER}")[1]["rows"]
        self.assertEqual([row["id"] for row in rows if row["refusal"]["is_refused_again"]], ["SO-2"])

    def test_an_operator_stops_the_redrive_that_is_meant_even_while_a_file_is_damaged(self):
        self.listen()
        self.check_refused(self.post("stop", started=None), 409, "no longer running")
        self.post("confirm", **self.preview("send"))
        started = self.redrive()["started"]
        self.assertEqual(self.post("stop", {"X-Operator-Key": READER}, started=started)[0], 401)
        self.assertEqual(self.post("stop", {"Origin": "http://other.example"}, started=started)[0], 403)
        self.check_refused(self.post("stop", started="2020-01-01T00:00:00Z"), 409, "no longer running")
        wait_for(is_redrive_running)
        self.assertFalse(self.redrive()["is_stopped"])
        Path("tracker.events.dismissed").write_text("damaged\n")
        self.assertTrue(self.post("stop", started=started)[1]["redrive"]["is_stopped"])
        wait_for(lambda: self.redrive()["state"] != "running")
        Path("tracker.events.dismissed").write_text("")
        self.post("confirm", **self.preview("send"))
        self.assertFalse(self.redrive()["is_stopped"])

    def test_the_report_says_when_kafka_acknowledges_nothing(self):
        self.listen()
        self.post("confirm", **self.preview("send"))
        self.assertNotIn("warning", self.redrive())
        self.assertIn("Kafka has acknowledged no record", wait_for(lambda: self.redrive().get("warning")))
        shop.record_send("SO-1", 0, 3)
        wait_for(lambda: "warning" not in self.redrive())

    def test_the_preview_warns_while_the_tracker_is_stopped(self):
        shop.write_log(time.time())
        self.listen()
        self.assertNotIn("warning", self.post("preview", action="send", refusals="all")[1]["text"])
        append("tracker.log", log_line(shop.in_ms(time.time()) + 1, "tracker.stopped", message="tracker stopped"))
        wait_for(lambda: "warning: the tracker is stopped" in self.post("preview", action="send", refusals="all")[1]["text"])

    def test_refusals_are_dismissed_and_closed_while_a_redrive_has_them_in_its_list(self):
        self.listen()
        self.post("confirm", **self.preview("send"))
        wait_for(is_redrive_running)
        self.assertEqual(self.post("confirm", **self.preview(query="?id=SO-1")), (200, {"refusals": 1, "gone": 0}))
        self.assertEqual(self.post("confirm", note="x", **self.preview("close", order="SO-2")), (200, {"refusals": 1}))

    def test_a_second_monitor_sends_only_after_the_child_of_a_killed_one_has_ended(self):
        self.listen()
        self.post("confirm", **self.preview("send"))
        wait_for(is_redrive_running)
        first, self.port = self.monitor, free_port()
        self.listen()
        body = self.preview("send")
        self.check_refused(self.post("confirm", **body), 409, "another redrive")
        first.kill()
        wait_for(lambda: self.post("confirm", **body)[0] == 200)

    def test_a_redrive_on_the_command_line_waits_for_that_of_the_page_until_it_is_stopped(self):
        self.listen()
        self.post("confirm", **self.preview("send"))
        wait_for(is_redrive_running)
        with subprocess.Popen([BIN / "producer", "--redrive", "-s", self.broker], env=self.settings, stderr=subprocess.PIPE,
                              text=True) as producer:
            said = producer.stderr.readline()
            producer.terminate()
            self.assertIn("waiting for the end of another redrive", said)
            self.assertIn("nothing was sent", producer.stderr.read())

    def test_a_refusal_whose_place_a_recreated_topic_has_given_to_another_one_is_not_sent(self):
        self.listen()
        body = self.preview("send", "?id=SO-1")
        self.journal.record(time.time(), "message.received", "shop", {"id": "SO-4", "status": "paid"}, error="fraud",
                            outcome="dead_lettered", reason="PROCESS", dlq={"topic": "shop-dlq", "partition": 0, "offset": 0})
        self.check_refused(self.post("confirm", **body), 409, "nothing was done")
        preview = self.post("preview", action="send", refusals="all")[1]
        self.assertEqual(preview["examples"], ["SO-2", "SO-3", "SO-4"])
        self.assertIn("1 refusal would be left out: Kafka has no dead letter", preview["text"])

    def test_the_examples_of_a_preview_count_orders_and_not_their_records(self):
        self.refuse(*[f"SO-{n}" for n in range(4, 13) for _ in range(3)])
        self.listen()
        preview = self.post("preview", action="dismiss", refusals="all")[1]
        self.assertEqual((preview["refusals"], len(set(preview["examples"])), preview["more_examples"]), (30, 10, 2))

    def test_nothing_is_done_while_a_file_of_actions_is_damaged(self):
        self.listen()
        body = self.preview("send")
        Path("tracker.events.actions").write_text('{"timestamp\n')
        self.check_refused(self.post("confirm", **body), 503, "tracker.events.actions: 1 line is no action")
        for encoding in "utf-16", "utf-16-le", "utf-16-be":
            Path("tracker.events.actions").write_text('{"event_type":"other"}\r\n', encoding)
            self.check_refused(self.post("confirm", **body), 503, "save it as UTF-8")

    def test_a_tracker_that_appears_later_is_acted_for_unless_it_has_another_group(self):
        state = json.loads(next(BIN.parent.glob("tests/released/0.9.0-*/inbox/tracker.events.state")).read_text())
        Path("tracker.events.state").write_text(json.dumps(state))
        self.listen("*.events")
        Path("b.events.state").write_text(json.dumps(state))
        later = shop.Journal("b.events")
        self.addCleanup(later.file.close)
        later.ends["shop"] = 3
        later.event(time.time(), {"id": "SO-4", "status": "paid"}, "no stock")
        wait_for(lambda: self.request("GET", f"/list?refused&key={READER}")[1].get("count") == 4)
        self.assertEqual(self.post("confirm", **self.preview("dismiss", "?id=SO-4"))[0], 200)
        self.assertEqual(([a["id"] for a in recorded("b.events")], recorded()), (["SO-4"], []))
        body = self.preview("send")
        Path("b.events.state").write_text(json.dumps(state | {"group": "mail"}))
        self.check_refused(self.post("confirm", **body), 400, "only one consumer group")
        self.check_refused(self.post("preview", action="send", refusals="all"), 400, "tracker.events to")
        self.port = free_port()
        self.assertIn("only one consumer group", self.start("*.events"))

    def test_an_action_for_the_tracker_takes_what_was_previewed_and_is_done_when_the_tracker_says_so(self):
        def state():
            return self.request("GET", f"/acting?key={READER}")[1]

        def act(preview, summary):
            status, answer = self.post("confirm", note="why", **preview)
            self.assertEqual((status, answer["reply"]["state"]), (200, "running"))
            lines = tracker.obey()
            reply = wait_for(lambda: (latest := state()["replies"][0])["state"] != "running" and latest)
            self.assertEqual((reply["token"], reply["state"]), (preview["token"], "done"))
            self.assertIn(summary, reply["summary"])
            return sorted((line["event_type"], line.get("id"), line.get("status")) for line in lines)

        tracker = RetryingShop(first_offset=3)
        for order_id, error in (("A", "locked"), ("B", "locked"), ("C", "unknown voucher"), ("D", "no stock")):
            tracker.defer(order_id, "paid", error)
        tracker.defer("D", "cancelled")
        self.listen()
        for query, body in (("", {"action": "give_up"}), ("", {"action": "retry_now"}),
                            ("?customer=C7", {"action": "give_up", "retrying": "locked"}),
                            ("", {"action": "give_up", "retrying": "locked", "except": ["A"]}),
                            ("", {"action": "give_up", "retrying": "locked", "order": "A"}),
                            ("", {"action": "pause"}), ("", {"action": "pause", "duration_ms": 86400001})):
            self.assertEqual(self.post(f"preview{query}", **body)[0], 400, body)
        self.assertEqual(self.post("preview", action="give_up", order="SO-1")[0], 409)

        of_cause = self.preview("give_up", retrying="locked")
        tracker.defer("E", "paid", "locked")
        self.assertEqual(act(of_cause, "2 events given up"), [("retry.given_up", "A", "paid"), ("retry.given_up", "B", "paid")])
        self.assertEqual(act(self.preview("retry_now", order="C"), "1 event processed"), [("retry.now", "C", "paid")])

        self.assertEqual(self.post("preview", action="close", order="E")[1]["events"], 1)
        self.assertEqual(self.post("confirm", note="why", **self.preview("close", order="E"))[0], 409)
        self.assertEqual(act(self.preview("close", order="D", give_up=True), "2 events given up"),
                         [("order.closed", "D", None),
                          ("retry.given_up", "D", "cancelled"), ("retry.given_up", "D", "paid"), ("retry.order_given_up", "D", None)])

        self.assertEqual([(e["status"], e["fate"], e["is_withheld_ending"]) for e in state()["replies"][0]["refund"]["events"]],
                         [("paid", "given up", False), ("cancelled", "given up", True)])
        for since, ensures, status in ("2020-01-01", True, 200), ("2020-01-01", False, 400), ("2h", True, 400), ("2999-01-01", True, 400):
            self.assertEqual(self.post("preview", action="close", order="D", give_up=True, ensure=ensures, new_since=since)[0], status)

        Path("tracker.events.dismissed").write_text("damaged\n")
        wait_for(lambda: self.post("preview", action="note", order="A")[0] == 503)
        act(self.preview("pause", duration_ms=60000), "is paused")
        wait_for(lambda: state()["paused_until"])
        act({"token": self.post("preview", action="resume")[1]["token"], "name": "anna"}, "no longer paused")
        wait_for(lambda: state()["paused_until"] is None)

    def test_a_monitor_that_could_not_act_does_not_start(self):
        self.assertIn("must differ", self.start(MONITOR_OPERATOR_KEY=READER))
        for text, options, settings in (
                ("monitor.operator_key: needs 16", [], {"MONITOR_OPERATOR_KEY": "short"}),
                ("set monitor.page_key", [], {"MONITOR_PAGE_KEY": ""}), ("--since", ["--since", "1h"], {}),
                ("missing.yaml", [], {"MONITOR_PRODUCER_SETTINGS": "missing.yaml"}),
                ("proxy.example is neither an address", [], {"MONITOR_TRUSTED_PROXIES": "proxy.example"}),
                ("install the producer", [], {"program": shutil.copy(BIN / "monitor", "./monitor")}),
                ("missing/a.events.actions", ["missing/a.events"], {})):
            self.assertEqual(self.monitor.wait(PATIENCE_S), 2)
            self.assertIn(text, self.start(*options, **settings))


if __name__ == "__main__":
    unittest.main()
