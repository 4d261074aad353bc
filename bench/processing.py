"""Compares the tracker with a processor of the user with the speed of this processor alone.

The tracker drains a topic with each processor. The handlers are those in examples/, the endpoint is nginx with
examples/nginx.conf. The key of an order is its id, so that no order waits for another one with the same key.
"""

import functools
import itertools
import json
import os
import re
import shutil
import socket
import sys

from broker import ROOT, clean_environment, run
from contenders import Missing, tool, topic_of, tracker_words
from measure import Failed, Job, end, measure, start
from probes import wait_until

RUN_SECONDS = 600
IN_FLIGHT = (1, 16, 64)
WINDOW = 256  # default of processor.window, the limit for attempts in progress per partition
SHARE = 5  # slow rows process every fifth order only
WRK_SECONDS = 5
WRK_ORDERS = 1000  # orders that wrk sends in turn
LISTEN = "listen 127.0.0.1:8080;"  # as in examples/nginx.conf


class Row:
    """`job` takes (bench, folder, row) like in contenders.py. `in_flight`: attempts in progress, or connections."""

    def __init__(self, name, job, in_flight=None, handler=None, share=SHARE):
        self.name = name
        self.job = job
        self.in_flight = in_flight
        self.handler = handler
        self.share = share


def example(name):
    return os.path.join(ROOT, "examples", name)


def topic_for(bench, row):
    """Returns a topic with as many orders as the row processes."""
    return topic_of(1) if row.share == 1 else f"bench-1-of-{row.share}"


