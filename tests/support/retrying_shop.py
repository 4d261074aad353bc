"""The files of a running tracker with retrying orders, and its answer to an action. It needs no Kafka."""

import json
import time
from pathlib import Path

from journal_lines import append, deferred, log_line, record_line, stamp, with_end

GROUP = "shop-group"


def now_ms() -> int:
    return round(time.time() * 1000)


class RetryingShop:
    """Appends to tracker.events and tracker.log in the current folder."""

    def __init__(self, first_offset: int = 0) -> None:
        self.offset = first_offset
        self.lines: dict[str, dict] = {}
        self.obeyed = 0
        self.paused: dict | None = None
        append("tracker.log", log_line(now_ms(), "tracker.started",
                                       metadata={"topic": "shop", "group": GROUP, "processor": "http"}))

    def defer(self, order_id: str, status: str, error: str = "") -> None:
        """Without an error, the event only waits."""
        line = record_line(now_ms(), "message.received", "shop", 0, self.offset, 200, kafka_key=order_id, attempts=1,
                           latency_ms=3, order_id=order_id, order_status=status, **({"error": error} if error else {}))
        self.lines[f"shop/0 @{self.offset}"] = line
        self.offset += 1
        append("tracker.events", with_end(deferred(line, now_ms() + 3600000)))

    def obey(self) -> list[dict]:
        """Does what the new lines in the file of actions say, and returns these lines. A retry succeeds."""
        actions = [json.loads(line) for line in Path("tracker.events.actions").read_text().splitlines()][self.obeyed:]
        self.obeyed += len(actions)
        for action in actions:
            if "record" in action:
                self.finish(action)
            elif "group" in action:
                self.paused = {"since": action["timestamp"], "until": action["until"]} if "until" in action else None
        metrics = {"lag": 0} | ({"paused": self.paused} if self.paused else {})
        read = {"file_bytes": Path("tracker.events.actions").stat().st_size}
        append("tracker.log", log_line(now_ms(), "actions.read", metadata=read),
               log_line(now_ms(), "tracker.metrics", metadata=metrics))
        return actions

    def finish(self, action: dict) -> None:
        line = self.lines.pop(action["record"]) | {"timestamp": stamp(now_ms()), "late": True, "outcome": "processed"}
        line.pop("error", None)
        if action["event_type"] == "retry.given_up":
            line |= {"outcome": "dead_lettered", "reason": "PROCESS", "error": "given up by hand"}
        append("tracker.events", with_end(line))
