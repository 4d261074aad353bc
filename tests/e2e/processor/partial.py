#!/usr/bin/env python3
"""A partial outage: some payments get a 500, some hang, and some get a 422. The figures of the tracker's terminal, the
monitor's screen and the web UI are compared with the endpoint's own count. partial.bats runs this file in an empty folder."""

import json
import os
import re
import subprocess
import sys
import threading
import time
import unittest
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/support"))
from browser import Browser, Tab  # noqa: E402
from cluster import free_port  # noqa: E402

PATIENCE_S = int(os.environ.get("WAIT_SECONDS", 180))
KEY = "0123456789abcdef"
PAYMENTS = {"F": 500, "H": None, "R": 422, "G": 200}  # by the first letter of the order's id
ORDERS = [f"{letter}-{n}" for n in range(1, 8) for letter, count in zip("GFHR", (7, 5, 3, 2)) if n <= count]
FIGURES = [
    ("terminal", "processed", r"processed (\d+)"),
    ("terminal", "retrying", r"retrying (\d+)"),
    ("terminal", "waiting", r"waiting (\d+)"),
    ("terminal", "refused", r"refused (\d+)"),
    ("terminal", "unconfirmed", r"unconfirmed (\d+)"),
    ("screen", "retrying", r"(\d+) retrying  "),
    ("screen", "refused", r"(\d+) refused \(open\)"),
    ("screen", "finished", r"in all +(\d+) events"),
    ("screen", "rate", r"success rate +([\d.]+) %"),
    ("screen", "with 500", r"(\d+)  retrying: answered 500"),
    ("screen", "hanging", r"(\d+)  retrying: no answer"),
    ("screen", "refused", r"(\d+)  answered 422"),
    ("web UI", "retrying", r"Retrying (\d+)"),
    ("web UI", "refused", r"Refused (\d+)"),
    ("web UI", "rate", r"Success rate ([\d.]+)\s%"),
    ("web UI", "with 500", r"answered 500 Tried about every \d+ \w+ (\d+)"),
    ("web UI", "hanging", r"no answer in \d+ ms .*?final answer (\d+)"),
    ("web UI", "refused", r"Refusals by cause (\d+) open"),
]


class Endpoint(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    responses_of = {}  # the last status of each event, or None while it hangs
    is_repaired = False

    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["content-length"])))
        status = PAYMENTS[event["id"][0]] if event["status"] == "paid" else 200
        if self.is_repaired and status != 422:
            status = 200
        self.responses_of[event["id"], event["status"]] = status
        if status is None:
            self.close_connection = True
            self.rfile.read(1)  # until the tracker hangs up
            return
        self.send_response(status)
        self.send_header("content-length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


def tmux(*arguments):
    return subprocess.check_output(["tmux", "-S", "tmux", *arguments], text=True)


def number(pattern, text):
    found = re.search(pattern, text)
    return float(found[1]) if found else None


class PartialOutage(unittest.TestCase):
    def setUp(self):
        server = ThreadingHTTPServer(("127.0.0.1", 0), Endpoint)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        port = free_port()
        os.environ.update(ORDER_FORMAT="json", ORDER_ID_PATH="id", ORDER_STATUS_PATH="status", RETRY_KEEP_TRYING="6h",
                          PROCESSOR_KIND="http", PROCESSOR_URL=f"http://127.0.0.1:{server.server_port}/orders",
                          PROCESSOR_TIMEOUT_MS="8000", TRACKER_METRICS_INTERVAL_SECONDS="2", MONITOR_PAGE_KEY=KEY, LANG="C.UTF-8")
        self.sent = 0
        self.start("tracker", 80, 24, "tracker")
        self.addCleanup(subprocess.check_call, [ROOT / "tests/support/close_tmux.sh", "-S", "tmux"])
        self.start("screen", 120, 42, "monitor")
        self.start("web", 80, 24, f"monitor --listen 127.0.0.1:{port}")
        self.wait_for(lambda: "serving" in self.pane("web"), lambda: self.pane("web"))
        browser = Browser()
        self.addCleanup(browser.close)
        self.tab = Tab(browser)
        self.tab.open(f"http://127.0.0.1:{port}/?key={KEY}")

    def start(self, name, columns, rows, command):
        tmux("-u", "new-session", "-d", "-s", name, "-x", str(columns), "-y", str(rows),
             f"exec timeout --foreground 1200 '{ROOT}/bin/'{command}")

    def pane(self, name):
        return tmux("capture-pane", "-p", "-t", name)

    def send(self, events):
        lines = "".join(json.dumps({"id": order, "status": status}) + "\n" for order, status in events)
        subprocess.run([ROOT / "bin/producer", "-q", "--interval-ms", "0", "--input", "-"], input=lines, text=True, check=True)
        self.sent += len(events)

    def wait_for(self, condition, explain):
        end = time.monotonic() + PATIENCE_S
        while not condition():
            self.assertLess(time.monotonic(), end, explain())
            time.sleep(0.3)

    def shown(self):
        """Each figure as (place, name, value). A figure that is not shown has the value None."""
        texts = {"terminal": "\n".join(self.pane("tracker").strip().splitlines()[-2:]), "screen": self.pane("screen"),
                 "web UI": self.tab.text("body")}
        return {(place, name, number(pattern, texts[place])) for place, name, pattern in FIGURES}

    def counted(self):
        """The same by the endpoint's count."""
        responses = Counter(Endpoint.responses_of.values())
        failing = responses[500] + responses[None]
        truth = {"processed": responses[200], "refused": responses[422], "retrying": failing, "with 500": responses[500],
                 "hanging": responses[None], "finished": responses[200] + responses[422], "unconfirmed": 0,
                 "waiting": self.sent - responses.total(), "rate": 10000 * responses[200] // max(responses.total(), 1) / 100}
        return {(place, name, truth[name]) for place, name, _ in FIGURES}

    def expect_figures(self, names):
        def wrong():
            return sorted(figure for figure in self.counted() - self.shown() if figure[1] in names)

        self.wait_for(lambda: not wrong(), lambda: f"expected {wrong()}, but shown are {self.shown() - self.counted()}")

    def test_each_figure_is_that_of_the_endpoint(self):
        # The period of the success rate reaches back to the oldest failing event, so it then has all others.
        self.send([("F-0", "paid")])
        self.wait_for(lambda: "1 retrying" in self.pane("screen"), lambda: self.pane("screen"))
        self.send([(order, status) for status in ("placed", "paid", "shipped") for order in ORDERS])
        self.wait_for(lambda: Counter(Endpoint.responses_of.values()) == {200: 33, 500: 6, None: 3, 422: 2},
                      lambda: Endpoint.responses_of)
        self.expect_figures({name for _, name, _ in FIGURES})

        Endpoint.is_repaired = True
        subprocess.run([ROOT / "bin/monitor", "--retry-now"], check=True, stdout=subprocess.DEVNULL)
        self.wait_for(lambda: Counter(Endpoint.responses_of.values()) == {200: 50, 422: 2}, lambda: Endpoint.responses_of)
        self.expect_figures({"processed", "refused", "finished", "unconfirmed"})
        self.wait_for(lambda: "retrying 0" in self.pane("tracker"), lambda: self.pane("tracker"))
        self.wait_for(lambda: not re.search(r"\d retrying  ", self.pane("screen").splitlines()[0]), lambda: self.pane("screen"))


if __name__ == "__main__":
    unittest.main()
