"""The benchmarks page of the manual, and the shell's and the server's tables, made from the results of a run."""

import statistics
import textwrap
from dataclasses import dataclass

from key_layouts import LAYOUTS
from rows import Figures, Result

# The tables.
ONE_NODE, WATCHES, THREE_MEMBERS, RECOVERY, MEMORY = "One node", "Watches", "Three members", "Restart and failover", "Memory"
LARGE_JOBS, SHELL, MANY_KEYS, HEALTH = "Large server workloads", "The shell", "The shell with many keys", "Health checks"
FAR, INSTRUCTIONS, DISK = "The shell with network latency", "Instructions", "Hardware limits"
REPLAY, WORST_LAYOUT, KUBERNETES = "Replaying a WAL", "The worst key layout", "Kubernetes objects"
LONG_OPERATIONS, DOCUMENTS = "Long operations", "Documents as values"
CONFIGURATIONS, LOOPS = "Configuration files as values", "Loops"

# The columns that several sections have.
RATE, CPU, P99 = "Requests per second", "Server CPU per operation, µs", "p99, ms"
SECONDS, MILLISECONDS, MEGABYTES, SYNCS = "Time, s", "Time, ms", "MB", "Syncs per second"
ETCD_CPU, SHELL_CPU, PEAK = "etcd's CPU, s", "The shell's CPU, s", "Peak memory, MB"
# These two are not compared. A layout is given by its position in LAYOUTS.
LAYOUT, REQUESTS = "Layout", "Requests"
# In no table: the share of the time in which the load generator worked.
GENERATOR = "LoadBench's share of a core"

COMMANDS = """```sh
.ci/package && tar -xzf .build/packages/etch-*.tar.gz -C .build/packages --strip-components=1
.ci/build-release --product LoadBench
Tests/Benchmarks/figures.py --etch .build/packages/bin/etch --etcd "$(.ci/newest-etcd)"
```"""

METHOD = """\
Failover is the median of {elections} rounds, on five members. The server's memory and `/livez` were measured once. Every
other figure is the median of {rounds} rounds. `status` ran on three members with 1,000,000 keys. The programs alternate, and
each round verifies that the work was done. Values are 100 bytes long unless the row says otherwise. Both servers sync every
write to disk before they acknowledge it. The machine's speed varies over time, so compare etch only with the baseline beside
it. `.ci/newest-etcd` needs Debian's suite forky, and fetches its newest etcd 3.5."""

RATIOS = """\
The ratio is etch's figure divided by the other. Lower is better, except for puts per second. A killed leader is replaced in an
[early election](serving.md#tuning-the-heartbeat-interval-and-election-timeout)."""

NOTATION = """\
A cell with three numbers shows etch's result, the baseline's result, and the ratio of the two. The baseline is etcd unless the
row names another after "vs.". "10 x 1" means 10 connections, each with one request in flight."""

# The manual's directory, relative to the pages of tables.
MANUAL = "../../Sources/etch/etch.docc"

