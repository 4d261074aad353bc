"""What has happened on a drawn day, as plain facts. All times are those of time.time()."""

import dataclasses
import datetime
import math
import re
import shlex
import time
from typing import NamedTuple

SKIPPED = "viewed"  # the status that order.skip_statuses leaves out
ENDINGS = {"refunded", "cancelled"}  # a refund leaves their refusals to a person
TIMEOUT_SECONDS = 5  # of a request
NOTICE_SECONDS = 180  # which a running tracker may need to notice unserved orders
MAX_IN_FLIGHT = 8  # on a day with a rush


def many():
    return dataclasses.field(default_factory=list)


class Request(NamedTuple):
    at: float
    status: int | None  # None: the tracker gets no response in time


@dataclasses.dataclass
class Period:
    what: str
    begin: float = dataclasses.field(default_factory=time.time)
    end: float = math.inf
    text: str = ""

    def close(self):
        self.end = min(self.end, time.time())

    def has(self, moment):
        return self.begin <= moment <= self.end

    def covers(self, other):
        return self.has(other.begin) and self.has(other.end)


@dataclasses.dataclass
class Decision(Period):
    """While it lasts, a person has dismissed an event or refunded its order."""

    may_be_late: bool = False  # the command has said that the event may already be on its way


class Alarm(NamedTuple):
    """These members of a reason in `monitor --json`."""

    rule: str
    level: str
    text: str = ""
    remedy: str | None = None
    count: int | None = None
    waits: bool = False
    is_repeat: bool = False


@dataclasses.dataclass
class Verdict(Period):
    """An answer of `monitor --json`. `what` is its level, and `text` is only for the timeline."""

    alarms: list = many()
    open_refusals: int = 0
    is_handler_down: bool = False

    @classmethod
    def of(cls, report, begin):
        reasons = report["reasons"]
        level = report["health"].upper()
        text = " ".join([level, *(f"{r['rule']} {r['text']}" for r in reasons if r["level"] == report["health"])])
        alarms = [Alarm(*(r[name] for name in Alarm._fields)) for r in reasons if r["level"] in ("warn", "crit")]
        return cls(level, begin, time.time(), text, alarms, report["refusals"]["open"], report["processor"]["unavailable_ms"] is not None)


@dataclasses.dataclass
class Listing(Period):
    """An answer of `monitor failures`."""

    rows: list = many()


@dataclasses.dataclass(eq=False)
class Refund:
    order: str
    begin: float = dataclasses.field(default_factory=time.time)
    closed: float = math.inf  # the time that the monitor has recorded
    confirmed: float = math.inf
    is_taken_back: bool = False
    text: str = ""  # what its commands have printed for the person
    results: list = many()  # the beginning of each command, and its JSON
    too_late: set = dataclasses.field(default_factory=set)  # the statuses with `despite_give_up` at the end of the day

    @property
    def may_be_booked(self):
        return any(result["may_be_booked"] for _, result in self.results)

    @property
    def is_closed(self):
        return self.closed < math.inf

    @property
    def is_confirmed(self):
        return self.confirmed < math.inf


@dataclasses.dataclass(eq=False)
class Event:
    order: str
    status: str
    flaw: int = 0  # the response that it gets until the evening
    is_slow: bool = False  # the backend needs seconds to store it
    is_corrected: bool = False  # the shop has written it again
    is_in_second_topic: bool = False
    is_backdated: bool = False  # it follows a refund, but has an earlier timestamp
    timestamp_ms: int = 0
    partition: int = 0
    refund: Refund | None = None  # the one that has come after it, even if no tracker has confirmed that
    produced: float = dataclasses.field(default_factory=time.time)
    written: float = math.inf  # when Kafka has acknowledged it
    stored: float = math.inf  # when the endpoint has first stored it
    requests: list = many()
    settled: list = many()  # of Decision
    places: list = many()  # of its records in the topic, as "orders/0 @17"
    copies: list = many()  # when redrives have sent it
    letters: list = many()  # the time and the names of the headers of each dead letter

    def __str__(self):
        return f"{self.status} of {self.order}"

    @property
    def is_stored(self):
        return self.stored < math.inf

    @property
    def is_refunded(self):
        return self.refund is not None and not self.refund.is_taken_back


