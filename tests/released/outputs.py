#!/usr/bin/env python3
"""The monitor's output for programs on the released journals: JSON, CSV, routes, metrics and exit statuses.

    outputs.py print CHECKOUT    prints one line for each question; outputs.jsonl has those of the latest release
    outputs.py check CHECKOUT    compares the answers with outputs.jsonl, and prints the differences

A new member of an object and a new metric are no difference, and neither is a text for people. A new column is. For an
answer that was wrong, `corrections` has a row: a regular expression for the differences, a tab, and the reason.

compare/compare.py asks these questions and many more of two versions, and allows no difference at all.

Exit status of check: 0 each difference has a row and each row has a difference, 1 otherwise.
"""

import csv
import json
import re
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "support"))
from ask_monitor import Monitor  # noqa: E402
from asking import ask_program, ask_route, copy_files, last_time  # noqa: E402

FOR_PEOPLE = {"text", "what", "remedy", "guide", "headline", "remark"}
ABOUT_THE_RUN = {"reader", "disk_free_bytes"}
REPORTS = ["--json", "--orders --json", "--overdue --json", "--refused --json", "--refused --by-cause --json",
           "--services --json", "--metrics", "--check", "--order nobody --json"]
ROUTES = ["/health", "/overdue", "/refused", "/refused?by=cause", "/services", "/list?sort=id", "/list?open&sort=-total",
          "/list?status=paid&sort=id", "/list?customer=C-1&sort=id", "/list?refused&sort=id", "/list?refused&open&sort=id",
          "/list.csv?sort=id", "/list.csv?refused&sort=id", "/order?id=C-1", "/order?id=nobody", "/order", "/nowhere"]
VIEWS = [f"--csv --sql 'SELECT * FROM {view}'" for view in ("orders", "events", "refusals", "services", "actions", "fields")]
SELECTIONS = [f"--refused --json {options}" for options in (
    "--cause postcode", "--exact-cause 'the address has no postcode'", "--order A-1 --order SO-1", "--reason PROCESS",
    "--after 2026-12-28T06:12:00Z --before 10s", "--service 0a5d9fd4-shipping --by-cause",
    "--refusal '0a5d9fd4-payments-dlt/0 @3'", "--field Country=FR")]
SELECTIONS += ["--orders --status paid --json", "--orders --status payed", "--orders --json --watch 1", "--routes --json"]
SELECTIONS += [f"/list?sort=id&{arguments}" for arguments in (
    "overdue", "id=A-2&id=SO-2", "min=20.5&max=60.5", "from=2026-12-28T06:12:00Z&to=2026-12-28T06:32:00Z", "service=mail",
    "min=much", "unknown=1", "refused&customer=C-1", "refused&min=30", "refused&cause=the+address+has+no+postcode",
    "refused&like=no+error+text", "refused&from=2026-12-28T06:12:00Z", "refused&service=0a5d9fd4-shipping&open",
    "refused&status=created")] + ["/routes?first=1", "/overdue?first=1", "/refused?id=A-1"]
WRONG_USAGE = ["--orders --refused", "--by-cause", "--csv", "--services --cause x", "--dismiss", "--close --order A-1",
               "--watch 1", "--check --json", "--index --json", "--confirm --since 1h", "--size 80x24", "--once missing.yaml"]
HOLDS = ["paused", "rate", "quota", "failing", "unreachable"]


def about_orders(*ids: str) -> list[str]:
    return [question for id in ids for question in (f"--order {id} --json", f"/order?id={id}")]


