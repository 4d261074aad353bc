"""The goals of the programs, and whether they were reached.

A goal must hold on any machine. So a goal for time is a ratio: to a peer or a limit that is measured in the same run, or
to a timer of the program. Only memory and counts are absolute. `make perf-check` guards the instructions.

The comments have the ratios that were measured on a Xeon and on an EPYC that is twice as fast. Where the processor
decides, the limit leaves the worst of them 25% for noise, and the best of them misses it if the cost doubles.
"""

from collections.abc import Callable

import endpoints
import store
from report import figures, median, rate, table, Column
from tracing import FIGURES, KCAT, TRACE

# timers
FSYNC_INTERVAL_MS = 200  # the default of tracker.fsync_interval_ms
SESSION_SECONDS = 10  # the tracker's session.timeout.ms
SURVEY_SECONDS = 2  # TRACE_SURVEY_MS: how often a trace asks for the commits of its services

MB = 1e6

# rows of the readers
KCAT_READS = "kcat -C > file; sync"
DD = "dd conv=fdatasync, the journal's bytes"

# rows of the senders
FROM_A_FILE = "kcat -P, the same from a file"
UNCOMPRESSED = ", uncompressed"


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


Figure = Callable[[Results], float | None]


def rate_of(group: str, ours: str, peer: str) -> Figure:
    return lambda r: over(r.rate(group, ours), r.rate(group, peer))


def ratio_of(key: str, group: str, ours: str, peer: str) -> Figure:
    return lambda r: over(value(group, ours, key)(r), value(group, peer, key)(r))


def in_units(unit: float, group: str, name: str, key: str) -> Figure:
    return lambda r: over(value(group, name, key)(r), unit)


def against_slower_limit(r: Results) -> float | None:
    """The tracker can neither read faster than kcat nor write faster than dd, and the machine decides which is slower."""
    limits = [r.rate("tracker", name) for name in (KCAT_READS, DD)]
    return over(r.rate("tracker", "tracker"), min(limits)) if all(limits) else None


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


def value(group, name, key):
    return lambda r: r.median(group, name, lambda a_round, _: a_round[key])


def endpoint_rate(endpoint: endpoints.Endpoint, ours: str = endpoints.TRACKER, peer: str = endpoints.GO) -> Figure:
    return rate_of(endpoints.GROUP, endpoint.row(ours), endpoint.row(peer))


def endpoint_cpu(endpoint: endpoints.Endpoint, ours: str, peer: str = endpoints.TRACKER) -> Figure:
    return ratio_of("cpu_seconds", endpoints.GROUP, endpoint.row(ours), endpoint.row(peer))


def peak_with(endpoint: endpoints.Endpoint) -> Figure:
    return peak(endpoint.row(endpoints.TRACKER), endpoints.GROUP)


def against_release(scene: str, key: str) -> Figure:
    return ratio_of(key, store.GROUP, store.row(scene, store.OURS), store.row(scene, store.RELEASED))


