#!/usr/bin/env python3
"""An order handler: PROCESSOR_KIND=command PROCESSOR_COMMAND='python3 examples/handler.py'

Also set KAFKA_CONSUMER_GROUP, to a name that only this handler has.
"""
import json
import sys

for line in sys.stdin:
    request = json.loads(line)
    order = request["order"]
    answer = {"id": request["id"], "result": "ok"}
    if order is not None:  # a tombstone has only request["key"]
        answer["receipt"] = f"handled {order.get('order_id', order.get('id'))}"  # your work goes before this
    print(json.dumps(answer), flush=True)
