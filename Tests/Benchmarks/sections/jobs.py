"""Jobs that touch many keys at once: what they cost, and what other clients notice."""

from collections.abc import Iterator
from functools import partial

import long_operations
from cluster import Cluster, encoded
from page import ETCD_CPU, LARGE_JOBS, LONG_OPERATIONS, MANY_KEYS, SECONDS, SHELL_CPU
from processes import run
from programs import PREFIX, VALUE
from rows import Figures, Row, Section, Trial, once

from .keys import client

SLOWEST_PROBE, SERVER_CPU = "Slowest `/livez`, ms", "Server CPU, s"


def server(section: Section) -> Iterator[list[Row]]:
    programs, keys, scanned = section.programs, section.scaled(long_operations.KEYS), section.scaled(600_000)
    measured = {name: once(partial(long_operations.measure, programs, name, keys)) for name in ("etch", "etcd")}

    def waits(name: str, operation: str) -> Figures:
        found = measured[name]()[operation]
        return {SECONDS: found.operation, SLOWEST_PROBE: 1000 * found.livez}

    yield [Row(LONG_OPERATIONS, operation, [SECONDS, SLOWEST_PROBE],
               partial(waits, "etch", operation), partial(waits, "etcd", operation), rounds=1)
           for operation in long_operations.OPERATIONS]

    etch = section.shared("etch", keys=scanned)

    def scan(revisions_back: int) -> Trial:
        def trial() -> Figures:
            member = etch().leader()
            member.call("kv/put", {"key": encoded("other")})
            command = f"etch get --prefix {PREFIX} --rev {member.revision() - revisions_back}"
            return {SERVER_CPU: client(programs, etch, command, VALUE, scanned)()[ETCD_CPU]}
        return trial

    yield [Row(LARGE_JOBS, f"Reading {scanned:,} keys from etch at a past revision vs. the current one", [SERVER_CPU],
               scan(1), scan(0))]


def shell(section: Section) -> Iterator[list[Row]]:
    programs, keys = section.programs, section.scaled(300_000)
    etcd = section.shared("etcd", keys=keys)

    def script(cluster: Cluster, *lines: str) -> float:
        words = [word for line in lines for word in ("-c", line)]
        return run([*programs.client("etch", cluster.leader().endpoint), *words], timeout=600).cpu_seconds

    def changing(result: str, *lines: str) -> Trial:
        def trial() -> Figures:
            with programs.cluster("etcd") as cluster:
                seconds = script(programs.fill(cluster, keys), *lines)
                cluster.leader().require_keys(result, keys)
                return {SHELL_CPU: seconds}
        return trial

    trials = {
        "`diff --prefix`": client(programs, etcd, f"etch diff --prefix {PREFIX} 1", VALUE, keys),
        "`mv --prefix`": changing("/moved/", f"mv --prefix {PREFIX} /moved/"),
        "`del --prefix` and `undo`": changing(PREFIX, f"del --prefix {PREFIX}", "undo"),
    }
    get = client(programs, etcd, f"etch get --prefix {PREFIX}", VALUE, keys)
    yield [Row(MANY_KEYS, f"{name} of {keys:,} keys vs. etch's own `get --prefix`", [SHELL_CPU], trial, get)
           for name, trial in trials.items()]
