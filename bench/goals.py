"""The goals of the programs, and whether they were reached."""

from collections.abc import Callable

import endpoints
from report import figures, median, rate, table, Column
from tracing import FIGURES, TRACE, TRACKER

GO_REFERENCE_RATE = 18600  # the Go reference tracker, on two cores with its broker, without validation and fsync
FSYNC_INTERVAL_MS = 200  # the default of tracker.fsync_interval_ms
MB = 1e6

# rows of the senders
CONSTANT = "rdkafka_performance -P, one record"
FROM_A_FILE = "kcat -P, the same from a file"
UNCOMPRESSED = ", uncompressed"

# rows of the processors
PYTHON = "command, Python, 64 in flight"
PYTHON_ALONE = "Python handler, from a file"
C = "command, C, 64 in flight"
HTTP = "http, nginx, 64 in flight"


class Results:
    def __init__(self, results):
        self.results = {(r["group"], r["name"]): r for r in results}

    def rounds(self, group, name):
        return self.results.get((group, name), {"rounds": []})["rounds"]

    def median(self, group, name, figure):
        """Returns None if it was not measured."""
        result = self.results.get((group, name))
        return median(figures(Column("", figure, str), result)) if result else None

    def rate(self, group, name):
        return self.median(group, name, rate)


def over(a, b):
    return a / b if a and b else None


def against_go(r):
    return over(r.rate("tracker", "tracker"), r.rate("tracker", "PEER_TRACKER") or GO_REFERENCE_RATE)


def against_disk(r):
    return over(r.rate("tracker", "tracker"), r.rate("tracker", "dd conv=fdatasync, the journal's bytes"))


def against_rsyslog(r):
    return over(r.rate("tracker", "tracker, events_payload: raw"), r.rate("tracker", "rsyslog imkafka to omfile"))


def cpu(r):
    return r.median("tracker", "tracker", lambda a_round, result: a_round["cpu_seconds"] * 1e6 / result["orders"])


def peak(name, group="tracker"):
    def largest(r):
        return max((a_round["peak_bytes"] / MB for a_round in r.rounds(group, name)), default=None)

    return largest


def growth(r):
    """Returns the memory in the last quarter divided by that in the second. Everything still grows in the first."""
    for (group, _), result in r.results.items():
        if group == "memory" and result["rounds"]:
            last = result["rounds"][0]
            return over(last["quarter4_bytes"], last["quarter2_bytes"])
    return None


def against_sender(name, suffix=""):
    return lambda r: over(r.rate("producer", f"producer{suffix}"), r.rate("producer", f"{name}{suffix}"))


def value(group, name, key):
    return lambda r: r.median(group, name, lambda a_round, _: a_round[key])


def against_handler(r):
    return over(r.rate("processing", PYTHON), r.rate("processing", PYTHON_ALONE))


def against_tracker(r):
    return over(r.rate("trace", TRACE), r.rate("trace", TRACKER))


def processing_rate(name):
    return lambda r: r.rate("processing", name)


def processing_cpu(name):
    return lambda r: r.median("processing", name, lambda a_round, result: a_round["own_cpu_seconds"] * 1e6 / result["orders"])


def against_go_consumer(endpoint: endpoints.Endpoint) -> Callable[[Results], float | None]:
    ours, theirs = endpoint.row(endpoints.TRACKER), endpoint.row(endpoints.GO)
    return lambda r: over(r.rate(endpoints.GROUP, ours), r.rate(endpoints.GROUP, theirs))


def against_default_settings(endpoint: endpoints.Endpoint, contender: str) -> Callable[[Results], float | None]:
    other, usual = endpoint.row(contender), endpoint.row(endpoints.TRACKER)
    return lambda r: over(r.rate(endpoints.GROUP, other), r.rate(endpoints.GROUP, usual))


def against_reconnecting_go(r: Results) -> float | None:
    ours, theirs = (endpoints.HANDSHAKES.row(name) for name in (endpoints.ONCE, endpoints.GO_RECONNECTING))
    return over(r.rate(endpoints.GROUP, ours), r.rate(endpoints.GROUP, theirs))


def cost_of_system_cas(r: Results) -> float | None:
    usual, one = (endpoints.HANDSHAKES.row(name) for name in (endpoints.ONCE, endpoints.ONCE_ONE_CA))
    return over(value(endpoints.GROUP, usual, "cpu_seconds")(r), value(endpoints.GROUP, one, "cpu_seconds")(r))


def used_of(rate: int) -> Callable[[Results], float | None]:
    measured = value(endpoints.GROUP, endpoints.RATES[rate].row(endpoints.LIMITED), "journal_rate")
    return lambda r: over(measured(r), rate)


def peak_with(endpoint: endpoints.Endpoint) -> Callable[[Results], float | None]:
    return peak(endpoint.row(endpoints.TRACKER), endpoints.GROUP)


