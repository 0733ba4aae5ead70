#!/usr/bin/env python3
"""Looks for false alarms: runs `status` and `health` on a sound cluster, idle and under writes and compactions, as root
and as a restricted user, directly and through one forwarded port.

    sound.py --etch PATH --etcd PATH [--runs N]     N runs of both commands in each of the 8 settings
"""

import argparse
import collections
import itertools
import sys
import time

from stage import Cluster, background

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--etch", required=True)
parser.add_argument("--etcd", required=True, help="the members' program: etcd, or etch under that name")
parser.add_argument("--runs", type=int, default=9)
given = parser.parse_args()


def write(member, writing):
    connection = member.connect(60)
    for number in itertools.takewhile(lambda _: writing, itertools.count()):
        try:
            revision = member.put(f"/load/{number % 50}", "x" * 500, connection)["header"]["revision"]
            if number % 100 == 99:
                member.ask("kv/compaction", {"revision": int(revision) - 20}, connection)
            counts["writes"] += 1
        except (AssertionError, OSError):
            connection = member.connect(60)
        time.sleep(0.005)


counts = collections.Counter()
for is_forwarded in False, True:
    cluster = Cluster(given.etch, [given.etcd], flags=["--bcrypt-cost", 4, "--auth-token-ttl", 3600]).start()
    if is_forwarded:
        cluster.forward(cluster.members[0])
    cluster.enable_authentication()
    for is_busy in False, True:
        writing = [True] if is_busy else []
        writer = background(write, cluster.members[1], writing)
        for user, _ in itertools.product(["root", "joe"], range(given.runs)):
            cluster.options = ["--user", f"{user}:secret"]
            for command in "status", "health 2s":
                report = cluster.report(command)
                alarms = [found for found in report["findings"] if found["severity"] != "note"]
                counts[command.split()[0]] += 1
                counts.update(f"not checked: {check}" for check in {gap["check"] for gap in report.get("not_checked", [])})
                counts.update(f"note: {found['code']}" for found in report["findings"] if found not in alarms)
                if alarms or report["status"] != 0:
                    counts["false alarms"] += 1
                    print(f"{command} as {user}, forwarded {is_forwarded}, busy {is_busy}: {alarms or report}", flush=True)
        writing.clear()
        writer.join()
    cluster.end()
print(dict(counts))
sys.exit(1 if counts["false alarms"] else 0)
