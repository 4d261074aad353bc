"""The journals of a made-up shop, for the benchmark month.py and for the tests of the index.

Each order has five events of about 2 kB. The shop keeps one journal a day, and all but the latest two are compressed."""

import gzip
import json
import random
import time
import zlib
from functools import lru_cache
from itertools import islice
from pathlib import Path
from typing import Iterator

DAY_SECONDS = 86400
STATUSES = {b"created": 0, b"paid": 900, b"packed": 9000, b"shipped": 18000, b"delivered": 32000}  # seconds after the order
SERVICES = (b"billing", b"mail", b"shipping")  # of a trace
COMMIT_SECONDS = 5
REFUSED_EVERY = 10007  # events
CARTS = 20000  # so many that gzip hardly ever meets the same one again

MESSAGE = b'{"id":"%s","status":"%s","customer":{"id":"%s","email":"%s@shop.example"},"items":[%s]}'
QUOTED = json.dumps(MESSAGE.decode()).encode()
LINE = (b'{"timestamp":"%s","event_type":"%s","kafka_topic":"%s","kafka_partition":0,"kafka_offset":%d,'
        b'"message_size":%d,"deserialized":true,"kafka_timestamp_ms":%d,"kafka_key":"%s",%s,'
        b'"order_id":"%s","order_status":"%s","order_customer":"%s","order_total":42.5,'
        b'"order_currency":"EUR","raw_message":%s,"order_full":%s,"end":"0/%d"}\n')
OUTCOME = b'"outcome":"%s","attempts":1,"latency_ms":3'
COPY = b',"copy":{"role":"dead_letter","topic":"orders","partition":0,"offset":%d,"group":"mail","error":"no address"}'
TOPICS = (b'{"timestamp":"%s","event_type":"trace.topics",'
          b'"topics":[{"name":"orders","role":"orders"},{"name":"orders-dlt","role":"dead_letter"}]}\n')
GROUP = (b'{"timestamp":"%s","event_type":"trace.group","group":{"name":"%s","members":1,'
         b'"topics":[{"name":"orders","first_seen_ms":1,"commits":[%d],"first":[0],"end":[%d]}]}}\n')


@lru_cache(maxsize=1)
def stamp(at: int) -> bytes:
    return time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(at)).encode()


def new_cart(rng: random.Random) -> tuple[bytes, bytes]:
    """The items of an order: as JSON, and as a part of a JSON string."""
    items = b",".join(b'{"sku":"A-%d","name":"Something %x for the kitchen table","count":%d,"price":%.2f}'
                      % (rng.randrange(9999), rng.getrandbits(40), rng.randint(1, 4), rng.random() * 99) for _ in range(7))
    return items, items.replace(b'"', b'\\"')


def group_lines(at: int, commit: int) -> Iterator[bytes]:
    return (GROUP % (stamp(at), name, commit, commit) for name in SERVICES)


class Shop:
    def __init__(self, folder: Path, orders: int, days: int, is_trace: bool = False) -> None:
        self.folder = folder
        self.orders = orders
        self.days = days
        self.is_trace = is_trace
        self.journal = folder / "tracker.events"

    def order_id(self, day: int, number: int) -> str:
        return f"SO-{day * self.orders + number + 100000}"

    def any_order(self, rng: random.Random) -> str:
        return self.order_id(rng.randrange(self.days), rng.randrange(self.orders))

    def any_customer(self, rng: random.Random) -> str:
        return f"C{rng.randrange(self.orders * 5)}"

    def files(self) -> list[Path]:
        return sorted(self.folder.glob("tracker.events*"))

    def uncompressed_bytes(self) -> int:
        """A compressed file ends with the size of its text, which is right up to 4 GiB."""
        total = 0
        for path in self.files():
            with open(path, "rb") as file:
                size = file.seek(-4, 2) + 4
                total += int.from_bytes(file.read(), "little") if path.suffix == ".gz" else size
        return total

    def lines(self, day: int, start: int, carts: list[tuple[bytes, bytes]]) -> Iterator[bytes]:
        rng = random.Random(day)
        events = []
        for number in range(self.orders):
            order = self.order_id(day, number).encode(), self.any_customer(rng).encode(), carts[number % len(carts)]
            events += [(start + number * 50000 // self.orders + after, status, order) for status, after in STATUSES.items()]
        events.sort(key=lambda event: event[0])
        committed_at = 0
        if self.is_trace:
            yield TOPICS % stamp(start)
        for offset, (at, status, (order, customer, (items, quoted_items))) in enumerate(events, day * len(events)):
            message = MESSAGE % (order, status, customer, customer.lower(), items)
            quoted = QUOTED % (order, status, customer, customer.lower(), quoted_items)
            is_refused = offset % REFUSED_EVERY == 0
            if self.is_trace:
                members = b'"value_hash":"%016x"' % (offset << 32 | zlib.crc32(message))
                records = [(b"trace.record", b"orders", offset, members)]
                records += [(b"trace.copy", b"orders-dlt", offset // REFUSED_EVERY, members + COPY % offset)] * is_refused
            else:
                members = OUTCOME % (b"dead_lettered" if is_refused else b"processed")
                records = [(b"message.received", b"orders", offset, members)]
            if self.is_trace and at >= committed_at + COMMIT_SECONDS:
                yield from group_lines(committed_at := at, offset)
            for kind, topic, place, members in records:
                yield LINE % (stamp(at), kind, topic, place, len(message), at * 1000, order, members, order, status,
                              customer, quoted, message, place)
        if self.is_trace:
            yield from group_lines(events[-1][0], (day + 1) * len(events))

    def write(self) -> None:
        now = int(time.time())
        rng = random.Random(0)
        carts = [new_cart(rng) for _ in range(min(self.orders, CARTS))]
        for day in range(self.days):
            age = self.days - 1 - day
            path = f"{self.journal}.{age}" if age else self.journal
            lines = self.lines(day, now - (age + 1) * DAY_SECONDS, carts)
            with gzip.open(f"{path}.gz", "wb", compresslevel=1) if age > 1 else open(path, "wb") as out:
                while chunk := b"".join(islice(lines, 200)):
                    out.write(chunk)
