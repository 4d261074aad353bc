"""A proxy that changes the answers of a Kafka with one broker. The program's arguments are PORT HOST:PORT."""

import asyncio
import struct
import sys

from kafka_admin import FIND_COORDINATOR, METADATA

API_VERSIONS = 18
PORT = int(sys.argv[1])
HOST, BROKER_PORT = sys.argv[2].rsplit(":", 1)


def with_versions(answer, api, oldest, newest):
    """Changes an answer to ApiVersions, so that the request `api` is offered only up to the version `newest`."""
    before, entry, after = answer.partition(struct.pack(">hh", api, oldest))
    return before + entry + struct.pack(">h", newest) + after[2:] if entry else answer


def with_own_address(api, answer):
    if api in (METADATA, FIND_COORDINATOR):
        return answer.replace(*(HOST.encode() + struct.pack(">i", port) for port in (int(BROKER_PORT), PORT)))
    return answer


async def relay(reader, writer, change):
    try:
        while True:
            (size,) = struct.unpack(">i", await reader.readexactly(4))
            message = change(await reader.readexactly(size))
            writer.write(struct.pack(">i", len(message)) + message)
    except (asyncio.IncompleteReadError, ConnectionError):
        writer.close()


def run(changed):
    """Serves until the process is killed. `changed(api, answer)` returns what the client gets."""

    async def serve(from_client, to_client):
        from_broker, to_broker = await asyncio.open_connection(HOST, BROKER_PORT)
        apis = {}  # by the number of the request

        def note(request):
            apis[request[4:8]] = struct.unpack_from(">h", request)[0]
            return request

        def change(answer):
            api = apis.pop(answer[:4])
            return changed(api, with_own_address(api, answer))

        await asyncio.gather(relay(from_client, to_broker, note), relay(from_broker, to_client, change))

    async def listen():
        await (await asyncio.start_server(serve, "127.0.0.1", PORT)).serve_forever()

    asyncio.run(listen())
