#!/usr/bin/env python3
"""Compares the speed of producer and tracker with other programs, on the same machine and with the same Kafka.

    bench.py [--rounds N] [--orders N] [--trace-percent N] [--json FILE] [WHAT]...

WHAT: tracker, producer, processing, endpoints, latency, startup, recovery, memory, idle, trace, store, monitor,
month, redrive, large_cluster; default: all. processing includes endpoints, for which --orders is only an upper limit.
--trace-percent scales the second half of trace: its 500 topics, its 200 groups, and how long it is measured.

Starts a Kafka of its own and stops it at the end. Contenders take turns (A B C A B C).
Prints tables in Markdown and writes all rounds to FILE (default: build/bench.json). The variable MONTH has options for
month.py, as in `make bench B=month MONTH="--orders-a-day 100000"`. MONITOR, REDRIVE and LARGE_CLUSTER have those for
the programs of these names.

The orders are those of `bin/producer --seed 1`, and all consumers find them in memory. All senders use the producer's
settings of librdkafka; each record has a key and seven headers, about 280 bytes. Columns, medians of all rounds:

  msg/s                  orders divided by the time from the start of the process to its end, with joining the group, the
                         last fsync and leaving the group; to the last order in the file if the program does not end
  of ours                msg/s divided by that of the first row
  msg/s after the first  from the first byte in the output file, so without start-up
  CPU                    user and system time of the process, without the broker
  peak MB                largest resident memory; never below that of the benchmark at the fork, about 20
  MB written             size of the output file; for senders, of the topic's compressed segments
  p50, p99, ...          from the producer's timestamp to the return of the first fsync that began after the line was
                         written, without the first second of each round
  % of a core            of all threads over 10 s

Environment: RDKAFKA_PERFORMANCE=path of librdkafka's program, else it is searched in $PATH or compiled from the example
in Debian's librdkafka-dev; PEER_TRACKER=path of another tracker, which reads KAFKA_BROKER, KAFKA_TOPIC and
KAFKA_CONSUMER_GROUP and writes logs/tracker.events or tracker.events; RELEASED=path of a built checkout, whose tracker
runs next to ours in the part endpoints, and whose monitor replaces the last release in the part store; ROWS, a regular
expression for the rows of endpoints and of tracker; NO_INSTALL=1: missing programs are not installed.

Exit status: 0 all was measured, 1 one of our programs could not be measured, 2 wrong usage.
"""

import argparse
import json
import os
import shlex
import re
import shutil
import signal
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
sys.dont_write_bytecode = True
import endpoints  # noqa: E402
import goals  # noqa: E402
import machine  # noqa: E402
import processing  # noqa: E402
import probes  # noqa: E402
import store  # noqa: E402
import tracing  # noqa: E402
from broker import ROOT, Broker, run  # noqa: E402
from contenders import CONSUMERS, PRODUCERS, Missing, topic_of  # noqa: E402
from measure import Failed, count_lines, measure, size_of  # noqa: E402
from report import (  # noqa: E402
    ENDPOINT_COLUMNS, IDLE_COLUMNS, LATENCY_COLUMNS, MEMORY_COLUMNS, PROCESSING_COLUMNS, RECOVERY_COLUMNS, RUN_COLUMNS,
    STARTUP_COLUMNS, STORE_COLUMNS, tabulate,
)

