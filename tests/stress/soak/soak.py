#!/usr/bin/env python3
"""Runs the real programs and a real Kafka under many random faults, then checks the results with the oracle.

    soak.py [--minutes N] [--seed S] [--brokers N] [--assignor NAME] [--processor KIND[,KIND]] [--folder DIR] [--keep]
            [--keep-trying SECONDSs|off] [--no-dlq] [--light]

Producers send orders all the time, some of them in transactions. Trackers are killed, stopped and frozen; up to three
more join the group, some as static members. Journals are rotated, and their disk is filled and freed. Brokers are
killed, slow, frozen, or cut off from the controller. Leaders move, and the topic gets new partitions; some partitions
have one replica, some two. The seed determines all faults; each kind has random numbers of its own.

Smaller topics have a tracker each (sides.py): one is compacted, two are deleted and created again within a moment, and
the broker of another one is restored from an earlier copy of its disk. The processor is `simulate`, or wild.py as a
command or an endpoint, which is killed, too. With both kinds each start of a tracker uses one of them, so that the
trackers of a group differ. The time has parts with alternating assignors. A group cannot change its assignor while it
has members, so all trackers stop between two parts.

--keep-trying sets retry.keep_trying, except for the compacted topic, where it is off. With wild.py and without `off`, more
orders fail, and a part lasts until a kill, a long freeze, a full disk and each action have met a tracker with deferred records. The actions are
those of a person who gives up and retries orders of the main topic, and pauses its trackers. With --no-dlq, the
trackers of the main topic have dlq.enabled: false. --light saves time and processor: it leaves out the smaller topics, the
bursts, the faults of brokers and the orders that hang, and the other faults come sooner.

At the end a tracker drains the topic, and oracle.py checks the journals. The last lines are the figures, as a
Markdown table, and the path of the evidence. The evidence is kept after an error, or with --keep. Needs
bin/producer, bin/tracker, build/kafka-transact, build/kafka-topic, kcat and Java. The disk is filled only if the program
runs as root and may mount a file system.

Exit status: 0 all is well, 1 something is wrong, 2 it could not run.
"""

import argparse
import concurrent.futures
import heapq
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
ORACLE = os.path.join(HERE, "oracle.py")

sys.path.insert(0, HERE)
sys.dont_write_bytecode = True
from on_call import OnCall, deferred_lines  # noqa: E402
from oracle import DUMP_FORMAT, JSON_SETTINGS  # noqa: E402
from parts import (  # noqa: E402
    DEFAULT_KEEP_TRYING_MS, DEFERRING_RATES, HEALING_RATES, PARTITIONS, SESSION_MAX_MS, SETTINGS, Brokers, CannotRun, OwnCode,
    Producers, Slot, Transactions, Volume, children, end, now_ms, plain_order,
)
from sides import Compacted, OfOneDay, Recreated, Restored  # noqa: E402

TOPIC, LETTERS = "orders", "orders-dlq"
GROUP = "order-tracker-group"

# Seconds between two faults of a kind: mean, shortest, longest.
CLOCKS = {
    "kill": (1.8, 0.1, 6),
    "stop": (20, 5, 60),
    "freeze": (18, 4, 60),
    "join": (6, 1, 20),
    "rotate": (20, 5, 60),
    "fill": (30, 8, 90),
    "burst": (20, 3, 60),
    "broker_kill": (14, 2, 30),
    "broker_freeze": (25, 2, 60),
    "broker_delay": (15, 2, 40),
    "cut_off": (30, 5, 60),
    "elect": (12, 3, 30),
    "grow": (60, 10, 120),
    "transaction_kill": (40, 5, 90),
    "side_kill": (8, 1, 20),
    "restore": (10, 1, 30),
}
ONE_BROKER_CLOCKS = {"broker_kill": (50, 30, 70)}
LIGHT_CLOCKS = {"kill": (3, 1, 6), "stop": (8, 3, 20), "freeze": (5, 2, 20), "join": (3, 1, 10), "rotate": (8, 3, 20), "fill": (8, 3, 30)}
COMMAND_CLOCKS = {"command_kill": (5, 0.5, 20)}
ACTION_CLOCKS = {"give_up": (2, 0.3, 6), "retry_now": (3, 0.5, 8), "pause": (10, 3, 30)}
HTTP_CLOCKS = {"endpoint_kill": (12, 3, 30)}

# With several brokers, trackers have faults for 30 s and none for the next 30 s. A tracker must live, and its group
# must be stable, to notice what happens to the brokers.
HARMED, SPARED = 30, 30

DELAYS = [0, 0.025, 0.05, 0.05]  # seconds each way
MAX_PARTITIONS = 24
ALL_AT_ONCE = 0.1  # share of the broker kills that hit all brokers

# The user's code is slower, so it gets fewer orders per second.
INTERVAL_MS, OWN_CODE_INTERVAL_MS = 1, 4
BURSTS, OWN_CODE_BURSTS = [2000, 5000, 10000, 20000], [500, 1000, 3000]
BURST_KEYS = 50  # for the user's code: one order at a time per key

KINDS = ["command", "http"]
ASSIGNORS = ["range", "cooperative-sticky"]
PART_MINUTES = 5

LOOK_SECONDS = 0.02
STOP_SECONDS = 40  # limit for a tracker to stop
STUCK_SECONDS = 120  # limit between two journal lines, whatever happens
BROKER_SECONDS = 300
DRAIN_SECONDS = 300  # limit between two journal lines while a tracker drains the topic
DRAINS = 3
DEFERRED_DRAINS = 4
# The tracker needs 20 failed orders in a row. But the answers of several workers reach it in another sequence than that of
# their logs.
LOOKS_DOWN_AFTER = 15
MEETING_SECONDS = 300  # limit for a part to go on until its faults have met deferred records
SIDE_SECONDS = 300  # limit for all sides together to journal the rest


