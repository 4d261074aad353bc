"""Asks for random selections in each way that the monitor has, and compares the answers with the oracle's.

The filters come from the monitor's own table, so a new one fails here until CONDITIONS has its rule."""

import csv
import json
import random
import re
import shlex
from collections import Counter
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Callable
from urllib.parse import urlencode

from ask_monitor import Monitor, Page
from history import NOW_MS, History
from journal_lines import ms_of, stamp
from oracle import Oracle, Order, Refusal
from views import Comparison, name_of, objects

ROOT = Path(__file__).resolve().parents[3]
OVERDUE_MS = 1800_000
SETTINGS = ["-s", "monitor.fields=Country=country", "-s", "order.overdue_after=30m"]
OPERATOR_KEY = "the-key-of-this-operator"

# A URL has room for one value of each limit.
WIDEST = {"after": min, "before": max, "min-total": partial(min, key=float), "max-total": partial(max, key=float)}

# Of these only the last value counts. Each way to ask is given the earlier values only where it must drop them.
LAST_IN_URL = {"customer", "like", "waits-for"}
LAST_OPTION = {"status"}

# An incident needs weeks of steady orders, so tests/e2e/monitor/incidents.bats asks for its list in each way.
# tests/e2e/consume/books.bats has the second payments.
TESTED_ELSEWHERE = {"incident", "perhaps-corrected"}

Selection = dict[str, list[str]]  # the values, by the option of their filter


def add_names(history: History) -> None:
    """Gives each order a country, and a number for people."""
    for line in (line for lines in history.lines.values() for line in lines if line.get("order_id")):
        line |= {"order_full": {"country": country_of(line["order_id"])}, "order_number": number_of(line["order_id"])}


def country_of(id: str | None) -> str | None:
    return id and ["FR", "DE", "IT"][int(id[-1]) % 3]


def number_of(id: str) -> str:
    return "N" + id.split("-")[1]


def without_order(line: dict) -> dict:
    """Keeps the offset, because the monitor rightly reports a hole between two files."""
    kept = {name: line[name] for name in line if not name.startswith(("order_", "first_"))
            and name not in ("reason", "error", "dlq", "assumed", "raw_message", "event_hash")}
    return kept | {"event_type": "message.received", "outcome": "processed", "kafka_key": None}


def begin_trace_at(history: History, since_ms: int) -> None:
    """The trace is started late, and reads all the old records. The trackers' orders are wholly before or after that,
    since the oracle cannot follow half an order."""
    def order_of(line: dict) -> str | None:
        return line.get("order_id") or line.get("id")

    outcomes = [line for lines in history.lines.values() for line in lines if "outcome" in line]
    before, after = ({order_of(line) for line in outcomes if (ms_of(line["timestamp"]) < since_ms) == is_old}
                     for is_old in (True, False))
    for journal, lines in history.lines.items():
        late = [line if "outcome" in line else {**line, "timestamp": max(line["timestamp"], stamp(since_ms))} for line in lines]
        history.lines[journal] = sorted((without_order(line) if "outcome" in line and order_of(line) in before & after else line
                                         for line in late),
                                        key=lambda line: line["timestamp"])


@dataclass
class Row:
    """An order or a refusal, as the manual says that a filter sees it."""
    name: str
    order: Order | None
    id: str | None
    status: str
    time: str | None  # None: the oracle does not know it
    total: float | None
    is_open: bool
    refusal: Refusal | None = None

    @property
    def customer(self) -> str | None:
        return self.order and self.order.customer

    @property
    def position(self) -> str:
        return self.refusal.dead_letter or self.refusal.record.first.place

    @property
    def reason(self) -> str:
        return self.refusal.record.line.get("reason", "OTHER")


def rows_of(oracle: Oracle) -> dict[str, list[Row]]:
    def total_of(r: Refusal) -> float | None:
        return oracle.orders[r.record.id].total if r.record.is_traced else r.record.line.get("order_total")

    return {"orders": [Row(id, o, id, o.status, o.since, o.total, o.is_open) for id, o in oracle.orders.items()],
            "refused": [Row(name_of(r), oracle.orders.get(r.record.id), r.record.id, r.record.status or "", r.refused,
                            total_of(r), r.is_open, r) for r in oracle.refusals]}


