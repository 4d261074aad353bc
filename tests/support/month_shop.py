#!/usr/bin/env python3
"""Writes the journals that the trace of a made-up shop has after some days, and the truth about them.

    month_shop.py [--orders-a-day N] [--days N] [--values | --groups] [--random-ids] FOLDER

There is a journal file for each day, and all but the latest two are compressed. Order n of day d is SO-d-n. It passes
five topics, and a service reads each of the first four. The service mail also reads the first topic, and stops two hours
before the end. Of each thousand orders, shipping refuses four: see FATES. With --values, the lines have the records'
values, with the fields of FIELDS. Each order that is too heavy is paid with Sunpay, as is a fifth of the others.
With --groups, each order has four fields with 10 values each, and one more with a value of its own. Then nearly 4 % of
the payments are declined, and about 2 % take half an hour. An order whose number ends in 0 is never declined.
With --random-ids, the id of an order is a UUID instead: see random_id.

A shop of two weeks or more has two outages. Five days before the end, nine of ten payments are declined for an hour.
Three days before the end, nothing is shipped for four hours.
"""

import argparse
import gzip
import hashlib
import json
import sys
import time
from collections import Counter
from functools import lru_cache
from pathlib import Path
from typing import Iterator

sys.dont_write_bytecode = True
from journal_lines import group_line, reading, stamp, text_of, topics_line  # noqa: E402

DAY_SECONDS = 86400
PARTITIONS = 3
COMMIT_SECONDS = 30
MAIL_STOPS_SECONDS = 7200
DEAD_LETTERS = "packing-dlt"
SERVICES = {"payment": "orders", "mail": "orders", "warehouse": "payments", "shipping": "packing", "tracking": "shipments"}
# A record is the seconds since its order began, a topic and a status.
USUAL = [(0, "orders", "created"), (600, "payments", "paid"), (7200, "packing", "packed"),
         (14400, "shipments", "shipped"), (30000, "deliveries", "delivered")]
REFUSED = [*USUAL[:3], (7205, DEAD_LETTERS, "packed")]
# By the last three digits of an order's number: the cause of its refusal, and its records.
FATES = {1: ("the address of # has no postcode", REFUSED),
         2: ("the carrier did not answer for #", REFUSED + [(at + 3600, *rest) for at, *rest in USUAL[2:]]),
         3: ("the address of # has no postcode", REFUSED + [(10800, "orders", "cancelled")]),
         4: ("# is too heavy", REFUSED)}
DECLINED = [USUAL[0], (600, "payments", "declined")]
INCIDENTS_NEED_DAYS = 14
# Each incident has a kind, a status, and the days that the shop must last. A stall needs 15 days of earlier history.
INCIDENTS = [("silence", "shipped", INCIDENTS_NEED_DAYS), ("stall", "packed", 19), ("failures", "declined", INCIDENTS_NEED_DAYS)]
FIELDS = "Name=customer.name, E-mail=customer.email, Country=country, Provider=provider"
GROUP_FIELDS = "A=a, B=b, C=c, D=d, Code=code"
SYLLABLES = ["mü", "lé", "ran", "ko", "ña", "vi", "ber", "sø", "ta", "din"]
COUNTRIES = ["DE", "FR", "ES", "PL", "NL"]


@lru_cache(maxsize=None)
def name_of(customer: int) -> str:
    """Made up: there are 100 first names and 10,000 surnames."""
    syllables = [SYLLABLES[int(digit)] for digit in f"{customer * 7919 % 1000003 % 1000000:06}"]
    return f"{''.join(syllables[:2])} {''.join(syllables[2:])}".title()


def random_id(day: int, number: int) -> str:
    """A hash in the form of a UUID. Ids that are sorted by time would hide what an index of ids costs."""
    h = hashlib.blake2s(b"%d-%d" % (day, number), digest_size=16).hexdigest()
    return f"{h[:8]}-{h[8:12]}-4{h[13:16]}-8{h[17:20]}-{h[20:]}"


@lru_cache(maxsize=1)
def stamp_of_second(at: int) -> str:
    return stamp(at * 1000)


