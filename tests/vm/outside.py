"""What keeps its power while the guest loses it: Kafka, and the endpoint that handles the orders."""

import json
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from cluster import LOCAL_KAFKA
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from guest import HOST, PATIENCE

Event = tuple[str, str]  # the id of an order, and its status
PARTITIONS = 3


def event_of(value: bytes) -> Event:
    order = json.loads(value)
    return order["id"], order["status"]


class Kafka:
    def __init__(self, folder: Path, port: int, controller_port: int, guest_port: int) -> None:
        self.folder = folder
        self.port, self.controller_port, self.guest_port = port, controller_port, guest_port
        self.client = {"bootstrap.servers": f"127.0.0.1:{port}", "log_level": 0}

    def start(self) -> None:
        own = f"PLAINTEXT://127.0.0.1:{self.port}"
        subprocess.run(
            [LOCAL_KAFKA, "start", self.folder, str(self.port),
             f"controller.quorum.voters=1@127.0.0.1:{self.controller_port}",
             f"listeners={own},CONTROLLER://127.0.0.1:{self.controller_port},GUEST://127.0.0.1:{self.guest_port}",
             f"advertised.listeners={own},GUEST://{HOST}:{self.guest_port}",
             "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,GUEST:PLAINTEXT"], check=True)
        subprocess.run([LOCAL_KAFKA, "wait", self.folder, str(PATIENCE)], check=True)
        self.producer = Producer(self.client | {"enable.idempotence": True})

    def stop(self) -> None:
        subprocess.run([LOCAL_KAFKA, "stop", self.folder], check=True)

    def create(self, *topics: str) -> None:
        admin = AdminClient(self.client)
        for created in admin.create_topics([NewTopic(topic, PARTITIONS, 1) for topic in topics]).values():
            created.result(PATIENCE)

    def send(self, topic: str, events: list[Event]) -> None:
        for order, status in events:
            self.producer.produce(topic, json.dumps({"id": order, "status": status}), order)
        assert self.producer.flush(PATIENCE) == 0

    def committed(self, name: str) -> int:
        """How many records of the topic the group of the same name has committed."""
        consumer = Consumer(self.client | {"group.id": name})
        commits = consumer.committed([TopicPartition(name, p) for p in range(PARTITIONS)], PATIENCE)
        consumer.close()
        return sum(max(commit.offset, 0) for commit in commits)

    def read(self, topic: str) -> list[Event]:
        consumer = Consumer(self.client | {"group.id": "reader", "enable.auto.commit": False})
        partitions = [TopicPartition(topic, p, 0) for p in range(PARTITIONS)]
        count = sum(consumer.get_watermark_offsets(p, PATIENCE)[1] for p in partitions)
        consumer.assign(partitions)
        events = [event_of(record.value()) for record in consumer.consume(count, PATIENCE)]
        consumer.close()
        return events


class Request(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: "Endpoint"

    def do_POST(self) -> None:
        length = int(self.headers["content-length"])
        body = self.rfile.read(length)
        if len(body) < length:
            raise ConnectionError("the guest has lost its power")
        event = event_of(body)
        status = self.server.answers.get(event[0], 200)
        if status == 200:
            self.server.accepted.append(event)
        self.send_response_only(status)
        self.send_header("content-length", "0")
        self.end_headers()


class Endpoint(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.answers: dict[str, int] = {}  # the HTTP status for each order that does not get 200
        self.accepted: list[Event] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: object, client_address: object) -> None:
        """Each power cut breaks connections."""
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)
