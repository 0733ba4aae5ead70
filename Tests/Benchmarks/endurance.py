#!/usr/bin/env python3
"""Keeps a server under load for a long time, and prints whether its memory, descriptors and latency stay the same.

    swift build -c release && Tests/Benchmarks/endurance.py --minutes 45

The load: 10,000 connections with an idle watch each, 1,000 leases a second that live for 30 seconds, and 1,000 puts a second
with automatic compaction. Needs h2load (nghttp2-client).
"""

import argparse
import json
import os
import pathlib
import random
import resource
import socket
import statistics
import subprocess
import tempfile
import time

from cluster import Cluster, Member, ask, encoded
from programs import ROOT, VALUE

KEY = "bench/key"


def framed(path: pathlib.Path, message: bytes) -> pathlib.Path:
    """Writes a message as the body of a gRPC call."""
    path.write_bytes(b"\0" + len(message).to_bytes(4, "big") + message)
    return path


def watch(endpoint, number):
    """A connection with a watch of a key that never changes."""
    address, port = endpoint.split(":")
    connection = socket.create_connection((address, int(port)), timeout=60)
    body = json.dumps({"create_request": {"key": encoded(f"idle/{number}")}})
    connection.sendall(f"POST /v3/watch HTTP/1.1\r\nHost: {endpoint}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    answer = b""
    while b'"created":true' not in answer:
        answer += connection.recv(4096)
    return connection


def load(endpoint, body, method, rate, seconds):
    """Sends a number of requests a second from ten clients."""
    return subprocess.Popen(
        ["h2load", "-c10", "-m10", f"--rps={rate // 10}", f"--duration={seconds}", "-d", body, "-H",
         "content-type: application/grpc", "-H", "te: trailers", f"http://{endpoint}/etcdserverpb.{method}"],
        stdout=subprocess.PIPE, text=True)


def latencies(connection, seconds):
    """The latencies of puts in milliseconds, about 50 a second, on 10,000 keys."""
    seen, end = [], time.perf_counter() + seconds
    while time.perf_counter() < end:
        sent = time.perf_counter()
        ask(connection, "kv/put", {"key": encoded(f"probe/{random.randrange(10_000)}"), "value": encoded(VALUE)})
        seen.append(1000 * (time.perf_counter() - sent))
        time.sleep(0.02)
    return sorted(seen)


def measure(process, connection, seconds):
    seen = latencies(connection, seconds)
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    memory = int(status.split("VmRSS:")[1].split()[0]) / 1000
    descriptors = len(os.listdir(f"/proc/{process.pid}/fd"))
    return memory, descriptors, statistics.median(seen), seen[len(seen) * 99 // 100], seen[-1]


def show(title, values):
    memory, descriptors, median, most, worst = values
    print(f"  {title:<12} {memory:>7,.0f} MB  {descriptors:>7,} descriptors   put {median:>6.2f} ms, 99% {most:>7.1f} ms, "
          f"worst {worst:>6.0f} ms", flush=True)


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--etch", default=str(ROOT / ".build/release/etch"))
    arguments.add_argument("--minutes", type=int, default=45)
    arguments.add_argument("--connections", type=int, default=10_000)
    arguments.add_argument("--leases", type=int, default=1000, help="a second")
    arguments.add_argument("--puts", type=int, default=1000, help="a second")
    options = arguments.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with tempfile.TemporaryDirectory() as work:
        work = pathlib.Path(work)
        server = Member([options.etch, "serve", "--auto-compaction-mode", "revision", "--auto-compaction-retention", "10000",
                         "--quota-backend-bytes", 8 << 30, "--log-level", "error"], work / "data")
        Cluster([server])
        begun = time.perf_counter()
        idle = [watch(server.endpoint, number) for number in range(options.connections)]
        print(f"{len(idle):,} connections with a watch each, opened in {time.perf_counter() - begun:.1f} s", flush=True)
        key = b"\x0a" + bytes([len(KEY)]) + KEY.encode()
        seconds = options.minutes * 60
        loads = {
            "puts": load(server.endpoint, framed(work / "put", key + b"\x12" + bytes([len(VALUE)]) + VALUE.encode()),
                         "KV/Put", options.puts, seconds),
            "leases": load(server.endpoint, framed(work / "lease", b"\x08\x1e"), "Lease/LeaseGrant", options.leases, seconds)}
        connection = server.connect(timeout=60)
        # The first leases expire after 30 seconds. Only then does the load stay the same.
        latencies(connection, min(60, seconds // 4))
        samples = []
        while all(process.poll() is None for process in loads.values()) and len(samples) < options.minutes:
            samples.append(measure(server.process, connection, 55))
            show(f"minute {len(samples)}", samples[-1])
        for title, place in (("start", 0), ("middle", len(samples) // 2), ("end", -1)):
            show(title, samples[place])
        for name, process in loads.items():
            print(f"  {name}: " + next(line for line in process.communicate()[0].splitlines() if line.startswith("requests:")))
        server.stop()


if __name__ == "__main__":
    main()
