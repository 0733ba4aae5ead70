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
As the kubelet does, cpN runs etcd while /etc/kubernetes/manifests/etcd.yaml exists. The logs are in /run/stage.

Everything runs in namespaces with their own /etc, /var and /run. Needs root, kubeadm, sshd, sudo, openssl and ip.
"""

import argparse
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Harness"))
from sshd import SSHKeys  # noqa: E402

STAGE = pathlib.Path("/run/stage")
MEMBERS = {f"cp{number}": f"10.0.0.{number}" for number in (1, 2, 3)}
PASSWORD = "sesame"
PATIENCE = 120
MANIFEST = "/etc/kubernetes/manifests/etcd.yaml"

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

KUBEADM_CONFIG = """\
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {{name: {name}, criSocket: "unix:///run/none.sock"}}
localAPIEndpoint: {{advertiseAddress: {address}}}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: {version}
etcd: {{local: {{extraArgs: [{{name: initial-cluster, value: "{cluster}"}}]}}}}
"""


def shell(script: str, prefix: tuple[str, ...] = ()) -> str:
    done = subprocess.run([*prefix, "sh", "-ec", script], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=PATIENCE)
    assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}"
    return done.stdout.strip()


def wait_until(condition: Callable[[], object], describe: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, f"timed out: {describe()}"
        time.sleep(0.02)


class Machine:
    def __init__(self, name: str) -> None:
        self.name = name
        holder = subprocess.Popen(["unshare", "--net", "--mount", "--uts", "sh", "-c", "echo; exec sleep infinity"],
                                  stdout=subprocess.PIPE, start_new_session=True)
        assert holder.stdout and holder.stdout.readline()
        self.pid = holder.pid
        self.enter = ("nsenter", f"--target={self.pid}", "--net", "--mount", "--uts")
        self.run(f"ip link set lo up; hostname {name}; mount -t tmpfs -o mode=755 tmpfs /var/lib")

    def run(self, script: str) -> str:
        return shell(script, self.enter)

    def start(self, service: str, command: list[str]) -> None:
        with open(STAGE / f"{self.name}-{service}.log", "w") as log:
            subprocess.Popen([*self.enter, *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def log(self, service: str) -> str:
        return (STAGE / f"{self.name}-{service}.log").read_text()

    def wait_for(self, service: str, text: str) -> None:
        wait_until(lambda: text in self.log(service), lambda: self.log(service)[-3000:])


def enter_namespaces() -> None:
    """Runs this script again in new namespaces. Their first process is a shell, which reaps orphans."""
    if os.environ.get("STAGE_IS_ISOLATED") and os.getppid() == 1:
        return
    os.environ["STAGE_IS_ISOLATED"] = "1"
    os.execvp("unshare", ["unshare", "--net", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child",
                          "sh", "-c", '"$@"; exit $?', "init", sys.executable, "-B", *sys.argv])


def replace_system_files(programs: dict[str, str]) -> None:
    os.umask(0o022)
    shell(f"""
        mount -t tmpfs -o mode=755 tmpfs /run; mount -t tmpfs -o mode=755 tmpfs /var
        mkdir -p /var/lib {STAGE}; cd {STAGE}; mkdir -p bin tmp keys root/.ssh ops guest etc/kubernetes etc/pam.d
        cp -a /etc/ld.so.cache /etc/alternatives etc/""")
    users = {"root": 0, "sshd": 100, "ops": 1000, "guest": 1001}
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
        (STAGE / "bin" / name).symlink_to(os.path.realpath(shutil.which(path) or path))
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


def run_kubeadm(machine: Machine) -> None:
    """Runs the phases that need no network. The first machine creates the CA."""
    config = STAGE / f"{machine.name}.yaml"
    config.write_text(KUBEADM_CONFIG.format(
        name=machine.name, address=MEMBERS[machine.name], version=shell("kubeadm version -o short"),
        cluster=",".join(f"{name}=https://{address}:2380" for name, address in MEMBERS.items())))
    machine.run(f"""
        mount -t tmpfs -o mode=755 tmpfs /etc/kubernetes; mkdir -p /etc/kubernetes/pki/etcd; cd /etc/kubernetes/pki/etcd
        if [ -e {STAGE}/ca.crt ]; then cp -p {STAGE}/ca.* .; fi
        for name in ca server peer healthcheck-client; do kubeadm init phase certs etcd-$name --config {config}; done
        cp -p ca.* {STAGE}
        kubeadm init phase etcd local --config {config}""")


def start_etcd(machine: Machine) -> None:
    flags = machine.run(f"sed -n 's/^ *- --/--/p' {MANIFEST}").splitlines()
    # kubeadm may expect a later release of etcd.
    usage = shell("etcd --help 2>&1 || true")
    known = [flag for flag in flags if flag.split("=")[0] in usage]
    machine.start("etcd", ["sh", "-c", f"""
        while sleep 0.2; do
          [ -e {MANIFEST} ] || continue
          etcd {shlex.join(known)} &
          while [ -e {MANIFEST} ] && kill -0 $!; do sleep 0.5; done
          kill $!; wait
        done"""])


def start(options: argparse.Namespace) -> dict[str, Machine]:
    """Returns the other machines. The calling script starts again, as a process on the laptop."""
    enter_namespaces()
    replace_system_files({"etch": options.etch, "etcd": options.etcd})
    machines = {name: Machine(name) for name in ["bastion", *MEMBERS]}
    connect(machines)
    keys = SSHKeys(STAGE / "keys")
    (STAGE / "root/.ssh/config").write_text(SSH_CONFIG + keys.client_configuration())
    for machine in machines.values():
        machine.start("sshd", keys.server_command(
            "PasswordAuthentication=yes", "ClientAliveInterval=1", "ClientAliveCountMax=30",
            f"SetEnv=PATH={STAGE}/bin:/usr/bin:/usr/sbin"))
    machines["cp1"].start("restricted", keys.server_command("Port=2222", "AllowTcpForwarding=no"))
    for step in run_kubeadm, start_etcd:
        for name in MEMBERS:
            step(machines[name])
    for name in MEMBERS:
        machines[name].wait_for("etcd", "ready to serve client requests")
        machines[name].wait_for("etcd", "enabled capabilities for version")
    for machine in machines.values():
        machine.wait_for("sshd", "Server listening")
    machines["cp1"].wait_for("restricted", "Server listening")
    return machines


def parser(description: str | None) -> argparse.ArgumentParser:
    flags = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    flags.add_argument("--etch", required=True)
    flags.add_argument("--etcd", default="etcd")
    return flags


if __name__ == "__main__":
    arguments = parser(__doc__)
    arguments.add_argument("command", nargs=argparse.REMAINDER)
    chosen = arguments.parse_args()
    start(chosen)
    sys.exit(subprocess.call(chosen.command or ["bash"]))
