"""The five-node tutorial, with each server on its own host."""

import re

from bench import wait_until
from cluster import Cluster, encoded
from deployment import accepts_connections, case
from network import ip

# A debug build on a busy machine may need longer than the default timeouts.
PATIENT = "--dial-timeout 20s --command-timeout 20s"


def eventually(deployment, line, status=0, flags=PATIENT):
    """Repeats a command, because a cluster refuses some during an election, or just after a member has joined."""
    assert wait_until(lambda: deployment.etch(f"{flags} {line}").wait() == status), f"`{line}` never has status {status}"
    return deployment.clients[-1].text


def await_healthy(deployment):
    assert wait_until(lambda: "cluster is healthy" in eventually(deployment, "cluster-health")), "the cluster is not healthy"


def add(deployment, node):
    printed = eventually(deployment, f"member add {node.name} {node.peer_url} --yes")
    node.command = ["env", *map("=".join, re.findall(r'(ETCD_\w+)="(.*)"', printed)), *node.command]
    deployment.cluster.members.append(node)


def start(deployment, node):
    node.start_unnamed()
    node.await_ready()
    deployment.endpoints += f",{node.endpoint}"
    await_healthy(deployment)


@case("tutorial-ipv4", tier="merge", uses_ipv6=False)
@case("tutorial-ipv6", tier="merge", uses_ipv6=True)
def five_nodes(deployment, uses_ipv6):
    hosts = deployment.lay_out(deployment.server, 5, uses_ipv6)
    first, second, *others = [deployment.variant(host, name=f"node-{letter}", listen_host="::")
                              for host, letter in zip(hosts, "abcde", strict=True)]
    deployment.cluster, deployment.endpoints = Cluster([first]), first.endpoint
    await_healthy(deployment)
    deployment.etch(f"{PATIENT} set one uno").result()
    assert "uno" in deployment.etch(f"{PATIENT} get one").result()
    missing = deployment.etch(f"{PATIENT} get two")
    assert missing.wait() != 0 and "key not found" in missing.text.lower()

    add(deployment, second)
    assert "cluster is unhealthy" in eventually(deployment, "cluster-health", status=5, flags="--dial-timeout 20s")
    start(deployment, second)
    for node in others:
        add(deployment, node)
        start(deployment, node)

    first.kill()
    second.kill()
    assert wait_until(lambda: others[0].ask("kv/range", {"key": encoded("one")})), "three of five have no quorum"
    eventually(deployment, "set two dos")
    first.start()
    second.start_unnamed()
    deployment.cluster.wait(compares_data=True)
    for node in first, second:
        assert "dos" in deployment.etch(f"{PATIENT} get two --consistency s", node.endpoint).result()
    await_healthy(deployment)

    def is_fully_checked(has_cut_link):
        report = deployment.health(PATIENT)
        return report.get("not_checked") == [] and ("link-down" in report["codes"]) == has_cut_link

    assert wait_until(lambda: is_fully_checked(has_cut_link=False)), "health leaves something unchecked"
    deployment.cut_link_between_followers()
    assert wait_until(lambda: is_fully_checked(has_cut_link=True)), "health misses the cut link"


@case("listen-ipv4-only", tier="merge", has_control=False)
def wildcard_stays_ipv4(deployment):
    """etcd also listens on IPv6 here. If etch began to, an upgrade would expose a host whose firewall covers only IPv4."""
    [host] = deployment.lay_out(deployment.server, uses_ipv6=True)
    ip("address add 10.0.0.100/24 dev bridge")
    ip(f"-n {host.name} address add 10.0.0.1/24 dev eth0")
    member = deployment.variant(host, listen_host="0.0.0.0")
    member.start()
    member.await_that(lambda: "ready to serve client requests" in member.log.read_text(), "become ready")
    for port in 2379, 2380:
        assert accepts_connections("10.0.0.1", port) and not accepts_connections(member.host, port)
    assert wait_until(lambda: "[::]" in member.log.read_text(), 10), "the log doesn't say how to listen on IPv6"