RUN_SECONDS = 600
ENDING_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class Bench:
    """What all measurements share: the broker, the folder, and the results."""

    def __init__(self, options, folder):
        self.orders = options.orders
        self.rounds = options.rounds
        self.trace_percent = options.trace_percent
        self.folder = folder
        self.broker = Broker(folder)
        self.not_installed = ""
        self.results = []
        self.journal_bytes = 0  # size of the first contender's journal
        self.first = None  # see first_record
        self.endpoint = None  # see processing.py
        self.registry = None  # address of the schema registry, see avro.py
        self.descriptor_file = None  # see protobuf.py

    @staticmethod
    def say(text):
        print(f"bench: {text}", file=sys.stderr, flush=True)

    def fill(self, topic, partitions, orders):
        if topic not in self.broker.filled:
            self.say(f"filling a topic of {partitions} partition{'s' * (partitions != 1)} with {orders:,} orders")
            self.broker.fill(topic, partitions, orders)

    def read_to(self, name, form):
        """Writes all orders to a file, in kcat's format `form`."""
        path = os.path.join(self.folder, name)
        if not os.path.exists(path):
            with open(path, "w") as f:
                subprocess.run(["kcat", "-C", "-b", self.broker.address, "-t", topic_of(1), "-o", "beginning", "-e", "-q",
                                "-f", form],
                               stdout=f, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=RUN_SECONDS, check=True)
        return path

    def values_file(self):
        """A file of all orders, one per line."""
        return self.read_to("values", "%s\\n")

    def keyed_file(self):
        """The same with each order's key and a tab before it; JSON has no tabs."""
        return self.read_to("keyed", "%k\\t%s\\n")

    def first_record(self):
        """Returns the first order's key and headers, as name=value."""
        if self.first is None:
            said = run(["kcat", "-C", "-b", self.broker.address, "-t", topic_of(1), "-o", "beginning", "-c", "1", "-q",
                        "-f", "%k\\t%h\\n"], RUN_SECONDS)
            key, headers = said.strip().split("\t")
            self.first = key, headers.split(",")
        return self.first

    def new_folder(self):
        """Returns an empty folder, after all earlier data is on the disk."""
        path = os.path.join(self.folder, "run")
        shutil.rmtree(path, ignore_errors=True)
        os.mkdir(path)
        os.sync()
        return path

    def result(self, group, name):
        for result in self.results:
            if (result["group"], result["name"]) == (group, name):
                return result
        result = {"group": group, "name": name, "orders": self.orders, "rounds": []}
        self.results.append(result)
        return result

    def problem(self, group, name, e):
        """Leaves a contender out from now on. A missing rival is not an error of the product."""
        result = self.result(group, name)
        result["problem"] = str(e)
        result["is_missing"] = isinstance(e, Missing)
        self.say(f"{name}: {e}")

    def take_turns(self, group, rows):
        """rows: (name, function that returns the figures of one round)."""
        for i in range(self.rounds):
            for name, run_it in rows:
                self.once(group, name, run_it, f"round {i + 1} of {self.rounds}: ")

    def once(self, group, name, run_it, which=""):
        result = self.result(group, name)
        if "problem" in result:
            return
        self.say(f"{which}{name}")
        try:
            result["rounds"].append(run_it())
        except (Missing, Failed) as e:
            self.problem(group, name, e)


def check_lines(bench, job):
    """Fails if lines are missing, or if our tracker has refused orders: the figures would be worthless."""
    lines = count_lines(job.output) if os.path.exists(job.output) else 0
    if lines != bench.orders:
        raise Failed(f"{lines} lines for {bench.orders} orders")
    if "--drain" in job.argv:
        processing.check_processed(job.output, bench.orders)


def run_row(bench, row):
    folder = bench.new_folder()
    job = row.job(bench, folder, row)
    figures = measure(job, folder, RUN_SECONDS)
    if job.is_lines and not bench.result("tracker", row.name)["rounds"]:
        check_lines(bench, job)
    if row is CONSUMERS[0]:
        bench.journal_bytes = size_of(job.output)
    return figures


def race(bench, group, rows):
    """The first contender has an extra run before the rounds, since a broker is slower for its first clients."""
    bench.once("warm-up", rows[0].name, lambda: run_row(bench, rows[0]))
    bench.take_turns(group, [(row.name, lambda row=row: run_row(bench, row)) for row in rows])


def bench_tracker(bench):
    rows = CONSUMERS[:1] + [row for row in CONSUMERS[1:] if re.search(os.environ.get("ROWS", ""), row.name)]
    for partitions in sorted({row.partitions for row in rows}):
        bench.fill(topic_of(partitions), partitions, bench.orders)
    bench.values_file()
    race(bench, "tracker", rows)


def bench_producer(bench):
    bench.fill(topic_of(1), 1, bench.orders)
    bench.values_file()
    bench.keyed_file()
    race(bench, "producer", PRODUCERS)


def run_own_program(bench: Bench, name: str, variable: str, *options: str) -> None:
    """The parts about the monitor and about a large cluster are programs of their own. The variable has further options."""
    options += tuple(shlex.split(os.environ.get(variable, "")))
    status = subprocess.run([os.path.join(HERE, f"{name}.py"), *options], stdin=subprocess.DEVNULL, check=False).returncode
    if status != 0:
        bench.problem(name, name, Failed(f"status {status}"))


def bench_month(bench: Bench) -> None:
    for name in "month", "month_fields":
        run_own_program(bench, name, "MONTH")


