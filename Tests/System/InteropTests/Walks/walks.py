#!/usr/bin/env python3
"""Walks over real members under a writer: restarts, upgrades, replaces and defragments them, with interruptions and a second
failure. Checks that no acknowledged write is lost, and prints the longest time without one.

    walks.py --etch PATH --etcd PATH [--from-etcd PATH] [--seed N] [--count N] [NAME…]
"""

import argparse
import base64
import contextlib
import http.client
import itertools
import json
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Callable, Iterator

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "Incidents"))
from stage import (  # noqa: E402
    DROPPED, ENVIRONMENT, PATIENCE, REFUSED, Cluster, Member, Process, Relay, background, encoded, free_port, spawn, until)

# stage has added its folder to the path.
import sampling  # noqa: E402

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--etch", required=True)
parser.add_argument("--etcd", required=True, help="the members' program: etcd, or etch under that name")
parser.add_argument("--from-etcd", help="the program that `upgrade` begins with")
parser.add_argument("--verbose", action="store_true", help="print what etch prints")
sampling.add_arguments(parser)
given = parser.parse_args()

WALKS: dict[str, Callable[[], None]] = {}
# Members are children of this script, so etch's program only asks for the restart, and waits for it.
PROGRAM = ["--", "sh", "-c", 'echo "turn of $ETCH_MEMBER_NAME at $ETCH_MEMBER_HOST"; '
           'until rm "$ETCH_MEMBER_NAME.done" 2>/dev/null; do sleep 0.05; done']
BRIEFLY = ["--wait-timeout", "6s"]
cluster: Cluster
writer: "Writer"


def walk(function: Callable[[], None]) -> None:
    WALKS[function.__name__.replace("_", "-")] = function


class Writer:
    """Writes new keys without pause. Like a client with all endpoints, it tries the next member after a failure."""

    def __init__(self) -> None:
        self.acknowledged: list[str] = []
        self.longest_pause, self.is_writing = 0.0, True
        self.thread = background(self.write)

    def write(self) -> None:
        last, turn = time.monotonic(), 0
        for number in itertools.takewhile(lambda _: self.is_writing, itertools.count()):
            members = list(cluster.members)
            member = members[turn % len(members)]
            try:
                with contextlib.closing(member.connect(1)) as connection:
                    member.put(f"/written/{number}", over=connection)
                self.acknowledged.append(f"/written/{number}")
                self.longest_pause, last = max(self.longest_pause, time.monotonic() - last), time.monotonic()
            except (AssertionError, OSError, http.client.HTTPException):
                turn += 1
            time.sleep(0.02)

    def check(self) -> None:
        count = len(self.acknowledged)
        until(lambda: expect(len(self.acknowledged) > count, "writes have stopped"))
        self.is_writing = False
        self.thread.join()
        request = {"key": encoded("/written/"), "range_end": encoded("/written0"), "keys_only": True}
        for member in cluster.members:
            kvs = until(lambda member=member: member.ask("kv/range", request))["kvs"]
            lost = set(self.acknowledged) - {base64.b64decode(kv["key"]).decode() for kv in kvs}
            expect(not lost, f"{member.name} lacks {lost}")


def expect(condition: object, message: object) -> None:
    assert condition, message


def start(size: int = 3, program: str | None = None, has_writer: bool = True, **options: object) -> Cluster:
    global cluster
    cluster = Cluster(given.etch, [program or given.etcd], size=size, **options).start()
    if has_writer:
        start_writer()
    return cluster


def start_writer() -> None:
    global writer
    writer = Writer()


def named(name: str) -> Member:
    return next(member for member in cluster.members if member.name == name)


def followers() -> list[Member]:
    leader = cluster.leader()
    return [member for member in cluster.members if member is not leader]


def restart(member: Member, *flags: object) -> None:
    member.process.terminate()
    member.process.wait()
    member.start(*flags)


def revive(member: Member) -> None:
    member.start()
    member.await_service()


