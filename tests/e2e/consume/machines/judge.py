"""The five rules of rules.md. The judge knows only the diary, and shares no code with the product.

A rule yields each Breach that it finds. A breach is allowed if it has an exception, which that page must name.
The diary has the fields of the monitor's JSON, and no rule matches a sentence of ours."""

import collections
import itertools
import math
from typing import NamedTuple

from diary import ENDINGS, MAX_IN_FLIGHT, NOTICE_SECONDS, SKIPPED, TIMEOUT_SECONDS, clock

UNDER_WAY = "The event was already on its way"
UNSENT = "The event was not in Kafka yet"
UNCONFIRMED = "The tracker has missed a success"
OVERTAKEN = "The order moves on during the redrive"
UNSEEN = "A watcher sees only the dead letter"
WATCHED = "The monitor reads only a watcher's files"
REMINDER = "A warning lasts for 15 minutes"
UNCOMMITTED = "A tracker stops before it can commit"
EXCEPTIONS = [UNDER_WAY, UNSENT, UNCONFIRMED, UNCOMMITTED, UNSEEN, OVERTAKEN, WATCHED, REMINDER]

REMINDER_SECONDS = 15 * 60
BACKLOG_SECONDS = 2
COMMIT_SECONDS = 5  # in which a watcher sees that a retry has succeeded
WATCHER_SECONDS = 60  # in which a success reaches the watcher, even if an earlier record has to wait


class Breach(NamedTuple):
    text: str
    order: str = ""
    exception: str = ""


def first(*candidates):
    """Each candidate is a condition and its exception."""
    return next((exception for applies, exception in candidates if applies), "")


def any_between(times, begin, end):
    return any(begin < at < end for at in times)


def has_break(diary, begin, end):
    """The handler may take a request from its socket a moment after the tracker was killed."""
    return any(begin < period.end + BACKLOG_SECONDS and period.begin < end for period in diary.breaks)


def is_decided(diary, event):
    """True if a person has given a reason to close its refusal."""
    return (event.is_refunded and event.status not in ENDINGS) or any(place in diary.dismissed for place in event.places)


def unstored(diary):
    return [event for event in diary.events() if not event.is_stored and event.status != SKIPPED]


def nothing_is_lost(diary):
    for event in unstored(diary):
        if not event.letters:
            yield Breach(f"{event} is neither stored nor a dead letter", event.order)


def inbox_is_whole(diary):
    listed = {row["record"] for row in diary.refusals}
    closed = {row["record"] for row in diary.refusals if not row["is_open"]}
    for event in unstored(diary):
        if event.letters and listed.isdisjoint(event.places):
            yield Breach(f"the monitor does not list {event}", event.order)
        elif event.letters and closed.intersection(event.places) and not is_decided(diary, event):
            yield Breach(f"{event} has left the inbox by itself", event.order)


def ok_leaves_nothing_open(diary):
    """The monitor needs a moment to see a refusal. A person's decision counts even if it was taken back later."""
    delay = BACKLOG_SECONDS if diary.is_alone else WATCHER_SECONDS
    for event in diary.events():
        if not event.letters or event.settled or is_decided(diary, event) or (event.refund and event.status not in ENDINGS):
            continue
        refused = min(at for at, _ in event.letters)
        verdict = next((v for v in diary.verdicts if v.what == "OK" and refused + delay < v.begin and v.end < event.stored), None)
        if verdict:
            yield Breach(f"the verdict was OK at {clock(verdict.begin)}, while {event} was refused", event.order)


def was_under_way(event, period):
    if period.what == "given up":
        return period.may_be_late and event.stored < period.begin + TIMEOUT_SECONDS
    return period.may_be_late and any_between(event.copies, 0, period.begin)


def decisions_hold(diary):
    for event in diary.events():
        for period in event.settled:
            if event.is_stored and period.has(event.stored):
                exception = first((was_under_way(event, period), UNDER_WAY))
                yield Breach(f"{event} was {period.what}, and then stored", event.order, exception)
        for pause in diary.pauses:
            if event.requests and pause.has(event.produced) and pause.has(event.requests[0].at):
                yield Breach(f"{event} was attempted in {pause.what}", event.order)


def later_events_pass(diary):
    for event in diary.events():
        if not event.refund and any("dlq.closed-ms" in headers for _, headers in event.letters):
            yield Breach(f"a closing has given up {event}, which no refund covers", event.order)


