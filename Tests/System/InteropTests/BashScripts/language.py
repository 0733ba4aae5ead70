#!/usr/bin/env python3
"""Runs generated command files in etch, and in Bash with etcdctl. The etcd at --port loses all of its data.

Their keys, output and success must be equal, unless etch stops with an error after a part of Bash's output. The scripts
quote their variables and store no final newlines, because the manual names those differences.
"""

import argparse
import collections
import os
import pathlib
import random
import re
import sys
import tempfile

from compare import VARIABLES, Stage

# etch's commands in Bash. A missing key fails, and the count is a single number.
PRELUDE = r"""set -euo pipefail
put() { etcdctl put -- "$@"; }
del() { etcdctl del -- "$@"; }
get() { [ -n "$(etcdctl get --keys-only -- "$1")" ] && etcdctl get --print-value-only -- "$1"; }
keys() { etcdctl get --prefix --keys-only -- "$1" | sed '/^$/d'; }
"""
TEXTS = ["a", "8080", "'a  b'", "'-n'", "'*'", "'$(put /ran 1)'", "'x; del /z'", r"$'two\nlines'", "'$V'", '"it\'s"',
         "é/ü.tar.gz", r"'C:\temp'", "''", "/app/a", "'a\"b'", "'!'", "'='", "'{a,b}'", "'~'", "'`pwd`'", "'#c'", "then", "'&&'"]
NUMBERS = ["0", "1", "2", "7", "-3", "10"]
KEYS = ["/app/a", "/app/b", "/z", "/new", "/none"]
PATTERNS = ["*/", "/*", ".*", "*.", "?", "a", "*", "'*'", "/app", '"$t"', r"\*", "* "]


class Script:
    def __init__(self, generator):
        self.pick = generator.choice
        self.chance = lambda probability: generator.random() < probability
        self.loops = 0

    def one_of(self, *makers):
        return self.pick(makers)()

    def number(self, depth=0):
        if depth > 1 or self.chance(0.5):
            return self.pick(NUMBERS + ["n", "$n", "${m}", "${UNSET:-4}"])
        return self.pick(["%s %s %s", "(%s %s %s)"]) % (self.number(depth + 1), self.pick("+-*+-*/%"), self.number(depth + 1))

    def expansion(self, depth=0):
        """Text for the inside of double quotes."""
        name = self.pick(["s", "t", "s", "t", "n", *VARIABLES])
        simple = [lambda: f"${name}", lambda: f"${{{name}}}x", lambda: f"$(({self.number()}))",
                  lambda: f"${{{name}{self.pick(['#', '##', '%', '%%'])}{self.pick(PATTERNS)}}}"]
        if depth > 1:
            return self.one_of(*simple)
        return self.one_of(
            *simple, *simple,
            lambda: f"${{{self.pick([name, 'UNSET', 'EMPTY'])}{self.pick([':-', '-'])}{self.pick(['', 'd e'])}"
                    f"{self.expansion(depth + 1)}}}",
            lambda: f"${{{name}:?}}", lambda: f"$(get {self.pick(KEYS[:3])})",
            lambda: f"$(echo \"<{self.expansion(depth + 1)}>\")",
            lambda: f"$(printf '%s\\n' {self.word(depth + 1)})", lambda: f"$(echo \"<$s\" | tr {self.pick(['a b', '-d a'])})",
            lambda: "$(get /app/a | wc -l >/dev/null)")

    def word(self, depth=0):
        return self.one_of(lambda: self.pick(TEXTS).replace("'-n'", "x'-n'"), lambda: f'"{self.expansion(depth)}"',
                           lambda: f'p"{self.expansion(depth)} q"{self.pick(TEXTS)}')

    def answer(self):
        """A command that has a "no"."""
        return self.one_of(
            lambda: f"[ {self.pick(['', '! '])}\"<\"{self.word()} {self.pick(['=', '==', '!='])} \"<\"{self.word()} ]",
            lambda: f"[ {self.pick(['-z', '-n'])} {self.word()} ]", lambda: f"test -n \"$(get {self.pick(KEYS)})\"",
            lambda: f"[ \"$n\" {self.pick(['-eq', '-ne', '-lt', '-le', '-gt', '-ge'])} {self.pick(NUMBERS)} ]",
            lambda: f"get {self.pick(KEYS)} {self.pick(['>/dev/null', '> /dev/null 2>&1', '&>/dev/null'])}",
            lambda: f"t=$(get {self.pick(KEYS)})", lambda: self.pick(["true", "false"]))

    def condition(self):
        text = self.pick(["", "", "! "]) + self.answer()
        while self.chance(0.25):
            text += self.pick([" && ", " || ", " &&\n"]) + self.pick(["", "", "! "]) + self.answer()
        if self.chance(0.15):
            return self.pick([f"get {self.pick(KEYS)} | grep -q o", 'echo "$s" | grep -q a', "env test -f f", "! expr 1 = 2"])
        return text

    def command(self, in_loop):
        jumps = [lambda: self.pick(["break", "continue"])] if in_loop else []
        return self.one_of(
            *[lambda: f"echo \"[\"{self.word()} {self.word()}"] * 3, lambda: f"echo -n \"<\"{self.word()}",
            *[lambda: f"put {self.pick(KEYS[:4])} {self.word()}"] * 2, lambda: f'put "/k/$n" {self.word()} >/dev/null',
            lambda: f"del {self.pick(KEYS[1:])}", lambda: f"{self.pick('st')}={self.word()}",
            lambda: f"s={self.expansion(1)}", lambda: f"{self.pick('nm')}=$(({self.number()}))",
            lambda: f"echo {self.word()} >&2", *jumps)

    def block(self, depth, in_loop):
        statements = [self.statement(depth + 1, in_loop) for _ in range(self.pick([1, 1, 2]))]
        return self.pick(["\n", "; "]).join(statements) + self.pick(["\n", "; "])

    def statement(self, depth=0, in_loop=False):
        def body(in_loop=in_loop):
            return self.pick([" ", "\n"]) + self.block(depth, in_loop)

        def choice():
            text = f"if {self.condition()}{self.pick(['; ', chr(10)])}then{body()}"
            if self.chance(0.3):
                text += f"elif {self.condition()}; then{body()}"
            return text + (f"else{body()}" if self.chance(0.5) else "") + "fi"

        def for_loop():
            lists = ["{1..2}", "{2..1} x", "$(keys /app/)", "$(keys /none)", "$TWO", '"$TWO" $EMPTY', "$(printf 'a\\n b')",
                     self.word(), "$(keys /app/ | grep b)"]
            return f"for t in {self.pick(lists)}; do{body(True)}done"

        def while_loop():
            self.loops += 1
            name = f"i{self.loops}"
            header = self.pick([f'while [ "${name}" -lt 2 ]', f'until [ "${name}" -ge 2 ]'])
            return f"{name}=0; {header}; do {name}=$(({name} + 1)); {self.block(depth, True)}done"

        simple = [lambda: self.command(in_loop)] * 4 + [
            lambda: f"{self.answer()} || {self.command(in_loop)}", lambda: f"[ \"$n\" -gt 1 ] && {self.command(in_loop)}",
            lambda: f"{self.answer()} && echo yes || echo no"]
        if depth > 1:
            return self.one_of(*simple)
        return self.one_of(*simple, choice, choice, for_loop, while_loop, lambda: f"{self.answer()} || {{{body()}}}")

    def text(self):
        start = f"set -euo pipefail\ns={self.pick(TEXTS)}\nt={self.pick(TEXTS)}\nn={self.pick(NUMBERS)}; m=5\n"
        return start + "".join(self.statement() + "\n" for _ in range(self.pick([2, 3, 4]))) + 'echo "end $s $t $n"\n'


