#!/usr/bin/env python3
"""Measures how long writes pause while a cluster moves between etcd and etch, and while it moves from etcd to etcd.

Three members with 8 writers. Each is replaced by a new member, or its folder is taken over by the other program; then back.
Ends with an error if a write that was acknowledged is missing.
"""

import itertools
import sys
import time
from collections.abc import Callable
from functools import partial

from cluster import JSON, Cluster, Member
from processes import Command, Failure
from programs import Programs, parser, work_folder
from writers import Writers

# Under load, members are never at the same revision.
LAG = 1000
names = (f"new{number}" for number in itertools.count())


def insist(cluster: Cluster, path: str, body: JSON) -> JSON:
    """Until a member does what it is asked: right after a change the cluster takes no other."""
    for _ in range(1200):
        for member in cluster.members:
            if answer := member.ask(path, body):
                return answer
        time.sleep(0.05)
    raise Failure(f"no member answers {path}")


def replace(cluster: Cluster, moves_leader: bool, command: Command) -> None:
    """Each member gives way to a new one."""
    for old in list(cluster.members):
        known = insist(cluster, "cluster/member/list", {})["members"]
        gone = next(member["ID"] for member in known if member.get("name") == old.name)
        if moves_leader and cluster.leader() is old:
            heir = next(member["ID"] for member in known if member["ID"] != gone)
            old.ask("maintenance/transfer-leadership", {"targetID": heir}, timeout=15)
        cluster.members = [member for member in cluster.members if member is not old]
        try:
            insist(cluster, "cluster/member/remove", {"ID": gone})
            old.process.wait(60)
        finally:
            old.process.kill()
        new = Member(command, old.folder.with_name(next(names)))
        insist(cluster, "cluster/member/add", {"peerURLs": [new.peer_url]})
        cluster.members = [*cluster.members, new]
        cluster.start(new, "--initial-cluster-state", "existing")
        cluster.wait(LAG)


def take_over(cluster: Cluster, command: Command) -> None:
    """Each member's folder is served by the program from then on."""
    for member in cluster.members:
        member.stop()
        member.command = command
        cluster.start(member)
        cluster.wait(LAG)


def pause(writers: Writers, move: Callable[[Command], None], command: Command) -> float:
    """The longest time without an acknowledged write during the move, in milliseconds."""
    begun = time.perf_counter()
    move(command)
    writers.await_write(sent_after=time.perf_counter() + 0.5)
    times = [begun] + sorted(write.acknowledged for write in writers.writes if write.acknowledged > begun)
    return 1000 * max(after - before for before, after in itertools.pairwise(times))


def there_and_back(programs: Programs, other: str, moves_leader: bool) -> None:
    with programs.cluster("etcd", size=3) as cluster:
        moves = {"replaced": partial(replace, cluster, moves_leader), "taken over": partial(take_over, cluster)}
        with Writers(lambda: cluster.members, timeout=15, pause=0.01) as writers:
            for how, move in moves.items():
                there, back = (pause(writers, move, programs.server(name)) for name in (other, "etcd"))
                print(f"etcd and {other}, members {how:<10}: {there:>6,.0f} ms there, {back:>6,.0f} ms back", flush=True)
        writers.require_stored()
        print(f"{len(writers.writes):,} writes acknowledged, none lost")


def main() -> None:
    flags = parser(__doc__)
    flags.add_argument("--move-leader", action="store_true", help="before the leader is removed")
    flags.add_argument("--rounds", type=int, default=3)
    options = flags.parse_args()
    with work_folder() as work:
        for other in ["etch", "etcd"] * options.rounds:
            there_and_back(Programs(options, work), other, options.move_leader)


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(str(failure))
