#!/usr/bin/env python3
"""Does the monitor see the life cycle of a public event log as pm4py does? Usage: event_log.py MONITOR LOG...
LOG is a file in XES, also compressed, such as those in tests/input_data of the pm4py project. Needs pm4py (pip)."""
import json
import math
import os
import pathlib
import subprocess
import sys
import tempfile
import warnings

import pandas
import pm4py

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "support"))
from journal_lines import record_line, text_of, with_end  # noqa: E402

CASE, STATUS, TIME = "case:concept:name", "concept:name", "time:timestamp"


def journal_line(case: str, status: str, ms: int, offset: int) -> str:
    return text_of(with_end(record_line(ms, "message.received", "log", 0, offset, 1, kafka_key=None, outcome="processed",
                                        attempts=1, latency_ms=0, order_id=case, order_status=status)))


def seen_by_monitor(monitor: str, log: pandas.DataFrame) -> dict:
    with tempfile.TemporaryDirectory() as folder:
        lines = map(journal_line, log[CASE].astype(str), log[STATUS], log["ms"], range(len(log)))
        pathlib.Path(folder, "tracker.events").write_text("".join(lines), encoding="utf-8")
        now = {"MONITOR_NOW": str(log["ms"].max() + 1000)}
        return json.loads(subprocess.run([monitor, "--orders", "--json"], cwd=folder, env={**os.environ, **now},
                                         stdout=subprocess.PIPE, check=True).stdout)


def differences(monitor: str, path: str) -> list[str]:
    log = pm4py.read_xes(path)[[CASE, STATUS, TIME]].dropna()
    log["ms"] = pandas.to_datetime(log[TIME], utc=True).astype("datetime64[ms, UTC]").astype("int64")
    log = log.sort_values("ms", kind="stable").reset_index(drop=True)
    seen = seen_by_monitor(monitor, log)
    log = log[log[STATUS] != log.groupby(CASE)[STATUS].shift()]  # the same status again is no step
    stays = log.groupby(CASE)["ms"].shift(-1) - log["ms"]
    last = log.groupby(CASE)[STATUS].last().value_counts()
    pairs = [
        ("step", pm4py.discover_dfg(log)[0], {(s["from"], s["to"]): s["count"] for s in seen["steps"]}),
        ("orders", dict(last), {s["status"]: s["orders"] for s in seen["statuses"] if s["orders"]}),
        ("median", dict(stays.dropna().groupby(log[STATUS]).median()),
         {s["status"]: s["median_ms"] for s in seen["statuses"] if s["median_ms"] is not None})]
    return [f"{what} {key}: pm4py {theirs.get(key)}, monitor {ours.get(key)}" for what, theirs, ours in pairs
            for key in {*theirs, *ours}  # the monitor's medians are of a histogram
            if not math.isclose(theirs.get(key, -9), ours.get(key, -9), rel_tol=0.01 if what == "median" else 0, abs_tol=0.5)]


if __name__ == "__main__":
    warnings.filterwarnings("ignore")
    found = {path: differences(sys.argv[1], path) for path in sys.argv[2:]}
    for path, lines in found.items():
        print(path, "\n  ".join(["differs:", *lines]) if lines else "agrees")
    sys.exit(any(found.values()))
