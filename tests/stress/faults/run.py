#!/usr/bin/env python3
"""Runs the tracker many times with the same few records, each time with one fault, and checks each journal.

    run.py [--all] [--seed N] [--jobs N] [--only TEXT] --broker HOST:PORT --work FOLDER GROUP...

FOLDER has orders.dump and keyed.dump, all records of the topics `orders` and `keyed` in the oracle's format. `keyed` has
several orders per key. GROUP is one of
    journal   a call on the journal fails
    others    a call on the state file, the log, a torn journal or Kafka fails
    kills     the tracker is killed before or after each step of a record's path
    power     the same with a power failure: data that was not durable is lost, from some byte on or in some blocks
    either    kills, each with or without a power failure
    limits    with tracker.keep_mb, a call fails or the tracker is killed while it renames or deletes its files
    command   tests/stress/soak/wild.py processes the orders as a command, with retry.keep_trying off; a call
              fails, or the tracker or the command is killed
    http      the same with wild.py as an endpoint
    deferred  kills, power failures and full disks with retry.keep_trying, with either kind of wild.py, with and without dead
              letters. The first run defers records, the second takes them over, and one of them has the fault. A third
              run ends the rest, because its limit is over or the setting is off. In most cases, somebody gives up some of
              the deferred records before and during each run, and retries all. In some, a paused run comes before the last

build/faults.so causes the faults (see faults.c), and tests/stress/soak/oracle.py checks the journals. First, a run without
faults counts the calls. With --all each call up to the 40th, and some later ones, then has a fault in a run of its own;
otherwise the seed chooses a few calls. With an odd seed, the orders are read with order.format json. If a fault never happens, the test fails. The files of failed cases stay in
build/.
Exit status: 0 all is well, 1 a case failed.
"""

import argparse
import collections
import concurrent.futures
import dataclasses
import fnmatch
import itertools
import json
import os
import random
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", ".."))
sys.path[:0] = [os.path.join(ROOT, "tests", name) for name in ("stress/soak", "support")]
sys.dont_write_bytecode = True

import kafka_admin
import oracle
from cluster import free_port
from on_call import OnCall, deferred_lines
from wild import is_down

WILD = [sys.executable, "-S", "-E", "-B", os.path.join(ROOT, "tests", "stress", "soak", "wild.py")]
# Few orders, but some for each answer; while the processor works on one, others are further or not so far. None hangs.
# The timeout is long enough to start a command on a busy machine, since an attempt that is not made is not logged.
# After each refusal in a row the tracker waits twice as long, so refusals are rare.
RATES = ("reject=0.1,retry-always=0.1,retry-once=0.2,retry-twice=0.1,hang-once=0,hang-always=0,death=1000,refusal=10,"
         "pause=0.005")
# A drain gives a deferred order one attempt, which is a first attempt again. So few orders may fail in each first one.
OUTAGE = 5
DEFERRING_RATES = f"{RATES},retry-always=0.03,retry-once=0.05,retry-twice=0,outage={OUTAGE}"
LONG_MS, SHORT_MS = 3600000, 1000  # of retry.keep_trying
OWN_CODE_SETTINGS = {
    "retry.initial_delay_ms": 20,
    "retry.max_delay_ms": 50,
    "processor.timeout_ms": 20000,
}

JOURNAL, STATE_FILE, TEMPORARY, LOG, TORN = (
    "tracker.events",
    "tracker.events.state",
    "tracker.events.state.tmp",
    "tracker.log",
    "tracker.events.torn-*",
)
ROTATED = "tracker.events.[0-9]*Z.*"
OLD_FILES = [f"tracker.events.2020010{day}T000000.000Z.{day}" for day in (1, 2, 3)]  # each is as large as the limit
FOLDER = "files"  # of the journal
REQUESTS, COMMITS, LETTERS = "requests", "offsets.dump", "orders-dlq.dump"  # what the oracle reads in a case's folder
ALL_UP_TO = 40
LATER = 10
RUN_SECONDS = 100
MAX_RUNS = 12
TRIES = 5  # the number of calls varies a little from run to run

BLOCKED = '"event":"journal.blocked"'
UNBLOCKED = '"event":"journal.unblocked"'
WARNING = '"event":"journal.warning"'
REOPENED = '"event":"files.reopened"'
NO_SPACE = '"event":"journal.no_space"'
SPACE_AVAILABLE = '"event":"journal.space_available"'
TORN_MOVED = '"event":"journal.torn_line"'
COMMAND_ENDED = '"event":"processor.ended"'
STATE_NOT_USED = '"event":"journal.state_unused"'


TAIL, BLOCKS = "tail", "blocks"
BLOCK_BYTES = 4096


@dataclasses.dataclass
class Step:
    """One run of the tracker."""

    faults: str = ""
    status: tuple = (0,)
    says: str = ""  # pattern for its standard error
    logs: dict = dataclasses.field(default_factory=dict)  # text: how often it is logged; None: at least once
    rotations: int = 0  # how often the journal is renamed, followed by SIGHUP
    hangup: bool = True
    torn: int = -1  # number of files with torn lines afterwards; -1: any
    fsync: str = "group"
    fsync_ms: int = 1
    keep_trying_ms: int = 0  # 0: off
    is_paused: bool = False


@dataclasses.dataclass
class Case:
    kind: str  # under which name it is counted at the end
    steps: list
    power: str = ""  # what a power failure destroys: TAIL or BLOCKS
    processor: str = "simulate"
    rates: str = RATES
    has_dlq: bool = True
    has_limit: bool = False  # tracker.keep_mb
    has_actions: bool = False  # somebody gives up and retries deferred records
    is_any_call: bool = False  # an earlier call will do, too
    number: int = 0
    folder: str = ""
    wrong: str = ""
    tries: int = 0
    holes: int = 0  # lost blocks before a block that was kept
    deferred: int = 0  # records that were deferred at the time of the fault, as far as that is known
    given_up: int = 0  # outcomes of records that were given up by hand

    def defers(self):
        return self.steps[0].keep_trying_ms > 0


