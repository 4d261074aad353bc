#!/usr/bin/env python3
"""A redrive sends only what it can prove. accidents.bats runs this file with two real clusters, at $KAFKA_BROKER and $OTHER_BROKER.

Each trial is a shop with an outage, to which one or two of the ACCIDENTS happen. Its operator only pastes the commands that the
monitor prints. No topic may get a record that was not refused there, no service a step that
it has taken, and each refusal is processed once or is open with a reason.

By default, each accident happens alone, and some pairs are drawn. SEED=7 draws other pairs and shops, PAIRS=all tries every pair,
and ONLY=rollback,rotation tries just these accidents together.
"""

import itertools
import json
import os
import random
import re
import subprocess
import sys
import time
import unittest
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import kafka_admin  # noqa: E402
from refusing_shop import WAIT_SECONDS, Shop, Topic, TrackedShop, hours_ago, now_ms  # noqa: E402
from shop_test import ShopTest  # noqa: E402

PAIRS_DRAWN = 6


@dataclass
class Event:
    topic: Topic
    record: dict
    order: str
    is_refused: bool
    excuse: str = ""  # why it may stay open: a part of what the redrive says
    is_forbidden: bool = False  # sending it would harm the shop

    @property
    def name(self):
        return name_of(self.record)


def name_of(record):
    return json.loads(record["payload"])["event"]


class Business:
    """What both kinds of shop have in common. `booked` counts how often each event has taken effect after its refusal."""

    def __init__(self, shop, rng):
        self.shop, self.rng = shop, rng
        self.events, self.booked, self.sent = [], Counter(), Counter()
        self.at_ms = hours_ago(3)
        self.first_broker = shop.broker  # that the operator's shell has in the first round
        self.said = ""
        self.agreed = ""  # what the operator adds to each command

    def new_order(self):
        return f"SO-{1000 + len(self.events)}"

    def publish(self, topic, order, status, is_refused=False, key=None, customer=None, headers=()):
        self.at_ms += self.rng.randrange(6000, 9000)
        value = {"event": f"e{len(self.events)}", "id": order, "status": status, "customer": customer or f"C-{order}"}
        record = topic.add({"partition": 0, "ts": self.at_ms, "key": key or f"de-{order}", "headers": list(headers),
                            "payload": json.dumps(value)})
        self.events.append(Event(topic, record, order, is_refused))
        if is_refused:
            self.refuse(self.events[-1])
        return self.events[-1]

    def refused(self):
        return [event for event in self.events if event.is_refused]

    def recreate(self, topic):
        self.shop.send()
        kafka_admin.delete(self.shop.broker, topic.name)
        topic.ends = self.shop.create(topic.name).ends

    def listed(self, *options):
        done = self.shop.run("monitor", "-c", self.shop.settings_file, "--refused", "--json", *options)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def paste_commands(self, broker):
        inbox = self.shop.run("monitor", "-c", self.shop.settings_file, "--refused", "--by-cause").stdout
        for command in re.findall(r"send again  (.*)", inbox):
            done = subprocess.run(command + self.agreed, shell=True, cwd=self.shop.folder, text=True, capture_output=True,
                                  env=self.shop.environment | {"KAFKA_BROKER": broker}, timeout=WAIT_SECONDS, check=False)
            self.said += f"$ {command}\n{done.stdout}{done.stderr}"

    def take_arrivals(self):
        """Returns what the redrives have sent, and checks that it was refused on that topic."""
        arrived = []
        for topic in self.topics:
            for record in self.shop.arrived(topic):
                event = next(event for event in self.events if event.name == name_of(record))
                assert event.is_refused and event.topic is topic and not event.is_forbidden, f"{topic.name} has got {record}"
                assert (record["key"], record["payload"]) == (event.record["key"], event.record["payload"]), record
                self.sent[event.name] += 1
                arrived.append(record)
        return arrived


