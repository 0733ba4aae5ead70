"""What a benchmark consists of, and how its rounds are run."""

import contextlib
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeVar

from cluster import Cluster
from processes import Failure
from programs import Programs

# By the titles of their columns.
Figures = dict[str, float]
Trial = Callable[[], Figures]
Thing = TypeVar("Thing")


@dataclass
class Row:
    table: str
    name: str
    columns: list[str]
    ours: Trial
    theirs: Trial | None = None
    # Unless it is the number that the user chose.
    rounds: int | None = None


@dataclass
class Result:
    table: str
    name: str
    columns: list[str]
    # The figures of each round.
    ours: list[Figures]
    theirs: list[Figures]
    failure: str | None


def measure(rows: list[Row], rounds: int) -> list[Result]:
    """The trials of all the rows take turns. One that several rows have runs once in a round."""
    seen: dict[Trial, list[Figures]] = {trial: [] for row in rows for trial in (row.ours, row.theirs) if trial}
    failures: dict[Trial | None, str] = {}
    for number in range(rows[0].rounds or rounds):
        for trial in reversed(seen) if number % 2 else seen:
            try:
                if trial not in failures:
                    seen[trial].append(trial())
            except Exception as error:
                failures[trial] = str(error) if isinstance(error, Failure) else repr(error)
    return [Result(row.table, row.name, row.columns, seen[row.ours], seen[row.theirs] if row.theirs else [],
                   failures.get(row.ours) or failures.get(row.theirs)) for row in rows]


def once(make: Callable[[], Thing]) -> Callable[[], Thing]:
    """Puts off a preparation until a row needs it. It is not repeated, even if it failed."""
    outcome: list[Thing | Exception] = []

    def get() -> Thing:
        if not outcome:
            try:
                outcome.append(make())
            except Exception as error:
                outcome.append(error)
        if isinstance(outcome[0], Exception):
            raise outcome[0]
        return outcome[0]
    return get


@dataclass
class Section:
    """What the rows of a section are given. Their clusters end with the section."""

    programs: Programs
    scale: float
    rounds: int
    cleanup: contextlib.ExitStack

    def scaled(self, count: int) -> int:
        return max(1, round(count * self.scale))

    def shared(self, name: str, size: int = 1, keys: int = 0, value_size: int = 100) -> Callable[[], Cluster]:
        """A cluster of "etch" or "etcd", which is started and filled when a row first needs it."""
        def start() -> Cluster:
            cluster = self.cleanup.enter_context(self.programs.cluster(name, size))
            return self.programs.fill(cluster, keys, value_size) if keys else cluster
        return once(start)

    def pair(self, size: int = 1, keys: int = 0, value_size: int = 100) -> "Pair":
        return Pair(self.shared("etch", size, keys, value_size), self.shared("etcd", size, keys, value_size))


@dataclass
class Pair:
    etch: Callable[[], Cluster]
    etcd: Callable[[], Cluster]

    def trials(self, trial: Callable[[Cluster], Figures]) -> tuple[Trial, Trial]:
        """The same on both, each begun when its cluster is idle."""
        def on(cluster: Cluster) -> Figures:
            cluster.settle()
            return trial(cluster)
        return lambda: on(self.etch()), lambda: on(self.etcd())
