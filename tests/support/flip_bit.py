#!/usr/bin/env python3
"""Flips one bit on a broker's disk. The same call repairs it again.

    flip_bit.py PARTITION_FOLDER OFFSET [PLACE]

The bit is in the batch that has OFFSET. PLACE is a key of PLACES, by default `value`."""

import pathlib
import struct
import sys

# The byte, from the start of the batch or from its end, and the bit.
PLACES = {"value": (-4, 1), "format": (16, 64), "checksum": (18, 1), "last_offset": (25, 1), "record_length": (61, 16)}


def flip(folder: str, offset: int, place: str) -> None:
    byte, bit = PLACES[place]
    batches = []
    for path in sorted(pathlib.Path(folder).glob("*.log")):
        data, start = path.read_bytes(), 0
        while start < len(data):
            first, length = struct.unpack_from(">qi", data, start)
            end = start + 12 + length
            if first <= offset:
                batches.append((path, (start if byte >= 0 else end) + byte))
            start = end
    path, position = batches[-1]
    with path.open("r+b") as segment:
        segment.seek(position)
        old = segment.read(1)[0]
        segment.seek(position)
        segment.write(bytes([old ^ bit]))


if __name__ == "__main__":
    flip(sys.argv[1], int(sys.argv[2]), sys.argv[3] if len(sys.argv) > 3 else "value")
