#!/usr/bin/env python3
"""Compares the processor time and memory of our monitor with those of goaccess and lnav, for the same journal.

    monitor.py [--seconds N] [--rate LINES_PER_SECOND] [--size BYTES] [--days N] [--orders-a-day N] [--released CHECKOUT]

Each program runs in a terminal of 120x40, in three situations: nothing happens (for N seconds, default 30), 20,000
lines per second are written (for two thirds of that time), and a journal of 1 GB is opened. Prints a table with the
goals of our monitor and whether it reached them. Writes all results to build/bench-monitor.json.

The last release runs beside them; unless --released names a built checkout of it, the benchmark builds one from git. Both
monitors also open the month of month_shop.py, where the benchmark measures the time from a key to its answer.

Exit status: 0 all was measured, even if goals were missed, 1 our monitor could not be measured.
"""

import argparse
import contextlib
import fcntl
import json
import os
import pty
import shutil
import signal
import statistics
import struct
import subprocess
import sys
import tempfile
import termios
import threading
import time
from pathlib import Path

sys.dont_write_bytecode = True
from month import MONTH_SHOP, RELEASE, build_release  # noqa: E402
from month_shop import FIELDS, name_of, random_id  # noqa: E402

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
RESULT = os.path.join(ROOT, "build", "bench-monitor.json")
PARTITIONS = 6
ORDER = "8f3a0000-0000-4000-8000-0000000000c1"  # each line has another one
SETTLE_SECONDS = 3
OPEN_SECONDS = 120
REST_SECONDS = 0.2
KEY_ROUNDS = 5
KEY_PAUSE_SECONDS = 0.3
FULL_BYTES = 3000  # sent to the terminal when all panels are drawn
GOACCESS_FORMAT = '{"timestamp":"%dT%t.%^","event_type":"%U","kafka_topic":"%h",%^'
CONTENDERS = [
    ("monitor", [os.path.join(ROOT, "bin", "monitor"), "--events", "FILE", "--log", "LOG"]),
    ("goaccess", ["goaccess", "FILE", "--no-global-config", "--no-ip-validation", "--log-format", GOACCESS_FORMAT,
                  "--date-format", "%Y-%m-%d", "--time-format", "%H:%M:%S"]),
    ("lnav", ["lnav", "-q", "FILE"]),
]


