"""Follows the numbered steps that etch prints, as an administrator with sudo would."""

import re
import shlex
import subprocess
from typing import NamedTuple

from hosts import DATA, FLAGS_FILE
from machines import PATIENCE, STAGE
from node import Node

COMMAND_LENGTH_MAX = 160
# Reported at the end, so that they don't hide a loss of data.
awkward_commands: set[str] = set()


class Action(NamedTuple):
    node: Node
    line: str
    is_for_one_machine: bool = True


def home(node: Node) -> str:
    """Each node has its own, so that a file must be copied to get there."""
    folder = STAGE / "ops" / node.name
    folder.mkdir(exist_ok=True)
    return str(folder)


def start_as_ops(node: Node, line: str) -> subprocess.Popen[str]:
    command = [*node.enter, "sudo", "-u", "ops", "env", "-u", "SUDO_USER", "bash", "-c",
               f"cd {home(node)} || exit; {line}"]
    return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def as_ops(node: Node, line: str, fails: bool = False) -> str:
    process = start_as_ops(node, line)
    output = process.communicate(timeout=2 * PATIENCE)[0]
    assert (process.returncode != 0) == fails, f"{node.name}: {line}\nstatus {process.returncode}\n{output}"
    return output


def is_refused(node: Node, line: str, reason: str) -> None:
    assert reason in (output := as_ops(node, line, fails=True)), f"{node.name}: {line}\n{output}"


def commands(output: str) -> list[str]:
    return re.findall(r"^ *run: (.*)", output, re.MULTILINE)


def typed_lines(step: str) -> list[str]:
    """The commands of a step, or of an operator who does what its text says."""
    if edit := re.search(r"settings in (\S+):", step):
        file, lines = edit[1], re.findall(r"^ +((?:ETCD_|- --).*)", step, re.MULTILINE)
        script = "$a " + "\\n".join(lines)
        if file.endswith(".yaml"):
            added = "".join(f"\\n\\1{line}" for line in lines)
            script = "/--initial-cluster\\(-state\\)\\?=/d; s|^\\( *\\)- etcd$|&" + added + "|"
        return [f"sudo sed -i {shlex.quote(script)} {file}"]
    if "environment or flags" in step:
        flags = [f"--{name.lower().replace('_', '-')}={value}" for name, value in re.findall(r"ETCD_(\w+)=(.*)", step)]
        return [f"sudo sed -i '$a {' '.join(flags)}' {FLAGS_FILE}"]
    for line in commands(step):
        if len(line) > COMMAND_LENGTH_MAX or re.search(r"[;&|]|\b(if|sed|flock)\b", line):
            awkward_commands.add(line)
    by_hand = [f"sudo systemctl {verb} etcd" for verb in ("stop", "start") if f"{verb} etcd" in step]
    return [line.replace("DATA-DIR", DATA) for line in commands(step)] or by_hand


def actions(output: str, origin: Node, nodes: dict[str, Node]) -> list[Action]:
    """One action for each line that has to be typed."""
    found = []
    for step in re.split(r"^ +\d+\.  ", output, flags=re.MULTILINE)[1:]:
        if copy := re.match(r"Copy (\S+) to", step):
            folders = " ".join(home(node) for node in nodes.values() if node is not origin)
            found.append(Action(origin, f"for to in {folders}; do sudo cp {copy[1]} $to; done", False))
        elif not step.startswith("Take a new backup"):
            named = [node for node in nodes.values() if step.split()[1].rstrip(",") in (node.name, node.address)]
            chosen = named or (list(nodes.values()) if step.startswith("On every") else [origin])
            assert typed_lines(step), f"this step has no command: {step}"
            found += [Action(node, line, bool(named)) for node in chosen for line in typed_lines(step)]
    assert found, output
    return found


def read_steps(process: subprocess.Popen[str]) -> str:
    """The output of `member replace` or `member add --wait`, until it waits for the new member."""
    assert process.stdout
    output = ""
    while not re.search(r"--move-old-data[\s\S]*the new member", output):
        line = process.stdout.readline()
        assert line, output
        output += line
    return output


def follow(steps: list[Action]) -> None:
    for node, line, _ in steps:
        as_ops(node, line)


def check_style() -> None:
    assert not awkward_commands, f"too long, or more than one command: {awkward_commands}"
