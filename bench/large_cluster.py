#!/usr/bin/env python3
"""Discovery and an idle trace on a cluster with many topics, full partitions and groups, beside an older release.

    large_cluster.py [--topics N] [--partitions N] [--kilobytes N] [--groups N] [--idle-seconds N] [--old COMMIT|FOLDER]

Starts a Kafka of its own. Three topics have orders, a fourth their dead letters, and three groups read them. The other
topics have clicks, measurements, customers and log lines, and every twentieth is the dead letter topic of the one
before it. Their partitions are filled in batches of 16 KB, as Java's producer sends them. Kafka needs an open file for
each partition, and the default size takes 5 GB in build/.

Bytes and requests are counted by a proxy. The time of discovery is that of a second run without the proxy. --old is a
commit, which is built in build/, or a checkout that is built already.

Exit status: 0 discovery finds the same flow as the older release with at most a tenth of the bytes, 1 it does not, or
something could not be measured, 2 wrong usage.
"""

import argparse
import contextlib
import json
import os
import random
import re
import shutil
import signal
import socket
import struct
import sys
import tempfile
import threading
import time
import uuid
from typing import Callable, Iterator

sys.dont_write_bytecode = True
from broker import ROOT, Broker, clean_environment, run  # noqa: E402
from measure import Failed, end, start  # noqa: E402
from probes import holds, wait_until  # noqa: E402
from report import table  # noqa: E402

sys.path.insert(0, os.path.join(ROOT, "tests", "support"))
import kafka_admin as admin  # noqa: E402

PRODUCE = 0
BATCH_BYTES = 16384
ORDERS = 24000
RUN_SECONDS = 3600
SERVICES = {"billing": "orders", "warehouse": "payments", "mail": "parcels"}
FLOW = ["orders", "orders-dlq", "parcels", "payments"]

rng = random.Random(1)


def say(text: str) -> None:
    print(f"large_cluster: {text}", file=sys.stderr, flush=True)


# ---- records


def crc_of_byte(crc: int) -> int:
    for _ in range(8):
        crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc


CRC_TABLE = [crc_of_byte(byte) for byte in range(256)]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[(crc ^ byte) & 255] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def varint(number: int) -> bytes:
    """Kafka's form of a number that is not negative."""
    rest, out = number << 1, b""
    while rest >= 128:
        rest, out = rest >> 7, out + bytes([rest & 127 | 128])
    return out + bytes([rest])


def batch_of(values: list[bytes]) -> bytes:
    no_key, no_headers, now = b"\1", b"\0", int(time.time() * 1000)
    records = [b"\0\0" + varint(i) + no_key + varint(len(value)) + value + no_headers for i, value in enumerate(values)]
    rest = struct.pack(">hiqqqhii", 0, len(values) - 1, now, now, -1, -1, -1, len(values))
    rest += b"".join(varint(len(record)) + record for record in records)
    return struct.pack(">qiibI", 0, len(rest) + 9, -1, 2, crc32c(rest)) + rest


def batches_of(objects: Iterator[dict]) -> Iterator[bytes]:
    values, size = [], 0
    for value in (json.dumps(o).encode() for o in objects):
        if size + len(value) > BATCH_BYTES:
            yield batch_of(values)
            values, size = [], 0
        values.append(value)
        size += len(value) + 10
    yield batch_of(values)


def produce(address: str, topic: str, batches: list[bytes]) -> None:
    """Sends one batch to each of the first partitions."""
    places = admin.array([struct.pack(">ii", partition, len(batch)) + batch for partition, batch in enumerate(batches)])
    answer = admin.ask(address, PRODUCE, 3, struct.pack(">hhi", -1, 1, admin.ANSWER_MS) + admin.array([admin.text(topic) + places]))
    answer.take("i")
    answer.text()
    for _, code, _, _ in answer.array(lambda: [answer.take(form) for form in "ihqq"]):
        if code != 0:
            raise admin.Refused(topic, code)


def new_id() -> str:
    return str(uuid.UUID(int=rng.getrandbits(128)))


OTHERS: dict[str, Callable[[int], dict]] = {
    "clicks": lambda i: {"eventId": new_id(), "sessionId": new_id(), "page": f"/p/{rng.randrange(5000)}", "agent": "Mozilla/5.0 " * 8},
    "measurements": lambda i: {"id": i, "sensor": f"s-{rng.randrange(40)}", "value": rng.random(), "unit": "kWh"},
    "customers": lambda i: {"id": f"C-{i}", "name": f"Customer {i}", "status": "active", "street": "Long Road " * 10},
    "logs": lambda i: {"level": "INFO", "thread": rng.randrange(16), "text": f"request {new_id()} was served " * 4},
}


# ---- the cluster


def is_ready(address: str, topic: str, partitions: int) -> bool:
    try:
        return all(admin.offset(address, topic, partition) == 0 for partition in range(partitions))
    except admin.Refused:
        return False


