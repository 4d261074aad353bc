"""A terminal that knows only how to place the cursor and to set a style, so that its picture is easy to follow.

With --sync, the monitor marks the beginning and the end of each frame. It reads keys and draws in one loop. So a frame that
begins after the last key has left the terminal's queue shows the effect of all keys."""

import contextlib
import fcntl
import itertools
import os
import re
import select
import struct
import subprocess
import termios
from collections.abc import Iterator

from ask_monitor import Monitor
from asking import decoded
from stage import attempts, ending

TERMINFO = r"""plain|a terminal for tests,
    colors#8, pairs#64, clear=\E[2J, cup=\E[%p1%d;%p2%dH, cr=\r,
    sgr0=\E[0m, bold=\E[1m, dim=\E[2m, rev=\E[7m, setaf=\E[3%p1%dm, setab=\E[4%p1%dm, op=\E[39m,
    kcuu1=\E[A, kcud1=\E[B, kpp=\E[5~, knp=\E[6~, khome=\E[1~, kend=\E[4~, kcbt=\E[Z, kbs=\177,
"""
FRAME = re.compile(rb"\033\[\?2026h.*?\033\[\?2026l", re.DOTALL)
TOKEN = re.compile(r"\033\[(?P<arguments>[?\d;]*)(?P<command>[A-Za-z])|\033\]52;c;(?P<copied>[^\a]*)\a|(?P<text>\r|[^\033\r]+)")
ATTRIBUTES = {1: "bold", 2: "dim", 7: "reverse"}
COLORS = {30 + number: name for number, name in enumerate("black red green yellow blue magenta cyan white".split())}


class Picture:
    def __init__(self, width: int, height: int) -> None:
        self.width, self.height = width, height
        self.attributes: set[str] = set()
        self.color = ""
        self.copied = ""  # what the monitor has sent to the clipboard
        self.clear()

    def clear(self) -> None:
        self.cells = [[(" ", "")] * self.width for _ in range(self.height)]
        self.row = self.column = 0

    def set_style(self, code: int) -> None:
        if code == 0:
            self.attributes, self.color = set(), ""
        elif code in ATTRIBUTES:
            self.attributes.add(ATTRIBUTES[code])
        elif code < 40:  # The others are backgrounds, which only badges have.
            self.color = COLORS.get(code, "")

    def put(self, text: str) -> None:
        style = "+".join(sorted(filter(None, {*self.attributes, self.color})))
        self.cells[self.row][self.column:self.column + len(text)] = [(character, style) for character in text]
        self.column += len(text)

    def take(self, output: str) -> None:
        for token in TOKEN.finditer(output):
            if token["text"] == "\r":
                self.column = 0
            elif token["text"]:
                self.put(token["text"])
            elif token["copied"]:
                self.copied = token["copied"]
            elif token["command"] == "H":
                self.row, self.column = map(int, token["arguments"].split(";"))
            elif token["command"] == "J":
                self.clear()
            elif token["command"] == "m":
                self.set_style(int(token["arguments"]))

    def text(self) -> str:
        return "".join("".join(character for character, _ in row).rstrip() + "\n" for row in self.cells)

    def styles(self) -> str:
        """Each row gets a line with its styles from left to right."""
        runs = (itertools.groupby(style or "plain" for character, style in row if character != " ") for row in self.cells)
        return "".join(f"row {number}: {' '.join(style for style, _ in row)}\n" for number, row in enumerate(runs, 1))


def has_input(descriptor: int) -> bool:
    return bool(select.select([descriptor], [], [], 0)[0])


class Terminal:
    """`ours` and `theirs` are the two ends of the pseudo-terminal in which the process runs."""

    def __init__(self, process: subprocess.Popen, ours: int, theirs: int, picture: Picture) -> None:
        self.process, self.ours, self.theirs, self.picture = process, ours, theirs, picture
        self.output = b""  # what is not in the picture yet

    def receive(self) -> None:
        while has_input(self.ours):
            self.output += os.read(self.ours, 65536)

    def await_frame(self) -> None:
        """Brings the picture up to the end of the next frame that has not begun yet."""
        self.receive()
        past = len(self.output)
        for _ in attempts("a frame of the screen", self.process):
            self.receive()
            if frame := FRAME.search(self.output, past):
                self.picture.take(decoded(self.output[:frame.end()]))
                self.output = self.output[frame.end():]
                return

    def press(self, keys: str) -> None:
        os.write(self.ours, keys.encode())
        for _ in attempts("the reading of the keys", self.process):
            if not has_input(self.theirs):
                break
            self.receive()
        self.await_frame()


@contextlib.contextmanager
def terminal_with(monitor: Monitor, options: list[str], width: int, height: int) -> Iterator[Terminal]:
    database = monitor.folder.parent / "terminfo"
    subprocess.run(["tic", "-o", database, "-"], input=TERMINFO.encode(), check=True)
    ours, theirs = os.openpty()
    try:
        fcntl.ioctl(ours, termios.TIOCSWINSZ, struct.pack("HHHH", height, width, 0, 0))
        environment = monitor.environment | {"TERM": "plain", "TERMINFO": str(database)}
        with ending(subprocess.Popen([*monitor.command, "--sync", *options], cwd=monitor.folder, env=environment,
                                     stdin=theirs, stdout=theirs, stderr=theirs)) as process:
            yield Terminal(process, ours, theirs, Picture(width, height))
    finally:
        os.close(ours)
        os.close(theirs)
