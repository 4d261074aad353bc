#!/usr/bin/env python3
"""An endpoint for processor.kind: http, which answers according to rules and logs each request.

    http_endpoint.py LISTEN RULES REQUESTS [CERT KEY CLIENT_CA]

LISTEN is a port of 127.0.0.1 (0: a free one, written to REQUESTS.port) or the path of a socket. RULES is a file with a
JSON list, which is read for each request. The first rule applies whose `offset`, `modulo` [N, REST], `attempt` and `reused`
(its connection has had a request before) match the request, and whose `token` the request lacks.
It sets `status`, `headers` and `body` of the answer, and a delay of
`sleep` seconds; `close` closes the connection without an answer. With $HANDSHAKE_SECONDS, a TLS handshake takes that
long, and the endpoint does one at a time. $BACKLOG connections may wait to be accepted, 128 without it. If no rule
applies, the answer is 200 with a receipt. The path /token gives a token of OAuth, which ends with its connection.

A rule with `raw` writes that text instead of an answer, and closes the connection, without the close_notify of TLS.
"""
import json
import os
import socketserver
import ssl
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

listen, rules_path, requests_path = sys.argv[1:4]
requests = open(requests_path, "a", buffering=1)
lock = threading.Lock()
handshake = threading.Lock()
HANDSHAKE_SECONDS = float(os.environ.get("HANDSHAKE_SECONDS", 0))


def fits(rule, offset, attempt, login, is_reused):
    n, rest = rule.get("modulo", (1, 0))
    return (rule.get("offset", offset) == offset and offset % n == rest and rule.get("attempt", attempt) == attempt
            and rule.get("reused", is_reused) == is_reused and not ("token" in rule and login == "Bearer " + rule["token"]))


def rule_for(*request):
    with open(rules_path) as f:
        return next((r for r in json.load(f) if fits(r, *request)), {})


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    is_reused = False

    def setup(self):
        if HANDSHAKE_SECONDS:
            with handshake:
                time.sleep(HANDSHAKE_SECONDS)
                self.request.do_handshake()
        if listen.startswith("/"):
            self.disable_nagle_algorithm = False
        super().setup()

    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        if self.path == "/token":
            self.wfile.write(b'HTTP/1.1 200 OK\r\n\r\n{"access_token":"t"}')
            self.close_connection = True
            return
        id, attempt = self.headers["ce-id"], int(self.headers["order-attempt"])
        note = {"id": id, "attempt": attempt, "path": self.path, "body": body.decode(),
                "resumed": getattr(self.request, "session_reused", False),
                "headers": {name.lower(): value for name, value in self.headers.items()}}
        with lock:
            requests.write(json.dumps(note) + "\n")
        rule = rule_for(int(id.split("/")[2]), attempt, self.headers["authorization"], self.is_reused)
        self.is_reused = True
        time.sleep(rule.get("sleep", 0))
        if rule.get("close") or "raw" in rule:
            self.wfile.write(rule.get("raw", "").encode())
            self.close_connection = True
            return
        status = rule.get("status", 200)
        body = rule.get("body", "").encode() if status not in (204, 304) else b""
        self.send_response(status)
        for name, value in rule.get("headers", {"order-receipt": "receipt of " + id}).items():
            self.send_header(name, value)
        if status not in (204, 304):
            self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *args):
        pass


class UnixServer(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True


socketserver.TCPServer.request_queue_size = int(os.environ.get("BACKLOG", 128))
if listen.startswith("/"):
    server = UnixServer(listen, Handler)
else:
    server = ThreadingHTTPServer(("127.0.0.1", int(listen)), Handler)
    if len(sys.argv) > 4:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(sys.argv[4], sys.argv[5])
        context.load_verify_locations(sys.argv[6])
        context.verify_mode = ssl.CERT_REQUIRED
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
with open(requests_path + ".port.tmp", "w") as f:
    f.write(listen if listen.startswith("/") else str(server.server_address[1]))
os.rename(requests_path + ".port.tmp", requests_path + ".port")
server.serve_forever()
