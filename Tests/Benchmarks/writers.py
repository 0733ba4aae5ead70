"""Clients that keep writing while members come and go."""

import http.client
import itertools
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Self

from cluster import Member, Refused, ask, encoded, prefix_range
from processes import require


@dataclass
class Write:
    key: str
    sent: float
    acknowledged: float


class Writers:
    """Within a `with` block, eight clients put one new key after the other. After a failure, a client tries another member."""

    def __init__(self, members: Callable[[], list[Member]], timeout: float, pause: float = 0) -> None:
        self.members, self.timeout, self.pause = members, timeout, pause
        self.prefix, self.numbers = f"/written/{time.monotonic_ns()}/", itertools.count()
        self.writes: list[Write] = []
        self.stops = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(number,), daemon=True) for number in range(8)]

    def __enter__(self) -> Self:
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stops.set()
        for thread in self.threads:
            thread.join()

    def write(self, turn: int) -> None:
        while not self.stops.is_set():
            members = self.members()
            connection = members[turn % len(members)].connect(self.timeout)
            try:
                while not self.stops.is_set():
                    key, sent = f"{self.prefix}{next(self.numbers)}", time.perf_counter()
                    ask(connection, "kv/put", {"key": encoded(key), "value": encoded("value")})
                    self.writes.append(Write(key, sent, time.perf_counter()))
                    time.sleep(self.pause)
            except (OSError, http.client.HTTPException, Refused):
                time.sleep(0.001)
            finally:
                connection.close()
            turn += 1

    def await_write(self, sent_after: float) -> float:
        """Returns when the first such write was acknowledged."""
        while not any(write.sent > sent_after for write in self.writes[-64:]):
            require(time.perf_counter() < sent_after + 60, "no write was acknowledged for a minute")
            time.sleep(0.005)
        return min(write.acknowledged for write in self.writes if write.sent > sent_after)

    def require_stored(self) -> None:
        found = self.members()[0].call("kv/range", {**prefix_range(self.prefix), "keys_only": True}).get("kvs", [])
        lost = {encoded(write.key) for write in self.writes} - {pair["key"] for pair in found}
        require(not lost, f"{len(lost):,} acknowledged writes are lost")
