import EtcdServer
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("A pipeline fails if one of its programs fails", .timeLimit(.minutes(10)))
struct PipelineFailureTests {
  private func run(_ lines: String, in mode: Session.Mode = .script) async throws -> Stage.Outcome {
    let stage = try await Stage(for: .named("get"), mode: mode)
    let outcome = await stage.run(lines)
    await stage.session.end()
    return outcome
  }

  private static let failing = [
    "cat absent | tr -d x", "grep '[[:digit:]]' absent | sort", "false 'f()' | cat", "false $((1)) | cat",
    "sh -c 'exit 1' --env test | gzip", "sh -c 'exit 1' grep | cat", "sh -c 'kill -PIPE $$' | cat",
    "cat absent | head -1", "cat absent | sort | sed 1q", "false | true", "{ exit 3; } | cat", "exec false | cat",
    "{ set -e; false; echo a; } | cat", "set -e; false | cat", #"echo "$(false | cat)""#, "echo `false | cat`",
    "f() { false | cat; }; f", "case a in a|b) false | cat;; esac", "false | cat || exit", "false | cat & wait",
    "for i in 1 2; do if [ $i = 1 ]; then yes; else false; fi | head -1; done", "true || true; false | cat",
    "if true; then false | cat; fi", "{ grep -q a /dev/null; false; } | wc -l",
    #"cat "absent$(grep a /dev/null)" | wc -l"#, "false | cat || false", "false | cat || { echo bad >&2; exit 1; }",
    // The reader has finished, but the status is not that of a closed pipe.
    "(yes; exit 2) | head -1", "(yes; exit 1) | head -1",
    // The predicate has not run, or its launcher may have failed.
    "grep x < absent | wc -l", "{ grep x; } < absent | wc -l", "grep x /dev/null > absent/f | wc -l",
    "for f in /dev/null absent; do grep x < $f | wc -l; done", "sudo() { false; }; sudo grep x | wc -l",
    "for f in /dev/null absent; do grep x < $f; done | wc -l", "bzgrep() { false; }; bzgrep x | wc -l",
    "IFS=0123456789; false | cat; echo after",
    // The output of the failed pipeline would precede the fallback.
    "cat absent | wc -l || echo 0", "(cat absent | wc -l || echo 0) | tr -d ' '", "echo a | grep -c b || echo 0",
  ]

  @Test(arguments: failing, [Session.Mode.script, .prompt])
  func fails(line: String, mode: Session.Mode) async throws {
    let outcome = try await run("let v = !\(line)", in: mode)
    #expect(outcome.status == 1, "\(outcome)")
  }

