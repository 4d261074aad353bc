#!/usr/bin/env python3
"""A proxy that makes a Kafka with one broker offer OffsetFetch only up to version 5, as Kafka did before 2.4.

    old_broker.py PORT HOST:PORT
"""

import asyncio
import struct
import sys

METADATA, FIND_COORDINATOR, API_VERSIONS = 3, 10, 18
OFFSET_FETCH_FROM_1 = struct.pack(">hh", 9, 1)
PORT = int(sys.argv[1])
HOST, BROKER_PORT = sys.argv[2].rsplit(":", 1)


def changed(api, answer):
    if api == API_VERSIONS and OFFSET_FETCH_FROM_1 in answer:
        at = answer.index(OFFSET_FETCH_FROM_1) + 4
        return answer[:at] + struct.pack(">h", 5) + answer[at + 2 :]
    if api in (METADATA, FIND_COORDINATOR):
        return answer.replace(*(HOST.encode() + struct.pack(">i", port) for port in (int(BROKER_PORT), PORT)))
    return answer


async def relay(reader, writer, change):
    try:
        while True:
            size = await reader.readexactly(4)
            writer.write(size + change(await reader.readexactly(struct.unpack(">i", size)[0])))
    except (asyncio.IncompleteReadError, ConnectionError):
        writer.close()


async def serve(from_client, to_client):
    from_broker, to_broker = await asyncio.open_connection(HOST, BROKER_PORT)
    apis = {}  # by the number of the request

    def note(request):
        apis[request[4:8]] = struct.unpack_from(">h", request)[0]
        return request

    await asyncio.gather(
        relay(from_client, to_broker, note),
        relay(from_broker, to_client, lambda answer: changed(apis.pop(answer[:4]), answer)),
    )


async def main():
    await (await asyncio.start_server(serve, "127.0.0.1", PORT)).serve_forever()


asyncio.run(main())
