#!/usr/bin/env python3
"""A schema registry for Protobuf with as much of Confluent's API as its serializer and the tracker use.

    registry.py PORT_FILE

Confluent's own registry is in no public package registry. Like that one, this one answers with a descriptor only if it
is asked with format=serialized. While a file `text-only` exists, it ignores that parameter, as other registries do.
"""
import json
import os
import sys
import urllib.parse
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

schemas = []


class Registry(BaseHTTPRequestHandler):
    def answer(self, status, body):
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("content-type", "application/vnd.schemaregistry.v1+json")
        self.send_header("content-length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_POST(self):
        subject = urllib.parse.unquote(urllib.parse.urlsplit(self.path).path.split("/")[2])
        body = json.loads(self.rfile.read(int(self.headers["content-length"])))
        if not any(s["subject"] == subject for s in schemas):
            schemas.append({**body, "subject": subject, "version": 1, "id": len(schemas) + 1, "guid": str(uuid.uuid4())})
        self.answer(200, next(s for s in schemas if s["subject"] == subject))

    def do_GET(self):
        address = urllib.parse.urlsplit(self.path)
        if address.path == "/subjects":
            return self.answer(200, [s["subject"] for s in schemas])
        is_serialized = "format=serialized" in address.query.split("&") and not os.path.exists("text-only")
        for s in schemas:
            subject = urllib.parse.quote(s["subject"], safe="")
            if address.path in (f"/schemas/ids/{s['id']}", f"/schemas/guids/{s['guid']}", f"/subjects/{subject}/versions/1"):
                return self.answer(200, s if is_serialized else {**s, "schema": 'syntax = "proto3";\npackage shop;\n'})
        return self.answer(404, {"error_code": 40403, "message": "Schema not found"})

    def log_message(self, *args):
        pass


server = ThreadingHTTPServer(("127.0.0.1", 0), Registry)
with open(sys.argv[1] + ".new", "w") as f:
    f.write(str(server.server_port))
os.rename(sys.argv[1] + ".new", sys.argv[1])
server.serve_forever()
