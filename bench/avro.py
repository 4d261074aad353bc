"""The benchmark's orders in Avro, as a client of a schema registry writes them, and that registry."""

import http.server
import json
import os
import struct
import subprocess
import threading

TOPIC = "bench-avro"
SAMPLE = 5000  # orders that are encoded; they are sent again and again
SCHEMA_ID = 1
DELIMITER = "<end of an order>"


def schema_of(name, values):
    """Returns the schema that fits all values. Each field may be null, as most programs declare them."""
    if isinstance(values[0], dict):
        fields = []
        for key in dict.fromkeys(key for value in values for key in value):
            there = [value[key] for value in values if value.get(key) is not None]
            if there:
                fields.append({"name": key, "type": ["null", schema_of(f"{name}_{key}", there)], "default": None})
        return {"type": "record", "name": name, "fields": fields}
    if isinstance(values[0], list):
        return {"type": "array", "items": schema_of(f"{name}_item", [item for value in values for item in value])}
    return "string" if isinstance(values[0], str) else "double"


def put_long(out, n):
    n = (n << 1) ^ (n >> 63)
    while n > 0x7F:
        out.append(n & 0x7F | 0x80)
        n >>= 7
    out.append(n)


def put(out, schema, value):
    if schema == "string":
        text = value.encode()
        put_long(out, len(text))
        out += text
    elif schema == "double":
        out += struct.pack("<d", value)
    elif schema["type"] == "array":
        if value:
            put_long(out, len(value))
            for item in value:
                put(out, schema["items"], item)
        put_long(out, 0)
    else:
        for field in schema["fields"]:
            member = value.get(field["name"])
            put_long(out, member is not None)
            if member is not None:
                put(out, field["type"][1], member)


def encode(schema, order):
    out = bytearray(struct.pack(">bi", 0, SCHEMA_ID))
    put(out, schema, order)
    return bytes(out)


def start_registry(schema):
    """Serves the schema until this program ends. Returns the address."""
    answer = json.dumps({"schema": json.dumps(schema)}).encode()

    class Registry(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("content-length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

        def log_message(self, *_):
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Registry)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}"


def send(address, topic, folder, values_file, count, to_bytes):
    """Sends `count` orders to the topic, which exists, each as to_bytes(schema, order) writes it. Returns the schema."""
    with open(values_file, encoding="utf-8") as f:
        orders = [json.loads(line) for line, _ in zip(f, range(SAMPLE))]
    schema = schema_of("order", orders)
    values = [to_bytes(schema, order) + DELIMITER.encode() for order in orders]
    path = os.path.join(folder, "avro")
    with open(path, "wb") as f:
        for i in range(count):
            f.write(values[i % len(values)])
    with open(path, "rb") as f:
        subprocess.run(["kcat", "-P", "-b", address, "-t", topic, "-p", "0", "-z", "zstd", "-D", DELIMITER], stdin=f,
                       timeout=60 + count // 5000, check=True)
    os.unlink(path)
    return schema


def fill(address, folder, values_file, count):
    """Sends `count` orders to TOPIC, which exists. Returns the registry's address."""
    return start_registry(send(address, TOPIC, folder, values_file, count, encode))
