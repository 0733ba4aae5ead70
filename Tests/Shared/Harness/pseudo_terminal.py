"""A program on its own controlling terminal, with a script in place of the user."""

import fcntl
import os
import pathlib
import select
import signal
import subprocess
import termios
from typing import Self


class PseudoTerminal:
    def __init__(self, command: list[str], columns: int, rows: int, variables: dict[str, str] | None = None,
                 folder: pathlib.Path | None = None) -> None:
        """Without variables, the program gets those of this process, and no colours."""
        self.outside, self.inside = os.openpty()
        self.resize(columns, rows)
        # Ctrl-C would discard output that has not been read yet, and with it the sequences that restore the screen.
        settings = termios.tcgetattr(self.inside)
        settings[3] |= termios.NOFLSH
        termios.tcsetattr(self.inside, termios.TCSANOW, settings)
        self.first_settings = self.settings
        self.process = subprocess.Popen(
            command, env=variables or {**os.environ, "TERM": "xterm", "NO_COLOR": "1"}, cwd=folder,
            stdin=self.inside, stdout=self.inside, stderr=self.inside,
            start_new_session=True, preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def settings(self) -> object:
        return termios.tcgetattr(self.outside)

    def resize(self, columns: int, rows: int) -> None:
        termios.tcsetwinsize(self.inside, (rows, columns))

    def send(self, keys: str) -> None:
        """The program gets all keys in one read."""
        os.write(self.outside, keys.encode())

    def receive(self, seconds: float = 0) -> bytes:
        """The next output, which is empty if none arrives in time."""
        if not select.select([self.outside], [], [], seconds)[0]:
            return b""
        return os.read(self.outside, 1 << 16)

    def close(self) -> None:
        if self.process.returncode is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
        os.close(self.inside)
        os.close(self.outside)
