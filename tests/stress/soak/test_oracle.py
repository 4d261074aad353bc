#!/usr/bin/env python3
"""Tests of the oracle: it must accept a good journal, and report each kind of error by its name."""

import base64
import contextlib
import io
import json
import os
import shutil
import struct
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
sys.dont_write_bytecode = True
import on_call  # noqa: E402
import oracle  # noqa: E402

GROUP = "order-tracker-group"
TIME = 1795366800000
HEADERS = b"ce_id=1,content-type=application/json"

GOOD, NOT_VALID, BROKEN, BINARY, NULL = "good", "not valid", "broken", "binary", "null"


def order(n, sequence=1):
    return (
        b'{"order_id":"id-%d","sequence":%d,"status":"pending","customer_info":{"customer_id":"C-1","name":"J\xc3\xb6rg",'
        b'"email":"j@example.com"}, "items":[{"item_id":"S-1","item_name":"Pen","quantity":2,"unit_price":1.75,'
        b'"total_price":3.5}],"subtotal":3.5,"tax":0.25,"shipping_fee":1.5,"total":5.25,"currency":"EUR"}'
        % (n, sequence)
    )


def value_of(kind, n):
    return {
        GOOD: order(n),
        NOT_VALID: order(n, sequence=0),
        BROKEN: b'{"order_id": "id-%d", cut' % n,
        BINARY: b"\xff\xfe\x00\n%d" % n,
        NULL: None,
    }[kind]


class Case:
    """Two partitions, two trackers, and a journal that was rotated once. Tests change something and run the oracle."""

    KINDS = [GOOD, NOT_VALID, GOOD, BROKEN, BINARY, NULL, GOOD, GOOD]

    def __init__(self):
        self.folder = tempfile.mkdtemp(prefix="oracle-test.")
        self.topic = []  # (partition, offset, key, value)
        self.earlier = []  # the same for each deleted topic
        self.dead = []  # [partition, offset, key, value, id]
        self.dead_headers = HEADERS
        self.a = []  # lines of tracker a: dicts or bytes
        self.b = []
        self.commits = [(0, 4), (1, 4), (0, 8), (1, 8)]
        self.metadata = {}  # commit: its text
        self.delays = {}  # commit: its milliseconds after TIME
        self.states = {"a": (True, {0: 8, 1: 8}), "b": (False, {1: 3})}
        for p in (0, 1):
            for o, kind in enumerate(self.KINDS):
                self.add(p, o, kind)

    def remove(self, p, o):
        """Removes a record from the topic, but not from the journal."""
        self.topic = [r for r in self.topic if r[:2] != (p, o)]

    def add(self, p, o, kind):
        key = None if kind == NULL else b"k\xff%d" % o if kind == BINARY else b"key-%d" % o
        value = value_of(kind, 100 * p + o)
        self.topic.append((p, o, key, value))
        line = self.line(p, o, key, value, kind)
        if kind != GOOD:
            at = sum(1 for d in self.dead if d[0] == p)
            line["dlq"] = {"topic": "orders-dlq", "partition": p, "offset": at}
            self.dead.append([p, at, key, value, f"orders/{p}/{o}/{GROUP}"])
        self.a.append(line)

    def line(self, p, o, key, value, kind):
        line = {
            "timestamp": "2026-11-22T17:00:00.000Z",
            "event_type": "message.received",
            "kafka_topic": "orders",
            "kafka_partition": p,
            "kafka_offset": o,
            "message_size": None if value is None else len(value),
            "deserialized": kind in (GOOD, NOT_VALID),
            "kafka_timestamp_ms": TIME + o,
            "kafka_key": None if key is None else key.decode(errors="replace"),
            "outcome": "processed" if kind == GOOD else "dead_lettered",
            "attempts": 1,
            "latency_ms": 3,
        }
        if kind == BINARY:
            line["kafka_key"] = base64.b64encode(key).decode()
            line["kafka_key_encoding"] = "base64"
            line["raw_message"] = base64.b64encode(value).decode()
            line["raw_encoding"] = "base64"
        elif value is not None:
            line["raw_message"] = value.decode()
        if kind != GOOD:
            line["reason"] = {NOT_VALID: "VALIDATE", NULL: "NULL_VALUE"}.get(kind, "DESERIALIZE")
        if line["deserialized"]:
            line["order_id"] = json.loads(value)["order_id"]
            line["order_full"] = json.loads(value)
        return line

    def find(self, p, o):
        return next(i for i, x in enumerate(self.a) if (x["kafka_partition"], x["kafka_offset"]) == (p, o))

    # ---- files

    def write(self, name, data):
        path = os.path.join(self.folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "wb") as f:
            f.write(data)

    @staticmethod
    def record(p, o, key, value, headers=b"", time=TIME):
        lengths = tuple(-1 if x is None else len(x) for x in (key, value))
        return b"%d %d %d %d %d\n%s%s%s\n" % (p, o, time + o, *lengths, key or b"", value or b"", headers)

    @staticmethod
    def encode(lines):
        return b"".join(x if isinstance(x, bytes) else json.dumps(x).encode() + b"\n" for x in lines)

    def write_commits(self):
        data = self.record(0, 0, struct.pack(">h", 2) + b"group metadata", b"\0\0")
        for i, (p, offset) in enumerate(self.commits, 1):
            metadata, delay = self.metadata.get((p, offset), b""), self.delays.get((p, offset), 0)
            key = struct.pack(">hh", 1, len(GROUP)) + GROUP.encode() + struct.pack(">h", 6) + b"orders" + struct.pack(">i", p)
            data += self.record(0, i, key, struct.pack(">hqih", 3, offset, -1, len(metadata)) + metadata, time=TIME + delay)
        self.write("offsets.dump", data)

    def write_state(self, name):
        clean, positions = self.states[name]
        entries = [{"topic": "orders", "partition": p, "next": n, "committed": n} for p, n in positions.items()]
        state = {"version": 1, "clean": clean, "partitions": entries}
        self.write(f"trackers/{name}/tracker.events.state", json.dumps(state).encode())

    def ask(self, *arguments):
        """Writes all files and runs the oracle. Returns its exit status and its output."""
        for n, topic in enumerate(self.earlier, 1):
            self.write(f"orders.dump.{n}", b"".join(self.record(*r, HEADERS) for r in topic))
        self.write("orders.dump", b"".join(self.record(*r, HEADERS) for r in self.topic))
        self.write(
            "orders-dlq.dump",
            b"".join(
                self.record(p, o, k, v, self.dead_headers + b",dlq.id=" + i.encode() + b",dlq.reason=X")
                for p, o, k, v, i in self.dead
            ),
        )
        self.write("trackers/a/tracker.events.0001", self.encode(self.a[:5]))
        self.write("trackers/a/tracker.events", self.encode(self.a[5:]))
        self.write("trackers/b/tracker.events", self.encode(self.b))
        self.write_state("a")
        self.write_state("b")
        self.write_commits()
        output = io.StringIO()
        with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
            status = oracle.main([*arguments, self.folder])
        return status, output.getvalue()