def create(address: str, topics: list[str], partitions: int) -> None:
    for topic in topics:
        admin.create(address, topic, [[1]] * partitions, {"segment.index.bytes": 65536})
    for topic in topics:
        wait_until(lambda: is_ready(address, topic, partitions), f"the partitions of {topic}", RUN_SECONDS, 0.2)


def fill_flow(address: str, partitions: int) -> None:
    orders = [{"orderId": new_id(), "customerId": f"C-{rng.randrange(9000)}", "status": "created", "total": n % 90 + 0.5}
              for n in range(ORDERS)]
    events = {"orders": orders,
              "payments": [{"paymentId": new_id(), "reference": o["orderId"], "status": "paid"} for o in orders],
              "parcels": [{"contents": o["orderId"], "status": "delivered"} for o in orders],
              "orders-dlq": orders[::200]}
    create(address, FLOW, partitions)
    for topic, objects in events.items():
        batches = list(batches_of(iter(objects)))
        for at in range(0, len(batches), partitions):
            produce(address, topic, batches[at:at + partitions])
    for group, topic in SERVICES.items():
        for partition in range(partitions):
            admin.commit(address, group, topic, partition, admin.offset(address, topic, partition))


def fill_others(address: str, options: argparse.Namespace) -> list[str]:
    """The topics of one kind have the same records, since Python would take long to make new ones."""
    rounds = max(options.kilobytes * 1024 // BATCH_BYTES, 1)
    kinds = {}
    for kind, make in OTHERS.items():
        batches = batches_of(map(make, range(sys.maxsize)))
        kinds[kind] = [next(batches) for _ in range(rounds)]
    topics: list[str] = []
    for i in range(options.topics - len(FLOW)):
        topics.append(f"{topics[-1]}-dlq" if i % 20 == 19 else f"{list(OTHERS)[i % len(OTHERS)]}-{i}")
    create(address, topics, options.partitions)
    for topic in topics:
        for batch in kinds[topic.split("-")[0]]:
            produce(address, topic, [batch] * options.partitions)
    return topics


def add_groups(address: str, topics: list[str], count: int) -> None:
    """The coordinator is ready, so this needs none of the pauses of admin.commit."""
    for i in range(count - len(SERVICES)):
        place = admin.text(topics[i % len(topics)]) + admin.array([struct.pack(">iq", 0, 1) + admin.text("")])
        group = admin.text(f"group-{i}") + struct.pack(">i", -1) + admin.text("") + struct.pack(">q", -1)
        if not admin.ask(address, admin.OFFSET_COMMIT, 2, group + admin.array([place])).data.endswith(b"\0\0"):
            admin.commit(address, f"group-{i}", topics[i % len(topics)], 0, 1)


# ---- counting


class Proxy:
    """Stands before a Kafka with one broker, and counts the requests and the bytes of the answers."""

    def __init__(self, broker: str) -> None:
        self.host, port = broker.rsplit(":", 1)
        self.port = int(port)
        self.door = socket.create_server((self.host, 0))
        self.address = f"{self.host}:{self.door.getsockname()[1]}"
        self.lock = threading.Lock()
        self.requests = self.bytes = 0
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            client, broker = self.door.accept()[0], socket.create_connection((self.host, self.port))
            for source, target, note in (client, broker, self.note_request), (broker, client, self.note_answer):
                target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self.pass_on, args=(source, target, note), daemon=True).start()

    def pass_on(self, source: socket.socket, target: socket.socket, note: Callable[[bytes], bytes]) -> None:
        with contextlib.suppress(ConnectionError), source.makefile("rb") as frames:  # a client may leave at any time
            while len(size := frames.read(4)) == 4:
                frame = frames.read(int.from_bytes(size, "big"))
                with self.lock:
                    frame = note(frame)
                target.sendall(size + frame)

    def note_request(self, frame: bytes) -> bytes:
        self.requests += 1
        return frame

    def note_answer(self, frame: bytes) -> bytes:
        """Where the broker names its address, the client gets ours."""
        self.bytes += len(frame)
        theirs, ours = (self.host.encode() + struct.pack(">i", port) for port in (self.port, self.door.getsockname()[1]))
        return frame.replace(theirs, ours)


def flow_of(settings: str) -> list[str]:
    """Returns the lines of the settings that name the topics, their roles, ids and sources."""
    lines = [line.split("  #")[0] for line in settings.partition("\ntrace:\n")[2].splitlines()]
    role = topic = ""
    flow = []
    for line in lines:
        if re.match(r"  \w", line):
            role = line.strip()
        elif re.match(r"    [^ #]", line):
            topic = line.strip()
            flow.append(f"{role} {topic.split(':')[0]}")
        elif re.match(r"      (id_path|source):", line):
            flow.append(f"{role} {topic} {line.strip()}")
    return sorted(flow)


