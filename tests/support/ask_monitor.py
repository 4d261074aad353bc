"""Asks a monitor as a script does: on the command line, and through the routes of its page."""

import contextlib
import json
import socket
import subprocess
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Iterator, NamedTuple

KEY = "the-key-of-this-test"
WAIT_SECONDS = 600


class NoAnswer(Exception):
    pass


class Response(NamedTuple):
    status: int  # 0 if the monitor does not listen yet
    headers: list[tuple[str, str]]
    body: bytes


@contextlib.contextmanager
def reserved_port() -> Iterator[int]:
    """A server that sets SO_REUSEADDR can listen on the port, and nobody else gets it as a free one."""
    with socket.socket() as holder:
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        yield holder.getsockname()[1]


def with_key(route: str) -> str:
    return f"{route}{'&' if '?' in route else '?'}key={KEY}"


class Page:
    def __init__(self, process: subprocess.Popen, port: int) -> None:
        self.process = process
        self.port = port
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def request(self, route: str, headers: dict[str, str], body: bytes | None = None) -> Response:
        """A request with a body is a POST."""
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}{route}", body, headers)
        try:
            answer = self.opener.open(request, timeout=WAIT_SECONDS)
        except urllib.error.HTTPError as error:
            answer = error
        except urllib.error.URLError:
            return Response(0, [], b"")
        with answer:
            return Response(answer.status, answer.headers.items(), answer.read())

    def ask_once(self, route: str) -> tuple[int, str]:
        """The status is 0 if the monitor does not listen yet."""
        response = self.request(with_key(route), {"Accept": "application/json"})
        return response.status, response.body.decode("utf-8-sig")

    def post(self, route: str, operator_key: str, body: dict) -> tuple[int, str]:
        response = self.request(route, {"X-Operator-Key": operator_key}, json.dumps(body).encode())
        return response.status, response.body.decode()

    def attempts(self, what: str) -> Iterator[None]:
        deadline = time.monotonic() + WAIT_SECONDS
        while self.process.poll() is None and time.monotonic() < deadline:
            yield
            time.sleep(0.02)
        raise NoAnswer(f"the page gave no answer to {what}; its exit status is {self.process.poll()}")

    def get(self, route: str) -> tuple[int, str]:
        for _ in self.attempts(route):
            status, text = self.ask_once(route)
            if status not in (0, 202):
                return status, text

    def has_history(self) -> bool:
        status, text = self.ask_once("/json")
        if status != 200:
            return False
        report = json.loads(text)
        notes = {note["note"] for note in report["notes"]}
        has_hole = "unread_file" in notes  # such a history never becomes complete
        return (report["refusals"]["is_complete"] or has_hole) and "progress" not in notes

    def wait_for_history(self) -> None:
        for _ in self.attempts("/json with the whole history"):
            if self.has_history():
                return


class Monitor:
    """A monitor's program, its folder and options, the folder of its store, and the time at which its clock stands."""

    def __init__(self, program: Path, folder: Path, options: list[str], store: Path | str, now_ms: int) -> None:
        self.command = [str(program), *options]
        self.folder = folder
        self.store = store
        self.environment = {"PATH": "/usr/bin:/bin", "TZ": "UTC", "MONITOR_INDEX_FOLDER": str(store),
                            "MONITOR_NOW": str(now_ms), "MONITOR_PAGE_KEY": KEY}

    def start(self, *options: str, prefix: tuple[str, ...] = (), output: int = subprocess.PIPE) -> subprocess.Popen:
        return subprocess.Popen([*prefix, *self.command, *options], cwd=self.folder, env=self.environment, text=True,
                                stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def run(self, *options: str, prefix: tuple[str, ...] = ()) -> subprocess.CompletedProcess:
        return finish(self.start(*options, prefix=prefix))

    @contextlib.contextmanager
    def page(self) -> Iterator[Page]:
        with reserved_port() as port, self.start("--listen", f"127.0.0.1:{port}", output=subprocess.DEVNULL) as process:
            try:
                yield Page(process, port)
            finally:
                process.kill()


def finish(process: subprocess.Popen) -> subprocess.CompletedProcess:
    with process:
        try:
            out, errors = process.communicate(timeout=WAIT_SECONDS)
        finally:
            process.kill()
    return subprocess.CompletedProcess(process.args, process.returncode, out, errors)