KILLED = (-signal.SIGKILL,)


class Runner:
    def __init__(self, options):
        self.options = options
        self.random = random.Random(options.seed)
        self.numbers = itertools.count(1)
        self.folder = tempfile.mkdtemp(prefix="faults.", dir=os.path.join(ROOT, "build"))
        self.name = os.path.basename(self.folder)
        self.requests = os.path.join(self.folder, REQUESTS)  # of the endpoints, which all cases share
        self.endpoints = {}  # rates: process and port
        os.mkdir(self.requests)

    # ---- one run of the tracker

    def settings(self, case, number):
        """Returns the settings of the processor."""
        life = f"{os.path.basename(case.folder)}.{number}"
        if case.processor == "simulate":
            return {"processor.kind": "simulate", "simulate.latency_ms": 10, "processor.ordering": "partition"}
        own = {"processor.kind": case.processor, **OWN_CODE_SETTINGS}
        if case.processor == "command":
            requests = os.path.join(case.folder, REQUESTS)
            words = ["env", "-u", "LD_PRELOAD", *WILD, "command", requests, str(self.options.seed), case.rates, life]
            return {**own, "processor.command": f"exec {shlex.join(words)}"}
        return {**own, "processor.url": f"http://127.0.0.1:{self.endpoints[case.rates][1]}/{life}"}

    def start_endpoint(self, rates):
        if rates not in self.endpoints:
            port = free_port()
            self.endpoints[rates] = subprocess.Popen([*WILD, "http", self.requests, str(self.options.seed), rates, str(port)]), port

    def close(self):
        for process, _ in self.endpoints.values():
            process.kill()
            process.wait()

    def note_limit(self, case, step):
        """Tells the oracle which retry.keep_trying holds from now on."""
        with open(os.path.join(case.folder, REQUESTS, "storm"), "a", encoding="utf-8") as f:
            f.write(f"L {os.path.basename(case.folder)} {time.time_ns() // 1000000} {step.keep_trying_ms}\n")

    def tracker(self, case, number, step, log):
        files = os.path.join(case.folder, FOLDER)
        name = self.name_of(case)
        command = [os.path.join(ROOT, "bin", "tracker"), "--drain", "--quiet", "-X", f"group.instance.id={name}"]
        # One record at a time, 10 ms each, so that nearly each line has its own write and fsync.
        command += ["-X", "session.timeout.ms=6000", "-X", "auto.commit.interval.ms=50"]
        settings = {
            "kafka.broker": self.options.broker,
            "kafka.topic": topic_of(case),
            "kafka.consumer_group": name,
            "kafka.partitions": 2,
            "dlq.topic": f"{name}-dlq",
            **self.settings(case, number),
            **(oracle.JSON_SETTINGS if self.options.json else {}),
            "tracker.fsync": step.fsync,
            "tracker.fsync_interval_ms": step.fsync_ms,
            "tracker.events_file": os.path.join(files, JOURNAL),
            "tracker.log_file": os.path.join(files, LOG),
        }
        if case.processor != "simulate":
            settings["retry.keep_trying"] = f"{step.keep_trying_ms // 1000}s" if step.keep_trying_ms else "off"
        if case.has_limit:
            settings["tracker.keep_mb"] = 1
        if not case.has_dlq:
            settings["dlq.enabled"] = "false"
        for key, value in settings.items():
            command += ["-s", f"{key}={value}"]
        env = {k: v for k, v in os.environ.items() if not k.startswith(("KAFKA_", "TRACKER_", "FAULTS"))}
        # Relative to the tracker's folder, since a path in LD_PRELOAD must not have blanks.
        env |= {"LD_PRELOAD": "./faults.so", "FAULTS": step.faults, "FAULTS_DIR": files, "FAULTS_LOG": log}
        size = journal_size(case)
        process = subprocess.Popen(
            command, env=env, cwd=case.folder, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE
        )
        try:
            if case.has_actions:
                self.act_during(process, case, number, size)
            for number in range(1, step.rotations + 1):
                self.rotate(process, os.path.join(files, JOURNAL), number, step.hangup)
            said = process.communicate(timeout=RUN_SECONDS)[1]
            return process.returncode, said.decode(errors="replace")
        except subprocess.TimeoutExpired:
            process.kill()
            process.communicate()
            last = read_lines(os.path.join(files, LOG))[-3:]
            return None, f"did not end within {RUN_SECONDS} s; the log ends with {' '.join(last)}"

    def rotate(self, process, journal, number, hangup):
        deadline = time.monotonic() + RUN_SECONDS
        while process.poll() is None and time.monotonic() < deadline:
            if os.path.exists(journal) and os.path.getsize(journal) > 10000:
                os.rename(journal, f"{journal}.{number:04}")
                if hangup:
                    process.send_signal(signal.SIGHUP)
                return
            time.sleep(0.005)

    def on_call(self, case):
        return OnCall(os.path.join(case.folder, FOLDER, JOURNAL), self.name_of(case))

    def give_up_some(self, case, number):
        """Spares the records that still fail in the second run, so that its fault meets deferred ones."""
        lines = [line for (p, o), line in journal_deferred(case).items() if number > 2 or not is_down(OUTAGE, f"-/{p}/{o}", "-.2")]
        rng = random.Random(f"{self.options.seed} {case.number} {number} {len(lines)}")
        self.on_call(case).give_up([line for line in lines if rng.random() < 0.2])

    def act_during(self, process, case, number, size):
        """Acts when the run has written its first lines. A tracker ignores the retries that it finds at its start."""
        deadline = time.monotonic() + RUN_SECONDS
        while process.poll() is None and time.monotonic() < deadline:
            if journal_size(case) > size and journal_deferred(case):
                self.give_up_some(case, number)
                self.on_call(case).retry_all()
                return
            time.sleep(0.02)

    def run_step(self, case, number, step):
        """Returns what is wrong, or ""."""
        log = os.path.join(case.folder, f"faults.{number}")
        tracker_log = os.path.join(case.folder, FOLDER, LOG)
        before = os.path.getsize(tracker_log) if os.path.exists(tracker_log) else 0
        inherited = deferred_records(case) if case.defers() else {}
        if case.has_actions:
            self.give_up_some(case, number)
        if step.is_paused:
            self.on_call(case).pause(3600)
        if case.defers():
            self.note_limit(case, step)
        if step.keep_trying_ms == SHORT_MS:
            time.sleep(max(0, (max(inherited.values(), default=0) + SHORT_MS) / 1000 - time.time()))
        if case.defers() and number > 1 and case.steps[0].status == (0,):
            note_durable(log, os.path.join(case.folder, FOLDER, JOURNAL))
        status, said = self.tracker(case, number, step, log)
        with open(os.path.join(case.folder, f"stderr.{number}"), "w", encoding="utf-8") as f:
            f.write(said)
        if status is None:
            return said
        if not has_fallen(step.faults, read_lines(log)):
            return f"never fell: {step.faults}"
        is_locked_out = status == 1 and "who are you" in said  # a short run may get only the endpoint's random 401s
        if status not in step.status and not is_locked_out:
            return f"exit status {status}, not {' or '.join(map(str, step.status))}: {said.strip()}"
        if not re.search(step.says, said):
            return f"does not say '{step.says}': {said.strip()}"
        logged = ""
        if os.path.exists(tracker_log):
            with open(tracker_log, encoding="utf-8") as f:
                f.seek(before)
                logged = f.read()
        for text, times in step.logs.items():
            n = logged.count(text)
            if n != times and not (times is None and n > 0):
                return f"{n} times in the log, not {times}: {text}"
        torn = [name for name in os.listdir(os.path.join(case.folder, FOLDER)) if fnmatch.fnmatch(name, TORN)]
        if step.torn not in (-1, len(torn)):
            return f"{len(torn)} files with torn lines, not {step.torn}"
        if step.is_paused:
            self.on_call(case).resume()
            return ""
        if step.keep_trying_ms == LONG_MS:
            throughout = deferred_records(case).keys() & inherited.keys()
            if step.faults:
                case.deferred = len(deferred_records(case) if status in KILLED else throughout)
            if (status == 0 and not deferred_records(case)) or (step.faults and number > 1 and not throughout):
                return "no record stayed deferred"
        if status != 0:
            self.lose_power(case, log) if case.power else self.lose_failed(case, log)
        return ""

    # ---- power failures and failed fsyncs

    def lose_power(self, case, log):
        """Keeps what was durable, perhaps some of the rest, and one of two state files. A file system writes neither
        the blocks nor the file length in a certain order."""
        files = os.path.join(case.folder, FOLDER)
        journal, state_file = os.path.join(files, JOURNAL), os.path.join(files, STATE_FILE)
        rng = random.Random(f"{self.options.seed} {case.number}")
        if os.path.exists(journal):
            keep, size = durable_size(log), os.path.getsize(journal)
            if case.power == TAIL:
                os.truncate(journal, keep + round((size - keep) * rng.choice((0, 0, 0.5, 1))))
            else:
                case.holes += lose_blocks(journal, keep, size, rng)
        if os.path.exists(state_file + ".before") and rng.random() < 0.5:
            os.replace(state_file + ".before", state_file)
        if os.path.exists(state_file):
            with open(state_file, "r+", encoding="utf-8") as f:
                state = {**json.load(f), "boot_id": "before the power failure"}
                f.seek(0)
                f.truncate()
                json.dump(state, f)

    def lose_failed(self, case, log):
        """After a failed fsync the data that it should have made durable is lost."""
        if any(re.match(r"hit fdatasync \d+ tracker.events ", line) for line in read_lines(log)):
            journal = os.path.join(case.folder, FOLDER, JOURNAL)
            os.truncate(journal, durable_size(log))

    # ---- cases

    def run_case(self, case):
        while True:
            case.tries += 1
            self.run_once(case)
            if "never fell" not in case.wrong or case.tries == TRIES:
                self.take_dead_letters(case)
                return case
            if case.is_any_call:
                step = next(step for step in case.steps if step.faults)
                step.faults = sooner(step.faults)

    def run_once(self, case):
        case.number = next(self.numbers)
        case.holes = 0
        case.folder = os.path.join(self.folder, f"case-{case.number}")
        case.wrong = ""
        os.makedirs(os.path.join(case.folder, FOLDER))
        os.symlink(self.options.library, os.path.join(case.folder, "faults.so"))
        if case.processor != "simulate":
            os.mkdir(os.path.join(case.folder, REQUESTS))
        if case.has_limit:
            add_old_files(case)
        steps = list(case.steps)
        if steps[-1].status != (0,):
            steps.append(Step())
        for number, step in enumerate(steps, 1):
            case.wrong = self.run_step(case, number, step)
            if case.wrong:
                case.wrong = f"run {number}: {case.wrong}"
                return
            # On a busy machine the last commit may have failed. The next start repeats it.
            if step is steps[-1] and self.has_not_left_group(case) and len(steps) < MAX_RUNS:
                steps.append(Step())
            # A drain leaves an order to the next run if its credentials are refused.
            elif step is steps[-1] and step.keep_trying_ms != LONG_MS and deferred_records(case) and len(steps) < MAX_RUNS:
                steps.append(Step(keep_trying_ms=step.keep_trying_ms))
                time.sleep(0.5)  # the endpoint refuses them for a while

    def has_not_left_group(self, case):
        last = read_lines(os.path.join(case.folder, FOLDER, LOG))[-3:]
        return any('"event":"tracker.group_not_left"' in line for line in last)

    def name_of(self, case):
        return f"{self.name}.{case.number}"

    # ---- checks

    def dump(self, topic, path):
        """On a busy machine, a topic that the tracker has just created may have no leader yet."""
        deadline = time.monotonic() + 180
        command = ["kcat", "-m", "60", "-b", self.options.broker, "-C", "-t", topic, "-e", "-q", "-o", "beginning"]
        command += ["-X", "check.crcs=true", "-f", oracle.DUMP_FORMAT]
        while True:
            with open(path, "wb") as f:
                done = subprocess.run(command, stdout=f, stderr=subprocess.PIPE, text=True, timeout=180, check=False)
            if done.returncode == 0:
                return
            if time.monotonic() > deadline:
                raise RuntimeError(f"kcat cannot read {topic}: {done.stderr}")
            time.sleep(0.2)

    def take_dead_letters(self, case):
        """Saves the dead letters and deletes their topic, since thousands of topics would slow Kafka down."""
        topic, path = f"{self.name_of(case)}-dlq", os.path.join(case.folder, LETTERS)
        if case.has_dlq and not case.wrong:
            self.dump(topic, path)
            kafka_admin.delete(self.options.broker, topic, waits=False)
        else:
            open(path, "wb").close()

    def hand_out_commits(self, cases):
        """Gives each case only its own commits. Otherwise the oracle would read all commits again for each case."""
        path = os.path.join(self.folder, COMMITS)
        self.dump("__consumer_offsets", path)
        records = collections.defaultdict(list)  # by group, which follows a version and its length in the key
        for p, o, when, key, value, _ in oracle.read_dump(path):
            if key is not None and value is not None:
                group = key[4 : 4 + int.from_bytes(key[2:4], "big")]
                records[group].append(b"%d %d %d %d %d\n%b%b\n" % (p, o, when, len(key), len(value), key, value))
        for case in cases:
            with open(os.path.join(case.folder, COMMITS), "wb") as f:
                f.writelines(records[self.name_of(case).encode()])

    def hand_out_requests(self):
        """The same for what the endpoints have logged."""
        for name in os.listdir(self.requests):
            owners = {}  # number of a request: the folder of its case
            lines = collections.defaultdict(list)  # by that folder
            for line in read_lines(os.path.join(self.requests, name)):
                kind, _, number, life = line.split()[:4]
                if kind == "R":
                    owners[number] = life.rpartition(".")[0]
                lines[owners[number]].append(line + "\n")
            for owner, own in lines.items():
                with open(os.path.join(self.folder, owner, REQUESTS, name), "w", encoding="utf-8") as f:
                    f.writelines(own)

    def judge(self, case):
        if case.has_limit and not case.wrong:
            case.wrong = number_rotated_files(case)
        if case.wrong:
            return
        topic = topic_of(case)
        shutil.copy(os.path.join(self.options.work, f"{topic}.dump"), os.path.join(case.folder, "orders.dump"))
        os.makedirs(os.path.join(case.folder, "trackers"))
        os.symlink(os.path.join(case.folder, FOLDER), os.path.join(case.folder, "trackers", os.path.basename(case.folder)))
        group = self.name_of(case)
        flags = {"--json": self.options.json, "--by-time": case.defers(), "--no-dlq": not case.has_dlq}
        options = oracle.make_parser().parse_args(
            [f"--group={group}", f"--topic={topic}", f"--dlq-topic={group}-dlq", "--timeout-ms=20000",
             *(flag for flag, is_set in flags.items() if is_set), case.folder]
        )
        report = oracle.judge(case.folder, options)
        case.given_up = report.figures.get("orders given up by hand", 0)
        case.wrong = "; ".join(f"{kind} ({oracle.KINDS[kind]}): {texts[0]}" for kind, texts in report.shown.items())

    # ---- the whole run

    def run(self, cases):
        started = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(self.options.jobs) as pool:
            cases = list(pool.map(self.run_case, cases))
        self.hand_out_commits(cases)
        self.hand_out_requests()
        for case in cases:
            self.judge(case)
        self.print_results(cases, time.monotonic() - started)
        return all(not case.wrong for case in cases)

    def print_results(self, cases, seconds):
        done, bad = collections.Counter(), collections.Counter()
        for case in cases:
            done[case.kind] += 1
            bad[case.kind] += bool(case.wrong)
        for kind, n in done.items():
            print(f"{kind:44} {n:4}" + (f"  {bad[kind]} FAILED" if bad[kind] else ""))
        again = sum(case.tries - 1 for case in cases)
        holes = sum(case.holes > 0 for case in cases)
        if holes:
            print(f"{'a block lost and a later one kept':44} {holes:4}")
        if any(case.defers() for case in cases):
            print(f"{'faults that met deferred records':44} {sum(case.deferred > 0 for case in cases):4}")
            print(f"{'deferred records that they met':44} {sum(case.deferred for case in cases):4}")
            print(f"{'records given up by hand':44} {sum(case.given_up for case in cases):4}")
            print(f"{'paused runs':44} {sum(step.is_paused for case in cases for step in case.steps):4}")
        print(f"{len(cases)} faults, {sum(bad.values())} failed, {again} runs repeated, seed {self.options.seed}, {seconds:.0f} s")
        for case in cases:
            if case.wrong:
                print(f"FAILED {case.kind}, {' | '.join(step.faults for step in case.steps)}: {case.wrong}")
                print(f"       see {case.folder}")
            else:
                shutil.rmtree(case.folder)
        if not any(case.wrong for case in cases):
            shutil.rmtree(self.folder)


