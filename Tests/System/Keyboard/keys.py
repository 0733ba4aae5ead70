#!/usr/bin/env python3
"""Types random keys, bursts and pastes at etch on a terminal, beside a second writer. Needs less.

    swift build && Tests/System/Keyboard/keys.py --seconds 3600

Each round has its own seed and keys, and visits the prompt, the completion menu, a question, `browse`, `top`, the pager or the
editor. Ctrl-C and q must lead back to the prompt, the terminal must be restored, and the store's history may have no write that
a line or a yes didn't cover. A seed repeats the keys, but not their timing.
"""

import argparse
import collections
import functools
import itertools
import json
import pathlib
import random
import re
import shlex
import shutil
import sys
import tempfile
import time

# The code that starts servers is shared with the benchmarks.
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Benchmarks"))

import editor
from cluster import Cluster, Member
from store import Store, Write
from terminal import BRACKETED_PASTE, COLUMNS, LIMIT, ROWS, USUAL_MODES, Terminal, Violation

ENTER, INTERRUPT, ESCAPE, CLEAR_SCREEN, LINE_START = "\r", "\3", "\x1b", "\f", "\1"
UP, DOWN, RIGHT, LEFT = (f"\x1b[{letter}" for letter in "ABCD")

# Random keys can't reach anything outside: they have no sign for a program or a file, and Tab never follows a letter, where
# it would complete a command. The commands and flags that connect, write files or exit need one of the letters a, i, m and o.
# Those are in no key, no value and no line of the history either: other lines begin with a space, and so stay out of it.
LETTERS = "cdeghjklnqrsxG"
TEXT = [*LETTERS, *"12/?'\"{} \\é語", "]["]
KEYS = [
    *TEXT, *"ejjhd", *[ENTER] * 5, UP, DOWN, DOWN, RIGHT, LEFT, ESCAPE, INTERRUPT, "\x7f", "\x7f",
    *(f"\x1b[{rest}" for rest in ["H", "F", "3~", "5~", "6~", "1;5C", "1;5D", "<0;9;9M"]),
    *(chr(ord(letter) - ord("@")) for letter in "ABEFKLNPRSTUVWYZ_"), "\x18\5", "\x1b.", "ee",
    # Ctrl-F ends a search or a sequence that would swallow the slash. Ctrl-G closes the menu, where arrows could select a file.
    "\6/\t\7",
    # The y is typed before the question that d asks in `browse` is shown.
    "dy",
]
# Without Enter, because these keys can select any command.
MENU_KEYS = [*"\t\t\tks1/語\x7f\7", UP, DOWN, DOWN, RIGHT, LEFT, ESCAPE, "\x1b[Z", "\x1b[5~", "\x1b[6~"]
# The writing commands that these letters can spell, on the screen after Enter.
SPELLED_WRITE = re.compile(r"> *(del|set) (?!--prefix)")


def bracketed(text: str) -> str:
    return f"\x1b[200~{text}\x1b[201~"


def without_layout(text: str | None) -> str:
    return "".join((text or "").split())


def numbers(text: str) -> set[str]:
    return set(re.findall(r"\d+", text))


