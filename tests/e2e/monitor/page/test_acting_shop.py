#!/usr/bin/env python3
"""Operators in a browser, with the example shop on the Kafka at $KAFKA_BROKER. tests/e2e/monitor/acting.bats runs this file."""

import json
import os
import signal
import subprocess
import unittest
from pathlib import Path

import test_page
from browser import Tab
from refusing_shop import TrackedShop, hours_ago
from test_acting_routes import BIN, HOSTILE, OPERATOR, children_of, recorded, wait_for

setUpModule = test_page.setUpModule
BROKER = os.environ["KAFKA_BROKER"]
SETTINGS = """trace:
  topics:
    shop.orders: {id_path: orderId, status_path: status, customer_path: customerId, total_path: total, currency_path: currency}
    shop.payments: {id_path: order.id, status: paid, part_path: paymentId}
    shop.shipments: {id_path: orderId, status_path: status, part_path: parcelId}
  dead_letter_topics:
    shop.payments-dlq: {source: shop.payments}
"""
IDS = [str(n) for n in range(500, 510)]  # The shop's own customers begin at 1001.
LIST = "refused&open&sort=id&" + "&".join(f"id={n}" for n in IDS)


def kcat(*arguments, text=""):
    return subprocess.check_output(["kcat", "-b", BROKER, "-q", *arguments], input=text, text=True)


def repeats():
    """The keys of the payments that have come again, each of which must equal its original."""
    first, again = {}, []
    for record in map(json.loads, kcat("-C", "-e", "-J", "-t", "shop.payments").splitlines()):
        original = first.setdefault(record["key"], record)
        if original is not record:
            assert (record["payload"], record.get("headers")) == (original["payload"], ["tenant", "eu"]), record
            again.append(record["key"])
    return sorted(again)


def has_ended(pid):
    return subprocess.run(["ps", "-o", "state=", str(pid)], capture_output=True, text=True).stdout.strip() in ("", "Z")


class ExampleShop(test_page.PageTest):
    def run_beside(self, *command):
        process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.addCleanup(process.communicate)
        self.addCleanup(process.terminate)
        return process

    def setUp(self):
        super().setUp()
        self.assertIn("the shop is open", self.run_beside(BIN.parent / "examples/shop/shop.py", BROKER).stdout.readline())
        payments = [{"paymentId": f"P-{n}", "order": {"id": int(n)}, "shipTo": {"postcode": None}} for n in IDS]
        kcat("-P", "-t", "shop.payments", "-K", "|", "-H", "tenant=eu",
             text="".join(f"{p['order']['id']}|{json.dumps(p)}\n" for p in payments))
        Path("shop.yaml").write_text(SETTINGS)
        self.run_beside(BIN / "tracker", "-q", "-c", "shop.yaml")

    def serve(self):
        self.listen("-c", "shop.yaml", MONITOR_OPERATOR_KEY=OPERATOR, MONITOR_INDEX_FOLDER="index")

    def preview(self, ids, name):
        self.open(LIST)
        self.tab.wait(".list", *ids)
        for order_id in ids:
            self.tab.value(f"document.querySelector('[aria-label=\"Select {order_id}\"]').click()")
        self.tab.wait(".toolbar", f"{len(ids)} selected")
        self.begin_action("Send again", OPERATOR)
        self.tab.fill("[name=by]", name)

    def test_three_of_ten_refusals_are_sent_once_whatever_happens(self):
        self.serve()
        self.open(LIST)
        self.tab.wait(".title", "10 refusals")
        anna, ben, ticked = self.tab, Tab(test_page.browser), ["501", "504", "508"]
        self.addCleanup(ben.close)
        for self.tab, name in ((ben, "ben"), (anna, "anna")):
            self.preview(ticked, name)
            self.tab.wait("dialog", "3 records of 3 orders", "shop.payments", ", ".join(ticked))
        self.check_view("preview")
        self.assertEqual(repeats(), [])

        anna.fill("[name=note]", HOSTILE)
        anna.value("{ const send = document.querySelector('dialog .main'); send.click(); send.click(); }")
        anna.wait("#banners", "Started by anna")
        anna.call("Page.reload")
        ben.click("dialog .main", "Send 3 records")
        ben.wait("dialog [role=alert]")
        anna.wait(".banner.ok", "3 sent: 3 processed")
        ben.click("dialog .main")
        ben.wait("dialog [role=alert]", "Nothing was done")
        anna.wait(".title", "7 refusals")
        self.check_view("sent")
        self.assertEqual(repeats(), ticked)
        self.assertEqual(sorted((a["id"], a["by"], a["note"]) for a in recorded("trace.events")),
                         [(order_id, "anna", HOSTILE) for order_id in ticked])
        self.search("504")
        anna.wait(".timeline", "Sent again by anna (name typed)", "<script>", "repeat", "Delivered")
        self.check_view("repeat")

        # The monitor dies during a redrive. Whatever that has sent, the next one sends just the rest.
        self.preview(["500", "502"], "anna")
        anna.click("dialog .main")
        children = wait_for(lambda: children_of(self.monitor) or len(recorded("trace.events")) == 5 and [self.monitor.pid])
        self.monitor.send_signal(signal.SIGKILL)
        self.monitor.communicate()
        wait_for(lambda: has_ended(children[0]))
        self.assertEqual(repeats(), sorted(a["id"] for a in recorded("trace.events")))
        self.serve()
        self.open("refused&open&id=500&id=502&id=509")
        anna.click(".toolbar button", "Select all")
        anna.wait(".toolbar", "All open refusals")
        self.begin_action("Send again", OPERATOR)
        anna.fill("[name=by]", "anna")
        anna.click("dialog .main")
        anna.wait(".list", "No refusals match")
        self.assertEqual(repeats(), sorted(ticked + ["500", "502", "509"]))


