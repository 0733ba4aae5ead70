"""The shell doesn't take a slow link for a dead member, or a check that it couldn't finish for a passed one."""

import signal

from bench import NOTICE, wait_until
from cluster import encoded
from deployment import case, count_watchers, fill, put
from processes import run
from tunnel import open_tunnel

KEYS = 500
LAST_KEY = f"/app/{KEYS - 1:04}"
# The history takes 42 seconds to download, so this leaves no time to download it twice.
SECONDS = 75


def slow_large_packets(member, rate, selector):
    """Small packets bypass the queue, so heartbeats and short answers stay prompt."""
    run(["ip", "netns", "exec", member.name, "sh", "-ec", f"""ip link set eth0 gso_max_segs 1
        tc qdisc add dev eth0 root handle 1: htb
        tc class add dev eth0 parent 1: classid 1:1 htb rate {rate} quantum 1500
        nft 'add table ip slow; add chain ip slow output {{ type filter hook output priority 0; }}'
        nft 'add rule ip slow output {selector} meta length > 1000 meta priority set 1:1'"""])


def start_behind_tunnel(deployment):
    [member] = deployment.start(deployment.etcd)
    fill(member, KEYS, 10_000)
    deployment.endpoints = open_tunnel(member, bytes_per_second=125_000)


@case("slow-log", has_control=False)
def log(deployment):
    start_behind_tunnel(deployment)
    command = deployment.etch("log /app/ --prefix --rev 1")
    assert command.result(seconds=SECONDS).count("/app/") == KEYS
    assert not command.time_of(NOTICE), "log reported an outage"


@case("slow-long-history", has_control=False)
def long_history(deployment):
    """After 1,000 revisions, log opens more watches, whose first responses wait behind the data of the first."""
    [member] = deployment.start(deployment.etcd)
    for number in range(3500):
        put(member, f"/app/{number:04}", "x" * 500)
    command = deployment.etch("log /app/ --prefix --rev 1", open_tunnel(member, bytes_per_second=125_000))
    assert command.result(seconds=SECONDS).count("/app/") == 3500


@case("slow-watch")
def watch(deployment):
    start_behind_tunnel(deployment)
    command = deployment.client("watch /app/ --prefix --rev 1 -w json")
    command.await_text(encoded(LAST_KEY), SECONDS)
    command.require_only(r"\{.*\}")
    assert command.text.count('"key"') == KEYS


@case("slow-member", has_control=False)
def lagging_member(deployment):
    """The old events of a busy watch must not make a quiet watch on the same connection look current."""
    members = deployment.start(deployment.etcd, 3)
    leader = deployment.cluster.leader()
    follower = next(member for member in members if member is not leader)
    script = deployment.folder / "watches.etch"
    script.write_text("watch busy > /dev/null &\nwatch quiet\n")
    command = deployment.etch(f"-f {script}", follower.endpoint)
    assert wait_until(lambda: count_watchers(follower) == 2)
    slow_large_packets(leader, "100kbit", f"ip daddr {follower.host}")
    # The follower needs over a minute for these.
    for _ in range(200):
        put(leader, "busy", "x" * 4000)
    command.await_text("not receiving changes", 20)


def break_link(deployment):
    """The fast link is the control: it shows that there is something to find."""
    deployment.cut_link_between_followers()
    assert wait_until(lambda: "link-down" in deployment.health()["codes"]), "health misses the cut link even on a fast network"


@case("slow-health-sound", has_control=False)
def sound_cluster(deployment):
    deployment.start(deployment.etcd, 3)
    assert wait_until(lambda: deployment.health()["status"] == 0), "the cluster is not healthy even on a fast network"
    deployment.network.limit_downloads("1mbit")
    report = deployment.health()
    assert (report["status"], report["verdict"], report["not_checked"]) == (0, "healthy", [])


@case("slow-health-degraded", has_control=False)
def degraded_cluster(deployment):
    deployment.start(deployment.etcd, 3)
    break_link(deployment)
    deployment.network.limit_downloads("1mbit")
    report = deployment.health()
    assert (report["status"], report["verdict"]) == (1, "degraded") and "link-down" in report["codes"]


@case("slow-health-own-traffic", has_control=False, server="server", rate="256kbit")
@case("slow-health-own-traffic-etcd", has_control=False, server="etcd", rate="64kbit")
def reads_behind_pages(deployment, server, rate):
    """The metrics pages of three members fill this link for many seconds, so all responses wait behind them."""
    deployment.start(getattr(deployment, server), 3)
    assert wait_until(lambda: deployment.health()["status"] == 0), "the cluster is not healthy even on a fast network"
    deployment.network.limit_downloads(rate)
    report = deployment.health()
    assert report["verdict"] in ("healthy", "unknown") and set(report["codes"]) <= {"member-unknown"}, report


@case("slow-health-frozen", has_control=False, rate="2mbit", knows_all=True)
@case("slow-health-frozen-one-endpoint", has_control=False, rate="1mbit", knows_all=False)
def frozen_member_behind_pages(deployment, rate, knows_all):
    """A slow link must not excuse a real fault."""
    members = deployment.start(deployment.server, 3)
    leader = deployment.cluster.leader()
    next(member for member in members if member is not leader).process.send_signal(signal.SIGSTOP)
    deployment.network.limit_downloads(rate)
    if not knows_all:
        deployment.endpoints = leader.endpoint
    report = deployment.health()
    assert report["verdict"] == "degraded" and "member-down" in report["codes"], report


@case("slow-health-outage", has_control=False)
def outage_behind_pages(deployment):
    """With this election timeout, all members keep their leader and report their status, but no write completes."""
    members = deployment.start([*deployment.server, "--election-timeout", "15000", "--heartbeat-interval", "500"], 3)
    leader = deployment.cluster.leader()
    for member in members:
        if member is not leader:
            deployment.network.set_route(leader, member, False)
    deployment.network.limit_downloads("1mbit")
    report = deployment.health()
    assert report["verdict"] == "unhealthy" and "no-leader" in report["codes"], report


@case("slow-health-unfinished", has_control=False)
def unfinished_pages(deployment):
    """etch's metrics pages aren't compressed, so they begin to arrive but outlast the command's timeout."""
    deployment.start(deployment.server, 3)
    assert wait_until(lambda: deployment.health()["status"] == 0), "the cluster is not healthy even on a fast network"
    for member in deployment.cluster.members:
        slow_large_packets(member, "24kbit", "tcp sport 2379")
    report = deployment.health()
    assert report["not_checked"], "the link is fast enough for the pages"
    assert report["status"] != 0 and report["verdict"] != "healthy"
    assert "--metrics-urls" not in str(report)
