"""A shop that runs in a folder of its own:

    customers -> producer -> Kafka -> tracker -> nginx -> application -> database
                                         `-> journal, log -> monitor -> chat

While a scene waits, one thread places orders, and another one keeps the monitor's reports.
"""

import json
import os
import secrets
import socket
import sqlite3
import subprocess
import sys
import threading
import time
import urllib.request
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
SUPPORT = HERE.parents[2] / "support"
sys.path.insert(0, str(SUPPORT))
from cluster import free_port  # noqa: E402

WAIT_SECONDS = 180
DAY_MAX_SECONDS = 1800
PROVIDERS = ("bank", "cards", "wallet")
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))

SETTINGS = """\
kafka: {{broker: "{broker}", topic: {topic}, consumer_group: {topic}, partitions: {partitions}}}
dlq: {{topic: {topic}-dlq}}
order: {{format: json, id_path: id, status_path: status, total_path: total}}
processor: {{kind: http, url: "http://127.0.0.1:{nginx}/orders"}}
producer: {{interval_ms: 0, flush_timeout_ms: 60000}}
{more}
"""

# Files in the shop's folder switch the gateway's faults on. During a rolling deployment, it has two instances of the
# application, and an event always goes to the same one, whether that listens or not.
NGINX = """\
daemon off; master_process off; pid nginx.pid; error_log stderr;
events {{}}
http {{
    access_log access.log;
    client_body_temp_path nginx; proxy_temp_path nginx; fastcgi_temp_path nginx;
    uwsgi_temp_path nginx; scgi_temp_path nginx;
    upstream application {{ server 127.0.0.1:{application}; keepalive 64; }}
    upstream both {{
        hash $http_idempotency_key;
        server 127.0.0.1:{application} max_fails=0;
        server 127.0.0.1:{spare} max_fails=0;
    }}
    server {{
        listen 127.0.0.1:{nginx};
        proxy_http_version 1.1;
        proxy_set_header Connection "";
        if (-f "{folder}/gateway.lost") {{ return 404; }}
        if (-f "{folder}/gateway.closes") {{ return 444; }}
        if (-f "{folder}/gateway.rolling") {{ rewrite ^ /both last; }}
        location / {{ proxy_pass http://application; }}
        location /both {{ proxy_pass http://both/orders; proxy_next_upstream off; }}
    }}
}}
"""


def provider_of(order_id: str) -> str:
    return PROVIDERS[int(order_id.removeprefix("SO-")) % len(PROVIDERS)]


def event_of(line: dict) -> tuple[str, str]:
    return line["order_id"], line["order_status"]


def is_deferral(line: dict) -> bool:
    return line.get("cause") == "deferred"


@dataclass
class Report:
    """What the monitor has said at one moment."""

    at: float  # when it was asked
    answered: float
    verdict: str
    alarms: list
    notes: list

    @classmethod
    def parse(cls, at, text):
        report = json.loads(text)
        alarms = [reason for reason in report["reasons"] if reason["level"] in ("warn", "crit")]
        return cls(at, time.time(), report["health"], alarms, report["notes"])

    def __str__(self):
        alarms = "".join(f" [{a['rule']} {a['level']}] {a['text']}" for a in self.alarms)
        return f"{time.strftime('%T', time.gmtime(self.at))} {self.verdict.upper()}{alarms}"


