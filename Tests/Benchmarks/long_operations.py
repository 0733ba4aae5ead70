#!/usr/bin/env python3
"""Runs each kind of long operation on 1,000,000 keys, and fails if the server stops answering /livez or PINGs meanwhile."""

import json
import pathlib
import socket
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial

from cluster import Cluster, Member, encoded, prefix_range
from processes import Failure, require, run
from programs import PREFIX, Programs, key, parser, work_folder

KEYS = 1_000_000
LEASE = 7
# The default timeout of a Kubernetes probe.
PATIENCE_SECONDS = 1
OPERATIONS = ["`get --prefix`", "A range in JSON", "`endpoint hashkv`", "`snapshot save`", "`defrag`", "`del --prefix`",
              "`compaction`", "A delete in `txn`", "`lease timetolive --keys`", "`lease revoke`"]
SETTINGS, PING, ACK = 4, 6, 1
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"


def frame(kind: int, payload: bytes, flags: int = 0, stream: int = 0) -> bytes:
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def ping(member: Member) -> None:
    """Opens a new HTTP/2 connection each time, because etcd closes one that sends many PINGs."""
    with socket.create_connection((member.host, member.port), timeout=120) as connection, connection.makefile("rb") as answers:
        connection.sendall(PREFACE + frame(SETTINGS, b"") + frame(PING, bytes(8)))
        while len(head := answers.read(9)) == 9:
            answers.read(int.from_bytes(head[:3], "big"))
            if head[3] == PING and head[4] == ACK:
                return
    raise Failure("the server closed the connection instead of answering a PING")


def livez(member: Member) -> None:
    connection = member.connect(120)
    connection.request("GET", "/livez")
    status = connection.getresponse().status
    connection.close()
    require(status == 200, f"/livez returned {status}")


@dataclass
class Waits:
    """The seconds of an operation, and of the slowest answers during it."""

    operation: float
    livez: float
    ping: float


def waits_during(operation: Callable[[], object], member: Member) -> Waits:
    def slowest(ask: Callable[[Member], None]) -> float:
        longest = 0.0
        while True:
            asked = time.perf_counter()
            ask(member)
            longest = max(longest, time.perf_counter() - asked)
            if running.done():
                return longest
            time.sleep(0.005)

    with ThreadPoolExecutor() as pool:
        begun = time.perf_counter()
        running = pool.submit(operation)
        probes = [pool.submit(slowest, ask) for ask in (livez, ping)]
        running.result()
        return Waits(time.perf_counter() - begun, probes[0].result(), probes[1].result())


def fill_with_lease(member: Member, keys: int) -> None:
    member.call("lease/grant", {"ID": LEASE, "TTL": 3600})
    for first in range(0, keys, 128):
        numbers = range(first, min(first + 128, keys))
        member.call("kv/txn", {"success": [{"request_put": {"key": encoded(key(each)), "lease": LEASE}} for each in numbers]})
    member.require_keys(PREFIX, keys)


def operations(programs: Programs, cluster: Cluster, keys: int) -> Iterator[Callable[[], object]]:
    """Prepares each of OPERATIONS in turn. The clients are other processes, so that they don't delay the probes here."""
    member = cluster.leader()

    def etcdctl(*words: str | int | pathlib.Path) -> Callable[[], object]:
        return partial(run, [*programs.client("etcdctl", member.endpoint), *words], timeout=600)

    programs.fill(cluster, keys)
    yield etcdctl("get", "--prefix", PREFIX)
    whole = json.dumps(prefix_range(PREFIX))
    yield partial(run, ["curl", "--silent", "--fail", "--output", "/dev/null", "--data", whole, f"{member.url}/v3/kv/range"],
                  timeout=600)
    yield etcdctl("endpoint", "hashkv")
    yield etcdctl("snapshot", "save", programs.folder() / "snapshot.db")
    yield etcdctl("defrag")
    yield etcdctl("del", "--prefix", PREFIX)
    member.require_keys(PREFIX, 0)
    member.call("kv/put", {"key": encoded("other")})
    yield etcdctl("compaction", "--physical", member.revision())
    programs.fill(cluster, keys)
    yield partial(member.call, "kv/txn", {"success": [{"request_delete_range": prefix_range(PREFIX)}]})
    member.require_keys(PREFIX, 0)
    fill_with_lease(member, keys)
    yield etcdctl("lease", "timetolive", "--keys", LEASE)
    yield etcdctl("lease", "revoke", LEASE)
    member.require_keys(PREFIX, 0)


def measure(programs: Programs, server: str, keys: int) -> dict[str, Waits]:
    # etcd gives up on a request after five seconds and two election timeouts, which a delete of all keys can exceed.
    member = Member([*programs.server(server), "--election-timeout", 30_000], programs.folder() / "member")
    with Cluster([member]) as cluster:
        steps = zip(OPERATIONS, operations(programs, cluster, keys), strict=True)
        return {name: waits_during(operation, member) for name, operation in steps}


def main() -> None:
    options = parser(__doc__).parse_args()
    with work_folder() as work:
        results = measure(Programs(options, work), "etch", KEYS)
    stalled = []
    for name, waits in results.items():
        print(f"{name:<28}{waits.operation:6.2f} s, slowest /livez {waits.livez:.3f} s, PING {waits.ping:.3f} s")
        # On a fast machine, a whole operation may take less than a second.
        if max(waits.livez, waits.ping) > min(PATIENCE_SECONDS, max(0.1, waits.operation / 4)):
            stalled.append(name)
    require(not stalled, f"the server stopped answering during {', '.join(stalled)}")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(str(failure))
