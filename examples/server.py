#!/usr/bin/env python3
"""An order endpoint: PROCESSOR_KIND=http PROCESSOR_URL=http://127.0.0.1:8080/orders
Also set KAFKA_CONSUMER_GROUP, to a name that only this handler has.

    python3 examples/server.py [PORT]

After an exception the connection closes without a response, which the tracker counts as `retry`.
"""
import json
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote


class Orders(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # keeps connections open
    disable_nagle_algorithm = True

    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["content-length"])))
        if order is None:  # a tombstone has only the header order-key
            self.answer(200, "nothing to do")
        else:
            self.answer(201, f"handled {order.get('order_id', order.get('id'))}")  # your work goes before this

    def answer(self, status, receipt):
        self.send_response(status)
        self.send_header("order-receipt", quote(receipt, safe=" "))
        self.send_header("content-length", "0")
        self.end_headers()

    def log_message(self, *args):
        pass


if __name__ == "__main__":
    ThreadingHTTPServer.request_queue_size = 128  # at least processor.max_in_flight
    ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1]) if sys.argv[1:] else 8080), Orders).serve_forever()
