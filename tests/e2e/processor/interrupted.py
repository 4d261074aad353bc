"""A scene: a command crashes while it works on six payments, and its next process rejects them."""

import json
import pathlib
import re
import shlex
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "consume/machines"))

from given_up_error import start_trace  # noqa: E402
from group import Group, Machine, wait_for  # noqa: E402

HANDLER = """
import json, os, sys
stored = 0
for line in sys.stdin:
    request = json.loads(line)
    is_paid = request["order"]["status"] == "paid"
    if not is_paid or os.path.exists("crashed"):
        print(json.dumps({"id": request["id"], "result": "reject" if is_paid else "ok", "error": "no stock"}), flush=True)
    elif (stored := stored + 1) == 6:
        os.mkdir("crashed")
        sys.exit(1)
"""


def objects(desk, *words):
    return [json.loads(line) for line in desk.run("monitor", *words, "--json").stdout.splitlines() if line.startswith("{")]


def interrupted(g):
    g.settings["processor"] = {"kind": "command", "command": shlex.join([sys.executable, "-c", HANDLER]),
                               "max_in_flight": 10, "timeout_ms": 600000}
    tracker, = g.start(1, TRACKER_ACTIONS_TOPIC="")
    g.send(range(7), "created")
    g.send(range(6), "paid")
    wait_for(lambda: len(tracker.refused()) == 6, "six refusals")
    g.send([6], "paid")
    stored = [f"A-{n}" for n in range(6)]
    for desk in tracker, g.watcher, start_trace(g):
        desk.insist("monitor refused --by-cause", 0, "7 refusals are open")
        assert sorted(row["id"] for row in objects(desk, "refused") if row.get("may_be_booked")) == stored
        assert desk.run("monitor", "refused").stdout.count("may be booked") == 6
        assert all(re.search("may be (booked|stored)", desk.run("monitor", "order", order).stdout) for order in stored)
        # Only the error of the oldest request has a remark, as in earlier versions.
        assert len(objects(desk, "refused", "--exact-cause", "no stock")) == 6
    Machine(g, "no-journal", TRACKER_ACTIONS_TOPIC="").expect("producer --redrive --dry-run", 0, "6 records may be booked")
    refunds = objects(tracker, *(f"--refund=A-{n}" for n in range(7)))
    assert sorted(refund["events"][-1]["fate"] for refund in refunds) == ["may be booked"] * 6 + ["refused"]


if __name__ == "__main__":
    with Group() as group:
        interrupted(group)
