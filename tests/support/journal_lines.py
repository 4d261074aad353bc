"""What the lines of a journal and of a log look like, for all tests and benchmarks that make up a shop.

A line is a dict, which a test may change before `text_of` turns it into text. Times are milliseconds since 1970.
docs/journal.schema.json and docs/log.schema.json describe the members."""

import json
import time
from collections.abc import Iterable
from datetime import datetime
from pathlib import Path

ENCODER = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False)


def stamp(ms: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(ms // 1000)) + f".{ms % 1000:03}Z"


def ms_of(text: str) -> int:
    return round(datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp() * 1000)


def text_of(*lines: dict) -> str:
    return "".join(ENCODER.encode(line) + "\n" for line in lines)


def append(path: str | Path, *lines: dict) -> None:
    with open(path, "a", encoding="utf-8") as file:
        file.write(text_of(*lines))


def plain_line(ms: int, event_type: str, **members: object) -> dict:
    """Any line of a journal, or of its files of dismissals and actions."""
    return {"timestamp": stamp(ms), "event_type": event_type, **members}


def record_line(ms: int, event_type: str, topic: str, partition: int, offset: int, size: int, **members: object) -> dict:
    """The line about a record that Kafka got at the same time. `members` add to it, or replace what it has. It is complete
    after `with_end`."""
    return plain_line(ms, event_type, kafka_topic=topic, kafka_partition=partition, kafka_offset=offset, message_size=size,
                      deserialized=True, kafka_timestamp_ms=ms) | members


def with_end(line: dict) -> dict:
    """The last member of a record's line repeats its partition and offset."""
    return line | {"end": f"{line['kafka_partition']}/{line['kafka_offset']}"}


def deferred(line: dict, until_ms: int) -> dict:
    """The deferred line that stands in the place of a record's line."""
    kept = {name: value for name, value in line.items() if name not in ("outcome", "dlq", "processor")}
    return kept | {"event_type": "journal.skip", "cause": "deferred", "from": line["kafka_offset"],
                   "to": line["kafka_offset"] + 1, "since": line["timestamp"], "until": stamp(until_ms)}


def topics_line(ms: int, order_topics: Iterable[str], others: dict[str, dict] | None = None) -> dict:
    """The topics that a trace reads. `others` has the role and the facts of each further topic."""
    topics = {name: {"role": "orders"} for name in order_topics} | (others or {})
    return plain_line(ms, "trace.topics", topics=[{"name": name, **facts} for name, facts in topics.items()])


def reading(topic: str, first_seen_ms: int, commits: list, end: list[int], first: list[int] | None = None) -> dict:
    """How far a group has read a topic, for `group_line`. Each list has an offset for each partition."""
    return {"name": topic, "first_seen_ms": first_seen_ms, "commits": commits, "first": first or [0] * len(end), "end": end}


def group_line(ms: int, name: str, members: int, readings: list[dict], **facts: object) -> dict:
    return plain_line(ms, "trace.group", group={"name": name, "members": members, "topics": readings, **facts})


def log_line(ms: int, event: str, level: str = "INFO", **members: object) -> dict:
    """Its message is the name of the event, unless `members` has one."""
    return {"timestamp": stamp(ms), "level": level, "event": event, "message": event} | members
