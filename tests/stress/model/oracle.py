"""Works out from journal files what the monitor must answer, by the rules of the manual.

It shares no code with the monitor, reads everything at once, and is written to be checked by eye."""

import gzip
import json
import re
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path

from history import CONFIRMED, TOPICS, place, place_of
from journal_lines import stamp

ATTEMPTS = ("declined",)
FAILURES = ("cancelled", "refunded", "rejected", *ATTEMPTS)
# On the topic `pickups`, no setting lists an ending. So a word for success counts only if the owner has confirmed it.
SUCCESSES = ("arrived", "delivered", *(word for word in ("closed", "finished") if word in CONFIRMED["pickups"]))
FINAL = SUCCESSES + FAILURES


@dataclass(eq=False)
class Record:
    line: dict
    group: str | None = None  # of the tracker that wrote the line
    first: "Record | None" = None  # the original of a record that was sent again; otherwise the record itself
    copies: list[dict] = field(default_factory=list)
    # In a trace, by service: the state that follows from the commit alone, and the state with the copies.
    commits: dict[str, str] = field(default_factory=dict)
    states: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        line = self.line
        self.place, self.topic, self.time = place_of(line), line["kafka_topic"], line["kafka_timestamp_ms"]
        self.id, self.status, self.part = line.get("order_id"), line.get("order_status"), line.get("order_part")
        self.is_traced = "outcome" not in line
        self.has_failed = "reason" in line
        self.outcome = "refused" if self.has_failed else "assumed" if "assumed" in line else line.get("outcome")


@dataclass
class Refusal:
    record: Record  # the one that has failed last
    service: str | None
    refused: str
    error: str
    dead_letter: str | None
    states: set[str]  # if it was closed in several ways, each of them is right
    is_outdated: bool
    summary: str | None

    def __post_init__(self) -> None:
        self.is_open = self.states <= {"refused", "sent again"}
        self.cause = re.sub(r"\S*\d\S*", "#", self.error)


@dataclass
class Order:
    records: list[Record]
    refusals: list[Refusal]

    def __post_init__(self) -> None:
        events = sorted(self.records, key=lambda record: record.first.time)
        self.status, self.since = status_of(events)
        self.is_open = self.status not in FINAL
        self.ending = "open" if self.is_open else "failed" if self.status in FAILURES else "done"
        dismissed = {refusal.record.first for refusal in self.refusals if refusal.states == {"dismissed"}}
        if all(record.has_failed and record.first in dismissed for record in events):
            self.status, self.since, self.is_open, self.ending = "never processed", None, False, "closed"
        self.is_refused = any(refusal.is_open for refusal in self.refusals)
        self.customer, self.total, self.currency = (detail_of(events, f"order_{name}") for name in ("customer", "total", "currency"))


def is_later(topic: str, other: str) -> bool:
    return list(TOPICS).index(topic) > list(TOPICS).index(other)


def is_overtaken(record: Record, earlier: list[Record]) -> bool:
    """A failed attempt says nothing about an order that has a step on a later topic, or is finished."""
    if record.status not in ATTEMPTS:
        return False
    return any(is_later(other.topic, record.topic) or (other.status in FINAL and other.status not in ATTEMPTS)
               for other in earlier)


def is_duplicate(record: Record, earlier: list[Record]) -> bool:
    """Without an id or a time of its event, a record has no hash, and is a new event."""
    event = record.line.get("event_hash")
    return bool(event) and any((other.topic, other.line.get("event_hash")) == (record.topic, event) for other in earlier)


def status_of(events: list[Record]) -> tuple[str, str | None]:
    """The manual does not say since when an order with several parcels has its status, so that is None."""
    steps = [record for record in events if not record.has_failed and record.topic != "mails"] or events[:1]
    steps = [record for at, record in enumerate(steps) if not is_overtaken(record, steps[:at])]
    steps = [record for at, record in enumerate(steps) if not is_duplicate(record, steps[:at])]
    status = since = None
    for record in steps:
        if status in ATTEMPTS and record.status not in FINAL and is_later("payments", record.topic):
            continue  # an earlier topic does not open the order again
        if record.status != status:
            status, since = record.status, stamp(record.first.time)
    parcels = {record.part: record.status for record in steps if record.topic == "shipments"}
    if steps[-1].topic == "shipments" and len(parcels) > 1:
        return "shipped" if "shipped" in parcels.values() else "arrived", None
    return status, since