# A bug of librdkafka 2.0.2, fixed in 2.3.0: a member of a sticky group aborts if it closes before its first
# assignment.
KNOWN_ABORT = "rd_kafka_sticky_assignor_state_destroy: Assertion"


OF_ORACLE = ["--timeout-ms", str(SETTINGS["processor.timeout_ms"])]


class Interrupted(Exception):
    pass


def log(text):
    print(f"soak: {text}", flush=True)


class Storm:
    def __init__(self, options, folder):
        self.minutes = options.minutes
        self.seed = options.seed
        self.is_json = options.seed % 2 == 1  # the orders are read with order.format json
        self.assignor = options.assignor
        self.folder = folder
        self.brokers = Brokers(folder, options.brokers)
        self.keep_trying_ms = options.keep_trying
        self.has_dlq = not options.no_dlq
        self.is_light = options.light
        rates = {0: "", DEFAULT_KEEP_TRYING_MS: HEALING_RATES}.get(self.keep_trying_ms, DEFERRING_RATES)
        rates += ",hang-once=0,hang-always=0" if self.is_light else ""
        self.own_code = OwnCode(folder, options.processor, options.seed, rates) if options.processor else None
        self.unmet = set()  # the faults that have yet to meet deferred records in this part
        self.clocks = {**CLOCKS, **(ONE_BROKER_CLOCKS if options.brokers == 1 else {})}
        if self.is_light:
            self.clocks = dict(LIGHT_CLOCKS)
        for kind, clocks in (("command", COMMAND_CLOCKS), ("http", HTTP_CLOCKS)):
            self.clocks |= clocks if kind in options.processor else {}
        if self.keep_trying_ms:
            self.clocks |= ACTION_CLOCKS
        self.worker = concurrent.futures.ThreadPoolExecutor(1)  # for requests to brokers, which may take long
        self.partition_count = PARTITIONS
        self.volume = None
        self.slots = []
        self.sides = []
        self.transactions = None
        self.producers = None
        self.queue = []  # heap of (when, number, what)
        self.numbers = 0
        self.rngs = {}
        self.counts = {}
        self.problems = []
        self.is_full = False
        self.began = time.monotonic()
        self.last_size = 0
        self.grown_at = self.began
        self.faults = open(os.path.join(folder, "faults.log"), "w", buffering=1)

    # ---- helpers

    def rng(self, kind):
        return self.rngs.setdefault(kind, random.Random(f"{self.seed}/{kind}"))

    def note(self, text):
        self.faults.write(f"{time.time():.3f} {time.monotonic() - self.began:8.2f} {text}\n")

    def count(self, what):
        self.counts[what] = self.counts.get(what, 0) + 1

    def meet(self, fault, slot):
        """Counts the fault if the tracker has deferred records."""
        if slot.keep_trying_ms and slot in self.slots and slot.has_deferred():
            self.count(f"{fault} with deferred records")
            self.unmet.discard(fault)

    def problem(self, text):
        self.note(f"PROBLEM {text}")
        log(f"problem: {text}")
        self.problems.append(text)

    def after(self, seconds, what):
        self.numbers += 1
        heapq.heappush(self.queue, (time.monotonic() + seconds, self.numbers, what))

    def wind_up(self, kind):
        """Schedules the faults of one kind. A fault that is not possible now is tried again soon."""
        mean, low, high = self.clocks[kind]
        rng = self.rng(kind)

        def ring():
            done = self.are_spared(kind) or getattr(self, kind)(rng)
            self.after(min(max(rng.expovariate(1 / mean), low), high) if done else LOOK_SECONDS, ring)

        self.after(rng.uniform(low, mean), ring)

    def all_slots(self):
        return self.slots + [side.slot for side in self.sides]

    def are_spared(self, kind):
        """Returns True while trackers have no faults of this kind."""
        if len(self.brokers.nodes()) == 1 or kind not in ("kill", "stop", "freeze", "join"):
            return False
        return (time.monotonic() - self.began) % (HARMED + SPARED) > HARMED

    def running_slots(self):
        return [s for s in self.slots if s.is_running() and not s.is_stopping()]

    def start_slot(self, slot, *more):
        slot.start(*more)
        self.count(f"starts with {slot.assignor}")
        self.count(f"starts with {slot.kind}")
        if slot.is_static:
            self.count("starts as a static member")

    # ---- faults: each method returns True if it caused one

    def kill(self, rng):
        slots = self.running_slots()
        if not slots:
            return False
        slot = slots[0] if rng.random() < 0.7 else rng.choice(slots)
        if slot.is_spared():
            return False
        self.kill_slot(slot)
        return True

    def kill_slot(self, slot):
        has_journaled = slot.kill()
        self.meet("kills", slot)
        self.count("kills of a tracker")
        self.count("kills of a tracker with lines" if has_journaled else "kills of a tracker without lines")
        self.note(f"kill {slot.name} journaled={has_journaled}")

    def stop(self, rng):
        slots = [s for s in self.running_slots() if not s.is_frozen]
        if not slots:
            return False
        self.begin_stop(rng.choice(slots))
        return True

    def begin_stop(self, slot):
        slot.note_rss()
        slot.signal(signal.SIGTERM)
        slot.stop_deadline = time.monotonic() + STOP_SECONDS
        self.count("stops of a tracker")
        self.meet("stops", slot)
        self.note(f"stop {slot.name}")

    def freeze(self, rng):
        is_needed = "long freezes" in self.unmet
        slots = [s for s in self.running_slots() if not s.is_frozen and (not is_needed or s.is_deferring())]
        if not slots:
            return False
        slot = rng.choice(slots)
        is_long = rng.random() < 0.5 or is_needed
        seconds = rng.uniform(3.5, 7) if is_long else rng.uniform(0.1, 1)
        process = slot.process
        if self.own_code:
            self.own_code.note(f"F {slot.name} {now_ms()} {now_ms() + int(1000 * seconds) + 1000}")
        process.send_signal(signal.SIGSTOP)
        slot.is_frozen = True
        self.count("freezes beyond the session" if is_long else "freezes within the session")
        self.meet("long freezes" if is_long else "short freezes", slot)
        self.note(f"freeze {slot.name} {seconds:.2f} s")

        def thaw():
            if process.poll() is None:
                process.send_signal(signal.SIGCONT)
            if slot.process is process:
                slot.is_frozen = False

        self.after(seconds, thaw)
        return True

    def join(self, rng):
        slots = [s for s in self.slots[1:] if not s.is_wanted and not s.is_running()]
        if not slots:
            return True
        slot = rng.choice(slots)
        slot.is_wanted = True
        self.start_slot(slot)
        self.count("joins of a further tracker")
        if sum(s.is_running() for s in self.slots) == len(self.slots):
            self.count("joins as the fourth")
        self.note(f"join {slot.name}")
        by_kill = rng.random() < 0.4

        def leave():
            slot.is_wanted = False
            if not slot.is_running() or slot.is_stopping():
                return
            if by_kill:
                self.kill_slot(slot)
            elif not slot.is_frozen:
                self.begin_stop(slot)

        self.after(rng.uniform(4, 20), leave)
        return True

    def rotate(self, rng):
        slots = [s for s in self.slots if s.size() > 0]
        if not slots:
            return False
        slot = slots[0] if rng.random() < 0.7 else rng.choice(slots)
        slot.rotate()
        self.count("rotations")
        self.note(f"rotate {slot.name} to {slot.rotations:04d}")
        return True

    def fill(self, rng):
        if not self.volume.kind or self.is_full:
            return True
        if "full disks" in self.unmet and not self.slots[0].is_deferring():
            return False
        self.meet("full disks", self.slots[0])
        left = rng.choice([0, 0, 4096, 65536])
        self.volume.fill(left)
        self.is_full = True
        self.count("full disks")
        self.note(f"full disk, {left} bytes left")
        self.after(rng.uniform(1, 6), self.free)
        return True

    def free(self):
        self.volume.free()
        self.is_full = False
        self.note("disk freed")

    def broker_kill(self, rng):
        """Kills one of the running brokers, but not the last of several; sometimes all."""
        up = self.brokers.up()
        is_all = rng.random() < ALL_AT_ONCE and len(up) == len(self.brokers.nodes())
        if len(up) < min(2, len(self.brokers.nodes())) or self.brokers.needs_rest():
            return False
        for node in up if is_all else [rng.choice(up)]:
            self.kill_broker(node, rng)
        if is_all:
            self.count("kills of all brokers at once")
        return True

    def kill_broker(self, node, rng):
        self.brokers.kill(node)
        self.count("kills of a broker")
        self.note(f"kill broker {node.id}")
        self.after(rng.uniform(0.2, 8), lambda: self.brokers.resume(node))

    def restore(self, rng):
        side = self.sides[-1]
        if not side.is_due.is_set():
            return False
        if side.node not in self.brokers.down:
            self.kill_broker(side.node, rng)
        side.restore()
        self.count("restored disks")
        self.note(f"restored {side.topic} on broker {side.node.id}")
        return True

    def broker_freeze(self, rng):
        """Connections to the broker stay open but carry nothing. The controller does not notice."""
        nodes = [n for n in self.brokers.nodes() if n not in self.brokers.frozen]
        if not nodes:
            return False
        node, seconds = rng.choice(nodes), rng.uniform(1, 20)
        node.proxy.freeze()
        self.brokers.frozen.add(node)
        self.count("freezes of a broker's connections")
        self.note(f"freeze broker {node.id} {seconds:.2f} s")

        def thaw():
            node.proxy.thaw()
            self.brokers.frozen.discard(node)

        self.after(seconds, thaw)
        return True

    def broker_delay(self, rng):
        node = rng.choice(self.brokers.nodes())
        node.proxy.delay = rng.choice(DELAYS)
        self.count("changes of a broker's latency")
        self.note(f"broker {node.id} is late by {node.proxy.delay} s each way")
        return True

    def cut_off(self, rng):
        nodes = [n for n in self.brokers.nodes() if n.wall and not n.is_cut_off()]
        if not nodes:
            return True
        node, seconds = rng.choice(nodes), rng.uniform(5, 15)
        node.cut_off()
        self.count("brokers cut off from their controller")
        self.note(f"cut off broker {node.id} {seconds:.2f} s")
        self.after(seconds, node.join_again)
        return True

    def ask_brokers(self, what, question):
        """Runs the question in the worker's thread. An unavailable controller is no problem of the product."""
        def ask():
            try:
                self.note(f"{what}: {question()}")
            except OSError as e:
                self.note(f"{what}: {e}")

        self.worker.submit(ask)

    def elect(self, rng):
        del rng

        def question():
            moved = self.brokers.cluster.elect(TOPIC)
            self.counts["leaders moved by elections"] = self.counts.get("leaders moved by elections", 0) + moved
            self.count("elections")
            return f"{moved} leaders moved"

        self.ask_brokers("election", question)
        return True

    def grow(self, rng):
        """Adds a partition with one replica, like the first one."""
        if self.partition_count >= MAX_PARTITIONS:
            return True
        node = rng.choice(self.brokers.nodes())

        def question():
            self.partition_count = self.brokers.cluster.grow(TOPIC, [[node.id]])
            self.count("growths of the topic")
            return f"{self.partition_count} partitions"

        self.ask_brokers("growth", question)
        return True

    def transaction_kill(self, rng):
        if self.transactions.process.poll() is not None:
            return False
        self.transactions.kill()
        self.count("kills of the transactional producer")
        self.note("kill transactional producer")
        self.after(rng.choice([0, rng.uniform(0, 12)]), self.transactions.start)
        return True

    def side_kill(self, rng):
        slots = [side.slot for side in self.sides if side.slot.is_running()]
        if not slots:
            return False
        slot = rng.choice(slots)
        slot.is_wanted = False
        self.kill_slot(slot)

        def resume():
            slot.is_wanted = True
            self.restart(slot)

        self.after(rng.choice([0, 0.5, 12]), resume)
        return True

    def command_kill(self, rng):
        """Whatever it is doing."""
        running = [s for s in self.all_slots() if s.is_running() and s.kind == "command"]
        copies = [pid for s in running for pid in children(s.process.pid)]
        if not copies:
            return False
        pid = rng.choice(copies)
        self.own_code.note(f"C {now_ms()}")
        try:
            os.kill(pid, signal.SIGKILL)
        except ProcessLookupError:
            return False
        self.count("kills of a command")
        self.note(f"kill command {pid}")
        return True

    def endpoint_kill(self, rng):
        """Connections are refused for a while."""
        if not self.own_code.process:
            return False
        self.own_code.kill_endpoint()
        self.count("kills of the endpoint")
        self.note("kill endpoint")
        self.after(rng.choice([0, rng.uniform(0.2, 4)]), self.own_code.start_endpoint)
        return True

    # ---- actions

    def told(self, rng, slot):
        """Returns those who get an action that is meant for this tracker: mostly all, since its partitions move."""
        slots = self.slots if rng.random() < 0.7 else [slot]
        return [OnCall(s.events, GROUP) for s in slots if not (self.is_full and s is self.slots[0])]

    def choose_deferred(self, rng, action):
        """Returns a tracker, and the lines of some of its deferred records; perhaps none."""
        slot = rng.choice([s for s in self.slots if s.has_deferred()] or self.slots)
        lines = list(deferred_lines(slot.recent_lines()).values())
        lines = rng.sample(lines, min(len(lines), rng.choice([1, 3, 20])))
        if lines:
            self.meet(action, slot)
            self.note(f"{action} at {slot.name}: {[(line['kafka_partition'], line['kafka_offset']) for line in lines]}")
        return slot, lines

    def give_up(self, rng):
        slot, lines = self.choose_deferred(rng, "give-ups")
        for person in self.told(rng, slot):
            person.give_up(lines)
        return True

    def retry_now(self, rng):
        slot, lines = self.choose_deferred(rng, "retries")
        is_all = rng.random() < 0.3
        for person in self.told(rng, slot):
            if is_all:
                person.retry_all()
            else:
                person.retry(lines)
        return True

    def pause(self, rng):
        """The pause ends by itself, or somebody ends it sooner."""
        slots = [s for s in self.running_slots() if "pauses" not in self.unmet or s.is_deferring()]
        if not slots or self.is_full:
            return False
        slot, seconds, is_resumed = rng.choice(slots), rng.uniform(0.3, 4), rng.random() < 0.5
        for person in self.told(rng, slot):
            person.pause(3600 if is_resumed else seconds)
        self.meet("pauses", slot)
        self.note(f"pause at {slot.name} {seconds:.2f} s")
        if is_resumed:
            self.after(seconds, self.resume)
        return True

    def resume(self):
        if self.is_full:
            self.after(LOOK_SECONDS, self.resume)
            return
        for slot in self.slots:
            OnCall(slot.events, GROUP).resume()
        self.note("resume")

    # ---- bursts

    def burst(self, rng):
        if self.own_code:
            self.produce_keys(rng, rng.choice(OWN_CODE_BURSTS))
        else:
            self.producers.start("-n", str(rng.choice(BURSTS)), "--interval-ms", "0")
        self.count("bursts of orders")

        # A kill during a large write tears a line.
        def kill_at_work():
            if self.are_spared("kill"):
                return
            slots = [s for s in self.running_slots() if not s.is_frozen]
            if slots:
                self.kill_slot(rng.choice(slots))

        for _ in range(2):
            self.after(rng.uniform(0.3, 4), kill_at_work)
        return True

    def produce_keys(self, rng, count):
        """Sends many orders of a few keys. Orders of one key are in the same partition and wait for each other."""
        path = os.path.join(self.folder, f"burst-{self.producers.started + 1}")
        with open(path, "w") as f:
            f.writelines(plain_order(f"burst-{rng.randrange(BURST_KEYS)}", n) for n in range(1, count + 1))
        self.producers.start("--input", path, "--interval-ms", "0")

    # ---- checks

    def check_slot(self, slot):
        if slot.process is None:
            return
        if slot.is_running():
            if slot.is_stopping() and time.monotonic() > slot.stop_deadline:
                self.problem(f"tracker {slot.name} did not stop within {STOP_SECONDS} s")
                self.write_stacks(slot)
                slot.kill()
            return
        status, process = slot.process.returncode, slot.process
        slot.process = None
        if slot.was_early and status in (-signal.SIGTERM, -signal.SIGHUP):
            self.count("signals before a tracker had begun")
        elif status == -signal.SIGABRT and KNOWN_ABORT in slot.last_words():
            self.count("aborts in librdkafka's assignor")
            self.note(f"tracker {slot.name} ended by itself: {slot.last_words()}")
        elif slot.is_stopping():
            if status != 0:
                self.problem(f"tracker {slot.name} stopped with status {status}: {slot.last_words()}")
        elif status != -signal.SIGKILL:
            self.ended_by_itself(slot, status, process.pid)
        if slot.is_wanted:
            self.after(self.rng("restart").choice([0, 0, 0.1, 0.5]), lambda: self.restart(slot))

    def write_stacks(self, slot):
        """Writes the stacks of a hanging tracker, if gdb is installed."""
        with open(os.path.join(self.folder, f"{slot.name}.stacks"), "w") as f:
            try:
                subprocess.run(["gdb", "-batch", "-p", str(slot.process.pid), "-ex", "thread apply all bt"],
                               stdin=subprocess.DEVNULL, stdout=f, stderr=subprocess.STDOUT, timeout=60)
            except (OSError, subprocess.TimeoutExpired) as e:
                f.write(f"{e}\n")

    def ended_by_itself(self, slot, status, pid):
        words = slot.last_words()
        self.note(f"tracker {slot.name} ended by itself, status {status}: {words}")
        if status == 1 and "No space left" in words:
            self.count("starts refused on a full disk")
        else:
            self.problem(f"tracker {slot.name} (pid {pid}) ended by itself with status {status}: {words}")

    def restart(self, slot):
        if slot.is_wanted and slot.process is None:
            self.start_slot(slot)
            self.count("restarts of a tracker")

    def check_progress(self):
        size = sum(s.size() for s in self.slots) + sum(s.rotations for s in self.slots)
        now = time.monotonic()
        if size != self.last_size or not self.brokers.up() or self.is_full:
            self.last_size, self.grown_at = size, now
        elif now - self.grown_at > STUCK_SECONDS:
            self.problem(f"nothing was journaled for {STUCK_SECONDS} s")
            self.grown_at = now
        if self.brokers.longest_start() > BROKER_SECONDS:
            raise CannotRun("a broker does not come back")
        status = self.transactions.process.poll()
        if status not in (None, -signal.SIGKILL):
            self.problem(f"the transactional producer ended with status {status}")
            self.transactions.start()

    def check_all(self):
        self.brokers.move()
        for slot in self.all_slots():
            slot.note_growth()
            self.check_slot(slot)

    def check_now_and_then(self):
        self.producers.collect()
        for slot in self.slots:
            if slot.is_running():
                slot.note_rss()
            if slot.has_begun_to_spin():
                self.count("endless computing in librdkafka")
                self.note(f"{slot.name} (pid {slot.process.pid}, {slot.assignor}): {slot.cpu.THREAD} computes without end")
            slot.put_away()
        self.check_progress()
        if self.volume.kind and self.volume.share_used() > 0.5 and not self.is_full:
            self.slots[0].rotate()
        self.after(1, self.check_now_and_then)

    # ---- the whole run

    def prepare(self):
        self.volume = Volume(self.folder)
        self.brokers.start()
        cluster = self.brokers.cluster
        nodes = list(cluster.nodes)
        ring = [nodes[p % len(nodes) :] + nodes[: p % len(nodes)] for p in range(PARTITIONS)]
        cluster.create(TOPIC, [ids[: 1 + p % 2] for p, ids in enumerate(ring)])
        cluster.create(LETTERS, [ids[:2] for ids in ring[:3]])
        settings = {"kafka.broker": cluster.address, "kafka.consumer_group": GROUP, "kafka.partitions": PARTITIONS}
        if self.is_json:
            settings |= {**JSON_SETTINGS, "processor.kind": "simulate"}
        if not self.has_dlq:
            settings["dlq.enabled"] = "false"
        for name in "abcd":
            folder = self.volume.folder if name == "a" else os.path.join(self.folder, "trackers", name)
            self.slots.append(Slot(name, folder, self.folder, settings, self.rng(f"slot {name}")))
            self.slots[-1].own_code = self.own_code
            self.slots[-1].keep_trying_ms = self.keep_trying_ms
        self.producers = Producers(self.folder, cluster.address, self.seed)
        self.transactions = Transactions(self.folder, cluster.address, TOPIC, self.seed)
        if self.own_code:
            self.own_code.start_endpoint()
        if not self.is_light:
            self.sides = [Compacted(self), Recreated(self), OfOneDay(self), Restored(self)]

    def parts(self):
        """Returns the assignor and the seconds of each part of the storm."""
        if self.assignor:
            order = [self.assignor]
        else:
            order = self.rng("assignor").sample(ASSIGNORS, 2) * max(1, round(self.minutes / PART_MINUTES / 2))
        return [(assignor, 60 * self.minutes / len(order)) for assignor in order]

    def rage(self, assignor, seconds):
        """Causes faults during one part. The producers run before, during and after it."""
        self.note(f"with {assignor} for {seconds:.0f} s")
        for slot in self.slots:
            slot.assignor = assignor
        self.slots[0].is_wanted = True
        self.start_slot(self.slots[0])
        if self.keep_trying_ms:
            self.unmet = {"kills", "long freezes", "give-ups", "retries", "pauses", *(["full disks"] if self.volume.kind else [])}
        for kind in self.clocks:
            self.wind_up(kind)
        for _ in self.brokers.nodes() if "broker_delay" in self.clocks else ():
            self.broker_delay(self.rng("broker_delay"))
        self.grown_at = time.monotonic()
        self.check_now_and_then()
        finish = time.monotonic() + seconds
        while time.monotonic() < finish + (MEETING_SECONDS if self.unmet else 0):
            while self.queue and self.queue[0][0] <= time.monotonic():
                heapq.heappop(self.queue)[2]()
            self.check_all()
            time.sleep(LOOK_SECONDS)
        if self.unmet:
            self.problem(f"with {assignor}, these faults met no deferred record: {', '.join(sorted(self.unmet))}")

    def calm_down(self):
        """Ends all faults: starts all brokers and stops the running trackers in order."""
        self.queue = []
        self.volume.free()
        self.is_full = False
        if self.keep_trying_ms:
            self.resume()
        self.brokers.calm()
        if self.own_code and not self.own_code.process:
            self.own_code.start_endpoint()
        while self.brokers.starting:
            self.brokers.move()
            if self.brokers.longest_start() > BROKER_SECONDS:
                raise CannotRun("a broker does not come back")
            time.sleep(0.1)
        if self.transactions.process.poll() is not None:
            self.transactions.start()
        for side in self.sides:
            side.slot.is_wanted = True
            self.restart(side.slot)
        for slot in self.slots:
            slot.is_wanted = False
            if slot.is_running():
                slot.process.send_signal(signal.SIGCONT)
                if not slot.is_stopping():
                    self.begin_stop(slot)
        while any(s.process for s in self.slots):
            self.check_all()
            time.sleep(0.05)
        # Killed and static members stay in the group until their sessions end. Until then they keep their partitions,
        # and the next members must support their assignor.
        time.sleep(SESSION_MAX_MS / 1000 + 2)

    def storm(self):
        self.producers.start("--interval-ms", str(OWN_CODE_INTERVAL_MS if self.own_code else INTERVAL_MS))
        self.transactions.start()
        for side in self.sides:
            side.start()
        for assignor, seconds in self.parts():
            self.rage(assignor, seconds)
            self.calm_down()
        for side in self.sides:
            side.is_finishing.set()
        self.producers.stop()
        if not end(self.transactions.process, STOP_SECONDS):
            self.problem("the transactional producer does not stop")

    def drain(self):
        """A single tracker processes the rest. If it fails, that is a problem; another one follows, to show whether
        records are lost."""
        slot, was_locked_out = self.slots[0], False
        for _ in range(DRAINS):
            began_ms = now_ms()
            self.start_slot(slot, "--drain")
            status = self.wait_while_it_grows(slot)
            slot.process = None
            if status == 0:
                return
            # A drain of a few records can fall wholly into one of the endpoint's refusals, and must then end with 1.
            if status == 1 and slot.last_words().endswith(": who are you") and not was_locked_out:
                was_locked_out = True
                continue
            # So must a drain that is left with many orders which always fail, since the handler then counts as down.
            if status == 1 and self.own_code and "accepts none of the remaining orders" in slot.last_words():
                if self.own_code.count_last_failures(slot.name, began_ms) >= LOOKS_DOWN_AFTER:
                    continue
            self.problem(f"the draining tracker ended with status {status}: {slot.last_words()}")

    def drain_deferred(self):
        """A drain gives each deferred record one attempt. Once their time is over, that attempt ends them all. But a
        drain stops reading when the memory for deferred records is full, so the next one may defer further records."""
        if self.keep_trying_ms == DEFAULT_KEEP_TRYING_MS:
            self.slots[0].keep_trying_ms = 1000
        for _ in range(DEFERRED_DRAINS):
            if not self.slots[0].has_deferred():
                return
            time.sleep(self.slots[0].keep_trying_ms / 1000 + 1)  # an order's time begins with a whole second
            self.drain()
        if self.slots[0].has_deferred():
            self.problem(f"records are still deferred after {DEFERRED_DRAINS} drains at the end of their time")

    def wait_while_it_grows(self, slot):
        """Returns the tracker's exit status. A large rest takes long, since the user's code hangs at times."""
        size = -1
        while size != slot.size():
            size = slot.size()
            try:
                return slot.process.wait(DRAIN_SECONDS)
            except subprocess.TimeoutExpired:
                pass
        slot.kill()
        raise CannotRun(f"not drained: no line in {DRAIN_SECONDS} s")

    def finish_sides(self):
        deadline = time.monotonic() + SIDE_SECONDS
        for side in self.sides:
            side.finish(deadline)
            if side.problem:
                self.problem(side.problem)
            side.slot.is_wanted = False
            if side.slot.is_running():
                self.begin_stop(side.slot)
            while side.slot.process:
                self.check_all()
                time.sleep(0.05)

    def read_topics(self):
        offsets = os.path.join(self.folder, "offsets.dump")
        for topic, path in ((TOPIC, "orders.dump"), (LETTERS, "orders-dlq.dump"), ("__consumer_offsets", offsets)):
            self.brokers.cluster.dump(topic, os.path.join(self.folder, path), DUMP_FORMAT)
        with open(os.path.join(self.folder, "orders.ends"), "w") as f:
            f.writelines(f"{p} {end}\n" for p, end in self.brokers.cluster.ends(TOPIC).items())
        for side in self.sides:
            side.dump(offsets)

    def end_all(self):
        """Ends all processes, whatever happened."""
        for slot in self.all_slots():
            if slot.is_running():
                slot.note_rss()
            end(slot.process, 15)
        if self.producers:
            for process, _ in self.producers.running:
                end(process, 5)
        if self.transactions:
            end(self.transactions.process, 5)
        for side in self.sides:
            side.is_finishing.set()
        if self.own_code:
            end(self.own_code.process, 5)
        self.worker.shutdown(wait=False, cancel_futures=True)
        self.brokers.stop()
        for slot in self.slots:
            slot.collect()
        if self.volume:
            self.volume.leave()
        self.faults.close()