class TracedBusiness(Business):
    """The service `billing` reads the orders, and `stock` reads the payments."""

    def __init__(self, broker, folder, rng):
        super().__init__(Shop(broker, folder, ("billing", "stock")), rng)
        shop = self.shop
        self.topics = [shop.orders, shop.create(shop.name + "-payments")]
        self.services = dict(zip((topic.name for topic in self.topics), shop.letters))
        self.letters = dict(zip(self.services, shop.letters.values()))
        self.names_places = rng.random() < 0.5
        self.journal = "trace.events"
        trace = shop.settings["trace"]
        trace["topics"] = {name: {"id_path": "id", "status_path": "status", "customer_path": "customer"} for name in self.services}
        trace["dead_letter_topics"] = {letters.name: {"source": name} for name, letters in self.letters.items()}

    def order(self, refusing):
        """`refusing` is the index of the topic on which the order ends with a refusal, or None."""
        order = self.new_order()
        event = self.publish(self.topics[0], order, "created", refusing == 0)
        return event if refusing == 0 else self.publish(self.topics[1], order, "paid", refusing == 1)

    def refuse(self, event):
        says = {"topic": event.topic.name, "partition": 0, "offset": event.record["offset"],
                "group": self.services[event.topic.name], "message": "outage"}
        headers = [text for name, value in says.items() for text in (f"__dlq.errors.{name}", str(value))]
        self.letters[event.topic.name].add(event.record | {
            "ts": self.at_ms + 100, "headers": headers if self.names_places else ["error", "outage"]})

    def work(self):
        """The services take all that there is, and the trace sees that."""
        payments = self.topics[1]
        if payments.unsent:
            self.shop.run("kafka-fill", payments.name, text="".join(json.dumps(record) + "\n" for record in payments.unsent))
        payments.unsent = []
        self.shop.send()
        for topic in self.topics:
            kafka_admin.commit(self.shop.broker, self.services[topic.name], topic.name, 0, topic.ends[0])
        self.shop.save_settings()
        self.shop.run("tracker", "-c", self.shop.settings_file, "--drain", "-q")

    def work_after_outage(self):
        self.booked.update(map(name_of, self.take_arrivals()))
        self.work()


class TrackedBusiness(Business):
    """Our tracker processes the orders. As the manual advises, its handler skips a record id that it has had."""

    def __init__(self, broker, folder, rng):
        super().__init__(TrackedShop(broker, folder), rng)
        self.topics = [self.shop.orders]
        self.letters = {self.shop.name: next(iter(self.shop.letters.values()))}
        self.journal = "tracker.events"
        self.failing, self.record_ids = set(), set()
        self.shop.settings["order"]["customer_path"] = "customer"
        self.shop.settings["processor"]["command"] = "tee -a requests | jq --unbuffered -c -f handler.jq"

    def order(self, refusing):
        return self.publish(self.topics[0], self.new_order(), "created", refusing is not None)

    def refuse(self, event):
        self.failing.add(event.name)

    def work(self):
        requests = self.shop.folder / "requests"
        requests.write_text("")
        self.shop.save_settings()
        self.shop.process(f".event | IN({json.dumps(sorted(self.failing))}[])")
        for request in map(json.loads, requests.read_text().splitlines()):
            if request["order"]["event"] not in self.failing and request["id"] not in self.record_ids:
                self.record_ids.add(request["id"])
                self.booked[request["order"]["event"]] += 1
        self.failing = set()

    def work_after_outage(self):
        self.arrived = self.take_arrivals()
        self.work()


# ---- The accidents. Each may act at the start, during the outage, after the journal has it, and between the redrives. ----

class Accident:
    kinds = (TracedBusiness, TrackedBusiness)

    def at_start(self, b):
        pass

    def in_outage(self, b):
        pass

    def after_outage(self, b):
        pass

    def behind_the_journal(self, b):
        pass

    def between_redrives(self, b):
        pass


class RecreatedTopic(Accident):
    """Other dead letters lie at the places of the old ones."""

    def after_outage(self, b):
        letters = b.letters[b.topics[0].name]
        if letters.name not in b.shop.settings.get("trace", {}).get("dead_letter_topics", [letters.name]):
            return  # nobody could ever learn of its refusals
        for event in b.refused():
            if b.letters[event.topic.name] is letters:
                event.excuse = "--from-journal"
        b.recreate(letters)
        b.at_ms = now_ms()
        for _ in range(2):
            b.at_ms -= 6000
            b.order(0)


