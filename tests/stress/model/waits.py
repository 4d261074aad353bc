#!/usr/bin/env python3
"""Checks which orders are overdue in seeded shops, against an oracle that shares no code with the monitor.

    waits.py [--seeds N] [--first-seed N]

A shop has orders by card and by bank transfer, no work on weekends, and invoices that are paid after the delivery. Its
journal is rotated each day and kept for 30 days. At each look, the monitor must list the orders that the oracle lists.
Over all seeds, it must find 95% of the stuck orders, and may ever blame 1% of the healthy ones.
Exit status: 0 all answers were right, 1 one was wrong.
"""

import argparse
import json
import math
import random
import sys
import tempfile
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "support"))
from ask_monitor import Monitor  # noqa: E402
from history import NOW_MS  # noqa: E402
from journal_lines import append, record_line, stamp, topics_line, with_end  # noqa: E402

MINUTE, HOUR, DAY = 60_000, 3600_000, 86400_000
DAYS, KEPT_DAYS, LOOKS_A_DAY, ORDERS_A_DAY = 45, 30, 3, 30
BEGAN_MS = NOW_MS - DAYS * DAY
STEPS = ["created", "paid", "shipped", "delivered"]  # each has a topic of its name
HOLIDAY = "2026-05-29"
OWN_LIMITS = "created 10m, created 2wd for transfer, 1wd"
ROUNDING = 0.02  # the monitor keeps waits in a histogram


@dataclass
class Event:
    at_ms: int
    id: str
    status: str
    kind: str | None


