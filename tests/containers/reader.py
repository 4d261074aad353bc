"""A reader of the manual, who takes the commands from its pages and types them in a copy of the checkout."""

import itertools
import os
import re
import subprocess
import urllib.request
from pathlib import Path

from cluster import ROOT, wait_for

RUN = Path(os.environ["RUN"])
PATIENCE = 180
BUILD_PATIENCE = 1800
TERMINAL_NUMBERS = itertools.count()


class Section:
    """The text below a heading, up to the next heading. Without a heading, the whole file."""

    def __init__(self, file: str, heading: str = "") -> None:
        self.text = Path(ROOT, file).read_text()
        if heading:
            self.text = re.split(r"\n##+ ", self.text.split(f"# {heading}\n")[1])[0]
        joined = re.sub(r"\\\n *", "", self.text)
        on_lines = re.findall(r"^(?:#   | *)((?:\w+=\S+ )?(?:docker [a-z]|kubectl [a-z]|tracker --).*?)(?: +#.*)?$", joined, re.M)
        self.commands = set(on_lines + re.findall(r"`((?:docker|kubectl) [^`]*)`", joined))
        self.taken: set[str] = set()

    def command(self, pattern: str) -> str:
        found = [command for command in self.commands if re.search(pattern, command)]
        assert len(found) == 1, f"/{pattern}/ must match one command, and matches {found}"
        self.taken.add(found[0])
        return found[0]

    def option(self, beginning: str) -> str:
        return re.search(f"`({re.escape(beginning)}[^`]*)`", self.text)[1]

    def block(self, language: str) -> str:
        return re.search(f"```{language}\n(.*?)```", self.text, re.S)[1]

    def assert_all_taken(self) -> None:
        assert self.commands == self.taken, f"the test must type these commands, too: {self.commands - self.taken}"


class Terminal:
    """Runs a command that draws a screen, or that ends only with Ctrl+C."""

    def __init__(self, command: str, folder: Path) -> None:
        self.tmux = ["tmux", "-f", "/dev/null", "-S", f"/run/terminal-{next(TERMINAL_NUMBERS)}"]
        subprocess.run([*self.tmux, "new-session", "-d", "-x", "160", "-y", "50", "-c", folder,
                        "bash", "-c", f"{command}; echo exit status $?; read"], check=True)

    def text(self) -> str:
        return subprocess.check_output([*self.tmux, "capture-pane", "-p", "-J", "-S", "-"], text=True)

    def await_text(self, pattern: str) -> str:
        try:
            wait_for(PATIENCE, f"/{pattern}/ on the terminal", lambda: re.search(pattern, self.text()), 0.5)
        except TimeoutError as error:
            error.add_note(self.text()[-4000:])
            raise
        return self.text()

    def __enter__(self) -> "Terminal":
        return self

    def __exit__(self, *_: object) -> None:
        subprocess.run([*self.tmux, "send-keys", "C-c", ";", "kill-server"], check=True)


class Checkout:
    """All that is typed in it, and the answers, are kept in $RUN/NAME.log."""

    def __init__(self, name: str) -> None:
        self.folder = RUN / name
        self.log = RUN / f"{name}.log"
        subprocess.run(["bash", "-c", '. "$ROOT/tests/support/checkout.bash" && copy_checkout "$1"', "_", self.folder],
                       env=os.environ | {"ROOT": ROOT}, check=True)

    def attempt(self, command: str, seconds: int = PATIENCE) -> subprocess.CompletedProcess:
        done = subprocess.run(["bash", "-o", "pipefail", "-c", command], cwd=self.folder, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=seconds)
        with self.log.open("a") as log:
            log.write(f"$ {command}\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
        return done

    def type(self, command: str, seconds: int = PATIENCE) -> str:
        done = self.attempt(command, seconds)
        assert done.returncode == 0, f"{command}: exit status {done.returncode}\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
        return done.stdout

    def type_until(self, command: str, pattern: str) -> re.Match:
        return wait_for(PATIENCE, f"{command} prints /{pattern}/", lambda: re.search(pattern, self.attempt(command).stdout), 1)

    def type_without_warning(self, command: str) -> None:
        """For a question to the monitor, whose exit status may also be a verdict."""
        done = self.attempt(command)
        # Under traffic, some events are always on their way. kubectl repeats the exit status.
        warnings = re.sub(r".*(waiting in Kafka|command terminated with exit code).*\n", "", done.stderr)
        assert done.stdout and not warnings, f"{command}: exit status {done.returncode}\n{done.stdout}{done.stderr}"

    def terminal(self, command: str) -> Terminal:
        return Terminal(command, self.folder)

    def write(self, file: str, text: str) -> None:
        """Replaces the file, as most editors do."""
        (self.folder / file).unlink(missing_ok=True)
        (self.folder / file).write_text(text)

    def edit(self, file: str, pattern: str, replacement: str) -> None:
        text, count = re.subn(pattern, replacement, (self.folder / file).read_text())
        assert count > 0, f"{file} has no /{pattern}/"
        self.write(file, text)


def await_page(url: str, text: str) -> None:
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    wait_for(PATIENCE, f"{text} at {url}", lambda: text in browser.open(url, timeout=30).read().decode(), 0.5)
