"""Ways in which applications arrange their keys, and the kinds of values that they store."""

import base64
import hashlib
import json
import pathlib
import random
from collections.abc import Callable
from dataclasses import dataclass

RESOURCES = ["configmaps", "deployments", "events", "events", "leases", "pods", "pods", "pods", "replicasets", "secrets"]
DEEP = "/deep/production.eu-central-1.example.org/payments-platform/settlement-service/configuration/"


def random_name(number: int) -> str:
    return hashlib.sha256(str(number).encode()).hexdigest()[:32]


def plain(number: int) -> bytes:
    return f"id {number} ".ljust(100, "v").encode()


def as_json(number: int) -> bytes:
    fields = {"id": number, "state": "running", "owner": f"team-{number % 50}", "host": "db.prod.svc", "tags": ["blue", "small"]}
    return json.dumps(fields).encode()


def protobuf(number: int) -> bytes:
    """A ConfigMap, as the API server of Kubernetes stores it. Every length fits into one byte."""
    def message(*fields: bytes) -> bytes:
        return b"".join(bytes([place << 3 | 2, len(field)]) + field for place, field in enumerate(fields, 1))
    metadata = message(f"id-{number}".encode(), b"", b"default", b"", random_name(number).encode())
    return b"k8s\0" + message(message(b"v1", b"ConfigMap"), message(metadata, message(b"host", b"db.prod.svc")))


def record(key: str, value: bytes) -> str:
    field = {"value_base64": base64.b64encode(value).decode()} if b"\0" in value else {"value": value.decode()}
    return json.dumps({"key": key, **field}, separators=(",", ":")) + "\n"


def small_directory(number: int) -> str:
    return f"{random_name(number // 3)}/{['owner', 'spec', 'status'][number % 3]}"


@dataclass(frozen=True)
class Layout:
    name: str
    directory: str
    key: Callable[[int], str]
    value: Callable[[int], bytes]
    # Selects a part of the keys that is spread over the directory.
    pattern: str

    def write(self, file: pathlib.Path, count: int, is_sorted: bool) -> pathlib.Path:
        pairs = sorted((self.directory + self.key(number), self.value(number)) for number in range(count))
        if not is_sorted:
            random.Random(0).shuffle(pairs)
        file.write_text("".join(record(key, value) for key, value in pairs))
        return file


LAYOUTS = [
    Layout("flat", "/flat/", lambda number: f"{number:07}", as_json, "*[147]"),
    Layout("large directories", "/large/", lambda number: f"{random_name(number % 20)}/{number}", plain, "*/*[147]"),
    Layout("medium directories", "/medium/", lambda number: f"{random_name(number // 300)}/{number}", plain, "*/*[147]"),
    Layout("small directories", "/jobs/", small_directory, as_json, "*/spec"),
    Layout("deep", DEEP, lambda number: "/".join(f"{number:06}"[::-1]), plain, "*/*/*/*/[147]/*"),
    Layout("one huge directory", "/mixed/", lambda number: f"0/{number}" if number % 2 else small_directory(number), as_json,
           "*/spec"),
    Layout("Kubernetes", "/registry/", lambda number: f"{RESOURCES[number % 10]}/team-{number % 499}/{random_name(number)}",
           protobuf, "*/*/*[147]"),
    Layout("no slashes", "", lambda number: f"session:{random_name(number)}", plain, "*[147]"),
]
