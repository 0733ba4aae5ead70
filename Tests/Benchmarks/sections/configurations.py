"""Documents that look as if they might have a secret, although they have none. That makes the search for one slowest."""

import json
import os
import pathlib
from collections.abc import Callable, Iterator
from functools import partial

from page import CONFIGURATIONS, SHELL_CPU
from processes import Command, cpu_seconds, run
from prompt import Prompt
from rows import Figures, Row, Section, once

# The number of services in the large document, which then has about 460 kB.
LARGE_COUNT = 1500
REPETITIONS = 20

YAML = """name: svc-{number}
image: registry.example.com/shop/svc-{number}:1.{minor}.3
replicas: {replicas}
url: https://svc-{number}.shop.example.com/api/v2
health: http://10.0.{minor}.7:8080/healthz
env:
  LOG_LEVEL: info
  CACHE_KEY_PREFIX: svc-{number}
auth:
  mode: oidc
  audience: shop
"""


def service(number: int) -> dict[str, object]:
    name = f"svc-{number}"
    return {"name": name, "image": f"registry.example.com/shop/{name}:1.{number % 40}.3", "replicas": number % 7,
            "url": f"https://{name}.shop.example.com/api/v2", "health": f"http://10.0.{number % 40}.7:8080/healthz",
            "env": {"LOG_LEVEL": "info", "CACHE_KEY_PREFIX": name}, "auth": {"mode": "oidc", "audience": "shop"}}


FORMATS: dict[str, Callable[[int], str]] = {
    "YAML": lambda number: YAML.format(number=number, minor=number % 40, replicas=number % 7),
    "JSON": lambda number: json.dumps(service(number)),
}


def rows(section: Section) -> Iterator[list[Row]]:
    programs, count, etcd = section.programs, section.scaled(5000), section.shared("etcd")

    def write(text: str) -> pathlib.Path:
        file = programs.folder() / "input"
        file.write_text(text)
        return file

    @once
    def client() -> Command:
        command = programs.client("etch", etcd().leader().endpoint)
        records = [{"key": f"/{name}/svc-{number:05}", "value": document(number)}
                   for name, document in FORMATS.items() for number in range(count)]
        services = {f"svc-{number}": service(number) for number in range(LARGE_COUNT)}
        records.append({"key": "/large", "value": json.dumps(services)})
        run([*command, "import", write("".join(json.dumps(record) + "\n" for record in records))])
        return command

    def repeated(line: str) -> Figures:
        return {SHELL_CPU: run(client(), stdin=write(f"{line}\n" * REPETITIONS)).cpu_seconds}

    yield [Row(CONFIGURATIONS, f"`{line}` vs. `{baseline}`", [SHELL_CPU], partial(repeated, line), partial(repeated, baseline))
           for line, baseline in (("let x = get /large", "get /large"), ("get /large | cat | put /copy", "get /large | cat"))]

    def preview_move(name: str) -> Figures:
        done = run([*client(), "--dry-run", "-c", f"mv -r /{name} /moved"])
        done.require_count(b"+++ /moved/", count)
        return {SHELL_CPU: done.cpu_seconds}

    def move(name: str) -> Figures:
        done = run([*client(), "-c", f"mv -r /{name} /moved"])
        etcd().leader().require_keys("/moved/", count)
        run([*client(), "-c", f"mv -r /moved /{name}"])
        return {SHELL_CPU: done.cpu_seconds}

    def typed(line: str, last_text: str = f"svc-{count - 1}.shop") -> Figures:
        with Prompt(client(), variables={**os.environ, "TERM": "xterm"}) as prompt:
            prompt.type(":set pager off\r", "> ")
            before = cpu_seconds(prompt.process.pid)
            prompt.type(line + "\r", last_text)
            return {SHELL_CPU: cpu_seconds(prompt.process.pid) - before}

    def export(*flags: str) -> Figures:
        done = run([*client(), "export", "/JSON/", "--format", "json", *flags])
        done.require_count(b"oidc", count)
        return {SHELL_CPU: done.cpu_seconds}

    def change_one_route(shows_with_diff: bool) -> Figures:
        routes = [{"name": f"r{number}", "auth": {"mode": "oidc"}, "port": 8000} for number in range(8000)]
        run([*client(), "put", "/routes"], stdin=write(json.dumps({"routes": routes})))
        routes[77]["port"] = 65001
        put = f"put /routes < {write(json.dumps({'routes': routes}))}"
        if not shows_with_diff:
            return typed(put, "65001")
        run([*client(), "-c", put])
        return typed(f"diff /routes@{etcd().leader().revision() - 1} /routes", "65001")

    yield [Row(CONFIGURATIONS, "A typed `put` that changes one of 8,000 small objects in a list vs. its `diff`", [SHELL_CPU],
               partial(change_one_route, False), partial(change_one_route, True))]

    for name in FORMATS:
        yield [Row(CONFIGURATIONS, f"A dry run of `mv -r` vs. the move, {name}", [SHELL_CPU],
                   partial(preview_move, name), partial(move, name))]
        yield [Row(CONFIGURATIONS, f"A typed `get --prefix` vs. `export` to the terminal, {name}", [SHELL_CPU],
                   partial(typed, f"get --prefix /{name}/"), partial(typed, f"export /{name}/"))]
    yield [Row(CONFIGURATIONS, "`export --format json --depth 2` vs. a flat map", [SHELL_CPU],
               partial(export, "--depth", "2"), export)]
