#!/usr/bin/env python3
"""Runs etch in deployments that loopback doesn't resemble. Each run of a case has its own namespaces, and needs no root.

A case also runs with etcd or etcdctl in etch's place, if they have the feature. These controls belong to the release tier.
"""

import argparse
import concurrent.futures
import importlib
import os
import pathlib
import subprocess
import sys
import time

from deployment import CASES, Deployment
from network import isolate

# The cases start in this order, so the longest come first.
MODULES = "leases", "firewall", "slow_link", "lookups", "proxy", "mirror", "tutorial", "responses", "certificates"
SECONDS_PER_CASE = 400


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, epilog="cases:\n  " + "\n  ".join(CASES),
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--etch", required=True)
    parser.add_argument("--etcd-dir", type=pathlib.Path, required=True, help="has etcd and etcdctl")
    parser.add_argument("--tier", choices=["merge", "release"], help="run only the cases that this tier adds")
    parser.add_argument("--only", choices=["etch", "control"])
    parser.add_argument("--jobs", type=int, default=8, help="how many cases run at a time; most of them are nearly idle")
    parser.add_argument("--child", nargs=2, help=argparse.SUPPRESS)
    parser.add_argument("names", nargs="*", metavar="CASE", help="a name, or the beginning of several; the default is all")
    return parser.parse_args()


def play(options, name, subject):
    deployment = Deployment(options, is_control=subject == "control")
    try:
        CASES[name].play(deployment)
    except Exception:
        deployment.print_logs()
        raise


def run_child(name, subject):
    begun = time.monotonic()
    try:
        child = subprocess.run([sys.executable, *sys.argv, "--child", name, subject], capture_output=True, text=True,
                               env={"PATH": os.environ["PATH"], "PYTHONDONTWRITEBYTECODE": "1"}, timeout=SECONDS_PER_CASE)
        has_passed, details = child.returncode == 0, child.stdout + child.stderr
    except subprocess.TimeoutExpired:
        has_passed, details = False, "the case timed out\n"
    seconds = time.monotonic() - begun
    print(f"{'ok ' if has_passed else 'BAD'} {name:28}{subject:8}{seconds:4.0f} s\n{details}", end="", flush=True)
    return has_passed


def main():
    isolate()
    for module in MODULES:
        importlib.import_module(module)
    options = parse_options()
    if options.child:
        return play(options, *options.child)
    runs = [(name, subject) for name, case in CASES.items() for subject in case.subjects
            if options.tier in (None, case.tier if subject == "etch" else "release") and options.only in (None, subject)]
    for start in options.names:
        if not any(name.startswith(start) for name, _ in runs):
            return f"no case matches {start}; --help lists them"
    runs = [(name, subject) for name, subject in runs if name.startswith(tuple(options.names or [""]))]
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda run: run_child(*run), runs))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return not all(results)


if __name__ == "__main__":
    sys.exit(main())
