"""Asks for the messages to a chat, as the bytes that a webhook gets. A question has one of these forms:

    FORMAT               the first message of a monitor that starts with this monitor.notify_format
    FORMAT, then $ ...   the message that follows the first one when this command has changed the files
    test FORMAT          what --test-message prints and sends
    silence              the messages of the first two seconds, for a scene that should cause none
    refused              the first report that says that the chat refuses the messages
"""

import contextlib
import subprocess
import threading
from collections.abc import Iterator, Sequence
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import islice

from ask_monitor import Monitor, NoAnswer
from asking import ask_program, decoded
from stage import PATIENCE_SECONDS, attempts, ending, text_of


class Webhook(HTTPServer):
    def __init__(self, status: int) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.status = status
        self.messages: list[str] = []

    def message(self, number: int, sender: subprocess.Popen) -> str:
        return next(self.messages[number] for _ in attempts("a chat message", sender) if len(self.messages) > number)


class Handler(BaseHTTPRequestHandler):
    server: Webhook

    def do_POST(self) -> None:
        body = decoded(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.messages.append(f"{self.path} {self.headers['Content-Type']}\n{body}\n")
        self.send_response(self.server.status)
        self.end_headers()
        self.wfile.write(self.path.encode())  # Some chats repeat the key in their answer.

    def log_message(self, format: str, *arguments: object) -> None:
        pass


@contextlib.contextmanager
def webhook_of(monitor: Monitor, status: int = 200) -> Iterator[Webhook]:
    with Webhook(status) as webhook:
        monitor.environment |= {"MONITOR_NOTIFY_URL": f"http://127.0.0.1:{webhook.server_port}/hooks/secret-of-the-chat",
                                "MONITOR_NOTIFY_AFTER_SECONDS": "0", "MONITOR_PAGE_URL": "https://orders.example/"}
        threading.Thread(target=webhook.serve_forever, args=(0.02,)).start()
        try:
            yield webhook
        finally:
            webhook.shutdown()


def news(monitor: Monitor, question: str) -> str:
    """Unlike --listen, --watch reads all files before its first message."""
    form, _, change = question.partition(", then ")
    options = ["--json", "--watch", "3600", "-s", f"monitor.notify_format={form}"]
    with webhook_of(monitor) as webhook, ending(monitor.start(*options, output=subprocess.DEVNULL)) as process:
        first = webhook.message(0, process)
        if not change:
            return first
        ask_program(monitor, change)
        return webhook.message(1, process)


def test(monitor: Monitor, form: str) -> str:
    with webhook_of(monitor) as webhook:
        answer = ask_program(monitor, f"--test-message -s monitor.notify_format={form}")
        return text_of(answer) + "".join(webhook.messages)


@contextlib.contextmanager
def reports_of(monitor: Monitor) -> Iterator[Iterator[str]]:
    """Yields the reports of a monitor that prints one each second."""
    with ending(monitor.start("--json", "--watch", "1")) as process:
        assert process.stdout
        yield islice(process.stdout, PATIENCE_SECONDS)


def silence(monitor: Monitor) -> str:
    with webhook_of(monitor) as webhook:
        with reports_of(monitor) as reports:
            count = len(list(islice(reports, 3)))
        return f"{len(webhook.messages)} messages during {count} reports\n" + "".join(webhook.messages)


def refused(monitor: Monitor) -> str:
    with webhook_of(monitor, 500), reports_of(monitor) as reports:
        for report in reports:
            if '"notify_fails"' in report:
                return report
    raise NoAnswer("no report has the note notify_fails")


def by_chat(monitor: Monitor, questions: Sequence[str]) -> Iterator[str]:
    for question in questions:
        if question == "silence":
            yield silence(monitor)
        elif question == "refused":
            yield refused(monitor)
        elif question.startswith("test "):
            yield test(monitor, question.removeprefix("test "))
        else:
            yield news(monitor, question)
