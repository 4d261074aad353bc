"""The trace: catching up, memory, how soon a record and a commit are journaled, requests when idle, and discovery.

Catching up takes twice the benchmark's orders: a million by default. The other figures are measured on a second
Kafka with 500 topics and 200 groups, which logs each request. --trace-percent scales that part.
"""

import json
import math
import os
import subprocess
import sys
import time
from typing import TYPE_CHECKING, Callable

from broker import ROOT, Broker, clean_environment, program
from contenders import tool, tracker_words
from measure import Failed, Job, end, measure, size_of, start
from probes import holds, wait_until

sys.path.insert(0, os.path.join(ROOT, "tests", "support"))
import kafka_admin  # noqa: E402

if TYPE_CHECKING:
    from bench import Bench

Figures = dict[str, float]

RUN_SECONDS = 600
TOPICS = ["trace-a", "trace-b", "trace-c"]
ONE_TOPIC = "trace-all"
SERVICES = 10
ALL_TOPICS, ALL_GROUPS = 500, 200
IDLE_SECONDS = 60  # all other groups are asked once in this time
SAMPLES = 15
SAMPLE_PAUSE_SECONDS = 0.73  # no multiple of the trace's intervals
LOG_REQUESTS = "-Dorg.slf4j.simpleLogger.log.kafka.request.logger=debug"

FIGURES = "trace figures"  # the group of the results that only the goals show
TRACE = "trace, three topics"
TRACKER = "tracker --drain, one topic"
KCAT = "kcat, one topic"


def write_settings(folder: str, address: str, topics: list[str], keys: str) -> list[str]:
    """Returns the options that name the file."""
    path = os.path.join(folder, "trace.yaml")
    with open(path, "w") as f:
        f.write(f"kafka: {{broker: '{address}'}}\ntrace:\n  topics:\n")
        f.writelines(f"    {topic}: {{{keys}}}\n" for topic in topics)
    return ["-c", path]


def count_records(journal: str) -> int:
    with open(journal, "rb") as f:
        return sum(b'"trace.record"' in line[:100] for line in f)


# ---- catching up


def run_trace(bench: "Bench", records: int) -> Figures:
    folder = bench.new_folder()
    journal = os.path.join(folder, "trace.events")
    settings = write_settings(folder, bench.broker.address, TOPICS, "format: builtin")
    figures = measure(Job(program("tracker") + settings + ["--drain"], journal, clean_environment()), folder, RUN_SECONDS)
    if count_records(journal) != records:
        raise Failed(f"{count_records(journal)} lines for {records} records")
    return figures


def run_tracker(bench: "Bench") -> Figures:
    folder = bench.new_folder()
    job = Job(tracker_words(bench, ONE_TOPIC) + ["--drain"], os.path.join(folder, "tracker.events"), clean_environment())
    return measure(job, folder, RUN_SECONDS)


def run_kcat(bench: "Bench") -> Figures:
    folder = bench.new_folder()
    words = [tool("kcat", "package kcat"), "-C", "-b", bench.broker.address, "-t", ONE_TOPIC, "-q", "-o", "beginning", "-e"]
    job = Job(["sh", "-c", '"$@" >values && sync values', "sh", *words], os.path.join(folder, "values"))
    return measure(job, folder, RUN_SECONDS)


def run_monitor(bench: "Bench", records: int) -> Figures:
    run_trace(bench, records)
    folder = os.path.join(bench.folder, "run")
    words = [os.path.join(ROOT, "bin", "monitor"), "-c", "trace.yaml", "--services", "--json"]
    return measure(Job(words, env=clean_environment(MONITOR_INDEX_FOLDER="store")), folder, RUN_SECONDS)


def catch_up(bench: "Bench") -> None:
    """Each record is another order that is still open. One of the services has taken none of them."""
    share = bench.orders * 2 // len(TOPICS)
    records = share * len(TOPICS)
    bench.say(f"filling topics with {records:,} orders, twice")
    bench.broker.fill(ONE_TOPIC, 1, records)
    for seed, topic in enumerate(TOPICS, 1):
        bench.broker.fill(topic, 1, share, seed)
        for service in range(SERVICES):
            kafka_admin.commit(bench.broker.address, f"service-{service}", topic, 0, share if service else 0)
    rows = [(TRACE, lambda: run_trace(bench, records)), (TRACKER, lambda: run_tracker(bench)),
            (KCAT, lambda: run_kcat(bench))]
    for name, _ in rows:
        bench.result("trace", name)["orders"] = records
    bench.once("warm-up", TRACE, rows[0][1])
    bench.take_turns("trace", rows)
    bench.once(FIGURES, "monitor", lambda: run_monitor(bench, records))


