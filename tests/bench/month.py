#!/usr/bin/env python3
"""Measures how fast the monitor finds an order in the journals of a month, beside zcat, zgrep and grep.

    month.py [--orders-a-day N] [--days N] [--questions N] [--folder FOLDER]

The shop has 10,000 orders a day with five events each, about 3 GB in all. It keeps one journal a day, and all but the
latest two are compressed. With --folder the journals are kept there, and used again by the next run. Prints a table with
the goals and whether they were reached, and writes the figures to build/bench-month.json.

Exit status: 0 all was measured, even if goals were missed, 1 the monitor gave a wrong answer or none.
"""

import argparse
import gzip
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
from typing import Callable, Iterator

sys.dont_write_bytecode = True
from measure import Failed  # noqa: E402
from report import table  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
MONITOR = str(ROOT / "bin" / "monitor")
KEY = "the-key-of-the-benchmark"
DAY_SECONDS = 86400
WAIT_SECONDS = 3600
STATUSES = {"created": 0, "paid": 900, "packed": 9000, "shipped": 18000, "delivered": 32000}  # seconds after the order
LINE = ('{"timestamp":"%s","event_type":"message.received","kafka_topic":"orders","kafka_partition":0,"kafka_offset":%d,'
        '"message_size":%d,"deserialized":true,"kafka_timestamp_ms":%d,"kafka_key":"%s","outcome":"%s","attempts":1,'
        '"latency_ms":3,"order_id":"%s","order_status":"%s","order_customer":"%s","order_total":42.5,'
        '"order_currency":"EUR","raw_message":%s,"order_full":%s,"end":"0/%d"}\n')


