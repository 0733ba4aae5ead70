"""Clients that record what they ask a cluster and what it answers: registers with transactions, locks, leases and watches."""

import http.client
import itertools
import json
import random
import socket
import threading
import time
import traceback

from cluster import Refused, ask, decoded, encoded
from history import Operation, Violation


class Client(threading.Thread):
    """Sends requests to random members, one at a time. Without a response in time, it continues with another member."""
    timeout = 3
    numbers = itertools.count(1)

    def __init__(self, cluster, seed):
        super().__init__(daemon=True)
        self.cluster, self.random = cluster, random.Random(seed)
        self.operations, self.connections = [], {}
        self.stops, self.violation = threading.Event(), None

    def run(self):
        try:
            while not self.stops.is_set():
                self.act()
        except Violation as violation:
            self.violation = violation
        except Exception:
            self.violation = Violation(f"a client died: {traceback.format_exc()}")

    def call(self, path, body, timeout=None):
        """The response with its times, or None instead of the response if there is none."""
        member = self.random.choice(self.cluster.members)
        called = time.monotonic()
        try:
            connection = self.connections.get(member) or member.connect(timeout or self.timeout)
            self.connections[member] = connection
            return called, ask(connection, path, body), time.monotonic()
        except Refused:
            time.sleep(0.01)
        except (OSError, http.client.HTTPException):
            self.connections.pop(member).close()
            time.sleep(0.01)
        return called, None, time.monotonic()

    def record(self, what, response, check):
        called, response, returned = response
        revision = response and int(response["header"]["revision"])
        self.operations.append(Operation(what, called, returned, revision, check))

    def value(self):
        """A value that was never written before."""
        return f"v{next(self.numbers)}"


def put(key, value):
    return {"request_put": {"key": encoded(key), "value": encoded(value)}}


class Registers(Client):
    """Puts, gets, and transactions that depend on the last seen revision of a key."""
    keys = [f"register/{number}" for number in range(5)]

    def act(self):
        key, choice = self.random.choice(self.keys), self.random.random()
        value = self.value()
        if choice < 0.5:
            response = self.call("kv/put", {"key": encoded(key), "value": encoded(value)})
            self.record(("put", key, value), response, lambda all, at: all.at(at) == {key: value} or None)
            return
        response = self.call("kv/range", {"key": encoded(key)})
        if not response[1]:
            return
        found = self.found(response[1])
        self.record(("get", key, found), response, lambda all, at: False if all.get(key, at) == found else None)
        if choice < 0.75:
            return
        compare = {"key": encoded(key), "target": "MOD", "result": "EQUAL", "mod_revision": str(found[1])}
        response = self.call("kv/txn", {
            "compare": [compare], "success": [put(key, value)], "failure": [{"request_range": {"key": encoded(key)}}]})
        if response[1] and not response[1].get("succeeded"):
            now = self.found(response[1]["responses"][0]["response_range"])
            self.record(("compare", key, found, now), response,
                        lambda all, at: False if now != found and all.get(key, at) == now else None)
        else:
            self.record(("replace", key, found, value), response,
                        lambda all, at: all.at(at) == {key: value} and all.get(key, at - 1) == found or None)

    @staticmethod
    def found(response):
        """The value and its revision, as `Revisions.get` returns them."""
        for item in response.get("kvs", []):
            return decoded(item["value"]), int(item["mod_revision"])
        return None, 0


class Locks(Client):
    """Takes a lock, and writes to a key only as long as the lock's own key exists."""

    def act(self):
        lease = self.call("lease/grant", {"TTL": "5"})[1]
        if not lease:
            return
        lock = self.call("lock/lock", {"name": encoded("lock"), "lease": lease["ID"]})[1]
        if lock:
            held = decoded(lock["key"])
            for _ in range(self.random.randrange(1, 5)):
                self.write(held)
            self.call("lock/unlock", {"key": lock["key"]})
        self.call("lease/revoke", {"ID": lease["ID"]})

    def write(self, held):
        value = self.value()
        compare = {"key": encoded(held), "target": "CREATE", "result": "GREATER", "create_revision": "0"}
        response = self.call("kv/txn", {"compare": [compare], "success": [put("held", value)]})
        if response[1] and not response[1].get("succeeded"):
            self.record(("lost", held), response, lambda all, at: False if all.get(held, at)[0] is None else None)
        else:
            self.record(("write with", held, value), response, lambda all, at: self.is_first(held, all, at))

    @staticmethod
    def is_first(held, revisions, at):
        """Whether the lock was held: of all its keys, that of the holder is the oldest."""
        keys = [(revisions.get(key, at)[1], key) for key in revisions.by_key if key.startswith("lock/")]
        return min(key for key in keys if key[0])[1] == held or None


