"""Compares the tracker at its default settings with a bare consumer in Go, for endpoints that answer at different speeds.

The tracker also runs with the settings for an existing API, with a filter, and with processor.max_rate.
Over HTTPS, it runs with and without no_answer: reject.
The consumer and the endpoint are in go/. The key of an order is its id, so no order waits for another one.
"""

import contextlib
import functools
import json
import os
import re
from collections.abc import Callable, Iterator
from datetime import datetime
from typing import TYPE_CHECKING, NamedTuple

import trust
from broker import ROOT, clean_environment, run
from contenders import Missing, tool, tracker_words
from measure import Failed, Job, end, last_words, measure, start
from probes import wait_until
from processing import RUN_SECONDS, check_processed, free_port, is_open

if TYPE_CHECKING:
    from bench import Bench

GROUP = "endpoints"
TRACKER = "tracker"
API = "tracker with a token, a path and statuses"
FILTERED = "tracker with processor.body"
LIMITED = "tracker with processor.max_rate"
RELEASED = "released tracker"
ONCE = "tracker with no_answer: reject"
ONCE_ONE_CA = "tracker with no_answer: reject and one CA"
GO = "Go consumer"
GO_RECONNECTING = "Go consumer with a connection for each order"
FILTER = """{number: .order_id, customer: .customer_info.customer_id,
  lines: [.items[] | {type: "Item", sku: .item_id, quantity, price: .unit_price}]}"""
BUILD_SECONDS = 600  # the first build downloads the client of Kafka


class Endpoint(NamedTuple):
    name: str
    path: str
    orders: int  # so many that the start hardly counts: for 15 s at the pace of a quick endpoint, and two minutes of a slow one
    partitions: int = 1  # all orders are in the first
    is_https: bool = False

    def row(self, contender: str) -> str:
        return f"{contender}, {self.name}"

    @property
    def topic(self) -> str:
        return f"bench-{self.path}-{self.orders}"


INSTANT = Endpoint("instant", "instant", 250_000)
STEADY = Endpoint("20 ms", "steady", 45_000)
TAIL = Endpoint("20 ms, 1 in 100 after 1 s", "tail", 30_000)
BUSY = Endpoint("200 ms, backlog in 1 of 6 partitions", "slow", 38_000, partitions=6)
VARYING = Endpoint("0.3 to 3 s", "varying", 4_600)
ENDPOINTS = (INSTANT, STEADY, TAIL, BUSY, VARYING)
QUICK = (INSTANT, STEADY)  # only these can show what a request costs the tracker
HTTPS = Endpoint("HTTPS, 20 ms", "steady", 45_000, is_https=True)
HANDSHAKES = HTTPS._replace(orders=10_000)  # for the contenders that connect for each order
RATES = {rate: Endpoint(f"{rate:,} a second", "instant", 20 * rate) for rate in (5, 100, 1000)}

Contender = Callable[["Bench", str, Endpoint, str], Job]


def orders_for(bench: "Bench", endpoint: Endpoint) -> int:
    return min(endpoint.orders, bench.orders)


def go_program(bench: "Bench", name: str) -> str:
    path = os.path.join(bench.folder, f"go-{name}")
    if not os.path.exists(path):
        go = tool("go", "Go 1.27")
        try:
            run([go, "build", "-buildvcs=false", "-o", path, f"./{name}"], BUILD_SECONDS, cwd=os.path.join(ROOT, "bench", "go"))
        except Failed as e:
            raise Missing(f"bench/go/{name} cannot be built: {e}") from None
    return path


@contextlib.contextmanager
def serving(bench: "Bench", endpoint: Endpoint) -> Iterator[str]:
    """Yields the URL. Each run has a new server, so that the same requests get the late answers."""
    program = go_program(bench, "endpoint")
    folder = os.path.join(bench.folder, "endpoint")
    os.makedirs(folder, exist_ok=True)
    port = free_port()
    process = start([program, f"127.0.0.1:{port}", *(trust.certificate(bench.folder) if endpoint.is_https else ())], folder)
    try:
        wait_until(lambda: process.poll() is not None or is_open(port), "the endpoint")
        if process.poll() is not None:
            raise Failed(f"the endpoint has ended: {last_words(os.path.join(folder, 'out'))}")
        scheme = "https" if endpoint.is_https else "http"
        yield f"{scheme}://127.0.0.1:{port}/{endpoint.path}"
    finally:
        end(process)


