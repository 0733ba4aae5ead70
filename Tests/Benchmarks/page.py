"""The benchmarks page of the manual, made from the results of a run."""

import statistics
import textwrap
from dataclasses import dataclass

from rows import Figures, Result

# The tables.
ONE_NODE, WATCHES, THREE_MEMBERS, RECOVERY, MEMORY = "One node", "Watches", "Three members", "Restart and failover", "Memory"
LARGE_JOBS, SHELL, MANY_KEYS, HEALTH = "Large jobs of the server", "The shell", "The shell with many keys", "Health checks"
FAR, INSTRUCTIONS, DISK = "The shell at a distance", "Instructions", "The limits of the machine"

# The columns that several sections have.
RATE, CPU, P99 = "Requests a second", "µs of the servers' CPU for one", "p99, ms"
SECONDS, MILLISECONDS, MEGABYTES, SYNCS = "Time, s", "Time, ms", "MB", "Syncs a second"
ETCD_CPU, SHELL_CPU, PEAK = "etcd's CPU, s", "The shell's CPU, s", "Peak of memory, MB"
# In no table: the share of the time in which the load generator worked.
GENERATOR = "LoadBench's share of a core"

COMMANDS = """```sh
.ci/package && tar -xzf .build/packages/etch-*.tar.gz -C .build/packages --strip-components=1
.ci/build-release --product LoadBench
Tests/Benchmarks/figures.py --etch .build/packages/bin/etch --etcd "$(.ci/newest-etcd)"
```"""

METHOD = """\
The figures are medians of {rounds} rounds, in which the programs take turns. Each round checks that its work was done. A cell
with three numbers has the figure of etch, that of its peer, and the first divided by the second. The peer is etcd, unless the row
names another. The machine's speed varies, so compare within a cell. Values have 100 bytes, unless the row says otherwise. A
server syncs every write to disk before it acknowledges it. "10 x 1" means 10 connections with one request in flight on each."""

# The tables in their order, each with the text before it.
TABLES = {
    ONE_NODE: "The ranges are linearizable reads of one key.",
    WATCHES: "The rate and the CPU are those of full load. The delay, from the sending of a put to the arrival of its event, is "
             "that at 20 puts a second to the one key, and at 1,000 to the many.",
    THREE_MEMBERS: "The load goes to the leader, and the CPU is that of all members. The ranges are linearizable.",
    RECOVERY: "During a failover, 8 clients write to the other members, and try again after an error or 200 ms.",
    MEMORY: "",
    LARGE_JOBS: "",
    SHELL: "",
    MANY_KEYS: "The server is etcd. `Tests/Benchmarks/scaling.py` checks for every command that reads or writes many keys "
               "whether ten times the keys cost at most twelve times the CPU. Not all pass. etcd's cost often grows a "
               "little faster, with etcdctl too, and [far faster for history](time-travel.md#limits).",
    FAR: "The server is etcd, behind a relay that adds 50 ms to each round trip and doesn't limit the rate. The unsorted records "
         "have only a key and a value. `--batch` gets the same keys as lines of `put`.",
    HEALTH: "The cluster is three members of etcd, and its CPU includes what it needs when idle. Five of the seconds of "
            "`health` are its time of watching.",
    INSTRUCTIONS: "valgrind counts them once, without those of the kernel. `Tests/Benchmarks/instructions.py` fails if a count "
                  "is over its budget.",
    DISK: "A single writer cannot be faster than the disk's syncs; several writers share a sync.",
}


@dataclass
class Conditions:
    date: str
    machine: str
    versions: str
    rounds: int
    minutes: float = 0
    is_resumed: bool = False


def median(rounds: list[Figures], column: str) -> float:
    return statistics.median(figures[column] for figures in rounds)


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def cell(result: Result, column: str) -> str:
    if result.failure:
        return "failed"
    ours = median(result.ours, column)
    if not result.theirs:
        return number(ours)
    theirs = median(result.theirs, column)
    return f"{number(ours)} / {number(theirs)}: **{ours / theirs:.2f}**"


def grid(titles: list[str], rows: list[list[str]]) -> str:
    lines = ["|" + "".join(f" {text} |" if text else " |" for text in row) for row in [titles, *rows]]
    return "\n".join([lines[0], "|---" * len(titles) + "|", *lines[1:]])


def table(results: list[Result]) -> str:
    """A line for each row if all have the same columns, and otherwise for each figure."""
    columns = results[0].columns
    if all(result.columns == columns for result in results):
        return grid(["", *columns], [[result.name, *(cell(result, column) for column in columns)] for result in results])
    return grid(["", "", "Figure"], [["" if place else result.name, column, cell(result, column)]
                                     for result in results for place, column in enumerate(result.columns)])


def generator_limit(results: list[Result]) -> str:
    shares = [(median(rounds, GENERATOR), result) for result in results if not result.failure
              for rounds in (result.ours, result.theirs) if rounds and GENERATOR in rounds[0]]
    if not shares:
        return ""
    share, busiest = max(shares, key=lambda pair: pair[0])
    return (f"The load generator, LoadBench, has one thread and shares the cores with the servers, so it would be the limit if "
            f"it worked all the time. It worked at most {share:.0%} of the time ({busiest.name}). With one request in flight, "
            f"its work is part of the time of each.")


def paragraph(text: str) -> str:
    return textwrap.fill(text, 128, break_on_hyphens=False, break_long_words=False)


def markdown(conditions: Conditions, results: list[Result]) -> str:
    run = (f"These commands wrote this page on {conditions.date}, in one run of {conditions.minutes:.0f} minutes"
           f"{' that was resumed' if conditions.is_resumed else ''}. The machine: {conditions.machine}. "
           f"The programs: {conditions.versions}.")
    parts = ["# Benchmarks", "All performance figures, with the commands and the hardware.", paragraph(run), COMMANDS,
             paragraph(METHOD.format(rounds=conditions.rounds))]
    for title, text in TABLES.items():
        if rows := [result for result in results if result.table == title]:
            parts += [f"## {title}", paragraph(text), table(rows)]
    parts.append(paragraph(generator_limit(results)))
    return "\n\n".join(filter(None, parts)) + "\n"
