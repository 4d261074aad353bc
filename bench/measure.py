"""Runs a program and measures its time and memory."""

import ctypes
import os
import select
import signal
import subprocess
import time

FIRST_LOOK_SECONDS = 0.001  # between two checks for the first byte
DONE_LOOK_SECONDS = 0.005
END_SECONDS = 20  # limit for a program to stop
LIBC = ctypes.CDLL(None, use_errno=True)  # some builds of Python lack os.pidfd_open


class Failed(Exception):
    """The measurement failed; the text has the reason."""


class Job:
    """What to run. `output` is the file that the program writes; its first byte is timed. A program that does not end
    by itself has a function `is_done`; when it returns True, the program is stopped. `written` returns the bytes
    written; default: the size of `output`. `is_lines`: the output has one line per order. `statuses` are the
    exit statuses that are no failure."""

    def __init__(self, argv, output=None, env=None, is_done=None, written=None, is_lines=True, statuses=(0,)):
        self.argv = argv
        self.output = output
        self.env = env
        self.is_done = is_done
        self.written = written
        self.statuses = statuses
        self.is_lines = is_lines and output is not None


def size_of(path):
    try:
        return os.stat(path).st_size
    except (FileNotFoundError, TypeError):
        return 0


def send(process, number):
    """Signals a child of `start`, and all processes that it started."""
    try:
        os.killpg(process.pid, number)
    except ProcessLookupError:
        pass


def end(process, seconds=END_SECONDS):
    """Stops the program; uses SIGKILL if SIGTERM does not suffice."""
    if process.poll() is not None:
        return
    send(process, signal.SIGTERM)
    try:
        process.wait(seconds)
    except subprocess.TimeoutExpired:
        send(process, signal.SIGKILL)
        process.wait()


def last_words(path):
    with open(path, errors="replace") as f:
        lines = f.read().strip().splitlines()
    return lines[-1][:200] if lines else "(it said nothing)"


def start(argv, folder, env=None, stdin=subprocess.DEVNULL):
    """Starts a program in `folder`, in its own process group. Its output goes to the file `out` there."""
    with open("/proc/self/clear_refs", "w") as f:
        f.write("5")  # forgets our own peak of memory, which the child would report as its own
    with open(os.path.join(folder, "out"), "w") as out:
        return subprocess.Popen(argv, cwd=folder, env=env, stdin=stdin, stdout=out, stderr=out, start_new_session=True)


def take_end(process):
    """Returns the resource usage of a child that has ended, or None. Reaps the child."""
    pid, status, usage = os.wait4(process.pid, os.WNOHANG)
    if pid == 0:
        return None
    process.returncode = os.waitstatus_to_exitcode(status)
    return usage


def own_cpu_seconds(process):
    """Returns user and system time of a running child: for all its threads, but not for its own children."""
    with open(f"/proc/{process.pid}/stat") as f:
        fields = f.read().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def wait_for(process, seconds):
    """Waits for the program's end, at most `seconds`. Does not poll, since that would take processor time."""
    descriptor = LIBC.pidfd_open(process.pid, 0)
    if descriptor < 0:
        raise Failed(f"pidfd_open: {os.strerror(ctypes.get_errno())}")
    with open(descriptor, "rb") as ended:
        select.select([ended], [], [], seconds)


def next_look(job, first, done_at, left):
    """Returns the seconds until the next check. If only the end of the program counts, that is all the time left."""
    if job.output and first is None:
        return FIRST_LOOK_SECONDS
    if job.is_done and done_at is None:
        return DONE_LOOK_SECONDS
    return max(left, DONE_LOOK_SECONDS)


def measure(job, folder, seconds):
    """Runs the job in `folder`. Returns seconds (from the start to the end, or to the moment when is_done was true),
    first_seconds (to the first byte; None without output), cpu_seconds (user and system time of all threads and ended
    children), own_cpu_seconds (without children, in steps of 10 ms), peak_bytes and written_bytes. Raises Failed."""
    first = done_at = usage = None
    began = time.monotonic()
    process = start(job.argv, folder, job.env)
    try:
        while usage is None:
            now = time.monotonic()
            if first is None and size_of(job.output) > 0:
                first = now - began
            if job.is_done and done_at is None and job.is_done():
                done_at = time.monotonic() - began
                send(process, signal.SIGTERM)
            left = (seconds if done_at is None else done_at + END_SECONDS) - (now - began)
            if left < 0:
                send(process, signal.SIGKILL)
                if done_at is None:
                    raise Failed(f"did not end within {seconds} s")
            wait_for(process, next_look(job, first, done_at, left))
            own = own_cpu_seconds(process)
            usage = take_end(process)
        ended = time.monotonic() - began
    finally:
        end(process)
    if done_at is None and (process.returncode not in job.statuses or job.is_done):
        raise Failed(f"status {process.returncode}: {last_words(os.path.join(folder, 'out'))}")
    return {
        "seconds": ended if done_at is None else done_at,
        "first_seconds": first,
        "cpu_seconds": usage.ru_utime + usage.ru_stime,
        "own_cpu_seconds": own,
        "peak_bytes": usage.ru_maxrss * 1024,
        "written_bytes": job.written() if job.written else size_of(job.output),
    }


def count_lines(path):
    lines = 0
    with open(path, "rb") as f:
        while chunk := f.read(1 << 20):
            lines += chunk.count(b"\n")
    return lines
