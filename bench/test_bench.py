#!/usr/bin/env python3
"""Tests of the benchmarks' calculations: durability, noise and goals. Need neither Kafka nor time."""

import io
import json
import os
import subprocess
import sys
import tempfile
import unittest
from contextlib import redirect_stderr, redirect_stdout
from unittest.mock import patch

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
sys.dont_write_bytecode = True
import bench  # noqa: E402
import compare  # noqa: E402
import contenders  # noqa: E402
import endpoints  # noqa: E402
import goals  # noqa: E402
import monitor  # noqa: E402
import processing  # noqa: E402
import probes  # noqa: E402
import store  # noqa: E402
import tracing  # noqa: E402
from measure import Failed, Job, measure, next_look  # noqa: E402
from report import PROCESSING_COLUMNS, RUN_COLUMNS, tabulate  # noqa: E402


def race(name, *seconds, problem=None):
    rounds = [{"seconds": s, "first_seconds": s / 2, "cpu_seconds": 1, "peak_bytes": 9e7, "written_bytes": 1e9} for s in seconds]
    return {"group": "tracker", "name": name, "orders": 100000, "rounds": rounds} | ({"problem": problem} if problem else {})


class Folder(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)

    def path(self, name, text=None):
        path = os.path.join(self.folder.name, name)
        if text is not None:
            with open(path, "w") as f:
                f.write(text)
        return path


class Latency(Folder):
    LINE = '{"kafka_timestamp_ms":%d}\n'

    def journal(self, *stamps):
        return self.path("events", "".join(self.LINE % s for s in stamps))

    def notes(self, *pairs):
        return self.path("notes", "".join(f"{size} {ms * 1000}\n" for size, ms in pairs))

    def test_a_line_is_durable_with_the_first_fsync_that_covers_its_end(self):
        size = len(self.LINE % 1000)
        notes = self.notes((size, 1010), (3 * size - 1, 1020), (3 * size, 1050))
        self.assertEqual(probes.latencies(self.journal(1000, 1000, 1000), notes, 0), [10, 20, 50])

    def test_a_line_that_no_fsync_covers_is_no_figure(self):
        with self.assertRaises(Failed):
            probes.latencies(self.journal(1000, 1000), self.notes((len(self.LINE % 1000), 1010)), 0)

    def test_what_came_before_the_time_is_left_out(self):
        self.assertEqual(probes.latencies(self.journal(1000, 2000), self.notes((1000, 2005)), 2000), [5])

    def test_percentiles_are_values_that_were_seen(self):
        figures = probes.percentiles(list(range(1, 1001)))
        self.assertEqual(figures, {"p50_ms": 501, "p99_ms": 991, "p999_ms": 1000, "max_ms": 1000})


class WholeLines(Folder):
    def test_a_torn_end_is_not_counted(self):
        self.assertEqual(probes.whole_lines_end(self.path("events", "{}\n{}\n{tor")), 6)
        self.assertEqual(probes.whole_lines_end(self.path("events", "{tor")), 0)


class Measure(Folder):
    def run_it(self, script, **more):
        return measure(Job(["sh", "-c", script], self.path("values"), **more), self.folder.name, 60)

    def test_output_and_memory_are_measured(self):
        figures = self.run_it("echo x >values")
        self.assertEqual(figures["written_bytes"], 2)
        self.assertGreater(figures["peak_bytes"], 0)

    def test_memory_that_the_benchmark_once_had_is_not_the_programs(self):
        bytearray(b"x") * 200_000_000
        self.assertLess(self.run_it("true")["peak_bytes"], 100_000_000)

    def test_a_bad_status_is_a_failure_in_the_programs_words(self):
        with self.assertRaisesRegex(Failed, "status 3: no such luck"):
            self.run_it("echo no such luck; exit 3")

    def test_what_does_not_end_by_itself_is_ended_when_it_is_done(self):
        path = self.path("values")
        self.run_it("echo x >values; sleep 600 & wait", is_done=lambda: os.path.exists(path))

    def test_what_ends_before_it_is_done_has_failed(self):
        with self.assertRaises(Failed):
            self.run_it("true", is_done=lambda: False)


    def test_only_what_has_something_to_show_is_checked_while_it_runs(self):
        self.assertEqual(next_look(Job([]), None, None, 60), 60)
        self.assertLess(next_look(Job([], "values"), None, None, 60), 1)
        self.assertEqual(next_look(Job([], "values"), 0.1, None, 60), 60)
        self.assertLess(next_look(Job([], "values", is_done=bool), 0.1, None, 60), 1)

    def test_the_cpu_time_of_children_is_no_part_of_its_own(self):
        figures = self.run_it("head -c 100000000 /dev/zero | md5sum >values")
        self.assertLess(figures["own_cpu_seconds"], figures["cpu_seconds"] / 2)

    def test_the_end_of_what_writes_nothing_is_waited_for(self):
        figures = measure(Job(["sh", "-c", "sleep 0.1"]), self.folder.name, 60)
        self.assertIsNone(figures["first_seconds"])
        self.assertGreaterEqual(figures["seconds"], 0.1)

    def test_what_does_not_end_in_time_is_ended(self):
        with self.assertRaisesRegex(Failed, "did not end within 0.1 s"):
            measure(Job(["sleep", "600"]), self.folder.name, 0.1)


