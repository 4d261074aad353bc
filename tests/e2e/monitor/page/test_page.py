#!/usr/bin/env python3
"""The monitor's page in a browser. tests/e2e/monitor/page.bats runs this file; `test_page.py -k WORD` runs a part.

With PICTURES=FOLDER, each view that is checked for accessibility is also saved there."""

import csv
import io
import json
import os
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from datetime import datetime, timedelta, timezone
from pathlib import Path
from zoneinfo import ZoneInfo
from urllib.parse import quote

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "support"))
import shop  # noqa: E402
from browser import PATIENCE_S, Browser, Tab  # noqa: E402
from cluster import free_port  # noqa: E402
from journal_lines import append, deferred, log_line, text_of  # noqa: E402
from retrying_shop import RetryingShop  # noqa: E402
from shop import DAY, HOUR, MINUTE  # noqa: E402

HERE = Path(__file__).resolve().parent
MONITOR = os.environ.get("MONITOR", HERE.parents[3] / "bin/monitor")
AXE = HERE / "node_modules/axe-core/axe.min.js"
KEY = "0123456789abcdef+/="
HOSTILE = "<img src=x onerror=\"window.hacked=1\">'&#?\u202e"
TEXT = HOSTILE[:-1]
# The reader's clock shows about noon, so that the last hours are today. The monitor is in Kolkata.
AHEAD_HOURS = 12 - datetime.now(timezone.utc).hour
READER = timezone(timedelta(hours=AHEAD_HOURS))
AT_NOON = f"Etc/GMT{-AHEAD_HOURS:+}"  # also for a monitor whose "today" must not end during the test
# The page waits five seconds between its requests. This shortens the waits, and sets the reader's clock ten minutes back.
PRELUDE = """const later = setTimeout; setTimeout = (f, ms) => later(f, ms && Math.min(ms, 400));
const realNow = Date.now; Date.now = () => realNow() - 600000;"""


def setUpModule():
    global browser
    browser = Browser()
    unittest.addModuleCleanup(browser.close)


def clock(at):
    return datetime.fromtimestamp(at, READER).strftime("%H:%M")


class PageTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.chdir(folder.name)
        self.journal = shop.Journal()
        self.addCleanup(self.journal.file.close)
        self.now = time.time()
        self.tab = Tab(browser)
        self.addCleanup(self.tab.close)
        self.tab.call("Emulation.setTimezoneOverride", timezoneId=AT_NOON)
        self.tab.call("Emulation.setLocaleOverride", locale="en-US")
        self.tab.call("Page.addScriptToEvaluateOnNewDocument", source=PRELUDE)

    def event(self, minutes_ago, order_id, status, error="", **order):
        at = self.now - minutes_ago * MINUTE
        self.journal.event(at, {"id": order_id, "status": status, "customer": "C7", "total": 12.5, "currency": "EUR"} | order,
                           error)
        return at

    def send_again(self, order_id):
        """The tracker gets the last record of the order once more, and processes it."""
        lines = map(json.loads, Path("tracker.events").read_text().splitlines())
        line = [line for line in lines if line["order_id"] == order_id][-1] | {"outcome": "processed"}
        self.journal.write(time.time(), **{k: v for k, v in line.items() if k not in ("timestamp", "error", "reason", "dlq")})

    def small_shop(self):
        for order_id in ("SO-1", "SO-2", "SO-3"):
            self.event(90, order_id, "created")
        self.event(80, "SO-1", "paid")
        self.event(70, "SO-2", "paid", "no VAT number")
        self.event(60, "SO-1", "delivered")

    def listen(self, *options, **settings):
        self.port = free_port()
        settings = {"MONITOR_PAGE_KEY": KEY, "MONITOR_INDEX_FOLDER": "-", "MONITOR_STALE_SECONDS": "3600",
                    "MONITOR_PAGE_URL": f"http://127.0.0.1:{self.port}", "TZ": "Asia/Kolkata"} | settings
        self.monitor = subprocess.Popen([MONITOR, "--listen", f"127.0.0.1:{self.port}", *options], env=os.environ | settings,
                                        stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.stop)
        self.assertIn("serving", self.monitor.stderr.readline())

    def stop(self):
        if self.monitor.poll() is None:
            self.monitor.terminate()
            self.monitor.communicate(timeout=PATIENCE_S)

    def open(self, query=""):
        self.tab.open(f"http://127.0.0.1:{self.port}/?key={quote(KEY, safe='')}{query and '&'}{query}")

    def search(self, text):
        self.tab.wait("#tabs")
        self.tab.fill("#order", text)
        self.tab.click("#search button")

    def begin_action(self, button, key):
        self.tab.click("#view button", button)
        if "The operator’s key" in self.tab.wait("dialog"):
            self.tab.fill("dialog [name=key]", key)
            self.tab.click("dialog .main:enabled")
        self.tab.wait("dialog :is(.effect, [role=alert])")

    def ids(self):
        return self.tab.text("#view > :is(.list, .customer) td:first-child").split()

    def download(self):
        text = self.tab.value("fetch(document.querySelector('a[download]').href).then((answer) => answer.text())")
        return list(csv.reader(io.StringIO(text), delimiter=";" if text.startswith('"Order";') else ","))

    def check_view(self, name):
        """No markup of a stranger, nothing wider than the window, and no finding of axe-core, with all folds open."""
        self.assertEqual(self.tab.value("[document.images.length, window.hacked ?? 0]"), [0, 0])
        for width, scheme in ((1440, "light"), (390, "dark")):
            self.tab.look(width, scheme)
            self.tab.value("document.querySelectorAll('details').forEach((fold) => { fold.open = true; })")
            if "PICTURES" in os.environ:
                self.tab.save_picture(f"{os.environ['PICTURES']}/{name}-{width}.png")
            self.assertLessEqual(self.tab.value("document.documentElement.scrollWidth"), width, f"{name} is too wide")
            if not self.tab.value("'axe' in window"):
                self.tab.value(f"{AXE.read_text()}; 0")
            self.assertEqual(self.tab.value("""axe.run({resultTypes: ['violations'], preload: false}).then((r) => r.violations
                .map((v) => `${v.id}: ${v.nodes[0].html} ${v.nodes[0].failureSummary}`))"""), [], f"{name} at {width} px")
        self.tab.look(1440)


