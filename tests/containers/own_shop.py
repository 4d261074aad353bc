"""What a shop has outside of the containers: a Kafka, a stream of orders, and an endpoint that counts each event."""

import itertools
import json
import subprocess
import threading
import time
from collections import Counter
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Iterator

from cluster import LOCAL_KAFKA, wait_for
from confluent_kafka import Producer
from reader import PATIENCE, RUN

HOST = "10.99.0.1"  # the address of the box
BROKER = f"{HOST}:9092"
STATUSES = ["created", "paid", "shipped"]
EVENTS_PER_SECOND = 50
HANDLING_SECONDS = 0.02  # so that a tracker has requests in flight when it loses a partition

Event = tuple[str, str]  # the id of an order, and its status


@contextmanager
def own_kafka(name: str) -> Iterator[None]:
    """It holds port 9092 on all addresses of the box."""
    folder = RUN / f"{name}-kafka"
    subprocess.run([LOCAL_KAFKA, "start", folder, "9092", "controller.quorum.voters=1@127.0.0.1:9093",
                    "listeners=PLAINTEXT://0.0.0.0:9092,CONTROLLER://127.0.0.1:9093",
                    f"advertised.listeners=PLAINTEXT://{BROKER}", "auto.create.topics.enable=false"], check=True)
    try:
        subprocess.run([LOCAL_KAFKA, "wait", folder, str(PATIENCE)], check=True)
        yield
    finally:
        subprocess.run([LOCAL_KAFKA, "kill", folder], check=True)


class Request(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: "Endpoint"

    def do_POST(self) -> None:
        order = json.loads(self.rfile.read(int(self.headers["content-length"])))
        self.server.received.append((order.get("id"), order.get("status")))
        self.server.last_path = self.path
        time.sleep(HANDLING_SECONDS)
        self.send_response_only(204)
        self.end_headers()


class Endpoint(ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self) -> None:
        super().__init__(("0.0.0.0", 0), Request)
        self.received: list[Event] = []
        self.last_path = ""
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: object, client_address: object) -> None:
        """A killed tracker breaks its connections. An event that was not counted shows as lost."""


class Traffic:
    """Sends events while it is entered. It begins when a tracker has created the topic."""

    def __init__(self, broker: str, topic: str, endpoint: Endpoint) -> None:
        self.topic, self.endpoint = topic, endpoint
        self.producer = Producer({"bootstrap.servers": broker, "enable.idempotence": True, "log_level": 0})
        self.sent: list[Event] = []
        self.is_over = threading.Event()
        self.thread = threading.Thread(target=self.send)

    def __enter__(self) -> "Traffic":
        wait_for(PATIENCE, f"the topic {self.topic}", lambda: self.topic in self.producer.list_topics(timeout=PATIENCE).topics, 0.5)
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.is_over.set()
        self.thread.join()
        assert self.producer.flush(PATIENCE) == 0

    def send(self) -> None:
        for number, status in ((number, status) for number in itertools.count(1) for status in STATUSES):
            order = f"own-{number}"
            self.producer.produce(self.topic, json.dumps({"id": order, "status": status, "total": 10}), order)
            self.producer.poll(0)
            self.sent.append((order, status))
            if self.is_over.wait(1 / EVENTS_PER_SECOND):
                return

    def settle(self) -> Counter:
        """Waits for all events so far, and for enough new ones to reach each partition. Returns the counts since the start."""
        count = len(self.sent) + (0 if self.is_over.is_set() else 2 * EVENTS_PER_SECOND)
        wait_for(PATIENCE, "new events", lambda: len(self.sent) >= count)
        awaited = set(self.sent[:count])
        deadline = time.monotonic() + PATIENCE
        while not awaited <= set(self.endpoint.received) and time.monotonic() < deadline:
            time.sleep(0.5)
        received = list(self.endpoint.received)
        place = {event: index for index, event in enumerate(dict.fromkeys(received))}
        pairs = [(first, second) for first, second in itertools.pairwise(self.sent) if first[0] == second[0]]
        return Counter({
            "events": count,
            "lost": len(awaited - place.keys()),
            "out of sequence": sum(second in place and place.get(first, len(place)) > place[second] for first, second in pairs),
            "repeated": len(received) - len(place),
            "made up": len(place.keys() - set(self.sent)),
        })
