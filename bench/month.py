#!/usr/bin/env python3
"""Measures how fast the monitor builds its store and answers questions, on the journals of a trace after a month.

    month.py [--orders-a-day N] [--days N] [--growth] [--groups] [--released CHECKOUT] [--folder FOLDER]

The shop of month_shop.py has 10,000 orders a day with random ids, which makes 1.9 million lines in a month. Each question
is compared with one pass of zcat over the files. Questions, queries and building the store are also compared with the last release;
unless --released names a built checkout of it, the benchmark builds one from git. Two more journals have a million lines
in their current file, from ten minutes and from a day. --growth adds a shop with ten
times the orders, which needs 3 GB of disk. --groups gives the orders fields, with the largest number of groups
for the incidents. With --folder the journals are kept there, and used again by the next run.

The idle page is measured only if chromium-headless-shell is installed.
Times are CPU times, unless a row says otherwise. Each answer is compared with the truth about the shop. Prints tables
with the goals and whether they were reached, and writes the figures to build/bench-month.json.

Exit status: 0 all was measured, even if goals were missed, 1 the monitor gave a wrong answer or none.
"""

import argparse
import contextlib
import json
import os
import random
import re
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
MONTH_SHOP = [ROOT / "tests" / "support" / "month_shop.py", "--random-ids"]
sys.dont_write_bytecode = True
sys.path.append(str(ROOT / "tests" / "support"))
from ask_monitor import KEY, Monitor, NoAnswer  # noqa: E402
from browser import Browser, Tab  # noqa: E402
from busy_journal import BUSY_QUESTIONS, write_journal  # noqa: E402
from measure import Failed, own_cpu_seconds  # noqa: E402
from month_shop import USUAL, random_id  # noqa: E402
from report import table  # noqa: E402

RELEASE = (ROOT / "tests/released/last").read_text().strip()
UPDATE = "--sql 'SELECT 1'"  # --index would also check the whole store
QUESTIONS = ["--services", "--orders", "--routes", "--refused --by-cause", "--order", "--check", "--incidents"]
ROUNDS = 5
BUILD_ROUNDS = 3
GROWTH = 10
MAX_MB = 200
# A goal for time is a ratio to a figure of the same run, so that it holds on any machine.
AS_RELEASED = 1.3  # no slower than the last release, with room for the noise of a median
SEARCHES_BETWEEN_LOOKS = 50
PAGE_SECONDS = 3600
IDLE_SECONDS_PER_DAY = 4  # of the history, so that a short trial is short


def expect(what: str, got: object, right: object) -> None:
    if got != right:
        raise Failed(f"{what} is {got}, and should be {right}")