  private static let succeeding = [
    ("yes | head -1", "y"), ("yes | cat | sed 1q", "y"), ("yes | sh -c 'read x; echo $x'", "y"), ("yes | true", ""),
    ("cat /dev/urandom | LC_ALL=C tr -dc a | head -c 8", "aaaaaaaa"), ("(yes; exit 23) | head -1", "y"),
    ("echo a | LC_ALL=C /usr/bin/grep b | wc -l | tr -d ' '", "0"), ("(echo a | grep b || true) | cat", ""),
    ("for f in a b; do [ $f = a ] && echo $f; done | sort", "a"), ("false | cat || echo no", "no"),
    ("if false | cat; then echo yes; else echo no; fi", "no"), ("false | cat && echo yes || echo no", "no"),
    ("if (echo a; false) | grep -q b; then :; else echo no; fi", "no"), ("(echo a; exit 2) | grep a || echo no", "a"),
    ("for i in 1 0; do (exit $i) | cat && echo $i || :; done", "0"), ("echo a | grep b | cat || true", ""),
    ("(echo a; false) 2>/dev/null | cat || echo none", "a"),
    (#"echo a | grep "$(date)" | wc -l | tr -d ' '"#, "0"),
    ("(v=$(grep x /dev/null) && echo $v) | wc -l | tr -d ' '", "0"),
    ("! false | false", ""), ("sh -c 'false | cat'", ""),
    ("false; echo $? | cat", "1"), ("set -- a; echo $1 $# | cat # | false", "a 1"), ("echo 'a|b' \\| | cat", "a|b |"),
    ("for f do false; done | cat", ""), ("echo a | { read x; echo $x; }|(cat)", "a"),
    ("echo a | env LC_ALL=C nice timeout 9 grep b | wc -l | tr -d ' '", "0"),
    ("grep x < /dev/null | wc -l | tr -d ' '", "0"), ("X=1 expr length $(printenv X || echo ab) | cat", "2"),
    ("echo a | A=1 grep a | B=2 env printenv B | cat", "2"), ("(cat absent || true) | wc -l | tr -d ' '", "0"),
    ("(echo a; false) | cat || true", "a"), ("v=$(false | wc -l) || v=none; echo $v", "none"),
    ("echo a | grep -c b || [ $? = 1 ]", "0"), ("echo a | grep -c b || echo none >&2", "0"),
    ("(echo a | grep -c b || true) && true || echo none", "0"), ("(! test a) | wc -l | tr -d ' '", "0"),
    ("for w in $(echo a); do echo $w | tr a b; done", "b"), ("case $(echo a) in a) echo a | tr a b;; esac", "b"),
    ("echo abc | cat || echo none", "abc"), ("echo a | (exit 7) || echo $?", "7"),
    ("(yes | cat || echo none >&2) | head -1", "y"),
  ]

  @Test(arguments: succeeding)
  func succeeds(line: String, value: String) async throws {
    let outcome = try await run("let v = !\(line)\nlet v")
    #expect(outcome.status == 0 && outcome.output == value + "\n", "\(outcome)")
  }

  private static let failingIfStored = [
    "cat absent 2>/dev/null | cat", "echo a | grep b | cat", #"echo `echo \\a` | false | cat"#, "false | cat & true",
    "(yes; exit 1) | head -1", "cat absent | wc -l || echo 0",
  ]

  @Test("Some failures are excused only if the output is not stored", arguments: failingIfStored)
  func stored(line: String) async throws {
    #expect(try await run("!\(line)").status == 0)
    #expect(try await run("let v = !\(line)").status != 0)
    #expect(try await run("let v = get /app/port | \(line)").status != 0)
  }

  @Test("put stores no newline that --print-value-only has added, and naming etcdctl is not running it")
  func exactValue() async throws {
    let outcome = try await run(
      """
      put /a $'a\\nb\\n'
      get /a --print-value-only | cat | put /b
      assert value(/b) = $'a\\nb\\n'
      get /a --print-value-only | grep . | put /c
      assert value(/c) = $'a\\nb\\n'
      put /s $'a=1\\n'
      get /s --print-value-only | sed s/a/b/ | put /s
      assert value(/s) = $'b=1\\n'
      put /l alice
      get /l --print-value-only | (cat; echo bob) | put /l
      assert value(/l) = $'alice\\nbob'
      !command -v etcdctl || true x/etcdctl --strip-components=1
      """)
    #expect(outcome.status == 0, "\(outcome)")
  }

  @Test(
    "An etch command is a stage of the pipeline that has a fallback",
    arguments: [
      ("grep -c x || echo 0", nil), ("(grep -c x || echo 0)", nil), ("grep x || echo none", "none"),
      ("grep 8 || echo none", "80"), ("false || cat", "80"), ("read v || echo $v", "80"),
      (#"grep -c "$(date)" || echo 0"#, nil),
      ("grep -c x || { echo warning >&2; }", "0"), ("grep -c x || [ $? = 1 ] || exit 2", "0"),
      ("grep -c x || [[ $? = 0 || $? = 1 ]]", "0"), ("grep -c x || echo 0 || exit 1", nil),
      ("grep -c x || { s=$?; [ $s = 1 ] || exit $s; }", "0"),
      ("for w in $(cat); do test -f $w || echo $w; done", "80"),
      ("grep -c x || { echo warning >&2; echo 0; }", nil), ("grep -c x || test -f absent || echo 0", nil),
    ])
  func fallback(programs: String, value: String?) async throws {
    let outcome = try await run("let v = get /app/port | \(programs)\nlet v")
    #expect(value.map { outcome.output == $0 + "\n" } ?? (outcome.status == 1), "\(outcome)")
  }

  @Test("A fallback that fails the line keeps its status")
  func abort() async throws {
    #expect(try await run("let v = get /app/port | grep -c x || { echo missing; exit 3; }").status == 3)
  }

  @Test("A fallback doesn't keep a watch running")
  func fallbackAfterWatch() async throws {
    #expect(try await run("let v = watch /app/port --rev 1 | head -1 || echo none\nlet v").output == "PUT\n")
  }

  @Test("Bash's [[ is a predicate, if it runs")
  func doubleBrackets() async throws {
    let loop = "while read n; do test; [[ $? = 0 ]] && echo $n; done"
    #expect(try await run("let v = !\(loop) <<< a | wc -l | tr -d ' '\nlet v").output == "0\n")
    #expect(try await run("let v = !\(loop) < absent | wc -l").status == 1)
  }

  @Test("Nothing after && runs, also within parentheses")
  func inParentheses() async throws {
    let output = try await runInShell("etch --nodes 1 -c '!(false | cat && echo ran)' 2>/dev/null; echo $?")
    #expect(output.text == "1\n", "\(output)")
  }

  @Test("Without a temporary directory, a failure still counts and head still works")
  func withoutTemporaryFiles() async throws {
    let output = try await runInShell(
      #"""
      export TMPDIR=/nonexistent
      for p in yes '(yes; exit 1)' false; do etch --nodes 1 -c "!$p | head -1" 2>/dev/null; echo $?; done
      """#)
    // The check writes an empty line into the failed pipeline, which may end before head prints it.
    #expect(output.text.split(separator: "\n") == ["y", "0", "y", "0", "1"], "\(output)")
  }

  @Test("The check leaves a line's jobs alone, and works if SIGUSR1 is ignored")
  func jobs() async throws {
    let output = try await runInShell(
      #"""
      etch --nodes 1 -c '!true | sleep 600 & kill $!; wait; echo ended' 2>/dev/null | cat
      etch --nodes 1 -c '!sleep 600 & jobs -p | xargs sh -c "kill \$0"; wait; echo ended' 2>/dev/null | cat
      trap '' USR1; etch --nodes 1 -c '!false | cat; echo after' 2>/dev/null; echo $?
      """#)
    #expect(output.text == "ended\nended\n1\n", "\(output)")
  }

  @Test("Without Bash, the same pipelines fail and succeed", arguments: ["dash", "busybox"])
  func withoutBash(shell: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let models = (0..<TestTier.count(everyday: 10, merge: 100)).map { _ in Model(isStored: true, using: &random) }
    let stored =
      (Self.failing + Self.failingIfStored).map { ($0, true) }
      + models.map { ("echo a | " + $0.programs.joined(separator: " | "), $0.mustFailIfStored) }
    let lines =
      stored.map { line, fails in "\(fails ? "assert --fails " : "")let result = !\(line)" }
      + Self.succeeding.map { "let result = !\($0)\nput /v $result\nassert value(/v) = '\($1)'" }
      + Self.failingIfStored.map { "!\($0)" } + ["!test -z \"${BASH_VERSION-}\""]
      + ["assert --fails !f=touch; [[ $f = ran ]] 2>/dev/null | cat; test -f ran"]
    let folder = TemporaryFolder()
    // These two are refused as misuse, which `assert --fails` doesn't accept.
    try folder.write(lines.filter { !$0.contains(/fails .*(& true|\\a`)/) }.joined(separator: "\n") + "\n", to: "lines")
    let output = try await folder.bash(
      """
      PATH=$PATH:/usr/bin; command -v \(shell) > /dev/null || exit 77
      mkdir bin; ln -s /usr/bin/* bin; rm -f bin/bash bin/sh; ln -s "$(command -v \(shell))" bin/sh
      cat lines | PATH=$PWD/bin "$ETCH" --nodes 1 2>&1
      """)
    if output.status == 77 { try Test.cancel("\(shell) is not installed") }
    #expect(output.status == 0, "\(output.text.suffix(500))")
  }

  @Test(
    "A background program's failure counts, whatever its arguments",
    arguments: [("false 'f()'", 1), ("false $((1))", 1), ("false | cat", 1), ("false || true", 0)])
  func background(line: String, status: Int32) async throws {
    #expect(try await run("!\(line) &\n!wait").status == status)
  }

  /// A pipeline, with its outcome as derived from what each program does.
  private struct Model {
    private enum Flow { case nothing, lines, endless }

    private static let decoys = [
      "test", "grep", "'[[:digit:]]'", "'f()'", "'a | b'", #""<<E""#, "'2>/dev/null'", "'|| true'", "case", "$((1|2))",
      "./diff", #"\|"#, "'; head'", "done", #""$(echo ')')""#, "'#'", "if",
    ]

    private(set) var programs: [String] = []
    private(set) var hasFailed = false
    private var flow = Flow.lines
    private var hasFoundNothing = false
    /// True after a program that prints and then fails. A reader that leaves early may or may not be done by then.
    private var hasFailedAfterOutput = false

    var isEmpty: Bool { flow == .nothing }
    var mustFailIfStored: Bool { hasFailed || (isEmpty && hasFoundNothing) }

    init(isStored: Bool, using random: inout SeededGenerator) {
      for _ in 0..<Int.random(in: 1...3, using: &random) { addProgram(isStored: isStored, using: &random) }
      if flow == .endless { add("head -n 1", leaving: .lines) }
      programs.append("cat")
    }

    private mutating func add(_ program: String, leaving flow: Flow) {
      programs.append(program)
      self.flow = flow
    }

    private mutating func addProgram(isStored: Bool, using random: inout SeededGenerator) {
      let decoys = (0..<2).map { _ in Self.decoys.randomElement(using: &random)! }.joined(separator: " ")
      let status = [1, 1, 2, 123, 141].randomElement(using: &random)!
      let failure = "sh -c 'cat >/dev/null; exit \(status)' \(decoys)"
      switch Int.random(in: 0..<(flow == .endless ? 2 : 10), using: &random) {
      case 0, 9: add("sh -c cat \(decoys)", leaving: flow)
      case 1 where !hasFailedAfterOutput:
        let reader = ["head -n 1", "sed 1q", "sed -n '1{p;q;}'"].randomElement(using: &random)!
        add(reader, leaving: flow == .nothing ? .nothing : .lines)
      case 2 where !hasFailedAfterOutput: add("sh -c 'cat >/dev/null; yes' \(decoys)", leaving: .endless)
      case 3:
        add(failure, leaving: .nothing)
        hasFailed = true
      case 4:
        add("sh -c 'cat; echo partial; exit \(status)' \(decoys)", leaving: .lines)
        (hasFailed, hasFailedAfterOutput) = (true, true)
      case 5: add("(\(failure) || true)", leaving: .nothing)
      case 6:
        add(failure + " 2>/dev/null", leaving: .nothing)
        hasFailed = hasFailed || isStored
      case 7:
        add("grep absent", leaving: .nothing)
        hasFoundNothing = true
      default: add("wc -l", leaving: .lines)
      }
    }
  }

  @Test("Generated pipelines fail exactly if a model says so, and then store nothing")
  func generated() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let stage = try Stage(on: EtcdNode.boot())
    await stage.run("put /in a")
    var failureCount = 0
    let count = TestTier.count(everyday: 100, merge: 1000)
    for number in 0..<count {
      let form = number % 3
      let model = Model(isStored: form != 0, using: &random)
      let programs = model.programs.joined(separator: " | ")
      let (line, mustFail) =
        switch form {
        case 0: ("get /in | \(programs) >/dev/null", model.hasFailed)
        case 1: ("let v = !echo a | \(programs)\nput /out $v", model.mustFailIfStored)
        default: ("get /in | \(programs) | put /out", model.mustFailIfStored || model.isEmpty)
        }
      let revision = try await stage.node.currentRevision()
      let outcome = await stage.run(line)
      let hasStored = try await stage.node.currentRevision() > revision
      #expect((outcome.status != 0) == mustFail && hasStored == (form != 0 && !mustFail), "\(line): \(outcome)")
      if mustFail { failureCount += 1 }
    }
    #expect((count / 5...count * 4 / 5).contains(failureCount))
    await stage.session.end()
  }
}