# The tables in their order, each with the text before it.
TABLES = {
    ONE_NODE: "Each range request is a linearizable read of one key.",
    WATCHES: "Throughput and CPU time are measured at full load. The delay from a put to its event is "
             "measured at 20 puts per second in the first row, and at 1,000 in the second.",
    THREE_MEMBERS: "All requests go to the leader, and range requests are linearizable. CPU time is the total for all members.",
    RECOVERY: "In the failover test, 8 clients write to the followers. Each retries after an error or a timeout of 200 ms.",
    REPLAY: "`etch --replay` reads the WAL of an etcd member, checks the result against that member's database, and exits. etcd "
            "starts with the same WAL and no database, and is timed until it serves the last revision. Unlike etch, etcd writes "
            "the result to disk. These tests run at most three rounds.",
    MEMORY: "",
    LARGE_JOBS: "",
    LONG_OPERATIONS: "Each operation ran once, on 1,000,000 keys.",
    SHELL: "",
    MANY_KEYS: "The server is etcd. For ten times as many keys, some commands need over twelve times as much CPU, and so does "
               f"etcd, above all when [reading history]({MANUAL}/time-travel.md#limits). `scaling.py` measures this.",
    DOCUMENTS: "There are 50,000 keys in etcd. Each value is about 105 bytes of JSON with seven fields.",
    CONFIGURATIONS: "There are 5,000 keys of each format in etcd. Each value has about 300 bytes, with an image tag, two URLs "
                    "and an `auth` section. `/large` has 1,500 of them as one JSON document, and its lines run 20 times.",
    LOOPS: "Unless a row says otherwise, the loop is over 100 keys, and etcd is a round trip of 20 ms away.",
    WORST_LAYOUT: "Each command ran once on each of eight layouts of 300,000 keys. The baseline is `etcdctl get --prefix`, with "
                  "`--keys-only` in the first five rows. `layouts.py` prints all commands on all layouts.",
    KUBERNETES: "kube-apiserver wrote one object of each kind, which was then copied: 30,000 Events, 10,000 Pods, 6,000 "
                "ReplicaSets, 3,000 ConfigMaps, and 1,000 Secrets of 100 kB. The baseline is `etcdctl get --prefix`.",
    FAR: "A relay before etcd adds 50 ms to each round trip, without limiting bandwidth. The `--batch` baseline is a script of "
         "`put` commands. Round trips are the time divided by 50 ms; for Tab, etcd spends most of it counting keys.",
    HEALTH: "The cluster has three etcd members, whose CPU time includes their idle load. `health` samples for five seconds.",
    INSTRUCTIONS: "User-space instructions, from one run under valgrind.",
    DISK: "The disk's sync rate limits the throughput of a single writer. Concurrent writers can exceed it by sharing a sync.",
}

# These tables go to SHELL_FILE, and the others to SERVER_FILE.
SHELL_TABLES = [SHELL, LOOPS, MANY_KEYS, DOCUMENTS, CONFIGURATIONS, WORST_LAYOUT, KUBERNETES, FAR, HEALTH]
SHELL_FILE, SERVER_FILE = "Tests/Benchmarks/shell.md", "Tests/Benchmarks/server.md"

# The manual's figures: a title and a unit, then the figure's table, the beginning of its row's name, and its column.
# The tables link to these figures instead of repeating them.
SUMMARY = [
    ("`get` of one key, from start to exit", " ms", SHELL, "`get k` from start to exit", MILLISECONDS),
    ("`get --prefix` of 1,000,000 keys", " s", MANY_KEYS, "`get --prefix` of 1,000,000 keys vs. etcdctl", SECONDS),
    ("The client's memory for that read", " MB", MANY_KEYS, "`get --prefix` of 1,000,000 keys vs. etcdctl", PEAK),
    ("`status` vs. `etcdctl endpoint status`", " s", HEALTH, "`status` vs.", SECONDS),
    ("Reading Kubernetes objects as YAML vs. undecoded", " s", KUBERNETES, "`get --prefix -w yaml`", SECONDS),
    ("Puts per second from 100 clients to three members", "", THREE_MEMBERS, "put, 100 x 1", RATE),
    ("The server's memory with 1,000,000 keys", " MB", MEMORY, "Memory with 1,000,000 keys", MEGABYTES),
    ("Restart with 1,000,000 keys", " s", RECOVERY, "Restart with 1,000,000 keys", SECONDS),
    ("The next write after the leader is killed", " ms", RECOVERY, "The next write after `kill -9`", MILLISECONDS),
    ("The next write after the leader hangs", " ms", RECOVERY, "The next write after `kill -STOP`", MILLISECONDS),
    ("Slowest `/livez` during `snapshot save`", " ms", LONG_OPERATIONS, "`snapshot save`", "Slowest `/livez`, ms"),
]


@dataclass
class Conditions:
    date: str
    machine: str
    versions: str
    rounds: int
    minutes: float = 0


def median(rounds: list[Figures], column: str) -> float:
    return statistics.median(figures[column] for figures in rounds)


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def ratio(result: Result, column: str) -> str:
    return "failed" if result.failure else f"{median(result.ours, column) / median(result.theirs, column):.2f}"


def cell(result: Result, column: str) -> str:
    if result.failure:
        return "failed"
    ours = median(result.ours, column)
    if column == LAYOUT:
        return LAYOUTS[int(ours)].name
    if column == REQUESTS or not result.theirs:
        return number(ours)
    return f"{number(ours)} / {number(median(result.theirs, column))}: **{ratio(result, column)}**"


