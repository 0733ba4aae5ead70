"""Runs programs, and reads what they cost. Linux only."""

import contextlib
import ctypes
import os
import pathlib
import select
import shlex
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

Command = Sequence[str | int | pathlib.Path]


class Failure(Exception):
    """The work was not done, so there is no figure."""


def require(condition: object, problem: str) -> None:
    if not condition:
        raise Failure(problem)


@dataclass
class Run:
    output: bytes
    errors: bytes
    seconds: float
    cpu_seconds: float
    seconds_to_output: float
    # In MB; 0 if the program ended by itself.
    peak_when_killed: float = 0

    def require_count(self, text: bytes, count: int) -> None:
        found = self.output.count(text)
        require(found == count, f"the output has {text[:20]!r} {found:,} times instead of {count:,}")


def run(command: Command, stdin: pathlib.Path | None = None, timeout: float = 180,
        until: Callable[[int], bool] | None = None) -> Run:
    """Fails unless the status is 0. A program that would not end is killed when `until` is true of its number of lines."""
    words = list(map(str, command))
    title = shlex.join([pathlib.Path(words[0]).name, *words[1:]])
    with open(stdin or os.devnull, "rb") as source, tempfile.TemporaryFile() as errors:
        begun = time.perf_counter()
        with subprocess.Popen(words, stdin=source, stdout=subprocess.PIPE, stderr=errors, start_new_session=True) as process:
            assert process.stdout
            chunks: list[bytes] = []
            lines, first, is_ended = 0, 0.0, False
            try:
                while not is_ended and not (until and until(lines)):
                    require(time.perf_counter() - begun < timeout, f"over {timeout:.0f} s: {title}")
                    if select.select([process.stdout], [], [], 0.1)[0]:
                        chunks.append(os.read(process.stdout.fileno(), 1 << 16))
                        first = first or time.perf_counter() - begun
                        lines += chunks[-1].count(b"\n") if until else 0
                        is_ended = not chunks[-1]
                peak = 0.0
                # A program that has just exited has no memory figures.
                with contextlib.suppress(IndexError):
                    peak = 0 if is_ended else peak_megabytes(process.pid)
            finally:
                if not is_ended:
                    os.killpg(process.pid, signal.SIGKILL)
                _, status, usage = os.wait4(process.pid, 0)
                process.returncode = os.waitstatus_to_exitcode(status)
        seconds = time.perf_counter() - begun
        errors.seek(0)
        said = errors.read()
    reason = " ".join(said.decode(errors="replace").split())[-300:]
    require(process.returncode == 0 or not is_ended, f"status {process.returncode}: {title}: {reason}")
    return Run(b"".join(chunks), said, seconds, usage.ru_utime + usage.ru_stime, first, peak)


def run_with_peak(command: Command, stdin: pathlib.Path | None = None) -> tuple[Run, float]:
    """Also returns the peak of memory in MB. A child's peak includes its parent's, so the parent is the tiny GNU time."""
    with tempfile.NamedTemporaryFile() as report:
        done = run(["time", "--format=%M", f"--output={report.name}", *command], stdin)
        return done, int(report.read()) * 1024 / 1e6


def cpu_seconds(pid: int) -> float:
    """Of all threads of a process, by a clock that has nanoseconds; /proc/PID/stat has ticks of 10 ms."""
    clock = ctypes.c_int()
    require(ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) == 0, f"process {pid} has ended")
    return time.clock_gettime(clock.value)


def resident_megabytes(pid: int) -> float:
    return status_megabytes(pid, "VmRSS")


def peak_megabytes(pid: int) -> float:
    return status_megabytes(pid, "VmHWM")


def status_megabytes(pid: int, field: str) -> float:
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return int(status.split(f"{field}:")[1].split()[0]) * 1024 / 1e6
