#!/usr/bin/env python3
"""Checks the monitor's answers on seeded random histories, against an oracle that shares no code with it.

    check.py [--seeds N] [--first-seed N] [--orders N] [--only ORDER] [--checkout FOLDER] [PROPERTY]...

    views       each report, each view of --sql and each route has the oracle's answer
    filters     so has each filter, on the command line, in routes, CSV, printed commands and the preview of an action
    since       so have views and filters with --since, if a trace has read old records just now
    steps       reading while the files grow, rotate and vanish gives the same answers as reading them at once
    mess        so it does for lines that are too strange for the oracle, and the views then agree with each other
    causes      each command, link and button of a cause selects its refusals, although other causes look like it
    settings    a store that was built with other settings gives the same answers as a new one
    damage      a store that is deleted, damaged or turned off gives the same answers
    kills       so does the store of monitors that were killed while they wrote it
    together    so do several monitors that fill one store at the same time
    full_disk   a full disk gives a clear message, and no wrong answer

The default is all properties. After a failure the files are kept; --only then leaves one order in the history.
Exit status: 0 all answers were right, 1 one was wrong.
"""

import argparse
import contextlib
import itertools
import random
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "support"))
from ask_monitor import Monitor, Page, finish  # noqa: E402
from causes import Causes, add_similar_errors  # noqa: E402
from files import Files  # noqa: E402
from filters import OPERATOR_KEY, SETTINGS, Filters, add_names, begin_trace_at  # noqa: E402
from history import CONFIRMED, NOW_MS, PICKUPS, TOPICS, History  # noqa: E402
from journal_lines import stamp  # noqa: E402
from mess import make_a_mess  # noqa: E402
from oracle import Oracle  # noqa: E402
from views import Comparison, Views  # noqa: E402

QUESTIONS = [("--orders", "--json"), ("--refused", "--json"), ("--services", "--json")]
QUESTIONS += [("--sql", f"SELECT * FROM {view}", "--csv") for view in ("orders", "events", "refusals", "services")]
SINCE_MS = NOW_MS - 7200_000
MIXTURES = 8
KILLS = 6
CATCH_UP_SECONDS = 60
FAULTS_SHOWN = 40


class Wrong(Exception):
    pass


def essence(done: subprocess.CompletedProcess) -> tuple[int, list[str]]:
    """The rows of a query come in no order. Short lines show better where two answers differ."""
    lines = done.stdout.replace("},{", "},\n{").splitlines()
    return done.returncode, sorted(lines) if "--sql" in done.args else lines


def answers(monitor: Monitor, questions: list[tuple] = QUESTIONS) -> dict:
    return {question: essence(monitor.run(*question)) for question in questions}


def expect_same(when: str, got: dict, right: dict) -> None:
    for question, (status, lines) in got.items():
        if (status, lines) != right[question]:
            right_status, right_lines = right[question]
            raise Wrong("\n".join([f"{when}: {' '.join(question)} differs from a new store's answer",
                                   f"exit status {status}, and {right_status} with a new store",
                                   *(f"only here: {line}" for line in lines if line not in right_lines),
                                   *(f"only with a new store: {line}" for line in right_lines if line not in lines)]))


def expect_none(when: str, faults: list[str]) -> None:
    if faults:
        raise Wrong("\n".join([f"{when}:", *faults]))


