"""The README's figures, from the same results as the benchmarks page."""

import page
from programs import ROOT
from rows import Result

FILE, TITLE = ROOT / "README.md", "## Figures\n"
LARGE_READ = "`get --prefix` of 1,000,000 keys vs. etcdctl"

# The README's name for a line; the table and the name of its row on the page; and its columns with their units.
LINES = [
    ("Client of one node: `get k`", page.SHELL, "`get k` from start to exit vs. etcdctl", {page.MILLISECONDS: " ms"}),
    ("Client of one node: `get --prefix`, 1,000,000 keys", page.MANY_KEYS, LARGE_READ, {page.SECONDS: " s"}),
    ("The client's memory for that read", page.MANY_KEYS, LARGE_READ, {page.PEAK: " MB"}),
    ("Client of three nodes, 1,000,000 keys: `status` vs. `endpoint status`", page.HEALTH,
     "`status` vs.", {page.SECONDS: " s"}),
    ("Three servers: synced puts per second, 100 clients", page.THREE_MEMBERS, "put, 100 x 1", {page.RATE: ""}),
    ("Five servers: next write after the leader's process exits", page.RECOVERY,
     "The next write after `kill -9` of the leader of five members", {page.MILLISECONDS: " ms"}),
    ("The same after the leader hangs", page.RECOVERY, "The next write after `kill -STOP`", {page.MILLISECONDS: " ms"}),
]


def write(conditions: page.Conditions, results: list[Result]) -> None:
    lines = [[title, "higher" if page.RATE in units else "lower", *page.sides(page.matching(results, table, name)[0], units)]
             for title, table, name, units in LINES]
    run = page.paragraph(f"Measured with {conditions.versions} on {conditions.machine}.")
    run += "\n[Benchmarks](Sources/etch/etch.docc/benchmarks.md) has more figures and the method."
    table = page.grid(["", "Better", "etch", "etcdctl or etcd"], lines)
    before, _, rest = FILE.read_text().partition(TITLE)
    later_sections = rest[rest.index("\n## "):]
    FILE.write_text(f"{before}{TITLE}\n{run}\n\n{table}\n{later_sections}")
