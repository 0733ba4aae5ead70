#!/usr/bin/env python3
"""Tests that `health` says why etcd won't start on a node of SSH/control_plane.py. Stages the named failures, or all.

Each failure is a context in which etcd can't start. etcd is stopped when the context is entered and when it's left.
"""

import contextlib
import math
import mmap
import pathlib
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import kubeadm  # noqa: E402
import sampling  # noqa: E402
from machines import STAGE, shell  # noqa: E402
from node import ETCD_PKI, ETCDCTL, Node  # noqa: E402

COLUMNS, ROWS = 80, 24
DATA = "/var/lib/etcd"
DATABASE = f"{DATA}/member/snap/db"


class Failure(NamedTuple):
    stage: Callable[[Node, list[Node]], contextlib.AbstractContextManager[None]]
    cause: re.Pattern[str]
    also_from_laptop: bool


Staging = Callable[[Node, list[Node]], Iterator[None]]
FAILURES: dict[str, Failure] = {}


def failure(cause: str, also_from_laptop: bool = False) -> Callable[[Staging], Staging]:
    """cause: matches a message that names the true cause, in etcd's words or in plain ones."""
    def register(stage: Staging) -> Staging:
        FAILURES[stage.__name__] = Failure(contextlib.contextmanager(stage), re.compile(cause, re.IGNORECASE), also_from_laptop)
        return stage
    return register


def damaged(thing: str) -> str:
    return rf"\b({thing})\b[^.]{{0,60}} is (damaged|corrupt)|(damaged|corrupt\w*) ({thing})\b"


@contextlib.contextmanager
def preserving(node: Node, path: str) -> Iterator[None]:
    """The copy is off the node, so that etch can't find it."""
    copy = STAGE / "preserved"
    node.run(f"cp -a {path} {copy}")
    yield
    node.run(f"rm -rf {path}; mv {copy} {path}")


# https://github.com/etcd-io/etcd/issues/5518, https://github.com/Azure/acs-engine/issues/382
@failure(r"no space left on device|(disk|file system)[^.]{0,60} is full", also_from_laptop=True)
def full_disk(node: Node, others: list[Node]) -> Iterator[None]:
    # A starting etcd releases the unused end of its WAL, and may then have room. Here that has been taken too.
    node.run(f"for file in {DATA}/member/wal/*.wal; do cp -p --sparse=always $file $file.new; mv $file.new $file; done")
    node.fill_disk()
    # etcd keeps running on a full disk until a file has to grow.
    others[0].retry(f"head -c 100000 /dev/zero | {ETCDCTL} put /large")
    yield
    node.free_disk()


# https://github.com/kubernetes/kubeadm/issues/3299, https://github.com/kubernetes/kubernetes/issues/89368
@failure(r"cannot assign requested address|(no longer has|does(n't| not) have) (the|that|this) address")
def changed_address(node: Node, _: list[Node]) -> Iterator[None]:
    def move(old: str, new: str) -> None:
        node.run(f"route=$(ip route show default); ip address del {old}/24 dev lan; ip address add {new}/24 dev lan; "
                 "ip route replace $route")
    move(node.address, "10.0.0.77")
    yield
    move("10.0.0.77", node.address)


# https://github.com/etcd-io/etcd/issues/10722, https://github.com/etcd-io/etcd/issues/18642
@failure(r"failed to get all reachable pages|page expected to be|" + damaged("database"), also_from_laptop=True)
def damaged_database(node: Node, _: list[Node]) -> Iterator[None]:
    """Garbage starts every page after the two meta pages. After worse damage, etcd may crash before it says why."""
    with preserving(node, DATABASE):
        with open(node.file(DATABASE), "r+b") as database:
            for offset in range(2 * mmap.PAGESIZE, node.file(DATABASE).stat().st_size, mmap.PAGESIZE):
                database.seek(offset)
                database.write(b"garbage!")
        yield


# https://github.com/etcd-io/etcd/issues/11949, https://github.com/kubernetes/kubernetes/issues/88574
@failure(r"failed to find database snapshot file|snapshot file doesn't exist|database[^.]{0,60} (is missing|is older|is behind)")
def lost_database(node: Node, others: list[Node]) -> Iterator[None]:
    """etcd rebuilds a lost database from the WAL, unless it has taken a Raft snapshot, as any but a new member has."""
    with preserving(node, "/etc/kubernetes/etcd.yaml"):
        node.set_flags("etcd", {"snapshot-count": "1"})
        node.start_pod("etcd")
        node.wait_for_etcd()
        others[0].retry(f"{ETCDCTL} put /small 1")
        node.wait_for_pod("etcd", lambda _: "saved snapshot" in node.pod_log("etcd"))
        node.stop_pod("etcd")
    with preserving(node, DATA):
        node.file(DATABASE).unlink()
        yield


# https://github.com/etcd-io/etcd/issues/11220, https://github.com/etcd-io/etcd/issues/11488
@failure(r"crc mismatch|" + damaged("WAL|write-ahead log"))
def damaged_wal(node: Node, others: list[Node]) -> Iterator[None]:
    """One byte has changed in an early record. etcd would repair a torn last record."""
    with preserving(node, DATA):
        with open(min(node.file(f"{DATA}/member/wal").glob("*.wal")), "r+b") as wal:
            wal.seek(wal.read(1 << 16).index(others[0].peer_url.encode()))
            wal.write(b"?")
        yield


