"""The shell behind a slow link, as a VPN or a port forward is."""

import os
from collections.abc import Iterator
from functools import partial

from key_files import write_keys
from page import ETCD_CPU, FAR, MANY_KEYS, PEAK, SECONDS
from processes import Command, require, run, run_with_peak
from programs import PREFIX, VALUE
from prompt import Prompt
from relay import start_relay
from rows import Figures, Row, Section, once

ROUND_TRIP = 0.05
TAB = ["Round trips until the first candidate", "Round trips until the list is complete", "Round trips for a repeated Tab"]
MENU = ["Slowest of 20 moves, ms", "Round trips until the value is shown"]
INEXACT = ["Round trips to expand an abbreviated path", "Round trips until a search without matches stops"]
INEXACT_KEY_LIMIT = 5000


def press_tab(prompt: Prompt, path: str, *texts: str) -> list[float]:
    """The times from Tab until the texts are shown, divided by the round trip."""
    # The shell is connected once it has run a line, and no longer has the candidates of the line before.
    prompt.type("\x15get /none --count-only -w fields\r", '"Count"')
    prompt.type(f"get {path}", path)
    return [seconds / ROUND_TRIP for seconds in prompt.type("\t", *texts)]


def tab(command: Command, directory: str, first: str, last: str) -> Figures:
    with Prompt(command) as prompt:
        times = press_tab(prompt, directory, first, last) + press_tab(prompt, directory, last)
    return dict(zip(TAB, times, strict=True))


def menu(command: Command) -> Figures:
    """Moves through keys whose values have not been read yet. The selected label is in reverse video."""
    down = "\x1b[B"
    with Prompt(command) as prompt:
        press_tab(prompt, f"{PREFIX}000/00", "0099")
        preview = prompt.type(down, VALUE[:20])[0]
        moves = [prompt.type(down, f"7m{number:04}")[0] for number in range(1, 21)]
    require(min(moves) < ROUND_TRIP, "moving in the menu waits for the network")
    return dict(zip(MENU, [1000 * max(moves), preview / ROUND_TRIP], strict=True))


def inexact_tab(command: Command, expected: dict[str, str]) -> Figures:
    """Completes each path, and waits for its text."""
    with Prompt(command) as prompt:
        return dict(zip(INEXACT, [press_tab(prompt, path, text)[0] for path, text in expected.items()], strict=True))


def rows(section: Section) -> Iterator[list[Row]]:
    programs, keys, records = section.programs, section.scaled(1_000_000), section.scaled(100_000)
    etcd = section.shared("etcd", keys=keys)
    link = once(lambda: start_relay(etcd().leader(), ROUND_TRIP))

    def read(name: str, *words: str) -> Figures:
        etcd().settle()
        command, before = [*programs.client(name, link()), *words, PREFIX], etcd().cpu_seconds()
        done, peak = run_with_peak(command)
        spent = etcd().cpu_seconds() - before
        done.require_count(VALUE.encode(), keys)
        return {SECONDS: done.seconds, ETCD_CPU: spent, PEAK: peak}

    stream = programs.stream_flags()
    get = partial(read, "etcdctl", "get", *stream, "--prefix")
    peer = " ".join(["etcdctl get", *stream, "--prefix"])
    yield [Row(FAR, f"`get --prefix` of {keys:,} keys vs. `{peer}`", [SECONDS, ETCD_CPU, PEAK],
               partial(read, "etch", "get", "--prefix"), get),
           Row(FAR, f"`export` of {keys:,} keys vs. `{peer}`", [SECONDS], partial(read, "etch", "export"), get)]
    directories = -(-keys // 10_000)
    first, last = "000/", f"{directories - 1:03}/"
    # Tab would insert the start that all names share, instead of listing them.
    shared = len(os.path.commonprefix([first[:2], last]))
    yield [Row(FAR, f"Tab on {directories} directories that hold {keys:,} keys", TAB,
               lambda: tab(programs.client("etch", link()), PREFIX + first[:shared], first[shared:], last[shared:]))]
    yield [Row(FAR, f"Tab and the arrow keys in the menu, among {keys:,} keys", MENU,
               lambda: menu(programs.client("etch", link())))]
    # A search that reaches the end of a small directory only rings the bell.
    no_match = f"stopped after {INEXACT_KEY_LIMIT} keys" if keys > INEXACT_KEY_LIMIT else "\a"
    yield [Row(FAR, f"Tab with inexact text, among {keys:,} keys", INEXACT,
               lambda: inexact_tab(programs.client("etch", link()), {"/L/000/000": "0009", f"{PREFIX}000/x": no_match}))]

    def write(extension: str, is_sorted: bool, is_far: bool) -> Figures:
        file = write_keys(programs.folder() / f"keys.{extension}", records, is_sorted)
        with programs.cluster("etcd") as empty:
            etch = programs.client("etch", start_relay(empty.leader(), ROUND_TRIP) if is_far else empty.leader().endpoint)
            done = run([*etch, "--batch"], stdin=file) if extension == "etch" else run([*etch, "import", file])
            empty.leader().require_keys(PREFIX, records)
        return {SECONDS: done.seconds}

    for table, is_far in ((FAR, True), (MANY_KEYS, False)):
        yield [Row(table, f"`import` of {records:,} {kind} vs. `--batch`", [SECONDS],
                   partial(write, extension, is_sorted, is_far), partial(write, "etch", is_sorted, is_far))
               for kind, extension, is_sorted in (("exported keys", "ndjson", True), ("unsorted records", "jsonl", False))]