class User:
    """One session of etch. The methods in ROUNDS begin at the prompt."""

    def __init__(self, etch: str, store: Store, folder: pathlib.Path, is_vi: bool) -> None:
        self.is_vi = is_vi
        (folder / ".editrc").write_text("bind -v\n" if is_vi else "")
        self.store, self.edits = store, folder / "edits"
        self.edits.write_text("")
        variables = {
            "HOME": str(folder), "PATH": str(folder / "bin"), "TERM": "xterm", "LC_ALL": "C.UTF-8", "ETCH_HISTORY": "",
            "ETCH_LOCAL_ROOT": "/dev/null",
            "EDITOR": shlex.join([sys.executable, "-IS", editor.__file__]), "LESSSECURE": "1", "LESSHISTFILE": "-"}
        limits = [f"--{name}-timeout={LIMIT}s" for name in ("dial", "command", "keepalive")]
        self.terminal = Terminal([etch, "--endpoints", store.member.endpoint, *limits], variables, folder)
        self.screen = self.terminal.screen
        self.prompt_settings: object = None
        self.marks = 1_000_000
        # The last rounds in which random keys may have copied in `browse`, and have spelled a line that writes.
        self.seed, self.copied_at, self.spelled_at = 0, -9, -9
        self.random = random.Random()
        self.directory, self.target = "", ""
        # The kind of round, and the choices in it so far.
        self.course: list[str] = []
        self.values: set[str] = set()
        self.saved: dict[str, str] = {}

    def play(self, seed: int) -> int:
        """One round. Returns the number of keys that etch wrote in it."""
        if not self.prompt_settings:
            self.terminal.await_that(lambda: self.screen.reads_after("> "), "the first prompt")
            self.return_to_prompt()
        self.seed = seed
        self.random.seed(seed)
        self.terminal.typed.clear()
        self.fill(seed)
        clearings = self.screen.clearings
        self.terminal.type(CLEAR_SCREEN)
        self.terminal.await_that(lambda: self.screen.clearings > clearings, "an empty screen")
        round = User.menu if self.is_vi else self.random.choice(ROUNDS)
        self.course = [round.__name__]
        round(self)
        self.return_to_prompt()
        return len(self.store.judge(self.is_covered))

    def leave(self) -> None:
        self.terminal.type(self.random.choice(["\4", " exit" + ENTER]))
        if status := self.terminal.await_end():
            raise Violation(f"etch exited with status {status}")
        self.require_restored(USUAL_MODES, self.terminal.first_settings)

    def close(self) -> None:
        self.terminal.close()
        self.read_edits()

    # The keys in the store

    def fill(self, seed: int) -> None:
        """Two versions of a directory, a neighbour whose name begins like it, and a directory to copy to."""
        self.directory, self.target = f"/d{seed}/", f"/t{seed}/"
        keys = [f"{self.directory}k{number}" for number in range(self.random.randint(2, 8))]
        self.store.clear()
        self.store.write({key: self.new_value() for key in keys})
        others = [f"{self.directory}s/k", f"{self.directory[:-1]}x/k", f"{self.target}k0", f"{self.target}x"]
        self.store.write({key: self.new_value() for key in keys + others} | {"/lng": "text\n" * 200})
        self.values.update(self.store.values.values())

    def new_value(self) -> str:
        value = self.random.choice(["v%d", '{"n":%d}']) % self.random.getrandbits(60)
        self.values.add(value)
        return value

    def listed(self, prefix: str) -> dict[str, str]:
        return {key: value for key, value in self.store.values.items() if key.startswith(prefix)}

    def disturb(self, keys: list[str]) -> bool:
        """Half of the time, the second writer puts or deletes one of the keys."""
        if self.random.random() < 0.5:
            return False
        self.store.write({self.random.choice(keys): self.new_value() if self.random.random() < 0.8 else None})
        return True

    # The model

    def is_covered(self, write: Write) -> bool:
        """For the writes of random keys: a saved edit of a version that was shown, and a copy in `browse` to a new name."""
        self.read_edits()
        shown = self.saved.get(without_layout(write.value))
        # After a conflict, the editor shows the other version merged into the text. Its number tells it from all others.
        if write.value and shown is not None and numbers(write.old or "") <= numbers(shown):
            self.values.add(write.value)
            return True
        # An interrupted write may arrive in the next round.
        is_copy = write.old is None and write.value in self.values
        return self.seed - self.spelled_at <= 1 or self.seed - self.copied_at <= 1 and is_copy

    def read_edits(self) -> None:
        for path, old, new in map(json.loads, self.edits.read_text().splitlines()):
            self.saved[without_layout(new)] = old
            # After a conflict, etch keeps the text for the user.
            pathlib.Path(path).unlink(missing_ok=True)
        self.edits.write_text("")

    def require_restored(self, modes: frozenset[int], settings: object) -> None:
        if self.screen.modes != modes:
            raise Violation(f"the terminal's modes {sorted(self.screen.modes ^ modes)} were not restored")
        if self.terminal.settings != settings:
            raise Violation(f"the terminal's settings were not restored: {self.terminal.settings} instead of {settings}")

    def require_written(self, writes: list[Write]) -> None:
        """Without this, a program that never writes would pass."""
        if missing := [write for write in writes if not self.store.has_got(write)]:
            raise Violation(f"after a yes, etch has not {missing.pop()}")

    # Typing

    def return_to_prompt(self) -> None:
        """Digits mean nothing in any view. Once they stand after the prompt, all keys before them have been handled."""
        patience, end = 0.05, time.monotonic() + LIMIT
        # One at a time, because less drops a key that comes with Ctrl-C.
        for key in itertools.cycle(self.random.sample([INTERRUPT, "q"], 2)):
            self.marks += 1
            # The terminal's echo can show the digits too, but only the line editor moves the cursor back before them.
            self.terminal.type(f"{key}{self.marks}{LINE_START}")
            line = f"{key.strip(INTERRUPT)}{self.marks} "
            if self.terminal.reaches(functools.partial(self.screen.reads_after, "> ", before=line), patience):
                self.answer(INTERRUPT)
                if self.screen.reads_after("> "):
                    break
            if time.monotonic() > end:
                raise Violation("Ctrl-C and q do not lead back to the prompt")
            patience = min(patience * 2, LIMIT / 3)
        # The line editor sets the terminal up before it draws the prompt.
        self.prompt_settings = self.prompt_settings or self.terminal.settings
        self.require_restored(USUAL_MODES | {BRACKETED_PASTE}, self.prompt_settings)
        if any(SPELLED_WRITE.search(re.sub(r"['\"\\]", "", text)) for text in self.screen.texts_at_line_ends):
            self.spelled_at = self.seed
        self.screen.texts_at_line_ends.clear()

    def answer(self, keys: str) -> None:
        """Types keys that end a line, and waits for the next prompt or question."""
        begun = self.screen.lines_begun
        self.terminal.type(keys)
        self.terminal.await_that(
            lambda: self.screen.lines_begun > begun and (self.screen.reads_after("> ") or self.screen.reads_after("] ")),
            "a prompt or a question")

    def enter(self, line: str, until: str) -> None:
        self.terminal.type(f" {line}{ENTER}")
        self.await_text(until)

    def await_text(self, pattern: str) -> None:
        self.terminal.await_that(lambda: re.search(pattern, self.screen.text), repr(pattern))

    def random_text(self) -> str:
        return "".join(self.random.choices([*TEXT, ENTER], k=self.random.randint(1, 30)))

    def type_at_random(self) -> None:
        for _ in range(self.random.randint(1, 25)):
            kind = self.random.choice(["key", "key", "key", "burst", "burst", "paste", "bracketed paste", "writer"])
            if kind == "writer":
                self.disturb([*self.listed(self.directory), f"{self.directory}n"])
                continue
            self.terminal.type({
                "key": self.random.choice(KEYS), "burst": "".join(self.random.choices(KEYS, k=self.random.randint(2, 8))),
                "paste": self.random_text(), "bracketed paste": bracketed(self.random_text())}[kind])
            self.terminal.pause(self.random.choice([0, 0.005, 0.05, 0.1]))

    # The rounds

    def prompt(self) -> None:
        self.terminal.type(self.random.choice(["", f"get {self.directory}k0{ENTER}", f"tree {self.directory}{ENTER}"]))
        self.type_at_random()

    def menu(self) -> None:
        self.course.append("vi" if self.is_vi else "emacs")
        line, begun = f" get {self.directory}", self.screen.lines_begun
        self.terminal.type(line)
        for steps in [[("\t", "k0"), (ESCAPE, "")], [(DOWN + DOWN, "k1"), (ENTER, "k1 ")]]:
            self.terminal.type("\t")
            self.await_text(r"\bk1\b")
            for keys, word in steps:
                self.terminal.type(keys)
                self.terminal.await_that(functools.partial(self.screen.reads_after, line + word), repr(line + word))
        if self.screen.lines_begun != begun:
            raise Violation("accepting a candidate ran the line")
        for _ in range(self.random.randint(1, 4)):
            self.answer(INTERRUPT)
            self.terminal.type(f"{line}\t")
            for _ in range(self.random.randint(1, 8)):
                self.terminal.type("".join(self.random.choices(MENU_KEYS, k=self.random.randint(1, 3))))
                self.terminal.pause(self.random.choice([0, 0.005, 0.05]))
                if self.random.random() < 0.3:
                    self.terminal.resize(self.random.randint(1, COLUMNS), self.random.randint(1, ROWS))
            self.terminal.resize(COLUMNS, ROWS)

    def top(self) -> None:
        self.visit("top 0.2", until="writes/s")

    def pager(self) -> None:
        self.visit("get /lng", until=r"(text\n){10}")

    def browse(self) -> None:
        self.copied_at = self.seed
        self.visit(f"browse {self.directory}", until="k1")

    def visit(self, line: str, until: str) -> None:
        """The keys begin when the view is there, or while it starts."""
        chance = self.random.random()
        self.enter(line, until if chance < 0.8 else "")
        if chance < 0.1:
            self.answer("q")
        self.type_at_random()

    def edit(self) -> None:
        key = f"{self.directory}k0"
        self.enter(f"edit {key}", until=editor.BANNER)
        self.disturb([key])
        if self.random.random() < 0.5:
            self.answer(ENTER)
        self.type_at_random()

    def question(self) -> None:
        line, writes = self.wide_line()
        below = [Write(f"/b{self.random.getrandbits(60)}", "1", None) for _ in range(2)]
        lines = ENTER.join([f" {line}", *(f" put {write.key} {write.value}" for write in below)])
        way = self.random.choice(["typed", "bracketed paste", "paste", "typed ahead"])
        self.course.append(way)
        self.answer({
            "typed": f" {line}{ENTER}", "bracketed paste": bracketed(lines) + ENTER, "paste": lines + ENTER,
            "typed ahead": f" {line}{ENTER}y{ENTER}"}[way])
        if not self.screen.reads_after("] "):
            if way in ("typed", "bracketed paste"):
                raise Violation("no question was asked")
            return
        if way in ("paste", "typed ahead"):
            # The question is only drawn once no key is waiting, so keys that it has not dropped have answered it.
            self.terminal.pause(0.05)
            if not self.screen.reads_after("] "):
                return
        is_disturbed = self.disturb([write.key for write in writes] + [f"{self.directory}n", f"{self.target}k1"])
        if self.screen.reads_after("/l] ") and self.random.random() < 0.3:
            self.answer("l" + ENTER)
        if self.random.random() < 0.5:
            # Two letters alone can spell the end of "yes".
            stray = "".join(self.random.choices(LETTERS, k=2)) + "x"
            return self.answer(self.random.choice([ENTER, INTERRUPT, *(f"{no}{ENTER}" for no in ["n", stray, f"y{stray}"])]))
        self.course.append("yes")
        self.store.cover(writes + below)
        yes = self.random.choice(["y", "Y", "yes"]) + ENTER
        if self.random.random() < 0.2:
            return self.terminal.type(yes)
        self.answer(yes)
        if not is_disturbed:
            self.require_written(writes + (below if way == "bracketed paste" else []))

    def wide_line(self) -> tuple[str, list[Write]]:
        """A line that asks first, and what it would write now."""
        keys = self.listed(self.directory)
        deletes = [Write(key, None, value) for key, value in keys.items()]
        copies = {key.replace(self.directory, self.target): value for key, value in keys.items()}
        puts = [Write(key, value, self.store.values.get(key)) for key, value in copies.items()]
        return self.random.choice([
            (f"del --prefix {self.directory}", deletes), (f"rm -r {self.directory[:-1]}", deletes),
            (f"cp --prefix {self.directory} {self.target}", puts),
            (f"mv --prefix {self.directory} {self.target}", puts + deletes),
            (f"revert --prefix {self.directory} --rev 1", deletes)])

    def question_in_browse(self) -> None:
        self.enter(f"browse {self.directory}", until=r"> *[+~]?k0 .*\d B")
        key, other = f"{self.directory}k0", f"{self.directory}k1"
        deed = self.random.choice(["delete", "delete a directory", "copy", "restore"])
        self.course.append(deed)
        values = dict(self.store.values)
        if deed == "delete":
            keys, writes = "d", [Write(key, None, values[key])]
        elif deed == "delete a directory":
            self.await_text(r"s/ +1 ")
            key = f"{self.directory}s/k"
            keys, writes = "Gd", [Write(key, None, values[key])]
        elif deed == "copy":
            keys, writes = f"c\x7f1{ENTER}", [Write(other, values[key], values[other])]
        else:
            earlier = self.store.earlier[key]
            self.terminal.type("h")
            self.await_text(re.sub(r"\D", "", earlier)[:10])
            keys, writes = "jr", [Write(key, earlier, values[key])]
        self.terminal.type(keys)
        self.await_text(r"\[y/N")
        is_disturbed = self.disturb([writes[0].key, f"{self.directory}s/n"])
        if self.random.random() < 0.5:
            self.terminal.type(self.random.choice([*"nqj", ENTER, ESCAPE, bracketed("y")]))
            return self.terminal.pause(0.05)
        self.course.append("yes")
        self.store.cover(writes)
        self.terminal.type("y")
        if is_disturbed:
            return self.terminal.pause(0.1)
        self.terminal.await_that(lambda: self.store.has_got(writes[0]), f"a write after a yes: {writes[0]}")


