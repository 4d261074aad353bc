"""The nine days before the shop first opens, so that the monitor knows what is usual.

The records have the timestamps of those days. All their orders are finished, and a few cards were declined. One thing
went wrong: within the last day, the checkout was down for two hours.

The history is complete when an order of the open shop follows it. Until then, each start adds what is missing. That
works because the orders are written first, and all other records follow from an order's number and time. So the
length of a topic tells which of its records is next.
"""

import json
import time
from datetime import datetime, timedelta
from random import Random
from typing import Any, Dict, Iterator, List, NamedTuple, Tuple

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

import records
from records import MAILS, ORDERS, PAYMENTS, SHIPMENTS, TIMEOUT, Json

HOUR = 3600
DAYS = 9
ID_PREFIX = "H-"
FIRST_NUMBER = 20001
CUSTOMERS = range(101, 2101)  # The customers of the open shop keep their short lists of orders.
DECLINED_SHARE = 0.015
# For each hour of the local day. That makes about 800 orders a day.
ORDERS_AN_HOUR = [12, 7, 4, 3, 3, 5, 12, 24, 36, 44, 48, 50, 52, 50, 46, 44, 46, 50, 56, 60, 56, 44, 30, 18]
OUTAGE_HOURS = 2
BUSY_HOURS = (10, 18)  # An outage that begins at night would lose too few orders to be noticed.


class Record(NamedTuple):
    topic: str
    at: float
    order_id: str
    event: Json


def outage_before(opening: float) -> float:
    """Returns when the outage began. The shop has had as long again to recover."""
    begin = datetime.fromtimestamp(opening - 2 * OUTAGE_HOURS * HOUR).replace(minute=0, second=0, microsecond=0)
    while begin.hour not in BUSY_HOURS:
        begin -= timedelta(hours=1)
    return begin.timestamp()


def order_times(written: List[float], now: float) -> List[float]:
    """Continues the times of the orders that are written, up to the last order whose parcels have arrived by now."""
    dice = Random(len(written))
    times = list(written) or [now - DAYS * 24 * HOUR]
    outage = outage_before(times[0] + DAYS * 24 * HOUR)
    at = times[-1]
    while True:
        at += dice.expovariate(ORDERS_AN_HOUR[time.localtime(at).tm_hour] / HOUR)
        if at > now - records.SECOND_PARCEL_SECONDS - 1:
            return times
        if not outage <= at < outage + OUTAGE_HOURS * HOUR:
            times.append(at)


def life(number: int, at: float) -> Iterator[Record]:
    """The records of one order, which are the same at each call."""
    dice = Random(number)
    order_id = f"{ID_PREFIX}{number}"
    order = records.order(dice, order_id, dice.choice(CUSTOMERS))
    why_declined = "the card has expired" if dice.random() < DECLINED_SHARE else None
    yield Record(ORDERS, at, order_id, order)
    yield Record(PAYMENTS, at + 0.1, order_id, records.payment(dice, order, records.provider_of(number), why_declined))
    yield Record(MAILS, at + 0.2, order_id, records.mail(order_id))
    if why_declined:
        return
    first = records.parcel(dice, order_id, 1)
    yield Record(SHIPMENTS, at + 0.3, order_id, {**first, "status": "shipped"})
    yield Record(SHIPMENTS, at + 0.4, order_id, {**first, "status": "delivered"})
    if records.has_two_parcels(number):
        second = records.parcel(dice, order_id, 2)
        yield Record(SHIPMENTS, at + 0.5, order_id, {**second, "status": "shipped"})
        yield Record(SHIPMENTS, at + 0.5 + records.SECOND_PARCEL_SECONDS, order_id, {**second, "status": "delivered"})


def offsets_of(consumer: Consumer, topic: str) -> Tuple[int, int]:
    """Returns the first offset and the end. A new topic needs a moment to answer."""
    deadline = time.monotonic() + TIMEOUT
    while True:
        try:
            first, end = consumer.get_watermark_offsets(TopicPartition(topic, 0), TIMEOUT)
            return first, end
        except KafkaException:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


def read_times(consumer: Consumer, first: int, end: int) -> List[float]:
    """Returns the times of the history's orders, with which the topic begins."""
    times: List[float] = []
    consumer.assign([TopicPartition(ORDERS, 0, first)])
    while first + len(times) < end:
        record = consumer.poll(TIMEOUT)
        if record is None:
            raise TimeoutError(f"Kafka has not sent the records of {ORDERS}")
        if record.error():
            raise KafkaException(record.error())
        if not (record.key() or b"").startswith(ID_PREFIX.encode()):
            break
        times.append(record.timestamp()[1] / 1000)
    consumer.unassign()
    return times


def send(producer: Producer, batch: List[Record]) -> None:
    """Returns when Kafka has all records."""
    errors: List[KafkaError] = []
    for topic, at, order_id, event in batch:
        producer.produce(topic, json.dumps(event).encode(), order_id.encode(), partition=0, timestamp=round(at * 1000),
                         on_delivery=lambda error, _: errors.append(error))
    if producer.flush(TIMEOUT) > 0:
        raise TimeoutError("Kafka has not taken the shop's history")
    if errors:
        raise KafkaException(errors[0])


def complete(client: Dict[str, Any], consumer: Consumer) -> int:
    """Writes what is missing of the history. Returns the offset in shop.orders at which the history ends, or 0 if the
    topic has none. Topics that already have other records get no history."""
    offsets = {topic: offsets_of(consumer, topic) for topic in (ORDERS, PAYMENTS, MAILS, SHIPMENTS)}
    ends = {topic: end for topic, (_, end) in offsets.items()}
    first = offsets[ORDERS][0]
    written = read_times(consumer, first, ends[ORDERS])
    if not written and any(ends.values()):
        return 0
    if len(written) < ends[ORDERS]:
        return first + len(written)

    times = order_times(written, time.time())
    history = [record for number, at in enumerate(times, FIRST_NUMBER) for record in life(number, at)]
    # With idempotence, a retry neither repeats a record nor changes the sequence.
    producer = Producer({**client, "enable.idempotence": True, "delivery.report.only.error": True})
    for topic, end in ends.items():
        send(producer, [record for record in history if record.topic == topic][end:])
    return len(times)
