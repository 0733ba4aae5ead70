"""The kinds of fault that `judge.py` stages. Each function spoils one member, and returns those that a finding may name."""

import contextlib
import dataclasses
import resource
import signal
import struct
import time
from subprocess import DEVNULL

from stage import DROPPED, REFUSED, background, free_port, spawn, until

QUOTA = 2_000_000
TROUBLES = {}


@dataclasses.dataclass
class Trouble:
    stage: object
    # The codes that name it rightly, and others that it makes true.
    codes: set
    effects: set
    # The codes that it makes true of the other members too.
    spreads: set
    # What the cluster must have: peers, relays, tls, logins, etcd (real members), a quota or room, and a member for strace.
    needs: set
    # Faults are staged in this order, since the early ones need a cluster that works.
    turn: int
    # Seconds until the cluster has noticed.
    settles: float


def trouble(codes, needs="", effects="", spreads="", turn=2, settles=0.0):
    def add(function):
        TROUBLES[function.__name__.replace("_", "-")] = Trouble(
            function, set(codes.split()), set(effects.split()), set(spreads.split()), set(needs.split()), turn, settles)

    return add


def others(member):
    return [other for other in member.cluster.members if other is not member and other.process]


def go_on(member, step):
    """Repeats a step until the member is replaced or the cluster ends."""
    def run():
        while not member.is_released:
            with contextlib.suppress(Exception):
                step()

    background(run)


def restart(member, *flags):
    member.kill()
    member.start(*flags)
    member.await_service()


def spoil_links(cluster, fault):
    """Adds to the faults of the links. `fault` returns 0 for those that it leaves alone."""
    before = cluster.fault
    cluster.break_links(lambda *ends: before(*ends) if fault(*ends) == 0 else fault(*ends))


# MARK: Processes

@trouble("member-down no-answer", settles=0.5)
def killed(member, chance):
    member.kill()


@trouble("member-down no-answer", settles=6)
def frozen(member, chance):
    member.process.send_signal(signal.SIGSTOP)


@trouble("member-pauses")
def throttled(member, chance):
    pause = chance.uniform(0.35, 0.6)

    def step():
        member.process.send_signal(signal.SIGSTOP)
        time.sleep(pause)
        member.process.send_signal(signal.SIGCONT)
        time.sleep(0.02)

    go_on(member, step)


@trouble("member-restarted member-down no-answer", effects="member-cut-off link-down", turn=3)
def crashing(member, chance):
    def step():
        member.kill()
        member.start()
        time.sleep(4)

    go_on(member, step)


@trouble("descriptors", turn=1)
def short_of_descriptors(member, chance):
    resource.prlimit(member.process.pid, resource.RLIMIT_NOFILE, (300, 300))
    member.held = [member.connect() for _ in range(262 - int(member.metric("process_open_fds")))]
    for connection in member.held:
        connection.request("GET", "/version")
        connection.getresponse().read()


@trouble("defragmenting", needs="etcd strace", settles=1)
def defragmenting(member, chance):
    member.inject("rename,renameat,renameat2", "delay_enter=100s")

    def defragment():
        with contextlib.suppress(Exception):
            member.ask("maintenance/defragment", over=member.connect(100))

    background(defragment)


@trouble("foreign-cluster", needs="peers", settles=1, turn=1)
def started_empty(member, chance):
    member.discard()
    member.start("--initial-cluster", f"{member.name}={member.peer_url}")
    until(member.status)


# MARK: Disks

@trouble("slow-disk", needs="strace")
def slow_disk(member, chance):
    member.inject("fdatasync,fsync", f"delay_exit={chance.randrange(200, 600)}ms")


@trouble("hung-disk", needs="strace", settles=3)
def hung_disk(member, chance):
    member.inject("fdatasync,fsync", "delay_enter=100s")


@trouble("member-down no-answer", needs="strace", settles=1, turn=1)
def failing_disk(member, chance):
    member.inject("fdatasync,fsync", "error=EIO")
    with contextlib.suppress(Exception):
        member.put("/last", over=member.connect(1))


@trouble("nospace-alarm", needs="quota", turn=0)
def full_of_history(member, chance):
    member.fill()
    if chance.random() < 0.5:
        member.ask("kv/compaction", {"revision": member.status()["header"]["revision"]})
    return member.cluster.members


@trouble("nospace-alarm", needs="quota", turn=0)
def full_of_keys(member, chance):
    member.fill(lambda number: f"/events/{number}")
    return member.cluster.members


