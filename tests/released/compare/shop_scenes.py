"""Shops with thousands of orders, from the generators of the other tests. They get all kinds of questions."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import month_shop
import questions
import shop
from alarm_scene import verdict_visits
from by_command import by_command
from by_keys import by_keys
from by_route import by_route
from files import Files
from filters import add_names
from history import History
from incident_scenes import write_troubled_shop
from mess import make_a_mess
from stage import NOW, Scene, Visit
from with_kafka import with_kafka
from writers import Tracker


@dataclass
class Examples:
    """What the questions about one order ask for."""

    open: str  # the id of an open order
    refused: str  # the id of an order with an open refusal
    searches: Sequence[str]  # further ids, and what people may type instead
    incident: str = "20200101-0000-000000"  # the id of an incident; by default one that does not exist


def store_visits(examples: Examples) -> list[Visit]:
    """Their answers come from the store alone."""
    searches = [examples.open, examples.refused, *examples.searches]
    return [Visit("lists", by_command, questions.lists(examples.incident)),
            Visit("stories", by_command, questions.stories(searches)),
            Visit("routes", by_route, questions.routes(searches, examples.incident)),
            Visit("actions", by_command, questions.actions(examples.open, examples.refused))]


def all_visits(examples: Examples, size: str, chat: Sequence[str] = questions.CHAT) -> list[Visit]:
    return [Visit("screen", by_keys, questions.tour(size, examples.open)), *store_visits(examples),
            Visit("reports", by_command, questions.REPORTS), Visit("figures", by_route, questions.FIGURE_ROUTES),
            *verdict_visits(chat)]


def operator_visits(examples: Examples) -> list[Visit]:
    """They have a Kafka of their own, in case a wrong version sends something."""
    return [Visit("dialogs", with_kafka(by_keys), questions.dialogs(examples.refused)),
            Visit("operator", with_kafka(by_route), questions.acting_routes(examples.refused))]


def numbered(prefix: str, *numbers: int) -> list[str]:
    return [f"{prefix}{number}" for number in numbers]


# ---- the shop of the page's tests, with nine days

SHOP = Examples("SO-12158", "SO-12541",
                [*numbered("SO-", *range(10000, 12700, 300)), "SO-1260", "SO-126000", "so 12600", "12600",
                 "C-0017", "c17@shop.example", "Desk lamp"])
RUNS = ["tracker.events"]

DEMONSTRATIONS = [
    Scene("shop_tracker", partial(shop.write, "tracker", 9, 300),
          all_visits(SHOP, "120x36", chat=["silence", "test slack"]) + operator_visits(SHOP), running=RUNS,
          variables=shop.SETTINGS | {"TZ": "Europe/Berlin"}),
    Scene("shop_trace", partial(shop.write, "trace", 9, 300), all_visits(SHOP, "80x24"), running=RUNS,
          variables=shop.SETTINGS | {"ORDER_OVERDUE_AFTER": "paid 3h, shipped 1wd", "MONITOR_CONTACT": "the team in room 4"}),
]


# ---- shops with incidents

def write_two_weeks() -> None:
    month_shop.Shop(orders=300, days=15, has_values=True).write(Path())
    shop.write_log(NOW, "trace.log", processor="trace")


TROUBLED = Examples("SO-3044", "SO-2593", ["SO-1", "Sunpay"], "20260530-1200-3189eb")
TWO_WEEKS = Examples("SO-14-290", "SO-14-1",
                     [*numbered("SO-13-", 2, 3, 4), "SO-10-5", "müller", "kober", "Sunpay", "C17", "c17@shop"],
                     "20260529-1200-636030")

INCIDENTS = [
    Scene("incidents_as_alarms", partial(write_troubled_shop, "tracker"), all_visits(TROUBLED, "200x60"), running=RUNS,
          variables={"MONITOR_FIELDS": "Provider=provider", "MONITOR_INCIDENTS": "warn"}),
    Scene("incidents_over", write_two_weeks,
          [*all_visits(TWO_WEEKS, "120x36"), Visit("endings", by_command, questions.endings("SO-10-5", "SO-3-1", "SO-3-50"))],
          options=["-c", "trace.yaml"], running=["trace.events"],
          variables={"MONITOR_FIELDS": month_shop.FIELDS, "ORDER_KIND_FIELD": "Country"}),
]


# ---- the random histories of the model, whose seed also chooses the kinds of journals

def write_history(history: History) -> None:
    """Each journal gets a compressed, a rotated and a current file."""
    add_names(history)
    for journal in Files(history, Path(), seed=1).journals:
        for _ in range(2):
            journal.append(len(journal.lines) // 3)
            journal.rotate()
        journal.compress()
        journal.append(len(journal.lines))


def write_random_trace() -> None:
    write_history(History(4, 1500))


def write_random_trackers() -> None:
    """The monitor reads several journals in turns of 20 ms, and some figures depend on the order of the lines. So each
    tracker gets a partition of its own, each record has one line, and no line looks simulated. And the scene is
    asked right after its last line, because after a quiet minute the success rate is that of the last lines read."""
    history = History(5, 1500)
    lines = {(line["kafka_partition"], line["kafka_offset"]): line | {"processor": {"kind": "command"}}
             for journal in history.lines.values() for line in journal}
    for partition, name in enumerate(["tracker-a", "tracker-b"]):
        history.lines[name] = [lines[place] for place in sorted(lines) if place[0] == partition]
    write_history(history)
    # An outage is CRIT at once. A verdict that needs the store would come too late for the screen's badge.
    Tracker("tracker-b").log(70, "kafka.unavailable", "WARN", "connection refused")


def write_random_watcher() -> None:
    history = History(6, 5000)
    history.lines = {"watcher": history.lines["watcher"]}
    write_history(history)


def write_mess() -> None:
    """Here the figures do depend on the order of reading, so this scene gets only the questions to the store."""
    history = History(6, 1500)
    make_a_mess(history)
    write_history(history)


ALL_JOURNALS = ["--events", "*/tracker.events"]
COUNTRY = {"MONITOR_FIELDS": "Country=country"}
TRACE = Examples("trace-1272", "trace-638", [*numbered("trace-", *range(40)), "N17", "payment-0-of-trace-5", "C-1"],
                 "20260601-1130-b5d5dc")
TRACKERS = Examples("tracker-1425", "tracker-1115", [*numbered("tracker-", *range(20)), "N17", "C-1"], "20260601-0806-72a11b")
WATCHER = Examples("watcher-1556", "watcher-2863", numbered("N", *range(20)), "20260601-0806-5a7543")
MESS = Examples("trace-434", "trace-1193", [*numbered("N", *range(40)), "0"], "20260601-1133-03e9f3")

HISTORIES = [
    Scene("random_trace", write_random_trace,
          [*all_visits(TRACE, "160x50"), *operator_visits(TRACE),
           Visit("endings", by_command, questions.endings("trace-1", "trace-3"))],
          options=["--events", "trace/tracker.events", "-c", "trace.yaml"], variables=COUNTRY),
    Scene("random_trackers", write_random_trackers, all_visits(TRACKERS, "100x30"), options=ALL_JOURNALS,
          variables=COUNTRY | {"ORDER_OVERDUE_AFTER": "30m"}, now=NOW - 60),
    Scene("random_watcher", write_random_watcher, all_visits(WATCHER, "60x18"), options=ALL_JOURNALS, variables=COUNTRY),
    Scene("mess_of_trace_trackers_and_watcher", write_mess, store_visits(MESS), options=[*ALL_JOURNALS, "-c", "trace.yaml"],
          variables=COUNTRY),
]

SHOP_SCENES = DEMONSTRATIONS + INCIDENTS + HISTORIES
