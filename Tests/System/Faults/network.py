"""A network namespace for each member of a cluster, so that a test can break the network between them.

    client 10.0.0.100 --- bridge --- m1 10.0.0.1      m1 sends to m2 at a wrong hardware address while they are cut off,
                            |------- m2 10.0.0.2      so its packets are lost, as when a cable is unplugged
                            `------- m3 10.0.0.3

Call `isolate` first: all this exists only within the process, and doesn't need root.
"""

import itertools
import os
import pathlib
import subprocess
import sys

from cluster import Member
from processes import Command

# Loopback's large packets and buffers take a whole response at once, which hides what happens to the rest of it between two
# machines. A new namespace doesn't inherit these settings.
LIKE_ETHERNET = ("ip link set lo mtu 1500 up && "
                 "for name in tcp_wmem tcp_rmem; do echo 4096 16384 16384 >/proc/sys/net/ipv4/$name || exit; done")


def isolate() -> None:
    """Runs the program again in new namespaces. All processes in them end with it."""
    if os.environ.get("ETCH_TEST_ISOLATED"):
        subprocess.run(f"mount -t tmpfs tmpfs /run && {LIKE_ETHERNET}", shell=True, check=True)
        return
    os.environ["ETCH_TEST_ISOLATED"] = "1"
    os.execvp("unshare", [
        "unshare", "--map-root-user", "--net", "--mount", "--pid", "--mount-proc", "--fork",
        "--kill-child", sys.executable, *sys.argv])


def ip(command: str) -> None:
    subprocess.run(["ip", *command.split()], check=True)


def hardware_address(number: int) -> str:
    return f"02:00:00:00:00:{number:02x}"


class Network:
    """Its members are not started yet. With IPv6, the addresses are fd00::1 and so on."""

    def __init__(self, command: Command, folder: pathlib.Path, count: int, uses_ipv6: bool = False) -> None:
        # Without nodad, an IPv6 address can't be used until the kernel has looked for duplicates.
        prefix, suffix = ("fd00::", "/64 nodad") if uses_ipv6 else ("10.0.0.", "/24")
        ip("link add bridge type bridge")
        ip(f"address add {prefix}100{suffix} dev bridge")
        ip("link set bridge up")
        self.members: list[Member] = []
        for number in range(1, count + 1):
            name, host = f"m{number}", f"{prefix}{number}"
            ip(f"netns add {name}")
            ip(f"link add {name} type veth peer name eth0 address {hardware_address(number)} netns {name}")
            ip(f"link set {name} master bridge up")
            ip(f"-n {name} address add {host}{suffix} dev eth0")
            ip(f"-n {name} link set eth0 up")
            subprocess.run(["ip", "netns", "exec", name, "sh", "-c", LIKE_ETHERNET], check=True)
            self.members.append(Member(["ip", "netns", "exec", name, *command], folder / name, host, ports=(2379, 2380)))
        self.heal()

    def set_route(self, source: Member, target: Member, is_open: bool) -> None:
        address = hardware_address(self.members.index(target) + 1 if is_open else 0xff)
        ip(f"-n {source.name} neigh replace {target.host} lladdr {address} dev eth0 nud permanent")

    def heal(self) -> None:
        for source, target in itertools.permutations(self.members, 2):
            self.set_route(source, target, is_open=True)

    def limit_downloads(self, rate: str) -> None:
        """Moves the client behind one slow IPv4 link, such as "2mbit". The links between members stay fast."""
        ip("address flush dev bridge")
        ip("link set bridge arp off")
        ip("link add client type veth peer name eth0")
        ip("link set client master bridge up")
        ip("address add 10.0.0.100/24 dev eth0")
        ip("link set eth0 up")
        for member in self.members:
            ip(f"-n {member.name} neigh flush to 10.0.0.100")
        subprocess.run(f"tc qdisc add dev client root tbf rate {rate} burst 4kb limit 1mb".split(), check=True)

    def remove(self) -> None:
        for member in self.members:
            ip(f"link delete {member.name}")
            ip(f"netns delete {member.name}")
        ip("link delete bridge")