class Asked:
    """Adds the notes of the user's code: one request for each valid order, in the order of the journal, answered with
    ok. Tests change the requests; by default the last one for a record."""

    def __init__(self, case):
        self.case = case
        self.requests = []  # dicts
        self.tokens = 0
        self.storm = ""
        for tracker, lines in (("a", case.a), ("b", case.b)):
            for n, line in enumerate(x for x in lines if x["outcome"] == "processed"):
                self.add(tracker, line, at=TIME - 100 + n, kind=("command", "http")[n % 2])

    def add(self, tracker, line, **more):
        """Appends a request for this line's record."""
        r = {"life": f"{tracker}.1", "p": line["kafka_partition"], "o": line["kafka_offset"], "attempt": 1,
             "id": "orders/{kafka_partition}/{kafka_offset}/1/a".format(**line), "order": oracle.essence(line["raw_message"].encode()),
             "key": line["kafka_key"].encode().hex(), "what": "ok", "after": 0, "kind": "command", "at": TIME - 50}
        r |= more
        self.tokens += 1
        r["token"] = f"<7.{self.tokens}>"
        self.requests.append(r)
        if r["what"] == "ok":
            line["processor"] = {"kind": r["kind"], "ms": 1, "receipt": r["token"]}
        return r

    def find(self, tracker, p, o):
        return next(r for r in self.requests if (r["life"], r["p"], r["o"]) == (f"{tracker}.1", p, o))

    def fail(self, o, reason, *answers, **more):
        """Makes the record 0/o of tracker a a dead letter. `answers` are those to its attempts."""
        case, line = self.case, self.case.a[self.case.find(0, o)]
        self.requests.remove(self.find("a", 0, o))
        at = sum(1 for d in case.dead if d[0] == 0)
        line.update(outcome="dead_lettered", reason=reason, attempts=len(answers), error="no answer in 2000 ms",
                    dlq={"topic": "orders-dlq", "partition": 0, "offset": at})
        key = line["kafka_key"].encode()
        case.dead.append([0, at, key, line["raw_message"].encode(), f"orders/0/{o}/{GROUP}"])
        line["processor"] = {"kind": more.get("kind", "command"), "ms": 1}
        for n, what in enumerate(answers, 1):
            r = self.add("a", line, what=what, attempt=n, at=TIME - 60 + n, **more)
            if what in ("retry", "reject"):
                line["error"] = f"answered: {r['token']}"
        return line

    def write(self):
        for kind in ("command", "http"):
            text = ""
            for n, r in enumerate(self.requests):
                if r["kind"] == kind:
                    text += f"R {r['at']} {n} {r['life']} {r['id']} {r['attempt']} {r['key']} {r['order']}\n"
            for n, r in enumerate(self.requests):
                if r["kind"] == kind and r["what"]:
                    token = r["token"] if r["what"] in ("ok", "retry", "reject") else "-"
                    text += f"A {r['at'] + r['after']} {n} {r['what']} {token}{r.get('wait', '')}\n"
            self.case.write(f"requests/{kind}.7.1", (text + "A 1795").encode())
        self.case.write("requests/storm", self.storm.encode())


class Judged(unittest.TestCase):
    def tearDown(self):
        shutil.rmtree(self.case.folder)

    def accepts(self, *arguments):
        status, text = self.case.ask(*arguments)
        self.assertEqual(status, 0, text)
        return text

    def objects(self, *kinds, arguments=()):
        status, text = self.case.ask(*arguments)
        self.assertEqual(status, 1, text)
        found = {line.split(":")[0] for line in text.splitlines() if line and not line.startswith(" ")}
        self.assertEqual(found, set(kinds), text)
        return text


