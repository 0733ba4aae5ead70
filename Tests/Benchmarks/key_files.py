"""Files with the keys of LoadBench, in the formats that the shell reads."""

import pathlib
import random

from programs import VALUE, key

# By the extension: what comes before the lines, a line, what stands between two, and what comes after them.
FORMATS = {
    "ndjson": ("", '{{"key":"{key}","value":"{value}","create_revision":2,"mod_revision":2,"version":1}}', "\n", "\n"),
    "jsonl": ("", '{{"key":"{key}","value":"{value}"}}', "\n", "\n"),
    "json": ("{\n", '  "{key}": "{value}"', ",\n", "\n}\n"),
    "yaml": ("", "{key}: {value}", "\n", "\n"),
    "csv": ("key,value\n", "{key},{value}", "\n", "\n"),
    "env": ("", "KEY_{number:07}={value}", "\n", "\n"),
    "etch": ("", "put {key} {value}", "\n", "\n"),
}


def write_keys(file: pathlib.Path, count: int, is_sorted: bool = True) -> pathlib.Path:
    """The last key has another value than LoadBench gives it, so that a comparison shows whether it came that far."""
    head, line, separator, tail = FORMATS[file.suffix[1:]]
    lines = (line.format(key=key(number), number=number, value=VALUE if number < count - 1 else "other")
             for number in (range(count) if is_sorted else random.Random(0).sample(range(count), count)))
    file.write_text(head + separator.join(lines) + tail)
    return file
