"""Compares the figures of `monitor failures` with what the endpoint and Kafka have seen.

The shop goes on while the monitor answers, and a tracker can fail without a request. So each figure must be at least the number
of events that surely have that fate, and at most the number of those that may have it."""

from diary import clock, moment_of
from judge import BACKLOG_SECONDS, WATCHER_SECONDS, Breach, any_between, has_break

FATES = ["healed", "retrying", "processed", "dismissed", "open"]
QUICK_ATTEMPTS = 3
REJECTED = 422


def known_until(diary, listing):
    """The monitor knows what has happened before this time."""
    return listing.begin - (BACKLOG_SECONDS if diary.is_alone else WATCHER_SECONDS)


def is_decided(diary, event):
    return bool(event.settled or event.refund) or any(place in diary.dismissed for place in event.places)


def is_confirmed(event, listing, known):
    """The backend also stores a payment whose request hangs. The tracker learns of that only from a later response."""
    requests = [request for request in event.requests if request.at < listing.end]
    return event.stored < known and requests[-1].status == 200 and requests[-1].at < known


def sure_fate(diary, event, listing):
    """Returns None unless the endpoint's record leaves only one fate."""
    known = known_until(diary, listing)
    if event.refund or has_break(diary, event.produced, listing.end):
        return None
    letters = [at for at, _ in event.letters if at < listing.end]
    failed = [request for request in event.requests if request.status != 200 and request.at < known]
    if not letters:
        if not diary.is_alone or not failed:  # a watcher sees no attempts
            return None
        if is_confirmed(event, listing, known):
            return "healed"
        return "retrying" if event.stored > listing.end and len(failed) > QUICK_ATTEMPTS + 1 else None
    if max(letters) > known:
        return None
    if event.stored > listing.end and not any_between(event.copies, 0, listing.end):
        if not is_decided(diary, event):
            return "open"
        is_dismissed = any(period.what == "dismissed" and period.covers(listing) for period in event.settled)
        return "dismissed" if is_dismissed and failed else None
    is_resent = any_between(event.copies, max(letters), event.stored)
    return "processed" if is_resent and is_confirmed(event, listing, known) and not is_decided(diary, event) else None


def possible_fates(diary, event, listing):
    is_troubled = any(period.begin < min(event.stored, listing.end) and event.produced < period.end for period in diary.troubles)
    has_failed = is_troubled or any(request.status != 200 and request.at < listing.end for request in event.requests)
    is_refused = any(at < listing.end for at, _ in event.letters)
    is_stored = event.stored < listing.end
    is_over = sure_fate(diary, event, listing) in ("healed", "processed")
    return {"healed": has_failed and is_stored,
            "retrying": has_failed and not is_over,
            "processed": is_refused and is_stored,
            "dismissed": (is_refused or bool(event.refund)) and is_decided(diary, event),
            "open": is_refused and not is_over}


def judge_fates(diary, listing):
    events = [event for event in diary.events() if event.produced < listing.end]
    for fate in FATES:
        listed = sum(row[fate] for row in listing.rows)
        least = sum(sure_fate(diary, event, listing) == fate for event in events)
        most = sum(possible_fates(diary, event, listing)[fate] * max(len(event.places), 1) for event in events)
        if not least <= listed <= most:
            yield f"{listed} events as {fate}, but the endpoint allows {least} to {most}"


def judge_row(diary, listing, row):
    if row["events"] != sum(row[fate] for fate in FATES):
        yield f"fates that do not add up: {row}"
    if row["response"] != f"answered {REJECTED}" or row.get("outage_ms") is not None:  # an outage counts no events
        return
    rejected = [request.at for event in diary.events() for request in event.requests if request.status == REJECTED]
    earliest = min(rejected, default=0)
    if row["retrying"] or row["healed"]:  # such an event counts from when it began to fail, perhaps with another error
        earliest = min((e.produced for e in diary.events() if any(r.status == REJECTED for r in e.requests)), default=0)
    last = listing.end if row["retrying"] else moment_of(row["last"])  # it is null while an event is retrying
    if row["events"] > len(rejected):
        yield f"more events than the endpoint has rejected: {row}"
    elif not earliest - 1 <= moment_of(row["first"]) <= last <= listing.end:
        yield f"times at which the endpoint has rejected nothing: {row}"


def judge(diary):
    if diary.has_loss:
        return
    for listing in diary.listings:
        faults = [*judge_fates(diary, listing), *(fault for row in listing.rows for fault in judge_row(diary, listing, row))]
        yield from (Breach(f"at {clock(listing.begin)}, `monitor failures` has {fault}") for fault in faults)
