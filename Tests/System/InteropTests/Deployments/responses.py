"""The server delivers every HTTP response whole, although the socket takes only a little of it at a time."""

import http.client
import json
import socket
import time
import urllib.request

from bench import DEADLINE, wait_until
from cluster import Cluster, encoded, prefix_range
from deployment import accepts_connections, case, fill
from processes import run

KEYS = 200
RANGE = json.dumps(prefix_range("/app/"))


def start(deployment, uses_tls=False):
    [member] = deployment.lay_out(deployment.server)
    if uses_tls:
        certificate = deployment.folder / "identity.crt"
        run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/O=test",
             "-addext", f"subjectAltName=IP:{member.host}", "-keyout", certificate.with_suffix(".key"), "-out", certificate])
        member = deployment.variant(member, certificate=certificate)
    Cluster([member])
    fill(member, KEYS, 1000)
    deployment.network.limit_downloads("8mbit")
    return member


def require_whole(body):
    assert len(json.loads(body)["kvs"]) == KEYS


@case("http-connection-close", tier="merge")
def connection_close(deployment):
    member = start(deployment)
    require_whole(urllib.request.urlopen(f"{member.url}/v3/kv/range", RANGE.encode(), DEADLINE).read())


@case("http-1.0", tier="merge")
def old_protocol(deployment):
    member = start(deployment)
    require_whole(run(["curl", "-sS", "--http1.0", "--data", RANGE, f"{member.url}/v3/kv/range"]).output)


@case("http-tls-slow-reader", tier="merge")
def slow_reader(deployment):
    connection = start(deployment, uses_tls=True).connect(DEADLINE)
    connection.request("POST", "/v3/kv/range", RANGE, {"Connection": "close"})
    response = connection.getresponse()
    # This outlasts the five seconds for which a closing TLS connection waits for its peer.
    time.sleep(7)
    require_whole(response.read())


@case("http-sigterm", tier="merge")
def sigterm_during_response(deployment):
    member = start(deployment)
    connection = member.connect(DEADLINE)
    connection.request("POST", "/v3/kv/range", RANGE)
    response = connection.getresponse()
    member.process.terminate()
    assert wait_until(lambda: not accepts_connections(member.host, member.port)), "the server did not begin to stop"
    require_whole(response.read())
    member.process.wait(DEADLINE)


@case("http-pipelining", tier="merge")
def pipelining(deployment):
    member = start(deployment)
    revision = member.revision()
    body = json.dumps({"key": encoded("key")})
    connection = socket.create_connection((member.host, member.port), DEADLINE)
    connection.sendall(3 * f"POST /v3/kv/put HTTP/1.1\r\nHost: etcd\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    answers = connection.makefile("rb")
    for number in 1, 2, 3:
        assert answers.readline().startswith(b"HTTP/1.1 200"), f"put {number} got no answer"
        answer = json.loads(answers.read(int(http.client.parse_headers(answers)["Content-Length"])))
        assert int(answer["header"]["revision"]) == revision + number
