#!/usr/bin/env python3
"""Measures how fast the monitor finds an order in the journals of a month, beside zcat, zgrep and grep.

    month.py [--orders-a-day N] [--days N] [--questions N] [--trace] [--growth] [--folder FOLDER]

The shop of month_shop.py has 10,000 orders a day, which makes about 3 GB in a month. With --trace its journals are those
of a trace. --growth compares the shop with one of ten times the size, instead of with zcat and grep; that needs 5 GB of
disk. With --folder the journals and their indexes are kept there, and used again by the next run. Prints a table with
the goals and whether they were reached, and writes the figures to build/bench-month.json.

Exit status: 0 all was measured, even if goals were missed, 1 the monitor gave a wrong answer or none.
"""

import argparse
import json
import os
import random
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Callable

sys.dont_write_bytecode = True
from measure import Failed  # noqa: E402
from month_shop import STATUSES, Shop  # noqa: E402
from report import table  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
MONITOR = str(ROOT / "bin" / "monitor")
KEY = "the-key-of-the-benchmark"
WAIT_SECONDS = 3600
STARTS = 5
GROWTH = 10
MAX_MB = 150  # what the manual promises for the million orders that the monitor follows by default
QUESTIONS = {"order": "an order", "unknown": "an id that does not exist", "begun": "the beginning of an id",
             "customer": "a customer", "email": "an e-mail address"}


def environment(index: str) -> dict[str, str]:
    return {"MONITOR_INDEX_FOLDER": index, "MONITOR_PAGE_KEY": KEY, "MONITOR_FIELDS": "E-mail=customer.email"}


def peak_kb_of(pid: int) -> int:
    """Returns 0 for a process that has ended and was not waited for."""
    _, _, rest = Path(f"/proc/{pid}/status").read_text().partition("VmHWM:")
    return int(rest.split()[0]) if rest else 0


class Page:
    """A monitor with --listen."""

    def __init__(self, shop: Shop, index: str, *options: str) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.process = subprocess.Popen([MONITOR, "--events", shop.journal, "--listen", str(self.port), *options],
                                        cwd=shop.folder, env=environment(index), stdin=subprocess.DEVNULL,
                                        stderr=subprocess.DEVNULL)

    def __enter__(self) -> "Page":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def get(self, path: str) -> tuple[int, dict]:
        """Asks until the monitor listens and has the answer."""
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/{path}key={KEY}",
                                         headers={"Accept": "application/json"})
        deadline = time.monotonic() + WAIT_SECONDS
        while self.process.poll() is None and time.monotonic() < deadline:
            try:
                with self.opener.open(request) as answer:
                    if answer.status != 202:
                        return answer.status, json.load(answer)
            except urllib.error.HTTPError as answer:
                return answer.code, json.load(answer)
            except urllib.error.URLError:
                pass  # it does not listen yet
            time.sleep(0.01)
        raise Failed(f"no answer to /{path}")

    def ask(self, typed: str, status: int) -> None:
        got, story = self.get(f"order?id={typed}&")
        if got != status or (status == 200 and len(story["events"]) != len(STATUSES)):
            raise Failed(f"the answer for {typed} is {got} {story}")

    def has_read_all(self) -> bool:
        """After the history, the monitor searches it for refusals."""
        if any(note["note"] == "progress" for note in self.get("json?")[1]["notes"]):
            return False
        with self.opener.open(f"http://127.0.0.1:{self.port}/refused?key={KEY}") as answer:
            return answer.status == 200

    def wait_for_history(self) -> None:
        """The monitor pauses half of the time unless a request wakes it, so cheap ones halve the wait."""
        while not self.has_read_all():
            for _ in range(100):
                self.opener.open(f"http://127.0.0.1:{self.port}/").close()

    def cpu_seconds(self) -> float:
        return int(Path(f"/proc/{self.process.pid}/schedstat").read_text().split()[0]) / 1e9

    def peak_mb(self) -> float:
        return peak_kb_of(self.process.pid) / 1000


def seconds(action: Callable[[], object]) -> float:
    start = time.monotonic()
    action()
    return time.monotonic() - start


