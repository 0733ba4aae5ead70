"""Commands that wait cope with etcd's gRPC proxy. It loses its own watch if authentication is on and etcd restarts."""

import threading

from bench import wait_until
from cluster import LOOPBACK, Member, free_port
from deployment import ROOT, Deployment, case, count_watchers, put
from leases import Job, require_running


def start_grpc_proxy(deployment: Deployment, member: Member) -> str:
    port = free_port()
    return deployment.start_proxy(
        [*deployment.etcd, "grpc-proxy", "start", "--endpoints", member.endpoint, "--listen-addr", f"{LOOPBACK}:{port}",
         "--advertise-client-url", f"{LOOPBACK}:{port}"], port)


def break_watches(deployment: Deployment, member: Member) -> None:
    # A restart revives the tokens of the logins that etcd applies again. A defragmentation commits them, which prevents that.
    deployment.etcdctl(f"{ROOT} put /other value").result()
    deployment.etcdctl(f"{ROOT} defrag").result()
    member.kill()
    deployment.start_again(member)


@case("proxy-await", has_control=False)
def lost_watch(deployment):
    [member] = deployment.start([*deployment.etcd, "--bcrypt-cost=4"])
    keys = "/app/changed", "/app/deleted", "/app/unchanged"
    for key in keys:
        put(member, key, "old")
    deployment.enable_authentication()
    proxy = start_grpc_proxy(deployment, member)
    changed, deleted, unchanged = [deployment.etch(f"{ROOT} await {key} --timeout 25s", proxy) for key in keys]
    assert wait_until(lambda: count_watchers(member) >= len(keys)), "the watches did not start"
    break_watches(deployment, member)
    deployment.etcdctl(f"{ROOT} put /app/changed new").result()
    deployment.etcdctl(f"{ROOT} del /app/deleted").result()
    assert "no change" in unchanged.result(status=5)
    assert "could not see" in changed.result(status=1)
    assert "could not see" in deleted.result(status=1)


@case("proxy-lock-timeout", has_control=False)
def lock_with_lost_watch(deployment: Deployment) -> None:
    [member] = deployment.start([*deployment.etcd, "--bcrypt-cost=4"])
    put(member, "/app/lock/holder", "")
    deployment.enable_authentication()
    proxy = start_grpc_proxy(deployment, member)

    def release_unnoticed() -> None:
        assert wait_until(lambda: count_watchers(member)), "the waiter does not watch"
        break_watches(deployment, member)
        deployment.etcdctl(f"{ROOT} del /app/lock/holder").result()

    job = Job(deployment, 60, f"{ROOT} --timeout 25s", proxy, while_waiting=release_unnoticed)
    assert "another client holds" in deployment.etch(f"{ROOT} lock /app/lock --timeout 2s true").result(status=4)
    job.finish()
    assert deployment.etcdctl(f"{ROOT} get /app/lock --prefix").result() == "", "the lock was not released"


@case("proxy-slow-reader")
def slow_reader(deployment: Deployment) -> None:
    """The proxy cancels a stream when 1,024 responses are waiting. etcdctl keeps reading, and holds them in memory."""
    count = 1600
    [member] = deployment.start(deployment.etcd)
    command = deployment.client("watch /app/ --prefix", start_grpc_proxy(deployment, member))
    assert wait_until(lambda: put(member, "/app/first", "") or "/app/first" in command.text), "the watch did not start"
    watcher_count = count_watchers(member)
    may_read, note = threading.Event(), command.note
    command.note = lambda line: may_read.wait() and note(line)
    keys = [f"/app/{number:04}" for number in range(count)]
    for key in keys:
        put(member, key, "x" * 8000)
    assert deployment.is_control or wait_until(lambda: count_watchers(member) < watcher_count), "the proxy kept the watch"
    may_read.set()
    command.await_text(keys[-1])
    assert [line for _, line in command.lines if line.startswith("/app/") and line != "/app/first"] == keys
    require_running(command)
