"""The shell at a terminal."""

import os
import pty
import re
import select
import subprocess
import termios
import time
from typing import Self

from processes import Command, require


class Prompt:
    """It has started at the beginning of a `with` block, and is gone at its end."""

    def __init__(self, command: Command) -> None:
        self.terminal, other_side = pty.openpty()
        termios.tcsetwinsize(other_side, (60, 200))
        self.process = subprocess.Popen(list(map(str, command)), stdin=other_side, stdout=other_side, stderr=other_side,
                                        env={**os.environ, "TERM": "xterm", "NO_COLOR": "1"}, start_new_session=True)
        os.close(other_side)

    def __enter__(self) -> Self:
        self.type("", "> ")
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        os.close(self.terminal)

    def type(self, keys: str, *texts: str) -> list[float]:
        """Waits until the texts are shown, and returns the seconds until each."""
        begun, shown, times = time.perf_counter(), b"", []
        os.write(self.terminal, keys.encode())
        for text in texts:
            # The menu changes the style in the middle of a label.
            while text.encode() not in shown and text.encode() not in re.sub(rb"\x1b\[[0-9;]*m", b"", shown):
                require(select.select([self.terminal], [], [], 30)[0], f"the prompt shows {shown[-300:]!r} instead of {text!r}")
                shown += os.read(self.terminal, 1 << 16)
            times.append(time.perf_counter() - begun)
        return times
