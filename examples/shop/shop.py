#!/usr/bin/python3 -B
"""A small shop for the trace to look at: ./start.sh --shop runs it. It knows nothing of the trace.

    checkout -> shop.orders -+-> payment -> shop.payments -> shipping -> shop.shipments
                             |     ^  |                         |
                             |     shop.orders-retry            shop.payments-dlq
                             +-> mail -> shop.mails

Each payment and each parcel has an id and a status of its own. Every tenth order, from 1003 on,
leaves in two parcels, and the second one takes five minutes.

Four things go wrong on purpose. The bank sometimes times out, and payment tries again ten seconds
later. Some addresses have no postcode, and shipping refuses these orders. It asks the customer, so
it can ship such an order when it is sent again. mail stops for good after its first 35 orders.
And Sunpay, one of two payment providers, declines all payments for a quarter of an hour, from
order 1008 on.

Before the shop first opens, history.py writes the orders of the last nine days.

Usage: shop.py HOST:PORT [--force]

Without --force, it does not open on a Kafka where somebody else uses one of its names.
"""

import json
import random
import signal
import sys
import threading
import time
from typing import Callable, List, Optional, Set, Tuple

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

import history
import records
from records import DEAD_LETTERS, MAILS, ORDERS, PAYMENTS, RETRIES, SHIPMENTS, TIMEOUT, Json

TOPICS = {ORDERS, PAYMENTS, SHIPMENTS, MAILS, RETRIES, DEAD_LETTERS}
GROUPS = {"payment": ORDERS, "payment-retry": RETRIES, "shipping": PAYMENTS, "mail": ORDERS}
RETENTION_DAYS = 30  # Kafka's default of seven days would delete the beginning of the history at once.
FIRST_ID = 1001
RETRY_SECONDS = 10
OUTAGE = range(1008, 1470)

Headers = List[Tuple[str, str]]

if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--force"]):
    sys.exit(__doc__)
client = {"bootstrap.servers": sys.argv[1]}
producer = Producer(client)
dice = random.Random()
closing = threading.Event()
has_refused = threading.Event()
has_mailed = threading.Event()
has_charged = threading.Event()
asked_for_postcode: Set[int] = set()


def send(topic: str, key: Optional[bytes], value: bytes, headers: Optional[Headers] = None) -> None:
    """Returns when Kafka has the record, so that the caller may commit."""
    producer.produce(topic, value, key, headers=headers or [])
    if producer.flush(TIMEOUT) > 0:
        raise TimeoutError(f"Kafka has not taken a record for {topic}")


def publish(topic: str, order_id: int, event: Json) -> None:
    send(topic, str(order_id).encode(), json.dumps(event).encode())


def give_up(record: Message, topic: str, group: str, error: str) -> None:
    """Copies a record to a retry or dead letter topic."""
    headers = [
        ("original-topic", record.topic()),
        ("original-partition", str(record.partition())),
        ("original-offset", str(record.offset())),
        ("consumer-group", group),
        ("error", error),
    ]
    send(topic, record.key(), record.value(), (record.headers() or []) + headers)


# ---- the services


def charge(order: Json) -> None:
    provider = records.provider_of(order["orderId"])
    why_declined = "the provider is unavailable" if provider == "Sunpay" and order["orderId"] in OUTAGE else None
    publish(PAYMENTS, order["orderId"], records.payment(dice, order, provider, why_declined))
    if order["orderId"] % 16 == 8:  # by 1016, discovery can see three declined payments
        has_charged.set()


def payment(record: Message) -> None:
    order = json.loads(record.value())
    if order["orderId"] % 9 == 5:
        give_up(record, RETRIES, "payment", f"the bank did not answer in {dice.randint(3000, 3100)} ms")
    else:
        charge(order)


def payment_again(record: Message) -> None:
    _, failed_ms = record.timestamp()
    closing.wait(max(0, failed_ms / 1000 + RETRY_SECONDS - time.time()))
    charge(json.loads(record.value()))


def ship(order_id: int, number: int, seconds: int) -> None:
    """Sends a parcel that arrives after so many seconds, or when the shop closes."""
    parcel = records.parcel(dice, order_id, number)

    def arrive() -> None:
        closing.wait(seconds)
        publish(SHIPMENTS, order_id, {**parcel, "status": "delivered"})

    publish(SHIPMENTS, order_id, {**parcel, "status": "shipped"})
    if seconds:
        threading.Thread(target=arrive).start()
    else:
        arrive()


