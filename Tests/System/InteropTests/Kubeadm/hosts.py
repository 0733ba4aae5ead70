"""Members on machines of their own, installed by Debian's package or started with plain flags.

Scripts stand in for systemctl and journalctl. The unit and /etc/default/etcd are the package's own.
"""

import argparse
import os
import pathlib
import shutil
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
from machines import STAGE, Machine, enter_namespaces, shell  # noqa: E402

UNIT = "/lib/systemd/system/etcd.service"
ENVIRONMENT_FILE = "/etc/default/etcd"
# etch doesn't know this file, so it sees no installation.
FLAGS_FILE = "/etc/default/flags"
DATA = "/var/lib/etcd/default"
SIGNAL = "pkill --ns $$ --nslist net -x etcd --signal"

SYSTEMCTL = f"""#!/bin/sh
case $1 in
stop) {SIGNAL} TERM; flock -w 10 /var/log/etcd.log true || {SIGNAL} KILL; flock /var/log/etcd.log true ;;
show)
  if pid=$(pgrep -n --ns $$ --nslist net -x etcd); then set active running; else set inactive dead; fi
  printf 'MainPID=%s\\nActiveState=%s\\nSubState=%s\\n' "${{pid:-0}}" "$@" ;;
start)
  set -a
  if [ -e {UNIT} ]; then
    eval "$(sed -n "s/%H/$(hostname)/; s/^Environment=//p; /^User=/p" {UNIT})"; . {ENVIRONMENT_FILE}
  else
    User=etcd DAEMON_ARGS=$(cat {FLAGS_FILE})
  fi
  setsid -f flock -n /var/log/etcd.log setpriv --reuid $User --regid $User --clear-groups etcd $DAEMON_ARGS \\
    </dev/null >>/var/log/etcd.log 2>&1 ;;
esac
"""


class Host(Machine):
    etcdctl_command = "etcdctl"

    def __init__(self, name: str, number: int) -> None:
        super().__init__(name)
        self.address = f"10.0.0.{number}"
        self.url, self.peer_url = f"http://{self.address}:2379", f"http://{self.address}:2380"
        shell(f"echo {self.address} {name} >> /etc/hosts")
        shell(f"ip link add name port{number} up master lan type veth peer name lan netns {self.pid}")
        self.run(f"ip address add {self.address}/24 dev lan; ip link set lan up; mount -t tmpfs -o mode=755 tmpfs /etc/default")

    def configure(self, settings: dict[str, str]) -> None:
        """In both kinds of file, a later line overrides an earlier one."""
        is_packaged = self.file(UNIT).exists()
        with open(self.file(ENVIRONMENT_FILE if is_packaged else FLAGS_FILE), "a") as file:
            for name, value in settings.items():
                print(f"ETCD_{name.upper().replace('-', '_')}={value}" if is_packaged else f"--{name}={value}", file=file)

    def signal(self, name: str) -> None:
        self.run(f"{SIGNAL} {name} || true")

    def kill(self) -> None:
        self.signal("KILL")
        self.run("systemctl stop etcd")

    def cut_off(self, other: "Host") -> None:
        """Packets go to a hardware address that nobody has, so neither side gets an error."""
        for source, target in (self, other), (other, self):
            source.run(f"ip neighbour replace {target.address} lladdr 02:00:00:00:00:00 dev lan")


def start(options: argparse.Namespace, size: int = 3, is_packaged: bool = True) -> list[Host]:
    """Returns the running members. The calling script starts again, in namespaces."""
    enter_namespaces()
    packaged_settings = pathlib.Path(ENVIRONMENT_FILE).read_text()
    etcdctl = shutil.which("etcdctl", path=os.path.dirname(options.etcd)) or "/usr/bin/etcdctl"
    control_plane.replace_system_files({"etch": options.etch, "etcd": options.etcd, "etcdctl": etcdctl})
    for name, script in {"systemctl": SYSTEMCTL, "journalctl": "#!/bin/sh\ntail -n 2000 /var/log/etcd.log"}.items():
        (STAGE / "bin" / name).write_text(script)
        (STAGE / "bin" / name).chmod(0o755)
    shell("mkdir /etc/default; ip link add name lan up type bridge")
    hosts = [Host(f"etcd-prod-eu-west-1-{number}", number) for number in range(1, size + 1)]
    for host in hosts:
        host.run("install -d -m 700 -o etcd /var/lib/etcd")
        if is_packaged:
            host.file(ENVIRONMENT_FILE).write_text(packaged_settings)
        else:
            host.run(f"mount -t tmpfs tmpfs {os.path.dirname(UNIT)}")
            host.configure({"name": host.name, "data-dir": DATA})
        host.configure({
            "listen-client-urls": "http://0.0.0.0:2379", "advertise-client-urls": host.url, "listen-peer-urls": host.peer_url,
            "initial-advertise-peer-urls": host.peer_url, "bcrypt-cost": "4",
            "initial-cluster": ",".join(f"{each.name}={each.peer_url}" for each in hosts)})
        host.run("systemctl start etcd")
    for host in hosts:
        host.retry("etcdctl put /app/ready yes")
    return hosts


if __name__ == "__main__":
    arguments = control_plane.parser("Stages three members, and runs a command. There, `on NUMBER LINE` runs a line on a member.")
    arguments.add_argument("command", nargs=argparse.REMAINDER)
    chosen = arguments.parse_args()
    cases = "".join(f'{number}) exec {" ".join(host.enter)} bash -c "$2";;' for number, host in enumerate(start(chosen), 1))
    (STAGE / "bin/on").write_text(f"#!/bin/sh\ncase $1 in {cases} esac")
    shell(f"chmod +x {STAGE}/bin/on; ip link set lo up; ip address add 10.0.0.254/24 dev lan")
    os.execvp(chosen.command[0], chosen.command)
