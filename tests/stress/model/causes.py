"""Checks that each command, link and button of a cause selects the refusals of that cause, and no others."""

import json
import re
import shlex
from collections import defaultdict
from typing import Callable, NamedTuple
from urllib.parse import urlencode

from ask_monitor import Monitor, Page
from filters import OPERATOR_KEY
from history import History
from oracle import Oracle, Refusal
from views import Comparison, name_of, objects

SIMILAR_MIN = 5
GIVEN_UP = "given up by hand: "
MASKED = GIVEN_UP + "# is down"
NO_ZONE = "no zone for '#'"
ANSWERED = "answered #"
RESPONSES = ["answered 422", "answered 500", "answered 503"]


class Text(NamedTuple):
    error: str
    cause: str
    summary: str | None = None
    summary_key: str | None = None
    response: str | None = None


# Each has a text that a filter could take for the key of another one.
TEXTS = [*[Text(GIVEN_UP + "Pay24 is down", MASKED, MASKED, MASKED)] * 4,
         *[Text(GIVEN_UP + "Sunpay is down", GIVEN_UP + "Sunpay is down", MASKED, MASKED)] * 2,
         Text(GIVEN_UP + "Sunpay is down", GIVEN_UP + "Sunpay is down"),
         Text("invalid", "invalid", "address2: is required", "address2: is required"),
         Text("address2: is required", "#: is required"),
         Text("no product 7", "no product #"),
         Text("no product 8", "no product #"),
         *(Text(f"no zone for '{city}'", f"no zone for '{city}'") for city in ("Bonn", "Cork", "Gent", "Graz", "Lyon", "Pisa")),
         Text("no zone for 'Bonn'", "no zone for 'Bonn'", "no zone", "no zone"),
         Text("invalid", "invalid", NO_ZONE, NO_ZONE),
         *(Text(response, ANSWERED, response=response) for response in RESPONSES),
         *(Text(f"{response}: no product {number}", ANSWERED + ": no product #", response=response)
           for response, number in zip(RESPONSES[:2] * 2, (7, 7, 8, 8))),
         *(Text(GIVEN_UP + response, GIVEN_UP + ANSWERED, GIVEN_UP + response, GIVEN_UP + ANSWERED, response) for response in RESPONSES[1:]),
         Text("answered 500: the bank answered 422", "answered #: the bank answered #", response=RESPONSES[1]),
         Text("answered 422: the bank answered 500", "answered #: the bank answered #", response=RESPONSES[0]),
         *(Text(f"{response}: no stock", ANSWERED + ": no stock", "no stock", "no stock", response) for response in RESPONSES),
         Text("invalid", "invalid", "no zone for 'Cork'", "no zone for 'Cork'")]

# The filters of a list, each with the texts that it selects.
LISTS: dict[tuple[str, ...], Callable[[Text], bool]] = {
    (): lambda text: True,
    ("--summary", "no product #"): lambda text: text.cause == "no product #",
    ("--exact-cause", MASKED): lambda text: text.cause == MASKED,
    ("--like", MASKED): lambda text: text.summary == MASKED,
    ("--like", NO_ZONE): lambda text: (text.summary or text.error).startswith("no zone for"),
    ("--response", "422"): lambda text: text.response == RESPONSES[0],
    ("--cause", "answered"): lambda text: "answered" in text.error,
    ("--cause", "product 7"): lambda text: "product 7" in text.error,
}

Groups = dict[tuple[str | None, ...], list[Refusal]]  # by service, key and response


def add_similar_errors(history: History) -> None:
    for line in (line for lines in history.lines.values() for line in lines):
        failure = line.get("copy", line)
        if "error" in failure:
            text = history.rng.choice(TEXTS)
            failure["error"] = text.error
            line |= {"error_summary": text.summary} if text.summary else {}


def text_of(refusal: Refusal) -> Text:
    return next(text for text in TEXTS if (text.error, text.summary) == (refusal.error, refusal.summary))


def entry_of(refusal: Refusal, refusals: list[Refusal]) -> tuple[str | None, ...]:
    text = text_of(refusal)
    key = text.summary_key or text.cause
    similar = {r.error for r in refusals if r.service == refusal.service and not r.summary and r.error.startswith("no zone for")}
    return refusal.service, NO_ZONE if key.startswith("no zone for") and len(similar) >= SIMILAR_MIN else key, text.response


