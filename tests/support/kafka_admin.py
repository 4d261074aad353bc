#!/usr/bin/env python3
"""Requests of tests to brokers. Implements Kafka's protocol, since neither kcat nor the jars of a broker can send these
requests. A module for cluster.py, and a command:

    kafka_admin.py HOST:PORT config TOPIC NAME=VALUE    sets a topic's setting; no VALUE: back to the default
    kafka_admin.py HOST:PORT deny TOPIC                 denies writing to everybody; reading stays allowed
    kafka_admin.py HOST:PORT allow TOPIC                undoes `deny`
    kafka_admin.py HOST:PORT grant USER topic|group NAME read|write|create|describe
    kafka_admin.py HOST:PORT scram USER PASSWORD        lets the user log in with SCRAM-SHA-512
    kafka_admin.py HOST:PORT delete TOPIC               deletes it
    kafka_admin.py HOST:PORT delete-group GROUP         deletes a group without members
    kafka_admin.py HOST:PORT groups                     prints the groups, one per line
    kafka_admin.py HOST:PORT commits GROUP TOPIC        prints the group's commits as tests/released/*/*/commits has them
    kafka_admin.py HOST:PORT commit GROUP TOPIC PARTITION OFFSET [METADATA]
                                                        commits an offset for a group without members

deny needs a broker with an authorizer and allow.everyone.if.no.acl.found=true.
Exit status: 0 done, 1 the broker refused or cannot be reached, 2 wrong usage.
"""

import collections
import hashlib
import os
import socket
import struct
import sys
import time

OFFSET_COMMIT, OFFSET_FETCH, FIND_COORDINATOR, LIST_GROUPS = 8, 9, 10, 16
LIST_OFFSETS, METADATA, CREATE_TOPICS, DELETE_TOPICS, CREATE_ACLS = 2, 3, 19, 20, 30
DESCRIBE_CONFIGS, DELETE_GROUPS, ALTER_SCRAM_CREDENTIALS = 32, 42, 51
DELETE_ACLS, CREATE_PARTITIONS, ELECT_LEADERS, INCREMENTAL_ALTER_CONFIGS, ALTER_REASSIGNMENTS = 31, 37, 43, 44, 45
TOPIC, LITERAL = 2, 3
SET, UNSET = 0, 1
ANY, ALL, READ, WRITE = 1, 2, 3, 4  # operations
DENY, ALLOW = 2, 3
KINDS = {"topic": 2, "group": 3}
OPERATIONS = {"read": 3, "write": 4, "create": 5, "describe": 8, "describe_configs": 10}
ANYBODY, ANYWHERE = "User:*", "*"
PREFERRED, UNCLEAN = 0, 1  # kinds of elections
BEGINNING, END = -2, -1
LOADING, NO_COORDINATOR, NOT_COORDINATOR = 14, 15, 16
UNKNOWN_TOPIC, PREFERRED_NOT_AVAILABLE, ELECTION_NOT_NEEDED = 3, 80, 84
ANSWER_MS = 20000

Partition = collections.namedtuple("Partition", "leader replicas isr")  # leader -1: none


class Refused(OSError):
    """The broker answered with an error."""

    def __init__(self, what, code, message=None):
        super().__init__(f"{what}: error {code}" + (f": {message}" if message else ""))
        self.code = code


# ---- bytes


def text(value):
    if value is None:
        return struct.pack(">h", -1)
    data = value.encode()
    return struct.pack(">h", len(data)) + data


def array(entries):
    return struct.pack(">i", len(entries)) + b"".join(entries)


def numbers(values):
    return array([struct.pack(">i", n) for n in values])


# Newer requests of Kafka encode lengths like this. All lengths here are below 127.


def short(value):
    data = value.encode()
    return struct.pack(">B", len(data) + 1) + data


def short_bytes(data):
    return struct.pack(">B", len(data) + 1) + data


def short_array(entries):
    return struct.pack(">B", len(entries) + 1) + b"".join(entries)


NO_TAGS = b"\0"


