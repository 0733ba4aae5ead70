"""Single commands, scripts and health checks."""

import statistics
from collections.abc import Callable, Iterator
from functools import partial

import instructions
from cluster import prefix_range
from key_files import write_keys
from page import ETCD_CPU, HEALTH, INSTRUCTIONS, MILLISECONDS, PEAK, SECONDS, SHELL
from processes import Command, run, run_with_peak
from programs import PREFIX, VALUE, key
from relay import start_relay
from rows import Figures, Row, Section, Trial, once

from .keys import client

PUTS = "Puts per second"
GETS = "Gets per second"


def scripts(section: Section) -> Iterator[list[Row]]:
    programs, etcd = section.programs, section.shared("etcd", keys=1)
    slow_link = once(lambda: start_relay(etcd().leader(), round_trip=0.02))

    def remote(name: str, *words: str) -> Command:
        return [*programs.client(name, etcd().leader().endpoint), *words]

    def start_to_exit(command: Command, shows: str) -> Figures:
        runs = [run(command) for _ in range(section.scaled(20))]
        for done in runs:
            done.require_count(shows.encode(), 1)
        return {MILLISECONDS: 1000 * statistics.median(done.seconds for done in runs)}

    def get(name: str) -> Figures:
        return start_to_exit(remote(name, "get", key(0)), key(0))

    yield [Row(SHELL, "`get k` from start to exit vs. etcdctl", [MILLISECONDS],
               partial(get, "etch"), partial(get, "etcdctl"))]
    yield [Row(SHELL, "`status` of one member vs. `etcdctl endpoint status`", [MILLISECONDS],
               lambda: start_to_exit(remote("etch", "status"), "is healthy"),
               lambda: start_to_exit(remote("etcdctl", "endpoint", "status"), "\n"))]
    yield [Row(SHELL, "`etch --nodes 1 -c 'put a 1'` on a fresh embedded node", [MILLISECONDS],
               lambda: start_to_exit([programs.etch, "--nodes", "1", "-c", "put a 1"], "OK"))]

    def piped(lines: int, command: Callable[[], Command]) -> Trial:
        script = once(lambda: write_keys(programs.folder() / "lines.etch", lines))

        def trial() -> Figures:
            done, peak = run_with_peak(command(), stdin=script())
            done.require_count(b"OK\n", lines)
            return {PUTS: lines / done.seconds, PEAK: peak}
        return trial

    def processes() -> Figures:
        return {PUTS: 1000 / start_to_exit(remote("etcdctl", "put", key(0), VALUE), "OK")[MILLISECONDS]}

    def generator() -> Figures:
        seen = programs.write(etcd().leader(), "put", some, some, 1, 1, len(VALUE))
        return {PUTS: seen.count / seen.seconds}

    many, some, few = section.scaled(100_000), section.scaled(5_000), section.scaled(50)
    to_etcd = piped(some, lambda: remote("etch"))
    in_memory = piped(many, lambda: [programs.etch])
    yield [Row(SHELL, f"{many:,} piped puts to a node in memory", [PUTS], in_memory),
           Row(SHELL, f"{many:,} piped puts with `--nodes 1` vs. without it", [PUTS],
               piped(many, lambda: [programs.etch, "--nodes", 1]), in_memory)]
    yield [Row(SHELL, f"{some:,} piped puts to a node with a data directory, each synced", [PUTS],
               piped(some, lambda: [programs.etch, "--data-dir", programs.folder()]))]
    yield [Row(SHELL, f"{some:,} piped puts to etcd vs. LoadBench, 1 x 1", [PUTS], to_etcd, generator),
           Row(SHELL, f"{some:,} piped puts to etcd vs. one etcdctl process per put", [PUTS], to_etcd, processes)]

    def piped_gets() -> Figures:
        script = programs.folder() / "gets.etch"
        script.write_text(f"get {key(0)}\n" * some)
        done = run(remote("etch"), stdin=script)
        done.require_count(key(0).encode(), some)
        return {GETS: some / done.seconds}

    def generated_gets() -> Figures:
        seen = programs.load(etcd().leader(), "range", 1, some, 1, 1)
        return {GETS: seen.count / seen.seconds}

    yield [Row(SHELL, f"{some:,} piped gets from etcd vs. LoadBench, 1 x 1", [GETS], piped_gets, generated_gets)]

    batch = piped(many, lambda: [*programs.client("etch", slow_link()), "--batch"])

    def batched() -> Figures:
        etcd().leader().call("kv/deleterange", prefix_range(PREFIX))
        figures = batch()
        etcd().leader().require_keys(PREFIX, many)
        return figures

    yield [Row(SHELL, f"{many:,} piped puts with `--batch` and a 20 ms round trip vs. {few} without it", [PUTS, PEAK],
               batched, piped(few, lambda: programs.client("etch", slow_link())))]


def health(section: Section) -> Iterator[list[Row]]:
    keys = section.scaled(1_000_000)
    etcd = section.shared("etcd", size=3, keys=keys)
    for ours, theirs in (("status", "endpoint status"), ("health", "endpoint hashkv")):
        yield [Row(HEALTH, f"`{ours}` vs. `etcdctl {theirs}` of all members, with {keys:,} keys", [SECONDS, ETCD_CPU],
                   client(section.programs, etcd, f"etch {ours}", "is healthy"),
                   client(section.programs, etcd, f"etcdctl {theirs} --cluster", "\n", 3))]


def instruction_counts(section: Section) -> Iterator[list[Row]]:
    column = "Instructions"

    def trial(count: instructions.Count) -> Figures:
        return {column: count.measure(section.programs.etch, section.programs.folder())}

    for count in instructions.COUNTS:
        yield [Row(INSTRUCTIONS, count.name, [column], partial(trial, count), rounds=1)]
