#!/usr/bin/env python3
"""Measures lines of `put` over a slow link to etcd 3.5.1, with and without --batch, and prints the results.

    swift build -c release && Tests/Benchmarks/batch.py .build/release/etch

A relay in this process delays each direction by half of the round trip. Without --batch, a line takes a round trip, so only
the first lines are run. Needs what servers.py names, without h2load.
"""

import argparse
import asyncio
import os
import pathlib
import subprocess
import sys
import tempfile
import threading
import time

from servers import VALUE, Server, etcd_folder


def start_relay(endpoint: str, delay: float) -> str:
    """Returns an address that leads to the endpoint, with this delay in each direction."""
    loop = asyncio.new_event_loop()

    async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while data := await reader.read(1 << 16):
                loop.call_later(delay, writer.write, data)
        except ConnectionError:
            pass
        loop.call_later(delay, writer.close)

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        host, port = endpoint.split(":")
        far_reader, far_writer = await asyncio.open_connection(host, int(port))
        await asyncio.gather(forward(reader, far_writer), forward(far_reader, writer))

    server = loop.run_until_complete(asyncio.start_server(accept, "127.0.0.1", 0))
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return f"127.0.0.1:{server.sockets[0].getsockname()[1]}"


def measure(command: list[str], count: int, work: pathlib.Path) -> float:
    """Runs a script of this many lines, prints its figures, and returns the lines a second."""
    script, output = work / "script", work / "output"
    with open(script, "w") as lines:
        for number in range(count):
            lines.write(f"put /bench/{count}/{number:07} {VALUE}\n")
    with open(output, "w") as sink:
        start = time.perf_counter()
        process = subprocess.Popen([*command, "-f", script], stdout=sink)
        _, status, usage = os.wait4(process.pid, 0)
        elapsed = time.perf_counter() - start
    counted = subprocess.run([*command[:3], "get", "--prefix", f"/bench/{count}/", "--count-only", "-w", "fields"],
                             capture_output=True, text=True).stdout
    if status or output.read_text() != "OK\n" * count or f'"Count" : {count}\n' not in counted:
        sys.exit(f"{command} did not write its {count} keys")
    print(f"{count:>9,} lines {' '.join(command[3:]):8} {elapsed:6.1f} s {count / elapsed:8,.0f} a second"
          f" {usage.ru_utime + usage.ru_stime:6.1f} s of CPU {usage.ru_maxrss / 1024:5.0f} MiB")
    return count / elapsed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("etch", help="the program")
    parser.add_argument("--lines", type=int, default=100_000)
    parser.add_argument("--round-trip", type=float, default=20, help="in milliseconds")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder)
        server = Server([etcd_folder() / "etcd"], work / "data")
        try:
            command = [options.etch, "--endpoints", start_relay(server.endpoint, options.round_trip / 2000)]
            single = measure(command, 500, work)
            batched = measure([*command, "--batch"], options.lines, work)
            measure([*command, "--batch"], options.lines * 3, work)
            print(f"--batch is {batched / single:.0f} times as fast")
        finally:
            server.stop()


if __name__ == "__main__":
    main()