class Shop:
    def __init__(self, folder, programs, orders_per_second, partitions, later_statuses=(), keep_trying=""):
        self.folder, self.programs = folder, programs
        self.later_statuses, self.keep_trying = later_statuses, keep_trying
        self.orders_per_second, self.partitions = orders_per_second, partitions
        self.ports = {name: free_port() for name in ("application", "spare", "nginx", "monitor", "chat")}
        self.page_key = secrets.token_hex(16)
        # No variable of the caller may change a setting.
        self.environment = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "CACHE_DIRECTORY": str(folder / "cache")}
        self.processes, self.threads = [], []
        self.closed, self.placing = threading.Event(), threading.Lock()
        self.valid, self.poison = [], []  # order ids
        self.events = []  # all that were sent: (order id, status)
        self.under_way = []  # the orders with events to come: (order, their statuses)
        self.reports = []
        self.journals = ["tracker.events"]
        self.read = {}  # for each file: the position, and the lines before it
        self.outages = []  # of the application or its database: [began, ended]
        self.scene_began = time.time()
        self.earlier_messages = 0  # how many the chat had before the latest event
        # What events and checks leave for later checks.
        self.sold_out = self.cancelled = None  # order ids
        self.sold_out_at = self.stopped_at = self.ok_at = 0

    def open(self):
        self.folder.mkdir()
        (self.folder / "bin").symlink_to(self.programs)
        (self.folder / "nginx.conf").write_text(NGINX.format(folder=self.folder, **self.ports))
        (self.folder / "config.yaml").write_text(SETTINGS.format(
            broker=os.environ["KAFKA_BROKER"], topic=f"day-{self.folder.name}-{secrets.token_hex(4)}",
            partitions=self.partitions, more=f"retry: {{keep_trying: {self.keep_trying}}}" if self.keep_trying else "",
            **self.ports))
        self.db = sqlite3.connect(self.folder / "shop.db", isolation_level=None, timeout=WAIT_SECONDS)
        self.db.executescript("pragma synchronous = off;" + (HERE / "schema.sql").read_text())
        self.serve(self.load_application())
        self.start("nginx", "/usr/sbin/nginx", "-p", self.folder, "-c", "nginx.conf")
        self.start("chat", sys.executable, SUPPORT / "chat_server.py", self.ports["chat"], DAY_MAX_SECONDS)
        self.wait_for_port("nginx")
        self.wait_for_port("chat")
        self.must("./bin/producer --init --timeout-ms 60000")
        self.producer = self.start("producer", "./bin/producer", "-q", "--input", "-", stdin=subprocess.PIPE)
        self.start_tracker()
        self.start("monitor", "./bin/monitor", "--listen", f"127.0.0.1:{self.ports['monitor']}",
                   "-s", f"monitor.page_key={self.page_key}",
                   "-s", f"monitor.notify_url=http://127.0.0.1:{self.ports['chat']}/hook")
        self.wait_for_port("monitor")
        self.keep_report()
        self.repeat(1, self.keep_report)
        self.repeat(1 / self.orders_per_second, self.serve_customer)
        # The rules judge shares, so they need some orders.
        for _ in range(30):
            self.place()
        self.wait_until_handled()

    def close(self):
        self.closed.set()
        for thread in self.threads:
            thread.join(5)
        for process in self.processes:
            process.kill()
            process.wait()

    # ---- waiting

    def repeat(self, seconds, action):
        def loop():
            while not self.closed.wait(seconds):
                action()

        self.threads.append(threading.Thread(target=loop, name=action.__name__, daemon=True))
        self.threads[-1].start()

    def wait_for(self, what, condition, seconds=WAIT_SECONDS):
        deadline = time.monotonic() + seconds
        while True:
            for thread in self.threads:
                if not thread.is_alive():
                    raise RuntimeError(f"the thread {thread.name} has failed")
            is_last_chance = time.monotonic() > deadline
            if result := condition():
                return result
            assert not is_last_chance, f"not within {seconds} s: {what}; the monitor says {''.join(map(str, self.reports[-1:]))}"
            time.sleep(1)

    def wait_for_port(self, name):
        def is_open():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.ports[name])) == 0

        self.wait_for(f"{name} listens", is_open)

    def wait_until_handled(self):
        placed = set(self.events)
        self.wait_for("each event has an outcome in the journal", lambda: placed <= self.handled())

    def report_after(self, moment):
        self.wait_for("a new report", lambda: self.reports[-1].at > moment)
        return self.reports[-1]

    # ---- programs

    def start(self, name, *words, stdin=subprocess.DEVNULL, stdout=None):
        """The program ends with the calling thread, even if the test is killed."""
        with open(self.folder / f"{name}.out", "a") as output:
            process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *map(str, words)], cwd=self.folder, text=True,
                                       env=self.environment, stdin=stdin, stdout=stdout or output, stderr=output)
        self.processes.append(process)
        return process

    def run(self, command):
        return subprocess.run(command, shell=True, cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=WAIT_SECONDS)

    def must(self, command):
        result = self.run(command)
        assert result.returncode == 0, f"{command} has exited with {result.returncode}: {result.stdout}{result.stderr}"
        return result.stdout

    def start_tracker(self, *settings):
        def assignments():
            return sum(line.get("event") == "partition.assigned" for line in self.lines("tracker.log"))

        before = assignments()
        self.tracker = self.start("tracker", "./bin/tracker", "-q", *(f"-s{setting}" for setting in settings))
        self.wait_for("the tracker has its partitions", lambda: assignments() > before)

    def start_second_tracker(self) -> None:
        self.start("second", "./bin/tracker", "-q", "-stracker.events_file=second.events", "-stracker.log_file=second.log")
        self.journals.append("second.events")
        self.wait_for("the second tracker has handled an event", lambda: any("order_id" in line for line in self.lines("second.events")))

    def inbox(self) -> str:
        events = "".join(f" --events {name}" for name in self.journals) if len(self.journals) > 1 else ""
        return self.must(f"./bin/monitor{events} refused --by-cause")

    def stop_tracker(self):
        self.tracker.terminate()
        status = self.tracker.wait(WAIT_SECONDS)
        assert status == 0, f"the tracker has exited with {status}"

    def load_application(self, port="application"):
        # Only Debian's Python has Debian's packages.
        process = self.start("application", "/usr/bin/python3", HERE / "application.py", self.ports[port],
                             stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert process.stdout.readline(), (self.folder / "application.out").read_text()
        return process

    def serve(self, application, port="application"):
        if port == "application":
            self.application = application
        print(file=application.stdin, flush=True)
        self.wait_for_port(port)

    # ---- the database

    def start_database(self):
        (self.folder / "database.down").unlink()

    def stop_database(self):
        (self.folder / "database.down").touch()

    def set_slowness(self, seconds):
        self.db.execute("update slowness set seconds = ?", [seconds])

    def select(self, query, *values):
        return [row[0] for row in self.db.execute(query, values)]

    def booked(self, since=0):
        return self.select("select order_id from bookings where at > ?", since)

    def booked_events(self) -> list[tuple[str, str]]:
        return self.db.execute("select order_id, status from bookings order by rowid").fetchall()

    def begin_outage(self):
        self.outages.append([time.time(), float("inf")])

    def end_outage(self):
        """An outage ends when the application accepts an order again."""
        now = time.time()
        self.wait_for("an order is booked again", lambda: self.booked(since=now))
        (self.outages[-1][1],) = self.select("select min(at) from bookings where at > ?", now)

    # ---- orders, and what the programs say about them

    def send(self, order: dict, status: str) -> None:
        print(json.dumps({**order, "status": status}), file=self.producer.stdin, flush=True)
        self.events.append((order["id"], status))

    def place(self, is_poison=False, later_statuses=(), **members):
        with self.placing:
            order_id = f"SO-{10000 + len(self.valid) + len(self.poison)}"
            order = {"id": order_id, "total": 24.5, "quantity": 1, "provider": provider_of(order_id), **members}
            self.send(order, "created")
            (self.poison if is_poison else self.valid).append(order_id)
            if later_statuses:
                self.under_way.append((order, later_statuses))
        return order_id

    def serve_customer(self) -> None:
        """Each order that is under way takes its next step, and a new one begins."""
        with self.placing:
            for order, statuses in self.under_way:
                self.send(order, statuses[0])
            self.under_way = [(order, statuses[1:]) for order, statuses in self.under_way if statuses[1:]]
        self.place(later_statuses=self.later_statuses)

    def lines(self, name):
        """The complete JSON lines of a growing file. Each line is parsed only once, since the scenes ask often."""
        position, lines = self.read.get(name, (0, []))
        if (self.folder / name).exists():
            with open(self.folder / name, "rb") as file:
                file.seek(position)
                new = [line for line in file.read().splitlines(keepends=True) if line.endswith(b"\n")]
            lines.extend(map(json.loads, new))
            self.read[name] = (position + sum(map(len, new)), lines)
        return lines

    def journal(self):
        return [line for name in self.journals for line in self.lines(name) if "order_id" in line and not is_deferral(line)]

    def handled(self) -> set[tuple[str, str]]:
        return set(map(event_of, self.journal()))

    def failed_since(self, count: int) -> list[dict]:
        """The lines after the first `count` whose events have used up their quick attempts, or were rejected."""
        return [line for line in self.lines("tracker.events")[count:]
                if "error" in line and line.get("outcome") != "processed" and not line.get("late")]

    def keep_report(self):
        url = f"http://127.0.0.1:{self.ports['monitor']}/json?key={self.page_key}"
        asked = time.time()
        with WITHOUT_PROXY.open(url, timeout=WAIT_SECONDS) as answer:
            self.reports.append(Report.parse(asked, answer.read()))
        with open(self.folder / "reports", "a") as file:
            print(self.reports[-1], file=file)

    def reports_since(self, moment):
        return [report for report in self.reports if report.at >= moment]
