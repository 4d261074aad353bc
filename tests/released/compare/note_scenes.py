"""A tracker with the notes of docs/reference/alarms.md, with holes in its history, and as the watcher of another group."""

from pathlib import Path
from typing import Any

from alarm_scene import QUIET, scene
from shop import HOUR
from stage import NOW
from writers import Tracker, busy_tracker

LISTS = ["orders", "refused", "overdue", "incidents", "order SO-3", "sql 'SELECT count(*) FROM orders'"]


@scene("-s kafka.topic=shop -s order.overdue_after='payed 1h'", chat=QUIET)
def misspelled_topic_and_status() -> None:
    tracker = busy_tracker(until=HOUR, topic="shpo")
    tracker.metrics(behind=tracker.ends["shop"])


@scene(chat=QUIET)
def simulated() -> None:
    tracker = Tracker(processor="simulate")
    tracker.orders(600, 1, processor=None)
    tracker.lags(0, 0)


@scene(chat=QUIET, more=LISTS)
def doubtful_orders_and_damaged_files() -> None:
    tracker = Tracker()
    tracker.log(2 * HOUR, "group.simulated", "WARN", orders=120, format="json", remedy="reset the offsets")
    tracker.orders(HOUR, HOUR - 10, error="unknown product LAMP-9")
    tracker.orders(600, 590, assumed="409 Conflict")
    tracker.file.write("this is no JSON\n")
    tracker.orders(580, 1)
    tracker.lags(0, 0)
    Path("tracker.events.dismissed").write_text("neither is this\n", encoding="ascii")


def write_rotated_files() -> None:
    """Each of three hours has a file, with a few open refusals and orders."""
    tracker = Tracker()
    for age in 2, 1, 0:
        tracker.orders((age + 1) * HOUR - 10, (age + 1) * HOUR - 20, error="unknown product LAMP-9")
        tracker.orders((age + 1) * HOUR - 30, (age + 1) * HOUR - 40, status="paid")
        tracker.orders((age + 1) * HOUR - 60, age * HOUR + 1, every=29)
        if age > 0:
            tracker.rotate(f"tracker.events.{age}")
    tracker.lags(0, 0)


@scene(chat=QUIET, more=[*LISTS, "--index"])
def file_missing_in_the_middle() -> None:
    write_rotated_files()
    Path("tracker.events.1").unlink()


@scene("-s order.overdue_after=100m -s monitor.refused_warn_after=100m", more=[*LISTS, "--index"])
def hole_hides_alarms() -> None:
    write_rotated_files()
    Path("tracker.events.1").unlink()
    Path("tracker.events.1.gz").write_bytes(b"\x1f\x8b\x08 and then no gzip")


@scene(chat=QUIET, more=["$ rm tracker.events.2", "--json", "report", *LISTS, "$ rm tracker.events.1", "--check", "--index"])
def file_deleted() -> None:
    write_rotated_files()


@scene("-s monitor.index_max_mb=1 -s order.overdue_after=1h", more=[*LISTS, "--index"], without=["health", "alarms"],
       variables={"MONITOR_INDEX_FOLDER": "-"})
def store_too_small() -> None:
    """The store fails while the monitor runs, so /overview and the screen's badge keep what they had before."""
    tracker = Tracker()
    tracker.orders(3 * HOUR, 1, every=1)
    tracker.lags(0, 0)


@scene(running=[])
def journal_of_another_program() -> None:
    Path("tracker.events").write_text('{"hello":"world"}\n' * 3, encoding="ascii")


@scene(running=[])
def journal_unreadable() -> None:
    Tracker().lags(0, 0)
    Path("tracker.events").unlink()
    Path("tracker.events").symlink_to("tracker.events")


# ---- a watcher

def write_watcher(until: int, lag: int, folder: str = ".", partition: int = 0, **watched: Any) -> None:
    watcher = Tracker(folder, processor="watch", group="warehouse")
    watcher.partition = partition
    watcher.orders(until + 1800, until, watched_group="warehouse", processor={"kind": "watch", "taken": True})
    watcher.log(HOUR, "group.members", others="consumer-1 on host-w")
    watcher.lags(lag, lag, watched={"state": "keeps_up", **watched})


@scene(chat=QUIET, more=LISTS)
def watcher_healthy() -> None:
    write_watcher(70, 3)


@scene()
def watched_group_silent() -> None:
    write_watcher(200, 40, state="silent", since_ms=(NOW - 200) * 1000, why="the group has not committed for 3 min")


@scene()
def watched_group_stuck() -> None:
    write_watcher(600, 120, state="stuck", since_ms=(NOW - 600) * 1000, why="the group has no members",
                  lines_missing="the group has no commit in partition 1", refusals_unknown="shop-dlq cannot be read")


@scene("--events '*/tracker.events'", running=["north/tracker.events", "south/tracker.events"])
def one_of_two_watchers_stuck() -> None:
    write_watcher(1, 0, "north")
    write_watcher(600, 120, "south", partition=1, state="stuck", since_ms=(NOW - 600) * 1000, why="the group has no members")


@scene()
def watcher_sees_late_dead_letters() -> None:
    write_watcher(1, 0, late_dead_letters=4, late_first_ms=(NOW - 300) * 1000, late_last_ms=(NOW - 60) * 1000)
