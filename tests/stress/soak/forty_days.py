#!/usr/bin/env python3
"""Lives through the days of a traced shop with a running page, as the packages run it.

    forty_days.py [--days N] [--kept N] [--orders-a-day N] [--seed S] [--checkout FOLDER]

libfaketime moves the page's clock. Each night, logrotate rotates and compresses the journal, and deletes the oldest file.
The page is killed at random, its cache is deleted once, and a cron job with other options asks as well.
What must hold:

    - The verdict is OK whenever the page is asked, except on the day on which the service mail stops. Then it is CRIT.
    - The customers of a deleted file leave all files of the cache, and the cache stops growing.
    - Nine days before the end, no order comes for six hours. That is the only incident.
    - The store that was kept answers as a new one does.

Exit status: 0 all of that held, 1 something did not. The files are kept then.
"""

import argparse
import contextlib
import json
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "support"))
from ask_monitor import Monitor  # noqa: E402
from journal_lines import group_line, log_line, reading, record_line, text_of, topics_line, with_end  # noqa: E402

DAY = 86400
STEPS = [("orders", "created", 0, "payment"), ("payments", "paid", 40, "shipping"), ("shipments", "delivered", 900, "mail")]
QUESTIONS = [("--orders", "--json"), ("--services", "--json"), ("--incidents", "--json"),
             ("--sql", "SELECT * FROM orders ORDER BY id", "--csv")]
OUTAGE_SECONDS = 6 * 3600
WAIT_SECONDS = 90


class Wrong(Exception):
    pass


