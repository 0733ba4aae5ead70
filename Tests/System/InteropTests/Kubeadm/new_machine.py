#!/usr/bin/env python3
"""Follows the steps for joining and restoring where Debian's package has already started an etcd with its default settings."""

import json
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import hosts  # noqa: E402
from machines import PATIENCE  # noqa: E402
from procedure import (  # noqa: E402
    Action, actions, as_ops, check_style, commands, follow, is_refused, read_steps, start_as_ops)

if __name__ == "__main__":
    hosts.start(control_plane.parser(__doc__).parse_args(), size=0)
    first, second, third = (hosts.Host(f"pg{number}", number) for number in (1, 2, 3))
    for host in first, second, third:
        host.run(f"install -d -m 700 -o etcd /var/lib/etcd; echo > {hosts.ENVIRONMENT_FILE}; systemctl start etcd")
        host.retry(f"etcdctl put /origin {host.name}")
    # Both members have the ID that follows from the default peer URL.
    first.run(f"etch --local member update pg1 {first.peer_url}; systemctl stop etcd")
    first.configure({"listen-client-urls": f"{first.url},http://127.0.0.1:2379", "advertise-client-urls": first.url,
                     "listen-peer-urls": first.peer_url, "initial-advertise-peer-urls": first.peer_url})
    first.run("systemctl start etcd")
    first.retry("etcdctl get /origin")

    process = start_as_ops(first, f"sudo etch --local member add pg2 {second.peer_url} --wait --yes")
    settings, move, start = actions(read_steps(process), first, {"pg1": first, "pg2": second})
    is_refused(first, move.line, "is a member of the cluster")
    follow([settings])
    second.run(f"sed -i /LISTEN_CLIENT/d {hosts.ENVIRONMENT_FILE}")
    is_refused(second, move.line, "ETCD_LISTEN_CLIENT_URLS=")
    follow([settings])
    follow([Action(second, line) for line in commands(as_ops(second, move.line, fails=True))])
    follow([move, start])
    assert "is a voting member" in (output := process.communicate(timeout=PATIENCE)[0]), output
    assert first.retry(f"etcdctl --endpoints {second.url} get /origin --print-value-only") == "pg1"
    members = json.loads(second.run("etcdctl member list -w json"))["members"]
    assert sorted(member["clientURLs"] for member in members) == [[first.url], [second.url]], members

    as_ops(third, f"sudo etch --endpoints {first.url} snapshot save backup.db")
    restore = f"sudo etch snapshot restore backup.db --member pg3 --initial-cluster pg3={third.peer_url} --move-old-data"
    is_refused(third, restore, "add --dry-run")
    follow(actions(as_ops(third, f"{restore} --dry-run"), third, {"pg3": third}))
    assert first.run(f"etcdctl --endpoints {third.url} get /origin --print-value-only") == "pg1"
    check_style()
