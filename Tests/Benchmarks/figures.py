#!/usr/bin/env python3
"""Measures etch beside etcd 3.5.1, and writes the figures as Markdown and JSON.

    swift build -c release && Tests/Benchmarks/figures.py [--rounds N] [PATTERN …]

With PATTERN, a regular expression, only the rows whose names match one are measured: `put`, `'^put, 1 x 1$'`, `watch`. --list
prints the names. Every figure is the median of several rounds, in which the programs take turns, because the machine's
speed varies. Five rounds take about 20 minutes on 2 cores.

Needs what servers.py names.
"""

import argparse
import json
import os
import pathlib
import re
import resource
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time

from cluster import Cluster
from servers import KEY, ROOT, VALUE, Server, etcd_folder, field, framed, free_port, h2load_rate, seconds

SHAPES = ((1, 1), (10, 1), (100, 1), (1, 100))
RATE, CPU, P99 = "Requests a second", "µs of the server's CPU for one", "p99, ms"


class Table:
    """The rows, in groups with common columns."""

    def __init__(self, rounds, patterns, lists):
        self.rounds, self.patterns, self.lists = rounds, patterns, lists
        self.rows = []

    def wants(self, *names):
        """Whether one of the rows is to be measured."""
        wanted = [name for name in names if not self.patterns or any(re.search(pattern, name) for pattern in self.patterns)]
        if self.lists:
            print(*wanted, sep="\n")
        return bool(wanted) and not self.lists

    def measure(self, group, name, ours, theirs=None, rounds=None):
        """Measures a row. The functions return its figures by the names of their columns."""
        seen = [[], []]
        for number in range(rounds or self.rounds):
            turns = [(ours, seen[0])] + ([(theirs, seen[1])] if theirs else [])
            for function, figures in turns if number % 2 == 0 else reversed(turns):
                figures.append(function())
        columns = {column: [[figure[column] for figure in figures] for figures in seen if figures]
                   for column in seen[0][0]}
        self.rows.append({"group": group, "name": name, "columns": columns})
        print(f"{name:<52}", *(f"{column}: {self.cell(values)}" for column, values in columns.items()), sep="   ",
              flush=True)

    @staticmethod
    def cell(values):
        def text(number):
            return f"{number:,.0f}" if number >= 100 else f"{number:.3g}"

        medians = [statistics.median(figures) for figures in values]
        if len(medians) == 1:
            return text(medians[0])
        ratio = f"{medians[0] / medians[1]:.2f}" if medians[1] else "-"
        return f"{text(medians[0])} / {text(medians[1])}: **{ratio}**"

    def markdown(self):
        text = []
        for group in dict.fromkeys(row["group"] for row in self.rows):
            rows = [row for row in self.rows if row["group"] == group]
            columns = list(dict.fromkeys(column for row in rows for column in row["columns"]))
            text += ["", f"| {group} | " + " | ".join(columns) + " |", "|---" * (len(columns) + 1) + "|"]
            for row in rows:
                cells = [self.cell(row["columns"][column]) if column in row["columns"] else "" for column in columns]
                text.append(f"| {row['name']} | " + " | ".join(cells) + " |")
        return "\n".join(text[1:]) + "\n"


