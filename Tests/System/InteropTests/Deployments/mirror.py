"""`make-mirror` waits for its source, and its errors are about the cluster that caused them."""

import json
import signal
import subprocess
import time

from bench import wait_until
from cluster import Cluster, Member, prefix_range
from deployment import JOE, Command, Deployment, case, count_watchers, fill, put
from processes import run


def start_mirror(deployment, flags="", destination_flags=()):
    destination = Member([*deployment.etcd, *destination_flags], deployment.folder / "destination")
    Cluster([destination])
    return deployment.client(f"{flags} make-mirror {destination.endpoint} --prefix /app/"), destination


def count_keys(member):
    return int(member.call("kv/range", {**prefix_range("/app/"), "count_only": True}).get("count", 0))


@case("mirror-source-restarts")
def source_restarts_in_first_copy(deployment):
    keys = 4000
    [source] = deployment.start(deployment.etcd)
    fill(source, keys, 1000)
    deployment.network.limit_downloads("8mbit")
    mirror, destination = start_mirror(deployment)
    assert wait_until(lambda: count_keys(destination)), "the copy did not begin"
    source.kill()
    # The outage is much longer than the command's timeout.
    time.sleep(16)
    assert count_keys(destination) < keys, "the copy was complete before the outage"
    deployment.start_again(source)
    wait_until(lambda: mirror.process.poll() is not None or count_keys(destination) == keys)
    destination.require_keys("/app/", keys)


def count_sent_bytes(member: Member) -> int:
    [link] = json.loads(subprocess.check_output(["ip", "-j", "-s", "link", "show", member.name]))
    return link["stats64"]["tx"]["bytes"]


def start_slow_mirror(deployment: Deployment, keys: int, size: int) -> tuple[Command, Member]:
    [destination] = deployment.start(deployment.etcd)
    source = Member(deployment.etcd, deployment.folder / "source")
    Cluster([source])
    fill(source, keys, size)
    run(f"tc qdisc add dev {destination.name} root tbf rate 256kbit burst 4kb limit 1mb".split())
    return deployment.client(f"make-mirror {destination.endpoint} --prefix /app/", source.endpoint), destination


@case("mirror-upload-interrupted", has_control=False, is_frozen=False)
@case("mirror-upload-stalls", has_control=False, is_frozen=True)
def upload_ends(deployment: Deployment, is_frozen: bool) -> None:
    """The value needs over 40 seconds."""
    mirror, destination = start_slow_mirror(deployment, 1, 1_400_000)
    assert wait_until(lambda: count_sent_bytes(destination) > 250_000), "the upload did not begin"
    assert mirror.text == "", "the mirror did not wait for its upload"
    if is_frozen:
        destination.process.send_signal(signal.SIGSTOP)
        mirror.await_text("cannot write to the destination", 25)
    else:
        mirror.process.terminate()
        mirror.wait(5)
        assert "gave up" not in mirror.text


@case("mirror-slow-small-values", keys=3000, size=100)
@case("mirror-slow-large-values", keys=2, size=400_000)
def slow_destination(deployment: Deployment, keys: int, size: int) -> None:
    _, destination = start_slow_mirror(deployment, keys, size)
    assert wait_until(lambda: time.sleep(1) or count_keys(destination) == keys, 120), "the copy did not finish"
    versions = [int(pair["version"]) for pair in destination.call("kv/range", prefix_range("/app/"))["kvs"]]
    assert sum(versions) < 2 * keys, "the keys were written again and again"


@case("mirror-token-expires", has_control=False)
def token_expires_during_upload(deployment: Deployment) -> None:
    """The value needs longer than the command's timeout, and the token expires while it is on its way."""
    key = deployment.folder / "token.key"
    key.write_text("secret" * 8)
    token = f"--auth-token=jwt,sign-method=HS256,priv-key={key},ttl=20s"
    [destination] = deployment.start([*deployment.etcd, "--bcrypt-cost=4", token])
    deployment.enable_authentication()
    source = Member(deployment.etcd, deployment.folder / "source")
    Cluster([source])
    put(source, "/app/small", "x")
    run(f"tc qdisc add dev {destination.name} root tbf rate 256kbit burst 4kb limit 1mb".split())
    mirror = deployment.etch(f"make-mirror {destination.endpoint} --prefix /app/ --dest-user joe:secret", source.endpoint)

    def has_arrived(key: str) -> bool:
        return key in deployment.etcdctl(f"{JOE} get {key} --keys-only").result()

    assert wait_until(lambda: has_arrived("/app/small")), "the copy did not begin"
    time.sleep(13)
    put(source, "/app/large", "x" * 320_000)
    assert wait_until(lambda: time.sleep(1) or mirror.process.poll() is not None or has_arrived("/app/large"), 60)
    assert mirror.process.poll() is None, "the mirror has ended"


@case("mirror-source-absent", has_control=False)
def source_never_answers(deployment):
    deployment.lay_out(deployment.etcd)
    mirror, _ = start_mirror(deployment)
    assert mirror.wait(30) != 0 and deployment.endpoints in mirror.text


@case("mirror-destination-full", has_control=False)
def destination_is_full(deployment):
    [source] = deployment.start(deployment.etcd)
    put(source, "/app/small", "x")
    mirror, destination = start_mirror(deployment, destination_flags=["--quota-backend-bytes=500000"])
    assert wait_until(lambda: count_keys(destination)), "the copy did not begin"
    put(source, "/app/large", "x" * 600_000)
    assert mirror.wait() != 0 and "space" in mirror.text
    assert "destination" in mirror.text, "the error names no cluster"
    for line in mirror.text.splitlines():
        assert source.endpoint not in line or "make-mirror" in line, f"a remedy addresses the source: {line}"


@case("mirror-restricted-user", has_control=False)
def resume_as_restricted_user(deployment):
    [source] = deployment.start([*deployment.etcd, "--bcrypt-cost=4"])
    deployment.enable_authentication()
    mirror, _ = start_mirror(deployment, JOE, destination_flags=["--quota-backend-bytes=100000"])
    assert wait_until(lambda: count_watchers(source)), "the mirror did not start"
    deployment.etcdctl(f"{JOE} put /app/large {'x' * 100_000}").result()
    assert mirror.wait() != 0 and "--rev" in mirror.text, "there is no command to resume with"
    assert "requires the root role" not in mirror.text