class Sequence(test_page.PageTest):
    def test_a_send_takes_the_earlier_refusals_of_its_orders_along(self):
        Path("shop").mkdir()
        shop = TrackedShop(BROKER, Path("shop").resolve())
        for order, status in ("A", "paid"), ("B", "paid"), ("C", "paid"), ("A", "shipped"), ("B", "shipped"):
            shop.event(order, status, hours_ago(1))
        shop.process(error='if .status == "paid" then "no exchange rate" else "not paid" end')
        os.chdir(shop.folder)
        self.listen("-c", shop.settings_file, MONITOR_OPERATOR_KEY=OPERATOR)
        self.open("refused&open&cause=not%20paid")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open refusals")
        self.begin_action("Send again", OPERATOR)
        self.tab.wait("dialog", "2 earlier refusals", "paid: no exchange rate", "Send 4 records")
        self.tab.click("dialog label:has(:enabled)", "First send 2 earlier refusals")
        self.tab.wait("dialog", "would be overtaken", "Send 2 records")
        self.tab.click("dialog label:has(:enabled)", "First send 2 earlier refusals")
        self.tab.wait("dialog", "Send 4 records")
        self.check_view("earlier")
        self.tab.fill("[name=by]", "anna")
        self.tab.click("dialog .main")
        self.tab.wait("#banners", "4 sent: 4 still wait")  # "0 of 4 sent" comes first

        shop.process(refused="false")
        self.tab.wait(".banner.ok", "4 sent: 4 processed")
        booked = [line for line in map(json.loads, Path("tracker.events").read_text().splitlines()) if line.get("outcome") == "processed"]
        self.assertEqual({order: [line["order_status"] for line in booked if line["order_id"] == order] for order in "ABC"},
                         {"A": ["paid", "shipped"], "B": ["paid", "shipped"], "C": []})


class Doubts(test_page.PageTest):
    def test_a_trace_leaves_out_the_refusals_of_a_tracker_at_first_and_an_order_that_waits_in_any_case(self):
        Path("shop").mkdir()
        shop = TrackedShop(BROKER, Path("shop").resolve())
        for order in "AB":
            shop.event(order, "paid", hours_ago(1))
        shop.process()
        shop.add_trace()
        shop.event("A", "cancelled", hours_ago(0))
        shop.send()
        os.chdir(shop.folder)
        self.listen("-c", shop.settings_file, MONITOR_OPERATOR_KEY=OPERATOR)
        self.open("refused&open")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open refusals")
        self.begin_action("Send again", OPERATOR)
        self.tab.wait("dialog", "which a trace does not see", "2 refusals would stay open")
        self.check_view("doubts")
        self.tab.click("dialog label:has(:enabled:checked)", "Leave out 2 records that may be dismissed")
        self.tab.wait("dialog", "Send 2 records")
        self.tab.fill("[name=by]", "anna")
        self.tab.click("dialog .main")
        self.tab.wait("#banners", "Only 1 of 2 sent", "waits in Kafka")
        self.assertEqual([record["key"] for record in shop.arrived()], ["key of B"])


class WaysBack(test_page.PageTest):
    def test_a_dismissal_shows_on_the_order_and_can_be_undone(self):
        self.event(70, "SO-2", "paid", "no VAT number")
        self.listen(MONITOR_OPERATOR_KEY=OPERATOR)
        self.open()
        self.search("SO-2")
        self.tab.wait("#view", "no VAT number")
        for button, result in ("Dismiss", "never processed"), ("Undo the dismissal", "Send again"):
            self.begin_action(button, OPERATOR)
            self.tab.fill("[name=by]", "anna")
            self.tab.click("dialog .main")
            self.tab.wait("#view", result)
        self.assertNotIn("never processed", self.tab.text("#view"))


if __name__ == "__main__":
    unittest.main()
