"""Trackers and a watcher, each in a folder of its own, and the endpoint that they call."""

import contextlib
import http.server
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import threading
import time
import uuid

import confluent_kafka

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tests/support"))

import cluster  # noqa: E402
import kafka_admin  # noqa: E402

BROKER = os.environ["KAFKA_BROKER"]
PROGRAMS = pathlib.Path(os.environ.get("PROGRAMS", ROOT / "bin")).resolve()
INTERRUPTED = (-signal.SIGINT, 128 + signal.SIGINT)
PARTITIONS = 6
SESSION_SECONDS = 6


def wait_for(condition, what):
    deadline = time.monotonic() + float(os.environ.get("WAIT_SECONDS", 180))
    while not (result := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(0.2)
    return result


def json_lines(done):
    """Returns the objects that a command has printed, without its warnings."""
    return [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]


def comes_true(condition, seconds):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(min(seconds / 50, 5))
    return True
SAYS_FAILED = -2  # in place of a status: 200, with an error in the body


class Endpoint(http.server.ThreadingHTTPServer):
    """`failing` has the status for each (id, status) that is not to be booked."""

    request_queue_size = 256

    def __init__(self):
        super().__init__(("127.0.0.1", cluster.free_port()), Handler)
        self.failing, self.requests, self.booked = {}, [], []
        self.hanging = {}  # a threading.Event for each (id, status) whose answer waits for that
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def respond(self, order):
        event = order["id"], order["status"]
        status = self.failing.get(event, 200)
        self.requests.append(event)
        if event in self.hanging:
            self.hanging[event].wait()
        if status == 200:
            self.booked.append(event)
        return status, f"no stock for {order['customer']}"

    def handle_error(self, request, client_address):
        """A killed tracker leaves half a request."""


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["content-length"])))
        status, error = self.server.respond(order)
        body = b"{}" if status == 200 else json.dumps({"error": error}).encode()
        self.send_response(200 if status == SAYS_FAILED else status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Machine:
    def __init__(self, group, name, **variables):
        self.group, self.folder, self.process = group, pathlib.Path(group.name, name), None
        self.variables = {"TRACKER_ACTIONS_TOPIC": group.actions, "XDG_CACHE_HOME": str(self.folder.resolve()), **variables}
        self.lose_volume()
        group.machines.append(self)

    def lose_volume(self):
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        (self.folder / "config.yaml").write_text(json.dumps(self.group.settings))

    def start(self, program=PROGRAMS / "tracker", words=()):
        self.starts = self.logged("tracker.started")
        with open(self.folder / "output", "a") as output:
            self.process = subprocess.Popen([program, "--quiet", *words], cwd=self.folder, env=self.variables, stdout=output, stderr=output)
        return self

    def await_start(self):
        wait_for(lambda: any(line not in self.starts for line in self.logged("tracker.started")), f"the start of {self.folder}")
        return self

    def stop(self, how=signal.SIGTERM):
        if self.process:
            self.process.send_signal(how)
            assert self.process.wait(120) in (0, -how), (self.folder / "output").read_text()
        self.process = None

    def run_until_it_waits(self, words):
        """Presses Ctrl-C if a refund begins to wait for the trackers."""
        with subprocess.Popen(words, cwd=self.folder, env=self.variables, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            output = ""
            for line in process.stdout:
                output += line
                if "waiting up to a minute" in line:
                    process.send_signal(signal.SIGINT)
        return subprocess.CompletedProcess(words, 1 if process.returncode in INTERRUPTED else process.returncode, output)

    def run(self, program, *words, is_shown=True, is_impatient=False):
        if is_impatient:
            done = self.run_until_it_waits([PROGRAMS / program, *words])
        else:
            done = subprocess.run([PROGRAMS / program, *words], cwd=self.folder, env=self.variables, text=True, timeout=180,
                                  input="\n" * 5, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if is_shown:
            print(f"{self.folder.name}$ {program} {' '.join(words)} -> {done.returncode}\n{done.stdout}", flush=True)
        return done

    def says(self, command, status, *parts):
        done = self.run(*command.split())
        return done.returncode == status and all(part in done.stdout for part in parts)

    def expect(self, command, status, *parts):
        assert self.says(command, status, *parts), f"{command}: expected {status} with {parts}"

    def insist(self, command, status, *parts):
        """For what takes a while, and for an action that a rebalance or a busy machine leaves unconfirmed."""
        wait_for(lambda: self.says(command, status, *parts) or time.sleep(0.5), f"{command}: {status} with {parts}")

    def lines(self, name):
        """Includes the files that tracker.keep_mb has rotated."""
        texts = []
        for path in *sorted(self.folder.glob(f"{name}.2*")), self.folder / name:
            with contextlib.suppress(FileNotFoundError):
                texts += path.read_text().split("\n")[:-1]
        return [json.loads(text) for text in texts]

    def logged(self, event):
        return [line for line in self.lines("tracker.log") if line["event"] == event]

    def is_paused(self):
        return "paused" in (self.logged("tracker.metrics") or [{"metadata": {}}])[-1]["metadata"]

    def failing(self):
        return {line["order_id"] for line in self.lines("tracker.events") if line.get("cause") == "deferred" and line.get("error")}

    def refused(self):
        return {line["order_id"] for line in self.lines("tracker.events") if line.get("outcome") == "dead_lettered"}


class Group:
    def __init__(self, endpoint=None, broker=BROKER, replicas=((1,),) * PARTITIONS):
        self.name = f"shop-{uuid.uuid4().hex[:8]}"
        self.actions, self.endpoint, self.machines, self.sent = f"{self.name}-actions", endpoint or Endpoint(), [], set()
        self.settings = {
            "kafka": {"broker": broker, "topic": self.name, "consumer_group": self.name,
                      "properties": {"session.timeout.ms": SESSION_SECONDS * 1000, "heartbeat.interval.ms": 500}},
            "dlq": {"topic": f"{self.name}-dlq"},
            "order": {"format": "json", "id_path": "id", "status_path": "status"},
            "processor": {"kind": "http", "url": f"http://127.0.0.1:{self.endpoint.server_port}/",
                          "timeout_ms": 60000, "connect_timeout_ms": 30000},
            "tracker": {"metrics_interval_seconds": 2, "drain_timeout_ms": 1000},
        }
        self.replicas = replicas
        self.create_topic(self.name)
        # With several requests in flight, a lack of replicas can end an idempotent producer with a fatal error.
        self.producer = confluent_kafka.Producer({"bootstrap.servers": broker, "enable.idempotence": True, "max.in.flight": 1})
        self.watcher = Machine(self, "watcher", PROCESSOR_KIND="watch")

    def create_topic(self, name):
        kafka_admin.create(self.settings["kafka"]["broker"].split(",")[0], name, self.replicas)

    def add(self, **variables):
        return Machine(self, f"tracker-{len(self.machines)}", **variables)

    def start(self, count, **variables):
        trackers = [self.add(**variables).start() for _ in range(count)]
        wait_for(lambda: all(t.logged("partition.assigned") for t in trackers), "partitions for each tracker")
        self.watcher.variables.update(variables)
        self.watcher.start().await_start()
        return trackers

    def send(self, numbers, status, answer=200, **record):
        for n in numbers:
            self.endpoint.failing[f"A-{n}", status] = answer
            self.sent.add((f"A-{n}", status))
            order = {"id": f"A-{n}", "status": status, "customer": "Customer Example"}
            self.producer.produce(self.name, json.dumps(order), order["id"], n % PARTITIONS, **record)
        assert self.producer.flush(120) == 0

    def fail_payments(self, answer):
        """Each partition gets an order whose payment has this answer."""
        self.send(range(PARTITIONS), "created")
        self.send(range(PARTITIONS), "paid", answer)

    def await_booked(self, *but):
        wait_for(lambda: self.sent - set(but) <= set(self.endpoint.booked), "the orders")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for machine in self.machines:
            if machine.process:
                machine.process.kill()
                machine.process.wait()
