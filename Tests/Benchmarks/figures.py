#!/usr/bin/env python3
"""Measures etch beside etcd, and writes benchmarks.md, shell.md, server.md and the README's figures.

    for product in etch LoadBench; do .ci/build-release --product $product; done
    Tests/Benchmarks/figures.py --etcd "$(.ci/newest-etcd)"

With PATTERN, a regular expression, it only prints the rows that match: `^watches:`, `export`, `'put, 1 x 1$'`. The pages and
the README are written by a run of all rows at full scale. A row that fails says so, there too, and the status is then 1.

The results are saved after each row. --resume goes on with them, and measures only the rows that failed or are missing.

Needs Linux, valgrind, openssl, jq, sshd, GNU time, kube-apiserver, kubectl, 8 GB of memory and 10 GB of disk. Takes 20 to 45
minutes on 2 cores.
"""

import argparse
import contextlib
import dataclasses
import datetime
import json
import os
import pathlib
import re
import shutil
import sys
import time
from collections.abc import Iterator

import page
import readme
from processes import run
from programs import ROOT, Programs, parser, work_folder
from rows import Result, Row, Section, measure
from sections import SECTIONS

PAGE = ROOT / "Sources/etch/etch.docc/benchmarks.md"
SAVED = ROOT / ".build-figures"


def conditions_now(programs: Programs, rounds: int) -> page.Conditions:
    def version(program: pathlib.Path, word: str) -> str:
        return f"{program.name} {run([program, word]).output.decode().splitlines()[0].split()[-1]}"

    model = re.search(r"^model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    machine = f"{len(os.sched_getaffinity(0))} cores ({model[1] if model else os.uname().machine}), {memory:.0f} GiB, Linux"
    versions = [version(programs.etch, "version"), version(programs.etcd, "--version"), version(programs.etcdctl, "version")]
    return page.Conditions(datetime.date.today().isoformat(), machine, ", ".join(versions), rounds)


def save(file: pathlib.Path, conditions: page.Conditions, results: list[Result]) -> None:
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps({"conditions": conditions, "results": results}, default=dataclasses.asdict, indent=1))


def restore(file: pathlib.Path) -> tuple[page.Conditions, list[Result]]:
    saved = json.loads(file.read_text())
    results = [Result(**row) for row in saved["results"]]
    return page.Conditions(**saved["conditions"]), results


def show(result: Result) -> None:
    figures = " | ".join(f"{column}: {page.cell(result, column)}" for column in result.columns)
    print(f"  {result.name}\n     ", f"FAILED: {result.failure}" if result.failure else figures.replace("**", ""), flush=True)


@contextlib.contextmanager
def chosen_rows(title: str, programs: Programs, options: argparse.Namespace) -> Iterator[list[list[Row]]]:
    """The groups of a section's rows. Their clusters end with the `with` block."""
    with contextlib.ExitStack() as cleanup:
        groups = SECTIONS[title](Section(programs, options.scale, options.rounds, cleanup))
        yield [[row for row in group if options.pattern.search(f"{title}: {row.name}")] for group in groups]


def measure_all(programs: Programs, options: argparse.Namespace, file: pathlib.Path) -> tuple[page.Conditions, list[Result]]:
    conditions, earlier = restore(file) if options.resume else (conditions_now(programs, options.rounds), [])
    # Some rows have the number of rounds in their name, and would otherwise be measured again as new rows.
    options.rounds = conditions.rounds
    results = {(result.table, result.name): result for result in earlier}
    for title in SECTIONS:
        minutes_before = conditions.minutes
        with chosen_rows(title, programs, options) as groups:
            for group in groups:
                rows = [row for row in group if (row.table, row.name) not in results or results[row.table, row.name].failure]
                if not rows:
                    continue
                begun = time.perf_counter()
                for result in measure(rows, conditions.rounds):
                    show(result)
                    results[result.table, result.name] = result
                conditions.minutes += (time.perf_counter() - begun) / 60
                save(file, conditions, list(results.values()))
        if conditions.minutes > minutes_before:
            print(f"== {title}: {60 * (conditions.minutes - minutes_before):.0f} s", flush=True)
    return conditions, list(results.values())


def main() -> None:
    flags = parser(__doc__)
    flags.add_argument("pattern", nargs="?", type=re.compile, default="", help="of the rows to measure, as --list prints them")
    flags.add_argument("--list", action="store_true", help="print the names of the rows")
    flags.add_argument("--rounds", type=int, default=3)
    flags.add_argument("--scale", type=float, default=1, help="of the numbers of keys and requests, such as 0.01 for a trial")
    flags.add_argument("--resume", action="store_true", help="go on with the saved results")
    options = flags.parse_args()
    is_whole = not options.pattern.pattern and options.scale == 1
    file = SAVED / ("figures.json" if is_whole else "trial.json")
    if options.resume and not file.exists():
        sys.exit(f"there is nothing to resume: {file} does not exist")
    with work_folder() as work:
        programs = Programs(options, work)
        if options.list:
            for title in SECTIONS:
                with chosen_rows(title, programs, options) as groups:
                    sys.stdout.writelines(f"{title}: {row.name}\n" for group in groups for row in group)
            return
        if missing := [str(tool) for tool in (programs.etcdctl, "valgrind", "openssl", "jq", "time") if not shutil.which(tool)]:
            sys.exit(f"not found: {', '.join(missing)}")
        conditions, results = measure_all(programs, options, file)
    if not results:
        sys.exit("no row has such a name; --list prints them")
    target = PAGE if is_whole else SAVED / "trial.md"
    shell_target = ROOT / page.SHELL_FILE if is_whole else SAVED / "trial-shell.md"
    server_target = ROOT / page.SERVER_FILE if is_whole else SAVED / "trial-server.md"
    target.write_text(page.markdown(conditions, results))
    shell_target.write_text(page.shell_markdown(results))
    server_target.write_text(page.server_markdown(results))
    if is_whole:
        readme.write(conditions, results)
    print(f"{conditions.minutes:.1f} minutes; wrote {target}, {shell_target} and {server_target}, and every round to {file}")
    if failed := [result.name for result in results if result.failure]:
        sys.exit("failed: " + "; ".join(failed))


if __name__ == "__main__":
    main()
