"""A large delete that many clients watch."""

import contextlib
import select
import socket
from collections.abc import Iterator
from functools import partial

from cluster import Member, prefix_range
from long_operations import PREFACE, SETTINGS, frame, waits_during
from page import LARGE_JOBS, PEAK, SECONDS
from processes import peak_megabytes, require
from programs import PREFIX
from rows import Figures, Row, Section

from .jobs import SLOWEST_PROBE

WATCHERS, VALUE_SIZE = 100, 1000
DATA, HEADERS, WINDOW_UPDATE, END_HEADERS = 0, 1, 8, 4


def with_length(text: bytes) -> bytes:
    return bytes([len(text)]) + text


def open_watch(member: Member) -> socket.socket:
    """Watches the prefix with `prev_kv`. A real client would take the CPU from the server to decode the events."""
    fields = {b":method": b"POST", b":scheme": b"http", b":path": b"/etcdserverpb.Watch/Watch", b":authority": b"etcd",
              b"content-type": b"application/grpc", b"te": b"trailers"}
    headers = b"".join(b"\0" + with_length(name) + with_length(value) for name, value in fields.items())
    key = PREFIX.encode()
    request = b"\x0a" + with_length(b"\x0a" + with_length(key) + b"\x12" + with_length(key[:-1] + b"0") + b"\x30\x01")
    window = (1 << 30).to_bytes(4, "big")
    connection = socket.create_connection((member.host, member.port), timeout=120)
    connection.sendall(PREFACE + frame(SETTINGS, b"\0\4" + window) + frame(WINDOW_UPDATE, window)
                       + frame(HEADERS, headers, END_HEADERS, 1) + frame(DATA, bytes(4) + with_length(request), stream=1))
    with connection.makefile("rb") as answers:
        while (head := answers.read(9))[3] != DATA:
            answers.read(int.from_bytes(head[:3], "big"))
    return connection


def delete(member: Member, watches: list[socket.socket], keys: int) -> None:
    """Returns when each watcher has received as many bytes as the deleted values had."""
    member.call("kv/deleterange", prefix_range(PREFIX))
    missing = dict.fromkeys(watches, keys * VALUE_SIZE)
    buffer = bytearray(1 << 20)
    while waiting := [watch for watch in watches if missing[watch] > 0]:
        ready = select.select(waiting, [], [], 120)[0]
        require(ready, "the events did not arrive")
        for watch in ready:
            count = watch.recv_into(buffer)
            require(count, "the server closed a watch")
            missing[watch] -= count


def rows(section: Section) -> Iterator[list[Row]]:
    programs, keys = section.programs, section.scaled(20_000)

    def trial(name: str) -> Figures:
        with programs.cluster(name) as cluster, contextlib.ExitStack() as cleanup:
            member = programs.fill(cluster, keys, VALUE_SIZE).leader()
            watches = [cleanup.enter_context(open_watch(member)) for _ in range(WATCHERS)]
            waits = waits_during(partial(delete, member, watches, keys), member)
            return {SECONDS: waits.operation, SLOWEST_PROBE: 1000 * waits.livez, PEAK: peak_megabytes(member.process.pid)}

    yield [Row(LARGE_JOBS, f"Deleting {keys:,} keys of 1 kB with {WATCHERS} `prev_kv` watchers", [SECONDS, SLOWEST_PROBE, PEAK],
               partial(trial, "etch"), partial(trial, "etcd"))]
