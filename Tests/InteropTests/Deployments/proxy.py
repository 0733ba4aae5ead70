"""`await` tells the truth behind etcd's gRPC proxy, which loses its own watch if authentication is on and etcd restarts."""

from bench import wait_until
from cluster import LOOPBACK, free_port
from deployment import ROOT, case, count_watchers, put


@case("proxy-await", has_control=False)
def lost_watch(deployment):
    [member] = deployment.start([*deployment.etcd, "--bcrypt-cost=4"])
    keys = "/app/changed", "/app/deleted", "/app/unchanged"
    for key in keys:
        put(member, key, "old")
    deployment.enable_authentication()
    port = free_port()
    proxy = deployment.start_proxy(
        [*deployment.etcd, "grpc-proxy", "start", "--endpoints", member.endpoint, "--listen-addr", f"{LOOPBACK}:{port}",
         "--advertise-client-url", f"{LOOPBACK}:{port}"], port)
    changed, deleted, unchanged = [deployment.etch(f"{ROOT} await {key} --timeout 25s", proxy) for key in keys]
    assert wait_until(lambda: count_watchers(member) >= len(keys)), "the watches did not start"
    # A restart revives the tokens of the logins that etcd applies again. A defragmentation commits them, which prevents that.
    deployment.etcdctl(f"{ROOT} put /other value").result()
    deployment.etcdctl(f"{ROOT} defrag").result()
    member.kill()
    deployment.start_again(member)
    deployment.etcdctl(f"{ROOT} put /app/changed new").result()
    deployment.etcdctl(f"{ROOT} del /app/deleted").result()
    assert "no change" in unchanged.result(status=5)
    assert "could not see" in changed.result(status=1)
    assert "could not see" in deleted.result(status=1)
