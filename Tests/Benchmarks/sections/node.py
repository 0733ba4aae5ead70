"""One server under load."""

import json
import subprocess
from collections.abc import Callable, Iterator

from cluster import LOOPBACK, Cluster, Member
from page import CPU, GENERATOR, LARGE_JOBS, MEGABYTES, MEMORY, ONE_NODE, P99, RATE, SECONDS, WATCHES
from processes import require, resident_megabytes, run
from programs import Load
from rows import Figures, Pair, Row, Section, once

EVENTS, DELAY = "Events per second", "Delay p99, ms"


def costs(cluster: Cluster, load: Callable[[Member], Load]) -> Figures:
    """Of a load on the leader."""
    leader, before = cluster.leader(), cluster.cpu_seconds()
    seen = load(leader)
    return {RATE: seen.count / seen.seconds, CPU: 1e6 * (cluster.cpu_seconds() - before) / seen.count, P99: seen.p99,
            GENERATOR: seen.cpu / seen.seconds}


def call_row(section: Section, table: str, name: str, pair: Pair, kind: str, keys: int, count: int, clients: int,
             streams: int = 1) -> Row:
    def load(member: Member) -> Load:
        if kind == "range":
            return section.programs.load(member, kind, keys, section.scaled(count), clients, streams)
        size = [100] if kind == "put" else []
        return section.programs.write(member, kind, keys, section.scaled(count), clients, streams, *size)
    return Row(table, f"{name}, {clients} x {streams}", [RATE, CPU, P99], *pair.trials(lambda cluster: costs(cluster, load)))


def calls(section: Section) -> Iterator[list[Row]]:
    keys = 1_000
    pair = section.pair(keys=keys)
    for kind, factor in (("put", 1), ("range", 2)):
        for count, clients, streams in ((3_000, 1, 1), (10_000, 10, 1), (20_000, 100, 1), (30_000, 1, 100)):
            yield [call_row(section, ONE_NODE, kind, pair, kind, keys, count * factor, clients, streams)]
    yield [call_row(section, ONE_NODE, "transaction with a comparison and a put", pair, "txn", keys, 10_000, 10)]

    def renew(cluster: Cluster) -> Figures:
        return costs(cluster, lambda member: section.programs.load(member, "renew", 100, section.scaled(40_000), 10))
    yield [Row(ONE_NODE, "lease keep-alive, 10 x 1", [RATE, CPU, P99], *pair.trials(renew))]


def mutual_tls(section: Section) -> Iterator[list[Row]]:
    """LoadBench has no TLS, so the load is etch's own."""
    programs, count = section.programs, section.scaled(20_000)
    certificate, key = programs.work / "identity.crt", programs.work / "identity.key"
    certify = once(lambda: run([
        "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=benchmark",
        "-addext", f"subjectAltName=IP:{LOOPBACK}", "-keyout", key, "-out", certificate]))

    def start(name: str) -> Cluster:
        certify()
        return section.cleanup.enter_context(programs.cluster(name, certificate=certificate))

    def put(cluster: Cluster) -> Figures:
        member = cluster.leader()
        revision, before = member.revision(), cluster.cpu_seconds()
        identity = [f"--cacert={certificate}", f"--cert={certificate}", f"--key={key}"]
        seen = json.loads(run([*programs.client("etch", member.url), *identity, "bench", "put", "--total", count,
                               "--clients", 100, "-w", "ndjson"]).output)
        spent = cluster.cpu_seconds() - before
        require(seen["failed"] == 0 and member.revision() >= revision + count, f"not all puts were made: {seen}")
        return {RATE: seen["per_second"], CPU: 1e6 * spent / count, P99: seen["p99_us"] / 1000}

    pair = Pair(once(lambda: start("etch")), once(lambda: start("etcd")))
    yield [Row(ONE_NODE, "put over mutual TLS, by `etch bench put`, 1 x 100", [RATE, CPU, P99], *pair.trials(put))]


def watches(section: Section) -> Iterator[list[Row]]:
    programs, pair = section.programs, section.pair()

    def events(watchers: int, keys: int, puts: int, width: int, rate: int) -> Callable[[Cluster], Figures]:
        """The delay is that at a calm rate, since under full load it is only the length of a queue."""
        def trial(cluster: Cluster) -> Figures:
            full = costs(cluster, lambda member: programs.load(member, "watch", watchers, keys, section.scaled(puts), width, 0))
            cluster.settle()
            calm = programs.load(cluster.leader(), "watch", watchers, keys, section.scaled(2 * rate), width, rate)
            return {**full, EVENTS: full[RATE], DELAY: calm.p99}
        return trial

    def idle(name: str) -> Figures:
        with programs.cluster(name) as cluster:
            member = cluster.leader()
            with subprocess.Popen([programs.load_bench, member.endpoint, "idle", "10000"], stdin=subprocess.PIPE,
                                  stdout=subprocess.PIPE) as watching:
                require(watching.stdout and watching.stdout.readline() == b"ready\n", "the watches were not opened")
                return {MEGABYTES: resident_megabytes(member.process.pid)}

    yield [Row(WATCHES, "1,000 watchers of a key", [EVENTS, CPU, DELAY], *pair.trials(events(1_000, 1, 600, 1, 20)))]
    yield [Row(WATCHES, "10,000 watchers of 10,000 keys", [EVENTS, CPU, DELAY],
               *pair.trials(events(10_000, 10_000, 20_000, 100, 1_000)))]
    yield [Row(MEMORY, "Memory with 10,000 idle watchers", [MEGABYTES], lambda: idle("etch"), lambda: idle("etcd"))]


def large_values(section: Section) -> Iterator[list[Row]]:
    programs = section.programs
    puts, stored = section.scaled(50_000), section.scaled(800_000)
    slowest, reads, delay, size = "Slowest put, ms", "Reads per second", "Longest watch delay during the reads, ms", "Size, MB"

    def put(name: str) -> Figures:
        with programs.cluster(name) as cluster:
            return {slowest: programs.write(cluster.leader(), "put", puts, puts, 50, 1, 4096).slowest}

    def scan(cluster: Cluster) -> Figures:
        seen = programs.load(cluster.leader(), "scan", 5_000, 10, section.scaled(40))
        return {reads: seen.count / seen.seconds, delay: seen.slowest, GENERATOR: seen.cpu / seen.seconds}

    def snapshot(cluster: Cluster) -> Figures:
        seen = programs.load(cluster.leader(), "snapshot")
        # A whole snapshot is pages, and then their SHA-256.
        require(seen.count > stored * 1024 and seen.count % 512 == 32, f"the snapshot has {seen.count:,} bytes")
        return {SECONDS: seen.seconds, size: seen.count / 1e6, GENERATOR: seen.cpu / seen.seconds}

    yield [Row(LARGE_JOBS, f"{puts:,} puts of 4 KiB from 50 clients", [slowest], lambda: put("etch"), lambda: put("etcd"))]
    yield [Row(LARGE_JOBS, "Large reads: 5,000 keys of 1 KiB, 1 x 10", [reads, delay],
               *section.pair(keys=5_000, value_size=1024).trials(scan))]
    yield [Row(LARGE_JOBS, f"Serving a snapshot of {stored:,} keys of 1 KiB", [SECONDS, size],
               *section.pair(keys=stored, value_size=1024).trials(snapshot))]
