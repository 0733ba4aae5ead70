#!/usr/bin/env python3
"""Breaks clusters of real processes while clients use them, and checks that etcd's guarantees hold.

    swift build -c release && Tests/System/Faults/faults.py                     a minute with five members
    Tests/System/Faults/faults.py --members 1 --faults kill --rounds 10         members killed with -9 only

Each round is a new cluster with another seed. Clients put, get, compare, lock and keep leases on all members, and watch each.
Afterwards, no acknowledged write may be missing, the history must be linearizable, watches complete and in order, and all
members must have the same data. Needs Linux with user namespaces, but not root.
"""

import argparse
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time

# The code that starts servers is shared with the benchmarks.
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Benchmarks"))

from clients import Leases, Locks, Registers, Watch
from cluster import Cluster, encoded
from history import Violation, check
from network import Network, isolate
from processes import Failure
from programs import ROOT


class Faults:
    """Each function breaks something, waits, and repairs it."""

    def __init__(self, cluster, network, watches, seed):
        self.cluster, self.network, self.watches, self.random = cluster, network, watches, random.Random(seed)
        self.counts = {}

    def inject(self, kinds):
        """Waits for some writes first, so that each fault has something to destroy."""
        end = time.monotonic() + 10
        revision = self.revision + self.random.randrange(1, 100)
        while self.revision < revision and time.monotonic() < end:
            time.sleep(0.002)
        kind = self.random.choice(kinds)
        self.counts[kind] = self.counts.get(kind, 0) + 1
        getattr(self, kind)()

    @property
    def revision(self):
        return max(len(watch.changes) for watch in self.watches)

    def some(self):
        count = self.random.choice([1, 1, 1, self.random.randint(1, len(self.cluster.members))])
        return self.random.sample(self.cluster.members, min(count, len(self.cluster.members)))

    def kill(self):
        members = self.some()
        for member in members:
            member.kill()
        for member in members:
            time.sleep(self.random.choice([0, 0, self.random.uniform(0, 2)]))
            self.cluster.start(member)

    def pause(self):
        members = self.some()
        for member in members:
            member.process.send_signal(signal.SIGSTOP)
        time.sleep(self.random.uniform(0.05, 4))
        for member in members:
            member.process.send_signal(signal.SIGCONT)

    def partition(self, seconds=None):
        """Cuts some members off from the others, sometimes in one direction only."""
        some, is_one_way = self.some(), self.random.random() < 0.3
        for one in some:
            for other in set(self.cluster.members) - set(some):
                self.network.set_route(one, other, is_open=False)
                if not is_one_way:
                    self.network.set_route(other, one, is_open=False)
        time.sleep(seconds or self.random.uniform(0.5, 6))
        self.network.heal()

    def loss(self):
        """Lets the queue of a member's network card overflow."""
        member = self.random.choice(self.cluster.members)
        rate = self.random.choice([100, 300, 1000])
        subprocess.run(["tc", "-n", member.name, "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", f"{rate}kbit",
                        "burst", "3kb", "limit", "6kb"], check=True)
        time.sleep(self.random.uniform(1, 4))
        subprocess.run(["tc", "-n", member.name, "qdisc", "delete", "dev", "eth0", "root"], check=True)


def await_expiry(member):
    """Waits until the keys of all leases are gone. No client renews them any more."""
    end, left = time.monotonic() + 60, None
    while time.monotonic() < end:
        found = member.ask("kv/range", {"key": encoded("lease/"), "range_end": encoded("lock0"), "count_only": True})
        left = int(found.get("count", 0)) if found else left
        if left == 0:
            return
        time.sleep(0.1)
    raise Violation("the cluster no longer answers" if left is None else f"{left} keys are still there after their leases")


def run(options, seed, folder):
    """One round. Returns a line about it."""
    begun = time.monotonic()
    network = Network([options.etch, "serve", "--log-level", "warn", "--snapshot-count", "500"], folder, options.members)
    cluster = Cluster(network.members)
    leases = [Leases(cluster, seed + number) for number in range(4)]
    clients = leases + [Locks(cluster, seed + number) for number in range(3)]
    clients += [Registers(cluster, seed + number) for number in range(options.clients)]
    watches = [Watch(member) for member in cluster.members]
    for thread in watches + clients:
        thread.start()
    faults = Faults(cluster, network, watches, seed)
    while time.monotonic() < begun + options.seconds:
        faults.inject(options.faults.split(","))
    for client in clients:
        client.stops.set()
    for client in clients:
        client.join(120)
        if client.is_alive():
            raise TimeoutError("a client did not stop within 120 s")
        if client.violation:
            raise client.violation
    cluster.wait(compares_data=True)
    await_expiry(cluster.members[0])
    last = cluster.wait(compares_data=True)
    end = time.monotonic() + 60
    while any(len(watch.changes) + 1 < last and not watch.violation for watch in watches) and time.monotonic() < end:
        time.sleep(0.05)
    for watch in watches:
        watch.stop()
        if watch.violation:
            raise watch.violation
        if len(watch.changes) + 1 < last:
            raise Violation(f"a watch of {watch.member.name} ended at revision {len(watch.changes) + 1} of {last}")
    operations = [operation for client in clients for operation in client.operations]
    revisions = check(operations, watches)
    # Without any, there was nothing to lose.
    puts = sum(operation.what[0] == "put" and operation.revision is not None for operation in operations)
    if puts == 0:
        raise Violation("no write was acknowledged")
    for client in leases:
        client.check(revisions)
    for member in cluster.members:
        member.kill()
    network.remove()
    answered = sum(operation.revision is not None for operation in operations)
    return (f"{answered:,} of {len(operations):,} operations answered, {puts:,} of them puts, {last:,} revisions, "
            f"{faults.counts}, {sum(watch.resumed for watch in watches)} watches resumed")


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--etch", default=str(ROOT / ".build/release/etch"))
    arguments.add_argument("--members", type=int, default=5)
    arguments.add_argument("--clients", type=int, default=5, help="that read and write registers")
    arguments.add_argument("--faults", default="kill,pause,partition,loss")
    arguments.add_argument("--rounds", type=int, default=1)
    arguments.add_argument("--seconds", type=int, default=60, help="for each round")
    arguments.add_argument("--seed", type=int, default=1, help="of the first round")
    options = arguments.parse_args()
    isolate()
    for seed in range(options.seed, options.seed + options.rounds):
        folder = tempfile.mkdtemp()
        try:
            print(f"seed {seed}: {run(options, seed, pathlib.Path(folder))}", flush=True)
        except (Violation, Failure) as violation:
            sys.exit(f"seed {seed}: {violation}\ndata and logs: {folder}")
        shutil.rmtree(folder)


if __name__ == "__main__":
    main()
