#!/usr/bin/env python3
"""Stages a kubeadm control plane that can be reached only with ssh, and runs a command or a shell on the laptop.

    control_plane.py --etch .build/debug/etch --etcd /usr/bin/etcd etch --ssh cp1 --local health

    laptop --- cp1 -------+
       |                  +--- 10.0.0.0/24 --- cp2, cp3
       +------ bastion ---+

Hosts in the laptop's ~/.ssh/config:
    cp1           reached directly
    cp2, cp3      reached through the jump host, bastion
    asks          cp1, with an unknown host key and the password "sesame"
    behind-asks   cp2, with `asks` as its jump host
    restricted    cp1, without forwarding
Users: ops (the default, may use sudo), guest (may not) and root.
On cpN, Kubeadm/kubelet.py runs the pods in /etc/kubernetes/manifests, and keeps their logs in /var/log/pods. Other logs
are in /run/stage. Only etcd runs, unless --kubernetes is given: then `ssh cp1 sudo kubectl get namespaces` works too.

Everything runs in namespaces with their own /etc, /var and /run. Needs root, PyYAML, kubeadm, sshd, sudo, openssl, ip, and
etcdctl next to etcd. --kubernetes also needs kube-apiserver, kube-controller-manager and kubectl.
"""

import argparse
import os
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Sequence

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path += [str(TESTS / "Shared/Harness"), str(TESTS / "System/InteropTests/Kubeadm")]
import kubeadm  # noqa: E402
from machines import STAGE, Machine, enter_namespaces, shell  # noqa: E402
from node import KUBERNETES_PODS, Node  # noqa: E402
from sshd import SSHKeys  # noqa: E402

MEMBERS = {f"cp{number}": f"10.0.0.{number}" for number in (1, 2, 3)}
PASSWORD = "sesame"

SSH_CONFIG = f"""\
Host asks
  PubkeyAuthentication no
  UserKnownHostsFile {STAGE}/accepted_hosts
Host restricted
  Port 2222
Host cp1 asks restricted
  HostName 192.0.2.2
Host bastion
  HostName 198.51.100.2
Host cp2 cp3
  ProxyJump bastion
Host behind-asks
  HostName cp2
  ProxyJump asks
Host *
  User ops
"""


def find_programs(options: argparse.Namespace, needs_kubernetes: bool) -> dict[str, str]:
    def find(program: str) -> str:
        return os.path.realpath(shutil.which(program) or sys.exit(f"{program} was not found"))
    release = pathlib.Path(find(options.etcd)).parent
    programs = {"etch": options.etch, "etcd": options.etcd, "etcdctl": f"{release}/etcdctl", "kubeadm": "kubeadm"}
    if (release / "etcdutl").exists():
        programs["etcdutl"] = f"{release}/etcdutl"
    if needs_kubernetes:
        programs |= {name: name for name in [*KUBERNETES_PODS, "kubectl"]}
    return {name: find(program) for name, program in programs.items()}