class Run:
    """One line of etch. Iterating gives its output, and plays the operator: it restarts and starts members when told to."""

    def __init__(self, *words: object, joining: Member | None = None, watches: bool = False) -> None:
        self.joining, self.text, self.restarted, self.settings = joining, "", [], {}
        if words[:2] == ("member", "restart") and "--watch-time" not in words and not watches:
            words = (*words[:2], "--watch-time", "0s", *words[2:])
        self.endpoints = [] if "--endpoints" in words else ["--endpoints", ",".join(cluster.endpoints)]
        self.process = spawn([given.etch, *self.endpoints, *cluster.options, *words], cwd=cluster.desk, text=True,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.is_interrupted = False

    def __iter__(self) -> Iterator[str]:
        for line in self.process.lines():
            self.text += line
            if given.verbose:
                print("   ", line, end="", flush=True)
            yield line
            if not self.is_interrupted:
                self.obey(line)
        self.process.wait()

    def obey(self, line: str) -> None:
        if turn := re.match(r"turn of (\w+) at 127.0.0.1|restart (\w+) on 127.0.0.1 now", line):
            member = named(turn[1] or turn[2])
            restart(member)
            self.restarted.append(member.name)
            if turn[1]:
                (cluster.desk / f"{member.name}.done").touch()
        if setting := re.match(r'ETCD_(\w+)="(.*)"', line):
            self.settings["--" + setting[1].lower().replace("_", "-")] = setting[2]
            if setting[1] == "INITIAL_CLUSTER_STATE" and self.joining:
                self.start_joining()

    def start_joining(self) -> None:
        if self.joining.process:
            self.joining.discard()
        self.joining.start(*itertools.chain(*self.settings.items()))

    def until(self, pattern: str) -> "Run":
        """Returns before the operator has acted on the line."""
        expect(any(re.search(pattern, line) for line in self), f"no {pattern!r} in:\n{self.text}")
        return self

    def interrupt(self) -> "Run":
        self.is_interrupted = True
        self.process.send_signal(signal.SIGINT)
        return self.ends(-signal.SIGINT, "\n  run: ")

    def ends(self, status: int = 0, text: str = "") -> "Run":
        list(self)
        expect(self.process.returncode == status and text in self.text, f"status {self.process.returncode}:\n{self.text}")
        return self

    def next_line(self) -> list[str]:
        return shlex.split(re.findall(r"\n  run: (.*)", self.text)[-1])[1:]


def listed() -> list[dict[str, object]]:
    return [json.loads(line) for line in until(lambda: cluster.run("member", "list", "-w", "ndjson")).splitlines()]


def expect_voters() -> None:
    cluster.endpoints = [member.url for member in cluster.members]
    for member in cluster.members:
        member.await_service()
    found = sorted((row["name"], row["peer_urls"], row["learner"]) for row in listed())
    expect(found == sorted((member.name, [member.peer_url], False) for member in cluster.members), found)


def elsewhere(name: str) -> Member:
    """A member with new ports and a new folder."""
    member = Member(cluster, name)
    member.folder = cluster.desk / f"{name}.new"
    return member


def add_history(count: int = 300) -> None:
    for _ in range(count):
        until(lambda: cluster.members[0].put("/history", "x" * 100_000))


def compact() -> None:
    revision = cluster.members[0].status()["header"]["revision"]
    cluster.run("compaction", revision, "--physical", "--command-timeout", "1m")
    # etcd counts pages as free only after further commits.
    time.sleep(0.5)


def size_of(member: Member) -> int:
    return int(until(member.status)["dbSize"])


# MARK: Restarting

@walk
def restart_all() -> None:
    """The only endpoint is restarted, too."""
    start()
    cluster.endpoints = [cluster.members[0].url]
    run = Run("member", "restart", *PROGRAM).ends()
    expect(sorted(run.restarted) == ["m1", "m2", "m3"], run.text)


@walk
def restart_by_hand() -> None:
    leader = start().leader()
    expect(not Run("member", "restart", "--dry-run", *PROGRAM).ends().restarted, "a dry run has acted")
    run = Run("member", "restart").ends(0, f"transferred leadership from {leader.name}")
    expect(run.restarted[2] == leader.name, run.text)


@walk
def restart_interrupted() -> None:
    leader = start().leader()
    first, second = followers()
    cluster.endpoints = [first.url]
    line, restarted = ["member", "restart", first.name, second.name, leader.name, *PROGRAM], []
    # While the program has the only endpoint down, after a member is back, and after the lead has moved.
    run = Run(*line).until("turn of")
    first.kill()
    line = run.interrupt().next_line()
    for step in "is back", "transferred leadership":
        run = Run(*line).until(step).interrupt()
        line, restarted = run.next_line(), restarted + run.restarted
    restarted += Run(*line).ends().restarted
    expect(sorted(restarted) == ["m1", "m2", "m3"], restarted)


@walk
def restart_with_a_second_failure() -> None:
    start()
    first, second = followers()
    second.kill()
    Run("member", "restart", first.name, *PROGRAM).ends(1, "cannot restart")
    expect(Run("member", "restart", first.name, second.name, *PROGRAM).ends().restarted == [second.name, first.name], "order")
    run = Run("member", "restart", first.name, second.name, *BRIEFLY).until("restart .* now")
    second.kill()
    run.ends(1, "do not stop any other member")
    revive(second)


@walk
def restart_stops_at_a_failure() -> None:
    """Of five members, two could be spared."""
    start(size=5)
    first, second, third = followers()[:3]
    run = Run("member", "restart", first.name, second.name, *BRIEFLY, *PROGRAM).until("turn of")
    third.kill()
    run.obey(run.text.splitlines()[-1])
    expect(run.ends(1, f"{third.name} does not answer").restarted == [first.name], run.text)
    revive(third)


@walk
def restart_with_bad_programs() -> None:
    start()
    Run("member", "restart", "--", "false").ends(1, "failed with exit status 1")
    Run("member", "restart", "--", "no-such-program").ends(1, "cannot run")
    Run("member", "restart", "--wait-timeout", "2s", "--", "true").ends(1, "has not restarted")
    Run("member", "restart", "--wait-timeout", "2s", "--", "sleep", "600").ends(1, "timed out after 2s")
    member = followers()[0]
    run = Run("member", "restart", member.name, "--", "true").until("has not restarted")
    restart(member)
    run.ends()


@walk
def restart_small_clusters() -> None:
    start(size=2)
    Run("member", "restart", *PROGRAM).ends(0, "unavailable during each restart")


@walk
def restart_through_forwarded_ports() -> None:
    start(has_writer=False)
    cluster.forward(cluster.members[0])
    start_writer()
    Run("member", "restart", *PROGRAM).ends(1, "cannot be reached from this host")
    cluster.endpoints = [f"127.0.0.1:{Relay(free_port(), [member.port]).port}" for member in cluster.members]
    Run("member", "restart", *PROGRAM).ends()


@walk
def upgrade() -> None:
    start(program=given.from_etcd)
    for member in cluster.members:
        member.program = [given.etcd]
    run = Run("member", "restart", *PROGRAM).ends()
    expect(len(run.restarted) == 3, run.text)


@walk
def renew_certificates() -> None:
    """A new authority: all trust both, then all get new certificates, then all trust only the new one."""
    start(tls=True)
    authority = cluster.desk / "ca.crt"
    old = authority.read_text()
    cluster.openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout ca.key -subj /CN=new-ca "
                    "-days 365 -out new-ca.crt")
    new = (cluster.desk / "new-ca.crt").read_text()
    authority.write_text(new + old)
    Run("member", "restart", *PROGRAM).ends()
    for member, use in itertools.product(cluster.members, ("server", "peer")):
        cluster.certify(f"{member.name}-{use}", 300)
    # The members show their new certificates without a restart.
    cluster.options = ["--cacert", "new-ca.crt"]
    cluster.run("endpoint", "health")
    authority.write_text(new)
    Run("member", "restart", *PROGRAM).ends()


