#!/usr/bin/env python3
"""Asks two versions of the programs the same questions about the same files, and prints where the answers differ.

A scene is the files of a shop at one moment. A visit asks a list of questions in one way, such as by keys on the screen,
and has a fresh copy of the scene. The full name of a question is `SCENE/VISIT: QUESTION`.

The answers stay in build/compare/old and build/compare/new. The old answers are used again until the old programs or these
tests change. Delete build/compare/old to ask for them again.

Exit status: 0 all answers are equal, 1 some differ or are missing, 2 wrong usage.
"""

import argparse
import fcntl
import hashlib
import re
import shutil
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
TESTS = HERE.parents[1]
sys.dont_write_bytecode = True
sys.path += [str(TESTS / folder) for folder in ("released", "support", "stress/model")]
import transcript  # noqa: E402
from by_browser import by_browser, shared_tab  # noqa: E402
from catalog import SCENES  # noqa: E402
from stage import PROGRAMS, WORK, Scene, Visit, install, pay_visit, write_files  # noqa: E402
from versions import programs_of  # noqa: E402

VISITS_AT_ONCE = 8  # Most visits wait for longer than they compute.

Plan = list[tuple[Scene, Visit]]


def name_of(scene: Scene, visit: Visit) -> str:
    return f"{scene.name}/{visit.name}"


def plan_for(pattern: re.Pattern) -> Plan:
    """A question may depend on the earlier ones of its visit, so a visit is always paid as a whole."""
    return [(scene, visit) for scene in SCENES for visit in scene.visits
            if any(pattern.search(f"{name_of(scene, visit)}: {question}") for question in visit.questions)]


def fingerprint(old_programs: Path) -> str:
    """Covers all that the old answers depend on. A chat message has the name of the machine."""
    modules = [Path(getattr(module, "__file__", None) or "/") for module in list(sys.modules.values())]
    inputs = [path for path in modules if path.is_relative_to(TESTS)]
    inputs += [path for path in HERE.parent.glob("*/*/*") if path.is_file()]
    inputs += [old_programs / name for name in PROGRAMS]
    digest = hashlib.sha256(f"{socket.gethostname()} {WORK}".encode())
    for path in sorted(inputs):
        digest.update(path.read_bytes())
    return digest.hexdigest()


def forget_what_is_outdated(old_programs: Path) -> None:
    stamp, wanted = WORK / "fingerprint", fingerprint(old_programs)
    is_current = stamp.exists() and stamp.read_text() == wanted
    for folder in ["new", "run"] if is_current else ["new", "run", "old", "scenes"]:
        shutil.rmtree(WORK / folder, ignore_errors=True)
    stamp.write_text(wanted)


def file_of(side: str, scene: Scene, visit: Visit) -> Path:
    return WORK / side / f"{name_of(scene, visit)}.txt"


def ask(side: str, programs: Path, plan: Plan) -> None:
    """Both versions run at the same path, one after the other, so that no answer differs by a path."""
    missing = [(scene, visit) for scene, visit in plan if not transcript.is_complete(file_of(side, scene, visit))]
    print(f"compare: the {side} version gets {len(missing)} of {len(plan)} visits", file=sys.stderr)
    install(programs)
    if any(visit.way is by_browser for _, visit in missing):
        shared_tab()
    with ThreadPoolExecutor(VISITS_AT_ONCE) as pool:
        for (scene, visit), answers in zip(missing, pool.map(lambda step: pay_visit(*step), missing)):
            transcript.write(file_of(side, scene, visit), answers)


def report(plan: Plan, pattern: re.Pattern) -> int:
    count, faults = 0, 0
    for scene, visit in plan:
        old, new = (transcript.read(file_of(side, scene, visit)) for side in ("old", "new"))
        for number, question in enumerate(visit.questions):
            name = f"{name_of(scene, visit)}: {question}"
            if not pattern.search(name):
                continue
            count += 1
            if lines := transcript.difference(old[number], new[number]):
                faults += 1
                print("\n".join([f"==== {name}", *lines, ""]))
    print(f"{faults} of {count} answers differ; all answers are in {WORK}/old and {WORK}/new")
    return 1 if faults else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", help="a commit, or the folder of a checkout that is built")
    parser.add_argument("new", type=Path, help="the folder with the new programs")
    parser.add_argument("--only", default="", metavar="PATTERN",
                        help="a regular expression for the full names of the questions")
    options = parser.parse_args()
    try:
        pattern = re.compile(options.only)
    except re.error as error:
        parser.error(f"{options.only}: {error}")
    plan = plan_for(pattern)
    if not plan:
        parser.error(f"no question matches {options.only}")
    WORK.mkdir(parents=True, exist_ok=True)
    with open(WORK / "lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # A second comparison waits, because it would use the same folders.
        old_programs = programs_of(options.old)
        if not old_programs:
            parser.error(f"'{options.old}' is neither a commit nor a checkout that is built; use make compare REV=COMMIT")
        forget_what_is_outdated(old_programs)
        for scene, _ in plan:
            write_files(scene)
        ask("old", old_programs, plan)
        ask("new", options.new, plan)
        return report(plan, pattern)


if __name__ == "__main__":
    sys.exit(main())
