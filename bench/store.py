"""What the monitor's store costs, beside the last release.

  - The CPU time of the first `monitor --once`, without a store, on the journal that a tracker has just written for all
    orders. The monitor's clock stands at the tracker's end, so the lines are recent.
  - The CPU time of `monitor --check` right after that.
  - The bytes that a monitor writes for each order while it serves the web UI, at a million orders a day.
"""

import contextlib
import functools
import json
import os
import re
import shutil
import time
from pathlib import Path
from typing import TYPE_CHECKING

from contenders import CONSUMERS, Missing, tool, topic_of, tracker
from measure import Failed, Job, measure
from month import RELEASE, ROOT, Monitor, NoAnswer, build_release, expect  # it also makes tests/support importable
from ask_monitor import Page
from journal_lines import stamp
from month_shop import random_id

if TYPE_CHECKING:
    from bench import Bench

Figures = dict[str, float]

GROUP = "store"
ONCE, CHECK, SERVING = "first --once", "--check after it", "serving"
OURS, RELEASED = "this version", "last release"

RUN_SECONDS = 600
VERDICTS = (0, 1, 2)  # the exit statuses of --check
OLD_ORDERS = 20000
RATE = 12
SERVING_SECONDS = 30
HEALTH_SECONDS = 5
SETTLE_SECONDS = 5
FOUND_SECONDS = 30


def row(scene: str, version: str) -> str:
    return f"{scene}, {version}"


def monitors_in(folder: Path, checkouts: dict[str, Path], now_ms: int) -> dict[str, Monitor]:
    """With a time of 0, their clocks run."""
    return {version: Monitor(checkout / "bin" / "monitor", folder, [], folder / f"store-{n}", now_ms)
            for n, (version, checkout) in enumerate(checkouts.items())}


# ---- questions


def ask(monitor: Monitor, option: str, statuses: tuple[int, ...]) -> Figures:
    """GNU time reports the peak memory, since that of our own child is never below ours, and a monitor may need less."""
    peak = monitor.folder / "peak"
    words = [tool("time", "package time"), "--quiet", "--format=%M", f"--output={peak}", *monitor.command, option]
    figures = measure(Job(words, env=monitor.environment, statuses=statuses), monitor.folder, RUN_SECONDS)
    return figures | {"peak_bytes": int(peak.read_text()) * 1024}


def first_report(monitor: Monitor) -> Figures:
    shutil.rmtree(monitor.store, ignore_errors=True)
    return ask(monitor, "--once", (0,))


def counts_of(monitor: Monitor) -> dict:
    done = monitor.run("--json")
    expect(f"the exit status of --json ({done.stderr.strip()})", done.returncode, 0)
    report = json.loads(done.stdout)
    counts = {key: report[key] for key in ("received_total", "ok_total", "failed_total", "received_60s")}
    return counts | {"statuses": {entry["status"]: [entry["orders"], entry["value"]] for entry in report["orders"]["statuses"]}}


def compare_questions(bench: "Bench", monitors: dict[str, Monitor]) -> None:
    rows = []
    for version, monitor in monitors.items():
        rows.append((row(ONCE, version), functools.partial(first_report, monitor)))
        rows.append((row(CHECK, version), functools.partial(ask, monitor, "--check", VERDICTS)))
    bench.take_turns(GROUP, rows)
    ours = counts_of(monitors[OURS])
    expect("received_total", ours["received_total"], bench.orders)
    expect("what this version counts", ours, counts_of(monitors[RELEASED]))
    if ours["received_60s"] < bench.orders:
        bench.say(f"the tracker was slow, so only {ours['received_60s']:,} lines are from the last minute")


# ---- serving


class Journal:
    """Repeats a real line of a tracker, each time for another order and customer."""

    def __init__(self, path: Path, model: str) -> None:
        self.path, self.model, self.lines = path, model, 0
        self.fields = json.loads(model)

    def append(self) -> str:
        """Returns the order's id."""
        order, now_ms = random_id(0, self.lines), int(time.time() * 1000)
        line = self.model.replace(self.fields["order_id"], order).replace(self.fields["order_customer"], f"C-{order[-6:]}")
        for key, value in ("timestamp", f'"{stamp(now_ms)}"'), ("kafka_timestamp_ms", now_ms), ("kafka_offset", self.lines):
            line = re.sub(f'"{key}":[^,]*', f'"{key}":{value}', line, count=1)
        with open(self.path, "a") as f:
            f.write(line)
        self.lines += 1
        return order


def number_in(page: Page, file: str, name: str) -> int:
    return int(Path(f"/proc/{page.process.pid}/{file}").read_text().partition(f"{name}:")[2].split()[0])


def wait_for_order(page: Page, order: str) -> None:
    deadline = time.monotonic() + FOUND_SECONDS
    while f"C-{order[-6:]}" not in page.get(f"/order?id={order}")[1]:
        if time.monotonic() > deadline:
            raise Failed(f"{page.process.args[0]} does not find a new order within {FOUND_SECONDS} s")
        time.sleep(0.5)


def write_slowly(journal: Journal, orders: int, pages: list[Page]) -> None:
    began = time.monotonic()
    for n in range(orders):
        time.sleep(max(began + n / RATE - time.monotonic(), 0))
        newest = journal.append()
        if n % (HEALTH_SECONDS * RATE) == 0:
            for page in pages:
                page.get("/health")
    for page in pages:
        wait_for_order(page, newest)


def compare_serving(bench: "Bench", monitors: dict[str, Monitor], journal: Journal) -> None:
    """Bytes do not depend on the load, so the two monitors run at the same time, and only once."""
    bench.say(SERVING)
    orders = min(RATE * SERVING_SECONDS, bench.orders)
    for _ in range(min(OLD_ORDERS, bench.orders)):
        newest = journal.append()
    with contextlib.ExitStack() as running:
        pages = [running.enter_context(monitor.page()) for monitor in monitors.values()]
        for page in pages:
            page.wait_for_history()
            wait_for_order(page, newest)
        time.sleep(SETTLE_SECONDS)
        before = [number_in(page, "io", "wchar") for page in pages]
        write_slowly(journal, orders, pages)
        for version, page, written in zip(monitors, pages, before):
            bench.result(GROUP, row(SERVING, version))["rounds"].append({
                "bytes_per_order": (number_in(page, "io", "wchar") - written) / orders,
                "peak_bytes": number_in(page, "status", "VmHWM") * 1024})


# ---- the whole


def compare(bench: "Bench") -> None:
    released = os.environ.get("RELEASED") or build_release()
    if not released:
        raise Missing(f"git does not have {RELEASE}, and RELEASED is not set")
    checkouts = {RELEASED: Path(released).resolve(), OURS: ROOT}
    for scene in ONCE, CHECK, SERVING:  # so that the table has the two versions next to each other
        for version in checkouts:
            bench.result(GROUP, row(scene, version))

    bench.fill(topic_of(1), 1, bench.orders)
    folder = Path(bench.new_folder())
    job = tracker(bench, folder, CONSUMERS[0])
    measure(job, folder, RUN_SECONDS)
    next_second = int(time.time()) + 1  # the monitor's last minute has only whole seconds
    compare_questions(bench, monitors_in(folder, checkouts, next_second * 1000))

    with open(job.output) as f:
        model = f.readline()
    folder = Path(bench.new_folder())
    compare_serving(bench, monitors_in(folder, checkouts, 0), Journal(folder / "tracker.events", model))


def store(bench: "Bench") -> None:
    try:
        compare(bench)
    except (Missing, Failed, NoAnswer, OSError) as e:
        bench.problem(GROUP, "the comparison", e)
