"""A temporary etcd for a test suite."""

import time
from collections.abc import Iterator
from dataclasses import replace

from key_files import write_keys
from page import MILLISECONDS, SHELL
from processes import run
from rows import Figures, Row, Section, once

KEYS = 100


def rows(section: Section) -> Iterator[list[Row]]:
    programs = section.programs
    seed = once(lambda: write_keys(programs.folder() / "seed.etch", KEYS))

    def embedded() -> Figures:
        done = run([programs.etch, "-f", seed(), "--", "true"])
        replace(done, output=done.errors).require_count(b"OK\n", KEYS)
        return {MILLISECONDS: 1000 * done.seconds}

    def etcd() -> Figures:
        """In etcd's favour, the seed is sent in one batch, and the server is killed instead of shut down."""
        script = seed()
        begun = time.perf_counter()
        with programs.cluster("etcd") as cluster:
            client = programs.client("etch", cluster.members[0].endpoint)
            run([*client, "--batch", "-f", script]).require_count(b"OK\n", KEYS)
            run(["true"])
        return {MILLISECONDS: 1000 * (time.perf_counter() - begun)}

    yield [Row(SHELL, f"Start, seed {KEYS} keys, run `true` and stop: `etch -- PROGRAM` vs. etcd", [MILLISECONDS],
               embedded, etcd)]