@trouble("quota", needs="quota", effects="nospace-alarm", turn=0)
def nearly_full(member, chance):
    member.fill(size=0.85 * QUOTA)
    return member.cluster.members


# MARK: Links

@trouble("member-cut-off", needs="peers relays", effects="link-down", settles=7)
def cut_off(member, chance):
    manner = chance.choice([DROPPED, REFUSED])
    spoil_links(member.cluster, lambda *ends: manner if member.id in ends else 0)


@trouble("link-down", needs="peers relays", effects="member-cut-off", settles=7)
def one_link_cut(member, chance):
    other, manner = chance.choice(others(member)), chance.choice([DROPPED, REFUSED])
    spoil_links(member.cluster, lambda *ends: manner if set(ends) == {member.id, other.id} else 0)
    return [member, other]


@trouble("link-down", needs="peers relays", effects="member-cut-off", turn=0, settles=7)
def followers_drop_packets(member, chance):
    leader = member.cluster.leader()
    pair = chance.sample([one for one in [member, *others(member)] if one is not leader and one.id], 2)
    spoil_links(member.cluster, lambda *ends: DROPPED if set(ends) == {one.id for one in pair} else 0)
    return pair


@trouble("one-way-link", needs="peers relays", effects="link-down member-cut-off", settles=3)
def unheard(member, chance):
    spoil_links(member.cluster, lambda source, target: None if source == member.id else 0)


@trouble("slow-link", needs="peers relays")
def far_away(member, chance):
    delay = chance.uniform(0.12, 0.25)
    spoil_links(member.cluster, lambda *ends: delay if member.id in ends else 0)


def newcomer(member, manner):
    """Adds a learner that needs a snapshot. The log keeps 5,000 entries."""
    cluster = member.cluster
    lines = "".join(f"put /n {number}\n" for number in range(900))
    (cluster.desk / "writes").write_text(lines)
    command = [cluster.etch_path, "--endpoints", member.url, *cluster.options, "-f", cluster.desk / "writes"]
    for writer in [spawn(command, stdout=DEVNULL, stderr=DEVNULL) for _ in range(7)]:
        writer.wait()
    learner = cluster.add("--learner")
    learner.relay.snapshots = manner
    learner.id = next(int(one["ID"]) for one in member.ask("cluster/member/list")["members"] if one.get("isLearner"))
    learner.start()
    # It ends at once if another member is added before it has read the list.
    until((learner.folder / "member/wal").exists)
    return [learner]


@trouble("receiving-snapshot", needs="etcd relays snapshots room", effects="snapshots-fail", turn=0, settles=2)
def slow_snapshot(member, chance):
    return newcomer(member, DROPPED)


@trouble("snapshots-fail", needs="etcd relays snapshots room", effects="receiving-snapshot", turn=0, settles=2)
def failing_snapshots(member, chance):
    return newcomer(member, REFUSED)


# MARK: Settings

@trouble("member-unstarted", needs="peers", turn=0)
def never_started(member, chance):
    added = member.cluster.add()
    # A learner has no name either, while it waits for its snapshot.
    members = member.ask("cluster/member/list")["members"]
    added.id = next(int(one["ID"]) for one in members if not one.get("name") and not one.get("isLearner"))
    return [added]


@trouble("quotas-differ", needs="peers room", turn=1)
def other_quota(member, chance):
    restart(member, "--quota-backend-bytes", 100_000_000)


@trouble("nospace-alarm", needs="quota", turn=0)
def alarm_left_over(member, chance):
    member.fill()
    member.cluster.flags += ["--quota-backend-bytes", 2_000_000_000]
    for each in member.cluster.members:
        if each.process:
            restart(each)
    return member.cluster.members


@trouble("peer-port-closed", needs="peers", effects="link-down member-cut-off one-way-link", turn=1, settles=7)
def wrong_peer_url(member, chance):
    url = f"{member.cluster.scheme}://127.0.0.1:{free_port()}"
    until(lambda: member.ask("cluster/member/update", {"ID": member.id, "peerURLs": [url]}))
    if chance.random() < 0.5:
        restart(member)


@trouble("data-differs", needs="peers etcd", effects="corrupt-alarm", turn=0)
def changed_value(member, chance):
    member.put("/rot", "the right value")
    for _ in range(2):
        time.sleep(0.2)
        member.put("/after")
    member.process.terminate()
    member.process.wait()
    database = member.folder / "member/snap/db"
    database.write_bytes(database.read_bytes().replace(b"the right value", b"the wrong value"))
    member.start()
    member.await_service()