class Shop:
    def __init__(self, began, orders, rng, outage_day):
        self.began, self.orders, self.rng, self.outage_day = began, orders, rng, outage_day
        self.ends = {topic: 0 for topic, *_ in STEPS}
        self.commits = dict(self.ends)

    def group(self, at, topic, service):
        readings = [reading(topic, self.began * 1000, [self.commits[topic]], [self.ends[topic]])]
        return text_of(group_line(at * 1000, service, 1, readings))

    def heading(self, at):
        return text_of(topics_line(at * 1000, self.ends)) + "".join(
            self.group(at, topic, service) for topic, _, _, service in STEPS)

    def time_of(self, day, n):
        """On the day of the outage, the same number of orders comes in the other hours."""
        pause = OUTAGE_SECONDS if day == self.outage_day else 0
        second = n * (DAY - 2000 - pause) // self.orders
        return self.began + day * DAY + 600 + second + (pause if second > DAY // 4 else 0)

    def lines(self, day, stopped):
        records = [(self.time_of(day, n) + step[2], n, step) for n in range(self.orders) for step in STEPS]
        commits = [(at + self.rng.randrange(1, 6), -1, step) for at, _, step in records if step[3] != stopped]
        for at, n, (topic, status, _, service) in sorted(records + commits):
            offset = self.ends[topic]
            if n < 0:
                self.commits[topic] = offset
                yield self.group(at, topic, service)
                continue
            self.ends[topic] += 1
            yield text_of(with_end(record_line(
                at * 1000, "trace.record", topic, 0, offset, 90, value_hash=f"{self.rng.getrandbits(64):016x}",
                order_id=f"SO-{day}-{n}", order_status=status, order_customer=f"buyer-{day}x{n}y")))


class Life:
    def __init__(self, options, folder):
        self.options, self.folder, self.rng = options, folder, random.Random(options.seed)
        self.shop = Shop(int(time.time()) - options.days * DAY, options.orders_a_day, self.rng, options.days - 9)
        self.running = contextlib.ExitStack()
        self.level, self.looks, self.kills, self.sizes = "ok", 0, 0, []
        (folder / "trace.yaml").write_text(json.dumps({"trace": {"topics": {topic: {"id_path": "id"} for topic, *_ in STEPS}},
                                                       "order": {"overdue_after": "1h"}}))
        (folder / "rotate.conf").write_text(f"{folder}/trace.events {{\nrotate {options.kept}\ncompress\ndelaycompress\ncreate\n}}\n")
        (folder / "rotate.conf").chmod(0o644)
        self.set_clock(self.shop.began)
        self.log(self.now(), "tracker.started", processor="trace")
        self.append("trace.events", self.shop.heading(self.now()))
        self.monitor = self.monitor_with(["-c", "trace.yaml"], folder / "cache", 0)
        self.monitor.environment |= {
            "LD_PRELOAD": str(next(Path("/usr/lib").glob("*/faketime/libfaketime.so.1"))), "NO_FAKE_STAT": "1",
            "FAKETIME_TIMESTAMP_FILE": str(folder / "clock"), "FAKETIME_CACHE_DURATION": "0", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}

    def monitor_with(self, options, store, now_ms):
        return Monitor(self.options.checkout.resolve() / "bin" / "monitor", self.folder, options, store, now_ms)

    def now(self):
        return int(time.time()) + self.offset

    def set_clock(self, at):
        self.offset = at - int(time.time())
        (self.folder / "clock.new").write_text(f"{self.offset:+}")
        (self.folder / "clock.new").rename(self.folder / "clock")

    def append(self, name, text):
        with open(self.folder / name, "a") as file:
            file.write(text)

    def log(self, at, event, **metadata):
        self.append("trace.log", text_of(log_line(at * 1000, event, service="order-tracker", metadata=metadata)))

    def start_page(self):
        self.running.close()
        self.page = self.running.enter_context(self.monitor.page())

    def watch_until(self, what, condition):
        """Looks at the verdict all the time. A page that has just begun may not know yet that mail is stuck."""
        deadline = time.monotonic() + WAIT_SECONDS
        while time.monotonic() < deadline:
            report = json.loads(self.page.get("/json")[1])
            self.looks += 1
            if self.level and report["health"] != self.level and (report["refusals"]["is_complete"] or self.level == "ok"):
                raise Wrong(f"before {what}, the verdict is {report['health']}: {self.page.get('/health')[1]}")
            if report["refusals"]["is_complete"] and condition(report):
                return
            time.sleep(0.02)
        raise Wrong(f"not within {WAIT_SECONDS} s: {what}")

    def perhaps_kill(self):
        if self.rng.random() < 0.2:
            time.sleep(self.rng.random() * 0.15)
            self.kills += 1
            self.start_page()

    def cache(self):
        files = []
        for path in (self.folder / "cache").glob("*/*"):
            with contextlib.suppress(FileNotFoundError):
                files.append(path.read_bytes())
        return b"".join(files)

    def live_day(self, day, stopped):
        """The lines come before the clock moves, or the trace would seem to have been silent all day."""
        evening, level = self.shop.began + (day + 1) * DAY, "crit" if stopped else "ok"
        self.level = level if level == self.level else None
        self.log(evening + 600, "tracker.metrics", lag=0)
        self.append("trace.events", "".join(self.shop.lines(day, stopped)))
        self.perhaps_kill()
        orders = min(day + 1, self.options.kept + 1) * self.shop.orders
        self.watch_until("the orders of the day", lambda report: (report["orders"] or {}).get("done") == orders)
        self.set_clock(evening)
        self.watch_until("the evening", lambda report: report["event_ahead_ms"] == 0 and report["health"] == level)
        self.level = level
        if stopped and f"The service {stopped} has been stuck" not in self.page.get("/health")[1]:
            raise Wrong(f"the alarm does not name {stopped}")

    def live_night(self, day):
        """SQLite may leave a few rows in the unused part of a page."""
        subprocess.run(["/usr/sbin/logrotate", "--force", "--state", "rotate.state", "rotate.conf"], cwd=self.folder, check=True)
        self.append("trace.events", self.shop.heading(self.now()))
        self.perhaps_kill()
        orders, gone = min(day + 1, self.options.kept) * self.shop.orders, rb"buyer-%dx\d+y" % (day - self.options.kept)
        self.watch_until("the deleted customers leave the cache", lambda report: report["orders"]["orders"] == orders
                         and len(set(re.findall(gone, self.cache()))) <= self.shop.orders // 100)
        self.sizes.append(max(path.stat().st_size for path in (self.folder / "cache").glob("*/*.db")))
        if day >= self.options.kept:
            self.watch_until("the cache has little but its two stores", lambda _: len(self.cache()) < 3 * self.sizes[-1])

    def compare_with_new_store(self):
        now_ms = self.now() * 1000
        with tempfile.TemporaryDirectory(dir=self.folder) as store:
            for options in ["-c", "trace.yaml"], ["--events", "trace.events"]:
                for question in QUESTIONS:
                    kept, new = (self.monitor_with(options, where, now_ms).run(*question) for where in (self.folder / "cache", store))
                    if kept.returncode != 0 or kept.stdout != new.stdout:
                        raise Wrong(f"{options} {question}: {kept.stderr}\nkept: {kept.stdout[:2000]}\nnew:  {new.stdout[:2000]}")

    def check_incidents(self):
        incidents = [json.loads(text) for text in self.page.get("/incidents")[1].splitlines()]
        if [(i["kind"], i["status"], i["state"]) for i in incidents] != [("silence", None, "over")]:
            raise Wrong(f"the incidents are {incidents}")

    def live(self):
        days, kept = self.options.days, self.options.kept
        with self.running:
            self.start_page()
            self.page.wait_for_history()
            for day in range(days):
                print(f"day {day + 1}", flush=True)
                if day == kept - 2:
                    shutil.rmtree((self.folder / "cache").rename(self.folder / "deleted"))
                self.live_day(day, "mail" if day == days - 4 else None)
                self.live_night(day)
                if day in (kept - 1, days - 4, days - 1):
                    self.compare_with_new_store()
            self.check_incidents()
        if max(self.sizes) > 1.15 * self.sizes[kept]:
            raise Wrong(f"the store keeps growing: {self.sizes}")
        print(f"{self.looks} verdicts, {self.kills} kills; the store had {self.sizes[kept]} bytes after {kept + 1} days, "
              f"and {self.sizes[-1]} after {days}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--days", type=int, default=40)
    parser.add_argument("--kept", type=int, default=30, help="how many rotated files logrotate keeps")
    parser.add_argument("--orders-a-day", type=int, default=500)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--checkout", type=Path, default=ROOT)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    folder = Path(tempfile.mkdtemp(prefix="forty-days."))
    try:
        Life(options, folder).live()
    except Wrong as wrong:
        print(f"{wrong}\nThe files are in {folder}")
        return 1
    shutil.rmtree(folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
