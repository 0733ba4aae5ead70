"""Health checks through a forwarded port, from where connections to the advertised addresses time out."""

import socket
from collections.abc import Iterator
from functools import partial

from cluster import LOOPBACK, Cluster
from page import HEALTH, SECONDS
from processes import run
from prompt import Prompt
from rows import Figures, Row, Section, once


def rows(section: Section) -> Iterator[list[Row]]:
    def silent_url() -> str:
        """Linux drops connection attempts while a listener's queue is full."""
        listener = section.cleanup.enter_context(socket.create_server((LOOPBACK, 0), backlog=0))
        section.cleanup.enter_context(socket.create_connection(listener.getsockname()))
        return f"http://{LOOPBACK}:{listener.getsockname()[1]}"

    @once
    def etcd() -> Cluster:
        cluster = section.shared("etcd", size=3)()
        for member in cluster.members:
            member.kill()
            cluster.start(member, "--advertise-client-urls", silent_url())
            member.await_ready()
        cluster.wait()
        return cluster

    def endpoint(role: str) -> str:
        leader = etcd().leader()
        return next(member.endpoint for member in etcd().members if (member is leader) == (role == "leader"))

    def status(role: str) -> Figures:
        done = run([section.programs.etch, "--endpoints", endpoint(role), "status"])
        done.require_count(b"not reached", 2)
        return {SECONDS: done.seconds}

    def member_list(role: str) -> Figures:
        terminal = Prompt([section.programs.etch, "--endpoints", endpoint(role), "member", "list"])
        section.cleanup.push(terminal)
        return {SECONDS: terminal.type("", "not reached")[0]}

    for name, trial in ("`status`", status), ("`member list` on a terminal", member_list):
        for role in "leader", "follower":
            yield [Row(HEALTH, f"{name}, through a forwarded port to a {role}", [SECONDS], partial(trial, role))]