def ask_oracle(name, options):
    """Prints the oracle's output. Returns whether all is well, and its figures by name."""
    done = subprocess.run([sys.executable, ORACLE, *options], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          timeout=7200, check=False, text=True)
    print(f"{name}:\n{done.stdout}", end="", flush=True)
    with open(os.path.join(options[-1], "verdict"), "w") as out:
        out.write(done.stdout)
    figures = re.findall(r"^  (\S.*?) +([\d,]+)$", done.stdout, re.MULTILINE)
    return done.returncode == 0, {figure: int(n.replace(",", "")) for figure, n in figures}


def judge(storm):
    """Runs the oracle for the main topic and for each side. Returns whether all is well, the figures of the main
    topic, and those of the sides by name."""
    flags = {"--json": storm.is_json, "--by-time": storm.keep_trying_ms, "--no-dlq": not storm.has_dlq}
    form = [flag for flag, is_set in flags.items() if is_set]
    good, figures = ask_oracle(TOPIC, ["--group", GROUP, "--holes", *form, *OF_ORACLE, storm.folder])
    sides = {}
    for side in storm.sides:
        is_good, sides[side.name] = ask_oracle(side.name, [*OF_ORACLE, *side.oracle_options()])
        good = good and is_good
    return good, figures, sides


# The rows of the table: text, then the names of the figures.
ROWS = [
    ("orders on the topic; acknowledged to producers", ["orders on the topic", "orders acknowledged to producers"]),
    ("kill -9 of a tracker; restarts", ["kills of a tracker", "restarts of a tracker"]),
    ("of these kills, after it had written lines since its start", ["kills of a tracker with lines"]),
    ("kill -9 of a broker; restarts; of these kills, all brokers at once",
     ["kills of a broker", "restarts of a broker", "kills of all brokers at once"]),
    ("connections to a broker frozen; its latency changed",
     ["freezes of a broker's connections", "changes of a broker's latency"]),
    ("brokers cut off from their controller", ["brokers cut off from their controller"]),
    ("elections of preferred leaders; leaders moved by them", ["elections", "leaders moved by elections"]),
    ("partitions at the end, of 12 at the beginning", ["partitions at the end"]),
    ("transactions committed; aborted; kills of their producer",
     ["transactions committed", "transactions aborted", "kills of the transactional producer"]),
    ("offsets without a record; on the compacted topic", ["offsets without a record", "offsets removed by compaction"]),
    ("times that a topic was deleted and created again; that a disk was restored", ["topics recreated", "restored disks"]),
    ("SIGTERM; rotations; full disks", ["stops of a tracker", "rotations", "full disks"]),
    ("SIGSTOP within the session; beyond it", ["freezes within the session", "freezes beyond the session"]),
    ("joins of a further tracker; of these, as the fourth", ["joins of a further tracker", "joins as the fourth"]),
    ("starts with `range`; with `cooperative-sticky`", ["starts with range", "starts with cooperative-sticky"]),
    ("starts as a static member", ["starts as a static member"]),
    ("trackers whose librdkafka computed without end, until they were killed", ["endless computing in librdkafka"]),
    ("trackers that librdkafka's assignor aborted", ["aborts in librdkafka's assignor"]),
    ("lines; in files; of journals", ["lines", "journal files", "journals"]),
    ("torn last lines", ["torn tails"]),
    ("dead letters; of these sent again after a crash", ["dead letters on the topic", "dead letters delivered again"]),
    ("records in two journals, as partitions moved", ["records in two journals"]),
    ("commits of offsets", ["commits"]),
    ("**lost; doubled within a journal; out of order; malformed; altered**",
     ["lost", "doubled", "out_of_order", "malformed", "altered"]),
    ("lost or doubled of the topic that is compacted; recreated; recreated, with one timestamp; restored",
     ["compacted lost", "recreated lost", "one-day lost", "restored lost"]),
    ("peak memory of a tracker, MiB", ["peak memory of a tracker, MiB"]),
]