@walk
def restart_with_a_broken_link() -> None:
    """Without the leader, the two followers couldn't elect another."""
    leader = start(relays=True).leader()
    ends = {member.id for member in followers()}
    cluster.break_links(lambda source, target: REFUSED if {source, target} == ends else 0)
    until(lambda: expect(cluster.etch("member", "restart", "--dry-run").returncode == 1, "the broken link is not seen"))
    for line in ["member", "restart", *PROGRAM], ["member", "replace", leader.name], ["defrag", "--rolling"]:
        Run(*line).ends(1, "no leader could be elected")


@walk
def restart_with_a_late_failure() -> None:
    """The first member crashes and is started again, as by systemd."""
    start()
    run = Run("member", "restart", *PROGRAM, watches=True).until("stays up for 30s")
    member = named(run.restarted[0])
    restart(member)
    run.ends(1, f"{member.name} has restarted again")
    expect(run.restarted == [member.name] and member.name in run.next_line(), run.text)
    member.await_service()


@walk
def restart_watches_each_member() -> None:
    start()
    run = Run("member", "restart", "--watch-time", "12s", *PROGRAM).ends()
    expect(re.findall(r"stays up for (\w+)", run.text) == ["12s", "4s", "4s"], run.text)
    run = Run("member", "restart", "--watch-time", "5m", *BRIEFLY, *PROGRAM).until("is back")
    member = named(run.restarted[0])
    member.kill()
    expect(run.ends(1, f"{member.name} did not stay up").restarted == [member.name], run.text)
    expect("5m0s" in run.next_line(), run.text)
    revive(member)


