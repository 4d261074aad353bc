"""Plays drawn days with the Kafka of $KAFKA_BROKER, and judges them. $PROGRAMS may name the bin/ of another version.

Each day works in a folder below the current one, which stays if the day fails. Its file `transcript` has all commands."""

import argparse
import collections
import contextlib
import functools
import multiprocessing
import os
import pickle
import shutil
import sys
import tempfile
import time
import traceback

import failure_counts
import judge
import troubles
from day import Day
from diary import ENDINGS
from group import ROOT, SAYS_FAILED
from person import ACTIONS

TIMELINE_LINES = 45


def describe(breaches, diary):
    """Returns lines about the first breach of each rule."""
    lines = []
    for number in sorted({number for number, _ in breaches}):
        first, *others = [breach for n, breach in breaches if n == number]
        lines.append(f"rule {number}: {first.text}" + (f" (and {len(others)} more)" if others else ""))
        lines += [f"    {line}" for line in diary.timeline(first.order)[:TIMELINE_LINES]]
    return lines


def count(diary, breaches):
    """Counts the exceptions, and what the rules had to judge: a rule without any case would always hold."""
    events = diary.events()
    return collections.Counter({
        "days with a loss": diary.has_loss,
        "days on which the desk lost its first journal line": diary.has_forgotten,
        "events": len(events),
        "events that were dismissed or given up": sum(any(p.begin < e.stored for p in e.settled) for e in events),
        "refunds": len(diary.refunds()),
        "refunds of an order that no journal had": sum(any(not result["events"] for _, result in r.results) for r in diary.refunds()),
        "fates that refunds have printed": sum(len(list(judge.fates_of(r))) for r in diary.refunds()),
        "refunds that came too late": sum(bool(r.too_late) for r in diary.refunds()),
        "events that a refund has kept from the second topic's handler": sum(e.is_refunded and e.is_in_second_topic and not e.is_stored for e in events),
        "events after a refund": sum(e.status == "refunded" for e in events),
        "events after a refund, with an old timestamp": sum(e.is_backdated for e in events),
        "stored events that became dead letters under no_answer: reject": sum(
            not diary.is_idempotent and any(at > e.stored for at, _ in e.letters) for e in events),
        "refunded or cancelled that a refund has given up": sum(e.is_refunded and e.status in ENDINGS and bool(e.letters) for e in events),
        "refused payments that had a second one": sum(
            e.status == "paid" and bool(e.letters) and not e.is_corrected and any(x.status == "paid" for x in diary.later(e)) for e in events),
        "events that got an error with the status 200": sum(any(r.status == SAYS_FAILED for r in e.requests) for e in events),
        "records that were sent again in spite of a second reader": sum(diary.has_second_reader * len(e.copies) for e in events),
        "verdicts that were OK": sum(v.what == "OK" for v in diary.verdicts),
        "records that were sent again": sum(len(e.copies) for e in events),
        **{f"events that `failures` had to count as {fate}": sum(
            failure_counts.sure_fate(diary, e, listing) == fate for listing in diary.listings for e in events) for fate in failure_counts.FATES},
        "outages": len(diary.outages),
        "outages that lasted until their alarm": sum(bool(judge.alarm_of(diary, outage)) for outage in diary.outages),
        "events that came again after Kafka was down in a rush": len(judge.repeats_after_rush(diary)),
        "verdicts while orders waited unserved": sum(
            len(judge.unserved_verdicts(diary, stop, post)) for stop in diary.stops for post in diary.posts.values()),
        "verdicts of a healthy shop": len(judge.healthy_verdicts(diary)),
        **{f"exception: {name}": sum(breach.exception == name for _, breach in breaches) for name in judge.EXCEPTIONS},
    })


def play(is_long, keep_trying, seed):
    """Returns whether the day has passed, its counts, and its pairs of a trouble and an action."""
    folder, began, breaches = os.path.abspath(tempfile.mkdtemp(prefix=f"seed-{seed}-", dir=".")), time.monotonic(), []
    with contextlib.chdir(folder), open("transcript", "w", buffering=1) as transcript, contextlib.redirect_stdout(transcript):
        os.dup2(transcript.fileno(), sys.stderr.fileno())  # librdkafka writes there
        day = Day(seed, is_long, keep_trying)
        try:
            with day:
                day.play()
            breaches = judge.judge(day.diary) + [(1, breach) for breach in failure_counts.judge(day.diary)]
            failures = describe([(number, breach) for number, breach in breaches if not breach.exception], day.diary)
        except Exception:
            failures = traceback.format_exc().splitlines()
        with open("diary.pickle", "wb") as file:
            pickle.dump(day.diary, file)
    result = f"FAILED in {folder}" if failures else "passed"
    head = f"seed {seed} {result} ({time.monotonic() - began:.0f} s, {len(day.diary.events())} events): {' '.join(sorted(day.setup))}"
    print("\n  ".join([head, *failures]), flush=True)
    if not failures:
        shutil.rmtree(folder)
    return not failures, count(day.diary, breaches), day.pairs


def print_tables(results):
    counts = [each for _, each, _ in results]
    pairs = collections.Counter(pair for _, _, played in results for pair in played)
    print(f"\n{'days with':18}", *(f"{action:>11}" for action in ACTIONS))
    for trouble in troubles.ALL:
        print(f"{trouble.__name__:18}", *(f"{pairs[trouble.__name__, action] or '-':>11}" for action in ACTIONS))
    print("", *(f"{sum(each[name] for each in counts):6}  {name}" for name in counts[0]), sep="\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", type=int, nargs="+")
    parser.add_argument("--long", action="store_true", help="a day has more episodes, and may have three brokers, unserved partitions or a rush")
    parser.add_argument("--keep-trying", choices=["default", "off"], help="retry.keep_trying of all days; otherwise the seed draws it")
    parser.add_argument("--jobs", type=int, default=4, help="days at the same time")
    options = parser.parse_args()
    page = (ROOT / "tests/e2e/consume/machines/rules.md").read_text()
    if unnamed := [name for name in judge.EXCEPTIONS if name not in page]:
        print(f"rules.md does not name these exceptions: {unnamed}")
    with multiprocessing.get_context("spawn").Pool(options.jobs, maxtasksperchild=1) as pool:
        results = pool.map(functools.partial(play, options.long, options.keep_trying), options.seeds, chunksize=1)
    print_tables(results)
    passed = sum(has_passed for has_passed, _, _ in results)
    print(f"\n{passed} of {len(results)} days have passed")
    return 0 if passed == len(results) and not unnamed else 1


if __name__ == "__main__":
    sys.exit(main())