def run(shop: Shop, command: list, index: str = "-", status: int = 0) -> None:
    """The output goes into a pipe: grep would stop early if it went to /dev/null."""
    done = subprocess.run(command, cwd=shop.folder, env={"PATH": os.environ["PATH"], **environment(index)},
                          stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if done.returncode != status:
        raise Failed(f"{command[0]} ended with {done.returncode}: {done.stderr.decode()}")


def index_of(shop: Shop) -> str:
    return str(shop.folder / "index")


def measure_index(shop: Shop) -> dict[str, float]:
    """Completes the index. Files are indexed one after the other, so the two largest show how much memory that takes."""
    index = Path(index_of(shop))
    for path in sorted(index.rglob("*.db"), key=lambda path: path.stat().st_size)[-2:]:
        path.unlink()
    start, peak_kb = time.monotonic(), 0
    with subprocess.Popen([MONITOR, "--events", shop.journal, "--index"], cwd=shop.folder, env=environment(str(index)),
                          stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        while process.poll() is None:  # wait4 would report the memory of this program, from before the exec
            peak_kb = max(peak_kb, peak_kb_of(process.pid))
            time.sleep(0.02)
    if process.returncode != 0:
        raise Failed(f"monitor --index ended with {process.returncode}")
    return {"build": time.monotonic() - start, "build_memory": peak_kb / 1000,
            "share": sum(path.stat().st_size for path in index.rglob("*.db")) / shop.uncompressed_bytes()}


def measure_commands(shop: Shop, rng: random.Random) -> dict[str, float]:
    monitor = [MONITOR, "--events", shop.journal]
    plain = shop.folder / "plain.events"
    index = index_of(shop)
    figures = {
        "zcat": seconds(lambda: run(shop, ["sh", "-c", 'zcat -f "$@" | wc -c', "sh", *shop.files()])),
        "zgrep": seconds(lambda: run(shop, ["zgrep", "-F", shop.any_order(rng), *shop.files()])),
        "scan": seconds(lambda: run(shop, [*monitor, "--order", shop.any_order(rng)])),
        "command": statistics.median(seconds(lambda: run(shop, [*monitor, "--order", shop.any_order(rng)], index))
                                     for _ in range(STARTS)),
        "refused": seconds(lambda: run(shop, [*monitor, "--refused"], index)),
    }
    run(shop, ["sh", "-c", 'zcat -f "$@" | head -c 1000000000 >plain.events', "sh", *shop.files()])
    figures["grep"] = min(seconds(lambda: run(shop, ["grep", "-F", "SO-0x1234", plain], status=1)) for _ in range(3))
    figures["plain"] = min(seconds(lambda: run(shop, [MONITOR, "--events", plain, "--order", "SO-0x1234"], status=1))
                           for _ in range(3))
    plain.unlink()
    return figures


def measure_start(shop: Shop, rng: random.Random, *options: str) -> float:
    def first_answer() -> None:
        with Page(shop, index_of(shop), *options) as page:
            page.ask(shop.any_order(rng), 200)

    return statistics.median(seconds(first_answer) for _ in range(STARTS))


def measure_page(shop: Shop, rng: random.Random, count: int) -> dict[str, float]:
    ids = {"order": lambda: shop.any_order(rng),
           "unknown": lambda: f"SO-9{rng.randrange(10 ** 8, 10 ** 9)}",
           "begun": lambda: shop.any_order(rng)[:len("SO-10000")],
           "customer": lambda: shop.any_customer(rng),
           "email": lambda: f"{shop.any_customer(rng)}@shop.example"}
    figures = {"restart": measure_start(shop, rng),
               "restart_since": measure_start(shop, rng, "--since", f"{shop.days + 7}d")}
    with Page(shop, index_of(shop)) as page:
        page.wait_for_history()
        figures |= {"history_cpu": page.cpu_seconds(), "history_memory": page.peak_mb()}
        for kind, typed in ids.items():
            before = page.cpu_seconds()
            figures[kind] = statistics.median(seconds(lambda: page.ask(typed(), 200 if kind == "order" else 404))
                                              for _ in range(count))
            figures[f"{kind}_cpu"] = (page.cpu_seconds() - before) / count
        return {**figures, "memory": page.peak_mb()}


def print_table(heads: list[str], rows: list[tuple]) -> None:
    """A row has a title, figures, and the limit that the last of them must stay below, or None."""
    print("\n".join(table(["", *heads, "goal", "reached"], [
        [title, *(f"{figure:.3f}" for figure in figures), f"< {limit:.3f}" if limit else "",
         "" if not limit else "yes" if figures[-1] < limit else "no"] for title, *figures, limit in rows])))


def compare_with_zcat(shop: Shop, questions: int) -> dict:
    rng = random.Random(1)
    shutil.rmtree(index_of(shop), ignore_errors=True)
    f = {**measure_index(shop), **measure_commands(shop, rng), **measure_page(shop, rng, questions)}
    print(f"month: {shop.days} days with {shop.orders:,} orders each")
    print_table(["figure"], [
        ("zcat of all files, s", f["zcat"], None),
        ("zgrep for an order, s", f["zgrep"], None),
        ("monitor --order without an index, s", f["scan"], None),
        ("monitor --index, s", f["build"], None),
        ("size of the index, of the uncompressed journals", f["share"], 0.1),
        ("monitor --order, s", f["command"], None),
        ("monitor --refused, s", f["refused"], None),
        ("page: the first answer after a start, s", f["restart"], f["zcat"] / 4),
        ("page: the same with --since, s", f["restart_since"], f["zcat"] / 4),
        *((f"page: {title}, s", f[kind], f["zcat"] / 50 if kind in ("order", "unknown") else None)
          for kind, title in QUESTIONS.items()),
        ("page: peak MB", f["memory"], MAX_MB),
        ("grep for an unknown id in up to 1 GB, not compressed, s", f["grep"], None),
        ("monitor --order for the same, without an index, s", f["plain"], f["grep"] * 3),
    ])
    return f


def compare_sizes(shops: list[Shop], questions: int) -> dict:
    small, large = ({**measure_index(shop), **measure_page(shop, random.Random(1), questions)} for shop in shops)

    def row(title: str, key: str, limit: float | None) -> tuple:
        return title, small[key], large[key], limit

    def twice(title: str, key: str) -> tuple:
        return row(title, key, 2 * small[key])

    print(f"month: {shops[0].days} days, by the number of orders a day")
    print_table([f"{shop.orders:,}" for shop in shops], [
        row("size of the index, of the uncompressed journals", "share", 0.1),
        row("monitor --index: peak MB", "build_memory", MAX_MB),
        twice("page: the first answer after a start, s", "restart"),
        twice("page: the same with --since, s", "restart_since"),
        *(twice(f"page: {title}, {unit}", kind + key)
          for kind, title in QUESTIONS.items() for key, unit in (("", "s"), ("_cpu", "CPU s"))),
        row("page: reading all history, CPU s", "history_cpu", None),
        row("page: peak MB before the first question", "history_memory", None),
        row("page: peak MB", "memory", MAX_MB),
    ])
    return {"small": small, "large": large}


def open_shop(folder: Path, orders: int, options: argparse.Namespace) -> Shop:
    """Writes the journals unless an earlier run has finished them."""
    name = f"{'trace' if options.trace else 'tracker'}-{options.days}x{orders}"
    shop = Shop(folder / name, orders, options.days, options.trace)
    if not shop.folder.exists():
        draft = Shop(folder / f"{name}.new", orders, options.days, options.trace)
        draft.folder.mkdir(parents=True, exist_ok=True)
        draft.write()
        draft.folder.rename(shop.folder)
    return shop


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--orders-a-day", type=int, default=10000)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--questions", type=int, default=21, help="of each kind; the table has their median")
    parser.add_argument("--trace", action="store_true")
    parser.add_argument("--growth", action="store_true")
    parser.add_argument("--folder", type=Path)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    (ROOT / "build").mkdir(exist_ok=True)
    scratch = Path(tempfile.mkdtemp(prefix="bench-month.", dir=ROOT / "build"))  # /tmp may be in memory
    folder = (options.folder or scratch).resolve()
    try:
        shop = open_shop(folder, options.orders_a_day, options)
        if options.growth:
            figures = compare_sizes([shop, open_shop(folder, shop.orders * GROWTH, options)], options.questions)
        else:
            figures = compare_with_zcat(shop, options.questions)
    except Failed as e:
        print(f"month: {e}", file=sys.stderr)
        return 1
    finally:
        shutil.rmtree(scratch, ignore_errors=True)
    (ROOT / "build" / "bench-month.json").write_text(json.dumps({"orders_a_day": shop.orders, "days": shop.days, **figures}))
    return 0


if __name__ == "__main__":
    sys.exit(main())
