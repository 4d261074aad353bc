#!/usr/bin/env python3
"""shop.py tracker|trace [DAYS [ORDERS_A_DAY]]: writes the journal and the log of a made-up shop into the current folder.

The page's tests and the picture in docs/guides/monitor.md show it. The monitor needs the settings of SETTINGS for it."""

import hashlib
import json
import math
import random
import sys
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

sys.dont_write_bytecode = True
from journal_lines import (  # noqa: E402
    append, group_line, log_line, plain_line, reading, record_line, text_of, topics_line, with_end)

MINUTE = 60
HOUR = 60 * MINUTE
DAY = 24 * HOUR
SETTINGS = {"MONITOR_FIELDS": "E-mail=email, Items=items", "MONITOR_SHOW_MESSAGE": "true"}
PRODUCTS = [("Desk lamp", 49.0), ("Bulb, warm white", 4.5), ("Oak shelf", 129.0), ("Wool blanket", 79.9), ("Vase", 24.0)]
CAUSES = ["address has no postcode"] * 3 + ["unknown product LAMP-9"]
# Each status, how long it usually takes to reach it, its topic in a trace, and the services that read that topic.
WAY = [("created", 0, "orders", ["payment", "mail"]), ("paid", 4 * MINUTE, "payments", ["warehouse"]),
       ("packed", 2 * HOUR, "parcels", ["shipping"]), ("shipped", 3 * HOUR, "shipments", ["carrier"]),
       ("delivered", 26 * HOUR, "deliveries", [])]


def in_ms(at: float) -> int:
    """Rounds to microseconds first, because a float cannot hold a time such as 0.123 exactly."""
    return int(at) * 1000 + round(at % 1 * 1e6) // 1000


class Journal:
    """Appends lines as a tracker or a trace writes them. Each topic has one partition."""

    def __init__(self, path: str = "tracker.events") -> None:
        self.file = open(path, "a", encoding="utf-8", buffering=1)
        self.ends: Counter[str] = Counter()

    def add(self, line: dict) -> None:
        self.file.write(text_of(line))

    def write(self, at: float, event_type: str, **members: object) -> None:
        self.add(plain_line(in_ms(at), event_type, **members))

    def record(self, at: float, event_type: str, topic: str, order: dict, **members: object) -> int:
        offset = self.ends[topic]
        self.ends[topic] += 1
        facts = {f"order_{name}": order[name] for name in ("id", "status", "customer", "total", "currency", "part", "number")
                 if name in order}
        self.add(with_end(record_line(in_ms(at), event_type, topic, 0, offset, 200, kafka_timestamp_ms=int(at * 1000),
                                      kafka_key=order["id"], **members, **facts, order_full=order)))
        return offset

    def event(self, at: float, order: dict, error: str = "", **members: object) -> None:
        outcome = {"outcome": "processed"}
        if error:
            outcome = {"error": error, "outcome": "dead_lettered", "reason": "PROCESS",
                       "dlq": {"topic": "shop-dlq", "partition": 0, "offset": self.ends["shop"]}}
        self.record(at, "message.received", "shop", order, **outcome, attempts=1, latency_ms=3,
                    processor={"kind": "http"}, **members)

    def repeat(self, offset: int, order: dict, error: str = "") -> None:
        """The tracker gets the record of this offset again, from a redrive."""
        lines = (json.loads(line) for line in Path(self.file.name).read_text(encoding="utf-8").splitlines())
        first = next(line for line in lines if line["kafka_offset"] == offset)
        self.event(time.time() + 1, order, error, first_timestamp_ms=first["kafka_timestamp_ms"], first_partition=0,
                   first_offset=offset)

    def traced(self, at: float, topic: str, order: dict, refused_by: str = "", error: str = "") -> None:
        value_hash = hashlib.sha256(json.dumps(order).encode()).hexdigest()[:16]
        offset = self.record(at, "trace.record", topic, order, value_hash=value_hash)
        if error:
            self.record(at, "trace.copy", "dead-letters", order, value_hash=value_hash,
                        copy={"role": "dead_letter", "topic": topic, "partition": 0, "offset": offset, "group": refused_by,
                              "error": error})

    def topics(self, at: float, readers: dict[str, list[str]]) -> None:
        self.add(topics_line(in_ms(at), readers, {"dead-letters": {"role": "dead_letter"}}))

    def group(self, at: float, name: str, topic: str, commit: int, members: int) -> None:
        self.add(group_line(in_ms(at), name, members, [reading(topic, 1, [commit], [self.ends[topic]])]))


