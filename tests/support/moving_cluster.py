#!/usr/bin/env python3
"""A proxy that lets a Kafka with one broker pose as several clusters. It writes its port to the file `port`.

    moving_cluster.py HOST:PORT CLUSTER_ID

The file `cluster` has a letter, from which the proxy makes the cluster's id. A client whose client.id does not begin with the
text of the file `admitted` stays stuck: it learns that id, but only an address of the broker that refuses it. Each request
of the other clients writes the time to the file `asked`.
"""
import asyncio
import contextlib
import socket
import struct
import sys
import time
from pathlib import Path

METADATA, FIND_COORDINATOR, API_VERSIONS = 3, 10, 18
HOST, PORT = sys.argv[1].rsplit(":", 1)
REAL_ID = sys.argv[2].encode()
entry, broker = (socket.create_server(("127.0.0.1", 0)) for _ in range(2))


def address(port):
    return HOST.encode() + struct.pack(">i", port)


async def read(stream):
    size = await stream.readexactly(4)
    return size + await stream.readexactly(int.from_bytes(size, "big"))


async def serve(from_client, to_client):
    from_kafka, to_kafka = await asyncio.open_connection(HOST, PORT)
    is_entry = to_client.get_extra_info("sockname") == entry.getsockname()
    with contextlib.suppress(EOFError, ConnectionError), contextlib.closing(to_client), contextlib.closing(to_kafka):
        while True:
            request = await read(from_client)
            api = struct.unpack_from(">h", request, 4)[0]
            if request[14:].startswith(Path("admitted").read_bytes().strip()):
                Path("asked").write_text(str(int(time.time())))
            elif not is_entry or api not in (METADATA, API_VERSIONS, FIND_COORDINATOR):
                return
            to_kafka.write(request)
            answer = await read(from_kafka)
            if api in (METADATA, FIND_COORDINATOR):
                answer = answer.replace(address(int(PORT)), address(broker.getsockname()[1]))
                answer = answer.replace(REAL_ID, Path("cluster").read_bytes()[:1] * len(REAL_ID))
            to_client.write(answer)


async def main():
    servers = [await asyncio.start_server(serve, sock=s) for s in (entry, broker)]
    Path("port").write_text(str(entry.getsockname()[1]))
    await asyncio.gather(*(s.serve_forever() for s in servers))


asyncio.run(main())