class OracleTest(Judged):
    def setUp(self):
        self.case = Case()
        # Both trackers have journaled three records of partition 1.
        at = self.case.find(1, 0)
        self.case.b = [dict(x) for x in self.case.a[at : at + 3]]

    def test_a_good_run_is_accepted_and_counted(self):
        text = self.accepts()
        self.assertRegex(text, r"orders on the topic +16\n")
        self.assertRegex(text, r"lines +19\n")
        self.assertRegex(text, r"records in two journals +3\n")
        self.assertRegex(text, r"journal files +3\n")

    def test_a_lost_line(self):
        del self.case.a[self.case.find(0, 6)]
        self.objects("lost")

    def test_a_lost_line_at_the_end_is_also_a_commit_ahead(self):
        del self.case.a[self.case.find(0, 7)]
        self.objects("lost", "commit_ahead", "state_file_ahead")

    def test_a_line_of_another_tracker_is_no_loss(self):
        del self.case.a[self.case.find(1, 0)]
        self.accepts()

    def test_a_doubled_line(self):
        self.case.a.insert(self.case.find(0, 2) + 1, self.case.a[self.case.find(0, 2)])
        self.objects("doubled")

    def test_a_doubled_line_across_a_rotation(self):
        self.case.a.insert(self.case.find(0, 7), self.case.a[self.case.find(0, 2)])
        self.objects("doubled")

    def test_two_lines_in_the_wrong_order(self):
        at = self.case.find(1, 6)
        self.case.a[at : at + 2] = reversed(self.case.a[at : at + 2])
        self.objects("out_of_order")

    def test_an_altered_byte(self):
        line = self.case.a[self.case.find(0, 0)]
        line["raw_message"] = line["raw_message"].replace("pending", "pendinG")
        line["order_full"] = json.loads(line["raw_message"])
        self.objects("altered")

    def test_altered_white_space(self):
        line = self.case.a[self.case.find(0, 0)]
        line["raw_message"] = line["raw_message"].replace(", ", ",")
        self.objects("altered")

    def test_altered_bytes_that_are_no_text(self):
        self.case.a[self.case.find(0, 4)]["raw_message"] = base64.b64encode(b"\xff\xfe\n4").decode()
        self.objects("altered")

    def test_an_altered_key(self):
        self.case.a[self.case.find(0, 0)]["kafka_key"] = "key-1"
        self.objects("altered")

    def test_an_empty_value_is_not_null(self):
        self.case.a[self.case.find(0, 5)]["raw_message"] = ""
        self.objects("altered", "wrong_fate")

    def test_an_altered_number_in_the_order(self):
        self.case.a[self.case.find(0, 0)]["order_full"]["total"] = 5.26
        self.objects("altered")

    def test_another_status_or_total(self):
        line = self.case.a[self.case.find(0, 0)]
        facts = {"order_status": "pending", "order_customer": "C-1", "order_total": 5.25, "order_currency": "EUR"}
        line.update(facts)
        self.accepts()
        for key, value in (("order_status", "paid"), ("order_customer", "C-2"), ("order_total", 5.26)):
            line.update({**facts, key: value})
            self.objects("altered")

    def test_another_order_id(self):
        self.case.a[2]["order_id"] = "id-1"
        self.objects("altered")

    def test_a_wrong_size(self):
        self.case.a[self.case.find(0, 0)]["message_size"] += 1
        self.objects("altered")

    def test_a_line_that_is_no_json(self):
        self.case.a.insert(3, b'{"timestamp": "2026-\n')
        self.objects("malformed")

    def test_a_line_that_is_no_utf8(self):
        at = self.case.find(0, 0)
        line = json.dumps(self.case.a[at], ensure_ascii=False).encode().replace(b"\xc3\xb6", b"\xc3")
        self.case.a[at] = line + b"\n"
        self.objects("malformed", "lost")

    def test_a_repeated_key(self):
        at = self.case.find(0, 0)
        self.case.a[at] = json.dumps(self.case.a[at]).encode()[:-1] + b', "attempts": 1}\n'
        self.objects("malformed", "lost")

    def test_a_missing_key(self):
        del self.case.a[self.case.find(0, 0)]["attempts"]
        self.objects("malformed", "lost")

    def test_a_torn_line_at_the_end_of_the_journal(self):
        self.case.a.append(b'{"timestamp": "20')
        self.objects("malformed")

    def test_a_torn_line_at_the_end_of_a_rotated_file_is_none(self):
        self.case.a.insert(4, b'{"timestamp": "20')
        text = self.accepts()
        self.assertRegex(text, r"torn tails in rotated files +1\n")

    def test_a_record_that_is_not_on_the_topic(self):
        self.case.a.append(dict(self.case.a[-1], kafka_offset=8))
        self.objects("foreign")

    def test_processed_though_it_is_not_valid(self):
        line = self.case.a[self.case.find(0, 1)]
        line["outcome"] = "processed"
        del line["dlq"], line["reason"]
        self.objects("wrong_fate", "dlq_unexplained")

    def test_dead_lettered_though_it_is_valid(self):
        line = self.case.a[self.case.find(0, 0)]
        line.update(outcome="dead_lettered", reason="VALIDATE", dlq={"topic": "orders-dlq", "partition": 0, "offset": 4})
        self.case.dead.append([0, 4, b"key-0", line["raw_message"].encode(), f"orders/0/0/{GROUP}"])
        self.objects("wrong_fate")

    def test_two_journals_that_contradict_each_other(self):
        line = self.case.b[0]
        line.update(outcome="dropped", reason="PROCESS")
        self.objects("contradiction")

    def test_a_dead_letter_that_is_not_there(self):
        self.case.a[self.case.find(0, 5)]["dlq"]["offset"] = 4
        self.objects("dlq_missing")

    def test_a_dead_letter_on_another_topic(self):
        self.case.a[self.case.find(0, 5)]["dlq"]["topic"] = "orders"
        self.objects("dlq_missing")

    def test_a_dead_letter_with_other_bytes(self):
        self.case.dead[0][3] += b" "
        self.objects("dlq_differs")

    def test_a_dead_letter_with_another_key(self):
        self.case.dead[0][2] = b"other"
        self.objects("dlq_differs")

    def test_a_dead_letter_without_the_original_headers(self):
        self.case.dead_headers = HEADERS[:-1]
        self.objects("dlq_differs")
        self.case.dead_headers = HEADERS + b"5"
        self.objects("dlq_differs")

    def test_a_dead_letter_of_another_record(self):
        self.case.a[self.case.find(0, 1)]["dlq"]["offset"] = 1
        self.objects("dlq_wrong_id")

    def test_a_dead_letter_of_another_group(self):
        self.case.dead[0][4] = "orders/0/1/others"
        self.objects("dlq_wrong_id")

    def test_a_dead_letter_without_a_line(self):
        self.case.dead.append([0, 4, b"key-0", b"x", f"orders/0/0/{GROUP}"])
        self.objects("dlq_unexplained")

    def test_a_dead_letter_delivered_twice_is_accepted(self):
        self.case.dead.append([0, 4, *self.case.dead[0][2:]])
        text = self.accepts()
        self.assertRegex(text, r"dead letters delivered again +1\n")

    def test_a_dead_letter_delivered_twice_with_other_bytes(self):
        self.case.dead.append([0, 4, b"key-1", b"x", self.case.dead[0][4]])
        self.objects("dlq_differs")

    def test_a_commit_ahead_of_the_lines(self):
        self.case.commits.append((1, 9))
        self.objects("commit_ahead")

    def test_a_commit_before_the_lines(self):
        # The first commit, for offset 4, is at TIME + 1.
        self.case.a[3]["timestamp"] = "2026-11-22T17:00:00.001Z"
        self.accepts()
        self.case.a[3]["timestamp"] = "2026-11-22T17:00:00.002Z"
        self.objects("commit_early")

    def test_a_commit_behind_the_line_of_another_tracker(self):
        self.case.a[self.case.find(1, 0)]["timestamp"] = "2026-11-22T23:00:00.000Z"
        self.accepts()

    def test_an_end_that_is_not_committed(self):
        self.case.commits.pop()
        self.objects("commit_behind")

    def test_a_commit_that_goes_back(self):
        self.case.commits[2:2] = [(0, 3)]
        self.objects("commit_backwards")

    def test_a_state_file_ahead_of_its_journal(self):
        self.case.states["b"] = (False, {1: 4})
        self.objects("state_file_ahead")

    def test_a_state_file_that_says_clean_and_is_not(self):
        self.case.states["a"] = (True, {0: 7, 1: 8})
        self.objects("state_file_wrong")

    def replayed(self):
        self.case.a.append(
            {
                "timestamp": "2026-11-22T17:00:00.000Z",
                "event_type": "journal.replay",
                "kafka_topic": "orders",
                "kafka_partition": 0,
                "kafka_offset": 6,
                "from": 6,
                "to": 8,
            }
        )
        self.case.a += [dict(self.case.a[self.case.find(0, o)], replay=True) for o in (6, 7)]

    def test_a_replay_that_nobody_asked_for(self):
        self.replayed()
        self.objects("replay")

    def test_a_replay_on_purpose_is_accepted(self):
        self.replayed()
        self.accepts("--resets")

    def test_a_replay_is_flagged_in_each_line(self):
        self.replayed()
        del self.case.a[-1]["replay"]
        status, text = self.case.ask("--resets")
        self.assertEqual(status, 1, text)
        self.assertIn("\ndoubled: ", text)

    def test_a_flag_alone_is_no_excuse(self):
        self.case.a.append(dict(self.case.a[self.case.find(0, 7)], replay=True))
        self.objects("doubled")

    def test_a_gap_where_the_topic_has_records(self):
        self.case.a[self.case.find(0, 6)] = {
            "timestamp": "2026-11-22T17:00:00.000Z",
            "event_type": "journal.gap",
            "kafka_topic": "orders",
            "kafka_partition": 0,
            "kafka_offset": 6,
            "from": 6,
            "to": 7,
        }
        self.objects("gap")

    def test_a_gap_with_an_unknown_cause(self):
        self.case.a[self.case.find(0, 6)] = {
            "timestamp": "2026-11-22T17:00:00.000Z", "event_type": "journal.gap", "kafka_topic": "orders",
            "kafka_partition": 0, "kafka_offset": 6, "from": 6, "to": 7, "cause": "weather"}
        self.objects("lost", "malformed")

    def skip(self, low, high):
        self.case.a.append(
            {
                "timestamp": "2026-11-22T17:00:00.000Z",
                "event_type": "journal.skip",
                "kafka_topic": "orders",
                "kafka_partition": 0,
                "kafka_offset": low,
                "from": low,
                "to": high,
            }
        )

    def test_a_skip_of_offsets_without_a_record(self):
        self.skip(8, 10)
        self.accepts()

    def test_a_skip_where_the_topic_has_records(self):
        self.skip(7, 9)
        self.objects("skip")

    def test_only_the_first_of_a_kind_are_shown(self):
        for o in range(8, 40):
            self.case.a.append(dict(self.case.a[self.case.find(0, 7)], kafka_offset=o))
        text = self.objects("foreign")
        self.assertIn("... and 12 more", text)

    def test_a_transaction_leaves_offsets_without_a_record(self):
        self.case.remove(0, 2)
        del self.case.a[self.case.find(0, 2)]
        text = self.accepts("--holes")
        self.assertRegex(text, r"orders on the topic +15\n")
        self.assertRegex(text, r"offsets without a record +1\n")

    def test_a_commit_of_an_end_without_a_record(self):
        self.case.commits.append((1, 10))
        self.objects("commit_ahead")
        self.case.write("orders.ends", b"0 8\n1 10\n")
        self.accepts("--holes")
        self.case.commits.append((1, 11))
        self.objects("commit_ahead", arguments=["--holes"])

    def test_a_line_of_an_aborted_record(self):
        self.case.remove(0, 2)
        self.objects("foreign", arguments=["--holes"])

    def test_a_lost_line_next_to_holes(self):
        self.case.remove(0, 2)
        del self.case.a[self.case.find(0, 2)]
        del self.case.a[self.case.find(1, 6)]
        self.objects("lost", arguments=["--holes"])

    def test_a_record_that_compaction_removed_may_have_a_line(self):
        self.case.remove(0, 2)
        self.case.remove(0, 6)
        del self.case.a[self.case.find(0, 6)]
        text = self.accepts("--compacted")
        self.assertRegex(text, r"records removed by compaction, after their lines +1\n")

    def test_a_record_that_compaction_removed_has_one_line_at_most(self):
        self.case.remove(0, 2)
        self.case.a.insert(self.case.find(0, 2), self.case.a[self.case.find(0, 2)])
        self.objects("doubled", arguments=["--compacted"])

    def test_a_lost_line_on_a_compacted_topic(self):
        self.case.remove(0, 2)
        del self.case.a[self.case.find(0, 3)]
        self.objects("lost", "dlq_unexplained", arguments=["--compacted"])

    def test_a_dead_letter_of_a_record_that_compaction_removed(self):
        self.case.remove(0, 1)
        self.accepts("--compacted")
        # Compaction removed it before it had a line.
        del self.case.a[self.case.find(0, 1)]
        text = self.accepts("--compacted")
        self.assertRegex(text, r"dead letters of records removed by compaction +1\n")

    def test_a_dead_letter_that_is_not_there_of_a_record_that_compaction_removed(self):
        self.case.remove(0, 5)
        self.case.a[self.case.find(0, 5)]["dlq"]["offset"] = 4
        self.objects("dlq_missing", arguments=["--compacted"])

    def recreate(self):
        """The old topic had three records in partition 0, journaled before all others, and two in partition 2."""
        places = [(0, 0), (0, 1), (0, 2), (2, 0), (2, 1)]
        earlier = [(p, o, b"old-%d" % o, order(1000 + 100 * p + o)) for p, o in places]
        self.case.earlier = [earlier]
        self.case.a = [self.case.line(*r, GOOD) for r in earlier] + [self.begins_again(0, 3)] + self.case.a

    @staticmethod
    def begins_again(low, high):
        return {"timestamp": "2026-11-22T17:00:00.000Z", "event_type": "journal.replay", "kafka_topic": "orders",
                "kafka_partition": 0, "kafka_offset": low, "from": low, "to": high, "recreated": True}

    def test_a_recreated_topic(self):
        self.recreate()
        text = self.accepts("--recreated")
        self.assertRegex(text, r"orders on the topic +21\n")
        self.assertRegex(text, r"replay lines +1\n")

    def test_a_line_that_is_lost_of_either_topic(self):
        self.recreate()
        del self.case.a[1]
        self.objects("lost", arguments=["--recreated"])
        self.case.a[1:1] = [self.case.line(*self.case.earlier[0][1], GOOD)]
        del self.case.a[self.case.find(1, 6)]
        self.objects("lost", arguments=["--recreated"])

    def test_a_doubled_line_of_either_topic(self):
        self.recreate()
        self.case.a.insert(2, self.case.a[1])
        self.objects("doubled", arguments=["--recreated"])
        self.case.a[2] = self.case.a.pop()
        self.objects("out_of_order", arguments=["--recreated"])

    def test_a_recreated_topic_that_was_noticed_late(self):
        self.recreate()
        at = len(self.case.earlier[0])  # the place of the line that says so
        early = [self.case.a[self.case.find(0, o)] for o in (3, 4)]
        self.case.a[at:at] = early
        text = self.accepts("--recreated")
        self.assertRegex(text, r"logs that were noticed after some of their records +1\n")
        self.case.a += early
        self.objects("doubled", arguments=["--recreated"])
        del self.case.a[-2:]
        del self.case.a[at + 2]
        self.objects("doubled", "out_of_order", arguments=["--recreated"])

    def test_a_line_of_a_deleted_topic_after_one_of_its_successor(self):
        self.recreate()
        self.case.a.append(self.case.a.pop(2))
        self.objects("out_of_order", arguments=["--recreated"])

    def test_a_dead_letter_of_a_record_of_a_deleted_topic(self):
        self.recreate()
        key, value = self.case.earlier[0][1][2:]
        line = self.case.a[1]
        line |= {"outcome": "dead_lettered", "reason": "PROCESS", "dlq": {"topic": "orders-dlq", "partition": 0, "offset": 4}}
        letter = [0, 4, key, value, f"orders/0/1/{GROUP}"]
        self.case.dead.append(letter)
        self.case.dead.append([0, 5, *letter[2:]])
        text = self.accepts("--recreated")
        self.assertRegex(text, r"dead letters delivered again +1\n")
        self.case.dead[-1][3] = b"x"
        self.objects("dlq_differs", arguments=["--recreated"])
        self.case.dead[-1][3] = self.case.earlier[0][2][3]
        self.case.dead[-1][2] = self.case.earlier[0][2][2]
        self.case.dead[-1][4] = f"orders/0/2/{GROUP}"
        self.objects("dlq_unexplained", arguments=["--recreated"])

    def restore(self):
        """The copy of partition 0 had four records. The two after them are gone, and others have their offsets."""
        gone = [(0, o, b"gone-%d" % o, order(1000 + o)) for o in (4, 5)]
        self.case.earlier = [self.case.topic[:4] + gone]
        self.case.a[4:4] = [self.case.line(*r, GOOD) for r in gone] + [self.begins_again(4, 6)]

    def test_a_disk_that_was_restored(self):
        self.restore()
        self.accepts("--recreated")

    def test_a_lost_line_of_a_restored_log(self):
        self.restore()
        for at in (0, 4, 9):  # a record that remains, one that is gone, one that came after the restore
            line = self.case.a.pop(at)
            self.objects("lost", arguments=["--recreated"])
            self.case.a.insert(at, line)

    def test_a_record_that_remains_after_a_restore_and_is_journaled_again(self):
        self.restore()
        self.case.a.insert(7, self.case.a[2])
        self.objects("doubled", arguments=["--recreated"])

    def test_a_record_that_is_gone_after_one_that_replaced_it(self):
        self.restore()
        self.case.a.insert(7, self.case.a.pop(5))
        self.objects("out_of_order", arguments=["--recreated"])

    def test_earlier_topics_need_their_option(self):
        self.recreate()
        status, text = self.case.ask()
        self.assertEqual(status, 2, text)

    def test_a_dump_with_a_hole_cannot_be_judged(self):
        del self.case.topic[3]
        status, text = self.case.ask()
        self.assertEqual(status, 2, text)
        self.assertIn("after 0/2 comes 0/4", text)

    # ---- requests to the user's code

    def ask_code(self):
        self.asked = Asked(self.case)
        return self.asked

    def accepts_code(self, *arguments):
        self.asked.write()
        return self.accepts("--timeout-ms", "2000", *arguments)

    def objects_code(self, *kinds):
        self.asked.write()
        return self.objects(*kinds, arguments=["--timeout-ms", "2000"])

    def test_orders_that_the_users_code_has_processed(self):
        self.ask_code()
        text = self.accepts_code()
        self.assertRegex(text, r"requests to the user's code +10\n")
        self.assertRegex(text, r"answers ok +10\n")
        self.assertRegex(text, r"orders booked by id +8\n")
        self.assertRegex(text, r"orders given again after an ok +2\n")

    def test_a_processed_line_without_a_request(self):
        asked = self.ask_code()
        asked.requests.remove(asked.find("a", 0, 2))
        self.objects_code("unasked")

    def test_a_request_of_another_tracker_does_not_count(self):
        asked = self.ask_code()
        asked.find("a", 0, 2)["life"] = "b.1"
        self.objects_code("unasked")

    def test_a_processed_line_whose_request_was_not_answered_ok(self):
        for what in (None, "retry", "reject", "hang", "cut", "refused"):
            with self.subTest(what):
                asked = self.ask_code()
                asked.find("a", 0, 2)["what"] = what
                self.objects_code("unasked")

    def test_a_receipt_that_was_given_for_another_order(self):
        asked = self.ask_code()
        self.case.a[self.case.find(0, 2)]["processor"]["receipt"] = asked.find("a", 0, 0)["token"]
        self.objects_code("unasked")

    def test_a_receipt_that_was_never_given(self):
        self.ask_code()
        self.case.a[self.case.find(0, 2)]["processor"]["receipt"] = "<7.99>"
        self.objects_code("unasked")

    def test_an_answer_to_another_attempt(self):
        self.ask_code()
        self.case.a[self.case.find(0, 2)]["attempts"] = 2
        self.objects_code("unasked")

    def test_a_line_of_the_other_kind(self):
        self.ask_code()
        processor = self.case.a[self.case.find(0, 2)]["processor"]
        processor["kind"] = {"command": "http", "http": "command"}[processor["kind"]]
        self.objects_code("unasked")

    def test_an_order_that_was_asked_for_again_after_a_crash(self):
        asked = self.ask_code()
        asked.requests.append(dict(asked.find("a", 0, 2), life="a.2", at=TIME - 40, token="<7.99>"))
        self.accepts_code()

    def test_an_order_that_was_asked_for_again_with_another_id(self):
        asked = self.ask_code()
        asked.requests.append(dict(asked.find("a", 0, 2), life="a.2", at=TIME - 40, token="<7.99>", id="orders/0/2/2/b"))
        self.objects_code("second_id")

    def test_an_id_that_an_order_of_an_earlier_topic_had(self):
        asked = self.ask_code()
        asked.requests.insert(0, dict(asked.find("a", 0, 2), at=TIME - 400, token="<7.99>", order="earlier"))
        self.objects_code("shared_id")

    def test_an_answer_to_another_order_at_the_same_place(self):
        asked = self.ask_code()
        asked.find("a", 0, 2)["order"] = "earlier"
        self.objects_code("unasked")

    def test_what_is_no_order_must_not_be_asked_for(self):
        asked = self.ask_code()
        asked.add("a", self.case.a[self.case.find(0, 1)])
        self.objects_code("unwanted")

    def test_a_dead_letter_that_was_rejected(self):
        self.ask_code().fail(2, "PROCESS", "retry", "reject")
        self.accepts_code()

    def test_a_dead_letter_whose_attempts_are_used_up(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "retry", "retry", "retry")
        asked.fail(6, "TIMEOUT", "hang", "retry", "hang")
        self.accepts_code()

    def test_a_dead_letter_before_the_last_attempt(self):
        self.ask_code().fail(2, "PROCESS", "retry", "retry")
        self.objects_code("wrong_verdict")

    def test_a_dead_letter_after_more_attempts_than_were_free(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "retry", "retry", "retry", "retry")
        self.objects_code("wrong_verdict")
        next(r for r in asked.requests if r["attempt"] == 2)["wait"] = " wait"
        self.accepts_code()

    def test_a_dead_letter_though_the_last_answer_was_ok(self):
        self.ask_code().fail(2, "PROCESS", "retry", "retry", "ok")
        self.objects_code("wrong_verdict")

    def test_a_dead_letter_by_the_answer_to_another_order(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "reject")
        asked.fail(6, "PROCESS", "reject")["error"] = self.case.a[self.case.find(0, 2)]["error"]
        self.objects_code("wrong_verdict")

    def test_a_dead_letter_because_the_command_died(self):
        asked = self.ask_code()
        line = asked.fail(2, "PROCESS", "retry", "retry", None)
        line["error"] = "command ended by signal 9 (Killed)"
        self.objects_code("wrong_verdict")
        asked.storm = f"C {TIME - 70}\n"
        self.objects_code("wrong_verdict")
        asked.storm = f"C {TIME - 30}\n"
        self.accepts_code()
        line["error"] = "command cannot be started"
        self.objects_code("wrong_verdict")

    def test_a_dead_letter_because_the_command_died_before_it_logged_the_request(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "retry", "retry", None)["error"] = "command ended with exit status 3"
        asked.requests.remove(next(r for r in asked.requests if r["attempt"] == 3))
        asked.storm = f"C {TIME - 70}\n"
        self.objects_code("wrong_verdict")
        asked.storm = f"C {TIME - 30}\n"
        self.accepts_code()

    def test_a_dead_letter_because_the_command_died_before_the_last_attempt(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "retry", None)["error"] = "command ended by signal 9 (Killed)"
        asked.storm = f"C {TIME - 30}\n"
        self.objects_code("wrong_verdict")

    def test_a_dead_letter_because_the_command_died_while_it_hung_with_the_order(self):
        self.ask_code().fail(2, "PROCESS", "hang", "hang", "hang")["error"] = "command ended with exit status 3"
        self.accepts_code()

    def test_a_dead_letter_because_credentials_were_refused(self):
        line = self.ask_code().fail(2, "PROCESS", "retry", "retry", "refused", kind="http")
        line["processor"]["status"] = 401
        line["error"] = "answered 401: who are you"
        self.objects_code("wrong_verdict")

    def test_a_dead_letter_because_no_connection_was_made(self):
        line = self.ask_code().fail(2, "PROCESS", "retry", "retry", "refused", kind="http")
        line["error"] = "Failed to connect"
        self.objects_code("wrong_verdict")

    def test_a_dead_letter_by_a_connection_that_was_cut(self):
        line = self.ask_code().fail(2, "PROCESS", "retry", "cut", "cut", kind="http")
        line["error"] = "Empty reply from server"
        self.accepts_code()

    def test_a_dead_letter_by_a_request_that_the_endpoint_took_to_its_grave(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "retry", "retry", None, kind="http")["error"] = "Empty reply from server"
        self.objects_code("wrong_verdict")
        asked.storm = f"K {TIME - 30}\n"
        self.accepts_code()

    def test_a_dead_letter_by_a_request_that_was_on_its_way_to_an_endpoint_that_was_killed(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "retry", "retry", None, kind="http")["error"] = "Recv failure: Connection reset by peer"
        third = next(r for r in asked.requests if r["attempt"] == 3)
        asked.requests.remove(third)
        self.objects_code("wrong_verdict")
        asked.storm = f"K {TIME - 70}\n"
        self.objects_code("wrong_verdict")
        asked.storm = f"K {TIME - 30}\n"
        self.accepts_code()
        # The partition left and came back: the same tracker had given the record three times before.
        asked.requests.insert(0, {**third, "at": TIME - 500, "what": "retry"})
        self.accepts_code()

    def test_a_dead_letter_that_a_crash_has_left_without_its_line_needs_a_last_attempt(self):
        self.case.dead.append([0, 4, b"key-2", order(2), f"orders/0/2/{GROUP}"])
        for answers, storm, is_good in (
            (("retry", "retry"), "", False),
            (("retry", "retry"), f"K {TIME - 400}\n", True),
            (("retry", "ok"), f"K {TIME - 400}\n", False),
            (("retry", "retry", None), "", True),
            (("retry", "retry", "ok"), "", False),
            (("retry", "retry", "ok"), f"K {TIME - 475}\n", False),
        ):
            with self.subTest(answers=answers, storm=storm):
                asked = self.ask_code()
                line = self.case.a[self.case.find(0, 2)]
                for n, what in enumerate(answers, 1):
                    asked.add("a", dict(line), life="b.1", kind="http", attempt=n, what=what, at=TIME - 500 + 10 * n)
                asked.storm = storm
                if is_good:
                    self.accepts_code()
                else:
                    self.objects_code("dlq_unexplained")

    def test_an_attempt_that_was_refused_is_not_counted(self):
        self.ask_code().fail(2, "PROCESS", "retry", "refused", "retry")
        self.objects_code("wrong_verdict")

    def test_it_is_made_up_for(self):
        self.ask_code().fail(2, "PROCESS", "retry", "refused", "retry", "retry")
        self.accepts_code()

    def test_an_attempt_that_was_never_made_is_not_counted(self):
        asked = self.ask_code()
        asked.fail(2, "PROCESS", "retry", "retry", "reject")
        asked.requests.remove(next(r for r in asked.requests if r["attempt"] == 2))
        self.objects_code("uncounted")

    def test_an_attempt_that_was_on_its_way_to_an_endpoint_that_was_killed_is_counted(self):
        asked = self.ask_code()
        line = asked.fail(2, "PROCESS", "retry", "retry", "reject", kind="http")
        line["processor"]["status"] = 422
        asked.requests.remove(next(r for r in asked.requests if r["attempt"] == 2))
        self.objects_code("uncounted")
        asked.storm = f"K {TIME - 70}\n"
        self.objects_code("uncounted")
        asked.storm = f"K {TIME - 58}\n"
        self.accepts_code()

    def test_a_timeout_of_an_order_that_was_answered_in_time(self):
        asked = self.ask_code()
        asked.fail(2, "TIMEOUT", "hang", "hang", "ok")
        self.objects_code("wrong_verdict")
        # The tracker was frozen and could not read the answer.
        asked.storm = f"F a {TIME - 60} {TIME}\n"
        self.accepts_code()
        asked.storm = f"F b {TIME - 60} {TIME}\nF a {TIME - 500} {TIME - 400}\n"
        self.objects_code("wrong_verdict")

    def test_a_timeout_of_an_order_that_was_answered_late(self):
        asked = self.ask_code()
        asked.fail(2, "TIMEOUT", "hang", "hang", "ok")
        asked.requests[-1]["after"] = 2100
        self.accepts_code()

    def test_another_tracker_may_have_an_answer_where_one_had_none_in_time(self):
        asked = self.ask_code()
        line = self.case.a[self.case.find(1, 0)]
        self.case.a[self.case.find(1, 0)] = dict(line)
        asked.fail(2, "TIMEOUT", "hang", "hang", "hang")
        self.case.b.append(self.case.line(0, 2, b"key-2", value_of(GOOD, 2), GOOD))
        asked.add("b", self.case.b[-1])
        self.case.states["b"] = (False, {1: 3, 0: 3})
        self.accepts_code()
        asked.fail(6, "PROCESS", "reject")
        self.case.b.append(self.case.line(0, 6, b"key-6", value_of(GOOD, 6), GOOD))
        asked.add("b", self.case.b[-1])
        self.objects_code("contradiction")

    def same_key(self, *requests):
        """Adds requests for the records 0/6 and 0/7, which have the same key: (tracker's life, offset, attempt,
        what)."""
        asked = self.ask_code()
        lines = {o: self.case.a[self.case.find(0, o)] for o in (6, 7)}
        for o in (6, 7):
            asked.requests.remove(asked.find("a", 0, o))
        for n, (life, o, attempt, what) in enumerate(requests):
            r = asked.add("a", lines[o], life=life, attempt=attempt, what=what, at=TIME - 90 + 10 * n, key="6b")
            if what == "ok":
                lines[o]["attempts"] = attempt
                lines[o]["processor"]["receipt"] = r["token"]
        return asked

    def test_the_orders_of_a_key_one_after_the_other(self):
        self.same_key(("a.1", 6, 1, "retry"), ("a.1", 6, 2, "ok"), ("a.1", 7, 1, "ok"))
        text = self.accepts_code()
        self.assertRegex(text, r"keys of several orders +1\n")

    def test_the_orders_of_a_key_again_after_a_crash(self):
        self.same_key(("a.1", 6, 1, "ok"), ("a.1", 7, 1, None), ("a.2", 6, 1, "ok"), ("a.2", 7, 1, "ok"))
        self.accepts_code()

    def test_the_orders_of_a_key_in_the_wrong_order(self):
        self.same_key(("a.1", 7, 1, "ok"), ("a.1", 6, 1, "ok"))
        self.objects_code("key_order")

    def test_an_order_while_one_of_its_key_has_no_answer(self):
        for what in (None, "hang", "refused"):
            with self.subTest(what):
                self.same_key(("a.1", 6, 1, what), ("a.1", 7, 1, "ok"), ("a.1", 6, 1, "ok"))
                self.objects_code("key_order")

    def test_an_order_while_one_of_its_key_waits_for_its_next_attempt(self):
        self.same_key(("a.1", 6, 1, "retry"), ("a.1", 7, 1, "ok"), ("a.1", 6, 2, "ok"))
        self.objects_code("key_order")

    def test_an_order_before_one_of_its_key_was_answered(self):
        self.same_key(("a.1", 6, 1, "ok"), ("a.1", 7, 1, "ok")).requests[-2]["after"] = 15
        self.objects_code("key_order")

    def test_an_order_whose_forerunner_another_life_was_given_and_this_one_had_not_finished(self):
        self.same_key(("b.1", 6, 1, "ok"), ("a.1", 6, 1, "retry"), ("a.1", 7, 1, "ok"), ("a.1", 6, 2, "ok"))
        self.objects_code("key_order")

    def test_an_order_whose_forerunner_lost_its_last_attempt_with_a_killed_endpoint(self):
        for kind, answers, killed_at, is_good in (
            ("http", ("retry", "retry"), TIME - 75, True),
            ("http", ("retry", "retry"), TIME - 85, False),
            ("http", ("retry", "retry"), TIME - 65, False),
            ("http", ("retry", "refused"), TIME - 75, False),
            ("http", ("retry",), TIME - 85, False),
            ("command", ("retry", "retry"), TIME - 75, False),
        ):
            with self.subTest(kind=kind, answers=answers, killed_at=killed_at):
                attempts = [("a.1", 6, n, what) for n, what in enumerate(answers, 1)]
                asked = self.same_key(*attempts, ("a.1", 7, 1, "ok"), ("a.2", 6, 1, "ok"))
                for r in asked.requests[-2 - len(answers) : -2]:
                    r["kind"] = kind
                asked.storm = f"K {killed_at}\n"
                if is_good:
                    self.accepts_code()
                else:
                    self.objects_code("key_order")

    def test_an_order_whose_forerunner_compaction_removed_while_it_waited(self):
        self.same_key(("a.1", 6, 1, "refused"), ("a.1", 7, 1, "ok"))
        self.case.remove(0, 6)
        del self.case.a[self.case.find(0, 6)]
        self.accepts_code("--compacted")

    def test_an_order_whose_forerunner_another_tracker_has_finished_meanwhile(self):
        self.same_key(("a.1", 6, 1, "retry"), ("b.1", 6, 1, "ok"), ("a.1", 7, 1, "ok"), ("a.2", 6, 1, "ok"))
        self.accepts_code()


