#!/usr/bin/env python3
"""Feeds a reader of foreign data with inputs that reach more and more of its code (libFuzzer), until it crashes.

    swift build && Tests/Fuzz/fuzz.py log -max_total_time=60

Readers: frames, peers, log, backend, gateway, words, yaml. Their modules are compiled again with coverage and the address
sanitizer; everything else is linked from .build/debug. Inputs are kept in .build/fuzz/READER. Linux only.
"""

import json
import os
import pathlib
import shlex
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD, OUT = ROOT / ".build/debug", ROOT / ".build/fuzz"
MODULES = {
    "frames": "GRPCWire", "peers": "PeerTransport", "log": "WAL", "backend": "BoltFile", "gateway": "EtcdServices",
    "words": "ShellLanguage", "yaml": "ServerProcess"}
SANITIZERS = ["-sanitize=fuzzer,address"]


def compiler_arguments(module):
    """Those with which SwiftPM compiled a module."""
    for line in (ROOT / ".build/debug.yaml").open():
        if f'"-module-name","{module}"' in line and '"-c"' in line:
            return json.loads(line.split("args: ")[1])
    sys.exit(f"{module} was not built: swift build")


def compile(module, sources):
    target = OUT / f"{module}.o"
    arguments = compiler_arguments("ServerProcess")
    kept = [argument for option in zip(arguments, arguments[1:]) if option[0] in ("-Xcc", "-package-name")
            for argument in option]
    subprocess.run(
        [arguments[0], "-c", *sources, "-o", target, "-module-name", module, "-parse-as-library", "-wmo", "-Onone",
         "-enable-testing", "-swift-version", "6", "-I", BUILD / "Modules", *kept, *SANITIZERS],
        check=True)
    return target


def build():
    OUT.mkdir(exist_ok=True)
    objects = shlex.split((BUILD / "etch.product/Objects.LinkFileList").read_text())
    left_out = {f"{module}.build" for module in [*MODULES.values(), "etch"]}
    objects = [object for object in objects if pathlib.Path(object).parent.name not in left_out
               and not any(f"/{name}/" in object for name in left_out)]
    for module in MODULES.values():
        objects.append(compile(module, (BUILD / f"{module}.build/sources").read_text().split()))
    objects.append(compile("Fuzz", [ROOT / "Tests/Fuzz/Fuzz.swift"]))
    (OUT / "objects").write_text("\n".join(shlex.quote(str(object)) for object in objects))
    subprocess.run([compiler_arguments("etch")[0], "-emit-executable", "-o", OUT / "fuzz", f"@{OUT}/objects", "-lstdc++",
                    *SANITIZERS], check=True)


def main():
    if len(sys.argv) < 2 or sys.argv[1] not in MODULES:
        sys.exit(__doc__)
    reader = sys.argv[1]
    newest = max(path.stat().st_mtime for path in [BUILD / "etch", ROOT / "Tests/Fuzz/Fuzz.swift"])
    if not (OUT / "fuzz").exists() or (OUT / "fuzz").stat().st_mtime < newest:
        build()
    inputs = OUT / reader
    inputs.mkdir(exist_ok=True)
    # The backtrace of a crash would otherwise need a minute.
    os.environ.update(ETCH_FUZZ_READER=reader, SWIFT_BACKTRACE="enable=no")
    os.chdir(OUT)
    os.execv(OUT / "fuzz", ["fuzz", f"-artifact_prefix={reader}-", "-timeout=10", "-rss_limit_mb=2000", *sys.argv[2:], inputs])


if __name__ == "__main__":
    main()