class Journal:
    """A journal with lines as the tracker writes them by default, about 2.2 kB each."""

    def __init__(self, path):
        self.file = open(path, "ab", buffering=0)
        order = '{"order_id":"%s","status":"pending","total":5.5,"currency":"EUR"' % ORDER
        order += ',"customer_info":{"customer_id":"client07"},"note":"%s"}' % ("x" * 850)
        self.rest = '"outcome":"processed","attempts":1,"latency_ms":12,"order_id":"%s",' % ORDER
        self.rest += '"order_status":"pending","order_customer":"client07","order_total":5.50,"order_currency":"EUR",'
        self.rest += '"raw_message":%s,"order_full":%s}\n' % (json.dumps(order), order)
        self.lines = 0

    def write(self, count, at=None):
        now = time.time() if at is None else at
        stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(now)) + ".%03dZ" % (now % 1 * 1000)
        head = '{"timestamp":"%s","event_type":"message.received","kafka_topic":"orders",' % stamp
        lines = []
        for i in range(self.lines, self.lines + count):
            rest = self.rest.replace(ORDER, random_id(0, i))
            lines.append('%s"kafka_partition":%d,"kafka_offset":%d,"message_size":969,"deserialized":true,%s'
                         % (head, i % PARTITIONS, i // PARTITIONS, rest))
        self.lines += count
        self.file.write("".join(lines).encode())

    def size(self):
        return os.fstat(self.file.fileno()).st_size


def write_at(path, lines, rate, seconds):
    """Adds lines to the journal, which has `lines` already. Runs in its own process."""
    journal = Journal(path)
    journal.lines = lines
    start = time.monotonic()
    written = 0
    while written < rate * seconds:
        due = min(int((time.monotonic() - start) * rate), rate * seconds)
        if due > written:
            journal.write(due - written)
            written = due
        time.sleep(0.02)


class Watcher:
    """A program in a terminal, and the processor time and memory it has used."""

    running = []

    def __init__(self, command, folder, **environment):
        Watcher.running.append(self)
        self.sent = 0  # bytes sent to the terminal
        self.latest = b""  # the last of them since the latest key
        self.pid, self.terminal = pty.fork()
        if self.pid == 0:
            os.chdir(folder)
            os.environ.update(TERM="xterm-256color", LC_ALL="C.UTF-8", HOME=folder, MONITOR_INDEX_FOLDER="store", **environment)
            time.sleep(0.1)  # until the size of the terminal is set
            try:
                os.execvp(command[0], command)
            except OSError:
                os._exit(127)
        fcntl.ioctl(self.terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 40, 120, 0, 0))
        self.reader = threading.Thread(target=self.swallow, daemon=True)
        self.reader.start()

    def swallow(self):
        while True:
            try:
                block = os.read(self.terminal, 65536)
            except OSError:
                return
            if not block:
                return
            self.sent += len(block)
            self.latest = self.latest[-65536:] + block

    def press(self, keys: str, answer: str) -> float:
        """Returns the seconds until the terminal gets the answer. Ctrl+L has it drawn whole, and not only what differs."""
        time.sleep(KEY_PAUSE_SECONDS)
        self.latest = b""
        start = time.monotonic()
        redraw = "" if keys == "\x1b" else "\x0c"  # Right after Esc, it would be Alt+Ctrl+L.
        os.write(self.terminal, (keys + redraw).encode())
        while answer.encode() not in self.latest:
            if time.monotonic() - start > OPEN_SECONDS:
                raise TimeoutError(f"the screen does not show '{answer}' after {keys!r}")
            time.sleep(0.002)
        return time.monotonic() - start

    def tasks(self, name):
        folder = f"/proc/{self.pid}/task"
        for task in os.listdir(folder):
            with open(f"{folder}/{task}/{name}") as f:
                yield f.read()

    def cpu_seconds(self):
        return sum(int(text.split()[0]) for text in self.tasks("schedstat")) / 1e9

    def wakeups(self):
        return sum(int(line.split()[1]) for text in self.tasks("status") for line in text.splitlines()
                   if line.startswith("voluntary_ctxt_switches"))

    def field(self, file, name):
        with open(f"/proc/{self.pid}/{file}") as f:
            return next((int(line.split()[1]) for line in f if line.startswith(name)), 0)

    def has_read(self):
        return self.field("io", "rchar:")

    def wait_until_done(self, read: int, start: float) -> float | None:
        """Returns the seconds from `start` until it has read so many bytes in all, and has come to rest. The bytes alone
        would not do, since our monitor reads each line twice: for its rates, and for its store."""
        while time.monotonic() - start < OPEN_SECONDS:
            now, cpu, has_all = time.monotonic(), self.cpu_seconds(), self.has_read() >= read
            time.sleep(REST_SECONDS)
            if has_all and self.cpu_seconds() - cpu < REST_SECONDS / 4:
                return now - start
        return None

    def peak_bytes(self):
        return self.field("status", "VmHWM:") * 1024

    def is_alive(self):
        """Do not call it again after it returned False."""
        return os.waitpid(self.pid, os.WNOHANG) == (0, 0)

    def end(self):
        if not self.is_alive():
            self.running.remove(self)
            raise ChildProcessError("it has ended while it was measured")
        os.kill(self.pid, signal.SIGTERM)
        for _ in range(50):
            if not self.is_alive():
                break
            time.sleep(0.1)
        else:
            self.kill()
        self.running.remove(self)
        os.close(self.terminal)

    def kill(self):
        with contextlib.suppress(OSError):  # it has ended already
            os.kill(self.pid, signal.SIGKILL)
            os.waitpid(self.pid, 0)


class Bench:
    def __init__(self, options, folder):
        self.seconds = options.seconds
        self.rate = options.rate
        self.folder = folder
        self.shop = [f"--days={options.days}", f"--orders-a-day={options.orders_a_day}"]
        self.big = os.path.join(folder, "big.events")
        self.live = os.path.join(folder, "tracker.events")
        self.log = os.path.join(folder, "tracker.log")
        self.fill_big(options.size)

    def fill_big(self, size):
        journal = Journal(self.big)
        start = time.time()
        while journal.size() < size:
            journal.write(2000, start - 7200 + journal.size() / size * 7190)  # spread over the last two hours
        with open(self.log, "w") as f:
            f.write('{"timestamp":"%s","level":"INFO","event":"tracker.started","message":"tracker started"}\n'
                    % time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))

    def start(self, command, file):
        shutil.rmtree(os.path.join(self.folder, "store"), ignore_errors=True)  # no monitor profits from that of another
        return Watcher([{"FILE": file, "LOG": self.log}.get(word, word) for word in command], self.folder)

    def new_live(self, age):
        if os.path.exists(self.live):
            os.unlink(self.live)
        Journal(self.live).write(10000, time.time() - age)

    def idle(self, command):
        self.new_live(120)  # otherwise recent lines would still change the figures for the last minute
        w = self.start(command, self.live)
        time.sleep(SETTLE_SECONDS)
        before = (w.cpu_seconds(), w.wakeups(), w.sent)
        time.sleep(self.seconds)
        after = (w.cpu_seconds(), w.wakeups(), w.sent)
        w.end()
        used = [(b - a) / self.seconds for a, b in zip(before, after)]
        return {"idle_cpu_percent": used[0] * 100, "idle_wakeups_per_s": used[1], "idle_tty_bytes_per_s": used[2]}

    def follow(self, command):
        seconds = max(self.seconds * 2 // 3, 1)
        self.new_live(0)
        w = self.start(command, self.live)
        time.sleep(SETTLE_SECONDS)
        size, read, cpu, sent = os.path.getsize(self.live), w.has_read(), w.cpu_seconds(), w.sent
        writer = os.fork()
        if writer == 0:
            write_at(self.live, 10000, self.rate, seconds)
            os._exit(0)
        os.waitpid(writer, 0)
        ended = time.monotonic()
        result = {"follow_cpu_percent": (w.cpu_seconds() - cpu) / seconds * 100,
                  "follow_tty_bytes_per_s": (w.sent - sent) / seconds}
        grown = os.path.getsize(self.live) - size
        result["follow_lag_s"] = w.wait_until_done(read + grown, ended)
        w.end()
        return result

    def open(self, command):
        size = os.path.getsize(self.big)
        start = time.monotonic()
        w = self.start(command, self.big)
        while w.sent < FULL_BYTES and w.has_read() < size and time.monotonic() - start < OPEN_SECONDS and w.is_alive():
            time.sleep(0.01)
        result = {"open_full_s": time.monotonic() - start if w.sent >= FULL_BYTES else None}
        result["open_complete_s"] = w.wait_until_done(size, start)
        time.sleep(1)
        result["open_peak_mb"] = w.peak_bytes() / 1e6
        result["open_cpu_s"] = w.cpu_seconds()
        w.end()
        return result

    def keys(self, command: list[str]) -> dict:
        """Each figure is that of the slowest key of its kind, whose median is taken."""
        folder = Path(self.folder) / "month"
        if not folder.exists():
            subprocess.run([*MONTH_SHOP, "--values", *self.shop, folder], check=True)
        shutil.rmtree(folder / "store", ignore_errors=True)
        end_ms = json.loads((folder / "truth.json").read_text())["end_ms"]
        settings = {"MONITOR_NOW": str(end_ms), "MONITOR_FIELDS": FIELDS}
        monitor, order = [command[0], "-c", "trace.yaml"], random_id(0, 0)
        lines = subprocess.run([*monitor, "--order", order, "--json"], cwd=folder, check=True, capture_output=True,
                               env={**os.environ, **settings, "MONITOR_INDEX_FOLDER": "store"}).stdout
        surname = name_of(int(json.loads(lines.splitlines()[0])["order_customer"][1:])).split()[1]
        steps = [("key", "v", "USUAL"), ("key", "j", "USUAL"), ("key", "j", "USUAL"),
                 ("list", "\r", "oldest"), ("list", "o", "newest"), ("key", "j", "newest"),
                 ("key", "\r", "Scroll"), ("key", "\x1b", "newest"), ("key", "x", "CAUSE"),
                 ("list", "\r", "ERROR"), ("key", "s", "MEMBERS"), ("list", "\r", "Sort"), ("list", "i", "Incidents"),
                 ("search", f"/{order}\r", "KNOWN"), ("search", f"/{surname}\r", "KNOWN"),
                 ("search", "/Xylander\r", "Search:")]
        w = Watcher(monitor, str(folder), **settings)
        w.press(f"/{order}\r", "KNOWN")
        w.wait_until_done(0, time.monotonic())
        rounds = [[w.press(keys, answer) for _, keys, answer in steps] for _ in range(KEY_ROUNDS)]
        w.end()
        medians = [[kind, keys, statistics.median(seconds)] for (kind, keys, _), seconds in zip(steps, zip(*rounds))]
        slowest = {f"month_{kind}_s": max(s for of, _, s in medians if of == kind) for kind in ("key", "list", "search")}
        w = Watcher([*monitor, "--status", "delivered"], str(folder), **settings)
        w.press("j", "CUSTOMER")
        sorts = [w.press("o", "CUSTOMER") for _ in range(KEY_ROUNDS)]
        w.end()
        return {**slowest, "month_sort_all_s": statistics.median(sorts), "month_steps": medians}


# A goal for time is a ratio to a peer in the same run, so that it holds on any machine. Idle, the monitor needs 0.2 to 0.3
# of lnav's time. Under load, the other viewers fall behind or fill a core, so the peer is the last release. There is only
# one round, so that limit lies halfway between the same cost and twice as much.
AS_RELEASED = 1.5, RELEASE
ROWS = [  # figure, title, digits, limit for our monitor, the peer by whose figure the limit is multiplied
    ("idle_cpu_percent", "idle: % of a core", 2, 0.4, "lnav"),
    ("idle_wakeups_per_s", "idle: wake-ups/s", 1, 15, None),
    ("idle_tty_bytes_per_s", "idle: bytes/s to the terminal", 1, 50, None),
    ("follow_cpu_percent", "lines followed: % of a core", 1, *AS_RELEASED),
    ("follow_lag_s", "lines followed: behind at the end, s", 2, None, None),
    ("follow_tty_bytes_per_s", "lines followed: bytes/s to the terminal", 0, None, None),
    ("open_full_s", "big journal: screen full after s", 2, *AS_RELEASED),
    ("open_complete_s", "big journal: read whole after s", 2, *AS_RELEASED),
    ("open_cpu_s", "big journal: CPU s", 2, None, None),
    ("open_peak_mb", "big journal: peak MB", 0, 64, None),
    ("month_key_s", "the month: a key is answered after s", 3, *AS_RELEASED),
    ("month_list_s", "the month: a list is opened or sorted after s", 3, *AS_RELEASED),
    ("month_sort_all_s", "the month: all delivered orders are sorted after s", 3, None, None),
    ("month_search_s", "the month: a search is answered after s", 3, *AS_RELEASED),
]


def judge(results: dict[str, dict], figure: str, limit: float | None, peer: str | None) -> list[str]:
    """Returns the goal and whether it was reached. Without the peer's figure there is no verdict."""
    if limit is None:
        return ["", ""]
    goal = f"<= {limit:g} x {peer}" if peer else f"<= {limit:g}"
    unit = results.get(peer, {}).get(figure) if peer else 1
    if unit is None:
        return [goal, ""]
    ours = results["monitor"].get(figure)
    return [goal, "yes" if ours is not None and ours <= limit * unit else "no"]


def show(value, digits):
    return "-" if value is None else f"{value:,.{digits}f}"


def print_table(results):
    names = list(results)
    rows = [["", *names, "goal", "reached"]]
    for figure, title, digits, limit, peer in ROWS:
        rows.append([title, *(show(results[n].get(figure), digits) for n in names), *judge(results, figure, limit, peer)])
    widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]))]
    for i, row in enumerate(rows):
        print("| " + " | ".join(c.ljust(w) if k == 0 else c.rjust(w) for k, (c, w) in enumerate(zip(row, widths))) + " |")
        if i == 0:
            print("|" + "|".join("-" * (w + 2) for w in widths) + "|")
    for name in names:
        if "problem" in results[name]:
            print(f"{name}: {results[name]['problem']}")


