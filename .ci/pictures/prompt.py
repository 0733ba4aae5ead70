#!/usr/bin/env python3
"""Makes the README's picture from the screen of the running program. Needs tmux.

    .ci/pictures/prompt.py .build/debug/etch > Sources/etch/etch.docc/prompt.svg
"""

import html
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace

COLUMNS, ROWS = 80, 24
CELL_WIDTH, CELL_HEIGHT, MARGIN = 9, 19, 14
BACKGROUND, FOREGROUND, GREY = "#1c2128", "#d5dae0", "#8b949e"
# By the parameters of SGR.
COLOURS = {31: "#f47067", 32: "#6bc46d", 33: "#daaa3f", 34: "#6cb6ff", 35: "#dcbdfb", 36: "#56d4dd", 39: FOREGROUND, 90: GREY}

KEYS = {
    "/app/db/host": "10.0.0.7",
    "/app/db/port": "5432",
    "/app/flags/dark-mode": "on",
    "/app/flags/new-checkout": "off",
    "/app/flags/search": "on",
    "/app/leader": "web-2",
    "/app/web.json": '{"listen":"0.0.0.0:8080"}',
}


class Terminal:
    """The program in a tmux server of its own, with an empty home folder."""

    def __init__(self, program: str, home: str) -> None:
        self.command = ["tmux", "-u", "-f", os.devnull, "-S", os.path.join(home, "tmux")]
        variables = [f"HOME={home}", "TERM=xterm-256color", "LC_ALL=C.UTF-8"]
        self.tmux("new-session", "-d", "-x", str(COLUMNS), "-y", str(ROWS), "env", "-i", *variables, program, "--nodes", "3")

    def tmux(self, *words: str) -> str:
        return subprocess.run([*self.command, *words], check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout

    def type(self, keys: str, until: str) -> None:
        """Types the keys, and waits until a regular expression matches the screen."""
        self.tmux("send-keys", "-l", keys)
        deadline = time.monotonic() + 60
        while not re.search(until, text := self.tmux("capture-pane", "-p").rstrip(), re.DOTALL):
            if time.monotonic() > deadline:
                sys.exit(f"waited for {until!r}, but the screen shows:\n{text}")
            time.sleep(0.05)

    def screen(self) -> list[str]:
        """The rows, with the escape sequences of their styles."""
        return self.tmux("capture-pane", "-p", "-e", "-N").rstrip().splitlines()


def staged_screen(terminal: Terminal) -> list[str]:
    terminal.type("", until=r"leads term.*node-. 3/3>$")
    for key, value in KEYS.items():
        terminal.type(f"\fput {key} {value}\r", until=rf"{key}.*OK, created [^\n]*\n[^\n]*>$")
    terminal.type("\fwatch /app/ --prefix &\r", until=r"watching.*>$")
    terminal.type("put /app/flags/new-checkout on\r", until=r"PUT.*>$")
    follower = "node-2" if "node-3" in terminal.screen()[0] else "node-3"
    terminal.type(f"lab kill {follower}\r", until=r"2/3>$")
    terminal.type("status\r", until=r"run: lab start.*>$")
    terminal.type("get /app/\t", until=r"> get /app/.*leader")
    # Selects the third candidate, and waits for the preview of its value.
    terminal.type("\t\t\t", until=r"> get /app/leader.*web-2")
    return terminal.screen()


@dataclass(frozen=True)
class Style:
    colour: str = FOREGROUND
    is_bold: bool = False
    is_faint: bool = False
    is_reversed: bool = False

    def after(self, code: int) -> "Style":
        if code in COLOURS:
            return replace(self, colour=COLOURS[code])
        return {
            0: Style(),
            1: replace(self, is_bold=True),
            2: replace(self, is_faint=True),
            7: replace(self, is_reversed=True),
        }.get(code, self)


def shapes(screen: list[str]) -> Iterator[str]:
    """A window with the screen. Each run of text is stretched to its cells, so that columns line up in any font."""
    yield f'<rect width="100%" height="100%" rx="8" fill="{BACKGROUND}"/>'
    style = Style()
    for row, line in enumerate(screen):
        x, y = MARGIN, MARGIN + row * CELL_HEIGHT
        for codes, text in re.findall(r"\x1b\[([0-9;]*)m|( +|[^\x1b ]+(?: [^\x1b ]+)*)", line):
            if not text:
                for code in codes.split(";"):
                    style = style.after(int(code or 0))
                continue
            width = len(text) * CELL_WIDTH
            colour = GREY if style.is_faint else style.colour
            if style.is_reversed:
                yield f'<path d="M{x} {y}h{width}v{CELL_HEIGHT}H{x}z" fill="{colour}" stroke="{colour}"/>'
                colour = BACKGROUND
            if text.strip():
                weight = ' font-weight="bold"' if style.is_bold else ""
                yield f'<text x="{x}" y="{y + 14}" textLength="{width}" fill="{colour}"{weight}>{html.escape(text, False)}</text>'
            x += width


def picture(screen: list[str]) -> str:
    width, height = COLUMNS * CELL_WIDTH + 2 * MARGIN, len(screen) * CELL_HEIGHT + 2 * MARGIN
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"',
        '  font-family="DejaVu Sans Mono, Menlo, Consolas, monospace" font-size="15">',
        "<!-- Made by .ci/pictures/prompt.py -->",
    ]
    return "\n".join([*lines, *shapes(screen), "</svg>"])


def main() -> None:
    if len(sys.argv) != 2 or not os.access(sys.argv[1], os.X_OK) or not shutil.which("tmux"):
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as home:
        terminal = Terminal(os.path.abspath(sys.argv[1]), home)
        try:
            print(picture(staged_screen(terminal)))
        finally:
            terminal.tmux("kill-server")


if __name__ == "__main__":
    main()