class OtherCluster(Accident):
    """The operator's shell has another Kafka, which has topics of the same names with other orders."""

    def after_outage(self, b):
        b.first_broker = broker = os.environ["OTHER_BROKER"]
        self.topics = [topic.name for topic in b.topics]
        for name in {*self.topics, *(topic.name for topic in b.letters.values())}:
            kafka_admin.create(broker, name, [kafka_admin.brokers(broker)[:1]])
        for name, letters in b.letters.items():
            ours = b.shop.run("kcat", "-b", b.shop.broker, "-t", letters.name, "-C", "-e", "-q", "-J", "-X", "fetch.wait.max.ms=10")
            b.shop.run("kafka-fill", letters.name, text=ours.stdout.replace("SO-", "XO-"), KAFKA_BROKER=broker)

    def between_redrives(self, b):
        assert [kafka_admin.offset(b.first_broker, name, 0) for name in self.topics] == [0] * len(self.topics), b.said


class ChangedGroup(Accident):
    """The progress of the redrives is lost with it."""

    def between_redrives(self, b):
        group = b.shop.settings["kafka"]["consumer_group"] = b.shop.name + "-v2"
        if isinstance(b, TrackedBusiness):
            kafka_admin.commit(b.shop.broker, group, b.shop.name, 0, b.shop.orders.ends[0])
            b.agreed = " --send readers"  # the old group still has its offsets
        b.order(0)


class Rollback(Accident):
    """A service reads uncommitted records, and refuses one that the shop has rolled back."""

    kinds = (TracedBusiness,)

    def at_start(self, b):
        b.names_places = b.needs_places = True

    def in_outage(self, b):
        topic = b.topics[0]
        b.shop.send()
        event = b.order(0)
        event.is_forbidden, event.excuse = True, "rolled back"
        b.shop.run("kafka-fill", topic.name, "--abort", text=json.dumps(topic.unsent.pop()) + "\n")
        topic.ends[0] += 1  # the marker of the transaction
        deadline = time.monotonic() + WAIT_SECONDS
        while b.shop.unread(topic) != [0] and time.monotonic() < deadline:
            time.sleep(0.02)
        b.order(None)


class Compaction(Accident):
    """The key is the customer, who has ordered again since."""

    def at_start(self, b):
        kafka_admin.set_config(b.shop.broker, b.topics[0].name, "cleanup.policy=compact")

    def in_outage(self, b):
        event = b.publish(b.topics[0], b.new_order(), "created", True, key="C-7", customer="C-7")
        event.is_forbidden, event.excuse = True, "compacted"
        b.publish(b.topics[0], b.new_order(), "created", key="C-7", customer="C-7")


class MisleadingName(Accident):
    """Each dead letter topic seems to belong to the topic of the other service."""

    kinds = (TracedBusiness,)

    def at_start(self, b):
        b.names_places = getattr(b, "needs_places", False)
        for name, other in itertools.permutations(b.letters):
            b.shop.settings["trace"]["dead_letter_topics"][b.letters[name].name]["source"] = other


class LateLetterTopic(Accident):
    """The settings get a dead letter topic only after the outage."""

    kinds = (TracedBusiness,)

    def in_outage(self, b):
        self.name = b.letters[b.topics[1].name].name
        self.setting = b.shop.settings["trace"]["dead_letter_topics"].pop(self.name)

    def between_redrives(self, b):
        b.shop.settings["trace"]["dead_letter_topics"][self.name] = self.setting


class SharedLetterTopic(Accident):
    kinds = (TracedBusiness,)

    def at_start(self, b):
        b.names_places = getattr(b, "needs_places", False)
        b.letters[b.topics[1].name] = b.letters[b.topics[0].name]


class InheritedHeaders(Accident):
    """The shop copies the headers of a record that was sent again into the event that follows from it."""

    kinds = (TrackedBusiness,)

    def between_redrives(self, b):
        for record in b.arrived[:2]:
            b.publish(b.topics[0], json.loads(record["payload"])["id"], "invoiced", True, headers=record["headers"])


