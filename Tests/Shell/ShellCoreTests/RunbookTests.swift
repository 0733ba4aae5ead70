import TestSupport
import Testing

/// `BashScriptTests` compares generated scripts with Bash itself.
@Suite("A command file does what it says, or doesn't run", .timeLimit(.minutes(5)))
struct RunbookTests {
  private let folder = TemporaryFolder()

  private func run(_ script: String, as command: String = "job -f seed.sh") async throws -> Program.Output {
    try folder.write(script + "\n", to: "seed.sh")
    return try await folder.bash("job() { etch --nodes 1 -v LOG=log -v 'TWO=a b' -v NONE= \"$@\"; }; \(command)")
  }

  private static let foreignLines = [
    #"etcdctl del /a >>"$LOG""#, #"etcdctl del /a 2>"err.log""#, "etcdctl del /a <<E\nz\nE",
    #"etcdctl put /k "`cat f`""#, #"etcdctl put /k "$1""#, "etch put /k {a,b}",
    "etcdctl put /k ~/a", "etcdctl del $TWO", "etcdctl put /a $NONE", "etcdctl put /k /bi*",
    "etcdctl del /a > /dev/null --prefix", "echo v | etcdctl put /k", "etcdctl put /k <<E\n`date`\nE",
  ]

  @Test(
    "Other shell syntax stops a file before its first line, and a pipe at that line",
    arguments: foreignLines + [
      "etcdctl get /a | grep a && exit 0",
      #"etcdctl put /k {"a":"`date`"}"#, "echo a; (etcdctl del /a)",
      #"etch txn if mod(/a) > 0 then del /a 2>"log""#, "etcdctl get /a | grep a && exit $?",
    ])
  func refused(line: String) async throws {
    let commands = [
      "job -f seed.sh", "job < seed.sh", "job -c 'source seed.sh'", "job --check -f seed.sh", "cat seed.sh | job",
    ]
    for command in TestTier.sample(commands, every: commands.count, for: line) {
      let output = try await run("etcdctl put /a 1\n\(line)\nput /b 1", as: command)
      #expect(output.status != 0 && output.errorText.contains("does not support"), "\(command): \(output)")
      #expect(output.text == (command.hasPrefix("cat") ? "OK\n" : ""), "\(command): \(output)")
    }
  }

  @Test(
    "A line for another shell is refused, with a remedy that means what the line meant",
    arguments: [
      ("case a in", "etch has no `case`"),
      ("rm -rf /d", "to run the system's `rm`, put ! before it; otherwise, omit -f"),
      ("mkdir -p d", "to run the system's `mkdir`, put ! before it"), ("touch f", "to run the system's `touch`"),
      ("rm -f /a && rm /b", "to run the system's `rm`"), ("watch /a --rev x", "expected a number"),
    ])
  func foreignCommand(line: String, remedy: String) async throws {
    let output = try await run("put /a 1\n\(line)")
    #expect(output.status != 0 && output.text.isEmpty && output.errorText.contains("remedy: \(remedy)"), "\(output)")
  }

  @Test(
    "etcdctl's `del A B` gets a note that stops nothing",
    arguments: [
      ("etcdctl del /pv/a- f1", true), ("etcdctl del --range /pv/a- f1", false),
      ("etcdctl del /pv/a- f1 2>/dev/null", true), ("etcdctl del /pv/b 2> /dev/null", false),
    ])
  func impliedRange(line: String, hasNote: Bool) async throws {
    let output = try await run("put /pv/b 1\n\(line)", as: "job --strict --warnings-as-errors=all -f seed.sh")
    #expect(output.status == 0 && output.text == "OK\n1\n", "\(output)")
    #expect(output.errorText.contains("every key from /pv/a- up to, but not including, f1") == hasNote, "\(output)")
  }

  @Test(
    "A refusal begins with the smallest fix",
    arguments: [
      ("job -f seed.sh", "remedy: add a space"),
      ("job -c 'etcdctl put /k {a,b}'", "remedy: put"),
      ("job -c 'etcdctl get /*'", "remedy: select keys with --prefix"),
    ])
  func remedy(command: String, expected: String) async throws {
    let output = try await run("etcdctl del /a >log", as: command)
    #expect(output.errorText.contains(expected), "\(output)")
    #expect(!output.errorText.contains("bash"), "\(output)")
  }

  @Test("The common beginning of etcdctl's variables is a prefix of keys")
  func exportedPrefix() async throws {
    #expect(try await run("put ETCDCTL_A 1\nexport ETCDCTL_").text.contains("ETCDCTL_A"))
  }