class Senders(unittest.TestCase):
    class Bench:
        """The parts of a benchmark that the senders need."""

        orders = 10

        class broker:
            address = "localhost:1"

            @staticmethod
            def create(topic, partitions):
                pass

        @staticmethod
        def first_record():
            return "an-id", ["ce_id=an-id", "ce_type=order.created"]

        @staticmethod
        def values_file():
            return __file__

        keyed_file = values_file

    def words(self, name):
        row = next(r for r in contenders.PRODUCERS if r.name == name)
        with patch.dict(os.environ, RDKAFKA_PERFORMANCE="/bin/true"), patch("shutil.which", lambda tool: f"/bin/{tool}"):
            return row.job(self.Bench, "/", row).argv

    def values_of(self, name, option):
        words = self.words(name)
        return [words[i + 1] for i, word in enumerate(words) if word == option]

    def test_all_that_send_alike_have_the_same_settings_and_headers(self):
        for suffix in ("", goals.UNCOMPRESSED):
            kcat, constant = goals.FROM_A_FILE + suffix, "rdkafka_performance -P, one record" + suffix
            self.assertEqual(self.values_of(kcat, "-X"), self.values_of(constant, "-X"))
            self.assertEqual(self.values_of(kcat, "-H"), ["ce_id=an-id", "ce_type=order.created"])
            self.assertEqual(self.values_of(kcat, "-H"), self.values_of(constant, "-H"))
            self.assertIn(f"compression.type={'none' if suffix else 'zstd'}", self.values_of(kcat, "-X"))
            self.assertIn(f"compression.type={'none' if suffix else 'zstd'}", self.words("producer" + suffix))
            self.assertEqual(self.values_of(constant, "-k"), ["an-id"])

    def test_each_goal_of_the_producer_names_a_row(self):
        rows = [{"group": "producer", "name": r.name, "orders": 10, "rounds": [{"seconds": 1}]} for r in contenders.PRODUCERS]
        lines = [line for line in goals.table_of(rows) if "producer" in line]
        self.assertEqual(len(lines), 2)
        self.assertTrue(all("1.00" in line for line in lines))


