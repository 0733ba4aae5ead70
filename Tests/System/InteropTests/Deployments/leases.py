"""Leases and locks survive proxies, expiring tokens and restarts."""

import os
import re
import shutil
import signal
import subprocess
import time

from bench import wait_until
from cluster import encoded, free_port
from deployment import JOE, ROOT, Deployment, case, count_watchers, metric, put
from matrix import NGINX

RENEWAL = r"lease \w+ keepalived with TTL\(\d+\)"


class Job:
    """Holds a lock until `finish`. It reads a named pipe, and prints nothing."""

    def __init__(self, deployment, ttl, flags="", endpoints=None, while_waiting=lambda: None):
        pipe = deployment.folder / "job"
        os.mkfifo(pipe)
        strict = "" if deployment.is_control else "--strict"
        self.command = deployment.client(f"{strict} lock {flags} --ttl {ttl} /app/lock cat {pipe}", endpoints)
        while_waiting()
        assert wait_until(lambda: self.connect(pipe)), "the job did not start"

    def connect(self, pipe):
        try:
            self.descriptor = os.open(pipe, os.O_WRONLY | os.O_NONBLOCK)
        except OSError:
            return False
        return True

    def finish(self):
        """Returns what `lock` printed."""
        require_running(self.command)
        os.close(self.descriptor)
        return self.command.result()


def keep_alive(deployment, ttl, flags="", endpoints=None):
    lease = deployment.etcdctl(f"{flags} lease grant {ttl}").result().split()[1]
    command = deployment.client(f"{flags} lease keep-alive {lease}", endpoints)
    command.await_text("keepalived")
    return command


def require_running(command):
    assert command.process.poll() is None, f"`{command.line}` has ended"


def leases(deployment, flags=""):
    lines = deployment.etcdctl(f"{flags} lease list").result().splitlines()
    return {line for line in lines if re.fullmatch(r"[0-9a-f]{16}", line)}


def outlast(ttl):
    """A new leader gives each lease its whole TTL and an election timeout, so only a longer time shows a renewal."""
    time.sleep(ttl + 4)


def start_nginx(deployment, member):
    port, configuration = free_port(), deployment.folder / "nginx.conf"
    configuration.write_text(NGINX.format(port=port, member=member.endpoint))
    return deployment.start_proxy(["nginx", "-p", deployment.folder, "-c", configuration, "-e", "stderr"], port)


@case("nginx")
def default_nginx(deployment):
    """nginx ends an idle stream after 60 seconds, and the renewal is due after 100."""
    [member] = deployment.start(deployment.etcd)
    proxy = start_nginx(deployment, member)
    job, keeper = Job(deployment, 300, endpoints=proxy), keep_alive(deployment, 300, endpoints=proxy)
    first, second = leases(deployment)
    time.sleep(95)

    def is_fresh(lease):
        return int(member.call("lease/timetolive", {"ID": int(lease, 16)})["TTL"]) > 275

    assert wait_until(lambda: is_fresh(first) and is_fresh(second)), "a lease was not renewed"
    require_running(keeper)
    keeper.require_only(RENEWAL)
    assert job.finish() == ""


@case("tokens-simple-etcd", uses_jwt=False, uses_etcd=True)
@case("tokens-simple-serve", uses_jwt=False, uses_etcd=False, has_control=False)
@case("tokens-jwt-etcd", uses_jwt=True, uses_etcd=True)
@case("tokens-jwt-serve", uses_jwt=True, uses_etcd=False, has_control=False)
def expiring_tokens(deployment, uses_jwt, uses_etcd):
    # Using a simple token extends it, so it has to expire between two renewals.
    ttl, key = 15, deployment.folder / "jwt.key"
    key.write_text("secret")
    tokens = f"--auth-token=jwt,sign-method=HS256,priv-key={key},ttl=3s" if uses_jwt else "--auth-token-ttl=3"
    [member] = deployment.start([*(deployment.etcd if uses_etcd else deployment.server), "--bcrypt-cost=4", tokens])
    deployment.enable_authentication()
    job, keeper = Job(deployment, ttl, JOE), keep_alive(deployment, ttl, JOE)
    held = leases(deployment, ROOT)
    outlast(ttl)
    assert len(held) == 2 and leases(deployment, ROOT) == held, "a lease expired with its token"
    if not deployment.is_control:
        keeper.require_only(RENEWAL)
        assert job.command.text == ""
    # The streams that replace the broken ones need a new login.
    member.kill()
    deployment.start_again(member)
    outlast(ttl)
    assert leases(deployment, ROOT) == held, "a lease expired after the restart"
    require_running(keeper)
    job.finish()
    assert deployment.etcdctl(f"{ROOT} get /app/lock --prefix").result() == "", "the lock was not released"


# While a stream is open, a stopping etcd serves that stream for seven seconds, and refuses new ones.
SECONDS_TO_STOP = 7


def await_watch_of_lock(deployment, member):
    """etch begins to watch its lock's key shortly after the job has started. etcdctl never does."""
    assert deployment.is_control or wait_until(lambda: count_watchers(member)), "the lock's key is not watched"


def restart_gracefully(deployment, member):
    [lease] = leases(deployment)
    member.stop()
    deployment.start_again(member)
    outlast(SECONDS_TO_STOP)
    assert leases(deployment) == {lease}, "the lease has expired"


def start_with_watcher(deployment):
    [member] = deployment.start(deployment.etcd)
    deployment.etcdctl("watch other")
    assert wait_until(lambda: count_watchers(member))
    return member