def tracker(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    words = tracker_words(bench, endpoint.topic, "processor.kind=http", f"processor.url={url}")
    return Job(words + ["--drain"], os.path.join(folder, "tracker.events"), clean_environment())


def api_tracker(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    job = tracker(bench, folder, endpoint, url)
    settings = ("method=PUT", "path=/{order_id}", "statuses=400: retry, 410: reject", "oauth_client_id=bench",
                "oauth_client_secret=bench", f"oauth_token_url={url.removesuffix(endpoint.path)}token")
    job.argv.extend(f"-sprocessor.{setting}" for setting in settings)
    return job


def filtered_tracker(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    job = tracker(bench, folder, endpoint, url)
    job.argv.append(f"-sprocessor.body={FILTER}")
    return job


def limited_tracker(rate: int, bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    job = tracker(bench, folder, endpoint, url)
    job.argv.append(f"-sprocessor.max_rate={rate}/s")
    return job


def once_tracker(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    job = tracker(bench, folder, endpoint, url)
    job.argv.append("-sprocessor.statuses=no_answer: reject")
    return job


def one_ca_tracker(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    job = once_tracker(bench, folder, endpoint, url)
    job.argv.append(f"-sprocessor.ca_file={trust.certificate(bench.folder)[0]}")
    return job


def journal_rate(path: str) -> float:
    """Returns the orders per second between the first line and the last, so without the start and the stop."""
    with open(path) as f:
        times = [datetime.fromisoformat(json.loads(line)["timestamp"]) for line in f]
    return (len(times) - 1) / max((times[-1] - times[0]).total_seconds(), 0.001)


def released_tracker(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    program = os.path.abspath(os.path.join(os.environ["RELEASED"], "bin", "tracker"))
    if not os.path.exists(program):
        raise Missing(f"RELEASED is not a built checkout: there is no {program}")
    job = tracker(bench, folder, endpoint, url)
    job.argv[0] = program
    return job


def go_consumer(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    return Job([go_program(bench, "consumer"), bench.broker.address, endpoint.topic, url, str(orders_for(bench, endpoint))])


def reconnecting_go_consumer(bench: "Bench", folder: str, endpoint: Endpoint, url: str) -> Job:
    job = go_consumer(bench, folder, endpoint, url)
    job.argv.insert(1, f"-reconnect={trust.curve_of(url)}")
    return job


def run_row(bench: "Bench", contender: Contender, endpoint: Endpoint) -> dict:
    folder = bench.new_folder()
    with serving(bench, endpoint) as url:
        job = contender(bench, folder, endpoint, url)
        if endpoint.is_https:
            job.argv = trust.trusting_words(bench.folder) + job.argv
        figures = measure(job, folder, RUN_SECONDS)
    if job.output:
        check_processed(job.output, orders_for(bench, endpoint))
    if job.output and endpoint in RATES.values():
        figures["journal_rate"] = journal_rate(job.output)
    return figures


def fill(bench: "Bench", endpoint: Endpoint) -> None:
    """The producer spreads its orders over all partitions, so a backlog in one of several is a copy."""
    source = endpoint.topic if endpoint.partitions == 1 else f"{endpoint.topic}-source"
    bench.fill(source, 1, orders_for(bench, endpoint))
    if source == endpoint.topic or endpoint.topic in bench.broker.filled:
        return
    bench.broker.create(endpoint.topic, endpoint.partitions)
    kcat = ["kcat", "-b", bench.broker.address, "-K", "\t"]
    path = os.path.join(bench.folder, source)
    with open(path, "w") as f:
        f.write(run([*kcat, "-C", "-t", source, "-o", "beginning", "-e", "-q"], RUN_SECONDS))
    run([*kcat, "-P", "-t", endpoint.topic, "-p", "0", "-l", path], RUN_SECONDS)
    bench.broker.filled.add(endpoint.topic)


def endpoints(bench: "Bench") -> None:
    contenders: dict[str, Contender] = {TRACKER: tracker, GO: go_consumer}
    if os.environ.get("RELEASED"):
        contenders[RELEASED] = released_tracker
    runs = [(endpoint, name, contender) for endpoint in ENDPOINTS
            for name, contender in (contenders | ({API: api_tracker, FILTERED: filtered_tracker} if endpoint in QUICK else {})).items()]
    runs += [(HTTPS, name, contender) for name, contender in contenders.items()]
    runs += [(HANDSHAKES, ONCE, once_tracker), (HANDSHAKES, ONCE_ONE_CA, one_ca_tracker),
             (HANDSHAKES, GO_RECONNECTING, reconnecting_go_consumer)]
    runs += [(endpoint, LIMITED, functools.partial(limited_tracker, rate)) for rate, endpoint in RATES.items()]
    runs = [(endpoint, name, contender) for endpoint, name, contender in runs if re.search(os.environ.get("ROWS", ""), endpoint.row(name))]
    if not runs:
        raise Failed("ROWS matches no row")
    rows = []
    for endpoint, name, contender in runs:
        fill(bench, endpoint)
        bench.result(GROUP, endpoint.row(name))["orders"] = orders_for(bench, endpoint)
        rows.append((endpoint.row(name), functools.partial(run_row, bench, contender, endpoint)))
    bench.once("warm-up", *rows[0])
    bench.take_turns(GROUP, rows)