class Processing(Folder):
    class Bench:
        """The parts of a benchmark that the processors need."""

        orders = 1000
        endpoint = None, "http://127.0.0.1:1/orders"
        not_installed = ": no apt-get"

        class broker:
            address = "localhost:1"

    def words(self, name):
        row = next(r for r in processing.ROWS if r.name == name)
        bench = self.Bench()
        bench.folder = self.folder.name
        bench.values_file = lambda: self.path("values", "{}\n")
        return row.job(bench, self.folder.name, row).argv

    def test_a_row_has_its_attempts_in_flight_and_its_handler(self):
        words = self.words("command, Python, 16 in flight")
        self.assertIn("-sprocessor.max_in_flight=16", words)
        self.assertIn(f"-sprocessor.command=exec '{sys.executable}' '{processing.example('handler.py')}'", words)
        self.assertIn("--drain", words)

    def test_wrk_has_as_many_connections_and_the_same_endpoint(self):
        with patch("shutil.which", lambda tool: f"/bin/{tool}"):
            words = self.words("wrk, nginx, 64 connections")
        self.assertEqual(words[words.index("-c") + 1], "64")
        self.assertIn("http://127.0.0.1:1/orders", words)
        self.assertIn("-sprocessor.url=http://127.0.0.1:1/orders", self.words("http, nginx, 64 in flight"))

    def test_without_wrk_its_row_says_so(self):
        with patch("shutil.which", lambda tool: None), self.assertRaisesRegex(contenders.Missing, "wrk is not installed.*no apt-get"):
            self.words("wrk, nginx, 64 connections")

    def test_the_rate_of_wrk_is_that_of_as_many_orders(self):
        figures = {"cpu_seconds": 2, "own_cpu_seconds": 2}
        figures = processing.wrk_figures('Running\n{"requests":4000,"us":5000000,"errors":0}\n', figures, 1000)
        self.assertEqual(figures, {"seconds": 1.25, "cpu_seconds": 0.5, "own_cpu_seconds": 0.5})

    def test_a_wrk_that_got_no_answer_has_failed(self):
        for said in ("", '{"requests":0,"us":5,"errors":0}', '{"requests":5,"us":5,"errors":1}'):
            with self.assertRaises(Failed):
                processing.wrk_figures(said, {}, 1000)

    def test_orders_that_were_not_processed_are_no_figure(self):
        journal = self.path("events", '{"outcome":"processed"}\n{"outcome":"dead_lettered"}\n')
        processing.check_processed(journal, 1)
        with self.assertRaisesRegex(Failed, "1 orders processed of 2"):
            processing.check_processed(journal, 2)

    def test_the_example_of_nginx_listens_where_the_bench_replaces_it(self):
        with open(processing.example("nginx.conf")) as f:
            self.assertEqual(f.read().count(processing.LISTEN), 1)

    def test_each_goal_of_the_processors_names_a_row(self):
        rounds = [{"seconds": 1, "first_seconds": None, "cpu_seconds": 3, "own_cpu_seconds": 1}]
        rows = [{"group": "processing", "name": r.name, "orders": 1000000, "rounds": rounds} for r in processing.ROWS]
        self.assertEqual([line.split("|")[4].strip() for line in goals.table_of(rows)[2:]], ["yes"] * 3)

    def test_what_a_handler_took_has_its_own_column(self):
        rounds = [{"seconds": 1, "first_seconds": None, "cpu_seconds": 3, "own_cpu_seconds": 1}]
        line = tabulate(PROCESSING_COLUMNS, "processing", [{"name": "command", "orders": 1000000, "rounds": rounds}])[-1]
        self.assertEqual([cell.strip() for cell in line.split("|")[5:8]], ["1.0", "1.0..1.0", "2.0"])


class Endpoints(Folder):
    def new_bench(self) -> bench.Bench:
        return bench.Bench(bench.parse([]), self.folder.name)

    def test_the_tracker_has_its_default_limits(self) -> None:
        words = endpoints.tracker(self.new_bench(), self.folder.name, endpoints.TAIL, "URL").argv
        self.assertEqual([word for word in words if word.startswith("-sprocessor.")],
                         ["-sprocessor.kind=http", "-sprocessor.url=URL"])

    def test_without_go_or_after_a_failed_build_the_consumer_is_missing(self) -> None:
        for go, reason in (None, "Go 1.27"), ("/bin/false", "cannot be built"):
            with patch("shutil.which", return_value=go), self.assertRaisesRegex(contenders.Missing, reason):
                endpoints.go_program(self.new_bench(), "consumer")

    def test_each_goal_compares_the_rows_of_one_endpoint(self) -> None:
        runs = [(endpoints.STEADY.row(endpoints.TRACKER), 10, 151e6), (endpoints.STEADY.row(endpoints.GO), 9.5, 1e6),
                (endpoints.TAIL.row(endpoints.TRACKER), 20, 149e6), (endpoints.TAIL.row(endpoints.GO), 15, 1e6)]
        rows = [{"group": endpoints.GROUP, "name": name, "orders": 100, "rounds": [{"seconds": seconds, "peak_bytes": peak}]}
                for name, seconds, peak in runs]
        self.assertEqual([line.replace(" ", "").split("|")[3:5] for line in goals.table_of(rows)[2:]],
                         [["0.95", "yes"], ["151", "no"], ["0.75", "no"], ["149", "yes"]])

    def test_they_run_alone_or_once_with_processing(self) -> None:
        self.assertEqual(bench.parse(["endpoints"]).what, ["endpoints"])
        self.assertEqual(bench.parse(["processing", "idle"]).what, ["processing", "endpoints", "idle"])
        self.assertEqual(bench.parse([]).what.count("endpoints"), 1)


