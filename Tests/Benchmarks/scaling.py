#!/usr/bin/env python3
"""Checks for each command that reads or writes many keys that ten times the keys cost at most twelve times the CPU.

    Tests/Benchmarks/scaling.py --etcd "$(.ci/newest-etcd)" [--sizes 10000,100000] [PATTERN]

Prints the seconds of CPU of the shell and of etcd at each size, and their growth from one size to the next; `!` marks a growth
that is too large. The largest size runs once, so repeat a command that is just over; the others are medians of 3. The status
is 1 after a mark or a failure of etch.
"""

import base64
import contextlib
import itertools
import pathlib
import re
import shlex
import shutil
import statistics
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto

from cluster import Cluster, Member, Refused, encoded, prefix_range
from key_files import write_keys
from processes import Failure, require, run
from programs import PREFIX, VALUE, Programs, key, parser, work_folder
from rows import once

# Twelve times the CPU for ten times the keys.
TOLERANCE = 1.2


class Store(Enum):
    """What etcd holds when a command begins."""

    SHARED = auto()  # the keys, and the command does not write
    FULL = auto()  # the keys
    DELETED = auto()  # the keys in the revision before the last
    FLAT = auto()  # the keys, all in one directory
    EMPTY = auto()


@dataclass
class Case:
    """In the texts, KEYS is the number of keys and LAST the last one; FILE.EXTENSION has the keys, and NEW is an unused path."""

    command: str
    # In the output, at least once for each key.
    repeats: str = ""
    # In the output or on standard error; numbers without their commas.
    says: str = ""
    store: Store = Store.SHARED
    # A prefix that has all the keys afterwards.
    fills: str = ""
    # etcdctl's commands are not judged. They show how etcd's own cost grows for the plainest request.
    program: str = "etch"


CASES = [
    Case("get --prefix /load/", repeats=VALUE, program="etcdctl"),
    *(Case(f"get --prefix /load/ -w {form}", repeats=VALUE) for form in ("simple", "fields", "protobuf", "ndjson", "yaml")),
    Case("get --prefix /load/ -w json", repeats=base64.b64encode(VALUE.encode()).decode()),
    Case("get --prefix /load/ -w table", repeats=PREFIX),
    Case("get --prefix /load/ --keys-only", repeats=PREFIX),
    Case("get --prefix /load/ --sort-by MODIFY", repeats=VALUE),
    Case("ls /load", says="/load/000/"),
    Case("ls /load", repeats=PREFIX, store=Store.FLAT),
    Case("ls -r /load", repeats=PREFIX),
    Case("ls -r -l /load", repeats=PREFIX),
    Case("tree /load", repeats="\n"),
    Case("find '*' /load", repeats=PREFIX),
    Case("grep ^v /load", repeats=VALUE),
    Case("du /load", says="\tKEYS\t/load/\n"),
    Case("du /load", says="\tKEYS\t/load/\n", store=Store.FLAT),
    Case("du --count-only /load", says="KEYS\t/load/\n"),
    Case("bigkeys /load/", says="scanned KEYS keys"),
    Case("hotkeys /load/ --revisions KEYS", says="scanned revisions 2 to"),
    *(Case(f"export /load/ --format {form}", repeats=VALUE) for form in ("ndjson", "json", "yaml")),
    Case("diff --prefix /load/ 1", repeats=VALUE),
    *(Case(f"diff /load/ --with FILE.{form}", says="LAST") for form in ("ndjson", "json", "yaml", "csv")),
    Case("log --prefix /load/", repeats=VALUE),
    *(Case("watch --prefix /load/ --rev 1", repeats=VALUE, program=program) for program in ("etcdctl", "etch")),
    Case("await --prefix /load/ --rev 1 --count KEYS", repeats=VALUE),
    Case("del --prefix /load/ --dry-run", repeats=PREFIX),
    Case("snapshot save NEW", says="Snapshot saved"),
    Case("snapshot status FILE.db -w json", says="totalKey"),
    Case("hashkv FILE.db -w json", says="hash"),
    Case("snapshot restore FILE.db --data-dir NEW", says="NEW"),
    *(Case(f"import FILE.{form}", store=Store.EMPTY, fills=PREFIX) for form in ("ndjson", "json", "yaml", "csv", "db")),
    Case("import FILE.env --into /load/", store=Store.EMPTY, fills=PREFIX),
    Case("--batch -f FILE.etch", repeats="OK", store=Store.EMPTY, fills=PREFIX),
    Case("cp --prefix /load/ /copy/", store=Store.FULL, fills="/copy/"),
    Case("mv --prefix /load/ /copy/", store=Store.FULL, fills="/copy/"),
    Case("make-mirror ENDPOINT --prefix /load/ --dest-prefix /copy/", store=Store.FULL, fills="/copy/"),
    *(Case("del --prefix /load/", says="KEYS\n", store=Store.FULL, program=program) for program in ("etcdctl", "etch")),
    Case("revert --prefix /load/ --rev -1", store=Store.DELETED, fills=PREFIX),
    Case("-c 'del --prefix /load/' -c undo", says="undid", store=Store.FULL, fills=PREFIX),
]


def title(case: Case) -> str:
    command = re.sub(r" /(load|copy)/?", "", case.command)
    return f"{case.program} {command}".removeprefix("etch ") + (", one directory" if case.store is Store.FLAT else "")


