"""Loops, beside the bulk commands that do the same, and beside Bash."""

import os
import pathlib
from collections.abc import Iterator
from functools import partial

from page import LOOPS, SECONDS, SHELL_CPU
from processes import Command, run
from prompt import Prompt
from real_scripts import PUT_WITH_VARIABLES
from relay import start_relay
from rows import Figures, Row, Section, once

# A typed loop, and the bulk command with the same result.
DELETION, COPY = ("keys /a/ | each k del $k", "del -r /a"), ("keys /a/ | each k cp $k /b$k", "cp -r /a /b/a")
RAISE_QUOTAS = "for t in $(keys /a/); do n=$(get $t); if [ $n -lt 5 ]; then put /quota$t $((n + 1)); fi; done\n"
RAISE_QUOTAS_IN_BASH = """for t in $(etcdctl get --prefix --keys-only /a/); do
  n=$(etcdctl get --print-value-only $t); if [ $n -lt 5 ]; then etcdctl put /quota$t $((n + 1)); fi
done
"""


def write(section: Section, text: str) -> pathlib.Path:
    file = section.programs.folder() / "script"
    file.write_text(text)
    return file


def puts(count: int) -> str:
    return "".join(f"put /a/{number:05} 1\n" for number in range(count))


def far(section: Section) -> Iterator[list[Row]]:
    programs, count, etcd = section.programs, section.scaled(100), section.shared("etcd")

    @once
    def client() -> Command:
        run([*programs.client("etch", etcd().leader().endpoint), "--batch"], stdin=write(section, puts(count)))
        return programs.client("etch", start_relay(etcd().leader(), round_trip=0.02))

    def until_question(line: str) -> Figures:
        with Prompt(client(), variables={**os.environ, "TERM": "xterm"}) as prompt:
            prompt.type("get /a/00000\r", "\n1")  # Connects, and checks the cluster.
            return {SECONDS: prompt.type(line + "\r", "[y/N")[0]}

    def held_back(flag: str, line: str) -> Figures:
        done = run([*client(), flag, "-c", line])
        if flag == "--atomic":
            etcd().leader().require_keys(*(("/a/", 0) if line in DELETION else ("/b/", count)))
            run([*client(), "--batch"], stdin=write(section, "del -r /b\n" + puts(count)))
        else:
            done.require_count(b"--- /a/" if line in DELETION else b"+++ /b/", count)
        return {SECONDS: done.seconds}

    for loop, bulk in (DELETION, COPY):
        name = f"`{loop.partition('| ')[2]}` vs. `{bulk.partition(' /')[0]}`"
        yield [Row(LOOPS, f"{name}, typed, until it asks", [SECONDS],
                   partial(until_question, loop), partial(until_question, bulk))]
        yield [Row(LOOPS, f"{name}, with `{flag}`", [SECONDS], partial(held_back, flag, loop), partial(held_back, flag, bulk))
               for flag in ("--dry-run", "--atomic")]

    def batched(script: str) -> Figures:
        done = run([*client(), "--batch"], stdin=write(section, script))
        done.require_count(b"OK\n", count)
        return {SECONDS: done.seconds}

    lines = partial(batched, puts(count))
    yield [Row(LOOPS, f"`{name}` with `--batch` vs. the puts as lines", [SECONDS], partial(batched, script), lines)
           for name, script in (("each k put $k 1", "keys /a/ | each k put $k 1\n"),
                                ("for", "for k in $(keys /a/); do put $k 1; done\n"))]


def near(section: Section) -> Iterator[list[Row]]:
    programs, count, etcd = section.programs, section.scaled(1000), section.shared("etcd")

    @once
    def endpoint() -> str:
        run([*programs.client("etch", etcd().leader().endpoint), "--batch"], stdin=write(section, puts(count)))
        return etcd().leader().endpoint

    def raise_quotas(is_bash: bool) -> Figures:
        path = f"{programs.etcdctl.parent}:{os.environ['PATH']}"
        bash: Command = ["env", f"PATH={path}", f"ETCDCTL_ENDPOINTS={endpoint()}", "bash"]
        command = bash if is_bash else programs.client("etch", endpoint())
        done = run([*command, write(section, RAISE_QUOTAS_IN_BASH if is_bash else RAISE_QUOTAS)])
        done.require_count(b"OK\n", count)
        return {SECONDS: done.seconds}

    yield [Row(LOOPS, f"`for` with `$(get …)`, `if` and `put` of {count:,} keys on loopback vs. Bash with etcdctl", [SECONDS],
               partial(raise_quotas, False), partial(raise_quotas, True))]

    def count_up(shell: str | pathlib.Path, rounds: int) -> Figures:
        done = run([shell, write(section, f"i=0\nwhile [ $i -lt {rounds} ]; do i=$((i + 1)); done\necho $i\n")])
        done.require_count(f"{rounds}\n".encode(), 1)
        return {SHELL_CPU: done.cpu_seconds}

    rounds = section.scaled(100_000)
    ours = partial(count_up, programs.etch, rounds)
    yield [Row(LOOPS, f"`while` with `[ … ]` and `$((…))`, {rounds:,} rounds vs. Bash", [SHELL_CPU],
               ours, partial(count_up, "bash", rounds)),
           Row(LOOPS, f"That loop vs. {rounds // 10:,} rounds", [SHELL_CPU],
               ours, partial(count_up, programs.etch, rounds // 10))]

    script = once(lambda: PUT_WITH_VARIABLES.write(programs.folder() / "puts.etch", rounds))

    def from_file(*flags: str) -> Figures:
        done = run([programs.etch, "--nodes", 1, *flags, script()])
        done.require_count(b"OK\n", rounds)
        return {SHELL_CPU: done.cpu_seconds}

    yield [Row(LOOPS, f"A file of {rounds:,} puts with variables vs. `--keep-going`, which doesn't check it", [SHELL_CPU],
               from_file, partial(from_file, "--keep-going"))]