@walk
def restart_when_the_next_member_fails() -> None:
    start()
    pair = followers()
    run = Run("member", "restart", *(member.name for member in pair), *BRIEFLY).until("restart .* now")
    first, second = pair if f"restart {pair[0].name} on" in run.text else pair[::-1]
    second.kill()
    first.kill()
    first.start()
    expect(not run.ends(1, f"{second.name} does not answer").restarted, run.text)
    revive(second)


@walk
def restart_with_too_small_a_quota() -> None:
    start(has_writer=False)
    first, second = followers()
    run = Run("member", "restart", first.name, second.name).until(f"restart {first.name} on")
    restart(first, "--quota-backend-bytes", "8000")
    expect(second.name not in run.ends(1, "its quota is now").restarted, run.text)
    restart(first, "--quota-backend-bytes", "0")
    first.await_service()
    start_writer()


@walk
def restart_without_the_data() -> None:
    member = start(size=1, has_writer=False).members[0]
    member.put("/lost")
    run = Run("member", "restart").until("restart m1 on")
    member.discard()
    member.start()
    run.ends(1, "its revision went back from 2 to 1")
    start_writer()


@walk
def restart_as_a_new_cluster() -> None:
    start(has_writer=False)
    member, second = followers()
    others = [second, cluster.leader()]
    run = Run("member", "restart", member.name, second.name, *PROGRAM).until("turn of")
    # They would exit on learning of their removal.
    for other in others:
        other.kill()
    cluster.members = [member]
    restart(member, "--force-new-cluster")
    member.await_service()
    (cluster.desk / f"{member.name}.done").touch()
    run.ends(1, "the member list no longer includes")
    expect("--force-new-cluster" in run.text and "run: " not in run.text, run.text)
    start_writer()


@walk
def with_a_link_that_drops_packets() -> None:
    """A leadership transfer would cut off the other follower."""
    leader = start(relays=True).leader()
    ends = {member.id for member in followers()}
    cluster.break_links(lambda source, target: DROPPED if {source, target} == ends else 0)
    until(lambda: expect("link-down" in cluster.etch("health", "-w", "json").stdout, "the link is not reported"))
    for line in ["member", "restart", leader.name, *BRIEFLY, *PROGRAM], ["member", "replace", leader.name, *BRIEFLY]:
        run = Run(*line).ends(1, "no leader could be elected")
        expect("transferred" not in run.text, run.text)


# MARK: Replacing

@walk
def replace_dead() -> None:
    start()
    dead = followers()[0]
    dead.kill()
    Run("member", "replace", dead.name, joining=dead).ends()
    expect_voters()