def is_doubted(event, moment):
    """True if the event's latest dead letter says that it may be booked, and no request has followed."""
    at, headers = max((letter for letter in event.letters if letter[0] < moment), key=lambda letter: letter[0], default=(0, ()))
    return "dlq.may-be-booked" in headers and not any_between((request.at for request in event.requests), at, moment)


def is_unconfirmed(diary, event, moment):
    """True if the event is stored, but the last thing that a tracker knows is not a success."""
    last = [request for request in event.requests if request.at < moment][-1]
    is_lost = any(has_break(diary, last.at, at) for at, _ in event.letters if at > last.at)
    return last.status != 200 or is_doubted(event, moment) or is_lost


def judge_booking(diary, event):
    """The event is stored, although its order is refunded."""
    refund = event.refund
    if is_unconfirmed(diary, event, math.inf):
        is_unanswered = any(request.status is None for request in event.requests)
        if is_unanswered and refund.is_confirmed and not refund.may_be_booked:
            exception = first((has_break(diary, event.stored, refund.confirmed), UNCOMMITTED))
            yield Breach(f"the refund does not warn of {event}, which had no response", event.order, exception)
    elif event.stored > refund.closed:
        exception = first((event.written > refund.begin, UNSENT))
        is_recent = diary.last_verdict.end < event.stored + REMINDER_SECONDS
        if event.status not in refund.too_late:
            yield Breach(f"the story does not say that the refund came too late for {event}", event.order, exception)
        elif is_recent and not any(alarm.rule == "dlq" for alarm in diary.last_verdict.alarms):
            yield Breach(f"no alarm says that the refund came too late for {event}", event.order, exception)


def late_refunds_are_named(diary):
    for refund in diary.refunds():
        booked = [event for event in diary.orders[refund.order] if event.is_refunded and event.is_stored]
        for event in booked:
            if not any_between(event.copies, refund.begin, math.inf):  # otherwise somebody has reopened it
                yield from judge_booking(diary, event)
        for status in refund.too_late - {event.status for event in booked}:
            yield Breach(f"the story of {refund.order} wrongly says that the refund came too late for {status}", refund.order)


def judge_fate(diary, event, fate, begin):
    """`begin` is that of the command which has printed the fate."""
    if fate == "processed" and not event.is_stored:
        yield Breach(f"a refund calls {event} processed, which is not stored", event.order)
    if fate != "given up" or not event.is_stored:
        return
    if any_between(event.copies, begin, event.stored):  # decisions_hold judges whether somebody had reopened it
        return
    given_up = max((at for at, _ in event.letters), default=event.stored)
    exception = first((has_break(diary, event.stored, given_up), UNCOMMITTED))
    yield Breach(f"a refund calls {event} given up, which is stored", event.order, exception)


def fates_of(refund):
    """Returns the beginning of a command, the place of a record, and its fate."""
    return [(begin, row["record"], row["fate"]) for begin, result in refund.results for row in result["events"]]


def results_are_true(diary):
    for refund in diary.refunds():
        for begin, place, fate in fates_of(refund):
            event = next((event for event in diary.orders[refund.order] if place in event.places), None)
            if not event:
                yield Breach(f"the refund of {refund.order} lists {place}, which is no record of that order", refund.order)
            elif event.status != SKIPPED:
                yield from judge_fate(diary, event, fate, begin)


def has_stale_letter(diary, event):
    """True if a tracker may not have committed the event's refusal, and the event was then stored without a redrive."""
    refused = max((at for at, _ in event.letters if at < event.stored), default=math.inf)
    is_repeated = any(refused < request.at <= event.stored for request in event.requests)
    return is_repeated and event.stored < min(event.copies) and has_break(diary, refused, event.stored)


def may_miss_success(diary, event, moment):
    """True if the watcher may not have seen a commit which says that the endpoint has confirmed the event."""
    last = [request for request in event.requests if request.at < moment][-1]
    is_cut_off = any(event.stored < period.end and period.begin < moment for period in diary.breaks)
    return last.status != 200 or is_cut_off or moment < last.at + WATCHER_SECONDS


def has_just_healed(diary, event, command):
    """True if the event was retrying, as far as the command could know. A watcher learns of a success from the next commit."""
    return len(event.requests) > 1 and event.stored > command.begin - (0 if diary.is_alone else COMMIT_SECONDS)


