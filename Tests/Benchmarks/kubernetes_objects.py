"""Fills etcd with copies of objects that a real kube-apiserver wrote, with their managed fields."""

import base64
import contextlib
import os
import pathlib
import random
import shutil
import subprocess
from collections.abc import Iterator

from cluster import LOOPBACK, Member, encoded, free_port
from processes import Command, Failure, require, run
from programs import ROOT, Programs

REGISTRY = "/registry/"
COUNTS = {"events": 30_000, "pods": 10_000, "replicasets": 6_000, "configmaps": 3_000, "secrets": 1_000}
SECRET_SIZE = 100_000


def name(number: int) -> str:
    """All names have one length, so that one can replace another in protobuf."""
    return f"web-{number:07}"


def key(resource: str, number: int) -> str:
    return f"{REGISTRY}{resource}/shop/{name(number)}"


def tool(program: str) -> str:
    if path := shutil.which(program, path=f"{os.environ['PATH']}:{ROOT}/.build-tools/conda/bin"):
        return path
    raise Failure(f"{program} is not installed; run `.ci/run install`")


@contextlib.contextmanager
def api_server(etcd: Member, folder: pathlib.Path) -> Iterator[Command]:
    """Yields the beginning of a kubectl command."""
    port, accounts, tokens = free_port(), folder / "accounts.key", folder / "tokens"
    accounts.write_bytes(run(["openssl", "genrsa", "2048"]).output)
    tokens.write_text("token,admin,1,system:masters\n")
    command = [tool("kube-apiserver"), f"--etcd-servers={etcd.url}", f"--bind-address={LOOPBACK}", f"--secure-port={port}",
               f"--advertise-address={LOOPBACK}", "--endpoint-reconciler-type=none", f"--cert-dir={folder}",
               f"--token-auth-file={tokens}", f"--service-account-key-file={accounts}",
               f"--service-account-signing-key-file={accounts}", f"--service-account-issuer=https://{LOOPBACK}",
               "--service-cluster-ip-range=10.0.0.0/24", "--disable-admission-plugins=ServiceAccount"]
    kubectl = [tool("kubectl"), "--kubeconfig=/dev/null", f"--server=https://{LOOPBACK}:{port}", "--token=token",
               f"--certificate-authority={folder}/apiserver.crt"]
    log = folder / "log"
    with log.open("wb") as output, subprocess.Popen(command, stdout=output, stderr=output) as server:
        def is_ready() -> bool:
            require(server.poll() is None, f"kube-apiserver ended: {log.read_text()[-300:]}")
            return subprocess.run([*kubectl, "get", "--raw", "/readyz"], capture_output=True, check=False).returncode == 0

        try:
            etcd.await_that(is_ready, "get an API server", pause=1)
            yield kubectl
        finally:
            server.kill()


def originals(programs: Programs) -> dict[str, bytes]:
    """One stored object of each resource."""
    folder = programs.folder()
    # Helm keeps a release in a Secret, compressed and in Base64.
    release = folder / "release"
    release.write_bytes(base64.b64encode(random.Random(1).randbytes(SECRET_SIZE * 3 // 4)))
    with programs.cluster("etcd") as cluster, api_server(cluster.leader(), folder) as kubectl:
        run([*kubectl, "create", "--validate=false", "-f", pathlib.Path(__file__).with_suffix(".yaml")])
        run([*kubectl, "create", "secret", "generic", name(0), "--namespace=shop", f"--from-file={release}"])
        answers = {resource: cluster.leader().call("kv/range", {"key": encoded(key(resource, 0))}) for resource in COUNTS}
    return {resource: base64.b64decode(answer["kvs"][0]["value"]) for resource, answer in answers.items()}


def fill(etcd: Member, objects: dict[str, bytes], counts: dict[str, int]) -> None:
    for resource, original in objects.items():
        # etcd limits the operations and the bytes of a transaction.
        batch = min(128, 1_000_000 // len(original))
        for first in range(0, counts[resource], batch):
            puts = []
            for number in range(first, min(first + batch, counts[resource])):
                value = original.replace(name(0).encode(), name(number).encode())
                puts.append({"request_put": {"key": encoded(key(resource, number)), "value": base64.b64encode(value).decode()}})
            etcd.call("kv/txn", {"success": puts})
    etcd.require_keys(REGISTRY, sum(counts.values()))
