"""A trace in each kind of trouble that docs/reference/alarms.md has a rule or a note for."""

from pathlib import Path

from alarm_scene import QUIET, scene
from shop import HOUR, MINUTE
from stage import NOW
from writers import Trace, busy_trace

SERVICES = ["services", "services --json", "order SO-90", "order SO-100", "orders --waits-for shipping"]


@scene(chat=QUIET, more=SERVICES)
def trace_healthy() -> None:
    busy_trace().metrics()


@scene(running=[], more=SERVICES)
def trace_stopped() -> None:
    busy_trace(until=10 * MINUTE).log(9 * MINUTE, "tracker.stopped")


@scene()
def trace_reads_nothing() -> None:
    trace = busy_trace(until=5 * MINUTE)
    trace.metrics(lag=30, groups_age_ms=200_000)


@scene()
def trace_without_registry() -> None:
    trace = busy_trace(until=50)
    trace.log(40, "registry.unavailable", "ERROR", "the schema registry answers 503")
    trace.metrics(lag=4)


@scene()
def trace_has_lost_records() -> None:
    trace = busy_trace()
    trace.log(200, "offsets.expired", "WARN", "", topic="orders", partition=0, **{"from": 10, "to": 30})
    trace.metrics()


@scene()
def trace_cannot_read_its_topics() -> None:
    denied = {"problem": "Topic authorization failed"}
    Trace(orders=denied, deliveries=denied).metrics()


# ---- services

@scene(more=SERVICES)
def service_stuck() -> None:
    trace = busy_trace(until=10 * MINUTE)
    trace.flow(10 * MINUTE - 20, 10, "billing")
    trace.metrics()


@scene(more=SERVICES)
def many_services_in_trouble() -> None:
    trace = Trace()
    trace.flow(2400, 620, "billing", "mail", "shipping", "streams", "tax")
    trace.commit(610, "newcomer")
    trace.flow(600, 20, "streams")
    trace.commit(9, "mail", lag=30, members=0)
    trace.commit(8, "billing", lag=-500)
    trace.commit(7, "tax", lag=30, topic={"first": [trace.ends["orders"] - 5]})
    trace.commit(6, "streams", internal={"waiting": 70, "topic": "streams-repartition", "partition": 2, "commit": 17,
                                         "since_ms": (NOW - 20 * MINUTE) * 1000})
    trace.metrics()


@scene(more=SERVICES)
def service_does_not_get_past_a_record() -> None:
    """It still commits on its other topic."""
    trace = Trace()
    stuck = {"name": "deliveries", "first_seen_ms": 1, "first": [0]}
    for number, ago in enumerate(range(1800, 0, -20), 1):
        trace.orders(ago, ago)
        trace.commit(ago - 3, "shipping", others=[stuck | {"commits": [min(number, 60)], "end": [number]}])
    trace.metrics()


@scene(more=SERVICES)
def service_has_missed_records() -> None:
    trace = busy_trace(until=100)
    trace.flow(80, 40, "billing")
    trace.commit(30, "shipping", lag=3, topic={"first": [trace.ends["orders"]]})
    trace.flow(20, 20, "billing", "shipping")
    trace.metrics()


@scene(chat=QUIET, more=SERVICES)
def service_behind() -> None:
    trace = Trace()
    for number, ago in enumerate(range(2 * HOUR, 0, -20)):
        trace.orders(ago, ago)
        trace.commit(ago - 3, "shipping", lag=number // 2)
    trace.metrics()


@scene(chat=QUIET, more=SERVICES)
def services_that_the_trace_cannot_judge() -> None:
    trace = Trace(dead_letters={"lacks_oldest": True, "service": "sharing"})
    trace.orders(2 * HOUR, 2 * HOUR, refused_by="sharing", error="no such warehouse")
    trace.flow(1800, 620, "billing", "mail", "old-shipping", "shipping", "survey")
    trace.flow(600, 20, "shipping")
    trace.commit(9, "billing", lag=30, denied=True)
    trace.commit(8, "mail", lag=30, topic={"left": True})
    trace.commit(7, "old-shipping", lag=30, members=0, retired="replaced", replaced_by="shipping")
    trace.commit(6, "survey", lag=30, members=0, retired="deleted")
    trace.metrics()


@scene(more=SERVICES)
def hole_hides_a_stuck_service() -> None:
    trace = Trace()
    trace.flow(1800, 820, "shipping")
    trace.rotate("tracker.events.2")
    trace.orders(800, 420)
    trace.rotate("lost")
    Path("lost").unlink()
    trace.orders(20, 20)
    trace.commit(5, "shipping", lag=21)
    trace.metrics()


# ---- refusals

@scene(more=["refused", "refused --by-cause", *SERVICES])
def services_refuse_orders() -> None:
    trace = busy_trace(until=400)
    trace.orders(380, 300, refused_by="billing", error="the card of SO-{} has expired")
    trace.orders(55, 5, every=5, refused_by="shipping", error="unknown product LAMP-9")
    trace.commit(2, "billing")
    trace.commit(2, "shipping")
    trace.metrics()


# ---- settings that do not fit the shop

@scene(chat=QUIET, more=["routes", "orders"])
def orders_with_one_event() -> None:
    trace = Trace()
    trace.orders(2 * HOUR, 300, every=MINUTE, steps=("created",), order_count=2)
    trace.changes = {"deserialized": False, "error": "not JSON at byte 0", "kafka_key": None, "order_id": None}
    for ago in range(280, 10, -20):
        trace.traced(NOW - ago, "deliveries", {"id": ""})
    trace.changes = {}
    trace.metrics()


@scene(chat=QUIET, more=["routes", "orders", "overdue"])
def wrong_endings() -> None:
    trace = Trace(orders={"done": ["created"]})
    trace.orders(3 * HOUR - MINUTE, 10, every=MINUTE, steps=("created", "packed", "handed over"))
    trace.commit(2, "shipping")
    trace.metrics()


@scene(chat=QUIET, more=["routes", "orders", "overdue"])
def ending_is_missing() -> None:
    trace = Trace(dead_letters={"role": "retry"})
    trace.orders(3 * HOUR - MINUTE, 10, every=MINUTE, steps=("created", "parked"))
    trace.commit(2, "shipping")
    trace.metrics()


@scene(more=["routes", "routes --json", "orders"])
def shop_has_changed() -> None:
    new_topics = [{"name": "orders-v2"}, {"name": "returns", "service": "billing"}]
    trace = busy_trace(until=900, orders={"confirmed_statuses": ["created"], "new_topics": new_topics},
                       deliveries={"confirmed_statuses": ["delivered"]})
    trace.orders(880, 600, steps=("created", "returned"))
    trace.orders(580, 10, every=5, steps=("orders", "delivered"))
    trace.commit(2, "billing")
    trace.commit(2, "shipping")
    trace.metrics()
