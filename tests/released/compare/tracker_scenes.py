"""A tracker in each kind of trouble that docs/reference/alarms.md has a rule for, in the order of that page."""

from pathlib import Path

from alarm_scene import QUIET, scene
from shop import HOUR, MINUTE
from stage import NOW
from writers import Tracker, busy_tracker

THEN_LOG_GOES_ON = ("slack", "slack, then $ cat later.log >>tracker.log")
NO_POSTCODE = "the address of SO-{} has no postcode"


@scene(chat=QUIET)
def tracker_healthy() -> None:
    busy_tracker().lags(0, 0)


@scene(chat=QUIET)
def tracker_idle() -> None:
    tracker = busy_tracker(until=10 * MINUTE)
    tracker.log(HOUR, "group.members", others="tracker-2 on host-b")
    tracker.lags(0, 0)


@scene(chat=THEN_LOG_GOES_ON)
def tracker_disk_full() -> None:
    tracker = busy_tracker(until=2 * MINUTE)
    tracker.log(110, "journal.no_space", "ERROR", "No space left on device", remedy="make room")
    tracker.lags(20, 22, 24, 26, 28, 30)
    tracker.log_later()
    tracker.log(1, "journal.space_available")


# ---- freshness

@scene(running=[])
def tracker_stopped() -> None:
    tracker = busy_tracker(until=5 * MINUTE)
    tracker.metrics(305, lag=12)
    tracker.log(299, "tracker.stopped")


@scene(running=[])
def tracker_failed_after_refusals() -> None:
    tracker = busy_tracker(until=90)
    tracker.orders(80, 40, error=NO_POSTCODE)
    tracker.log(30, "tracker.stopped", "ERROR", "tracker.events: Input/output error")


@scene(running=[], killed=["tracker.events"])
def tracker_crashed() -> None:
    busy_tracker(until=20 * MINUTE).metrics(20 * MINUTE)


@scene(running=[])
def tracker_stale() -> None:
    busy_tracker(until=5 * MINUTE).metrics(5 * MINUTE)


@scene(running=[])
def tracker_falls_silent() -> None:
    tracker = Tracker()
    tracker.orders(400, 30, every=1)
    tracker.metrics(31)


@scene()
def tracker_handles_nothing() -> None:
    tracker = busy_tracker(until=3 * MINUTE)
    tracker.lags(40, 40)


@scene()
def tracker_does_not_know_its_lag() -> None:
    busy_tracker(until=3 * MINUTE).log(2, "tracker.metrics", lag=None)


@scene()
def tracker_without_partition() -> None:
    tracker = busy_tracker(until=5 * MINUTE)
    tracker.log(290, "partition.revoked", count=1)
    tracker.log(280, "group.members", others="tracker-2 on host-b")
    tracker.log(2, "tracker.metrics", lag=None, partitions=[], topic_partitions=1)


@scene(chat=QUIET)
def tracker_stands_by() -> None:
    tracker = busy_tracker(until=HOUR)
    tracker.log(HOUR - 5, "partition.revoked", count=1)
    tracker.log(2, "tracker.metrics", lag=None, partitions=[], topic_partitions=1)


@scene()
def tracker_clock_ahead() -> None:
    busy_tracker(until=-5 * MINUTE).lags(0, 0)


@scene(running=[])
def no_files() -> None:
    pass


@scene(running=[], file_age=HOUR)
def journal_empty_after_rotation() -> None:
    busy_tracker(until=HOUR).rotate("tracker.events.1")
    Path("tracker.log").unlink()


@scene(running=[])
def no_journal_but_a_log() -> None:
    Tracker().lags(0, 0)
    Path("tracker.events").unlink()


@scene("--log -", chat=QUIET)
def tracker_without_log() -> None:
    busy_tracker(until=3 * MINUTE)


# ---- processor

@scene()
def handler_unavailable() -> None:
    tracker = busy_tracker(until=55)
    tracker.log(50, "processor.unavailable", "ERROR", "connection refused", remedy="start the endpoint")
    tracker.lags(14, 16, 18, 20, processor_unavailable=True)


@scene()
def orders_parked() -> None:
    tracker = busy_tracker(until=200)
    tracker.orders(195, 150, error="HTTP 500: the database is down")
    tracker.log(140, "offsets.expiring", "WARN", remedy="raise retention.ms")
    tracker.metrics(12, lag=28)
    tracker.log(10, "circuit_breaker.opened", "ERROR", "HTTP 500: the database is down", remedy="repair the handler")


@scene()
def handler_fails() -> None:
    tracker = busy_tracker(until=50)
    tracker.log(45, "record.retried", "WARN", "HTTP 503")
    tracker.lags(7, 9, processor_in_flight=1)


