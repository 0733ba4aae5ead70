"""`--replay` beside etcd's own recovery from the same WAL."""

import os
import shutil
import time
from collections.abc import Iterator

from cluster import Cluster, Member, encoded
from page import PEAK, REPLAY, SECONDS
from processes import peak_megabytes, require, run_with_peak
from rows import Figures, Row, Section, once

KEYS, VALUE_SIZE = 10_000, 1_000
# Of a put in the WAL, with its key and framing.
ENTRY_SIZE = 1_075


def row(section: Section, megabytes: int) -> Row:
    programs, puts = section.programs, section.scaled(megabytes * 1_000_000 // ENTRY_SIZE)
    # Without a Raft snapshot, etcd keeps its whole WAL, and can rebuild its database from it.
    server = [*programs.server("etcd"), "--snapshot-count", 10 * puts]

    @once
    def stopped_member() -> Member:
        member = section.cleanup.enter_context(Cluster([Member(server, programs.folder() / "m")])).leader()
        programs.write(member, "put", KEYS, puts, 1, 200, VALUE_SIZE)
        member.call("kv/compaction", {"revision": puts + 1, "physical": True})
        member.stop()
        return member

    def etch() -> Figures:
        done, peak = run_with_peak([programs.etch, "--replay", stopped_member().folder, "get", "--prefix", "none", "--rev", 2])
        require(f"revisions 1 to {puts + 1}\n".encode() in done.errors, f"the replay is incomplete: {done.errors!r}")
        return {SECONDS: done.seconds, PEAK: peak}

    def etcd() -> Figures:
        """A short election timeout keeps etcd's wait for a leader out of the result."""
        member = Member([*server, "--heartbeat-interval", 10, "--election-timeout", 50], programs.folder() / "m")
        shutil.copytree(stopped_member().folder / "member/wal", member.folder / "member/wal")
        os.sync()

        def has_replayed() -> bool:
            answer = member.ask("kv/range", {"key": encoded("-"), "serializable": True})
            return bool(answer) and int(answer["header"]["revision"]) == puts + 1

        begun = time.perf_counter()
        member.start()
        try:
            member.await_that(has_replayed, "replay its WAL")
            return {SECONDS: time.perf_counter() - begun, PEAK: peak_megabytes(member.process.pid)}
        finally:
            member.kill()
            shutil.rmtree(member.folder)

    return Row(REPLAY, f"{puts * ENTRY_SIZE / 1e6:.3g} MB of WAL, with {puts:,} puts of 1 kB", [SECONDS, PEAK], etch, etcd,
               rounds=min(3, section.rounds))


def rows(section: Section) -> Iterator[list[Row]]:
    for megabytes in (32, 320):
        yield [row(section, megabytes)]
