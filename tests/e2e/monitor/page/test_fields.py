#!/usr/bin/env python3
"""The shop's own fields on the page. tests/e2e/monitor/fields.bats runs this file."""

import unittest

import test_page
from test_page import HOSTILE, TEXT, clock, setUpModule

__all__ = ["setUpModule"]
FIELDS = "Name=name, E-mail=email, Provider=provider, Reason=reason, Address=address"
ODD = [HOSTILE, "=1+1", "100%", "*", "a\"b'c", "<script>window.hacked=1</script>"]


class Fields(test_page.PageTest):
    def outage(self, provider, error=""):
        """An order each minute. Every fourth one has this provider, which fails from SO-20 to SO-80."""
        for n in range(100):
            self.event(120 - n, f"SO-{n}", "created", name="Zoë Müller" if n == 24 else "Inês Côté", email=f"c{n}@mail.example")
            if n % 4 == 0 and 20 <= n <= 80:
                self.event(120 - n, f"SO-{n}", "cancelled", error, provider=provider, reason="no answer")
            else:
                self.event(120 - n, f"SO-{n}", "delivered", provider="Northpay" if n % 4 else provider)
        self.listen(MONITOR_FIELDS=FIELDS, TZ=test_page.AT_NOON)
        self.open()

    def test_the_caller_the_provider_and_the_customers_of_a_quarter_of_an_hour(self):
        self.outage("Sunpay")
        self.tab.wait(".failed", "Provider is Sunpay in 16 of 16")
        self.tab.click(".failed .head a")
        self.tab.wait(".shared", "Provider is Sunpay")
        self.check_view("common")
        self.tab.fill("[name=from_time]", clock(self.now - 96 * 60))
        self.tab.fill("[name=to_time]", clock(self.now - 84 * 60))
        self.tab.click(".range button")
        self.tab.wait(".title", "4 orders")
        titles, *rows = self.download()
        self.assertCountEqual([row[titles.index("E-mail")] for row in rows], [f"c{n}@mail.example" for n in (24, 28, 32, 36)])
        self.tab.click(".shown a", "Reason")
        self.tab.wait("td.own", "no answer")
        self.assertEqual(self.tab.value("new Set([...document.querySelectorAll('.list th')].map((th) => th.offsetTop)).size"), 1)
        self.search("muller")
        self.tab.wait(".matches", "SO-24 Name Zoë Müller")
        self.check_view("matches")
        self.tab.click(".matches a", "SO-24")
        self.tab.wait(".timeline li:last-child", "Cancelled", "Reason: no answer")

    def test_a_cause_says_what_its_orders_have_in_common(self):
        self.outage(HOSTILE, "timeout")
        self.tab.click(".causes .common a", f"Provider is {TEXT}")
        self.tab.wait(".title", "16 refusals")
        self.tab.wait(".range .chip", TEXT)
        self.check_view("filtered")

    def test_a_list_can_be_asked_without_what_its_orders_have_in_common(self):
        self.outage("Sunpay")
        whole, brief = (self.tab.value(f"fetch('list?status=cancelled{more}').then((answer) => answer.json())")
                        for more in ("", "&no_common"))
        self.assertEqual(whole["common"][0]["value"], "Sunpay")
        self.assertEqual(brief["common"], [])
        self.assertEqual([row["id"] for row in brief["rows"]], [row["id"] for row in whole["rows"]])

    def test_odd_values_stay_text_and_select_only_their_orders(self):
        for n, name in enumerate(ODD):
            self.event(10, f"SO-{n}", "created", name=name)
        self.listen(MONITOR_FIELDS=FIELDS)
        self.open("orders")
        self.tab.click(".controls summary")
        for n, name in enumerate(ODD):
            self.tab.wait(".title", "6 orders")
            self.tab.fill("[name=value]", name)
            self.tab.click(".range button")
            self.tab.wait(".title", "1 order")
            cell = f"'{name}" if name in ("=1+1", "100%") else name
            self.assertEqual([(row[0], row[9]) for row in self.download()[1:]], [(f"SO-{n}", cell)])
            self.tab.click(".range .chip")
        self.search("window.hack")
        self.tab.wait("#view", TEXT)
        self.assertEqual(self.tab.value("[document.images.length, window.hacked ?? 0]"), [0, 0])

    def test_a_whole_value_does_not_hide_another_spelling(self):
        self.event(20, "SO-1", "created", name="Muller")
        self.event(10, "SO-2", "created", name="Müller")
        self.listen(MONITOR_FIELDS=FIELDS)
        self.open("order=muller")
        self.tab.wait(".customer", "SO-1")
        self.assertEqual(self.tab.wait(".matches td:first-child"), "SO-2")

    def test_the_history_shows_what_has_changed(self):
        self.event(30, "SO-1", "created", name="Eva Berg", address={"city": "Lyon"})
        self.event(20, "SO-1", "paid", provider="Sunpay", part="P-1")
        self.event(15, "SO-1", "paid", provider="Northpay", part="P-2")
        self.event(10, "SO-1", "packed", name="Eva Dahl", address={"city": "Köln"})
        self.listen(MONITOR_FIELDS=FIELDS)
        self.open("order=SO-1")
        self.assertEqual(self.tab.wait(".change"),
                         "Name changed from Eva Berg to Eva Dahl Address changed from city Lyon to city Köln")


if __name__ == "__main__":
    unittest.main()