@scene()
def handler_too_slow() -> None:
    busy_tracker().lags(300, 400, 500, pace=2, processor_in_flight=2, processor_waiting=200, processor_workers_busy=2,
                        handler_ms=4800, head_of_line_ms=95000)


@scene()
def handler_does_not_answer() -> None:
    busy_tracker().lags(1, 1, processor_in_flight=1, head_of_line_ms=70000, head_of_line_partition=0, head_of_line_offset=17,
                        head_of_line_order="SO-18")


# ---- progress

@scene(chat=THEN_LOG_GOES_ON)
def kafka_unavailable() -> None:
    tracker = busy_tracker(until=50)
    tracker.log(45, "kafka.unavailable", "WARN", "connection refused", reason="connection_refused", remedy="start Kafka")
    tracker.lags(0, 0)
    tracker.log_later()
    tracker.log(1, "kafka.available")


@scene()
def kafka_denies_reading() -> None:
    tracker = Tracker()
    tracker.log(80, "kafka.read_denied", "WARN", "Group authorization failed", remedy="grant READ on the group")


@scene()
def lag_frozen() -> None:
    busy_tracker().lags(*[50] * 8)


@scene()
def lag_grows() -> None:
    busy_tracker().lags(*range(100, 900, 100), pace=2)


@scene(chat=QUIET)
def lag_drains() -> None:
    busy_tracker().lags(*range(900, 100, -100), pace=2)


@scene()
def offsets_reset() -> None:
    tracker = busy_tracker(until=100)
    tracker.write(NOW - 90, "journal.replay", kafka_topic="shop", kafka_partition=0, kafka_offset=100,
                  **{"from": 100, "to": tracker.ends["shop"]})
    tracker.ends["shop"] = tracker.count = 100
    tracker.orders(85, 1, every=1, replay=True)
    tracker.lags(186, 176, pace=10)


@scene()
def records_expired() -> None:
    tracker = busy_tracker(until=100)
    lost = {"from": tracker.ends["shop"], "to": tracker.ends["shop"] + 40}
    tracker.write(NOW - 90, "journal.gap", kafka_topic="shop", kafka_partition=0, kafka_offset=lost["from"], **lost)
    tracker.log(90, "offsets.expired", "WARN", "", partition=0, **lost)
    tracker.ends["shop"] += 40
    tracker.orders(85, 1)
    tracker.lags(0, 0)


# ---- success, errors and dlq

@scene()
def few_refusals() -> None:
    tracker = Tracker()
    tracker.orders(600, 31, every=1)
    tracker.orders(30, 27, every=1, error=NO_POSTCODE)
    tracker.orders(26, 1, every=1)
    tracker.lags(0, 0)


@scene()
def burst_of_refusals() -> None:
    tracker = Tracker()
    for _ in range(10):
        tracker.orders(70, 12, every=1)
    for _ in range(3):
        tracker.orders(8, 1, every=1, error=NO_POSTCODE)
    tracker.lags(0, 0)


@scene(more=["refused", "refused --by-cause", "incidents"])
def refusals_with_several_causes() -> None:
    tracker = busy_tracker(until=600, processor="command")
    tracker.orders(590, 500, error="unknown product LAMP-9")
    tracker.orders(490, 100, error="the customer c{}@shop.example is blocked")
    tracker.orders(90, 1, every=1, error=NO_POSTCODE)
    tracker.lags(0, 0)


@scene(more=["refused --by-cause"])
def refusals_with_very_many_causes() -> None:
    tracker = busy_tracker(until=600)
    words = "ant bee cat dog eel fox gnu hen ibis jay kiwi lynx mole newt owl pig quail rat seal toad urchin vole".split()
    for number, word in enumerate(words):
        tracker.orders(500 - 10 * number, 495 - 10 * number, error=f"{word} {word[::-1]} {word * 2}")
    tracker.orders(200, 1)
    tracker.lags(0, 0)


@scene()
def format_changed() -> None:
    tracker = busy_tracker(until=70)
    tracker.orders(60, 1, every=2, error="not JSON at byte 0", event_type="message.received.deserialization_error",
                   reason="DESERIALIZE", deserialized=False, processor=None, order_id=None)
    tracker.lags(0, 0)


@scene(chat=QUIET)
def refusals_processed_since() -> None:
    tracker = busy_tracker(until=55)
    first = tracker.ends["shop"]
    tracker.orders(50, 30, every=1, error=NO_POSTCODE)
    for offset in range(first, tracker.ends["shop"]):
        tracker.repeat(offset, {"id": f"SO-{offset + 1}", "status": "delivered"})
    tracker.lags(0, 0)


@scene("-s monitor.refused_warn_after=1h")
def refusals_open_for_long() -> None:
    tracker = Tracker()
    tracker.orders(2 * HOUR, 2 * HOUR - 20, error=NO_POSTCODE)
    tracker.orders(900, 1)
    tracker.lags(0, 0)


