"""Writes a history into journal files, step by step, as trackers and logrotate do."""

import gzip
import json
import random
from pathlib import Path
from typing import Iterator

from history import CONFIRMED, COPY_TOPICS, FIRST_GROUP, NOW_MS, TOPICS, TRACKER_GROUP, History
from journal_lines import append, log_line, stamp, text_of


def with_jumps(lines: list[dict], regrouped_ms: int) -> Iterator[dict]:
    """Adds offsets_elsewhere, without which the other tracker's offsets can look like a missing file."""
    expected: dict[tuple[bool, int], int] = {}
    for line in lines:
        is_first_group = line["timestamp"] < stamp(regrouped_ms)  # a tracker does not count the jump to a new group
        key = (is_first_group, line["kafka_partition"])
        offset = line["kafka_offset"]
        elsewhere = offset - expected.get(key, offset)
        expected[key] = offset + 1
        yield {"timestamp": line["timestamp"], "offsets_elsewhere": elsewhere, **line} if elsewhere > 0 else line


class Journal:
    def __init__(self, folder: Path, lines: list[dict], dismissals: list[dict], regrouped_ms: int) -> None:
        self.path = folder / "tracker.events"
        self.lines, self.dismissals = list(lines), list(dismissals)
        self.rest = b""  # of a line that is half written
        self.headings = {}  # the lines that a trace repeats at the top of each file
        folder.mkdir()
        self.path.touch()
        self.regrouped_ms = None  # until it has happened
        if folder.name.startswith("tracker"):
            self.lines = list(with_jumps(lines, regrouped_ms))
            self.regrouped_ms = regrouped_ms
            self.start(NOW_MS - 86400_000, FIRST_GROUP)

    def start(self, ms: int, group: str) -> None:
        append(self.path.with_suffix(".log"), log_line(ms, "tracker.started", message="started", service="order-tracker",
                                                       metadata={"topic": "shop", "group": group}))
        Path(f"{self.path}.state").write_text(text_of({
            "version": 1, "cluster_id": "", "group": group, "device": "0", "inode": "0", "length": 0,
            "tail_hash": "0", "saved_ms": NOW_MS, "clean": True, "partitions": []}))

    def append(self, count: int, held_back: int = 0) -> None:
        """The group changes right after a rotation, where the jump of the offsets looks like a missing file."""
        if self.regrouped_ms and self.lines:
            earlier = sum(line["timestamp"] < stamp(self.regrouped_ms) for line in self.lines)
            if earlier < count or count >= len(self.lines):
                self.write(earlier)
                self.rotate()
                self.start(self.regrouped_ms, TRACKER_GROUP)
                self.regrouped_ms, count = None, max(0, count - earlier)
        self.write(count, held_back)

    def write(self, count: int, held_back: int = 0) -> None:
        lines, self.lines = self.lines[:count], self.lines[count:]
        self.headings |= {line.get("group", {}).get("name"): line for line in lines if "kafka_topic" not in line}
        text = self.rest + text_of(*lines).encode()
        cut = max(0, len(text) - held_back)
        with open(self.path, "ab") as file:
            file.write(text[:cut])
        self.rest = text[cut:]
        until = self.lines[0]["timestamp"] if self.lines else stamp(NOW_MS)
        if due := [line for line in self.dismissals if line["timestamp"] <= until]:
            del self.dismissals[:len(due)]
            append(f"{self.path}.dismissed", *due)

    def rotated(self) -> list[Path]:
        """The oldest comes first."""
        return sorted(self.path.parent.glob("tracker.events.[0-9]*"), key=lambda path: -int(path.name.split(".")[2]))

    def rotate(self) -> None:
        self.write(0)
        for path in self.rotated():
            words = path.name.split(".")
            words[2] = str(int(words[2]) + 1)
            path.rename(path.with_name(".".join(words)))
        self.path.rename(f"{self.path}.1")
        self.path.touch()
        if self.lines:
            self.lines[:0] = [{**line, "timestamp": self.lines[0]["timestamp"]} for line in self.headings.values()]

    def compress(self) -> None:
        for path in self.rotated():
            if path.suffix != ".gz":
                Path(f"{path}.gz").write_bytes(gzip.compress(path.read_bytes(), 1))
                path.unlink()
                return

    def delete_oldest(self) -> None:
        for path in self.rotated()[:1]:
            path.unlink()


class Files:
    def __init__(self, history: History, folder: Path, seed: int) -> None:
        self.folder, self.rng = folder, random.Random(seed)
        self.journals = [Journal(folder / name, history.lines[name], history.dismissals[name], history.regrouped_ms)
                         for name in sorted(history.lines)]
        self.options = [word for journal in self.journals for word in ("--events", str(journal.path.relative_to(folder)))]
        if "trace" in history.lines:
            self.options += ["-c", "trace.yaml"]
            self.write_settings(TOPICS, CONFIRMED)

    def write_settings(self, topics: dict, confirmed: dict) -> None:
        copies = {f"{role}_topics": {name: {key: topic[key] for key in topic if key != "role"}
                                     for name, topic in COPY_TOPICS.items() if topic["role"] == role}
                  for role in ("retry", "dead_letter")}
        (self.folder / "trace.yaml").write_text(json.dumps({"trace": {"topics": topics, "confirmed_statuses": confirmed, **copies}}))

    def steps(self) -> Iterator[str]:
        """Changes the files, and says what it did. After the last step they have the whole history."""
        share = sum(len(journal.lines) for journal in self.journals) // 6 + 2
        while unfinished := [journal for journal in self.journals if journal.lines]:
            journal = self.rng.choice(unfinished)
            journal.append(self.rng.randrange(1, share), self.rng.choice([0, 0, 30]))
            done = ["append"]
            for change, chance in (journal.rotate, 0.4), (journal.compress, 0.3):
                if self.rng.random() < chance:
                    if self.rng.random() < 0.5:
                        yield f"{journal.path.parent.name}: {', '.join(done)}"
                        done = []
                    change()
                    done.append(change.__name__)
            yield f"{journal.path.parent.name}: {', '.join(done)}"
        for journal in self.journals:
            journal.append(0)
        yield "the last lines are complete"

    def write_all(self) -> None:
        for _ in self.steps():
            pass
