"""Compares each view of the monitor with the oracle. So the views also agree with each other."""

import csv
import json
from collections import Counter
from typing import Iterable

from ask_monitor import Monitor, Page
from history import place
from oracle import Oracle, Order, Refusal

ROWS_ON_A_PAGE = 50


def objects(text: str) -> list[dict]:
    return [json.loads(line) for line in text.splitlines()]


def place_in(item: dict | None) -> str | None:
    return item and place(item["topic"], item["partition"], item["offset"])


def totals(orders: Iterable[Order]) -> dict[str, float]:
    """All totals are quarters, so their sums are exact."""
    sums = Counter()
    for order in (order for order in orders if order.total):
        sums[order.currency] += order.total
    return dict(sums)


def facts_of(order: Order) -> dict:
    return {name: getattr(order, name) for name in ("status", "since", "customer", "total", "currency")
            if name != "since" or order.since}


def name_of(refusal: Refusal) -> str:
    return f"{refusal.record.id} {refusal.refused}"


class Comparison:
    """`faults` has a line for each disagreement."""

    may_have_hole = False  # a line between two files may have been dropped

    def __init__(self, monitor: Monitor) -> None:
        self.monitor = monitor
        self.faults = []

    def same(self, where: str, got: object, right: object) -> None:
        """Of an object, only the members count that the oracle knows. A set has the answers that are right."""
        if isinstance(right, dict) and isinstance(got, dict):
            for name in right:
                self.same(f"{where}: {name}", got.get(name, "(absent)"), right[name])
        elif got not in right if isinstance(right, set) else got != right:
            self.faults.append(f"{where} is {got!r}, and should be {right!r}")

    def same_rows(self, where: str, got: Iterable[tuple], right: dict) -> None:
        got = list(got)
        for key, count in Counter(key for key, _ in got).items():
            self.same(f"{where}: the number of rows for {key}", count, int(key in right))
        self.same(where, dict(got), right)

    def ask(self, *options: str) -> str:
        done = self.monitor.run(*options)
        has_hole = self.may_have_hole and "are missing; restore their file" in done.stderr
        status = 1 if has_hole and options[0] == "--sql" else 0
        self.same(f"{' '.join(options)}: the exit status ({done.stderr.strip()})", done.returncode, status)
        return done.stdout

    def view(self, name: str) -> list[dict]:
        return objects(self.ask("--sql", f"SELECT * FROM {name}", "--json"))

    def list_rows(self, page: Page, route: str) -> list[dict]:
        rows = []
        while True:
            answer = json.loads(page.get(f"{route}&page={len(rows) // ROWS_ON_A_PAGE + 1}")[1])
            rows += answer["rows"]
            if len(rows) >= answer["count"] or len(answer["rows"]) < ROWS_ON_A_PAGE:
                self.same(f"{route}: count", answer["count"], len(rows))
                return rows

    def check_agreement(self, page: Page) -> None:
        """Needs no oracle: the stories and the reports must fit the rows of the views."""
        orders, refusals, services = (self.view(name) for name in ("orders", "refusals", "services"))
        orders = [{**row, "status": row["status"] or "no status yet"} for row in orders]
        is_open = [row for row in refusals if row["is_open"]]
        summary = json.loads(self.ask("--orders", "--json"))
        self.same("--orders", summary, {"open": sum(row["is_open"] for row in orders)})
        self.same_rows("--orders", ((row["status"], row["orders"]) for row in summary["statuses"] if row["orders"]),
                       Counter(row["status"] for row in orders))
        self.same("--refused", Counter((row["id"], row["service"], row["state"]) for row in objects(self.ask("--refused", "--json"))),
                  Counter((row["order_id"], row["service"], row["state"]) for row in refusals))
        for row in services:
            self.same(f"the service {row['name']}: refused", row["refused"], sum(r["service"] == row["name"] for r in is_open))
        uses = Counter(row["id"] for row in orders)
        for row in orders:
            if uses[row["id"]] > 1:  # two shops have this id, and the route answers for only one of them
                continue
            where = f"/order?id={row['id']}"
            self.same(f"{where}: is_refused", row["is_refused"], any(r["order_id"] == row["id"] for r in is_open))
            story = {name: None if value == "" else value for name, value in json.loads(page.get(where)[1]).items()}
            self.same(where, story, {
                "refused": row["is_refused"], **{name: row[name] for name in ("status", "since", "customer", "total", "currency")}})


