#!/usr/bin/env python3
"""Becomes a command whose standard output and standard error nobody reads.

    stalled.py OUTPUT ERROR COMMAND...

OUTPUT and ERROR are `terminal`, `pipe`, `socket`, or `kept` for the present one. ERROR may also be `same`. A pipe and a
socket are full. A terminal has room for a few lines, because its write() can block just when poll() has found room.
"""
import contextlib
import os
import select
import socket
import sys


def stalled(kind):
    reader, writer = {"terminal": os.openpty, "pipe": os.pipe, "socket": lambda: [s.detach() for s in socket.socketpair()]}[kind]()
    os.set_inheritable(reader, True)  # the command itself keeps it open
    os.set_blocking(writer, False)
    while select.select([], [writer], [], 0.1)[1]:
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(writer, b"x" * 64)
    while kind == "terminal" and not select.select([], [writer], [], 0.02)[1]:
        os.read(reader, 256)
    os.set_blocking(writer, True)
    return writer


for fd, kind in enumerate(sys.argv[1:3], 1):
    if kind != "kept":
        os.dup2(1 if kind == "same" else stalled(kind), fd)
os.execvp(sys.argv[3], sys.argv[3:])