class Questions(PageTest):
    """What people ask, answered by clicks alone."""

    def test_where_is_an_order_and_what_usually_follows(self):
        self.small_shop()
        for n in range(5):
            for minutes_ago, status in ((50, "created"), (40, "paid"), (20, "delivered")):
                self.event(minutes_ago, f"DONE-{n}", status)
        self.listen(MONITOR_CONTACT="Ada, 4711", MONITOR_NOW=str(int(self.now * 1000)))
        self.open()
        self.search(" SO-3 ")
        self.tab.wait(".headline", f"Created since {clock(self.now - 90 * MINUTE)}. It has waited 1 h 30 min")
        self.tab.wait(".timeline", "Paid usually follows after 10 min")
        self.assertTrue(self.tab.value("document.title").startswith("SO-3"))
        self.assertEqual(self.tab.text(".timeline details, .facts dt"), "Customer Value", "no payload by default")
        self.search("SO-2")
        self.tab.wait(".headline", "Paid was refused at", "Created since", "Who helps: Ada, 4711")
        self.assertEqual(self.tab.text("#view").count("no VAT number"), 1)
        self.assertNotIn("usually follows", self.tab.text(".timeline"))
        self.tab.click(".refusals a")
        self.tab.wait(".title", "1 refusal")
        self.tab.click(".commands summary")
        self.tab.wait(".commands", "producer --redrive", "--summary 'no VAT number' --with-earlier")
        self.tab.value("history.back()")
        self.tab.wait("h1", "Order SO-2")

    def test_what_did_the_customer_with_this_address_order(self):
        items = [{"name": "Desk lamp", "quantity": 2, "variant_id": 12345678901234567890}]
        self.event(9, "SO-1", "created", email="ann@shop.example", items=items)
        self.event(8, "SO-1", "paid")
        self.event(7, "SO-2", "created", email="bo@shop.example", items=[{"name": "Vase"}])
        self.listen(**shop.SETTINGS)
        self.open()
        self.search("Ann@shop.example")
        self.assertNotIn("Vase", self.tab.wait("#view", "E-mail Ann@shop.example", "SO-1 paid", "2 × Desk lamp"))
        self.tab.click(".customer a", "SO-1")
        self.tab.wait(".facts", "ann@shop.example", "2 × Desk lamp variant_id 12345678901234567890")
        self.tab.click(".timeline summary")
        self.tab.wait(".timeline pre", '"variant_id": 12345678901234567890')
        self.assertNotIn("show_message", self.tab.text(".history"))

    def test_which_orders_are_paid_and_not_shipped_as_a_spreadsheet(self):
        for order_id, statuses in {"=1+1": "paid", "007": "paid packed", "Zoë": "paid packed shipped", "D": ""}.items():
            for n, status in enumerate(["created", *statuses.split()]):
                self.event(30 - n, order_id, status, customer="Jürgen; \"J\"")
        self.listen()
        self.open()
        self.tab.click(".flow .count", "Paid")
        self.tab.click(".chip", "Packed")
        self.tab.wait(".title", "Orders: paid or packed", "2 orders worth 25.00 EUR")
        since = datetime.fromtimestamp(self.now - 29 * MINUTE, READER).strftime("%Y-%m-%d %H:%M:%S")
        rows = self.download()
        self.assertEqual(rows[1][:7], ["'=1+1", "paid", since, "Jürgen; \"J\"", "12.50", "EUR", "open"])
        self.assertEqual([row[0] for row in rows[2:]], ["'007"])
        self.tab.call("Emulation.setLocaleOverride")
        self.tab.call("Emulation.setLocaleOverride", locale="de-DE")
        self.open("orders&status=paid")
        self.tab.wait(".title", "12,50 EUR")
        self.assertEqual(self.download()[1][4], "12,50")

    def test_a_csv_file_has_the_readers_clock_on_both_sides_of_its_change(self):
        times = [self.event(days * 24 * 60, f"SO-{days}", "paid", "no VAT number") for days in (270, 180, 90, 1)]
        self.listen()
        self.tab.call("Emulation.setTimezoneOverride", timezoneId="")
        self.tab.call("Emulation.setTimezoneOverride", timezoneId="Europe/Berlin")
        self.open("refused")
        self.tab.wait(".title", "4 refusals")
        titles, *rows = self.download()
        self.assertIn(titles[2], ["Refused (UTC+01:00/+02:00)", "Refused (UTC+02:00/+01:00)"])
        self.assertEqual(sorted(row[2] for row in rows),
                         [datetime.fromtimestamp(at, ZoneInfo("Europe/Berlin")).strftime("%Y-%m-%d %H:%M:%S") for at in times])

    def test_the_causes_under_a_narrowed_list_are_those_of_that_list(self):
        self.event(2 * 24 * 60, "OLD-1", "paid", "no VAT number")
        self.event(0.01, "NEW-1", "packed", "the printer is off")
        self.event(0.01, "NEW-2", "paid", "the printer is off")
        self.listen(TZ=AT_NOON)
        self.open("refused&status=packed&overdue")
        self.tab.click(".causes summary")
        self.tab.wait(".causes tbody tr:only-child", "the printer is off 1 1")
        self.tab.wait(".list", "This list cannot be narrowed by overdue.")
        self.tab.click(".causes a", "the printer is off")
        self.tab.wait(".title", "the printer is off 1 refusal")
        self.tab.click(".chips a", "Status: packed")
        self.tab.wait(".title", "the printer is off 2 refusals")

    def test_why_is_an_order_retrying(self):
        self.event(9, "SO-1", "created")
        self.event(8, "SO-1", "paid", f"{TEXT} is down")
        self.event(7, "SO-1", "shipped")
        first, *later = map(json.loads, Path("tracker.events").read_text().splitlines())
        paid, shipped = (deferred(line, round(self.now + HOUR) * 1000) for line in later)
        latest = paid | {"late": True, "next_attempt": paid["until"], "may_be_booked": True}
        Path("tracker.events").write_text(text_of(first, paid | {"error": "bad gateway"}, shipped, latest))
        self.listen(MONITOR_SHOW_MESSAGE="true")
        self.open("refused")
        self.tab.wait("#view", "1 order is retrying, and not refused")
        self.tab.click("#tabs a", "Retrying 1")
        self.tab.wait(".retrying", f"{TEXT} is down", "1 postponed by the handler, next attempt at", "nothing to send or dismiss")
        self.tab.wait(".retrying", "1 may be booked")
        self.tab.click(".retrying td a", "is down")
        self.tab.wait(".list", "retrying, may be booked")
        self.tab.wait(".title", "Orders that are retrying", "1 order")
        self.tab.click(".commands summary", "For operators")
        self.tab.wait(".commands", "--retry-now --summary", "--give-up --summary")
        self.tab.click(".list a", "SO-1")
        self.tab.wait(".retry", f"{TEXT} is down", "next attempt at", "may have stored it", "It is given up at", "The record")
        self.tab.wait(".timeline", "retrying")
        self.tab.wait(".timeline .unfinished + .unfinished", "waits for paid")
        self.open("orders&retrying=true")
        self.tab.wait(".title", "1 order")

    def test_the_row_of_a_retrying_order_names_the_failing_event_and_the_value_in_its_error(self):
        self.event(8, "SO-1", "paid", "answered 500: Sunpay is down")
        self.event(7, "SO-1", "shipped")
        lines = map(json.loads, Path("tracker.events").read_text().splitlines())
        paid, shipped = (deferred(line, round(self.now + HOUR) * 1000) for line in lines)
        Path("tracker.events").write_text(text_of({"error_summary": "# is down"} | paid, shipped))
        self.listen()
        self.open("orders&retrying=true")
        self.tab.wait(".list", "paid is retrying Sunpay is down")
        self.tab.click(".list a", "SO-1")
        self.tab.wait(".retry strong", "Sunpay is down")

    def test_a_failure_next_to_the_status_of_an_order_names_its_event(self):
        for order_id, events in {"SO-11": ("paid", "shipped"), "SO-12": ("created", "paid")}.items():
            self.event(9, order_id, events[0], email="ann.lee@shop.example")
            self.event(8, order_id, events[1], "no postcode")
        *others, last = map(json.loads, Path("tracker.events").read_text().splitlines())
        Path("tracker.events").write_text(text_of(*others, deferred(last, round(self.now + HOUR) * 1000)))
        self.listen(**shop.SETTINGS)
        for query, title in (("orders", "Orders"), ("order=C7", "Customer"), ("order=ann.lee", "match"), ("order=SO-1", "begin with")):
            self.open(query)
            self.tab.wait("h1, #view tr", title, "shipped was refused", "paid is retrying")
        self.open("order=SO-11")
        self.tab.wait(".title", "paid shipped was refused")
        self.open("order=SO-12")
        self.tab.wait(".title, .headline", "created paid is retrying", "Paid has been retrying since")

    def test_a_cancelled_order_is_called_so_and_a_sum_says_that_it_leaves_out_a_currency(self):
        self.small_shop()
        self.event(20, "SO-3", "cancelled")
        self.event(10, "SO-4", "created", currency="CHF")
        self.listen()
        self.open()
        text = self.tab.wait("#view", "+ 1 currency", "1 done · 1 cancelled", "New Cancelled Refused")
        self.assertNotIn("failed", self.tab.value("document.querySelector('#view').textContent").lower(), text)

    def test_the_overview_has_the_present_rate(self):
        for n, minutes in enumerate((1.2, 0.7, 0.4, 0.1)):
            self.event(minutes, f"SO-{n}", "paid")
        self.listen(MONITOR_NOW=str(round(self.now * 1000)))
        self.open()
        self.tab.wait(".flow", "3 events in the last minute")

    def test_the_overview_has_success_rate_lag_and_simulation_also_during_an_alarm(self):
        for n, error in enumerate(("", "no stock", "")):
            self.event(4, f"SO-{n}", "paid", error)
        shop.write_log(self.now, topic="shop", processor="simulate")
        self.listen()
        self.open()
        self.tab.wait("#state", "no stock", "Processing is simulated")
        # While records are stuck, earlier successes say nothing about the present.
        for lag, rate in ((0, "Success rate 66.66 % of the last 3 events"), (7, "No success rate at present")):
            append("tracker.log", log_line(shop.in_ms(time.time()), "tracker.metrics", message="m", metadata={"lag": lag}))
            self.tab.wait(".flow", rate, "(lag): ", f" {lag}.")
        self.assertNotIn("Loading", self.tab.text("main"))

    def test_the_page_is_not_blank_while_it_loads(self):
        self.small_shop()
        self.listen()
        self.tab.call("Page.addScriptToEvaluateOnNewDocument", source="fetch = () => new Promise(() => {});")
        self.open()
        self.tab.wait("main", "Loading")

    def test_today_is_the_day_of_the_reader(self):
        self.event(14 * 60, "OLD", "paid", "the printer is off")
        self.event(10 * 60, "NEW", "paid", "the printer is off")
        self.event(14 * 60, "OLD-2", "delivered")
        self.event(10 * 60, "NEW-2", "delivered")
        self.listen(TZ=f"AWAY{-AHEAD_HOURS + 11:+}")  # where the day began an hour or two ago
        self.open()
        self.tab.wait(".causes tbody tr", "the printer is off 1 2")
        self.tab.wait(".box.final", "1 today", "2 in all")

    def test_the_form_of_a_list_shows_only_what_is_in_force(self):
        self.event(5, "SO-1", "paid")
        self.listen()
        self.open("orders")
        self.tab.click(".controls summary")
        self.tab.fill(".range [name=min]", "9")
        self.tab.fill(".range [name=max]", "5")
        self.tab.click(".range button", "Apply")
        self.assertIn("ends before", self.tab.value("document.querySelector('.range [name=max]').validationMessage"))
        self.tab.click(".chips a", "Paid")
        self.tab.wait(".title", "Orders: paid", "1 order")
        self.assertEqual(self.tab.value("[...document.querySelectorAll('.range [type=number]')].map((i) => i.value + i.validationMessage)"), ["", ""])
        self.open("orders&min=9&max=5")
        self.tab.wait("#view", "the range of values ends before it begins")

    def test_what_has_failed_last_night(self):
        self.event(2 * 24 * 60, "OLD", "paid", "no VAT number")
        for n in range(3):
            self.event(60, f"NEW-{n}", "paid", f"{TEXT} is down")
        self.send_again("NEW-2")
        self.listen()
        self.open()
        self.tab.click("#tabs a", "Failures")
        self.tab.wait(".failures tbody tr", f"{TEXT} is down", "3 0 0 1 0 2")
        self.tab.wait(".failures", "1 older refusal is open")
        self.tab.click(".failures summary", "For operators")
        self.tab.wait(".failures .commands", "--dismiss", "--after")
        self.tab.click(".chip", "7 days")
        self.tab.wait(".failures tbody tr:last-child", "no VAT number", "1 0 0 0 0 1")
        self.check_view("failures")

    def test_a_cause_that_hides_a_value_has_a_real_example(self):
        self.event(20, "SO-1", "paid", "gateway 1 does not answer")
        self.event(10, "SO-2", "paid", "gateway 2 does not answer")
        self.listen()
        self.open("failures")
        self.tab.wait(".failures tbody tr", "gateway # does not answer", "Example: gateway 2 does not answer")
        self.tab.wait("#state", "example: gateway 2 does not answer")

    def test_what_is_the_most_frequent_reason_for_refusals_today(self):
        for n in range(5):
            self.event(2 * 24 * 60, f"OLD-{n}", "paid", "no VAT number")
        for n in range(3):
            self.event(0.01, f"NEW-{n}", "paid", f"parcel {n} is too heavy")
        self.send_again("NEW-2")
        for n in range(2):
            self.event(0.01, f"FIXED-{n}", "paid", "the printer is off")
            self.send_again(f"FIXED-{n}")
        self.listen(TZ=AT_NOON)
        self.open()
        self.tab.wait(".causes tbody tr:first-child", "is too heavy 3 2 25 EUR")
        self.tab.wait(".causes tbody tr:nth-child(2)", "the printer is off 2 0")
        self.tab.wait(".causes tbody tr:last-child", "no VAT number 0 5")
        self.tab.click(".causes .counted", "3")
        self.tab.wait(".title", "too heavy", "3 refusals")
        self.tab.click("#tabs a", "Overview")
        self.tab.click(".causes a", "too heavy")
        self.tab.wait(".title", "too heavy", "2 refusals")
        self.assertEqual(self.ids(), ["NEW-0", "NEW-1"])
        self.tab.click("#tabs a", "Refused 7")
        self.tab.wait(".list tbody tr:last-child", "NEW-2", "processed")
        self.assertEqual(self.download()[-1][6], "processed")

    def test_which_service_is_behind(self):
        shop.write("trace", 1, 400)
        self.listen()
        self.open()
        self.tab.wait("#state .line", "The service mail has been stuck since", "orders wait")
        self.tab.wait(".services tbody tr:first-child", "mail stuck")
        self.tab.wait(".stage:first-child .arrow", "mail (stuck)", "payment", "usually")
        waiting = self.tab.text(".services tbody tr:first-child a")
        self.tab.click("#state .line a")
        self.tab.wait(".title", "Orders that wait for mail", f"{waiting} order")
        self.tab.wait(".list tbody", "stuck at mail: ")
        self.assertTrue(any(row[8].startswith("stuck at mail: ") for row in self.download()))
        self.tab.click(".list td a")
        self.tab.wait(".timeline", "taken payment", "waiting mail")

    def test_statuses_that_most_orders_skip_stay_in_the_row(self):
        for n, way in enumerate(["created delivered"] * 2 + ["created paid shipped delivered"]):
            for k, status in enumerate(way.split()):
                self.event(30 - k, f"SO-{n}", status)
        self.listen()
        self.open()
        self.tab.wait(".stage > .box .name", "Created Paid Shipped Delivered")

    def test_a_failure_hangs_under_the_step_that_it_mostly_follows_and_no_word_breaks(self):
        self.journal.topics(self.now - HOUR, {name: [] for name in ("created", "paid", "packed", "shipped", "delivered", "cancelled")})
        ways = ["created paid packed shipped delivered"] + ["created cancelled"] * 3 + ["created paid cancelled"]
        for n, way in enumerate(ways):
            for k, status in enumerate(way.split()):
                self.journal.traced(self.now - 60 + k, status, {"id": f"SO-{n}", "status": status})
        self.journal.group(self.now, "shop.warehousemanagement", "paid", 2, 1)
        self.listen()
        self.tab.look(1366)
        self.open()
        self.tab.wait(".stage > .box .name", "Created Paid Packed Shipped Delivered")
        self.tab.wait(".stage:first-child .branches", "Cancelled", "also after paid")
        self.assertEqual(self.tab.value("""[...document.querySelector('.reader').childNodes].filter((n) => n.data)
            .map((n) => { const r = new Range(); r.selectNode(n); return r.getClientRects().length; })"""), [1, 1])

    def test_at_1280_pixels_each_arrow_has_a_box_and_a_cause_has_the_widest_column(self):
        for k, status in enumerate(("created", "paid", "packed", "shipped", "delivered")):
            self.event(9 - k, "SO-1", status)
        self.event(3, "0f8fad5b-d9cb-469f-a165-70867728950e", "pending", "items is missing or empty", email="lukasz.wojcik@post.example")
        self.listen(**shop.SETTINGS)
        self.tab.look(1280)
        self.open()
        self.tab.wait(".stage > .box .name", "Created Paid Packed Shipped Delivered Pending")
        self.assertEqual(self.tab.value("""[...document.querySelectorAll('.stage:has(.arrow)')]
            .map((stage) => stage.nextElementSibling.offsetTop - stage.offsetTop)"""), [0] * 4)
        for query, card in (("", ".causes"), ("refused", ".list")):
            self.open(query)
            self.tab.wait(f"{card} td", "items is missing")
            self.assertEqual(self.tab.value(f"""[...document.querySelectorAll('{card} th')]
                .sort((a, b) => b.offsetWidth - a.offsetWidth)[0].textContent"""), "Cause")

    def test_a_long_german_word_stays_whole_in_the_flow(self):
        for k, status in enumerate(("bestellt", "zahlungsbestätigungsanforderung", "delivered")):
            self.event(9 - k, "SO-1", status)
        self.listen()
        self.tab.look(1366)
        self.open()
        self.tab.wait(".stage > .box .name", "Zahlungsbestätigungsanforderung")
        self.assertEqual(self.tab.value("""[...document.querySelectorAll('.stage .name')]
            .map((n) => { const r = new Range(); r.selectNode(n.firstChild); return r.getClientRects().length; })"""), [1, 1, 1])

    def test_the_overdue_list_begins_with_the_longest_marks_notes_and_says_what_is_not_judged(self):
        self.event(200, "LOST", "paid", customer="Eva Berg")
        self.event(100, "REFUSED", "paid")
        self.event(99, "REFUSED", "packed", "no stock")
        self.event(300, "NEW", "created")
        subprocess.run([MONITOR, "--order", "LOST", "--note", TEXT], env=os.environ | {"MONITOR_INDEX_FOLDER": "-"}, check=True,
                       capture_output=True)
        self.listen(ORDER_OVERDUE_AFTER="paid 1h")
        self.open()
        self.tab.click(".overdue .head a")
        self.tab.wait(".unjudged", "Not judged: 1 order in created without a limit.")
        self.assertEqual(self.ids(), ["LOST", "note", "REFUSED"])
        self.assertIn(TEXT, self.tab.value("document.querySelector('.noted').title"))
        for typed, title in ("Eva Berg", "Customer Eva Berg"), ("berg", "1 order matches"):
            self.search(typed)
            self.tab.wait("#view", title, "LOST note", "overdue")

    def test_a_service_that_commits_but_does_not_catch_up_is_behind(self):
        self.journal.topics(self.now - 2 * HOUR, {"orders": []})
        for n in range(60):
            self.journal.traced(self.now - HOUR + n * MINUTE, "orders", {"id": f"SO-{n}", "status": "created"})
        for commit in range(1, 21):
            self.journal.group(self.now - 20 + commit, "invoices", "orders", commit, 1)
            self.journal.group(self.now - 20 + commit, "mail", "orders", 40 + commit, 1)
        shop.write_log(self.now)
        self.listen()
        self.open()
        self.tab.wait("#state", "The service invoices is 4", "min behind, 40 orders wait")
        self.tab.wait(".services tbody", "invoices behind", "mail keeps up")

    def test_a_service_without_members_is_not_said_to_keep_up(self):
        self.journal.topics(self.now - 5, {"orders": []})
        self.journal.traced(self.now - 3, "orders", {"id": "SO-1", "status": "created"})
        self.journal.group(self.now - 1, "mail", "orders", 0, 0)
        shop.write_log(self.now)
        self.listen()
        self.open()
        self.assertNotIn("keeps up", self.tab.wait(".services tbody", "no members"))

    def test_only_a_service_that_is_seen_to_work_keeps_up(self):
        self.journal.topics(self.now - HOUR, {"orders": []})
        self.journal.traced(self.now - 30, "orders", {"id": "SO-1", "status": "created"})
        for name, commit, members in (("fine", 1, 1), ("gone", 1, 0), ("killed", 0, 1)):
            self.journal.group(self.now - 20, name, "orders", commit, members)
        at = shop.in_ms(self.now - 20)
        self.journal.add(shop.group_line(at, "new", 1, [shop.reading("orders", at, [-1], [1])]))
        shop.write_log(self.now - 21)
        self.listen()
        self.open()
        self.tab.wait(".services tbody", "fine keeps up", "gone no members", "killed no recent commit", "new lag unknown orders 1 unknown")
        self.open("orders&waits_for=new")
        self.tab.wait("#view", "The lag of new is unknown")

    def test_a_trace_that_has_ended_does_not_say_that_a_service_keeps_up(self):
        self.journal.topics(self.now - HOUR, {"orders": []})
        self.journal.traced(self.now - HOUR, "orders", {"id": "SO-1", "status": "created"})
        self.journal.group(self.now - HOUR, "mail", "orders", 1, 1)
        self.listen()
        self.open()
        self.tab.wait(".services tbody", "mail kept up")

    def test_a_share_group_reads_all_orders_and_has_refused_the_original(self):
        self.journal.topics(self.now - HOUR, {"orders": []})
        for order_id in ("SO-1", "SO-2"):
            self.journal.traced(self.now - 30, "orders", {"id": order_id, "status": "created"})
        self.journal.write(self.now - 20, event_type="trace.copy", kafka_topic="dead-letters", kafka_partition=0, kafka_offset=0,
                           message_size=None, deserialized=False, copy={
                               "role": "dead_letter", "topic": "orders", "partition": 0, "offset": 0, "group": "billing", "error": "rejected"})
        self.listen(MONITOR_SHOW_MESSAGE="true")
        self.open()
        self.tab.wait(".services tbody", "billing unknown orders")
        self.open("order=SO-1")
        self.assertNotIn("no value", self.tab.wait(".card.refusal", "The record"))
        self.open("order=SO-2")
        self.tab.wait(".timeline", "unknown billing")

    def test_a_share_group_and_its_refusals_are_at_the_arrow_of_its_topic(self) -> None:
        self.journal.topics(self.now - HOUR, {"orders": [], "payments": []})
        self.journal.traced(self.now - 30, "orders", {"id": "SO-1", "status": "created"})
        self.journal.traced(self.now - 20, "payments", {"id": "SO-1", "status": "paid"})
        self.journal.traced(self.now - 10, "orders", {"id": "SO-2", "status": "created"}, "billing", "rejected")
        self.listen()
        self.open()
        self.assertIn("1 refused", self.tab.wait(".arrow", "billing"))

    def test_a_status_stays_whole_beside_a_uuid(self):
        topic, part = "shop.payment-service.payment-events", "0f8fad5b-d9cb-469f-a165-70867728950e"
        self.journal.topics(self.now - HOUR, {topic: []})
        self.journal.traced(self.now - HOUR, topic, {"id": "SO-1", "status": "AUTHORIZED", "part": part})
        self.listen()
        self.open("order=SO-1")
        self.tab.wait(".parts", part)
        for width in (1440, 1130, 900, 390):
            self.tab.look(width)
            self.assertLess(self.tab.value("document.querySelector('.parts .badge').offsetHeight"), 30, width)
            self.assertGreater(self.tab.value("document.querySelector('.history').offsetWidth"), width / 2)
            self.assertLessEqual(self.tab.value("document.documentElement.scrollWidth"), width)

    def test_was_today_busier_than_usual(self):
        start = datetime.fromtimestamp(self.now - 2 * HOUR, READER).replace(minute=0, second=0).timestamp()
        for days, count in {4: 1, 3: 2, 2: 3, 1: 50, 0: 7}.items():
            for n in range(count):
                for minute, status in ((5, "created"), (70, "paid")):
                    self.event((self.now - start + days * DAY) / MINUTE - minute, f"{days}-{n}", status)
        self.listen()
        self.open()
        self.tab.click(".chart summary")
        self.tab.wait(".chart", "Last 24 hours 7 0 0", f"{clock(start)} 7 3 {clock(start + HOUR)} 0 0")
        self.assertEqual(self.tab.value("new Set([...document.querySelectorAll('.readout')].map((t) => t.getAttribute('x'))).size"),
                         24, "the numbers of each bar appear above it")

    def test_an_order_is_new_once_even_if_its_first_event_is_refused(self):
        self.event(5, "SO-1", "created", "no stock")
        self.event(5, "SO-2", "created", "no stock")
        self.event(4, "SO-2", "created")
        self.event(3, "SO-3", "created")
        self.listen()
        self.open()
        self.tab.wait(".chart", "Last 24 hours 3 0 2")