# name: function, table (title, columns, the row that others are compared with), whether it needs Kafka
BENCHES = {
    "tracker": (bench_tracker, ("reading", RUN_COLUMNS, CONSUMERS[0].name), True),
    "producer": (bench_producer, ("sending", RUN_COLUMNS, PRODUCERS[0].name), True),
    "processing": (processing.processing, ("processing", PROCESSING_COLUMNS, None), True),
    "endpoints": (endpoints.endpoints, ("endpoints, default settings", ENDPOINT_COLUMNS, None), True),
    "latency": (probes.latency, ("producer's timestamp to durable line", LATENCY_COLUMNS, None), True),
    "startup": (probes.startup, ("start-up", STARTUP_COLUMNS, None), True),
    "recovery": (probes.recovery, ("restart after kill -9", RECOVERY_COLUMNS, None), True),
    "memory": (probes.memory, ("resident memory", MEMORY_COLUMNS, None), True),
    "idle": (probes.idle, ("idle", IDLE_COLUMNS, None), True),
    "trace": (tracing.trace, ("catching up", RUN_COLUMNS, tracing.TRACE), True),
    "store": (store.store, ("the monitor's store", STORE_COLUMNS, None), True),
    "monitor": (lambda bench: run_own_program(bench, "monitor", "MONITOR"), None, False),
    "month": (bench_month, None, False),
    "redrive": (lambda bench: run_own_program(bench, "redrive", "REDRIVE", f"--rounds={bench.rounds}", bench.broker.address),
                None, True),
    "large_cluster": (lambda bench: run_own_program(bench, "large_cluster", "LARGE_CLUSTER"), None, False),
}


def print_table(bench, what):
    table = BENCHES[what][1]
    results = [r for r in bench.results if r["group"] == what]
    if table and results:
        head, columns, ours = table
        print("\n".join(["", *tabulate(columns, head, results, ours)]), flush=True)


def positive(text):
    value = int(text)
    if value < 1:
        raise argparse.ArgumentTypeError(f"not above 0: {text}")
    return value


def parse(argv):
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=positive, default=5)
    parser.add_argument("--orders", type=positive, default=500000)
    parser.add_argument("--trace-percent", type=positive, default=100)
    parser.add_argument("--json", default=os.path.join(ROOT, "build", "bench.json"))
    parser.add_argument("what", nargs="*", metavar="WHAT", help=", ".join(BENCHES))
    options = parser.parse_args(argv)
    for what in options.what:
        if what not in BENCHES:
            parser.error(f"no such bench: {what} (there are {', '.join(BENCHES)})")
    options.what = options.what or list(BENCHES)
    if "processing" in options.what and "endpoints" not in options.what:
        options.what.insert(options.what.index("processing") + 1, "endpoints")
    return options


def interrupt(number, frame):
    raise KeyboardInterrupt


def set_signals(handler):
    for number in ENDING_SIGNALS:
        signal.signal(number, handler)


def start_kafka(bench):
    """Delays signals: a Kafka that is still starting could not be stopped."""
    came = []
    set_signals(lambda number, frame: came.append(number))
    try:
        bench.say("starting Kafka")
        bench.broker.start()
    finally:
        set_signals(interrupt)
    if came:
        raise KeyboardInterrupt


def install(bench):
    """Installs packages. Without a required one the benchmark fails; a missing rival has its reason in the table."""
    log = os.path.join(bench.folder, "packages.log")
    script = '. scripts/lib/packages.sh; need_packages "$0" "$1" "${@:2}" >&2 || { echo "$install_error" >&2; exit 1; }'
    may = "no" if os.environ.get("NO_INSTALL") else "yes"
    run(["bash", "-c", script, log, may, "build", "java", "bench"], 600, cwd=ROOT)
    try:
        run(["bash", "-c", script, log, may, "rivals"], 600, cwd=ROOT)
    except Failed as e:
        bench.not_installed = f": {str(e).splitlines()[-1]}"


def save(bench, facts, path):
    with open(path, "w") as f:
        json.dump({"version": 1, "machine": facts, "orders": bench.orders, "rounds": bench.rounds,
                   "results": bench.results}, f, indent=1)


def run_benches(bench, options):
    install(bench)
    facts = machine.facts(bench.folder, bench.orders)
    if any(BENCHES[what][2] for what in options.what):
        start_kafka(bench)
    print(f"{machine.in_words(facts)}.\n{bench.orders:,} orders, {bench.rounds} round{'s' * (bench.rounds != 1)}.",
          flush=True)
    for what in options.what:
        BENCHES[what][0](bench)
        print_table(bench, what)
        save(bench, facts, options.json)
    print("\n".join(["", *goals.table_of(bench.results)]), flush=True)
    bench.say(f"all rounds are in {options.json}")
    return 1 if any("problem" in r and not r["is_missing"] for r in bench.results) else 0


def main(argv):
    options = parse(argv)
    set_signals(interrupt)
    os.makedirs(os.path.join(ROOT, "build"), exist_ok=True)
    # In build/, since /tmp may be in memory.
    folder = tempfile.mkdtemp(prefix="bench.", dir=os.path.join(ROOT, "build"))
    bench = Bench(options, folder)
    try:
        return run_benches(bench, options)
    except Failed as e:
        bench.say(str(e))
        return 1
    except KeyboardInterrupt:
        bench.say("interrupted")
        return 130
    finally:
        set_signals(lambda *_: None)
        bench.broker.stop()
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
