"""Cuts the power while an instance is busy, and compares its journal with what was sent.

The tracker may delete old files of its journal, so the lines are collected after each cut. A round has fewer lines than
tracker.keep_mb: 1 keeps."""

import json
import random
from collections import Counter

from cluster import wait_for
from guest import PATIENCE
from machine import Machine
from outside import Event

ORDERS = 200  # of each half of a round; each has two events


class PowerCuts:
    def __init__(self, machine: Machine, name: str) -> None:
        self.machine, self.name = machine, name
        self.sent: list[Event] = []
        self.rejected: set[Event] = set()
        self.lines: Counter[str] = Counter()

    def next_orders(self) -> list[str]:
        return [f"{self.name}-{len(self.sent) // 2 + n}" for n in range(ORDERS)]

    def send(self, orders: list[str]) -> None:
        """The endpoint rejects one order in 50."""
        events = [(order, status) for order in orders for status in ("created", "paid")]
        rejected = orders[25::50]
        self.machine.endpoint.answers.update(dict.fromkeys(rejected, 422))
        self.rejected.update(event for event in events if event[0] in rejected)
        self.sent += events
        self.machine.kafka.send(self.name, events)

    def cut_while_busy(self) -> None:
        """Some orders are retrying at that moment."""
        endpoint = self.machine.endpoint
        orders = self.next_orders()
        failing = orders[::50]
        goal = len(endpoint.accepted) + random.randrange(ORDERS // 2, ORDERS * 3 // 2)
        endpoint.answers.update(dict.fromkeys(failing, 500))
        self.send(orders)
        wait_for(PATIENCE, "the moment of the cut", lambda: len(endpoint.accepted) >= goal, step=0.005)
        self.machine.guest.cut_power()
        for order in failing:
            del endpoint.answers[order]

    def play_round(self, with_logrotate: bool = False) -> None:
        """The first half is committed before the cut, so Kafka does not deliver it again."""
        guest = self.machine.guest
        guest.run(f"systemctl start order-tracker@{self.name}")
        self.send(self.next_orders())
        self.machine.await_commits(self.name, len(self.sent))
        if with_logrotate:
            guest.run("logrotate --force /etc/logrotate.d/order-tracker")
        self.cut_while_busy()
        guest.boot()
        self.machine.await_commits(self.name, len(self.sent))
        guest.run(f"systemctl stop order-tracker@{self.name}")
        self.lines |= Counter(self.read_journal())

    def find_files(self, path: str) -> list[str]:
        """The file and its rotated ones."""
        return self.machine.guest.run(f"shopt -s nullglob; ls {path} {path}[.-][0-9]* | grep -v torn-").split()

    def read(self, path: str) -> list[str]:
        return self.machine.guest.run("zcat -f " + " ".join(self.find_files(path))).splitlines()

    def journal_files(self) -> list[str]:
        return self.find_files(f"/var/lib/order-tracker/{self.name}/tracker.events")

    def read_journal(self) -> list[str]:
        return self.read(f"/var/lib/order-tracker/{self.name}/tracker.events")

    def read_log(self) -> list[str]:
        return self.read(f"/var/log/order-tracker/{self.name}.log")

    def count_faults(self) -> dict[str, int]:
        """Has only the kinds of fault that have occurred."""
        lines = map(json.loads, self.lines.elements())
        outcomes = Counter((line["order_id"], line["order_status"]) for line in lines if "outcome" in line)
        turns = {event: turn for turn, event in enumerate(dict.fromkeys(self.machine.endpoint.accepted))}
        valid = set(self.sent) - self.rejected
        faults = {
            "without an outcome": set(self.sent) - set(outcomes),
            "with several outcomes": {event for event, count in outcomes.items() if count > 1},
            "never handled": valid - set(turns),
            "without a dead letter": self.rejected - set(self.machine.kafka.read(f"{self.name}-dlq")),
            "out of sequence": {event for event in valid & set(turns) if turns[event] < turns.get((event[0], "created"), 0)},
        }
        return {kind: len(events) for kind, events in faults.items() if events}