class Incidents(PageTest):
    def shop(self, kind, days, declines=(0, 0), silence=(0, 0)):
        """An order every five minutes. The periods are in minutes ago. Every second order has the provider that declines."""
        if kind == "trace":
            self.journal.topics(self.now - days * DAY, {"created": [], "cancelled": [], "delivered": []})
        for ago in range(days * 24 * 60 - 2, 0, -5):
            if silence[0] > ago > silence[1]:
                continue
            order = {"id": f"SO-{ago}", "total": 10, "currency": "EUR", "provider": HOSTILE if ago % 2 else "Northpay"}
            end = "cancelled" if ago % 2 and declines[0] > ago > declines[1] else "delivered"
            for seconds, status in enumerate(("created", end)):
                at = self.now - ago * MINUTE + seconds
                if kind == "trace":
                    self.journal.traced(at, status, order | {"status": status})
                else:
                    self.journal.event(at, order | {"status": status})
        shop.write_log(self.now)

    def requests(self, route):
        return self.tab.value(f"performance.getEntriesByType('resource').filter((r) => r.name.includes('/{route}')).length")

    def test_a_failing_provider_is_named_and_a_link_opens_its_orders(self):
        self.shop("trace", 2, declines=(200, 0))
        self.listen(MONITOR_FIELDS="Provider=provider")
        self.open()
        self.tab.wait(".incident", "Since", "ongoing", f"orders with Provider {TEXT}", "were cancelled, usually less than 1 %",
                      "20 orders, worth 200.00 EUR; 0 recovered", f"Provider is {TEXT}")
        self.assertRegex(self.tab.text(".sums"), r"Last 24 hours 28\d 20 \((6.9|7) %\) 0$")
        self.check_view("incident")
        address = self.tab.value("document.querySelector('.damage a').search")
        self.tab.wait("#state .line", f"new orders with Provider {TEXT}", "were cancelled")
        self.assertEqual(self.tab.value("document.querySelector('#state .line a').search"), address)
        for query in (address[1:], address.removeprefix("?orders&")):
            self.open(query)
            self.tab.wait("#view", "Orders of an incident 20 orders worth 200.00 EUR", "ongoing", "were cancelled")
            self.assertEqual(len(self.download()), 1 + 20)
        self.check_view("incident-list")
        self.open("incident=20200101-0000-000000")
        self.tab.wait("#view", "no incident has this id")

    def test_what_happened_last_night_and_is_it_worse_than_last_week(self):
        self.shop("tracker", 15, declines=(3 * 24 * 60, 3 * 24 * 60 - 200), silence=(600, 360))
        self.listen()
        self.open()
        self.tab.wait(".incidents", "1 incident in the last 24 hours", "o new order came, usually at least", "worth about")
        left, width = self.tab.value("['x', 'width'].map((a) => parseFloat(document.querySelector('.band rect').getAttribute(a)))")
        self.assertAlmostEqual(left / 100 * 24, 24 - 10.5, delta=0.75)
        self.assertAlmostEqual(width / 100 * 24, 4, delta=0.25)
        self.tab.value("document.querySelector('.chart .chip[data-key=Week]').focus()")
        self.tab.call("Input.dispatchKeyEvent", type="keyDown", key="Enter", windowsVirtualKeyCode=13)
        self.tab.wait(".chart", "New orders per 6 hours", "2 incidents in the last 7 days")
        self.assertRegex(self.tab.text(".sums"), r"Last 7 days 1,9\d\d 20 \(1 %\) 0 The week before 2,01\d 0 0")
        self.assertEqual(self.tab.value("[location.search, document.activeElement.innerText]"), ["?period=week", "Week"])
        self.check_view("week")
        self.tab.click(".chart .chip", "Month")
        self.tab.wait(".sums", "Last 30 days 4,272 20")
        self.assertNotIn("before", self.tab.text(".sums"), "those days are not known")

    def test_the_history_is_asked_for_again_only_after_a_change(self):
        self.small_shop()
        self.listen(MONITOR_NOW=str(int(self.now * 1000)))  # A new quarter of an hour would be a change.
        self.open()
        self.tab.wait(".incidents", "No incident in the last 24 hours", "days of history")
        self.tab.value("{ const real = performance.now.bind(performance); let ms = 0; performance.now = () => real() + (ms += 2e5); }")
        turns = self.requests("overview")
        self.tab.value(f"""new Promise((done) => setInterval(() => performance.getEntriesByType('resource')
            .filter((entry) => entry.name.includes('/overview?')).length > {turns + 4} && done(), 50))""")
        self.assertLessEqual(self.requests("chart") + self.requests("incidents"), 4)
        for n in range(5):
            self.event(1, f"R-{n}", "created", "no stock")
        self.tab.click(".incident.ongoing a", "5 refusals")
        self.tab.wait(".title", "Refused: no stock 5 refusals")


