"""Asks the live screen. A question has one of these forms:

    start WxH OPTIONS   starts the monitor in a terminal of this size; the first question has this form
    KEYS                presses these keys, of which those in KEY_NAMES stand in angle brackets
    KEYS until TEXT     also waits until the screen shows the text

The answer is the screen's text, followed by its styles."""

import contextlib
import re
import shlex
from collections.abc import Iterator, Sequence

from ask_monitor import Monitor
from asking import ask_program
from masks import masked
from stage import attempts
from terminal import Terminal, terminal_with

KEY_NAMES = {"Enter": "\r", "Esc": "\033", "Tab": "\t", "BackTab": "\033[Z", "Space": " ", "Backspace": "\177",
             "Up": "\033[A", "Down": "\033[B", "PageUp": "\033[5~", "PageDown": "\033[6~", "Home": "\033[1~", "End": "\033[4~",
             "Ctrl+L": "\f", "Ctrl+U": "\025", "Paste": "\033[200~", "EndPaste": "\033[201~"}
STILL_READING = re.compile(r"reading (the )?history(,| \d)", re.IGNORECASE)
VERDICTS = ["OK", "WARN", "CRIT", "UNKNOWN"]  # by the exit status of --check
BADGE = re.compile(rf"\[. ({'|'.join(VERDICTS)})\]")
STARTS = 5


def await_history(terminal: Terminal) -> None:
    """The first frames may come before the files are read, so this waits until a frame changes nothing."""
    for _ in attempts("a screen with the whole history", terminal.process):
        before = masked(terminal.picture.text())
        terminal.await_frame()
        if masked(terminal.picture.text()) == before and not STILL_READING.search(before):
            return


def has_outdated_badge(monitor: Monitor, terminal: Terminal) -> bool:
    badge = BADGE.search(terminal.picture.text())
    return badge is not None and VERDICTS.index(badge[1]) != ask_program(monitor, "--check").status


def start(stack: contextlib.ExitStack, monitor: Monitor, question: str) -> Terminal:
    """The badge in the header follows a new verdict after three seconds, which never pass with MONITOR_NOW. On a busy
    machine, the first frame may have a verdict about only a part of the history. The monitor is then started again."""
    _, size, *options = shlex.split(question)
    width, height = map(int, size.split("x"))
    for _ in range(STARTS):
        stack.close()
        terminal = stack.enter_context(terminal_with(monitor, options, width, height))
        await_history(terminal)
        if not has_outdated_badge(monitor, terminal):
            break
    return terminal


def press(terminal: Terminal, question: str) -> None:
    keys, _, wanted = question.partition(" until ")
    terminal.press(re.sub(r"<([\w+]+)>", lambda name: KEY_NAMES[name[1]], keys))
    for _ in attempts(f"'{wanted}' on the screen", terminal.process):
        if wanted in terminal.picture.text():
            return
        terminal.await_frame()


def by_keys(monitor: Monitor, questions: Sequence[str]) -> Iterator[str]:
    with contextlib.ExitStack() as stack:
        for question in questions:
            if question.startswith("start "):
                terminal = start(stack, monitor, question)
            else:
                press(terminal, question)
            picture = terminal.picture
            yield f"{picture.text()}--\n{picture.styles()}clipboard: {picture.copied}\n"
            picture.copied = ""
