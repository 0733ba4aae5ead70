"""Machines made of namespaces, and ways to run commands on them."""

import os
import pathlib
import subprocess
import sys
import time
from collections.abc import Callable

STAGE = pathlib.Path("/run/stage")
PATIENCE = 120


def shell(script: str, prefix: tuple[str, ...] = ()) -> str:
    done = subprocess.run([*prefix, "sh", "-ec", script], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=PATIENCE)
    assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}"
    return done.stdout.strip()


def wait_until(condition: Callable[[], object], describe: Callable[[], object], interval: float = 0.02) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, f"timed out: {describe()}"
        time.sleep(interval)


class Machine:
    def __init__(self, name: str) -> None:
        self.name = name
        holder = subprocess.Popen(["unshare", "--net", "--mount", "--uts", "sh", "-c", "echo; exec sleep infinity"],
                                  stdout=subprocess.PIPE, start_new_session=True)
        assert holder.stdout and holder.stdout.readline()
        self.pid = holder.pid
        self.enter = ("nsenter", f"--target={self.pid}", "--net", "--mount", "--uts")
        self.run(f"ip link set lo up; hostname {name}")
        self.run("for folder in /var/lib /var/log /etc/kubernetes; do mount -t tmpfs -o mode=755 tmpfs $folder; done")

    def run(self, script: str) -> str:
        return shell(script, self.enter)

    def retry(self, script: str) -> str:
        """Runs the script until it succeeds."""
        attempts = []

        def succeeds() -> bool:
            attempts.append(subprocess.run([*self.enter, "sh", "-ec", script], stdin=subprocess.DEVNULL, capture_output=True,
                                           text=True, timeout=PATIENCE))
            return attempts[-1].returncode == 0
        wait_until(succeeds, lambda: attempts[-1], interval=0.4)
        return attempts[-1].stdout.strip()

    def file(self, path: str | pathlib.Path) -> pathlib.Path:
        """The name by which other machines reach a file of this one."""
        return pathlib.Path(f"/proc/{self.pid}/root{path}")

    def start(self, service: str, command: list[str]) -> subprocess.Popen[bytes]:
        with open(STAGE / f"{self.name}-{service}.log", "w") as log:
            return subprocess.Popen([*self.enter, *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                    start_new_session=True)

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