class Company(PageTest):
    """An order has payments and parcels, and services work side by side."""

    def setUp(self):
        super().setUp()
        self.topics = [{"name": "orders"}, {"name": "stock"}, {"name": "payments", "final": []}, {"name": "shipments"}]

    def begin(self):
        self.journal.write(self.now - DAY, "trace.topics", topics=[{"role": "orders"} | topic for topic in self.topics])
        shop.write_log(self.now)

    def traced(self, minutes_ago, topic, order_id, status, error="", **order):
        self.journal.traced(self.now - minutes_ago * MINUTE, topic, {"id": order_id, "status": status} | order, "billing", error)

    def parallel_order(self, order_id, is_paid_first):
        self.traced(50, "orders", order_id, "CREATED", total=40, currency="EUR")
        self.traced(49 if is_paid_first else 47, "payments", order_id, "COMPLETED", part=f"PAY-{order_id}", total=40,
                    currency="EUR")
        self.traced(48, "stock", order_id, "RESERVED")
        self.traced(30, "shipments", order_id, "SHIPPED", part=f"BOX-{order_id}")
        self.traced(10, "shipments", order_id, "DELIVERED", part=f"BOX-{order_id}")

    def test_each_payment_and_parcel_has_its_own_status(self):
        self.begin()
        self.parallel_order("7", True)
        self.traced(29, "shipments", "7", "SHIPPED", part="BOX-7b", number="2026-0007")
        self.listen(MONITOR_FIELDS="Tracking=part")
        self.open("order=BOX-7b")
        self.tab.wait(".title", "Order 7 shipped")
        self.assertEqual(self.tab.text(".notice, .customer"), "", "the parcel is no customer")
        self.tab.wait(".parts", "PAY-7 completed payments", "BOX-7 delivered shipments", "BOX-7b shipped shipments")
        self.tab.wait(".history", "Completed PAY-7, 40.00 EUR", "payments/0 @0", "Delivered BOX-7", "shipments/0 @1",
                      "monitor.show_message")
        self.assertEqual(self.tab.text(".timeline").count("EUR"), 1)
        self.tab.wait(".facts", "Number 2026-0007")
        self.check_view("parts")

    def test_parallel_steps_are_side_by_side_whichever_is_faster(self):
        self.begin()
        for n in range(6):
            self.parallel_order(f"A{n}", n < 4)
        self.traced(2, "orders", "NEW", "CREATED")
        for name, topic in (("billing", "orders"), ("warehouse", "orders"), ("shipping", "stock")):
            self.journal.group(self.now, name, topic, self.journal.ends[topic], 1)
        self.listen()
        self.open()
        self.tab.wait(".flow .name", "Created Completed Reserved Shipped Delivered")
        self.assertEqual(self.tab.text(".parallel .name"), "Completed Reserved")
        self.assertEqual(self.tab.text(".branches, .box .also"), "")
        for n in range(10):
            self.parallel_order(f"B{n}", False)
        self.tab.wait(".flow", "16 in all")
        self.assertEqual(self.tab.text(".parallel .name"), "Completed Reserved")
        self.check_view("parallel")
        self.search("NEW")
        self.tab.wait(".ahead", "Completed usually follows", "Reserved usually follows")

    def test_without_a_dead_letter_topic_refusals_are_unknown(self):
        self.begin()
        self.parallel_order("7", True)
        self.listen()
        self.open()
        self.tab.wait(".causes", "Refusals are unknown without a dead letter topic")
        self.tab.wait(".sums tbody td:last-child", "unknown")
        self.tab.click("#tabs a", "Refused")
        self.assertNotIn("0 refusals", self.tab.wait("#view:has(.list)", "Refusals are unknown without a dead letter topic"))
        self.tab.click("#tabs a", "Overview")
        self.topics.append({"name": "dead-letters", "role": "dead_letter"})
        self.journal.write(self.now, "trace.topics", topics=[{"role": "orders"} | topic for topic in self.topics])
        self.tab.wait(".causes", "No refusal is open")

    def test_a_record_that_waits_after_a_redrive_is_sent_again_in_every_view(self):
        self.topics.append({"name": "dead-letters", "role": "dead_letter"})
        self.begin()
        self.traced(9, "orders", "7", "CREATED", "no VAT number", customer="C7")
        self.traced(5, "orders", "7", "CREATED", customer="C7")
        self.journal.group(self.now, "billing", "orders", 1, 1)
        self.listen()
        for query, selector in (("order=7", ".title .badge"), ("order=7", ".timeline .badge"), ("order=7", ".refusals .badge"),
                                ("order=C7", ".customer .badge"), ("orders", ".list .badge"), ("refused", ".list .badge")):
            self.open(query)
            self.assertNotIn("refused", self.tab.wait(selector, "sent again"), query)