def record_send(order_id: str, offset: int, new_offset: int) -> None:
    """The line with which a redrive records that it has sent a refused record of Journal.event again."""
    append("tracker.events.actions", plain_line(
        in_ms(time.time()) + 1, "refusal.sent_again", id=order_id, record=f"shop/0 @{offset}",
        dead_letter=f"shop-dlq/0 @{offset}", sent_to=f"shop/0 @{new_offset}"))


def write_log(now: float, path: str = "tracker.log", **started: object) -> None:
    """The lines of a tracker that runs and has read everything."""
    append(path, log_line(in_ms(now), "tracker.started", metadata=started),
           log_line(in_ms(now), "tracker.metrics", metadata={"lag": 0, "processor_in_flight": 0}))


def new_orders(now: float, days: float, per_day: int) -> Iterator[float]:
    """Most orders come in the shop's afternoon, and the last day is busier than usual. For the shop it is now 16:00,
    so that a test gets the same orders at any time of the day. With enough history to notice it, the checkout was down
    for two hours this morning."""
    at = now - days * DAY
    while at < now:
        if days < 8 or not 6 * HOUR < now - at < 8 * HOUR:
            yield at
        share = 1 + 0.8 * math.cos(((at - now) / HOUR + 16 - 14.5) * math.pi / 12)
        at += random.expovariate(per_day / DAY * share * (1.3 if now - at < 6 * HOUR else 1))


def life(number: int, at: float, now: float) -> Iterator[tuple[float, int, dict, str]]:
    """Yields the events of an order: the time, the place in WAY, the order, and why it is refused."""
    items = [{"name": name, "quantity": random.choice((1, 1, 2)), "price": price}
             for name, price in random.sample(PRODUCTS, random.choice((1, 1, 2)))]
    customer = random.randrange(3000)
    order = {"id": f"SO-{10000 + number}", "customer": f"C-{customer:04}", "email": f"c{customer}@shop.example", "items": items,
             "total": round(sum(i["quantity"] * i["price"] for i in items), 2), "currency": "EUR"}
    for step, (status, usual, _, _) in enumerate(WAY):
        at += usual * random.lognormvariate(0, 0.3)
        is_recent = now - at < 30 * HOUR
        if at > now or (step > 1 and is_recent and random.random() < 0.006):
            return
        if step == 1 and random.random() < 0.04:
            yield at, 0, order | {"status": "cancelled"}, ""
            return
        error = random.choice(CAUSES) if status == "packed" and now - at < 5 * HOUR and random.random() < 0.05 else ""
        yield at, step, order | {"status": status}, error
        if error:
            return


def write(kind: str, days: float = 9, per_day: int = 1500) -> None:
    random.seed(1)
    now = time.time()
    journal = Journal()
    events = sorted((e for n, at in enumerate(new_orders(now, days, per_day)) for e in life(n, at, now)), key=lambda e: e[0])
    readers = {topic: services for _, _, topic, services in WAY}
    mail_commit = 0
    if kind == "trace":
        journal.topics(now - days * DAY, readers)
    for at, step, order, error in events:
        if kind == "trace":
            journal.traced(at, WAY[step][2], order, "shipping", error)
        else:
            journal.event(at, order, error)
        if at < now - 20 * MINUTE:  # The mail service has stopped, and also at night some orders have waited that long.
            mail_commit = journal.ends["orders"] - 3
    for topic, services in readers.items() if kind == "trace" else ():
        for name in services:
            journal.group(now, name, topic, *((mail_commit, 0) if name == "mail" else (journal.ends[topic], 2)))
    journal.file.close()
    write_log(time.time())


if __name__ == "__main__":
    write(sys.argv[1], *map(int, sys.argv[2:]))
