#!/usr/bin/env python3
"""Random Protobuf orders, and the JSON that Google's library makes of them.

    messages.py samples DESCRIPTORS COUNT                   prints tests/unit/order/formats/golden/protobuf.txt
    messages.py send DESCRIPTORS COUNT BROKER TOPIC [URL [header]]
                                                            sends them, and prints the JSON of each; with the URL of a
                                                            registry through Confluent's serializer
    messages.py compare EXPECTED JOURNAL                    compares that JSON with order_full

DESCRIPTORS is what `protoc --include_imports -o` makes of order.proto. Needs the Python package confluent-kafka[protobuf].
"""
import json
import random
import struct
import sys

from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from google.protobuf.descriptor import FieldDescriptor as Field

TEXTS = ["", "a", "Jörg", "日本語", '"\\/\n\t\x01', "😀", "x" * 200]
LIMITS = {Field.CPPTYPE_INT32: (-2**31, 2**31 - 1), Field.CPPTYPE_INT64: (-2**63, 2**63 - 1),
          Field.CPPTYPE_UINT32: (0, 2**32 - 1), Field.CPPTYPE_UINT64: (0, 2**64 - 1)}
rng = random.Random(1)
pool = descriptor_pool.DescriptorPool()


def new(name):
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(name))()


def scalar(field):
    if field.cpp_type in LIMITS:
        low, high = LIMITS[field.cpp_type]
        return rng.choice([0, 1, low, high, rng.randint(low, high)])
    if field.cpp_type in (Field.CPPTYPE_DOUBLE, Field.CPPTYPE_FLOAT):
        size = "f" if field.cpp_type == Field.CPPTYPE_FLOAT else "d"
        any_bits = struct.unpack(size, rng.randbytes(struct.calcsize(size)))[0]
        return rng.choice([0.0, float("nan"), float("-inf"), rng.randrange(10**6) / 100, any_bits])
    if field.enum_type:
        return rng.choice([value.number for value in field.enum_type.values] + ([] if field.enum_type.is_closed else [77]))
    if field.type == Field.TYPE_BYTES:
        return rng.randbytes(rng.randrange(6))
    return rng.choice([False, True] if field.type == Field.TYPE_BOOL else TEXTS)


def fill_known(message, depth):
    """Fills one of Google's types that has rules of its own. Returns False for other types."""
    name = message.DESCRIPTOR.full_name.removeprefix("google.protobuf.")
    nanos = rng.choice([0, 5000000, 7000, rng.randrange(10**9)])
    if name == "Timestamp":
        message.seconds, message.nanos = rng.randint(-62135596800, 253402300799), nanos
    elif name == "Duration":
        sign = rng.choice([1, -1])
        message.seconds, message.nanos = sign * rng.choice([0, rng.randrange(10**11)]), sign * nanos
    elif name == "FieldMask":
        message.paths.extend(rng.sample(["order_id", "address.city", "by_number"], rng.randrange(3)))
    elif name == "Struct":
        json_format.ParseDict({rng.choice(TEXTS): rng.choice([None, 1.5, True, "t", [], [1, {"a": None}], {}])}, message)
    elif name == "Any":
        content = fill(new(rng.choice(["shop.Order.Item", "google.protobuf.Duration"])), depth + 1)
        message.type_url, message.value = "type.googleapis.com/" + content.DESCRIPTOR.full_name, content.SerializeToString()
    else:
        return False
    return True


def fill(message, depth=0):
    message.SetInParent()
    if fill_known(message, depth):
        return message
    for field in message.DESCRIPTOR.fields:
        if rng.random() < 0.3 + 0.15 * depth:
            continue
        target = getattr(message, field.name)
        if field.message_type and field.message_type.GetOptions().map_entry:
            key, value = field.message_type.fields
            for _ in range(rng.randrange(4)):
                if value.message_type:
                    fill(target[scalar(key)], depth + 1)
                else:
                    target[scalar(key)] = scalar(value)
        elif field.is_repeated:
            for _ in range(rng.randrange(4)):
                fill(target.add(), depth + 1) if field.message_type else target.append(scalar(field))
        elif field.message_type:
            fill(target, depth + 1)
        else:
            setattr(message, field.name, scalar(field))
    return message


def as_json(data):
    order = new("shop.Order")
    order.ParseFromString(data)
    return json_format.MessageToDict(order, always_print_fields_with_no_presence=True, descriptor_pool=pool)


def orders(count, merges):
    """Yields orders with their bytes. With `merges`, some are two orders in a row, which a reader has to merge."""
    for i in range(count):
        order = fill(new("shop.Order"))
        order.order_id = f"P-{i}"
        before = fill(new("shop.Order")) if merges and i % 4 == 3 else new("shop.Order")
        before.ClearField("wait")  # the parts of a Duration or an Any belong together
        before.ClearField("detail")
        yield order, before.SerializeToString() + order.SerializeToString()


def send(count, broker, topic, url=None, place=None):
    from confluent_kafka import Producer
    from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
    from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
    from confluent_kafka.serialization import MessageField, SerializationContext

    settings = {"schema.id.serializer": header_schema_id_serializer} if place == "header" else {}
    serializer = url and ProtobufSerializer(type(new("shop.Order")), SchemaRegistryClient({"url": url}), settings)
    producer = Producer({"bootstrap.servers": broker})
    for order, data in orders(count, merges=not url):
        context = SerializationContext(topic, MessageField.VALUE, [])
        value = serializer(order, context) if url else data
        producer.produce(topic, value, key=order.order_id, partition=0, headers=context.headers)
        print(json.dumps(as_json(data)))
    return producer.flush(60)


def read(line):
    """JSON has one kind of number: 12345678901234568 and 1.2345678901234568e+16 are the same double."""
    return json.loads(line, parse_int=float)


def compare(expected_path, journal_path):
    with open(expected_path) as expected_file, open(journal_path) as journal:
        pairs = list(zip(map(read, expected_file), map(read, journal), strict=True))
    wrong = [(expected, line) for expected, line in pairs if line.get("order_full") != expected]
    for expected, line in wrong[:3]:
        got = line.get("order_full", {})
        print(line.get("error"), {k: (expected.get(k), got.get(k)) for k in {*expected, *got} if expected.get(k) != got.get(k)})
    print(f"{len(pairs) - len(wrong)} of {len(pairs)} are the same")
    return 1 if wrong or not pairs else 0


def main(verb, path, *args):
    if verb == "compare":
        return compare(path, *args)
    with open(path, "rb") as f:
        descriptors = f.read()
    for file in descriptor_pb2.FileDescriptorSet.FromString(descriptors).file:
        pool.Add(file)
    if verb == "send":
        return send(int(args[0]), *args[1:])
    print(descriptors.hex())
    for _, data in orders(int(args[0]), merges=True):
        print(data.hex(), json.dumps(as_json(data)), sep="\n")
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
