#!/usr/bin/env python3
"""A redrive sends the original record, to its partition, in its sequence. originals.bats runs this file with a real Kafka.

SEEDS=7,8,9 runs the property tests on other histories.
"""

import json
import os
import random
import sys
import unittest
from collections import defaultdict
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from refusing_shop import hours_ago, now_ms  # noqa: E402
from shop_test import ShopTest, content, place_of  # noqa: E402

PARTITIONS = 3
STATUSES = ["created", "paid", "packed", "cancelled"]
# Some headers of the shop sound like those of a dead letter.
HEADERS = [("trace", "a,b=c"), ("trace", ""), ("cancel-reason", "out of stock"), ("payment-attempt", "2"),
           ("x-original-order-id", "SO-0")]
CLOCK_ERRORS_MS = [-40, -20, -1, 0, 1, 20, 40]

# What a service makes of a value when it writes a dead letter.
COPIES = {
    "exact": json.dumps,
    "without items": lambda value: json.dumps({"id": value["id"], "status": value["status"]}),
    "notice": lambda value: json.dumps({"id": value["id"], "status": "FAILED", "message": "no postcode"}),
    "wrapper": lambda value: json.dumps({"error": "no postcode", "payload": value}, separators=(",", ":")),
    "text": lambda value: f"OrderEvent(id={value['id']}, status={value['status']})",
}


def event_of(record):
    value = json.loads(record["payload"])
    return value["id"], value["status"]


def pairs(record):
    headers = record.get("headers", [])
    return list(zip(headers[::2], headers[1::2]))


class Rounds:
    """A history in which each redrive is followed by the answers of the services, who refuse some records again.

    An event is an order id with a status. `originals` has the first record of each event, `open` the services that have
    refused its latest record, and `deleted` the events whose first record Kafka no longer has."""

    options = ["--send", "readers,outdated,twin,unchecked"]  # asking.py has the doubts

    def publish(self):
        rng, at_ms = self.rng, hours_ago(9)
        self.originals, self.open, self.deleted = {}, defaultdict(set), set()
        self.steps = {f"SO-{n}": STATUSES[:rng.choice([1, 1, 3, 4])] for n in range(40)}
        homes = {order: {"partition": rng.randrange(PARTITIONS), "key": rng.choice([order, order, None])} for order in self.steps}
        for status in STATUSES:
            for order in rng.sample(sorted(self.steps), len(self.steps)):
                if status in self.steps[order]:
                    at_ms += rng.randrange(1, 90) * 1000
                    headers = [("tenant", order), *rng.sample(HEADERS, rng.randrange(4))]
                    value = {"id": order, "status": status, "items": [{"sku": "LAMP-9", "count": rng.randrange(99)}]}
                    self.originals[order, status] = self.shop.orders.add(homes[order] | {
                        "ts": at_ms, "headers": [text for pair in headers for text in pair], "payload": json.dumps(value)})
        self.answer(list(self.originals.values()), 0.8)

    def open_events(self):
        return {event for event, services in self.open.items() if services}

    def check_run(self, records):
        """One redrive has sent these records."""
        steps = defaultdict(list)
        for record in records:
            self.assertIn(record["payload"], [self.originals[event]["payload"] for event in self.open_events()])
            order, status = event = event_of(record)
            self.assertEqual((record["key"], record["partition"]),
                             (self.originals[event]["key"], self.originals[event]["partition"]), event)
            self.check_headers(event, pairs(record))
            steps[order].append(STATUSES.index(status))
        for order, sequence in steps.items():
            self.assertEqual(sequence, sorted(set(sequence)), f"the sequence of {order}")

    def send_all(self):
        self.redrive(*self.options)
        records = self.shop.arrived()
        self.check_run(records)
        self.assertCountEqual(map(event_of, records), self.open_events())
        return records

    def send_some(self):
        count = self.rng.randrange(2, len(self.open_events()))
        self.redrive(*self.options, "--max", str(count))
        records = self.shop.arrived()
        self.check_run(records)
        self.assertEqual(len(records), count)
        return records

    def send_with_a_kill(self):
        """Only a record that the killed redrive has not recorded may come twice."""
        with self.running_redrive(*self.options, "--rate", "8") as process:
            self.shop.wait_for_records(self.rng.randrange(1, min(14, len(self.open_events()))), process)
        killed_ms, recorded = now_ms(), self.recorded_sends()
        self.redrive(*self.options)
        records = self.shop.arrived()
        later = [record for record in records if record["ts"] > killed_ms]
        self.check_run([record for record in records if record["ts"] <= killed_ms])
        self.check_run(later)
        safe = {event_of(record) for record in records if place_of(record) in recorded}
        self.assertEqual(safe & set(map(event_of, later)), set())
        self.assertEqual(set(map(event_of, records)), self.open_events())
        return records

    def recorded_sends(self):
        """Returns the places of the new records. A kill can tear the last line."""
        lines = self.actions.read_text().split("\n")[:-1] if self.actions.exists() else []
        return {line["sent_to"] for line in map(json.loads, lines) if line["event_type"] == "refusal.sent_again"}

    def check_inbox(self):
        """A notice has a status of its own, so the refusals are compared by order and service."""
        self.assertCountEqual([(row["id"], row["service"]) for row in self.listed() if row["open"]],
                              [(order, service) for (order, _), services in self.open.items() for service in services])

    def play(self, seed):
        self.rng = random.Random(seed)
        self.begin()
        ways = [self.send_some, *self.rng.sample([self.send_some, self.send_with_a_kill, self.send_all], 3)]
        for way, share_refused in [*((way, 0.7) for way in ways), (self.send_all, 0)]:
            print(f"seed {seed}: {way.__name__}, with {len(self.open_events())} open events", file=sys.stderr)
            self.answer(way(), share_refused)
            self.check_inbox()
        self.send_all()

    def test_each_redrive_sends_the_open_originals_to_their_partitions_in_their_sequence(self):
        for seed in os.environ.get("SEEDS", self.seeds).split(","):
            with self.subTest(seed=seed):
                self.play(int(seed))