class AnyMachine(unittest.TestCase):
    # The orders a second and the CPU µs per order of a fast machine.
    RACES = {
        "tracker": {"tracker": (138e3, 8.7), "tracker, fsync: never": (197e3, 7.9), "tracker, events_payload: raw": (194e3, 6.9),
                    "tracker, 12 partitions": (127e3, 10.1), "kcat -C > file; sync": (219e3, 3.6),
                    "rsyslog imkafka to omfile": (237e3, 5.9), "dd conv=fdatasync, the journal's bytes": (166e3, 2.9)},
        "producer": {row.name: (160e3, 7) for row in contenders.PRODUCERS},
        "processing": {"simulate": (138e3, 8.7), "command, C, 64 in flight": (82e3, 11), "command, Python, 64 in flight": (26e3, 15),
                       "Python handler, from a file": (32e3, 30), "http, nginx, 64 in flight": (18e3, 45),
                       "wrk, nginx, 64 connections": (117e3, 8.2)},
        "endpoints": {endpoint.row(name): (2800, 150)
                      for endpoint in (*endpoints.ENDPOINTS, endpoints.HTTPS)
                      for name in (endpoints.TRACKER, endpoints.API, endpoints.FILTERED, endpoints.GO,
                                   endpoints.ONCE, endpoints.ONCE_ONE_CA, endpoints.GO_RECONNECTING)},
        "trace": {tracing.TRACE: (88e3, 12), tracing.TRACKER: (138e3, 8.7), "kcat, one topic": (219e3, 3.6)},
        "store": {store.row(scene, version): (100e3, 10)
                  for scene in (store.ONCE, store.CHECK, store.SERVING) for version in (store.OURS, store.RELEASED)},
    }

    def run_of(self, slower=1, row_is_slower=None):
        """All work takes `slower` times as long, or only that of one row. The wait for a timer stays the same."""
        def factor(name):
            return slower if row_is_slower in (None, name) else 1

        rounds = {(group, name): {"seconds": factor(name) * 1e6 / rate, "cpu_seconds": factor(name) * cpu,
                                  "own_cpu_seconds": factor(name) * cpu, "peak_bytes": 1e8, "bytes_per_order": 1e5}
                  for group, rows in self.RACES.items() for name, (rate, cpu) in rows.items()}
        k = factor("the others")
        rounds |= {("endpoints", endpoints.RATES[rate].row(endpoints.LIMITED)): {"journal_rate": rate} for rate in (5, 100)}
        rounds |= {
            ("latency", "1,000 a second"): {"p99_ms": 200 + 10 * k},
            ("recovery", "default settings"): {"seconds": 0.5 * k},
            ("recovery", "a dynamic member"): {"seconds": 9.1 + 0.5 * k},
            ("memory", "tracker"): {"quarter2_bytes": 107e6, "quarter4_bytes": 111e6},
            ("idle", "tracker, nothing comes"): {"cpu_percent": 0.4 * k},
            (tracing.FIGURES, "monitor"): {"peak_bytes": 7e7},
            (tracing.FIGURES, "running"): {"record_seconds": 0.3 * k, "commit_seconds": 0.9 + 0.3 * k, "requests_per_second": 8},
            (tracing.FIGURES, "discovery"): {"seconds": 25 * k},
        }
        return [{"group": group, "name": name, "orders": 1000000, "rounds": [figures]} for (group, name), figures in rounds.items()]

    def verdicts(self, *how):
        rows = [line.split("|") for line in goals.table_of(self.run_of(*how))[2:]]
        return {row[1].strip(): row[4].strip() for row in rows}

    def missed(self, *how):
        return [goal for goal, verdict in self.verdicts(*how).items() if verdict == "no"]

    def test_a_machine_that_is_three_times_slower_gets_the_same_verdicts(self):
        self.assertEqual(self.verdicts(3), self.verdicts())
        self.assertEqual(len(self.verdicts()), len(goals.GOALS), "the run lacks the rows of a goal")

    def test_a_disk_that_is_ten_times_faster_misses_no_goal(self):
        self.assertEqual(self.missed(0.1, "dd conv=fdatasync, the journal's bytes"), [])

    def test_twice_the_cost_misses_a_goal(self):
        for row in ("tracker", "tracker, fsync: never", "producer", "producer, uncompressed", "command, C, 64 in flight",
                    "command, Python, 64 in flight", "http, nginx, 64 in flight", tracing.TRACE,
                    store.row(store.ONCE, store.OURS), store.row(store.CHECK, store.OURS)):
            self.assertGreater(len(self.missed(2, row)), len(self.missed()), row)

    def test_the_screen_gets_the_same_verdicts_on_a_slower_machine(self):
        def verdicts(slower):
            def figures(time):
                return {figure: time * slower if figure.endswith(("_percent", "_s")) and "_per_" not in figure else 10
                        for figure, *_ in monitor.ROWS}

            results = {"monitor": figures(1), monitor.RELEASE: figures(1), "lnav": figures(5)}
            return {monitor.judge(results, figure, limit, peer)[1] for figure, _, _, limit, peer in monitor.ROWS if limit}

        self.assertEqual([verdicts(1), verdicts(1000)], [{"yes"}, {"yes"}])

    def test_a_goal_of_the_screen_has_no_verdict_without_its_peer(self):
        self.assertEqual(monitor.judge({"monitor": {"x": 1}}, "x", 0.4, "lnav"), ["<= 0.4 x lnav", ""])
        self.assertEqual(monitor.judge({"monitor": {"x": 1}, "lnav": {"x": 2}}, "x", 0.4, "lnav")[1], "no")