def sooner(faults):
    """Halves the number of the first call, and moves the later ones of its kind along. With a slow broker or disk one
    call serves several orders, so a run has fewer calls."""
    call, number = re.match(r"(\S+?):(\d+)", faults).groups()
    return re.sub(rf"{re.escape(call)}:(\d+)", lambda m: f"{call}:{int(m[1]) - int(number) // 2}", faults)


def topic_of(case):
    return "orders" if case.processor == "simulate" else "keyed"


def add_old_files(case):
    for name in OLD_FILES:
        with open(os.path.join(case.folder, FOLDER, name), "wb") as f:
            f.truncate(1000000)


def number_rotated_files(case):
    """Gives them the names that the oracle knows. Returns what is wrong, or ""."""
    folder = os.path.join(case.folder, FOLDER)
    names = sorted(fnmatch.filter(os.listdir(folder), ROTATED))
    if not names or set(names) & set(OLD_FILES):
        return f"the limit was not kept: {names}"
    for number, name in enumerate(names, 1):
        os.rename(os.path.join(folder, name), os.path.join(folder, f"{JOURNAL}.{number:04}"))
    return ""


def journal_size(case):
    journal = os.path.join(case.folder, FOLDER, JOURNAL)
    return os.path.getsize(journal) if os.path.exists(journal) else 0


