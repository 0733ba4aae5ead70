#!/usr/bin/env python3
"""Runs generated scripts with Bash and etcdctl, and as command files. The etcd at --port loses all of its data.

Fails if etch leaves other keys, roles, users, files or another status than `bash -e`, without saying so.
"""

import argparse
import base64
import collections
import http.client
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile

from grammar import FILES, KEYS, RESPELLED, VARIABLES, Grammar

EVERYTHING = {"key": "AA==", "range_end": "AA=="}
NOTES = ["this is etch's own", "`export` sets only", "a separate shell"]
# etch stores unquoted JSON and variables whole, where Bash would split them or remove their quotes.
WHOLE_PARTS = [VARIABLES[name].encode() for name in ("TWO", "STAR", "QUOTE", "LEASED")]
# etcdctl 3.5 announces this on stderr for `del KEY END`, so `2>&1` puts it into a file. It doesn't apply to etch.
RANGE_NOTICE = b"In etcd v3.6, the operation will be suspended for a few seconds to provide the user time to verify range.\n"
VARIABLE_FLAGS = [f"-v{name}" for name in VARIABLES]
Result = collections.namedtuple("Result", "status state errors output")


def encoded(text):
    return base64.b64encode(text.encode()).decode()


class Stage:
    def __init__(self, port, etcdctl, folder):
        self.connection = http.client.HTTPConnection("127.0.0.1", port)
        self.home, self.script = folder / "home", folder / "script.sh"
        self.environment = {"PATH": f"{os.path.dirname(etcdctl)}:/usr/bin:/bin", "HOME": str(self.home), "LANG": "C.UTF-8",
                            "ETCDCTL_ENDPOINTS": f"127.0.0.1:{port}", "ETCDCTL_COMMAND_TIMEOUT": "60s", **VARIABLES}
        self.reset_accounts()
        self.reset_keys_and_files()
        self.initial = self.state()

    def call(self, path, **request):
        self.connection.request("POST", "/v3/" + path, json.dumps(request))
        return json.load(self.connection.getresponse())

    def names(self, kind):
        return self.call(f"auth/{kind}/list").get(kind + "s", [])

    def reset_accounts(self):
        for user in self.names("user"):
            self.call("auth/user/delete", name=user)
        for role in self.names("role"):
            self.call("auth/role/delete", role=role)
        for role, user in ("web", "ann"), ("spare", "bob"):
            self.call("auth/role/add", name=role)
            self.call("auth/user/add", name=user, options={"no_password": True})
        self.call("auth/role/grant", name="web", perm={"key": encoded("/old")})
        self.call("auth/user/grant", user="bob", role="web")

    def reset_keys_and_files(self):
        self.call("kv/deleterange", **EVERYTHING)
        self.call("lease/grant", ID=7, TTL=100_000)
        puts = [{"key": encoded(key), "value": encoded("old"), "lease": 7 if key == "zz" else 0} for key in KEYS]
        self.call("kv/txn", success=[{"request_put": put} for put in puts])
        shutil.rmtree(self.home, ignore_errors=True)
        (self.home / "prod").mkdir(parents=True)
        for name, text in FILES.items():
            (self.home / name).write_text(text)

    def state(self):
        keys = self.call("kv/range", **EVERYTHING).get("kvs", [])
        return {
            "keys": {base64.b64decode(kv["key"]): (base64.b64decode(kv.get("value", "")), kv.get("lease")) for kv in keys},
            "roles": {role: self.call("auth/role/get", role=role).get("perm") for role in self.names("role")},
            "users": {user: self.call("auth/user/get", name=user).get("roles") for user in self.names("user")},
            "files": {str(path): path.is_file() and path.read_bytes().replace(RANGE_NOTICE, b"")
                      for path in self.home.rglob("*")},
        }

    def run(self, command, piped=b""):
        done = subprocess.run(command, cwd=self.home, env=self.environment, input=piped, capture_output=True, timeout=120)
        state = self.state()
        if any(state[kind] != self.initial[kind] for kind in ("roles", "users")):
            self.reset_accounts()
        if state != self.initial:
            self.reset_keys_and_files()
        return Result(done.returncode, state, done.stderr.decode(errors="replace"), done.stdout)

    def run_bash(self):
        text, copy = self.script.read_text(), self.script.with_suffix(".bash")
        for line, spelling in RESPELLED.items():
            text = text.replace(line, spelling)
        copy.write_text(text)
        return self.run(["bash", "-e", copy])

    def verdict(self, result, bash):
        if result[:2] == bash[:2]:
            return "same" if bash.status == 0 else "same failure"
        if result.status != 0 and result.state == self.initial:
            return "refused"
        if any(note in result.errors for note in NOTES):
            return "noted"
        own_values = {value for value, _ in result.state["keys"].values()} - {value for value, _ in bash.state["keys"].values()}
        if any(value.startswith((b"{", b"[")) or any(part in value for part in WHOLE_PARTS) for value in own_values):
            return "stored whole"
        has_flag_as_value = any(value.startswith(b"-") for value, _ in result.state["keys"].values())
        if re.search(r"unexpected token `[()]'", bash.errors) or (has_flag_as_value and re.search("unknown .*flag", bash.errors)):
            return "invalid in Bash"
        return "silent" if result.status == 0 else "stopped"


