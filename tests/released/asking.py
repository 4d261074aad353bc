"""Asks one question about a copy of a scene's files, and returns the whole answer. For outputs.py and compare/."""

import datetime
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from ask_monitor import WAIT_SECONDS, Monitor, Page, Response, with_key


class Answer(NamedTuple):
    status: int  # the exit status, or that of HTTP
    text: str  # standard output, or the body
    remarks: str  # standard error, or the headers


def last_time(folder: Path) -> float:
    text = "".join(path.read_text() for pattern in ("*.events", "*.log", "*.dismissed") for path in folder.glob(pattern))
    latest = max(re.findall(r'"timestamp":"([^"]*)Z"', text))
    return datetime.datetime.fromisoformat(latest + "+00:00").timestamp()


def copy_files(source: Path, target: Path, changed_at: float) -> None:
    """The monitor looks at the time at which a file was changed, so that time must be the same in each copy."""
    shutil.copytree(source, target, symlinks=True)
    for path in target.rglob("*"):
        os.utime(path, (changed_at, changed_at), follow_symlinks=False)


def decoded(output: bytes) -> str:
    """Keeps each byte visible, also a carriage return and what is not UTF-8."""
    return output.decode(errors="backslashreplace")


def command_of(monitor: Monitor, question: str) -> list[str]:
    """A question has the monitor's arguments, unless it begins with `producer`, `tracker`, or `$` for the shell."""
    first, _, rest = question.partition(" ")
    if first == "$":
        return ["sh", "-c", rest]
    if first in ("producer", "tracker"):
        return [str(Path(monitor.command[0]).with_name(first)), *shlex.split(rest)]
    return [*monitor.command, *shlex.split(question)]


def ask_program(monitor: Monitor, question: str) -> Answer:
    done = subprocess.run(command_of(monitor, question), cwd=monitor.folder, env=monitor.environment,
                          stdin=subprocess.DEVNULL, capture_output=True, timeout=WAIT_SECONDS, check=False)
    return Answer(done.returncode, decoded(done.stdout), decoded(done.stderr))


def answer_of(response: Response) -> Answer:
    """The header Date has the real time, and Content-Length only repeats a difference of the body."""
    headers = [f"{name}: {value}\n" for name, value in response.headers if name not in ("Date", "Content-Length")]
    return Answer(response.status, decoded(response.body), "".join(headers))


def ask_route(page: Page, route: str, accept: str = "application/json") -> Answer:
    """Asks again for as long as the monitor does not listen or is still reading."""
    responses = (page.request(with_key(route), {"Accept": accept}) for _ in page.attempts(route))
    return answer_of(next(response for response in responses if response.status not in (0, 202)))