def journal_deferred(case):
    return deferred_lines(read_lines(os.path.join(case.folder, FOLDER, JOURNAL), errors="replace"))


def deferred_records(case):
    """Returns {place: when its time began} for the records whose last line in the journal is a deferred line."""
    return {place: oracle.epoch_ms(line["since"]) for place, line in journal_deferred(case).items()}


def lose_blocks(path, keep, size, rng):
    """Loses about half of the blocks that are not durable: they get zeros or the content of an earlier block. Returns
    how many lost blocks have a kept one after them."""
    starts = range(keep - keep % BLOCK_BYTES, size, BLOCK_BYTES)
    lost = [start for start in starts if rng.random() < 0.5]
    with open(path, "r+b") as f:
        whole = f.read()
        for start in lost:
            low, high = max(start, keep), min(start + BLOCK_BYTES, size)
            older = rng.randrange(0, start, BLOCK_BYTES) if start > 0 and rng.random() < 0.5 else None
            old = bytes(BLOCK_BYTES) if older is None else whole[older : older + BLOCK_BYTES]
            f.seek(low)
            f.write(old[low - start : high - start])
    kept = max((start for start in starts if start not in lost), default=0)
    return sum(start < kept for start in lost)


def read_lines(path, errors="strict"):
    if not os.path.exists(path):
        return []
    with open(path, encoding="utf-8", errors=errors) as f:
        return f.read().splitlines()