def judge_copy(diary, event, sent):
    (command,) = [c for c in diary.commands if c.has(sent)]
    if event.stored < command.begin:
        is_unknown = is_unconfirmed(diary, event, command.begin) and not is_doubted(event, command.begin)
        may_repeat = diary.is_idempotent or has_break(diary, event.stored, command.begin)
        is_unseen = not diary.is_alone and sent == min(event.copies) and has_stale_letter(diary, event)
        is_unseen = is_unseen and may_miss_success(diary, event, command.begin)
        exception = first((is_unknown and may_repeat, UNCONFIRMED), (is_unseen, UNSEEN))
        yield Breach(f"{event} was stored, and then sent again", event.order, exception)
    if diary.has_second_reader and not event.is_in_second_topic and "readers" not in command.what:
        yield Breach(f"{event} was sent to a second reader, although nobody had agreed", event.order)
    arrival = min((request.at for request in event.requests if request.at > sent), default=sent)
    for later in diary.later(event):
        if later.stored < arrival and not (later.status == event.status and "twin,outdated" in command.what):
            exception = first((later.written > command.begin or has_just_healed(diary, later, command), OVERTAKEN),
                              (is_unconfirmed(diary, later, arrival), UNCONFIRMED))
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


def repeats(diary):
    """Yields an event and two successive requests for it, unless a redrive explains the second."""
    for event in diary.events():
        for before, request in itertools.pairwise(event.requests):
            if not any_between(event.copies, before.at, request.at):
                yield event, before, request


def nothing_is_repeated(diary):
    """This judges the trackers under `no_answer: reject`, while judge_copy judges the redrives."""
    if diary.is_idempotent:
        return
    for event, before, request in repeats(diary):
        if before.status in (200, None):
            exception = first((has_break(diary, before.at, request.at), UNCOMMITTED))
            yield Breach(f"{event} was repeated after {before.status or 'no response'}", event.order, exception)


def repeats_after_rush(diary):
    """Returns the events that came again when Kafka was back, including the refused one."""
    return [event for event, before, request in repeats(diary) if before.at < diary.rush_end < request.at]


def outage_repeats_few(diary):
    """The exception for a tracker that cannot commit has a bound: protocol.md#no-second-request."""
    partitions = collections.defaultdict(list)
    for event in repeats_after_rush(diary):
        partitions[event.is_in_second_topic, event.partition].append(event)
    for events in partitions.values():
        if len(events) > MAX_IN_FLIGHT:
            last = events[-1]
            yield Breach(f"an outage of Kafka has repeated {len(events)} events of partition {last.partition}, up to {last}", last.order)


def pages(verdict, rule):
    """Returns the rule's alarm if that is CRIT, and no mere consequence of another one."""
    return next((alarm for alarm in verdict.alarms if (alarm.rule, alarm.level, alarm.is_repeat) == (rule, "crit", False)), None)


def blames_handler(verdict):
    return verdict.is_handler_down and any(alarm.rule == "processor" for alarm in verdict.alarms)


def sees_stuck_group(verdict):
    alarm = pages(verdict, "processor")
    return bool(alarm) and alarm.waits


def is_blind(verdict):
    """A watcher that cannot reach Kafka does not claim that orders wait."""
    return bool(pages(verdict, "processor")) and not sees_stuck_group(verdict) and not verdict.is_handler_down


# The first alarm is that of a tracker, and the second that of a watcher.
ALARM_OF_OUTAGE = {
    "handler": lambda verdict: blames_handler(verdict) or sees_stuck_group(verdict),
    "kafka": lambda verdict: pages(verdict, "progress") or is_blind(verdict),
    "trackers": lambda verdict: pages(verdict, "freshness") or sees_stuck_group(verdict),
}


def alarm_of(diary, outage):
    """Returns the verdict that has raised it, or None. An alarm that is left from the last outage may still end."""
    has_alarm = ALARM_OF_OUTAGE[outage.text]
    for before, verdict in itertools.pairwise(list(diary.verdicts)):
        if outage.covers(verdict) and has_alarm(verdict) and not has_alarm(before):
            return verdict
    return None


def healthy_verdicts(diary):
    return [verdict for verdict in diary.verdicts if any(period.covers(verdict) for period in diary.healthy)]


def is_reminder(verdict):
    """The only alarm is about dead letters, although no refusal is open. The JSON does not name the kind of an alarm,
    so the judge takes such a verdict for the warning of a late refund."""
    return verdict.what == "WARN" and [alarm.rule for alarm in verdict.alarms] == ["dlq"] and verdict.open_refusals == 0


