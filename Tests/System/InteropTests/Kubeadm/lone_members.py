#!/usr/bin/env python3
"""Checks `--local status` on machines that were configured as one cluster, but are all down or each on its own."""

import json
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import hosts  # noqa: E402


def check(host: hosts.Host, expected: list[str], unwanted: list[str]) -> None:
    report = host.run("etch --local status 2>&1 || true")
    print(report, end="\n\n")
    assert all(text in report for text in expected) and not any(text in report for text in unwanted), report


def start_alone(host: hosts.Host, name: str) -> None:
    host.kill()
    host.configure({"name": name, "initial-cluster": f"{name}={host.peer_url}"})
    host.run(f"rm -r {hosts.DATA}; : >/var/log/etcd.log; systemctl start etcd")
    host.retry("etcdctl put /alone yes")


if __name__ == "__main__":
    nodes = first, second, third = hosts.start(control_plane.parser(__doc__).parse_args())
    for node in nodes:
        node.kill()
    check(first, ["health is unknown", f"{third.url}, no answer"], ["another member's machine", "recover", "restore"])
    rows = json.loads(first.run("etch --local health 1s -w json || [ $? = 3 ]"))["members"]
    assert [(row["endpoint"], row["state"]) for row in rows[1:]] == [(second.url, "unknown"), (third.url, "unknown")], rows

    for node in nodes:
        start_alone(node, node.name)
        node.configure({"initial-cluster": ",".join(f"{each.name}={each.peer_url}" for each in nodes)})
    for node in nodes:
        check(node, ["cluster is degraded", "separate clusters", "Save a snapshot of each cluster"], [])

    start_alone(second, "unrelated")
    third.kill()
    check(first, ["cluster is healthy"], [])

    second.kill()
    first.run(f"systemctl stop etcd; sed -i s/alone/ALONE/ {hosts.DATA}/member/wal/*.wal; systemctl start etcd")
    first.retry("grep 'crc mismatch' /var/log/etcd.log")
    check(first, ["cluster is unhealthy", "help recovery"], ["member replace", second.url])
