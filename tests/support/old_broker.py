#!/usr/bin/env -S python3 -B
"""A proxy that makes a Kafka with one broker offer OffsetFetch only up to version 5, as Kafka did before 2.4.

    old_broker.py PORT HOST:PORT
"""

from broker_proxy import API_VERSIONS, run, with_versions
from kafka_admin import OFFSET_FETCH

run(lambda api, answer: with_versions(answer, OFFSET_FETCH, 1, 5) if api == API_VERSIONS else answer)