def against_bash(stage, options, generator, counts):
    """Yields what is wrong with the current script's results."""
    flags = generator.choice([[], ["--strict"]]) + VARIABLE_FLAGS
    bash = stage.run_bash()
    result = stage.run([options.etch, *flags, "-f", stage.script])
    verdict = stage.verdict(result, bash)
    counts[verdict] += 1
    # A request that fails ends a command file, even in a pipeline.
    if verdict == "silent" or (verdict == "stopped" and not bash.errors):
        yield f"{verdict} with {flags}\n{bash}\n{result}"
    if verdict == "refused":
        if stage.run([options.etch, *flags, "--check", "-f", stage.script]).status == 0:
            yield "refused, but not by --check"
        if stage.run([options.etch, *flags], stage.script.read_bytes()).status == 0:
            yield "refused, but not in a pipe"


def against_previous(stage, options, _, counts):
    """Yields the differences from the previous release."""
    for flags in [], ["--strict"], ["--warnings-as-errors"], ["--strict", "--warnings-as-errors"]:
        old, new = [stage.run([etch, *flags, *VARIABLE_FLAGS, "-f", stage.script]) for etch in (options.previous, options.etch)]
        if visible(new) == visible(old):
            counts["same"] += 1
        elif is_refusal(old, stage) and is_refusal(new, stage):
            counts["refused with another status"] += 1
        elif is_refusal(old, stage) and new[:2] == stage.run_bash()[:2]:
            counts["now runs as in Bash"] += 1
        else:
            yield f"differs with {flags}\nold: {old}\nnew: {new}"


def is_refusal(result, stage):
    return result.status != 0 and result.state == stage.initial and not result.output


def visible(result):
    """What a script's caller may rely on."""
    return result.status, result.state, result.output


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--etch", required=True, type=os.path.abspath)
    parser.add_argument("--previous", type=os.path.abspath, help="compare with this earlier release instead")
    parser.add_argument("--etcdctl", required=True)
    parser.add_argument("--port", required=True, type=int)
    parser.add_argument("--seed", default="1")
    parser.add_argument("--count", type=int, default=100)
    options = parser.parse_args()
    judge = against_previous if options.previous else against_bash
    counts, failures = collections.Counter(), 0
    with tempfile.TemporaryDirectory() as folder:
        stage = Stage(options.port, options.etcdctl, pathlib.Path(folder))
        for number in range(options.count):
            generator = random.Random(f"{options.seed}/{number}")
            stage.script.write_text(Grammar(generator).script())
            for problem in judge(stage, options, generator, counts):
                failures += 1
                print(f"--- script {number}\n{stage.script.read_text()}=> {problem}", flush=True)
    print(dict(counts.most_common()))
    if failures:
        sys.exit(f"{failures} failed")
    if counts["same"] < options.count / 5:
        sys.exit("too few scripts ran")


if __name__ == "__main__":
    main()
