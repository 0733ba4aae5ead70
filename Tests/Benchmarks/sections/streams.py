"""Large transfers behind a slow link, whose speed depends on flow control."""

import random
from collections.abc import Callable, Iterator
from functools import partial

from cluster import encoded
from page import FAR, PEAK, SECONDS
from processes import require, run, run_with_peak
from programs import PREFIX, key
from relay import start_relay
from rows import Figures, Row, Section, once

from .far import ROUND_TRIP


def mixed_values(section: Section, server: str, count: int) -> Callable[[], str]:
    """A distant server with values of 0.5 to 8 kB, and one in 200 of 900 kB. Each key has its own revision."""
    cluster = section.shared(server)

    def fill() -> str:
        leader, sizes = cluster().leader(), random.Random(1)
        for number in range(count):
            size = 900_000 if number % 200 == 199 else sizes.randint(500, 8000)
            leader.call("kv/put", {"key": encoded(key(number)), "value": encoded("v" * size)})
        cluster().settle()
        return start_relay(leader, ROUND_TRIP)
    return once(fill)


def rows(section: Section) -> Iterator[list[Row]]:
    programs, events, keys = section.programs, section.scaled(8000), section.scaled(20_000)

    def snapshot(client: str, link: Callable[[], str]) -> Figures:
        file = programs.folder() / "snapshot.db"
        done, peak = run_with_peak([*programs.client(client, link()), "snapshot", "save", file])
        require(file.stat().st_size > 500 * events, "the snapshot is too small to contain the values")
        file.unlink()
        return {SECONDS: done.seconds, PEAK: peak}

    def watch(client: str, link: Callable[[], str]) -> Figures:
        command = [*programs.client(client, link()), "watch", "--rev", 1, "--prefix", PREFIX]
        done = run(command, until=lambda lines: lines >= 3 * events)
        done.require_count(PREFIX.encode(), events)
        return {SECONDS: done.seconds, PEAK: done.peak_when_killed}

    def get(client: str, link: Callable[[], str], *flags: str) -> Figures:
        done, peak = run_with_peak([*programs.client(client, link()), "get", *flags, "--prefix", PREFIX])
        done.require_count(PREFIX.encode(), keys)
        return {SECONDS: done.seconds, PEAK: peak}

    etcd, etch = mixed_values(section, "etcd", events), mixed_values(section, "etch", events)
    for job, trial in (("`snapshot save`", snapshot), ("`watch --rev 1`", watch)):
        title, baseline = f"{job} of {events:,} values of mixed sizes", partial(trial, "etcdctl", etcd)
        yield [Row(FAR, f"{title} vs. etcdctl", [SECONDS, PEAK], partial(trial, "etch", etcd), baseline),
               Row(FAR, f"{title} with etcdctl, from an etch server vs. etcd", [SECONDS],
                   partial(trial, "etcdctl", etch), baseline)]

    larger = mixed_values(section, "etcd", keys)
    yield [Row(FAR, f"`get --prefix` of {keys:,} values of mixed sizes vs. etcdctl", [SECONDS, PEAK],
               partial(get, "etch", larger), partial(get, "etcdctl", larger, *programs.stream_flags()))]
