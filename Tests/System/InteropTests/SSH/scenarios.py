#!/usr/bin/env python3
"""Tests --ssh on the machines of control_plane.py. Runs the named scenarios, or all."""

import contextlib
import hashlib
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import termios
import time
import traceback

import control_plane
from control_plane import MEMBERS, PASSWORD
from machines import PATIENCE, STAGE, shell, wait_until
from pseudo_terminal import PseudoTerminal


def etch(host: str, *words: str, fails: bool = False, stdin: str = "") -> str:
    """Runs without a terminal. Returns the output, or the error as one line."""
    done = subprocess.run(["etch", f"--ssh={host}", "--command-timeout=60s", "--dial-timeout=30s", *words], input=stdin,
                          capture_output=True, text=True, timeout=PATIENCE, start_new_session=True)
    assert (done.returncode != 0) == fails, done
    return " ".join(done.stderr.split()) if fails else done.stdout


def expect(text: str, *parts: str) -> None:
    for part in parts:
        assert part in text, f"{part!r} is missing from:\n{text}"


class Terminal(PseudoTerminal):
    def __init__(self, *words: str) -> None:
        super().__init__(["etch", "--command-timeout=60s", *words], columns=200, rows=50)
        self.text = ""
        self.position = 0

    def read(self) -> str:
        self.text += self.receive().decode(errors="replace")
        return self.text[self.position:]

    def after(self, text: str, keys: str = "") -> None:
        wait_until(lambda: text in self.read(), lambda: f"{text!r} is missing from {self.read()!r}")
        self.position = self.text.index(text, self.position) + len(text)
        self.send(keys)

    def wait_for_exit(self) -> None:
        wait_until(lambda: self.process.poll() is not None, self.read)


def ssh_processes() -> dict[int, list[str]]:
    """Includes the shells that supervise ssh. /proc lists only the processes of the stage."""
    found = {}
    for file in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            if "ssh" in (words := file.read_text().split("\0")):
                found[int(file.parent.name)] = words
    return found


def leftovers() -> list[object]:
    return [*ssh_processes().values(), *(STAGE / "tmp").iterdir()]


def kill_tunnel() -> None:
    def masters() -> list[int]:
        return [pid for pid, words in ssh_processes().items() if words[:2] == ["ssh", "-N"]]
    wait_until(lambda: len(masters()) == 1, ssh_processes)
    before = set(ssh_processes())
    os.kill(masters()[0], signal.SIGKILL)
    wait_until(lambda: before.isdisjoint(ssh_processes()), ssh_processes)


def logins(host: str) -> int:
    return machines[host].log("sshd").count("Accepted ")


def check_snapshot(file: pathlib.Path) -> None:
    data = file.read_bytes()
    assert hashlib.sha256(data[:-32]).digest() == data[-32:]


def health() -> None:
    """One login reaches all members, which the laptop can't."""
    expect(shell("ip route get 10.0.0.1 2>&1 || true"), "unreachable")
    before = logins("cp1")
    # An overloaded machine may make the cluster degraded.
    report = json.loads(shell("etch --ssh cp1 --local --dial-timeout 30s health -w json || true"))
    assert {member["name"]: member["state"] for member in report["members"]} == dict.fromkeys(MEMBERS, "serving"), report
    assert report["not_checked"] == [], report
    assert logins("cp1") == before + 1


def large_transfers() -> None:
    """Each direction carries more than its SSH window."""
    value = "0123456789" * 100_000
    script = f"put /large {value}\n" * 3 + "get /large --print-value-only\n" * 70
    assert etch("cp1", "--local", stdin=script).count(value) == 70