def orders_for(bench, row):
    return max(bench.orders // row.share, 1)


# ---- commands


def handler_in_c(bench):
    path = os.path.join(bench.folder, "handler")
    if not os.path.exists(path):
        run([os.environ.get("CC", "cc"), "-O2", "-o", path, example("handler.c")], 60)
    return [path]


def handler_in_python(bench):
    return [sys.executable, example("handler.py")]


def handler_in_jq(bench):
    return [tool("jq", "package jq"), "--unbuffered", "-c", "-f", example("handler.jq")]


def quoted(words):
    return " ".join(f"'{word}'" for word in words)


def drain(bench, folder, row, *settings):
    if row.in_flight:
        settings += (f"processor.max_in_flight={row.in_flight}",)
    return Job(tracker_words(bench, topic_for(bench, row), *settings) + ["--drain"], os.path.join(folder, "tracker.events"),
               clean_environment())


def simulate(bench, folder, row):
    return drain(bench, folder, row, "processor.kind=simulate")


def command(bench, folder, row):
    return drain(bench, folder, row, "processor.kind=command", f"processor.command=exec {quoted(row.handler(bench))}")


def requests_file(bench, row):
    """Returns a file with the requests that a command reads, as the tracker writes them."""
    path = os.path.join(bench.folder, "requests")
    if not os.path.exists(path):
        folder = bench.new_folder()
        words = f"tee {quoted([path])} | {quoted(handler_in_c(bench))}"
        measure(drain(bench, folder, row, "processor.kind=command", f"processor.command={words}"), folder, RUN_SECONDS)
    return path


def handler_alone(bench, folder, row):
    output = os.path.join(folder, "answers")
    words = [*row.handler(bench)]
    return Job(["sh", "-c", 'exec "$@" <"$0" >answers', requests_file(bench, row), *words], output)


# ---- the endpoint


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


def is_open(port):
    with socket.socket() as s:
        return s.connect_ex(("127.0.0.1", port)) == 0


def endpoint_url(bench):
    """Starts the endpoint once for all rows; end_endpoint stops it."""
    if bench.endpoint:
        return bench.endpoint[1]
    nginx = shutil.which("nginx") or "/usr/sbin/nginx"
    if not os.path.exists(nginx):
        raise Missing(f"no nginx here (package nginx-light){bench.not_installed}")
    port = free_port()
    folder = os.path.join(bench.folder, "nginx")
    os.makedirs(folder, exist_ok=True)
    with open(example("nginx.conf")) as f:
        text = f.read()
    if LISTEN not in text:
        raise Failed(f"examples/nginx.conf has no '{LISTEN}'")
    with open(os.path.join(folder, "nginx.conf"), "w") as f:
        f.write(text.replace(LISTEN, f"listen 127.0.0.1:{port};"))
    process = start([nginx, "-p", folder, "-c", "nginx.conf"], folder)
    bench.endpoint = process, f"http://127.0.0.1:{port}/orders"
    wait_until(lambda: is_open(port) or process.poll() is not None, "nginx")
    if process.poll() is not None:
        bench.endpoint = None
        raise Failed(f"nginx ended with status {process.returncode}")
    return bench.endpoint[1]


def end_endpoint(bench):
    if bench.endpoint:
        end(bench.endpoint[0])
    bench.endpoint = None


def http(bench, folder, row):
    return drain(bench, folder, row, "processor.kind=http", f"processor.url={endpoint_url(bench)}")


# Each thread sends the same orders in turn, with headers like the tracker's.
WRK_SCRIPT = """local requests = {}
local headers = {
  ["content-type"] = "application/json", ["ce-specversion"] = "1.0", ["ce-id"] = "bench-1/0/1000000",
  ["ce-source"] = "kafka:bench-1", ["ce-type"] = "order.created", ["ce-time"] = "2026-01-01T00:00:00.000Z",
  ["idempotency-key"] = "bench-1/0/1000000", ["order-attempt"] = "1",
  ["traceparent"] = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
}
local sent = 0
function init(args)
  for line in io.lines(args[1]) do
    requests[#requests + 1] = wrk.format("POST", nil, headers, line)
  end
end
function request()
  sent = sent + 1
  return requests[sent % #requests + 1]
end
function done(summary)
  local e = summary.errors
  io.write(string.format('{"requests":%d,"us":%d,"errors":%d}\\n', summary.requests, summary.duration,
                         e.connect + e.read + e.write + e.status + e.timeout))
end
"""


def first_orders(bench):
    path = os.path.join(bench.folder, "first-values")
    if not os.path.exists(path):
        with open(bench.values_file()) as values, open(path, "w") as f:
            f.writelines(itertools.islice(values, WRK_ORDERS))
    return path


def wrk_job(bench, folder, row):
    script = os.path.join(folder, "post.lua")
    with open(script, "w") as f:
        f.write(WRK_SCRIPT)
    wrk = shutil.which("wrk")
    if not wrk:
        raise Missing(f"wrk is not installed (package wrk){bench.not_installed}")
    return Job([wrk, "-t", "1", "-c", str(row.in_flight), "-d", f"{WRK_SECONDS}s", "-s", script, endpoint_url(bench), "--",
                first_orders(bench)])


def wrk_figures(said, figures, orders):
    """wrk runs for a fixed time. Returns the figures for this many orders at its rate."""
    found = re.search(r'^\{"requests".*\}$', said, re.MULTILINE)
    if not found:
        raise Failed("wrk did not say how many requests it made")
    done = json.loads(found[0])
    if done["errors"] or not done["requests"]:
        raise Failed(f"wrk: {done['errors']} errors, {done['requests']} requests")
    part = orders / done["requests"]
    return figures | {"seconds": done["us"] / 1e6 * part, "cpu_seconds": figures["cpu_seconds"] * part,
                      "own_cpu_seconds": figures["own_cpu_seconds"] * part}


# ---- the race


def check_processed(journal, orders):
    """Fails if orders became dead letters after retries: the figures would be worthless."""
    with open(journal, "rb") as f:
        lines = sum(b'"outcome":"processed"' in line for line in f)
    if lines != orders:
        raise Failed(f"{lines} orders processed of {orders}")


def run_row(bench, row):
    folder = bench.new_folder()
    job = row.job(bench, folder, row)
    orders = orders_for(bench, row)
    bench.result("processing", row.name)["orders"] = orders
    figures = measure(job, folder, RUN_SECONDS)
    if row.job is wrk_job:
        with open(os.path.join(folder, "out")) as f:
            return wrk_figures(f.read(), figures, orders)
    if row.job is not handler_alone:
        check_processed(job.output, orders)
    return figures


ROWS = [
    Row("simulate", simulate, share=1),
    *[Row(f"command, C, {n} in flight", command, n, handler_in_c, SHARE if n == 1 else 1)
      for n in (*IN_FLIGHT, WINDOW)],
    *[Row(f"command, Python, {n} in flight", command, n, handler_in_python) for n in IN_FLIGHT],
    Row("Python handler, from a file", handler_alone, handler=handler_in_python),
    *[Row(f"command, jq, {n} in flight", command, n, handler_in_jq) for n in IN_FLIGHT],
    *[Row(f"http, nginx, {n} in flight", http, n) for n in IN_FLIGHT],
    *[Row(f"wrk, nginx, {n} connections", wrk_job, n) for n in IN_FLIGHT],
]


def processing(bench):
    for row in {row.share: row for row in ROWS}.values():
        bench.fill(topic_for(bench, row), 1, orders_for(bench, row))
    bench.values_file()
    try:
        bench.once("warm-up", ROWS[0].name, lambda: run_row(bench, ROWS[0]))
        bench.take_turns("processing", [(row.name, functools.partial(run_row, bench, row)) for row in ROWS])
    finally:
        end_endpoint(bench)
