"""A slow link."""

import asyncio
import threading

from cluster import LOOPBACK, Member


def start_relay(member: Member, round_trip: float) -> str:
    return start_relay_to(member.host, member.port, round_trip)


def start_relay_to(host: str, port: int, round_trip: float) -> str:
    """Returns an endpoint that leads to the port, and delays each direction by half of the round trip."""
    loop = asyncio.new_event_loop()

    async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        def deliver(data: bytes) -> None:
            if not writer.is_closing():
                writer.write(data)

        try:
            while data := await reader.read(1 << 16):
                loop.call_later(round_trip / 2, deliver, data)
        except ConnectionError:
            pass
        loop.call_later(round_trip / 2, writer.close)

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        far_reader, far_writer = await asyncio.open_connection(host, port)
        await asyncio.gather(forward(reader, far_writer), forward(far_reader, writer))

    server = loop.run_until_complete(asyncio.start_server(accept, LOOPBACK, 0))
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return f"{LOOPBACK}:{server.sockets[0].getsockname()[1]}"
