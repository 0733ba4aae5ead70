#!/usr/bin/env python3
"""Counts the instructions of the optimised program with valgrind, and fails if a count is over its budget.

Unlike times, the counts hardly depend on what else the machine does, so a slow drift shows. They leave out the kernel.
"""

import pathlib
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from cluster import Cluster, Member
from key_files import write_keys
from processes import Command, Failure, require, run
from programs import PREFIX, parser, work_folder
from real_scripts import ETCDCTL_PUT, PUT_WITH_VARIABLES, Script


def counting(report: pathlib.Path) -> Command:
    return ["valgrind", "--quiet", "--tool=cachegrind", "--cache-sim=no", f"--cachegrind-out-file={report}"]


def total(report: pathlib.Path) -> int:
    _, found, number = report.read_text(errors="replace").rpartition("summary:")
    require(found, "valgrind reported no count")
    return int(number)


def for_each(count: Callable[[int], int], few: int, many: int) -> float:
    """The difference of two sizes leaves out the start and the end."""
    return (count(many) - count(few)) / (many - few)


def piped(file: pathlib.Path, command: Command) -> Command:
    """etch checks a file before it runs, even on standard input, so the lines come through a real pipe."""
    return ["sh", "-c", 'cat "$0" | "$@"', file, *command]


def script(etch: pathlib.Path, work: pathlib.Path, puts: int) -> int:
    report = work / f"script-{puts}"
    run(piped(write_keys(work / "puts.etch", puts), [*counting(report), etch])).require_count(b"OK\n", puts)
    return total(report)


def start(etch: pathlib.Path, work: pathlib.Path) -> float:
    return script(etch, work, 1)


def piped_put(etch: pathlib.Path, work: pathlib.Path) -> float:
    return for_each(lambda puts: script(etch, work, puts), 500, 4_500)


def piped_line(lines: Script, etch: pathlib.Path, work: pathlib.Path) -> float:
    def count(puts: int) -> int:
        report = work / f"lines-{puts}"
        run(piped(lines.write(work / "lines.etch", puts), [*counting(report), etch])).require_count(b"OK\n", puts)
        return total(report)
    return for_each(count, 500, 4_500)


def served_put(etch: pathlib.Path, work: pathlib.Path) -> float:
    def count(puts: int) -> int:
        report = work / f"server-{puts}"
        member = Member([*counting(report), etch, "serve", "--log-level", "error"], work / f"m{puts}")
        with Cluster([member]):
            run([etch, "--endpoints", member.endpoint, "--command-timeout", "1m"], stdin=write_keys(work / "puts.etch", puts))
            member.require_keys(PREFIX, puts)
            member.stop()
        return total(report)
    return for_each(count, 200, 2_200)


@dataclass
class Count:
    name: str
    measure: Callable[[pathlib.Path, pathlib.Path], float]
    # Up to a tenth over the count.
    budget: int


COUNTS = [
    Count("A piped `put` of a new key in memory", piped_put, budget=48_500),
    Count("A piped `put` with two variables", partial(piped_line, PUT_WITH_VARIABLES), budget=96_000),
    Count("A piped `etcdctl put` line", partial(piped_line, ETCDCTL_PUT), budget=140_000),
    Count("A put of a new key in `etch serve`, 1 x 1", served_put, budget=125_000),
    Count("A script of one `put` in memory, from start to exit", start, budget=18_800_000),
]


def main() -> None:
    etch = parser(__doc__, has_peers=False).parse_args().etch
    is_within = True
    with work_folder() as work:
        for count in COUNTS:
            instructions = count.measure(etch, work)
            is_within &= instructions <= count.budget
            verdict = "within" if instructions <= count.budget else "OVER"
            print(f"{count.name:<56}{instructions:>13,.0f}  {verdict} the budget of {count.budget:,}", flush=True)
    if not is_within:
        sys.exit(f"valgrind --tool=callgrind shows where they go; the budgets are in {__file__}")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(str(failure))