# goal, function, 1: at least or -1: at most, limit or None, format
GOALS = [
    # 0.74 and 0.83. Without fsync, as on a very fast disk, 0.69 and 0.90.
    ("tracker, of the rate of kcat or dd, whichever is slower", against_slower_limit, +1, 0.5, "{:.2f}"),
    # 0.58 and 0.83. Neither of them syncs, so the disk does not count.
    ("tracker without fsync, of rsyslog imkafka", rate_of("tracker", "tracker, fsync: never", "rsyslog imkafka to omfile"),
     +1, 0.43, "{:.2f}"),
    # 2.5 and 2.4
    ("tracker, times the CPU time of kcat", ratio_of("cpu_seconds", "tracker", "tracker", KCAT_READS), -1, 3.3, "{:.2f}"),
    ("tracker, peak MB", peak("tracker"), -1, 150, "{:.0f}"),
    ("tracker with 12 partitions, peak MB", peak("tracker, 12 partitions"), -1, 150, "{:.0f}"),
    ("tracker over many orders, memory of the last quarter to the second", growth, -1, 1.1, "{:.2f}"),

    # 0.93 to 0.97 with zstd, and 0.80 to 1.01 without. rdkafka_performance is no peer, since it repeats one record.
    ("producer, of kcat -P with the same records, zstd", rate_of("producer", "producer", FROM_A_FILE), +1, 0.7, "{:.2f}"),
    ("producer, of the same, uncompressed", rate_of("producer", "producer" + UNCOMPRESSED, FROM_A_FILE + UNCOMPRESSED),
     +1, 0.6, "{:.2f}"),

    # 0.93 and 0.81
    ("Python handler with 64 in flight, of its rate from a file alone",
     rate_of("processing", "command, Python, 64 in flight", "Python handler, from a file"), +1, 0.5, "{:.2f}"),
    # 0.43 and 0.59, and about 0.4 on a very fast disk. This handler costs almost nothing, so the tracker is its limit.
    ("C handler with 64 in flight, of the rate without a handler", rate_of("processing", "command, C, 64 in flight", "simulate"),
     +1, 0.3, "{:.2f}"),
    # 0.15 to 0.23 on the EPYC
    ("http with 64 in flight, of the rate of wrk", rate_of("processing", "http, nginx, 64 in flight", "wrk, nginx, 64 connections"),
     +1, 0.11, "{:.2f}"),

    # The endpoint's delay decides these rates, so they have little noise. With a steady delay the ratio is 1.0. With uneven
    # or long delays it is 0.9: the tracker journals and commits in sequence, and the Go consumer does neither.
    ("endpoint with 20 ms, of the Go consumer", endpoint_rate(endpoints.STEADY), +1, 0.9, "{:.2f}"),
    ("endpoint with 20 ms, peak MB", peak_with(endpoints.STEADY), -1, 150, "{:.0f}"),
    ("HTTPS with 20 ms, of the Go consumer", endpoint_rate(endpoints.HTTPS), +1, 0.9, "{:.2f}"),
    ("endpoint with 1 in 100 after 1 s, of the Go consumer", endpoint_rate(endpoints.TAIL), +1, 0.8, "{:.2f}"),
    ("endpoint with 1 in 100 after 1 s, peak MB", peak_with(endpoints.TAIL), -1, 150, "{:.0f}"),
    ("backlog in 1 of 6 partitions, of the Go consumer", endpoint_rate(endpoints.BUSY), +1, 0.8, "{:.2f}"),
    ("endpoint with 0.3 to 3 s, of the Go consumer", endpoint_rate(endpoints.VARYING), +1, 0.8, "{:.2f}"),
    *((f"processor.max_rate of {limit}/s, the share that is used",
       in_units(limit, endpoints.GROUP, endpoints.RATES[limit].row(endpoints.LIMITED), "journal_rate"), +1, 0.9, "{:.2f}")
      for limit in (5, 100)),

    # What a feature costs is stated as CPU time, since it lowers the rate only on a machine that has no time to spare.
    # About 1.33, 2.3, 1.8 to 2.25, and 1.
    ("a token, a path and statuses, times the CPU time without them", endpoint_cpu(endpoints.INSTANT, endpoints.API),
     -1, 1.7, "{:.2f}"),
    ("processor.body, times the CPU time without it", endpoint_cpu(endpoints.INSTANT, endpoints.FILTERED), -1, 3, "{:.2f}"),
    ("HTTPS with no_answer: reject, times the CPU time of the Go consumer",
     endpoint_cpu(endpoints.HANDSHAKES, endpoints.ONCE, endpoints.GO_RECONNECTING), -1, 3, "{:.2f}"),
    ("HTTPS with no_answer: reject, times the CPU time with one CA",
     endpoint_cpu(endpoints.HANDSHAKES, endpoints.ONCE, endpoints.ONCE_ONE_CA), -1, 1.5, "{:.2f}"),

    # A line waits for one interval and one fsync, which makes 1.08. It would be 2 if lines missed their fsync.
    ("p99 to durable line at 1,000 a second, in fsync intervals", in_units(FSYNC_INTERVAL_MS, "latency", "1,000 a second", "p99_ms"),
     -1, 1.5, "{:.2f}"),
    # A static member does not wait for the end of its old session (0.05), and a dynamic one waits once (0.96).
    ("restart after kill -9, session timeouts to the first new line", in_units(SESSION_SECONDS, "recovery", "default settings", "seconds"),
     -1, 0.25, "{:.2f}"),
    ("the same as a dynamic member of its group", in_units(SESSION_SECONDS, "recovery", "a dynamic member", "seconds"),
     -1, 1.25, "{:.2f}"),

    # 0.40 on the EPYC. Both sync what they write.
    ("trace of three topics, of the rate of kcat for one", rate_of("trace", TRACE, KCAT), +1, 0.3, "{:.2f}"),
    ("trace with ten services, peak MB", peak(TRACE, "trace"), -1, 150, "{:.0f}"),
    ("monitor of that trace, peak MB", peak("monitor", FIGURES), -1, 250, "{:.0f}"),
    # A record waits for no survey (0.15), and a commit only for the next one (0.6, and a little over 1 at worst).
    ("trace, longest time from a record to its line, in survey intervals", in_units(SURVEY_SECONDS, FIGURES, "running", "record_seconds"),
     -1, 0.5, "{:.2f}"),
    ("trace, longest time from a commit to its line, in survey intervals", in_units(SURVEY_SECONDS, FIGURES, "running", "commit_seconds"),
     -1, 1.5, "{:.2f}"),
    ("idle trace, 10 of many groups, requests a second", value(FIGURES, "running", "requests_per_second"), -1, 20, "{:.1f}"),
    ("discovery among many topics and groups, s", value(FIGURES, "discovery", "seconds"), -1, None, "{:.1f}"),

    # Nothing grows from one release to the next. The rest of each limit is the noise of its kind of figure.
    *((f"monitor, {scene}, times the CPU time of the last release", against_release(scene, "cpu_seconds"), -1, 1.3, "{:.2f}")
      for scene in (store.ONCE, store.CHECK)),
    ("monitor, serving, times the bytes that the last release writes", against_release(store.SERVING, "bytes_per_order"),
     -1, 1.2, "{:.2f}"),
    *((f"monitor, {scene}, times the peak memory of the last release", against_release(scene, "peak_bytes"), -1, 1.05, "{:.2f}")
      for scene in (store.ONCE, store.CHECK, store.SERVING)),
]


def table_of(results):
    """Returns the lines of a table with all measured goals."""
    r = Results(results)
    rows = []
    for text, figure, direction, limit, form in GOALS:
        reached = figure(r)
        if reached is None:
            continue
        if limit is None:
            rows.append([text, "", form.format(reached), ""])
            continue
        is_good = reached >= limit if direction > 0 else reached <= limit
        rows.append([text, f"{'at least' if direction > 0 else 'at most'} {limit}", form.format(reached),
                     "yes" if is_good else "no"])
    return table(["goal", "limit", "figure", "reached"], rows) if rows else []
