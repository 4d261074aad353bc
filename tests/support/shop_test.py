"""The base of the tests that redrive the refusals of a made-up shop, with a real Kafka at $KAFKA_BROKER."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from refusing_shop import Shop, TrackedShop, hours_ago


def content(record):
    return record["key"], record["payload"], record.get("headers")


def order_of(record):
    return json.loads(record["payload"])["id"]


def place_of(record):
    return "{topic}/{partition} @{offset}".format_map(record)


class ShopTest(unittest.TestCase):
    maxDiff = None

    def new_folder(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        return Path(folder.name)

    def open_shop(self, *services, partitions=1):
        self.shop = Shop(os.environ["KAFKA_BROKER"], self.new_folder(), services or ("billing", "shipping"), partitions)
        self.services = list(self.shop.letters)
        self.actions = self.shop.folder / "trace.events.actions"

    def open_tracked_shop(self, partitions=1):
        self.shop = TrackedShop(os.environ["KAFKA_BROKER"], self.new_folder(), partitions)
        self.services = list(self.shop.letters)
        self.actions = self.shop.folder / "tracker.events.actions"

    def refuse(self, *orders):
        """All services refuse a payment of each order. Returns the refusals of the first one."""
        refusals = []
        for order in orders:
            offset = self.shop.event(order, "paid", hours_ago(2), method="kard")
            refusals.append([self.shop.refuse(offset, service, "no such method", hours_ago(1)) for service in self.services][0])
        return refusals

    def redrive(self, *options, program="producer", **more):
        return self.shop.run(program, "-c", self.shop.settings_file, "--redrive", *options, **more)

    def preview(self, *options):
        done = self.redrive(*options, "--dry-run")
        return done.stdout + done.stderr

    def running_redrive(self, *options):
        """It has a store of its own, as an operator has, which no other program brings up to date."""
        return self.shop.running("producer", "-c", self.shop.settings_file, "--redrive", "--quiet", *options,
                                 MONITOR_INDEX_FOLDER=str(self.shop.folder / "store-of-operator"))

    def monitor(self, *options, **more):
        return self.shop.run("monitor", "-c", self.shop.settings_file, *options, **more).stdout

    def refund_unconfirmed(self, *orders):
        """No tracker runs, so this does not wait for a confirmation."""
        words = ["monitor", "-c", self.shop.settings_file, *(f"--refund={order}" for order in orders)]
        with subprocess.Popen(words, cwd=self.shop.folder, env=self.shop.environment, text=True, stderr=subprocess.PIPE) as refund:
            self.assertTrue(any("waiting up to a minute" in line for line in refund.stderr))
            refund.terminate()
            self.assertIn("the refund is recorded", refund.stderr.read())

    def listed(self, *options):
        return [json.loads(line) for line in self.monitor("--refused", "--json", *options).splitlines()]

    def assert_arrived(self, refusals):
        self.assertEqual(sorted(map(content, self.shop.arrived())),
                         sorted(content(self.shop.records[offset]) for offset in {r.offset for r in refusals}))

    def assert_orders_arrived(self, orders, topic=None):
        self.assertCountEqual(map(order_of, self.shop.arrived(topic)), orders)
