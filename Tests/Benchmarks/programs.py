"""The programs that the benchmarks run, and the folder in which they do."""

import argparse
import contextlib
import json
import os
import pathlib
import signal
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass

from cluster import Cluster, Member
from processes import Command, require, run

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILT = ROOT / ".build-release/release"
# The keys and values of LoadBench.
PREFIX, VALUE = "/load/", "v" * 100


def key(number: int) -> str:
    return f"{PREFIX}{number // 10_000:03}/{number % 10_000:04}"


def program(path: str) -> pathlib.Path:
    if not os.path.isfile(path) or not os.access(path, os.X_OK):
        raise argparse.ArgumentTypeError(f"{path} is not a program; --help tells how to get it")
    return pathlib.Path(path).absolute()


def parser(description: str | None, has_peers: bool = True) -> argparse.ArgumentParser:
    """With the flags that name the programs."""
    flags = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    flags.add_argument("--etch", type=program, default=str(BUILT / "etch"), help="from `.ci/build-release --product etch`")
    if has_peers:
        flags.add_argument("--load-bench", type=program, default=str(BUILT / "LoadBench"),
                           help="from `.ci/build-release --product LoadBench`")
        flags.add_argument("--etcd", type=lambda folder: program(f"{folder}/etcd"), required=True, metavar="FOLDER",
                           help="with etcd and etcdctl, from `.ci/newest-etcd`")
    return flags


@contextlib.contextmanager
def work_folder() -> Iterator[pathlib.Path]:
    """A temporary folder that is also the home, so that no setting of the user leads a program to another cluster."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    with tempfile.TemporaryDirectory(prefix="etch-benchmark-") as folder:
        for name in [name for name in os.environ if name.startswith(("ETCD", "ETCH", "XDG_"))]:
            del os.environ[name]
        os.environ["HOME"] = folder
        yield pathlib.Path(folder)


@dataclass
class Load:
    """What LoadBench reports. The latencies are in milliseconds, and `cpu` is the seconds of its own."""

    count: int
    seconds: float
    cpu: float
    p99: float
    slowest: float


class Programs:
    def __init__(self, options: argparse.Namespace, work: pathlib.Path) -> None:
        self.etch: pathlib.Path = options.etch
        self.etcd: pathlib.Path = options.etcd
        self.etcdctl = self.etcd.with_name("etcdctl")
        self.load_bench: pathlib.Path = options.load_bench
        self.work = work

    def folder(self) -> pathlib.Path:
        return pathlib.Path(tempfile.mkdtemp(dir=self.work))

    def server(self, name: str) -> Command:
        """The command that starts "etch" or "etcd"."""
        command: Command = [self.etch, "serve"] if name == "etch" else [self.etcd]
        return [*command, "--quota-backend-bytes", 8 << 30, "--log-level", "error"]

    def cluster(self, name: str, size: int = 1, certificate: pathlib.Path | None = None) -> Cluster:
        folder = self.folder()
        return Cluster([Member(self.server(name), folder / f"m{number}", certificate=certificate) for number in range(size)])

    def client(self, name: str, endpoint: str) -> Command:
        """The beginning of a command of "etch" or "etcdctl"."""
        return [self.etch if name == "etch" else self.etcdctl, "--endpoints", endpoint, "--command-timeout", "10m"]

    def stream_flags(self) -> list[str]:
        """The flag that makes `etcdctl get` stream its result, if this release has it."""
        return ["--stream"] if b"--stream" in run([self.etcdctl, "get", "--help"]).output else []

    def load(self, member: Member, *arguments: str | int) -> Load:
        return Load(**json.loads(run([self.load_bench, member.endpoint, *arguments], timeout=600).output))

    def write(self, member: Member, kind: str, keys: int, count: int, *arguments: int) -> Load:
        """A load in which each call makes a revision."""
        before = member.revision()
        load = self.load(member, kind, keys, count, *arguments)
        require(member.revision() == before + count, f"{count:,} writes did not make as many revisions")
        return load

    def fill(self, cluster: Cluster, keys: int, size: int = len(VALUE), is_flat: bool = False) -> Cluster:
        self.load(cluster.leader(), "fill-flat" if is_flat else "fill", keys, size)
        cluster.leader().require_keys(PREFIX, keys)
        cluster.wait()
        cluster.settle()
        return cluster