OWN_CODE_ROWS = [
    ("starts with `command`; with `http`", ["starts with command", "starts with http"]),
    ("kill -9 of the command; of the endpoint", ["kills of a command", "kills of the endpoint"]),
    ("requests to them; keys with several orders",
     ["requests to the user's code", "keys of several orders"]),
    ("answered ok; retry; reject", ["answers ok", "answers retry", "answers reject"]),
    ("orders booked by id; given again after that", ["orders booked by id", "orders given again after an ok"]),
    ("not answered: hung; connection cut; credentials refused", ["answers hang", "answers cut", "answers refused"]),
    ("**processed without an ok; dead letters for another reason than the last answer; given out of a key's order**",
     ["unasked", "wrong_verdict", "key_order"]),
    ("**ids of two records; records with two ids**", ["shared_id", "second_id"]),
]

OF_REPLACED_LOGS = ("orders given up with their log", "deferred records that went with their log")
DEFERRED_ROWS = [
    ("deferred records; taken over from another journal; commits that have some",
     ["deferred records", "records taken over from another journal", "commits with deferred records"]),
    ("their late lines: processed; dead letter; dropped",
     ["late lines processed", "late lines dead_lettered", "late lines dropped"]),
    ("orders given up at the end of their time", ["orders given up in the end"]),
    ("with deferred records: kill -9; SIGTERM; SIGSTOP within the session; beyond it; full disks",
     [f"{fault} with deferred records" for fault in ("kills", "stops", "short freezes", "long freezes", "full disks")]),
    ("with deferred records: give-ups; retries; pauses; orders given up by hand",
     [*(f"{action} with deferred records" for action in ("give-ups", "retries", "pauses")), "orders given up by hand"]),
    ("**given up by nobody; tried after a give-up; in a pause**", ["not_given_up", "tried_after_give_up", "tried_in_pause"]),
    ("in logs that were replaced: orders given up; deferred records that went with the log", list(OF_REPLACED_LOGS)),
    ("**given up too early; late without a deferred line; positions too early**",
     ["given_up_early", "not_deferred", "position_early"]),
]