@walk
def replace_the_leader() -> None:
    """It is the only endpoint."""
    leader = start().leader()
    cluster.endpoints = [leader.url]
    Run("member", "replace", f"{leader.id:x}", joining=leader).ends(0, "transferred leadership")
    expect_voters()


@walk
def replace_interrupted() -> None:
    leader = start().leader()
    line = ["member", "replace", leader.name]
    Run(*line).until("transferred leadership").interrupt()
    Run(*line).until("removed|is assumed to be").interrupt()
    run = Run(*line, joining=leader).until("CLUSTER_STATE").interrupt()
    run.settings["--initial-cluster-state"] = "existing"
    run.start_joining()
    until(lambda: expect(leader.name in [row["name"] for row in listed()], "not started"))
    Run(*line).ends(0, "promoted instead of replaced")
    expect_voters()
    # As after a kill between the removal and the addition.
    until(lambda: cluster.run("member", "remove", leader.name))
    run = Run(*line, leader.peer_url).ends(1, "--wait")
    Run(*run.next_line(), joining=leader).ends()
    expect_voters()


def move(old: Member, *steps: str) -> None:
    new = elsewhere(old.name)
    line = ["member", "replace", old.name, new.peer_url]
    cluster.members.append(new)
    for step in steps:
        Run(*line).until(step).interrupt()
    Run(*line, joining=new).ends()
    cluster.members.remove(old)
    old.kill()
    expect_voters()
    Run(*line).ends(1, "already")


@walk
def replace_elsewhere() -> None:
    move(start().leader(), "added", "CLUSTER_STATE")
    dead = followers()[0]
    dead.kill()
    move(dead, "added")


@walk
def replace_elsewhere_after_the_promotion() -> None:
    old, new = start().members[0], elsewhere("m1")
    cluster.members.append(new)
    run = Run("member", "replace", "m1", new.peer_url, joining=new).until("CLUSTER_STATE").interrupt()
    run.settings["--initial-cluster-state"] = "existing"
    run.start_joining()
    until(lambda: cluster.run("member", "promote", re.search(r"learner with ID (\w+)", run.text)[1]))
    new.await_service()
    Run("member", "replace", "m1", new.peer_url).ends(0, "removed m1")
    cluster.members.remove(old)
    old.kill()
    expect_voters()


@walk
def replace_the_only_member() -> None:
    start(size=1)
    Run("member", "replace", "m1").ends(1, "specify a new peer URL")
    move(cluster.members[0])


@walk
def replace_with_a_second_failure() -> None:
    start()
    first, second = followers()
    second.kill()
    Run("member", "replace", first.name).ends(1, f"{second.name} does not answer")
    Run("member", "remove", first.name).ends(1, "would cost the quorum")
    Run("move-leader", second.name).ends(1, "cannot transfer leadership")
    revive(second)
    run = Run("member", "replace", first.name, *BRIEFLY).until("CLUSTER_STATE")
    second.kill()
    run.ends(1, f"{second.name} does not answer")
    revive(second)
    Run(*run.next_line(), "--wait-timeout", "10m", joining=first).ends()
    expect_voters()


@walk
def replace_corrupt() -> None:
    bad = start(has_writer=False).members[2]
    bad.ask("maintenance/alarm", {"action": "ACTIVATE", "alarm": "CORRUPT", "memberID": str(bad.id)})
    Run("member", "replace", bad.name, joining=bad).ends(0, "alarm disarm")
    cluster.run("alarm", "disarm")
    start_writer()
    expect_voters()


def start_with_a_corrupt_leader() -> Member:
    """All members have the same revision, but the leader has a different value."""
    global cluster
    # The corrupt member must remain the leader even if a busy machine stalls it.
    cluster = Cluster(given.etch, [given.etcd], flags=["--election-timeout", 5000])
    corrupt = cluster.members[2]
    for member in cluster.members:
        value = "wrong" if member is corrupt else "right"
        spawn([given.etch, "--nodes", 1, "-c", f"put key {value}", "-c", f"snapshot save {member.name}.db"],
              cwd=cluster.desk, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).wait()
        cluster.run("snapshot", "restore", f"{member.name}.db", "--name", member.name, "--data-dir", member.folder,
                    "--initial-cluster", cluster.initial(), "--initial-advertise-peer-urls", member.peer_url)
    cluster.start().leader().ask("maintenance/transfer-leadership", {"targetID": str(corrupt.id)})
    start_writer()
    return corrupt


