"""The shell at a terminal."""

import pathlib
import re
import sys
import time
from typing import Self

from processes import Command, require

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Shared/Harness"))
from pseudo_terminal import PseudoTerminal  # noqa: E402

SEARCHED_BYTES = 16_384


class Prompt(PseudoTerminal):
    """It has started at the beginning of a `with` block, and is gone at its end."""

    def __init__(self, command: Command, variables: dict[str, str] | None = None) -> None:
        super().__init__(list(map(str, command)), columns=200, rows=60, variables=variables)

    def __enter__(self) -> Self:
        self.type("", "> ")
        return self

    def type(self, keys: str, *texts: str) -> list[float]:
        """Waits until the texts are shown, and returns the seconds until each."""
        begun, shown, times = time.perf_counter(), b"", []
        self.send(keys)
        for text in texts:
            # The menu changes the style in the middle of a label.
            while text.encode() not in shown and text.encode() not in re.sub(rb"\x1b\[[0-9;]*m", b"", shown):
                output = self.receive(30)
                require(output, f"the prompt shows {shown[-300:]!r} instead of {text!r}")
                # Keep only the end, so that a long output isn't searched again and again.
                shown = shown[-SEARCHED_BYTES:] + output
            times.append(time.perf_counter() - begun)
        return times

    def wait_for(self, pattern: bytes) -> None:
        shown = b""
        while not re.search(pattern, shown):
            output = self.receive(30)
            require(output and b"Error" not in output, f"the prompt shows {(shown + output)[-300:]!r}")
            shown += output
