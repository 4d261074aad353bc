#!/usr/bin/env python3
"""From a failing provider to its orders: the Kafka at $KAFKA_BROKER, a trace, a local webhook and a browser.
tests/e2e/monitor/acting.bats runs this file."""

import json
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

import test_page
from browser import PATIENCE_S

SUPPORT = Path(__file__).resolve().parents[3] / "support"
sys.path.insert(0, str(SUPPORT))

from cluster import free_port, wait_for
from refusing_shop import Shop

setUpModule = test_page.setUpModule
SLOT_SECONDS = 300


def messages():
    lines = Path("messages").read_text().splitlines(keepends=True)
    return [json.loads(line) for line in lines if line.endswith("\n")]


class FailingProvider(test_page.PageTest):
    def sell(self, first, last, failing=""):
        """One order a minute, between so many minutes ago. Returns the ids of those that were declined."""
        declined = []
        for ago in range(first, last, -1):
            order, provider = f"SO-{1000 - ago}", ("Northpay", "Sunpay")[ago % 2]
            at_ms = int(self.now - ago * 60) * 1000
            facts = {"total": 10, "provider": provider, "email": f"buyer{ago}@mail.example"}
            self.shop.event(order, "created", at_ms, **facts)
            self.shop.event(order, "declined" if provider == failing else "delivered", at_ms + 5000, **facts)
            declined += [order] * (provider == failing)
        self.shop.send()
        return declined

    def hear(self, count):
        wait_for(PATIENCE_S, f"message {count}", lambda: len(messages()) >= count)
        return messages()[count - 1]

    def test_a_message_names_the_provider_and_links_to_its_orders_and_another_reports_the_end(self):
        # An incident begins with a slot of the clock. In the middle of one, it would also count the good orders before it.
        self.now -= self.now % SLOT_SECONDS
        self.shop = Shop(os.environ["KAFKA_BROKER"], Path.cwd(), services=())
        self.shop.settings |= {"monitor": {"fields": "Provider=provider, E-mail=email", "incidents": "warn"},
                               "tracker": {"metrics_interval_seconds": 1}}
        self.shop.save_settings()
        self.sell(400, 200)
        port = free_port()
        chat = subprocess.Popen([sys.executable, SUPPORT / "chat_server.py", str(port)], stderr=subprocess.DEVNULL)
        self.addCleanup(chat.wait)
        self.addCleanup(chat.kill)
        self.enterContext(self.shop.running("tracker", "-q", "-c", "trace.yaml"))
        wait_for(PATIENCE_S, "the trace", lambda: "tracker.metrics" in Path("trace.log").read_text())
        self.listen("-c", "trace.yaml", MONITOR_NOTIFY_URL=f"http://127.0.0.1:{port}/hook", MONITOR_NOTIFY_AFTER_SECONDS="2")

        declined = self.sell(200, 140, failing="Sunpay")
        alarm = self.hear(1)
        self.assertIn("30 of 30 new orders with Provider Sunpay", alarm["text"])
        self.assertRegex(alarm["text"], r"^🟡 `30 of .* were declined since .* UTC.*300\.00.* affected` \(WARN\)\n")
        self.assertNotRegex(json.dumps(alarm), "SO-|buyer|key=")
        self.tab.open(re.search(r"Open the list: (\S+)", alarm["text"])[1])
        self.tab.wait(".login")
        self.tab.fill("#key", test_page.KEY)
        self.tab.click(".login button")
        self.tab.wait("#view", "30 orders")
        self.assertCountEqual(self.ids(), declined)

        self.sell(140, 0)
        self.assertIn("Orders go through again", self.hear(2)["text"])
        self.assertEqual([(m["previous_verdict"], m["verdict"]) for m in messages()], [("OK", "WARN"), ("WARN", "OK")])


if __name__ == "__main__":
    unittest.main()