ROUNDS = [User.prompt, User.menu, User.top, User.pager, User.browse, User.browse, User.edit, *[User.question] * 4,
          *[User.question_in_browse] * 2]
# Random keys fill a session's history, and may change its directory.
ROUNDS_PER_SESSION = 30
VI_ROUNDS = 4


def uses_vi(seed: int) -> bool:
    """Short sessions in vi mode, which only visit the menu, alternate with those in emacs mode."""
    return seed % (VI_ROUNDS + ROUNDS_PER_SESSION) < VI_ROUNDS


def install_programs(folder: pathlib.Path) -> None:
    """The only programs that etch can find: less, and a shell that runs nothing but the editor."""
    less = shutil.which("less") or sys.exit("less is not installed")
    folder.mkdir()
    (folder / "less").symlink_to(less)
    (folder / "sh").write_text(
        '#!/bin/sh\ncase $2 in "$EDITOR "*) exec /bin/sh -c "exec $2" sh "$4" ;; esac\nexit 126\n')
    (folder / "sh").chmod(0o755)


def run(etch: str, first_seed: int, seconds: float, store: Store, folder: pathlib.Path) -> bool:
    """Prints the first violation in each kind of round, and goes on with a new session. Returns true if there was none."""
    rounds, violations = collections.Counter[str](), collections.Counter[str]()
    seed, written, end = first_seed, 0, time.monotonic() + seconds
    while time.monotonic() < end:
        user = User(etch, store, folder, uses_vi(seed))
        try:
            while uses_vi(seed) == user.is_vi:
                seed += 1
                written += user.play(seed - 1)
                rounds[user.course[0]] += 1
                if time.monotonic() > end:
                    break
            user.leave()
        except Violation as violation:
            kind = ", ".join(user.course)
            violations[kind] += 1
            if violations[kind] == 1:
                print(f"seed {seed - 1}, {kind}: {violation}\nkeys: {user.terminal.typed}\n{user.screen.text}\n", flush=True)
        finally:
            user.close()
        store.judge(lambda _: True)
    print(f"seeds {first_seed} to {seed - 1}: {violations.total()} violations; etch wrote {written:,} keys in {dict(rounds)}")
    return not violations


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--etch", default=str(pathlib.Path(__file__).resolve().parents[3] / ".build/debug/etch"))
    arguments.add_argument("--seconds", type=float, default=20)
    arguments.add_argument("--seed", type=int, default=1, help="of the first round")
    options = arguments.parse_args()
    etch = str(pathlib.Path(options.etch).resolve())
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        install_programs(folder / "bin")
        member = Member([etch, "serve", "--log-level", "warn", "--unsafe-no-fsync"], folder / "server")
        with Cluster([member]):
            sys.exit(0 if run(etch, options.seed, options.seconds, Store(member), folder) else 1)


if __name__ == "__main__":
    main()
