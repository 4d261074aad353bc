#!/usr/bin/env python3
"""troubled_shop.py tracker|trace: writes eleven days of a steady shop into the current folder, one journal file a day.

An order comes every five minutes. Two days ago, Sunpay declined all its orders, which are every second one, for three
hours. Nothing has been delivered in the last ten hours. The files `declined` and `waiting` get the ids of these orders.
"""

import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
from shop import DAY, HOUR, MINUTE, Journal  # noqa: E402

DAYS = 11
TOPICS = {"created": "orders", "paid": "payments", "declined": "payments", "delivered": "deliveries"}


def events_until(now):
    for number, at in enumerate(range(now - DAYS * DAY, now - MINUTE, 5 * MINUTE)):
        order = {"id": f"SO-{number}", "total": 10, "currency": "EUR", "provider": "Sunpay" if number % 2 else "Northpay"}
        yield at, order | {"status": "created"}
        if order["provider"] == "Sunpay" and 0 <= at - (now - 2 * DAY) < 3 * HOUR:
            yield at + 5, order | {"status": "declined"}
            continue
        yield at + 5, order | {"status": "paid"}
        if at + 20 * MINUTE < now - 10 * HOUR:
            yield at + 20 * MINUTE, order | {"status": "delivered"}


def main():
    now, journal = int(time.time()), Journal()
    events = sorted(events_until(now), key=lambda event: event[0])
    for age in reversed(range(DAYS)):
        if sys.argv[1] == "trace":
            journal.topics(now - (age + 1) * DAY, dict.fromkeys(TOPICS.values()))
        for at, order in events:
            if (now - 1 - at) // DAY != age:
                continue
            if sys.argv[1] == "trace":
                journal.traced(at, TOPICS[order["status"]], order)
            else:
                journal.event(at, order)
        if age > 0:
            journal.file.close()
            Path("tracker.events").rename(f"tracker.events.{age}")
            journal.file = Journal().file
    latest = {order["id"]: order["status"] for _, order in events}
    for name, status in ("declined", "declined"), ("waiting", "paid"):
        Path(name).write_text("".join(sorted(f"{id}\n" for id in latest if latest[id] == status)))


if __name__ == "__main__":
    main()
