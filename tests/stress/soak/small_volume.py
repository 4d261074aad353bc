#!/usr/bin/env python3
"""A tracker with tracker.keep_mb writes many times the size of its volume, while it is killed at random.

    mount -t tmpfs -o size=200m tmpfs VOLUME
    small_volume.py --broker HOST:PORT --keep-mb 160 --journal-mb 2000 VOLUME

A command handles the orders, and a monitor serves its page
meanwhile. Each record must have one outcome, and the monitor must raise no alarm about the disk or about missing lines.

Exit status: 0 all is well, 1 otherwise.
"""

import argparse
import collections
import contextlib
import json
import os
import random
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests/support"))
from cluster import free_port  # noqa: E402

LINE_BYTES = 20000
PATIENCE_SECONDS = 120
PAGE_KEY = "a-key-only-for-this-test"
PLACE = re.compile(rb'"kafka_partition":(\d+),"kafka_offset":(\d+),')
# The kills explain the alarms about the tracker, its backlog and its delay.
FORBIDDEN_RULES = {"disk", "integrity"}


class Run:
    def __init__(self, options: argparse.Namespace, store: str) -> None:
        name = f"volume-{os.getpid()}"
        self.volume: Path = options.volume
        self.size = shutil.disk_usage(self.volume).total
        self.limit: int = options.keep_mb * 10**6
        self.port = free_port()
        self.env = {
            "PATH": os.environ["PATH"],
            "KAFKA_BROKER": options.broker,
            "KAFKA_TOPIC": name,
            "KAFKA_CONSUMER_GROUP": name,
            "KAFKA_CREATE_TOPICS": "true",
            "DLQ_TOPIC": f"{name}-dlq",
            "ORDER_FORMAT": "json",
            "ORDER_ID_PATH": "id",
            "PRODUCER_FLUSH_TIMEOUT_MS": "60000",
            "PROCESSOR_KIND": "command",
            "PROCESSOR_COMMAND": "jq --unbuffered -c '{id, result: \"ok\"}'",
            "PROCESSOR_TIMEOUT_MS": "60000",
            "TRACKER_KEEP_MB": str(options.keep_mb),
            "MONITOR_PAGE_KEY": PAGE_KEY,
            "MONITOR_INDEX_FOLDER": store,
        }
        self.sent = 0
        self.read_files: set[Path] = set()
        self.outcomes: collections.Counter[tuple[bytes, bytes]] = collections.Counter()
        self.alarms: dict[str, str] = {}
        self.most_used = 0

    def start(self, program: str, *arguments: str) -> subprocess.Popen[bytes]:
        return subprocess.Popen([str(ROOT / "bin" / program), *arguments], env=self.env, cwd=self.volume,
                                stdin=subprocess.PIPE, stdout=subprocess.DEVNULL)

    def send(self, count: int) -> None:
        orders = [{"id": f"o-{self.sent + n}", "text": "x" * (LINE_BYTES // 2)} for n in range(count)]
        producer = self.start("producer", "--quiet", "--interval-ms", "0", "--input", "-")
        producer.communicate("\n".join(map(json.dumps, orders)).encode())
        if producer.returncode != 0:
            sys.exit("the producer has failed")
        self.sent += count

    def read(self, pattern: str) -> None:
        for path in set(self.volume.glob(pattern)) - self.read_files:
            self.read_files.add(path)
            self.outcomes.update(PLACE.findall(path.read_bytes()))

    def await_outcomes(self, count: int) -> None:
        """Reads each rotated file before the tracker deletes it."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while len(self.outcomes) < count:
            if time.monotonic() > deadline:
                sys.exit(f"only {len(self.outcomes)} of {self.sent} records have an outcome")
            time.sleep(0.02)
            self.read("tracker.events.[0-9]*")
            self.most_used = max(self.most_used, shutil.disk_usage(self.volume).used)

    def await_port(self, monitor: subprocess.Popen[bytes]) -> None:
        while monitor.poll() is None:
            with contextlib.suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", self.port)):
                return
            time.sleep(0.05)
        sys.exit("the monitor has ended")

    def ask_monitor(self) -> None:
        """Asks until the monitor has read the rotated files. It cannot read those that are deleted first."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        deadline = time.monotonic() + PATIENCE_SECONDS
        while time.monotonic() < deadline:
            with opener.open(f"http://127.0.0.1:{self.port}/json?key={PAGE_KEY}", timeout=PATIENCE_SECONDS) as answer:
                report = json.load(answer)
            self.alarms |= {r["rule"]: r["text"] for r in report["reasons"] if r["level"] in ("warn", "crit")}
            if sum(p["offset"] + 1 for p in report["partitions"] if p["offset"] is not None) >= len(self.outcomes):
                return
            time.sleep(0.1)
        sys.exit(f"the monitor has not counted {len(self.outcomes)} records")

    def live_once(self, rng: random.Random) -> None:
        """At most half of the limit is unread, so no file can be deleted before it was read."""
        half = self.limit // LINE_BYTES // 2
        self.send(len(self.outcomes) + half - self.sent)
        with self.start("tracker", "--quiet") as tracker:
            try:
                self.await_outcomes(len(self.outcomes) + rng.randrange(half // 4, half * 2 // 3))
                time.sleep(rng.random() / 50)
            finally:
                tracker.kill()
        self.ask_monitor()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--broker", required=True)
    parser.add_argument("--journal-mb", type=int, default=2000)
    parser.add_argument("--keep-mb", type=int, default=160)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("volume", type=Path)
    options = parser.parse_args()
    rng = random.Random(options.seed)
    kills = 0
    with contextlib.ExitStack() as stack:
        run = Run(options, stack.enter_context(tempfile.TemporaryDirectory()))
        monitor = stack.enter_context(run.start("monitor", "--listen", f"127.0.0.1:{run.port}"))
        stack.callback(monitor.kill)
        run.await_port(monitor)
        while run.sent * LINE_BYTES < options.journal_mb * 10**6:
            run.live_once(rng)
            kills += 1
        last = stack.enter_context(run.start("tracker", "--quiet", "--drain"))
        stack.callback(last.kill)
        status = last.wait(PATIENCE_SECONDS)
        run.ask_monitor()
    run.read("tracker.events.[0-9]*")
    run.read("tracker.events")
    lost = run.sent - len(run.outcomes)
    doubled = sum(count > 1 for count in run.outcomes.values())
    print(f"{run.sent} records in {len(run.read_files)} files, {kills} kills: {lost} lost, {doubled} with two outcomes")
    print(f"at most {run.most_used / run.size:.0%} of the volume was used; alarms: {run.alarms}")
    return int(status != 0 or lost != 0 or doubled != 0 or not FORBIDDEN_RULES.isdisjoint(run.alarms))


if __name__ == "__main__":
    sys.exit(main())
