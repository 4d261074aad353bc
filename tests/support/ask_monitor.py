"""Asks a monitor as a script does: on the command line, and through the routes of its page."""

import contextlib
import json
import socket
import subprocess
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Iterator

KEY = "the-key-of-this-test"
WAIT_SECONDS = 600


class NoAnswer(Exception):
    pass


class Page:
    def __init__(self, process: subprocess.Popen, port: int) -> None:
        self.process = process
        self.port = port
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def ask_once(self, route: str) -> tuple[int, str]:
        """The status is 0 if the monitor does not listen yet."""
        address = f"http://127.0.0.1:{self.port}{route}{'&' if '?' in route else '?'}key={KEY}"
        try:
            answer = self.opener.open(urllib.request.Request(address, headers={"Accept": "application/json"}),
                                      timeout=WAIT_SECONDS)
        except urllib.error.HTTPError as error:
            answer = error
        except urllib.error.URLError:
            return 0, ""
        with answer:
            return answer.status, answer.read().decode("utf-8-sig")

    def post(self, route: str, operator_key: str, body: dict) -> tuple[int, str]:
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}{route}", json.dumps(body).encode(),
                                         {"X-Operator-Key": operator_key})
        try:
            answer = self.opener.open(request, timeout=WAIT_SECONDS)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            return answer.status, answer.read().decode()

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
        return report["refusals"]["is_complete"] and not any(note["note"] == "progress" for note in report["notes"])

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
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        with self.start("--listen", f"127.0.0.1:{port}", output=subprocess.DEVNULL) as process:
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
