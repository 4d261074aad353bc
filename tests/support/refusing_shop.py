"""Made-up shops in a real Kafka, whose orders are refused: by services that a trace follows, or by our tracker's handler."""

import contextlib
import json
import subprocess
import time
import urllib.request
import uuid
from dataclasses import dataclass, field
from pathlib import Path
from typing import Iterator

import kafka_admin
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
    """Its records have the form that `kcat -J` prints."""

    name: str
    ends: list[int]  # of each partition, as far as the shop has written or read it
    unsent: list[dict] = field(default_factory=list)

    def add(self, record: dict) -> dict:
        """Returns the record with its offset."""
        self.unsent.append(record | {"offset": self.ends[record["partition"]]})
        self.ends[record["partition"]] += 1
        return self.unsent[-1]


class Shop:
    """Services read its orders, and each has a dead letter topic. The shop counts the offsets, so call arrived before you
    write to a partition to which others have written."""

    settings_file = "trace.yaml"

    def __init__(self, broker: str, folder: Path, services: tuple[str, ...] = ("billing", "shipping"),
                 partitions: int = 1) -> None:
        self.broker, self.folder, self.name = broker, folder, f"shop-{uuid.uuid4().hex[:8]}"
        self.records: list[dict] = []
        self.monitor = Monitor(ROOT / "bin" / "monitor", folder, ["-c", self.settings_file], folder / "store", 0)
        self.environment = self.monitor.environment
        self.environment |= {"KAFKA_BROKER": broker, "PATH": f"{ROOT}/bin:{ROOT}/build:/usr/bin:/bin", "TMPDIR": str(folder),
                             "MONITOR_OPERATOR_KEY": OPERATOR_KEY, "PRODUCER_FLUSH_TIMEOUT_MS": "60000", "SUDO_USER": "anna"}
        self.orders = self.create(self.name, partitions)
        self.letters = {f"{self.name}-{service}": self.create(f"{self.name}-{service}-dlt", partitions) for service in services}
        self.settings = self.first_settings()
        self.save_settings()

    def first_settings(self) -> dict:
        return {"kafka": {"consumer_group": self.name}, "trace": {
            "topics": {self.name: {"id_path": "id", "status_path": "status", "total_path": "total"}},
            "dead_letter_topics": {topic.name: {"source": self.name} for topic in self.letters.values()},
            "ignore_topics": ["*"]}}

    def save_settings(self) -> None:
        (self.folder / self.settings_file).write_text(json.dumps(self.settings))

    def run(self, *command: str | Path, status: int = 0, text: str = "", **variables: str) -> subprocess.CompletedProcess:
        done = subprocess.run(command, cwd=self.folder, env=self.environment | variables, input=text, text=True,
                              capture_output=True, timeout=WAIT_SECONDS, check=False)
        if done.returncode != status:
            raise AssertionError(f"{command} ended with {done.returncode}: {done.stdout}{done.stderr}")
        return done

    @contextlib.contextmanager
    def running(self, *command: str, **variables: str) -> Iterator[subprocess.Popen]:
        """Kills the program at the end of the block."""
        with subprocess.Popen(command, cwd=self.folder, env=self.environment | variables, stdin=subprocess.DEVNULL,
                              stdout=subprocess.DEVNULL) as process:
            try:
                yield process
            finally:
                process.kill()

    def admin(self, *words: str) -> str:
        return self.run(ROOT / "tests" / "support" / "kafka_admin.py", self.broker, *words).stdout

    def create(self, name: str, partitions: int = 1) -> Topic:
        kafka_admin.create(self.broker, name, [kafka_admin.brokers(self.broker)[:1]] * partitions)
        topic, deadline = Topic(name, [0] * partitions), time.monotonic() + WAIT_SECONDS
        while time.monotonic() < deadline:
            with contextlib.suppress(kafka_admin.Refused):  # until each partition has its leader
                self.unread(topic)
                return topic
            time.sleep(0.02)
        raise AssertionError(f"Kafka has not created {name}")

    def event(self, order: str, status: str, at_ms: int, partition: int = 0, **more: object) -> int:
        """Returns its index in `records`. With one partition and before the first redrive, that is its offset."""
        self.records.append(self.orders.add({
            "partition": partition, "ts": at_ms, "key": f"key of {order}", "headers": ["n", str(len(self.records))],
            "payload": json.dumps({"id": order, "status": status, **more})}))
        return len(self.records) - 1

    def failure_headers(self, record: dict, service: str, error: str) -> list[str]:
        says = {"topic": self.name, "partition": record["partition"], "offset": record["offset"], "group": service,
                "message": error}
        return [text for name, value in says.items() for text in (f"__dlq.errors.{name}", str(value))]

    def refuse(self, index: int, service: str, error: str, at_ms: int, **changes: object) -> Refusal:
        """`changes` replace members of the dead letter, such as its payload."""
        record, topic = self.records[index], self.letters[service]
        headers = record["headers"] + self.failure_headers(record, service, error)
        letter = topic.add(record | {"ts": at_ms, "headers": headers} | changes)
        position = f"{topic.name}/{letter['partition']} @{letter['offset']}"
        return Refusal(json.loads(record["payload"])["id"], service, error, at_ms, record["offset"], position)

    def send(self) -> None:
        for topic in self.orders, *self.letters.values():
            if topic.unsent:
                self.run("kafka-fill", topic.name, text="".join(json.dumps(record) + "\n" for record in topic.unsent))
            topic.unsent = []

    def trace(self) -> None:
        """The services take all records that the shop knows of, and the trace sees that."""
        self.send()
        for service in self.letters:
            for partition, end in enumerate(self.orders.ends):
                kafka_admin.commit(self.broker, service, self.name, partition, end)
        self.run("tracker", "-c", self.settings_file, "--drain", "-q")

    def unread(self, topic: Topic) -> list[int]:
        """Returns how many records others have written to each partition since the last call of arrived."""
        return [kafka_admin.offset(self.broker, topic.name, partition) - end for partition, end in enumerate(topic.ends)]

    def wait_for_records(self, count: int, writer: subprocess.Popen) -> None:
        deadline = time.monotonic() + WAIT_SECONDS
        while True:
            has_ended = writer.poll() is not None or time.monotonic() > deadline
            if sum(self.unread(self.orders)) >= count:
                return
            if has_ended:
                raise AssertionError(f"{writer.args} has not sent {count} records; its exit status is {writer.poll()}")
            time.sleep(0.02)

    def arrived(self, topic: Topic | None = None) -> list[dict]:
        """Returns the records that others have written since the last call, by default to the topic of the orders."""
        topic, records = topic or self.orders, []
        for partition, count in enumerate(self.unread(topic)):
            if count > 0:
                text = self.run("kcat", "-b", self.broker, "-m", "60", "-t", topic.name, "-p", str(partition), "-C", "-q", "-J",
                                "-X", "fetch.wait.max.ms=10", "-o", str(topic.ends[partition]), "-c", str(count)).stdout
                records += map(json.loads, text.splitlines())
                topic.ends[partition] += count
        return records