class Answer:
    """Reads an answer from front to back."""

    def __init__(self, data):
        self.data = data
        self.at = 0

    def take(self, form):
        (value,) = struct.unpack_from(">" + form, self.data, self.at)
        self.at += struct.calcsize(">" + form)
        return value

    def text(self):
        size = self.take("h")
        if size < 0:
            return None
        self.at += size
        return self.data[self.at - size : self.at].decode()

    def short(self):
        size = self.take("B") - 1
        self.at += max(size, 0)
        return self.data[self.at - size : self.at].decode() if size >= 0 else None

    def array(self, read):
        return [read() for _ in range(self.take("i"))]

    def numbers(self):
        return self.array(lambda: self.take("i"))


def receive(s, size):
    data = b""
    while len(data) < size:
        more = s.recv(size - len(data))
        if not more:
            raise OSError("the broker closed the connection")
        data += more
    return data


def ask(address, api, version, body, seconds=ANSWER_MS / 1000, is_newer=False):
    """Sends a request. Returns the answer after its header."""
    host, port = address.rsplit(":", 1)
    request = struct.pack(">hhi", api, version, 1) + text("test") + (NO_TAGS if is_newer else b"") + body
    with socket.create_connection((host, int(port)), seconds) as s:
        s.settimeout(seconds)
        s.sendall(struct.pack(">i", len(request)) + request)
        return Answer(receive(s, struct.unpack(">i", receive(s, 4))[0])[5 if is_newer else 4 :])


def check(answer, what):
    """Reads an answer to a change: a throttle time, the number of results, and the error code of the first."""
    answer.take("i")
    if answer.take("i") != 1:
        raise Refused(what, -1)
    code = answer.take("h")
    if code != 0:
        raise Refused(what, code)


def check_topics(answer, has_message=True):
    """The same, but each result begins with the name of its topic."""
    answer.take("i")
    for _ in range(answer.take("i")):
        name, code = answer.text(), answer.take("h")
        message = answer.text() if has_message else None
        if code != 0:
            raise Refused(name, code, message)


# ---- queries


def brokers(address, seconds=ANSWER_MS / 1000):
    """Returns the ids of the brokers that are alive, according to this broker."""
    answer = ask(address, METADATA, 4, numbers([]) + b"\0", seconds)
    answer.take("i")
    return [entry[0] for entry in answer.array(lambda: (answer.take("i"), answer.text(), answer.take("i"), answer.text()))]


def partitions(address, topic):
    """Returns {number: Partition} according to this broker, or None if the topic does not exist."""
    answer = ask(address, METADATA, 4, array([text(topic)]) + b"\0")
    answer.take("i")
    answer.array(lambda: (answer.take("i"), answer.text(), answer.take("i"), answer.text()))
    answer.text()
    answer.take("i")
    answer.take("i")
    code = answer.take("h")
    if code == UNKNOWN_TOPIC:
        return None
    if code != 0:
        raise Refused(topic, code)
    answer.text()
    answer.take("b")
    found = {}
    for _ in range(answer.take("i")):
        answer.take("h")  # the partition's error, for instance that it has no leader
        number, leader = answer.take("i"), answer.take("i")
        found[number] = Partition(leader, answer.numbers(), answer.numbers())
    return found


def offset(address, topic, partition, which=END):
    """Returns the first offset or the end (high watermark) of a partition, from its leader."""
    place = array([text(topic) + array([struct.pack(">iq", partition, which)])])
    answer = ask(address, LIST_OFFSETS, 1, struct.pack(">i", -1) + place)
    answer.take("i")
    answer.text()
    answer.take("i")
    answer.take("i")
    code = answer.take("h")
    if code != 0:
        raise Refused(f"{topic} {partition}", code)
    answer.take("q")
    return answer.take("q")


def print_groups(address):
    answer = ask(address, LIST_GROUPS, 0, b"")
    code = answer.take("h")
    if code != 0:
        raise Refused("groups", code)
    for name, _ in answer.array(lambda: (answer.text(), answer.text())):
        print(name)


