"""Small flows in addition to the main one, each with its own topic and tracker. One topic is compacted. Those of the
others are replaced again and again while the tracker runs: deleted and created again, or restored from an earlier copy
of the broker's disk. Each flow has a thread of its own, and its tracker is killed sometimes."""

import glob
import json
import os
import shutil
import subprocess
import threading
import time

from oracle import DUMP_FORMAT
from parts import ROOT, CannotRun, Slot, clean_environment, now_ms, plain_order

import kafka_admin  # parts.py adds its folder
from cluster import NotInTime, wait_for

QUIET = {"simulate.transient_rate": 0.02, "simulate.permanent_rate": 0}
WAIT_SECONDS = 300


class Side:
    """A thread that produces orders and waits for their lines until it must finish. An exception is a problem of the
    soak."""

    name = None
    judged_with = ()  # more options for the oracle
    keeps_trying = True

    def __init__(self, storm, replicas, **settings):
        self.storm = storm
        self.cluster = storm.brokers.cluster
        self.topic = self.name
        self.letters = f"{self.name}-dlq"
        self.group = f"{self.name}-group"
        self.folder = os.path.join(storm.folder, self.name)  # the oracle's input
        self.rng = storm.rng(self.name)
        self.settings = settings
        os.makedirs(self.folder)
        self.cluster.create(self.letters, [list(self.cluster.nodes)])
        self.create(replicas)
        own = {"kafka.broker": self.cluster.address, "kafka.topic": self.topic, "kafka.consumer_group": self.group,
               "dlq.topic": self.letters, **QUIET}
        self.slot = Slot(self.name, os.path.join(self.folder, "trackers", self.name), self.folder, own, self.rng)
        self.slot.assignor = "range"
        if storm.own_code:
            self.slot.own_code = storm.own_code
            os.symlink(storm.own_code.notes, os.path.join(self.folder, "requests"))
        if self.keeps_trying:
            self.slot.keep_trying_ms = min(storm.keep_trying_ms, 20000)  # nobody gives up its failing orders
        self.acknowledged = 0
        self.lines = 0  # in the order of the offsets
        self.open = set()  # places of the deferred records
        self.bytes_read = 0  # of the journal
        self.batches = 0
        self.problem = None
        self.is_finishing = threading.Event()
        self.thread = threading.Thread(target=self.work, daemon=True)

    def create(self, replicas):
        self.cluster.create(self.topic, replicas, **self.settings)

    def start(self):
        self.slot.is_wanted = True
        self.slot.start()
        self.thread.start()

    def work(self):
        try:
            while not self.is_finishing.is_set():
                self.turn()
        except (CannotRun, OSError, subprocess.SubprocessError) as e:
            self.problem = f"{self.name}: {e}"

    def turn(self):
        raise NotImplementedError

    def send(self, count, *options, text=""):
        """Sends orders with the producer; returns when all are acknowledged."""
        self.batches += 1
        words = [f"-skafka.broker={self.cluster.address}", f"-skafka.topic={self.topic}", "-sproducer.flush_timeout_ms=240000",
                 "--interval-ms", "0", "-q", *options]
        done = subprocess.run([os.path.join(ROOT, "bin", "producer"), *words], input=text, capture_output=True, text=True,
                              timeout=WAIT_SECONDS, env=clean_environment(), cwd=self.folder, check=False)
        if done.returncode != 0:
            raise CannotRun(f"orders not acknowledged: {done.stderr[-300:]}")
        self.acknowledged += count

    def count_lines(self):
        if self.slot.size() == 0:
            return 0
        with open(self.slot.events, "rb") as f:
            f.seek(self.bytes_read)
            for line in f:
                if line.endswith(b"\n"):
                    self.bytes_read += len(line)
                    self.note_line(line)
        return self.lines

    def note_line(self, text):
        if b'"cause":"deferred"' not in text and b'"late":true' not in text:
            self.lines += b'"event_type":"journal.' not in text
            return
        line = json.loads(text)
        self.lines += "late" not in line
        change = self.open.discard if "outcome" in line else self.open.add
        change((line["kafka_partition"], line["kafka_offset"]))

    def is_journaled(self):
        return self.count_lines() >= self.acknowledged

    def wait_in_storm(self):
        """Waits until everything is journaled, however long the faults last. Returns False when the storm is over."""
        while not self.is_finishing.is_set() and not self.is_journaled():
            self.is_finishing.wait(0.5)
        return not self.is_finishing.is_set()

    def finish(self, deadline):
        """Call this after is_finishing is set and all brokers are up again. Waits until the tracker has journaled the rest."""
        self.thread.join(2 * WAIT_SECONDS)
        if not self.problem:
            try:
                wait_for(max(1, deadline - time.monotonic()), "all is journaled", self.is_finished, 0.5)
            except NotInTime as e:
                self.problem = f"{self.name}: {e}"

    def is_finished(self):
        return self.is_journaled() and not self.open

    def dump(self, offsets):
        self.cluster.dump(self.topic, os.path.join(self.folder, "orders.dump"), DUMP_FORMAT)
        self.cluster.dump(self.letters, os.path.join(self.folder, "orders-dlq.dump"), DUMP_FORMAT)
        shutil.copy(offsets, os.path.join(self.folder, "offsets.dump"))

    def oracle_options(self):
        more = [*self.judged_with, *(["--by-time"] if self.slot.keep_trying_ms else [])]
        return ["--group", self.group, "--topic", self.topic, "--dlq-topic", self.letters, *more, self.folder]


