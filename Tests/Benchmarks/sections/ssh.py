"""`--ssh` beside etcdctl through `ssh -L`, with a slow link to the SSH server."""

import contextlib
import os
import shlex
import shutil
import subprocess
import time
from collections.abc import Iterator
from functools import partial

from cluster import LOOPBACK
from page import FAR, SECONDS
from processes import Run, require, run
from programs import PREFIX, VALUE, key
from relay import start_relay_to
from rows import Figures, Row, Section, once
from servers import free_port
from sshd import SSHKeys

from .far import ROUND_TRIP


@contextlib.contextmanager
def running(command: list[str], ready: str) -> Iterator[None]:
    """Enters the block when the program has printed its first line."""
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        try:
            assert process.stdout
            line = process.stdout.readline().decode()
            require(ready in line, f"{command[0]}: {line}")
            yield
        finally:
            process.terminate()


def start_server(section: Section) -> str:
    """Returns a folder with an `ssh` that reads only the configuration for this server."""
    folder, port = section.programs.folder(), free_port()
    keys = SSHKeys(folder)
    section.cleanup.enter_context(running(keys.server_command(f"ListenAddress={LOOPBACK}:{port}"), "Server listening"))
    relay_port = start_relay_to(LOOPBACK, port, ROUND_TRIP).split(":")[1]
    (folder / "config").write_text(f"Port {relay_port}\n{keys.client_configuration()}")
    (folder / "ssh").write_text(f'#!/bin/sh\nexec {shlex.join([str(shutil.which("ssh")), "-F", f"{folder}/config"])} "$@"\n')
    (folder / "ssh").chmod(0o755)
    return str(folder)


def rows(section: Section) -> Iterator[list[Row]]:
    programs, keys = section.programs, section.scaled(500_000)
    etcd = section.shared("etcd", keys=keys)
    server = once(partial(start_server, section))

    def timed(name: str, *words: str) -> tuple[Run, Figures]:
        """Both sides include the login."""
        etcd().settle()
        endpoint, folder = etcd().leader().endpoint, server()
        if name == "etch":
            path = f"PATH={folder}:{os.environ['PATH']}"
            done = run(["env", path, *programs.client(name, endpoint), "--ssh", LOOPBACK, *words])
            return done, {SECONDS: done.seconds}
        local = f"{LOOPBACK}:{free_port()}"
        forward = [f"{folder}/ssh", "-N", "-L", f"{local}:{LOOPBACK}:{etcd().leader().port}", "-oPermitLocalCommand=yes",
                   "-oLocalCommand=echo ready", LOOPBACK]
        begun = time.perf_counter()
        with running(forward, "ready"):
            done = run([*programs.client(name, local), *words])
            return done, {SECONDS: time.perf_counter() - begun}

    def get(count: int, words: list[str], name: str) -> Figures:
        done, figures = timed(name, "get", *words)
        done.require_count(VALUE.encode(), count)
        return figures

    def save(name: str) -> Figures:
        file = programs.folder() / "snapshot"
        _, figures = timed(name, "snapshot", "save", str(file))
        require(file.stat().st_size > keys * len(VALUE), "the snapshot is too small")
        file.unlink()
        return figures

    jobs = {"`get` of one key": partial(get, 1, [key(0)]),
            f"`get --prefix` of {keys:,} keys": partial(get, keys, ["--prefix", PREFIX]),
            f"`snapshot save` of {keys:,} keys": partial(save)}
    for title, job in jobs.items():
        yield [Row(FAR, f"Login and {title} with `--ssh` vs. etcdctl through `ssh -L`", [SECONDS],
                   partial(job, "etch"), partial(job, "etcdctl"))]