def note_durable(log, journal):
    """An earlier run has synced the journal. The next one may be killed before it logs that itself."""
    with open(log, "a", encoding="utf-8") as f:
        f.write(f"durable {JOURNAL} {os.path.getsize(journal)}\n")


def durable_size(log):
    """Returns how much of the journal is durable. The part that existed at the start, a whole number of lines, was
    logged as durable, too."""
    size = 0
    for line in read_lines(log):
        if line.startswith(f"durable {JOURNAL} "):
            size = int(line.split()[2])
    return size


def has_fallen(faults, log):
    """True if each fault met a call. Beside a kill, one that fails all calls (+0) need not: two threads decide whether
    the tracker stores an offset before it."""
    hits = collections.Counter(line.split()[1] for line in log if line.startswith("hit "))
    needed = [fault for fault in faults.split() if "+0:" not in fault] or faults.split()
    return not collections.Counter(fault.split("@")[0] for fault in needed) - hits


def counted(runner, processor="simulate"):
    """Counts the calls in a run without faults: {(function, name): n}."""
    return counted_steps(runner, Case("count", [Step()], processor=processor))[0]


def counted_steps(runner, case):
    """The same for each run of a case."""
    runner.run_case(case)
    if case.wrong:
        sys.exit(f"a run without faults: {case.wrong}")
    logs = [read_lines(os.path.join(case.folder, f"faults.{n}")) for n in range(1, len(case.steps) + 1)]
    return [{(word[1], word[3]): int(word[2]) for word in map(str.split, log) if word[0] == "call"} for log in logs]


