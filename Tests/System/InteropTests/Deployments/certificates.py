"""A member that listens on [::] checks an IPv4 peer's certificate against that peer's name."""

import socket
import ssl
import subprocess

from bench import DEADLINE, wait_until
from deployment import accepts_connections, case
from processes import run


def is_accepted(source, certificate, key):
    context = ssl.create_default_context(cafile=certificate)
    context.load_cert_chain(certificate, key)
    try:
        connection = socket.create_connection(("127.0.0.1", 2380), DEADLINE, (source, 0))
        with context.wrap_socket(connection, server_hostname="a.peers.test") as peer:
            peer.sendall(b"GET /version HTTP/1.0\r\n\r\n")
            return b" 200 " in peer.recv(100)
    except (ConnectionError, ssl.SSLError):
        return False


@case("peer-wildcard", tier="merge")
def wildcard_of_ipv4_peer(deployment):
    folder = deployment.folder
    hosts, certificate, key = folder / "hosts", folder / "peer.pem", folder / "peer.key"
    run(["ip", "link", "set", "lo", "up"])
    hosts.write_text("127.0.0.1 localhost\n127.0.0.2 b.peers.test\n127.0.0.3 c.others.test\n")
    run(["mount", "--bind", hosts, "/etc/hosts"])
    run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=peer", "-out", certificate, "-keyout", key,
         "-addext", "subjectAltName=DNS:*.peers.test"])
    flags = ["--listen-peer-urls=https://[::]:2380", "--initial-advertise-peer-urls=https://127.0.0.1:2380",
             "--initial-cluster=default=https://127.0.0.1:2380", "--peer-client-cert-auth", f"--peer-key-file={key}",
             f"--peer-cert-file={certificate}", f"--peer-trusted-ca-file={certificate}"]
    with (folder / "member.log").open("w") as log:
        subprocess.Popen([*deployment.server, *flags], cwd=folder, stdout=log, stderr=log)
    assert wait_until(lambda: accepts_connections("127.0.0.1", 2380)), "the member did not start"
    assert wait_until(lambda: is_accepted("127.0.0.2", certificate, key), 15), "a peer with a matching name was refused"
    assert not is_accepted("127.0.0.3", certificate, key), "a peer with another name was accepted"
