"""The figures at the end of the README, from the same results as the benchmarks page."""

import page
from programs import ROOT
from rows import Result

FILE, TITLE = ROOT / "README.md", "## Figures\n"

# The README's name for a line; the table and the name of its row on the page; and its columns with their units.
LINES = [
    ("`get k`, from start to exit", page.SHELL, "`get k` from start to exit vs. etcdctl", {page.MILLISECONDS: " ms"}),
    ("`get --prefix` of 1,000,000 keys: time, and the client's memory", page.MANY_KEYS,
     "`get --prefix` of 1,000,000 keys vs. etcdctl", {page.SECONDS: " s", page.PEAK: " MB"}),
    ("Puts a second from 100 clients, synced to disk", page.ONE_NODE, "put, 100 x 1", {page.RATE: ""}),
    ("Restart with 1,000,000 keys", page.RECOVERY, "Restart with 1,000,000 keys, until a read is answered", {page.SECONDS: " s"}),
    ("The next write after the leader of five members was killed", page.RECOVERY,
     "The next write after `kill -9` of the leader of five members", {page.MILLISECONDS: " ms"}),
]


def write(conditions: page.Conditions, results: list[Result]) -> None:
    lines = [[title, *page.sides(page.matching(results, table, name)[0], units)] for title, table, name, units in LINES]
    run = page.paragraph(f"Measured with {conditions.versions} on {conditions.machine}.")
    run += "\n[Benchmarks](Sources/etch/etch.docc/benchmarks.md) has more figures and the method."
    before = FILE.read_text().partition(TITLE)[0]
    FILE.write_text(f"{before}{TITLE}\n{run}\n\n{page.grid(['', 'etch', 'etcd'], lines)}\n")
