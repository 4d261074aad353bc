"""A made-up shop in a real Kafka, with a trace. Two services read its orders, and each has a dead letter topic."""

import json
import subprocess
import time
import urllib.request
import uuid
from dataclasses import dataclass, field
from pathlib import Path

from ask_monitor import WAIT_SECONDS, Monitor, Page

ROOT = Path(__file__).resolve().parents[2]
OPERATOR_KEY = "the-key-of-the-operators"


@dataclass
class Refusal:
    order: str
    service: str
    error: str
    at_ms: int
    offset: int  # of its record
    position: str  # of its dead letter


@dataclass
class Topic:
    name: str
    end: int = 0
    unsent: list[dict] = field(default_factory=list)

    def add(self, record: dict) -> int:
        self.unsent.append(record)
        self.end += 1
        return self.end - 1


class Shop:
    """Write all events and refusals before anything else writes to the topics, since the shop counts the offsets."""

    def __init__(self, broker: str, folder: Path, services: tuple[str, ...] = ("billing", "shipping")) -> None:
        self.broker, self.folder, self.name = broker, folder, f"shop-{uuid.uuid4().hex[:8]}"
        self.orders = Topic(self.name)
        self.letters = {f"{self.name}-{service}": Topic(f"{self.name}-{service}-dlt") for service in services}
        self.records: list[dict] = []
        self.monitor = Monitor(ROOT / "bin" / "monitor", folder, ["-c", "trace.yaml"], folder / "store", 0)
        self.environment = self.monitor.environment
        self.environment |= {"KAFKA_BROKER": broker, "PATH": f"{ROOT}/bin:{ROOT}/build:/usr/bin:/bin", "TMPDIR": str(folder),
                             "MONITOR_OPERATOR_KEY": OPERATOR_KEY, "PRODUCER_FLUSH_TIMEOUT_MS": "60000", "SUDO_USER": "anna"}
        for topic in self.letters.values():
            self.run("producer", "--init", KAFKA_TOPIC=self.name, DLQ_TOPIC=topic.name, KAFKA_PARTITIONS="1")
        (folder / "trace.yaml").write_text(json.dumps({"kafka": {"consumer_group": self.name}, "trace": {
            "topics": {self.name: {"id_path": "id", "status_path": "status", "total_path": "total"}},
            "dead_letter_topics": {topic.name: {"source": self.name} for topic in self.letters.values()},
            "ignore_topics": ["*"]}}))

    def run(self, *command: str | Path, status: int = 0, text: str = "", **variables: str) -> subprocess.CompletedProcess:
        done = subprocess.run(command, cwd=self.folder, env=self.environment | variables, input=text, text=True,
                              capture_output=True, timeout=WAIT_SECONDS, check=False)
        if done.returncode != status:
            raise AssertionError(f"{command} ended with {done.returncode}: {done.stdout}{done.stderr}")
        return done

    def admin(self, *words: str) -> str:
        return self.run(ROOT / "tests" / "support" / "kafka_admin.py", self.broker, *words).stdout

    def event(self, order: str, status: str, at_ms: int, **more: object) -> int:
        self.records.append({"partition": 0, "ts": at_ms, "key": f"key of {order}", "headers": ["n", str(len(self.records))],
                             "payload": json.dumps({"id": order, "status": status, **more})})
        return self.orders.add(self.records[-1])

    def refuse(self, offset: int, service: str, error: str, at_ms: int) -> Refusal:
        record, topic = self.records[offset], self.letters[service]
        says = {"topic": self.name, "partition": 0, "offset": offset, "group": service, "message": error}
        headers = record["headers"] + [text for name, value in says.items() for text in (f"__dlq.errors.{name}", str(value))]
        position = f"{topic.name}/0 @{topic.add(record | {'ts': at_ms, 'headers': headers})}"
        return Refusal(json.loads(record["payload"])["id"], service, error, at_ms, offset, position)

    def send(self) -> None:
        for topic in self.orders, *self.letters.values():
            if topic.unsent:
                self.run("kafka-fill", topic.name, text="".join(json.dumps(record) + "\n" for record in topic.unsent))
            topic.unsent = []

    def trace(self) -> None:
        """The services take all records that the shop knows of, and the trace sees that."""
        self.send()
        for service in self.letters:
            self.admin("commit", service, self.name, "0", str(self.orders.end))
        self.run("tracker", "-c", "trace.yaml", "--drain", "-q")

    def arrived(self) -> list[dict]:
        """Returns the records that others have written since the last call."""
        lines = self.run("kcat", "-b", self.broker, "-m", "60", "-t", self.name, "-p", "0", "-C", "-e", "-q", "-J",
                         "-X", "fetch.wait.max.ms=10", "-o", str(self.orders.end)).stdout.splitlines()
        self.orders.end += len(lines)
        return [json.loads(line) for line in lines]


def post(page: Page, route: str, **body: object) -> dict:
    request = urllib.request.Request(f"http://127.0.0.1:{page.port}/acting/{route}", json.dumps(body).encode(),
                                     {"X-Operator-Key": OPERATOR_KEY})
    with page.opener.open(request, timeout=WAIT_SECONDS) as answer:
        return json.load(answer)


def hours_ago(hours: int) -> int:
    return (int(time.time()) - hours * 3600) * 1000
