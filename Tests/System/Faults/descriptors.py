#!/usr/bin/env python3
"""Checks that a server with 256 file descriptors keeps working while 1,000 idle connections wait at one of its ports."""

import argparse
import contextlib
import http.client
import resource
import select
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

HOST = "127.0.0.1"
IDLE_CONNECTIONS = 1000
TIMEOUT = 60
# Together they exceed a log file of 64 MB.
LARGE_VALUE = bytes(1_500_000)
LARGE_PUTS = 45


class Server:
    def __init__(self, options: argparse.Namespace, cleanup: contextlib.ExitStack) -> None:
        directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        self.program = options.program
        self.data = directory / "data"
        self.log = directory / "log"
        self.ports = {kind: options.port + offset for offset, kind in enumerate(["client", "peer", "metrics"])}
        urls = {kind: f"http://{HOST}:{port}" for kind, port in self.ports.items()}
        if options.target == "embedded":
            arguments = ["--listen", urls["client"], "-c", "watch /none"]
        else:
            arguments = ["serve", "--snapshot-count", "20", "--advertise-client-urls", urls["client"]]
            arguments += [f"--listen-{kind}-urls={url}" for kind, url in urls.items()]
        command = ["sh", "-c", 'ulimit -n 256; exec "$0" "$@"', options.program, *arguments, "--data-dir", str(self.data)]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        cleanup.callback(self.process.wait)
        cleanup.callback(self.process.kill)

    def wait_for(self, what: str, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + TIMEOUT
        while not condition():
            assert self.process.poll() is None and time.monotonic() < deadline, f"gave up waiting for {what}"
            time.sleep(0.001)

    def connect(self, kind: str) -> http.client.HTTPConnection:
        """Returns as soon as the port is open, which is before the server is ready."""
        connection = http.client.HTTPConnection(HOST, self.ports[kind], timeout=TIMEOUT)

        def is_connected() -> bool:
            with contextlib.suppress(ConnectionRefusedError):
                connection.connect()
            return connection.sock is not None

        self.wait_for(f"the {kind} port", is_connected)
        return connection

    def open_idle_connections(self, kind: str, cleanup: contextlib.ExitStack) -> None:
        for _ in range(IDLE_CONNECTIONS):
            idle = cleanup.enter_context(socket.socket())
            # The kernel's backlog may be too short for all of them.
            idle.setblocking(False)
            idle.connect_ex((HOST, self.ports[kind]))
            with contextlib.suppress(OSError):
                idle.send(b"GET /version HTTP/1.1\r\nHost: etch\r\n\r\n")

    def has_rotated_log(self) -> bool:
        return any(not file.name.startswith("0" * 16) for file in self.data.glob("member/wal/*.wal"))


def request(connection: http.client.HTTPConnection, path: str, body: str | None = None) -> None:
    connection.request("POST" if body else "GET", path, body)
    response = connection.getresponse()
    content = response.read()
    assert response.status == 200, f"{path}: {response.status} {content!r}"


def put(connection: http.client.HTTPConnection) -> None:
    request(connection, "/v3/kv/put", '{"key": "aw=="}')


def rotate_log(server: Server, upstream: socket.socket) -> None:
    """Writes with etch's gRPC client, because JSON is slow in a debug build. It is relayed over an accepted connection."""
    value = server.data.with_name("value")
    value.write_bytes(LARGE_VALUE)
    with socket.create_server((HOST, 0)) as relay, contextlib.ExitStack() as cleanup:
        relay.settimeout(TIMEOUT)
        flags = [f"--endpoints={HOST}:{relay.getsockname()[1]}", f"--dial-timeout={TIMEOUT}s", f"--command-timeout={TIMEOUT}s"]
        script = f"put k < '{value}'\n" * LARGE_PUTS
        client = subprocess.Popen([server.program, *flags, "-c", script], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        cleanup.callback(client.kill)
        downstream = cleanup.enter_context(relay.accept()[0])
        downstream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        forward(upstream, downstream)
        assert client.wait(TIMEOUT) == 0, "a large put failed"
    server.wait_for("a new log file", server.has_rotated_log)


def forward(one: socket.socket, other: socket.socket) -> None:
    """Copies data in both directions until one side closes."""
    with contextlib.suppress(ConnectionError):
        while readable := select.select([one, other], [], [], TIMEOUT)[0]:
            data = readable[0].recv(1 << 20)
            if not data:
                return
            (other if readable[0] is one else one).sendall(data)


def check(server: Server, target: str, rotates: bool) -> None:
    crowded = "client" if target == "embedded" else target
    with contextlib.ExitStack() as idle:
        bulk = server.connect("client") if rotates else None
        first = server.connect(crowded)
        server.open_idle_connections(crowded, idle)
        writer = first if crowded == "client" else server.connect("client")
        put(writer)
        if bulk:
            rotate_log(server, bulk.sock)
        check_reserve(server, writer)
        if target != "embedded":
            check_checkpoint(server, writer)
        put(writer)
        if target != "embedded":
            server.wait_for("the warning", lambda: f'"listener":"{crowded}"' in server.log.read_text())
            for kind in server.ports.keys() - {crowded}:
                request(server.connect(kind), "/health" if kind == "metrics" else "/version")
    # The port accepts connections again.
    request(server.connect(crowded), "/health" if crowded == "metrics" else "/version")


def check_reserve(server: Server, writer: http.client.HTTPConnection) -> None:
    descriptors = Path(f"/proc/{server.process.pid}/fd")
    if not descriptors.exists():
        return
    server.wait_for("the idle connections", lambda: len(list(descriptors.iterdir())) > 100)
    # With each response, the event loop has another chance to accept too many.
    for _ in range(100):
        request(writer, "/version")
    count = len(list(descriptors.iterdir()))
    assert count <= 256 - 64, f"{count} file descriptors are in use"


def check_checkpoint(server: Server, writer: http.client.HTTPConnection) -> None:
    def count() -> int:
        log = server.log.read_text()
        assert "Too many open files" not in log, "the server ran out of file descriptors"
        return log.count("saved checkpoint")

    def write_and_check() -> bool:
        put(writer)
        return count() > before

    before = count()
    server.wait_for("a checkpoint", write_and_check)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the path of etch")
    parser.add_argument("target", choices=["client", "peer", "metrics", "embedded"], help="where the idle connections go")
    parser.add_argument("port", type=int, help="the first of three free ports")
    parser.add_argument("--rotate", action="store_true", help="write until the write-ahead log starts a new file")
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (IDLE_CONNECTIONS + 24, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    with contextlib.ExitStack() as cleanup:
        server = Server(options, cleanup)
        try:
            check(server, options.target, options.rotate)
        except (AssertionError, OSError, subprocess.TimeoutExpired, http.client.HTTPException) as error:
            with contextlib.suppress(subprocess.TimeoutExpired):
                server.process.wait(timeout=1)
            sys.exit(f"{error!r}; the server's exit status is {server.process.returncode}\n{server.log.read_text()[-1500:]}")


if __name__ == "__main__":
    main()