class Refusals(PageTest):
    def test_the_story_and_the_list_show_the_state_that_the_report_has(self):
        states = {"R": "refused", "P": "processed", "C": "refused outdated", "D": "dismissed", "O": "refused outdated"}
        for order_id in states:
            self.event(9, order_id, "created")
            self.event(8, order_id, "paid", "no VAT number")
        self.send_again("P")
        self.event(0, "C", "paid")
        self.event(0, "O", "packed")
        settings = os.environ | {"MONITOR_INDEX_FOLDER": "-"}
        subprocess.run([MONITOR, "--dismiss", "--order", "D"], env=settings, check=True, capture_output=True)
        report = map(json.loads, subprocess.check_output([MONITOR, "--refused", "--json"], env=settings).splitlines())
        self.assertEqual({r["id"]: r["state"] + " outdated" * r["is_outdated"] for r in report}, states)
        self.listen()
        self.open("refused")
        self.tab.wait(".title", "5 refusals")
        self.assertEqual(self.tab.text(".list .badge"), " ".join(states[order_id] for order_id in self.ids()))
        for order_id, state in states.items():
            self.search(order_id)
            self.tab.wait("h1", f"Order {order_id}")
            self.assertEqual([self.tab.text(f"{card} .badge") for card in (".timeline", ".refusals")], [state, state])
            self.assertEqual(self.tab.value("document.querySelectorAll('.timeline li.crit').length"), "refused" in state)

    def test_a_summary_leads_to_the_record_the_detail_and_the_commands(self):
        self.event(9, "SO-1", "paid", "answered 422: Alder")
        self.journal.event(self.now, {"id": "SO-2", "status": "paid"}, "answered 422: Birch",
                           error_summary="postcode: <img src=x>", error_detail="<img> of Cedar")
        for shows_values in (False, True):
            self.listen(TZ=AT_NOON, MONITOR_SHOW_MESSAGE=str(shows_values).lower())
            self.open()
            self.tab.click(".causes a", "postcode: <img src=x>")
            self.tab.wait(".title", "1 ")
            self.tab.click(".list a", "SO-2")
            self.tab.wait(".refusal")
            self.check_view("refusal")
            card = self.tab.wait(".refusal", "postcode: <img src=x>", "answered 422: Birch", "--edit", "--dismiss")
            self.assertEqual("Cedar" in card, shows_values)
            self.assertEqual(self.tab.text("#view").count("monitor.show_message"), 0 if shows_values else 1)
            self.stop()

    def test_a_cause_and_its_list_name_the_value_that_three_customers_share(self):
        for name in ("anna", "ben", "carl"):
            self.journal.event(self.now, {"id": f"SO-{name}", "status": "paid", "customer": name},
                               'answered 422: {"message":"no rate for <b>CHF"}', error_summary="no rate for #")
        self.listen(TZ=AT_NOON)
        self.open()
        self.assertNotIn("stands for", self.tab.wait(".causes", "no rate for <b>CHF"))
        self.tab.click(".causes a", "no rate for")
        self.tab.wait("h1", "no rate for <b>CHF")

    def test_a_number_sign_is_explained_only_if_it_stands_for_something(self):
        self.event(9, "SO-1", "paid", "the # key is broken")
        self.listen(TZ=AT_NOON)
        self.open()
        self.assertNotIn("stands for", self.tab.wait(".causes", "key is broken"))
        for n in range(2):
            self.event(0, f"SO-{n}", "packed", f"parcel {n} is too heavy")
        self.tab.wait(".causes", "parcel # is too heavy", "# stands for a value that varies")
        self.send_again("SO-0")
        self.tab.wait(".causes", "2 open", "parcel # is too heavy")


class Lists(PageTest):
    def test_a_list_is_sorted_narrowed_and_paged_and_its_address_can_be_sent(self):
        for n in range(1, 121):
            self.event(24 * 60 * (n > 100) + 200 - n, f"SO-{n}", "paid", total=n)
        self.event(1, "SO-60", "packed", "no stock", total=60)
        self.listen()
        self.open("orders")
        self.tab.wait(".pager", "1 to 50 of 120")
        self.assertEqual(self.ids()[:2], ["SO-60", "SO-101"], "the refused one, then the one that waits longest")
        self.tab.wait(".list tbody tr:first-child", "refused no stock")
        self.tab.click("th a", "Value")
        self.tab.wait("[aria-sort=descending]", "Value")
        self.tab.click(".pager a", "Next")
        self.tab.wait(".pager", "51 to 100 of 120")
        self.assertEqual(self.ids()[0], "SO-70")
        yesterday = datetime.fromtimestamp(self.now - DAY, READER).strftime("%Y-%m-%d")
        self.tab.click(".controls summary")
        for name, value in {"from": yesterday, "to": yesterday, "min": "90", "max": "102.5"}.items():
            self.tab.fill(f".range [name={name}]", value)
        self.tab.click(".range button")
        self.tab.wait(".title", "2 orders worth 203.00 EUR")
        colleague = Tab(browser)
        self.addCleanup(colleague.close)
        colleague.open(self.tab.value("location.href"))
        self.assertNotIn("SO-", colleague.wait("body", "The key for this page"))
        for key, shown in (("wrong", "This key is wrong"), (KEY, "SO-102")):
            colleague.fill("#key", key)
            colleague.click(".login button")
            colleague.wait("#view", shown)
        self.assertEqual(colleague.text(".list td:first-child"), "SO-102 SO-101")
        self.open("orders&min=many")
        self.tab.wait("#view", "min: expected a number")

    def test_focus_marked_text_and_typing_survive_while_rows_come_and_go(self):
        for n in range(1, 5):
            self.event(300 - n, f"SO-{n}", "paid")
        self.listen(ORDER_OVERDUE_AFTER="1m")
        self.open("orders&overdue")
        self.tab.wait(".list", "SO-4")
        self.tab.click("#state summary")
        self.tab.fill(".range [name=min]", "7")
        self.tab.value("""document.querySelector('.list a[href$="SO-3"]').focus();
            getSelection().selectAllChildren(document.querySelector('.list a[href$="SO-4"]'))""")
        self.event(0, "SO-1", "shipped")
        self.tab.wait(".title", "3 orders")
        self.assertEqual(self.tab.value("""[document.activeElement.textContent, `${getSelection()}`,
            document.querySelector('.range [name=min]').value, document.querySelector('#state details').open]"""),
                         ["SO-3", "SO-4", "7", True])


class Search(PageTest):
    def test_the_search_forgives_and_says_what_it_has_guessed(self):
        self.small_shop()
        self.event(65, "SO-2", "packed")
        self.event(5, "1001      ", "paid", customer="")
        self.listen()
        self.open()
        for typed, *shown in (("so", "3 orders begin with so", "SO-1 delivered", "refused"),
                              ("#so-3", "No order “#so-3” is known", "Order SO-3"),
                              ("SO-1\u200b", "Order SO-1"),
                              ("1001", "Order 1001"),
                              ("\u202aSO-2\u202c", "Order SO-2"),
                              ("anna", "Nothing found", 'No order "anna" is known', "monitor.fields says which names"),
                              ("7", "This is the only similar id", "Customer C7 3 orders", "refused outdated no VAT number")):
            self.search(typed)
            self.tab.wait("#view", *shown)
        self.event(0, "C7", "created")
        for n in range(300):
            self.event(0, f"G{n}", "created")
        self.search("C7")
        self.tab.wait("#view", "There is both an order C7 and a customer C7", "Order C7", "304 orders, the newest 200")
        self.assertEqual(len(self.ids()), 200)

    def test_two_orders_with_one_id_are_both_shown(self):
        self.event(9, "1007", "created", customer="Ann")
        self.journal.record(self.now, "message.received", "other-shop", {"id": "1007", "status": "paid", "customer": "Bo"},
                            outcome="processed")
        self.listen()
        self.open("order=1007")
        self.tab.wait("#view", "2 orders have the id 1007", "Customer Ann", "Customer Bo")

    def test_an_open_order_goes_on_and_shows_each_step_once(self):
        self.small_shop()
        Path("tracker.events").write_text(Path("tracker.events").read_text() * 2)  # as if all had been reprocessed
        self.listen()
        self.open("order=SO-2")
        self.tab.wait(".timeline", "refused Refused at")
        self.tab.wait(".refusal", "no VAT number")
        self.send_again("SO-2")
        self.tab.wait(".timeline", "no VAT number; processed at")
        self.assertEqual(self.tab.text(".timeline strong"), "Created Paid")
        self.journal.event(time.time(), {"id": "SO-2", "status": "packed"}, assumed="status 409 <b>")
        self.tab.wait("#view", "Check that your system has this order", "The success is only assumed: status 409 <b>")
        self.open("")
        self.tab.wait(".unconfirmed", "1 event", "SO-2", "status 409 <b>")
        self.tab.wait("#state", "1 order is unconfirmed")


