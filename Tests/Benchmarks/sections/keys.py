"""Many keys: the server that holds them, and the shell that reads and writes them."""

import time
from collections.abc import Callable, Iterator

from cluster import Cluster, encoded
from key_files import write_keys
from page import ETCD_CPU, MANY_KEYS, MEGABYTES, MEMORY, ONE_NODE, PEAK, RECOVERY, SECONDS, SHELL_CPU
from processes import resident_megabytes, run_with_peak
from programs import PREFIX, VALUE, Programs, key
from rows import Figures, Row, Section, Trial, once

from .node import call_row

FIRST_LINE = "Time to first line, s"


def client(programs: Programs, etcd: Callable[[], Cluster], command: str, shows: str | bytes, times: int = 1) -> Trial:
    """Runs a command of etch or etcdctl, whose output must have a text so many times."""
    def trial() -> Figures:
        cluster, (name, *words) = etcd(), command.split()
        cluster.settle()
        endpoint, before = cluster.leader().endpoint, cluster.cpu_seconds()
        done, peak = run_with_peak([*programs.client(name, endpoint), *words])
        spent = cluster.cpu_seconds() - before
        done.require_count(shows.encode() if isinstance(shows, str) else shows, times)
        return {SECONDS: done.seconds, SHELL_CPU: done.cpu_seconds, ETCD_CPU: spent, PEAK: peak,
                FIRST_LINE: done.seconds_to_output}
    return trial


def many(section: Section) -> Iterator[list[Row]]:
    programs, keys = section.programs, section.scaled(1_000_000)
    pair = section.pair(keys=keys)

    get = client(programs, pair.etcd, f"etcdctl get --prefix {PREFIX}", VALUE, keys)
    yield [Row(MANY_KEYS, f"`get --prefix` of {keys:,} keys vs. etcdctl", [SECONDS, PEAK, FIRST_LINE],
               client(programs, pair.etcd, f"etch get --prefix {PREFIX}", VALUE, keys), get)]
    directories = -(-keys // 10_000)
    yield [Row(MANY_KEYS, f"`ls` of {directories} directories that hold {keys:,} keys", [SECONDS],
               client(programs, pair.etcd, f"etch ls {PREFIX}", PREFIX, directories))]

    def memory(cluster: Cluster) -> Figures:
        return {MEGABYTES: resident_megabytes(cluster.leader().process.pid)}

    def restart(cluster: Cluster) -> Figures:
        member = cluster.leader()
        member.stop()
        begun = time.perf_counter()
        cluster.start(member)
        member.await_that(lambda: member.ask("kv/range", {"key": encoded(key(keys - 1))}).get("kvs"), "serve the last key")
        seconds = time.perf_counter() - begun
        member.require_keys(PREFIX, keys)
        return {SECONDS: seconds}

    # After restarts, so that what the reads above left in etcd's memory does not count.
    yield [Row(RECOVERY, f"Restart with {keys:,} keys, until a read is answered", [SECONDS], *pair.trials(restart))]
    for kind, count in (("put", 10_000), ("range", 20_000)):
        yield [call_row(section, ONE_NODE, f"{kind} among {keys:,} keys", pair, kind, keys, count, 10)]
    yield [Row(MEMORY, f"Memory with {keys:,} keys, after a restart and a load test (measured once)", [MEGABYTES],
               *pair.trials(memory), rounds=1)]


def files(section: Section) -> Iterator[list[Row]]:
    programs, keys = section.programs, section.scaled(100_000)
    large = section.shared("etcd", keys=keys)
    file = programs.work / "keys.ndjson"
    write = once(lambda: write_keys(file, keys))

    def diff() -> Figures:
        write()
        return client(programs, large, f"etch diff {PREFIX} --with {file} --keys-only", key(keys - 1))()

    def import_keys() -> Figures:
        write()
        with programs.cluster("etcd") as empty:
            figures = client(programs, lambda: empty, f"etch import {file}", " new")()
            empty.leader().require_keys(PREFIX, keys)
        return figures

    get = client(programs, large, f"etch get --prefix {PREFIX}", VALUE, keys)
    yield [Row(MANY_KEYS, f"`{name}` of an export of {keys:,} keys vs. etch's own `get --prefix`", [SHELL_CPU], trial, get)
           for name, trial in (("import", import_keys), ("diff --with", diff))]

    def import_unchanged(kind: str) -> Trial:
        path = programs.work / f"unchanged-{kind}"
        export = once(client(programs, large, f"etch export {PREFIX} {path} --strip {PREFIX} --format {kind}", "exported"))

        def trial() -> Figures:
            export()
            return client(programs, large, f"etch import {path} --into {PREFIX}", f" {keys} unchanged")()
        return trial

    yield [Row(MANY_KEYS, f"`import` of an unchanged directory of {keys:,} files vs. ndjson", [SHELL_CPU],
               import_unchanged("folder"), import_unchanged("ndjson"))]
