"""The shop of a drawn day: it writes events to Kafka, and its backend stores them."""

import functools
import json
import socket
import threading
import time

import confluent_kafka

from diary import SKIPPED, TIMEOUT_SECONDS, Event, Request
from group import PARTITIONS, SAYS_FAILED, Endpoint

HANGS = -1
SLOW_SECONDS = 2.5
OF_SECOND_TOPIC = {"paid", "refunded"}
ERRORS = {401: "the token has expired", 422: "the postcode is unknown", 429: "too many requests", 500: "the database is locked",
          502: "bad gateway", 503: "the provider does not respond", SAYS_FAILED: "the order was not saved"}
NEXT = {"created": ["paid", "paid", "paid", SKIPPED], SKIPPED: ["paid"], "paid": ["shipped", "shipped", "cancelled"]}


class Backend(Endpoint):
    def __init__(self, diary):
        super().__init__()
        self.diary, self.is_evening = diary, False
        self.faults = []  # functions that return a status for an event, or 0; the first status counts

    def respond(self, order):
        event = self.diary.orders[order["id"]][order["step"]]
        flaw = 0 if self.is_evening else event.flaw
        status = next(filter(None, (fault(event) for fault in list(self.faults))), flaw or 200)
        event.requests.append(Request(time.time(), None if status == HANGS else status))
        if status == 200 and event.is_slow:
            time.sleep(SLOW_SECONDS)
        if status == 200 or (status == HANGS and not flaw and event.status == "paid"):
            event.stored = min(event.stored, time.time())
        if status == HANGS:
            time.sleep(3 * TIMEOUT_SECONDS)
            raise TimeoutError
        return status, ERRORS.get(status)

    def close_port(self):
        self.shutdown()
        self.socket.shutdown(socket.SHUT_RD)

    def open_port(self):
        self.server_activate()
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Shop:
    def __init__(self, group, topics, diary, lots, has_event_keys):
        self.topics = topics  # one or two
        self.has_event_keys = has_event_keys
        self.group, self.diary, self.lots = group, diary, lots
        self.lock = threading.RLock()
        self.open = []  # orders that get further events
        self.flawed_share = 0
        self.second_payment_share = 0
        self.denied_topic = None  # all clients are one user, so the shop loses a permission with the trackers
        self.offsets = {(topic, p): 0 for topic in topics for p in range(PARTITIONS)} | {(f"{topic}-dlq", 0): 0 for topic in topics}
        self.reader = confluent_kafka.Consumer({"bootstrap.servers": group.settings["kafka"]["broker"], "group.id": "judge",
                                                "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 50,
                                                "reconnect.backoff.max.ms": 1000})

    def write(self, order, status, flaw=0, size=0, **traits):
        events = self.diary.orders.setdefault(order, [])
        value = {"id": order, "status": status, "step": len(events), "text": "x" * size}
        topic = self.topics[-1 if status in OF_SECOND_TOPIC else 0]
        event = Event(order, status, flaw, is_in_second_topic=topic != self.topics[0], partition=int(order[2:]) % PARTITIONS, **traits)
        earliest_ms = events[-1].timestamp_ms + 1 if events else 0
        event.timestamp_ms = earliest_ms if event.is_backdated else max(earliest_ms, int(event.produced * 1000))
        events.append(event)
        key = f"{order}/{len(events)}" if self.has_event_keys else order
        self.group.producer.produce(topic, json.dumps(value), key, event.partition, timestamp=event.timestamp_ms,
                                    on_delivery=functools.partial(self.note_written, event))
        return event

    @staticmethod
    def note_written(event, error, _):
        assert not error, error
        event.written = time.time()

    def sell(self, count, flaw=0, size=0):
        with self.lock:
            for _ in range(count):
                order = f"A-{len(self.diary.orders)}"
                self.write(order, "created", flaw, size)
                self.open.append(order)
        self.group.producer.flush(1)

    def sell_paid(self, is_slow=False):
        """A customer orders and pays at once. Returns the payment, after which the order does not go on."""
        with self.lock:
            order = f"A-{len(self.diary.orders)}"
            self.write(order, "created")
            payment = self.write(order, "paid", is_slow=is_slow)
        self.group.producer.flush(1)
        return payment

    def announce_refund(self, order, is_backdated):
        with self.lock:
            if self.diary.orders[order][-1].status != "refunded":
                self.write(order, "refunded", is_backdated=is_backdated)
        self.group.producer.flush(1)

    def advance(self, order):
        last = self.diary.orders[order][-1]
        if last.status == "paid" and self.lots.random() < self.second_payment_share:
            self.write(order, "paid")
        elif last.flaw and last.letters and self.lots.random() < 0.5:
            last.is_corrected = True
            self.write(order, last.status)
        elif last.status in NEXT:
            self.write(order, self.lots.choice(NEXT[last.status]), 422 if self.lots.random() < self.flawed_share else 0)
        else:
            self.open.remove(order)

    def trade(self, count):
        """One order is new, and `count` of the oldest ones go on."""
        with self.lock:
            oldest = self.open[:3 * count]
            for order in self.lots.sample(oldest, min(count, len(oldest))):
                self.advance(order)
        self.sell(1)

    def forget(self, order):
        with self.lock:
            if order in self.open:
                self.open.remove(order)

    def note_record(self, record):
        value = json.loads(record.value())
        event, at = self.diary.orders[value["id"]][value["step"]], record.timestamp()[1] / 1000
        if record.topic() not in self.topics:
            event.letters.append((at, {name for name, _ in record.headers()}))
            return
        if event.places:
            event.copies.append(at)
        event.places.append(f"{record.topic()}/{record.partition()} @{record.offset()}")

    def add_reader(self):
        """Another team's service has read the first topic, and is being deployed."""
        reader = confluent_kafka.Consumer({"bootstrap.servers": self.group.settings["kafka"]["broker"], "group.id": f"{self.topics[0]}-mail"})
        reader.commit(offsets=[confluent_kafka.TopicPartition(self.topics[0], p, 0) for p in range(PARTITIONS)], asynchronous=False)
        reader.close()
        self.diary.has_second_reader = True

    def may_read(self, topic):
        """Asks the leader of each partition, because the brokers learn of a permission one by one."""
        answers = {}
        self.reader.assign([confluent_kafka.TopicPartition(topic, p, confluent_kafka.OFFSET_END) for p in range(PARTITIONS)])
        while len(answers) < PARTITIONS:
            record = self.reader.poll(180)
            assert record is not None, f"waited in vain for an answer about {topic}"
            answers[record.partition()] = record.error() and record.error().code()
        self.reader.unassign()
        return confluent_kafka.KafkaError.TOPIC_AUTHORIZATION_FAILED not in answers.values()

    def look_into_kafka(self):
        """Reads the orders and the dead letters up to their ends."""
        unread = {(topic, number) for topic, number in self.offsets if topic != self.denied_topic}
        self.reader.assign([confluent_kafka.TopicPartition(*partition, self.offsets[partition]) for partition in unread])
        while unread:
            record = self.reader.poll(180)
            assert record is not None, f"waited in vain for the ends of {unread}"
            if record.error():
                assert record.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, record.error()
                unread.discard((record.topic(), record.partition()))
            else:
                self.offsets[record.topic(), record.partition()] = record.offset() + 1
                self.note_record(record)
        self.reader.unassign()
