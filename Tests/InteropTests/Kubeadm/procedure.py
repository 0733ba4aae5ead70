"""Follows the numbered steps that etch prints, as an administrator with sudo would."""

import re
import subprocess
from typing import NamedTuple

from machines import PATIENCE, STAGE
from node import Node


class Action(NamedTuple):
    node: Node
    line: str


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


def actions(output: str, origin: Node, nodes: dict[str, Node]) -> list[Action]:
    """One action for each line that has to be typed."""
    found = []
    for step in re.split(r"^ +\d+\.  ", output, flags=re.MULTILINE)[1:]:
        if copy := re.match(r"Copy (\S+) to", step):
            folders = " ".join(home(node) for node in nodes.values() if node is not origin)
            found.append(Action(origin, f"for to in {folders}; do sudo cp {copy[1]} $to; done"))
            continue
        place = re.match(r"On ([^,]+),", step)
        assert place and len(commands(step)) == 1, f"this step has no place or no command: {step}"
        chosen = [node for node in nodes.values() if place[1] in (node.name, node.address, "every member's machine")]
        assert chosen, step
        found += [Action(node, commands(step)[0]) for node in chosen]
    assert found, output
    return found


def follow(steps: list[Action]) -> None:
    for node, line in steps:
        as_ops(node, line)