class Leases(Client):
    """Keeps a lease alive for a while. Until its time is over, its key must exist; later, it must not."""
    time_to_live = 5

    def __init__(self, cluster, seed):
        super().__init__(cluster, seed)
        self.certain = {}

    def act(self):
        called, lease, _ = self.call("lease/grant", {"TTL": str(self.time_to_live)})
        if not lease:
            return
        key = f"lease/{lease['ID']}"
        if not self.call("kv/put", {"key": encoded(key), "value": "", "lease": lease["ID"]})[1]:
            return
        self.certain[key] = called + self.time_to_live
        end = time.monotonic() + self.random.uniform(0, 10)
        while time.monotonic() < end and not self.stops.is_set():
            time.sleep(self.random.uniform(0, 1))
            called, renewed, returned = self.call("lease/keepalive", {"ID": lease["ID"]})
            # A stream reports its error after the status 200.
            if not renewed or "error" in renewed:
                continue
            if int(renewed["result"].get("TTL", 0)) > 0:
                self.certain[key] = called + self.time_to_live
            elif returned < self.certain[key]:
                raise Violation(f"{key} expired {self.certain[key] - returned:.3f} s early")
            else:
                return

    def check(self, revisions):
        for revision, changes in enumerate(revisions.changes, 2):
            for key in changes.keys() & self.certain.keys():
                early = self.certain[key] - revisions.seen[revision - 2]
                if changes[key] is None and early > 0:
                    raise Violation(f"{key} was deleted at revision {revision}, {early:.3f} s early")


class Watch(threading.Thread):
    """Watches all keys on one member. After a lost connection, it continues after the last revision received."""

    def __init__(self, member):
        super().__init__(daemon=True)
        self.member, self.connection = member, None
        self.changes, self.times = [], []
        self.resumed = 0
        self.violation = None
        self.stops = threading.Event()

    def run(self):
        while not self.stops.is_set() and not self.violation:
            self.connection = self.member.connect(timeout=5)
            try:
                self.follow()
            except Violation as violation:
                self.violation = violation
            except (OSError, ValueError, AttributeError, http.client.HTTPException):
                time.sleep(0.05)
            except Exception:
                self.violation = Violation(f"a watch died: {traceback.format_exc()}")
            finally:
                self.connection.close()
            self.resumed += 1

    def follow(self):
        everything = {"key": encoded("\0"), "range_end": encoded("\0"), "start_revision": str(len(self.changes) + 2)}
        self.connection.request("POST", "/v3/watch", json.dumps({"create_request": everything}))
        response = self.connection.getresponse()
        self.connection.sock.settimeout(None)
        while line := response.readline():
            message = json.loads(line)
            if "error" in message:
                return
            self.receive(message["result"])

    def receive(self, result):
        for event in result.get("events", []):
            item = event["kv"]
            revision, key = int(item["mod_revision"]), decoded(item["key"])
            value = None if event.get("type") == "DELETE" else decoded(item.get("value", ""))
            if revision == len(self.changes) + 2:
                self.changes.append({})
                self.times.append(time.monotonic())
            elif revision != len(self.changes) + 1 or key in self.changes[-1]:
                raise Violation(f"a watch of {self.member.name} got {event} after revision {len(self.changes) + 1}")
            self.changes[-1][key] = value

    def stop(self):
        self.stops.set()
        if self.connection.sock:
            self.connection.sock.shutdown(socket.SHUT_RDWR)