def waiting_services(row: Row) -> list[str]:
    return sorted({name for record in row.order.records for name, state in record.states.items() if state == "waiting"})


# For each option: a value that a row suggests, and whether a row fits a value. None means that either answer is right.
CONDITIONS: dict[str, tuple[Callable[[Row], object], Callable[[Row, str], bool | None]]] = {
    "service": (lambda row: row.refusal.service or "", lambda row, value: (row.refusal.service or "") == value),
    "cause": (lambda row: row.refusal.error[-7:], lambda row, value: value in row.refusal.error),
    "exact-cause": (lambda row: row.refusal.cause, lambda row, value: row.refusal.cause == value),
    "summary": (lambda row: row.refusal.cause, lambda row, value: row.refusal.cause == value),
    "like": (lambda row: "timeout", lambda row, value: row.refusal.cause == value),
    "response": (lambda row: "422", lambda row, value: row.refusal.error.startswith(f"answered {value}")),
    "order": (lambda row: row.id, lambda row, value: row.id == value),
    "reason": (lambda row: row.reason, lambda row, value: row.reason == value),
    "field": (lambda row: f"Country={country_of(row.id) or 'FR'}", lambda row, value: f"Country={country_of(row.id)}" == value),
    "refusal": (lambda row: row.position, lambda row, value: value in (row.position, row.refusal.record.first.place)),
    "status": (lambda row: row.status, lambda row, value: row.status == value),
    "customer": (lambda row: row.customer, lambda row, value: row.customer == value),
    "min-total": (lambda row: row.total, lambda row, value: row.total is not None and row.total >= float(value)),
    "max-total": (lambda row: row.total, lambda row, value: row.total is not None and row.total <= float(value)),
    "after": (lambda row: row.time, lambda row, value: row.time and row.time >= value),
    "before": (lambda row: row.time, lambda row, value: row.time and row.time < value),
    "open": (lambda row: True, lambda row, _: row.is_open),
    "overdue": (lambda row: True, lambda row, _: row.is_open and row.time and NOW_MS - ms_of(row.time) > OVERDUE_MS),
    "waits-for": (lambda row: (waiting_services(row) or ["mail"])[0], lambda row, value: value in waiting_services(row)),
}


def counted(option: str, values: list[str]) -> list[str]:
    return values[-1:] if option in LAST_IN_URL | LAST_OPTION else values


def fits(row: Row, selection: Selection) -> bool | None:
    answers = [[CONDITIONS[option][1](row, value) for value in counted(option, values)] for option, values in selection.items()]
    if any(all(answer is False for answer in own) for own in answers):
        return False
    return True if all(True in own for own in answers) else None


