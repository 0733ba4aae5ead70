#!/usr/bin/env python3
"""Restarts members and kills leaders in turn. No command may end, skip a change, or say that the history went back."""

import pathlib
import random
import signal
import sys
import tempfile

import cases
from bench import Bench, parser, wait_until


def main():
    options = parser(__doc__).parse_args()
    generator = random.Random(options.seed)
    with tempfile.TemporaryDirectory() as folder:
        bench = Bench(options, pathlib.Path(folder))
        try:
            bench.write()
            everyone = ",".join(member.endpoint for member in bench.members)
            kinds = cases.Watch, cases.Holder, cases.Leader, cases.KeepAlive
            plans = [(kind, mode, everyone) for kind in kinds for mode in cases.modes(kind)]
            running = cases.start(bench, plans + [(cases.Watch, "single", member.endpoint) for member in bench.members])
            for number in range(options.rounds):
                bench.cluster.wait()
                is_election = number % 2 == 1
                member = bench.cluster.leader() if is_election else bench.members[number // 2 % 3]
                bench.healthy = generator.choice([other for other in bench.members if other is not member])
                member.stop(signal.SIGKILL if is_election else signal.SIGTERM)
                bench.write()
                bench.start(member)
                bench.write()
                assert wait_until(lambda: all(case.is_complete() for case in running if isinstance(case, cases.Watch)))
            failed = [case for case in running if has_failed(case)]
            for case in failed:
                print(type(case).__name__, case.client.mode, *(line for _, line in case.client.lines), sep="\n    ")
            print(f"{len(failed)} of {len(running)} commands failed in {options.rounds} rounds")
            return bool(failed)
        finally:
            bench.close()


def has_failed(case):
    case.poll()
    if case.client.has_ended or case.client.time_of("history went back"):
        return True
    return case.problem(None) if isinstance(case, cases.Watch) else case.due or case.shown_at()


if __name__ == "__main__":
    sys.exit(main())
