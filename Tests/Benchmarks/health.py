#!/usr/bin/env python3
"""Measures what `status` and `health` cost on three members of etcd with many keys, beside etcdctl's checks: the time, the
requests that the members count, and their CPU time beyond that of an idle cluster. Linux only.

    health.py --etch PATH [--etcd PATH] [--keys 1000000]
"""

import argparse
import http.client
import os
import pathlib
import re
import statistics
import subprocess
import sys
import time
import urllib.request

from servers import ROOT, etcd_folder

sys.path.append(str(ROOT / "Tests/InteropTests/Incidents"))
from stage import Cluster, Member, background, encoded  # noqa: E402

WRITERS: int = 4
KEYS_AT_ONCE: int = 1000


def fill(member: Member, first: int, count: int) -> None:
    connection: http.client.HTTPConnection = member.connect(120)
    value: str = encoded("v" * 100)
    for start in range(first, count, WRITERS * KEYS_AT_ONCE):
        numbers: range = range(start, min(count, start + KEYS_AT_ONCE))
        puts: list[dict] = [{"request_put": {"key": encoded(f"/bench/{n:07}"), "value": value}} for n in numbers]
        member.ask("kv/txn", {"success": puts}, connection)


def cpu_seconds(cluster: Cluster) -> float:
    tasks: list[pathlib.Path] = [
        task for member in cluster.members for task in pathlib.Path(f"/proc/{member.process.pid}/task").iterdir()]
    return sum(int((task / "schedstat").read_text().split()[0]) for task in tasks) / 1e9


def requests(cluster: Cluster) -> int:
    """The gRPC calls so far, and the metrics pages that were served."""
    pages: str = "".join(urllib.request.urlopen(f"{member.url}/metrics").read().decode() for member in cluster.members)
    counters: str = r"^(?:grpc_server_started_total|promhttp_metric_handler_requests_total)\S* (\S+)$"
    return round(sum(map(float, re.findall(counters, pages, re.MULTILINE))))


def measure(title: str, command: list[str], runs: int, cluster: Cluster, idle_rate: float) -> None:
    rows: list[tuple[float, int, float]] = []
    for _ in range(runs):
        calls: int = requests(cluster) + len(cluster.members)
        cpu, start = cpu_seconds(cluster), time.perf_counter()
        done = subprocess.run(command, capture_output=True, text=True, env=os.environ | {"ETCDCTL_API": "3"})
        took: float = time.perf_counter() - start
        cpu = cpu_seconds(cluster) - cpu - idle_rate * took
        rows.append((took * 1000, requests(cluster) - calls, cpu * 1000))
        if done.returncode or "not checked" in done.stdout:
            print(f"{title}: status {done.returncode}\n{done.stdout}{done.stderr}")
    took, calls, cpu = (statistics.median(column) for column in zip(*rows, strict=True))
    print(f"{title:<36}{took:>8,.0f} ms{calls:>5.0f} requests{cpu:>8,.0f} ms of etcd's CPU   (median of {runs})", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--etch", required=True, type=os.path.abspath)
    parser.add_argument("--etcd", default=etcd_folder() / "etcd")
    parser.add_argument("--keys", type=int, default=1_000_000)
    given: argparse.Namespace = parser.parse_args()
    cluster: Cluster = Cluster(given.etch, [given.etcd], flags=["--max-txn-ops", KEYS_AT_ONCE, "--election-timeout", 5000])
    first: Member = cluster.start().members[0]
    for writer in [background(fill, first, number * KEYS_AT_ONCE, given.keys) for number in range(WRITERS)]:
        writer.join()
    count: str = first.ask("kv/range", {"key": "AA==", "range_end": "AA==", "count_only": True})["count"]
    print(f"etcd {first.status()['version']}, {int(count):,} keys, {int(first.status()['dbSize']) / 1e6:.0f} MB")
    time.sleep(10)
    before: float = cpu_seconds(cluster)
    time.sleep(10)
    idle_rate: float = (cpu_seconds(cluster) - before) / 10
    etch: list[str] = [given.etch, "--endpoints", first.url]
    etcdctl: list[str] = [str(etcd_folder() / "etcdctl"), "--endpoints", first.url, "--command-timeout", "1m", "endpoint"]
    measure("etch status", [*etch, "status"], 15, cluster, idle_rate)
    measure("etcdctl endpoint status --cluster", [*etcdctl, "status", "--cluster"], 15, cluster, idle_rate)
    measure("etcdctl endpoint health --cluster", [*etcdctl, "health", "--cluster"], 15, cluster, idle_rate)
    measure("etch health", [*etch, "health"], 5, cluster, idle_rate)
    measure("etcdctl endpoint hashkv --cluster", [*etcdctl, "hashkv", "--cluster"], 5, cluster, idle_rate)


main()