def replace_system_files(programs: dict[str, str]) -> None:
    os.umask(0o022)
    shell(f"""
        mount -t tmpfs -o mode=755 tmpfs /run; mount -t tmpfs -o mode=755 tmpfs /var
        mkdir -p /var/lib /var/log {STAGE}; cd {STAGE}
        mkdir -p bin tmp keys root/.ssh root/.kube ops guest etc/kubernetes etc/pam.d
        ln -s /etc/kubernetes/admin.conf root/.kube/config
        cp -a /etc/ld.so.cache /etc/alternatives etc/""")
    users = {"root": 0, "sshd": 100, "etcd": 101, "ops": 1000, "guest": 1001}
    hashed = shell(f"openssl passwd -6 {PASSWORD}")
    files = {
        "passwd": [f"{user}:x:{number}:{number}::{STAGE}/{user}:/bin/bash" for user, number in users.items()],
        "group": [f"{user}:x:{number}:" for user, number in {**users, "tty": 5}.items()],
        "shadow": [f"{user}:{hashed}:::::::" for user in users],
        "hosts": ["127.0.0.1 localhost bastion", *(f"{address} {name}" for name, address in MEMBERS.items())],
        "nsswitch.conf": ["hosts: files"],
        "sudoers": ["root,ops ALL=(ALL) NOPASSWD: ALL"],
        "pam.d/other": ["auth required pam_unix.so", "account required pam_permit.so", "session required pam_permit.so"],
    }
    for name, lines in files.items():
        (STAGE / "etc" / name).write_text("\n".join(lines) + "\n")
    (STAGE / "ops/.bashrc").write_text("echo 'Welcome, ops!'\n")
    for name, path in programs.items():
        # Unlike a link, this works for users who can't enter the program's folder.
        (STAGE / "bin" / name).touch()
        subprocess.run(["mount", "--bind", "-o", "ro", path, STAGE / "bin" / name], check=True)
    shell(f"mount --bind {STAGE}/etc /etc")
    for name in [name for name in os.environ if name.startswith(("ETCD", "ETCH", "XDG_", "SSH_", "KUBE"))]:
        del os.environ[name]
    os.environ.update(HOME=f"{STAGE}/root", TMPDIR=f"{STAGE}/tmp", PATH=f"{STAGE}/bin:{os.environ['PATH']}")


def connect(machines: dict[str, Machine]) -> None:
    bastion = machines["bastion"]
    bastion.run("ip link add name lan up type bridge; ip address add 10.0.0.254/24 dev lan")
    for name, address in MEMBERS.items():
        bastion.run(f"ip link add name {name} up master lan type veth peer name lan netns {machines[name].pid}")
        machines[name].run(f"ip address add {address}/24 dev lan; ip link set lan up; ip route add default via 10.0.0.254")
    shell("ip link set lo up")
    for name, network in ("cp1", "192.0.2"), ("bastion", "198.51.100"):
        shell(f"ip link add name {name} up type veth peer name wan netns {machines[name].pid}")
        shell(f"ip address add {network}.1/24 dev {name}")
        machines[name].run(f"ip address add {network}.2/24 dev wan; ip link set wan up")


def start(options: argparse.Namespace, kubernetes: Sequence[str] = (), back_off: float = 2) -> dict[str, Node]:
    """Returns the nodes. The calling script starts again, as a process on the laptop.

    kubernetes: the nodes that run the API server and the controller manager.
    back_off: the seconds between the restarts of a pod that keeps crashing.
    """
    enter_namespaces()
    replace_system_files(find_programs(options, bool(kubernetes)))
    nodes = {name: Node(name, address, name in kubernetes, back_off) for name, address in MEMBERS.items()}
    machines = {"bastion": Machine("bastion"), **nodes}
    connect(machines)
    keys = SSHKeys(STAGE / "keys")
    (STAGE / "root/.ssh/config").write_text(SSH_CONFIG + keys.client_configuration())
    for machine in machines.values():
        machine.start("sshd", keys.server_command(
            "PasswordAuthentication=yes", "ClientAliveInterval=1", "ClientAliveCountMax=30",
            f"SetEnv=PATH={STAGE}/bin:/usr/bin:/usr/sbin"))
    machines["cp1"].start("restricted", keys.server_command("Port=2222", "AllowTcpForwarding=no"))
    kubeadm.create_cluster(list(nodes.values()))
    for machine in machines.values():
        machine.wait_for("sshd", "Server listening")
    machines["cp1"].wait_for("restricted", "Server listening")
    return nodes


def parser(description: str | None) -> argparse.ArgumentParser:
    flags = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    flags.add_argument("--etch", required=True)
    flags.add_argument("--etcd", default="etcd")
    return flags


if __name__ == "__main__":
    arguments = parser(__doc__)
    arguments.add_argument("--kubernetes", action="store_const", const=["cp1"], default=[], help="run Kubernetes on cp1")
    arguments.add_argument("--kubernetes-on", dest="kubernetes", action="append", choices=MEMBERS, help="or on this node")
    arguments.add_argument("command", nargs=argparse.REMAINDER)
    chosen = arguments.parse_args()
    start(chosen, chosen.kubernetes)
    sys.exit(subprocess.call(chosen.command or ["bash"]))
