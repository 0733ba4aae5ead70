#!/usr/bin/env python3
"""Checks a cluster from a laptop that reaches it only through forwarded ports or a round-robin HAProxy."""

import json
import pathlib
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import hosts  # noqa: E402
from machines import PATIENCE, STAGE  # noqa: E402

PORTS = {"leader": 1001, "follower": 1002, "balancer": 1003, "late": 1004}


def etch(route: str, line: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([*laptop.enter, "etch", "--endpoints", f"{proxy.address}:{PORTS[route]}", *line.split()],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE)


def is_leader(host: hosts.Host) -> bool:
    status = json.loads(host.run("etcdctl endpoint status -w json"))[0]["Status"]
    return status["leader"] == status["header"]["member_id"]


def start_proxy() -> None:
    lines = ["defaults", "mode tcp", "balance roundrobin", "timeout connect 1m", "timeout client 1m", "timeout server 1m"]
    for route, targets in {"leader": [leader], "follower": [follower], "balancer": members, "late": [follower]}.items():
        lines += [f"listen {route}", f"bind :{PORTS[route]}", *(f"server {host.name} {host.address}:2379" for host in targets)]
    # On the last route, the second request for metrics takes longer than etch waits.
    lines += ["stick-table type ip size 1 store conn_cnt", "tcp-request inspect-delay 2200ms",
              "acl page req.payload(0,3) -m str GET",
              "tcp-request content track-sc0 src if page", "tcp-request content accept unless { sc0_conn_cnt eq 2 }",
              "tcp-request content accept if WAIT_END"]
    (STAGE / "haproxy.cfg").write_text("\n".join(lines) + "\n")
    proxy.start("haproxy", ["haproxy", "-f", str(STAGE / "haproxy.cfg")])
    laptop.retry(f"etcdctl --endpoints {proxy.address}:{PORTS['leader']} get a")


if __name__ == "__main__":
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("--runs", type=int, default=6)
    options = arguments.parse_args()
    members = hosts.start(options)
    follower, hidden, leader = sorted(members, key=is_leader)
    laptop, proxy = hosts.Host("laptop", 100), hosts.Host("proxy", 101)
    for host in members:
        laptop.cut_off(host)
        # An idle cluster has no lag, unless this machine stalls.
        proxy.retry(f"etch --endpoints {host.url} status -w ndjson | grep -c '\"lag\":0' | grep 3")
    start_proxy()
    assert (done := etch("late", "status")).returncode == 0, done
    for number in range(options.runs):
        route, command = list(PORTS)[number % 3], "health" if number % 5 == 2 else "status"
        done = etch(route, command)
        assert "health is unknown" not in done.stdout and done.stdout.count("not reachable from here") == 1, done
        assert command == "health" or done.returncode == 0, done
    print(f"{options.runs} runs, none unknown")

    restart = "--warnings-as-errors{} member restart {} --dry-run"
    assert (done := etch("leader", restart.format("=all", leader.name))).returncode == 0, done
    hidden.cut_off(leader)
    assert f"; {hidden.name} is running, but" in (done := etch("follower", "status")).stdout, done
    for level, succeeds in ("", True), ("=all", False):
        done = etch("follower", restart.format(level, follower.name))
        assert "may lose quorum" in done.stderr and (done.returncode == 0) == succeeds, done