class Benchmark:
    def __init__(self, table, etch, work):
        self.table, self.etch, self.work, self.etcd = table, str(etch), work, etcd_folder()
        self.tools = pathlib.Path(etch).parent
        for tool in ("LoadBench", "WireBench"):
            if not table.lists and not (self.tools / tool).exists():
                sys.exit(f"{self.tools / tool} not found: swift build -c release")

    def servers(self, name):
        """A server of etch and one of etcd."""
        return (Server([self.etch, "serve"], self.work / f"etch-{name}"),
                Server([self.etcd / "etcd"], self.work / f"etcd-{name}"))

    def beside(self, group, name, servers, measure, rounds=None):
        """Measures a row on both servers in turn."""
        self.table.measure(group, name, *((lambda server=server: measure(server)) for server in servers), rounds=rounds)

    def h2load(self, server, method, message, count, clients, streams):
        log, before = self.work / "log", cpu_seconds(server)
        body = framed(self.work / "body", message)
        rate = h2load_rate(server.endpoint, body, count, method, clients, streams, log)
        times = sorted(int(line.split("\t")[2]) for line in log.read_text().splitlines())
        return {RATE: rate, CPU: 1e6 * (cpu_seconds(server) - before) / count, P99: times[int(count * 0.99)] / 1000}

    def load(self, server, *arguments):
        """Runs LoadBench."""
        port = server.endpoint.split(":")[1]
        return json.loads(subprocess.run([self.tools / "LoadBench", port, *map(str, arguments)], check=True,
                                         stdout=subprocess.PIPE).stdout)

    # One node

    def calls(self):
        group = "One node, clients x streams"
        key, prefix = field(1, KEY.encode()), b"load/"
        put = key + field(2, VALUE.encode())
        txn = field(1, field(1, 3) + field(2, 0) + field(3, KEY.encode())) + field(2, field(2, put)) + field(3, field(1, key))
        # 1,000 keys of 1 KiB.
        many = field(1, prefix + b"000000000") + field(2, prefix + b"000001000")
        rows = [(f"{name}, {clients} x {streams}", method, message, count * factor, clients, streams)
                for name, method, message, factor in (
                    ("put", "KV/Put", put, 1), ("range, linearizable", "KV/Range", key, 2),
                    ("range, serializable", "KV/Range", key + field(7, 1), 2))
                for (clients, streams), count in zip(SHAPES, (6_000, 16_000, 24_000, 50_000))]
        rows += [
            ("transaction with a comparison and a put, 10 x 1", "KV/Txn", txn, 16_000, 10, 1),
            ("lease grant, 10 x 1", "Lease/LeaseGrant", field(1, 3600), 16_000, 10, 1),
            ("range of 1,000 keys of 1 KiB, 10 x 1", "KV/Range", many, 1_000, 10, 1),
        ]
        renewal, deletion = "lease keep-alive on 10 open streams", "delete range of 10,000 keys"
        events = {
            "watch: 1,000 watchers of a key": (1_000, 1, 300, 1, 20),
            "watch: 10,000 watchers of 10,000 keys": (10_000, 10_000, 20_000, 100, 1_000),
        }
        rows = [row for row in rows if self.table.wants(row[0])]
        renews, deletes = self.table.wants(renewal), self.table.wants(deletion)
        events = {name: numbers for name, numbers in events.items() if self.table.wants(name)}
        if not (rows or renews or deletes or events):
            return
        servers = self.servers("node")
        for server in servers:
            self.load(server, "fill", 0, 1_000, 1_024)
            self.h2load(server, "KV/Put", put, 5_000, 1, 100)
        for name, *load in rows:
            self.beside(group, name, servers, lambda server: self.h2load(server, *load))
        if renews:
            self.beside(group, renewal, servers, lambda server: self.counted(server, "renew", 1_000, 30_000, 10))
        if deletes:
            self.beside(group, deletion, servers, self.delete)
        for name, (watchers, keys, puts, width, rate) in events.items():
            def watch(server):
                full = self.counted(server, "watch", watchers, keys, puts, width, 0)
                calm = self.load(server, "watch", watchers, keys, 2 * rate, width, rate)
                return {"Events a second": full[RATE], CPU: full[CPU], "Delay p99, ms": calm["p99"]}
            self.beside("Watches", name, servers, watch)
        for server in servers:
            server.stop()

    def counted(self, server, *arguments):
        """What LoadBench and the server's CPU clock measure."""
        before = cpu_seconds(server)
        seen = self.load(server, *arguments)
        return {RATE: seen["count"] / seen["seconds"], CPU: 1e6 * (cpu_seconds(server) - before) / seen["count"],
                P99: seen["p99"]}

    def delete(self, server):
        self.load(server, "fill", 1_000_000, 10_000, 100)
        message = field(1, b"load/001000000") + field(2, b"load/001010000")
        seen = self.h2load(server, "KV/DeleteRange", message, 1, 1, 1)
        return {"Time, ms": seen[P99]}

    # Three members

    def cluster(self):
        rows = {f"put, {clients} x {streams}, three members": (clients, streams, count)
                for (clients, streams), count in zip(SHAPES, (1_500, 6_000, 12_000, 20_000))}
        rows = {name: load for name, load in rows.items() if self.table.wants(name)}
        if not rows:
            return
        clusters = [Cluster(command, self.work / name, 3)
                    for command, name in (([self.etch, "serve"], "etch-3"), ([self.etcd / "etcd"], "etcd-3"))]
        body = framed(self.work / "put", field(1, KEY.encode()) + field(2, VALUE.encode()))
        for name, (clients, streams, count) in rows.items():
            def put(cluster):
                log, before = self.work / "log", sum(map(cpu_seconds, cluster.processes))
                endpoint = f"127.0.0.1:{cluster.clients[cluster.leader()]}"
                rate = h2load_rate(endpoint, body, count, clients=clients, streams=streams, log=log)
                times = sorted(int(line.split("\t")[2]) for line in log.read_text().splitlines())
                spent = sum(map(cpu_seconds, cluster.processes)) - before
                return {RATE: rate, CPU: 1e6 * spent / count, P99: times[int(count * 0.99)] / 1000}
            self.beside("Three members", name, clusters, put)
        for cluster in clusters:
            cluster.stop()

    # Many keys

    def keys(self, largest):
        sizes = [10 ** power for power in range(4, 10) if 10 ** power <= largest]
        names = {size: [f"{kind} with {size:,} keys, 10 x 1" for kind in ("put", "range")] for size in sizes}
        memory, restart = f"memory with {largest:,} keys, MB", f"restart with {largest:,} keys, s"
        watchers = "memory with 10,000 idle watchers, MB"
        group = "Many keys and watchers"
        if self.table.wants(*sum(names.values(), []), memory, restart):
            servers, filled = self.servers("keys"), 0
            for size in sizes:
                for server in servers:
                    self.load(server, "fill", filled, size - filled, 100)
                filled = size
                for kind, name in zip(("put", "range"), names[size]):
                    self.beside("Growth", name, servers, lambda server: self.counted(server, kind, size, 20_000, 10, 1))
            self.beside(group, memory, servers, lambda server: {"Figure": resident(server)}, rounds=1)
            folders = [self.work / "etch-keys", self.work / "etcd-keys"]
            for server in servers:
                server.stop()

            def start(command, folder):
                begun = time.perf_counter()
                server = Server(command, folder)
                taken = time.perf_counter() - begun
                server.stop()
                return {"Figure": taken}
            if self.table.wants(restart):
                self.table.measure(group, restart, lambda: start([self.etch, "serve"], folders[0]),
                                   lambda: start([self.etcd / "etcd"], folders[1]))
            for folder in folders:
                shutil.rmtree(folder)
        if self.table.wants(watchers):
            servers = self.servers("idle")

            def hold(server):
                port = server.endpoint.split(":")[1]
                with subprocess.Popen([self.tools / "LoadBench", port, "idle", "10000"], stdin=subprocess.PIPE,
                                      stdout=subprocess.PIPE) as watching:
                    watching.stdout.readline()
                    figure = resident(server)
                    watching.stdin.close()
                return {"Figure": figure}
            self.beside(group, watchers, servers, hold, rounds=1)
            for server in servers:
                server.stop()

    # The shell

    def shell(self, lines, processes):
        group, unit = "The shell", "Figure"
        get, fresh = "`etch get k` beside `etcdctl get k`, ms", "`etch -c 'put a 1'` on a fresh embedded node, ms"
        pipe = f"{lines:,} lines of `put` to etcd, beside h2load with one request in flight, puts a second"
        memory, durable = (f"{lines:,} lines of `put` to a node {where}, puts a second"
                           for where in ("in memory", "in a folder"))
        many = f"{processes:,} lines of `put` beside as many etcdctl processes, s"
        wanted = [self.table.wants(name) for name in (get, fresh, pipe, memory, durable, many)]
        if not any(wanted):
            return
        etcd = Server([self.etcd / "etcd"], self.work / "etcd-shell")
        remote = ["--endpoints", etcd.endpoint]
        etcdctl = [self.etcd / "etcdctl", *remote]
        script, few = self.work / "lines", self.work / "few"
        script.write_text(f"put {KEY} {VALUE}\n" * lines)
        few.write_text(f"put {KEY} {VALUE}\n" * processes)
        body = framed(self.work / "put", field(1, KEY.encode()) + field(2, VALUE.encode()))
        seconds([*etcdctl, "put", KEY, VALUE])

        def rate(*command):
            return {unit: lines / seconds([self.etch, *command], open(script))}

        def folder():
            figure = rate("--data-dir", self.work / "embedded")
            shutil.rmtree(self.work / "embedded")
            return figure

        def call_etcdctl():
            begun = time.perf_counter()
            for _ in range(processes):
                subprocess.run([*etcdctl, "put", KEY, VALUE], stdout=subprocess.DEVNULL, check=True)
            return {unit: time.perf_counter() - begun}

        rows = [
            (get, lambda: {unit: 1000 * seconds([self.etch, *remote, "get", KEY])},
             lambda: {unit: 1000 * seconds([*etcdctl, "get", KEY])}, 10 * self.table.rounds),
            (fresh, lambda: {unit: 1000 * seconds([self.etch, "-c", "put a 1"])}, None, 10 * self.table.rounds),
            (pipe, lambda: rate(*remote), lambda: {unit: h2load_rate(etcd.endpoint, body, lines)}, None),
            (memory, rate, None, None),
            (durable, folder, None, None),
            (many, lambda: {unit: seconds([self.etch, *remote], open(few))}, call_etcdctl, 1),
        ]
        for row, is_wanted in zip(rows, wanted):
            if is_wanted:
                name, ours, theirs, rounds = row
                self.table.measure(group, name, ours, theirs, rounds)
        etcd.stop()

    # The machine

    def limits(self):
        group = "The machine's limits"
        sync = "fdatasync of 256 bytes in a file of zeros, a second"
        idle = {f"a server that does nothing, {clients} x {streams}": (clients, streams) for clients, streams in SHAPES}
        if self.table.wants(sync):
            self.table.measure(group, sync, self.fdatasync)
        idle = {name: shape for name, shape in idle.items() if self.table.wants(name)}
        if not idle:
            return
        port = free_port()
        body = framed(self.work / "put", field(1, KEY.encode()) + field(2, VALUE.encode()))
        with subprocess.Popen([self.tools / "WireBench", "serve", str(port)], stdout=subprocess.DEVNULL) as server:
            await_port(port)
            for name, (clients, streams) in idle.items():
                def call(count=20_000 * max(1, streams // 10)):
                    before = resource.getrusage(resource.RUSAGE_CHILDREN)
                    rate = h2load_rate(f"127.0.0.1:{port}", body, count, clients=clients, streams=streams)
                    after = resource.getrusage(resource.RUSAGE_CHILDREN)
                    spent = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
                    return {"Figure": rate, "µs of h2load's CPU for a request": 1e6 * spent / count}
                self.table.measure(group, name, call)
            server.terminate()

    def fdatasync(self):
        file = os.open(self.work / "zeros", os.O_RDWR | os.O_CREAT)
        os.write(file, bytes(64 << 20))
        os.fsync(file)
        begun = time.perf_counter()
        for number in range(3_000):
            os.pwrite(file, b"x" * 256, 256 * number)
            os.fdatasync(file)
        taken = time.perf_counter() - begun
        os.close(file)
        return {"Figure": 3_000 / taken}


def await_port(port):
    """Waits until a server accepts connections."""
    while True:
        try:
            return socket.create_connection(("127.0.0.1", port)).close()
        except ConnectionRefusedError:
            time.sleep(0.01)


def cpu_seconds(server):
    """The CPU time that a process has used."""
    process = getattr(server, "process", server)
    numbers = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(numbers[11]) + int(numbers[12])) / os.sysconf("SC_CLK_TCK")


def resident(server):
    """The memory of a server in MB."""
    status = pathlib.Path(f"/proc/{server.process.pid}/status").read_text()
    return int(status.split("VmRSS:")[1].split()[0]) / 1000


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("pattern", nargs="*", help="of the names of the rows to measure")
    arguments.add_argument("--list", action="store_true", help="print the names of the rows")
    arguments.add_argument("--etch", default=ROOT / ".build/release/etch")
    arguments.add_argument("--rounds", type=int, default=5)
    arguments.add_argument("--keys", type=int, default=1_000_000, help="the most keys in a server")
    arguments.add_argument("--lines", type=int, default=100_000, help="of `put`, from a pipe")
    arguments.add_argument("--processes", type=int, default=1_000, help="of etcdctl, beside as many lines")
    arguments.add_argument("--output", type=pathlib.Path, default=ROOT / ".build/figures",
                           help="the path of the results, to which .md and .json are added")
    options = arguments.parse_args()
    table = Table(options.rounds, options.pattern, options.list)
    begun, load = time.perf_counter(), os.getloadavg()[0]
    with tempfile.TemporaryDirectory() as work:
        benchmark = Benchmark(table, options.etch, pathlib.Path(work))
        benchmark.limits()
        benchmark.calls()
        benchmark.cluster()
        benchmark.keys(options.keys)
        benchmark.shell(options.lines, options.processes)
    if not table.rows:
        return None if options.list else sys.exit("no row has a name like that; --list prints them")
    run = {"rounds": options.rounds, "minutes": (time.perf_counter() - begun) / 60, "load before": load}
    options.output.with_suffix(".json").write_text(json.dumps({**run, "rows": table.rows}, indent=1))
    options.output.with_suffix(".md").write_text(table.markdown())
    print(f"\n{table.markdown()}\n{options.output}.md and .json, after {run['minutes']:.0f} minutes")


if __name__ == "__main__":
    main()
