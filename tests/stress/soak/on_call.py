"""The person on call, who appends lines to a tracker's file of actions as the monitor does."""

import json
import time
from collections.abc import Iterable
from datetime import datetime, timezone
from typing import Any

Line = dict[str, Any]
Place = tuple[int, int]


def deferred_lines(texts: Iterable[str]) -> dict[Place, Line]:
    """Returns the last line of each record that is still deferred at the end of these lines of a journal."""
    found = {}
    for text in texts:
        try:
            line = json.loads(text)
        except ValueError:  # it is torn, or its block is lost
            break
        if line.get("cause") == "deferred":
            found[line["kafka_partition"], line["kafka_offset"]] = line
        elif "outcome" in line:
            found.pop((line["kafka_partition"], line["kafka_offset"]), None)
    return found


def rfc3339(ms: int) -> str:
    return f"{datetime.fromtimestamp(ms // 1000, timezone.utc):%Y-%m-%dT%H:%M:%S}.{ms % 1000:03}Z"


def about(deferred: Line) -> Line:
    return {
        "id": deferred.get("order_id"),
        "status": deferred.get("order_status"),
        "cause": "it keeps failing" if "error" in deferred else None,
        "record": "{kafka_topic}/{kafka_partition} @{kafka_offset}".format(**deferred),
        "record_ms": deferred["kafka_timestamp_ms"],
    }


class OnCall:
    def __init__(self, journal: str, group: str) -> None:
        self.path = f"{journal}.actions"
        self.group = group

    def append(self, event_type: str, members: list[Line]) -> None:
        """The oracle goes by the timestamps, so each action gets a millisecond of its own."""
        time.sleep(0.002)
        common = {"timestamp": rfc3339(time.time_ns() // 1000000), "event_type": event_type, "by": "anna", "group": self.group}
        with open(self.path, "a", encoding="utf-8") as f:
            f.write("".join(json.dumps(common | own, separators=(",", ":")) + "\n" for own in members))

    def give_up(self, deferred: list[Line]) -> None:
        self.append("retry.given_up", [about(line) for line in deferred])

    def retry(self, deferred: list[Line]) -> None:
        self.append("retry.now", [about(line) for line in deferred])

    def retry_all(self) -> None:
        self.append("retry.now", [{}])

    def pause(self, seconds: float) -> None:
        self.append("tracker.paused", [{"until": rfc3339(int(1000 * (time.time() + seconds)))}])

    def resume(self) -> None:
        self.append("tracker.resumed", [{}])