def acknowledged(storm):
    return storm.producers.acknowledged + storm.transactions.figures()["committed"][1]


def print_table(storm, figures, sides):
    """Prints the figures as a Markdown table."""
    figures = {**figures, **storm.counts}
    for name, of in sides.items():
        figures[f"{name} lost"] = of.get("lost", 0) + of.get("doubled", 0)
    figures["offsets removed by compaction"] = sides.get("compacted", {}).get("offsets without a record", 0)
    for name in OF_REPLACED_LOGS:
        figures[name] = sum(of.get(name, 0) for of in sides.values())
    figures["partitions at the end"] = storm.partition_count
    for name, (n, _) in storm.transactions.figures().items():
        figures[f"transactions {name}"] = n
    figures["torn tails"] = figures.get("torn tails moved aside", 0) + figures.get("torn tails in rotated files", 0)
    figures["restarts of a broker"] = storm.brokers.restarts
    figures["orders acknowledged to producers"] = acknowledged(storm)
    figures["peak memory of a tracker, MiB"] = max(s.peak_rss for s in storm.all_slots()) >> 10
    rows = ROWS + (OWN_CODE_ROWS if storm.own_code else []) + (DEFERRED_ROWS if storm.keep_trying_ms else [])
    in_table = {name for _, names in rows for name in names}
    for what, n in sorted(storm.counts.items()):
        if what not in in_table:
            print(f"  {what:34} {n:>10,}")
    print("\n| | |\n|---|---|")
    for text, names in rows:
        print(f"| {text} | {'; '.join(f'{figures.get(name, 0):,}' for name in names)} |")
    print(flush=True)


