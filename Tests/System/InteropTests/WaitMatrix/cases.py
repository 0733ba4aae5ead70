"""The commands that wait, each with what it has to show or to admit."""

import re
import time

from bench import KEY, Client
from cluster import decoded, encoded, prefix_range

# These show the result or the error of each poll, work only on an embedded node, or wait for one of the other commands.
WITHOUT_CASE = {"browse", "every", "top", "monitor", "fg"}
PROGRAM = """trap 'echo "program signalled"; exit' TERM
echo "program started"
while :; do sleep 1 & wait; done
"""


class Case:
    """`due` is the time of the first event during the fault that the command must show, or else admit that it can't."""

    runs_in_background = True
    has_twin = True

    def __init__(self, bench, number, mode, endpoints):
        self.bench, self.name, self.due = bench, f"/case/{number}", None
        self.client = Client(bench, mode, endpoints, self.prepare(mode), self.runs_in_background)

    def is_ready(self):
        return True

    def act(self):
        """Called during the fault."""

    def poll(self):
        """Looks at the cluster."""

    def shown_at(self):
        raise NotImplementedError

    def answered_at(self):
        return min(filter(None, [self.shown_at(), self.client.told_since]), default=None)

    def is_complete(self):
        """Called after the fault, until it is true."""
        return self.due is None or self.shown_at() or self.client.has_ended

    def problem(self, fault):
        return None


class Watch(Case):
    command = "watch"

    def prepare(self, mode):
        return f"watch {KEY}"

    def is_ready(self):
        return self.client.numbers

    def act(self):
        self.awaited = self.bench.last_number
        self.due = self.bench.writes[self.awaited][0]

    def shown_at(self):
        return next((when for when, number in self.client.numbers if number >= self.awaited), None)

    def is_complete(self):
        return self.client.has_ended or self.bench.last_number in [number for _, number in self.client.numbers]

    def problem(self, fault):
        numbers = [number for _, number in self.client.numbers]
        if numbers != sorted(set(numbers)):
            return "repeated a change"
        last = numbers[-1] if self.client.has_ended else self.bench.last_number
        expected = {number for number in self.bench.writes if numbers[0] < number <= last}
        if restart := re.search(r"new history, from revision (\d+)", " ".join(line for _, line in self.client.lines)):
            expected = {each for each in expected if each >= self.awaited and self.bench.writes[each][1] >= int(restart[1])}
        return "skipped changes silently" if expected - set(numbers) else None


class AwaitMany(Watch):
    command, runs_in_background, has_twin = "await", False, False

    def prepare(self, mode):
        return f"await {KEY} --count 1000"


class Observer(Watch):
    """Follows the leader's value, and may read it again instead of replaying the changes."""
    command = "elect"

    def prepare(self, mode):
        return "elect -l /w"

    def problem(self, fault):
        return None


class Mirror(Watch):
    command, runs_in_background = "make-mirror", False

    def prepare(self, mode):
        consent = " --yes" if mode == "foreground" else ""
        return f"make-mirror {self.bench.destination.endpoint} --prefix /w/ --dest-prefix {self.name}/{consent}"

    def poll(self):
        for pair in self.bench.destination.ask("kv/range", {"key": encoded(f"{self.name}/1")}).get("kvs", []):
            if not self.client.time_of(decoded(pair["value"])):
                self.client.note(decoded(pair["value"]))

    def problem(self, fault):
        return "copied from another history" if fault.loses_history and self.shown_at() else None


class AwaitTimeout(Case):
    command, runs_in_background, has_twin = "await", False, False
    TIMEOUT = 12

    def prepare(self, mode):
        return f"await {self.name} --rev {self.bench.put('/other') + 1} --timeout {self.TIMEOUT}s"

    def act(self):
        self.bench.put(self.name, "done")
        if time.monotonic() < self.client.start_time + self.TIMEOUT:
            self.due = time.monotonic()

    def shown_at(self):
        return self.client.time_of(r"\bdone\b")

    def problem(self, fault):
        return "denied a change" if self.due and self.client.time_of("no change") else None


class Contender(Case):
    def queue(self):
        """None if the cluster doesn't answer."""
        answer = self.bench.healthy.ask("kv/range", prefix_range(self.name + "/"), timeout=0.5)
        return answer.get("kvs", []) if answer else None


class Waiter(Contender):
    command = "lock"

    def prepare(self, mode):
        self.bench.put(f"{self.name}/holder")
        return f"lock {self.name} --ttl {self.bench.ttl} sh {self.bench.folder}/program"

    def is_ready(self):
        return len(self.queue() or []) == 2

    def act(self):
        self.bench.call("kv/deleterange", {"key": encoded(f"{self.name}/holder")})
        self.due = time.monotonic()

    def shown_at(self):
        return self.client.time_of("program started")


class Holder(Contender):
    """Nothing is due unless the lock's key disappears."""
    command = "lock"

    def prepare(self, mode):
        return f"lock {self.name} --ttl {self.bench.ttl} sh {self.bench.folder}/program"

    def is_ready(self):
        return self.client.time_of("program started")

    def is_gone(self):
        return self.queue() == []

    def poll(self):
        if not self.due and self.is_ready() and self.is_gone():
            self.due = time.monotonic()

    def shown_at(self):
        return self.client.time_of("program signalled")

    def is_complete(self):
        self.poll()
        return self.due is None or self.shown_at()

    def problem(self, fault):
        if self.due and self.bench.options.judge_times and not fault.loses_history and self.shown_at() > self.due:
            return "ran beside the next holder"
        return None


class Leader(Holder):
    command = "elect"

    def prepare(self, mode):
        self.name += "/election"
        ttl = "" if mode == "etcdctl" else f" --ttl {self.bench.ttl}"
        return f"elect {self.name} proposal{ttl}"

    def is_ready(self):
        return self.client.time_of("^proposal")

    def shown_at(self):
        return self.client.time_of("expired|no longer|Error")

    def problem(self, fault):
        return None


class KeepAlive(Leader):
    command = "lease keep-alive"

    def prepare(self, mode):
        self.lease = self.bench.call("lease/grant", {"TTL": self.bench.ttl})["ID"]
        return f"lease keep-alive {int(self.lease):016x}"

    def is_ready(self):
        return self.client.time_of("keepalived")

    def is_gone(self):
        return self.bench.healthy.ask("lease/timetolive", {"ID": self.lease}, timeout=0.5).get("TTL") == "-1"

    def shown_at(self):
        return self.client.time_of("expired|Error|ended:")


KINDS = [Watch, AwaitMany, AwaitTimeout, Observer, Mirror, Waiter, Holder, Leader, KeepAlive]


def modes(kind):
    return ["foreground", "script", "single"] + ["background"] * kind.runs_in_background


def start(bench, plans):
    """Starts a case for each kind, mode and endpoint list, and polls them until they are ready."""
    (bench.folder / "program").write_text(PROGRAM)
    cases = [kind(bench, number, mode, endpoints) for number, (kind, mode, endpoints) in enumerate(plans)]
    end = time.monotonic() + 120
    while waiting := [case for case in cases if case.poll() or not case.is_ready()]:
        assert time.monotonic() < end, [(type(case).__name__, case.client.lines) for case in waiting]
        bench.write()
        time.sleep(0.5)
    return cases