def print_commits(address, group, topic):
    wanted = array([text(topic) + numbers(partitions(address, topic))])
    answer = ask(address, OFFSET_FETCH, 1, text(group) + wanted)
    answer.take("i")
    answer.text()
    for entry in sorted(answer.array(lambda: [answer.take("i"), answer.take("q"), answer.text(), answer.take("h")])):
        partition, offset, metadata, code = entry
        if code != 0:
            raise Refused(f"{group} {topic} {partition}", code)
        if offset >= 0:
            print(group, topic, partition, offset, *([metadata] if metadata else []))


# ---- changes


def wait_until_listed(address, topic, is_listed=True):
    """The controller confirms a change before the broker has applied it."""
    deadline = time.monotonic() + ANSWER_MS / 1000
    while (partitions(address, topic) is not None) != is_listed:
        if time.monotonic() > deadline:
            raise OSError(f"the broker has not applied the change of {topic}")
        time.sleep(0.02)


def create(address, topic, replicas, settings=None):
    """replicas: the broker ids for each partition, the preferred leader first."""
    places = array([struct.pack(">i", p) + numbers(ids) for p, ids in enumerate(replicas)])
    wishes = array([text(name) + text(str(value)) for name, value in (settings or {}).items()])
    wanted = text(topic) + struct.pack(">ih", -1, -1) + places + wishes
    check_topics(ask(address, CREATE_TOPICS, 4, array([wanted]) + struct.pack(">ib", ANSWER_MS, 0)))
    wait_until_listed(address, topic)


def grow(address, topic, count, replicas):
    """Increases the number of partitions to `count`; `replicas` is for each new one."""
    wanted = text(topic) + struct.pack(">i", count) + array([numbers(ids) for ids in replicas])
    check_topics(ask(address, CREATE_PARTITIONS, 1, array([wanted]) + struct.pack(">ib", ANSWER_MS, 0)))


def delete(address, topic, waits=True):
    """Set `waits` to False if a tracker may create the topic again at once, or if the topic is not used again."""
    check_topics(ask(address, DELETE_TOPICS, 3, array([text(topic)]) + struct.pack(">i", ANSWER_MS)), False)
    if waits:
        wait_until_listed(address, topic, False)


def delete_group(address, group):
    check_topics(ask(address, DELETE_GROUPS, 1, array([text(group)])), False)


def commit(address, group, topic, partition, offset, metadata=""):
    place = struct.pack(">iq", int(partition), int(offset)) + text(metadata)
    wanted = text(group) + struct.pack(">i", -1) + text("") + struct.pack(">q", -1)
    code, deadline = NOT_COORDINATOR, time.monotonic() + ANSWER_MS / 1000
    while code in (LOADING, NO_COORDINATOR, NOT_COORDINATOR) and time.monotonic() < deadline:
        ask(address, FIND_COORDINATOR, 0, text(group))  # the first such request creates the topic of the offsets
        answer = ask(address, OFFSET_COMMIT, 2, wanted + array([text(topic) + array([place])]))
        answer.take("i")
        answer.text()
        answer.take("i")
        answer.take("i")
        code = answer.take("h")
        if code != 0:
            time.sleep(0.1)
    if code != 0:
        raise Refused(f"{group} {topic} {partition}", code)


def elect(address, topic, which, kind=PREFERRED):
    """Elects leaders for the partitions `which`. Returns for how many something changed. The others have the right
    leader already, or it is down."""
    place = array([text(topic) + numbers(which)])
    answer = ask(address, ELECT_LEADERS, 1, struct.pack(">b", kind) + place + struct.pack(">i", ANSWER_MS))
    answer.take("i")
    code = answer.take("h")
    if code != 0:
        raise Refused(topic, code)
    changed = 0
    for _ in range(answer.take("i")):
        answer.text()
        for _, code, message in answer.array(lambda: (answer.take("i"), answer.take("h"), answer.text())):
            if code not in (0, PREFERRED_NOT_AVAILABLE, ELECTION_NOT_NEEDED):
                raise Refused(topic, code, message)
            changed += code == 0
    return changed