def discover(tracker: str, address: str, folder: str) -> str:
    return run([tracker, "--discover"], RUN_SECONDS, cwd=folder, env=clean_environment(KAFKA_BROKER=address))


def idle_requests(tracker: str, settings: str, proxy: Proxy, folder: str, seconds: int) -> float:
    """Returns the requests a second of a trace that has read everything."""
    with open(os.path.join(folder, "trace.yaml"), "w") as f:
        f.write(settings)
    trace = start([tracker, "-q", "-c", "trace.yaml"], folder, clean_environment())
    try:
        wait_until(lambda: holds(os.path.join(folder, "trace.log"), '"caught_up":true'), "catching up", RUN_SECONDS, 0.5)
        before = proxy.requests
        time.sleep(seconds)
        if trace.poll() is not None:
            raise Failed(f"the trace has ended with status {trace.returncode}")
        return (proxy.requests - before) / seconds
    finally:
        end(trace)


def measure(checkout: str, address: str, folder: str, idle_seconds: int) -> dict:
    tracker, proxy = os.path.join(checkout, "bin", "tracker"), Proxy(address)
    os.mkdir(folder)
    settings = discover(tracker, proxy.address, folder)
    figures = {"flow": flow_of(settings), "bytes": proxy.bytes, "requests": proxy.requests}
    began = time.monotonic()
    discover(tracker, address, folder)
    figures["seconds"] = time.monotonic() - began
    figures["idle"] = idle_requests(tracker, settings, proxy, folder, idle_seconds)
    return figures


# ---- the whole


def checkout_of(old: str) -> str:
    if os.path.isdir(old):
        return os.path.abspath(old)
    folder = os.path.join(ROOT, "build", f"release-{old}")
    if not os.path.exists(os.path.join(folder, "bin", "tracker")):
        say(f"building {old}")
        os.makedirs(folder, exist_ok=True)
        run(["bash", "-o", "pipefail", "-c", 'git archive "$0" | tar -x -C "$1"', old, folder], 60, cwd=ROOT)
        run(["make", "-C", folder, "build"], RUN_SECONDS)
    return folder


def compare(options: argparse.Namespace, kafka: Broker, folder: str) -> None:
    checkouts = {"this version": ROOT, os.path.basename(options.old): checkout_of(options.old)}
    size = (f"{options.topics:,} topics of {options.partitions} partitions with {options.kilobytes} KB each, "
            f"{options.groups:,} groups")
    say(f"filling a Kafka: {size}")
    kafka.start()
    fill_flow(kafka.address, options.partitions)
    add_groups(kafka.address, fill_others(kafka.address, options), options.groups)
    results = {}
    for i, (name, checkout) in enumerate(checkouts.items()):
        say(f"measuring {name}")
        results[name] = measure(checkout, kafka.address, os.path.join(folder, f"run-{i}"), options.idle_seconds)
    heads = [size, "discovery, MB", "discovery, requests", "discovery, s", "idle trace, requests a second"]
    print("\n".join(["", *table(heads, [[name, f"{r['bytes'] / 1e6:,.1f}", f"{r['requests']:,}", f"{r['seconds']:.1f}",
                                         f"{r['idle']:.1f}"] for name, r in results.items()])]), flush=True)
    new, old = results.values()
    if new["flow"] != old["flow"] or not all(any(f" {topic}:" in line for line in new["flow"]) for topic in FLOW):
        raise Failed(f"the flows differ, or lack a topic: {new['flow']} and {old['flow']}")
    print(f"\nDiscovery finds the same flow with {new['bytes'] / old['bytes']:.1%} of the bytes.")
    if new["bytes"] * 10 > old["bytes"]:
        raise Failed("discovery reads more than a tenth of the bytes")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, default in ("topics", 1000), ("partitions", 12), ("kilobytes", 400), ("groups", 5000), ("idle-seconds", 120):
        parser.add_argument(f"--{name}", type=int, default=default, metavar="N", help="default: %(default)s")
    parser.add_argument("--old", default="08bcd211", metavar="COMMIT|FOLDER", help="default: %(default)s")
    options = parser.parse_args()
    if options.topics <= len(FLOW) or min(options.partitions, options.kilobytes, options.idle_seconds) < 1:
        parser.error(f"--topics must be above {len(FLOW)}, and the other sizes above 0")
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    os.makedirs(os.path.join(ROOT, "build"), exist_ok=True)
    folder = tempfile.mkdtemp(prefix="bench.", dir=os.path.join(ROOT, "build"))
    kafka = Broker(folder)
    try:
        compare(options, kafka, folder)
        return 0
    except (Failed, OSError) as e:
        say(str(e))
        return 1
    except KeyboardInterrupt:
        return 130
    finally:
        kafka.stop()
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(main())
