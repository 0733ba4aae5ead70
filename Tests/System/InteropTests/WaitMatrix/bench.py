"""Three members of etcd in their own network, a numbered writer, and the programs that wait for its writes."""

import argparse
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import threading
import time

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path += [str(TESTS / name) for name in ("Benchmarks", "System/Faults", "Shared/Harness")]
from cluster import Cluster, Member, encoded  # noqa: E402
from network import Network, hardware_address, ip, isolate  # noqa: E402
from pseudo_terminal import PseudoTerminal  # noqa: E402

KEY = "/w/1"
# A script's error begins with its place.
FAILURE = r"Error|ended:|^-c:"
NOTICE = re.compile(rf"not receiving|cannot renew|cannot write|history went back|expired|was lost|{FAILURE}")
RECOVERY = re.compile(r"(changes|lease|destination) again")
DEADLINE = 60


def parser(description):
    isolate()
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--etch", required=True)
    parser.add_argument("--etcd-dir", type=pathlib.Path, required=True, help="has etcd, etcdctl and etcdutl")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--judge-times", action="store_true", help="use the default TTL and fail on delays; needs idle cores")
    return parser


def wait_until(condition, seconds=DEADLINE):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.05)
    return True


class Bench:
    def __init__(self, options, folder):
        self.options, self.folder = options, folder
        self.ttl = 10 if options.judge_times else 20
        self.network = Network([options.etcd_dir / "etcd"], folder, 3)
        self.members = self.network.members
        self.cluster = Cluster(self.members)
        self.destination = Member([options.etcd_dir / "etcd", "--unsafe-no-fsync"], folder / "destination")
        self.destination.start()
        self.destination.await_ready()
        self.clients, self.helpers = [], [self.destination.process]
        # The time and the revision of each acknowledged write, by its number.
        self.writes, self.last_number = {}, 0
        self.healthy = self.members[0]

    def close(self):
        for client in self.clients:
            client.stop()
        for process in self.helpers:
            process.kill()
            process.wait()
        self.cluster.kill()
        self.network.remove()

    def call(self, path, body):
        """Repeats an idempotent call until it succeeds."""
        answers = []
        assert wait_until(lambda: answers.append(self.healthy.ask(path, body)) or answers[-1]), f"{path} keeps failing"
        return answers[-1]

    def put(self, key, value=""):
        return int(self.call("kv/put", {"key": encoded(key), "value": encoded(value)})["header"]["revision"])

    def write(self):
        """Each attempt has its own number, because one that fails may still be applied."""
        def attempt():
            self.last_number += 1
            if answer := self.healthy.ask("kv/put", {"key": encoded(KEY), "value": encoded(f"n{self.last_number:04}")}):
                self.writes[self.last_number] = time.monotonic(), int(answer["header"]["revision"])
            return answer

        assert wait_until(attempt), "the cluster accepts no write"

    def drop_packets(self, member, are_dropped):
        """Between the clients and a member."""
        if are_dropped:
            ip(f"neigh replace {member.host} lladdr {hardware_address(0xff)} dev bridge nud permanent")
            ip(f"-n {member.name} neigh replace 10.0.0.100 lladdr {hardware_address(0xff)} dev eth0 nud permanent")
        else:
            ip(f"neigh delete {member.host} dev bridge")
            ip(f"-n {member.name} neigh delete 10.0.0.100 dev eth0")

    def cut_off(self, member):
        for other in self.members:
            if other is not member:
                self.network.set_route(member, other, is_open=False)
                self.network.set_route(other, member, is_open=False)

    def start(self, member):
        self.cluster.start(member)
        member.await_ready()

    def replace_data(self, restore_flags=None):
        """Starts all members again without data, or else from the snapshot."""
        self.cluster.kill()
        peers = ",".join(f"{member.name}={member.peer_url}" for member in self.members)
        for member in self.members:
            shutil.rmtree(member.folder)
            if restore_flags is not None:
                self.run("etcdutl", "snapshot", "restore", self.folder / "snapshot", "--data-dir", member.folder, "--name",
                         member.name, "--initial-cluster", peers, "--initial-advertise-peer-urls", member.peer_url,
                         *restore_flags)
        for member in self.members:
            self.cluster.start(member)

    def run(self, program, *arguments):
        subprocess.run([self.options.etcd_dir / program, *arguments], check=True, capture_output=True, timeout=DEADLINE)


class Client:
    """A command in one of the modes. `lines` has each line of its output, with the time at which it arrived."""

    def __init__(self, bench, mode, endpoints, line, runs_in_background):
        self.mode, self.lines, self.terminal = mode, [], None
        self.start_time = time.monotonic()
        variables = {"PATH": os.environ["PATH"], "HOME": str(bench.folder), "TERM": "xterm", "NO_COLOR": "1"}
        program = str(bench.options.etcd_dir / "etcdctl") if mode == "etcdctl" else bench.options.etch
        command = [program, "--endpoints", endpoints]
        if mode in ("foreground", "background"):
            self.terminal = PseudoTerminal(command, 200, 50, variables)
            self.process, descriptor = self.terminal.process, self.terminal.outside
            self.terminal.send(line + (" &\r" if mode == "background" else "\r"))
        else:
            if mode == "script":
                command += ["-c", f"{line} &", "-c", "sleep 3600"] if runs_in_background else ["-c", line]
            else:
                command += ["--strict"] * (mode == "single") + line.split()
            self.process = subprocess.Popen(command, env=variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                            stderr=subprocess.STDOUT, start_new_session=True)
            descriptor = self.process.stdout.fileno()
        threading.Thread(target=self.read, args=[os.dup(descriptor)], daemon=True).start()
        bench.clients.append(self)

    def read(self, descriptor):
        try:
            with open(descriptor, errors="replace", newline="\n") as output:
                for line in output:
                    self.note(re.sub(r"\x1b\[[0-9;?]*[a-zA-Z]", "", line).strip().split("\r")[-1])
        except OSError:
            pass

    def note(self, line):
        # The prompt's own notices say nothing about the command.
        if not line.startswith("* "):
            self.lines.append((time.monotonic(), line))

    def time_of(self, pattern):
        return next((when for when, line in self.lines if re.search(pattern, line)), None)

    @property
    def numbers(self):
        """A terminal shows the old value before the new one."""
        return [(when, int(found[-1])) for when, line in self.lines if (found := re.findall(r"\bn(\d{4})\b", line))]

    @property
    def told_since(self):
        """The time of the notice that is in force; None if the command seems to be working."""
        since = None
        for when, line in list(self.lines):
            if RECOVERY.search(line):
                since = None
            elif NOTICE.search(line):
                since = since or when
        return since

    @property
    def has_ended(self):
        return bool(self.time_of(FAILURE)) or self.process.poll() is not None

    def stop(self):
        if self.terminal:
            self.terminal.close()
        elif self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