@walk
def replace_under_a_corrupt_leader() -> None:
    start_with_a_corrupt_leader()
    for line in ["member", "replace", "m2"], ["member", "add", "m4", elsewhere("m4").peer_url, "--wait"]:
        run = Run(*line, *BRIEFLY).ends(1, "which may be corrupt")
        expect("member replace m3" in run.text, run.text)
    Run("member", "replace", "m3", "--dry-run").ends()
    Run("member", "restart", "--dry-run").ends(0, "warning: the data on m3 differs")
    expect_voters()


@walk
def replace_the_corrupt_leader() -> None:
    corrupt = start_with_a_corrupt_leader()
    Run("member", "replace", corrupt.name, joining=corrupt).ends()
    expect_voters()
    expect(corrupt.ask("kv/range", {"key": encoded("key")})["kvs"][0]["value"] == encoded("right"), "still corrupt")


@walk
def replace_with_wrong_settings() -> None:
    start(has_writer=False)
    member = followers()[0]
    run = Run("member", "replace", member.name, joining=member).until("CLUSTER_STATE")
    member.discard()
    member.start("--initial-cluster", f"{member.name}={member.peer_url}")
    run.until(f"a separate cluster is running at {member.url}").until("its old data directory")
    run.obey('ETCD_INITIAL_CLUSTER_STATE="existing"')
    run.ends()
    start_writer()
    expect_voters()


@walk
def add_with_the_wrong_scheme() -> None:
    start(size=1)
    line = ["member", "add", "m2", f"https://127.0.0.1:{free_port()}", "--learner"]
    for flags in ["--wait", "--dry-run"], []:
        Run(*line, *flags).ends(0, "uses https, but the other members use http")


@walk
def replace_foreign() -> None:
    stray = start().members[2]
    stray.discard()
    stray.start("--initial-cluster", f"{stray.name}={stray.peer_url}", "--initial-cluster-token", "other")
    writer.is_writing = False
    writer.thread.join()
    # The others may have lost their leader.
    for member in cluster.members:
        member.await_service()
    cluster.endpoints.reverse()
    Run("member", "replace", stray.name, joining=stray).ends()
    start_writer()
    expect_voters()


@walk
def add() -> None:
    start(size=1)
    for name in "m2", "m3":
        new = Member(cluster, name)
        Run("member", "add", name, new.peer_url, "--wait").until("added").interrupt()
        Run("member", "add", name, new.peer_url, "--wait", joining=new).ends()
        cluster.members.append(new)
    expect_voters()


@walk
def with_a_learner() -> None:
    learner = Member(start(), "m4")
    Run("member", "add", "m4", learner.peer_url, "--wait", "--learner", joining=learner).ends(0, "is a learner")
    Run("member", "replace", "m1").ends(1, "member promote m4")
    Run("defrag", "--rolling").ends(0, "m4 will be skipped")
    cluster.members.append(learner)
    expect(len(Run("member", "restart", *PROGRAM).ends().restarted) == 4, "the learner was left out")
    Run("member", "add", "m4", learner.peer_url, "--wait").ends()
    expect_voters()


@walk
def remove_the_endpoint() -> None:
    old = start().members[0]
    cluster.endpoints = [old.url]
    time.sleep(6)
    Run("member", "remove", old.name).ends()
    cluster.members.remove(old)
    old.kill()


