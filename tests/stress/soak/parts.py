"""The parts of a soak: brokers and trackers that can be killed, a disk that can be filled, and producers."""

import glob
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", ".."))

sys.path.insert(0, os.path.join(ROOT, "tests", "support"))
from cluster import Cluster, free_port  # noqa: E402

PARTITIONS = 12  # at the start
SESSION_MAX_MS = 3000
REFRESH_MS = 3000  # how soon clients notice new partitions of a topic
SPARE_SECONDS = 6
FLUSH_SECONDS = 600  # the brokers may be killed or frozen many times
BUSY_BYTES = 1 << 17  # in one check
RECENT_BYTES = 1 << 20
VOLUME_BYTES = 2 << 30
SETTINGS = {
    "tracker.drain_timeout_ms": 2000,
    "tracker.metrics_interval_seconds": 5,
    "retry.initial_delay_ms": 5,
    "retry.max_delay_ms": 50,
    "simulate.transient_rate": 0.02,
    "simulate.permanent_rate": 0.005,
    "processor.timeout_ms": 20000,  # enough to start a command on a busy machine
}


# With retry.keep_trying, more orders fail for longer than their quick attempts last, so that some are always deferred.
DEFERRING_RATES = "retry-always=0.005,retry-long=0.01"
# With its default, no order may fail for ever, because the later events of its key would wait for a day.
DEFAULT_KEEP_TRYING_MS = 86400000
HEALING_RATES = "retry-always=0,hang-always=0,retry-long=0.015"


class CannotRun(Exception):
    pass


def end(process, seconds):
    """Ends a child process; uses SIGKILL if SIGTERM does not suffice, and returns False then."""
    if process is None or process.poll() is not None:
        return True
    process.send_signal(signal.SIGCONT)
    process.terminate()
    try:
        process.wait(seconds)
        return True
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
        return False


def run(command, seconds, **options):
    """Runs a command. Returns its standard output; raises CannotRun if it fails."""
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=seconds, **options)
    except (OSError, subprocess.TimeoutExpired) as e:
        raise CannotRun(str(e)) from None
    if done.returncode != 0:
        raise CannotRun(f"{' '.join(command)}: status {done.returncode}: {done.stderr.strip()[-500:]}")
    return done.stdout


def clean_environment():
    """Returns the environment without settings of the user."""
    ours = ("KAFKA_", "PRODUCER_", "TRACKER_", "RETRY_", "DLQ_", "SIMULATE_", "PROCESSOR_", "MONITOR_", "APP_")
    keep = {k: v for k, v in os.environ.items() if not k.startswith(ours) or k == "KAFKA_HEAP_OPTS"}
    for name in ("LOG_LEVEL", "CONFIG_FILE"):
        keep.pop(name, None)
    return keep


class Brokers:
    """A cluster whose nodes are killed and restarted. Node 1 is also the controller."""

    LOOK_SECONDS = 0.3  # limit for a request to a starting node
    SLOW_START_SECONDS = 15

    def __init__(self, folder, count):
        # Small segments, for compaction, and a cleaner that starts soon.
        self.cluster = Cluster(os.path.join(folder, "kafka"), count, {"log.cleaner.backoff.ms": 1000})
        self.starting = {}  # node: time of its start
        self.down = set()
        self.restarts = 0
        self.rest_until = 0.0  # see needs_rest
        self.frozen = set()  # nodes behind a frozen proxy

    def start(self):
        try:
            self.cluster.start()
        except (OSError, RuntimeError) as e:
            raise CannotRun(str(e)) from None

    def nodes(self):
        return list(self.cluster.nodes.values())

    def up(self):
        return [n for n in self.nodes() if n not in self.down and n not in self.starting]

    def kill(self, node):
        node.kill()
        self.starting.pop(node, None)
        self.down.add(node)

    def resume(self, node):
        node.start()
        self.down.discard(node)
        self.starting[node] = time.monotonic()

    def move(self):
        """Notices nodes that are ready. Restarts a node that ended during its start."""
        for node in list(self.starting):
            try:
                if node.is_ready(self.LOOK_SECONDS):
                    took = time.monotonic() - self.starting.pop(node)
                    self.restarts += 1
                    if took > self.SLOW_START_SECONDS:
                        self.rest_until = time.monotonic() + took
            except RuntimeError:
                node.start()

    def calm(self):
        """Ends all delays, freezes and cuts, and starts all stopped nodes."""
        for node in self.nodes():
            node.proxy.delay = 0
            node.proxy.thaw()
            if node.is_cut_off():
                node.join_again()
        self.frozen.clear()
        for node in list(self.down):
            self.resume(node)

    def longest_start(self):
        return max((time.monotonic() - since for since in self.starting.values()), default=0)

    def needs_rest(self) -> bool:
        """True during a slow start, and for as long afterwards. Otherwise a busy machine would never have a whole cluster."""
        return self.longest_start() > self.SLOW_START_SECONDS or time.monotonic() < self.rest_until

    def stop(self):
        self.cluster.stop()


