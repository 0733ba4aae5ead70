"""Checks what clients and watches of a cluster have seen against etcd's guarantees.

Every revision changes a key, so a watch of all keys sees each revision once. That gives the order of all writes. A history is
linearizable if each revision can have become current at a time that agrees with all responses:

    time         ->   |--- put a 1 ---|             made revision 2: not before this was called
                         |- get a = nothing -|      saw revision 1: 2 came after this was called
                                |- get a = 1 -|     saw revision 2: 2 came before this ended
    2 can come           |--- here ---|
"""

import bisect
import collections
import itertools



class Operation(collections.namedtuple("Operation", "what called returned revision check")):
    def __repr__(self):
        return f"\n    {self.called:.3f}-{self.returned:.3f} s: {' '.join(map(str, self.what))} -> revision {self.revision}"


class Violation(Exception):
    pass


class Revisions:
    """The changes of every revision, as all watches have reported them."""

    def __init__(self, watches):
        first = watches[0]
        for other in watches[1:]:
            for revision, (one, two) in enumerate(zip(first.changes, other.changes), 2):
                if one != two:
                    raise Violation(f"revision {revision} is {one} on {first.member.name}, {two} on {other.member.name}")
        self.changes = first.changes
        # Deletions are seen no earlier than they happened.
        self.seen = [min(times) for times in zip(*(watch.times for watch in watches))]
        self.by_key = collections.defaultdict(lambda: ([1], [None]))
        self.of_value = {}
        for revision, changes in enumerate(self.changes, 2):
            for key, value in changes.items():
                revisions, values = self.by_key[key]
                revisions.append(revision)
                values.append(value)
                if value and self.of_value.setdefault(value, revision) != revision:
                    raise Violation(f"{value} was written at revisions {self.of_value[value]} and {revision}")

    @property
    def last(self):
        return len(self.changes) + 1

    def at(self, revision):
        return self.changes[revision - 2] if 2 <= revision <= self.last else {}

    def get(self, key, revision):
        """The value of a key at a revision, and the revision that changed it last."""
        revisions, values = self.by_key[key]
        place = bisect.bisect(revisions, revision) - 1
        return values[place], revisions[place] if values[place] is not None else 0


def check(operations, watches):
    """Raises a `Violation` if the operations are not linearizable, or the watches incomplete."""
    revisions = Revisions(watches)
    earliest = [0.0] * (revisions.last + 2)
    latest = [float("inf")] * (revisions.last + 2)
    for operation in operations:
        revision = operation.revision
        if revision is None:
            # Without a response, a write may have happened at any later time, or never.
            if (made := revisions.of_value.get(operation.what[-1])) is not None:
                earliest[made] = max(earliest[made], operation.called)
            continue
        if revision > revisions.last:
            raise Violation(f"the cluster ended at revision {revisions.last}, without {operation}")
        is_write = operation.check(revisions, revision)
        if is_write is None:
            raise Violation(f"revision {revision} is {revisions.at(revision)}, which does not explain {operation}")
        latest[revision] = min(latest[revision], operation.returned)
        next = revision if is_write else revision + 1
        earliest[next] = max(earliest[next], operation.called)
    # Revisions become current in order.
    for revision in range(revisions.last, 0, -1):
        latest[revision] = min(latest[revision], latest[revision + 1])
    for revision, (after, before) in enumerate(zip(itertools.accumulate(earliest, max), latest)):
        if after > before:
            near = [operation for operation in operations if abs((operation.revision or 0) - revision) < 2]
            raise Violation(f"revision {revision} came after {after:.3f} s and before {before:.3f} s: {near}")
    return revisions
