#!/usr/bin/env python3
"""Prints the lines of a file at a steady rate, and starts again at its end.

    pace.py FILE RATE COUNT

Uses only the first megabyte of the file. At up to 1,000 lines per second each line has a write of its own; at higher
rates the lines that are due share one.
"""

import sys
import time

HELD_BYTES = 1 << 20
TURN_SECONDS = 0.001


def main(path, rate, count):
    with open(path, "rb") as f:
        held = f.read(HELD_BYTES)
    lines = held[: held.rfind(b"\n") + 1].splitlines(keepends=True)
    began = time.monotonic()
    sent = 0
    while sent < count:
        due = min(int((time.monotonic() - began) * rate) + 1, count)
        if due > sent:
            sys.stdout.buffer.write(b"".join(lines[i % len(lines)] for i in range(sent, due)))
            sys.stdout.buffer.flush()
            sent = due
        time.sleep(TURN_SECONDS)


if __name__ == "__main__":
    main(sys.argv[1], float(sys.argv[2]), int(sys.argv[3]))
