#!/usr/bin/env python3
"""Prints how the programs of a checkout answer what users of a release rely on, one sorted line for each answer:

    KAFKA_BROKER=HOST:PORT answers.py CHECKOUT [CASE]...

The file `answers` has the lines that it printed with the released versions; e2e/journal/released.bats compares them with those
of today. For a line that changes on purpose, `changes` has a row: a regular expression for it, a tab, and words of
docs/upgrading.md about it. A line that shows a fault of a release, such as a tracker that hangs, is left out.
"""
import base64
import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

BIN = pathlib.Path(sys.argv[1]).resolve() / "bin"
KAFKA = os.environ["KAFKA_BROKER"]
SECONDS = 60
for name in [n for n in os.environ if re.match("(TRACKER|KAFKA|DLQ|RETRY|PROCESSOR|ORDER|PRODUCER|MONITOR)_", n)]:
    del os.environ[name]


class Flow:
    """A topic, a group and a folder of their own."""

    def __init__(self, partitions=1, **settings):
        self.folder = tempfile.mkdtemp(dir=os.getcwd())
        self.topic = "answers-" + uuid.uuid4().hex[:12]
        self.settings = {"KAFKA_BROKER": KAFKA, "KAFKA_TOPIC": self.topic, "DLQ_TOPIC": self.topic + "-dlq",
                         "KAFKA_CONSUMER_GROUP": self.topic, "KAFKA_PARTITIONS": str(partitions),
                         "RETRY_INITIAL_DELAY_MS": "1", "RETRY_MAX_DELAY_MS": "2", **settings}
        self.run("producer", "--init")

    def run(self, program, *options, user=(), **settings):
        """The exit status and the standard output; None for a program that does not end."""
        try:
            done = subprocess.run([*user, BIN / program, *options], cwd=self.folder, timeout=SECONDS, text=True,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                                  env={**os.environ, **self.settings, **settings})
        except subprocess.TimeoutExpired:
            return None, ""
        return done.returncode, done.stdout

    def produce(self, count, *options):
        self.run("producer", "-q", "-n", str(count), "--interval-ms", "0", "--seed", "1", *options)

    def send(self, *values, key=None):
        """Each value is a record; `key` belongs to all of them."""
        separator = ["-K", "|"] if key else []
        text = "".join(f"{key}|{v}\n" if key else f"{v}\n" for v in values)
        subprocess.run(["kcat", "-b", KAFKA, "-t", self.topic, "-P", *separator], input=text.encode(), check=True)

    def records(self):
        return subprocess.run(["kcat", "-b", KAFKA, "-t", self.topic, "-C", "-e", "-q", "-o", "beginning"],
                              capture_output=True, check=True).stdout.decode("latin-1").split("\n")

    def journal(self):
        path = pathlib.Path(self.folder, "tracker.events")
        lines = [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []
        return [line for line in lines if "outcome" in line]

    def processed(self):
        return sum(line["outcome"] == "processed" for line in self.journal())


# ---- settings

SPELLINGS = ["", "0", "1", "7", "250", "007", "0.5", "1e3", "10s", "true", "yes", "off", "TRUE", "x", "a, b", " 5 ",
             "never", "all", "warn", "json", "partition"]


def settings():
    with tempfile.TemporaryDirectory(dir=os.getcwd()) as folder:
        def printed(*options):
            done = subprocess.run([BIN / "tracker", "--print-config", *options], cwd=folder, capture_output=True, text=True)
            section, found = "", {}
            for line in done.stdout.splitlines() if done.returncode == 0 else []:
                if match := re.match(r"(\w+):$", line):
                    section = match[1]
                elif match := re.match(r"  (\w+): (.*?)(  #.*)?$", line):
                    found[f"{section}.{match[1]}"] = match[2]
            return found

        def lines(key):
            return [f"{key}={value!r} is {found[key]}" for value in SPELLINGS if (found := printed("-s", f"{key}={value}"))]

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            return [line for found in pool.map(lines, printed()) for line in found]


# ---- answers of the user's code

def command():
    """What becomes of an order after each answer; orders with a plain one are between them."""
    answers = ['{"result": "ok"}', '{"result": "ok", "receipt": "r", "more": 1}', '{"result": "reject"}',
               '{"result": "reject", "error": "no VAT"}', '{"result": "retry"}', '{"result": "retry", "retry_after_ms": 3}',
               '{"result": "OK"}', '{"result": "done"}', '{"result": true}', '{}', '{"result": "ok", "error": "late"}']
    flow = Flow(PROCESSOR_KIND="command", PROCESSOR_COMMAND="exec python3 -u handler.py")
    pathlib.Path(flow.folder, "handler.py").write_text(f"""import json, sys
answers = {answers!r}
for line in sys.stdin:
    asked = json.loads(line)
    n = int(asked["id"].split("/")[2])
    answer = json.loads(answers[n // 3]) if n % 3 == 0 else {{"result": "ok"}}
    print(json.dumps({{"id": asked["id"], **answer}}))
""")
    flow.produce(3 * len(answers))
    flow.run("tracker", "-q", "--drain")
    return [f"{answers[line['kafka_offset'] // 3]} is {line['outcome']}, {line['attempts']} attempts"
            for line in flow.journal() if line["kafka_offset"] % 3 == 0]


def breaker():
    """Programs follow per partition whether orders wait. Here the handler fails for some seconds."""
    flow = Flow(PROCESSOR_KIND="command", PROCESSOR_COMMAND="exec python3 -u handler.py", DLQ_BREAKER_CONSECUTIVE="5",
                DLQ_BREAKER_PAUSE_MS="2000")
    pathlib.Path(flow.folder, "handler.py").write_text("""import json, sys, time
end = time.time() + 5
for line in sys.stdin:
    print(json.dumps({"id": json.loads(line)["id"], "result": "retry" if time.time() < end else "ok"}))
""")
    flow.produce(40)
    tracker = subprocess.Popen([BIN / "tracker", "-q"], cwd=flow.folder, env={**os.environ, **flow.settings},
                               stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    until = time.monotonic() + SECONDS
    while len(flow.journal()) < 40 and time.monotonic() < until:
        time.sleep(0.2)
    tracker.terminate()
    tracker.wait()
    log = map(json.loads, pathlib.Path(flow.folder, "tracker.log").read_text().splitlines())
    return {f"{line['event']} names {name}" for line in log if line.get("event", "").startswith("circuit_breaker.")
            for name in ("partition", "topic") if name in line["metadata"]}


class Endpoint(BaseHTTPRequestHandler):
    """/STATUSES answers each third order with one of them; /login needs one; /schemas is a registry that needs one."""
    protocol_version = "HTTP/1.1"

    def answer(self, status, body=b"", kind="application/json"):
        self.send_response(status)
        self.send_header("content-type", kind)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def is_welcome(self):
        return self.headers["authorization"] == "Basic " + base64.b64encode(b"key:" + self.server.secret).decode()

    def do_POST(self):
        self.rfile.read(int(self.headers["content-length"]))
        if self.path == "/login":
            return self.answer(200 if self.is_welcome() else 401)
        if self.path == "/page":
            return self.answer(200, b"<html><body>Order booked</body></html>", "text/html")
        n = int(self.headers["ce-id"].split("/")[2])
        self.answer(STATUSES[n // 3] if n % 3 == 0 else 204)

    def do_GET(self):
        schema = {"type": "record", "name": "O", "fields": [{"name": "id", "type": "string"}]}
        self.answer(200, json.dumps({"schema": json.dumps(schema)}).encode()) if self.is_welcome() else self.answer(401)

    def log_message(self, *_):
        pass


STATUSES = [200, 201, 202, 204, 206, 300, 302, 303, 307, 400, 402, 404, 405, 406, 408, 409, 410, 411, 412, 413, 415, 418,
            421, 422, 423, 424, 425, 426, 428, 429, 431, 451, 500, 501, 502, 503, 504, 505, 507, 599]


def endpoint(secret=b""):
    server = ThreadingHTTPServer(("127.0.0.1", 0), Endpoint)
    server.secret = secret
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"127.0.0.1:{server.server_port}"


def http():
    flow = Flow(PROCESSOR_KIND="http", PROCESSOR_URL=f"http://{endpoint()}/")
    flow.produce(3 * len(STATUSES))
    flow.run("tracker", "-q", "--drain")
    return [f"{STATUSES[line['kafka_offset'] // 3]} is {line['outcome']}, {line['attempts']} attempts"
            for line in flow.journal() if line["kafka_offset"] % 3 == 0]


def http_page():
    flow = Flow(PROCESSOR_KIND="http", PROCESSOR_URL=f"http://{endpoint()}/page")
    flow.produce(20)
    flow.run("tracker", "-q", "--drain")
    return [f"200 with a page: {flow.processed()} of 20 processed"]


def encoded_secret():
    """People stored a secret as a URL needs it."""
    at = endpoint(b"ab/cd+ef")
    os.environ["API_SECRET"] = "ab%2Fcd%2Bef"
    flow = Flow(PROCESSOR_KIND="http", PROCESSOR_URL="http://key:${env:API_SECRET}@" + at + "/login")
    flow.produce(3)
    flow.run("tracker", "-q", "--drain")
    avro = Flow(ORDER_FORMAT="avro", ORDER_ID_PATH="id", ORDER_REGISTRY_URL="http://key:${env:API_SECRET}@" + at)
    pathlib.Path(avro.folder, "record").write_bytes(b"\0\0\0\0\1\4o1")
    subprocess.run(["kcat", "-b", KAFKA, "-t", avro.topic, "-P", pathlib.Path(avro.folder, "record")], check=True)
    avro.run("tracker", "-q", "--drain")
    return [f"processor.url: {flow.processed()} of 3 processed", f"order.registry_url: {avro.processed()} of 1 processed"]


# ---- files

def state_file():
    """The journal is in a folder where its user can make no file, or its files are mounted one by one."""
    lines = []
    is_root = os.getuid() == 0
    for what in ["no new file", "mounted"] if is_root else ["no new file"]:
        flow = Flow()
        flow.produce(20)
        flow.run("tracker", "-q", "--drain")
        flow.produce(20)
        if what == "mounted":
            user = ["unshare", "-m", "sh", "-c",
                    'for f in tracker.*; do mount --bind "$f" "$f" || exit; done; exec "$0" "$@"']
        else:
            user = ["setpriv", "--reuid=65534", "--clear-groups"] if is_root else []
            for path in pathlib.Path(flow.folder).iterdir():
                os.chown(path, 65534 if is_root else -1, -1)
            os.chmod(flow.folder, 0o555)
        status, _ = flow.run("tracker", "-q", "--drain", user=user)
        os.chmod(flow.folder, 0o755)
        lines.append(f"{what}: exit status {status}, {len(flow.journal())} of 40 journaled")
    return lines


# ---- the monitor and the producer

def order_search():
    flow = Flow(ORDER_FORMAT="json", ORDER_ID_PATH="id", ORDER_CUSTOMER_PATH="customer")
    flow.send('{"id": 1001, "customer": 7}', '{"id": 1002, "customer": 7}')
    flow.run("tracker", "-q", "--drain")
    answers = {id: flow.run("monitor", "--order", id, "--json") for id in ("1001", "7", "8")}
    return [f"--order {id} --json: exit status {status}, {len(out.splitlines())} lines"
            for id, (status, out) in answers.items()]


def key_as_id():
    """Records without an id of their own have the key as their id; serializers write it as JSON."""
    lines = []
    for key in '"A-1"', "A-1", "17":
        flow = Flow(ORDER_FORMAT="json", ORDER_STATUS_PATH="status")
        for status in "created", "paid":
            flow.send(json.dumps({"status": status}), key=key)
        flow.run("tracker", "-q", "--drain")
        found = len(flow.run("monitor", "--order", key, "--json")[1].splitlines())
        lines.append(f"key {key}: {found} events")
    return lines


def seed():
    """The same seed gives the same orders."""
    lines = []
    for options in [], ["--invalid-rate", "0.3"]:
        flow = Flow()
        flow.produce(30, *options)
        text = "\n".join(re.sub(r'"timestamp": ?"?[^",}]*"?', "", r) for r in flow.records())
        lines.append(f"{' '.join(options) or 'valid'}: {uuid.uuid5(uuid.NAMESPACE_OID, text)}")
    return lines


CASES = [settings, command, breaker, http, http_page, encoded_secret, state_file, order_search, key_as_id, seed]


def main():
    chosen = [case for case in CASES if not sys.argv[2:] or case.__name__ in sys.argv[2:]]
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        os.chdir(folder)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            found = pool.map(lambda case: [f"{case.__name__}: {line}" for line in case()], chosen)
            print("\n".join(sorted(line for lines in found for line in lines)))
        os.chdir("/")


main()