class Shop:
    def __init__(self, orders: int, days: int, has_values: bool, has_groups: bool = False, has_random_ids: bool = False) -> None:
        self.orders, self.days, self.has_values, self.has_groups = orders, days, has_values, has_groups
        self.has_random_ids = has_random_ids
        self.end = int(time.time())
        self.began = self.end - days * DAY_SECONDS
        self.ends = {topic: [0] * PARTITIONS for topic in [topic for _, topic, _ in USUAL] + [DEAD_LETTERS]}
        self.commits = {}
        self.coming = []
        self.statuses, self.packed_at, self.open_refusals = {}, {}, {}

    def group_lines(self, at: int) -> Iterator[str]:
        for service, topic in SERVICES.items():
            is_running = service != "mail" or at < self.end - MAIL_STOPS_SECONDS
            if is_running:
                self.commits[service] = list(self.ends[topic])
            readings = [reading(topic, self.began * 1000, self.commits[service], self.ends[topic])]
            yield text_of(group_line(at * 1000, service, int(is_running), readings))

    def record_line(self, at: int, topic: str, status: str, day: int, number: int) -> str:
        """Formats the line itself, because there are millions, and journal_lines.record_line is too slow for that."""
        order = random_id(day, number) if self.has_random_ids else f"SO-{day}-{number}"
        partition = number % PARTITIONS
        offset = self.ends[topic][partition]
        self.ends[topic][partition] += 1
        mixed = (day * self.orders + number + 1) * 0x9E3779B97F4A7C15 % 2 ** 64
        customer, value = f"C{(mixed >> 32) % (self.orders * 5)}", mixed * int.from_bytes(status.encode(), "big") % (2 ** 64 - 59)
        more = ""
        if topic == DEAD_LETTERS:
            cause = self.open_refusals[order] = FATES[number % 1000][0]
            more = (f',"copy":{{"role":"dead_letter","source":"packing","topic":"packing","partition":{partition},'
                    f'"offset":{self.packed_at[order]},"group":"shipping","error":"{cause.replace("#", order)}"}}')
        else:
            self.statuses[order] = status
        if topic == "packing" and number % 1000 in FATES:
            self.packed_at[order] = offset
            self.open_refusals.pop(order, None)
        if self.has_values:
            provider = "Sunpay" if number % 1000 == 4 or (mixed >> 20) % 5 == 0 else "Northpay"
            more += (f',"order_full":{{"id":"{order}","status":"{status}","customer":{{"name":"{name_of(int(customer[1:]))}",'
                     f'"email":"{customer.lower()}@shop.example"}},"country":"{COUNTRIES[int(customer[1:]) % len(COUNTRIES)]}",'
                     f'"provider":"{provider}"}}')
        if self.has_groups:
            groups = "".join(f'"{name}":"value-{(mixed >> shift) % 1009 % 10}",' for name, shift in zip("abcd", (8, 20, 32, 44)))
            more += f',"order_full":{{{groups}"code":"{mixed:x}"}}'
        return (f'{{"timestamp":"{stamp_of_second(at)}","event_type":"trace.{"copy" if topic == DEAD_LETTERS else "record"}",'
                f'"kafka_topic":"{topic}","kafka_partition":{partition},"kafka_offset":{offset},"message_size":300,'
                f'"deserialized":true,"kafka_timestamp_ms":{at}000,"kafka_key":"{order}","value_hash":"{value:016x}",'
                f'"order_id":"{order}","order_status":"{status}","order_customer":"{customer}",'
                f'"order_total":{(500 + (mixed >> 40) % 29500) / 100},"order_currency":"EUR"{more},"end":"{partition}/{offset}"}}\n')

    def records_of(self, number: int, ordered: int) -> list[tuple[int, str, str]]:
        if number % 1000 in FATES:
            return FATES[number % 1000][1]
        if self.days < INCIDENTS_NEED_DAYS:
            return USUAL
        declines, stop = self.end - 5 * DAY_SECONDS, self.end - 3 * DAY_SECONDS
        if declines <= ordered < declines + 3600 and number % 10:
            return DECLINED
        percent = (number + ordered) * 2654435761 % 2 ** 32 * 100 >> 32
        if self.has_groups and percent < 4 and number % 10:
            return DECLINED
        shipped, resumed = ordered + USUAL[3][0], stop + 4 * 3600
        if stop <= shipped < resumed:
            return [*USUAL[:3], (resumed - ordered, "shipments", "shipped"), USUAL[4]]
        return [USUAL[0], (1800, "payments", "paid"), *USUAL[2:]] if self.has_groups and percent < 6 else USUAL

    def lines(self, day: int) -> Iterator[str]:
        start = self.began + day * DAY_SECONDS
        for number in range(self.orders):
            ordered = start + number * DAY_SECONDS // self.orders
            records = self.records_of(number, ordered)
            self.coming += [(ordered + after, topic, status, day, number) for after, topic, status in records]
        self.coming.sort(reverse=True)
        yield text_of(topics_line(start * 1000, [topic for _, topic, _ in USUAL],
                                  {DEAD_LETTERS: {"role": "dead_letter", "source": "packing"}}))
        for at in range(start, start + DAY_SECONDS + 1, COMMIT_SECONDS):
            while self.coming and self.coming[-1][0] < at:
                yield self.record_line(*self.coming.pop())
            yield from self.group_lines(at)

    def write(self, folder: Path) -> None:
        """truth.json comes last, so a folder that has it is complete."""
        folder.mkdir(parents=True, exist_ok=True)
        for day in range(self.days):
            age, text = self.days - 1 - day, "".join(self.lines(day)).encode()
            name = "trace.events" + (f".{age}" if age else "") + (".gz" if age > 1 else "")
            (folder / name).write_bytes(gzip.compress(text, 1) if age > 1 else text)
        topics = "".join(f"    {topic}: {{id_path: id, status_path: status}}\n" for _, topic, _ in USUAL)
        fields = f"monitor: {{fields: '{GROUP_FIELDS}'}}\n" if self.has_groups else ""
        (folder / "trace.yaml").write_text(
            f"{fields}trace:\n  topics:\n{topics}  dead_letter_topics:\n    {DEAD_LETTERS}: {{source: packing}}\n")
        (folder / "truth.json").write_text(json.dumps({
            "end_ms": self.end * 1000, "orders_by_status": Counter(self.statuses.values()),
            "incidents": [[kind, status] for kind, status, days in INCIDENTS if self.days >= days],
            "open_by_cause": Counter(self.open_refusals.values()),
            "waiting_for_mail": sum(self.ends["orders"]) - sum(self.commits["mail"])}))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--orders-a-day", type=int, default=10000)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--values", action="store_true")
    parser.add_argument("--groups", action="store_true")
    parser.add_argument("--random-ids", action="store_true")
    parser.add_argument("folder", type=Path)
    options = parser.parse_args()
    Shop(options.orders_a_day, options.days, options.values, options.groups, options.random_ids).write(options.folder)


if __name__ == "__main__":
    main()
