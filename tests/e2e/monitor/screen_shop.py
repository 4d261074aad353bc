#!/usr/bin/env python3
"""An operator in a terminal of 80x24, with the example shop on the Kafka at $KAFKA_BROKER. acting.bats runs this file."""

import json
import os
import random
import re
import subprocess
import sys
import time
import unittest
from collections import Counter
from pathlib import Path
from typing import Callable

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "examples" / "shop"))
import records  # noqa: E402

BROKER = os.environ["KAFKA_BROKER"]
WAIT_SECONDS = int(os.environ.get("WAIT_SECONDS", "60"))
SETTINGS = """trace:
  topics:
    shop.orders: {id_path: orderId, status_path: status, customer_path: customerId, total_path: total, currency_path: currency}
    shop.payments: {id_path: order.id, status: paid, part_path: paymentId}
    shop.shipments: {id_path: orderId, status_path: status, part_path: parcelId}
  dead_letter_topics:
    shop.payments-dlq: {source: shop.payments}
monitor:
  fields: Name=customer.name
"""


def kcat(*arguments: str, text: str = "") -> str:
    return subprocess.check_output(["kcat", "-b", BROKER, "-q", *arguments], input=text, text=True)


def order_without_postcode(order_id: int, name: str = "Ada Nowak") -> None:
    """The shop's own ids begin at 1001."""
    order = records.order(random.Random(1), order_id, order_id, has_postcode=False)
    order["customer"]["name"] = name
    kcat("-P", "-t", records.ORDERS, "-K", "|", text=f"{order_id}|{json.dumps(order)}\n")


def payments() -> Counter:
    return Counter(kcat("-C", "-e", "-t", records.PAYMENTS, "-f", "%k %s\n").splitlines())


def repeats() -> list[str]:
    return sorted(record.split()[0] for record, count in payments().items() for _ in range(count - 1))


def tmux(*arguments: str, text: str = "") -> str:
    return subprocess.run(["tmux", "-u", "-S", "tmux", "-f", "/dev/null", *arguments], input=text, text=True,
                          capture_output=True, check=False).stdout


def screen() -> str:
    return tmux("capture-pane", "-p")


def wait_for(condition: Callable[[], object]) -> None:
    end = time.monotonic() + WAIT_SECONDS
    while not condition():
        assert time.monotonic() < end, screen()
        time.sleep(0.05)


def press(*keys: str, until: str) -> None:
    tmux("send-keys", *keys)
    wait_for(lambda: re.search(until, screen()))


def paste(text: str, *options: str, until: str) -> None:
    tmux("load-buffer", "-", text=text)
    tmux("paste-buffer", *options)
    press(until=until)


def marked() -> list[str]:
    return sorted(re.findall(r"\[x\] +(\d+)", screen()))  # an alarm may say "[x] shows ..."


class ExampleShop(unittest.TestCase):
    def run_beside(self, *command: object) -> subprocess.Popen:
        process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.addCleanup(process.communicate)
        self.addCleanup(process.terminate)
        return process

    def test_a_caller_is_found_and_exactly_the_three_confirmed_refusals_are_sent(self) -> None:
        self.assertIn("the shop is open", self.run_beside(ROOT / "examples/shop/shop.py", BROKER).stdout.readline())
        for order_id, name in (501, "Irena Kowalczyk"), (502, "Ada Nowak"), (503, "Ada Nowak"):
            order_without_postcode(order_id, name)
        Path("shop.yaml").write_text(SETTINGS)
        self.run_beside(ROOT / "bin/tracker", "-q", "-c", "shop.yaml")
        self.addCleanup(subprocess.check_call, [ROOT / "tests/support/close_tmux.sh", "-S", "tmux"])
        tmux("new-session", "-d", "-x", "80", "-y", "24", str(ROOT / "bin/monitor"), "-c", "shop.yaml", "--act")
        press(until="/ Search")

        press("/", "kowalczyk", "Enter", until=r"501 .*was refused.*Irena Kowalczyk")
        press("Enter", until="Refused by shipping .* has no postcode")
        press("Escape", until="Search: kowalczyk")
        press("x", until=r"\[Refused \(DLQ\)\]")
        press("Enter", until=r"\[ \] +503 ")
        press("Home", "Space", "Space", "Space", until="3 marked")
        chosen = marked()
        order_without_postcode(506)
        press(until=r"\[ \] +506 ")
        self.assertEqual(marked(), chosen)

        paste("S\ny\ny\nyes.", until=r"Note \(optional\): s\._")  # as in a terminal that does not mark a paste
        press("C-u", "Enter", until=r"Press \[y\]")
        paste("y\ny", "-p", until=r"Note \(optional\): y y_")
        press("C-u", "Enter", until=r"Press \[y\]")
        tmux("resize-window", "-x", "81")
        press(until="Enter Go on")
        tmux("resize-window", "-x", "80")
        press(until=r"(?m)^╰.{78}╯$")
        self.assertEqual(repeats(), [])

        press("asked", "Enter", until=r"(?s)3 records of 3 orders.*Send 3 records again\? Press \[y\]")
        order_without_postcode(507)
        press("y", until="3 sent: 3 processed")
        press(until=r"\[ \] +507 ")
        wait_for(lambda: not any(f"] {order_id} " in re.sub(" +", " ", screen()) for order_id in chosen))

        press("*", "S", "Enter", until=r"Press \[y\]")
        monitor = tmux("display-message", "-p", "#{pane_pid}").strip()
        tmux("kill-server")
        wait_for(lambda: subprocess.run(["ps", "-o", "state=", monitor], capture_output=True, check=False).stdout.strip() in b"Z")
        self.assertEqual(repeats(), chosen)
        actions = [json.loads(line) for line in Path("trace.events.actions").read_text().splitlines()]
        self.assertEqual(sorted((a["id"], a["note"]) for a in actions), [(order_id, "asked") for order_id in chosen])


if __name__ == "__main__":
    unittest.main()
