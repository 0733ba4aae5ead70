"""A program on a pseudo-terminal, and as much of a screen as it takes to see where the program is."""

import codecs
import pathlib
import re
import sys
import time
from collections.abc import Callable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Shared/Harness"))
from pseudo_terminal import PseudoTerminal  # noqa: E402

COLUMNS, ROWS = 80, 24
# Seconds. Only a program that hangs takes so long, even on an overloaded machine.
LIMIT = 90

# The numbers of DEC's private modes.
WRAPPING, CURSOR, ALTERNATE_SCREEN, BRACKETED_PASTE = 7, 25, 1049, 2004
USUAL_MODES = frozenset({WRAPPING, CURSOR})


class Violation(Exception):
    """The program has broken a promise."""


class Screen:
    """Takes every character for one column wide, and ignores styles."""

    piece = re.compile(r"\x1b\[(\??)([0-9;]*)[ -/]*([@-~])|\x1b[()].|\x1b[^\[()]|[^\x1b]", re.DOTALL)

    def __init__(self) -> None:
        self.rows = self.blank(ROWS)
        self.row = self.column = 0
        self.modes = set(USUAL_MODES)
        self.covered = (self.rows, 0, 0)
        self.clearings = 0
        self.unread = ""
        self.decoder = codecs.getincrementaldecoder("utf-8")("replace")
        # The line editor turns bracketed paste on for each line that it reads, and off at its end.
        self.lines_begun = 0
        self.texts_at_line_ends: list[str] = []

    @staticmethod
    def blank(count: int) -> list[list[str]]:
        return [[" "] * COLUMNS for _ in range(count)]

    @property
    def text(self) -> str:
        return "\n".join("".join(row).rstrip() for row in self.rows).rstrip()

    @property
    def is_full(self) -> bool:
        """True in a full-screen view."""
        return ALTERNATE_SCREEN in self.modes

    def reads_after(self, text: str, before: str = "") -> bool:
        """True if a line is being read, and the cursor is between these texts, which may be wrapped."""
        cells, cursor = "".join(map("".join, self.rows)), self.row * COLUMNS + self.column
        is_reading = BRACKETED_PASTE in self.modes and not self.is_full
        return is_reading and cells.endswith(text, 0, cursor) and cells.startswith(before, cursor)

    def take(self, output: bytes) -> None:
        text, position = self.unread + self.decoder.decode(output), 0
        while position < len(text):
            piece = self.piece.match(text, position)
            if not piece and len(text) - position < 32:
                break
            position = piece.end() if piece else position + 1
            if piece and piece[1]:
                for mode in piece[2].split(";"):
                    self.set_mode(int(mode or 0), is_on=piece[3] == "h")
            elif piece and piece[3]:
                self.obey(piece[3], [int(number or 0) for number in piece[2].split(";")])
            elif piece:
                self.put(piece[0])
        self.unread = text[position:]

    def set_mode(self, mode: int, is_on: bool) -> None:
        if mode == ALTERNATE_SCREEN and is_on and not self.is_full:
            self.covered, self.rows = (self.rows, self.row, self.column), self.blank(ROWS)
        elif mode == ALTERNATE_SCREEN and not is_on and self.is_full:
            self.rows, self.row, self.column = self.covered
        elif mode == BRACKETED_PASTE and not self.is_full:
            if is_on:
                self.lines_begun += 1
            else:
                self.texts_at_line_ends.append(self.text)
        (self.modes.add if is_on else self.modes.discard)(mode)

    def obey(self, command: str, numbers: list[int]) -> None:
        count = numbers[0] or 1
        if command in "ABCDH":
            row, column = {
                "A": (self.row - count, self.column), "B": (self.row + count, self.column),
                "C": (self.row, self.column + count), "D": (self.row, self.column - count),
                "H": (count - 1, numbers[-1] - 1)}[command]
            self.row, self.column = max(0, min(row, ROWS - 1)), max(0, min(column, COLUMNS - 1))
        elif command == "J" and numbers[0] == 2:
            self.rows = self.blank(ROWS)
            self.clearings += 1
        elif command in "JK":
            self.rows[self.row][self.column:] = " " * (COLUMNS - self.column)
            if command == "J":
                self.rows[self.row + 1:] = self.blank(ROWS - self.row - 1)

    def put(self, character: str) -> None:
        if character == "\r":
            self.column = 0
        elif character == "\b":
            self.column = max(0, self.column - 1)
        elif character == "\n" and self.row == ROWS - 1:
            self.rows = self.rows[1:] + self.blank(1)
        elif character == "\n":
            self.row += 1
        elif character >= " ":
            if self.column == COLUMNS and WRAPPING in self.modes:
                self.put("\r")
                self.put("\n")
            self.column = min(self.column, COLUMNS - 1) + 1
            self.rows[self.row][self.column - 1] = character


class Terminal(PseudoTerminal):
    """After `resize`, only the program has the new size. The screen keeps its own."""

    def __init__(self, command: list[str], variables: dict[str, str], folder: pathlib.Path) -> None:
        self.screen = Screen()
        self.typed: list[str] = []
        super().__init__(command, COLUMNS, ROWS, variables, folder)

    def type(self, keys: str) -> None:
        self.typed.append(keys)
        self.send(keys)

    def reaches(self, condition: Callable[[], object], seconds: float) -> bool:
        end = time.monotonic() + seconds
        while not condition():
            left = end - time.monotonic()
            if output := self.receive(max(0, min(left, 0.2))):
                self.screen.take(output)
            elif self.process.poll() is not None and not condition():
                raise Violation(f"etch ended with status {self.process.returncode}")
            if left <= 0:
                return bool(condition())
        return True

    def await_that(self, condition: Callable[[], object], event: str) -> None:
        if not self.reaches(condition, LIMIT):
            raise Violation(f"waited in vain for {event}")

    def pause(self, seconds: float) -> None:
        self.reaches(lambda: False, seconds)

    def await_end(self) -> int:
        self.await_that(lambda: self.process.poll() is not None, "the end of the program")
        while output := self.receive(0):
            self.screen.take(output)
        return self.process.returncode
