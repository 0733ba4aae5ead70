#!/usr/bin/env python3
"""Checks that a command that waits is either current or says that it isn't.

Each round starts a cluster and a sample of the cases, injects one fault, and keeps it until every command has shown the
writes made meanwhile or has admitted that it can't. Then the fault ends, and every command must catch up or have failed.
"""

import collections
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import cases
from bench import Bench, parser, wait_until
from cluster import free_port

NGINX = """user root root; daemon off; master_process off; pid pid; events {{}}
http {{ access_log off; client_body_temp_path a; proxy_temp_path b; fastcgi_temp_path c; uwsgi_temp_path d; scgi_temp_path e;
  server {{ listen 127.0.0.1:{port} http2; location / {{ grpc_pass grpc://{member}; }} }} }}
"""
HAPROXY = """global
  maxconn 200
listen etcd
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
  bind 127.0.0.1:{port} proto h2
  server member {member} proto h2
"""


class Fault:
    """Clients with one endpoint use the victim, and the others try it first. It is a follower."""

    loses_history = False
    # No command may end, and no lock may be lost.
    is_harmless = False
    seconds_to_tell = 10

    def __init__(self, bench):
        self.bench, self.leader = bench, bench.cluster.leader()
        self.victim, self.follower = [member for member in bench.members if member is not self.leader]
        bench.healthy = self.leader

    def endpoints(self, count):
        return ",".join(member.endpoint for member in [self.victim, self.follower, self.leader][:count])

    def end(self):
        pass


class Restart(Fault):
    def begin(self):
        self.victim.kill()

    def end(self):
        self.bench.start(self.victim)


class NewLeader(Fault):
    is_harmless = True

    def begin(self):
        self.bench.healthy = self.follower
        self.leader.kill()

    def end(self):
        self.bench.start(self.leader)


class CutOff(Fault):
    def begin(self):
        self.bench.cut_off(self.victim)

    def end(self):
        self.bench.network.heal()


class PacketLoss(Fault):
    seconds_to_tell = 16

    def begin(self):
        self.bench.drop_packets(self.victim, True)

    def end(self):
        self.bench.drop_packets(self.victim, False)


class Lag(Fault):
    """The clients move to a member that has yet to apply what they have seen."""

    def begin(self):
        self.follower.process.send_signal(signal.SIGSTOP)
        for _ in range(100):
            self.bench.put("/other", "x" * 100_000)
        self.bench.write()
        self.victim.kill()
        self.follower.process.send_signal(signal.SIGCONT)

    def end(self):
        self.bench.start(self.victim)


class Wipe(Fault):
    loses_history = True
    restore_flags = None

    def __init__(self, bench):
        super().__init__(bench)
        bench.run("etcdctl", "--endpoints", self.leader.endpoint, "snapshot", "save", bench.folder / "snapshot")
        for _ in range(60):
            bench.put("/other")

    def begin(self):
        self.bench.replace_data(self.restore_flags)


class Refill(Wipe):
    """The new history has passed the old revision when the clients return."""

    def begin(self):
        for client in self.bench.clients:
            client.process.send_signal(signal.SIGSTOP)
        super().begin()
        for _ in range(200):
            self.bench.put("/other")
        for client in self.bench.clients:
            client.process.send_signal(signal.SIGCONT)


class Restore(Wipe):
    restore_flags = []


class BumpedRestore(Wipe):
    restore_flags = ["--bump-revision", "1000000", "--mark-compacted"]


class Compaction(Fault):
    """The watched key is quiet while the history is compacted. Then the proxy restarts."""

    is_harmless = True
    RETENTION = 20

    def __init__(self, bench):
        super().__init__(bench)
        self.ports = {"nginx": free_port(), "haproxy": free_port()}
        self.start_proxies()

    def endpoints(self, count):
        return f"127.0.0.1:{self.ports['nginx' if count == 1 else 'haproxy']}"

    def start_proxies(self):
        folder = self.bench.folder
        for name, template in ("nginx", NGINX), ("haproxy", HAPROXY):
            (folder / name).write_text(template.format(port=self.ports[name], member=self.victim.endpoint))
        commands = ["nginx", "-e", "stderr", "-p", folder, "-c", folder / "nginx"], ["haproxy", "-db", "-f", folder / "haproxy"]
        with (folder / "proxies.log").open("a") as log:
            self.proxies = [subprocess.Popen(command, stderr=log) for command in commands]
        self.bench.helpers += self.proxies
        assert wait_until(lambda: all(is_listening(port) for port in self.ports.values())), (folder / "proxies.log").read_text()

    def begin(self):
        revision = [self.bench.put("/other") for _ in range(3)][-1]
        time.sleep(self.RETENTION)
        self.bench.call("kv/compaction", {"revision": revision})
        for proxy in self.proxies:
            proxy.kill()
            proxy.wait()
        self.start_proxies()


