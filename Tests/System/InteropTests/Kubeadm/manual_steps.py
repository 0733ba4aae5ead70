#!/usr/bin/env python3
"""Follows the manual's steps for quorum loss, lets the lost machines return, and follows those for split brain."""

import pathlib
import re
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import hosts  # noqa: E402
from machines import PATIENCE, wait_until  # noqa: E402
from procedure import actions, as_ops, commands, follow, home, read_steps, start_as_ops  # noqa: E402

MANUAL = (pathlib.Path(__file__).resolve().parents[4] / "Sources/etch/etch.docc/incidents.md").read_text()


def documented(section: str, step: int, word: str, values: dict[str, str]) -> str:
    """The command with this word in a numbered step, with its placeholders filled in."""
    text = re.split(r"^\d\. ", MANUAL.split(f"## {section}")[1], flags=re.MULTILINE)[step]
    line = next(code for code in re.findall(r"`(.+?)`", text) if word in code)
    line = re.sub(r"[A-Z][A-Z-]+…?", lambda match: values[match[0]], line)
    return line if "etch " in line else f"sudo etch --local {line}"


def status_with(text: str) -> str:
    reports = []

    def is_shown() -> bool:
        reports.append(as_ops(survivor, "sudo etch --local status || true"))
        return text in reports[-1]
    wait_until(is_shown, lambda: reports[-1])
    return reports[-1]


def recover_quorum(is_restarted: bool) -> None:
    section = "Recovering from quorum loss"
    if is_restarted:
        survivor.kill()
        survivor.run("systemctl start etcd")
        status_with("help incidents quorum loss")
        survivor.kill()
        as_ops(survivor, documented(section, 1, "--from-snapshot", {"DATA-DIR": hosts.DATA}))
    else:
        as_ops(survivor, next(line for line in commands(status_with("snapshot save")) if "snapshot save" in line))
    plan = as_ops(survivor, documented(section, 3, "restore", {"NAME": survivor.name, "PEER-URL": survivor.peer_url}))
    follow(actions(plan, survivor, {survivor.name: survivor}))


def heal_split() -> None:
    section = "Split brain"
    status_with("help incidents split brain")
    for node, file in (survivor, "kept.db"), (lost[0], "other.db"):
        as_ops(survivor, documented(section, 1, "save", {"ADDRESS": node.url, "FILE": file}))
    differences = as_ops(survivor, documented(section, 1, "diff", {"FILE": "other.db"}))
    assert "/only/kept" in differences and "only-other" in differences, differences
    for node in lost:
        node.kill()
    for node in lost:
        process = start_as_ops(survivor, documented(section, 3, "add", {"NAME": node.name, "URL": node.peer_url}) + " --yes")
        follow(actions(read_steps(process), survivor, {each.name: each for each in nodes}))
        assert "is a voting member" in (output := process.communicate(timeout=PATIENCE)[0]), output
    as_ops(survivor, documented(section, 4, "import", {"FILE": "other.db", "KEY…": "only-other"}))


if __name__ == "__main__":
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("survivor", choices=["running", "restarted"])
    options = arguments.parse_args()
    nodes: list = hosts.start(options)
    survivor, *lost = nodes
    survivor.run(f"chown ops {home(survivor)}; etcdctl put /last 1")
    for machine in lost:
        machine.kill()
    recover_quorum(options.survivor == "restarted")
    survivor.retry("etcdctl put /only/kept 1")
    for machine in lost:
        machine.run("systemctl start etcd")
    lost[0].retry("etcdctl put only-other 1")
    heal_split()
    for machine in nodes:
        keys = machine.retry("etcdctl get --prefix '' --keys-only").split()
        assert keys == ["/app/ready", "/last", "/only/kept", "only-other"], keys
    status_with("cluster is healthy")