class Compacted(Side):
    """Writes a few keys many times, in small segments. Compaction removes all but the last record of a key. The
    tracker is sometimes stopped, so that it later finds offsets without records."""

    name = "compacted"
    judged_with = ("--compacted",)
    keeps_trying = False  # compaction would remove the retrying records
    KEYS = 40
    BATCH = 200
    PAUSE_SECONDS = 2

    def __init__(self, storm):
        nodes = list(storm.brokers.cluster.nodes)
        replicas = [nodes[p % len(nodes) :][:1] for p in range(3)]
        super().__init__(storm, replicas, cleanup_policy="compact", segment_ms=2000, min_cleanable_dirty_ratio=0.01,
                         max_compaction_lag_ms=3000)

    def turn(self):
        self.send(self.BATCH, "--input", "-", text="".join(self.order(n) for n in range(self.BATCH)))
        self.is_finishing.wait(self.PAUSE_SECONDS)

    def order(self, number):
        return plain_order(f"key-{self.rng.randrange(self.KEYS)}", self.batches * self.BATCH + number + 1)

    def is_journaled(self):
        """Compares the journal with the ends of the partitions, since compaction makes the number of records
        unknown."""
        partitions = self.cluster.partitions(self.topic)
        return all(self.watermarks().get(p, 0) >= self.cluster.end(self.topic, p) for p in partitions)

    def watermarks(self):
        """Returns {partition: offset after the last line}."""
        found = {}
        with open(self.slot.events, "rb") as f:
            for line in f:
                at = line.find(b'"kafka_partition":'), line.find(b'"kafka_offset":')
                if line.endswith(b"\n") and min(at) > 0:
                    p, o = (int(line[a:].split(b":", 1)[1].split(b",", 1)[0]) for a in at)
                    found[p] = max(found.get(p, 0), o + 1)  # a late line follows higher offsets
        return found


class Replaced(Side):
    """Writes orders and waits for their lines. Then another log takes the place of the topic's, with other records at
    the same offsets, and is filled at once. Deferred records are not waited for, so they go with their log."""

    judged_with = ("--recreated",)
    BREATH_SECONDS = 2  # more than a second between the records of two logs

    def __init__(self, storm, replicas):
        self.times = 0
        self.size = 0  # of the present log, in records
        super().__init__(storm, replicas)

    def turn(self):
        self.fill()
        if not self.wait_in_storm() or self.is_finishing.wait(self.BREATH_SECONDS) or not self.is_ready():
            return
        wait_for(WAIT_SECONDS, "the topic can be read", self.is_kept, 1)
        self.times += 1
        if self.storm.own_code:
            self.storm.own_code.note(f"X {self.topic} {now_ms()}")
        self.replace()

    def fill(self):
        count = self.ORDERS[self.times % len(self.ORDERS)]
        self.send(count, "-n", str(count), "--invalid-rate", "0", "--seed", str(self.storm.seed * 10000 + self.batches))
        self.size += count

    def is_ready(self):
        return True

    def is_kept(self):
        """Saves the records of the old log for the oracle."""
        path = os.path.join(self.folder, f"orders.dump.{self.times + 1}")
        try:
            self.cluster.dump(self.topic, path, DUMP_FORMAT, WAIT_SECONDS)
        except subprocess.SubprocessError:
            return False
        with open(path, "rb") as f:
            return f.read().count(b'"order_id"') == self.size