# ---- a large cluster


def scaled(bench: "Bench", usual: int, least: int = 1) -> int:
    return max(math.ceil(usual * bench.trace_percent / 100), least)


def send(address: str, topic: str, values: list[str]) -> None:
    subprocess.run(["kcat", "-P", "-b", address, "-t", topic], input="\n".join(values) + "\n", text=True, timeout=60,
                   check=True)


def fill_cluster(address: str, topics: int, groups: int) -> None:
    """Three topics have the same orders, and the others something else. The other groups read those."""
    others = [f"other-{i}" for i in range(topics - len(TOPICS))]
    for topic in TOPICS + others:
        kafka_admin.create(address, topic, [[1]])
    for topic in TOPICS:
        send(address, topic, [json.dumps({"orderId": f"A-{i}", "status": topic, "total": 5}) for i in range(2000)])
    for topic in others:
        send(address, topic, [json.dumps({"sensor": f"{topic}-{i}", "value": i}) for i in range(200)])
    for i in range(groups):
        kafka_admin.commit(address, f"group-{i}", TOPICS[i % len(TOPICS)] if i < SERVICES else others[i], 0, 1)


def discover(bench: "Bench", address: str) -> Figures:
    folder = bench.new_folder()
    figures = measure(Job(program("tracker", f"kafka.broker={address}") + ["--discover"], env=clean_environment()),
                      folder, RUN_SECONDS)
    if not all(holds(os.path.join(folder, "out"), topic) for topic in TOPICS):
        raise Failed("it has not found the topics with orders")
    return figures


def requests_per_second(kafka: Broker, seconds: int) -> float:
    path = os.path.join(kafka.folder, "kafka.log")
    before = size_of(path)
    time.sleep(seconds)
    with open(path, "rb") as f:
        f.seek(before)
        count = sum(b'"clientId":"order-tracker"' in line for line in f)
    if count == 0:
        raise Failed("the broker has logged no request")
    return count / seconds


def longest_delay(journal: str, act: Callable[[int], str], samples: int) -> float:
    """Returns the most seconds from the end of `act` until the journal has the text that it returns."""
    delays = []
    for i in range(samples):
        time.sleep(SAMPLE_PAUSE_SECONDS)
        text = act(i)
        began = time.monotonic()
        wait_until(lambda: holds(journal, text), f"a line with {text}")
        delays.append(time.monotonic() - began)
    return max(delays)


def follow(bench: "Bench", kafka: Broker) -> Figures:
    """All services but the first have a member, which commits nothing."""
    folder = bench.new_folder()
    journal = os.path.join(folder, "trace.events")
    address = kafka.address

    def new_record(i: int) -> str:
        send(address, TOPICS[i % len(TOPICS)], [json.dumps({"orderId": f"new-{i}"})])
        return f'"order_id":"new-{i}"'

    def new_commit(i: int) -> str:
        kafka_admin.commit(address, "group-0", TOPICS[0], 0, 100 + i)
        return f'"commits":[{100 + i}]'

    running = [start(["kcat", "-b", address, "-G", f"group-{i}", "-X", "enable.auto.commit=false", "-q", "-f", "",
                      TOPICS[i % len(TOPICS)]], folder) for i in range(1, SERVICES)]
    try:
        settings = write_settings(folder, address, TOPICS, "id_path: orderId")
        running.append(start(program("tracker") + settings, folder, clean_environment()))
        wait_until(lambda: holds(os.path.join(folder, "trace.log"), '"caught_up":true'), "catching up")
        return {"record_seconds": longest_delay(journal, new_record, scaled(bench, SAMPLES)),
                "commit_seconds": longest_delay(journal, new_commit, scaled(bench, SAMPLES)),
                "requests_per_second": requests_per_second(kafka, scaled(bench, IDLE_SECONDS))}
    finally:
        for process in running:
            end(process)


def large_cluster(bench: "Bench") -> None:
    kafka = Broker(os.path.join(bench.folder, "large"))
    topics, groups = scaled(bench, ALL_TOPICS, len(TOPICS)), scaled(bench, ALL_GROUPS, SERVICES)
    try:
        bench.say(f"starting a Kafka with {topics} topics and {groups} groups")
        kafka.start(LOG_REQUESTS)
        fill_cluster(kafka.address, topics, groups)
        bench.once(FIGURES, "discovery", lambda: discover(bench, kafka.address))
        bench.once(FIGURES, "running", lambda: follow(bench, kafka))
    finally:
        kafka.stop()


def trace(bench: "Bench") -> None:
    catch_up(bench)
    large_cluster(bench)