class TrackedShop(Shop):
    """Our tracker processes its orders, and writes the dead letters."""

    settings_file = "tracker.yaml"

    def __init__(self, broker: str, folder: Path, partitions: int = 1) -> None:
        super().__init__(broker, folder, ("tracker",), partitions)

    def first_settings(self) -> dict:
        (group, letters), = self.letters.items()
        return {"kafka": {"topic": self.name, "consumer_group": group}, "dlq": {"topic": letters.name},
                "order": {"format": "json", "id_path": "id", "status_path": "status"},
                "processor": {"kind": "command", "command": "jq --unbuffered -c -f handler.jq", "max_in_flight": 64}}

    def process(self, refused: str = "true", error: str = '"outage"') -> None:
        """`refused` is a condition of jq on the value of a record, and `error` an expression."""
        (self.folder / "handler.jq").write_text(
            f'{{id}} + if .order | {refused} then {{result: "reject", error: (.order | {error})}} else {{result: "ok"}} end')
        self.send()
        self.run("tracker", "-c", self.settings_file, "--drain", "-q")

    def add_trace(self) -> None:
        """A trace reads what the tracker has left, and its settings count from now on."""
        self.settings_file, self.settings = Shop.settings_file, super().first_settings()
        self.save_settings()
        self.run("tracker", "-c", self.settings_file, "--drain", "-q")


def post(page: Page, route: str, **body: object) -> dict:
    request = urllib.request.Request(f"http://127.0.0.1:{page.port}/acting/{route}", json.dumps(body).encode(),
                                     {"X-Operator-Key": OPERATOR_KEY})
    with page.opener.open(request, timeout=WAIT_SECONDS) as answer:
        return json.load(answer)


def now_ms() -> int:
    return time.time_ns() // 1_000_000


def hours_ago(hours: int) -> int:
    return (int(time.time()) - hours * 3600) * 1000
