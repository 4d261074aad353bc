#!/usr/bin/python3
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
order 1008 on. The customers and the providers are made up.

Usage: shop.py HOST:PORT [--force]

Without --force, it does not open on a Kafka where somebody else uses one of its names.
"""

import json
import random
import signal
import sys
import threading
import time
import uuid
from typing import Any, Callable, Dict, List, Optional, Set, Tuple

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

ORDERS, PAYMENTS, SHIPMENTS, MAILS = "shop.orders", "shop.payments", "shop.shipments", "shop.mails"
RETRIES, DEAD_LETTERS = "shop.orders-retry", "shop.payments-dlq"
TOPICS = {ORDERS, PAYMENTS, SHIPMENTS, MAILS, RETRIES, DEAD_LETTERS}
GROUPS = {"payment", "payment-retry", "shipping", "mail"}
FIRST_ID = 1001
RETRY_SECONDS = 10
SECOND_PARCEL_SECONDS = 300
TIMEOUT = 30
OUTAGE = range(1008, 1470)
FIRST_NAMES = ["Zoë", "José", "Anaïs", "Søren", "Inês"]
FAMILIES = [("Müller", "DE"), ("Lefèvre", "FR"), ("Núñez", "ES"), ("Schäfer", "DE"), ("Côté", "FR"), ("García", "ES"),
            ("Weiß", "DE"), ("Dvořák", "FR")]
TOWNS = {"DE": ("Köln", "50667"), "FR": ("Lyon", "69001"), "ES": ("Málaga", "29001")}

Json = Dict[str, Any]
Headers = List[Tuple[str, str]]

if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--force"]):
    sys.exit(__doc__)
client = {"bootstrap.servers": sys.argv[1]}
producer = Producer(client)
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
    paid = {"id": order["orderId"], "amount": order["total"], "currency": order["currency"]}
    event = {"paymentId": f"P-{uuid.uuid4().hex[:8]}", "status": "paid", "order": paid, "shipTo": order["address"]}
    event["provider"] = "Sunpay" if order["orderId"] % 4 == 0 else "Northpay"
    if event["provider"] == "Sunpay" and order["orderId"] in OUTAGE:
        event.update(status="declined", reason="the provider is unavailable")
    publish(PAYMENTS, order["orderId"], event)
    if order["orderId"] % 16 == 8:  # by 1016, discovery can see three declined payments
        has_charged.set()


def payment(record: Message) -> None:
    order = json.loads(record.value())
    if order["orderId"] % 9 == 5:
        give_up(record, RETRIES, "payment", f"the bank did not answer in {random.randint(3000, 3100)} ms")
    else:
        charge(order)


def payment_again(record: Message) -> None:
    _, failed_ms = record.timestamp()
    closing.wait(max(0, failed_ms / 1000 + RETRY_SECONDS - time.time()))
    charge(json.loads(record.value()))


def ship(order_id: int, number: int, seconds: int) -> None:
    """Sends a parcel that arrives after so many seconds, or when the shop closes."""
    parcel = {"parcelId": f"{order_id}-{number}", "orderId": order_id, "carrier": random.choice(["DHL", "UPS"])}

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
        if order_id % 10 == 3:
            ship(order_id, 2, SECOND_PARCEL_SECONDS)
    else:
        give_up(record, DEAD_LETTERS, "shipping", f"the address of order {order_id} has no postcode")
        asked_for_postcode.add(order_id)
        has_refused.set()


def mail(record: Message) -> None:
    order_id = json.loads(record.value())["orderId"]
    publish(MAILS, order_id, {"orderId": order_id, "status": "sent", "template": "confirmation"})
    if order_id % 10 == 0:
        has_mailed.set()


def serve(group: str, topic: str, handle: Callable[[Message], None], limit: Optional[int] = None) -> None:
    """Consumes a topic until the shop closes, or until it has handled `limit` records."""
    consumer = Consumer({**client, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([topic])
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
    taken = topics or GROUPS & {group.id for group in admin.list_groups(timeout=TIMEOUT)}
    if taken:
        sys.exit(
            f"shop.py: this Kafka may be somebody else's: it already has {', '.join(sorted(taken))}.\n"
            "To look at its orders, use ./start.sh --trace. To send made-up orders all the same, add --force."
        )


def create_topics(admin: AdminClient) -> None:
    topics = [NewTopic(name, 1, -1) for name in TOPICS]
    for created in admin.create_topics(topics, operation_timeout=TIMEOUT).values():
        try:
            created.result()
        except KafkaException as e:
            if e.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
                raise


def count_orders() -> int:
    """The ids continue after those of an earlier run. A new topic needs a moment to answer."""
    consumer = Consumer({**client, "group.id": "checkout"})
    deadline = time.monotonic() + TIMEOUT
    try:
        while True:
            try:
                return consumer.get_watermark_offsets(TopicPartition(ORDERS, 0), TIMEOUT)[1]
            except KafkaException:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.2)
    finally:
        consumer.close()


def checkout() -> None:
    """Twenty customers are waiting when the shop opens. Then one comes every two seconds."""
    first = FIRST_ID + count_orders()
    order_id = first
    while not closing.wait(2 if order_id >= first + 20 else 0.1):
        number = random.randint(1, 40)
        surname, country = FAMILIES[number % len(FAMILIES)]
        city, postcode = TOWNS[country]
        order = {
            "orderId": order_id,
            "customerId": f"C-{number}",
            "customer": {"name": f"{FIRST_NAMES[number % len(FIRST_NAMES)]} {surname}", "email": f"c{number}@mail.example"},
            "status": "created",
            "total": random.randint(500, 20000) / 100,
            "currency": "EUR",
            "address": {"city": city, "postcode": None if order_id % 20 == 7 else postcode, "country": country},
        }
        publish(ORDERS, order_id, order)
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
    threads = [
        threading.Thread(target=checkout),
        threading.Thread(target=serve, args=("payment", ORDERS, payment)),
        threading.Thread(target=serve, args=("payment-retry", RETRIES, payment_again)),
        threading.Thread(target=serve, args=("shipping", PAYMENTS, shipping)),
        threading.Thread(target=serve, args=("mail", ORDERS, mail, 35)),
    ]
    for thread in threads:
        thread.start()
    while not closing.is_set() and not (has_refused.is_set() and has_mailed.is_set() and has_charged.is_set()):
        closing.wait(0.2)
    if not closing.is_set():
        print("the shop is open, and shipping has refused an order", flush=True)
    for thread in threads:
        thread.join()


main()
