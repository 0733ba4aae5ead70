"""The list of cases, and the servers and clients of one case. They all end with the case's namespaces."""

import collections
import functools
import json
import pathlib
import re
import socket
import subprocess
import sys
import threading
import urllib.request

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "WaitMatrix"))
from bench import DEADLINE, Client, wait_until  # noqa: E402
from cluster import LOOPBACK, Cluster, Member, encoded  # noqa: E402
from network import Network  # noqa: E402

Case = collections.namedtuple("Case", "play tier subjects")
CASES = {}
ROOT = "--user root:secret"
JOE = "--user joe:secret"


def case(name, tier="release", has_control=True, **arguments):
    """Registers a function. A case of the merge tier must pass with a debug build on a busy machine."""
    def register(function):
        CASES[name] = Case(functools.partial(function, **arguments), tier, ["etch", "control"] if has_control else ["etch"])
        return function
    return register


def accepts_connections(host, port):
    try:
        socket.create_connection((host, port), DEADLINE).close()
    except ConnectionError:
        return False
    return True


def put(member, key, value):
    member.call("kv/put", {"key": encoded(key), "value": encoded(value)})


def fill(member, count, size):
    """Writes /app/0000 and so on."""
    puts = [{"request_put": {"key": encoded(f"/app/{number:04}"), "value": encoded("x" * size)}} for number in range(count)]
    for start in range(0, count, 20):
        member.call("kv/txn", {"success": puts[start:start + 20]})


def metric(member, pattern):
    """The sum of the samples whose name and labels match."""
    with urllib.request.urlopen(f"{member.url}/metrics", timeout=DEADLINE) as page:
        return sum(map(float, re.findall(rf"^{pattern} (\S+)$", page.read().decode(), re.MULTILINE)))


def count_watchers(member):
    return metric(member, "etcd_debugging_mvcc_watcher_total")


class Command(Client):
    """One command of etch or etcdctl. Its text includes standard error."""

    def __init__(self, deployment, program, endpoints, line):
        self.line, self.is_read = line, threading.Event()
        super().__init__(deployment, program, endpoints, line, runs_in_background=False)

    def read(self, descriptor):
        super().read(descriptor)
        self.is_read.set()

    @property
    def text(self):
        return "\n".join(line for _, line in self.lines)

    def wait(self, seconds=DEADLINE):
        """Returns the exit status."""
        assert self.is_read.wait(seconds), f"`{self.line}` did not end"
        return self.process.wait()

    def result(self, status=0, seconds=DEADLINE):
        assert self.wait(seconds) == status, f"`{self.line}` has status {self.process.returncode} instead of {status}"
        return self.text

    def await_text(self, text, seconds=DEADLINE):
        wait_until(lambda: self.is_read.is_set() or any(text in line for _, line in self.lines), seconds)
        assert text in self.text, f"`{self.line}` did not print {text}"

    def require_only(self, pattern):
        for _, line in self.lines:
            assert re.fullmatch(pattern, line), f"`{self.line}` printed: {line[:300]}"


class Deployment:
    """`server` and `client` are what a case tests: etch, or in the control etcd and etcdctl."""

    def __init__(self, options, is_control):
        self.options, self.is_control = options, is_control
        # This is a private tmpfs, so a busy disk doesn't delay the members.
        self.folder = pathlib.Path("/run/deployment")
        self.folder.mkdir()
        self.etcd = [options.etcd_dir / "etcd"]
        self.server = self.etcd if is_control else [options.etch, "serve"]
        self.client = self.etcdctl if is_control else self.etch
        self.clients = []

    def lay_out(self, command, count=1, uses_ipv6=False):
        """Returns members that are not started yet."""
        self.network = Network(command, self.folder, count, uses_ipv6)
        self.endpoints = ",".join(member.endpoint for member in self.network.members)
        return self.network.members

    def start(self, command, count=1):
        self.cluster = Cluster(self.lay_out(command, count))
        return self.cluster.members

    def start_again(self, member):
        self.cluster.start(member)
        member.await_ready()

    def variant(self, member, name=None, host=None, **settings):
        """Another member in the same namespace."""
        return Member(member.command, self.folder / (name or member.name), host or member.host, (2379, 2380), **settings)

    def start_proxy(self, command, port):
        with (self.folder / "proxy.log").open("w") as log:
            subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log)
        assert wait_until(lambda: accepts_connections(LOOPBACK, port)), "the proxy did not start"
        return f"{LOOPBACK}:{port}"

    def cut_link_between_followers(self):
        self.cluster.wait()
        leader = self.cluster.leader()
        first, second, *_ = [member for member in self.network.members if member.host != leader.host]
        self.network.set_route(first, second, is_open=False)
        self.network.set_route(second, first, is_open=False)

    def enable_authentication(self):
        """Adds root, and joe, who may use only /app/."""
        for line in ("user add root:secret", "user grant-role root root", "user add joe:secret", "role add app",
                     "role grant-permission app readwrite /app/ --prefix", "user grant-role joe app", "auth enable"):
            self.etcdctl(line).result()

    def etch(self, line, endpoints=None):
        return Command(self, "etch", endpoints or self.endpoints, line)

    def etcdctl(self, line, endpoints=None):
        return Command(self, "etcdctl", endpoints or self.endpoints, line)

    def health(self, flags=""):
        """Returns the JSON report, with the exit `status` and the `codes` of the findings."""
        command = self.etch(f"{flags} health -w json")
        status = command.wait(2 * DEADLINE)
        report = next((json.loads(line) for _, line in command.lines if line.startswith("{")), {})
        return {**report, "status": status, "codes": [finding["code"] for finding in report.get("findings", [])]}

    def print_logs(self):
        for log in sorted(self.folder.glob("*.log")):
            print(f"  {log.name}", *(line[:200] for line in log.read_text(errors="replace").splitlines()[-3:]), sep="\n    ")
        for client in self.clients[-6:]:
            lines = [f"{when - client.start_time:5.1f} {line[:1000]}" for when, line in client.lines[-8:]]
            print(f"  {client.mode} {client.line[:200]} (status {client.process.poll()})", *lines, sep="\n    ")
