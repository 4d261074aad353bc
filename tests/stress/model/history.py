"""Makes a random history of orders, as the lines that trackers, a watcher and a trace would write about it.

Each order is a generator that yields the seconds until its next step, and one clock runs them all. The history only
does things; what they mean is for the oracle to work out from the lines. The events of an order are seconds apart, so the
rules about clocks are left to the unit tests."""

import heapq
import itertools
import random
from collections import Counter, defaultdict
from typing import Iterator

from journal_lines import group_line, ms_of, plain_line, reading, record_line, stamp, topics_line, with_end

NOW_MS = 1780315200000  # 2026-06-01 12:00 UTC
HOURS = 4
PARTITIONS = 2
# What trace.yaml says about the topics with orders. A reply has the id of its payment, and none of an order.
TOPICS = {"orders": {"id_path": "id", "final": ["cancelled"]},
          "payments": {"id_path": "id", "part_path": "payment", "final": [], "failed_attempts": ["declined"]},
          "replies": {"part_path": "key", "final": []},
          "shipments": {"id_path": "id", "part_path": "parcel", "final": ["arrived"]},
          "pickups": {"id_path": "id"},
          "mails": {"id_path": "id", "sets_status": False}}
# Some orders end on the topic `pickups`, where the known words decide. Two of its statuses have come since --confirm.
PICKUPS = ["closed", "finished", "rejected"]
CONFIRMED = {"pickups": ["closed"], "orders": ["created", "cancelled"], "payments": ["completed"], "replies": ["booked"],
             "shipments": ["shipped", "arrived"]}
STEPS = {"created": "orders", "completed": "payments", "shipped": "shipments", "arrived": "shipments"}
# The monitor would add the topic to a status that a trace has in common with a tracker.
TRACKED_AS = {"created": "placed", "completed": "charged", "shipped": "packed", "arrived": "delivered", "cancelled": "refunded"}
READERS = {"orders": ["mail", "payment"], "payments": ["shipping"], "shipments": ["billing", "tracking"]}
# Retry and dead letter topics, with what the settings say about them.
COPY_TOPICS = {"orders-dlt": {"role": "dead_letter", "source": "orders", "service": "payment"},
               "payments-dlt": {"role": "dead_letter", "source": "payments"},
               "shipments-dlt": {"role": "dead_letter", "source": "shipments"},
               "payments-retry": {"role": "retry", "source": "payments"}}
ERRORS = ["the address of {} has no postcode", "timeout", "timeout after charging the card", "it's 100% \"wrong\""]
FIRST_GROUP, TRACKER_GROUP, WATCHED_GROUP = "bookkeeping", "accounting", "warehouse"

Story = Iterator[float]


def place(topic: str, partition: int, offset: int) -> str:
    return f"{topic}/{partition} @{offset}"


def place_of(line: dict) -> str:
    return place(line["kafka_topic"], line["kafka_partition"], line["kafka_offset"])


