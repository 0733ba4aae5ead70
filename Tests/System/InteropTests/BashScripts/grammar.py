"""Generates shell scripts of etcdctl commands. It knows Bash's syntax, and nothing of what etch accepts."""

KEYS = ["/app/a", "/app/b", "/z", "f", "0", "zz"]
FILES = {"f": "from f\n", "g.txt": "from g", "prod/f": "from prod/f\n"}
VARIABLES = {"V": "val", "KEY": "/app/a", "LOG": "log", "TWO": "a b", "EMPTY": "", "FLAG": "--prefix", "STAR": "*.txt",
             "QUOTE": 'say "hi"', "HEAP": "-Xmx2g", "LEASED": "v --lease=7"}

PLAIN = ["x", "8080", "a=b", "h:1,h:2", "é", "a@2", "50%", "a#b", "+1", "a!", "^a"]
EXPANSIONS = ["$V", "${V}", "$TWO", "$EMPTY", "$FLAG", "$STAR", "$QUOTE", "$UNSET", "${V:-d}", "${#V}", "${V^^}", "${!V}", "$1",
              "${1}", "$#", "$?", "$@", "$(pwd)", "$(cat f)", "`pwd`", "`cat f`", "$((1+2))", "$[1+2]", "$/", "$.", "$V\\\nx",
              "$HEAP", "$LEASED"]
SYMBOLS = ["*.txt", "*.none", "?.txt", "[g].txt", "[1,2]", "{a,b}", "{1..2}", "{id}", "{}", '{"a":1}', '{"a": "$V"}', '["a"]',
           "[1, 2]", "~", "~/x", "~root", "~1.2", "a=~/x", ";", "|", ">", "<", "(", ")", "&&", "#", " "]
ESCAPES = ["\\ ", "\\;", "\\$", "\\\\", '\\"', "\\`", "\\n", "\\*", "\\>", "\\\n"]
WHOLE_WORDS = ["$'a\\tb'", "$'a\\x00b'", "$'it\\'s'", '$"text"', "'two\nlines'", "''", '"{\\"a\\":\\"$V\\"}"',
               '"{\\"a\\":\\"$QUOTE\\"}"', "<(echo x)", "a$"]
TARGETS = ["out", '"err.log"', "'o ut'", "$LOG", '"$LOG"', "/dev/null", "~/out", "out-$(echo 1)", "${NONE:-out}", "$'out'",
           "missing/out"]
SHELL_COMMANDS = ["echo done", "echo 'a; b'", 'echo "$V"', "true", "touch made", "cd prod", "rm f", "cp f copy", "mv f moved",
                  "mkdir dir", "echo x > made", "echo x >made", "sleep 0", "exit 0", "exit 3", "V=other", "export V=other",
                  "set -e", "set +o pipefail", "ls", "export ETCDCTL_API=3", "export ETCDCTL_API=3 ETCDCTL_DIAL_TIMEOUT=9s",
                  "export ETCDCTL_HEX=true", "export ETCDCTL_API=3 V=other", "[[ -f f ]]"]
COMPOUNDS = ["if true; then\n  %s\nfi", "for i in 1 2; do %s; done", "(%s)", "{ %s; }", "X=$(%s)", "time %s", "echo `%s`",
             "echo seeding && %s", "echo seeding;%s", "cd prod && %s", "echo piped | %s"]
# Bash rejects these lines, so it gets another spelling of what they mean.
RESPELLED = {
    "etch assert value(/z) = old": "true", "etch assert mod(/z) > 0 and version(/none) < 1": "true",
    "echo Done (etch get /z shows it)": "echo 'Done (etch get /z shows it)'",
    'etcdctl put /heap "$HEAP"': 'etcdctl put -- /heap "$HEAP"', "etcdctl put /call f(x)": "etcdctl put /call 'f(x)'",
    "let words = !echo a b\netcdctl put /words $words": "words=$(echo a b)\netcdctl put /words $words",
}