def grid(titles: list[str], rows: list[list[str]]) -> str:
    lines = ["|" + "".join(f" {text} |" if text else " |" for text in row) for row in [titles, *rows]]
    return "\n".join([lines[0], "|---" * len(titles) + "|", *lines[1:]])


def table(results: list[Result]) -> str:
    """A line for each row if all have the same columns, and otherwise for each figure."""
    summarised = [(result.name, column) for _, _, result, column in summary_rows(results)]

    def entry(result: Result, column: str) -> str:
        return f"[summary]({MANUAL}/benchmarks.md)" if (result.name, column) in summarised else cell(result, column)

    columns = results[0].columns
    if all(result.columns == columns for result in results):
        return grid(["", *columns], [[result.name, *(entry(result, column) for column in columns)] for result in results])
    return grid(["", "", "Figure"], [["" if place else result.name, column, entry(result, column)]
                                     for result in results for place, column in enumerate(result.columns)])


def generator_limit(results: list[Result]) -> str:
    shares = [(median(rounds, GENERATOR), result) for result in results if not result.failure
              for rounds in (result.ours, result.theirs) if rounds and GENERATOR in rounds[0]]
    if not shares:
        return ""
    share, busiest = max(shares, key=lambda pair: pair[0])
    return (f"The load generator, LoadBench, has one thread and shares the CPU with the servers, so it can limit a result. Its "
            f"highest utilisation was {share:.0%}, in \"{busiest.name}\".")


def paragraph(text: str) -> str:
    return textwrap.fill(text, 128, break_on_hyphens=False, break_long_words=False)


def sides(result: Result, units: dict[str, str]) -> list[str]:
    """A cell for etch and one for the baseline, each with the given columns and their units."""
    if result.failure:
        return ["failed", "failed"]
    return [", ".join(number(median(rounds, column)) + unit for column, unit in units.items())
            for rounds in (result.ours, result.theirs)]


def matching(results: list[Result], title: str, beginning: str) -> list[Result]:
    return [result for result in results if result.table == title and result.name.startswith(beginning)]


def summary_rows(results: list[Result]) -> list[tuple[str, str, Result, str]]:
    """The title, unit, result and column of each row of SUMMARY. Leaves out those that a partial run has not measured."""
    return [(name, unit, found[0], column) for name, unit, title, beginning, column in SUMMARY
            if (found := matching(results, title, beginning))]


def summary(results: list[Result]) -> str:
    rows = [[name, *sides(result, {column: unit}), ratio(result, column)] for name, unit, result, column in summary_rows(results)]
    return grid(["", "etch", "etcdctl or etcd", "Ratio"], rows) if rows else ""


def sections(titles: list[str], results: list[Result]) -> list[str]:
    parts = []
    for title in titles:
        if rows := [result for result in results if result.table == title]:
            parts += [f"## {title}", paragraph(TABLES[title]), table(rows)]
    return parts


def document(parts: list[str]) -> str:
    return "\n\n".join(filter(None, parts)) + "\n"


def markdown(conditions: Conditions, results: list[Result]) -> str:
    contents = f"The repository has the other figures, in `{SHELL_FILE}` and `{SERVER_FILE}`."
    run = (f"Measured on {conditions.date} with {conditions.versions}, on {conditions.machine}. "
           f"These commands generated all figures in {conditions.minutes:.0f} minutes:")
    return document(["# Benchmarks", "Performance measurements, and how to reproduce them.", summary(results),
                     paragraph(RATIOS), contents, "## Method", paragraph(run), COMMANDS,
                     paragraph(METHOD.format(rounds=conditions.rounds, elections=2 * conditions.rounds + 1))])


def introduction(title: str) -> list[str]:
    method = (f"`figures.py` generates this page. [Benchmarks]({MANUAL}/benchmarks.md) gives the machine, the commands and "
              "a summary, whose figures are not repeated here.")
    return [f"# {title}", paragraph(method), paragraph(NOTATION)]


def shell_markdown(results: list[Result]) -> str:
    return document([*introduction("Shell benchmarks"), *sections(SHELL_TABLES, results)])


def server_markdown(results: list[Result]) -> str:
    titles = [title for title in TABLES if title not in SHELL_TABLES]
    return document([*introduction("Server benchmarks"), *sections(titles, results), paragraph(generator_limit(results))])
