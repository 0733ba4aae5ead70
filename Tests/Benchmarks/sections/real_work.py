"""Realistic jobs beside the plainest ones with the same requests, and long jobs beside short ones."""

import json
from collections.abc import Iterator
from functools import partial

import real_scripts
from page import ETCD_CPU, SECONDS, SHELL, SHELL_CPU
from processes import cpu_seconds, run
from prompt import Prompt
from real_scripts import Script
from relay import start_relay
from rows import Figures, Row, Section, once


def scripts(section: Section) -> Iterator[list[Row]]:
    programs, etcd = section.programs, section.shared("etcd")
    puts, services = section.scaled(100_000), section.scaled(1_000)

    def in_memory(script: Script, count: int, *flags: str) -> Figures:
        done = run([programs.etch, *flags], stdin=script.write(programs.folder() / "script.etch", count))
        return {SHELL_CPU: done.cpu_seconds}

    plain = partial(in_memory, real_scripts.PLAIN_PUT, puts)
    yield [Row(SHELL, f"{puts:,} piped {name} vs. plain puts, in memory", [SHELL_CPU], partial(in_memory, script, puts), plain)
           for name, script in (("puts with variables", real_scripts.PUT_WITH_VARIABLES),
                                ("`etcdctl put` lines", real_scripts.ETCDCTL_PUT))]

    def deploy(script: Script) -> Figures:
        file = script.write(programs.folder() / "script.etch", services)
        done = run(programs.client("etch", etcd().leader().endpoint), stdin=file)
        done.require_count(b"SUCCESS\n", services)
        return {SECONDS: done.seconds}

    requests = services * real_scripts.DEPLOYMENT_REQUESTS
    yield [Row(SHELL, f"A realistic script on etcd vs. plain lines with the same {requests:,} requests", [SECONDS],
               partial(deploy, real_scripts.DEPLOYMENT), partial(deploy, real_scripts.PLAIN_DEPLOYMENT))]

    for name, (flags, script, count) in real_scripts.GROWING.items():
        few = section.scaled(count)
        yield [Row(SHELL, f"{name}: {10 * few:,} repetitions vs. {few:,}", [SHELL_CPU],
                   partial(in_memory, script, 10 * few, *flags), partial(in_memory, script, few, *flags))]


def leases(section: Section) -> Iterator[list[Row]]:
    programs, etcd, keys = section.programs, section.shared("etcd"), section.scaled(400)

    def prepare() -> str:
        script = Script("let id = lease grant 3600\n", "put /each/NUMBER v --ttl 1h\nput /one/NUMBER v --lease $id\n")
        run(programs.client("etch", etcd().leader().endpoint), stdin=script.write(programs.folder() / "script.etch", keys))
        return start_relay(etcd().leader(), round_trip=0.02)
    link = once(prepare)

    def export(prefix: str, lease_count: int) -> Figures:
        done = run([*programs.client("etch", link()), "export", prefix])
        done.require_count(b"\n", keys + lease_count)
        return {SECONDS: done.seconds}

    yield [Row(SHELL, f"`export` of {keys:,} keys with a lease each vs. one lease, with a 20 ms round trip", [SECONDS],
               partial(export, "/each/", keys), partial(export, "/one/", 1))]


def interleaved_import(section: Section) -> Iterator[list[Row]]:
    """At the prompt, which also saves the previous values for `undo`."""
    programs, few = section.programs, section.scaled(10_000)

    def load(count: int) -> Figures:
        file = programs.folder() / "days.jsonl"
        names = (f"/metrics/host-{number % 150:03}/day-{number // 150:04}" for number in range(count))
        file.write_text("".join(json.dumps({"key": name, "value": "1"}) + "\n" for name in names))
        with programs.cluster("etcd") as etcd, Prompt(programs.client("etch", etcd.leader().endpoint)) as prompt:
            before = etcd.cpu_seconds()
            prompt.type(f"import {file} -y\r", "0 unchanged")
            prompt.type("get /none --count-only -w fields\r", '"Count"')
            figures = {SHELL_CPU: cpu_seconds(prompt.process.pid), ETCD_CPU: etcd.cpu_seconds() - before}
            etcd.leader().require_keys("/metrics/", count)
        return figures

    yield [Row(SHELL, f"A typed `import` for 150 hosts, day by day: {10 * few:,} keys vs. {few:,}", [SHELL_CPU, ETCD_CPU],
               partial(load, 10 * few), partial(load, few))]


def rows(section: Section) -> Iterator[list[Row]]:
    yield from scripts(section)
    yield from leases(section)
    yield from interleaved_import(section)
