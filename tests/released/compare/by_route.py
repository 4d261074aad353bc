"""Asks the routes of `monitor --listen`. A question has one of these forms:

    /ROUTE               a GET that accepts JSON
    /ROUTE as TYPE       a GET that accepts this type
    /ROUTE without key   a GET without the access key
    /ROUTE until TEXT    a GET that is repeated until its answer has the text
    POST /ROUTE BODY     a POST of an operator, in which $TOKEN stands for the token of the latest preview
"""

import contextlib
import json
import re
from collections.abc import Iterator, Sequence

from ask_monitor import Monitor, Page
from asking import Answer, answer_of, ask_route
from stage import attempts, ending, text_of

OPERATOR_KEY = "the-key-of-the-operators"
TOKEN = re.compile(r'(?<="token":")[^"]+')


def has_read_everything(page: Page) -> bool:
    report = json.loads(ask_route(page, "/json").text)
    is_behind = report["reader"]["events_bytes_behind"] or report["reader"]["log_bytes_behind"]
    return report["coverage"]["level"] != "reading" and report["totals_complete"] and not is_behind


@contextlib.contextmanager
def serving(monitor: Monitor) -> Iterator[Page]:
    with monitor.page() as page, ending(page.process):
        for _ in attempts("/json with the whole history", page.process):
            if has_read_everything(page):
                break
        yield page


def ask(page: Page, question: str) -> Answer:
    if question.startswith("POST "):
        _, route, body = question.split(" ", 2)
        return answer_of(page.request(route, {"X-Operator-Key": OPERATOR_KEY}, body.encode()))
    if question.endswith(" without key"):
        return answer_of(page.request(question.split()[0], {}))
    if " until " in question:
        route, wanted = question.split(" until ")
        answers = (ask_route(page, route) for _ in attempts(wanted, page.process))
        return next(answer for answer in answers if wanted in answer.text)
    return ask_route(page, *question.split(" as "))


def by_route(monitor: Monitor, questions: Sequence[str]) -> Iterator[str]:
    token = "none"
    if any(question.startswith("POST ") for question in questions):
        monitor.environment["MONITOR_OPERATOR_KEY"] = OPERATOR_KEY
    with serving(monitor) as page:
        for question in questions:
            answer = ask(page, question.replace("$TOKEN", token))
            if found := TOKEN.search(answer.text):
                token = found[0]
            yield text_of(answer)