class Filters(Comparison):
    def __init__(self, monitor: Monitor, oracle: Oracle, page: Page, rng: random.Random) -> None:
        super().__init__(monitor)
        self.page, self.rng, self.rows = page, rng, rows_of(oracle)
        self.can_act = json.loads(page.get("/acting")[1])["is_on"]
        table = (ROOT / "src/record/filters/filter_table.c").read_text()
        self.arguments = dict(re.findall(r'\[SELECT_\w+\] =\s+\{"([^"]+)",\s+"([^"]+)"', table))
        self.same("the filters that the oracle knows", sorted([*CONDITIONS, *TESTED_ELSEWHERE]), sorted(self.arguments))
        manual = (ROOT / "docs/reference/http.md").read_text()
        self.same("the filters that docs/reference/http.md lacks", [a for a in self.arguments.values() if not re.search(f"`{a}[=`]", manual)], [])
        self.has_reasons = not oracle.groups

    def options_of(self, question: str) -> list[str]:
        options = re.findall(r"^ +--([a-z-]+)", self.ask("help", question).split("\nFilters:")[1], re.MULTILINE)
        return [option for option in options if option in CONDITIONS and (option != "reason" or self.has_reasons)]

    def choose(self, subject: str, options: list[str]) -> Selection:
        """The first values all come from one row, so that few selections are empty."""
        rows = [self.rng.choice(self.rows[subject]) for _ in range(2)]
        selection = {option: [CONDITIONS[option][0](row) for row in rows[:self.rng.choice([1, 1, 2])]] for option in options}
        selection = {option: ["" if value is True else str(value) for value in values if value or option == "service"]
                     for option, values in selection.items()}
        if min(selection.get("after") or [""]) > max(selection.get("before") or ["9"]):
            del selection["before"]
        lowest, highest = selection.get("min-total"), selection.get("max-total")
        if lowest and highest and min(map(float, lowest)) > max(map(float, highest)):
            del selection["max-total"]
        return {option: values for option, values in selection.items() if values}

    def spell(self, selection: Selection, with_numbers: bool = False) -> tuple[list[str], str]:
        pairs = [(option, number_of(value) if option == "order" and with_numbers else value)
                 for option, values in selection.items() for value in values]
        in_url = [(option, value) for option, value in pairs
                  if (option not in WIDEST or value == WIDEST[option](selection[option]))
                  and (option not in LAST_OPTION or value == selection[option][-1])]
        pairs = [(option, value) for option, value in pairs if option not in LAST_IN_URL or value == selection[option][-1]]
        return ([f"--{option}" if option in ("open", "overdue") else f"--{option}={value}" for option, value in pairs],
                urlencode([(self.arguments[option], value) for option, value in in_url]))

    def expect(self, where: str, got: list[str], subject: str, selection: Selection) -> None:
        verdicts = {row.name: fits(row, selection) for row in self.rows[subject]}
        self.same(where, sorted(name for name in got if verdicts.get(name, False) is not None),
                  sorted(name for name, verdict in verdicts.items() if verdict))

    def open_refusals(self, selection: Selection) -> list[Refusal]:
        return [row.refusal for row in self.rows["refused"] if row.is_open and fits(row, selection)]

    def table(self, query: str) -> list[dict]:
        return list(csv.DictReader(self.page.get(f"/list.csv?{query}")[1].splitlines()))

    def preview(self, query: str) -> tuple[int, str]:
        return self.page.post(f"/acting/preview?{query}", OPERATOR_KEY, {"action": "dismiss", "refusals": "all"})

    # ---- each way to ask

    def check_orders(self, selection: Selection) -> None:
        words, query = self.spell(selection, self.rng.random() < 0.5)
        for where, got in {shlex.join(words): [row["id"] for row in objects(self.ask("orders", "--json", *words))],
                           f"/list?{query}": [row["id"] for row in self.list_rows(self.page, f"/list?{query}")],
                           f"/list.csv?{query}": [row["Order"] for row in self.table(query)]}.items():
            self.expect(where, got, "orders", selection)
        for where, text in {"overdue": self.ask("overdue", "--json", *words), "/overdue": self.page.get(f"/overdue?{query}")[1]}.items():
            self.expect(f"{where} with {query}", [row["id"] for row in objects(text)], "orders", {**selection, "overdue": [""]})

    def check_refusals(self, selection: Selection) -> None:
        words, query = self.spell(selection, self.rng.random() < 0.5)
        for where, text in {"refused": self.ask("refused", "--json", *words), "/refused": self.page.get(f"/refused?{query}")[1]}.items():
            self.expect(f"{where} with {query}", [f"{row['id']} {row['refused']}" for row in objects(text)], "refused", selection)
        rows = self.list_rows(self.page, f"/list?refused&{query}")
        self.expect(f"/list?refused&{query}", [f"{row['id']} {row['since']}" for row in rows], "refused", selection)
        self.same(f"/list.csv?refused&{query}", [row["Order"] for row in self.table(f"refused&{query}")],
                  [row["id"] or row["refusal"]["record"] for row in rows])
        right = Counter(refusal.cause for refusal in self.open_refusals(selection))
        for where, causes in {"--by-cause": objects(self.ask("refused", "--by-cause", "--json", *words)),
                              "/refused?by=cause": objects(self.page.get(f"/refused?by=cause&{query}")[1]),
                              "/causes": json.loads(self.page.get(f"/causes?{query}")[1])["causes"]}.items():
            self.same(f"{where} with {query}", sorted(key for c in causes for key in [c["key"]] * c["open"]), sorted(right.elements()))
        self.check_command(selection, query)
        if self.can_act:
            query = self.spell(selection)[1]
            self.same(f"the preview of {query}", json.loads(self.preview(query)[1])["refusals"], right.total())

    def check_command(self, selection: Selection, query: str) -> None:
        """The command under a list has options that select the same open refusals."""
        command = json.loads(self.page.get(f"/list?refused&{query}")[1])["dismiss"]
        if command:
            words = shlex.split(command)
            rows = objects(self.ask("refused", "--open", "--json", *words[words.index("--dismiss") + 1:]))
            self.expect(command, [f"{row['id']} {row['refused']}" for row in rows], "refused", {**selection, "open": [""]})

    def check_file(self, selection: Selection) -> None:
        """Both kinds of our tables select their own rows again."""
        path = self.monitor.folder / "chosen.csv"
        tables = {"/list.csv": self.page.get(f"/list.csv?refused&utc_offset=-90&decimal_comma&{self.spell(selection)[1]}")[1],
                  "--sql": self.ask("sql", "SELECT * FROM refusals WHERE is_open AND dead_letter NOTNULL", "--csv")}
        right = {"/list.csv": selection, "--sql": {"refusal": [r.dead_letter for r in self.open_refusals({}) if r.dead_letter]}}
        for where, text in tables.items():
            path.write_text(text, encoding="utf-8")
            if len(text.splitlines()) > 1:
                rows = objects(self.ask("refused", "--json", "--refusals", path.name))
                self.expect(f"--refusals from {where}", [f"{row['id']} {row['refused']}" for row in rows], "refused", right[where])

    def check_what_does_not_apply(self) -> None:
        for subject, other in ("refused", "orders"), ("orders", "refused"):
            for option in set(self.options_of(other)) - set(self.options_of(subject)):
                words, query = self.spell({option: [{"refusal": "a/0 @1", "response": "422"}.get(option, "PROCESS")]})
                self.same(f"{subject} {words}: the exit status", self.monitor.run(f"--{subject}", *words).returncode, 2)
                self.same(f"/list?{subject}&{query}", json.loads(self.page.get(f"/list?{subject}&{query}")[1]),
                          {"count": len(self.rows[subject]), "ignored": self.arguments[option]})
                if self.can_act and subject == "refused":
                    self.same(f"the preview of {query}", self.preview(query)[0], 400)

    def check_repeats(self) -> None:
        """A URL takes several statuses, which the command under its list cannot spell as options."""
        statuses = sorted({r.record.status for r in self.open_refusals({}) if r.record.status})
        answer = json.loads(self.page.get("/list?refused&open&" + urlencode([("status", s) for s in statuses]))[1])
        if statuses:
            words = shlex.split(answer["dismiss"])
            rows = objects(self.ask("refused", "--open", "--json", *words[words.index("--dismiss") + 1:]))
            right = sum(len(self.open_refusals({"status": [status]})) for status in statuses)
            self.same(f"the list of {statuses} and its command", [answer["count"], len(rows)], [right, right])

    def check_all(self, mixtures: int) -> None:
        """Each filter is tried alone, and then with others."""
        for subject, check in ("orders", self.check_orders), ("refused", self.check_refusals):
            options = self.options_of(subject)
            for chosen in [[option] for option in options] + [self.rng.sample(options, self.rng.choice([2, 3])) for _ in range(mixtures)]:
                if selection := self.choose(subject, chosen):
                    check(selection)
        self.check_file(self.choose("refused", ["min-total"]))
        self.check_repeats()
        self.check_what_does_not_apply()