# https://github.com/etcd-io/etcd/issues/13509, https://github.com/etcd-io/etcd/issues/10817
@failure(r"raft log corrupted, truncated, or lost|lost its data|data directory[^.]{0,60} (deleted|emptied|lost)")
def emptied_data_directory(node: Node, _: list[Node]) -> Iterator[None]:
    """The leader remembers entries that the member no longer has."""
    with preserving(node, DATA):
        shutil.rmtree(node.file(f"{DATA}/member"))
        yield


# https://github.com/etcd-io/etcd/issues/13005, https://github.com/kubernetes-retired/etcdadm/issues/249
@failure(r"address already in use|2380[^.]{0,60} in use")
def port_in_use(node: Node, _: list[Node]) -> Iterator[None]:
    script = "import signal, socket; port = socket.create_server(('', 2380)); print('listening', flush=True); signal.pause()"
    listener = node.start("listener", [sys.executable, "-c", script])
    node.wait_for("listener", "listening")
    yield
    listener.kill()
    listener.wait()


# https://github.com/etcd-io/etcd/issues/9145
@failure(r"peer\.crt(: no such file| is missing| does(n't| not) exist)")
def missing_certificate(node: Node, _: list[Node]) -> Iterator[None]:
    with preserving(node, f"{ETCD_PKI}/peer.crt"):
        node.file(f"{ETCD_PKI}/peer.crt").unlink()
        yield


# https://github.com/etcd-io/etcd/issues/12693, https://github.com/etcd-io/etcd/issues/7977
@failure(r"(not defined|unknown|does(n't| not) know)[^.]{0,40}-quota-backend-size")
def unknown_flag(node: Node, _: list[Node]) -> Iterator[None]:
    node.set_flags("etcd", {"quota-backend-size": "8589934592"})
    yield
    node.set_flags("etcd", {"quota-backend-size": None})


# https://github.com/etcd-io/etcd/issues/10828, https://github.com/rancher-archives/rke/issues/2512
@failure(r"(was|been)( permanently)? removed from the cluster", also_from_laptop=True)
def removed_member(node: Node, others: list[Node]) -> Iterator[None]:
    member = next(line for line in others[0].etcdctl("member", "list").splitlines() if node.peer_url in line).split(",")[0]
    others[0].retry(f"{ETCDCTL} member remove {member}")
    yield
    shutil.rmtree(node.file(f"{DATA}/member"))
    kubeadm.join_etcd(node, others)


def first_screen(output: str) -> list[str]:
    """The lines of the output, cut off where a terminal that folds them would be full."""
    lines, rows = [], ROWS
    for line in output.expandtabs().splitlines():
        if rows > 0:
            lines.append(line[:rows * COLUMNS])
        rows -= max(1, math.ceil(len(line) / COLUMNS))
    return lines


def check_health(node: Node, expected: Failure) -> None:
    outputs = {"on the node": node.run("sudo -u ops sudo etch --local health 2>&1 || true")}
    if expected.also_from_laptop:
        outputs["on the laptop"] = shell(f"etch --ssh {node.name} --local health 2>&1 || true")
    for place, output in outputs.items():
        screen = "\n".join(first_screen(output))
        # etch may wrap a message itself.
        assert expected.cause.search(" ".join(screen.split())), f"{place}, {expected.cause.pattern!r} is missing from:\n{screen}"


def passes(name: str, node: Node, others: list[Node], logs: pathlib.Path | None) -> bool:
    """Leaves the cluster healthy. An error in the staging ends the script, because later results would mean nothing."""
    began, problem = time.monotonic(), None
    node.stop_pod("etcd")
    with FAILURES[name].stage(node, others):
        node.start_pod("etcd")
        node.wait_for_crash_loop("etcd")
        log = node.pod_log("etcd")
        if logs:
            (logs / f"{name}-{kubeadm.etcd_version()}.log").write_text(log)
        assert FAILURES[name].cause.search(log), f"{name}: etcd exited for another reason:\n{log[-5000:]}"
        try:
            check_health(node, FAILURES[name])
        except (AssertionError, subprocess.TimeoutExpired) as error:
            problem = error
        node.stop_pod("etcd")
    node.start_pod("etcd")
    node.wait_for_etcd()
    print(f"{name}: FAILED\n{problem}" if problem else f"{name}: passed in {time.monotonic() - began:.1f} s", flush=True)
    return not problem


if __name__ == "__main__":
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("--logs", type=pathlib.Path, help="an existing folder, for etcd's log after each failure")
    sampling.add_arguments(arguments)
    options = arguments.parse_args()
    # The kubelet's longest back-off, so that etcd stays down while etch looks.
    *healthy, failing = control_plane.start(options, back_off=300).values()
    results = [passes(name, failing, healthy, options.logs) for name in sampling.chosen(FAILURES, options)]
    sys.exit(0 if all(results) else 1)
