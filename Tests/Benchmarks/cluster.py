"""Clusters of real processes, of etch or etcd, and calls to their JSON gateway."""

import base64
import http.client
import json
import pathlib
import shutil
import signal
import ssl
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any, Self

from processes import Command, Failure, cpu_seconds, require

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Shared/Harness"))
from servers import free_port as free_port, is_ready  # noqa: E402

JSON = dict[str, Any]
LOOPBACK = "127.0.0.1"


class Refused(Exception):
    """An error response."""


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decoded(text: str) -> str:
    return base64.b64decode(text).decode()


def prefix_range(prefix: str) -> JSON:
    return {"key": encoded(prefix), "range_end": encoded(prefix[:-1] + chr(ord(prefix[-1]) + 1))}


def address(host: str, port: int) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def ask(connection: http.client.HTTPConnection, path: str, body: JSON) -> JSON:
    connection.request("POST", f"/v3/{path}", json.dumps(body))
    response = connection.getresponse()
    text = response.read()
    if response.status != 200:
        raise Refused(text)
    answer: JSON = json.loads(text)
    return answer


class Member:
    """A server, with its log beside its data folder."""

    process: subprocess.Popen[bytes]

    def __init__(self, command: Command, folder: pathlib.Path, host: str = LOOPBACK, ports: tuple[int, int] | None = None,
                 certificate: pathlib.Path | None = None, listen_host: str | None = None) -> None:
        """The server and its clients share a certificate, if there is one. Its key is beside it, with the extension .key."""
        self.command, self.folder, self.host, self.certificate = command, folder, host, certificate
        self.name, self.log = folder.name, folder.with_suffix(".log")
        self.port, peer_port = ports or (free_port(), free_port())
        self.endpoint, self.peer_url = address(host, self.port), f"http://{address(host, peer_port)}"
        scheme = "https" if certificate else "http"
        self.url = f"{scheme}://{self.endpoint}"
        self.listen_url = f"{scheme}://{address(listen_host or host, self.port)}"
        self.listen_peer_url = f"http://{address(listen_host or host, peer_port)}"

    def start(self, *flags: str) -> None:
        """The first start needs --initial-cluster."""
        self.start_unnamed("--name", self.name, *flags)

    def start_unnamed(self, *flags: str) -> None:
        """For a member with ETCD_NAME in its environment, which conflicts with --name."""
        command = [*self.command, "--data-dir", self.folder, "--listen-client-urls", self.listen_url,
                   "--advertise-client-urls", self.url, "--listen-peer-urls", self.listen_peer_url,
                   "--initial-advertise-peer-urls", self.peer_url, *flags]
        if self.certificate:
            command += ["--client-cert-auth", "--trusted-ca-file", self.certificate, "--cert-file", self.certificate,
                        "--key-file", self.certificate.with_suffix(".key")]
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(list(map(str, command)), stdout=log, stderr=log)

    def require_running(self) -> None:
        if self.process.poll() is not None:
            last = self.log.read_text(errors="replace")[-300:]
            raise Failure(f"{self.name} ended by itself with status {self.process.returncode}; {self.log} ends with {last!r}")

    def await_that(self, condition: Callable[[], object], deed: str, pause: float = 0.01) -> None:
        end = time.monotonic() + 120
        while not condition():
            self.require_running()
            require(time.monotonic() < end, f"{self.name} did not {deed} within two minutes")
            time.sleep(pause)

    def await_ready(self) -> None:
        self.await_that(lambda: is_ready(self.connect(3)), "become ready")

    def stop(self, by: signal.Signals = signal.SIGTERM) -> None:
        self.require_running()
        self.process.send_signal(by)
        self.process.wait(120)

    def kill(self) -> None:
        self.stop(by=signal.SIGKILL)

    def connect(self, timeout: float) -> http.client.HTTPConnection:
        if not self.certificate:
            return http.client.HTTPConnection(self.host, self.port, timeout=timeout)
        context = ssl.create_default_context(cafile=self.certificate)
        context.load_cert_chain(self.certificate, self.certificate.with_suffix(".key"))
        return http.client.HTTPSConnection(self.host, self.port, timeout=timeout, context=context)

    def call(self, path: str, body: JSON, timeout: float = 120) -> JSON:
        connection = self.connect(timeout)
        try:
            return ask(connection, path, body)
        finally:
            connection.close()

    def ask(self, path: str, body: JSON, timeout: float = 3) -> JSON:
        """The response, or an empty one if there is an error or none in time."""
        try:
            return self.call(path, body, timeout)
        except (OSError, http.client.HTTPException, Refused):
            return {}

    def revision(self) -> int:
        return int(self.call("kv/range", {"key": encoded("-")})["header"]["revision"])

    def require_keys(self, prefix: str, count: int) -> None:
        found = int(self.call("kv/range", {**prefix_range(prefix), "count_only": True}).get("count", 0))
        require(found == count, f"{prefix} has {found:,} keys instead of {count:,}")


class Cluster:
    """Members that start together. At the end of a `with` block, they and their folders are gone."""

    def __init__(self, members: list[Member]) -> None:
        self.members = members
        try:
            for member in members:
                self.start(member)
            for member in members:
                member.await_ready()
            self.wait()
        except BaseException:
            self.kill()
            raise

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
        for member in self.members:
            shutil.rmtree(member.folder, ignore_errors=True)

    def start(self, member: Member, *flags: str) -> None:
        member.start("--initial-cluster", ",".join(f"{each.name}={each.peer_url}" for each in self.members), *flags)

    def kill(self) -> None:
        for member in self.members:
            if hasattr(member, "process"):
                member.process.kill()
                member.process.wait()

    def leader(self) -> Member:
        for member in self.members:
            status = member.ask("maintenance/status", {})
            if status and status.get("leader") == status["header"]["member_id"]:
                return member
        raise Failure("the cluster has no leader")

    def wait(self, lag: int = 0, compares_data: bool = False, seconds: float = 120) -> int:
        """Waits until all members follow the same leader and are at most `lag` revisions apart. Returns the revision."""
        end = time.monotonic() + seconds
        while True:
            for member in self.members:
                member.require_running()
            statuses = [member.ask("maintenance/status", {}) for member in self.members]
            if len({status.get("leader") for status in statuses}) == 1 and statuses[0].get("leader"):
                revisions = [int(status["header"]["revision"]) for status in statuses]
                if max(revisions) - min(revisions) <= lag and (not compares_data or self.has_one_hash(min(revisions))):
                    return max(revisions)
            require(time.monotonic() < end, f"the members do not come together within {seconds} s: {statuses}")
            time.sleep(0.02)

    def has_one_hash(self, revision: int) -> bool:
        hashes = {member.ask("maintenance/hashkv", {"revision": str(revision)}).get("hash") for member in self.members}
        return len(hashes) == 1 and None not in hashes

    def cpu_seconds(self) -> float:
        """Of the members that run."""
        return sum(cpu_seconds(member.process.pid) for member in self.members if member.process.returncode is None)

    def settle(self) -> None:
        """Waits, for at most 10 s, until what a load left behind is done: a checkpoint, or a collection of garbage."""
        for _ in range(100):
            before = self.cpu_seconds()
            time.sleep(0.1)
            if self.cpu_seconds() - before < 0.02:
                return
