import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellInput
@testable import ShellTestSupport

@Suite("A script refuses a mistake with default settings, and its repair works", .timeLimit(.minutes(10)))
struct ScriptMistakeTests {
  struct Mistake: CustomTestStringConvertible {
    let lines: String
    /// A part of the error, which offers the repair.
    let advice: String
    let repair: String
    /// What the repair changes: `KEY=VALUE`, or `-KEY` for a deletion.
    let changes: [String]

    init(_ lines: String, _ advice: String, repair: String, _ changes: String...) {
      self.lines = lines
      self.advice = advice
      self.repair = repair
      self.changes = changes
    }

    var testDescription: String { lines }
  }

  private static let variables = ["env": "prod", "who": "a\"b", "empty": "", "dots": "..", "id": "7", "c": "del"]
  private static let keys = ["/t/a/k": "1", "/t/b/k": "2", "/n": "10", "/dns/www": "3"]

  private func run(_ lines: String, in mode: Session.Mode = .script) async throws
    -> (outcome: Stage.Outcome, changes: [String])
  {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest(Self.keys.map { .put($0, $1) }))
    let stage = try Stage(on: node, mode: mode)
    stage.session.changeVariables {
      for (name, value) in Self.variables { $0.setParameter(Array(value.utf8), as: name) }
    }
    let outcome = await stage.run(lines, checksFirst: true)
    await stage.session.jobs.stopAll()
    let kvs = try await node.range(RangeRequest(.all)).kvs
    await stage.session.end()
    let after = Dictionary(
      uniqueKeysWithValues: kvs.map {
        (String(decoding: $0.key, as: UTF8.self), String(decoding: $0.value, as: UTF8.self))
      })
    let changed = Set(Self.keys.keys).union(after.keys).filter { Self.keys[$0] != after[$0] }.sorted()
    return (outcome, changed.map { key in after[key].map { "\(key)=\($0)" } ?? "-\(key)" })
  }

  private static let variableMistakes = [
    Mistake("put /k $NEW", "write `put /k '$NEW'`", repair: "put /k '$NEW'", "/k=$NEW"),
    Mistake("put /k $NEW", "-v NEW=VALUE", repair: "let NEW = echo 1\nput /k $NEW", "/k=1"),
    Mistake(#"put /k {"a": "$enw"}"#, "did you mean $env?", repair: #"put /k {"a": "$env"}"#, #"/k={"a": "prod"}"#),
    Mistake(#"put /k {"$gt": "$env"}"#, #"write \$"#, repair: #"put /k {"\$gt": "$env"}"#, #"/k={"$gt": "prod"}"#),
    Mistake("put /k <<E\n$host\nE", "<<'EOF'", repair: "put /k <<'E'\n$host\nE", "/k=$host\n"),
    Mistake("txn\n\nput /k $host\n\n", #"write \$"#, repair: "txn\n\nput /k \\$host\n\n", "/k=$host"),
    Mistake("txn <<E\n\nput /k \"$host\"\nE", #"write \$"#, repair: "txn <<E\n\nput /k \"\\$host\"\n\nE", "/k=$host"),
    Mistake(#"put /k {"$id": 1}"#, #"write \$id"#, repair: #"put /k {"\$id": 1}"#, #"/k={"$id": 1}"#),
    Mistake(#"put /k {"$id" : 1}"#, "${id}", repair: #"put /k {"${id}" : 1}"#, #"/k={"7" : 1}"#),
    Mistake("put /k <<E\n- $id: a\nE", #"write \$id"#, repair: "put /k <<E\n- \\$id: a\nE", "/k=- $id: a\n"),
    Mistake("$c /n", "literally", repair: "del /n", "-/n"),
    Mistake("put /k --$env", "put -- before it", repair: "put /k -- --$env", "/k=--prod"),
    Mistake("!true w/$enw", "${enw-}", repair: "!true w/${enw-}"),
  ]

  private static let shellSyntax = [
    Mistake("put /k $(date)", "single quotes", repair: "put /k '$(date)'", "/k=$(date)"),
    Mistake("put /k `date`", "$(COMMAND)", repair: "d=$(printf now)\nput /k $d", "/k=now"),
    Mistake("put /k \"`date`\"", "single quotes", repair: "put /k '`date`'", "/k=`date`"),
    Mistake("let d = echo `date +%F`", "single quotes", repair: "let d = echo '`date +%F`'"),
    Mistake("put /k ${PORT:-80}", "single quotes", repair: "put /k '${PORT:-80}'", "/k=${PORT:-80}"),
    Mistake("put /k <<E\nat: $(date)\nE", "<<'EOF'", repair: "put /k <<'E'\nat: $(date)\nE", "/k=at: $(date)\n"),
    Mistake("txn\n\nput /k \"${P:-1}\"\n\n", "single quotes", repair: "txn\n\nput /k '${P:-1}'\n\n", "/k=${P:-1}"),
    Mistake("put /k <file", "quote the argument", repair: "put /k '<file'", "/k=<file"),
    Mistake("put /k 2>/dev/null", "needs a key and a value", repair: "put /k '2>/dev/null'", "/k=2>/dev/null"),
    Mistake("put /k jdbc:a;", "quote the argument", repair: "put /k 'jdbc:a;'", "/k=jdbc:a;"),
    Mistake("put /k< f", "quote the argument", repair: "put '/k<' f", "/k<=f"),
    Mistake("get /n |wc", "add a space", repair: "get /n | wc -c"),
    Mistake("get /n;", "remove the semicolon", repair: "get /n"),
    Mistake("export FOO=bar", "NAME=VALUE", repair: "FOO=bar"),
    Mistake("echo x | put /k", "put KEY VALUE", repair: "put /k x", "/k=x"),
    Mistake("put /k >", "quote it", repair: "put /k '>'", "/k=>"),
    Mistake("put /k &&", "quote it", repair: "put /k '&&'", "/k=&&"),
    Mistake("lock /l -- true > out.txt", "sh -c", repair: "lock /l -- sh -c 'true > /dev/null'"),
    Mistake("put /n \\ \n  sales", "remove the space", repair: "put /n \\\n  sales", "/n=sales"),
    Mistake("put /k a\\ ", "quote it", repair: "put /k 'a '", "/k=a "),
    Mistake("!true \\ \n  a", "remove the space", repair: "!true \\\n  a"),
    Mistake("put /a <<E\n1\nE \nput /b <<E\n2\nE", "remove the space", repair: "put /a <<E\n1\nE", "/a=1\n"),
  ]

  private static let wrongKeys = [
    Mistake("del --prefix /t/$empty", "without the variable", repair: "del --prefix /t/", "-/t/a/k", "-/t/b/k"),
    Mistake("etcdctl del --prefix \"/t/$empty\"", "without the variable", repair: "etcdctl del /t/a/k", "-/t/a/k"),
    Mistake("cd /t/$empty\ndel -r .", "without the variable", repair: "cd /t/a\ndel -r .", "-/t/a/k"),
    Mistake("cd /t/a\ndel -r $dots", "without the variable", repair: "cd /t/a\ndel -r ..", "-/t/a/k", "-/t/b/k"),
    Mistake("put /e/$empty/port 1", "without the variable", repair: "put /e//port 1", "/e//port=1"),
    Mistake("export /t/ nowhere/$empty/f", "without the variable", repair: "export /t/ out.ndjson"),
    Mistake("get /n > $empty/nowhere/f", "without the variable", repair: "get /n > out.txt"),
    Mistake("get /n > nowhere/$unset", "-v unset=VALUE", repair: "get /n > out.txt"),
    Mistake("import - --into '' <<E\n{\"a\": 1}\nE", "omit --into", repair: "import - <<E\n{\"a\": 1}\nE", "a=1"),
    Mistake("del /dns/*", ":set patterns on", repair: ":set patterns on\ndel /dns/*", "-/dns/www"),
    Mistake("del /dns/*", "quote the name", repair: "del '/dns/*'"),
    Mistake("get --prefix /t/*", ":set patterns on", repair: ":set patterns on\nget --prefix /t/*"),
    Mistake("watch /jobs/ &", "add --prefix", repair: "watch /jobs/ --prefix &"),
    Mistake("del /t/", "add --prefix", repair: "del /t/ --prefix", "-/t/a/k", "-/t/b/k"),
    Mistake(":set patterns on\ndel /t/", "quote the name", repair: "del '/t/'"),
    Mistake("txn del /t/; put /k 1", "add --prefix", repair: "txn del /t/a/ --prefix; put /k 1", "/k=1", "-/t/a/k"),
    Mistake("diff /n 5m", "revision number", repair: "diff /n 2"),
    Mistake("mv /n .", "--if-rev 0", repair: "mv /n . --if-rev 0", ".=10", "-/n"),
    Mistake("set readonly on", "use `put`", repair: "put readonly on", "readonly=on"),
    Mistake("assert value(/n) < 9\nput /k 1", "number(KEY)", repair: "assert number(/n) > 9"),
    Mistake("txn if value(/n) < 3 then put /n 3", "number(KEY)", repair: "txn if number(/n) < 3 then put /n 3"),
    Mistake("assert $env == prod", "[ ", repair: "[ $env == prod ]"),
    Mistake("assert version(/dns/*) = 0\nput /k 1", "quote the name", repair: "assert version('/dns/*') = 0"),
    Mistake(":set patterns on\nassert version(/no/*) = 0", "quote it", repair: "assert version('/no/*') = 0"),
    Mistake("txn if version(/t/) = 0 then put /k 1", "quote the name", repair: "txn if version('/t/') = 0 then get /n"),
    Mistake("etcdctl get /n\nrm /n", "put `etch` before", repair: "etcdctl get /n\netch rm /n", "-/n"),
    Mistake("cd /t\netcdctl del /n", "full name", repair: "etcdctl del /t/a/k", "-/t/a/k"),
  ]

  @Test(arguments: variableMistakes + shellSyntax + wrongKeys)
  func refused(mistake: Mistake) async throws {
    let (outcome, changes) = try await run(mistake.lines)
    #expect(outcome.status != 0 && changes == [] && outcome.errors.contains(mistake.advice), "\(outcome)")
    let repaired = try await run(mistake.repair)
    #expect(repaired.outcome.status == 0 && repaired.changes == mistake.changes, "\(repaired)")
  }

  @Test(
    "The prompt and a script store the same value",
    arguments: [
      (#"{"a": "$env", "b": "$who"}"#, #"{"a": "prod", "b": "a\"b"}"#),
      (#""{\"b\": \"$who\"}""#, #"{"b": "a\"b"}"#), (#"{"dir": "C:\\$env"}"#, #"{"dir": "C:\\prod"}"#),
      (#"{"\$schema": "x"}"#, #"{"$schema": "x"}"#), (#"{"ip": "$(POD_IP)"}"#, #"{"ip": "$(POD_IP)"}"#),
      ("<< E\na: \"C:\\\\$env\"\nE", "a: \"C:\\\\prod\"\n"),
      ("<< E\n$env \\$env\nE", "prod $env\n"), ("<< 'E'\n$env\nE", "$env\n"), ("<<- E\n\ta\n\tE", "a\n"),
      ("<<E\n{\"a\": \"$who\"}\n{\"b\": 1}\nE", "{\"a\": \"a\\\"b\"}\n{\"b\": 1}\n"),
      ("<<E\n  E\n${PORT:8080}\nE", "  E\n${PORT:8080}\n"), ("http://h/?a=1&b=2", "http://h/?a=1&b=2"),
      (">=1.2", ">=1.2"), ("Host(`a`)", "Host(`a`)"), (#"["\$(namespace)"]"#, #"["$(namespace)"]"#), ("5$", "5$"),
      ("'a\r\nb'\r", "a\nb"), ("\"a\r\nb\"\r", "a\nb"), ("{\r\n\"a\": 1\r\n}\r", "{\n\"a\": 1\n}"),
      ("$'a\\r\\n'\r", "a\r\n"),
    ], [Session.Mode.script, .prompt])
  func stored(example: (typed: String, value: String), mode: Session.Mode) async throws {
    let (outcome, changes) = try await run("put /k \(example.typed)\n", in: mode)
    #expect(outcome.status == 0 && changes == ["/k=\(example.value)"], "\(outcome)")
  }

  @Test(
    "A transaction's lines have variables",
    arguments: [
      "txn\nvalue(\"/n\") != \"$env\"\n\nput /k {\"a\": \"$who\"}\n\n",
      "txn <<E\n\nput /k \"{\\\"a\\\": \\\"$who\\\"}\"\n\nE", "txn put /k {\"a\": \"$who\"}; get /n",
    ])
  func transaction(lines: String) async throws {
    #expect(try await run(lines).changes == [#"/k={"a": "a\"b"}"#])
  }

  @Test("Only the prompt stores a document that names no known variable as written")
  func pastedDocument() async throws {
    let line = #"put /k {"$schema": "$remote_addr"}"#
    #expect(try await run(line, in: .prompt).changes == [#"/k={"$schema": "$remote_addr"}"#])
    #expect(try await run("put /k <<E\n\\$ $host\nE", in: .prompt).changes == ["/k=\\$ $host\n"])
    #expect(try await run(line).changes == [])
    #expect(try await run(":set strict on\n" + line, in: .prompt).changes == [])
    #expect(try await run(#"put /k {"a": "$env", "b": "$enw"}"#, in: .prompt).changes == [])
    #expect(try await run(#"put /k {"a": "$PATH"}"#, in: .prompt).changes == [])
  }

  @Test(
    "The error for an unset variable shows no part of a password",
    arguments: [
      "put /db/password Xy7$kQ9zLm2", "user add joe:Xy7$kQ9zLm2", "txn <<E\n\nput /db/password Xy7$kQ9zLm2\nE",
      "txn <<E\nvalue(\"/db/password\") = \"Xy7$kQ9zLm2\"\n\n\nE", #"put /k {"password": "$env$kQ9zLm2"}"#,
      "cd /secrets\nput db Xy7$kQ9zLm2", "let k = echo /db/password\nput $k Xy7$kQ9zLm2",
    ], [Session.Mode.script, .prompt])
  func password(line: String, mode: Session.Mode) async throws {
    let errors = try await run(line, in: mode).outcome.errors
    #expect(errors.contains("not a variable") && !errors.contains("kQ9") && !errors.contains("Xy7"), "\(errors)")
  }

  @Test(arguments: ["put /app/$unset/password hunter2", "txn put /db/password hunter2 ; put /db/host $unset"])
  func passwordBesideVariable(line: String) async throws {
    let errors = try await run(line).outcome.errors
    #expect(errors.contains("there is no variable unset") && !errors.contains("hunter2"), "\(errors)")
  }

  @Test(
    "A literal name costs a lookup only after a miss",
    arguments: [("del /dns/*", 1), ("del /dir/", 1), ("get /dns/*", 1), ("del /gone", 1), ("del /gone/", 2)])
  func literalNames(line: String, requests: Int) async throws {
    let stage = try Stage(on: EtcdNode.boot())
    await stage.run("put /dns/* 1\nput /dns/www 2\nput /dir/ 3\nput /dir/a 4")
    let outcome = await stage.run(line)
    #expect(outcome.status == 0 && outcome.requests.count == requests, "\(outcome)")
    await stage.session.end()
  }

  @Test(
    "With --keep-going, no line relies on a failed use, cd or let",
    arguments: [
      ("let env = get /none\nlet v = !echo \"a/$env\"\nput /k $v", []), ("use stagin\ndel /n", []),
      ("use $typo\ndel /n", []), ("time use stagin\nput /k 1", []),
      ("cd /t/a\ncd /t/$typo\ndel k\ndel -r .\ntxn del k\nput /k 1\ncd /t/b\ndel k", ["/k=1", "-/t/b/k"]),
      ("let env = get /none\nput /k $env\nlet env = echo a\nput /l $env", ["/l=a"]),
    ] as [(String, [String])])
  func keepGoing(lines: String, expected: [String]) async throws {
    let (outcome, changes) = try await run(":set keep-going on\n" + lines)
    #expect(outcome.status != 0 && changes == expected, "\(outcome)")
  }
}
