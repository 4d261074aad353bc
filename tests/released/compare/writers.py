"""Writes the last minutes of a tracker or a trace into the current folder. Times are seconds before NOW."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any, TextIO

from journal_lines import append, group_line, log_line, ms_of, reading, stamp, topics_line
from shop import HOUR, Journal, in_ms
from stage import NOW

METRICS_SECONDS = 10
USUAL_METRICS = {"topic_partitions": 1, "fsync_ms_max": 2, "processor_ms": {"p50": 9, "p95": 20, "p99": 31}, "handler_ms": 8.5,
                 "processor_in_flight": 0, "processor_waiting": 0, "processor_workers": 2, "processor_workers_busy": 0}


class Run(Journal):
    """A journal and its log. The program has started three hours ago."""

    file: TextIO

    def __init__(self, folder: str, **started: Any) -> None:
        Path(folder).mkdir(exist_ok=True)
        super().__init__(f"{folder}/tracker.events")
        self.log_file = Path(folder, "tracker.log")
        self.changes: dict[str, Any] = {}
        self.count = 0
        self.log(3 * HOUR, "tracker.started", **started)

    def add(self, line: dict) -> None:
        """A line is written when the latency of its order is over."""
        written_ms = ms_of(line["timestamp"]) + self.changes.get("latency_ms", 0)
        super().add(line | self.changes | {"timestamp": stamp(written_ms)})

    def log(self, ago: float, event: str, level: str = "INFO", error: str = "", **metadata: object) -> None:
        append(self.log_file, log_line(in_ms(NOW - ago), event, level, message=event.replace(".", ": "),
                                       **({"error": error} if error else {}), metadata=metadata))

    def log_later(self) -> None:
        """The following lines go into later.log, from where a question can append them to the log."""
        self.log_file = self.log_file.with_name("later.log")

    def rotate(self, name: str) -> None:
        self.file.close()
        Path(self.file.name).rename(name)
        self.file = Journal(self.file.name).file

    def new_order(self) -> dict:
        self.count += 1
        return {"id": f"SO-{self.count}", "customer": f"C-{self.count % 7}", "total": 10 + self.count % 90, "currency": "EUR"}


class Tracker(Run):
    def __init__(self, folder: str = ".", **started: object) -> None:
        super().__init__(folder, **{"topic": "shop", "group": "accounting", "processor": "http"} | started)
        self.partition = 0

    def orders(self, first: int, last: int, every: int = 5, error: str = "", status: str = "delivered",
               **changes: object) -> None:
        """`changes` replace members of the lines, and {} in `error` stands for the number of the order."""
        self.changes = {"kafka_partition": self.partition, **changes}
        for ago in range(first, last - 1, -every):
            order = self.new_order() | {"status": status}
            self.event(NOW - ago, order, error.format(self.count))
        self.changes = {}

    def metrics(self, ago: int = 2, lag: int = 0, behind: int = 0, **changes: object) -> None:
        """At that time, the tracker was `behind` records before the present end of its journal."""
        offset = self.ends["shop"] - behind
        partition = {"partition": self.partition, "offset": offset, "high_watermark": offset + lag, "lag": lag}
        self.log(ago, "tracker.metrics", "INFO", "", lag=lag, partitions=[partition], **USUAL_METRICS | changes)

    def lags(self, *lags: int, pace: int = 0, **changes: Any) -> None:
        """One line of metrics for each lag, until now. Between two lines, the tracker handles `pace` records."""
        for place, lag in enumerate(lags):
            remaining = len(lags) - 1 - place
            self.metrics(2 + remaining * METRICS_SECONDS, lag, remaining * pace, **changes)


def busy_tracker(until: int = 1, folder: str = ".", **started: object) -> Tracker:
    """It has processed an order every five seconds for the last half hour, until `until` seconds ago."""
    tracker = Tracker(folder, **started)
    tracker.orders(until + 1800, until)
    return tracker


class Trace(Run):
    """Orders are created on the topic `orders`, and delivered on `deliveries`."""

    def __init__(self, **facts_of_topics: dict) -> None:
        super().__init__(".", processor="trace", topics=3)
        topics: dict[str, dict] = {"orders": {"role": "orders"}, "deliveries": {"role": "orders"},
                                   "dead-letters": {"role": "dead_letter", "source": "orders"}}
        for name, facts in facts_of_topics.items():
            topics[name.replace("_", "-")] |= facts
        self.add(topics_line(in_ms(NOW - 3 * HOUR), [], topics))

    def orders(self, first: int, last: int, every: int = 20, steps: tuple[str, ...] = ("created", "delivered"),
               refused_by: str = "", error: str = "", **changes: object) -> None:
        """The steps of an order are a second apart. All but the first one are on `deliveries`."""
        self.changes = changes
        for ago in range(first, last - 1, -every):
            order = self.new_order()
            self.traced(NOW - ago, "orders", order | {"status": steps[0]}, refused_by, error.format(self.count))
            for place, status in enumerate(() if error else steps[1:], 1):
                self.traced(NOW - ago + place, "deliveries", order | {"status": status})
        self.changes = {}

    def commit(self, ago: int, name: str, lag: int = 0, members: int = 2, topic: dict | None = None,
               others: Sequence[dict] = (), **facts: object) -> None:
        """`topic` and `facts` replace members of the topic `orders` and of the group. `others` are its further topics."""
        end = self.ends["orders"]
        of_orders = reading("orders", in_ms(NOW - 3 * HOUR), [end - lag], [end]) | (topic or {})
        self.add(group_line(in_ms(NOW - ago), name, members, [of_orders, *others], **facts))

    def flow(self, first: int, last: int, *services: str) -> None:
        """An order comes every twenty seconds, and these services commit it."""
        for ago in range(first, last - 1, -20):
            self.orders(ago, ago)
            for name in services:
                self.commit(ago - 3, name)

    def metrics(self, lag: int = 0, groups_age_ms: int = 500) -> None:
        for ago in 2 + METRICS_SECONDS, 2:
            self.log(ago, "tracker.metrics", lag=lag, caught_up=True, groups_age_ms=groups_age_ms)


def busy_trace(until: int = 10, **facts_of_topics: dict) -> Trace:
    """Billing and shipping have kept up for the last half hour, until `until` seconds ago."""
    trace = Trace(**facts_of_topics)
    trace.flow(until + 1800, until, "billing", "shipping")
    return trace