class Traced(Rounds, ShopTest):
    seeds = "1,2"

    def begin(self):
        self.open_shop(partitions=PARTITIONS)
        for service, topic in self.shop.letters.items():
            self.shop.settings["trace"]["dead_letter_topics"][topic.name]["service"] = service
        self.shop.save_settings()
        self.publish()
        self.lose_originals()

    def lose_originals(self):
        first = self.shop.orders.ends[0] * 2 // 3
        self.shop.run("kafka-topic", "cut", self.shop.name, "0", str(first))
        self.deleted = {event for event, record in self.originals.items() if record["partition"] == 0 and record["offset"] < first}

    def dead_letter(self, record, service):
        """Without its place, a changed copy is certain only if its order has one event. A text shows no order at all."""
        rng, value = self.rng, json.loads(record["payload"])
        copy = rng.choice(["exact", "exact", *COPIES])
        is_certain = copy == "exact" or (copy != "text" and len(self.steps[value["id"]]) == 1)
        failure = self.shop.failure_headers(record, service, "no postcode")
        if is_certain and rng.random() < 0.6:
            failure = ["x-error-message", "no postcode"]
        return {"partition": rng.randrange(PARTITIONS), "ts": record["ts"] + rng.choice(CLOCK_ERRORS_MS),
                "key": rng.choice([record["key"], record["key"], None]), "payload": COPIES[copy](value),
                "headers": rng.choice([record.get("headers", []), []]) + failure}

    def answer(self, records, share_refused):
        for event, record in {event_of(record): record for record in records}.items():
            count = self.rng.choice([1, 1, 2]) if self.rng.random() < share_refused else 0
            self.open[event] = set(self.rng.sample(self.services, count))
            for service in filter(self.open[event].__contains__, self.services):
                self.shop.letters[service].add(self.dead_letter(record, service))
        self.shop.trace()

    def check_headers(self, event, headers):
        """Once the original is gone, headers may be missing, but the failure must not show in them."""
        original = pairs(self.originals[event])
        if event in self.deleted:
            self.assertEqual([pair for pair in headers if pair not in original], [], event)
        else:
            self.assertEqual(headers, original, event)


class Recreated(Traced):
    """Other orders lie at the offsets of the originals."""

    seeds = "3"

    def lose_originals(self):
        self.shop.admin("delete", self.shop.name)
        self.shop.orders = self.shop.create(self.shop.name, PARTITIONS)
        for record in self.originals.values():
            self.shop.orders.add(record | {"payload": record["payload"].replace("SO-", "XO-"), "headers": ["tenant", "other"]})
        self.shop.send()
        self.deleted = set(self.originals)

    def play(self, seed):
        self.rng = random.Random(seed)
        self.begin()
        self.send_all()


