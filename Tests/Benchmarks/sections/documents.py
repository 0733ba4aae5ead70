"""Values that are JSON documents, which cost more than filler to show, to escape and to search for secrets."""

import json
import os
import pathlib
from collections.abc import Iterator
from functools import partial

from page import DOCUMENTS, SHELL_CPU
from processes import Command, cpu_seconds, run
from prompt import Prompt
from rows import Figures, Row, Section, Trial, once

PREFIX, LARGE_KEY = "/app/", "/catalog"
# The number of services in the large document, which then has about 490 kB.
LARGE_COUNT = 4_200


def service(number: int) -> dict[str, object]:
    return {"name": f"svc-{number}", "host": f"h{number % 97}.internal", "port": 8000 + number % 900, "replicas": number % 7,
            "tier": "web", "enabled": True, "zone": "eu-1"}


def compact(value: object) -> str:
    """As jq -c writes it."""
    return json.dumps(value, separators=(",", ":"))


def key(number: int) -> str:
    return f"{PREFIX}svc-{number:05}"


def rows(section: Section) -> Iterator[list[Row]]:
    programs, count, etcd = section.programs, section.scaled(50_000), section.shared("etcd")

    def write(text: str) -> pathlib.Path:
        file = programs.folder() / "input"
        file.write_text(text)
        return file

    records = once(lambda: write("".join(compact({"key": key(number), "value": compact(service(number))}) + "\n"
                                         for number in range(count))))

    @once
    def client() -> Command:
        command = programs.client("etch", etcd().leader().endpoint)
        run([*command, "import", records()])
        return command

    def single(*words: str, shows: bytes, times: int) -> Trial:
        def trial() -> Figures:
            done = run([*client(), *words])
            done.require_count(shows, times)
            return {SHELL_CPU: done.cpu_seconds}
        return trial

    def move() -> Figures:
        done = run([*client(), "-c", "mv -r /app /moved"])
        etcd().leader().require_keys("/moved/", count)
        run([*client(), "-c", "mv -r /moved /app"])
        return {SHELL_CPU: done.cpu_seconds}

    yield [Row(DOCUMENTS, "A dry run of `mv -r` vs. the move", [SHELL_CPU],
               single("--dry-run", "-c", "mv -r /app /moved", shows=b"+++ /moved/", times=count), move)]

    export = partial(single, "export", PREFIX, "--format", "json", shows=b"eu-1", times=count)
    flat = export()
    yield [Row(DOCUMENTS, f"`export {' '.join(flags)}` vs. a flat map", [SHELL_CPU], export(*flags), flat)
           for flags in (["--nested"], ["--depth", "2"])]

    def import_unchanged() -> Figures:
        return single("import", str(records()), shows=f"{count} unchanged".encode(), times=1)()

    yield [Row(DOCUMENTS, "`import` of unchanged ndjson from jq vs. jq's parsing", [SHELL_CPU],
               import_unchanged, lambda: {SHELL_CPU: run(["jq", "empty", records()]).cpu_seconds})]

    def typed(line: str, last_text: str) -> Figures:
        with Prompt(client(), variables={**os.environ, "TERM": "xterm"}) as prompt:
            prompt.type(":set pager off\r", "> ")
            before = cpu_seconds(prompt.process.pid)
            prompt.type(line + "\r", last_text)
            return {SHELL_CPU: cpu_seconds(prompt.process.pid) - before}

    last_name = f"svc-{count - 1}"
    yield [Row(DOCUMENTS, "A typed `get --prefix` vs. `export` to the terminal", [SHELL_CPU],
               partial(typed, f"get --prefix {PREFIX}", f'"{last_name}"'), partial(typed, f"export {PREFIX}", f'\\"{last_name}'))]

    def change_large(shows_with_diff: bool) -> Figures:
        services = {f"svc-{number}": service(number) for number in range(LARGE_COUNT)}
        run([*client(), "put", LARGE_KEY], stdin=write(compact(services)))
        services["svc-77"]["port"] = 65001
        put = f"put {LARGE_KEY} < {write(compact(services))}"
        if not shows_with_diff:
            return typed(put, "65001")
        run([*client(), "-c", put])
        return typed(f"diff {LARGE_KEY}@{etcd().leader().revision() - 1} {LARGE_KEY}", "65001")

    yield [Row(DOCUMENTS, "A typed `put` that changes one field of 490 kB vs. its `diff`", [SHELL_CPU],
               partial(change_large, False), partial(change_large, True))]

    def in_memory(command: str) -> Figures:
        script = f"put /one {compact(service(1))}\n" + f"{command} /one\n" * count
        return {SHELL_CPU: run([programs.etch], stdin=write(script)).cpu_seconds}

    yield [Row(DOCUMENTS, "Piped lines of `let x = get` vs. `get`, in memory", [SHELL_CPU],
               partial(in_memory, "let x = get"), partial(in_memory, "get"))]