class Maker:
    """Makes the cases of each group."""

    def __init__(self, runner, options):
        self.runner = runner
        self.options = options
        self.random = random.Random(options.seed)
        self.calls = counted(runner)
        self.sure = 0.9  # share of these calls that happen in every run

    def numbers(self, function, name, few, fsync="group"):
        """Returns the numbers of the calls that get the fault. Leaves out the last calls, which the next run may not
        reach."""
        n = self.calls.get((function, name), 0)
        sure = n if n < 8 else int(n * self.sure)
        if (function, name) == ("fdatasync", JOURNAL):
            # With `always` there are as many as writes. With `group` the timing decides how many lines share one.
            sure = self.calls["write", JOURNAL] * 9 // 10 if fsync == "always" else n // 2
        if not self.options.all:
            return sorted(self.random.sample(range(1, sure + 1), min(few, sure)))
        later = range(ALL_UP_TO + 1, sure + 1)
        return list(range(1, min(sure, ALL_UP_TO) + 1)) + sorted(self.random.sample(later, min(LATER, len(later))))

    def each(self, function, name, what, few, **step):
        for n in self.numbers(function, name, few, step.get("fsync", "group")):
            fault = f"{function}@{name}:{n}:{what}"
            yield Case(f"{function} {name} {what}", [Step(faults=fault, **step)], is_any_call=True)

    def each_fsync(self, what, few, **step):
        """For the journal, with an fsync for each line and with a shared one."""
        for fsync in ("always", "group"):
            for case in self.each("fdatasync", JOURNAL, what, few, fsync=fsync, **step):
                case.kind += f", {fsync}"
                yield case

    # ---- groups

    def journal(self):
        blocks = {BLOCKED: 1, UNBLOCKED: 1}
        quiet = {BLOCKED: 0}
        yield from self.each("write", JOURNAL, "ENOSPC", 4, logs=blocks)
        yield from self.each("write", JOURNAL, "EDQUOT", 1, logs=blocks)
        yield from self.each("write", JOURNAL, "short", 3, logs=quiet)
        yield from self.each("write", JOURNAL, "EINTR", 2, logs=quiet)
        yield from self.each("write", JOURNAL, "EIO", 4, status=(1,), says=r"journal: write .*tracker\.events: Input/output error")
        yield from self.each_fsync("EIO", 3, status=(1,), says=r"journal: fdatasync .*tracker\.events: Input/output error")
        yield from self.each_fsync("ENOSPC", 1, status=(1,), says="journal: fdatasync .*: No space left")
        for n in self.numbers("write", JOURNAL, 3):
            fault = f"write@{JOURNAL}:{n}:short write@{JOURNAL}:{n + 1}:ENOSPC"
            yield Case("write tracker.events short, then ENOSPC", [Step(faults=fault, logs=blocks)], is_any_call=True)
        for n in self.numbers("write", JOURNAL, 2):
            fault = f"write@{JOURNAL}:{n}:short write@{JOURNAL}:{n + 1}:ENOSPC ftruncate@{JOURNAL}:1:EIO"
            cut = Step(faults=fault, status=(1,), says=r"journal: cut .*tracker\.events: Input/output error")
            yield Case("ftruncate tracker.events EIO, line torn", [cut], is_any_call=True)
        for n in self.numbers("write", JOURNAL, 1)[:ALL_UP_TO:8]:
            step = Step(faults=f"write@{JOURNAL}:{n}+5:ENOSPC", logs=blocks)
            yield Case("write tracker.events ENOSPC five times", [step], is_any_call=True)
        for what, says in (("EMFILE", "Too many open files"), ("EACCES", "Permission denied")):
            refused = rf"^tracker: .*tracker\.events: {says}$"
            yield from self.each("open", JOURNAL, what, 1, status=(1,), says=refused)
            step = Step(faults=f"open@{JOURNAL}:2:{what}", rotations=1, logs={WARNING: 1, REOPENED: 0})
            yield Case(f"open tracker.events {what} at SIGHUP", [step])
        waited = Step(faults=f"open@{JOURNAL}:1+3:ENOSPC", logs={NO_SPACE: 1, SPACE_AVAILABLE: 1})
        yield Case("open tracker.events ENOSPC at the start", [waited])
        for function in ("open", "fsync"):
            step = Step(faults=f"{function}@{FOLDER}:1:EIO", status=(1,), says="folder of .*tracker.events: Input/output error")
            yield Case(f"{function} folder EIO at the start", [step])
        yield Case("SIGHUP, no fault", [Step(rotations=1, logs={REOPENED: 1})])
        yield Case("SIGHUP twice, no fault", [Step(rotations=2)])
        yield from self.rotations()

    def rotations(self):
        """Kills the tracker around a rotation. No offset is stored, so the journal alone decides where the next start
        begins."""
        never = "store@-:1+0:fail"
        points = [("open", JOURNAL, range(2, 4))]
        points += [("fsync", TEMPORARY, range(2, 6)), ("rename", STATE_FILE, range(2, 6))]
        points += [("fsync", FOLDER, range(3, 8)), ("write", TEMPORARY, range(2, 6))]
        for function, name, numbers in points:
            for n in numbers if self.options.all else self.random.sample(numbers, 1):
                for when in ("kill-before", "kill-after"):
                    step = Step(faults=f"{never} {function}@{name}:{n}:{when}", status=KILLED, rotations=2)
                    yield Case(f"two rotations: {function} {name} {when}", [step])
        renamed = f"{JOURNAL}.0001"
        step = Step(faults=f"{never} write@{renamed}:3:kill-within", status=KILLED, rotations=1, hangup=False)
        yield Case("one rotation, before SIGHUP: write kill-within", [step])

    def limits(self):
        """Two old files go at the start, and the third one after the first rotation."""
        never = "store@-:1+0:fail"
        points = [("rename", ROTATED, 1), ("open", JOURNAL, 2), ("unlink", ROTATED, 1), ("unlink", ROTATED, 3)]
        saves = [(function, name, n) for function, name in (("rename", STATE_FILE), ("fsync", FOLDER)) for n in range(2, 5)]
        for function, name, n in points + (saves if self.options.all else self.random.sample(saves, 1)):
            for when in ("kill-before", "kill-after"):
                step = Step(faults=f"{never} {function}@{name}:{n}:{when}", status=KILLED)
                yield Case(f"limit: {function} {name} {when}", [step], has_limit=True)
        for function, name, n in points:
            says = "" if function == "open" else "could not be rotated or deleted"
            step = Step(faults=f"{function}@{name}:{n}:EIO", says=says)
            yield Case(f"limit: {function} {name} EIO", [step, Step()], has_limit=True)

    def others(self):
        yield from self.state_file()
        yield from self.torn()
        yield from self.each("open", LOG, "EACCES", 1, status=(1,), says=r"tracker\.log: Permission denied")
        for what in ("ENOSPC", "EIO", "short", "EINTR"):
            yield from self.each("write", LOG, what, 1)
        for what in ("produce", "report"):
            yield from self.each(what, "-", "fail", 1)
        # The next start stores the last offset of each partition.
        for case in self.each("store", "-", "fail", 1):
            case.steps.append(Step())
            yield case
        again = Step(faults="report@-:1+3:fail")
        yield Case("report fail three times", [again])

    def state_file(self):
        warns = {WARNING: None}
        faults = [("open", "EMFILE"), ("write", "ENOSPC"), ("write", "EIO"), ("fsync", "EIO")]
        for function, what in faults:
            yield from self.each(function, TEMPORARY, what, 1, logs=warns)
        # Where the file cannot be replaced, the tracker writes over it, and warns only if there is none yet.
        for function, name in (("open", TEMPORARY), ("rename", STATE_FILE)):
            for n, times in ((1, None), (2, 0)):
                step = Step(faults=f"{function}@{name}:{n}:EACCES", logs={WARNING: times})
                yield Case(f"{function} {name} EACCES", [step])
        yield from self.each("write", TEMPORARY, "short", 1, logs={WARNING: 0})
        yield from self.each("write", TEMPORARY, "EINTR", 1, logs={WARNING: 0})
        for function in ("open", "fsync"):
            for n in range(2, self.calls[function, FOLDER] + 1):
                step = Step(faults=f"{function}@{FOLDER}:{n}:EIO", logs=warns)
                yield Case(f"{function} folder EIO, state file", [step], is_any_call=True)  # written once a second
        always = f"rename@{STATE_FILE}:1+0:EIO"
        yield Case("rename tracker.events.state EIO each time", [Step(faults=always, logs=warns), Step()])
        killed = Step(faults=f"write@{JOURNAL}:25:kill-after", status=KILLED)
        for fault in (f"open@{STATE_FILE}:1:EACCES", f"pread@{STATE_FILE}:1:EIO"):
            yield Case("state file not readable", [killed, Step(faults=fault, logs={STATE_NOT_USED: 1})])

    def torn(self):
        """The journal ends with a torn line. Then moving the torn line aside fails."""
        tear = Step(faults=f"write@{JOURNAL}:20:kill-within", status=KILLED)
        # On a full disk the tracker waits, and leaves no incomplete file.
        for function, name, what in (("open", TORN, "ENOSPC"), ("write", TORN, "ENOSPC"), ("ftruncate", JOURNAL, "EDQUOT")):
            logs = {NO_SPACE: 1, SPACE_AVAILABLE: 1, TORN_MOVED: 1}
            waited = Step(faults=f"{function}@{name}:1+3:{what}", logs=logs, torn=1)
            yield Case(f"torn line: {function} {name} {what}", [tear, waited])
        for what in ("short", "EINTR"):
            yield Case(f"torn line: write {TORN} {what}", [tear, Step(faults=f"write@{TORN}:1:{what}", torn=1)])
        faults = [("open", TORN, 1, "EACCES"), ("write", TORN, 1, "EIO")]
        faults += [("fsync", TORN, 1, "EIO"), ("fsync", FOLDER, 2, "EIO"), ("ftruncate", JOURNAL, 1, "EIO")]
        faults += [("fsync", JOURNAL, 1, "EIO"), ("pread", JOURNAL, 2, "EIO")]
        for function, name, n, what in faults:
            failed = Step(faults=f"{function}@{name}:{n}:{what}", status=(1,), says="tracker.events")
            yield Case(f"torn line: {function} {name} {what}", [tear, failed, Step(torn=1)])
        # Reads before the length in the state file: if it has offsets, the tracker then reads the whole journal.
        yield Case("torn line: pread tracker.events EIO", [tear, Step(faults=f"pread@{JOURNAL}:1:EIO", status=(0, 1))])
        for function, name in (("write", TORN), ("fsync", TORN), ("ftruncate", JOURNAL), ("fsync", JOURNAL)):
            for when in ("kill-before", "kill-after"):
                step = Step(faults=f"{function}@{name}:1:{when}", status=KILLED)
                yield Case(f"torn line: {function} {name} {when}", [tear, step])

    def kills(self, power_share=0):
        points = [("fetch", "-"), ("produce", "-"), ("report", "-"), ("store", "-"), ("commit", "-"), ("close", "-")]
        points += [("write", JOURNAL), ("fdatasync", JOURNAL), ("write", TEMPORARY), ("fsync", TEMPORARY)]
        points += [("rename", STATE_FILE), ("fsync", FOLDER)]
        for function, name in points:
            for when in ("kill-before", "kill-after"):
                yield from self.kill(function, name, when, power_share)
        for name in (JOURNAL, TEMPORARY):
            yield from self.kill("write", name, "kill-within", power_share)

    def kill(self, function, name, when, power_share):
        # These calls do not depend on how often fsync is called. So it can be rare, which makes more data vulnerable.
        is_steady = function in ("fetch", "produce", "report") or (function, name) == ("write", JOURNAL)
        if (function, name) == ("fdatasync", JOURNAL):
            cases = self.each_fsync(when, 1, status=KILLED)
        else:
            cases = self.each(function, name, when, 3 if is_steady else 1, status=KILLED)
        for case in cases:
            case.power = self.random.choice((TAIL, BLOCKS)) if self.random.random() < power_share else ""
            case.kind += {TAIL: ", power lost", BLOCKS: ", power and blocks lost"}.get(case.power, "")
            if case.power and is_steady:
                case.steps[0].fsync_ms = 300
            yield case

    def power(self):
        yield from self.kills(1)

    def either(self):
        yield from self.kills(0.5)

    # ---- the user's code

    def command(self):
        yield from self.own_code("command")
        deaths = [(how, n) for how in ("unread", "read", "noted", "answering", "exit", "closing") for n in (1, 5)]
        for how, n in deaths if self.options.all else self.random.sample(deaths, 6):
            ended = {COMMAND_ENDED: None}
            case = Case(f"command dies: {how}", [Step(logs=ended)], processor="command", rates=f"{RATES},{how}={n}")
            yield case

    def http(self):
        self.runner.start_endpoint(RATES)
        yield from self.own_code("http")

    def own_code(self, processor):
        """The number of calls depends on timing."""
        self.calls, self.sure = counted(self.runner, processor), 0.5
        cases = [*self.own_code_kills(), *self.own_code_failures()]
        for case in cases:
            case.kind = f"{processor}: {case.kind}"
            case.processor = processor
        yield from cases

    def own_code_kills(self):
        points = [("fetch", "-"), ("ask", "-"), ("answer", "-"), ("produce", "-"), ("report", "-"), ("store", "-")]
        points += [("commit", "-"), ("write", JOURNAL), ("fdatasync", JOURNAL)]
        for function, name in points:
            whens = ["kill-before", "kill-after"]
            for when in whens if self.options.all else [self.random.choice(whens)]:
                yield from self.each(function, name, when, 1, status=KILLED)
        yield from self.each("write", JOURNAL, "kill-within", 1, status=KILLED)

    def own_code_failures(self):
        yield from self.each("write", JOURNAL, "ENOSPC", 1, logs={BLOCKED: 1, UNBLOCKED: 1})
        yield from self.each("write", JOURNAL, "short", 1, logs={BLOCKED: 0})
        for what in ("produce", "report"):
            yield from self.each(what, "-", "fail", 1)

    # ---- with retry.keep_trying

    def deferred(self):
        """Each case takes three runs. So a call gets its fault with only one of the processors, and without --all only
        a few cases are left: one for each processor, run and kind of fault."""
        self.runner.start_endpoint(DEFERRING_RATES)
        self.sure = 0.5
        with_dlq = itertools.cycle((True, True, False))
        for half, processor in enumerate(("command", "http")):
            steps = [Step(keep_trying_ms=LONG_MS), Step(keep_trying_ms=LONG_MS)]
            runs = counted_steps(self.runner, Case("count", steps, processor=processor, rates=DEFERRING_RATES))
            for run, self.calls in enumerate(runs):
                for kind in (self.deferring_kills(0), self.deferring_kills(1), self.deferring_failures(run)):
                    cases = list(kind)
                    for case in cases[half::2] if self.options.all else self.random.sample(cases, 1):
                        yield self.defer(case, processor, run, next(with_dlq))

    def deferring_kills(self, power_share):
        for function in ("ask", "answer"):
            for when in ("kill-before", "kill-after"):
                yield from self.kill(function, "-", when, power_share)
        yield from self.kills(power_share)

    def deferring_failures(self, run):
        yield from self.each("write", JOURNAL, "ENOSPC", 3, logs={BLOCKED: 1, UNBLOCKED: 1})
        if not self.options.all:
            return
        yield from self.each("write", TEMPORARY, "ENOSPC", 1, logs={WARNING: None})
        yield from self.each_fsync("EIO", 1, status=(1,), says="Input/output error")
        for what in ("produce", "report", "store"):
            yield from self.each(what, "-", "fail", 1)
        if run > 0:
            for fault in (f"open@{STATE_FILE}:1:EACCES", f"pread@{STATE_FILE}:1:EIO"):
                yield Case("state file not readable", [Step(faults=fault, logs={STATE_NOT_USED: 1})])

    def defer(self, case, processor, run, has_dlq):
        """Makes the only step of the case the first or the second of three runs."""
        steps = [Step(keep_trying_ms=LONG_MS), Step(keep_trying_ms=LONG_MS), Step(keep_trying_ms=self.random.choice((0, SHORT_MS)))]
        steps[run] = dataclasses.replace(case.steps[0], keep_trying_ms=LONG_MS)
        is_about_dlq = steps[run].faults.startswith(("produce", "report"))
        has_actions = self.random.random() < 0.7
        if has_actions and self.random.random() < 0.4:
            steps.insert(2, Step(keep_trying_ms=LONG_MS, is_paused=True, status=(1,), says="paused"))
        kind = f"{('deferring', 'taking over')[run]}: {case.kind}"
        return dataclasses.replace(case, kind=kind, steps=steps, processor=processor, rates=DEFERRING_RATES,
                                   has_dlq=has_dlq or is_about_dlq, has_actions=has_actions)


