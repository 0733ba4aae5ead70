"""Does what `kubeadm init` and `kubeadm join` do. Real kubeadm writes the files, in the phases that need no kubelet."""

import json
import re

from machines import STAGE, shell
from node import ETCDCTL, KUBECTL, KUBERNETES_PODS, Node

# The default folder for volume plugins is in /usr, which the nodes share with the real machine.
CONFIG = """\
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {{name: {node.name}, criSocket: "unix:///run/none.sock"}}
localAPIEndpoint: {{advertiseAddress: {node.address}}}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: {version}
controlPlaneEndpoint: {api_server.address}:6443
apiServer: {{certSANs: [{addresses}]}}
controllerManager: {{extraArgs: [{{name: flex-volume-plugin-dir, value: /var/lib/kubelet/volume-plugins}}]}}
etcd: {{local: {{imageTag: {etcd_version}-0}}}}
"""

SHARED_FILES = "ca.* sa.* front-proxy-ca.* etcd/ca.*"


def etcd_version() -> str:
    return shell("etcd --version").split()[2]


def write_files(node: Node, nodes: list[Node]) -> None:
    """Leaves the pods stopped. The first node creates the CAs."""
    # There is no load balancer, so a node prefers its own API server.
    api_server = next((each for each in [node, *nodes] if each.runs_kubernetes), node)
    config = STAGE / f"{node.name}.yaml"
    config.write_text(CONFIG.format(node=node, api_server=api_server, addresses=", ".join(each.address for each in nodes),
                                    version=shell("kubeadm version -o short"), etcd_version=etcd_version()))
    node.run("mkdir /etc/kubernetes/pki")
    if node is not nodes[0]:
        shell(f"cd {nodes[0].file('/etc/kubernetes/pki')}; tar c {SHARED_FILES} | {' '.join(node.enter)} "
              "tar x -C /etc/kubernetes/pki")
    phases = ["certs all", "kubeconfig admin", "kubeconfig controller-manager", "control-plane all", "etcd local"]
    for phase in [*phases, "kubeconfig super-admin"] if node is nodes[0] else phases:
        node.run(f"kubeadm init phase {phase} --config {config}")
    for pod in "etcd", *KUBERNETES_PODS:
        node.stop_pod(pod)
    # kubeadm may expect a later release of etcd.
    written, known = (set(re.findall(r"(?<=\s--)[\w-]+", text))
                      for text in (node.manifest("etcd").read_text(), shell("etcd --help 2>&1 || true")))
    node.set_flags("etcd", dict.fromkeys(written - known))


def join_etcd(node: Node, members: list[Node]) -> None:
    """Adds a node whose etcd is stopped and has no data to the cluster of these running members."""
    # etcd refuses until its members have been connected for five seconds.
    added = members[0].retry(f"{ETCDCTL} member add {node.name} --learner --peer-urls={node.peer_url} -w json")
    for member in members[1:]:
        # The learner exits if it asks a member that hasn't heard of it.
        member.retry(f"{ETCDCTL} member list | grep -F {node.peer_url}")
    cluster = ",".join(f"{each.name}={each.peer_url}" for each in [*members, node])
    node.set_flags("etcd", {"initial-cluster": cluster, "initial-cluster-state": "existing"})
    node.start_pod("etcd")
    node.wait_for_etcd()
    members[0].retry(f"{ETCDCTL} member promote {json.loads(added)['member']['ID']:x}")


def start_kubernetes(nodes: list[Node]) -> None:
    running = [node for node in nodes if node.runs_kubernetes]
    for node in nodes:
        node.start_pod("kube-apiserver")
    if running:
        # admin.conf has no rights without this.
        nodes[0].retry("kubectl --kubeconfig=/etc/kubernetes/super-admin.conf create clusterrolebinding kubeadm:cluster-admins "
                       "--clusterrole=cluster-admin --group=kubeadm:cluster-admins")
    for node in running:
        node.wait_for_api_server()
    # The controller manager exits if it starts before the API server has created its roles.
    for node in nodes:
        node.start_pod("kube-controller-manager")
    if running:
        running[0].retry(f"{KUBECTL} get serviceaccount default")


def create_cluster(nodes: list[Node]) -> None:
    for index, node in enumerate(nodes):
        write_files(node, nodes)
        node.start_kubelet()
        if index == 0:
            node.start_pod("etcd")
            node.wait_for_etcd()
        else:
            join_etcd(node, nodes[:index])
    start_kubernetes(nodes)