class Volume:
    """A file system of its own, which can be filled. `kind` is None if it cannot be mounted."""

    def __init__(self, folder):
        self.folder = os.path.join(folder, "volume")
        self.filler = os.path.join(self.folder, "filler")
        self.kind = None
        os.mkdir(self.folder)
        if os.geteuid() != 0 or "SOAK_UNSHARED" not in os.environ:
            return
        image = os.path.join(folder, "volume.image")
        for kind, commands in (
            ("ext4", [["truncate", "-s", str(VOLUME_BYTES), image], ["mkfs.ext4", "-q", "-m", "0", image],
                      ["mount", "-o", "loop", image, self.folder]]),
            ("tmpfs", [["mount", "-t", "tmpfs", "-o", f"size={VOLUME_BYTES}", "soak", self.folder]]),
        ):
            try:
                for command in commands:
                    run(command, 60)
                self.kind = kind
                return
            except CannotRun:
                continue

    def fill(self, left):
        """Fills the disk up to about `left` free bytes."""
        stat = os.statvfs(self.folder)
        fd = os.open(self.filler, os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
        try:
            os.posix_fallocate(fd, 0, max(stat.f_bavail * stat.f_frsize, 1))
        except OSError:
            pass
        # Block counts are not exact. So this fills the whole disk, then truncates the file by `left`.
        try:
            os.lseek(fd, 0, os.SEEK_END)
            while os.write(fd, bytes(4096)) > 0:
                pass
        except OSError:
            pass
        os.ftruncate(fd, max(os.fstat(fd).st_size - left, 0))
        os.close(fd)

    def free(self):
        try:
            os.unlink(self.filler)
        except FileNotFoundError:
            pass

    def share_used(self):
        stat = os.statvfs(self.folder)
        return 1 - stat.f_bavail / stat.f_blocks

    def leave(self):
        if self.kind:
            subprocess.run(["umount", self.folder], check=False, timeout=60)
        image = self.folder + ".image"
        if os.path.exists(image):
            os.unlink(image)


class SpinWatch:
    """Detects that librdkafka's main thread only computes, as in the endless loop of its assignor. The thread then
    sends no heartbeats, and the group continues without this tracker."""

    THREAD = "rdk:main"
    SECONDS = 3

    def __init__(self):
        self.ticks = None
        self.at = 0
        self.since = None
        self.is_reported = False

    def read_ticks(self, pid):
        try:
            for thread in os.listdir(f"/proc/{pid}/task"):
                with open(f"/proc/{pid}/task/{thread}/stat") as f:
                    name, _, rest = f.read().partition("(")[2].rpartition(")")
                if name == self.THREAD:
                    fields = rest.split()
                    return int(fields[11]) + int(fields[12])
        except (OSError, ValueError, IndexError):
            pass
        return None

    def check(self, pid):
        """Returns True once, when this has lasted for SECONDS. Call it about once a second."""
        now, ticks, before, then = time.monotonic(), self.read_ticks(pid), self.ticks, self.at
        self.ticks, self.at = ticks, now
        # The processor may be busy with other work. Half of it is still far more than an assignment needs.
        share = 0 if None in (ticks, before) else (ticks - before) / os.sysconf("SC_CLK_TCK") / (now - then)
        if share < 0.5:
            self.since = None
            return False
        self.since = self.since or then
        if self.is_reported or now - self.since < self.SECONDS:
            return False
        self.is_reported = True
        return True


class OwnCode:
    """wild.py as the processor. Each start of a tracker uses one of its kinds. The oracle finds the requests and the
    faults that may cost an attempt in the folder `requests`."""

    PYTHON = [sys.executable, "-S", "-E", "-B"]  # fast to start
    WILD = os.path.join(os.path.dirname(os.path.abspath(__file__)), "wild.py")

    def __init__(self, folder, kinds, seed, rates=""):
        self.kinds = kinds
        self.rates = rates
        self.seed = seed
        self.folder = folder
        self.notes = os.path.join(folder, "requests")
        self.port = free_port()
        self.process = None
        os.mkdir(self.notes)

    def words(self, kind, last):
        return [*self.PYTHON, self.WILD, kind, self.notes, str(self.seed), self.rates, last]

    def settings(self, life, rng):
        """For one start of a tracker."""
        kind = rng.choice(self.kinds)
        settings = {
            "processor.kind": kind,
            "processor.ordering": rng.choice(["key"] * 5 + ["partition"]),
            "processor.window": rng.choice([16, 256, 256]),
            "processor.max_in_flight": rng.choice([8, 64, 64]),
        }
        if kind == "command":
            settings["processor.command"] = "exec " + shlex.join(self.words(kind, life))
            settings["processor.workers"] = rng.choice([1, 1, 3])
        else:
            settings["processor.url"] = f"http://127.0.0.1:{self.port}/{life}"
        return settings

    def start_endpoint(self):
        if "http" not in self.kinds:
            return
        with open(os.path.join(self.folder, "endpoint.out"), "a") as out:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *self.words("http", str(self.port))],
                stdin=subprocess.DEVNULL, stdout=out, stderr=out, env=clean_environment(),
            )

    def kill_endpoint(self):
        """Freezes the endpoint first, so that the noted time is after its last request, and before its connections break."""
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        self.note(f"K {now_ms()}")
        self.process.kill()
        self.process.wait()
        self.process = None

    def note(self, text):
        with open(os.path.join(self.notes, "storm"), "a") as f:
            f.write(text + "\n")

    def count_last_failures(self, tracker, since_ms):
        """Returns how many orders of the tracker have failed after its last success, by the logs of wild.py."""
        answers = []
        for name in set(os.listdir(self.notes)) - {"storm"}:
            with open(os.path.join(self.notes, name)) as f:
                lines = [line.split() for line in f if line.endswith("\n")]
            ids = {w[2]: w[4] for w in lines if w[0] == "R" and w[3].rpartition(".")[0] == tracker}
            answers += [(int(w[1]), w[3], ids[w[2]]) for w in lines if w[0] == "A" and w[2] in ids]
        success_ms = max([since_ms, *(at for at, what, _ in answers if what == "ok")])
        return len({id for at, what, id in answers if at >= success_ms and what != "ok"})