# MARK: Certificates

# Both ends of a connection log a failed handshake.
HANDSHAKES = "rejected-connections"


@trouble("certificate-expired", needs="tls", spreads=HANDSHAKES)
def server_certificate_expired(member, chance):
    member.cluster.certify(f"{member.name}-server", -1)


@trouble("certificate-expired", needs="peers tls", effects="link-down member-cut-off", spreads=HANDSHAKES)
def peer_certificate_expired(member, chance):
    member.cluster.certify(f"{member.name}-peer", -1)


@trouble("certificate-unfit", needs="peers tls", effects="link-down member-cut-off", spreads=HANDSHAKES)
def certificate_from_tomorrow(member, chance):
    member.cluster.certify(f"{member.name}-{chance.choice(['server', 'peer'])}", 90, age=-1)


@trouble("certificate-ending", needs="tls")
def certificate_ends_soon(member, chance):
    member.cluster.certify(f"{member.name}-{chance.choice(['server', 'peer'])}", chance.randrange(1, 15))


# etch goes on with the files that it has read before.
@trouble("certificate-unfit", needs="etcd peers tls", spreads=HANDSHAKES)
def certificate_without_its_key(member, chance):
    cluster = member.cluster
    cluster.certify("stranger", 90)
    (cluster.desk / "stranger.crt").replace(cluster.desk / f"{member.name}-{chance.choice(['server', 'peer'])}.crt")


@trouble("certificate-unfit", needs="peers tls", spreads=HANDSHAKES)
def unfit_peer_certificate(member, chance):
    extensions = chance.choice(["subjectAltName=DNS:elsewhere", "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=clientAuth"])
    member.cluster.certify(f"{member.name}-peer", 90, extensions=extensions)


@trouble("other-authority", needs="peers tls", effects="link-down member-cut-off", spreads=HANDSHAKES, settles=3)
def peer_certificate_of_another_authority(member, chance):
    member.cluster.authority("other")
    member.cluster.certify(f"{member.name}-peer", 90, "other")
    member.kill()
    member.start()


# MARK: Clients

def client(member, lines):
    cluster = member.cluster
    script = cluster.desk / f"client-{free_port()}"
    script.write_text(lines)
    command = [cluster.etch_path, "--endpoints", member.url, *cluster.options, "-f", script]
    return spawn(command, cwd=cluster.desk, stdout=DEVNULL, stderr=DEVNULL)


@trouble("slow-watchers", needs="room", turn=1)
def stopped_watcher(member, chance):
    watcher = client(member, "watch /watched &\n" * 200 + "sleep 10m\n")

    def check():
        assert member.metric("etcd_debugging_mvcc_watcher_total") >= 200

    until(check)
    watcher.send_signal(signal.SIGSTOP)
    for _ in range(20):
        member.repeat(50, lambda connection: member.put("/watched", "x" * 4000, connection))
        if member.metric("etcd_debugging_mvcc_slow_watcher_total") >= 150:
            return


@trouble("frequent-logins", needs="logins", turn=1)
def logging_in(member, chance):
    def step():
        time.sleep(0.03)
        with contextlib.closing(member.connect()) as connection:
            connection.request("POST", "/v3/auth/authenticate", '{"name": "joe", "password": "secret"}')
            connection.getresponse().read()

    go_on(member, step)


@trouble("large-reads", needs="room", turn=1)
def listing_everything(member, chance):
    cluster = member.cluster
    for number in range(5):
        member.put(f"/large/{number}", "x" * 1_000_000)
    request = b"\x0a\x07/large/\x12\x07/large0"
    (cluster.desk / "range").write_bytes(struct.pack(">BI", 0, len(request)) + request)
    token = [word for value in cluster.headers.values() for word in ("-H", f"token: {value}")]
    spawn(["h2load", "-n", 10_000, "--rps", 4, "-d", cluster.desk / "range", "-H", "content-type: application/grpc", "-H",
           "te: trailers", *token, f"{member.url}/etcdserverpb.KV/Range"], stdout=DEVNULL, stderr=DEVNULL)


@trouble("lease-leak", needs="room", turn=0)
def leaking_leases(member, chance):
    member.repeat(1200, lambda connection: member.ask("lease/grant", {"TTL": 3600}, connection))