def do_it(options, folder):
    """Returns True if all is well."""
    storm = Storm(options, folder)
    try:
        storm.prepare()
        parts = ", ".join(f"{seconds:g} s {assignor}" for assignor, seconds in storm.parts())
        processor = ",".join(options.processor) or "simulate"
        if storm.keep_trying_ms:
            processor += f", retry.keep_trying: {storm.keep_trying_ms // 1000}s"
        if not storm.has_dlq:
            processor += ", dlq.enabled: false"
        log(f"{options.minutes:g} minutes, seed {options.seed}, brokers: {options.brokers}, processor: {processor}, order.format: {'json' if storm.is_json else 'builtin'}: {parts}; disk of its own: {storm.volume.kind or 'none, it is not filled up'}")
        storm.storm()
        log("the storm is over, draining")
        storm.drain()
        storm.drain_deferred()
        storm.finish_sides()
        log("reading the topics")
        storm.read_topics()
    finally:
        storm.end_all()
    log("judging")
    good, figures, sides = judge(storm)
    print_table(storm, figures, sides)
    orders = figures.get("orders on the topic", 0)
    if orders < acknowledged(storm):
        storm.problems.append(f"{acknowledged(storm)} orders were acknowledged and {orders} are on the topic")
    if storm.keep_trying_ms and not figures.get("commits with deferred records"):
        storm.problems.append("the oracle has found no commit with deferred records")
    for text in storm.problems + storm.producers.problems:
        print(f"problem: {text}")
    return good and not storm.problems and not storm.producers.problems