def now_ms():
    return time.time_ns() // 1000000


def children(pid):
    """Returns the children of all its threads."""
    found = []
    for path in glob.glob(f"/proc/{pid}/task/*/children"):
        try:
            with open(path) as f:
                found += map(int, f.read().split())
        except OSError:
            pass
    return found


def plain_order(key, sequence):
    """Returns an input line for the producer. The order's id becomes the record's key."""
    return (f'{{"order_id":"{key}","sequence":{sequence},"status":"pending","customer_info":{{"customer_id":"C-1","name":"N"}},'
            '"items":[{"item_id":"I-1","item_name":"Pen","quantity":1,"unit_price":1.0,"total_price":1.0}],"subtotal":1.0,'
            '"total":1.0}\n')


class Slot:
    """One tracker with its own journal, which is killed and started many times."""

    def __init__(self, name, folder, evidence, settings, rng):
        self.name = name
        self.folder = folder  # for the journal
        self.kept = os.path.join(evidence, "trackers", name)  # for rotated files, and for all files at the end
        self.log_file = os.path.join(evidence, f"{name}.log")
        self.out_file = os.path.join(evidence, f"{name}.out")
        self.settings = settings  # more settings, for instance broker and topic
        self.rng = rng
        self.own_code = None
        self.keep_trying_ms = 0
        self.kind = None  # kind of its processor
        self.starts = 0
        self.process = None
        self.is_wanted = False
        self.is_frozen = False
        self.stop_deadline = None
        self.was_early = False
        self.is_static = True
        self.assignor = None
        self.cpu = SpinWatch()
        self.events = os.path.join(folder, "tracker.events")
        self.rotations = 0
        self.size_at_start = 0
        self.started = 0
        self.mood = "at once"
        self.last_size = 0
        self.growth = 0
        self.peak_rss = 0
        os.makedirs(folder, exist_ok=True)
        os.makedirs(self.kept, exist_ok=True)

    def arguments(self):
        settings = {**SETTINGS, **self.settings}
        settings["tracker.events_file"] = self.events
        settings["tracker.log_file"] = self.log_file
        settings["tracker.fsync"] = self.rng.choice(["group"] * 8 + ["always", "never"])
        if self.own_code:
            settings |= self.own_code.settings(f"{self.name}.{self.starts}", self.rng)
            if self.keep_trying_ms != DEFAULT_KEEP_TRYING_MS or settings["processor.ordering"] == "partition":
                settings["retry.keep_trying"] = f"{self.keep_trying_ms // 1000}s" if self.keep_trying_ms else "off"
        if self.keep_trying_ms:
            self.own_code.note(f"L {self.name} {now_ms()} {self.keep_trying_ms}")
        self.kind = settings.get("processor.kind", "simulate")
        properties = {
            "session.timeout.ms": self.rng.choice([1500, 1500, SESSION_MAX_MS]),
            "heartbeat.interval.ms": 400,
            "topic.metadata.refresh.interval.ms": REFRESH_MS,
            "partition.assignment.strategy": self.assignor,
        }
        # A static member gets its partitions back immediately. The group waits for any other killed member until its
        # session ends.
        if self.rng.random() < (0.08 if self.is_static else 0.3):
            self.is_static = not self.is_static
        if self.is_static:
            properties["group.instance.id"] = f"soak-{self.name}"
        words = [f"-s{k}={v}" for k, v in settings.items()]
        return words + [f"-X{k}={v}" for k, v in properties.items()]

    def start(self, *more):
        self.starts += 1
        self.stop_deadline = None
        self.was_early = False
        self.is_frozen = False
        self.size_at_start = self.size()
        self.started = time.monotonic()
        self.mood = self.rng.choice(["at once", "journaled", "busy", "busy"])
        self.cpu = SpinWatch()
        with open(self.out_file, "a") as out:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", os.path.join(ROOT, "bin", "tracker"), "-q", *self.arguments(), *more],
                stdin=subprocess.DEVNULL, stdout=out, stderr=out, cwd=self.folder, env=clean_environment(),
            )

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def is_spared(self):
        """Lets most trackers journal something before they are killed, or kills them while they write, but none waits
        long."""
        if time.monotonic() > self.started + SPARE_SECONDS or self.mood == "at once":
            return False
        return self.growth < BUSY_BYTES if self.mood == "busy" else self.size() <= self.size_at_start

    def note_growth(self):
        size = self.size()
        self.growth, self.last_size = size - self.last_size, size

    def signal(self, number):
        """Sends a signal. If it comes before the program handles it, it ends the program."""
        with open(f"/proc/{self.process.pid}/status") as f:
            caught = int(re.search(r"SigCgt:\s+(\w+)", f.read())[1], 16)
        self.was_early |= not caught >> (number - 1) & 1
        self.process.send_signal(number)

    def is_stopping(self):
        return self.stop_deadline is not None

    def size(self):
        try:
            return os.stat(self.events).st_size
        except FileNotFoundError:
            return 0

    def has_deferred(self):
        """Returns True if its state file has deferred records."""
        try:
            with open(self.events + ".state") as f:
                return any("deferred" in entry for entry in json.load(f)["partitions"])
        except (FileNotFoundError, ValueError):  # on a full disk, the tracker writes over the file
            return False

    def is_deferring(self):
        """Returns True if it has deferred records, and has written lines since its start, so that it has partitions."""
        return self.is_running() and self.size() > self.size_at_start and self.has_deferred()

    def recent_lines(self):
        """Returns the last lines of its journal. The last one may be torn."""
        try:
            with open(self.events, "rb") as f:
                f.seek(max(0, self.size() - RECENT_BYTES))
                return f.read().decode(errors="replace").split("\n")[1:]
        except FileNotFoundError:  # it was just rotated
            return []

    def note_rss(self):
        try:
            with open(f"/proc/{self.process.pid}/status") as f:
                kb = re.search(r"VmHWM:\s+(\d+)", f.read())
            with open(f"/proc/{self.process.pid}/comm") as f:
                is_tracker = f.read().strip() == "tracker"
            if kb and is_tracker:
                self.peak_rss = max(self.peak_rss, int(kb[1]))
        except (FileNotFoundError, ProcessLookupError):
            pass

    def has_begun_to_spin(self):
        return self.is_running() and not self.is_frozen and self.cpu.check(self.process.pid)

    def kill(self):
        """Returns True if the tracker had journaled something since its start."""
        self.note_rss()
        has_journaled = self.size() > self.size_at_start
        self.process.kill()
        self.process.wait()
        return has_journaled

    def last_words(self):
        with open(self.out_file, errors="replace") as f:
            lines = f.read().strip().splitlines()
        return lines[-1] if lines else ""

    def rotate(self):
        """Renames the journal and sends SIGHUP, like logrotate with `create`."""
        self.rotations += 1
        os.rename(self.events, f"{self.events}.{self.rotations:04d}")
        if self.is_running():
            self.signal(signal.SIGHUP)

    def put_away(self):
        """Moves rotated files to another disk, as an administrator would much later, except the one that the state
        file still names."""
        try:
            with open(self.events + ".state") as f:
                inode = int(json.load(f)["inode"])
            if os.stat(self.events).st_ino != inode:
                return
        except (OSError, ValueError, KeyError):
            return
        for n in range(1, self.rotations + 1):
            path = f"{self.events}.{n:04d}"
            if os.path.exists(path) and self.folder != self.kept:
                shutil.move(path, self.kept)

    def collect(self):
        for name in sorted(os.listdir(self.folder)):
            if name.startswith("tracker.events") and self.folder != self.kept:
                shutil.move(os.path.join(self.folder, name), self.kept)
        os.symlink(os.path.relpath(self.log_file, self.kept), os.path.join(self.kept, "tracker.log"))