# COMMIT/FOLDER, and perhaps a remark: the monitor's options, and the questions.
SCENES: dict[str, tuple[list[str], list[str]]] = {
    **{f"{release}/stopped": ([], ["--json", "--refused --json", "--check", *about_orders("o-3")])
       for release in ("493f350", "bc34e8d", "f785677a", "44da7ca1", "8d879cdd", "08bcd211")},
    "08bcd211/inbox": ([], REPORTS),
    "08bcd211/trace": (["-c", "trace.yaml"], REPORTS),
    "e6a4ea6c/stopped": ([], REPORTS + about_orders("o-3")),
    "e6a4ea6c/crashed": ([], REPORTS),
    "e6a4ea6c/inbox": ([], REPORTS + ROUTES + about_orders(*(f"A-{n}" for n in range(1, 8)))),
    "e6a4ea6c/trace": (["-c", "trace.yaml"], REPORTS + ROUTES + ["/list?waits_for=e6a4ea6c-mail&sort=id"]
                       + about_orders(*(f"SO-{n}" for n in range(1, 11)))),
    "0a5d9fd4/stopped": ([], REPORTS + VIEWS + about_orders("o-3")),
    "0a5d9fd4/crashed": ([], REPORTS),
    "0a5d9fd4/inbox": ([], REPORTS + ROUTES + VIEWS + SELECTIONS + WRONG_USAGE + about_orders("A-1", "A-2", "A-4", "A-9")),
    "0a5d9fd4/trace": (["-c", "trace.yaml"], REPORTS + ROUTES + VIEWS + SELECTIONS + ["/list?waits_for=0a5d9fd4-mail&sort=id"]
                       + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    # The trace has read all its records within seconds, and five of its eight refusals are older than this.
    "0a5d9fd4/trace with --since": (["-c", "trace.yaml", "--since", "2436s"], [
        "--refused --json", "--refused --by-cause --json", "--services --json", "--overdue --json", "/refused"]),
    "0f41cf98/stopped": ([], REPORTS + about_orders("o-3")),
    "0f41cf98/crashed": ([], REPORTS),
    "0f41cf98/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "0f41cf98/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "2b0cef2c/stopped": ([], REPORTS + about_orders("o-3")),
    "2b0cef2c/crashed": ([], REPORTS),
    "2b0cef2c/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "2b0cef2c/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "a5b1a20a/stopped": ([], REPORTS + about_orders("o-3")),
    "a5b1a20a/crashed": ([], REPORTS),
    "a5b1a20a/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "a5b1a20a/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "3277edf4/stopped": ([], REPORTS + about_orders("o-3")),
    "3277edf4/crashed": ([], REPORTS),
    "3277edf4/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "3277edf4/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "3277edf4/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "ce4bf109/stopped": ([], REPORTS + about_orders("o-3")),
    "ce4bf109/crashed": ([], REPORTS),
    "ce4bf109/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "ce4bf109/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "ce4bf109/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "ce4bf109/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    "08a98817/stopped": ([], REPORTS + about_orders("o-3")),
    "08a98817/crashed": ([], REPORTS),
    "08a98817/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "08a98817/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "08a98817/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "08a98817/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    **{f"08a98817/hold_{reason}": ([], ["--json", "--metrics", "--check"]) for reason in HOLDS},
    "08a98817/watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "08a98817/member": ([], REPORTS + about_orders("A")),
    "08a98817/rotated": ([], REPORTS + about_orders("A", "B", "C")),
    "08a98817/deleted": ([], REPORTS + about_orders("A", "B", "C")),
    "0547eedc/stopped": ([], REPORTS + about_orders("o-3")),
    "0547eedc/crashed": ([], REPORTS),
    "0547eedc/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "0547eedc/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "0547eedc/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "0547eedc/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    **{f"0547eedc/hold_{reason}": ([], ["--json", "--metrics", "--check"]) for reason in HOLDS},
    "0547eedc/watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "0547eedc/member": ([], REPORTS + about_orders("A")),
    "0547eedc/rotated": ([], REPORTS + about_orders("A", "B", "C")),
    "0547eedc/deleted": ([], REPORTS + about_orders("A", "B", "C")),
    "0547eedc/refunds": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "0547eedc/refunds_watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "0547eedc/refunds_member": ([], REPORTS + about_orders("A")),
    "73da625f/stopped": ([], REPORTS + about_orders("o-3")),
    "73da625f/crashed": ([], REPORTS),
    "73da625f/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "73da625f/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "73da625f/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "73da625f/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    **{f"73da625f/hold_{reason}": ([], ["--json", "--metrics", "--check"]) for reason in HOLDS},
    "73da625f/watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "73da625f/member": ([], REPORTS + about_orders("A")),
    "73da625f/rotated": ([], REPORTS + about_orders("A", "B", "C")),
    "73da625f/deleted": ([], REPORTS + about_orders("A", "B", "C")),
    "73da625f/refunds": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "73da625f/refunds_watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "73da625f/refunds_member": ([], REPORTS + about_orders("A")),
    "73da625f/repeats": ([], REPORTS + VIEWS + about_orders("A", "B", "D", "E")),
    "6b0c6788/stopped": ([], REPORTS + about_orders("o-3")),
    "6b0c6788/crashed": ([], REPORTS),
    "6b0c6788/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "6b0c6788/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "6b0c6788/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "6b0c6788/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    **{f"6b0c6788/hold_{reason}": ([], ["--json", "--metrics", "--check"]) for reason in HOLDS},
    "6b0c6788/watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "6b0c6788/member": ([], REPORTS + about_orders("A")),
    "6b0c6788/rotated": ([], REPORTS + about_orders("A", "B", "C")),
    "6b0c6788/deleted": ([], REPORTS + about_orders("A", "B", "C")),
    "6b0c6788/refunds": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "6b0c6788/refunds_watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "6b0c6788/refunds_member": ([], REPORTS + about_orders("A")),
    "6b0c6788/repeats": ([], REPORTS + VIEWS + about_orders("A", "B", "D", "E")),
    "6b0c6788/amended": ([], REPORTS + VIEWS + about_orders("A", "B")),
    "3cdee0bd/stopped": ([], REPORTS + about_orders("o-3")),
    "3cdee0bd/crashed": ([], REPORTS),
    "3cdee0bd/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "3cdee0bd/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "3cdee0bd/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "3cdee0bd/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    **{f"3cdee0bd/hold_{reason}": ([], ["--json", "--metrics", "--check"]) for reason in HOLDS},
    "3cdee0bd/watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "3cdee0bd/member": ([], REPORTS + about_orders("A")),
    "3cdee0bd/rotated": ([], REPORTS + about_orders("A", "B", "C")),
    "3cdee0bd/deleted": ([], REPORTS + about_orders("A", "B", "C")),
    "3cdee0bd/refunds": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "3cdee0bd/refunds_watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "3cdee0bd/refunds_member": ([], REPORTS + about_orders("A")),
    "3cdee0bd/repeats": ([], REPORTS + VIEWS + about_orders("A", "B", "D", "E")),
    "3cdee0bd/amended": ([], REPORTS + VIEWS + about_orders("A", "B")),
    "3cdee0bd/interrupted": ([], REPORTS + VIEWS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "3cdee0bd/interrupted_member": ([], REPORTS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "3cdee0bd/unserved": ([], ["--json", "--metrics", "--check"]),
    "3cdee0bd/gap": (["-c", "trace.yaml"], REPORTS + about_orders("A", "B", "C")),
    "ce8a31e3d/stopped": ([], REPORTS + about_orders("o-3")),
    "ce8a31e3d/crashed": ([], REPORTS),
    "ce8a31e3d/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "ce8a31e3d/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "ce8a31e3d/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "ce8a31e3d/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    **{f"ce8a31e3d/hold_{reason}": ([], ["--json", "--metrics", "--check"]) for reason in HOLDS},
    "ce8a31e3d/watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "ce8a31e3d/member": ([], REPORTS + about_orders("A")),
    "ce8a31e3d/rotated": ([], REPORTS + about_orders("A", "B", "C")),
    "ce8a31e3d/deleted": ([], REPORTS + about_orders("A", "B", "C")),
    "ce8a31e3d/refunds": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "ce8a31e3d/refunds_watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "ce8a31e3d/refunds_member": ([], REPORTS + about_orders("A")),
    "ce8a31e3d/repeats": ([], REPORTS + VIEWS + about_orders("A", "B", "D", "E")),
    "ce8a31e3d/amended": ([], REPORTS + VIEWS + about_orders("A", "B")),
    "ce8a31e3d/interrupted": ([], REPORTS + VIEWS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "ce8a31e3d/interrupted_member": ([], REPORTS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "ce8a31e3d/unserved": ([], ["--json", "--metrics", "--check"]),
    "ce8a31e3d/gap": (["-c", "trace.yaml"], REPORTS + about_orders("A", "B", "C")),
    "ce8a31e3d/pending": ([], REPORTS + VIEWS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "8d6c99145/stopped": ([], REPORTS + about_orders("o-3")),
    "8d6c99145/crashed": ([], REPORTS),
    "8d6c99145/inbox": ([], REPORTS + VIEWS + about_orders("A-1", "A-2", "A-4", "A-9")),
    "8d6c99145/trace": (["-c", "trace.yaml"], REPORTS + VIEWS + about_orders("SO-1", "SO-2", "SO-4", "SO-7", "SO-10")),
    "8d6c99145/deferred": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D")),
    "8d6c99145/on_call": ([], REPORTS + VIEWS + about_orders("A", "B", "C")),
    **{f"8d6c99145/hold_{reason}": ([], ["--json", "--metrics", "--check"]) for reason in HOLDS},
    "8d6c99145/watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "8d6c99145/member": ([], REPORTS + about_orders("A")),
    "8d6c99145/rotated": ([], REPORTS + about_orders("A", "B", "C")),
    "8d6c99145/deleted": ([], REPORTS + about_orders("A", "B", "C")),
    "8d6c99145/refunds": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "8d6c99145/refunds_watcher": ([], REPORTS + VIEWS + about_orders("A", "B", "C", "D", "E")),
    "8d6c99145/refunds_member": ([], REPORTS + about_orders("A")),
    "8d6c99145/repeats": ([], REPORTS + VIEWS + about_orders("A", "B", "D", "E")),
    "8d6c99145/amended": ([], REPORTS + VIEWS + about_orders("A", "B")),
    "8d6c99145/interrupted": ([], REPORTS + VIEWS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "8d6c99145/interrupted_member": ([], REPORTS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "8d6c99145/unserved": ([], ["--json", "--metrics", "--check"]),
    "8d6c99145/gap": (["-c", "trace.yaml"], REPORTS + about_orders("A", "B", "C")),
    "8d6c99145/pending": ([], REPORTS + VIEWS + ["--retrying --json"] + about_orders("A", "B", "C")),
    "8d6c99145/in_doubt": ([], REPORTS + VIEWS + ["--retrying --json", "--failures --json"] + about_orders("A", "B", "C")),
}


def folder_of(name: str) -> Path:
    """Finds VERSION-COMMIT/FOLDER for COMMIT/FOLDER."""
    [folder] = HERE.glob(f"*-{name}")
    return folder


def for_programs(value: object) -> object:
    if isinstance(value, list):
        return [for_programs(item) for item in value]
    if not isinstance(value, dict):
        return value
    left_out = FOR_PEOPLE | ABOUT_THE_RUN | ({"cause"} if "rule" in value else set())
    return {name: for_programs(member) for name, member in value.items() if name not in left_out}


def parsed(question: str, text: str) -> object:
    if question == "--metrics":
        samples = dict(line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#"))
        return {name: float(value) for name, value in samples.items() if "build_info" not in name}
    if ".csv" in question or question.startswith("--csv --sql"):
        table = csv.DictReader(text.splitlines())
        return {"rows": list(table), "columns": table.fieldnames}
    if question.startswith("--order "):  # whole journal lines
        return ["{kafka_topic}/{kafka_partition} @{kafka_offset}".format_map(json.loads(line)) for line in text.splitlines()]
    if text.startswith("{"):
        return [for_programs(json.loads(line)) for line in text.splitlines()]
    return [] if not text else None


def answers(checkout: Path) -> dict[str, dict]:
    found = {}
    for scene, (options, questions) in SCENES.items():
        with tempfile.TemporaryDirectory() as temporary:
            files, folder = folder_of(scene.split()[0]), Path(temporary, "files")
            end = last_time(files)
            copy_files(files, folder, end)
            monitor = Monitor(checkout / "bin" / "monitor", folder, options, Path(temporary, "store"), int(end + 30) * 1000)
            given = {question: ask_program(monitor, question) for question in questions if question.startswith("-")}
            if routes := [question for question in questions if question.startswith("/")]:
                with monitor.page() as page:
                    page.wait_for_history()
                    given |= {route: ask_route(page, route) for route in routes}
        for question, answer in given.items():
            text = answer.text.removeprefix("\N{BYTE ORDER MARK}") if question.startswith("/") else answer.text
            found[f"{scene} {question}"] = {"status": answer.status, "answer": parsed(question, text)}
    return found


def differences(path: str, old: object, new: object) -> list[str]:
    if isinstance(old, dict) and isinstance(new, dict):
        return [line for name in old for line in differences(f"{path}.{name}", old[name], new.get(name, "(absent)"))]
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [line for i, item in enumerate(old) for line in differences(f"{path}[{name_of(item, i)}]", item, new[i])]
    return [] if old == new else [f"{path}: was {json.dumps(old)}, is {json.dumps(new)}"]


def name_of(item: object, index: int) -> object:
    return isinstance(item, dict) and (item.get("id") or item.get("name")) or index


def check(checkout: Path) -> int:
    today = answers(checkout)
    released = map(json.loads, (HERE / "outputs.jsonl").read_text().splitlines())
    found = [line for question, old in released for line in differences(f"{question} ", old, today[question])]
    patterns = [row.split("\t")[0] for row in (HERE / "corrections").read_text().splitlines()]
    faults = [line[:1000] for line in found if not any(re.search(pattern, line) for pattern in patterns)]
    faults += [f"corrections: no difference matches {pattern}" for pattern in patterns
               if not any(re.search(pattern, line) for line in found)]
    print("\n".join(faults) or f"{len(today)} answers, with {len(found)} corrected values")
    return 1 if faults else 0


def main() -> int:
    if len(sys.argv) != 3 or sys.argv[1] not in ("print", "check"):
        print(__doc__, file=sys.stderr)
        return 2
    checkout = Path(sys.argv[2]).resolve()
    if sys.argv[1] == "check":
        return check(checkout)
    for item in answers(checkout).items():
        print(json.dumps(item, separators=(",", ":")))
    return 0


if __name__ == "__main__":
    sys.exit(main())
