"""A cluster whose members run in network namespaces of their own, so that a test can break the network between them.

    client 10.0.0.100 --- bridge --- m1 10.0.0.1      m1 sends to m2 at a wrong hardware address while they are cut off,
                            |------- m2 10.0.0.2      so its packets are lost, as when a cable is unplugged
                            `------- m3 10.0.0.3

Call `isolate` first: all this exists only within the process, and doesn't need root.
"""

import base64
import http.client
import json
import os
import signal
import subprocess
import sys
import time


def isolate():
    """Runs the program again in new namespaces. All processes in them end with it."""
    if os.environ.get("ETCH_TEST_ISOLATED"):
        subprocess.run("mount -t tmpfs tmpfs /run && ip link set lo up", shell=True, check=True)
        return
    os.environ["ETCH_TEST_ISOLATED"] = "1"
    os.execvp("unshare", [
        "unshare", "--map-root-user", "--net", "--mount", "--pid", "--mount-proc", "--fork",
        "--kill-child", sys.executable, *sys.argv])


def ip(command):
    subprocess.run(["ip", *command.split()], check=True)


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def decoded(text):
    return base64.b64decode(text).decode()


class Member:
    def __init__(self, number, command, folder, initial_cluster):
        self.number, self.name, self.address = number, f"m{number}", f"10.0.0.{number}"
        self.log = open(folder / f"{self.name}.log", "ab")
        self.command = [
            "ip", "netns", "exec", self.name, *command, "--name", self.name, "--data-dir", folder / self.name,
            "--listen-client-urls", f"http://{self.address}:2379", "--advertise-client-urls", f"http://{self.address}:2379",
            "--listen-peer-urls", f"http://{self.address}:2380",
            "--initial-advertise-peer-urls", f"http://{self.address}:2380", "--initial-cluster", initial_cluster]
        self.process = None

    def start(self):
        self.process = subprocess.Popen(self.command, stdout=self.log, stderr=self.log)

    def kill(self):
        self.process.send_signal(signal.SIGKILL)
        status = self.process.wait()
        if status != -signal.SIGKILL:
            sys.exit(f"{self.name} had ended by itself with status {status}; see {self.log.name}")

    def connect(self, timeout):
        return http.client.HTTPConnection(self.address, 2379, timeout=timeout)

    def ask(self, path, body, timeout=3):
        """The response, or None if there is none in time."""
        connection = self.connect(timeout)
        try:
            return ask(connection, path, body)
        except (OSError, http.client.HTTPException, Refused):
            return None
        finally:
            connection.close()


class Refused(Exception):
    """An error response."""


def ask(connection, path, body):
    connection.request("POST", f"/v3/{path}", json.dumps(body))
    response = connection.getresponse()
    text = response.read()
    if response.status != 200:
        raise Refused(text)
    return json.loads(text)


class Cluster:
    def __init__(self, command, folder, count):
        ip("link add bridge type bridge")
        ip("address add 10.0.0.100/24 dev bridge")
        ip("link set bridge up")
        numbers = range(1, count + 1)
        for number in numbers:
            name = f"m{number}"
            ip(f"netns add {name}")
            ip(f"link add {name} type veth peer name eth0 address {self.hardware_address(number)} netns {name}")
            ip(f"link set {name} master bridge up")
            ip(f"-n {name} address add 10.0.0.{number}/24 dev eth0")
            ip(f"-n {name} link set eth0 up")
            ip(f"-n {name} link set lo up")
        initial_cluster = ",".join(f"m{number}=http://10.0.0.{number}:2380" for number in numbers)
        self.members = [Member(number, command, folder, initial_cluster) for number in numbers]
        self.heal()
        for member in self.members:
            member.start()
        self.wait()

    @staticmethod
    def hardware_address(number):
        return f"02:00:00:00:00:{number:02x}"

    def set_route(self, source, target, is_open):
        address = self.hardware_address(target.number if is_open else 0xff)
        ip(f"-n {source.name} neigh replace {target.address} lladdr {address} dev eth0 nud permanent")

    def heal(self):
        for source in self.members:
            for target in self.members:
                if source is not target:
                    self.set_route(source, target, is_open=True)

    def wait(self, seconds=120):
        """Waits until all members respond, follow the same leader, and have the same revision and data."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for member in self.members:
                if member.process.poll() is not None:
                    sys.exit(f"{member.name} ended by itself with status {member.process.returncode}; see {member.log.name}")
            statuses = [member.ask("maintenance/status", {}) for member in self.members]
            if all(statuses) and len({status.get("leader") for status in statuses}) == 1:
                revisions = {int(status["header"]["revision"]) for status in statuses}
                if len(revisions) == 1 and statuses[0].get("leader"):
                    body = {"revision": str(max(revisions))}
                    hashes = [member.ask("maintenance/hashkv", body) for member in self.members]
                    if all(hashes) and len({hash["hash"] for hash in hashes}) == 1:
                        return max(revisions)
            time.sleep(0.05)
        sys.exit(f"the members do not come together within {seconds} s: {statuses}")

    def end(self):
        for member in self.members:
            member.kill()
            member.log.close()
            ip(f"link delete {member.name}")
            ip(f"netns delete {member.name}")
        ip("link delete bridge")