def in_own_mounts():
    """As root, starts the program again in a mount namespace of its own, so that its mounts are private and end with
    it."""
    if os.geteuid() != 0 or "SOAK_UNSHARED" in os.environ:
        return
    trial = subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False)
    if trial.returncode == 0:
        os.environ["SOAK_UNSHARED"] = "1"
        os.execvp("unshare", ["unshare", "--mount", "--propagation", "private", sys.executable, *sys.argv])


def interrupted(number, _):
    for n in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(n, signal.SIG_IGN)
    raise Interrupted(signal.Signals(number).name)


def kinds(text):
    found = [] if text in ("", "simulate") else text.split(",")
    if not set(found) <= set(KINDS):
        raise argparse.ArgumentTypeError(f"not among simulate, {', '.join(KINDS)}: {text}")
    return found


def milliseconds(text):
    if text == "off":
        return 0
    if not re.fullmatch(r"[1-9]\d*s", text):
        raise argparse.ArgumentTypeError(f"not a number of seconds such as 20s: {text}")
    return 1000 * int(text[:-1])


def make_parser():
    parser = argparse.ArgumentParser(description="a storm of faults, and the oracle's verdict")
    parser.add_argument("--minutes", type=float, default=2, help="how long faults happen (default 2)")
    parser.add_argument("--seed", type=int, default=None, help="the same faults again")
    parser.add_argument("--brokers", type=int, default=3, help="how many (default 3)")
    parser.add_argument("--assignor", choices=ASSIGNORS, help="this one only (default: both, in turns)")
    parser.add_argument("--processor", type=kinds, default=[], metavar="KIND[,KIND]",
                        help="what processes orders: simulate (default), command, http, or command,http")
    parser.add_argument("--keep-trying", type=milliseconds, metavar="SECONDSs|off",
                        help="retry.keep_trying, such as 20s; the default processor is then command,http")
    parser.add_argument("--no-dlq", action="store_true", help="dlq.enabled: false")
    parser.add_argument("--light", action="store_true", help="only the main topic, and only faults of trackers and handlers")
    parser.add_argument("--folder", default=tempfile.gettempdir(), help="where the evidence goes (default: the temporary folder)")
    parser.add_argument("--keep", action="store_true", help="keep the evidence also when all is well")
    return parser


def main():
    options = make_parser().parse_args()
    in_own_mounts()
    if options.keep_trying is None:
        options.keep_trying = DEFAULT_KEEP_TRYING_MS if options.processor else 0
    elif not options.processor:  # a simulation ignores the setting
        options.processor = KINDS
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1 << 31)
    for n in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(n, interrupted)
    folder = tempfile.mkdtemp(prefix="soak.", dir=options.folder)
    status = 2
    try:
        status = 0 if do_it(options, folder) else 1
    except Interrupted as e:
        log(f"ended by {e}")
    except CannotRun as e:
        log(f"could not continue: {e}")
    if status == 0 and not options.keep:
        shutil.rmtree(folder)
        log(f"good, seed {options.seed}")
    else:
        log(f"{'good' if status == 0 else 'NOT GOOD'}, seed {options.seed}; the evidence is in {folder}")
    return status


if __name__ == "__main__":
    sys.exit(main())
