"""What an administrator can see and do on a control plane node."""

import contextlib
import json
import pathlib
import shlex
import sys
from collections.abc import Callable, Iterator

import kubelet
import yaml
from container import Pod
from machines import STAGE, Machine, wait_until

KUBERNETES_PODS = ["kube-apiserver", "kube-controller-manager"]
ETCD_PKI = "/etc/kubernetes/pki/etcd"
ETCDCTL = (f"etcdctl --cacert={ETCD_PKI}/ca.crt --cert={ETCD_PKI}/healthcheck-client.crt --key={ETCD_PKI}/healthcheck-client.key "
           "--endpoints=https://127.0.0.1:2379")
KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
FILLER = "/var/lib/filler"


class Node(Machine):
    etcdctl_command = ETCDCTL

    def __init__(self, name: str, address: str, runs_kubernetes: bool, back_off: float) -> None:
        super().__init__(name)
        self.address = address
        self.peer_url = f"https://{address}:2380"
        self.runs_kubernetes = runs_kubernetes
        self.back_off = back_off
        self.pod_state = STAGE / f"{name}-pods"

    def start_kubelet(self) -> None:
        programs = ["etcd", *(KUBERNETES_PODS if self.runs_kubernetes else [])]
        self.start("kubelet", [sys.executable, "-B", kubelet.__file__, str(self.pod_state), str(self.back_off), *programs])

    def etcdctl(self, *words: str) -> str:
        return self.run(f"{ETCDCTL} {shlex.join(words)}")

    def kubectl(self, *words: str) -> str:
        return self.run(f"{KUBECTL} {shlex.join(words)}")

    def manifest_places(self, pod: str) -> tuple[pathlib.Path, pathlib.Path]:
        """Where the manifest is while the pod is wanted, and where stop_pod puts it."""
        return self.file(kubelet.MANIFESTS / f"{pod}.yaml"), self.file(kubelet.MANIFESTS.parent / f"{pod}.yaml")

    def manifest(self, pod: str) -> pathlib.Path:
        active, parked = self.manifest_places(pod)
        return active if active.exists() else parked

    @contextlib.contextmanager
    def editing(self, pod: str) -> Iterator[Pod]:
        """Saves the changes to a manifest in one step. This doesn't wait for the restart that they may cause."""
        file = self.manifest(pod)
        contents = yaml.safe_load(file.read_text())
        yield contents
        draft = file.with_name(".draft")
        draft.touch(mode=0o600)
        draft.write_text(yaml.safe_dump(contents, width=sys.maxsize))
        draft.replace(file)

    def set_flags(self, pod: str, flags: dict[str, str | None]) -> None:
        """The names have no leading dashes. None removes a flag."""
        with self.editing(pod) as contents:
            command = contents["spec"]["containers"][0]["command"]
            kept = [word for word in command[1:] if word.split("=")[0].lstrip("-") not in flags]
            added = [f"--{name}={value}" for name, value in flags.items() if value is not None]
            command[1:] = sorted(kept + added, key=lambda word: word.split("=")[0])

    def pod_status(self, pod: str) -> kubelet.Status | None:
        try:
            return kubelet.Status(**json.loads((self.pod_state / f"{pod}.json").read_text()))
        except FileNotFoundError:
            return None

    def pod_log(self, pod: str) -> str:
        """The log file of the latest start, or nothing."""
        if status := self.pod_status(pod):
            with contextlib.suppress(FileNotFoundError):
                return self.file(status.log).read_text(errors="replace")
        return ""

    def wait_for_pod(self, pod: str, condition: Callable[[kubelet.Status | None], object]) -> None:
        wait_until(lambda: condition(self.pod_status(pod)),
                   lambda: f"{pod} on {self.name}: {self.pod_status(pod)}\n{self.log('kubelet')}{self.pod_log(pod)[-3000:]}")

    def stop_pod(self, pod: str) -> None:
        """Moves the manifest to /etc/kubernetes, and waits until the pod and its logs are gone."""
        self.manifest(pod).rename(self.manifest_places(pod)[1])
        self.wait_for_pod(pod, lambda status: not status)

    def start_pod(self, pod: str) -> None:
        """Moves the manifest back. This doesn't wait."""
        self.manifest(pod).rename(self.manifest_places(pod)[0])

    def wait_for_crash_loop(self, pod: str) -> None:
        self.wait_for_pod(pod, lambda status: status and status.restarts and not status.pid)

    def wait_for_etcd(self) -> None:
        """Tests/Shared/Harness/README.md says when a server is ready."""
        def is_ready(_: object) -> bool:
            log = self.pod_log("etcd")
            knows_version = "to_be_decided" not in log or "enabled capabilities for version" in log
            return "ready to serve client requests" in log and knows_version
        self.wait_for_pod("etcd", is_ready)

    def wait_for_api_server(self) -> None:
        self.retry(f"{KUBECTL} get --raw /readyz")

    def set_encryption(self, configuration: str) -> None:
        """Gives the API server an EncryptionConfiguration, and restarts it if this node runs one."""
        folder, pod = "/etc/kubernetes/enc", "kube-apiserver"
        self.stop_pod(pod)
        self.file(folder).mkdir(mode=0o700, exist_ok=True)
        self.file(f"{folder}/enc.yaml").write_text(configuration)
        self.set_flags(pod, {"encryption-provider-config": f"{folder}/enc.yaml"})
        volume = {"name": "enc", "hostPath": {"path": folder, "type": "DirectoryOrCreate"}}
        with self.editing(pod) as contents:
            if volume not in contents["spec"]["volumes"]:
                contents["spec"]["volumes"].append(volume)
                contents["spec"]["containers"][0]["volumeMounts"].append({"name": "enc", "mountPath": folder, "readOnly": True})
        self.start_pod(pod)
        if self.runs_kubernetes:
            self.wait_for_api_server()

    def fill_disk(self, free_bytes: int = 0) -> None:
        """Shrinks the tmpfs at /var/lib, and fills it with another program's file. etcd's WAL alone takes 128 MB."""
        self.run(f"""
            mount -o remount,size=256m /var/lib
            fallocate -l $(($(df -B1 --output=avail /var/lib | tail -1) - {free_bytes})) {FILLER}""")

    def free_disk(self) -> None:
        self.file(FILLER).unlink()
