#!/usr/bin/env python3
"""Injects the fault that a seed selects, and checks that no command is more optimistic than that fault allows.

Prints one line of JSON per case, with etcdctl's verdict beside etch's. Consecutive seeds go through all faults and sizes.
"""

import concurrent.futures
import json
import pathlib
import random
import re
import subprocess
import sys
import time
from typing import NamedTuple

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("Kubeadm", "SSH")]
import control_plane  # noqa: E402
import hosts  # noqa: E402
from hosts import Host  # noqa: E402
from stage import OF_THE_MACHINE, WORK_TIMEOUT  # noqa: E402

FAULTS = ["silent", "killed", "frozen", "cut-from-peers", "cut-from-client", "emptied", "foreign"]
# The number of members, and how many of them the fault affects.
SHAPES = [(3, 1), (5, 2), (3, 2), (5, 3), (1, 1), (5, 1)]


class View(NamedTuple):
    name: str
    machine: Host
    endpoints: list[Host]


def inject(victim: Host) -> None:
    peers = [host for host in members if host is not victim]
    for other in {"silent": peers + clients, "cut-from-peers": peers, "cut-from-client": clients}.get(fault, []):
        victim.cut_off(other)
    if fault == "frozen":
        victim.signal("STOP")
    if fault in ("silent", "killed", "emptied", "foreign"):
        victim.kill()
    if fault == "foreign":
        victim.configure({"initial-cluster": f"{victim.name}={victim.peer_url}", "initial-cluster-token": "other"})
    if fault in ("emptied", "foreign"):
        victim.run(f"rm -r {hosts.DATA}; systemctl start etcd")


def run(view: View, line: str) -> subprocess.CompletedProcess[str]:
    program, *words = line.split()
    flags = ["--endpoints", forward.url if view.name == "forwarded" else ",".join(host.url for host in view.endpoints)]
    if view.name == "local" and program == "etch":
        flags = ["--local"]
    return subprocess.run([*view.machine.enter, program, *flags, *login, *words], stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, timeout=WORK_TIMEOUT)


def judge(view: View, seconds: int) -> bool:
    is_harmless = fault == "cut-from-client" or (fault == "cut-from-peers" and size == 1)
    working = [host for host in members if is_harmless or host not in victims]
    spare = len(working) - (size // 2 + 1)
    lines = ["etch status", "etch health -w json", "etcdctl endpoint health --cluster", "etch cluster-health"]
    if spare <= 0 and size > 1:
        lines += [f"etch member {verb} {working[0].name} --dry-run" for verb in ("restart", "replace")]
    status, health, etcdctl, summary, *preflights = pool.map(lambda line: run(view, line), lines)
    report = json.loads(health.stdout)
    reaches_endpoints = fault != "cut-from-client" or view.name == "local" or not set(view.endpoints) & set(victims)
    is_sound = len(working) == size and reaches_endpoints
    # A member that has become a cluster of its own is indistinguishable from one that has always been.
    is_hidden = (fault == "foreign" or (fault == "emptied" and size == 1)) and set(view.endpoints) <= set(victims)
    claims = [status.returncode == 0, report["verdict"] == "healthy", summary.returncode == 0]
    alarms = {each["code"] for each in report["findings"] if each["severity"] != "note"} - {"faulty-release"}
    expected_alarms = OF_THE_MACHINE | ({"advertised-url"} if victims else set())
    problems = {
        "called healthy": any(claims) and not is_sound and not (is_hidden and "has only one member" in status.stdout),
        "overstated the spare members": report.get("spare_members", 0) > max(spare, 0)
        or any(int(count) > max(spare, 0) for count in re.findall(r"can tolerate (?:at most )?(\d+)", status.stdout)),
        "passed a preflight": any(each.returncode == 0 for each in preflights),
        "false alarm": is_sound and not options.busy and (status.returncode != 0 or alarms - expected_alarms),
    }
    found = [name for name, is_found in problems.items() if is_found]
    case = {"seed": options.seed, "fault": fault, "members": size, "affected": len(victims), "view": view.name,
            "login": bool(login), "seconds": seconds, "sound": is_sound, "etch": report["verdict"], "alarms": sorted(alarms),
            "etcdctl": "unhealthy" if etcdctl.returncode else "healthy", "problems": found}
    sys.stdout.write(json.dumps(case) + "\n")
    if found:
        print(status.stdout, report["findings"], summary, *preflights, sep="\n", file=sys.stderr)
    return not found


if __name__ == "__main__":
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("--sound", action="store_true", help="inject no fault, but keep writing")
    arguments.add_argument("--busy", action="store_true", help="accept alarms about a sound cluster, which overload causes")
    arguments.add_argument("--seconds", default="5,30", help="when to look, after the fault")
    arguments.add_argument("seed", type=int)
    options = arguments.parse_args()
    generator = random.Random(options.seed)
    fault = "none" if options.sound else FAULTS[options.seed % len(FAULTS)]
    size, affected = SHAPES[options.seed % len(SHAPES)]
    members = hosts.start(options, size)
    victims = [] if options.sound else generator.sample(members, affected)
    clients = [Host("client", 100), Host("laptop", 101)]
    entry = generator.choice([host for host in members if host not in victims] or members)
    # The laptop reaches one member, at an address that is not advertised, as through a forwarded port.
    forward = Host("forward", 102)
    clients[1].run("; ".join(f"ip route add unreachable {host.address}" for host in members))
    forward.start("relay", ["socat", "TCP-LISTEN:2379,fork,nodelay,backlog=64", f"TCP:{entry.address}:2379,nodelay"])
    clients[1].retry(f"etcdctl --endpoints {forward.url} get a")
    local = generator.choice(members)
    views = [View("one", clients[0], [generator.choice(members)]), View("all", clients[0], members),
             View("local", local, [local]), View("forwarded", clients[1], [entry])]
    clients.append(forward)
    login = generator.choice([[], ["--user", "root:secret"]])
    if login:
        entry.run("etcdctl user add root:secret; etcdctl auth enable")
    if options.sound:
        puts = "while echo put /load/$((i+=1)) x; do sleep 0.01; done"
        entry.start("load", ["sh", "-c", f"{puts} | etch --local {' '.join(login)}"])
    for victim in victims:
        inject(victim)
    began, results = time.monotonic(), []
    with concurrent.futures.ThreadPoolExecutor(64) as pool:
        for seconds in map(int, options.seconds.split(",")):
            # The age of the fault is part of the case.
            time.sleep(max(0, began + seconds - time.monotonic()))
            results += (map if options.sound else pool.map)(judge, views, [seconds] * len(views))
    sys.exit(0 if all(results) else 1)
