#!/usr/bin/env python3
"""Makes incidents by seed, on real processes, and checks the diagnosis against what then happens:

- `health` ends within twice its time.
- "Healthy" means that clients are served at the usual speed, and "nothing can be written" that writes fail.
- A named cause and its member are among those staged.
- The lines after `run:` leave the cluster no worse.
- After as many members are stopped as the cluster "can tolerate", writes continue.

    judge.py --etch PATH --etcd PATH… [--jobs N] FIRST [COUNT]

The seeds take the programs in turn. The summary gives the share of faults that were named, and of those that were only noticed.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import json
import random
import re
import statistics
import subprocess
import sys
import time
import traceback

from stage import ENVIRONMENT, OF_THE_MACHINE, Cluster, Relay, encoded, free_port, until
from troubles import QUOTA, TROUBLES

# These say what clients get, and name no cause.
SYMPTOMS = {"no-answer", "no-quorum", "no-leader", "member-stalled", "member-behind", "member-unknown", "slow-answers",
            "elections", "failing-requests", "slow-requests", "long-waits", "disconnections", "advertised-url"}
# These are true of the programs and the sizes, whatever is staged.
CIRCUMSTANCES = {"faulty-release", "even-voters"}
EXCLUSIVE = [{"tls", "relays"}, {"quota", "room"}, {"snapshots", "logins"}]
USUAL_SECONDS = 0.25


@contextlib.contextmanager
def at_once(count):
    with concurrent.futures.ThreadPoolExecutor(max(1, count)) as pool:
        yield pool


class Incident:
    def __init__(self, seed, program):
        self.chance = chance = random.Random(seed)
        self.program, self.wrongs, self.staged = program, [], []
        is_etch = b"Go Version: go" not in subprocess.check_output([program, "--version"])
        kinds = [name for name in given.kinds or TROUBLES if not (is_etch and "etcd" in TROUBLES[name].needs)]
        while True:
            self.names = chance.sample(kinds, min(len(kinds), chance.choice([1, 1, 2])))
            needs = [TROUBLES[name].needs for name in self.names]
            self.needs = set().union(*needs)
            is_twice = len(needs) > 1 and needs[0] & needs[1] & {"quota", "snapshots"}
            if not is_twice and not any(pair <= self.needs for pair in EXCLUSIVE):
                break
        # A process can have only one tracer.
        needs_peers = "peers" in self.needs or sum("strace" in one for one in needs) > 1
        self.size = chance.choice([3, 3, 3, 5] + ([] if needs_peers else [1]))
        self.view = chance.choice(["all", "all", "one", "one", "forwarded"] if "tls" not in self.needs else ["all", "one"])

    def stage(self):
        chance, needs = self.chance, self.needs
        flags = ["--bcrypt-cost", 4, "--auth-token-ttl", 3600]
        flags += ["--quota-backend-bytes", QUOTA] if "quota" in needs else []
        flags += ["--snapshot-count", 500] if "snapshots" in needs else []
        self.cluster = cluster = Cluster(given.etch, [self.program], self.size, flags, "tls" in needs, "relays" in needs)
        self.voters = list(cluster.members)
        self.seen = self.voters if self.view != "forwarded" else [chance.choice(self.voters)]
        if self.view == "forwarded":
            for member in self.voters:
                member.flags = ["--advertise-client-urls", f"http://127.0.0.1:{free_port()}"]
        cluster.start()
        if given.busy:
            cluster.options += ["--command-timeout", "30s", "--dial-timeout", "20s"]
        if "logins" in needs:
            cluster.enable_authentication()
            cluster.options += ["--user", "root:secret"]
        until(lambda: self.voters[0].put("/kept", "value"))
        victims = chance.sample(self.voters, len(self.names)) if self.size > 1 else self.voters * 2
        settled = 0
        for name, member in sorted(zip(self.names, victims, strict=False), key=lambda pair: TROUBLES[pair[0]].turn):
            self.log_in()
            self.staged.append((name, TROUBLES[name].stage(member, chance) or [member]))
            settled = max(settled, time.monotonic() + TROUBLES[name].settles)
        # A member that was started empty is a sound cluster of its own, and nothing in it tells of the other.
        strangers = [members[0] for name, members in self.staged if name == "started-empty"]
        if self.view == "one":
            cluster.endpoints = [chance.choice([member for member in self.voters if member not in strangers]).url]
        elif self.view == "forwarded":
            self.seen = [next(member for member in self.seen + self.voters if member not in strangers)]
            cluster.endpoints = [f"127.0.0.1:{Relay(free_port(), [self.seen[0].port]).port}"]
        time.sleep(max(0, settled - time.monotonic()))

    def log_in(self):
        """A member forgets its tokens at a restart."""
        for member in self.voters if "logins" in self.needs else []:
            with contextlib.suppress(Exception):
                return self.cluster.log_in(member, member.connect(2))

    def put_time(self, member):
        """The seconds of a put or a read, whichever takes longer; None if one fails. Without space, the list of alarms stands
        in for the put."""
        try:
            with contextlib.closing(member.connect(4)) as connection:
                connection.connect()
                began = time.monotonic()
                if "quota" in self.needs:
                    member.ask("maintenance/alarm", over=connection)
                else:
                    member.put("/judge", over=connection)
                written = time.monotonic()
                is_ours = member.ask("kv/range", {"key": encoded("/kept")}, connection).get("kvs")
        except Exception:
            return None
        return max(written - began, time.monotonic() - written) if is_ours else None

    def service(self, members):
        """The typical time of a call through each member; None where they fail."""
        def typical(member):
            times = []
            for _ in range(5):
                time.sleep(random.uniform(0.03, 0.15))
                times.append(self.put_time(member))
                if times[-1] is None:
                    return None
            return statistics.median(times)

        self.log_in()
        with at_once(len(members)) as pool:
            return dict(zip(members, pool.map(typical, members), strict=True))

    def await_writes(self, members):
        deadline = time.monotonic() + (120 if given.busy else 25)
        while time.monotonic() < deadline:
            self.log_in()
            with at_once(len(members)) as pool:
                if any(pool.map(self.put_time, members)):
                    return True
            time.sleep(0.3)
        return False

    def examine(self):
        began = time.monotonic()
        report = self.cluster.report("health")
        report["seconds"] = round(time.monotonic() - began, 1)
        if report["seconds"] > 10 and not given.busy:
            self.wrongs.append(f"health took {report['seconds']} s")
        return report

    def check_verdict(self, report, service):
        if report["verdict"] == "healthy" and not given.busy:
            for member in self.seen:
                if service[member] is None or service[member] > USUAL_SECONDS:
                    self.wrongs.append(f"healthy, but calls through {member.name} take {service[member]}")
        for finding in report["findings"]:
            is_outage = finding["code"] != "nospace-alarm" and re.search("nothing can be written(?! through)", finding["text"])
            if is_outage and any(service.values()) and "crashing" not in self.names and not given.busy:
                self.wrongs.append(f"writes work, but: {finding['text']}")

    def grade(self, report):
        """For each fault: named, noticed or unseen."""
        findings = [finding for finding in report["findings"] if finding["severity"] != "note"]

        def concerns(finding, members):
            names = {word for member in members for word in (member.name, f"{member.id:x}", member.url)}
            # A link has two ends, and a slow one with no other to compare can belong to either.
            is_link = finding["code"] in ("slow-link", "link-down") and any(name in finding["text"] for name in names)
            return finding.get("member") in names | {None, self.cluster.endpoints[0]} or is_link

        expected = SYMPTOMS.union(CIRCUMSTANCES, *(TROUBLES[name].spreads for name in self.names))
        for finding in findings:
            code = finding["code"]
            is_vague = code == "member-down" and "start it" not in finding.get("remedy", "")
            if code not in expected | (OF_THE_MACHINE if given.busy else set()) and not any(
                concerns(finding, members) and (is_vague or code in TROUBLES[name].codes | TROUBLES[name].effects)
                for name, members in self.staged
            ) and not (is_vague and not any(self.before.values())):
                self.wrongs.append(f"not staged: {code}: {finding['text']}")
        noticed = any(finding["code"] not in CIRCUMSTANCES for finding in findings)
        return {
            name: "named" if any(one["code"] in TROUBLES[name].codes and concerns(one, members) for one in findings)
            else "noticed" if noticed else "unseen" for name, members in self.staged}

    def follow(self, report):
        lines = list(dict.fromkeys(line for finding in report["findings"] if finding["severity"] != "note"
                                   for line in finding["commands"]))
        for line in lines:
            status, printed = self.cluster.paste(line)
            if status != 0 and not line.startswith("health"):
                self.wrongs.append(f"`{line}` ended with {status}: {printed[-600:]}")
        worked = [member for member in self.voters if self.before[member]]
        if lines and "crashing" not in self.names:
            for member in worked:
                if not self.await_writes([member]):
                    self.wrongs.append(f"{member.name} no longer serves after {lines}")
        return lines

    def check_spare(self, report):
        """Stops the members whose loss hurts most: those that are sound, and the leader first."""
        spoiled = [member for _, members in self.staged if len(members) < 3 for member in members]
        leaders = [row.get("name") for row in report["members"] if row.get("leader")]
        order = sorted(self.voters, key=lambda member: (member in spoiled, member.name not in leaders, self.chance.random()))
        count = report.get("spare_members") or 0
        for member in order[:count]:
            member.is_released = True
            member.kill()
        if count and not self.await_writes(order[count:]):
            self.wrongs.append(f"{count} may fail, but nothing can be written without {[one.name for one in order[:count]]}")

    def judge(self):
        self.stage()
        if given.show:
            print(self.cluster.etch("health").stdout, self.cluster.etch("status").stdout, file=sys.stderr)
        # An overloaded machine adds faults of its own, which pass.
        for _ in range(5 if given.busy else 1):
            self.wrongs = []
            report = self.examine()
            self.before = self.service(self.voters)
            self.check_verdict(report, self.before)
            grades = self.grade(report)
            if not self.wrongs:
                break
        lines = self.follow(report)
        self.check_spare(self.examine() if lines else report)
        return {
            "faults": {name: [member.name for member in members] for name, members in self.staged}, "size": self.size,
            "view": self.view, "endpoints": [member.name for member in self.seen if self.view == "forwarded"], "grades": grades,
            "verdict": report["verdict"], "spare": report.get("spare_members"), "seconds": report["seconds"], "pasted": lines,
            "findings": [f"{one['code']}: {one['text']}" for one in report["findings"] if one["severity"] != "note"],
            "wrongs": self.wrongs}


def judge_one(seed):
    random.seed(seed)
    incident = Incident(seed, given.etcd[seed % len(given.etcd)])
    try:
        result = incident.judge()
    except Exception:
        result = {"faults": incident.names, "grades": {}, "wrongs": [traceback.format_exc()[-1500:]]}
    print(json.dumps({"seed": seed, "program": incident.program} | result), flush=True)
    for member in incident.cluster.members:
        member.is_released = True


def judge_all():
    """Each incident has a process of its own, so that none leaves anything behind for the next."""
    counts = collections.Counter()

    def run(seed):
        done = subprocess.run([sys.executable, "-B", *sys.argv, "--seed", str(seed)],
                              stdout=subprocess.PIPE, env=ENVIRONMENT, check=True, timeout=1800)
        result = json.loads(done.stdout)
        counts.update(["incidents", *result["grades"].values(), *["wrong"][:len(result["wrongs"])]])
        print(json.dumps(result), flush=True)

    with at_once(given.jobs) as pool:
        list(pool.map(run, range(given.first, given.first + given.count)))
    faults = max(1, counts["named"] + counts["noticed"] + counts["unseen"])
    print(f"{counts['incidents']} incidents, {counts['wrong']} wrong. Of {faults} faults:",
          ", ".join(f"{counts[grade]} {grade} ({counts[grade] / faults:.0%})" for grade in ("named", "noticed", "unseen")))
    sys.exit(1 if counts["wrong"] else 0)


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--etch", required=True)
parser.add_argument("--etcd", required=True, action="append", help="a program for the members: etcd, or etch under that name")
parser.add_argument("--jobs", type=int, default=1, help="incidents at a time")
parser.add_argument("--kinds", type=lambda text: text.split(","), help="only these faults, separated by commas")
parser.add_argument("--busy", action="store_true", help="the machine is overloaded: judge no times")
parser.add_argument("--show", action="store_true", help="print each report")
parser.add_argument("--seed", type=int, help=argparse.SUPPRESS)
parser.add_argument("first", type=int)
parser.add_argument("count", type=int, nargs="?", default=1)
given = parser.parse_args()
judge_all() if given.seed is None else judge_one(given.seed)
