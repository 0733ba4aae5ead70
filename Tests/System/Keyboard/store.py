"""The second writer, and the model: every change in the store's history must be that writer's, or be covered by the user."""

import base64
import json
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass

from cluster import JSON, Member, encoded
from terminal import LIMIT, Violation

EVERYTHING = {"key": encoded("\0"), "range_end": encoded("\0")}


def text(field: str) -> str:
    return base64.b64decode(field).decode(errors="replace")


@dataclass(frozen=True)
class Write:
    key: str
    # None deletes the key.
    value: str | None
    # Each value is written only once to a key, so the old one names a version. None if the key didn't exist.
    old: str | None

    def __str__(self) -> str:
        if self.value is None:
            return f"deleted {self.key} = {self.old!r}"
        return f"put {self.key} = {self.value!r}" + ("" if self.old is None else f" over {self.old!r}")


class Store:
    def __init__(self, member: Member) -> None:
        self.member = member
        self.connection = member.connect(LIMIT)
        self.connection.request("POST", "/v3/watch", json.dumps({"create_request": EVERYTHING}))
        self.watch = self.connection.getresponse()
        self.watch.readline()
        self.values: dict[str, str] = {}
        # The value of each key before its present one.
        self.earlier: dict[str, str] = {}
        self.revision = member.revision()
        self.own_revisions: set[int] = set()
        self.unjudged: list[Write] = []
        # Consent stays valid, because a write that Ctrl-C has interrupted may arrive late.
        self.covered: set[Write] = set()

    def write(self, values: Mapping[str, str | None]) -> None:
        """As the second writer, in one transaction."""
        requests = [
            {"request_delete_range": {"key": encoded(key)}} if value is None
            else {"request_put": {"key": encoded(key), "value": encoded(value)}} for key, value in values.items()]
        # With this, the transaction always takes a revision of its own.
        requests.append({"request_put": {"key": encoded("/z"), "value": encoded(str(self.revision))}})
        self.own_revisions.add(int(self.member.call("kv/txn", {"success": requests})["header"]["revision"]))
        self.catch_up()

    def clear(self) -> None:
        self.own_revisions.update(
            int(response["header"]["revision"])
            for response in [self.member.call("kv/deleterange", EVERYTHING)] if response.get("deleted"))

    def cover(self, writes: Iterable[Write]) -> None:
        self.covered.update(writes)

    def catch_up(self) -> None:
        newest = self.member.revision()
        while self.revision < newest:
            for event in json.loads(self.watch.readline())["result"].get("events", []):
                self.take(event)

    def take(self, event: JSON) -> None:
        key, self.revision = text(event["kv"]["key"]), int(event["kv"]["mod_revision"])
        value = None if event.get("type") == "DELETE" else text(event["kv"].get("value", ""))
        if self.revision not in self.own_revisions:
            self.unjudged.append(Write(key, value, self.values.get(key)))
        self.earlier[key] = self.values.pop(key, "")
        if value is not None:
            self.values[key] = value

    def has_got(self, write: Write) -> bool:
        self.catch_up()
        return write in self.unjudged

    def judge(self, is_covered_too: Callable[[Write], bool]) -> list[Write]:
        """Returns what etch has written since the last time."""
        self.catch_up()
        writes, self.unjudged = self.unjudged, []
        if stray := [write for write in writes if write not in self.covered and not is_covered_too(write)]:
            raise Violation("without a line or a yes for it, etch " + ", ".join(map(str, stray[:3])))
        return writes