# goal, function, 1: at least or -1: at most, limit, format
GOALS = [
    ("tracker, times the Go reference", against_go, +1, 7, "{:.2f}"),
    ("tracker, of dd's rate for the same bytes", against_disk, +1, 0.7, "{:.2f}"),
    ("tracker with payload raw, of rsyslog imkafka", against_rsyslog, +1, 0.75, "{:.2f}"),
    ("tracker, CPU µs per message", cpu, -1, 9, "{:.2f}"),
    ("tracker, peak MB", peak("tracker"), -1, 150, "{:.0f}"),
    ("tracker with 12 partitions, peak MB", peak("tracker, 12 partitions"), -1, 150, "{:.0f}"),
    ("tracker over many orders, memory of the last quarter to the second", growth, -1, 1.1, "{:.2f}"),
    ("producer, of rdkafka_performance -P with one record, zstd", against_sender(CONSTANT), +1, 0.9, "{:.2f}"),
    ("producer, of the same, uncompressed", against_sender(CONSTANT, UNCOMPRESSED), +1, 0.9, "{:.2f}"),
    ("producer, of kcat -P with the same records, zstd", against_sender(FROM_A_FILE), +1, 0.9, "{:.2f}"),
    ("producer, of the same, uncompressed", against_sender(FROM_A_FILE, UNCOMPRESSED), +1, 0.9, "{:.2f}"),
    ("Python handler with 64 in flight, of its rate from a file alone", against_handler, +1, 0.5, "{:.2f}"),
    ("C handler with 64 in flight, orders a second", processing_rate(C), +1, 80000, "{:,.0f}"),
    ("http with 64 in flight, orders a second", processing_rate(HTTP), +1, 15000, "{:,.0f}"),
    ("http with 64 in flight, CPU µs per order", processing_cpu(HTTP), -1, 50, "{:.1f}"),
    ("endpoint with 20 ms, of the Go consumer", against_go_consumer(endpoints.STEADY), +1, 0.9, "{:.2f}"),
    ("endpoint with 20 ms, peak MB", peak_with(endpoints.STEADY), -1, 150, "{:.0f}"),
    ("endpoint with 1 in 100 after 1 s, of the Go consumer", against_go_consumer(endpoints.TAIL), +1, 0.9, "{:.2f}"),
    ("endpoint with 1 in 100 after 1 s, peak MB", peak_with(endpoints.TAIL), -1, 150, "{:.0f}"),
    ("HTTPS with 20 ms, of the Go consumer", against_go_consumer(endpoints.HTTPS), +1, 0.9, "{:.2f}"),
    ("HTTPS with no_answer: reject, of the Go consumer", against_reconnecting_go, +1, 0.8, "{:.2f}"),
    ("HTTPS with no_answer: reject, of the CPU time with one CA", cost_of_system_cas, -1, 1.5, "{:.2f}"),
    ("backlog in 1 of 6 partitions, of the Go consumer", against_go_consumer(endpoints.BUSY), +1, 0.8, "{:.2f}"),
    ("endpoint with 0.3 to 3 s, of the Go consumer", against_go_consumer(endpoints.VARYING), +1, 0.8, "{:.2f}"),
    *((f"retry.keep_trying, endpoint {endpoint.name}, of the rate without it", against_default_settings(endpoint, endpoints.TRYING),
       +1, 0.95, "{:.2f}") for endpoint in endpoints.ENDPOINTS),
    *((f"a token, a path and statuses, endpoint {endpoint.name}, of the rate without them",
       against_default_settings(endpoint, endpoints.API), +1, 0.95, "{:.2f}") for endpoint in endpoints.QUICK),
    ("processor.body, endpoint 20 ms, of the rate without it", against_default_settings(endpoints.STEADY, endpoints.FILTERED),
     +1, 0.9, "{:.2f}"),
    *((f"processor.max_rate of {rate}/s, the share that is used", used_of(rate), +1, 0.9, "{:.2f}") for rate in (5, 100)),
    ("p99 to durable line at 1,000 a second, ms", value("latency", "1,000 a second", "p99_ms"), -1,
     FSYNC_INTERVAL_MS + 20, "{:.0f}"),
    ("restart after kill -9, s to the first new line", value("recovery", "default settings", "seconds"), -1, 1, "{:.2f}"),
    ("the same as a dynamic member of its group", value("recovery", "a dynamic member", "seconds"), -1, 11, "{:.2f}"),
    ("idle tracker, % of a core", value("idle", "tracker, nothing comes", "cpu_percent"), -1, 0.5, "{:.2f}"),
    ("trace of three topics, times tracker --drain of one", against_tracker, +1, 1, "{:.2f}"),
    ("trace with ten services, peak MB", peak(TRACE, "trace"), -1, 150, "{:.0f}"),
    ("monitor of that trace, peak MB", peak("monitor", FIGURES), -1, 250, "{:.0f}"),
    ("trace, longest s from a record to its line", value(FIGURES, "running", "record_seconds"), -1, 2, "{:.2f}"),
    ("trace, longest s from a commit to its line", value(FIGURES, "running", "commit_seconds"), -1, 5, "{:.2f}"),
    ("idle trace, 10 of many groups, requests a second", value(FIGURES, "running", "requests_per_second"), -1, 20, "{:.1f}"),
    ("discovery among many topics and groups, s", value(FIGURES, "discovery", "seconds"), -1, 60, "{:.1f}"),
]


def table_of(results):
    """Returns the lines of a table with all measured goals."""
    r = Results(results)
    rows = []
    for text, figure, direction, limit, form in GOALS:
        reached = figure(r)
        if reached is None:
            continue
        is_good = reached >= limit if direction > 0 else reached <= limit
        rows.append([text, f"{'at least' if direction > 0 else 'at most'} {limit}", form.format(reached),
                     "yes" if is_good else "no"])
    return table(["goal", "limit", "figure", "reached"], rows) if rows else []
