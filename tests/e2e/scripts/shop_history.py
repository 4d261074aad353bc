#!/usr/bin/python3 -B
"""The history of the example shop, on librdkafka's mock cluster. demonstration.bats runs this file."""

import json
import sys
import time
import unittest
from collections import Counter
from pathlib import Path
from unittest import mock

from confluent_kafka import Consumer, Producer, TopicPartition

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "examples/shop"))
import history
from records import MAILS, ORDERS, PAYMENTS, SHIPMENTS

HOUR = 3600
DAY = 24 * HOUR
TOPICS = (ORDERS, PAYMENTS, MAILS, SHIPMENTS)


class Times(unittest.TestCase):
    def test_whenever_the_shop_opens_it_has_had_nine_days_with_nights_and_one_outage_in_the_last_of_them(self):
        for opening in range(1_800_000_000, 1_800_000_000 + DAY, 5000):
            times = history.order_times([], opening)
            self.assertEqual(times[0], opening - 9 * DAY)
            self.assertLess(max(Counter(at // DAY for at in times).values()), 1000)
            hours = Counter(time.localtime(at).tm_hour for at in times)
            self.assertLess(5 * hours[3], hours[15])
            by_day = [(a, b) for a, b in zip(times, times[1:]) if 8 < time.localtime(a).tm_hour < 21]
            (begin, end), = [(a, b) for a, b in by_day if b - a > HOUR]
            self.assertTrue(opening - DAY < begin < end < opening - HOUR)
            self.assertLess(max(record.at for record in history.life(3, times[-1])), opening)


class Writing(unittest.TestCase):
    def setUp(self):
        self.producer = Producer({"test.mock.num.brokers": 1, "log_level": 0})
        for topic in TOPICS:
            broker, = self.producer.list_topics(topic, 30).brokers.values()
        self.client = {"bootstrap.servers": f"{broker.host}:{broker.port}", "fetch.wait.max.ms": 10, "log_level": 0}
        self.consumer = Consumer({**self.client, "group.id": "test", "enable.auto.commit": False})
        self.addCleanup(self.consumer.close)
        self.enterContext(mock.patch.object(history, "DAYS", 1))

    def complete(self):
        return history.complete(self.client, self.consumer)

    def interrupt(self, topic, hours_ago):
        """A start that ends when half of what the topic lacks is written."""
        send = history.send

        def send_half(producer, batch):
            if batch and batch[0].topic == topic:
                send(producer, batch[:len(batch) // 2])
                raise InterruptedError
            send(producer, batch)

        with mock.patch.object(history, "send", send_half), self.assertRaises(InterruptedError):
            with mock.patch.object(time, "time", return_value=time.time() - hours_ago * HOUR):
                self.complete()

    def ends(self):
        return [history.offsets_of(self.consumer, topic)[1] for topic in TOPICS]

    def read(self, topic):
        self.consumer.assign([TopicPartition(topic, 0, 0)])
        return self.consumer.consume(history.offsets_of(self.consumer, topic)[1], 30)

    def add_order(self, topic):
        self.producer.produce(topic, b"{}", b"1001", partition=0)
        self.producer.flush(30)

    def test_interrupted_starts_leave_each_record_once_and_no_gap_before_the_opening(self):
        self.interrupt(ORDERS, 20)
        self.interrupt(SHIPMENTS, 10)
        count = self.complete()
        times = [record.timestamp()[1] / 1000 for record in self.read(ORDERS)]
        self.assertEqual((len(times), times), (count, sorted(times)))
        self.assertGreater(times[-1], time.time() - 5 * HOUR)
        whole = [record for number, at in enumerate(times, history.FIRST_NUMBER) for record in history.life(number, at)]
        for topic in TOPICS:
            self.assertTrue([json.loads(record.value()) for record in self.read(topic)] ==
                            [record.event for record in whole if record.topic == topic], topic)

    def test_a_shop_that_has_opened_gets_no_more_history(self):
        count = self.complete()
        self.add_order(ORDERS)
        ends = self.ends()
        with mock.patch.object(time, "time", return_value=time.time() + DAY):
            self.assertEqual(self.complete(), count)
        self.assertEqual(self.ends(), ends)

    def test_topics_with_other_records_get_no_history(self):
        self.add_order(PAYMENTS)
        self.assertEqual((self.complete(), self.ends()), (0, [0, 1, 0, 0]))


if __name__ == "__main__":
    unittest.main()