def is_listening(port):
    return subprocess.run(["ss", "-Hltn", f"sport = {port}"], capture_output=True, check=True).stdout != b""


FAULTS = [Restart, NewLeader, CutOff, PacketLoss, Lag, Wipe, Refill, Restore, BumpedRestore, Compaction]


def verdict(case, fault, delay):
    """Returns whether the command was right, and what it did."""
    client = case.client
    if not case.is_complete():
        return False, "stayed silent" if client.told_since is None else "did not recover"
    if problem := case.problem(fault):
        return False, problem
    if client.time_of("history went back") and not fault.loses_history:
        return False, "claimed that the history went back"
    if fault.is_harmless and client.has_ended and not isinstance(case, cases.AwaitTimeout):
        return False, "ended without need"
    if delay is None or case.bench.options.judge_times and delay > fault.seconds_to_tell:
        return False, "was silent for too long"
    if client.has_ended and not isinstance(case, cases.AwaitTimeout) or client.time_of("cannot tell"):
        return True, "said so, and ended"
    return True, "said so, and continued" if client.time_of("retrying|history went back") else "stayed current"


def play(bench, fault, plans):
    running = cases.start(bench, [(kind, mode, fault.endpoints(count)) for kind, mode, count in plans])

    def wait_for_all(is_done, seconds):
        def are_done():
            for case in running:
                case.poll()
            return all(is_done(case) for case in running if case.client.mode != "etcdctl")

        wait_until(are_done, seconds)

    fault.begin()
    bench.write()
    for case in running:
        case.act()
    seconds = fault.seconds_to_tell + 2 if bench.options.judge_times else 60
    if bench.options.judge_times:
        # Leases have time to expire, and etcdctl to notice.
        wait_for_all(lambda case: False, seconds)
    wait_for_all(lambda case: not case.due or case.answered_at(), 0 if bench.options.judge_times else seconds)
    delays = [0 if not case.due else case.answered_at() and max(0, case.answered_at() - case.due) for case in running]
    fault.end()
    end = time.monotonic() + (20 if bench.options.judge_times else 60)
    judged = running if bench.options.judge_times else [case for case in running if case.client.mode != "etcdctl"]
    while time.monotonic() < end:
        bench.write()
        if wait_until(lambda: all([case.poll() or case.is_complete() for case in judged]), 4):
            break
    return [(case, *verdict(case, fault, delay), delay) for case, delay in zip(running, delays, strict=True)]


def main():
    arguments = parser(__doc__)
    arguments.add_argument("--cases", type=int, default=9, help="in each round")
    arguments.add_argument("--commands", help="fail unless each of these commands has a case")
    arguments.add_argument("--fault", help="use only this one")
    arguments.add_argument("--etcdctl", action="store_true", help="also report what etcdctl does")
    options = arguments.parse_args()
    if options.commands:
        missing = set(options.commands.split(",")) - {kind.command for kind in cases.KINDS} - cases.WITHOUT_CASE
        assert not missing, f"these commands have no case: {missing}"
    generator = random.Random(options.seed)
    faults = [fault for fault in generator.sample(FAULTS, len(FAULTS)) if options.fault in (None, fault.__name__)]
    counts = collections.Counter()
    for number in range(options.rounds):
        kinds = (generator.sample(cases.KINDS, len(cases.KINDS)) * options.cases)[:options.cases]
        plans = [(kind, generator.choice(cases.modes(kind)), generator.choice([1, 3])) for kind in kinds]
        if options.etcdctl:
            plans += dict.fromkeys((kind, "etcdctl", count) for kind, _, count in plans if kind.has_twin)
        folder = pathlib.Path(tempfile.mkdtemp())
        bench = Bench(options, folder)
        try:
            fault = faults[number % len(faults)](bench)
            for (kind, mode, count), (case, is_right, text, delay) in zip(plans, play(bench, fault, plans), strict=True):
                print(f"{type(fault).__name__:14}{kind.__name__:13}{mode:11}{count}  {'ok ' if is_right else 'BAD'} {text}",
                      f"after {delay:.1f} s" if delay else "", flush=True)
                counts["etcdctl" if mode == "etcdctl" else "etch", is_right, text] += 1
                if not is_right and mode != "etcdctl":
                    print(*(f"    {when - case.client.start_time:5.1f} {line}" for when, line in case.client.lines), sep="\n")
        finally:
            bench.close()
            shutil.rmtree(folder)
    for (program, is_right, text), count in sorted(counts.items()):
        print(f"{program:8}{'ok ' if is_right else 'BAD'} {count:4} {text}")
    return any(program == "etch" and not is_right for program, is_right, _ in counts)


if __name__ == "__main__":
    sys.exit(main())
