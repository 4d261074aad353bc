"""The five rules of docs/guarantee.md. The judge knows only the diary, and shares no code with the product.

A rule yields each Breach that it finds. A breach is allowed if it has an exception, which that page must name."""

import itertools
import re
from typing import NamedTuple

from diary import SKIPPED, TIMEOUT_SECONDS, clock

FORGOTTEN = "The journal has forgotten the order"
LOST_ACTIONS = "The volume is lost"
UNDER_WAY = "The event was already on its way"
UNCONFIRMED = "The tracker has missed a success"
OVERTAKEN = "The order moves on during the redrive"
REMINDER = "A warning lasts for 15 minutes"
EXCEPTIONS = [FORGOTTEN, LOST_ACTIONS, UNDER_WAY, UNCONFIRMED, OVERTAKEN, REMINDER]

REMINDERS = "[Aa] closing has given up"


class Breach(NamedTuple):
    text: str
    order: str = ""
    exception: str = ""


def first(*candidates):
    """Each candidate is a condition and its exception."""
    return next((exception for applies, exception in candidates if applies), "")


def is_forgotten(diary, event):
    return event.written < diary.journal_begin


def any_between(times, begin, end):
    return any(begin < at < end for at in times)


def is_decided(diary, event):
    """True if a person or the shop has given a reason to close its refusal."""
    is_corrected = any(later.status == event.status and later.is_stored for later in diary.later(event))
    return is_corrected or event.order in diary.refunded or event.order in diary.dismissed


def nothing_is_lost(diary):
    listed = {row["record"] for row in diary.refusals}
    closed = {row["record"] for row in diary.refusals if not row["is_open"]}
    for event in diary.events():
        if event.is_stored or event.status == SKIPPED:
            continue
        if not event.letters:
            yield Breach(f"{event} is neither stored nor a dead letter", event.order)
        elif listed.isdisjoint(event.places):
            yield Breach(f"the monitor does not list {event}", event.order, first((is_forgotten(diary, event), FORGOTTEN)))
        elif closed.intersection(event.places) and not is_decided(diary, event):
            yield Breach(f"{event} has left the inbox by itself", event.order)


def was_under_way(event, period):
    if period.what == "given up":
        return "had already begun" in period.text and event.stored < period.begin + TIMEOUT_SECONDS
    return period.text == "sent again" and any_between(event.copies, 0, period.begin)


def decisions_hold(diary):
    for event in diary.events():
        for period in event.settled:
            if event.is_stored and period.has(event.stored):
                exception = first((was_under_way(event, period), UNDER_WAY),
                                  (diary.is_alone and any_between(diary.lost_desks, period.begin, event.stored), LOST_ACTIONS))
                yield Breach(f"{event} was {period.what}, and then stored", event.order, exception)
        for pause in diary.pauses:
            if event.requests and pause.has(event.produced) and pause.has(event.requests[0].at):
                is_lost = diary.is_alone and any_between(diary.lost_desks, pause.begin, event.requests[0].at)
                yield Breach(f"{event} was attempted in {pause.what}", event.order, first((is_lost, LOST_ACTIONS)))


def is_unconfirmed(event, moment):
    """True if the event is stored, but the last thing that a tracker has heard is a failure."""
    earlier = [request for request in event.requests if request.at < moment]
    is_doubted = any("may be booked" in headers and at > earlier[-1].at for at, headers in event.letters)
    return earlier[-1].status != 200 or is_doubted


def judge_copy(diary, event, sent):
    (command,) = [c for c in diary.commands if c.has(sent)]
    if event.stored < command.begin:
        exception = first((is_unconfirmed(event, command.begin), UNCONFIRMED))
        yield Breach(f"{event} was stored, and then sent again", event.order, exception)
    arrival = min((request.at for request in event.requests if request.at > sent), default=sent)
    for later in diary.later(event):
        if later.stored < arrival:
            exception = first((later.written > command.begin, OVERTAKEN), (is_unconfirmed(later, arrival), UNCONFIRMED))
            yield Breach(f"{event} was sent again after {later.status}", event.order, exception)


def sequence_holds(diary):
    for event in diary.events():
        for sent in event.copies:
            yield from judge_copy(diary, event, sent)
        if event.letters or event.status == SKIPPED:
            continue
        for later in diary.later(event):
            if later.requests and later.requests[0].at < event.stored:
                yield Breach(f"{later} has arrived before {event.status} was stored", event.order)


def alarm_of(diary, outage):
    """Returns the verdict that has raised it, or None. An alarm that is left from the last outage may still end."""
    for before, verdict in itertools.pairwise(list(diary.verdicts)):
        if outage.covers(verdict) and re.search(outage.text, verdict.text) and not re.search(outage.text, before.text):
            return verdict
    return None


def healthy_verdicts(diary):
    return [verdict for verdict in diary.verdicts if any(period.covers(verdict) for period in diary.healthy)]


def verdict_is_true(diary):
    for outage in diary.outages:
        verdicts = [v for v in diary.verdicts if outage.covers(v)]
        alarm = alarm_of(diary, outage)
        calm = next((v for v in verdicts if alarm and v.begin > alarm.end and v.what == "OK"), None)
        if calm:
            exception = first((any_between(diary.lost_desks, alarm.begin, calm.end), LOST_ACTIONS))
            yield Breach(f"the verdict was OK at {clock(calm.begin)}, after the alarm for {outage.what}", exception=exception)
    for verdict in healthy_verdicts(diary):
        if verdict.what == "CRIT":
            yield Breach(f"a healthy shop was {verdict.text}")


def is_reminder(alarm):
    return bool(re.match(f"WARN .*({REMINDERS})", alarm))


def repair_ends_all(diary):
    for alarm in diary.alarms:
        yield Breach(f"the day ends with {alarm}", exception=first((is_reminder(alarm), REMINDER)))
    for row in diary.refusals:
        if row["is_open"]:
            yield Breach(f"the printed commands leave {row['status']} of {row['order_id']} open", row["order_id"])
    shown = {row["id"]: row["status"] for row in diary.statuses}
    for order, events in diary.orders.items():
        stored = [event for event in events if event.is_stored]
        if order in diary.refunded and shown.get(order) == "closed by hand":
            continue
        if stored and shown.get(order) != stored[-1].status:
            last = stored[-1]
            exception = first((is_forgotten(diary, last), FORGOTTEN), (is_unconfirmed(last, float("inf")), UNCONFIRMED))
            yield Breach(f"the endpoint has {last}, and the monitor shows {shown.get(order)}", order, exception)


RULES = [nothing_is_lost, decisions_hold, sequence_holds, verdict_is_true, repair_ends_all]


def judge(diary):
    """Returns each breach with the number of its rule."""
    return [(number, breach) for number, rule in enumerate(RULES, 1) for breach in rule(diary)]
