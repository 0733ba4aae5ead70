"""What the disk allows."""

import os
import time
from collections.abc import Iterator

from page import DISK, SYNCS
from rows import Figures, Row, Section


def rows(section: Section) -> Iterator[list[Row]]:
    def sync() -> Figures:
        count = section.scaled(3_000)
        with open(section.programs.work / "zeros", "wb", buffering=0) as file:
            file.write(bytes(256 * count))
            os.fsync(file)
            begun = time.perf_counter()
            for number in range(count):
                os.pwrite(file.fileno(), b"x" * 256, 256 * number)
                os.fdatasync(file)
            return {SYNCS: count / (time.perf_counter() - begun)}

    yield [Row(DISK, "fdatasync of 256 bytes, sequential", [SYNCS], sync)]
