"""Jobs that touch many keys at once: what they cost, and what other clients notice."""

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, Member, encoded, prefix_range
from page import ETCD_CPU, LARGE_JOBS, MANY_KEYS, SHELL_CPU
from processes import require, run
from programs import PREFIX, VALUE
from rows import Figures, Row, Section, Trial

from .keys import client

SLOWEST_PROBE, SERVER_CPU = "Slowest `/livez`, ms", "Server CPU, s"


def probe(member: Member) -> float:
    """The milliseconds that /livez takes on a new connection."""
    begun = time.perf_counter()
    connection = member.connect(120)
    connection.request("GET", "/livez")
    status = connection.getresponse().status
    connection.close()
    require(status == 200, f"/livez returned {status}")
    return 1000 * (time.perf_counter() - begun)


def server(section: Section) -> Iterator[list[Row]]:
    programs, deleted, scanned = section.programs, section.scaled(500_000), section.scaled(600_000)

    def delete(name: str) -> Figures:
        with programs.cluster(name) as cluster, ThreadPoolExecutor() as pool:
            member = programs.fill(cluster, deleted).leader()
            deletion = pool.submit(member.call, "kv/deleterange", prefix_range(PREFIX))
            slowest = probe(member)
            while not deletion.done():
                time.sleep(0.005)
                slowest = max(slowest, probe(member))
            require(int(deletion.result()["deleted"]) == deleted, "not all keys were deleted")
            return {SLOWEST_PROBE: slowest}

    yield [Row(LARGE_JOBS, f"Deleting {deleted:,} keys", [SLOWEST_PROBE], lambda: delete("etch"), lambda: delete("etcd"))]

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