def measure(bench, released):
    results = {}
    ours, *others = CONTENDERS
    release = [(RELEASE, [str(released.resolve() / "bin" / "monitor"), *ours[1][1:]])] if released else []
    for name, command in ours, *release, *others:
        if not shutil.which(command[0]):
            results[name] = {"problem": "not installed"}
            continue
        results[name] = {}
        for step in (bench.idle, bench.follow, bench.open, *([bench.keys] if name in ("monitor", RELEASE) else [])):
            try:
                results[name].update(step(command))
            except (OSError, subprocess.CalledProcessError) as e:
                results[name]["problem"] = f"{step.__name__}: {e}"
    return results


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--rate", type=int, default=20000)
    parser.add_argument("--size", type=int, default=1 << 30)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--orders-a-day", type=int, default=10000)
    parser.add_argument("--released", type=Path, metavar="CHECKOUT")
    options = parser.parse_args()
    folder = tempfile.mkdtemp(prefix="bench-monitor.")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        results = measure(Bench(options, folder), options.released or build_release())
    finally:
        for watcher in Watcher.running:
            watcher.kill()
        shutil.rmtree(folder, ignore_errors=True)
    print(f"monitor: {options.seconds} s idle, {options.rate:,} lines/s followed, {options.size:,} bytes opened")
    print_table(results)
    os.makedirs(os.path.dirname(RESULT), exist_ok=True)
    with open(RESULT, "w") as f:
        json.dump({"seconds": options.seconds, "rate": options.rate, "size": options.size, "results": results}, f, indent=1)
    return 1 if "problem" in results["monitor"] else 0


if __name__ == "__main__":
    sys.exit(main())
