#!/usr/bin/env python3
"""Measures the commands that read many keys on each key layout, beside etcdctl reading the same range.

    Tests/Benchmarks/layouts.py --etcd "$(.ci/newest-etcd)" [--sizes 30000,300000] [PATTERN]

Each command runs once. `!` marks one whose time, requests or memory grow more than twelvefold for ten times the keys. At a
terminal, the figures are those until the first screen.
"""

import contextlib
import dataclasses
import re
import shlex
import time
from dataclasses import dataclass

from key_layouts import LAYOUTS, Layout
from processes import Failure, cpu_seconds, peak_megabytes, require, run, run_with_peak
from programs import Programs, parser, work_folder
from prompt import Prompt
from rows import once
from scaling import TOLERANCE

NAMES, VALUES = "etcdctl get --prefix --keys-only DIR", "etcdctl get --prefix DIR"
PIPED = ["ls DIR", "ls -l DIR", "ls -r -l DIR", "tree DIR", "tree --depth 2 DIR", "find '*7*' DIR", "keys DIR", "du DIR",
         "du --count-only DIR", "get --prefix DIR", "get --prefix DIR -w table", "grep 777 DIR", "grep -i 'id.*77[0-9]' DIR",
         "-c ':set patterns on' -c 'get PATTERN'", "bigkeys DIR", "export DIR", "del --prefix DIR --dry-run",
         "import --dry-run SORTED", "import --dry-run UNSORTED", "diff --with UNSORTED"]
TYPED = ["Tab", "browse DIR", "ls DIR", "ls -l DIR", "ls -r -l DIR", "tree DIR", "du DIR", "get --prefix DIR", "get PATTERN",
         "grep 77 DIR"]
COMMANDS = [NAMES, VALUES, *(f"etch {command}" for command in PIPED), *(f"terminal {command}" for command in TYPED)]


@dataclass
class Cost:
    seconds: float
    client_cpu: float
    megabytes: float
    server_cpu: float = 0
    requests: int = 0

    def __str__(self) -> str:
        return f"{self.seconds:7.2f}{self.requests:9}{self.client_cpu:7.2f}{self.server_cpu:7.2f}{self.megabytes:6.0f}"


class FilledServer:
    """An etcd server with the keys of one layout."""

    def __init__(self, programs: Programs, layout: Layout, keys: int, cleanup: contextlib.ExitStack) -> None:
        self.programs, self.layout = programs, layout
        self.cluster = cleanup.enter_context(programs.cluster("etcd"))
        self.member = self.cluster.leader()
        self.sorted = layout.write(programs.folder() / "sorted.ndjson", keys, is_sorted=True)
        self.unsorted = once(lambda: layout.write(programs.folder() / "unsorted.ndjson", keys, is_sorted=False))
        run([*programs.client("etch", self.member.endpoint), "import", self.sorted]).require_count(f" {keys} new".encode(), 1)

    def request_count(self) -> int:
        with contextlib.closing(self.member.connect(30)) as connection:
            connection.request("GET", "/metrics")
            metrics = connection.getresponse().read().decode()
        return sum(int(float(count)) for count in re.findall(r'grpc_server_started_total\{.*etcdserverpb.KV".* (.*)', metrics))

    def measure(self, command: str) -> Cost:
        if "UNSORTED" in command:
            command = command.replace("UNSORTED", str(self.unsorted()))
        command = command.replace("DIR", shlex.quote(self.layout.directory)).replace("SORTED", str(self.sorted))
        program, _, line = command.replace("PATTERN", self.layout.directory + self.layout.pattern).partition(" ")
        self.cluster.settle()
        requests, server_cpu = self.request_count(), self.cluster.cpu_seconds()
        cost = self.at_terminal(line) if program == "terminal" else self.in_pipe(program, line)
        return dataclasses.replace(cost, server_cpu=self.cluster.cpu_seconds() - server_cpu,
                                   requests=self.request_count() - requests)

    def in_pipe(self, program: str, line: str) -> Cost:
        done, peak = run_with_peak([*self.programs.client(program, self.member.endpoint), *shlex.split(line)])
        # The file has the same keys as the server.
        require(bool(done.output or done.errors) or line.startswith("diff"), f"{line} printed nothing")
        return Cost(done.seconds, done.cpu_seconds, peak)

    def at_terminal(self, line: str) -> Cost:
        """The first screen is there when it shows the pager's hint, the next prompt, a completion, or a directory's facts."""
        with Prompt(self.programs.client("etch", self.member.endpoint)) as prompt:
            text = f"get {self.layout.directory}" if line == "Tab" else line
            prompt.type(text, text.rstrip())
            while prompt.receive(0.02):
                pass
            pid = prompt.process.pid
            begun, cpu = time.perf_counter(), cpu_seconds(pid)
            prompt.send("\t" if line == "Tab" else "\r")
            prompt.wait_for(rb"\w[/:]|0000" if line == "Tab" else rb"q quits|2004h[\d.:]+> |(?s:1049h.*\d (B|keys))")
            return Cost(time.perf_counter() - begun, cpu_seconds(pid) - cpu, peak_megabytes(pid))


def grows_too_fast(small: Cost, large: Cost, factor: float) -> bool:
    """Times below half a second are mostly noise, and a hundred requests are cheap."""
    limit = TOLERANCE * factor
    return (large.seconds > max(0.5, limit * small.seconds) or large.requests > max(100, limit * small.requests)
            or large.megabytes > limit * small.megabytes)


def main() -> None:
    flags = parser(__doc__)
    flags.add_argument("pattern", nargs="?", type=re.compile, default="", help="of the rows, such as '^small.*: etch ls'")
    flags.add_argument("--sizes", type=lambda text: sorted(map(int, text.split(","))), default="30000,300000")
    options = flags.parse_args()
    print(" " * 44 + " |".join(f"{keys:,} keys".center(36) for keys in options.sizes))
    print(" " * 44 + " |".join(["      s requests client server    MB"] * len(options.sizes)))
    for layout in LAYOUTS:
        commands = [command for command in COMMANDS if options.pattern.search(f"{layout.name}: {command}")]
        if not commands:
            continue
        print(f"== {layout.name}")
        with work_folder() as work, contextlib.ExitStack() as cleanup:
            servers = [FilledServer(Programs(options, work), layout, keys, cleanup) for keys in options.sizes]
            for command in commands:
                try:
                    costs = [server.measure(command) for server in servers]
                    figures = " |".join(map(str, costs))
                    if grows_too_fast(costs[0], costs[-1], options.sizes[-1] / options.sizes[0]):
                        figures += " !"
                except Failure as failure:
                    figures = f"FAILED: {failure}"
                print(f"{command:<44}{figures}", flush=True)


if __name__ == "__main__":
    main()