@dataclasses.dataclass
class Post:
    """A machine of the first topic's group, with a monitor that reads its files."""

    verdicts: list = many()
    starts: list = many()


@dataclasses.dataclass
class Diary:
    is_alone: bool = True  # one tracker for each topic, and no topic of actions
    is_idempotent: bool = True  # otherwise the trackers have `no_answer: reject`
    has_loss: bool = False  # journal files are deleted, or a machine loses its volume
    has_forgotten: bool = False  # in the end, the journal at the desk lacks the day's first line
    has_second_reader: bool = False  # of the first topic
    orders: dict = dataclasses.field(default_factory=dict)  # the events of each order, in their sequence
    troubles: list = many()
    outages: list = many()  # `text` says what is down: see ALARM_OF_OUTAGE in judge.py
    stops: list = many()  # periods in which partitions are not served; `text` is a name that the alarm must contain
    posts: dict = dataclasses.field(default_factory=dict)  # by the machine's name
    healthy: list = many()
    pauses: list = many()  # those that the command has confirmed
    refunded: list = many()  # orders, even if the command has confirmed nothing
    dismissed: list = many()  # likewise the places of records, until they are reopened
    breaks: list = many()  # periods in which a tracker may have lost what it had not committed
    commands: list = many()  # `text` is the output
    verdicts: list = many()
    listings: list = many()
    rush_end: float = math.inf  # when Kafka came back, after it had failed in a rush
    # These are from the end of the day.
    refusals: list = many()  # rows of the monitor
    statuses: list = many()
    last_verdict: Verdict | None = None

    def events(self):
        return [event for events in list(self.orders.values()) for event in events]

    def refunds(self):
        return list(dict.fromkeys(event.refund for event in self.events() if event.refund))

    def later(self, event):
        """Two topics have no common sequence."""
        events = self.orders[event.order]
        return [each for each in events[events.index(event) + 1:] if each.is_in_second_topic == event.is_in_second_topic]

    def concerns(self, command, order):
        if not order or "--pause" in command.what or "--resume" in command.what:
            return True
        events = self.orders[order]
        names = [order, *(place for event in events for place in event.places)]
        return any(word in names for word in shlex.split(command.what)) or any(command.has(at) for e in events for at in e.copies)

    def timeline(self, order):
        """Returns lines about the troubles and that order. Without an order, they have the verdicts instead."""
        notes = [(t.begin, f"begins: {t.what}") for t in self.troubles] + [(t.end, f"ends: {t.what}") for t in self.troubles]
        notes += [(c.begin, "$ " + re.sub(r" --events \S+", "", c.what)) for c in self.commands if self.concerns(c, order)]
        for event in self.orders.get(order, []):
            notes += [(event.written, f"{event}: in Kafka, at {', '.join(event.places)}"), (event.stored, f"{event}: stored")]
            notes += [(r.at, f"{event}: response {r.status}") for r in changes(event.requests, lambda r: r if r.status == 200 else r.status)]
            notes += [(at, f"{event}: sent again") for at in event.copies]
            notes += [(at, f"{event}: dead letter") for at, _ in event.letters]
        if not order:
            notes += [(v.begin, v.text) for v in changes(self.verdicts, lambda v: v.text.split()[:2])]
        return [f"{clock(at)} {text[:150]}" for at, text in sorted(notes) if at < math.inf]


def changes(items, key):
    return [item for i, item in enumerate(items) if i == 0 or key(item) != key(items[i - 1])]


def moment_of(text):
    return datetime.datetime.fromisoformat(text).timestamp()


def clock(at):
    return time.strftime("%T", time.gmtime(at)) + f".{int(at % 1 * 100):02}"
