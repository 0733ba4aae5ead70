#!/usr/bin/env python3
"""Looks for false alarms: runs `status` and `health` on sound clusters, idle and with ordinary clients, as root and
as a restricted user; directly, through one forwarded port, and 50 ms away. The lead is handed over between the runs.

    sound.py --etch PATH --etcd PATH [--runs N]     N runs of both commands in each of the 12 settings
"""

import argparse
import collections
import contextlib
import http.client
import itertools
import json
import sys
import time

from stage import Cluster, Member, Relay, background, encoded, free_port, until

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--etch", required=True)
parser.add_argument("--etcd", required=True, help="the members' program: etcd, or etch under that name")
parser.add_argument("--runs", type=int, default=5)
given = parser.parse_args()


def use_other_features(member: Member, connection: http.client.HTTPConnection) -> None:
    """Watches, locks, reads and loses a compare-and-swap. One lease expires, and another is revoked twice."""
    keys = {"key": encoded("/load/"), "range_end": encoded("/load0")}
    watch = member.connect(60)
    watch.request("POST", "/v3/watch", json.dumps({"create_request": keys}), member.cluster.headers)
    watch.getresponse().readline()
    member.ask("lease/grant", {"TTL": 2}, connection)
    lease = {"ID": member.ask("lease/grant", {"TTL": 60}, connection)["ID"]}
    member.ask("lock/lock", {"name": encoded("/lock"), "lease": lease["ID"]}, connection)
    member.ask("lease/keepalive", lease, connection)
    member.ask("kv/range", keys, connection)
    member.ask("kv/txn", {"compare": [{"key": encoded("/load/0"), "target": "VERSION", "version": 0}]}, connection)
    member.ask("lease/revoke", lease, connection)
    watch.close()
    counts["locks"] += 1
    with contextlib.suppress(AssertionError):
        member.ask("lease/revoke", lease, connection)


def write(member, writing):
    connection = member.connect(60)
    for number in itertools.takewhile(lambda _: writing, itertools.count()):
        try:
            revision = member.put(f"/load/{number % 50}", "x" * 500, connection)["header"]["revision"]
            if number % 100 == 99:
                member.ask("kv/compaction", {"revision": int(revision) - 20}, connection)
            if number % 10 == 9:
                use_other_features(member, connection)
            counts["writes"] += 1
        except (AssertionError, OSError):
            connection = member.connect(60)
        time.sleep(0.02)


def look(cluster, command, setting):
    report = cluster.report(command)
    # That a release has known faults is true.
    alarms = [found for found in report["findings"] if found["severity"] != "note" and found["code"] != "faulty-release"]
    counts[command] += 1
    counts.update(f"not checked: {check}" for check in {gap["check"] for gap in report.get("not_checked", [])})
    counts.update(f"note: {found['code']}" for found in report["findings"] if found not in alarms)
    if alarms or report["verdict"] != "healthy":
        counts["false alarms"] += 1
        print(f"{command}, {setting}: {alarms or report}", flush=True)


def run(cluster, view):
    for is_busy in False, True:
        writing = [True] if is_busy else []
        writer = background(write, cluster.members[1], writing)
        for user, number in itertools.product(["root", "joe"], range(given.runs)):
            heir = cluster.members[number % 3]
            until(lambda heir=heir: cluster.leader().ask("maintenance/transfer-leadership", {"targetID": heir.id}))
            cluster.options = ["--user", f"{user}:secret"]
            for command in "status", "health":
                look(cluster, command, f"as {user}, {view}, {'with clients' if is_busy else 'idle'}")
        writing.clear()
        writer.join()
    counts["clusters"] += 1


def start(view):
    cluster = Cluster(given.etch, [given.etcd], flags=["--bcrypt-cost", 4, "--auth-token-ttl", 3600]).start()
    if view == "forwarded":
        cluster.forward(cluster.members[0])
    cluster.enable_authentication()
    if view == "far":
        cluster.endpoints = [
            f"127.0.0.1:{Relay(free_port(), [member.port], fault=lambda *_: 0.025).port}" for member in cluster.members]
    return cluster


counts = collections.Counter()
clusters = {view: start(view) for view in ("direct", "forwarded", "far")}
for thread in [background(run, cluster, view) for view, cluster in clusters.items()]:
    thread.join(timeout=600 * given.runs)
print(dict(counts))
sys.exit(1 if counts["false alarms"] or counts["clusters"] != len(clusters) else 0)