  @Test("The prompt refuses the same syntax")
  func prompt() throws {
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["-v", "LOG=log", "-v", "TWO=a b", "-v", "NONE="], columns: 200)
    for line in Self.foreignLines where !line.contains("\n") {
      #expect(try terminal.run(line).contains("etch does not support"), "\(line)")
    }
  }

  @Test(
    "An accepted word has the value that Bash gives it",
    arguments: [
      #"'a;b'"c|d"\>"#, #""$TWO"${LOG}"#, "^a$", "{id}", "[1,2]", "*.none", "~1.2", "a#b # `c`", #"$'a\tb'"#,
      #""{\"a\": \"\$1\"}""#, "a\\\nb", "'`date` $(date)'",
    ])
  func accepted(word: String) async throws {
    let bash = try await folder.bash("LOG=log TWO='a b'; printf '%s\\n' OK \(word)")
    let output = try await run("etcdctl put /k \(word)\netcdctl get /k --print-value-only")
    #expect(output.text == bash.text && output.errorText.isEmpty, "\(output)")
  }

  @Test(
    "Reading ahead refuses no script that would succeed",
    arguments: [
      "exit\netcdctl del /a; date", "put /s <<'E'\netcdctl del /a; date\nE", "alias p put\np /k v",
      "txn\nmod(\"/a\") > \"0\"\n\nput /k v\n\n\netcdctl get /k", "import - --format env --into /e\nA=1\nB=2",
      "user add joe --interactive=false\nhunter2", "let f = echo json\netcdctl get /a -w $f",
      "!echo 'let v = echo 1' > more\nsource more\netcdctl put /k $v", ":set strict on\netcdctl put /k <<E\n$LOG\nE",
      "etcdctl put /k 'v'\r", "etcdctl get /a > out-$(echo 1) 2>&1 || exit 1", #"etcdctl --password "$(cat f)" get /a"#,
    ])
  func readingAhead(lines: String) async throws {
    let output = try await run("etcdctl put /a 1\n\(lines)")
    #expect(output.status == 0 && output.text.hasPrefix("OK\n"), "\(output)")
  }

  @Test(
    "--keep-going skips a refused line, but doesn't run the body of a condition",
    arguments: ["if false; then", "[ -d / ] && exit 0", "cat > later << fi"])
  func keepGoing(line: String) async throws {
    let script = "etcdctl del /a; date\netcdctl put /a 1\n\(line)\n  etcdctl del /a\nfi"
    #expect(try await run(script, as: "job --keep-going -f seed.sh").text == "OK\n")
  }

  @Test("Bash reads the text after a pipe, as it was typed")
  func pipeline() async throws {
    #expect(try await run(#"etcdctl put /a < seed.sh | echo {1..2} "`echo 3`" '*'"#).text == "1 2 3 *\n")
  }

  @Test(
    "A write doesn't run if its output would be lost", arguments: ["", "etcdctl "],
    ["> missing/f", ">> .", "> $LOG/f 2>&1"])
  func unwritableOutput(program: String, redirection: String) async throws {
    let output = try await run(
      "put /a 1\n\(program)del /a --prev-kv \(redirection)\nkeys", as: "job --keep-going -f seed.sh")
    #expect(output.status != 0 && output.text == "OK\n/a\n", "\(output)")
  }

  @Test("A redirection that may differ from Bash's gets a note")
  func doubtfulRedirection() async throws {
    let output = try await run("put /a 1\netch get /a > f", as: "job --warnings-as-errors -f seed.sh")
    #expect(output.status == 0 && output.errorText.hasPrefix("note: seed.sh:2:"), "\(output)")
  }

  @Test(
    "An exported variable is no key export, and its value is not printed",
    arguments: [
      ("ETCDCTL_PASSWORD=hunter2", true), ("ETCDCTL_USER=root:hunter2", false),
      ("ETCDCTL_API=3 ETCDCTL_ENDPOINTS=hunter2:2379", false),
    ])
  func export(assignments: String, runs: Bool) async throws {
    for command in ["job --echo -f seed.sh; ls", "cat seed.sh | job --echo; ls"] {
      let output = try await run("export \(assignments)\netcdctl put /a 1", as: command)
      #expect(output.text == (runs ? "OK\n" : "") + "seed.sh\n" && !output.errorText.contains("hunter2"), "\(output)")
    }
  }

  @Test("A command that Bash has too gets a note only beside etcdctl lines", arguments: ["ls /", "echo a;b"])
  func ownMeaning(line: String) async throws {
    for (script, isNoted) in [("etcdctl get /a\n\(line)", true), ("\(line)\netcdctl get /a", true), (line, false)] {
      let output = try await run("put /a 1\n\(script)", as: "cat seed.sh | job --warnings-as-errors")
      #expect(output.status == 0 && output.errorText.contains("etch's own") == isNoted, "\(output)")
    }
  }

  @Test(
    "A command that would change keys is refused in such a file, wherever it stands",
    arguments: ["cd /", "rm /a", "cp /a /b", "mv /a /b", "set /a 2"], ["job -f seed.sh", "job --keep-going -f seed.sh"])
  func changingCommand(line: String, command: String) async throws {
    let output = try await run("put /a 1\n\(line)\netcdctl get --prefix /", as: command)
    #expect(output.status == 128 && ["", "OK\n/a\n1\n"].contains(output.text), "\(output)")
    let piped = try await run("put /a 1\n\(line)\netcdctl put /c 1", as: "cat seed.sh | job")
    #expect(piped.status == 128 && piped.errorText.contains("stdin:2:1: in a script with lines for Bash"), "\(piped)")
  }

  @Test(arguments: [
    ("etcdctl put /k <<\nv\nE", "job -f seed.sh", "no line of seed.sh was run"),
    ("", "etch --check seed.etch", "-f"), ("import $SECRETS", "job -v SECRETS=prod.yaml -f seed.sh", "prod.yaml"),
    ("etcdctl --endpoints=127.0.0.1:1 get a", "job -f seed.sh -- true", "--listen"),
  ])
  func remedy(line: String, command: String, expected: String) async throws {
    let output = try await run("put /d/a 1\n\(line)", as: command)
    #expect(output.status != 0 && output.errorText.contains(expected), "\(output)")
  }

  @Test(
    "A line that Bash would reject or damage runs",
    arguments: [
      ("let d = !echo a b\netcdctl put /k $d", "a b"),
      (#"etcdctl put /k {"a": 1, "b": 2}"#, #"{"a": 1, "b": 2}"#),
      (#"let q = echo 'a\"b'"# + "\n" + #"etcdctl put /k "{\"a\":\"$q\"}""#, #"{"a":"a\"b"}"#),
      ("let n = echo -Xmx2g\netcdctl put /k \"$n\"", "-Xmx2g"),
      ("etch assert value(/k) = 1 and mod(/k) > 1", "1"),
      ("etch txn if mod(/k) < 9 then put /k 'a b'; del /z", "a b"),
      ("echo Done (etch get /k shows it)", "1"),
    ])
  func tolerated(lines: String, value: String) async throws {
    let script = "etcdctl put /k 1\n\(lines)\nget /k"
    let output = try await run(script, as: "job --strict --warnings-as-errors=all -f seed.sh")
    #expect(output.text.hasSuffix("/k\n\(value)\n") && output.errorText.isEmpty, "\(output)")
  }

  @Test("A flag in a value's variable is refused", arguments: ["--prev-kv", "v --lease=7", "v -w json"])
  func flagInValue(value: String) async throws {
    let output = try await run("etcdctl put /k $V", as: "job -v 'V=\(value)' -f seed.sh")
    #expect(output.text.isEmpty && output.errorText.contains("a flag in a variable"), "\(output)")
  }

  @Test("The note about etch's own commands appears once, but =all stops each of them")
  func oneNote() async throws {
    let script = "etcdctl put /a 1\nls /\npwd\nkeys"
    #expect(try await run(script).errorText.ranges(of: "etch's own").count == 1)
    #expect(try await run(script, as: "job --keep-going --warnings-as-errors=all -f seed.sh").text == "OK\n/a\n")
  }

  @Test(
    "Waiting for a literal DIR/ is refused",
    arguments: [
      ("watch /app/ &", true), ("assert --fails await /app/ --timeout 1ms", true), ("watch '/app/' &", false),
      ("watch --prefix /app/ &", false), ("etcdctl watch /app/ &", false), ("put /app/ 1\nwatch /app/ &", false),
      (":set patterns on\nwatch /app/ &", false),
    ])
  func literalDirectory(lines: String, isRefused: Bool) async throws {
    let output = try await run(lines)
    #expect(output.status == (isRefused ? 128 : 0) && output.errorText.contains("--prefix") == isRefused, "\(output)")
  }

  @Test(
    "A job's file name is never left unexpanded",
    arguments: [
      (#""w$(date)""#, ""), (#""w`date`""#, ""), (#""w b""#, "w b\n"), ("~/w", "w\n"), ("$HOME/w$LOG", "wlog\n"),
    ])
  func jobFile(name: String, files: String) async throws {
    #expect(try await run("watch /a > \(name) &", as: "job -f seed.sh >/dev/null; ls w*").text == files)
  }
}