class State(PageTest):
    def icon(self):
        return self.tab.value("document.querySelector('#icon').href")

    def log(self, event, **metadata):
        append("tracker.log", log_line(shop.in_ms(time.time()), event, message="m", metadata=metadata))

    def test_line_title_and_icon_follow_the_state_and_remedies_are_folded(self):
        self.event(0, "SO-1", "delivered")
        shop.write_log(self.now, topic="shop", processor="simulate")
        self.listen(MONITOR_CONTACT="Ada, 4711")
        self.open()
        self.tab.wait("#state", "All is well", "Processing is simulated")
        self.assertEqual(self.tab.value("document.title"), "All is well · shop")
        well = self.icon()
        self.log("tracker.stopped")
        text = self.tab.wait("#state", "The tracker was stopped", "Not up to date since", "Who helps: Ada, 4711")
        self.assertNotIn("start it again", text)
        self.assertIn("The tracker was stopped", self.tab.value("document.title"))
        self.assertNotEqual(self.icon(), well)
        self.tab.click("#state summary")
        self.tab.wait("#state", "For operators: start it again; see ", "docs/reference/alarms.md#freshness")

    def test_the_banner_links_to_the_retrying_orders_and_has_no_command(self):
        RetryingShop().defer("SO-1", "paid", "the bank is down")
        self.log("tracker.metrics", lag=0, deferred={"records": 1, "orders": 1, "error": "the bank is down"})
        self.listen()
        self.open()
        self.tab.wait("#state .line", "1 order is being retried", "the bank is down")
        self.check_view("banner")
        self.assertNotIn("monitor", self.tab.text("#state"))
        self.tab.click("#state .line a", "Show them")
        self.tab.wait(".title", "Orders that are retrying", "1 order")

    def test_while_the_history_is_read_the_page_says_so_and_marks_its_counts(self):
        self.event(0, "SO-1", "created")
        self.event(0, "SO-1", "paid")
        shop.write_log(self.now)
        self.listen()
        self.open()
        self.tab.wait("#state", "All is well")
        with open("older", "w") as older:  # Its holes need no room, and take minutes to read.
            older.write(Path("tracker.events").read_text().replace("SO-1", "SO-0").replace('"shop"', '"old"'))
            size = older.tell()
            for n in range(1, 4096):
                older.seek(n << 25)
                older.write("\n")
        os.rename("older", "tracker.events.1")
        self.assertNotIn("All is well", self.tab.wait("#state", "Reading the history", "the counts are partial"))
        self.tab.wait("#view", "1 open order so far", "The chart appears when", "The refusals are being counted")
        self.search("SO-0")
        self.tab.wait("#view", "Reading the history", "% done")
        os.truncate("tracker.events.1", size)
        self.tab.wait("h1", "Order SO-0")
        self.assertNotIn("partial", self.tab.wait("#state", "All is well"))

    def test_a_stop_comes_before_what_the_handler_did_until_then(self):
        self.event(2, "SO-1", "created")
        shop.write_log(self.now - MINUTE)
        for event, metadata in (("record.retried", {"error": "no answer"}), ("tracker.metrics", {"lag": 5})):
            append("tracker.log", log_line(shop.in_ms(self.now - 40), event, "WARN", message="m", metadata=metadata))
        self.log("record.retried", error="no answer")
        self.listen()
        self.open()
        self.tab.wait("#state .line", "The handler has processed no order")
        self.log("tracker.stopped")
        self.tab.wait("#state .line", "The tracker was stopped")

    def test_the_banner_leads_with_the_total_and_the_largest_cause(self):
        self.event(5, "SO-1", "paid", "no stock")
        self.listen()
        self.open()
        self.tab.wait("#state .line", "no stock")
        self.event(4, "SO-2", "paid", "no postcode")
        self.tab.wait("#state .line", "2 orders", "no stock")
        self.event(3, "SO-3", "paid", "no zone 7")
        self.event(2, "SO-4", "paid", "no zone 8")
        self.tab.wait("#state .line", "4 orders", "(+2 causes)", "no zone #")
        self.tab.wait(".causes", "Example: no zone 8")
        self.tab.click("#state .line a", "Show them")
        self.tab.wait(".title", "4 refusals")
        self.tab.click("#state summary", "3 more")
        self.tab.click("#state li:nth-child(2) a")
        self.tab.wait(".title", "no stock", "1 refusal")

    def test_an_alarm_that_has_come_back_stays_in_the_banner_during_its_pauses(self):
        self.event(0, "SO-1", "created")
        self.listen()
        self.open()
        for event, banner in (("stopped", "was stopped"), ("started", "All is well"), ("stopped", "was stopped"),
                              ("started", "was stopped and has not run (this comes and goes")):
            self.log(f"tracker.{event}")
            self.tab.wait("#state .line", banner)

    def test_a_pause_is_an_end_when_it_is_twice_as_long_as_those_before(self):
        self.listen()
        self.open()
        self.tab.wait("#state .state")
        levels = {0: "crit", 20: "warn", 40: "crit", 60: "warn", 125: "warn", 135: "", 210: "warn", 220: "", 370: "", 420: "",
                  900: "warn", 910: ""}
        shown = self.tab.value(f"""import('./steady.js?fresh').then(({{steady}}) => {json.dumps(list(levels.items()))}.map(([s, level]) =>
            steady(level ? [{{key: 'k', what: 'w', level}}] : [], new Date(s * 1000).toISOString()).at(0)?.level ?? '-').join(' '))""")
        self.assertEqual(shown, "crit warn crit crit warn - warn warn warn - warn -")

    def test_times_are_those_of_the_reader_also_behind_the_name_of_a_tracker(self):
        at = self.event(5, "SO-9", "paid", "no stock")
        other = shop.Journal("other.events")
        other.record(self.now, "message.received", "other", {"id": "SO-8", "status": "paid"}, outcome="processed")
        other.file.close()
        self.listen("--events", "tracker.events", "--events", "other.events")
        self.open()
        self.tab.wait("#state", "1 order was refused", f" at {clock(at)}: ", "no stock")

    def test_nothing_is_well_on_a_topic_that_never_had_a_record(self):
        self.log("tracker.started", topic="shop-ordres")
        self.log("tracker.metrics", lag=0, topic_partitions=1,
                 partitions=[{"partition": 0, "offset": 0, "high_watermark": 0, "lag": 0}])
        self.listen()
        self.open()
        self.assertNotIn("All is well", self.tab.wait("main", "The topic shop-ordres has never had a record", "No orders yet"))
        self.check_view("empty")

    def test_guessed_endings_lead_to_the_table_of_routes(self):
        self.journal.write(self.now - HOUR, "trace.topics",
                           topics=[{"name": "orders", "role": "orders", "failed": ["depleted"], "endings": "guessed"}])
        for order_id, last in (("SO-1", "delivered"), ("SO-2", "delivered"), ("SO-3", "depleted"), (TEXT, HOSTILE)):
            for minutes, status in ((9, "created"), (8, last)):
                self.journal.traced(self.now - minutes * MINUTE, "orders", {"id": order_id, "status": status})
        self.listen()
        self.open()
        self.assertIn("2 done · 1 depleted", self.tab.wait(".endings"))
        self.check_view("guessed")
        self.tab.click(".endings a", "1 depleted")
        self.tab.wait("#view > .list")
        self.assertEqual(self.ids(), ["SO-3"])
        self.open("orders&overdue")
        self.tab.click(".guessed a")
        self.assertRegex(self.tab.wait(".routes tbody"), r"^2\s+done\s+created › delivered\s+SO-1\s+SO-2")
        self.check_view("routes")
        self.assertIn("--confirm", self.tab.text(".commands"))

    def test_the_routes_have_the_orders_that_were_closed_by_hand(self):
        for order_id in ("SO-1", "SO-2"):
            self.event(9, order_id, "created")
        subprocess.run([os.environ["MONITOR"], "--close", "SO-1", "--note", "by phone"], check=True, capture_output=True)
        self.listen()
        self.open("routes")
        self.tab.wait(".routes tbody tr:last-child", "1 closed by hand")

    def test_a_new_status_is_a_doubt_and_is_marked_in_the_table_of_routes(self):
        self.journal.write(self.now - HOUR, "trace.topics", topics=[{"name": "orders", "role": "orders", "confirmed_statuses": ["created"]}])
        for minutes, status in ((9, "created"), (8, "completed")):
            self.journal.traced(self.now - minutes * MINUTE, "orders", {"id": "SO-1", "status": status})
        self.listen()
        self.open()
        self.assertNotIn("All is well", self.tab.wait("body", 'The status "completed" is new on orders'))
        self.assertNotIn("--confirm", self.tab.text("#state"))
        self.tab.click("#state a", "Show the routes")
        self.assertRegex(self.tab.wait(".routes tbody"), r"open\s+created › completed \(new\)")
        self.tab.click(".commands summary")
        self.assertIn("--confirm", self.tab.text(".commands"))

    def test_while_the_monitor_does_not_answer_the_view_stays_and_says_how_old_it_is(self):
        self.small_shop()
        self.listen()
        self.open("order=SO-1")
        self.tab.wait("h1", "Order SO-1")
        self.stop()
        self.search("SO-2")
        self.tab.wait("#state", "The monitor does not answer. What you see is from ")
        self.assertEqual(self.tab.text("h1"), "Order SO-1")


class Views(PageTest):
    """Each view, with hostile text in every field."""

    def hostile_order(self, status, order_id=HOSTILE):
        return {"id": order_id, "status": status, "customer": f"C{HOSTILE}", "total": 1, "currency": "<img src>",
                "email": f"@{HOSTILE}", "part": f"P{HOSTILE}", "number": f"N{HOSTILE}", "items": [{"name": HOSTILE, HOSTILE: "x" * 300}]}

    def test_of_a_tracker(self):
        for n, status in enumerate(("created", HOSTILE, "x" * 10000)):
            self.journal.event(self.now - HOUR + n, self.hostile_order(status))
        self.journal.event(self.now, self.hostile_order("paid"), HOSTILE)
        self.journal.event(self.now, self.hostile_order("created", HOSTILE + "2"))
        self.listen(MONITOR_CONTACT=TEXT, ORDER_OVERDUE_AFTER="1m", MONITOR_SHOW_MESSAGE="true",
                    MONITOR_FIELDS="<img src>=email, <img>=items")
        self.tab.open(f"http://127.0.0.1:{self.port}/?order={quote(HOSTILE)}")
        self.tab.wait(".login")
        self.check_view("login")
        self.open()
        self.tab.wait(".overdue", TEXT)
        self.check_view("overview")
        for name, selector, heading in (("cause", ".causes td a", "Refused: "), ("refused", "#tabs a[href='?refused']", "Refused"),
                                        ("orders", "#tabs a[href='?orders']", "Orders"), ("order", ".list td a", "Order <img"),
                                        ("customer", ".facts a", "Customer C<img")):
            self.tab.click(selector)
            self.tab.wait("h1", heading)
            self.tab.wait("#view", TEXT)
            self.check_view(name)
        for name, typed, heading in (("similar", "<img src=x on", "2 orders"), ("nothing", f"no{TEXT}thing", "Nothing found")):
            self.search(typed)
            self.tab.wait("h1", heading)
            self.check_view(name)

    def test_of_a_trace_with_twenty_statuses_and_branches(self):
        self.journal.topics(self.now - HOUR, {"first": [], "rest": []})
        ways = [range(14), range(14), [0, 1, 14, 15, 19], [0, 1, 2, 16, 1, 17], [0, 18]]
        for n, way in enumerate(ways):
            for k, status in enumerate(way):
                name = "cancelled" if status == 19 else f"step {chr(97 + status)}"
                self.journal.traced(self.now - HOUR + 10 * k, "rest" if k else "first", self.hostile_order(name, f"SO-{n}"))
        self.journal.traced(self.now - MINUTE, "first", self.hostile_order("step a"), HOSTILE, HOSTILE)
        self.journal.group(self.now, HOSTILE, "first", self.journal.ends["first"], 1)
        self.listen()
        self.open()
        self.tab.wait(".flow", TEXT, "20 %, usually", "also after step q")
        self.assertEqual(self.tab.value("[...document.querySelectorAll('.box')].length"), 20)
        self.check_view("trace")
        self.tab.click("#tabs a", "Services")
        self.tab.wait("h1", "Services")
        self.check_view("services")
        self.tab.click(".services .badge[href]")
        self.tab.wait("h1", f"Refused by {TEXT}")
        self.tab.click(".list td a")
        self.tab.wait(".timeline", f"refused {TEXT}")
        self.check_view("traced-order")


