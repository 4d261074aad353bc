#!/usr/bin/env python3
"""Checks that a rotation changes no alarm: neither in a monitor that runs meanwhile, nor in one that starts afterwards.

    rotations.py [--seeds N] [--first-seed N] [SCENE]...

The scenes are the troubles of one tracker that `make compare` uses. The journal and the log are written in three parts,
and rotated at random moments between them. At the end and right after each rotation, both monitors must have the alarms
of a third one, whose files are never rotated.
Exit status: 0 they agreed, 1 they did not.
"""

import argparse
import contextlib
import gzip
import json
import random
import sys
import tempfile
import time
from pathlib import Path
from typing import Iterator
from unittest import mock

ROOT = Path(__file__).resolve().parents[3]
sys.dont_write_bytecode = True
sys.path += [str(ROOT / "tests" / folder) for folder in ("support", "released", "released/compare")]
from ask_monitor import Monitor, Page  # noqa: E402
from catalog import ALARM_SCENES  # noqa: E402
from journal_lines import ms_of  # noqa: E402
from stage import NOW, Scene, locked  # noqa: E402

NAMES = ("tracker.events", "tracker.log")
SECONDS_AGO = (0, 3, 20, 45, 100, 200, 400, 800)
CATCH_UP_SECONDS = 30


class Disagreement(Exception):
    pass


def alarms_of(report: str) -> tuple[str, list[tuple[str, str]]]:
    facts = json.loads(report)
    return facts["health"], sorted((r["rule"], r["level"]) for r in facts["reasons"] if r["level"] in ("warn", "crit"))


class Files:
    """The files of a running tracker, and a monitor that reads them."""

    def __init__(self, folder: Path, scene: Scene, stack: contextlib.ExitStack) -> None:
        folder.mkdir()
        self.folder, self.stack = folder, stack
        self.monitor = Monitor(ROOT / "bin" / "monitor", folder, list(scene.options), folder / "store", NOW * 1000)
        for name in NAMES:
            self.create(name)

    def create(self, name: str) -> None:
        (self.folder / name).touch()
        if name == "tracker.events":
            self.stack.enter_context(locked(self.folder / name))

    def append(self, name: str, lines: list[str]) -> None:
        with open(self.folder / name, "a", encoding="utf-8") as file:
            file.writelines(lines)

    def rotate(self, name: str) -> None:
        """As logrotate does with `delaycompress`."""
        previous = self.folder / f"{name}.1"
        if previous.exists():
            (self.folder / f"{name}.2.gz").write_bytes(gzip.compress(previous.read_bytes(), 1))
        (self.folder / name).rename(previous)
        self.create(name)

    def new_alarms(self) -> tuple:
        return alarms_of(self.monitor.run("--json").stdout)


def parts_of(folder: Path, rng: random.Random) -> Iterator[dict[str, list[str]]]:
    """Yields the lines up to each of two moments, and then the rest."""
    rest = {name: (folder / name).read_text(encoding="utf-8").splitlines(keepends=True) for name in NAMES}
    for ago in sorted(rng.sample(SECONDS_AGO, 2), reverse=True):
        part = {}
        for name, lines in rest.items():
            is_later = [ms_of(json.loads(line)["timestamp"]) > (NOW - ago) * 1000 for line in lines]
            count = [*is_later, True].index(True)
            part[name], rest[name] = lines[:count], lines[count:]
        yield part
    yield rest


def expect_agreement(when: str, plain: Files, rotated: Files, running: Page) -> None:
    right = plain.new_alarms()
    if (new := rotated.new_alarms()) != right:
        raise Disagreement(f"{when}: a new monitor has {new}, and {right} without the rotations")
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while (seen := alarms_of(running.get("/json")[1])) != right:
        if time.monotonic() > deadline:
            raise Disagreement(f"{when}: the running monitor has {seen}, and a new one {right}")
        time.sleep(0.05)


def await_rotations(running: Page, count: int) -> None:
    """A monitor that finds its file deleted and a further one rotated cannot know how many files it has missed."""
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while json.loads(running.get("/json")[1])["reader"]["rotations"] < count:
        if time.monotonic() > deadline:
            raise Disagreement(f"the running monitor has not noticed rotation {count}")
        time.sleep(0.05)


def play(scene: Scene, folder: Path, rng: random.Random) -> None:
    with contextlib.ExitStack() as stack:
        plain, rotated = (Files(folder / name, scene, stack) for name in ("plain", "rotated"))
        running = None
        for number, part in enumerate(parts_of(folder, rng), 1):
            for name, lines in part.items():
                plain.append(name, lines)
                rotated.append(name, lines)
            if not running:
                running = stack.enter_context(rotated.monitor.page())
                running.wait_for_history()
            names = rng.choice([NAMES, NAMES, NAMES[:1], NAMES[1:]]) if number < 3 else ()
            for name in names:
                rotated.rotate(name)
            expect_agreement(f"after part {number}, with {names or 'nothing'} rotated", plain, rotated, running)
            await_rotations(running, len(list(rotated.folder.glob("tracker.events.[12]*"))))


def check(scene: Scene, seed: int) -> bool:
    """Returns false for a scene that has other files than the two of one tracker."""
    with tempfile.TemporaryDirectory(prefix="rotations.") as name:
        folder = Path(name)
        with contextlib.chdir(folder), mock.patch("time.time", return_value=NOW):
            scene.write()
        if sorted(path.name for path in folder.iterdir()) != list(NAMES):
            return False
        play(scene, folder, random.Random(f"{scene.name} {seed}"))
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, default=1)
    parser.add_argument("--first-seed", type=int, default=0)
    parser.add_argument("scenes", nargs="*", metavar="SCENE")
    options = parser.parse_args()
    scenes = [scene for scene in ALARM_SCENES if scene.write.__module__ == "tracker_scenes" and scene.running]
    played = failed = 0
    for scene in (scene for scene in scenes if not options.scenes or scene.name in options.scenes):
        for seed in range(options.first_seed, options.first_seed + options.seeds):
            try:
                played += check(scene, seed)
            except Disagreement as disagreement:
                print(f"{scene.name}, seed {seed}, {disagreement}", flush=True)
                failed += 1
    print(f"the monitors agreed in {played} plays, and disagreed in {failed}")
    return 1 if failed or not played else 0


if __name__ == "__main__":
    sys.exit(main())
