#!/usr/bin/env python3
"""Feeds a reader of foreign data with inputs that reach more and more of its code (libFuzzer), until it crashes.

    swift build && Tests/System/Fuzz/fuzz.py SECONDS [READER…]

The readers share the time: frames, gzip, peers, log, backend, buckets, gateway, words, yaml; all if none is named. Their
modules are compiled again with coverage and the address sanitizer; everything else is linked from .build/debug. Inputs are kept
in .build/fuzz/READER for the next run. ETCH_TEST_SEED sets the seed. Linux only.
"""

import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import struct
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD, OUT = ROOT / ".build/debug", ROOT / ".build/fuzz"
READERS = ["frames", "gzip", "peers", "log", "backend", "buckets", "gateway", "words", "lines", "yaml", "certificates"]
MODULES = ["GRPCWire", "PeerTransport", "WAL", "BoltFile", "MVCC", "EtcdServer", "EtcdServices", "ShellLanguage",
           "SystemShell", "ShellSyntax", "JSONSyntax", "ProtobufWire", "Documents", "TransportSecurity"]
SANITIZERS = ["-sanitize=fuzzer,address"]


def compiler_arguments(module):
    """Those with which SwiftPM compiled a module."""
    for line in (ROOT / ".build/debug.yaml").open():
        if f'"-module-name","{module}"' in line and '"-c"' in line:
            return json.loads(line.split("args: ")[1])
    sys.exit(f"{module} was not built: swift build")


def compile(module, sources):
    target = OUT / f"{module}.o"
    arguments = compiler_arguments("etch")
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
    left_out = {f"{module}.build" for module in [*MODULES, "etch"]}
    objects = [object for object in objects if pathlib.Path(object).parent.name not in left_out
               and not any(f"/{name}/" in object for name in left_out)]
    # It needs the linker's --wrap, and no reader makes a handshake.
    objects = [object for object in objects if not object.endswith("/KeyUsage.c.o")]
    sources = {module: shlex.split((BUILD / f"{module}.build/sources").read_text()) for module in MODULES}
    sources["Fuzz"] = [ROOT / "Tests/System/Fuzz/Fuzz.swift"]
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        objects += pool.map(compile, sources, sources.values())
    (OUT / "objects").write_text("\n".join(shlex.quote(str(object)) for object in objects))
    subprocess.run([compiler_arguments("etch")[0], "-emit-executable", "-o", OUT / "fuzz", f"@{OUT}/objects", "-lstdc++",
                    *SANITIZERS], check=True)


def dictionary(reader):
    """Pieces of valid input that the fuzzer would take too long to guess."""
    def frame(kind, flags, stream, payload):
        return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload

    def header(name, value):
        return bytes([0, len(name), *name, len(value), *value])

    def pair(bucket, key, value):
        return bytes([bucket, len(key), *key, len(value), *value])

    def revision(main):
        return struct.pack(">qcq", main, b"_", 0)

    if reader == "frames":
        grpc = header(b"content-type", b"application/grpc")
        return [frame(4, 0, 0, b""), frame(1, 4, 1, b"\x83\x86\x84" + grpc), frame(1, 4, 1, b"\x88" + grpc),
                frame(1, 4, 3, b"\x83\x86\x84" + grpc + header(b"grpc-timeout", b"1S")), frame(0, 0, 1, b"\0\0\0\0\1a"),
                frame(1, 5, 1, header(b"grpc-status", b"3") + header(b"grpc-message", b"a%20b"))]
    if reader == "buckets":
        return [*(pair(5, revision(main), b"\n\1k\x10\2\x18%c\x20\1\x30\1" % main) for main in (2, 3, 5)),
                pair(5, revision(4) + b"t", b"\n\1k"), pair(9, b"scheduledCompactRev", revision(4)),
                pair(9, b"finishedCompactRev", revision(3)), pair(7, b"1", b'{"id":1,"peerURLs":["http://a:1"]}'),
                pair(2, b"r", b"\n\1r\x12\6\x12\1a\x1a\1b"), pair(3, b"u", b"\n\1u\x1a\1r"), pair(6, b"1", b"\x08\1\x10\5")]
    if reader == "certificates":
        return [b"\x11\x30\x0b\x86\x09a://b@c:1", b"\x11\x30\x05\x81\x03a@b", b"\x1e\x30\x08\xa1\x06\x30\x04\x82\x02.a",
                b"\x1e\x30\x0e\xa0\x0c\x30\x0a\x87\x08\1\0\0\0\xff\0\0\0", b"\x21\x30\x08\x30\x06\6\1\1\6\1\2"]
    if reader == "lines":
        return [b"get k ", b"time ", b"let x = ", b"repeat 2 ", b"assert --fails ", b"txn if mod(a) > ", b"lease ", b" | each k ",
                b"|put k", b" <<E\n", b"\nE\n", b" && ", b"$(", b"alias a "]
    if reader == "gateway":
        protos = b"".join(path.read_bytes() for path in (ROOT / "Sources").rglob("*.proto"))
        return [b'{"%s":"1"}' % name for name in sorted(set(re.findall(rb"(\w+) = \d+", protos)))]
    return []


def fuzz(reader, seconds):
    (OUT / reader).mkdir(exist_ok=True)
    seed = int(os.environ.get("ETCH_TEST_SEED", 1)) % 2**31
    options = [f"-artifact_prefix={reader}-", f"-max_total_time={seconds}", f"-seed={seed}", "-len_control=0", "-timeout=30",
               "-detect_leaks=0"]
    if pieces := dictionary(reader):
        lines = ['"' + "".join(f"\\x{byte:02x}" for byte in piece) + '"\n' for piece in pieces]
        (OUT / f"{reader}.dict").write_text("".join(lines))
        options.append(f"-dict={reader}.dict")
    # The backtrace of a crash would otherwise need a minute. The leak check can't follow Swift's tagged pointers; real
    # leaks reach libFuzzer's limit of 2 GB.
    environment = {**os.environ, "ETCH_FUZZ_READER": reader, "SWIFT_BACKTRACE": "enable=no", "ASAN_OPTIONS": "detect_leaks=0"}
    run = subprocess.run(["./fuzz", *options, reader], cwd=OUT, env=environment, stderr=subprocess.PIPE, errors="replace")
    if run.returncode != 0:
        print(*[line for line in run.stderr.splitlines() if not re.match(r"#\d|\tNEW_FUNC", line)], sep="\n")
        sys.exit(f"{reader} failed. To repeat it: cd {OUT} && ETCH_FUZZ_READER={reader} ./fuzz {reader}-*")
    inputs, edges = re.search(r"#(\d+)\s+DONE\s+cov: (\d+)", run.stderr).groups()
    print(f"{reader}: {int(inputs):,} inputs in {seconds} s reached {int(edges):,} edges", flush=True)


def main():
    readers = sys.argv[2:] or READERS
    if len(sys.argv) < 2 or not sys.argv[1].isdigit() or not set(readers) <= set(READERS):
        sys.exit(__doc__)
    newest = max(path.stat().st_mtime for path in [BUILD / "etch", ROOT / "Tests/System/Fuzz/Fuzz.swift"])
    if not (OUT / "fuzz").exists() or (OUT / "fuzz").stat().st_mtime < newest:
        build()
    for reader in readers:
        fuzz(reader, max(1, round(int(sys.argv[1]) / len(readers))))


if __name__ == "__main__":
    main()