def shipping(record: Message) -> None:
    paid = json.loads(record.value())
    order_id = paid["order"]["id"]
    if paid.get("status") == "declined":
        return
    if paid["shipTo"]["postcode"] or order_id in asked_for_postcode:
        ship(order_id, 1, 0)
        if records.has_two_parcels(order_id):
            ship(order_id, 2, records.SECOND_PARCEL_SECONDS)
    else:
        give_up(record, DEAD_LETTERS, "shipping", f"the address of order {order_id} has no postcode")
        asked_for_postcode.add(order_id)
        has_refused.set()


def mail(record: Message) -> None:
    order_id = json.loads(record.value())["orderId"]
    publish(MAILS, order_id, records.mail(order_id))
    if order_id % 10 == 0:
        has_mailed.set()


def serve(group: str, handle: Callable[[Message], None], limit: Optional[int] = None) -> None:
    """Consumes the group's topic until the shop closes, or until it has handled `limit` records."""
    consumer = Consumer({**client, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([GROUPS[group]])
    handled = 0
    while not closing.is_set() and handled != limit:
        record = consumer.poll(0.2)
        if record is None:
            continue
        if record.error():
            print(f"{group}: {record.error().str()}", file=sys.stderr)
            continue
        handle(record)
        consumer.commit(record, asynchronous=False)
        handled += 1
    consumer.close()


# ---- the customers


def check_names(admin: AdminClient) -> None:
    """The shop creates all its topics at once, so a Kafka that has all of them has run it before."""
    topics = TOPICS & set(admin.list_topics(timeout=TIMEOUT).topics)
    if topics | {MAILS} == TOPICS:  # an earlier version had no mails
        return
    taken = topics or set(GROUPS) & {group.id for group in admin.list_groups(timeout=TIMEOUT)}
    if taken:
        sys.exit(
            f"shop.py: this Kafka may be somebody else's: it already has {', '.join(sorted(taken))}.\n"
            "To look at its orders, use ./start.sh --trace. To send made-up orders all the same, add --force."
        )


def create_topics(admin: AdminClient) -> None:
    config = {"retention.ms": str(RETENTION_DAYS * 24 * 3600 * 1000), "message.timestamp.type": "CreateTime"}
    topics = [NewTopic(name, 1, -1, config=config) for name in TOPICS]
    for created in admin.create_topics(topics, operation_timeout=TIMEOUT).values():
        try:
            created.result()
        except KafkaException as e:
            if e.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
                raise


def skip_finished_records(group: str, end: int) -> None:
    """Lets a service without offsets begin at the end of its topic. The history is finished, and so are the orders of
    a run so long ago that Kafka has forgotten the group."""
    consumer = Consumer({**client, "group.id": group})
    try:
        if consumer.committed([TopicPartition(GROUPS[group], 0)], TIMEOUT)[0].offset < 0:
            consumer.commit(offsets=[TopicPartition(GROUPS[group], 0, end)], asynchronous=False)
    finally:
        consumer.close()


def prepare() -> int:
    """Returns the id of the next order. The ids continue after those of an earlier run."""
    consumer = Consumer({**client, "group.id": "checkout", "enable.auto.commit": False})
    try:
        history_end = history.complete(client, consumer)
        ends = {topic: history.offsets_of(consumer, topic)[1] for topic in set(GROUPS.values())}
    finally:
        consumer.close()
    for group, topic in GROUPS.items():
        skip_finished_records(group, ends[topic])
    return FIRST_ID + ends[ORDERS] - history_end


def checkout(first: int) -> None:
    """Twenty customers are waiting when the shop opens. Then one comes every two seconds."""
    order_id = first
    while not closing.wait(2 if order_id >= first + 20 else 0.1):
        publish(ORDERS, order_id, records.order(dice, order_id, dice.randint(1, 40), has_postcode=order_id % 20 != 7))
        order_id += 1


def close_after_error(error: threading.ExceptHookArgs) -> None:
    print(f"shop.py: {error.exc_value}", file=sys.stderr)
    closing.set()


def main() -> None:
    for stop in (signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda *_: closing.set())
    threading.excepthook = close_after_error
    admin = AdminClient(client)
    if "--force" not in sys.argv:
        check_names(admin)
    create_topics(admin)
    first_id = prepare()
    threads = [
        threading.Thread(target=checkout, args=(first_id,)),
        threading.Thread(target=serve, args=("payment", payment)),
        threading.Thread(target=serve, args=("payment-retry", payment_again)),
        threading.Thread(target=serve, args=("shipping", shipping)),
        threading.Thread(target=serve, args=("mail", mail, 35)),
    ]
    for thread in threads:
        thread.start()
    while not closing.is_set() and not (has_refused.is_set() and has_mailed.is_set() and has_charged.is_set()):
        closing.wait(0.2)
    if not closing.is_set():
        # scripts/lib/trace.sh waits for the first four words.
        print("the shop is open, and shipping has refused an order", flush=True)
    for thread in threads:
        thread.join()


main()