class Producers:
    """One producer that always sends, and others that send many orders at once."""

    def __init__(self, evidence, address, seed):
        self.evidence = evidence
        self.address = address
        self.seed = seed
        self.running = []
        self.started = 0
        self.acknowledged = 0
        self.problems = []
        self.is_stopping = False

    def start(self, *arguments):
        self.started += 1
        path = os.path.join(self.evidence, f"producer-{self.started}.out")
        words = [f"-skafka.broker={self.address}", f"-sproducer.flush_timeout_ms={1000 * FLUSH_SECONDS}"]
        words += [f"-Xtopic.metadata.refresh.interval.ms={REFRESH_MS}"]
        if "--input" not in arguments:
            words += ["--seed", str(self.seed * 10000 + self.started), "--invalid-rate", "0.02", "-sorder.format=builtin"]
        words += arguments
        with open(path, "w") as out:
            process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", os.path.join(ROOT, "bin", "producer"), *words],
                stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.STDOUT, cwd=self.evidence,
                env=clean_environment(),
            )
        self.running.append((process, path))

    def collect(self):
        for process, path in [x for x in self.running if x[0].poll() is not None]:
            self.running.remove((process, path))
            with open(path) as f:
                text = f.read()
            counts = re.search(r"acknowledged (\d+), failed (\d+)", text)
            self.acknowledged += int(counts[1]) if counts else 0
            # A producer that is stopped in the middle of its file exits with 1, although it has lost nothing.
            was_cut_short = self.is_stopping and "--input" in process.args and not re.search(r"orders? w\w+ not ack", text)
            if process.returncode not in ((0, 1) if was_cut_short else (0,)) or not counts:
                self.problems.append(f"{os.path.basename(path)}: status {process.returncode}: {text[-300:]}")

    def stop(self):
        self.is_stopping = True
        for process, _ in self.running:
            process.terminate()
        deadline = time.monotonic() + FLUSH_SECONDS + 30
        while self.running and time.monotonic() < deadline:
            self.collect()
            time.sleep(0.1)
        for process, path in self.running:
            process.kill()
            process.wait()
            self.problems.append(f"{path}: does not stop")


class Transactions:
    """A producer that sends its orders in transactions. It aborts some of them. If it is killed, one stays open for a
    while."""

    ID = "soak"

    def __init__(self, evidence, address, topic, seed):
        self.path = os.path.join(evidence, "transactions.out")
        self.address = address
        self.topic = topic
        self.seed = seed
        self.starts = 0
        self.process = None

    def start(self):
        self.starts += 1
        with open(self.path, "a") as out:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", os.path.join(ROOT, "build", "kafka-transact"), self.topic,
                 str(PARTITIONS), self.ID, str(self.seed * 1000 + self.starts)],
                stdin=subprocess.DEVNULL, stdout=out, stderr=out, cwd=os.path.dirname(self.path),
                env={**clean_environment(), "KAFKA_BROKER": self.address},
            )

    def kill(self):
        self.process.kill()
        self.process.wait()

    def figures(self):
        """Returns for each result of a transaction how many there were, and with how many records."""
        counts = {"committed": [0, 0], "aborted": [0, 0]}
        with open(self.path) as f:
            for word in map(str.split, f):
                if len(word) == 2 and word[0] in counts:
                    counts[word[0]][0] += 1
                    counts[word[0]][1] += int(word[1])
        return counts