class Size:
    """The keys of one size. They are loaded once; a command that writes gets a server with a copy of them."""

    def __init__(self, programs: Programs, keys: int, cleanup: contextlib.ExitStack) -> None:
        def load(is_flat: bool) -> Cluster:
            return programs.fill(cleanup.enter_context(programs.cluster("etcd")), keys, is_flat=is_flat)

        self.programs, self.keys, self.folder = programs, keys, programs.folder()
        self.shared, self.flat = once(lambda: load(is_flat=False)), once(lambda: load(is_flat=True))

    def file(self, extension: str) -> pathlib.Path:
        file = self.folder / f"keys.{extension}"
        if not file.exists() and extension == "db":
            run([*self.programs.client("etcdctl", self.shared().leader().endpoint), "snapshot", "save", file])
        return file if file.exists() else write_keys(file, self.keys)

    def cluster(self, store: Store) -> contextlib.AbstractContextManager[Cluster]:
        if store in (Store.SHARED, Store.FLAT):
            return contextlib.nullcontext(self.shared() if store is Store.SHARED else self.flat())
        if store is Store.EMPTY:
            return self.programs.cluster("etcd")
        original = self.shared().leader()
        copy = Member(original.command, self.programs.folder() / original.name)
        shutil.copytree(original.folder, copy.folder)
        return Cluster([copy])

    def ending(self, case: Case, member: Member) -> Callable[[int], bool] | None:
        """For the commands that run until Ctrl-C."""
        if case.command.startswith("watch"):
            return lambda lines: lines >= 3 * self.keys
        if case.command.startswith("make-mirror"):
            last = {"key": encoded(key(self.keys - 1).replace(PREFIX, case.fills))}
            return lambda _: "kvs" in member.call("kv/range", last)
        return None

    def measure(self, case: Case, timeout: float) -> tuple[float, float]:
        """The seconds of CPU of the shell and of etcd."""
        with self.cluster(case.store) as cluster, tempfile.TemporaryDirectory(dir=self.folder) as scratch:
            member = cluster.leader()
            names = {"KEYS": str(self.keys), "LAST": key(self.keys - 1), "NEW": f"{scratch}/new", "ENDPOINT": member.endpoint}

            def expanded(text: str) -> str:
                return re.sub(r"FILE\.(\w+)|" + "|".join(names), lambda name: names.get(name[0]) or str(self.file(name[1])), text)

            if case.store is Store.DELETED:
                member.call("kv/deleterange", prefix_range(PREFIX))
            command = [*self.programs.client(case.program, member.endpoint), *map(expanded, shlex.split(case.command))]
            cluster.settle()
            before = cluster.cpu_seconds()
            done = run(command, timeout=timeout, until=self.ending(case, member))
            spent = cluster.cpu_seconds() - before
            require(not case.repeats or done.output.count(case.repeats.encode()) >= self.keys, "the output lacks keys")
            says = expanded(case.says)
            require(says.encode() in (done.output + done.errors).replace(b",", b""), f"the output lacks {says!r}")
            if case.fills:
                member.require_keys(case.fills, self.keys)
            return done.cpu_seconds, spent


def columns(sizes: list[int], seconds: list[float]) -> tuple[str, bool]:
    """The costs with their growth, and whether that is linear. Sizes without a cost are left empty."""
    text, is_linear = "".join(f"{cost:8.2f}" for cost in seconds).ljust(8 * len(sizes)), True
    for (few, less), (many, more) in itertools.pairwise(zip(sizes, seconds, strict=False)):
        # An idle server works too, so a small cost says nothing.
        is_over = more > 0.1 and more / less > TOLERANCE * many / few
        text += f"{more / less:6.1f}{'!' if is_over else ' '}" if more > 0.1 else f"{'-':>6} "
        is_linear &= not is_over
    return text.ljust(15 * len(sizes) - 7), is_linear


def main() -> None:
    flags = parser(__doc__)
    flags.add_argument("pattern", nargs="?", type=re.compile, default="", help="of the commands, such as '^(export|import)'")
    flags.add_argument("--sizes", type=lambda text: sorted(map(int, text.split(","))), default="10000,100000,1000000")
    flags.add_argument("--timeout", type=float, default=90, help="seconds after which a command has failed")
    options = flags.parse_args()
    cases = [case for case in CASES if options.pattern.search(title(case))]
    if not cases:
        sys.exit("no command matches; there are:\n" + "\n".join(map(title, CASES)))
    heading = "".join(f"{keys:>8}" for keys in options.sizes) + "growth".center(7 * len(options.sizes) - 7)
    print(f"{'Seconds of CPU':<44}{'of the shell':^{len(heading)}} |{'of etcd':^{len(heading)}}\n{'':44}{heading} |{heading}")
    is_sound = True
    with work_folder() as work, contextlib.ExitStack() as cleanup:
        sizes = [Size(Programs(options, work), keys, cleanup) for keys in options.sizes]
        for case in cases:
            costs, problem = [], ""
            try:
                for size in sizes:
                    # The short runs vary most.
                    runs = [size.measure(case, options.timeout) for _ in range(1 if size is sizes[-1] else 3)]
                    costs.append([statistics.median(side) for side in zip(*runs, strict=True)])
            except (Failure, Refused, OSError) as failure:
                problem = f"\n    FAILED with {options.sizes[len(costs)]:,} keys: {failure}"
            shell, etcd = (columns(options.sizes, [cost[side] for cost in costs]) for side in (0, 1))
            print(f"{title(case)[:43]:<44}{shell[0]} |{etcd[0]}".rstrip() + problem, flush=True)
            is_sound &= case.program != "etch" or (shell[1] and etcd[1] and not problem)
    sys.exit(0 if is_sound else 1)


if __name__ == "__main__":
    main()