@walk
def with_logins_and_tls() -> None:
    start(tls=True, has_writer=False, flags=["--bcrypt-cost", 4]).enable_authentication()
    cluster.endpoints = [cluster.members[0].url]
    cluster.options += ["--user", "joe:secret"]
    for line in ["member", "restart", *PROGRAM], ["member", "replace", "m1"], ["defrag", "--rolling"]:
        Run(*line).ends(1, "root")
    cluster.options[-1] = "root:secret"
    Run("member", "restart", *PROGRAM).ends()
    Run("defrag", "--rolling").ends()
    Run("member", "replace", "m1", joining=cluster.members[0]).ends()
    cluster.run("auth", "disable")
    cluster.headers, cluster.options = {}, cluster.options[:-2]
    start_writer()
    expect_voters()


@walk
def add_a_stopped_member_again() -> None:
    start()
    member = followers()[0]
    member.kill()
    run = Run("member", "add", member.name, member.peer_url, "--wait", "--wait-timeout", "3s").ends(1, member.name)
    expect("added" not in run.text, run.text)
    revive(member)


# MARK: Defragmenting

@walk
def defragment() -> None:
    leader = start().leader()
    cluster.endpoints = [leader.url]
    add_history(50)
    compact()
    run = Run("defrag", "--rolling").ends()
    expect(run.text.count("Finished") >= 1, run.text)


@walk
def defragment_interrupted() -> None:
    start()
    add_history()
    compact()
    finished = ""
    for step in "defragmenting", "Finished", "transferred leadership":
        run = Run("defrag", "--rolling")
        # A defragmentation may be quicker than the signal.
        if any(re.match(step, line) for line in run):
            run.process.send_signal(signal.SIGINT)
        list(run)
        finished += run.text
        for member in cluster.members:
            member.await_service()
    Run("defrag", "--rolling").ends()
    expect(all(size_of(member) < 5_000_000 for member in cluster.members), finished)


@walk
def defragment_with_a_second_failure() -> None:
    start()
    first, second = followers()
    second.kill()
    Run("defrag", "--rolling").ends(1, "cannot defragment now")
    revive(second)
    # Without this folder, the copy can't be written, as on a full disk.
    for member in cluster.members:
        (member.folder / "member/snap").rename(member.folder / "member/snap.away")
    writer.is_writing = False
    writer.thread.join()
    run = Run("defrag", "--rolling")
    list(run)
    expect(run.text.count("defragmenting m") == 1 and "could not be defragmented" in run.text, run.text)
    for member in cluster.members:
        (member.folder / "member/snap.away").rename(member.folder / "member/snap")
    member = named(re.search(r"defragmenting (m\d)", run.text)[1])
    Run("member", "restart", member.name, *PROGRAM).ends()
    Run(*run.next_line()).ends()
    start_writer()


@walk
def defragment_during_a_backup() -> None:
    member = start(size=1).members[0]
    if is_etch(member):
        print("skipped, because a backup doesn't block etch's server")
        return
    for _ in range(30):
        until(lambda: member.put("/history", "x" * 1_000_000))
    # The response is too large for the buffers on its way, so the backup stalls.
    with contextlib.closing(member.connect(60)) as backup:
        backup.request("POST", "/v3/maintenance/snapshot", "{}")
        with backup.getresponse():
            expect("backup-running" in cluster.etch("status", "-w", "json").stdout, "the backup is not reported")
            run = Run("defrag", "--rolling").until("waiting: m1 is sending a backup|defragmenting m1")
            expect("defragmenting m1" not in run.text, run.text)
    run.ends(0, "Finished")


def hold_defragmentations() -> dict[str, Process]:
    """Each member hangs in its defragmentation until its tracer, which is listed under its URL, is killed."""
    return {member.url: member.inject("rename,renameat,renameat2", "delay_enter=600s") for member in cluster.members}


def is_etch(member: Member) -> bool:
    return member.metric("go_goroutines") == 0


@walk
def defragment_past_the_timeout() -> None:
    if is_etch(start().members[0]):
        print("skipped, because a defragmentation doesn't block etch's server")
        return
    tracers = hold_defragmentations()
    run = Run("defrag", "--cluster", "--command-timeout", "2s")
    for _ in cluster.members:
        url = re.findall(r"waiting for (\S+),", run.until("waiting for").text)[-1]
        # This takes as long as a request to the next member would take to block it.
        alone = Run("--endpoints", url, "defrag", "--command-timeout", "2s").ends(1, "may still be running")
        expect("--rolling" in alone.text and "waiting for" not in alone.text, alone.text)
        for other in cluster.members:
            if other.url != url:
                other.status()
        tracers[url].kill()
    run.ends(1, "3 of 3 members could not be defragmented")