def verdict(result, bash):
    if (result.status == 0, result.state, result.output) == (bash.status == 0, bash.state, bash.output):
        return "same" if bash.status == 0 else "same failure"
    if result.status > 0 and result.errors and bash.output.startswith(result.output):
        return "refused"
    return "different"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--etch", required=True, type=os.path.abspath)
    parser.add_argument("--etcdctl", required=True)
    parser.add_argument("--port", required=True, type=int)
    parser.add_argument("--seed", default="1")
    parser.add_argument("--count", type=int, default=100)
    options = parser.parse_args()
    counts, reasons = collections.Counter(), collections.Counter()
    with tempfile.TemporaryDirectory() as folder:
        stage = Stage(options.port, options.etcdctl, pathlib.Path(folder))
        for number in range(options.count):
            text = Script(random.Random(f"{options.seed}/{number}")).text()
            stage.script.write_text(PRELUDE + text)
            bash = stage.run(["bash", stage.script])
            stage.script.write_text(text)
            result = stage.run([options.etch, "-f", stage.script])
            counts[verdict(result, bash)] += 1
            if verdict(result, bash) == "refused":
                reasons.update(re.findall(r"script\.sh:\d+:\d+: (.*)", result.errors)[-1:])
            if verdict(result, bash) == "different":
                print(f"--- script {number}\n{text}=> Bash: {bash}\n=> etch: {result}", flush=True)
    print(dict(counts.most_common()), "because", dict(reasons.most_common(12)))
    if counts["different"]:
        sys.exit(f"{counts['different']} differ")
    if counts["same"] < options.count * 2 / 3:
        sys.exit("too few scripts ran")


if __name__ == "__main__":
    main()