def killed_tunnel() -> None:
    """Through a jump host, a session survives Ctrl-C and the loss of ssh, and its watch misses nothing."""
    before = logins("cp2")
    with Terminal("--ssh", "cp2", "--local") as terminal:
        terminal.after("> ", "put /watched first\r")
        terminal.after("OK")
        terminal.after("> ", "watch /watched --rev 1\r")
        terminal.after("first")
        assert shell("ss -Hltn") == ""
        kill_tunnel()
        etch("cp1", "--local", "put", "/watched", "second")
        terminal.after("second", "\x03")
        terminal.after("> ", f"snapshot save {STAGE}/snapshot\r")
        wait_until((STAGE / "snapshot").exists, terminal.read)
        check_snapshot(STAGE / "snapshot")
        assert logins("cp2") == before + 2


def rolling_defragmentation() -> None:
    before = logins("cp3")
    etch("cp3", "--local", "defrag", "--rolling")
    assert logins("cp3") == before + 1
    for name in MEMBERS:
        expect(machines[name].pod_log("etcd"), "finished defragmenting")


def refused_connection() -> None:
    """A port that refuses connections doesn't end the tunnel."""
    before = logins("cp1")
    with Terminal("--ssh", "cp1", "--local", "--endpoints=https://cp2:1,https://cp2:2379") as terminal:
        for _ in range(3):
            terminal.after("> ", "endpoint status\r")
            terminal.after("connection refused")
        terminal.after("> ", "put a 1\r")
        terminal.after("OK")
    assert logins("cp1") == before + 1


def questions() -> None:
    """A jump host's questions are answered at the terminal, also after the tunnel was lost."""
    expect(etch("asks", "--local", "get", "a", fails=True), "ssh needs an answer", "authenticity of host")
    with Terminal("--ssh", "behind-asks", "--local") as terminal:
        terminal.after("(yes/no", "yes\r")
        terminal.after("password:")
        # Longer than the dial timeout.
        time.sleep(2.5)
        terminal.after("", f"{PASSWORD}x\x7f\r")
        terminal.after("> ", "put a 1\r")
        terminal.after("OK")
        kill_tunnel()
        terminal.after("> ", "put a 2\r")
        terminal.after("password:", f"{PASSWORD}\r")
        terminal.after("OK")
        assert PASSWORD not in terminal.text
    with Terminal("--ssh", "behind-asks", "--local") as terminal:
        terminal.after("password:", "\x03")
        terminal.wait_for_exit()
        assert termios.tcgetattr(terminal.outside)[3] & termios.ECHO
    assert not re.search("Failed (password|none)", machines["cp1"].log("sshd"))


def errors() -> None:
    def error(host: str, *flags: str) -> str:
        return etch(host, *flags, "get", "a", fails=True)
    expect(error("ssh://cp1:23", "--local"), "ssh: connect to host 192.0.2.2 port 23: Connection refused")
    expect(error("restricted", "--local"), "does not allow forwarding", "AllowTcpForwarding")
    expect(error("guest@cp1", "--local"), "ssh -t 'guest@cp1' sudo etch --local")
    expect(error("cp1", "--cacert=/etc/kubernetes/pki/etcd/ca.crt"), "does not exist on this machine", "with --local")
    with Terminal("--ssh", "cp1") as terminal:
        terminal.after("connect --local")
    expect(error("cp1", "--endpoints=127.0.0.1:1"), "connection refused")
    expect(error("bastion", "--endpoints=nowhere:2379"), "the SSH host bastion can't connect")
    expect(error("guest@cp1", "--endpoints=unix:///root/kine.sock"), "can't open this socket", "needs root")
    # The member's certificate doesn't list the name of the SSH host.
    expect(error("cp1", "--local", "--endpoints=https://cp2:2379", "--server-name=cp1"), "--server-name")
    etch("cp1", "--local", "--endpoints=https://cp2:2379", "member", "list")


def unusual_path() -> None:
    """The remote shell takes a path literally."""
    file = STAGE / "it's $HOME `a` \\ *!.yaml"
    file.write_text(machines["cp1"].manifest("etcd").read_text())
    etch("cp1", f"--local={file}", "member", "list")