class Trial:
    def __init__(self, options: argparse.Namespace, seed: int, folder: Path, name: str) -> None:
        history = History(seed, options.orders)
        if name == "mess":
            make_a_mess(history)
        if name in ("filters", "since"):
            add_names(history)
        if name == "since":
            begin_trace_at(history, SINCE_MS)
        if name == "causes":
            add_similar_errors(history)
        if options.only:
            history.keep_only(options.only)
        self.rng = random.Random(seed)
        self.folder, self.store = folder, folder / "store"
        self.files = Files(history, folder, seed)
        self.program = options.checkout.resolve() / "bin" / "monitor"
        self.monitor = self.monitor_with(self.store)

    def monitor_with(self, store: Path | str) -> Monitor:
        return Monitor(self.program, self.folder, self.files.options, store, NOW_MS)

    def new_answers(self) -> dict:
        with tempfile.TemporaryDirectory(dir=self.folder) as store:
            return answers(self.monitor_with(store))

    def write_all(self) -> dict:
        """Returns the answers of a new store, which the oracle has checked."""
        self.files.write_all()
        with tempfile.TemporaryDirectory(dir=self.folder) as store:
            views = Views(self.monitor_with(store), Oracle(self.folder))
            views.check_sql()
            expect_none("with a new store", views.faults)
            return answers(views.monitor)

    def update(self) -> None:
        done = self.monitor.run("--index")
        if done.returncode != 0:
            raise Wrong(f"--index ended with {done.returncode}: {done.stderr}")

    def read_in_steps(self) -> None:
        for step in self.files.steps():
            self.update()
            if self.rng.random() < 0.2:
                expect_same(f"after {step}", answers(self.monitor), self.new_answers())

    def delete_in_steps(self) -> None:
        for journal in self.files.journals:
            while journal.rotated():
                journal.delete_oldest()
                expect_same(f"without the oldest file of {journal.path.parent.name}", answers(self.monitor), self.new_answers())

    def check_page(self, when: str, page: Page) -> None:
        """The page has its answers some time after the files have changed."""
        oracle, deadline = Oracle(self.folder), time.monotonic() + CATCH_UP_SECONDS
        page.wait_for_history()
        while True:
            views = Views(self.monitor, oracle)
            views.check_page(page, self.some_ids(oracle, 10))
            if not views.faults or time.monotonic() > deadline:
                return expect_none(when, views.faults)
            time.sleep(0.2)

    def some_ids(self, oracle: Oracle, count: int) -> list[str]:
        return self.rng.sample(sorted(oracle.orders), min(count, len(oracle.orders)))

    def allow_actions(self) -> None:
        """A page acts only for the journals of one group, which several need not be."""
        if len(self.files.journals) == 1:
            self.monitor.environment["MONITOR_OPERATOR_KEY"] = OPERATOR_KEY

    # ---- the properties

    def views(self) -> None:
        self.files.write_all()
        for when in "the whole history", "after --dismiss and --reopen":
            oracle = Oracle(self.folder)
            views = Views(self.monitor, oracle)
            views.check_reports()
            views.check_lists()
            views.check_sql()
            views.check_orders(self.some_ids(oracle, 4))
            with self.monitor.page() as page:
                page.wait_for_history()
                views.check_page(page, self.some_ids(oracle, 100))
            expect_none(when, views.faults)
            if when == "the whole history":
                self.change_dismissals(oracle)

    def change_dismissals(self, before: Oracle) -> None:
        changes = {}
        for option, states in ("--dismiss", {"refused"}), ("--reopen", {"dismissed"}):
            ids = sorted({r.record.id for r in before.refusals if r.record.id and r.states == states} - set(changes))
            for id in self.rng.sample(ids, min(2, len(ids))):
                self.monitor.run(option, "--order", id)
                changes[id] = option, states
        after = Oracle(self.folder)
        expect_none("the file of dismissals", [f"{option} --order {id} has left a refusal as it was"
                                               for id, (option, states) in changes.items()
                                               if any(r.states == states for r in after.orders[id].refusals)])

    def filters(self) -> None:
        self.files.write_all()
        self.monitor.command += SETTINGS
        self.allow_actions()
        with self.monitor.page() as page:
            page.wait_for_history()
            filters = Filters(self.monitor, Oracle(self.folder), page, self.rng)
            filters.check_all(MIXTURES)
        expect_none("with filters", filters.faults)

    def since(self) -> None:
        self.files.write_all()
        self.monitor.command += [*SETTINGS, "--since", f"{(NOW_MS - SINCE_MS) // 1000}s"]
        oracle = Oracle(self.folder, stamp(SINCE_MS))
        views = Views(self.monitor, oracle)
        views.check_reports()
        views.check_sql()
        with self.monitor.page() as page:
            page.wait_for_history()
            views.check_page(page, [])
            filters = Filters(self.monitor, oracle, page, self.rng)
            filters.check_all(MIXTURES // 2)
        expect_none("with --since", views.faults + filters.faults)

    def steps(self) -> None:
        """A page follows the same files with a store of its own."""
        with self.monitor_with(self.folder / "store-of-the-page").page() as page:
            page.wait_for_history()
            self.read_in_steps()
            views = Views(self.monitor, Oracle(self.folder))
            views.check_reports()
            views.check_sql()
            expect_none("after the last step", views.faults)
            self.check_page("the page that has followed the steps", page)
        self.delete_in_steps()

    def mess(self) -> None:
        self.read_in_steps()
        expect_same("after the last step", answers(self.monitor), self.new_answers())
        comparison = Comparison(self.monitor)
        comparison.may_have_hole = True
        with self.monitor.page() as page:
            page.wait_for_history()
            comparison.check_agreement(page)
        expect_none("compared with the views of --sql", comparison.faults)
        self.delete_in_steps()

    def causes(self) -> None:
        self.files.write_all()
        self.allow_actions()
        with self.monitor.page() as page:
            page.wait_for_history()
            causes = Causes(self.monitor, Oracle(self.folder), page)
            causes.check_all()
        expect_none("with similar errors", causes.faults)

    def settings(self) -> None:
        self.files.write_all()
        self.update()
        changes = [{"payments": {**TOPICS["payments"], "final": ["completed"]}}, {"mails": {"id_path": "id"}},
                   {"payments": {**TOPICS["payments"], "failed": ["declined"], "failed_attempts": []}}, {}]
        for change in changes:
            self.files.write_settings(TOPICS | change, CONFIRMED)
            expect_same(f"with {change}", answers(self.monitor), self.new_answers())
        for confirmed in {}, CONFIRMED | {"pickups": []}, CONFIRMED | {"pickups": PICKUPS}:
            self.files.write_settings(TOPICS, confirmed)
            expect_same(f"with the confirmed statuses {confirmed}", answers(self.monitor), self.new_answers())
        for setting in "order.final_statuses=packed", "order.overdue_after=10m":
            self.files.options += ["-s", setting]
            expect_same(f"with {setting}", answers(self.monitor_with(self.store)), self.new_answers())

    def damage(self) -> None:
        right = self.write_all()
        expect_same("without a store", answers(self.monitor_with("-"), QUESTIONS[:2]), right)
        for name, harm in HARMS.items():
            self.update()
            harm(max((path for path in self.store.rglob("*") if path.is_file()), key=lambda path: path.stat().st_size), self.rng)
            expect_same(f"with a store that {name}", answers(self.monitor, self.rng.sample(QUESTIONS, len(QUESTIONS))), right)

    def kills(self) -> None:
        """Each monitor continues with what the previous one has left. Only a kill before a monitor's own end counts."""
        right = self.write_all()
        start = time.monotonic()
        self.update()
        seconds, killed = time.monotonic() - start, 0
        shutil.rmtree(self.store, ignore_errors=True)
        while killed < KILLS:
            process = self.monitor.start(*self.rng.choice([("--index",), *QUESTIONS]), output=subprocess.DEVNULL)
            time.sleep(self.rng.random() * seconds)
            process.kill()
            was_killed = process.wait() == -signal.SIGKILL
            killed += was_killed
            if not was_killed or killed == KILLS or self.rng.random() < 0.5:
                expect_same(f"after {killed} kills", answers(self.monitor), right)
                shutil.rmtree(self.store, ignore_errors=True)
            if not was_killed:
                seconds *= 0.9  # the machine may have been busier at first

    def together(self) -> None:
        with self.monitor.page() as page:
            for step in itertools.islice(self.files.steps(), 4):
                self.ask_together(f"after {step}", self.new_answers())
            right = self.write_all()
            self.ask_together("beside a page", right)
            self.check_page("the page that shares its store", page)
        shutil.rmtree(self.store, ignore_errors=True)
        self.ask_together("without a store", right)
        expect_same("afterwards", answers(self.monitor), right)

    def ask_together(self, when: str, right: dict) -> None:
        started = {question: self.monitor.start(*question) for question in self.rng.sample(QUESTIONS, 3)}
        expect_same(f"three monitors {when}", {question: essence(finish(p)) for question, p in started.items()}, right)

    def full_disk(self) -> None:
        """A limit on the size of files also hits a temporary store. Only root can mount a small disk."""
        right = self.write_all()
        self.update()
        size = sum(path.stat().st_size for path in self.store.rglob("*") if path.is_file())
        limit = self.rng.randrange(4096, size // 2)
        small_disk = ("unshare", "--mount", "sh", "-c", f'mount -t tmpfs -o size={limit} tmpfs "$0" && exec "$@"', str(self.store))
        can_mount = subprocess.run([*small_disk, "true"], capture_output=True, check=False).returncode == 0
        for prefix in [small_disk] * can_mount + [("prlimit", f"--fsize={limit}")]:
            when = f"with room for {limit} bytes ({prefix[0]})"
            shutil.rmtree(self.store, ignore_errors=True)
            self.store.mkdir()
            done = self.monitor.run("--index", prefix=prefix)
            if done.returncode != 1 or "cannot be written" not in done.stderr or str(self.store) not in done.stderr:
                raise Wrong(f"{when}: --index ended with {done.returncode}: {done.stderr}")
            for question in QUESTIONS:
                done = self.monitor.run(*question, prefix=prefix)
                if prefix is small_disk or (done.returncode, done.stdout) != (1, "") or not done.stderr:
                    expect_same(f"{when} ({done.stderr.strip()})", {question: essence(done)}, right)
        expect_same("with room again", answers(self.monitor), right)


def overwrite_pages(path: Path, rng: random.Random) -> None:
    """SQLite has no checksums, so it notices only damage to the structure of a page."""
    data = bytearray(path.read_bytes())
    size = int.from_bytes(data[16:18], "big")
    for at in rng.sample(range(size, len(data), size), 3):
        data[at:at + size] = bytes(size)
    path.write_bytes(data)


def change_version(path: Path, _: random.Random) -> None:
    with contextlib.closing(sqlite3.connect(path)) as store:
        store.executescript("DROP TABLE files; CREATE TABLE files(future); PRAGMA user_version = 1000000")


HARMS = {"was deleted": lambda path, _: shutil.rmtree(path.parent),
         "is garbage": lambda path, rng: path.write_bytes(rng.randbytes(path.stat().st_size)),
         "is empty": lambda path, _: path.write_bytes(b""),
         "is cut off": lambda path, rng: path.write_bytes(path.read_bytes()[:rng.randrange(path.stat().st_size // 2)]),
         "has lost some pages": overwrite_pages,
         "is of another version": change_version}
PROPERTIES = ["views", "filters", "since", "steps", "mess", "causes", "settings", "damage", "kills", "together", "full_disk"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, default=4, help="four in a row have all kinds of journals")
    parser.add_argument("--first-seed", type=int, default=0)
    parser.add_argument("--orders", type=int, default=60)
    parser.add_argument("--only", metavar="ORDER")
    parser.add_argument("--checkout", type=Path, default=ROOT)
    parser.add_argument("properties", nargs="*", metavar="PROPERTY")
    options = parser.parse_args()
    if not set(options.properties) <= set(PROPERTIES):
        parser.error(f"the properties are {', '.join(PROPERTIES)}")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    for name in options.properties or PROPERTIES:
        for seed in range(options.first_seed, options.first_seed + options.seeds):
            folder = Path(tempfile.mkdtemp(prefix=f"model-{name}-{seed}."))
            print(f"{name}, seed {seed}, in {folder}", flush=True)
            trial = Trial(options, seed, folder, name)
            try:
                getattr(trial, name)()
            except Wrong as wrong:
                print("\n".join(line[:1000] for line in str(wrong).splitlines()[:FAULTS_SHOWN]))
                print(f"To ask yourself: cd {folder}; MONITOR_NOW={NOW_MS} MONITOR_INDEX_FOLDER=store",
                      *trial.monitor.command, "--refused")
                return 1
            shutil.rmtree(folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
