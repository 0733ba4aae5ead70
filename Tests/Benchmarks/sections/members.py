"""Clusters of several members."""

import contextlib
import http.client
import os
import re
import shutil
import signal
import time
from collections.abc import Iterator
from functools import partial

from cluster import Cluster, Member, encoded, free_port
from page import LARGE_JOBS, MILLISECONDS, RECOVERY, SECONDS, THREE_MEMBERS
from processes import require
from programs import key
from rows import Figures, Row, Section, Trial, once
from writers import Writers

from .node import call_row

ANSWERS = "Time to first read, s"


def three(section: Section) -> Iterator[list[Row]]:
    pair = section.pair(size=3, keys=1_000)
    for count, clients, streams in ((1_200, 1, 1), (10_000, 100, 1), (15_000, 1, 100)):
        yield [call_row(section, THREE_MEMBERS, "put", pair, "put", 1_000, count, clients, streams)]
    for count, clients in ((3_000, 1), (20_000, 100)):
        yield [call_row(section, THREE_MEMBERS, "range", pair, "range", 1_000, count, clients)]


def failover(section: Section) -> Iterator[list[Row]]:
    def lose_leader(by: signal.Signals, cluster: Cluster) -> Figures:
        leader = cluster.leader()
        # etcd lets a write that went to the dead leader wait for 7 s, which would hide the time of the election.
        with Writers(lambda: [member for member in cluster.members if member is not leader], timeout=0.2) as writers:
            writers.await_write(sent_after=time.perf_counter() + 0.5)
            killed = time.perf_counter()
            leader.process.send_signal(by)
            os.waitid(os.P_PID, leader.process.pid, os.WEXITED | os.WSTOPPED | os.WNOWAIT)
            # A write that was sent before the process was gone may still have reached it.
            acknowledged = writers.await_write(sent_after=time.perf_counter())
        leader.process.kill()
        leader.process.wait()
        writers.require_stored()
        cluster.start(leader)
        cluster.wait()
        return {MILLISECONDS: 1000 * (acknowledged - killed)}

    # Elections are random, so they need more rounds.
    rounds = 2 * section.rounds + 1
    pair = section.pair(size=5)
    for flag, by in (("-9", signal.SIGKILL), ("-STOP", signal.SIGSTOP)):
        name = f"The next write after `kill {flag}` of the leader of five members, {rounds} rounds"
        yield [Row(RECOVERY, name, [MILLISECONDS], *pair.trials(partial(lose_leader, by)), rounds=rounds)]


def reported_revision(host: str, metrics_port: int) -> float:
    """0 if the member does not report one yet."""
    with contextlib.closing(http.client.HTTPConnection(host, metrics_port, timeout=60)) as connection:
        try:
            connection.request("GET", "/metrics")
            found = re.search(rb"^etcd_debugging_mvcc_current_revision (\S+)", connection.getresponse().read(), re.MULTILINE)
        except OSError:
            return 0
    return float(found[1]) if found else 0


def catch_up(section: Section) -> Iterator[list[Row]]:
    revisions = section.scaled(1_000_000)

    def trial(name: str) -> Trial:
        """The revisions are written once. Each round begins with a copy of the folder that the member had before them."""
        shared, old = section.shared(name, size=3), section.programs.work / f"{name}-behind"

        @once
        def leave_behind() -> Member:
            cluster = shared()
            leader = cluster.leader()
            behind = next(member for member in cluster.members if member is not leader)
            behind.kill()
            shutil.copytree(behind.folder, old)
            section.programs.write(leader, "put", 1, revisions, 1, 500, 100)
            return behind

        def come_back() -> Figures:
            cluster, behind = shared(), leave_behind()
            shutil.rmtree(behind.folder)
            shutil.copytree(old, behind.folder)
            # A leader remembers how far the member was in the last round; a new one does not.
            leader = cluster.leader()
            heir = next(member for member in cluster.members if member not in (leader, behind))
            heir_id = heir.call("maintenance/status", {})["header"]["member_id"]
            leader.call("maintenance/transfer-leadership", {"targetID": heir_id})
            require(heir.revision() == revisions + 1, "the new leader lacks revisions")
            cluster.settle()
            begun, metrics = time.perf_counter(), free_port()
            cluster.start(behind, "--listen-metrics-urls", f"http://{behind.host}:{metrics}")
            try:
                # etcd may have caught up long before it serves clients, but it serves its metrics from the start.
                behind.await_that(lambda: reported_revision(behind.host, metrics) > revisions, "catch up", pause=0.03)
                caught_up = time.perf_counter() - begun
                read = {"key": encoded(key(0)), "serializable": True}
                behind.await_that(lambda: behind.ask("kv/range", read), "answer")
                answers = time.perf_counter() - begun
                require(behind.call("kv/range", read)["kvs"][0]["version"] == str(revisions), "the member lacks revisions")
                return {SECONDS: caught_up, ANSWERS: answers}
            finally:
                behind.kill()
        return come_back

    yield [Row(LARGE_JOBS, f"One of three members starts and catches up on {revisions:,} revisions", [SECONDS, ANSWERS],
               trial("etch"), trial("etcd"))]
