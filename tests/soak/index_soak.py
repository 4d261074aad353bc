#!/usr/bin/env python3
"""Checks that no fault of the index changes an answer of `monitor --order`.

    index_soak.py [--orders-a-day N] [--days N] [--ids N] [--kills N] [--seed N] [--folder FOLDER]

Random orders must have exactly the lines that this program finds in its own pass over the files: after monitors were
killed while they indexed, after the disk of the index was full, and after the index was overwritten with garbage. After
each fault, `monitor --index` must complete the index. Only root can mount a small disk; where that fails, a limit on the
size of files takes its place.

Exit status: 0 all answers were right, 1 one was wrong.
"""

import argparse
import gzip
import json
import random
import signal
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "bench"))
from month_shop import Shop  # noqa: E402

UNKNOWN_EVERY = 20  # ids


def plain_scan(shop: Shop, ids: set[str]) -> dict[str, list[bytes]]:
    """All lines of an order are in one file, in the order of their times."""
    found = defaultdict(list)
    for path in shop.files():
        with gzip.open(path) if path.suffix == ".gz" else open(path, "rb") as file:
            for line in file:
                if (order := json.loads(line)["order_id"]) in ids:
                    found[order].append(line)
    return found


class Trial:
    def __init__(self, shop: Shop, count: int, rng: random.Random) -> None:
        self.shop = shop
        self.rng = rng
        self.index = shop.folder / "index"
        self.ids = [shop.order_id(0, number) + ("" if n % UNKNOWN_EVERY else "x")
                    for n, number in enumerate(rng.sample(range(shop.days * shop.orders), count))]
        self.expected = plain_scan(shop, set(self.ids))

    def start(self, *options: str, prefix: tuple[str, ...] = ()) -> subprocess.Popen:
        return subprocess.Popen([*prefix, ROOT / "bin" / "monitor", "--events", self.shop.journal, "--log", "-", *options],
                                cwd=self.shop.folder, env={"MONITOR_INDEX_FOLDER": str(self.index), "PATH": "/usr/bin:/bin"},
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def databases(self) -> list[Path]:
        return sorted(self.index.rglob("*.db"))

    def remove(self, databases: list[Path]) -> None:
        for path in databases:
            path.unlink()

    def compare(self, ids: list[str], when: str) -> None:
        for order in ids:
            monitor = self.start("--order", order, "--json")
            out, errors = monitor.communicate()
            lines = self.expected[order]
            if out != b"".join(lines) or monitor.returncode != (0 if lines else 1):
                sys.exit(f"{when}: the answer for {order} is wrong: status {monitor.returncode}, {errors!r}, {out[:2000]!r}")

    def compare_all(self, when: str) -> None:
        self.compare(self.ids, when)
        print(f"{when}: {len(self.ids):,} answers are right, with {len(self.databases())} files in the index", flush=True)

    def complete(self) -> None:
        monitor = self.start("--index")
        _, errors = monitor.communicate()
        if monitor.returncode != 0 or len(self.databases()) != self.shop.days:
            sys.exit(f"--index ended with {monitor.returncode} and {len(self.databases())} files: {errors!r}")
        self.compare(self.ids[:UNKNOWN_EVERY], "with the complete index")

    def kill_monitors(self, count: int) -> None:
        """Each continues with what its predecessor has left. Only a kill before the monitor's own end counts."""
        start = time.monotonic()
        self.start("--index").communicate()
        seconds, killed = (time.monotonic() - start) / 2, 0
        self.remove(self.databases())
        while killed < count:
            monitor = self.start("--index")
            monitor.stderr.readline()  # it has begun to index
            time.sleep(self.rng.random() * seconds)
            monitor.kill()
            monitor.communicate()
            if monitor.returncode == -signal.SIGKILL:
                killed += 1
                self.compare(self.rng.sample(self.ids, 2), f"after kill {killed}")
            else:
                seconds *= 0.9  # the machine may have been busier at first
                self.remove(self.rng.sample(self.databases(), self.shop.days // 2 + 1))
        self.compare_all(f"after {count} kills")
        self.complete()

    def fill_disk(self) -> None:
        sizes = [path.stat().st_size for path in self.databases()]
        self.remove(self.databases())
        is_mounted = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={sum(sizes) // 2}", "tmpfs", self.index],
                                    capture_output=True, check=False).returncode == 0
        try:
            monitor = self.start("--index", prefix=() if is_mounted else ("prlimit", f"--fsize={max(sizes) - 1}"))
            _, errors = monitor.communicate()
            if monitor.returncode != 1 or b"the index cannot be written" not in errors:
                sys.exit(f"--index ended with {monitor.returncode} on a full disk: {errors!r}")
            self.compare_all("after a full disk" if is_mounted else "after a limit on the size of files")
            if is_mounted:
                subprocess.run(["mount", "-o", f"remount,size={4 * sum(sizes)}", self.index], check=True)
            self.complete()
        finally:
            if is_mounted:
                subprocess.run(["umount", self.index], check=True)

    def write_garbage(self) -> None:
        """Of every three files, one is overwritten whole, one in some places, and one is cut off."""
        self.complete()
        for number, path in enumerate(self.databases()):
            data = bytearray(path.read_bytes())
            for at in self.rng.sample(range(len(data) - 64), 20):
                data[at:at + 64] = self.rng.randbytes(64)
            path.write_bytes([self.rng.randbytes(len(data)), data, data[:len(data) // 2]][number % 3])
        self.compare_all("after garbage")
        self.complete()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--orders-a-day", type=int, default=200)
    parser.add_argument("--days", type=int, default=5)
    parser.add_argument("--ids", type=int, default=1000)
    parser.add_argument("--kills", type=int, default=50)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--folder", type=Path, help="in which it makes its temporary one")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory(prefix="index-soak.", dir=options.folder) as folder:
        shop = Shop(Path(folder).resolve(), options.orders_a_day, options.days)
        shop.write()
        trial = Trial(shop, options.ids, random.Random(options.seed))
        trial.kill_monitors(options.kills)
        trial.fill_disk()
        trial.write_garbage()


if __name__ == "__main__":
    main()
