"""Gives a way of asking a Kafka of its own: the embedded broker, with the records that the scene has in TOPIC.jsonl."""

import contextlib
import json
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from ask_monitor import Monitor, NoAnswer, reserved_port
from masks import OF_BROKER, masked
from stage import PATIENCE_SECONDS, ROOT, Way, ending


def topic_of(records: Path) -> str:
    """Returns TOPIC:PARTITIONS."""
    partitions = [json.loads(line)["partition"] for line in records.read_text().splitlines()]
    return f"{records.stem}:{max(partitions, default=0) + 1}"


@contextlib.contextmanager
def broker_with(topics: list[str]) -> Iterator[str]:
    """Yields its address."""
    with reserved_port() as port:
        command = [str(ROOT / "build" / "embedded-broker"), str(port), *topics]
        with ending(subprocess.Popen(command, stdout=subprocess.PIPE)) as broker:
            if not broker.stdout or not broker.stdout.readline():  # It prints a line when it listens.
                raise NoAnswer("the embedded broker has not started")
            yield f"127.0.0.1:{port}"


def with_kafka(way: Way, masks: dict[str, str] = OF_BROKER) -> Way:
    def ask(monitor: Monitor, questions: Sequence[str]) -> Iterator[str]:
        files = sorted(monitor.folder.glob("*.jsonl"))
        with broker_with([topic_of(records) for records in files] or ["unused"]) as address:
            monitor.environment["KAFKA_BROKER"] = address
            for records in files:
                subprocess.run([ROOT / "build" / "kafka-fill", records.stem], input=records.read_bytes(),
                               env=monitor.environment, timeout=PATIENCE_SECONDS, check=True)
            for answer in way(monitor, questions):
                yield masked(answer, masks)

    return ask