GROUPS = ("journal", "others", "kills", "power", "either", "limits", "command", "http", "deferred")


def main():
    parser = argparse.ArgumentParser(description="one fault per run of the tracker")
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--seed", type=int, default=int.from_bytes(os.urandom(2), "big"))
    parser.add_argument("--jobs", type=int, help="cases at the same time (default: 6, or 14 with --all)")
    parser.add_argument("--only", default="", help="cases whose kind holds this text")
    parser.add_argument("--broker", required=True)
    parser.add_argument("--work", required=True)
    parser.add_argument("--library", default=os.path.join(ROOT, "build", "faults.so"))
    parser.add_argument("groups", nargs="+", choices=GROUPS)
    options = parser.parse_args()
    options.jobs = options.jobs or (14 if options.all else 6)  # only the short run shares the cores with other tests
    options.json = options.seed % 2 == 1
    options.work = os.path.realpath(options.work)
    options.library = os.path.realpath(options.library)
    runner = Runner(options)
    try:
        maker = Maker(runner, options)
        cases = [case for group in options.groups for case in getattr(maker, group)() if options.only in case.kind]
        counts = ", ".join(f"{function} {name} {n}" for (function, name), n in sorted(maker.calls.items()))
        print(f"calls in a run without faults: {counts}")
        return 0 if runner.run(cases) else 1
    finally:
        runner.close()


if __name__ == "__main__":
    sys.exit(main())
