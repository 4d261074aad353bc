#!/usr/bin/python3
"""adopt_orphans.py COMMAND...: runs the command, and becomes the parent of the processes that it detaches.

The shell's `time` then counts those processes, too, such as a Kafka. The exit status is that of the command.
"""
import ctypes
import os
import sys

PR_SET_CHILD_SUBREAPER = 36

if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
    sys.exit("adopt_orphans.py: prctl has failed")
# Python ignores these two signals, and the command would inherit that.
command = os.posix_spawnp("env", ["env", "--default-signal=PIPE,XFSZ", *sys.argv[1:]], os.environ)
pid, status = os.wait()
while pid != command:
    pid, status = os.wait()
code = os.waitstatus_to_exitcode(status)
sys.exit(code if code >= 0 else 128 - code)