def is_weekend(ms: int) -> bool:
    return (ms // DAY + 3) % 7 >= 5


def p95(waits: list[int]) -> int:
    return sorted(waits)[math.ceil(0.95 * len(waits)) - 1]


class Shop:
    def __init__(self, seed: int) -> None:
        self.rng = random.Random(seed)
        self.events: list[Event] = []
        self.stuck: dict[str, tuple[str, Event]] = {}  # the kind of each such order, and its last event
        self.waits: dict[tuple[str, str], list[int]] = defaultdict(list)  # as they really are, by kind and status
        for number in range(DAYS * ORDERS_A_DAY):
            self.sell(f"SO-{number}", BEGAN_MS + self.rng.randrange(DAYS * DAY))
        self.events.sort(key=lambda event: event.at_ms)

    def later(self, ms: int, usual_ms: int, needs_people: bool = True) -> int:
        ms += int(usual_ms * self.rng.lognormvariate(0, 0.4))
        while needs_people and is_weekend(ms):
            ms += 7 * HOUR
        return ms

    def sell(self, id: str, created: int) -> None:
        kind = "transfer" if self.rng.random() < 0.15 else "card"
        paid = self.later(created, DAY) if kind == "transfer" else self.later(created, MINUTE, needs_people=False)
        shipped = self.later(paid, 5 * HOUR)
        times = [created, paid, shipped, self.later(shipped, 20 * HOUR)]
        events = [Event(ms, id, status, kind if status == "created" else None) for ms, status in zip(times, STEPS, strict=True)]
        for status, since, until in zip(STEPS, times, times[1:], strict=False):
            self.waits[kind, status].append(until - since)
        if self.rng.random() < 0.05:
            events = events[:self.rng.randint(1, 3)]
            self.stuck[id] = kind, events[-1]
        elif kind == "transfer" and self.rng.random() < 0.3:
            events[1].at_ms = self.later(times[-1], 5 * DAY)
        self.events += events

    def long_stuck(self, now_ms: int) -> set[str]:
        return {id for id, (kind, last) in self.stuck.items() if now_ms - last.at_ms > 5 * p95(self.waits[kind, last.status])}


class Oracle:
    """The rules of docs/reference/statuses.md and wait_estimate.h, for the events still in the journal."""

    def __init__(self, events: list[Event], now_ms: int, is_cut: bool) -> None:
        self.now_ms, self.is_cut = now_ms, is_cut
        self.orders: dict[str, list[Event]] = defaultdict(list)
        self.first_ms: dict[str, int] = {}
        self.longest_age: Counter[str] = Counter()
        self.waits: dict[tuple[str | None, str], list[int]] = defaultdict(list)
        self.after_end: set[str] = set()
        for event in events:
            own = self.orders[event.id]
            self.first_ms.setdefault(event.status, event.at_ms)
            if own and event.at_ms - own[0].at_ms > DAY / 2:
                self.longest_age[event.status] = max(self.longest_age[event.status], (event.at_ms - own[0].at_ms) // DAY + 1)
            if own and own[-1].status == "delivered":
                self.after_end.add(event.status)
                continue
            for kind in {None, own[0].kind} if own else ():
                self.waits[kind, own[-1].status].append(event.at_ms - own[-1].at_ms)
            own.append(event)

    def lacks_beginning(self, own: list[Event]) -> bool:
        if own[-1].status not in self.after_end:
            return False
        soon_ms = max(2 * self.longest_age[own[-1].status], 1) * DAY
        return self.is_cut and own[0].status != "created" and own[-1].at_ms < self.first_ms["created"] + soon_ms

    def estimate(self, kind: str | None, status: str) -> float:
        """Returns 0 if there is none."""
        waits, history_ms = self.waits[kind, status], self.now_ms - self.first_ms[status]
        if len(waits) < 20:
            return 0
        wanted_ms = max(3 * p95(waits), 30_000)
        if history_ms >= 28 * DAY and 0.75 * history_ms > p95(waits):
            return min(wanted_ms, 0.75 * history_ms)
        return wanted_ms if history_ms >= wanted_ms else 0

    def share_of_estimate(self, own: list[Event]) -> float:
        """How much of its limit the order has used up. Without a limit, that is 0."""
        last, kinds = own[-1], {own[0].kind}
        if own[0].status != "created":
            kinds = {other[0].kind for other in self.orders.values() if other[-1].status == last.status}
        limit_ms = max(self.estimate(kind, last.status) for kind in kinds)
        return (self.now_ms - last.at_ms) / limit_ms if limit_ms else 0

    def share_of_own_limit(self, own: list[Event]) -> float:
        since_ms, is_created = own[-1].at_ms, own[-1].status == "created"
        if is_created and own[0].kind != "transfer":
            return (self.now_ms - since_ms) / (10 * MINUTE)
        midnights = range(since_ms // DAY * DAY, self.now_ms, DAY)
        working_ms = sum(min(day + DAY, self.now_ms) - max(day, since_ms) for day in midnights
                         if not is_weekend(day) and not stamp(day).startswith(HOLIDAY))
        return working_ms / (2 * DAY if is_created else DAY)

    def disagreements(self, listed: set[str], has_own_limits: bool) -> list[str]:
        share_of = self.share_of_own_limit if has_own_limits else self.share_of_estimate
        shares = {id: share_of(own) for id, own in self.orders.items()
                  if own[-1].status != "delivered" and not self.lacks_beginning(own)}
        rounding = 0 if has_own_limits else ROUNDING
        return [f"{id} is overdue, but should not be" for id in listed if shares.get(id, 0) <= 1 - rounding] + [
            f"{id} should be overdue" for id, share in shares.items() if share > 1 + rounding and id not in listed]


class Trial:
    def __init__(self, seed: int, folder: Path) -> None:
        self.shop, self.folder = Shop(seed), folder
        self.offsets: Counter[str] = Counter()
        self.faults: list[str] = []
        self.ever_listed: set[str] = set()
        self.stuck: set[str] = set()
        self.missed: set[str] = set()
        (folder / "trace.yaml").write_text(json.dumps({
            "trace": {"topics": {status: {"id_path": "id"} for status in STEPS}},
            "order": {"kind_field": "Payment", "holidays": HOLIDAY}, "monitor": {"fields": "Payment=payment"}}))

    def line_of(self, event: Event) -> dict:
        self.offsets[event.status] += 1
        return with_end(record_line(event.at_ms, "trace.record", event.status, 0, self.offsets[event.status] - 1, 100,
                                    value_hash=f"{self.offsets.total():016x}", order_id=event.id, order_status=event.status,
                                    order_full={"payment": event.kind}))

    def append(self, lines: list[dict]) -> None:
        append(self.folder / "tracker.events", *lines)

    def rotate(self, now_ms: int) -> None:
        names = ["tracker.events", *(f"tracker.events.{age}" for age in range(1, KEPT_DAYS + 1))]
        for newer, older in reversed(list(zip(names, names[1:], strict=False))):
            if (self.folder / newer).exists():
                (self.folder / newer).replace(self.folder / older)
        self.append([topics_line(now_ms, STEPS)])

    def look(self, oracle: Oracle, store: str, has_own_limits: bool = False) -> set[str]:
        options = ["-c", "trace.yaml", "--events", "tracker.events"] + ["-s", f"order.overdue_after={OWN_LIMITS}"] * has_own_limits
        done = Monitor(ROOT / "bin" / "monitor", self.folder, options, store, oracle.now_ms).run("--overdue", "--json")
        listed = {json.loads(line)["id"] for line in done.stdout.splitlines()}
        faults = [done.stderr] if done.returncode else oracle.disagreements(listed, has_own_limits)
        self.faults += [f"{stamp(oracle.now_ms)} with {options[4:]}: {fault}" for fault in faults]
        return listed

    def run(self) -> None:
        for look in range(DAYS * LOOKS_A_DAY):
            day, from_ms = look // LOOKS_A_DAY, BEGAN_MS + look * DAY // LOOKS_A_DAY
            now_ms, kept_ms = from_ms + DAY // LOOKS_A_DAY, BEGAN_MS + (day - KEPT_DAYS) * DAY
            if look % LOOKS_A_DAY == 0:
                self.rotate(from_ms)
            self.append([self.line_of(event) for event in self.shop.events if from_ms <= event.at_ms < now_ms])
            if day < KEPT_DAYS:
                continue
            oracle = Oracle([event for event in self.shop.events if kept_ms <= event.at_ms < now_ms], now_ms, day > KEPT_DAYS)
            listed = self.look(oracle, "store")
            self.ever_listed |= listed
            stuck = {id for id in self.shop.long_stuck(now_ms) & oracle.orders.keys() if oracle.orders[id][0].status == "created"}
            self.stuck |= stuck
            self.missed |= stuck - listed
        self.look(oracle, "new-store")
        self.look(oracle, "store", has_own_limits=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, default=2)
    parser.add_argument("--first-seed", type=int, default=0)
    options = parser.parse_args()
    stuck = missed = healthy = blamed = 0
    for seed in range(options.first_seed, options.first_seed + options.seeds):
        with tempfile.TemporaryDirectory(prefix="model-waits.") as folder:
            trial = Trial(seed, Path(folder))
            trial.run()
        if trial.faults:
            print(f"seed {seed}:", *trial.faults[:40], sep="\n")
            return 1
        stuck, missed = stuck + len(trial.stuck), missed + len(trial.missed)
        healthy += DAYS * ORDERS_A_DAY - len(trial.shop.stuck)
        blamed += len(trial.ever_listed - trial.shop.stuck.keys())
    print(f"{missed} of {stuck} stuck orders were missed at some look, and {blamed} of {healthy} healthy ones were blamed")
    return 0 if stuck > 0 and missed <= 0.05 * stuck and blamed <= 0.01 * healthy else 1


if __name__ == "__main__":
    sys.exit(main())