class Month:
    def __init__(self, folder: Path, orders: int, days: int, has_groups: bool = False) -> None:
        """Another process writes the journals, since each child would report our peak of memory as its own."""
        groups = ["--groups"] if has_groups else []
        self.folder, self.orders, self.days = folder / f"trace-uuid-{days}x{orders}{''.join(groups)}", orders, days
        if not (self.folder / "truth.json").exists():
            subprocess.run([*MONTH_SHOP, f"--orders-a-day={orders}", f"--days={days}", *groups, self.folder], check=True)
        self.truth = json.loads((self.folder / "truth.json").read_text())
        self.monitor = self.monitor_of(ROOT, self.folder / "store")
        self.rng = random.Random(1)
        self.peak_mb = 0

    def monitor_of(self, checkout: Path, store: Path | str) -> Monitor:
        return Monitor(checkout / "bin" / "monitor", self.folder, ["-c", "trace.yaml"], store, self.truth["end_ms"])

    def delivered_order(self) -> str:
        return random_id(self.rng.randrange(self.days - 1), self.rng.randrange(self.orders) // 10 * 10)

    def cpu_seconds(self, process: subprocess.Popen) -> float:
        try:
            _, status, usage = os.wait4(process.pid, 0)
        except BaseException:
            process.kill()
            raise
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode not in ((0, 1, 2) if "--check" in process.args else (0,)):
            raise Failed(f"{' '.join(map(str, process.args))} ended with {process.returncode}")
        if process.args[0] == self.monitor.command[0]:
            self.peak_mb = max(self.peak_mb, usage.ru_maxrss / 1000)
        return usage.ru_utime + usage.ru_stime

    def zcat(self) -> float:
        return self.cpu_seconds(subprocess.Popen(["zcat", "-f", *self.folder.glob("trace.events*")], stdout=subprocess.DEVNULL))

    def ask(self, question: str, monitor: Monitor | None = None) -> float:
        options = shlex.split(question) + ([self.delivered_order()] if question == "--order" else [])
        return self.cpu_seconds((monitor or self.monitor).start(*options, output=subprocess.DEVNULL))

    def check_truth(self) -> None:
        def answer(*options: str) -> list[dict]:
            done = self.monitor.run(*options, "--json")
            expect(f"the exit status of {options[0]} ({done.stderr.strip()})", done.returncode, 0)
            return [json.loads(line) for line in done.stdout.splitlines()]

        statuses, services = answer("--orders")[0]["statuses"], answer("--services")[0]["services"]
        expect("--orders", {row["status"]: row["orders"] for row in statuses if row["orders"]}, self.truth["orders_by_status"])
        expect("--refused", {row["key"]: row["open"] for row in answer("--refused", "--by-cause")}, self.truth["open_by_cause"])
        expect("--services", {row["name"]: row["waiting"] for row in services if row["waiting"]},
               {"mail": self.truth["waiting_for_mail"]})
        expect("--incidents", [[row["kind"], row["status"]] for row in answer("--incidents") if row["kind"] != "refusals"],
               self.truth["incidents"])
        expect("--order", [line["order_status"] for line in answer("--order", self.delivered_order())],
               [status for _, _, status in USUAL])

    def measure_commands(self) -> dict[str, float]:
        shutil.rmtree(self.monitor.store, ignore_errors=True)
        figures = {"build": self.ask("--index")}
        figures["store_mb"] = sum(path.stat().st_size for path in self.monitor.store.rglob("*") if path.is_file()) / 1e6
        self.check_truth()
        for question in QUESTIONS:
            figures[question] = statistics.median(self.ask(question) for _ in range(ROUNDS))
        return {**figures, "peak_mb": self.peak_mb}

    def measure_corrections(self) -> dict[str, float]:
        """Opens the orders of a rare route and of the usual one, and then gives them their ending back."""
        settings, figures = self.folder / "trace.yaml", {}
        text = settings.read_text()
        for name, order in ("rare", random_id(0, 3)), ("usual", random_id(0, 0)):
            try:
                figures[f"ending_{name}"] = self.ask(f"--ending {order}=open")
                figures[f"after_{name}"] = self.ask("--routes")
                expect(f"the ending of {order}",
                       self.monitor.run("--sql", f"SELECT ending FROM orders WHERE id = '{order}'").stdout.split()[-1], "open")
            finally:
                settings.write_text(text)
            self.ask(UPDATE)
        return figures

    def measure_deletion(self) -> dict[str, float]:
        oldest = max(self.folder.glob("trace.events.*"), key=lambda path: int(path.name.split(".")[2]))
        away = oldest.rename(self.folder / "oldest")
        try:
            return {"deletion": self.ask(UPDATE)}
        finally:
            away.rename(oldest)

    def measure_page(self) -> dict[str, float]:
        """The page begins without a store, and gets one search after the other."""
        shutil.rmtree(self.monitor.store)
        start, waits = time.monotonic(), []
        with self.monitor.page() as page:
            page.get("/health")
            while not waits or not page.has_history():
                if page.process.poll() is not None or time.monotonic() > start + PAGE_SECONDS:
                    raise Failed("the page has not completed its store")
                for _ in range(SEARCHES_BETWEEN_LOOKS):
                    asked = time.monotonic()
                    page.ask_once(f"/order?id={self.delivered_order()}")
                    waits.append(time.monotonic() - asked)
            figures = {"page_wall": time.monotonic() - start, "page": own_cpu_seconds(page.process), "page_wait": max(waits)}
            status = Path(f"/proc/{page.process.pid}/status").read_text()
            figures["page_mb"] = int(status.partition("VmHWM:")[2].split()[0]) / 1000
            expect("the number of events on the page", len(json.loads(page.get(f"/order?id={self.delivered_order()}")[1])["events"]),
                   len(USUAL))
        figures["after_page"] = self.ask(UPDATE)
        self.check_truth()
        return figures

    def measure_idle_page(self) -> float:
        """Returns the percent of a core that the monitor needs while a browser shows the overview."""
        with self.monitor.page() as page, contextlib.closing(Browser()) as browser:
            page.wait_for_history()
            tab = Tab(browser)
            tab.open(f"http://127.0.0.1:{page.port}/?key={KEY}")
            tab.wait(".sums")
            start, before = time.monotonic(), own_cpu_seconds(page.process)
            time.sleep(IDLE_SECONDS_PER_DAY * self.days)
            return 100 * (own_cpu_seconds(page.process) - before) / (time.monotonic() - start)


def build_release() -> Path | None:
    """Returns None in a copy of the source code without the history of git."""
    folder, programs = ROOT / "build" / f"release-{RELEASE}", ["bin/monitor", "bin/producer"]
    if not all((folder / program).exists() for program in programs):
        archive = subprocess.run(["git", "-C", ROOT, "archive", RELEASE], capture_output=True, check=False)
        if archive.returncode != 0:
            return None
        folder.mkdir(exist_ok=True)
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
        subprocess.run(["make", "-s", "-j", str(os.cpu_count()), "-C", folder, *programs], check=True)
    return folder


def print_table(title: str, heads: list[str], rows: list[tuple]) -> None:
    """A row has a name, figures, and the limit for the last of them, or None."""
    print("\n".join(["", *table([title, *heads, "goal", "reached"], [
        [name, *(f"{figure:.3f}" for figure in figures), f"<= {limit:.3f}" if limit else "",
         "" if not limit else "yes" if figures[-1] <= limit else "no"] for name, *figures, limit in rows])]), flush=True)


def compare_with_zcat(month: Month) -> dict[str, float]:
    f = {"zcat": month.zcat(), **month.measure_commands(), **month.measure_corrections(), **month.measure_page()}
    idle = []
    if shutil.which("chromium-headless-shell"):
        f["idle"] = month.measure_idle_page()
        idle = [("an open page that nobody uses, % of a core", f["idle"], None)]
    f |= month.measure_deletion()
    print_table(f"{month.days} days with {month.orders:,} orders each", ["figure"], [
        ("zcat of all files, s", f["zcat"], None),
        *((f"{question}, s", f[question], f["zcat"] / 10) for question in QUESTIONS),
        ("building the store, s", f["build"], None),
        ("deleting the oldest file, s", f["deletion"], None),
        ("--ending for a rare route, s", f["ending_rare"], None),
        ("the first question after it, s", f["after_rare"], f["build"] / 4),
        ("--ending for the route of nearly all orders, s", f["ending_usual"], None),
        ("the first question after that, s", f["after_usual"], f["build"] * 0.4),  # it judges nearly all orders again: 0.3
        ("size of the store, MB", f["store_mb"], None),
        ("peak memory, MB", f["peak_mb"], MAX_MB),
        ("page under searches: building the store, s", f["page"], None),
        ("page under searches: the same by the clock, s", f["page_wall"], None),
        ("page under searches: the slowest answer by the clock, s", f["page_wait"], None),
        ("page under searches: peak memory, MB", f["page_mb"], MAX_MB),
        ("the first question after the page, s", f["after_page"], f["zcat"] / 10),
        *idle])
    return f


def compare_with_release(month: Month, released: Path) -> dict[str, list[float]]:
    """The two monitors take turns, so that a busy moment of the machine hits both."""
    monitors = [month.monitor_of(released, month.folder / "store-of-release"), month.monitor]
    queries = re.findall(r'sql ("SELECT [^"]+")', (ROOT / "docs" / "guides" / "monitor.md").read_text())
    questions = [q for q in QUESTIONS if q != "--routes"] + ["--json", "--overdue", "--refused --json"]
    questions += ["--sql " + " ".join(query.split()) for query in queries if not re.search(r"\b(fields|actions|ending)\b", query)]

    def build(monitor: Monitor) -> float:
        shutil.rmtree(monitor.store, ignore_errors=True)
        return month.ask("--index", monitor)

    rounds = {"building the store": [[build(m) for m in monitors] for _ in range(BUILD_ROUNDS)]}
    rounds |= {question[:50]: [[month.ask(question, m) for m in monitors] for _ in range(ROUNDS)] for question in questions}
    pairs = {name: [statistics.median(side) for side in zip(*times)] for name, times in rounds.items()}
    print_table("seconds", [RELEASE, "this version"],
                [(name, old, new, AS_RELEASED * old) for name, (old, new) in pairs.items()])
    return pairs


def compare_busy_journals(month: Month, checkouts: list[Path]) -> None:
    rows, lines = [], 100 * month.orders
    for seconds, questions in BUSY_QUESTIONS.items():
        with tempfile.TemporaryDirectory(dir=month.folder) as folder:
            write_journal(Path(folder), lines, seconds, month.truth["end_ms"])
            monitors = [Monitor(checkout / "bin" / "monitor", Path(folder), [], f"store-{n}", month.truth["end_ms"])
                        for n, checkout in enumerate(checkouts)]
            rows.append((f"--index, lines of {seconds} s", *(month.ask("--index", m) for m in monitors), None))
            for question in questions:
                turns = [[month.ask(question, m) for m in monitors] for _ in range(ROUNDS)]
                *old, new = map(statistics.median, zip(*turns))
                rows.append((question, *old, new, AS_RELEASED * old[0] if old else None))
            expect("received_total", json.loads(monitors[-1].run("--json").stdout)["received_total"], lines)
    print_table(f"seconds with {lines:,} lines in the journal", [RELEASE, "this version"][-len(checkouts):], rows)


def compare_sizes(small: dict[str, float], month: Month) -> dict[str, float]:
    large = month.measure_commands()
    # Ten times the orders take 13.6, 1.75 and 3.2 times as long: indexes get deeper, and an incident counts its orders.
    # The limits add 25% for noise.
    limits = {"build": 17 * small["build"], "--order": 2.2 * small["--order"], "--incidents": 4 * small["--incidents"],
              "peak_mb": MAX_MB}
    names = {**{question: f"{question}, s" for question in QUESTIONS}, "build": "building the store, s",
             "store_mb": "size of the store, MB", "peak_mb": "peak memory, MB"}
    print_table("orders a day", [f"{month.orders // GROWTH:,}", f"{month.orders:,}"],
                [(name, small[key], large[key], limits.get(key)) for key, name in names.items()])
    return large


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--orders-a-day", type=int, default=10000)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--growth", action="store_true")
    parser.add_argument("--groups", action="store_true")
    parser.add_argument("--released", type=Path, metavar="CHECKOUT")
    parser.add_argument("--folder", type=Path)
    options = parser.parse_args()
    if options.days < 2 or options.orders_a_day < 100:
        parser.error("the shop needs at least 2 days and 100 orders a day")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    (ROOT / "build").mkdir(exist_ok=True)
    figures = {"orders_a_day": options.orders_a_day, "days": options.days}
    with tempfile.TemporaryDirectory(prefix="bench-month.", dir=ROOT / "build") as scratch:  # /tmp may be in memory
        folder = Path(options.folder or scratch).resolve()
        try:
            month = Month(folder, options.orders_a_day, options.days, options.groups)
            released = options.released or build_release()
            figures |= compare_with_zcat(month)
            if released:
                figures["released"] = compare_with_release(month, released.resolve())
            else:
                print(f"month: git does not have {RELEASE}, so nothing is compared with it; see --released", file=sys.stderr)
            compare_busy_journals(month, [released.resolve(), ROOT] if released else [ROOT])
            if options.growth:
                figures["large"] = compare_sizes(figures, Month(folder, options.orders_a_day * GROWTH, options.days))
        except (Failed, NoAnswer) as e:
            print(f"month: {e}", file=sys.stderr)
            return 1
    (ROOT / "build" / "bench-month.json").write_text(json.dumps(figures))
    return 0


if __name__ == "__main__":
    sys.exit(main())
