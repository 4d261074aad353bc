#!/usr/bin/env python3
"""Measures the redrive of many refusals, side by side with the last release.

    redrive.py [--refusals N] [--records N] [--large N] [--rounds N] [--released CHECKOUT] HOST:PORT

The orders have 1 kB each, and lie in three partitions. There are three cases:

  - A service has refused 10,000 orders, which are scattered among a million records of a trace.
  - Our tracker has refused 10,000 orders.
  - A service has refused 100,000 orders (--large). This case is about memory, and runs once.

The times are by the clock, from the start of a program to its end, and the medians of all rounds. Each version has a
store of its own, which is up to date. Unless --released names a built checkout of the release, it is built from git.
Each turn sends the same refusals, so this version has --send unchecked, and only its dry run looks for newer records.

Exit status: 0 all was measured, even if goals were missed, 1 a program gave a wrong result or none.
"""

import argparse
import json
import random
import statistics
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.append(str(HERE.parent / "tests" / "support"))
from measure import Failed, Job, measure  # noqa: E402
from month import RELEASE, build_release, expect, print_table  # noqa: E402
from refusing_shop import ROOT, Shop, TrackedShop, hours_ago, post  # noqa: E402

PARTITIONS = 3
ORDERS_AT_ONCE = 10000  # few, since the peak of a child is never below our own memory, about 60 MB
RUN_SECONDS = 600
MAX_MB = 300
AS_RELEASED = 1.5  # times by the clock include Kafka's, so the limit lies halfway between the same cost and twice as much


def write_orders(shop: Shop, records: int, refusals: int) -> None:
    (service, letters), = shop.letters.items()
    refused, began_ms = set(random.Random(1).sample(range(records), refusals)), hours_ago(2)
    for n in range(records):
        record = shop.orders.add({
            "partition": n % PARTITIONS, "ts": began_ms + n, "key": f"SO-{n}", "headers": ["tenant", "north"],
            "payload": json.dumps({"id": f"SO-{n}", "status": "paid", "total": n % 300, "text": "x" * 950})})
        if n in refused:
            letters.add(record | {"headers": record["headers"] + shop.failure_headers(record, service, "outage")})
        if n % ORDERS_AT_ONCE == ORDERS_AT_ONCE - 1:
            shop.send()


def traced_shop(broker: str, folder: Path, records: int, refusals: int) -> Shop:
    shop = Shop(broker, folder, ("billing",), PARTITIONS)
    write_orders(shop, records, refusals)
    shop.trace()
    return shop


def tracked_shop(broker: str, folder: Path, refusals: int) -> Shop:
    shop = TrackedShop(broker, folder, PARTITIONS)
    write_orders(shop, refusals, 0)
    shop.process()
    return shop


def forget_redrives(shop: Shop) -> None:
    """No tracker runs meanwhile, so the journal knows nothing of them."""
    group = f"{shop.settings['kafka']['consumer_group']}-redrive"
    if group in shop.admin("groups").split():
        shop.admin("delete-group", group)
    for path in shop.folder.glob("*.actions"):
        path.unlink()


def redrive(shop: Shop, checkout: Path, result: str, *options: str) -> dict:
    store = {} if checkout == ROOT else {"MONITOR_INDEX_FOLDER": str(shop.folder / "store-of-release")}
    forget_redrives(shop)
    shop.run(checkout / "bin" / "monitor", "-c", shop.settings_file, "--index", **store)
    command = [checkout / "bin" / "producer", "-c", shop.settings_file, "--redrive", *options]
    if checkout == ROOT and "--dry-run" not in options:  # the records of the earlier turns wait in Kafka
        command += ["--send", "unchecked"]
    figures = measure(Job(command, env=shop.environment | store), shop.folder, RUN_SECONDS)
    output = (shop.folder / "out").read_text()
    expect(f"the output of {command[0]}", result if result in output else output, result)
    return figures


def median_seconds(shop: Shop, checkouts: list[Path], rounds: int, result: str, *options: str) -> list[float]:
    """The versions take turns."""
    turns = [[redrive(shop, checkout, result, *options)["seconds"] for checkout in checkouts] for _ in range(rounds)]
    return [statistics.median(seconds) for seconds in zip(*turns)]


def preview_on_the_page(shop: Shop, refusals: int) -> float:
    forget_redrives(shop)
    with shop.monitor.page() as page:
        page.wait_for_history()
        began = time.monotonic()
        text = post(page, "preview?cause=outage", action="send", refusals="all")["text"]
        seconds = time.monotonic() - began
    expect("the preview's number of records", f"{refusals} records" in text, True)
    return seconds


def compare(options: argparse.Namespace, checkouts: list[Path], folder: Path) -> None:
    count, rounds, versions = options.refusals, options.rounds, [RELEASE, "this version"]
    shop = traced_shop(options.broker, Path(tempfile.mkdtemp(dir=folder)), options.records, count)
    dry_run = median_seconds(shop, checkouts, rounds, f"{count} would be sent", "--dry-run")
    scattered = median_seconds(shop, checkouts, rounds, f"acknowledged {count},")
    page = statistics.median(preview_on_the_page(shop, count) for _ in range(rounds))
    shop = tracked_shop(options.broker, Path(tempfile.mkdtemp(dir=folder)), count)
    own = median_seconds(shop, checkouts, rounds, f"acknowledged {count},")
    print_table(f"seconds for {count:,} refusals", versions, [
        (f"--redrive, among {options.records:,} records of a trace", *scattered, AS_RELEASED * scattered[0]),
        ("the same with --dry-run", *dry_run, AS_RELEASED * dry_run[0]),
        ("--redrive, of our tracker", *own, AS_RELEASED * own[0])])
    print_table(f"seconds for {count:,} refusals", versions[1:], [("the preview on the page", page, None)])

    shop = traced_shop(options.broker, Path(tempfile.mkdtemp(dir=folder)), options.large, options.large)
    runs = [redrive(shop, checkout, f"acknowledged {options.large},") for checkout in checkouts]
    print_table(f"--redrive of {options.large:,} refusals", versions, [
        ("seconds", *(run["seconds"] for run in runs), None),
        ("peak MB", *(run["peak_bytes"] / 1e6 for run in runs), MAX_MB)])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--refusals", type=int, default=10000)
    parser.add_argument("--records", type=int, default=1000000)
    parser.add_argument("--large", type=int, default=100000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--released", type=Path, metavar="CHECKOUT")
    parser.add_argument("broker", metavar="HOST:PORT")
    options = parser.parse_args()
    try:
        released = options.released or build_release()
        if not released:
            raise Failed(f"git does not have {RELEASE}; see --released")
        with tempfile.TemporaryDirectory(prefix="bench-redrive.", dir=ROOT / "build") as folder:  # /tmp may be in memory
            compare(options, [released.resolve(), ROOT], Path(folder))
    except Failed as e:
        print(f"redrive: {e}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