class Grammar:
    def __init__(self, random):
        self.pick = random.choice
        self.chance = lambda probability: random.random() < probability
        self.count = 0

    def fragment(self):
        return self.pick(self.pick([PLAIN, EXPANSIONS, SYMBOLS, ESCAPES]))

    def word(self, usual):
        if self.chance(0.6):
            return self.pick(["%s", "%s", "'%s'", '"%s"']) % usual
        if self.chance(0.15):
            return self.pick(WHOLE_WORDS)
        parts = [self.pick(["%s", "%s", "'%s'", '"%s"']) % self.fragment() for _ in range(self.pick([1, 1, 2]))]
        return self.pick(["", "w"]) + "".join(parts)

    def here_document(self, body):
        start = self.pick(["<<EOF", "<<EOF", "<<'EOF'", '<<"EOF"', "<<-EOF", "<<\\EOF", "<< EOF"])
        return start, f"\n{body}\nEOF"

    def arguments(self):
        """Returns the arguments, and the lines of a here-document."""
        self.count += 1
        name, key = f"/n{self.count}", self.pick(KEYS + ["$KEY"])
        if self.chance(0.15):
            start, lines = self.here_document(f"\tline {self.fragment()} end")
            return self.pick([["put", name, start]] * 4 + [["put", start, name], ["del", key, start]]), lines
        if self.chance(0.06):
            value = self.pick(['"%s"', "'%s'", "%s"]) % self.pick(["x", "$V", "$TWO", "$1", "`pwd`"])
            start, lines = self.here_document(f'mod("/z") > "0"\n\nput {name} {value}\ndel /z\n\n')
            return ["txn", start], lines
        return self.pick([
            *[["put", name, self.word("v")]] * 5, ["put", self.word(key), "v"], ["put", "--", name, self.word("-v")],
            ["put", name, self.pick(["< f", "<f", "< ~/f", '< "g.txt"', "< *.txt", "<<< text"])],
            *[["del", key]] * 3, ["del", "/app/", self.pick(["--prefix", "$FLAG", '"--prefix"'])], ["del", "/app/a", "/b"],
            ["del", "--from-key", "/z"], ["get", key], ["role", "add", self.word(name)], ["role", "delete", "spare"],
            ["role", "grant-permission", "web", "read", self.word(key)], ["role", "revoke-permission", "web", "/old"],
            ["user", "add", self.word(name), "--no-password"], ["user", "add", f"{name}:pw"], ["user", "delete", "bob"],
            ["user", "grant-role", "ann", "web"], ["user", "revoke-role", "bob", "web"], ["lease", "revoke", "7"],
            ["put", name, "v", "--lease=7"],
        ]), ""

    def suffix(self):
        space, other = self.pick([" ", " ", ""]), self.pick([" ", " ", ""])
        return self.pick([
            *[f" {self.pick(['>', '>>'])} {self.pick(TARGETS)}"] * 2,
            f"{space}{self.pick(['>', '>>', ' 2>', '&>', ' 1>', '>|'])}{other}{self.pick(TARGETS)}", " 2>&1",
            f"{space}|{other}{self.pick(['cat', 'tee piped', 'tee {o1,o2}', 'while read l; do n=1; done'])}",
            f"{space}{self.pick([';', '&&', '||'])}{other}{self.pick(SHELL_COMMANDS)}", ";", " # it's `a` comment; x",
            " > out --debug=false",
        ])

    def command(self):
        arguments, lines = self.arguments()
        program = self.pick(["etcdctl"] * 5 + ["ETCDCTL_API=3 etcdctl", "env etcdctl", "  etcdctl --dial-timeout 9s"])
        text = program + "".join(self.pick([" "] * 8 + ["\t", " \\\n  "]) + argument for argument in arguments)
        for _ in range(self.pick([0, 0, 0, 0, 1, 1, 2])):
            text += self.suffix()
        if self.chance(0.01):
            return "# " + (text + lines).replace("\n", "\n# ")
        return self.pick(COMPOUNDS) % text if not lines and self.chance(0.06) else text + lines

    def script(self):
        lines = [self.pick(SHELL_COMMANDS) if self.chance(0.15) else self.command() for _ in range(self.pick([1, 1, 2]))]
        if self.chance(0.1):
            lines.insert(0, self.pick(list(RESPELLED)))
        # The first line shows a late refusal, and the last ones what has become of the shell's state.
        return "\n".join(["etcdctl put first 1", *lines, 'etcdctl put "last-$V" < f']) + "\n"