def credentials_stay_with_their_host() -> None:
    file = "/etc/kubernetes/etcd.env"
    pki = "/etc/kubernetes/pki/etcd"
    settings = (f"ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT={pki}/ca.crt "
                f"ETCDCTL_CERT={pki}/peer.crt ETCDCTL_KEY={pki}/peer.key")
    machines["cp1"].run(f"printf '%s\\n' {settings} ETCDCTL_USER=root:secret > {file}")
    machines["cp2"].run(f"printf '%s\\n' {settings} > {file}")
    log = etch("cp1", f"--local={file}", "-c", "member list", "-c", "connect --ssh cp2", "-c", "get missing", fails=True)
    first, second = log.split(f"using cp2:{file}")
    # etch says this whenever it has sent a password to this cluster.
    login = "authentication is disabled"
    assert login in first and login not in second and "Key not found" in second, log


def read_only_context() -> None:
    """The context names another machine of the cluster, and has not been used."""
    startup = STAGE / "root/.etchrc"
    startup.write_text("context prod --ssh cp1 --local --readonly\n")
    try:
        expect(etch("cp2", "--local", "--warnings-as-errors", "del", "a", fails=True), "read-only in context prod")
        with Terminal("--ssh", "cp2", "--local") as terminal:
            terminal.after("read-only context prod", "del a\r")
            terminal.after("this session is read-only")
    finally:
        startup.unlink()


def files_are_local() -> None:
    lines = ["-c", f"snapshot save {STAGE}/own.db", "-c", f"snapshot status {STAGE}/own.db"]
    etch("cp1", "--local", "--warnings-as-errors", "-c", "put /saved 1", *lines)
    restore = f"snapshot restore {STAGE}/own.db --member cp1 --data-dir {STAGE}/restored"
    for words in restore.split(), ["-c", restore]:
        expect(etch("cp1", "--local", "--warnings-as-errors", *words, fails=True), "not those on cp1")
    assert not (STAGE / "restored").exists()


def stopped_member() -> None:
    """The host's member is listed once, although etch knows two addresses for it. This leaves cp3 stopped."""
    with Terminal("--ssh", "cp1", "--local") as terminal:
        terminal.after("> ", "health\r")
        terminal.after("cluster is")
        machines["cp1"].stop_pod("etcd")
        terminal.after("failed over")
        terminal.after("", f"status -w json > {STAGE}/status\r")
        wait_until(lambda: (STAGE / "status").exists() and (STAGE / "status").read_text(), terminal.read)
    report = json.loads((STAGE / "status").read_text())
    assert [member.get("name") for member in report if member["state"] == "down"] == ["cp1"], report
    expect(etch("cp1", "--local", "get", "a", fails=True), "start etcd on cp1", "another node")
    etch("cp1", "--local", "--endpoints=https://10.0.0.2:2379", "member", "list")
    machines["cp1"].start_pod("etcd")
    machines["cp1"].wait_for_etcd()
    # Only the manifest of a member that joined names other members.
    machines["cp3"].stop_pod("etcd")
    expect(etch("cp3", "--local=/etc/kubernetes/etcd.yaml", "member", "list"), "cp1", "cp2", "cp3")


SCENARIOS = [health, large_transfers, killed_tunnel, rolling_defragmentation, refused_connection, questions, errors, unusual_path,
             credentials_stay_with_their_host, read_only_context, files_are_local, stopped_member]

if __name__ == "__main__":
    by_name = {scenario.__name__: scenario for scenario in SCENARIOS}
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("names", nargs="*", default=list(by_name))
    options = arguments.parse_args()
    machines = control_plane.start(options)
    status = 0
    for name in options.names:
        began = time.monotonic()
        try:
            by_name[name]()
            # Terminal ends etch with SIGKILL, so this covers that too.
            wait_until(lambda: not leftovers(), leftovers)
            print(f"{name}: passed in {time.monotonic() - began:.1f} s", flush=True)
        except (AssertionError, subprocess.TimeoutExpired):
            print(f"{name}: FAILED\n{traceback.format_exc()[-5000:]}", flush=True)
            status = 1
    sys.exit(status)
