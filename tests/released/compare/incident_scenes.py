"""The steady shop of support/troubled_shop.py, at the moments in which each kind of incident goes on."""

import sys
from pathlib import Path
from unittest import mock

import troubled_shop
from alarm_scene import QUIET, scene
from shop import DAY, HOUR, Journal, write_log
from stage import NOW
from writers import Tracker

AS_ALARMS = "-s monitor.incidents=warn -s monitor.fields=Provider=provider"
INCIDENTS = ["incidents", "incidents --json"]


def write_troubled_shop(kind: str) -> None:
    """Nothing has been delivered for ten hours."""
    with mock.patch.object(sys, "argv", ["troubled_shop.py", kind]):
        troubled_shop.main()
    write_log(NOW)


def write_earlier_days(end: int, until: int = NOW) -> None:
    """The shop's story ends at `end`, and the journal has what has happened before `until`."""
    tracker = Tracker()
    for at, order in sorted(troubled_shop.events_until(end), key=lambda event: event[0]):
        if at < until:
            tracker.event(at, order)
    tracker.lags(0, 0)


@scene(AS_ALARMS, chat=QUIET, more=INCIDENTS)
def orders_flow_as_usual() -> None:
    write_earlier_days(NOW + 3 * DAY)


@scene(AS_ALARMS, more=INCIDENTS)
def new_orders_stop() -> None:
    write_earlier_days(NOW + 3 * DAY, until=NOW - 4 * HOUR)


@scene(AS_ALARMS, more=INCIDENTS)
def payments_fail() -> None:
    write_earlier_days(NOW + 2 * DAY - 3 * HOUR)


@scene(more=INCIDENTS)
def deliveries_stop_as_a_note() -> None:
    write_troubled_shop("trace")


@scene(AS_ALARMS, more=INCIDENTS)
def deliveries_stop_behind_a_stuck_service() -> None:
    write_troubled_shop("trace")
    payments = sum(path.read_text().count('"kafka_topic":"payments"') for path in Path().glob("tracker.events*"))
    journal = Journal()
    journal.ends["payments"] = payments
    journal.group(NOW, "shipping", "payments", commit=payments - 120, members=0)
