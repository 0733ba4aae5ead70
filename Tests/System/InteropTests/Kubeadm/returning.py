#!/usr/bin/env python3
"""Recovers a cluster from one survivor, and then lets the lost machines return with their old data, one after the other.

`status` must describe the sides as etcdctl sees them, in the same words on every machine, and favour neither.
"""

import json
import pathlib
import re
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import hosts  # noqa: E402
from machines import wait_until  # noqa: E402
from procedure import actions, as_ops, check_style, commands, follow  # noqa: E402


def switch(node, verb: str) -> None:
    if options.layout == "kubeadm":
        getattr(node, f"{verb}_pod")("etcd")
    else:
        node.run(f"systemctl {verb} etcd")


def description(running: list) -> list[str]:
    def ask(line: str) -> dict:
        return json.loads(running[0].retry(f"{running[0].etcdctl_command} {line} -w json"))
    header = ask("get a")["header"]
    names = ", ".join(sorted(member["name"] for member in ask("member list")["members"]))
    addresses = ", ".join(f"{node.address}:2379" for node in running)
    return [f"at {addresses}: cluster {header['cluster_id']:x}", f"has quorum; revision {header['revision']}; members: {names}"]


def check(node, expected: list[str], command: str = "status") -> None:
    reports = []

    def shows_sides() -> bool:
        reports.append(as_ops(node, f"sudo etch --local {command} || true"))
        return "\n".join(expected) in re.sub(r"\n +", "\n", reports[-1]) and "is healthy" not in reports[-1]
    wait_until(shows_sides, lambda: f"{expected}\n{reports[-1]}")
    assert not commands(reports[-1]) and not any("member replace" in report for report in reports), reports[-1]
    print(f"{node.name}:\n{reports[-1]}")


if __name__ == "__main__":
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("layout", choices=["kubeadm", "debian"], help="only kubeadm uses TLS")
    options = arguments.parse_args()
    nodes = list(control_plane.start(options).values()) if options.layout == "kubeadm" else hosts.start(options)
    survivor, *lost = nodes
    put = f"{survivor.etcdctl_command} put /app/state"
    as_ops(survivor, "sudo etch --local snapshot save backup.db")
    survivor.run(f"{put} 1; {put} 2")
    request = (f"sudo etch --local snapshot restore backup.db --member {survivor.name} --dry-run "
               f"--initial-cluster {survivor.name}={survivor.peer_url}")
    plan = as_ops(survivor, request)
    assert "still serves" in plan and "would discard: 2\n" in plan and "ignored" not in plan, plan
    for node in lost:
        switch(node, "stop")
    steps = actions(plan, survivor, {survivor.name: survivor})
    for step in steps:
        if " assert " in step.line:
            survivor.retry(f"{put} recovered")
        follow([step])
    assert "has only one member" in as_ops(survivor, "sudo etch --local status")

    switch(lost[0], "start")
    for node in survivor, lost[0]:
        check(node, [*description([survivor]), f"at {lost[0].address}:2379: running, but not answering"])
    switch(lost[1], "start")
    sides = ["cluster is unhealthy", "the machines belong to separate clusters", *description([survivor]), *description(lost)]
    for node in nodes:
        check(node, sides)
    check(survivor, sides, "health 1s")

    # The other side then hides its members, and must not get the password.
    for node in survivor, lost[0]:
        node.run(f"{node.etcdctl_command} user add root:secret; {node.etcdctl_command} auth enable")
    for node in nodes:
        check(node, sides[:3], "--user root:secret status")
    check_style()
