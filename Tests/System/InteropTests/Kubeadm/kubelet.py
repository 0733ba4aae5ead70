"""Stands in for the kubelet: runs a node's static pods, and keeps their logs where the kubelet does.

    kubelet.py STATE_FOLDER BACK_OFF_SECONDS PROGRAM...

It runs only the pods of these programs, and only the first container of each. It has no probes, and doesn't use the API server.
"""

import functools
import hashlib
import json
import pathlib
import shutil
import socket
import sys
import threading
import time
from typing import NamedTuple

import yaml
from container import Container, Pod

MANIFESTS = pathlib.Path("/etc/kubernetes/manifests")
POLL_SECONDS = 0.1
LOGS_KEPT = 2
# After a run of this length, the next exit counts as the first.
STABLE_SECONDS = 10


class Status(NamedTuple):
    """The contents of STATE_FOLDER/POD.json, which exists from a pod's first start until it has been removed."""

    pid: int | None
    restarts: int
    log: str


class Worker(threading.Thread):
    """Keeps one version of a pod running, until it's unwanted."""

    def __init__(self, pod: Pod, state: pathlib.Path, back_off: float) -> None:
        super().__init__()
        self.pod = pod
        self.back_off = back_off
        self.unwanted = threading.Event()
        self.bundle = state / pod["metadata"]["name"]
        self.status_file = state / f"{self.bundle.name}.json"
        node, namespace = socket.gethostname(), pod["metadata"].get("namespace", "default")
        uid = hashlib.md5(f"{node}{json.dumps(pod, sort_keys=True, default=str)}".encode()).hexdigest()
        name, container = f"{self.bundle.name}-{node}", pod["spec"]["containers"][0]["name"]
        self.logs = pathlib.Path(f"/var/log/pods/{namespace}_{name}_{uid}/{container}")
        self.link_prefix = f"/var/log/containers/{name}_{namespace}_{container}"
        self.links: list[pathlib.Path] = []

    def run(self) -> None:
        exits = 0
        while not self.unwanted.is_set():
            began = time.monotonic()
            try:
                self.run_container()
            except (OSError, KeyError) as error:
                print(f"can't start {self.bundle.name}: {error!r}", flush=True)
            exits = 1 if time.monotonic() - began > STABLE_SECONDS else exits + 1
            # Like the kubelet, this doesn't delay the first restart.
            self.unwanted.wait(self.back_off if exits > 1 else 0)
        for link in self.links:
            link.unlink(missing_ok=True)
        shutil.rmtree(self.logs.parent, ignore_errors=True)
        self.status_file.unlink(missing_ok=True)

    def run_container(self) -> None:
        restarts = len(self.links)
        container = Container(self.pod, self.bundle, self.logs / f"{restarts}.log")
        self.links.append(pathlib.Path(f"{self.link_prefix}-{container.id}.log"))
        self.links[-1].symlink_to(container.log)
        if (old := restarts - LOGS_KEPT) >= 0:
            self.links[old].unlink(missing_ok=True)
            (self.logs / f"{old}.log").unlink(missing_ok=True)
        self.report(Status(container.pid, restarts, str(container.log)))
        while container.is_running():
            if self.unwanted.wait(POLL_SECONDS):
                container.stop()
        self.report(Status(None, restarts, str(container.log)))

    def report(self, status: Status) -> None:
        draft = self.bundle / "status"
        draft.write_text(json.dumps(status._asdict()))
        draft.replace(self.status_file)


@functools.cache
def parse(text: bytes, programs: tuple[str, ...]) -> dict[str, Pod]:
    """The pod by its name, or nothing if it's not to be run."""
    try:
        pod = yaml.safe_load(text)
        container = pod["spec"]["containers"][0]
        is_runnable = container["name"] and pathlib.Path(container["command"][0]).name in programs
        return {pod["metadata"]["name"]: pod} if is_runnable else {}
    except (yaml.YAMLError, LookupError, TypeError) as error:
        print(f"invalid manifest: {error!r}", flush=True)
        return {}


def wanted_pods(programs: tuple[str, ...]) -> dict[str, Pod]:
    """Of files with the same pod, the last wins. So a backup such as etcd.yaml.bak hides the edits of etcd.yaml."""
    pods: dict[str, Pod] = {}
    for file in sorted(MANIFESTS.glob("[!.]*")):
        try:
            pods |= parse(file.read_bytes(), programs)
        except (FileNotFoundError, IsADirectoryError):
            continue
    return pods


def main(state: pathlib.Path, back_off: float, programs: tuple[str, ...]) -> None:
    pathlib.Path("/var/log/containers").mkdir(exist_ok=True)
    workers: dict[str, Worker] = {}
    while True:
        pods = wanted_pods(programs)
        workers = {name: worker for name, worker in workers.items() if worker.is_alive()}
        for name, worker in workers.items():
            if worker.pod != pods.get(name):
                worker.unwanted.set()
        for name in pods.keys() - workers.keys():
            workers[name] = Worker(pods[name], state, back_off)
            workers[name].start()
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), float(sys.argv[2]), tuple(sys.argv[3:]))