class Acting(PageTest):
    """What needs no Kafka. test_acting_shop.py sends records."""

    OPERATOR = "the-key-of-operators"

    def act(self, button, effect, note):
        self.begin_action(button, self.OPERATOR)
        self.tab.wait("dialog", effect)
        self.tab.fill("[name=by]", TEXT)
        self.tab.fill("[name=note]", note)
        self.tab.click("dialog .main")

    def test_an_order_is_noted_closed_and_unclosed_but_not_with_the_readers_key(self):
        self.event(90, TEXT, "created")
        self.event(70, TEXT, "paid", HOSTILE)
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open(f"order={quote(TEXT, safe='')}")
        self.begin_action("Close …", KEY)
        self.tab.wait("dialog", "not the operator’s key")
        self.tab.click("dialog button", "Cancel")
        self.act("Add a note", "can read the note", "x" * 2001)
        self.tab.wait("dialog", "at most 2000")
        self.tab.fill("[name=note]", f"called\n{HOSTILE}")
        self.tab.click("dialog .main")
        self.tab.wait(".timeline", f"Noted by {TEXT} (name typed)", f"called {TEXT}")
        self.act("Close …", "1 refusal will be dismissed", "refunded")
        self.tab.wait(".headline", f"Closed by {TEXT}")
        self.check_view("closed")
        self.act("Reopen the order", "1 refusal will be reopened", "")
        self.tab.wait(".headline", "was refused")

    def test_each_http_status_has_its_own_row_and_its_buttons_select_no_other(self):
        for n, status in enumerate((422, 500, 500)):
            self.event(1, f"SO-{n}", "paid", f"answered {status}")
        tracker = RetryingShop(first_offset=3)
        for n, status in enumerate((502, 503, 503)):
            tracker.defer(f"TO-{n}", "paid", f"answered {status}")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open()
        self.tab.click(".causes td a", "answered 500")
        self.tab.wait(".title", "answered 500 2 refusals")
        self.open("order=SO-0")
        self.tab.click(".refusals a")
        self.tab.wait(".title", "answered 422 1 refusal")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open refusals")
        self.begin_action("Dismiss", self.OPERATOR)
        self.tab.wait("dialog", "1 refusal")
        self.open("orders&retrying")
        self.tab.wait(".retrying tbody tr:first-child", "answered 503")
        self.begin_action("Give up", self.OPERATOR)
        self.assertNotIn("TO-0", self.tab.wait("dialog", "2 failing events"))
        self.tab.click("dialog button", "Cancel")
        self.tab.click(".retrying td a", "answered 502")
        self.tab.wait(".title", "retrying: answered 502 1 order")
        self.tab.click(".commands summary")
        self.tab.wait(".commands", "--give-up --summary 'answered #' --response 502")
        causes = self.tab.value("fetch('json').then((answer) => answer.json())")["retrying_orders"]["causes"]
        self.assertEqual([(cause["response"], cause["orders"]) for cause in causes], [("answered 503", 2), ("answered 502", 1)])

    def test_a_retrying_order_is_given_up_another_is_closed_and_the_tracker_is_paused(self):
        def obey(summary):
            self.tab.wait(".reply", "Waiting for the tracker")
            lines = tracker.obey()
            self.tab.wait(".reply", summary)
            return lines

        tracker = RetryingShop()
        for order_id in (TEXT, "SO-2"):
            tracker.defer(order_id, "paid", f"{TEXT} is down")
            tracker.defer(order_id, "cancelled")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open("orders&retrying")
        self.begin_action("Give up", self.OPERATOR)
        self.tab.wait("dialog", "2 failing events", f"{TEXT} is down")
        self.check_view("give-up")
        self.tab.click("dialog button", "Cancel")
        self.open(f"order={quote(TEXT, safe='')}")
        self.act("Give up", f"cancelled of order {TEXT}", "")
        self.assertEqual([(line["id"], line["status"]) for line in obey("1 event given up")], [(TEXT, "paid")])
        self.tab.wait(".reply", "until you send or dismiss")
        self.check_view("given-up")

        self.open("order=SO-2")
        self.begin_action("Close …", self.OPERATOR)
        self.tab.wait("dialog", "still tries 2 events")
        self.tab.fill("[name=note]", "refunded")
        self.tab.click("dialog label", "For a refund")
        self.tab.click("dialog .main", "Refund, and give up 2 events")
        self.assertEqual({(line["event_type"], line["note"]) for line in obey("SO-2 is closed")},
                         {("retry.order_given_up", None), ("retry.given_up", "refunded"), ("order.closed", "refunded")})
        self.tab.wait(".reply table", "paid", "cancelled", "given up")
        self.tab.wait(".reply pre", "--send closed")
        self.check_view("refunded")
        self.tab.click("button", "Refund again")
        self.tab.wait("dialog .effect", "settled by hand")
        self.assertNotIn("only repeats", self.tab.value("document.querySelector('dialog').textContent"))
        self.tab.click("dialog button", "Cancel")
        self.tab.click("button", "Check the last refund")
        self.tab.wait("dialog", "Check the last refund of order SO-2", "This changes nothing")
        self.tab.wait("dialog .main", "Check the refund")
        self.tab.click("dialog button", "Cancel")
        self.open("order=so-2")
        self.tab.wait("main", "Order SO-2")
        self.assertNotIn("Refund so-2", self.tab.value("document.querySelector('main').textContent"))
        self.tab.click("main a", "exactly so-2")
        self.tab.click("button", "Refund so-2")
        self.tab.wait("dialog", "similar SO-2")
        self.tab.click("dialog button", "Cancel")
        self.open("order=refund+2")
        self.tab.wait("main", "Nothing found")
        self.assertNotIn("Refund", self.tab.value("document.querySelector('main').textContent"))
        self.tab.click("main a", "Search for 2 alone")
        self.tab.wait("main", "Order SO-2")
        self.open("order=NEW-77")
        self.tab.wait("main", "may still wait in Kafka")
        self.check_view("unknown-order")
        self.act("Refund NEW-77", "check the id", "refunded")
        self.assertEqual([(line["event_type"], line["id"]) for line in obey("not all trackers have confirmed")],
                         [("retry.order_given_up", "NEW-77"), ("order.closed", "NEW-77")])

        self.tab.click("#tabs a", "Overview")
        self.tab.click("header button", "Pause the tracker")
        self.tab.wait("dialog .effect", "for 30 min")
        self.tab.fill("dialog select", "7200000")
        self.tab.value("document.querySelector('dialog select').dispatchEvent(new Event('change'))")
        self.tab.wait("dialog .effect", "for 2 h")
        self.tab.click("dialog .main:enabled")
        obey("The tracker is paused.")  # The monitor's time of day is not the reader's.
        self.tab.wait("header", "Resume the tracker")
        self.check_view("paused")
        self.tab.click("header button", "Resume the tracker")
        self.tab.wait("dialog .effect", "this ends the present pause")
        self.tab.click("dialog .main:enabled", "Resume")
        obey("no longer paused")

    def test_an_order_says_which_action_is_for_a_refund_if_the_page_can_act(self):
        RetryingShop().defer("SO-1", "paid", "the bank is down")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open("order=SO-1")
        self.tab.wait("#view", "“Refund” keeps", "moves no money")
        self.tab.wait("#view .buttons", "Refund …")
        self.check_view("refund-advice")
        self.stop()
        self.listen()
        self.open("order=SO-1")
        self.assertNotIn("refund", self.tab.wait("#view", "the bank is down").lower())

    def test_only_a_processed_event_has_a_green_dot_after_a_refund(self):
        tracker = RetryingShop(first_offset=1)
        self.event(9, "SO-1", "created")
        tracker.defer("SO-1", "paid", "the bank is down")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open("order=SO-1")
        self.act("Refund …", "not for a partial refund", "refunded")
        self.tab.wait(".reply", "Waiting for the tracker")
        tracker.obey()
        self.tab.wait(".timeline", "dismissed", "given up by hand")
        self.check_view("dots")
        dots = self.tab.value("""[...document.querySelectorAll('.timeline li:not(.action)')]
            .map((event) => getComputedStyle(event, '::before').backgroundColor)""")
        self.assertEqual([dot == "rgb(37, 160, 93)" for dot in dots], [True, False])

    def test_a_redrive_takes_a_rate_shows_its_results_and_is_stopped(self):
        silent = socket.create_server(("127.0.0.1", 0))  # The redrive stays running, since this broker never answers.
        self.addCleanup(silent.close)
        for n in range(3):
            self.event(70, f"SO-{n}", "paid", "no stock")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR, KAFKA_BROKER=f"127.0.0.1:{silent.getsockname()[1]}", DLQ_TOPIC="shop-dlq",
                    KAFKA_CONNECT_TIMEOUT_MS="120000")
        self.open("refused")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open")
        self.begin_action("Send again", self.OPERATOR)
        self.tab.fill("[name=rate]", "2")
        self.tab.fill("[name=by]", "anna")
        self.check_view("rate")
        self.tab.click("dialog .main")
        self.tab.wait("#banners", "Sending. 0 of 3 sent", "at most 2 a second")
        for n in range(2):
            shop.record_send(f"SO-{n}", n, 3 + n)
        self.journal.repeat(0, {"id": "SO-0", "status": "paid"}, "no stock")
        self.tab.wait("#banners", "2 of 3 sent: 1 refused again, 1 still waits")
        self.tab.wait(".list", "refused again")
        self.check_view("sending")
        self.tab.value("sessionStorage.clear()")
        self.tab.click("#banners button", "Stop")
        self.tab.wait("dialog", "The operator’s key")
        self.tab.fill("dialog [name=key]", self.OPERATOR)
        self.tab.click("dialog .main:enabled")
        self.tab.wait(".banner.warn", "Stopped. 2 of 3 sent")
        self.open("order=SO-1")
        self.act("Dismiss", "1 refusal will be dismissed", "")
        self.tab.wait("#banners", "Too late for SO-1")
        self.check_view("too-late")

    def test_ticks_survive_sorting_but_not_another_list(self):
        for n in range(4):
            self.event(70, f"SO-{n}", "paid", "no stock")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open("refused")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open")
        self.tab.click(".chip", "Open")
        self.tab.wait(".toolbar", "0 selected")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open")
        self.tab.value("document.querySelector('[aria-label=\"Select SO-2\"]').click()")
        self.tab.click("th a", "Order")
        self.tab.wait("[aria-sort]")
        self.assertEqual(self.tab.text("tr:has(:checked) td:nth-child(2)"), "SO-0 SO-1 SO-3")
        self.check_view("ticks")
        self.act("Dismiss", "3 refusals will be dismissed", "")
        self.tab.wait("#banners", "3 refusals dismissed")
        self.tab.wait(".title", "1 refusal")

    def test_the_first_refusals_are_in_sight_and_all_but_one_includes_the_further_pages(self):
        for n in range(60):
            self.event(70, f"SO-{n}", "paid", f"no {'abcdef'[n % 6] * 5} in stock", email=f"a-customer-{n}@mail.example")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR, **shop.SETTINGS)
        self.tab.look(1366)
        self.open("refused&open")
        self.tab.wait(".rows")
        right, bottom = self.tab.value("""(({right, bottom}) => [right, bottom])(
            document.querySelector('.rows tr:nth-child(3) [data-title=State]').getBoundingClientRect())""")
        self.assertTrue(right < 1366 and bottom < 650, (right, bottom))  # The browser's own bars take the rest of 768.
        self.tab.call("Input.dispatchKeyEvent", type="keyDown", key="Tab", windowsVirtualKeyCode=9)
        self.assertEqual(self.tab.value("document.activeElement.ariaLabel"), "Select SO-0")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open")
        self.tab.value("document.querySelector('[aria-label=\"Select SO-2\"]').click()")
        self.tab.wait(".toolbar", "except 1")
        self.act("Dismiss", "59 refusals will be dismissed", "")
        self.tab.wait(".list tbody tr:only-child", "SO-2 ")

    def test_an_action_has_the_filters_of_its_list_whatever_else_a_shared_address_has(self):
        for order_id in ("SO-1", "SO-2", "SO-3"):
            self.event(70, order_id, "paid", "no VAT number")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open("refused&id=SO-1&id=SO-2&utm_source=mail")
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open")
        self.begin_action("Dismiss", self.OPERATOR)
        self.assertIn("2 refusals will be dismissed", self.tab.wait("dialog"))

    def test_similar_causes_are_one_row_whose_list_and_command_have_just_those(self):
        for city in ("Lyon", "Bonn", "Gent", "Graz", "Pisa"):
            self.event(0, city, "paid", f"no zone for '{city}'")
        self.event(0, "SO-1", "paid", "no stock")
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.open()
        self.assertNotIn("Lyon", self.tab.wait(".causes"))
        self.tab.click(".causes a", "no zone for '#' (similar causes)")
        self.tab.click(".commands summary")
        self.assertEqual(self.tab.text(".commands pre:last-child").count("--exact-cause"), 5)
        self.tab.click(".toolbar button", "Select all")
        self.tab.wait(".toolbar", "All open")
        self.act("Dismiss", "5 refusals will be dismissed", "")

    def test_a_read_only_page_has_just_the_button_that_copies_a_text_for_a_ticket(self):
        self.small_shop()
        self.listen()
        self.open("order=SO-2")
        self.assertEqual(self.tab.wait("#view button"), "Copy for a ticket")
        browser.call("Browser.grantPermissions", permissions=["clipboardReadWrite"], browserContextId=self.tab.context)
        self.tab.call("Runtime.evaluate", expression="document.querySelector('#view button').click()", userGesture=True)
        self.assertRegex(self.tab.value("navigator.clipboard.readText()"),
                         r"^Order SO-2, customer C7, 12.50 EUR\nPaid was refused .*no VAT number.*\nAs of .*\nhttp://[0-9.:]+/\?order=SO-2$")

    def test_no_id_breaks_across_lines_on_a_laptop(self):
        names = ["0f8fad5b-d9cb-469f-a165-70867728950e", "pay-0123456789ab-cdef", "shop-payment-events", "warehouse-service"]
        self.journal.topics(self.now - DAY, {names[2]: []})
        self.journal.traced(self.now - DAY, names[2], {"id": names[0], "status": "payment.captured", "part": names[1], "customer": "C-17",
                                                       "total": 1200, "currency": "EUR"}, names[3], "the customs code is missing " * 6)
        self.journal.group(self.now, names[3], names[2], 1, 1)
        self.listen(MONITOR_OPERATOR_KEY=self.OPERATOR)
        self.tab.look(1366)
        for query, title in (("orders", "Orders"), ("refused", "Refused"), ("services", "Services"), (f"order={names[0]}", names[0])):
            self.open(query)
            self.tab.wait("h1", title)
            self.assertEqual(self.tab.value("""[...document.querySelectorAll('td, td *')].flatMap((e) => [...e.childNodes])
                .filter((n) => %s.includes(n.data?.trim())).filter((n) => { const r = new Range(); r.selectNode(n);
                  return new Set([...r.getClientRects()].map((box) => box.top)).size > 1; }).map((n) => n.data)""" % json.dumps(names)), [], query)
            self.assertLessEqual(self.tab.value("document.documentElement.scrollWidth"), 1366)


