#!/usr/bin/env -S python3 -B
"""A proxy that makes a Kafka with one broker learn the controller's decisions late, as on a busy machine.

    late_broker.py PORT HOST:PORT start     at first the broker lists no broker and no topic, like a new Kafka
    late_broker.py PORT HOST:PORT topics    after a topic is created, the broker lists no topics for a while
"""

import struct
import sys
import time

from broker_proxy import API_VERSIONS, HOST, PORT, run, with_versions
from kafka_admin import CREATE_TOPICS, METADATA, array, text

LATE_SECONDS = 2
IS_STARTING = sys.argv[3] == "start"
late_until = None


def metadata_without_topics(answer):
    """Returns version 4: the request's number, the throttle time, the brokers, the cluster, the controller, the topics."""
    brokers = [] if IS_STARTING else [struct.pack(">i", 1) + text(HOST) + struct.pack(">i", PORT) + text(None)]
    return answer[:8] + array(brokers) + text(None) + struct.pack(">i", 1) + array([])


def begins_delay(api):
    if IS_STARTING:
        return api == METADATA and late_until is None
    return api == CREATE_TOPICS


def changed(api, answer):
    global late_until
    if api == API_VERSIONS:
        return with_versions(answer, METADATA, 0, 4)
    if begins_delay(api):
        late_until = time.monotonic() + LATE_SECONDS
    if api == METADATA and late_until is not None and time.monotonic() < late_until:
        return metadata_without_topics(answer)
    return answer


run(changed)