class Tracked(Rounds, ShopTest):
    seeds = "1"
    options = ["--max-replays", "9", "--send", "outdated"]

    def begin(self):
        self.open_tracked_shop(PARTITIONS)
        self.publish()

    def answer(self, records, share_refused):
        for event in dict.fromkeys(map(event_of, records)):
            self.open[event] = set(self.services) if self.rng.random() < share_refused else set()
        self.shop.process(f"[.id, .status] | IN({json.dumps(sorted(self.open_events()))}[])")

    def check_headers(self, event, headers):
        self.assertEqual([pair for pair in headers if not pair[0].startswith("dlq.")], pairs(self.originals[event]), event)


class Copies(ShopTest):
    def refuse_with_copies(self):
        """The id of each order names the kind of its dead letter."""
        self.open_shop("billing")
        self.letters = {}
        for kind, copy in COPIES.items():
            index = self.shop.event(kind, "paid", hours_ago(2), items=["LAMP-9"])
            self.letters[kind] = copy(json.loads(self.shop.records[index]["payload"]))
            self.shop.refuse(index, self.services[0], "no postcode", hours_ago(1), payload=self.letters[kind])

    def payloads(self, topic=None):
        return sorted(record["payload"] for record in self.shop.arrived(topic))

    def test_another_topic_gets_the_originals_too(self):
        self.refuse_with_copies()
        self.shop.trace()
        staging = self.shop.create(f"{self.shop.name}-staging")
        self.assertIn("4 dead letters would be replaced by the original", self.preview("--to", staging.name))
        self.redrive("--to", staging.name)
        self.assertCountEqual(map(content, self.shop.arrived(staging)), map(content, self.shop.records))

    def test_without_any_original_a_copy_is_sent_with_a_warning_and_what_is_no_record_only_on_request(self):
        self.refuse_with_copies()
        self.shop.settings["tracker"] = {"events_payload": "none"}
        self.shop.save_settings()
        stranger = self.shop.event("stranger", "paid", hours_ago(2))
        self.letters["stranger"] = json.dumps({"id": "somebody else", "status": "paid"})
        position = self.shop.refuse(stranger, self.services[0], "no", hours_ago(1), payload=self.letters["stranger"]).position
        self.shop.trace()
        self.shop.run("kafka-topic", "cut", self.shop.name, "0", str(len(self.shop.records)))

        self.assertNotIn("differ", self.preview("--order", "exact"))
        self.assertIn("differ", self.preview("--order", "without items"))
        self.redrive("--order", "exact", "--order", "without items")
        self.assertEqual(self.payloads(), sorted([self.letters["exact"], self.letters["without items"]]))
        for selection, kind in (["--order", "notice"], "notice"), (["--order", "text"], "text"), (["--refusal", position], "stranger"):
            with self.subTest(kind):
                for _ in range(2):
                    errors = self.redrive(*selection, status=1).stderr
                    self.assertIn(place_of(self.listed(*selection)[0]["dead_letter"]), errors)
                    self.assertIn("--as-is", errors)
                    self.assertEqual(self.payloads(), [])
                self.assertEqual([row["state"] for row in self.listed(*selection)], ["refused"])
                self.redrive(*selection, "--as-is")
                self.assertEqual(self.payloads(), [self.letters[kind]])

    def test_a_copy_that_fits_two_records_is_sent_as_it_is_with_a_warning(self):
        self.open_shop("billing")
        self.shop.event("A", "paid", hours_ago(3), amount=10)
        second = self.shop.event("A", "paid", hours_ago(2), amount=20)
        copy = json.dumps({"id": "A", "status": "paid"})
        self.shop.refuse(second, self.services[0], "", hours_ago(1), payload=copy, headers=["error", "no postcode"])
        self.shop.trace()
        self.assertIn("differ", self.preview("--send", "twin"))
        self.redrive("--send", "twin")
        self.assertEqual(self.payloads(), [copy])

    def test_without_a_journal_the_dead_letters_are_sent_as_they_are(self):
        self.refuse_with_copies()
        self.shop.send()
        self.redrive("--send", "unchecked", *(f"--refusal={self.services[0]}-dlt/0 @{offset}" for offset in (0, 1, 2)))
        self.assertEqual([record["payload"] for record in self.shop.arrived()], list(self.letters.values())[:3])


if __name__ == "__main__":
    unittest.main(buffer=True)
