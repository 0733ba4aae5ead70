"""An editor for keys.py: Enter saves a new text, q quits, Ctrl-C fails. It notes what it did in ./edits."""

import json
import os
import signal
import sys
import termios
import time
import tty

BANNER = "the editor is open"


def edit(path: str) -> int:
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with open(path, errors="replace") as file:
        old = file.read()
    settings = termios.tcgetattr(0)
    tty.setraw(0, termios.TCSANOW)
    os.write(1, f"\r\n{BANNER}\r\n".encode())
    while (key := os.read(0, 1)) not in (b"\r", b"\n", b"q", b"\3", b""):
        pass
    termios.tcsetattr(0, termios.TCSANOW, settings)
    new = json.dumps({"g": time.monotonic_ns()}) if key in (b"\r", b"\n") else None
    with open("edits", "a") as edits:
        print(json.dumps([path, old, new]), file=edits)
    if new is None:
        return int(key != b"q")
    with open(path, "w") as file:
        print(new, file=file)
    return 0


if __name__ == "__main__":
    sys.exit(edit(sys.argv[1]))