class History:
    """`lines` and `dismissals` have a list for each journal."""

    def __init__(self, seed: int, orders: int) -> None:
        self.rng = rng = random.Random(seed)
        self.now = self.began = NOW_MS - HOURS * 3600_000
        self.ends, self.event_ids = Counter(), itertools.count()
        self.lines, self.dismissals = defaultdict(list), defaultdict(list)
        self.regrouped_ms = NOW_MS  # when the trackers move from their first group to the other one
        self.watcher_journal = rng.choice(["watcher", "trace"])
        kinds = [["trace"], ["tracker"], ["trace", "tracker", "watcher"], ["trace", "watcher"]][seed % 4]
        stories = [self.service(name, topic) for topic in READERS for name in READERS[topic]] if "trace" in kinds else []
        for number in range(orders):
            kind = rng.choice(kinds)
            order = {"order_id": f"{kind}-{number}", "order_customer": f"C-{rng.randrange(9)}",
                     "order_total": rng.randrange(100, 40000) / 4, "order_currency": rng.choice(["EUR", "EUR", "USD"])}
            stories.append(self.life(order, kind))
        if "tracker" in kinds:
            stories.append(self.change_group())
        self.run(stories)
        if "trace" in kinds:
            self.mix_topics()

    def run(self, stories: list[Story]) -> None:
        """No two steps have the same time."""
        coming = [(self.now, number, story) for number, story in enumerate(stories)]
        self.spawned, numbers = [], itertools.count(len(stories))
        while coming and coming[0][0] < NOW_MS - 60_000:
            at, number, story = heapq.heappop(coming)
            self.now = max(at, self.now + 1)
            if (seconds := next(story, None)) is not None:
                heapq.heappush(coming, (self.now + int(seconds * 1000), number, story))
            while self.spawned:
                heapq.heappush(coming, (self.now, next(numbers), self.spawned.pop()))

    def chance(self, share: float) -> bool:
        return self.rng.random() < share

    def pause(self) -> float:
        return self.rng.uniform(10, 900)

    # ---- what a shop sends

    def life(self, order: dict, kind: str) -> Story:
        yield self.rng.uniform(1, HOURS * 3600 - 100)
        id, state = order["order_id"], {"is_finished": False, "has_failed": False, "accepted": []}
        parts = {"payments": [f"payment-{n}-of-{id}" for n in range(self.rng.choice([0, 1, 2]))],
                 "shipments": [f"parcel-{n}-of-{id}" for n in range(self.rng.choice([0, 1, 2])) if kind == "trace"]}
        for status in STEPS:
            if status != "created" and self.chance(0.1):
                status = "cancelled"
            if kind == "trace" and status != "created" and self.chance(0.12):
                yield from self.failed_attempt(id)
                if self.chance(0.3):
                    return
                if status == "completed" and self.chance(0.5):
                    continue  # the customer pays in a way that sends no event
            state["is_finished"] = status in ("arrived", "cancelled")
            if status == "arrived" and kind == "trace" and not parts["shipments"] and self.chance(0.8):
                self.traced("pickups", {"order_id": id, "order_status": self.rng.choice(PICKUPS)}, self.rng.getrandbits(64), {})
                return
            for part in parts.get(STEPS.get(status)) or [None]:
                event = {**(order if status == "created" or self.chance(0.8) else {"order_id": id}),
                         "order_status": status if kind == "trace" else TRACKED_AS[status], **({"order_part": part} if part else {})}
                if kind == "trace" and part and "order_total" in event:
                    event["order_total"] = 2.5
                self.send(event, kind, state)
                if kind == "trace":
                    yield from self.side_effects(event)
                yield self.pause()
                if self.chance(0.1):
                    return
                if self.chance(0.15):
                    yield from self.publish_again(kind, state)
            if state["is_finished"]:
                break
        if kind == "trace" and self.chance(0.2):
            yield from self.failed_attempt(id)
        if kind == "tracker" and self.chance(0.1):
            self.spawned.append(self.tracked(self.record("shop", {}, self.rng.randrange(10 ** 6)), kind, state))

    def failed_attempt(self, id: str) -> Story:
        self.write("trace", self.record("payments", {"order_id": id, "order_status": "declined"}, self.rng.getrandbits(64)))
        yield self.pause()

    def publish_again(self, kind: str, state: dict) -> Story:
        """An outbox repeats the first event of an order that has had no trouble."""
        if state["has_failed"] or len(state["accepted"]) < 2:
            return
        journal, line = state["accepted"][0]
        if "event_hash" not in line and state["is_finished"]:
            return  # a new event after the end, which the oracle does not judge
        value = int(line["value_hash"], 16) if kind == "trace" else line["message_size"] - 100
        record = self.record(line["kafka_topic"], event_of(line), value)
        where = {name: record[name] for name in record if name.startswith("kafka_")}
        if kind != "trace":
            yield 0  # the latency
        self.write(journal, line | where | {"timestamp": stamp(self.now)})
        yield self.pause()

    def side_effects(self, event: dict) -> Story:
        yield 4
        if event["order_status"] == "completed" and "order_part" in event and self.chance(0.5):
            self.traced("replies", {"order_part": event["order_part"], "order_status": "booked"}, self.rng.getrandbits(64), {})
        elif self.chance(0.2):
            self.traced("mails", {"order_id": event["order_id"], "order_status": "sent"}, self.rng.getrandbits(64), {})

    def send(self, event: dict, kind: str, state: dict) -> None:
        value = self.rng.getrandbits(64)
        if self.chance(0.7):  # The event has an id: the hash has 16 bits of that, none of a time, and 32 of the value.
            event = {**event, "event_hash": f"{next(self.event_ids) % 0xffff + 1:04x}0000{value % 2 ** 32:08x}"}
        else:
            event = {name: event[name] for name in event if name != "event_hash"}
        if kind == "trace":
            self.traced(STEPS.get(event["order_status"], "orders"), event, value, state)
        else:
            record = self.record("shop" if kind == "tracker" else "stock", event, value)
            self.spawned.append(self.tracked(record, kind, state))

    def record(self, topic: str, event: dict, value: int) -> dict:
        """Now and then a record is in another partition than the rest of its order."""
        key = event.get("order_id") or event.get("order_part")
        partition = int(key[-1]) % PARTITIONS if key and self.chance(0.9) else self.rng.randrange(PARTITIONS)
        self.ends[topic, partition] += 1
        offset = self.ends[topic, partition] - 1
        return record_line(self.now, "trace.record", topic, partition, offset, 100 + value % 900, deserialized=bool(key),
                           kafka_key=key, value_hash=f"{value:016x}", **event)

    def write(self, journal: str, line: dict) -> None:
        self.lines[journal].append(with_end(line))

    def error(self, record: dict) -> str:
        return self.rng.choice(ERRORS).format(record["kafka_key"] or "No-1")

    def dismiss(self, journal: str, record: dict, letter: str | None, service: str | None, refused_ms: int) -> Story:
        for event_type in ["refusal.dismissed", "refusal.reopened", "refusal.dismissed"][:self.rng.choice([1, 1, 2, 3])]:
            self.dismissals[journal].append(plain_line(
                self.now, event_type, by="support", note="", id=record.get("order_id"), status=record.get("order_status", ""),
                service=service, cause="", refused=stamp(refused_ms), record=place_of(record), dead_letter=letter))
            yield self.pause()

    # ---- trackers and a watcher

    def change_group(self) -> Story:
        """The new group is further ahead, so some offsets get no line."""
        yield self.rng.uniform(600, HOURS * 3600 - 600)
        self.regrouped_ms = self.now
        for partition in range(PARTITIONS):
            self.ends["shop", partition] += 7

    def tracked(self, first: dict, kind: str, state: dict) -> Story:
        """Two trackers share a group, and a record may have a line in both of their journals."""
        record, event = first, event_of(first)
        for attempt in itertools.count():
            journal = self.rng.choice(["tracker-a", "tracker-b"]) if kind == "tracker" else self.watcher_journal
            line = {**record, "timestamp": stamp(self.now), "event_type": "message.received", "outcome": "processed",
                    "attempts": 1, "latency_ms": 1}
            del line["value_hash"]
            if attempt:
                line |= {f"first_{name}": first[f"kafka_{name}"] for name in ("timestamp_ms", "partition", "offset")}
            if kind == "watcher":
                line |= {"watched_group": WATCHED_GROUP, "processor": {"kind": "watch"}}
            if event and self.chance(0.75):
                if kind == "tracker" and self.chance(0.1):
                    line["assumed"] = "409 Conflict"
                for name in ["tracker-a", "tracker-b"] if kind == "tracker" and self.chance(0.05) else [journal]:
                    self.write(name, line)
                state["accepted"].append((journal, line))
                return
            state["has_failed"] = True
            line |= {"event_type": f"message.received.{'processing' if event else 'deserialization'}_error",
                     "reason": "PROCESS" if event else "DESERIALIZE", "error": self.error(record)}
            letter, refused_ms = None, self.now
            if kind == "tracker" and self.chance(0.1):
                line |= {"outcome": "dropped", "raw_message": "{}"}
            else:
                letter = self.record(f"{record['kafka_topic']}-dlq", event, 0)
                line |= {"outcome": "dead_lettered", "dlq": {name: letter[f"kafka_{name}"] for name in ("topic", "partition", "offset")}}
            self.write(journal, line)
            yield self.pause()
            if not attempt and self.chance(0.3):
                group = FIRST_GROUP if self.now < self.regrouped_ms else TRACKER_GROUP
                yield from self.dismiss(journal, record, letter and place_of(letter),
                                        group if kind == "tracker" else WATCHED_GROUP, refused_ms)
            if not letter or self.chance(0.55):
                break
            record = self.record(first["kafka_topic"], event, int(first["value_hash"], 16))
        if event and not state["is_finished"] and self.chance(0.5):
            self.send(event, kind, state)

    # ---- a trace

    def traced(self, topic: str, event: dict, value: int, state: dict) -> None:
        record = self.record(topic, event, value)
        self.write("trace", record)
        if topic in READERS and self.chance(0.25):
            state["has_failed"] = True
            self.spawned.append(self.failure(record, state))
        elif topic in READERS:
            state["accepted"].append(("trace", record))

    def copy(self, topic: str, record: dict, says: dict) -> dict:
        says, value = {**COPY_TOPICS[topic], **says, "error": self.error(record)}, int(record["value_hash"], 16)
        if self.chance(0.6):
            says |= {name: record[f"kafka_{name}"] for name in ("topic", "partition", "offset")}
            value += self.chance(0.2)  # the service has changed the value
        line = self.record(topic, event_of(record), value % 2 ** 64) | {"event_type": "trace.copy", "copy": says}
        self.write("trace", line)
        return line

    def failure(self, record: dict, state: dict) -> Story:
        topic, event = record["kafka_topic"], event_of(record)
        service = self.rng.choice(READERS[topic]) if topic == "shipments" else READERS[topic][-1]
        says = {"group": service} if self.chance(0.6) else {}
        yield 3
        while topic == "payments" and self.chance(0.5):
            self.copy("payments-retry", record, says)
            yield self.rng.uniform(3, 60)
            if self.chance(0.4):
                return
        letter = self.copy(f"{topic}-dlt", record, says)
        if says and topic == "shipments" and self.chance(0.3):
            yield 1
            self.copy(f"{topic}-dlt", record, {"group": next(name for name in READERS[topic] if name != service)})
        yield self.pause()
        if (says or topic != "shipments") and self.chance(0.3):
            yield from self.dismiss("trace", record, place_of(letter), service, letter["kafka_timestamp_ms"])
        if self.chance(0.45):
            self.traced(topic, event, int(record["value_hash"], 16), state)
        elif not state["is_finished"] and self.chance(0.5):
            self.send({**event, "order_total": 99.75} if "order_total" in event else event, "trace", state)

    def service(self, name: str, topic: str) -> Story:
        """A service commits what came before its previous commit. It may stop, and Kafka may then delete its records."""
        topics = [topic, "payments-retry"] if name == "shipping" else [topic]
        stops_ms = NOW_MS - self.rng.choice([0, 0, 1800_000, 7200_000])
        commits, first, seen = {t: [None] * PARTITIONS for t in topics}, [0] * PARTITIONS, None
        while True:
            ends = {t: [self.ends[t, p] for p in range(PARTITIONS)] for t in topics}
            if self.now < stops_ms:
                commits, seen = seen or commits, ends
            elif name == "mail" and self.chance(0.1):
                first = [max(0, end - 3) for end in ends[topic]]
            readings = [reading(t, self.began, commits[t], ends[t], first if t == topic else None) for t in topics]
            self.lines["trace"].append(group_line(self.now, name, int(self.now < stops_ms), readings))
            yield self.rng.uniform(60, 1200)

    def mix_topics(self) -> None:
        """A trace reads each partition at its own pace, so a dead letter or a commit may come before its record."""
        lags = defaultdict(lambda: self.rng.choice([0, 0, 5, len(self.lines["trace"]) // 3]))
        numbered = sorted(enumerate(self.lines["trace"]), key=lambda item: item[0] + (
            0 if "outcome" in item[1] else lags[item[1].get("kafka_topic"), item[1].get("kafka_partition")]))
        lines = [topics_line(self.began, TOPICS, COPY_TOPICS)]
        written_ms = self.began
        for _, line in numbered:
            written_ms = max(ms_of(line["timestamp"]), written_ms + 1)
            lines.append(line if "outcome" in line else {**line, "timestamp": stamp(written_ms)})
        self.lines["trace"] = lines

    def keep_only(self, order: str) -> None:
        """Makes a history small, to study a disagreement."""
        for journal, lines in self.lines.items():
            self.lines[journal] = [line for line in lines if (line.get("kafka_key", order) or "").endswith(order)]
            self.dismissals[journal] = [line for line in self.dismissals[journal] if line["id"] == order]


def event_of(line: dict) -> dict:
    return {name: value for name, value in line.items() if name.startswith("order_") or name == "event_hash"}
