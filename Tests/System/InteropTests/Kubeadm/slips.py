#!/usr/bin/env python3
"""Follows a printed procedure literally, and then again with each slip: a step is run twice, skipped, run on a wrong machine
or interrupted. The operator notices nothing, and goes on to the final check. etcdctl tells whether the job is done.
"""

import contextlib
import json
import math
import pathlib
import random
import re
import subprocess
import sys
import time
from collections.abc import Callable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import hosts  # noqa: E402
from machines import PATIENCE, wait_until  # noqa: E402
from procedure import Action, actions, as_ops, check_style, commands, follow, read_steps, start_as_ops  # noqa: E402

ROWS_MAX = 30
# How long the final check may take after a slip. If it fails, the test goes on to repeat the procedure.
CHECK_SECONDS = 8

# A process that is exiting has closed its database.
RUNNING_MEMBERS = "for pid in $(pgrep --ns $$ --nslist net -x etcd); do find /proc/$pid/fd -lname '*/snap/db' || true; done"

Slip = Callable[[list[Action]], list[Action]]
NO_SLIP: Slip = list


def attempt(node, line: str) -> tuple[bool, str]:
    """Runs a line that may fail, but must not move a running member's data."""
    def state() -> tuple[str, str]:
        return node.run(RUNNING_MEMBERS), databases(node, "member")
    before = state()
    process = start_as_ops(node, line)
    output = process.communicate(timeout=2 * PATIENCE)[0]
    after = state()
    if all(before) and before[0] == after[0] and "--move-old-data" in line:
        assert before == after, f"{line} has moved the data of a running member"
    return process.returncode == 0, output


def databases(node, folder: str = "") -> str:
    """The inodes of the directories of databases, which survive a rename."""
    return node.run(f"find {data}/{folder} -name snap -printf '%i ' 2>/dev/null || true")


def etcdctl(node, line: str) -> str:
    return node.retry(f"{node.etcdctl_command} {line}")


def check_cluster(members: list, value: str) -> None:
    for node in members:
        assert etcdctl(node, "get /app/state --print-value-only") == value
        listed = json.loads(etcdctl(node, "member list -w json"))["members"]
        assert sorted(each["peerURLs"][0] for each in listed if not each.get("isLearner")) == [each.peer_url for each in members]


def check_status_has_advice(members: list) -> None:
    for node in members:
        is_healthy, output = attempt(node, f"{etch} status")
        assert is_healthy or "remedy:" in output, output


def restore(slip: Slip, request: str, members: list, value: str) -> list[Action]:
    output = as_ops(first, request)
    plan = output.splitlines()
    assert sum(math.ceil(len(line) / 80) for line in plan) <= ROWS_MAX, output
    by_name = {node.name: node for node in members}
    steps = actions(output, first, by_name)
    if slip is NO_SLIP:
        follow(steps)
    else:
        results = [attempt(node, line.replace("--within 2m", f"--within {CHECK_SECONDS}s"))[0] and " assert " in line
                   for node, line, _ in slip(steps)]
        if not any(results):
            check_status_has_advice(members)
            assert actions(as_ops(first, request), first, by_name) == steps, "the plan has changed"
            for node, line, _ in steps:
                succeeded, output = attempt(node, line)
                assert succeeded or " mv " in line, output
        for node in members if options.layout == "kubeadm" else []:
            if not node.manifest("kube-apiserver").exists():
                assert "still stopped" in attempt(node, f"{etch} status")[1]
                as_ops(node, steps[-1].line)
    check_cluster(members, value)
    return steps


def restore_all(slip: Slip) -> list[Action]:
    as_ops(first, f"{etch} snapshot save backup.db")
    etcdctl(first, "put /app/state wrong")
    request = f"sudo etch snapshot restore backup.db --member {first.name} --data-dir {data} --dry-run"
    return restore(slip, request, nodes, "good")


def restore_survivor(slip: Slip) -> list[Action]:
    for node in nodes[1:]:
        node.run("ip link set lan down")
    reports = []
    wait_until(
        lambda: reports.append(attempt(first, f"{etch} status")[1]) or "quorum requires 2" in reports[-1], lambda: reports[-1]
    )
    as_ops(first, commands(reports[-1])[-1])
    request = re.findall(r"`(etch snapshot restore .*?)`", reports[-1])[-1].replace("DIR", data)
    steps = restore(slip, f"sudo {request}", [first], "good")
    # The lost machines return with their old data.
    for count, node in enumerate(nodes[1:], 2):
        node.run(f"{hosts.SIGNAL} KILL; ip link set lan up")
        join(NO_SLIP, first, f"add {node.name} {node.peer_url} --wait", nodes[:count])
    return steps


