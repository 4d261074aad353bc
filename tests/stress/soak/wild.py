#!/usr/bin/env python3
"""A handler with every fault that a user's code may have, as a command or an endpoint. Logs its requests and answers.

    wild.py command NOTES SEED RATES LIFE
    wild.py http NOTES SEED RATES PORT

The answer to an order depends only on the seed, the order's id and the attempt (`fate`), so all copies, both kinds and
all lives agree. Other faults happen at random times. The command dies before it reads, after it has read, after it has
logged its answers, or after it has sent some. It prints garbage, answers twice or in another order, answers unknown
ids, and stops reading for a while. The endpoint refuses credentials for a while, cuts connections, and is slow.

RATES replaces the numbers below: NAME=NUMBER, separated by commas. `death` and `refusal` are mean seconds between two;
`pause` is the delay of each answer in seconds. With STEP=N a command dies when it reaches this step (DEATHS) for the
N-th time, once for each tracker. With `outage=N` every N-th offset fails in the first lives of a tracker (`is_down`).

NOTES is a folder. Each process appends to a file of its own, KIND.PID.TIME: a line for each request before it handles
the request, and a line for each answer before it sends the answer. So every answer that was sent is logged. A line that
a kill cut off has no newline. A command that dies notes the time in the file `storm`, which oracle.py describes.

    R TIME N LIFE ID ATTEMPT KEY ORDER
                                     the N-th request of this process; KEY in hex, - without one; ORDER: hash of the
                                     order without white space
    A TIME N WHAT TOKEN [MARK]       WHAT: ok retry reject, hang (no answer), cut (connection closed), refused;
                                     MARK wait: the answer names a time to come again, so it may cost no attempt;
                                     MARK doubt: a rejection by a status that a gateway may send, too;
                                     TOKEN, - without one: what the receipt or the error holds, given once

TIME is in milliseconds. LIFE is the tracker's name and how often it was started; an endpoint has it from its path.
"""

import asyncio
import hashlib
import json
import os
import random
import signal
import sys
import time

RATES = {
    "reject": 0.003,
    "retry-always": 0.002,
    "retry-once": 0.02,
    "retry-twice": 0.003,
    "hang-once": 0.00005,
    "hang-always": 0.00001,
    "retry-long": 0,
    "outage": 0,
    "death": 12,
    "refusal": 10,
    "pause": 0,
}
DEATHS = ("unread", "read", "noted", "answering", "exit", "closing")
FATES = ("reject", "retry-always", "retry-once", "retry-twice", "hang-once", "hang-always", "retry-long")
REPEATS = {"retry-once": 1, "retry-twice": 2, "hang-once": 1, "retry-long": 4}  # how many attempts get this answer
CHUNK_BYTES = 1 << 16
LONG_LINE = b"x" * 70000 + b"\n"

RETRIES = (303, 404, 405, 408, 421, 423, 425, 500, 502, 504)  # 409, 429 and 503 have rules of their own
REJECTS = (400, 410, 413, 422, 501, 505)
DOUBTFUL = (410, 501, 505)
REFUSALS = (401, 403, 407)


def essence(order):
    """Returns a hash of the order's text. Between its words the tracker may remove white space."""
    return hashlib.blake2b(order.translate(None, b" \t\r\n"), digest_size=8).hexdigest()


def chance(*what):
    """Returns a number from 0 to 1 that depends only on the arguments."""
    digest = hashlib.blake2b(" ".join(map(str, what)).encode(), digest_size=7).digest()
    return int.from_bytes(digest, "big") / 2**56


def fate(seed, rates, id, attempt):
    """Returns ok, retry, reject or hang."""
    left = chance(seed, id)
    for name in FATES:
        left -= rates[name]
        if left < 0:
            return name.partition("-")[0] if attempt <= REPEATS.get(name, attempt) else "ok"
    return "ok"


def is_down(every, id, life):
    """Returns True if the order's provider is down in this life. Later offsets stay down for more lives. No chance is
    involved, so a test can count on deferred orders, and on some that succeed after a restart."""
    offset = int(id.split("/")[2])
    return every > 0 and offset % every == 1 and int(life.rpartition(".")[2]) <= 1 + offset // (2 * every)


class Request:
    __slots__ = ("number", "id", "attempt", "life", "waits", "is_doubtful")

    def __init__(self, number, id, attempt, life):
        self.number, self.id, self.attempt, self.life = number, id, attempt, life
        self.waits = 0  # what its answer names as the time to come again
        self.is_doubtful = False

    def mark(self):
        return " wait" if self.waits else " doubt" if self.is_doubtful else ""


