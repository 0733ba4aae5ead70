"""A name whose lookup hangs doesn't delay other names."""

import socket
import struct
import threading

from bench import wait_until
from cluster import Cluster, encoded
from deployment import case, put
from processes import run


def serve_names(server, addresses):
    """Never answers for an unknown name, like a container's resolver that forwards it to an unreachable server."""
    while True:
        query, sender = server.recvfrom(512)
        question = query[12:query.index(0, 12) + 5]
        first_label, asks_for_ipv4 = question[1:1 + question[0]].decode(), question[-4:-2] == b"\0\1"
        if address := addresses.get(first_label):
            header = query[:2] + struct.pack("!5H", 0x8180, 1, asks_for_ipv4, 0, 0)
            record = struct.pack("!3HIH", 0xc00c, 1, 1, 0, 4) + socket.inet_aton(address)
            server.sendto(header + question + record * asks_for_ipv4, sender)


def start_and_lose_a_name(deployment, command):
    """Starts three members that use each other's names. The first one then disappears, and so does its name."""
    hosts = deployment.lay_out(command, 3)
    addresses = {host.name: host.host for host in hosts}
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("10.0.0.100", 53))
    threading.Thread(target=serve_names, args=[server, addresses], daemon=True).start()
    use_name_server(deployment.folder)
    members = [deployment.variant(host, host=f"{host.name}.test", listen_host="0.0.0.0") for host in hosts]
    deployment.cluster = Cluster(members)
    deployment.endpoints = ",".join(member.endpoint for member in members)
    put(members[0], "one", "uno")
    del addresses[members[0].name]
    members[0].kill()
    assert wait_until(lambda: accepts_writes(members[1])), "the other members have no quorum"
    return members


def use_name_server(folder):
    """The mounts exist only in this case's namespace."""
    for name, text in ("resolv.conf", "nameserver 10.0.0.100\noptions timeout:15\n"), ("nsswitch.conf", "hosts: files dns\n"):
        (folder / name).write_text(text)
        run(["mount", "--bind", folder / name, f"/etc/{name}"])


def accepts_writes(member):
    return member.ask("kv/put", {"key": encoded("probe")})


@case("lookup-get")
def get(deployment):
    start_and_lose_a_name(deployment, deployment.etcd)
    assert "uno" in deployment.client("get one").result(seconds=15)


@case("lookup-health", has_control=False)
def health(deployment):
    start_and_lose_a_name(deployment, deployment.etcd)
    assert deployment.health().get("verdict") == "degraded"


@case("lookup-quorum")
def quorum(deployment):
    _, restarted, _ = start_and_lose_a_name(deployment, deployment.server)
    restarted.kill()
    deployment.cluster.start(restarted)
    assert wait_until(lambda: accepts_writes(restarted), 20), "the two running members have no quorum"
