"""Each command on the key layout where it is slowest beside etcdctl."""

import contextlib
import statistics
from collections.abc import Iterator
from functools import partial

from key_layouts import LAYOUTS
from layouts import NAMES, VALUES, FilledServer
from page import LAYOUT, REQUESTS, SECONDS, WORST_LAYOUT
from rows import Figures, Row, Section, once

# The name of a row, its command, and its baseline.
ROWS = [
    ("`ls`", "etch ls DIR", NAMES),
    ("Tab", "terminal Tab", NAMES),
    ("`browse`, first screen", "terminal browse DIR", NAMES),
    ("`tree`", "etch tree DIR", NAMES),
    ("`find`", "etch find '*7*' DIR", NAMES),
    ("`ls -l`, first screen", "terminal ls -l DIR", VALUES),
    ("`du`", "etch du DIR", VALUES),
    ("`grep` for a word", "etch grep 777 DIR", VALUES),
    ("`export`", "etch export DIR", VALUES),
    ("`import --dry-run`, unsorted", "etch import --dry-run UNSORTED", VALUES),
]


def rows(section: Section) -> Iterator[list[Row]]:
    def measure_all() -> list[dict[str, Figures]]:
        results = []
        for number, layout in enumerate(LAYOUTS):
            with contextlib.ExitStack() as cleanup:
                server = FilledServer(section.programs, layout, section.scaled(300_000), cleanup)
                figures = {}
                for command in [NAMES, VALUES, *(command for _, command, _ in ROWS)]:
                    # Every row is divided by a baseline, so these run more often.
                    costs = [server.measure(command) for _ in range(3 if command in (NAMES, VALUES) else 1)]
                    figures[command] = {LAYOUT: number, SECONDS: statistics.median(cost.seconds for cost in costs),
                                        REQUESTS: costs[0].requests}
                results.append(figures)
        return results

    measured = once(measure_all)

    def worst(command: str, baseline: str, side: str) -> Figures:
        return max(measured(), key=lambda figures: figures[command][SECONDS] / figures[baseline][SECONDS])[side]

    yield [Row(WORST_LAYOUT, name, [LAYOUT, SECONDS, REQUESTS], partial(worst, command, baseline, command),
               partial(worst, command, baseline, baseline), rounds=1) for name, command, baseline in ROWS]
