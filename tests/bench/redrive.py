#!/usr/bin/env python3
"""Measures the preview and the redrive of many refusals, in a trace that has a month of journals.

    redrive.py [--refusals N] [--orders-a-day N] [--days N] [--rounds N] HOST:PORT

A service has refused 10,000 orders of 1 kB in an outage. Sending them again is compared with producer --input of the same
records. The times are by the clock, from the start of a program to its end, and the medians of all rounds.

Exit status: 0 all was measured, even if goals were missed, 1 a program gave a wrong result or none.
"""

import argparse
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path
from typing import Callable

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.append(str(HERE.parent / "support"))
from month import expect, print_table  # noqa: E402
from refusing_shop import ROOT, Shop, hours_ago, post  # noqa: E402

PRODUCER = ("producer", "-c", "trace.yaml")


def write_outage(shop: Shop, options: argparse.Namespace) -> None:
    """The journals of the month become the rotated files of the shop's own journal."""
    service, month = next(iter(shop.letters)), shop.folder / "month"
    subprocess.run([HERE / "month_shop.py", f"--orders-a-day={options.orders_a_day}", f"--days={options.days}", month], check=True)
    for n in range(options.refusals):
        offset = shop.event(f"OUT-{n}", "paid", hours_ago(2), total=n % 300, text="x" * 950)
        shop.refuse(offset, service, "outage", hours_ago(1))
    shop.trace()
    for path in month.glob("trace.events*"):
        age = int((path.name.split(".") + ["0"])[2]) + 1
        path.rename(shop.folder / f"trace.events.{age}{'.gz' if path.suffix == '.gz' else ''}")
    (shop.folder / "orders").write_text("".join(record["payload"] + "\n" for record in shop.records))


def measure(shop: Shop, options: argparse.Namespace) -> dict[str, float]:
    seconds, count = defaultdict(list), options.refusals

    def timed(name: str, work: Callable[[], str], result: str) -> None:
        start = time.monotonic()
        text = work()
        seconds[name].append(time.monotonic() - start)
        expect(f"the result of {name}", result if result in text else text, result)

    for _ in range(options.rounds):
        shop.admin("commit", f"{shop.name}-redrive", next(iter(shop.letters.values())).name, "0", "0")
        (shop.folder / "trace.events.actions").unlink(missing_ok=True)
        shop.monitor.run("--index")
        with shop.monitor.page() as page:
            page.wait_for_history()
            timed("page", lambda: post(page, "preview?cause=outage", action="send", refusals="all")["text"], f"{count} records")
        timed("dry run", lambda: shop.run(*PRODUCER, "--redrive", "--dry-run").stdout, f"{count} would be sent")
        timed("input", lambda: shop.run(*PRODUCER, "--input", "orders", "--interval-ms", "0", KAFKA_TOPIC=shop.name).stdout,
              f"acknowledged {count},")
        timed("redrive", lambda: shop.run(*PRODUCER, "--redrive").stdout, f"acknowledged {count},")
    return {name: statistics.median(times) for name, times in seconds.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--refusals", type=int, default=10000)
    parser.add_argument("--orders-a-day", type=int, default=10000)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("broker", metavar="HOST:PORT")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="bench-redrive.", dir=ROOT / "build") as folder:  # /tmp may be in memory
        shop = Shop(options.broker, Path(folder), ("billing",))
        write_outage(shop, options)
        f = measure(shop, options)
    print_table(f"{options.refusals:,} refusals after {options.days} days", ["figure"], [
        ("the preview on the page, s", f["page"], 1),
        ("--redrive --dry-run, s", f["dry run"], 1),
        ("--input of the same records, s", f["input"], None),
        ("--redrive, s", f["redrive"], 2 * f["input"])])


if __name__ == "__main__":
    main()
