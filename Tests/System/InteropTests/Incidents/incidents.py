#!/usr/bin/env python3
"""Stages incidents on real processes. Each checks that the cause and the member are named, runs the remedy as it is
printed, does by hand what no command can, and checks that the finding is gone and writes work.

    incidents.py --etch PATH --etcd PATH [--seed N] [--count N] [--show] [INCIDENT…]
"""

import argparse
import contextlib
import http.client
import os
import random
import re
import shutil
import signal
import ssl
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from subprocess import DEVNULL

from stage import OF_THE_MACHINE, Cluster, Relay, background, encoded, free_port, spawn, until

# stage has added its folder to the path.
import sampling

INCIDENTS = {}
QUOTA = ["--quota-backend-bytes", 2_000_000]


def incident(function):
    INCIDENTS[function.__name__.replace("_", "-")] = function


def start(**options):
    global cluster
    cluster = Cluster(given.etch, [given.etcd], **options)
    return cluster.start()


def follower():
    leader = cluster.leader()
    return chance.choice([member for member in cluster.members if member is not leader])


def others(member):
    return [other for other in cluster.members if other is not member]


def expect(command, code, member=None, verdict=None, text="", after=()):
    """Returns the finding. No fault stands before it but those named."""
    def attempt():
        report = cluster.report(command)
        for finding in report["findings"]:
            if finding["code"] == code and (member is None or finding.get("member") == getattr(member, "name", member)):
                assert text in finding["text"] + finding.get("remedy", ""), report
                assert verdict is None or report["verdict"] == verdict or is_disturbed(report, code), report
                assert finding["severity"] in ("note", "warning") or report["status"] != 0, report
                return finding
            assert finding["severity"] in ("note", "warning") or finding["code"] in {code, *after, *OF_THE_MACHINE}, report
        raise AssertionError(report)

    finding = until(attempt)
    if given.show:
        print(cluster.etch(*command.split()).stdout)
    return finding


def prints(text):
    done = cluster.etch("status")
    assert text in done.stdout, done


def is_disturbed(report, code):
    return any(finding["code"] in OF_THE_MACHINE - {code} for finding in report["findings"])


def follow(finding):
    assert finding["commands"], finding

    def run(line):
        status, printed = cluster.paste(line)
        assert status == 0, printed
        return printed

    # etcd refuses some changes until all members have been connected for five seconds.
    return [until(lambda line=line: run(line)) for line in finding["commands"]]


def is_mended(code, command="status"):
    def attempt():
        report = cluster.report(command)
        assert not any(found["code"] == code and found["severity"] != "note" for found in report["findings"]), report
        assert report["verdict"] == "healthy" or is_disturbed(report, code), report
        cluster.run("put", "mended", "yes")

    until(attempt)


def replace(member, finding):
    assert len(finding["commands"]) == 1, finding
    status, printed = cluster.paste(finding["commands"][0])
    assert status == 0 and f'ETCD_NAME="{member.name}"' in printed, printed


def fill(key=lambda number: "/history", share=None):
    cluster.members[0].fill(key, share and share * QUOTA[1])