def by_entry(refusals: list[Refusal]) -> Groups:
    groups = defaultdict(list)
    for refusal in (refusal for refusal in refusals if refusal.is_open):
        groups[entry_of(refusal, refusals)].append(refusal)
    return groups


def names(refusals: list[Refusal]) -> list[str]:
    return sorted(map(name_of, refusals))


class Causes(Comparison):
    def __init__(self, monitor: Monitor, oracle: Oracle, page: Page) -> None:
        super().__init__(monitor)
        self.refusals, self.page = oracle.refusals, page
        self.can_act = json.loads(page.get("/acting")[1])["is_on"]
        self.answers: dict[str, list[str]] = {}

    def selected_by(self, command: str) -> list[str]:
        """Lists and actions have the same filters."""
        options = re.split(r" --dismiss| --redrive(?: -s dlq.topic=\S+)?| --with-earlier", command)[1]
        if options not in self.answers:
            rows = objects(self.ask("refused", "--open", "--json", *shlex.split(options)))
            self.answers[options] = sorted(f"{row['id']} {row['refused']}" for row in rows)
        return self.answers[options]

    def listed_by(self, query: str) -> list[str]:
        return sorted(f"{row['id']} {row['since']}" for row in self.list_rows(self.page, f"/list?{query}"))

    def check_commands(self, offer: dict, right: list[Refusal]) -> None:
        for command in filter(None, [offer["dismiss"], offer["redrive"]]):
            self.same(command, self.selected_by(command), names(right))

    def check_json(self, where: str, causes: list[dict], right: Groups) -> None:
        counts = (((c["service"], c["key"], c["response"]), c["open"]) for c in causes)
        self.same_rows(where, counts, {key: len(own) for key, own in right.items()})
        for cause in causes:
            self.check_commands(cause, right[cause["service"], cause["key"], cause["response"]])

    def check_text(self, options: tuple[str, ...], right: Groups) -> None:
        text = self.ask("refused", "--by-cause", *options)
        sendable = [own for own in right.values() if any(refusal.dead_letter for refusal in own)]
        for label, groups in ("dismiss", list(right.values())), ("send again", sendable):
            commands = re.findall(f"^    {label}  +(.*)", text, re.MULTILINE)
            self.same(f"the number of commands to {label} with {options}", len(commands), len(groups))
            for command in commands:
                self.same(f"whether {command} selects one entry", self.selected_by(command) in map(names, groups), True)

    def check_links(self) -> None:
        right = by_entry(self.refusals)
        for cause in json.loads(self.page.get("/causes")[1])["causes"]:
            own = right[cause["service"], cause["key"], cause["response"]]
            response = {"response": cause["response"]} if cause["response"] else {}
            query = urlencode({cause["filter"]: cause["key"], "service": cause["service"] or ""} | response)
            self.same(f"the link {query}", [cause["open"], self.listed_by(f"refused&open&{query}")], [len(own), names(own)])
            self.check_commands(json.loads(self.page.get(f"/list?refused&open&{query}")[1]), own)
            if self.can_act:
                preview = self.page.post(f"/acting/preview?{query}", OPERATOR_KEY, {"action": "dismiss", "refusals": "all"})[1]
                self.same(f"the button of {query}", json.loads(preview)["refusals"], len(own))

    def check_incidents(self) -> None:
        for incident in (row for row in objects(self.ask("incidents", "--json")) if row["kind"] == "refusals"):
            entry = incident["service"], incident["cause"], incident["response"]
            own = names([r for r in self.refusals if entry_of(r, self.refusals) == entry])
            self.same(f"the other causes in {incident['list']}", [name for name in self.listed_by(incident["list"]) if name not in own], [])

    def check_all(self) -> None:
        for options, selects in LISTS.items():
            listed = [refusal for refusal in self.refusals if selects(text_of(refusal))]
            self.check_json(f"--by-cause {options}", objects(self.ask("refused", "--by-cause", "--json", *options)), by_entry(listed))
            self.check_text(options, by_entry(listed))
        self.check_json("/refused?by=cause", objects(self.page.get("/refused?by=cause")[1]), by_entry(self.refusals))
        self.check_incidents()
        self.check_links()