class Notes:
    def __init__(self, folder, kind, seed, rates):
        pid = os.getpid()
        self.name = f"{pid}.{time.time_ns()}"
        self.fd = os.open(os.path.join(folder, f"{kind}.{self.name}"), os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
        self.rng = random.Random(f"{seed} {self.name}")
        self.seed, self.rates = seed, rates
        self.count = 0

    def requests(self, asked):
        """Logs requests, given as (life, id, attempt, key, order). Returns them as objects."""
        now, lines, noted = time.time_ns() // 1000000, [], []
        for life, id, attempt, key, order in asked:
            self.count += 1
            lines.append(f"R {now} {self.count} {life} {id} {attempt} {key} {essence(order)}\n")
            noted.append(Request(self.count, id, attempt, life))
        os.write(self.fd, "".join(lines).encode())
        return noted

    def answers(self, given):
        """Logs answers, given as (request, what, token)."""
        now = time.time_ns() // 1000000
        os.write(self.fd, "".join(f"A {now} {r.number} {what} {token}{r.mark()}\n" for r, what, token in given).encode())

    def token(self, request):
        return f"<{self.name}.{request.number}>"

    def fate(self, request):
        if is_down(self.rates["outage"], request.id, request.life):
            return "retry"
        return fate(self.seed, self.rates, request.id, request.attempt)

    def often(self, share):
        return self.rng.random() < share

    def soon(self, what):
        """Returns the seconds until the next one."""
        return self.rng.expovariate(1 / self.rates[what])


# ---- the command


class Command:
    def __init__(self, folder, notes, life):
        self.notes = notes
        self.life = life
        self.pause = notes.rates["pause"]
        self.once = os.path.join(folder, f"died.{life.rpartition('.')[0]}")
        self.storm = os.path.join(folder, "storm")
        self.steps = {how: int(notes.rates[how]) for how in DEATHS if how in notes.rates}  # countdown to its death there
        self.dies_at = time.monotonic() + notes.soon("death")
        self.dies = notes.rng.choice(DEATHS)

    def read(self):
        """Yields requests in groups, as they arrive."""
        rest = b""
        while True:
            self.may_die("unread")
            if self.notes.often(0.002):
                time.sleep(self.notes.rng.uniform(0, 0.3))
            before = time.monotonic()
            chunk = os.read(0, CHUNK_BYTES)
            if not chunk:
                return
            idle = time.monotonic() - before
            if idle > 1:  # otherwise it would die at the first request after each outage
                self.dies_at += idle
            *lines, rest = (rest + chunk).split(b"\n")
            if lines:
                yield self.notes.requests(map(self.parse, lines))

    def parse(self, line):
        r = json.loads(line)
        key = bytes(r["key"], "utf-8").hex() if r["key"] is not None else "-"
        return self.life, r["id"], r["attempt"], key, line.partition(b'"order":')[2][:-1]  # the last member

    def is_last_step(self, how):
        self.steps[how] = self.steps.get(how, 0) - 1
        if self.steps[how] != 0 or os.path.exists(self.once):
            return False
        open(self.once, "x").close()
        return True

    def may_die(self, how):
        if not self.is_last_step(how) and (self.dies != how or time.monotonic() < self.dies_at):
            return
        with open(self.storm, "a", encoding="utf-8") as storm:
            storm.write(f"C {time.time_ns() // 1000000}\n")
        if how == "exit":
            sys.exit(3)
        if how == "closing":
            os.close(1)
            time.sleep(100)
        os.kill(os.getpid(), signal.SIGKILL)

    def answer(self, request, what, token):
        """Returns the answer's line, sometimes with more lines that it should not send."""
        a = {"id": request.id, "result": what}
        if what == "ok" and token != "-":
            a["receipt"] = token
        if what != "ok":
            a["error"] = f"not {token}"
        if request.waits or (what == "retry" and self.notes.often(0.1)):
            a["retry_after_ms"] = request.waits
        line = json.dumps(a).encode() + b"\n"
        if self.notes.often(0.01):
            line += json.dumps({"id": request.id, "result": "reject", "error": "twice"}).encode() + b"\n"
        if self.notes.often(0.01):
            line += b'babble, not JSON\n{"id":"%s","result":"ok"}\n' % request.id.replace("/", "/9").encode()
        if self.notes.often(0.0005):
            line += LONG_LINE
        return line

    def decide(self, request):
        what = self.notes.fate(request)
        if what == "retry" and self.notes.often(0.225):
            request.waits = self.notes.rng.choice([1, 20, 3000 if self.notes.often(0.1) else 2])
        without = what == "hang" or (what == "ok" and self.notes.often(0.05))
        return request, what, "-" if without else self.notes.token(request)

    def run(self):
        for requests in self.read():
            self.may_die("read")
            self.notes.rng.shuffle(requests)
            while requests:
                n = 1 if self.pause else self.notes.rng.randint(1, len(requests))
                time.sleep(self.pause)
                given = [self.decide(r) for r in requests[:n]]
                del requests[:n]
                self.notes.answers(given)
                self.may_die("noted")
                out = b"".join(self.answer(*g) for g in given if g[1] != "hang")
                if self.notes.often(0.005):
                    os.write(2, b"out of paper\n")
                at = 0
                while at < len(out):
                    at += os.write(1, out[at:])
                for how in ("answering", "exit", "closing"):
                    self.may_die(how)
                if any(what == "hang" for _, what, _ in given) and self.notes.often(0.5):
                    time.sleep(100000)


# ---- the endpoint


class Endpoint(asyncio.Protocol):
    notes = None
    refuses_until = 0
    refuses_from = 0
    last_requests = {}  # the time for each life of a tracker

    def __init__(self):
        self.buffer = b""
        self.transport = None

    def connection_made(self, transport):
        self.transport = transport

    def data_received(self, data):
        self.buffer += data
        head, found, rest = self.buffer.partition(b"\r\n\r\n")
        if not found:
            return
        first, *lines = head.decode("latin-1").split("\r\n")
        headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
        length = int(headers["content-length"])
        if len(rest) < length:
            return
        self.buffer = rest[length:]
        life = first.split(" ")[1].strip("/")
        # HTTP requests do not have the record's key. The producers of a soak use the order's id as the key.
        order = json.loads(rest[:length]) or {}  # null for a record without a value
        key = order.get("order_id", "").encode().hex() or "-"
        asked = life, headers["idempotency-key"], int(headers["order-attempt"]), key, rest[:length]
        (request,) = self.notes.requests([asked])
        pause = self.notes.rates["pause"]
        if pause or self.notes.often(0.05):
            asyncio.get_running_loop().call_later(self.notes.rng.uniform(0, 10 * pause or 0.02), self.give, request)
        else:
            self.give(request)

    @classmethod
    def is_refusing(cls, life=None):
        now = time.monotonic()
        silence = now - cls.last_requests.get(life, now)
        cls.last_requests[life] = now
        if silence > 20:  # two short outages must not look like one of a minute, which ends a --drain with an error
            return False
        if now > cls.refuses_until:
            cls.refuses_from = now + cls.notes.soon("refusal")
            cls.refuses_until = cls.refuses_from + cls.notes.rng.uniform(0.1, 2)
        return now > cls.refuses_from

    def give(self, request):
        rng, token, result, body = self.notes.rng, self.notes.token(request), None, ""
        what, headers = self.notes.fate(request), {}
        if self.is_refusing(request.life):
            what, token, status, body = "refused", "-", rng.choice(REFUSALS), "who are you"
        elif what == "hang":
            token = "-"
        elif what == "ok":
            status, result = rng.choice([(200, None), (201, None), (204, None), (500, "ok")])
            if rng.random() < 0.05:
                token = "-"
            else:
                headers["order-receipt"] = token
        elif what == "retry":
            status, result = rng.choice([(rng.choice(RETRIES), None), (200, "retry")])
            body = f"not {token}"
            if rng.random() < 0.3:
                headers["retry-after"] = rng.choice(["0", "0", "1", "3" if rng.random() < 0.1 else "0"])
                request.waits = int(headers["retry-after"])
            if rng.random() < 0.1:
                what, token = "cut", "-"
        else:
            status, result = rng.choice([(rng.choice(REJECTS), None), (200, "reject"), (401, "reject")])
            body = f"never {token}"
            request.is_doubtful = status in DOUBTFUL
        self.notes.answers([(request, what, token)])
        if what == "cut":
            self.transport.abort()
        elif what != "hang":
            self.send(status, {**headers, **({"order-result": result} if result else {})}, body)

    def send(self, status, headers, body):
        if status != 204:
            headers["content-length"] = len(body)
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        self.transport.write(f"HTTP/1.1 {status} X\r\n{lines}\r\n{body if status != 204 else ''}".encode())
        if self.notes.often(0.002):
            self.transport.close()


async def serve(port):
    server = await asyncio.get_running_loop().create_server(Endpoint, "127.0.0.1", port, backlog=1024)
    await server.serve_forever()


def main():
    kind, folder, seed, rates, last = sys.argv[1:]
    rates = {**RATES, **{name: float(value) for name, value in (pair.split("=") for pair in rates.split(",") if pair)}}
    notes = Notes(folder, kind, seed, rates)
    if kind == "command":
        Command(folder, notes, last).run()
    else:
        Endpoint.notes = notes
        Endpoint.is_refusing()
        asyncio.run(serve(int(last)))


if __name__ == "__main__":
    main()