def insist(action: Action) -> None:
    """Runs a line, and follows its advice if the member is still running."""
    succeeded, output = attempt(action.node, action.line)
    if "stop the member" in output:
        follow([Action(action.node, line) for line in commands(output) or ["sudo systemctl stop etcd"]])
        follow([Action(action.node, line) for line in commands(as_ops(action.node, action.line))])
    else:
        assert succeeded or "which is a member of the cluster" in output, output


def join(slip: Slip, helper, command: str, members: list) -> list[Action]:
    process = start_as_ops(helper, f"{etch} member {command} --yes")
    steps = actions(read_steps(process), helper, {node.name: node for node in nodes})
    others = {node: databases(node, "member") for node in nodes if node is not steps[0].node}
    if slip is not NO_SLIP:
        for node, line, _ in slip(steps):
            attempt(node, line)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(CHECK_SECONDS)
        check_status_has_advice([helper, steps[0].node])
    if process.poll() is None:
        for step in steps:
            insist(step)
    output = process.communicate(timeout=PATIENCE)[0]
    assert process.returncode == 0 and "is a voting member" in output, output
    assert others == {node: databases(node, "member") for node in others}, "another member's data was moved"
    check_cluster(members, "good")
    return steps


def replace_first(slip: Slip) -> list[Action]:
    """With the settings of a cluster's first member, a start without data creates a new cluster."""
    settings = {"initial-cluster": f"{first.name}={first.peer_url}", "initial-cluster-state": "new"}
    if options.layout == "kubeadm":
        first.stop_pod("etcd")
        first.set_flags("etcd", settings)
        first.start_pod("etcd")
        first.wait_for_etcd()
    else:
        first.configure(settings)
    return join(slip, nodes[1], f"replace {first.name}", nodes)


def replace_other(slip: Slip) -> list[Action]:
    return join(slip, first, f"replace {nodes[2].name}", nodes)


def slips(steps: list[Action]) -> dict[str, Slip]:
    """A line that is meant for every machine slips on one of them."""
    def replacing(index: int, change: Callable[[Action], list[Action]]) -> Slip:
        return lambda steps: steps[:index] + change(steps[index]) + steps[index + 1:]

    def interrupted(step: Action) -> list[Action]:
        limit = f"timeout -s {generator.choice(['INT', 'KILL'])} {generator.uniform(0.03, 0.3):.2f}"
        return [step._replace(line=step.line.replace("sudo", f"sudo {limit}"))]

    found = {}
    for line in dict.fromkeys(step.line for step in steps):
        index = generator.choice([index for index, step in enumerate(steps) if step.line == line])
        changes = {"twice": lambda step: [step, step], "skipped": lambda step: []}
        if "--move-old-data" in line:
            changes["interrupted"] = interrupted
        if steps[index].is_for_one_machine and options.procedure != "restore_survivor":
            for other in nodes:
                if other is not steps[index].node:
                    changes[f"on {other.name}"] = lambda step, other=other: [step._replace(node=other)]
        found |= {f"line {index + 1} {name}": replacing(index, change) for name, change in changes.items()}
    return found


def run(name: str, slip: Slip) -> list[Action]:
    began = time.monotonic()
    print(f"{options.layout} {options.procedure}, {name}: ", end="", flush=True)
    etcdctl(first, "put /app/state good")
    before = {node: databases(node, "member") for node in nodes}
    steps = PROCEDURES[options.procedure](slip)
    for node in nodes:
        assert before[node] in databases(node).split(), f"the old data of {node.name} is gone"
        node.run(f"rm -rf {data}/old-data-* /run/stage/ops/*/*.db /etc/kubernetes/stopped")
    print(f"passed in {time.monotonic() - began:.0f} s", flush=True)
    return steps


PROCEDURES = {each.__name__: each for each in (restore_all, restore_survivor, replace_first, replace_other)}

if __name__ == "__main__":
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("--seed", type=int, default=0)
    arguments.add_argument("--count", type=int, help="how many slips to try; by default all")
    arguments.add_argument("layout", choices=["kubeadm", "debian", "plain"])
    arguments.add_argument("procedure", choices=PROCEDURES)
    options = arguments.parse_args()
    generator = random.Random(options.seed)
    if options.layout == "kubeadm":
        nodes, data = list(control_plane.start(options).values()), "/var/lib/etcd"
    else:
        nodes, data = hosts.start(options, is_packaged=options.layout == "debian"), hosts.DATA
    first = nodes[0]
    etch = "sudo etch" if options.layout == "plain" else "sudo etch --local"
    chosen = list(slips(run("literally", NO_SLIP)).items())
    generator.shuffle(chosen)
    for name, slip in chosen[:options.count]:
        run(name, slip)
    check_style()
