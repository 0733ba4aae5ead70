"""A slow tunnel. As in `ssh -L`, all its connections share one deep queue, so an answer waits behind earlier downloads."""

import contextlib
import queue
import socket
import threading
import time

from cluster import LOOPBACK

CHUNK_SIZE = 8192
QUEUE_SIZE = 2 << 20


def open_tunnel(member, bytes_per_second):
    """Returns the tunnel's endpoint."""
    listener = socket.create_server((LOOPBACK, 0))
    downloads = queue.Queue(QUEUE_SIZE // CHUNK_SIZE)

    def accept():
        while True:
            near, far = listener.accept()[0], socket.create_connection((member.host, member.port))
            in_background(forward, near, far.sendall)
            in_background(forward, far, lambda chunk, near=near: downloads.put((near, chunk)))

    def deliver():
        while True:
            near, chunk = downloads.get()
            time.sleep(len(chunk) / bytes_per_second)
            with contextlib.suppress(OSError):
                near.sendall(chunk)

    in_background(accept)
    in_background(deliver)
    return f"{LOOPBACK}:{listener.getsockname()[1]}"


def forward(source, send):
    with contextlib.suppress(OSError):
        while chunk := source.recv(CHUNK_SIZE):
            send(chunk)


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()
