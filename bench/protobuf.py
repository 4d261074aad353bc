"""The benchmark's orders in Protobuf, with the same fields as in Avro, and their descriptor file."""

import os
import struct

import avro

TOPIC = "bench-protobuf"
KINDS = {"double": 1, "string": 9}  # of FieldDescriptorProto
MESSAGE, OPTIONAL, REPEATED = 11, 1, 3


def varint(n):
    return bytes([n]) if n < 0x80 else bytes([n & 0x7F | 0x80]) + varint(n >> 7)


def field(number, value):
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(data)) + data


def members(schema):
    """Yields number, name and type of each field of an Avro record, and whether it is a list."""
    for number, member in enumerate(schema["fields"], 1):
        kind = member["type"][1]
        is_list = isinstance(kind, dict) and kind["type"] == "array"
        yield number, member["name"], kind["items"] if is_list else kind, is_list


def describe(schema):
    """Returns the descriptors of the record and of all records in it, as fields of a file."""
    own, inner = field(1, schema["name"]), b""
    for number, name, kind, is_list in members(schema):
        is_record = isinstance(kind, dict)
        typed = field(5, MESSAGE) + field(6, kind["name"]) if is_record else field(5, KINDS[kind])
        own += field(2, field(1, name) + field(3, number) + field(4, REPEATED if is_list else OPTIONAL) + typed + field(10, name))
        inner += describe(kind) if is_record else b""
    return field(4, own) + inner


def encode(schema, order):
    out = b""
    for number, name, kind, is_list in members(schema):
        for value in [] if order.get(name) is None else order[name] if is_list else [order[name]]:
            if kind == "double":
                out += varint(number << 3 | 1) + struct.pack("<d", value)
            else:
                out += field(number, value if kind == "string" else encode(kind, value))
    return out


def fill(address, folder, values_file, count):
    """Sends `count` orders to TOPIC, which exists. Returns the path of the descriptor file."""
    schema = avro.send(address, TOPIC, folder, values_file, count, encode)
    path = os.path.join(folder, "orders.desc")
    with open(path, "wb") as f:
        f.write(field(1, describe(schema)))
    return path
