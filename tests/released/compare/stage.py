"""Scenes and visits, and the stage on which a version answers: a copy of the files, with the clock stopped."""

import contextlib
import fcntl
import json
import os
import shutil
import struct
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import zip_longest
from pathlib import Path
from unittest import mock

from ask_monitor import Monitor, NoAnswer
from asking import Answer, ask_program, copy_files
from history import NOW_MS
from masks import masked
from transcript import NO_ANSWER, NOT_ASKED

ROOT = Path(__file__).resolve().parents[3]
WORK = ROOT / "build" / "compare"
PROGRAMS = ("monitor", "producer", "tracker")
NOW = NOW_MS // 1000
PATIENCE_SECONDS = 60

# A way gets the monitor and the questions, and yields one answer for each question.
Way = Callable[[Monitor, Sequence[str]], Iterator[str]]


@dataclass
class Visit:
    name: str
    way: Way
    questions: Sequence[str]


@dataclass
class Scene:
    name: str
    write: Callable[[], object]  # writes the files into the current folder
    visits: list[Visit]
    options: Sequence[str] = ()
    variables: dict[str, str] = field(default_factory=dict)
    now: int = NOW
    file_age: int = 0  # the seconds since the files were changed
    running: Sequence[str] = ()  # the journals whose tracker holds its lock
    killed: Sequence[str] = ()  # the journals whose tracker has ended without a word


def write_files(scene: Scene) -> None:
    """The generators write into the current folder, and end their shops at the present time."""
    folder = WORK / "scenes" / scene.name
    if folder.exists():
        return
    unfinished = WORK / "run" / "writing"
    unfinished.mkdir(parents=True)
    with contextlib.chdir(unfinished), mock.patch("time.time", return_value=scene.now):
        scene.write()
    folder.parent.mkdir(exist_ok=True)
    unfinished.rename(folder)


def install(programs: Path) -> None:
    (WORK / "bin").mkdir(exist_ok=True)
    for name in PROGRAMS:
        (WORK / "bin" / name).unlink(missing_ok=True)
        shutil.copy(programs / name, WORK / "bin")


@contextlib.contextmanager
def locked(journal: Path) -> Iterator[None]:
    """Holds the lock of a running tracker."""
    with open(journal, "r+b") as file:
        fcntl.fcntl(file, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, os.SEEK_SET, 0, 0, 0))
        yield


def mark_as_killed(journal: Path) -> None:
    """A killed tracker leaves a state file that names this very journal and this boot of the machine."""
    file = journal.stat()
    boot = Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
    state = {"version": 1, "cluster_id": "", "group": "accounting", "boot_id": boot, "device": str(file.st_dev),
             "inode": str(file.st_ino), "length": 0, "tail_hash": "0", "saved_ms": NOW_MS, "clean": False, "partitions": []}
    Path(f"{journal}.state").write_text(json.dumps(state) + "\n", encoding="ascii")


@contextlib.contextmanager
def staged(scene: Scene, folder: Path) -> Iterator[Monitor]:
    """The store is built first, because some questions give it only two seconds and then answer without it."""
    files = folder / "files"
    copy_files(WORK / "scenes" / scene.name, files, scene.now - scene.file_age)
    monitor = Monitor(WORK / "bin" / "monitor", files, list(scene.options), folder / "store", scene.now * 1000)
    monitor.environment |= {"LANG": "C.UTF-8", "SUDO_USER": "anna", **scene.variables}
    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, folder)
        for journal in scene.running:
            stack.enter_context(locked(files / journal))
        for journal in scene.killed:
            mark_as_killed(files / journal)
        ask_program(monitor, "--index")
        yield monitor


def pay_visit(scene: Scene, visit: Visit) -> list[tuple[str, str]]:
    """Returns each question with its answer. The visit ends when a program fails to answer."""
    answers = []
    try:
        with staged(scene, WORK / "run" / scene.name / visit.name) as monitor:
            for answer in visit.way(monitor, visit.questions):
                answers.append(masked(answer))
    except (NoAnswer, OSError, LookupError, ValueError, subprocess.SubprocessError) as error:
        del answers[len(visit.questions) - 1:]  # A failure after the last answer must show, too.
        answers.append(f"{NO_ANSWER}{error!r}\n")
    return list(zip_longest(visit.questions, answers, fillvalue=NOT_ASKED))


def attempts(what: str, process: subprocess.Popen) -> Iterator[None]:
    """Yields until the caller has what it waits for from the process."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < deadline:
        yield
        if process.poll() is not None:
            raise NoAnswer(f"waited for {what}, but the program has ended with status {process.returncode}")
        time.sleep(0.005)
    raise NoAnswer(f"waited in vain for {what}")


@contextlib.contextmanager
def ending(process: subprocess.Popen) -> Iterator[subprocess.Popen]:
    """Stops the program in order, so that a build with --coverage writes its counts."""
    with process:
        try:
            yield process
        finally:
            process.terminate()
            try:
                process.wait(PATIENCE_SECONDS)
            finally:
                process.kill()


def text_of(answer: Answer) -> str:
    return f"status {answer.status}\n{answer.remarks}--\n{answer.text}"