class Tables(Folder):
    def test_a_contender_that_is_missing_says_why(self):
        lines = tabulate(RUN_COLUMNS, "reading", [race("tracker", 1, 2, 4), race("peer", problem="not set")], "tracker")
        self.assertIn("50,000", lines[2])
        self.assertIn("25,000..100,000", lines[2])
        self.assertEqual(lines[-1], "- peer: not set")

    def test_goals_that_were_not_measured_are_not_listed(self):
        lines = goals.table_of([race("tracker", 1, 1, 1), race(goals.DD, 0.4), race(goals.KCAT_READS, 0.2)])
        self.assertTrue(any("kcat or dd" in x and "0.40" in x and "no" in x for x in lines))
        self.assertFalse(any("rsyslog" in x for x in lines))

    def compare(self, a, b):
        files = []
        for name, seconds in (("a", a), ("b", b)):
            run = {"machine": {}, "orders": 100000, "results": [race("tracker", *seconds)]}
            files.append(self.path(name, json.dumps(run)))
        out = io.StringIO()
        with redirect_stdout(out):
            self.assertEqual(compare.main(files), 0)
        return next(x for x in out.getvalue().splitlines() if "msg/s" in x)

    def test_ranges_that_overlap_are_noise(self):
        self.assertIn("noise", self.compare((1.0, 1.1, 1.3), (1.2, 1.4, 1.5)))
        self.assertIn("differs", self.compare((1.0, 1.1, 1.2), (1.3, 1.4, 1.5)))

    def test_a_file_that_is_no_run_is_refused(self):
        with redirect_stderr(io.StringIO()):
            self.assertEqual(compare.main([self.path("a", "{}"), self.path("b", "[]")]), 2)


class Words(unittest.TestCase):
    def test_what_is_going_on_is_no_part_of_the_tables(self):
        out, err = io.StringIO(), io.StringIO()
        with redirect_stdout(out), redirect_stderr(err):
            bench.Bench.say("round 1 of 1")
        self.assertEqual(out.getvalue(), "")
        self.assertEqual(err.getvalue(), "bench: round 1 of 1\n")

    def test_an_unknown_bench_is_wrong_usage(self):
        with redirect_stderr(io.StringIO()), self.assertRaises(SystemExit) as refused:
            bench.parse(["speed"])
        self.assertEqual(refused.exception.code, 2)

    def test_lines_come_at_a_steady_pace_and_from_the_beginning_again(self):
        with tempfile.NamedTemporaryFile("w") as f:
            f.write("a\nb\nc\n")
            f.flush()
            done = subprocess.run([sys.executable, probes.PACE, f.name, "100000", "5"], capture_output=True, text=True,
                                  check=True, timeout=60)
        self.assertEqual(done.stdout, "a\nb\nc\na\nb\n")


if __name__ == "__main__":
    unittest.main()