@case("restart-lock")
@case("restart-behind-nginx", uses_nginx=True)
def restart_under_lock(deployment, uses_nginx=False):
    [member] = deployment.start(deployment.etcd)
    job = Job(deployment, SECONDS_TO_STOP, endpoints=start_nginx(deployment, member) if uses_nginx else None)
    await_watch_of_lock(deployment, member)
    restart_gracefully(deployment, member)
    job.finish()


@case("early-renewal")
def early_renewal(deployment):
    """The proxy has no stream to the member until the first renewal, which would be due after 100 seconds."""
    [member] = deployment.start(deployment.etcd)
    port = free_port()
    command = [*deployment.etcd, "grpc-proxy", "start", f"--endpoints={member.endpoint}", f"--listen-addr=127.0.0.1:{port}"]
    job = Job(deployment, 300, endpoints=deployment.start_proxy(command, port))
    streams = r'grpc_server_started_total\{grpc_method="LeaseKeepAlive".*'
    assert wait_until(lambda: metric(member, streams), 20), "the proxy has no stream that would outlast a stop"
    job.finish()


@case("restart-keep-alive")
def restart_under_keep_alive(deployment):
    member = start_with_watcher(deployment)
    keeper = keep_alive(deployment, SECONDS_TO_STOP)
    restart_gracefully(deployment, member)
    require_running(keeper)


@case("restart-script", has_control=False)
def restart_under_script(deployment: Deployment) -> None:
    """Only the script's own stream delays the stop, for longer than a command waits."""
    [member] = deployment.start(deployment.etcd)
    lease = deployment.etcdctl("lease grant 30").result().split()[1]
    script = deployment.folder / "writes.etch"
    script.write_text(f"lease keep-alive {lease} &\n" + "put /app/key value\nsleep 0.5s\n" * 10)
    command = deployment.etch(f"-f {script}")
    assert wait_until(lambda: member.revision() > 2), "the script did not start"
    member.stop()
    deployment.start_again(member)
    assert command.result().count("OK") == 10
    assert leases(deployment) == {lease}, "the lease has expired"


@case("restart-elect")
def restart_under_election(deployment):
    member = start_with_watcher(deployment)
    # etcdctl has a fixed TTL of 60 seconds.
    ttl = "" if deployment.is_control else f"--ttl {SECONDS_TO_STOP}"
    leader = deployment.client(f"elect {ttl} /app/election candidate")
    leader.await_text("candidate")
    restart_gracefully(deployment, member)
    require_running(leader)


@case("killed-leader")
def killed_leader(deployment):
    """cron mails whatever a job prints."""
    # etch reports no outage that is shorter than a second, so the election must take longer.
    members = deployment.start([*deployment.etcd, "--election-timeout=2000"], 3)
    leader = deployment.cluster.leader()
    deployment.endpoints = ",".join(member.endpoint for member in members if member is not leader)
    job = Job(deployment, 20, endpoints=f"{leader.endpoint},{deployment.endpoints}")
    [lease] = leases(deployment)
    await_watch_of_lock(deployment, leader)
    leader.kill()
    assert wait_until(lambda: deployment.etcdctl("get other").wait() == 0), "no leader was elected"
    outlast(20)
    assert leases(deployment) == {lease}, "the lease has expired"
    assert job.finish() == ""


@case("hung-leader")
def hung_leader(deployment: Deployment) -> None:
    """The old leader needs seven seconds to refuse a renewal. With a shorter TTL, a timeout would come first."""
    ttl = 60
    members = deployment.start(deployment.etcd, 3)
    leader = deployment.cluster.leader()
    deployment.endpoints = ",".join(member.endpoint for member in members if member is not leader)
    keeper = keep_alive(deployment, ttl, endpoints=f"{leader.endpoint},{deployment.endpoints}")
    [lease] = leases(deployment)
    [wal] = leader.folder.glob("member/wal/*.wal")
    subprocess.Popen(["strace", "-f", "-qq", "-o", "/dev/null", "-P", wal, "-e", "trace=fdatasync", "-e",
                      "inject=fdatasync:delay_enter=300s", "-p", str(leader.process.pid)])
    assert wait_until(lambda: not leader.ask("kv/put", {"key": encoded("other")})), "the leader's disk does not hang"
    assert wait_until(lambda: deployment.etcdctl("put other value").wait() == 0), "no leader was elected"
    outlast(ttl)
    assert leases(deployment) == {lease}, "the lease has expired"
    require_running(keeper)


@case("wiped-lock", has_control=False)
def wiped_lock(deployment):
    """The new history has passed the old revision when the holder returns, and its next renewal is far away."""
    [member] = deployment.start(deployment.etcd)
    job = Job(deployment, 3000)
    # The second message on the watch's stream is a periodic check, so the holder has read all it needs.
    assert wait_until(lambda: metric(member, 'grpc_server_msg_received_total.*"Watch".*') >= 2)
    job.command.process.send_signal(signal.SIGSTOP)
    member.kill()
    shutil.rmtree(member.folder)
    deployment.start_again(member)
    for number in range(9):
        put(member, "other", str(number))
    job.command.process.send_signal(signal.SIGCONT)
    assert "session expired" in job.command.result(status=1)


@case("stopped-keep-alive", has_control=False)
def stopped_keep_alive(deployment):
    """etcd's alerts count a stream that isn't closed in order."""
    [member] = deployment.start(deployment.etcd)
    keeper = keep_alive(deployment, 300)
    keeper.process.terminate()
    keeper.result(status=-signal.SIGTERM)
    keeper.require_only(RENEWAL)
    assert wait_until(lambda: metric(member, 'grpc_server_handled_total.*"OK".*"LeaseKeepAlive".*') == 1)