class Shop:
    def __init__(self, folder: Path, orders: int, days: int) -> None:
        self.folder = folder
        self.orders = orders
        self.days = days
        self.journal = folder / "tracker.events"

    def order_id(self, day: int, number: int) -> str:
        return f"SO-{day * self.orders + number + 100000}"

    def any_order(self, rng: random.Random) -> str:
        return self.order_id(rng.randrange(self.days), rng.randrange(self.orders))

    def any_customer(self, rng: random.Random) -> str:
        return f"C{rng.randrange(self.orders * 5)}"

    def files(self) -> list[Path]:
        return sorted(self.folder.glob("tracker.events*"))

    def lines(self, day: int, start: int) -> Iterator[str]:
        """One in ten thousand events is refused."""
        rng = random.Random(day)
        events = []
        for number in range(self.orders):
            order, customer = self.order_id(day, number), self.any_customer(rng)
            items = ",".join('{"sku":"A-%d","name":"Something %x for the kitchen table","count":%d,"price":%.2f}'
                             % (rng.randrange(9999), rng.getrandbits(40), rng.randint(1, 4), rng.random() * 99)
                             for _ in range(7))
            message = ('{"id":"%s","status":"STATUS","customer":{"id":"%s","email":"%s@shop.example"},"items":[%s]}'
                       % (order, customer, customer.lower(), items))
            texts = order, customer, message, json.dumps(message)
            events += [(start + number * 50000 // self.orders + after, status, texts) for status, after in STATUSES.items()]
        events.sort(key=lambda event: event[0])
        for offset, (at, status, (order, customer, message, quoted)) in enumerate(events, day * len(events)):
            yield LINE % (time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(at)), offset, len(message), at * 1000, order,
                          "processed" if offset % 10007 else "dead_lettered", order, status, customer,
                          quoted.replace("STATUS", status), message.replace("STATUS", status), offset)

    def write(self) -> None:
        now = int(time.time())
        for day in range(self.days):
            age = self.days - 1 - day
            path = f"{self.journal}.{age}" if age else self.journal
            with gzip.open(f"{path}.gz", "wt", compresslevel=1) if age > 1 else open(path, "w") as out:
                out.writelines(self.lines(day, now - (age + 1) * DAY_SECONDS))


def environment(index: str) -> dict[str, str]:
    return {"MONITOR_INDEX_FOLDER": index, "MONITOR_PAGE_KEY": KEY, "MONITOR_FIELDS": "E-mail=customer.email"}


class Page:
    """A monitor with --listen."""

    def __init__(self, shop: Shop, index: str) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.process = subprocess.Popen([MONITOR, "--events", shop.journal, "--listen", str(self.port)], cwd=shop.folder,
                                        env=environment(index), stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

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

    def wait_for_history(self) -> None:
        while any(note["note"] == "progress" for note in self.get("json?")[1]["notes"]):
            time.sleep(0.5)

    def peak_mb(self) -> float:
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) / 1000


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


def measure_commands(shop: Shop, index: str, rng: random.Random) -> dict[str, float]:
    monitor = [MONITOR, "--events", shop.journal]
    plain = shop.folder / "plain.events"
    size = shop.folder / "size"
    figures = {
        "zcat": seconds(lambda: run(shop, ["sh", "-c", 'zcat -f "$@" | wc -c >size', "sh", *shop.files()])),
        "zgrep": seconds(lambda: run(shop, ["zgrep", "-F", shop.any_order(rng), *shop.files()])),
        "scan": seconds(lambda: run(shop, [*monitor, "--order", shop.any_order(rng)])),
        "build": seconds(lambda: run(shop, [*monitor, "--index"], index)),
        "command": statistics.median(seconds(lambda: run(shop, [*monitor, "--order", shop.any_order(rng)], index))
                                     for _ in range(5)),
        "refused": seconds(lambda: run(shop, [*monitor, "--refused"], index)),
    }
    figures["share"] = sum(f.stat().st_size for f in Path(index).rglob("*.db")) / int(size.read_text())
    run(shop, ["sh", "-c", 'zcat -f "$@" | head -c 1000000000 >plain.events', "sh", *shop.files()])
    figures["grep"] = min(seconds(lambda: run(shop, ["grep", "-F", "SO-0x1234", plain], status=1)) for _ in range(3))
    figures["plain"] = min(seconds(lambda: run(shop, [MONITOR, "--events", plain, "--order", "SO-0x1234"], status=1))
                           for _ in range(3))
    plain.unlink()
    return figures


def measure_page(shop: Shop, index: str, rng: random.Random, questions: int) -> dict[str, float]:
    start = time.monotonic()
    with Page(shop, index) as page:
        def median(typed: Callable[[], str], status: int) -> float:
            return statistics.median(seconds(lambda: page.ask(typed(), status)) for _ in range(questions))

        page.ask(shop.any_order(rng), 200)
        figures = {"restart": time.monotonic() - start}
        page.wait_for_history()
        return {**figures,
                "order": median(lambda: shop.any_order(rng), 200),
                "unknown": median(lambda: f"SO-9{rng.randrange(10 ** 8, 10 ** 9)}", 404),
                "begun": median(lambda: shop.any_order(rng)[:-1], 404),
                "customer": median(lambda: shop.any_customer(rng), 404),
                "email": median(lambda: f"{shop.any_customer(rng)}@shop.example", 404),
                "memory": page.peak_mb()}


def print_table(f: dict[str, float]) -> None:
    rows = [  # title, figure, the limit that it must stay below
        ("zcat of all files, s", f["zcat"], None),
        ("zgrep for an order, s", f["zgrep"], None),
        ("monitor --order without an index, s", f["scan"], None),
        ("monitor --index, s", f["build"], None),
        ("size of the index, of the uncompressed journals", f["share"], 0.1),
        ("monitor --order, s", f["command"], None),
        ("monitor --refused, s", f["refused"], None),
        ("page: the first answer after a start, s", f["restart"], f["zcat"] / 4),
        ("page: an order, s", f["order"], f["zcat"] / 50),
        ("page: an id that does not exist, s", f["unknown"], f["zcat"] / 50),
        ("page: the beginning of an id, s", f["begun"], None),
        ("page: a customer, s", f["customer"], None),
        ("page: an e-mail address, s", f["email"], None),
        ("page: peak MB", f["memory"], None),
        ("grep for an unknown id in up to 1 GB, not compressed, s", f["grep"], None),
        ("monitor --order for the same, without an index, s", f["plain"], f["grep"] * 3),
    ]
    print("\n".join(table(["", "figure", "goal", "reached"], [
        [title, f"{figure:.3f}", f"< {limit:.3f}" if limit else "", "" if not limit else "yes" if figure < limit else "no"]
        for title, figure, limit in rows])))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--orders-a-day", type=int, default=10000)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--questions", type=int, default=21, help="of each kind; the table has their median")
    parser.add_argument("--folder", type=Path)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    (ROOT / "build").mkdir(exist_ok=True)
    scratch = Path(tempfile.mkdtemp(prefix="bench-month.", dir=ROOT / "build"))  # /tmp may be in memory
    shop = Shop((options.folder or scratch).resolve(), options.orders_a_day, options.days)
    index, rng = str(scratch / "index"), random.Random(1)
    try:
        shop.folder.mkdir(exist_ok=True)
        if not shop.journal.exists():
            shop.write()
        figures = {**measure_commands(shop, index, rng), **measure_page(shop, index, rng, options.questions)}
    except Failed as e:
        print(f"month: {e}", file=sys.stderr)
        return 1
    finally:
        shutil.rmtree(scratch, ignore_errors=True)
    print(f"month: {shop.days} days with {shop.orders:,} orders each")
    print_table(figures)
    (ROOT / "build" / "bench-month.json").write_text(json.dumps({"orders_a_day": shop.orders, "days": shop.days, **figures}))
    return 0


if __name__ == "__main__":
    sys.exit(main())