class NumberUsedTwice(Accident):
    """Another store has an order with the same number, and that one succeeds."""

    def in_outage(self, b):
        order = b.order(0).order
        for topic, status in zip(b.topics, ("created", "paid")):
            b.publish(topic, order, status, key=f"fr-{order}", customer="C-of-the-other-store")


class Rotation(Accident):
    def rotate(self, b):
        for number in (1, 0):
            older = b.shop.folder / f"{b.journal}{f'.{number}' if number else ''}"
            if older.exists():
                older.rename(b.shop.folder / f"{b.journal}.{number + 1}")

    after_outage = between_redrives = rotate


class Republishing(Accident):
    """The shop publishes a pending order again, and that record is refused, too."""

    def in_outage(self, b):
        first = b.order(0)
        for event in first, b.publish(first.topic, first.order, "created", True):
            event.is_forbidden, event.excuse = True, "may repeat a step"


class SecondService(Accident):
    """Mail reads the payments, too, and has taken them all."""

    kinds = (TracedBusiness,)

    def after_outage(self, b):
        topic = b.topics[1]
        kafka_admin.commit(b.shop.broker, b.shop.name + "-mail", topic.name, 0, topic.ends[0])
        for event in b.refused():
            if event.topic is topic:
                event.is_forbidden, event.excuse = True, event.excuse or "other services"


class StaleJournal(Accident):
    """While the tracker is stopped, the shop publishes a refused order again, and that record succeeds."""

    def in_outage(self, b):
        self.event = b.order(0)

    def behind_the_journal(self, b):
        b.publish(self.event.topic, self.event.order, "created")
        b.shop.send()
        # If the first redrive goes to another cluster, the tracker has processed that record before the next one.
        excuse = "wait in Kafka" if b.first_broker == b.shop.broker else "would be outdated"
        self.event.is_forbidden, self.event.excuse = True, self.event.excuse or excuse


ACCIDENTS = {
    "rollback": Rollback,
    "compaction": Compaction,
    "misleading-name": MisleadingName,
    "shared-letter-topic": SharedLetterTopic,
    "late-letter-topic": LateLetterTopic,
    "number-used-twice": NumberUsedTwice,
    "other-cluster": OtherCluster,
    "recreated-topic": RecreatedTopic,
    "changed-group": ChangedGroup,
    "inherited-headers": InheritedHeaders,
    "rotation": Rotation,
    "republishing": Republishing,
    "second-service": SecondService,
    "stale-journal": StaleJournal,
}


class Trials:
    def draw(self, rng):
        names = [name for name, accident in ACCIDENTS.items() if self.kind in accident.kinds]
        if "ONLY" in os.environ:
            return [[name for name in names if name in os.environ["ONLY"].split(",")]]
        pairs = list(itertools.combinations(names, 2))
        if os.environ.get("PAIRS") != "all":
            pairs = rng.sample(pairs, PAIRS_DRAWN)
        return [[name] for name in names] + pairs

    def play(self, b, accidents):
        def happen(moment):
            for accident in accidents:
                getattr(accident, moment)(b)

        happen("at_start")
        for refusing in b.rng.sample([None, None, 0, 0, 1, 1], 6):
            b.order(refusing)
        happen("in_outage")
        b.work()
        happen("after_outage")
        b.work()
        happen("behind_the_journal")
        b.paste_commands(b.first_broker)
        b.work_after_outage()
        happen("between_redrives")
        b.work()
        for _ in range(2):  # the second time, nothing more may be sent
            b.paste_commands(b.shop.broker)
            b.work_after_outage()

    def check(self, b):
        still_open = Counter(row["id"] for row in b.listed() if row["open"])
        for event in b.refused():
            times = b.sent[event.name], b.booked[event.name]
            if times == (1, 1):
                continue
            self.assertTrue(times == (0, 0) and event.excuse, f"sent and booked {times}: {event}\n{b.said}")
            self.assertIn(event.excuse, b.said, event)
            still_open[event.order] -= 1
        self.assertFalse({order: count for order, count in still_open.items() if count}, b.said)

    def test_each_refusal_is_processed_once_or_is_open_with_a_reason(self):
        seed = os.environ.get("SEED", "1")
        for names in self.draw(random.Random(seed)):
            with self.subTest(SEED=seed, ONLY=",".join(names)):
                b = self.kind(os.environ["KAFKA_BROKER"], self.new_folder(), random.Random(seed + ",".join(names)))
                self.play(b, [ACCIDENTS[name]() for name in names])
                self.check(b)