class Deferred(Judged):
    """The record 0/2 fails, is deferred, and succeeds three seconds later. A commit in between names it."""

    LATER = "2026-11-22T17:00:03.000Z"

    def setUp(self):
        case = self.case = Case()
        case.states["b"] = (False, {})
        asked = self.asked = Asked(case)
        asked.storm = f"L a {TIME - 1000} 2000\nL b {TIME - 1000} 2000\n"
        asked.find("a", 0, 2)["what"] = "retry"
        at = case.find(0, 2)
        self.deferral = self.deferred(case.a[at])
        self.late = case.a[at] | {"late": True, "timestamp": self.LATER, "attempts": 2}
        self.last = asked.add("a", self.late, attempt=2, at=TIME + 2900)
        case.a[at] = self.deferral
        case.a.append(self.late)
        self.commit(2, 8, "C")

    def deferred(self, line):
        o = line["kafka_offset"]
        line = {key: value for key, value in line.items() if key not in ("outcome", "processor")}
        return line | {"event_type": "journal.skip", "cause": "deferred", "from": o, "to": o + 1,
                       "since": line["timestamp"], "until": self.LATER}

    def commit(self, offset, position, word):
        text = f"order-tracker -1 -1 0 {offset} 1f - tracker-a 0 command {position} -1 -1 0 .g2hvhsD{word} 00000000"
        self.case.commits = [(0, offset), (1, 8), (0, 8)]
        self.case.metadata = {(0, offset): text.encode()}
        self.case.delays = {(0, 8): 3000}

    def test_confirmed_offsets_without_deferred_ones(self):
        self.case.metadata[0, 8] = b"order-tracker 7 -1 0 8 1f - tracker-a 0 command 8 7 -1 0 .A 00000000 AI 00000000"
        self.accepts()

    def accepts(self, *arguments):
        self.asked.write()
        return super().accepts("--by-time", *arguments)

    def objects(self, *kinds, arguments=("--by-time",)):
        self.asked.write()
        return super().objects(*kinds, arguments=arguments)

    def give_up(self, what, mark=""):
        """Makes a dead letter of the late line, with this last answer."""
        self.last |= {"what": what, "wait": mark}
        self.late |= {"outcome": "dead_lettered", "reason": "PROCESS", "error": f"answered: {self.last['token']}",
                      "processor": {"kind": "command"}, "dlq": {"topic": "orders-dlq", "partition": 0, "offset": 4}}
        self.send_letter()

    def send_letter(self):
        self.case.dead.append([0, 4, b"key-2", order(2), f"orders/0/2/{GROUP}"])

    def raise_limit(self):
        self.asked.storm += f"L a {TIME} 60000\n"

    def test_a_deferred_record_with_a_late_outcome(self):
        text = self.accepts()
        for figure in ("deferred records", "late lines processed", "commits with deferred records"):
            self.assertRegex(text, rf"  {figure} +1\n")

    def follow_a_commit_of(self, run, offset=4):
        self.case.commits.insert(0, (0, offset))
        self.case.metadata[0, offset] = f"order-tracker {offset - 1} -1 0 {offset} {run} - tracker-b 0 command".encode()
        self.case.delays[0, offset] = 3000

    def test_deferred_records_below_the_commit_of_another_run(self):
        self.follow_a_commit_of("2e")
        self.accepts()

    def test_deferred_records_below_the_commit_of_the_same_run(self):
        self.follow_a_commit_of("1f")
        self.objects("commit_backwards")

    def test_only_the_first_commit_of_a_run_may_go_back(self):
        self.follow_a_commit_of("2e")
        self.follow_a_commit_of("1f", 1)
        self.objects("commit_backwards")

    def test_the_position_goes_back_below_the_commit_of_another_run(self):
        self.commit(2, 3, "C")
        self.follow_a_commit_of("2e")
        self.objects("commit_backwards")

    def test_another_run_goes_back_to_a_record_that_was_never_deferred(self):
        self.commit(0, 8, "AB")
        self.follow_a_commit_of("2e")
        self.objects("commit_backwards")

    def test_a_deferred_record_without_an_outcome(self):
        self.case.a.remove(self.late)
        self.objects("lost")

    def test_two_late_outcomes(self):
        self.case.a.append(self.late)
        self.objects("doubled")

    @staticmethod
    def repeats(low, high):
        line = OracleTest.begins_again(low, high) | {"late": True}
        del line["recreated"]
        return line

    def test_a_record_that_is_taken_over_after_its_outcome_needs_a_replay_line(self):
        self.case.a += [self.deferral | {"late": True}, self.late]
        self.objects("doubled")
        self.case.a.insert(-2, self.repeats(2, 8))
        self.accepts()

    def test_a_replay_line_that_no_commit_explains(self):
        self.case.a.append(self.repeats(3, 8))
        self.objects("replay")

    def test_a_late_outcome_without_a_deferred_line(self):
        self.case.a.remove(self.deferral)
        self.objects("not_deferred", "position_early")

    def test_an_outcome_out_of_order_that_is_not_marked_as_late(self):
        del self.late["late"]
        self.objects("doubled")

    def test_a_deferred_line_out_of_order(self):
        self.case.a.remove(self.deferral)
        self.case.a.insert(-1, self.deferral)
        self.objects("out_of_order")

    def test_a_deferred_line_whose_range_hides_a_record(self):
        self.deferral["from"] = 1
        self.objects("skip")

    def test_a_deferred_line_with_other_bytes(self):
        self.deferral["kafka_key"] = "other"
        self.objects("altered")

    def test_another_tracker_takes_the_record_over_with_a_line_of_its_own(self):
        self.case.a.remove(self.late)
        self.last["life"] = "b.1"
        self.case.b = [self.late]
        self.objects("not_deferred")
        self.case.b.insert(0, self.deferral | {"late": True})
        self.assertRegex(self.accepts(), r"records taken over from another journal +1\n")

    def test_a_takeover_moves_the_state_file_only_to_the_position_of_a_commit(self):
        skip = {key: self.deferral[key] for key in ("timestamp", "event_type", "kafka_topic", "kafka_partition")}
        self.case.a.append(skip | {"from": 8, "to": 10})
        self.case.write("orders.ends", b"0 10\n")
        self.case.states["a"] = (True, {0: 10, 1: 8})
        self.objects("state_file_ahead")
        self.commit(2, 10, "C")
        self.accepts()

    def test_a_late_success_without_an_ok(self):
        self.last["what"] = "retry"
        self.objects("unasked")

    def test_a_commit_that_passes_a_deferred_record(self):
        self.case.commits[0] = (0, 3)
        self.objects("commit_early")

    def test_a_position_that_passes_a_record_without_a_line(self):
        self.case.a[self.case.find(0, 7)]["timestamp"] = self.LATER
        self.objects("position_early")
        self.commit(2, 7, "C")
        self.accepts()

    def test_a_position_beyond_the_end(self):
        self.commit(2, 9, "C")
        self.objects("position_early")

    def test_a_position_that_forgets_a_deferred_record(self):
        at = self.case.find(0, 6)
        self.case.a.append(self.case.a[at] | {"late": True, "timestamp": self.LATER})
        self.case.a[at] = self.deferred(self.case.a[at])
        self.objects("position_early")
        self.commit(2, 8, "C.CD")
        self.accepts()

    def test_metadata_that_does_not_fit_its_commit(self):
        for position, word in ((8, "D"), (8, "Cg"), (8, "C!"), (6, "CD")):
            self.commit(2, position, word)
            self.objects("commit_malformed")

    def test_offsets_of_several_digits(self):
        self.assertEqual(oracle.read_offsets(".CfAgB._B-_B"), [31, 32, 65, 66 + 30 + 31 * 32 + 1024])

    @staticmethod
    def time(ms):
        return on_call.rfc3339(TIME + ms)

    def act(self, *actions, tracker="a"):
        """Each action has its milliseconds after TIME, its kind, and further members."""
        lines = [{"timestamp": self.time(ms), "event_type": kind, "group": GROUP, **more} for ms, kind, more in actions]
        self.case.write(f"trackers/{tracker}/tracker.events.actions", Case.encode(lines))

    def read_actions(self, ms, newest):
        line = {"timestamp": self.time(ms), "event": "actions.read", "metadata": {"newest": self.time(newest)}}
        self.case.write("trackers/a/tracker.log", Case.encode([line]))

    def try_once_more(self):
        """The second attempt fails after a second, so that the last one begins after that."""
        self.asked.add("a", self.deferral, attempt=2, at=TIME + 1000, what="retry")
        self.last["attempt"] = self.late["attempts"] = 3

    GIVE_UP = (500, "retry.given_up", {"record": "orders/0 @2"})

    def give_up_by_hand(self):
        self.raise_limit()
        self.give_up("retry")
        self.asked.requests.remove(self.last)
        self.late["error"] = "given up by hand: it keeps failing"

    def test_a_give_up_by_hand_needs_no_time_but_a_line_for_that_tracker(self):
        self.give_up_by_hand()
        self.act(self.GIVE_UP, tracker="b")
        self.objects("not_given_up")
        self.act((500, "retry.given_up", {"record": "orders/0 @2", "group": "other"}))
        self.objects("not_given_up")
        self.act(self.GIVE_UP)
        self.assertRegex(self.accepts(), r"orders given up by hand +1\n")

    def test_a_later_event_may_follow_the_line_of_a_give_up_even_if_that_record_is_first_sent_later(self):
        self.give_up_by_hand()
        self.act(self.GIVE_UP)
        first = self.asked.find("a", 0, 2)
        first |= {"life": "b.1", "at": TIME + 9000}
        follower = self.asked.find("a", 0, 6)
        follower["key"] = first["key"]
        self.objects("key_order")
        follower["at"] = TIME + 3010
        self.accepts()

    def test_a_given_up_record_has_only_one_outcome(self):
        self.give_up_by_hand()
        self.act(self.GIVE_UP)
        self.case.a.append(self.late)
        self.objects("doubled")

    def test_an_attempt_may_be_in_flight_when_its_give_up_is_read_but_no_further_one_begins(self):
        self.act(self.GIVE_UP)
        self.read_actions(600, 500)
        self.accepts()
        self.try_once_more()
        self.objects("tried_after_give_up")
        self.read_actions(600, 499)
        self.accepts()

    def test_a_tracker_knows_the_give_ups_from_before_its_start(self):
        self.act(self.GIVE_UP)
        self.asked.storm += f"L a {TIME + 700} 2000\n"
        self.last["life"] = "a.2"
        self.objects("tried_after_give_up")

    def test_no_attempt_begins_until_a_pause_is_over(self):
        pause = (500, "tracker.paused", {"until": self.time(5000)})
        self.try_once_more()
        self.read_actions(600, 500)
        self.act(pause)
        self.objects("tried_in_pause")
        self.act(pause, (2000, "tracker.resumed", {}))
        self.accepts()
        self.act((500, "tracker.paused", {"until": self.time(2000)}))
        self.accepts()

    def test_a_rejection_needs_no_time(self):
        self.raise_limit()
        self.give_up("reject")
        self.accepts()

    def test_a_failure_needs_the_end_of_the_time(self):
        self.give_up("retry")
        self.accepts()
        self.raise_limit()
        self.objects("given_up_early")

    def test_a_doubtful_rejection_needs_it_too(self):
        self.raise_limit()
        self.give_up("reject", " doubt")
        self.objects("given_up_early")

    def test_a_crash_of_the_command_needs_it_too(self):
        self.give_up(None)
        self.late["error"] = "command ended by signal 9 (Killed)"
        self.accepts()
        self.raise_limit()
        self.objects("given_up_early")

    def test_the_end_of_the_time_does_not_give_up_a_success(self):
        self.give_up("ok")
        self.objects("wrong_verdict")

    def test_a_dead_letter_that_a_crash_has_left_without_its_line_needs_the_end_of_the_time(self):
        self.send_letter()
        self.accepts()
        self.raise_limit()
        self.objects("dlq_unexplained")

    def test_a_record_is_dropped_only_without_dead_letters(self):
        self.give_up("retry")
        self.case.dead.pop()
        self.late["outcome"] = "dropped"
        del self.late["dlq"]
        self.objects("wrong_fate")
        self.objects("wrong_fate", arguments=("--by-time", "--no-dlq"))
        self.case.dead = []
        for line in self.case.a:
            if line.pop("dlq", None):
                line["outcome"] = "dropped"
        self.accepts("--no-dlq")

    def test_a_later_event_of_the_key_must_wait_however_many_attempts_have_failed(self):
        self.raise_limit()
        self.asked.find("a", 0, 2)["attempt"] = 5
        follower = self.asked.find("a", 0, 6)
        follower["key"] = self.last["key"]
        self.objects("key_order")
        follower["at"] = TIME + 2950
        self.accepts()

    def test_a_record_is_called_deleted_only_if_its_log_was_replaced(self):
        self.case.a[-1] = {"timestamp": self.LATER, "event_type": "message.failed", "kafka_topic": "orders", "kafka_partition": 0,
                           "kafka_offset": 2, "deserialized": True, "kafka_timestamp_ms": None, "outcome": "dropped",
                           "reason": "PROCESS", "attempts": 1, "latency_ms": 0, "late": True}
        self.objects("wrong_fate")
        self.replace_log()
        self.accepts("--recreated")

    def test_a_replaced_log_gives_an_order_up_at_once(self):
        self.raise_limit()
        self.give_up("retry")
        self.replace_log()
        self.accepts("--recreated")
        self.asked.storm = self.asked.storm.replace(f"X orders {TIME}", f"X orders {TIME + 4000}")
        self.objects("given_up_early", arguments=("--by-time", "--recreated"))

    def replace_log(self):
        self.case.earlier, self.case.topic = [self.case.topic], []
        self.asked.storm += f"X orders {TIME}\n"


class Json(unittest.TestCase):
    def test_any_object_with_an_id_is_an_order(self):
        for value, reason in ((None, None), (b'{"order_id":"1"}', None), (b'{"order_id":7,"a":1,"a":2}', None),
                              (b'{"order_id":""}', "VALIDATE"), (b'{"order_id":true}', "VALIDATE"), (b"{}", "VALIDATE"),
                              (b"[]", "DESERIALIZE"), (b"caf\xe9", "DESERIALIZE"), (b'{"order_id":NaN}', "DESERIALIZE")):
            self.assertEqual(oracle.fate_as_json(value)[0], reason, value)

if __name__ == "__main__":
    unittest.main()
