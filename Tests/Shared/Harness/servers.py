#!/usr/bin/env python3
"""Ports and readiness for scripts that start servers. README.md has the rules.

    servers.py COUNT COMMAND…    runs a command with COUNT reserved ports, starting at $ETCH_TEST_FIRST_PORT
"""

import contextlib
import http.client
import json
import os
import random
import signal
import socket
import sys
import threading

BLOCK_SIZE = 100
BLOCK_STARTS = range(12_000, 32_000, BLOCK_SIZE)
block_locks: list[socket.socket] = []
unused_ports: list[int] = []
mutex = threading.Lock()


def lock_block() -> range:
    lock = socket.socket(type=socket.SOCK_DGRAM)
    block_locks.append(lock)
    for start in random.SystemRandom().sample(BLOCK_STARTS, len(BLOCK_STARTS)):
        with contextlib.suppress(OSError):
            lock.bind(("127.0.0.1", start))
            return range(start + 1, start + BLOCK_SIZE)
    raise OSError("cannot reserve any ports on 127.0.0.1")


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def free_port(count: int = 1) -> int:
    """Returns a port, or the first of several in a row. They stay reserved until this process exits."""
    assert count < BLOCK_SIZE
    with mutex:
        while True:
            if len(unused_ports) < count:
                unused_ports[:] = lock_block()
            ports = unused_ports[:count]
            del unused_ports[:count]
            if all(map(is_free, ports)):
                return ports[0]


def is_ready(connection: http.client.HTTPConnection) -> bool:
    """Asks a server's client port, and closes the connection."""
    try:
        connection.request("GET", "/version")
        response = connection.getresponse()
        return response.status == 200 and json.load(response)["etcdcluster"] != "not_decided"
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


if __name__ == "__main__":
    os.environ["ETCH_TEST_FIRST_PORT"] = str(free_port(int(sys.argv[1])))
    block_locks[-1].set_inheritable(True)
    # Python ignores these signals, and the command would inherit that.
    for number in signal.SIGPIPE, signal.SIGXFSZ:
        signal.signal(number, signal.SIG_DFL)
    os.execvp(sys.argv[2], sys.argv[2:])