@scene(chat=THEN_LOG_GOES_ON)
def errors_in_the_log() -> None:
    tracker = busy_tracker()
    tracker.lags(0, 0)
    tracker.log(1.5, "dead_letter.refused", "ERROR", "Message size too large")
    tracker.log_later()
    tracker.log(1, "kafka.fetch_not_woken", "ERROR", "Erroneous state")
    tracker.log(0.5, "partition.assign_failed", "ERROR", "Erroneous state")


@scene(chat=QUIET)
def error_of_an_outage_that_is_over() -> None:
    tracker = busy_tracker()
    tracker.log(30, "processor.unavailable", "ERROR", "connection refused")
    tracker.log(28, "processor.available")
    tracker.lags(0, 0)


@scene()
def fatal_line_in_the_log() -> None:
    tracker = busy_tracker()
    tracker.lags(0, 0)
    tracker.log(1, "kafka.error", "FATAL", "a line of another program")


# ---- latency, integrity and overdue

@scene()
def latency_high() -> None:
    tracker = busy_tracker(until=200)
    tracker.orders(195, 4, every=1, latency_ms=3000)
    tracker.lags(3, 3, pace=10)


@scene()
def latency_critical() -> None:
    tracker = busy_tracker(until=200)
    tracker.orders(195, 21, every=1, latency_ms=20000)
    tracker.lags(20, 20, pace=10)


@scene(chat=QUIET)
def latency_over() -> None:
    tracker = busy_tracker(until=500)
    tracker.orders(495, 300, every=2, latency_ms=15000)
    tracker.orders(280, 1, every=2)
    tracker.lags(0, 0)


@scene(chat=QUIET)
def outage_over() -> None:
    tracker = busy_tracker(until=500)
    tracker.log(495, "kafka.unavailable", "WARN", "connection refused")
    tracker.log(400, "kafka.available")
    tracker.orders(490, 410, latency_ms=95000)
    tracker.orders(280, 1, every=2)
    tracker.lags(0, 0)


@scene(chat=QUIET)
def outage_over_but_orders_wait() -> None:
    tracker = busy_tracker(until=250)
    tracker.log(245, "kafka.unavailable", "WARN", "connection refused")
    tracker.log(150, "kafka.available")
    tracker.orders(240, 235, every=1, latency_ms=95000)
    tracker.orders(139, 1, every=1)
    tracker.lags(80, 60, pace=10)


@scene(chat=QUIET)
def backlog_after_a_restart() -> None:
    tracker = busy_tracker(until=HOUR)
    tracker.log(HOUR - 1, "tracker.stopped")
    tracker.log(45, "tracker.started", topic="shop", group="accounting", processor="http")
    tracker.orders(3040, 3001, every=1, latency_ms=3_000_000)
    tracker.lags(510, 500, pace=10)


def write_gap(size: int) -> None:
    tracker = busy_tracker(until=100)
    tracker.ends["shop"] += size
    tracker.orders(95, 1)
    tracker.lags(0, 0)


@scene(more=["--merge --since 2m"])
def small_gap() -> None:
    write_gap(3)


@scene()
def large_gap() -> None:
    write_gap(5000)


@scene("-s 'order.overdue_after=paid 20m, packed 1h'", more=["overdue", "orders"])
def orders_overdue() -> None:
    tracker = Tracker()
    tracker.orders(2 * HOUR, 2 * HOUR - 20, status="packed")
    tracker.orders(HOUR, HOUR - 40, status="paid")
    tracker.orders(900, 1)
    tracker.lags(0, 0)


# ---- several trackers

THREE_TRACKERS = "--events '*/tracker.events'"


def three_trackers(*untils: int) -> list[Tracker]:
    """Each has a partition of its own, and has worked until its time."""
    trackers = [Tracker(name) for name in ("north", "south", "west")]
    for partition, (tracker, until) in enumerate(zip(trackers, untils)):
        tracker.count, tracker.partition = 1000 * partition, partition
        tracker.orders(until + 900, until)
    return trackers


@scene(THREE_TRACKERS, running=["north/tracker.events", "west/tracker.events"], more=["--merge --since 5m", "refused"])
def one_tracker_stopped_and_one_refuses() -> None:
    north, south, west = three_trackers(1, 200, 100)
    north.lags(0, 0)
    south.log(199, "tracker.stopped")
    west.orders(95, 1, error=NO_POSTCODE)
    west.lags(0, 0)


@scene(THREE_TRACKERS, running=["north/tracker.events", "south/tracker.events"], killed=["west/tracker.events"])
def two_trackers_without_kafka_and_one_crashed() -> None:
    north, south, west = three_trackers(100, 100, 20 * MINUTE)
    for tracker in north, south:
        tracker.log(95, "kafka.unavailable", "WARN", "connection refused")
        tracker.lags(5, 5)
    west.metrics(20 * MINUTE)
