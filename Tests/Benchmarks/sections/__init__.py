"""The rows of figures.py. A section is a function that yields lists of rows; the rows of a list take turns."""

from collections.abc import Callable, Iterator

from rows import Row, Section

from . import (
    configurations,
    documents,
    far,
    fixture,
    forwarded,
    jobs,
    keys,
    kubernetes,
    loops,
    machine,
    members,
    node,
    real_work,
    replay,
    shell,
    ssh,
    streams,
    watchers,
    worst_layout,
)

SECTIONS: dict[str, Callable[[Section], Iterator[list[Row]]]] = {
    "machine": machine.rows,
    "calls": node.calls,
    "tls": node.mutual_tls,
    "watches": node.watches,
    "large": node.large_values,
    "server jobs": jobs.server,
    "watchers": watchers.rows,
    "members": members.three,
    "failover": members.failover,
    "catch-up": members.catch_up,
    "replay": replay.rows,
    "keys": keys.many,
    "layouts": worst_layout.rows,
    "kubernetes": kubernetes.rows,
    "files": keys.files,
    "shell jobs": jobs.shell,
    "far": far.rows,
    "streams": streams.rows,
    "ssh": ssh.rows,
    "health": shell.health,
    "forwarded": forwarded.rows,
    "shell": shell.scripts,
    "real work": real_work.rows,
    "documents": documents.rows,
    "configurations": configurations.rows,
    "far loops": loops.far,
    "near loops": loops.near,
    "fixture": fixture.rows,
    "instructions": shell.instruction_counts,
}