class Views(Comparison):
    def __init__(self, monitor: Monitor, oracle: Oracle) -> None:
        super().__init__(monitor)
        self.oracle = oracle
        self.open = [refusal for refusal in oracle.refusals if refusal.is_open]
        self.statuses = sorted({order.status for order in oracle.orders.values()})

    def in_status(self, status: str) -> dict[str, Order]:
        return {id: order for id, order in self.oracle.orders.items() if order.status == status}

    # ---- answers that the command line and the page have in common

    def summary(self, where: str, got: dict) -> None:
        orders = self.oracle.orders.values()
        open_orders = sum(order.is_open for order in orders)
        self.same(where, got, {"orders": len(orders), "open": open_orders, "done": sum(order.ending == "done" for order in orders)})
        right = {}
        for status in self.statuses:
            own = self.in_status(status).values()
            right[status] = {"orders": len(own), "value": totals(own)}
            if all(order.since for order in own):
                right[status]["oldest_since"] = min(order.since for order in own)
        self.same_rows(where, ((row["status"], row) for row in got["statuses"] if row["orders"]), right)

    def refusals(self, where: str, text: str) -> None:
        rows = objects(text)
        self.same_rows(where, ((f"{row['id']} {row['refused']}", {
            **row, "dead_letter": place_in(row["dead_letter"]), "dismissed": bool(row["dismissed"])}) for row in rows), {
            name_of(r): {"open": r.is_open, "state": r.states, "service": r.service, "error": r.error, "cause": r.cause,
                         "status": r.record.status or "", "dead_letter": r.dead_letter,
                         "dismissed": {state == "dismissed" for state in r.states}} for r in self.oracle.refusals})
        times = [row["refused"] for row in rows]
        self.same(f"{where}: whether the latest comes first", times == sorted(times, reverse=True), True)

    def causes(self, where: str, text: str) -> None:
        got = Counter()
        for row in objects(text):  # there is a row for each "one of billing, tracking"
            got[row["service"], row["key"]] += row["open"]
        self.same_rows(where, got.items(), Counter((refusal.service, refusal.cause) for refusal in self.open))

    def services(self, where: str, got: dict) -> None:
        self.same_rows(where, ((row["name"], row) for row in got["services"]), self.oracle.services())
        refused = [r for r in self.open if r.record.is_traced]
        self.same(where, got, {"refused": len(refused), "refused_by_unknown": sum(not r.service for r in refused)})

    def report(self, where: str, got: dict) -> None:
        self.summary(f"{where} orders", got["orders"])
        self.same(where, got["refusals"], {"open": len(self.open), "is_complete": True})
        if self.oracle.groups:
            self.services(f"{where} trace", got["trace"])

    def metrics(self, where: str, text: str) -> None:
        samples = (line.removeprefix("order_tracker_").rsplit(" ", 1) for line in text.splitlines() if line[0] != "#")
        right = {"open_refusals": len(self.open)}
        for status, count in Counter(order.status for order in self.oracle.orders.values() if order.is_open).items():
            right[f'open_orders{{status="{status}"}}'] = count
        for name, service in self.oracle.services().items():
            right[f'service_waiting_orders{{service="{name}"}}'] = service["waiting_orders"]
            for state in "waiting", "retrying", "refused", "missed":
                right[f'service_{state}_records{{service="{name}"}}'] = service[state]
        got = {name: float(value) for name, value in samples}
        self.same(where, {name: got.get(name, 0) for name in right}, right)

    # ---- the command line

    def check_reports(self) -> None:
        self.summary("--orders", json.loads(self.ask("--orders", "--json")))
        self.refusals("--refused", self.ask("--refused", "--json"))
        self.causes("--by-cause", self.ask("--refused", "--by-cause", "--json"))
        self.report("--json", json.loads(self.ask("--json")))
        self.metrics("--metrics", self.ask("--metrics"))
        if self.oracle.groups:
            self.services("--services", json.loads(self.ask("--services", "--json")))

    def check_orders(self, ids: list[str]) -> None:
        for id in ids:
            lines = [line for line in objects(self.ask("--order", id, "--json")) if line["event_type"] != "trace.copy"]
            places = {place(line["kafka_topic"], line["kafka_partition"], line["kafka_offset"]) for line in lines}
            self.same(f"--order {id}", sorted(places), sorted(record.place for record in self.oracle.orders[id].records))

    def check_lists(self) -> None:
        for status in self.statuses:
            rows = objects(self.ask("--orders", "--status", status, "--json"))
            self.same_rows(f"--status {status}", ((row["id"], row) for row in rows),
                           {id: facts_of(order) for id, order in self.in_status(status).items()})

    def check_sql(self) -> None:
        oracle = self.oracle
        self.same_rows("the view orders", ((row["id"], row) for row in self.view("orders")),
                       {id: {**facts_of(order), "is_open": order.is_open, "ending": order.ending, "is_refused": order.is_refused}
                        for id, order in oracle.orders.items()})
        self.same_rows("the view events", ((place_in(row), row) for row in self.view("events") if row["order_id"]),
                       {r.place: {"order_id": r.id, "part": r.part, "status": r.status, "outcome": r.outcome}
                        for r in oracle.records if r.id})
        self.same_rows("the view refusals", ((f"{row['order_id']} {row['refused']}", row) for row in self.view("refusals")),
                       {name_of(r): {"part": r.record.part, "service": r.service, "state": r.states, "is_open": r.is_open,
                                     "cause": r.cause, "error": r.error, "dead_letter": r.dead_letter,
                                     **({"is_outdated": r.is_outdated} if r.is_open else {})} for r in oracle.refusals})
        self.same_rows("the view services", ((row["name"], row) for row in self.view("services")),
                       {name: {column: service[column] for column in service if column != "topics"}
                        for name, service in oracle.services().items()})

    # ---- the page

    def story(self, page: Page, id: str) -> None:
        where, order = f"/order?id={id}", self.oracle.orders[id]
        got = json.loads(page.get(where)[1])
        self.same(where, got, {**facts_of(order), "is_final": not order.is_open, "refused": order.is_refused})
        events = {place_in(event): {"status": event["status"], **{s["name"]: s["state"] for s in event.get("services", [])}}
                  for event in got.get("events", [])}
        closed = {r.record.first for r in order.refusals if not r.is_open}
        self.same_rows(where, events.items(), {record.place: {"status": record.status, **{
            name: state for name, state in record.states.items() if state not in ("refused", "unknown") or record.first not in closed}}
            for record in order.records})
        if order.records[0].is_traced:
            self.same(f"{where}: whether a refusal holds it up", got.get("holdup") == "refused", order.is_refused)

    def check_page(self, page: Page, ids: list[str]) -> None:
        orders = self.oracle.orders
        self.report("/json", json.loads(page.get("/json")[1]))
        self.metrics("/metrics", page.get("/metrics")[1])
        self.refusals("/refused", page.get("/refused")[1])
        self.causes("/refused?by=cause", page.get("/refused?by=cause")[1])
        self.same_rows("/list", ((row["id"], row) for row in self.list_rows(page, "/list?sort=id")),
                       {id: {**facts_of(order), "is_open": order.is_open} for id, order in orders.items()})
        self.same_rows("/list.csv", ((row["Order"], row["Status"]) for row in csv.DictReader(page.get("/list.csv")[1].splitlines())),
                       {id: order.status for id, order in orders.items()})
        self.same_rows("/list?refused", ((f"{row['id']} {row['since']}", row["refusal"]) for row in self.list_rows(page, "/list?refused")),
                       {name_of(r): {"service": r.service, "state": r.states}
                        for r in self.oracle.refusals})
        selections = {"/list?open": lambda order: order.is_open, "/list?status=shipped": lambda order: order.status == "shipped",
                      "/list?customer=C-1": lambda order: order.customer == "C-1"}
        if self.oracle.groups:
            self.services("/services", json.loads(page.get("/services")[1]))
            selections["/list?waits_for=mail"] = lambda order: any(r.states.get("mail") == "waiting" for r in order.records)
        for route, selects in selections.items():
            self.same_rows(route, ((row["id"], True) for row in self.list_rows(page, route)),
                           {id: True for id, order in orders.items() if selects(order)})
        for id in ids:
            self.story(page, id)