def reassign(address, topic, replicas):
    """replicas: {partition: its new broker ids}. Does not wait for the change."""
    places = [
        struct.pack(">i", p) + short_array([struct.pack(">i", n) for n in ids]) + NO_TAGS for p, ids in replicas.items()
    ]
    wanted = short(topic) + short_array(places) + NO_TAGS
    body = struct.pack(">i", ANSWER_MS) + short_array([wanted]) + NO_TAGS
    answer = ask(address, ALTER_REASSIGNMENTS, 0, body, is_newer=True)
    answer.take("i")
    code = answer.take("h")
    if code != 0:
        raise Refused(topic, code, answer.short())
    answer.short()
    answer.take("B")  # one topic
    answer.short()
    for _ in range(answer.take("B") - 1):
        p, code, message, _ = answer.take("i"), answer.take("h"), answer.short(), answer.take("B")
        if code != 0:
            raise Refused(f"{topic} {p}", code, message)


def set_config(address, topic, assignment):
    name, _, value = assignment.partition("=")
    change = text(name) + struct.pack(">b", SET if value else UNSET) + text(value or None)
    resource = struct.pack(">b", TOPIC) + text(topic) + array([change])
    check(ask(address, INCREMENTAL_ALTER_CONFIGS, 0, array([resource]) + b"\0"), assignment)


def print_config(address, topic, name):
    resource = struct.pack(">b", TOPIC) + text(topic) + array([text(name)])
    answer = ask(address, DESCRIBE_CONFIGS, 1, array([resource]) + b"\0")
    check(answer, name)
    # Its message, the resource's kind and name, the number of settings, and the name of the only one come first.
    answer.text(), answer.take("b"), answer.text(), answer.take("i"), answer.text()
    print(answer.text())


def acl(topic, operation, permission, who=ANYBODY, where=ANYWHERE):
    place = struct.pack(">b", TOPIC) + text(topic) + struct.pack(">b", LITERAL)
    return place + text(who) + text(where) + struct.pack(">bb", operation, permission)


def deny(address, topic, operation=WRITE):
    # Without any rule a topic is open to everybody.
    for rule in (acl(topic, ALL, ALLOW), acl(topic, operation, DENY)):
        check(ask(address, CREATE_ACLS, 1, array([rule])), "deny")


def allow(address, topic):
    check(ask(address, DELETE_ACLS, 1, array([acl(topic, ANY, ANY, None, None)])), "allow")


def grant(address, user, kind, name, operation):
    place = struct.pack(">b", KINDS[kind]) + text(name) + struct.pack(">b", LITERAL)
    rule = place + text(f"User:{user}") + text(ANYWHERE) + struct.pack(">bb", OPERATIONS[operation], ALLOW)
    check(ask(address, CREATE_ACLS, 1, array([rule])), "grant")


def scram(address, user, password):
    salt, iterations, sha_512 = os.urandom(16), 4096, 2
    salted = hashlib.pbkdf2_hmac("sha512", password.encode(), salt, iterations)
    wanted = short(user) + struct.pack(">bi", sha_512, iterations) + short_bytes(salt) + short_bytes(salted) + NO_TAGS
    answer = ask(address, ALTER_SCRAM_CREDENTIALS, 0, short_array([]) + short_array([wanted]) + NO_TAGS, is_newer=True)
    answer.take("i")
    answer.take("B")  # one user
    answer.short()
    code = answer.take("h")
    if code != 0:
        raise Refused(user, code, answer.short())


def main():
    verbs = {
        "config": (set_config, 5),
        "deny": (deny, 4),
        "allow": (allow, 4),
        "grant": (grant, 7),
        "scram": (scram, 5),
        "delete": (delete, 4),
        "delete-group": (delete_group, 4),
        "groups": (print_groups, 3),
        "commits": (print_commits, 5),
        "commit": (commit, 7),
    }
    verb, count = verbs.get(sys.argv[2] if len(sys.argv) > 2 else None, (None, 0))
    if len(sys.argv) != count and not (verb is commit and len(sys.argv) == count + 1):
        print(__doc__, file=sys.stderr)
        return 2
    try:
        verb(sys.argv[1], *sys.argv[3:])
    except (OSError, struct.error) as e:
        sys.exit(f"kafka_admin: {e}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