def detail_of(events: list[Record], name: str) -> object:
    """Only the first topic that gives a detail changes it."""
    givers = [record for record in events if name in record.line]
    return next((record.line[name] for record in reversed(givers) if record.topic == givers[0].topic), None)


def read(path: Path) -> list[dict]:
    data = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
    return [json.loads(line) for line in data.split(b"\n")[:-1]]


class Oracle:
    def __init__(self, folder: Path, since: str = "") -> None:
        """`since` is the time of --since."""
        self.groups, self.roles, self.dismissals = {}, {}, []
        records, copies = {}, defaultdict(list)
        for journal in sorted(folder.glob("*/tracker.events")):
            log, dismissed = journal.with_suffix(".log"), Path(f"{journal}.dismissed")
            group = read(log)[-1]["metadata"]["group"] if log.exists() else None
            self.dismissals += read(dismissed) if dismissed.exists() else []
            rotated = sorted(journal.parent.glob("*.events.[0-9]*"), key=lambda path: -int(path.name.split(".")[2]))
            for line in (line for path in [*rotated, journal] for line in read(path)):
                if line["event_type"] == "trace.topics":
                    self.roles = {topic["name"]: topic["role"] for topic in line["topics"]}
                elif line["event_type"] == "trace.group":
                    self.groups[line["group"]["name"]] = line["group"]
                elif line["timestamp"] < since:
                    continue
                elif line["event_type"] == "trace.copy":
                    copies[line["order_id"]].append(line)
                else:
                    records[place_of(line)] = Record(line, line.get("watched_group", group))
        self.dismissals.sort(key=lambda line: line["timestamp"])
        self.records = sorted(records.values(), key=lambda record: record.time)
        by_order = defaultdict(list)
        ties = {record.part: record.id for record in self.records if record.part and record.id}
        for record in self.records:
            record.id = record.id or ties.get(record.part)
            by_order[record.id].append(record)
        self.refusals, self.orders = [], {}
        for id, own in by_order.items():
            refusals = self.traced_refusals(own, copies[id]) if own[0].is_traced else self.tracked_refusals(own)
            refusals = [refusal for refusal in refusals if refusal.refused >= since]
            self.refusals += refusals
            if id:
                self.orders[id] = Order(own, refusals)

    def closed_states(self, failed: Record, refused: str, dead_letter: str | None, successes: list[Record]) -> set[str]:
        states = set()
        for record in (record for record in successes if record.time > failed.time):
            if record.first is failed.first:
                states.add("processed")
            elif record.first.time > failed.first.time and failed.status and (
                    record.topic, record.part, record.status) == (failed.topic, failed.part, failed.status):
                is_copy = "event_hash" in record.line and record.line["event_hash"] == failed.line.get("event_hash")
                states |= {"corrected"} if is_copy else set()
        decisions = [line["event_type"] for line in self.dismissals if line["refused"] == refused and (
            line["dead_letter"] == dead_letter if dead_letter else line["record"] == failed.place)]
        return states | ({"dismissed"} if decisions[-1:] == ["refusal.dismissed"] else set())

    def is_outdated(self, failed: Record, records: list[Record], successes: list[Record]) -> bool:
        if not failed.id:
            return False  # records without an id are no order
        later = [record for record in records if record.first.time > failed.first.time
                 and not (record.topic == failed.topic and record.part and failed.part and record.part != failed.part)]
        is_finished = status_of(sorted(records, key=lambda record: record.first.time))[0] in FINAL
        return any(record in successes or (is_finished and record.is_traced and record.status in FINAL) for record in later)

    # ---- trackers and watchers

    def tracked_refusals(self, records: list[Record]) -> list[Refusal]:
        by_place = {record.place: record for record in records}
        for record in records:
            line = record.line
            record.first = by_place[place(record.topic, line["first_partition"], line["first_offset"])] \
                if "first_offset" in line else record
        successes = [record for record in records if record.outcome == "processed"]
        refusals = []
        for record in {record.first: record for record in records if record.has_failed}.values():
            line = record.line
            letter = place(**line["dlq"]) if "dlq" in line else None
            states = self.closed_states(record, line["timestamp"], letter, successes)
            refusals.append(Refusal(record, record.group, line["timestamp"], line["error"], letter, states or {"refused"},
                                    self.is_outdated(record, records, successes), line.get("error_summary")))
        return refusals

    # ---- a trace

    def readers(self, topic: str) -> dict[str, dict]:
        return {name: entry for name, group in self.groups.items() for entry in group["topics"] if entry["name"] == topic}

    def state_by_commit(self, service: str, line: dict) -> str:
        entry, partition = self.readers(line["kafka_topic"])[service], line["kafka_partition"]
        if line["kafka_offset"] < (entry["commits"][partition] or 0):
            return "taken"
        # Kafka deletes a record for all readers, so the line about any of them shows it.
        first = max(other["first"][partition] for other in self.readers(line["kafka_topic"]).values())
        return "missed" if line["kafka_offset"] < first else "waiting"

    def owners(self, copy: dict, original: Record) -> tuple[str, ...]:
        """There are several if the trace cannot tell."""
        if named := copy["copy"].get("group") or copy["copy"].get("service"):
            return (named,)
        return tuple([name for name, state in original.commits.items() if state == "taken"] or original.commits)

    def state_by_copy(self, copy: dict, record: Record, records: list[Record]) -> str:
        if copy["copy"]["role"] == "retry":
            is_taken = any(self.state_by_commit(name, copy) == "taken" for name in self.readers(copy["kafka_topic"]))
            return "taken" if is_taken else "retrying"
        return "resent" if any(r.first is record.first and r.time > record.time for r in records) else "refused"

    def traced_refusals(self, records: list[Record], copies: list[dict]) -> list[Refusal]:
        for record in records:
            is_copied = any(original_of(copy, records).line["value_hash"] == record.line["value_hash"] for copy in copies)
            record.first = next(r for r in records if r.line["value_hash"] == record.line["value_hash"]) if is_copied else record
        for copy in sorted(copies, key=lambda line: line["kafka_timestamp_ms"]):
            original_of(copy, records).copies.append(copy)
        letters = {}
        for record in records:
            record.commits = {name: self.state_by_commit(name, record.line) for name in self.readers(record.topic)}
            record.states = dict(record.commits)
            for copy in record.copies:
                owners = self.owners(copy, record)
                if len(owners) == 1:
                    record.states[owners[0]] = self.state_by_copy(copy, record, records)
                else:
                    record.states |= {name: "unknown" for name in owners if record.commits[name] == "taken"}
                if copy["copy"]["role"] == "dead_letter":
                    # A dead letter stands for the earlier ones of the same event, unless they are another service's.
                    letters = {(first, others): earlier for (first, others), earlier in letters.items()
                               if first is not record.first or not set(owners) & set(others)}
                    letters[record.first, owners] = record, copy
        refusals = []
        for (_, owners), (record, copy) in letters.items():
            refused = stamp(copy["kafka_timestamp_ms"])
            successes = [r for r in records if all(r.states.get(name) == "taken" for name in owners)]
            states = self.closed_states(record, refused, place_of(copy), successes) or {
                "sent again" if self.state_by_copy(copy, record, records) == "resent" else "refused"}
            refusals.append(Refusal(record, owners[0] if len(owners) == 1 else None, refused, copy["copy"]["error"],
                                    place_of(copy), states, self.is_outdated(record, records, successes), copy.get("error_summary")))
        return refusals

    def services(self) -> dict[str, dict]:
        services = {}
        for name, group in self.groups.items():
            waiting = [record for record in self.records if record.states.get(name) == "waiting"]
            services[name] = {
                "topics": [entry["name"] for entry in group["topics"] if self.roles[entry["name"]] == "orders"],
                "members": group["members"], "waiting": len(waiting),
                "missed": sum(record.states.get(name) == "missed" for record in self.records),
                "retrying": sum(record.states.get(name) == "retrying" for record in self.records),
                "waiting_orders": len({record.id for record in waiting}),
                "refused": sum(r.service == name and r.is_open for r in self.refusals)}
        return services


def original_of(copy: dict, records: list[Record]) -> Record:
    says = copy["copy"]
    if "offset" in says:
        return next(record for record in records if record.place == place(says["topic"], says["partition"], says["offset"]))
    return [record for record in records if record.time < copy["kafka_timestamp_ms"]
            and (record.topic, record.line["value_hash"]) == (says["source"], copy["value_hash"])][-1]