def is_calm(verdict):
    """Most days have a refund, whose warning must not pass for the alarm of an outage."""
    return verdict.what == "OK" or is_reminder(verdict)


def verdict_is_true(diary):
    for outage in diary.outages:
        verdicts = [v for v in diary.verdicts if outage.covers(v)]
        alarm = alarm_of(diary, outage)
        calm = next((v for v in verdicts if alarm and v.begin > alarm.end and is_calm(v)), None)
        if calm:
            yield Breach(f"the verdict was {calm.what} at {clock(calm.begin)}, after the alarm for {outage.what}")
    for verdict in healthy_verdicts(diary):
        if verdict.what == "CRIT":
            yield Breach(f"a healthy shop was {verdict.text}")


def unserved_verdicts(diary, stop, post):
    """Returns those under which an order had been untouched for three minutes. An order's first event waits for no other."""
    new = [events[0] for events in list(diary.orders.values()) if events and stop.has(events[0].written)]
    waits = [(e.written + NOTICE_SECONDS, min((at for at, _ in e.requests + e.letters), default=math.inf)) for e in new]
    return [v for v in list(post.verdicts) if stop.covers(v) and any(due < v.begin and v.end < taken for due, taken in waits)]


def alarms_at(post, stop):
    """Returns each alarm that names the cause, with its verdict."""
    return [(verdict, alarm) for verdict in list(post.verdicts) if stop.covers(verdict) for alarm in verdict.alarms if stop.text in alarm.text]


def is_named(diary, stop):
    return any(alarm.remedy for post in diary.posts.values() for _, alarm in alarms_at(post, stop))


def may_not_know(post, stop, verdict):
    """A restarted tracker has its three minutes again, unless it had already raised the CRIT."""
    has_paged = any(alarm.level == "crit" and earlier.end < verdict.begin for earlier, alarm in alarms_at(post, stop))
    return not has_paged and any_between(post.starts, verdict.begin - NOTICE_SECONDS, verdict.end)


def no_stop_is_silent(diary):
    for stop in diary.stops:
        for name, post in diary.posts.items():
            for calm in (v for v in unserved_verdicts(diary, stop, post) if is_calm(v) and not may_not_know(post, stop, v)):
                is_resuming = any("--resume" in c.what and c.begin < calm.end < c.end + 60 for c in diary.commands)
                exception = first((name == "watcher" and is_resuming, WATCHED))
                yield Breach(f"orders waited unserved under {calm.what} at {name} at {clock(calm.begin)}", exception=exception)
        if not is_named(diary, stop):  # on a bad day, some other alarm often keeps the verdict from being OK
            yield Breach(f"no alarm has named the cause and the remedy of {stop.what}")


def repair_ends_all(diary):
    last = diary.last_verdict
    if last.what != "OK":
        late_refunds = sum(bool(refund.too_late) for refund in diary.refunds())
        is_explained = is_reminder(last) and 0 < (last.alarms[0].count or 0) <= late_refunds
        yield Breach(f"the day ends with {last.text}", exception=first((is_explained, REMINDER)))
    for row in diary.refusals:
        if row["is_open"]:
            yield Breach(f"the printed commands leave {row['status']} of {row['order_id']} open", row["order_id"])
    shown = {row["id"]: row["status"] for row in diary.statuses}
    for order, events in diary.orders.items():
        stored = [event for event in events if event.is_stored]
        if shown.get(order) == "closed by hand" and all(event.is_refunded for event in stored):
            continue
        if stored and shown.get(order) != stored[-1].status:
            exception = first((is_unconfirmed(diary, stored[-1], math.inf), UNCONFIRMED))
            yield Breach(f"the endpoint has {stored[-1]}, and the monitor shows {shown.get(order)}", order, exception)


# These need no journal, so they hold even after one is lost.
RULES_DESPITE_LOSS = [(1, nothing_is_lost), (3, sequence_holds), (3, nothing_is_repeated), (3, outage_repeats_few)]
RULES = [*RULES_DESPITE_LOSS, (1, inbox_is_whole), (2, decisions_hold), (2, later_events_pass), (2, late_refunds_are_named),
         (2, results_are_true), (4, verdict_is_true), (4, no_stop_is_silent), (5, repair_ends_all), (5, ok_leaves_nothing_open)]


def judge(diary):
    """Returns each breach with the number of its rule."""
    rules = RULES_DESPITE_LOSS if diary.has_loss else RULES
    return [(number, breach) for number, rule in rules for breach in rule(diary)]