def lower_quota():
    """Leaves no doubt that each database is full: how much of the quota the alarm leaves is a matter of chance."""
    for member in cluster.members:
        member.kill()
        member.start("--quota-backend-bytes", QUOTA[1] // 2)


def write_history():
    member = cluster.members[0]
    member.repeat(1200, lambda connection: member.put("/app/state", "x" * 100_000, connection))


# MARK: Space

@incident
def nospace():
    start(flags=QUOTA)
    cluster.endpoints = [chance.choice(cluster.members).url]
    fill()
    leader = cluster.leader()
    printed = follow(expect("status", "nospace-alarm", verdict="unhealthy"))[0]
    finished = [line for line in printed.splitlines() if line.startswith("Finished")]
    assert len(finished) == 3 and (leader.url in finished[-1] or cluster.leader() is not leader), printed
    is_mended("nospace-alarm")


@incident
def nospace_with_a_member_down():
    start(flags=QUOTA)
    fill()
    dead = chance.choice(cluster.members)
    dead.kill()
    follow(expect("status", "nospace-alarm", verdict="unhealthy", after=["member-down"]))
    until(lambda: cluster.run("put", "works", "again"))
    expect("status", "member-down", dead, "degraded")


@incident
def nospace_with_a_learner():
    start(size=1, flags=QUOTA)
    learner = cluster.add("--learner")
    learner.start()
    until(learner.status)
    fill()
    lower_quota()
    finding = expect("status", "nospace-alarm", text="learner, so m2")
    refused = cluster.etch("fix", "nospace")
    assert refused.returncode == 1 and "member promote m2" in refused.stderr, refused
    cluster.run("get", "/history", "--rev", 2)
    follow(finding)
    is_mended("nospace-alarm")


@incident
def nospace_of_live_keys():
    start(size=1, flags=QUOTA)
    fill(lambda number: f"/events/{number}")
    lower_quota()
    expect("health 0.1s", "nospace-alarm", text="space is used by current keys (/events/")
    refused = cluster.etch("fix", "nospace")
    assert refused.returncode == 1 and "/events/" in refused.stderr, refused
    cluster.run("del", "--prefix", "/events/")
    cluster.run("fix", "nospace")
    is_mended("nospace-alarm")


@incident
def nospace_through_a_forwarded_port():
    start(flags=QUOTA).forward(chance.choice(cluster.members))
    is_mended("member-down")
    fill()
    expect("status", "nospace-alarm")
    refused = cluster.etch("fix", "nospace")
    assert refused.returncode == 1 and "cannot be reached from this machine" in refused.stderr, refused
    cluster.run("get", "/history", "--rev", 3)
    cluster.endpoints = [f"127.0.0.1:{Relay(free_port(), [member.port]).port}" for member in cluster.members]
    cluster.run("fix", "nospace")
    is_mended("nospace-alarm")


@incident
def quota_nearly_reached():
    start(flags=QUOTA)
    fill(share=0.88)
    follow(expect("status", "quota", text="% of its quota"))
    is_mended("quota")


@incident
def fragmentation():
    if given.etcd_is_etch:
        return "does not apply: etch's database is its last checkpoint"
    start()
    write_history()
    cluster.run("compaction", cluster.members[0].status()["header"]["revision"], "--physical", "--command-timeout", "1m")
    cluster.endpoints = [chance.choice(cluster.members).url]
    for number in range(3):
        time.sleep(0.2)
        cluster.run("put", "frees", number)
    follow(expect("status", "fragmentation"))
    is_mended("fragmentation")


@incident
def never_compacted():
    start()
    write_history()
    follow(expect("health 1s", "uncompacted-history", text="never compacted"))
    is_mended("uncompacted-history", "health 1s")
    assert all(row["size"] < 30e6 for row in cluster.report("status")["members"])


@incident
def churning_key():
    member, writing = chance.choice(start().members), [True]

    def write():
        connection = member.connect()
        while writing:
            member.put("/locks/busy", over=connection)

    writer = background(write)
    assert "/locks/busy" in follow(expect("health 2s", "hot-key", text="/locks/busy"))[0]
    writing.clear()
    writer.join()
    assert "hot-key" not in str(cluster.report("health 1s"))


@incident
def lease_leak():
    member = chance.choice(start().members)
    member.repeat(10_000, lambda connection: member.ask("lease/grant", {"TTL": 3600}, connection))
    listed = follow(expect("health 1s", "lease-leak", text="10000 leases"))[0]
    assert len(listed.splitlines()) >= 10_000
    leases = member.ask("lease/leases")["leases"]
    member.repeat(10_000, lambda connection: member.ask("lease/revoke", leases.pop(), connection))
    is_mended("lease-leak", "health 1s")


@incident
def watcher_leak():
    member = chance.choice(start().members)
    (cluster.desk / "leak").write_text("watch /leak &\n" * 1000 + "sleep 10m\n")
    command = [given.etch, "--endpoints", member.url, "-f", cluster.desk / "leak"]
    clients = [spawn(command, stdout=DEVNULL, stderr=DEVNULL) for _ in range(8)]
    expect("health 1s", "watcher-leak", member, text="8000 watchers")
    for client in clients:
        client.kill()
    is_mended("watcher-leak", "health 1s")


# MARK: Members

@incident
def one_endpoint_given():
    dead = chance.choice(start().members)
    cluster.endpoints = [chance.choice(others(dead)).url]
    until(lambda: prints("can tolerate 1 more failure"))
    dead.kill()
    expect("status", "member-down", dead, "degraded")
    until(lambda: prints("the cluster cannot tolerate another member failure"))
    assert any("leader" not in row and row["name"] == dead.name for row in cluster.report("status")["members"])
    assert dead.url in cluster.run("top", "0.1", "--count", 1)
    dead.start()
    is_mended("member-down")


@incident
def member_down_behind_a_forwarded_port():
    dead = chance.choice(start().members)
    cluster.forward(chance.choice(others(dead)))
    is_mended("member-down")
    until(lambda: prints("can tolerate at most 1 more failure"))
    dead.kill()
    expect("status", "member-down", dead, "degraded")


@incident
def member_down_behind_a_balancer():
    dead = chance.choice(start().members)
    cluster.forward(*cluster.members)
    is_mended("member-down")
    for _ in range(4):
        report = cluster.report("status")
        assert report["verdict"] == "healthy" and "quota" in report["members"][0], report
    dead.kill()
    expect("status", "member-down", dead, "degraded")


@incident
def frozen_member():
    frozen = chance.choice(start().members)
    cluster.endpoints = [chance.choice(others(frozen)).url]
    frozen.process.send_signal(signal.SIGSTOP)
    assert cluster.report("status --command-timeout 1s")["status"] == 5
    expect("status --command-timeout 2s", "member-down", frozen, "degraded", "check the member's log")


@incident
def unstarted_member():
    start().add()
    finding = expect("status", "member-unstarted", verdict="degraded", text=cluster.members[3].peer_url)
    follow({"commands": re.findall("`(.*)`", finding["remedy"])})
    is_mended("member-unstarted")


@incident
def learner_never_promoted():
    learner = start(size=2).add("--learner")
    learner.start()
    finding = expect("health 0.1s", "idle-learner", learner)
    voters, cluster.endpoints = cluster.endpoints, [learner.url]
    assert expect("status", "only-learner", verdict="unknown")
    cluster.endpoints = voters
    follow(finding)
    is_mended("idle-learner", "health 0.1s")


@incident
def version_skew():
    global cluster
    cluster = Cluster(given.etch, [given.etcd])
    old = chance.choice(cluster.members)
    old.program = [given.old_etcd]
    cluster.start()
    # Among members that run etch, the finding is about those.
    expect("health 0.1s", "mixed-versions", *([] if given.etcd_is_etch else [old]), text="3.5.1")
    expect("health 0.1s", "faulty-release", old)
    old.kill()
    old.program = [given.etcd]
    old.start()
    is_mended("mixed-versions", "health 0.1s")


@incident
def quorum_lost_for_good():
    survivor = chance.choice(start().members)
    until(lambda: cluster.run("put", "kept", "value"))
    survivor.await_service()
    for member in others(survivor):
        member.discard()
    finding = expect("status", "no-quorum", verdict="unhealthy", text="1 of 3 members is up")
    follow(finding)
    assert "value" in cluster.etch("--endpoints", survivor.url, "get", "kept", "--consistency", "s").stdout
    cluster.run("snapshot", "status", "survivor.db")
    survivor.process.terminate()
    survivor.process.wait()
    expect("status", "no-answer", verdict="unhealthy")
    survivor.start("--force-new-cluster")
    cluster.endpoints = [survivor.url]
    is_mended("no-quorum")
    assert "value" in cluster.run("get", "kept")


@incident
def two_clusters():
    stranger = chance.choice(start().members)
    stranger.discard()
    stranger.start("--initial-cluster", f"{stranger.name}={stranger.peer_url}")
    stranger.await_service()
    expect("status", "foreign-cluster", stranger, "unhealthy")
    cluster.endpoints = [chance.choice(others(stranger)).url]
    finding = expect("status", "foreign-cluster", stranger, "unhealthy")
    assert not finding["commands"] and finding["text"].count("has quorum") == 2, finding
    replace(stranger, {"commands": [f"member replace {stranger.name}"]})
    is_mended("foreign-cluster")


def restore_with(right, wrong):
    """Starts a cluster in which one member has had other writes."""
    global cluster
    cluster = Cluster(given.etch, [given.etcd])
    odd = chance.choice(cluster.members)
    for member in cluster.members:
        lines = [f"put key {value}" for value in (wrong if member is odd else right)] + [f"snapshot save {member.name}.db"]
        words = [word for line in lines for word in ("-c", line)]
        spawn([given.etch, "--nodes", "1", *words], cwd=cluster.desk, stdout=DEVNULL, stderr=DEVNULL).wait()
        cluster.run("snapshot", "restore", f"{member.name}.db", "--name", member.name, "--data-dir", member.folder,
                    "--initial-cluster", cluster.initial(), "--initial-advertise-peer-urls", member.peer_url)
    cluster.start()
    return odd


def replace_differing(odd, command):
    cluster.endpoints = chance.choice([cluster.endpoints, [odd.url]])
    finding = expect(command, "data-differs", odd, "unhealthy")
    replace(odd, finding)
    is_mended("data-differs", "health 0.1s")


@incident
def diverged_data():
    replace_differing(restore_with(["old", "new"], chance.choice([["old"], ["old", "new", "newer"]])), "status")


@incident
def diverged_value():
    replace_differing(restore_with(["right"], ["wrong"]), "health 0.1s")


# MARK: Links and disks

@incident
def member_cut_off():
    member = chance.choice(start(relays=True).members)
    cluster.break_links(lambda *ends: None if member.id in ends else 0)
    expect("status", "member-cut-off", member, "degraded")
    cluster.heal()
    is_mended("member-cut-off")


@incident
def member_cut_off_from_a_user():
    member = chance.choice(start(relays=True, flags=["--bcrypt-cost", 4]).members)
    cluster.enable_authentication()
    cluster.options = ["--user", "joe:secret", "--command-timeout", "2s"]
    cluster.endpoints = [member.url, others(member)[0].url]
    cluster.break_links(lambda *ends: None if member.id in ends else 0)
    expect("status", "member-cut-off", member, "degraded")


@incident
def one_way_link():
    start(relays=True)
    member = follower()
    cluster.break_links(lambda source, target: None if source == member.id else 0)
    expect("status", "member-stalled", member, "degraded")
    expect("health 3s", "one-way-link", member, "degraded")
    cluster.heal()
    is_mended("member-stalled")


def slow_down(member):
    cluster.break_links(lambda *ends: 0.2 if member.id in ends else 0)
    return expect("health 3s", "slow-link", member, "degraded")


@incident
def slow_link():
    start(relays=True)
    assert 300 < slow_down(follower())["figure"] < 800
    cluster.heal()
    is_mended("slow-link", "health 2s")


@incident
def slow_link_of_the_leader():
    leader = start(relays=True).leader()
    follow(slow_down(leader))
    assert cluster.leader() is not leader and not slow_down(leader)["commands"]


@incident
def slow_disk():
    start(flags=["--election-timeout", 5000])
    member = chance.choice(cluster.members)
    until(lambda: cluster.run("move-leader", member.name))
    tracer = member.inject("fdatasync,fsync", "delay_exit=600ms")
    finding = expect("health", "slow-disk", member, "degraded")
    assert 550 < finding["figure"] < 900 and cluster.report("health")["findings"][0]["code"] == "slow-disk"
    follow(finding)
    leader = cluster.leader()
    began = time.monotonic()
    leader.put("quick")
    assert leader is not member and time.monotonic() - began < 0.5
    assert not expect("health", "slow-disk", member)["commands"]
    tracer.terminate()
    is_mended("slow-disk", "health 2s")


@incident
def flapping_leader():
    member, flapping = chance.choice(start().members), [True]

    def flap():
        while flapping:
            cluster.etch("move-leader", member.name)
            time.sleep(1.5)
            member.process.send_signal(signal.SIGSTOP)
            time.sleep(2.5)
            member.process.send_signal(signal.SIGCONT)

    flapper = background(flap)
    expect("health 20s", "elections", member, after=["member-down", "member-stalled", "member-cut-off"])
    flapping.clear()
    flapper.join()
    assert expect("health 1s", "elections", text="since it started")["severity"] == "warning"


# MARK: General symptoms

@contextlib.contextmanager
def repeating(step: Callable[[], object], interval: float) -> Iterator[None]:
    """Repeats a step in the background, and ignores the requests that fail."""
    stopped = threading.Event()

    def run() -> None:
        while not stopped.wait(interval):
            with contextlib.suppress(AssertionError, OSError):
                step()

    thread = background(run)
    try:
        yield
    finally:
        stopped.set()
        thread.join()


def expect_warning(command: str, code: str, member: object = None, text: str = "") -> None:
    def attempt() -> None:
        finding = expect(command, code, member, "healthy", text)
        assert finding["severity"] == "warning", finding

    until(attempt)


@incident
def stale_auth_token() -> None:
    member = start(size=1, flags=["--bcrypt-cost", 4]).members[0]
    cluster.enable_authentication()
    cluster.options = ["--user", "root:secret"]
    cluster.headers = {"Authorization": "forgotten.1"}
    with repeating(lambda: member.put("/key"), 0.05):
        expect_warning("health 1s", "failing-requests", member, "Put requests returned the gRPC code Unauthenticated")
    is_mended("failing-requests", "health 0.1s")


@incident
def reads_of_compacted_history() -> None:
    member = chance.choice(start().members)
    member.put("/key")
    member.ask("kv/compaction", {"revision": member.put("/key")["header"]["revision"]})
    with repeating(lambda: member.ask("kv/range", {"key": encoded("/key"), "revision": 2}), 1):
        expect_warning("health", "failing-requests", member, "compacted")


@incident
def occasional_disk_stalls() -> None:
    member = start(size=1).members[0]
    member.inject("fdatasync,fsync", "delay_exit=1500ms:when=10+20")
    expect_warning("health", "long-waits", member, "disk")


@incident
def wrong_client_url() -> None:
    member = chance.choice(start().members)
    url = f"http://127.0.0.1:{free_port()}"
    member.kill()
    member.start("--advertise-client-urls", url)
    member.await_service()
    for entry in member, others(member)[0]:
        cluster.endpoints = [entry.url]
        expect_warning("health 1s", "advertised-url", member, url)


def codes(command: str) -> set[str]:
    return {finding["code"] for finding in cluster.report(command)["findings"]}


@incident
def deleted_data_directory():
    if given.etcd_is_etch:
        return "does not apply: etch checks its own data directory"
    start()
    member = follower()
    assert "data-deleted" not in codes("health 0.1s")
    shutil.rmtree(member.folder / "member")
    finding = expect("health 0.1s", "data-deleted", member, "degraded", "member/snap/db")

    def restart_is_refused() -> None:
        done = cluster.etch("member", "restart", member.name, "--", "false")
        assert done.returncode != 0 and "instead of restarting it" in done.stderr, done

    until(restart_is_refused)
    replace(member, finding)
    is_mended("data-deleted", "health 0.1s")


@incident
def leftover_force_new_cluster():
    if given.etcd_is_etch:
        return "does not apply: etch does not publish its command line"
    member = start(size=1, flags=["--force-new-cluster"]).members[0]
    expect("health 0.1s", "risky-flag", member, "healthy", "--force-new-cluster")


@incident
def prefix_deleted() -> None:
    member = start(size=1).members[0]
    for number in range(110):
        member.put(f"/app/{number}")
    assert "keys-deleted" not in codes("health 0.1s")
    cluster.run("del", "--prefix", "/app/")
    finding = expect("health 0.1s", "keys-deleted", text="from 110 to 0")
    assert follow(finding)[0].count("- /app/") == 110


@incident
def stuck_lock() -> None:
    start(size=1)
    leases = [cluster.run("lease", "grant", 3600).split()[1] for _ in range(3)]
    for lease in leases:
        cluster.run("put", f"/service/{lease}", "address", "--lease", lease)
    assert "lock-waiters" not in codes("health 1s")
    for lease in leases:
        cluster.run("put", f"/job/{lease}", "", "--lease", lease)
    finding = expect("health 1s", "lock-waiters", text="2 clients have been waiting for the lock /job")
    assert "held" in follow(finding)[0]


@incident
def wrong_peer_scheme() -> None:
    start(tls=True)
    member = follower()
    until(lambda: cluster.run("member", "update", member.name, member.peer_url.replace("https", "http")))
    follow(expect("status", "peer-port-closed", member, "degraded", "listens with https"))
    is_mended("peer-port-closed")


@incident
def slow_crash_loop() -> None:
    start()
    member = follower()

    def check_connections() -> None:
        for peer in cluster.members:
            assert peer.metric("etcd_network_active_peers") == 2, f"{peer.name} is not connected to both of its peers"

    for _ in range(9):
        # A member can serve before its peers have connected to it, and they would not notice a crash in that time.
        until(check_connections)
        member.kill()
        member.start()
        member.await_service()
    expect_warning("health 1s", "disconnections", member, "started only")


@incident
def proxy_closes_peer_connections() -> None:
    start(relays=True)
    with repeating(follower().relay.end, 1.5):
        expect("health", "disconnections", text="proxy", after=["link-down"])


# MARK: Certificates, users and metrics

@incident
def server_certificate_expired():
    member = chance.choice(start(tls=True).members)
    cluster.endpoints = [chance.choice(others(member)).url]
    cluster.certify(f"{member.name}-server", -1)
    expect("status", "certificate-expired", member, "degraded", "server certificate")
    cluster.certify(f"{member.name}-server", 90)
    is_mended("certificate-expired", "health 0.1s")


@incident
def client_certificate_expired():
    if given.etcd_is_etch:
        return "does not apply: only etcd's logs are read"
    start(tls=True)
    cluster.run("status")
    assert "rejected-connections" not in codes("health 0.1s")
    member = follower()
    cluster.certify("operator", 90)
    cluster.certify("application", -1)
    cluster.options += ["--cert", "operator.crt", "--key", "operator.key"]
    member.kill()
    member.start("--trusted-ca-file", "ca.crt", "--client-cert-auth")
    context = ssl._create_unverified_context(
        certfile=cluster.desk / "application.crt", keyfile=cluster.desk / "application.key")

    def is_reported() -> None:
        with contextlib.suppress(OSError):
            connection = http.client.HTTPSConnection("127.0.0.1", member.port, timeout=10, context=context)
            connection.request("GET", "/version")
            connection.getresponse()
        assert "rejected-connections" in codes("health 0.1s")

    until(is_reported)
    expect("health 0.1s", "rejected-connections", member, text="the client's certificate has expired")


@incident
def peer_certificate_expired():
    member = chance.choice(start(tls=True).members)
    cluster.certify(f"{member.name}-peer", -1)
    expect("health 0.1s", "certificate-expired", member, "degraded", "peer certificate")
    for other in others(member):
        other.kill()
        other.start()
    expect("status", "certificate-expired", member, "degraded", "peer certificate")
    cluster.certify(f"{member.name}-peer", 90)
    is_mended("certificate-expired", "health 0.1s")


@incident
def certificates_end_soon():
    member = chance.choice(start(tls=True).members)
    names = [f"{member.name}-server", f"{member.name}-peer", "client"]
    for name in names:
        cluster.certify(name, 5)
    cluster.openssl("req -x509 -key ca.key -subj /CN=ca -days 5 -out ending.crt")
    cluster.options = ["--cacert", "ending.crt", "--cert", "client.crt", "--key", "client.key"]
    expect("health 0.1s", "certificate-ending", member, text="expires in 5 days")
    report = cluster.report("health 0.1s")
    texts = [finding["text"] for finding in report["findings"] if finding["code"] == "certificate-ending"]
    assert [re.search(" '(.*?)' ", text)[1] for text in texts] == [*names, "ca"] and report["status"] == 1, report
    for name in names:
        cluster.certify(name, 90)
    cluster.options[1] = "ca.crt"
    is_mended("certificate-ending", "health 0.1s")


@incident
def restricted_user():
    dead = chance.choice(start(flags=QUOTA + ["--bcrypt-cost", 4]).members)
    fill(share=0.82)
    cluster.enable_authentication()
    cluster.options = ["--user", "joe:wrong"]
    expect("status", "not-permitted", verdict="unknown")
    cluster.options = ["--user", "joe:secret"]
    expect("health 0.1s", "quota", verdict="healthy")
    assert "hashes" in [omission["check"] for omission in cluster.report("health 0.1s")["not_checked"]]
    refused = cluster.etch("fix", "nospace")
    assert refused.returncode == 1 and "root" in refused.stderr, refused
    cluster.run("--user", "root:secret", "get", "/history", "--rev", 2)
    dead.kill()
    expect("status", "member-down", dead, "degraded")
    others(dead)[0].kill()
    assert until(lambda: cluster.report("status --command-timeout 1s"))["verdict"] == "unhealthy"


@incident
def other_token_key() -> None:
    global cluster
    cluster = Cluster(given.etch, [given.etcd])
    for name in "shared", "other":
        cluster.openssl(f"genrsa -out {name}.key 2048")
    for member, name in zip(cluster.members, ("shared", "shared", "other"), strict=True):
        member.flags += ["--auth-token", f"jwt,priv-key={name}.key,sign-method=RS256"]
    cluster.start().enable_authentication()
    cluster.endpoints, cluster.options = cluster.endpoints[:1], ["--user", "root:secret"]
    odd = cluster.members[2]
    expect("status", "not-permitted", odd, "unknown", "the same keys in --auth-token")
    odd.kill()
    odd.start("--auth-token", "jwt,priv-key=shared.key,sign-method=RS256")
    is_mended("not-permitted")


@incident
def own_watches() -> None:
    """etch opens watches to identify members that require a login."""
    start().enable_authentication()
    cluster.endpoints = [f"127.0.0.1:{Relay(free_port(), [cluster.members[0].port]).port}"]
    cluster.options = ["--user", "root:secret"]
    report = cluster.report("health 3s")
    assert "heavy-load" not in [finding["code"] for finding in report["findings"]], report


@incident
def metrics_on_another_port():
    global cluster
    if given.etcd_is_etch:
        return "does not apply: etch serves its metrics on every client port"
    cluster = Cluster(given.etch, [given.etcd], size=1)
    member, metrics, http = cluster.members[0], f"http://127.0.0.1:{free_port()}", free_port()
    member.start("--listen-client-http-urls", f"http://127.0.0.1:{http}", "--listen-metrics-urls", metrics)
    member.port = http
    member.await_service()
    assert "metrics" in [omission["check"] for omission in cluster.report("health 0.1s")["not_checked"]]
    assert "no metrics" in cluster.etch("top", "0.1", "--count", 1).stderr
    assert cluster.report(f"health 0.1s --metrics-urls {metrics}")["not_checked"] == []


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--etch", required=True)
parser.add_argument("--etcd", required=True, help="the members' program: etcd, or etch under that name")
parser.add_argument("--old-etcd", help="etcd 3.5.1, for version-skew")
parser.add_argument("--show", action="store_true", help="print each report")
sampling.add_arguments(parser)
given = parser.parse_args()
given.etcd_is_etch = os.path.samefile(given.etch, given.etcd)
failed = []
for name in sampling.chosen(INCIDENTS, given):
    chance, cluster, began = random.Random(f"{given.seed} {name}"), None, time.monotonic()
    try:
        print(f"{name}:", INCIDENTS[name]() or f"passed in {time.monotonic() - began:.0f} s", flush=True)
    except Exception:
        failed.append(name)
        print(f"{name}: FAILED with --seed {given.seed}\n{traceback.format_exc()[-3000:]}", flush=True)
        if cluster:
            print(cluster.post_mortem(), flush=True)
    if cluster:
        cluster.end()
sys.exit(1 if failed else 0)
