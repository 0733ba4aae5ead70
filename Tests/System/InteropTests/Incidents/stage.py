"""A cluster of real processes on 127.0.0.1, with the means to break it."""

import atexit
import base64
import contextlib
import ctypes
import http.client
import itertools
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "Shared/Harness"))
from servers import free_port, is_ready  # noqa: E402

ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("ETCD", "ETCH_"))}
ENVIRONMENT["ETCH_LOCAL_ROOT"] = "/dev/null"
PATIENCE = 90
# For a process or thread to finish its work, in seconds.
WORK_TIMEOUT = 300
# An overloaded machine causes these in any cluster, and they are then true.
OF_THE_MACHINE = {"slow-disk", "slow-link", "slow-requests", "slow-answers", "member-pauses", "elections", "long-waits"}
signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))


class Process(subprocess.Popen):
    def wait(self, timeout=WORK_TIMEOUT):
        return super().wait(timeout)

    def lines(self):
        """Yields the lines of the output, and fails if it doesn't end in time."""
        deadline = time.monotonic() + WORK_TIMEOUT
        timer = threading.Timer(WORK_TIMEOUT, self.terminate)
        timer.daemon = True
        timer.start()
        try:
            while line := self.stdout.readline():
                yield line
        finally:
            timer.cancel()
        if time.monotonic() >= deadline:
            raise subprocess.TimeoutExpired(self.args, WORK_TIMEOUT)


class Thread(threading.Thread):
    def join(self, timeout=WORK_TIMEOUT):
        super().join(timeout)
        if self.is_alive():
            raise TimeoutError(f"{self.name} did not finish within {timeout} s")


def spawn(command, **options):
    """Starts a process that ends with this one."""
    prctl = ctypes.CDLL(None).prctl if sys.platform == "linux" else None
    process = Process(
        [str(word) for word in command], env=ENVIRONMENT, stdin=subprocess.DEVNULL,
        preexec_fn=prctl and (lambda: prctl(1, signal.SIGKILL)), **options)
    atexit.register(process.kill)
    return process


def until(attempt):
    """Repeats a function until it raises nothing, and returns its result."""
    deadline = time.monotonic() + PATIENCE
    while True:
        try:
            return attempt()
        except (AssertionError, OSError, http.client.HTTPException):
            if time.monotonic() > deadline:
                raise
        time.sleep(0.1)


def background(work, *arguments):
    thread = Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def encoded(text):
    return base64.b64encode(text.encode()).decode()


DROPPED, REFUSED = "dropped", "refused"


class Relay:
    """Forwards a port to others in turn. `fault(source, target)` gives the delay in seconds between two member IDs, None
    for the loss of Raft's messages, DROPPED or REFUSED. `snapshots` may be one of the last two as well."""

    snapshots = None

    def __init__(self, port, targets, owner=lambda: None, fault=lambda source, target: 0):
        self.port, self.targets, self.owner, self.fault = port, targets, owner, fault
        self.sockets = set()
        self.listener = socket.create_server(("127.0.0.1", port))
        background(self.accept)

    def accept(self):
        turns = itertools.cycle(self.targets)
        while True:
            near = self.listener.accept()[0]
            for _ in self.targets:
                with contextlib.suppress(OSError):
                    far = socket.create_connection(("127.0.0.1", next(turns)))
                    break
            else:
                near.close()
                continue
            call = {"caller": None}
            for source, target in (near, far), (far, near):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.sockets.add(source)
                background(self.pump, source, target, call, source is near)

    def pump(self, source, target, call, is_request):
        try:
            while data := source.recv(1 << 16):
                if is_request and (caller := re.search(rb"(?i)x-server-from: ([0-9a-f]+)", data)):
                    call["caller"] = int(caller[1], 16)
                ends = (call["caller"], self.owner())
                delay = self.fault(*(ends if is_request else ends[::-1]))
                if data.startswith(b"POST /raft/snapshot") and self.snapshots:
                    call["snapshot"] = self.snapshots
                delay = call.get("snapshot", delay)
                if delay == REFUSED:
                    break
                if delay == DROPPED:
                    continue
                # A member asks for a stream in order to receive. Only Raft's messages get lost.
                is_opening = data.startswith(b"GET ") or data.startswith(b"HTTP/1.1 ")
                if delay is None and not is_opening:
                    continue
                if delay:
                    self.send_later(target, data, time.monotonic() + delay, call, is_request)
                else:
                    target.sendall(data)
        except OSError:
            pass
        # Deliver the delayed data before closing, or the end of a response would be lost.
        if pending := call.get(is_request):
            pending.join()
        self.end(source, target)

    @staticmethod
    def send_later(target, data, due, call, direction):
        before = call.get(direction)

        def send():
            time.sleep(max(0, due - time.monotonic()))
            if before:
                before.join()
            try:
                target.sendall(data)
            except OSError:
                pass

        call[direction] = background(send)

    def end(self, *sockets):
        for one in sockets or list(self.sockets):
            self.sockets.discard(one)
            try:
                one.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass


class Member:
    def __init__(self, cluster, name):
        self.cluster, self.name, self.program = cluster, name, cluster.program
        self.folder = cluster.desk / name
        self.port, self.peer_port = free_port(), free_port()
        self.url = f"{cluster.scheme}://127.0.0.1:{self.port}"
        self.peer_url = f"{cluster.scheme}://127.0.0.1:{self.peer_port}"
        self.flags, self.process, self.id, self.relay = [], None, None, None
        self.tracers, self.is_released = [], False
        if cluster.has_relays:
            self.relay = Relay(self.peer_port, [free_port()], lambda: self.id, lambda *ends: cluster.fault(*ends))
        if cluster.scheme == "https":
            for use in "server", "peer":
                cluster.certify(f"{name}-{use}", 90)

    def start(self, *flags):
        """Later flags win, and are kept for the next start."""
        self.flags += flags
        cluster = self.cluster
        tls = [] if cluster.scheme == "http" else [
            "--cert-file", f"{self.name}-server.crt", "--key-file", f"{self.name}-server.key",
            "--peer-cert-file", f"{self.name}-peer.crt", "--peer-key-file", f"{self.name}-peer.key",
            "--peer-trusted-ca-file", "ca.crt", "--peer-client-cert-auth"]
        self.process = spawn(
            [*self.program, "--name", self.name, "--data-dir", self.folder, "--listen-client-urls", self.url,
             "--advertise-client-urls", self.url, "--initial-advertise-peer-urls", self.peer_url,
             "--listen-peer-urls", f"http://127.0.0.1:{self.relay.targets[0]}" if self.relay else self.peer_url,
             "--initial-cluster", cluster.initial(), *tls, *cluster.flags, *self.flags],
            cwd=cluster.desk, stdout=subprocess.DEVNULL, stderr=open(cluster.desk / f"{self.name}.log", "ab"))

    def kill(self):
        # A process that is held in a system call doesn't end before its tracer.
        for process in self.process, *self.tracers:
            process.kill()
        self.process.wait()

    def discard(self):
        self.kill()
        shutil.rmtree(self.folder)
        self.flags = []

    def connect(self, timeout=10):
        if self.cluster.scheme == "http":
            return http.client.HTTPConnection("127.0.0.1", self.port, timeout=timeout)
        return http.client.HTTPSConnection("127.0.0.1", self.port, timeout=timeout, context=ssl._create_unverified_context())

    def ask(self, path, body=None, over=None):
        connection = over or self.connect()
        headers = {} if path == "auth/authenticate" else self.cluster.headers
        connection.request("POST", f"/v3/{path}", json.dumps(body or {}), headers)
        response = connection.getresponse()
        text = response.read()
        assert response.status == 200, text
        return json.loads(text)

    def put(self, key, value="x", over=None):
        return self.ask("kv/put", {"key": encoded(key), "value": encoded(value)}, over)

    def status(self):
        return self.ask("maintenance/status")

    def metric(self, name):
        """The sum over all labels."""
        connection = self.connect()
        connection.request("GET", "/metrics")
        lines = connection.getresponse().read().decode().splitlines()
        return sum(float(line.split()[-1]) for line in lines if re.match(name + "[ {]", line))

    def inject(self, calls, effect):
        """Disturbs system calls, and returns once that is in effect."""
        tracer = spawn(["strace", "-f", "-qq", "-o", "/dev/null", "-e", f"trace={calls}", "-e", f"inject={calls}:{effect}",
                        "-p", self.process.pid])
        self.tracers.append(tracer)

        def check():
            tasks = pathlib.Path(f"/proc/{self.process.pid}/task").glob("*/status")
            assert self.process.poll() is not None or all("TracerPid:\t0\n" not in task.read_text() for task in tasks)

        until(check)
        return tracer

    def repeat(self, count, work):
        """Calls a function with a connection, from ten threads."""
        def run():
            connection = self.connect(60)
            for _ in range(count // 10):
                work(connection)

        for thread in [background(run) for _ in range(10)]:
            thread.join()

    def fill(self, key=lambda number: "/history", size=None):
        """Writes until the alarm, or until the database has a size."""
        for number in itertools.count(1):
            try:
                self.put(key(number), "x" * 20_000)
            except AssertionError as refusal:
                if "space exceeded" in str(refusal):
                    return
            if size and number > 40:
                # The size follows the writes by up to a tenth of a second.
                time.sleep(0.12)
                if int(self.status()["dbSize"]) > size:
                    return

    def await_service(self):
        def check():
            assert is_ready(self.connect()), f"{self.name} is not ready after {PATIENCE} s"

        until(check)
        # A member forgets its tokens at a restart.
        if self.cluster.headers:
            until(lambda: self.cluster.log_in(self))
        self.id = int(until(lambda: self.ask("kv/range", {"key": "AA=="}))["header"]["member_id"])


class Cluster:
    """`etch` is the path of the shell, and `program` the command of a member."""

    def __init__(self, etch, program, size=3, flags=(), tls=False, relays=False):
        self.etch_path, self.program, self.flags, self.has_relays = etch, program, list(flags), relays
        self.desk = pathlib.Path(tempfile.mkdtemp(prefix="etch-incident."))
        atexit.register(shutil.rmtree, self.desk, ignore_errors=True)
        self.scheme, self.headers, self.options = "https" if tls else "http", {}, []
        self.fault = lambda source, target: 0
        if tls:
            self.authority("ca")
            self.options = ["--cacert", "ca.crt"]
        self.members = [Member(self, f"m{number + 1}") for number in range(size)]
        self.endpoints = [member.url for member in self.members]

    def initial(self):
        return ",".join(f"{member.name}={member.peer_url}" for member in self.members)

    def start(self):
        for member in self.members:
            member.start()
        for member in self.members:
            member.await_service()
        return self

    def end(self):
        for member in self.members:
            if member.process:
                member.kill()

    def post_mortem(self):
        """For the report of a failure: whether each member runs, and the end of its log. Those that have ended come first."""
        lines = []
        for member in sorted((one for one in self.members if one.process), key=lambda one: one.process.poll() is None):
            status = member.process.poll()
            lines.append(f"{member.name} runs:" if status is None else f"{member.name} has ended with status {status}:")
            log = (self.desk / f"{member.name}.log").read_text(errors="replace").splitlines()
            lines += [f"  {line[:400]}" for line in log[-3 if status is None else -30:]]
        return "\n".join(lines)

    def leader(self):
        def find():
            leaders = [member for member in self.members if int(member.status().get("leader", 0)) == member.id]
            assert len(leaders) == 1
            return leaders[0]

        return until(find)

    def add(self, *flags):
        """Adds a member to the list, without starting it."""
        member = Member(self, f"m{len(self.members) + 1}")
        until(lambda: self.run("member", "add", member.name, "--peer-urls", member.peer_url, *flags))
        self.members.append(member)
        member.flags = ["--initial-cluster-state", "existing"]
        return member

    def break_links(self, fault):
        self.fault = fault

    def heal(self):
        self.fault = lambda source, target: 0
        for member in self.members:
            member.relay.end()

    def openssl(self, line):
        subprocess.run(["openssl", *line.split()], cwd=self.desk, check=True, capture_output=True, timeout=PATIENCE)

    def authority(self, name):
        self.openssl(f"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout {name}.key "
                     f"-subj /CN={name} -days 365 -out {name}.crt")

    def certify(self, name, days, authority="ca", age=100, extensions="subjectAltName=IP:127.0.0.1"):
        """Makes a certificate that ends in this many days, or has ended."""
        (self.desk / "index").write_text("")
        (self.desk / "ca.cnf").write_text(
            "[ca]\ndefault_ca=c\n[c]\ndatabase=index\nnew_certs_dir=.\nserial=serial\ndefault_md=sha256\npolicy=p\n"
            f"x509_extensions=e\n[p]\ncommonName=supplied\n[e]\n{extensions}\n")
        start, end = (time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + day * 86400)) for day in (-age, days))
        if not (self.desk / f"{name}.key").exists():
            self.openssl(f"req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout {name}.key "
                         f"-subj /CN={name} -out {name}.csr")
        self.openssl(f"ca -batch -notext -config ca.cnf -create_serial -cert {authority}.crt -keyfile {authority}.key "
                     f"-in {name}.csr -startdate {start} -enddate {end} -out new.crt")
        (self.desk / "new.crt").replace(self.desk / f"{name}.crt")

    def etch(self, *words):
        return subprocess.run(
            [self.etch_path, "--endpoints", ",".join(self.endpoints), *self.options, *map(str, words)], cwd=self.desk,
            env=ENVIRONMENT | {"HOME": str(self.desk)}, stdin=subprocess.DEVNULL, capture_output=True, text=True,
            timeout=WORK_TIMEOUT)

    def paste(self, line):
        """Runs a line of a remedy, and starts a member anew when it prints the settings for one. Returns the status and the
        output."""
        endpoints = [] if "--endpoints" in line else ["--endpoints", ",".join(self.endpoints)]
        process = spawn([self.etch_path, *endpoints, *self.options, *shlex.split(line)],
                        cwd=self.desk, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        printed, settings = "", {}
        for text in process.lines():
            printed += text
            if text.startswith("ETCD_"):
                settings.update([text.strip().replace('"', "").split("=", 1)])
            if text.startswith("ETCD_INITIAL_CLUSTER_STATE"):
                member = next(member for member in self.members if member.name == settings["ETCD_NAME"])
                member.is_released = True
                member.discard()
                member.start("--initial-cluster", settings["ETCD_INITIAL_CLUSTER"], "--initial-cluster-state", "existing")
        return process.wait(), printed

    def run(self, *words):
        done = self.etch(*words)
        assert done.returncode == 0, done
        return done.stdout

    def report(self, command):
        """The verdict and the findings of `status` or `health …`, with the exit status."""
        done = self.etch(*command.split(), "-w", "json")
        assert done.stdout, done
        report = json.loads(done.stdout)
        if command.startswith("status"):
            findings = []
            for row in report:
                findings += [finding for finding in row["findings"] if finding not in findings]
            report = {"verdict": report[0]["verdict"], "findings": findings, "members": report}
        return report | {"status": done.returncode}

    def forward(self, *members):
        """Makes one port, which leads to these members in turn, the only way to the cluster."""
        for other in self.members:
            other.kill()
            other.start("--advertise-client-urls", f"http://127.0.0.1:{free_port()}")
        for other in self.members:
            other.await_service()
        self.endpoints = [f"127.0.0.1:{Relay(free_port(), [member.port for member in members]).port}"]

        def check():
            urls = [url for listed in members[0].ask("cluster/member/list")["members"] for url in listed["clientURLs"]]
            assert not set(urls) & {other.url for other in self.members}

        until(check)

    def enable_authentication(self):
        """Adds root, and joe, who may read only /joe/."""
        for line in ("user add root:secret", "role add root", "user grant-role root root", "user add joe:secret",
                     "role add joe", "role grant-permission joe read /joe/ --prefix", "user grant-role joe joe", "auth enable"):
            self.run("-c", line)
        self.log_in(self.members[0])

    def log_in(self, member, over=None):
        token = member.ask("auth/authenticate", {"name": "root", "password": "secret"}, over)["token"]
        self.headers = {"Authorization": token}