class Recreated(Replaced):
    """The topic is deleted and created again within a tenth of a second, often with another number of partitions. Only
    the controller has it: a broker that is cut off would still lead the deleted topic, and acknowledge orders for it."""

    name = "recreated"
    COUNTS = (4, 4, 2, 6)  # numbers of partitions, in turn
    ORDERS = (200, 500, 100, 700)
    PAUSES = (0, 0.05)

    def __init__(self, storm):
        super().__init__(storm, [[1]] * self.COUNTS[0])

    def replace(self):
        count = self.COUNTS[self.times % len(self.COUNTS)]
        wait_for(WAIT_SECONDS, "the topic is created again", lambda: self.is_created(count), 0.01)
        wait_for(WAIT_SECONDS, "it is empty", lambda: all(self.cluster.end(self.topic, p) == 0 for p in range(count)), 0.01)
        self.size = 0
        self.storm.count("topics recreated")
        self.storm.note(f"recreated {self.topic} with {count} partitions")

    def is_created(self, count):
        """Fails, and is repeated, if a tracker that starts meanwhile has created the topic first."""
        if self.cluster.partitions(self.topic) is not None:
            kafka_admin.delete(self.cluster.direct, self.topic, waits=False)
            time.sleep(self.rng.choice(self.PAUSES))
        kafka_admin.create(self.cluster.direct, self.topic, [[1]] * count)
        return True

    def finish(self, deadline):
        """A deferred record of a partition that the last log lacks gets its outcome only when that partition is back."""
        self.thread.join(2 * WAIT_SECONDS)
        most = max(self.COUNTS)
        missing = most - self.COUNTS[self.times % len(self.COUNTS)]
        if missing and not self.problem:
            kafka_admin.grow(self.cluster.direct, self.topic, most, [[1]] * missing)
            wait_for(WAIT_SECONDS, "the new partitions have leaders", lambda: self.cluster.is_led(self.topic, most), 0.1)
            self.storm.note(f"grown {self.topic} to {most} partitions")
            self.fill()
        super().finish(deadline)


class OfOneDay(Recreated):
    """All records have the same timestamp, that of the day, in the old log and in the new one. Each log is longer than
    the one before: in a shorter one, the tracker would wait for a newer record."""

    name = "one-day"
    COUNTS = (1,)
    FIRST, MORE = 100, 10
    DAY_MS = 86400000

    def __init__(self, storm):
        self.timestamp = int(time.time() * 1000) // self.DAY_MS * self.DAY_MS
        self.longest = self.FIRST
        super().__init__(storm)

    def fill(self):
        wait_for(WAIT_SECONDS, "the log is longer than the one before", self.is_longer, 0.01)

    def is_longer(self):
        """If a broker is killed, the tool may write only some of the orders, or one twice."""
        count = max(self.longest - self.size, 0) + self.MORE
        text = "".join(plain_order(f"{self.times}-{self.size + n}", n + 1) for n in range(count))
        subprocess.run([os.path.join(ROOT, "build", "kafka-topic"), "send", self.topic, str(self.timestamp)], input=text,
                       capture_output=True, text=True, timeout=WAIT_SECONDS, cwd=self.folder, check=False,
                       env={**clean_environment(), "KAFKA_BROKER": self.cluster.address})
        end = self.cluster.end(self.topic, 0)
        self.acknowledged += end - self.size
        self.size = end
        longest, self.longest = self.longest, max(self.longest, end)
        return end > longest

    def is_ready(self):
        """After a kill -9, the state file may not have the last record's hash. Then more orders must follow."""
        try:
            with open(self.slot.events + ".state") as f:
                return [(x["next"], "hash" in x) for x in json.load(f)["partitions"]] == [(self.size, True)]
        except FileNotFoundError:
            return False


class Restored(Replaced):
    """The broker that alone has the topic is killed, and gets an earlier copy of its disk. Producers wait for it."""

    name = "restored"
    ORDERS = (200, 100, 300, 600)
    PARTITIONS = 2

    def __init__(self, storm):
        self.node = storm.brokers.nodes()[-1]
        self.is_due = threading.Event()
        super().__init__(storm, [[self.node.id]] * self.PARTITIONS)
        self.copy = os.path.join(self.folder, "copy")
        self.fill()
        self.copied = self.size
        for folder in self.disk():  # Kafka builds the indexes again, which are large
            shutil.copytree(folder, os.path.join(self.copy, os.path.basename(folder)), ignore=shutil.ignore_patterns("*index"))

    def disk(self):
        return glob.glob(os.path.join(glob.escape(self.node.folder), "data", f"{self.topic}-?"))

    def work(self):
        self.is_finishing.wait(self.BREATH_SECONDS)
        super().work()

    def replace(self):
        """Waits until the storm has killed the broker."""
        self.is_due.set()
        while self.is_due.is_set() and not self.is_finishing.wait(0.1):
            pass

    def restore(self):
        for folder in self.disk():
            shutil.rmtree(folder)
        shutil.copytree(self.copy, os.path.join(self.node.folder, "data"), dirs_exist_ok=True)
        self.size = self.copied
        self.is_due.clear()