@walk
def defragment_with_a_crash_after_the_timeout() -> None:
    """A member that can't be reached is skipped, but one that never returns from its defragmentation is not."""
    if is_etch(start(size=5).members[0]):
        print("skipped, because a defragmentation doesn't block etch's server")
        return
    unreachable, crashing, *rest = (named(str(row["name"])) for row in listed())
    tracers = hold_defragmentations()
    unreachable.kill()
    run = Run("--endpoints", rest[0].url, "defrag", "--cluster", "--command-timeout", "5s").until(f"waiting for {crashing.url}")
    crashing.kill()
    run.ends(1, "did not continue with " + ", ".join(member.url for member in rest))
    expect(run.text.count("Failed to defragment") == 2 and "5 of 5" in run.text, run.text)
    for tracer in tracers.values():
        tracer.kill()
    for member in unreachable, crashing:
        revive(member)


@walk
def defragment_past_the_timeout_as_etcdctl() -> None:
    if is_etch(start().members[0]):
        print("skipped, because a defragmentation doesn't block etch's server")
        return
    link = cluster.desk / "etcdctl"
    link.symlink_to(pathlib.Path(given.etch).resolve())
    tracers = hold_defragmentations()
    done = subprocess.run([link, "--endpoints", cluster.endpoints[0], "defrag", "--cluster", "--command-timeout", "2s"],
                          env=ENVIRONMENT, capture_output=True, text=True, timeout=PATIENCE)
    expect(done.returncode == 1 and done.stderr.count("Failed to defragment") == 3 and "waiting" not in done.stderr, done)
    for tracer in tracers.values():
        tracer.kill()


def fill() -> None:
    with contextlib.suppress(AssertionError):
        while True:
            cluster.members[0].put("/history", "x" * 100_000)


@walk
def fix_nospace_interrupted() -> None:
    start(flags=["--quota-backend-bytes", 20_000_000])
    fill()
    for step in "compacted", "Finished":
        Run("fix", "nospace").until(step).interrupt()
    Run("fix", "nospace").ends()


@walk
def fix_nospace_with_a_member_cut_off() -> None:
    start(flags=["--quota-backend-bytes", 4_000_000], has_writer=False, relays=True)
    fill()
    lone = followers()[0]
    cluster.break_links(lambda *ends: REFUSED if lone.id in ends else 0)
    cluster.endpoints = [lone.url] + [member.url for member in cluster.members if member is not lone]
    until(lambda: expect(not lone.status().get("leader"), "it has a leader"))
    Run("fix", "nospace").ends(0, f"{lone.name} will be skipped")
    cluster.members.remove(lone)
    lone.kill()
    start_writer()


@walk
def fix_nospace_with_room() -> None:
    start(flags=["--quota-backend-bytes", 4_000_000], has_writer=False)
    fill()
    for member in cluster.members:
        member.flags += ["--quota-backend-bytes", 2_000_000_000]
    Run("member", "restart", *PROGRAM).ends()
    Run("fix", "nospace").ends(0, "no compaction is needed")
    cluster.run("get", "/history", "--rev", 2)
    start_writer()


failures = 0
for name in sampling.chosen([name for name in WALKS if name != "upgrade" or given.from_etcd], given):
    began = time.monotonic()
    try:
        WALKS[name]()
        writer.check()
        print(f"{name}: {len(writer.acknowledged)} writes kept, longest pause {writer.longest_pause:.2f} s, "
              f"took {time.monotonic() - began:.0f} s", flush=True)
    except Exception:
        failures += 1
        print(f"{name} has failed: {traceback.format_exc()}{cluster.post_mortem()}", flush=True)
    with contextlib.suppress(NameError):
        writer.is_writing = False
    cluster.end()
sys.exit(1 if failures else 0)