class Widths(PageTest):
    """No table hides a button or squeezes an error, however long the shop's texts are."""

    SETTINGS = {"MONITOR_FIELDS": "E-mail=email, Name=name, City=city", "MONITOR_OPERATOR_KEY": Acting.OPERATOR}
    ERROR = "the payment provider does not answer, and the last request to https://payments.provider.example/v2/charges has failed"
    CUSTOMER = "7c9e6679-7425-40de-944b-e07fc1f90ae7"
    FAULTS = """[...document.querySelectorAll('#view .card table:not(.sums)')].flatMap((table) => {
        const card = table.closest('.card'), edge = card.getBoundingClientRect().right;
        const covers = (button) => {
          const text = new Range(), box = button.getBoundingClientRect();
          text.selectNodeContents(button.closest('td').previousElementSibling);
          return [...text.getClientRects()].some((line) => line.right > box.left && line.bottom > box.top && line.top < box.bottom); };
        const cells = [...table.querySelectorAll('td')].filter((cell) => cell.offsetWidth);
        return [...cells.filter((cell) => cell.getBoundingClientRect().right > edge).map((cell) => `${cell.dataset.title} is outside`),
          ...cells.filter((cell) => cell.scrollWidth > cell.clientWidth + 10).map((cell) => `${cell.dataset.title} overflows`),
          ...[...table.querySelectorAll('.long + td.actions .buttons > :first-child')].filter(covers).map(() => 'a button covers the error'),
          ...cells.filter((cell) => cell.innerText.includes('provider does') && cell.offsetWidth < 220).map(() => 'the error is squeezed'),
          ...[...table.querySelectorAll('th')].filter((title) => title.offsetWidth > 1 && title.offsetHeight > 70).map(() => 'a title is squeezed'),
        ].map((fault) => `${card.className}: ${fault}`); })"""

    def order(self, n, is_long):
        if not is_long:
            return {"id": f"VB-100{n}", "customer": "K-71", "email": "jan.kowalski@post.example", "name": "Jan Kowalski"}
        return {"id": f"0f8fad5b-d9cb-469f-a165-7086772895{n:02}", "customer": self.CUSTOMER, "total": 1234567.5,
                "currency": ("EUR", "CHF")[n % 2], "email": "maximiliane.schmidt-hohenzollern@mail.university-of-somewhere.example",
                "name": "Maximiliane Freifrau von Schmidt-Hohenzollern", "city": "Llanfairpwllgwyngyll"}

    def check_widths(self, name, views):
        for view, (query, text) in views.items():
            self.open(query)
            self.tab.wait("#view td", text)
            for width in (1024, 1130, 1280, 1920, 390):
                self.tab.look(width)
                self.tab.value("document.querySelectorAll('.causes details').forEach((fold) => { fold.open = true; })")
                self.tab.value("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
                if "PICTURES" in os.environ:
                    self.tab.save_picture(f"{os.environ['PICTURES']}/{name}-{view}-{width}.png")
                with self.subTest(view=view, width=width):
                    self.assertEqual(sorted(set(self.tab.value(self.FAULTS))), [])
                    self.assertLessEqual(self.tab.value("document.documentElement.scrollWidth"), width)

    def check_tracker(self, name, is_long):
        statuses = ("order.placed", "payment_authorization_requested") if is_long else ("placed", "paid")
        for n in range(6):
            order = self.order(n, is_long)
            self.event(3 * 24 * 60, order["id"], statuses[0], **order)
            self.event(2 * 24 * 60, order["id"], statuses[1], self.ERROR, **order)
        lines = list(map(json.loads, Path("tracker.events").read_text().splitlines()))
        for n in (1, 3, 5):
            lines[n] = deferred(lines[n], round(self.now + DAY) * 1000)
        Path("tracker.events").write_text(text_of(*lines))
        self.listen(**self.SETTINGS)
        self.check_widths(name, {"overview": ("", "provider"), "retrying": ("orders&retrying", "is retrying"),
                                 "orders": ("orders&column=E-mail&column=Name&column=City", "was refused"),
                                 "refused": ("refused&column=E-mail&column=Name", "provider"),
                                 "customer": (f"order={order['customer']}", "provider"),
                                 "field": (f"order={quote(order['email'])}", "provider"),
                                 "matches": (f"order={order['name'].split()[0]}", "was refused")})

    def test_the_tables_of_a_tracker_fit_with_the_fields_that_detect_proposes(self):
        self.check_tracker("usual", is_long=False)

    def test_the_tables_of_a_tracker_fit_with_long_ids_names_and_errors(self):
        self.check_tracker("long", is_long=True)

    def test_the_tables_of_a_trace_fit_with_long_names(self):
        topic, service = "shop.payment-service.payment-events.v2", "warehouse-reservation-service-production"
        self.journal.topics(self.now - DAY, {topic: []})
        for n in range(3):
            order = self.order(n, is_long=True) | {"status": "payment_authorization_requested", "part": self.CUSTOMER}
            self.journal.traced(self.now - DAY, topic, order, service, self.ERROR)
        self.journal.group(self.now, service, topic, 1, 1)
        self.listen(**self.SETTINGS)
        self.check_widths("trace", {"overview": ("", "provider"), "orders": ("orders", "provider"), "refused": ("refused", "provider"),
                                    "services": ("services", service), "routes": ("routes", order["id"][:8])})


if __name__ == "__main__":
    unittest.main()