class Traced(Trials, ShopTest):
    kind = TracedBusiness

    def begin(self):
        self.b = TracedBusiness(os.environ["KAFKA_BROKER"], self.new_folder(), random.Random(1))
        self.shop, self.letters = self.b.shop, self.b.letters[self.b.shop.name]
        return self.b

    def add_letter(self, event, /, **value):
        self.letters.add(event.record | {"ts": self.b.at_ms + 100, "headers": ["error", "outage"], "payload": json.dumps(value)})

    def test_a_record_of_an_untraced_topic_does_not_send_another_event_of_its_order(self):
        b = self.begin()
        event = b.publish(b.topics[0], "SO-1", "created")
        self.add_letter(event, id="SO-1", refund=50)
        b.work()
        self.assertIn("held back", self.redrive(status=1).stderr)
        self.assertEqual(b.take_arrivals(), [])

    def test_a_service_that_is_named_later_and_reads_only_the_source_proves_a_reduced_copy(self):
        b = self.begin()
        paid = b.order(None)
        b.events[0].is_refused = True
        self.add_letter(paid, id=paid.order, items=2)
        b.work()
        self.redrive(status=1)
        b.shop.settings["trace"]["dead_letter_topics"][self.letters.name]["service"] = b.services[b.shop.name]
        b.shop.save_settings()
        self.redrive()
        self.assertEqual([name_of(record) for record in b.take_arrivals()], [b.events[0].name])

    def test_a_copy_with_added_members_is_of_the_only_record_that_it_equals(self):
        b = self.begin()
        for paths in b.shop.settings["trace"]["topics"].values():
            del paths["status_path"]
        paid = b.order(None)
        created = b.events[0]
        created.is_refused = True
        b.publish(created.topic, created.order, "changed")
        b.publish(paid.topic, paid.order, "paid again")
        self.add_letter(created, host="a", **dict(sorted(json.loads(created.record["payload"]).items())))
        b.work()
        self.redrive()
        b.work_after_outage()
        self.assertEqual(b.sent, {created.name: 1})
        self.assertEqual(b.listed("--open"), [])

    def test_to_names_the_topic_of_a_notice_and_gets_its_original(self):
        b = self.begin()
        paid = b.order(None)
        paid.is_refused = True
        self.add_letter(paid, id=paid.order, error="outage")
        b.work()
        self.assertIn("--to TOPIC", self.redrive(status=1).stderr)
        self.redrive("--to", paid.topic.name, "--send", "readers")
        b.work_after_outage()
        self.assertEqual(b.sent, {paid.name: 1})

    def test_what_is_held_back_does_not_use_up_max(self):
        b, compaction = self.begin(), Compaction()
        compaction.at_start(b)
        compaction.in_outage(b)
        harmless = b.order(0)
        b.work()
        self.redrive("--max", "1", status=1)
        self.assertEqual([name_of(record) for record in b.take_arrivals()], [harmless.name])

    def test_a_compacted_topic_gets_two_refused_records_of_one_key_only_together(self):
        b = self.begin()
        Compaction().at_start(b)
        events = [b.publish(b.topics[0], "SO-1", status, True) for status in ("created", "changed")]
        b.work()
        self.assertIn("raise --max", self.redrive("--max", "1", status=1).stderr)
        self.redrive()
        self.assertEqual([name_of(record) for record in b.take_arrivals()], [event.name for event in events])


class Tracked(Trials, ShopTest):
    kind = TrackedBusiness


if __name__ == "__main__":
    unittest.main(buffer=True)
