import TestSupport
import Testing

@Suite("A reviewer sees what a script changes, and decides about secrets", .timeLimit(.minutes(5)))
struct SecretPreviewTests {
  private let folder = TemporaryFolder()

  /// Returns both outputs of a script that runs after the seed.
  private func run(_ script: String, _ flags: String = "--dry-run", seed: String = "put /k earlier") async throws
    -> String
  {
    try folder.write(seed + "\n", to: "seed")
    try folder.write(script + "\n", to: "script")
    return try await folder.bash(
      """
      rm -rf data; etch --data-dir data -f seed >/dev/null 2>&1
      etch --data-dir data --strict -v DB_PASSWORD=plumtree7 \(flags) -f script 2>&1
      """
    ).text
  }

  private func changedLines(in preview: String) -> [String] {
    preview.split(separator: "\n").map(String.init).filter { $0.prefixMatch(of: /\+[^+]|-[^-]|[ ]/) != nil }
  }

  @Test(
    "A document shows its changed fields, and nothing else",
    arguments: [
      (#"{"pool":10,"host":"a","password":"x"}"#, #"{"pool":20,"host":"a","password":"x"}"#, "-pool: 10|+pool: 20"),
      ("# was abc\ndb:\n  password: x", "# was x\ndb:\n  password: y", "-db.password: ***|+db.password: ***"),
      ("auth:\n  enabled: true", "auth:\n  enabled: false", "-auth.enabled: true|+auth.enabled: false"),
      ("password: &p abc\nb: *p", "password: &p def\nb: *p", "-password: ***|+password: ***|-b: ***|+b: ***"),
      ("- name: TOKEN\n  value: a", "- name: TOKEN\n  value: b", "-[TOKEN].value: ***|+[TOKEN].value: ***"),
      (#"{"a":"abc"}"#, #"{"a":"Zq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1"}"#, "-a: ***|+a: ***"),
      ("[]", #"[{"key":"Zq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1","n":1}]"#, "+[***].key: ***|+[***].n: 1"),
      (#"{"pw":"x"}"#, #"{"pw":"x","oauth2ClientId":"web"}"#, "+oauth2ClientId: web"),
      (#"{"pw":"x"}"#, #"{"pw":"x","a":{"Zq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1":1}}"#, "-***|+***"),
      ("pw: 482913\nc: a", "pw: 482913\nc: cli -a 482913", "-c: ***|+c: ***"),
      ("a: 1\nd: {pw: x}", "a: 1\nd: {pw: x,y}", " ***|-***|+***"),
      ("kind: Secret\ndata: {a: b}", "kind: Secret\ndata: {a: c}", " ***|-***|+***"),
      ("e: [A_PASSWORD=plum77]\nc: a", "e: [A_PASSWORD=plum77]\nc: cli -a plum77", "-c: ***|+c: ***"),
      ("e: [A_PASSWORD=pl7m]\nc: a", "e: [A_PASSWORD=pl7m]\nc: cli -a pl7m", "-c: ***|+c: ***"),
      ("u: pg://a:plum77@dbhost1\nc: a", "u: pg://a:plum77@dbhost1\nc: -pplum77", "-c: ***|+c: ***"),
      ("u: pg://a:plum77@dbhost1\nc: a", "u: pg://a:plum77@dbhost1\nc: dbhost1", "-c: a|+c: dbhost1"),
      ("pw: x\na: run --password plum77", "pw: x\na: run --password plum77\nc: plum77", "+c: ***"),
      (#"{"pw":"x"}"#, #"{"pw":"x","env":["URL=https://h/Zq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1"]}"#, "+env[0]: ***"),
      ("pw=abc: 1\nb: 1", "pw=abc: 2\nb: 1", "-***|+***| ***"), ("pw=abc", #"{"a":"abc"}"#, "-***|+***"),
    ])
  func fields(old: String, new: String, expected: String) async throws {
    let preview = try await run("put -- /k '\(new)'", seed: "put -- /k '\(old)'")
    #expect(changedLines(in: preview).joined(separator: "|") == expected, "\(preview)")
  }

  @Test(
    "Only what comes from a secret is hidden",
    arguments: [
      ("let v = get /cfg | sed 's/.*://; s/}//'", "+1"), ("let v = get /cfg | cut -d '\"' -f 4", "+***"),
      ("let v = grep -o --no-filename 'plum[a-z]*' /cfg", "+***"), ("let v = get --prefix /many/ | wc -l", "+2200"),
    ])
  func parts(line: String, expected: String) async throws {
    let seed = [#"put /cfg {"password":"plumtree","pool":1}"#] + (0..<1100).map { "put /many/\($0) v" }
    let preview = try await run(
      line + "\nput /new $v", "--dry-run --run-let",
      seed: seed.prefix(line.contains("many") ? .max : 1).joined(separator: "\n"))
    #expect(changedLines(in: preview).map { $0.replacing(" ", with: "") } == [expected], "\(preview)")
  }

  @Test("Each key of a long here-document is traced to its own variables")
  func longDocument() async throws {
    let lines = (0..<2000).map { "k\($0): user\($0):$EMPTY_PASSWORD@host.$region" }.joined(separator: "\n")
    let script = """
      let region = get /k
      let short = get /db/password
      import - --into /a --format yaml <<E
      a: $short
      b: 8081
      \(lines)
      E
      """
    let preview = try await run(script, "--dry-run -v EMPTY_PASSWORD=", seed: "put /k eu\nput /db/password 808")
    #expect(changedLines(in: preview).prefix(2) == ["+***", "+8081"], "\(preview.prefix(500))")
  }

  @Test(
    "A document with a secret variable shows its other changes, unless the secret has become syntax",
    arguments: [
      ("a: old\nn: 1", "a: x$PW\nn: 2", "new", "-a: ***|+a: ***|-n: 1|+n: 2"),
      ("c: run old\nn: 1", "c: run\nn: 1\na: $PW", "new", "-c: ***|+c: run|+a: ***"),
      ("a: old\nn: 1", "b: $PW\nn: 1", "new", "+b: ***|-a: ***"),
      ("n: 1\nl: [p, old]", "n: 1\nl: [v, p, $PW]", "new", "-l[0]: ***|+l[0]: v|-l[1]: ***|+l[1]: p|+l[2]: ***"),
      ("a: old\nn: 1", "a: $PW\nn: '$PW'", "new #1", "-***|-***|+***|+***"),
      ("a: old\nn: 1", "$PW: $PW\nn: 1", "new", "-***|+***| ***"),
      ("pw: old\nn: 1", "pw: '$PW'\nn: 1", "", #"-pw: ***|+pw: """#),
      ("a: 482913\nn: 1", "a: '$PW'\nn: 2", "", #"-a: ***|+a: ""|-n: 1|+n: 2"#),
    ])
  func template(old: String, new: String, password: String, expected: String) async throws {
    let preview = try await run("put /k \"\(new)\"", "--dry-run -v 'PW=\(password)'", seed: "put /k '\(old)'")
    #expect(changedLines(in: preview).joined(separator: "|") == expected, "\(preview)")
  }

  @Test(
    "A document that is only deleted, moved or copied lists no fields",
    arguments: [
      "del /k", "mv /k /j", "cp /k /j", "let d = get /k\nput /j $d", "mv /k /i\nmv /i /j",
      "let d = del /k --prev-kv",
    ])
  func wholeDocument(script: String) async throws {
    let seed = "put /k 'password: x\nunknown: plum77'\nput /other 'password: y\nunknown: z'"
    let lines = changedLines(in: try await run(script, seed: seed))
    #expect(!lines.isEmpty && lines.allSatisfy { $0.dropFirst() == "***" }, "\(lines)")
  }

  @Test(
    "A copy over a document lists the names that a put would list, without values",
    arguments: ["cp /k /other", "mv /k /other", "let d = get /k\nput /other $d", "get /k | put /other"],
    [
      ("password: x\nhost: plum77\nn: 1", "-password: ***|+password: ***|-host: ***|+host: ***"),
      ("password: x\nZq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1: 1", "***"), ("password: y\nhost: a\nn: 1\nl: [plum77]", "+l[0]: ***"),
    ])
  func copiedDocument(script: String, example: (source: String, expected: String)) async throws {
    let preview = try await run(script, seed: "put /k '\(example.source)'\nput /other 'password: y\nhost: a\nn: 1'")
    let fields = changedLines(in: preview).filter { $0.dropFirst() != "***" }.joined(separator: "|")
    #expect(fields == (example.expected == "***" ? "" : example.expected) && !preview.contains("plum77"), "\(preview)")
  }

  @Test(
    "The source of a value that is written to a secret name is hidden too",
    arguments: [
      "mv /k /db/password", "cp /k /db/password\ndel /k", "let p = get /k\nput /db/password $p\ndel /k",
      "let p = get /k\nlet q = echo $p\ntxn put /db/password $q\nput /j $p", "get /k | put /db/password\ndel /k",
      "mv /k /j\nmv /j /db/password", "cp /k /j\ncp /k /db/password", "mv -r /d /secrets",
      "put /db/password $NEW\nput /j $NEW", "put /db/password \"$NEW\"\nassert value(/other) = $NEW",
      "put /passwords/bob $NEW\nput /j $NEW", "put /secrets/token $NEW\nput /j $NEW",
    ])
  func source(script: String) async throws {
    let seed = "put /k earlier\nput /d/k earlier\nput /other 1"
    let preview = try await run(script, "--dry-run -v NEW=earlier", seed: seed)
    #expect(preview.contains("***") && !preview.contains("earlier"), "\(preview)")
  }

  @Test(
    "An error shows the start of a commit hash, but no stored value that may be a password",
    arguments: [
      ("9f3a1c7e5b2d48f6a0c9e1b7d3f5a8420a1b2c3d", "/web/version", true),
      ("9f3a1c7e5b2d48f6a0c9e1b7d3f5a8420a1b2c3d", "/j", true),
      ("2db74838-748e-47f7-8eea-3bb2339b473a", "/web/version", false),
      ("Zq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1", "/web/version", false),
      ("9f3a1c7e5b2d48f6a0c9e1b7d3f5a8420a1b2c3d", "/api_token", false), ("requirepass plum77", "/j", false),
    ])
  func appearance(value: String, key: String, isShown: Bool) async throws {
    let text = try await run(
      "let want = get /k\nassert value(\(key)) = $want", "", seed: "put /k '\(value)'\nput \(key) 1.4.2")
    #expect(text.contains(value.prefix(7)) == isShown && (!isShown || text.contains("1.4.2")), "\(text)")
    #expect(!text.contains(value.prefix(8)), "\(text)")
  }

  @Test(
    "A copy of a value that merely looks generated is as hidden in errors as its source",
    arguments: [
      "cp /mon/datadog /app/id\nassert value(/app/id) = x", "let t = get /mon/datadog\nlease revoke $t",
      "let t = get /mon/datadog\nput /app/id $t\nassert value(/app/id) = x",
    ])
  func generatedCopy(script: String) async throws {
    let text = try await run(script, "", seed: "put /mon/datadog 9f3a1c7e5b2d48f6a0c9e1b7d3f5a842")
    #expect(text.contains("***") && !text.contains("9f3a1c7e"), "\(text)")
  }

  @Test("A variable that is written below /secrets/ is hidden elsewhere too, like a value from there")
  func secretDirectory() async throws {
    let script = "put /app/secrets/region $r\nput /app/url https://$r.example.com\nmv /app/secrets/db /app/db"
    let preview = try await run(script, "--dry-run -v r=eu-west-1", seed: "put /app/secrets/db plum77")
    #expect(changedLines(in: preview) == ["+***", "-***", "+***", "+***"], "\(preview)")
  }

  @Test("A secret stays hidden through a move of too many keys to trace each, and the copies after it")
  func largeMove() async throws {
    let seed = (0..<1100).map { "put /secrets/k\($0) plum77" }.joined(separator: "\n")
    let preview = try await run(
      "mv -r /secrets /old\nmv /old/k999 /a\nmv /a /b\nlet v = get /old/k998\nput /c x$v", seed: seed)
    #expect(preview.contains("+++ /b") && !preview.contains("plum77"), "\(preview.suffix(500))")
  }

  @Test("A script that begins with its own login password doesn't print it")
  func ownPassword() async throws {
    let server = try await RealEtcd.start(.etch)
    defer { server.kill() }
    let output = try await folder.bash(
      "echo rootpw | ETCDCTL_PASSWORD=rootpw etch --endpoints \(server.clientURL) --user root --echo 2>&1")
    #expect(output.text.contains("may be a password") && !output.text.contains("rootpw"), "\(output)")
  }

  @Test(
    "A value that is hidden for its directory stays hidden elsewhere",
    arguments: ["let p = get /auth/admin\nassert value(/k) = $p", "cp /auth/admin /k\nassert value(/k) = x"])
  func topic(script: String) async throws {
    let text = try await run(script, "", seed: "put /auth/admin plum77\nput /k 1")
    #expect(text.contains("***") && !text.contains("plum77"), "\(text)")
  }

  @Test(
    "A document that is read and then changed lists its fields",
    arguments: [
      "let d = get /k | sed s/1/2/\nput /k $d", "let d = get /k\nlet e = !echo \"$d\" | sed s/1/2/\nput /k $e",
      "let d = get /k\ntxn if value(/k) = $d then put /k 'pw: x\nn: 2'",
      "let n = get /two\nput /k \"pw: x\nn: $n\"",
    ])
  func editedDocument(script: String) async throws {
    let preview = try await run(script, "--dry-run --run-let", seed: "put /k 'pw: x\nn: 1'\nput /two 2")
    #expect(changedLines(in: preview) == ["-n: 1", "+n: 2"], "\(preview)")
  }

  @Test(
    "The heading says what changed besides the fields",
    arguments: [
      ("a: 1\npw: x", "format changed from JSON to YAML"),
      ("a: 2\npw: x", "changed fields; format changed from JSON to YAML"),
      (#"{"pw":"x","a":1}"#, "order of fields changed"),
      (#"{"a": 1, "pw": "x"}"#, "only comments or formatting changed"),
    ])
  func heading(new: String, expected: String) async throws {
    let preview = try await run("put /k '\(new)'", seed: #"put /k {"a":1,"pw":"x"}"#)
    #expect(preview.contains("@@ \(expected) @@"), "\(preview)")
  }

  @Test(
    "An empty value is visible, and an empty secret variable hides only the value that it replaces",
    arguments: [
      ("put /k $PW", "-***|+"), ("put /k user=joe,$PW", "-***|+user=joe,"), ("put /pw ''", "-***|-***|+"),
      ("put /blank/pw x", "-|+***"), ("let a = echo x$PW\nput /k $a", "-***|+x"),
      ("cp /k /old\nput /k $PW", "-***|+|+***"), ("set /k x$PW", "-***|+x"),
      ("import - --into / --format yaml <<E\nk: x$PW\nn: 2\nE", "-***|+x|-1|+2"),
    ])
  func empty(script: String, expected: String) async throws {
    let seed = "put /k earlier\nput /pw 'a\nb'\nput /blank/pw ''\nput /n 1"
    let lines = try await run(script, "--dry-run -v PW=", seed: seed).split(separator: "\n")
    #expect(lines.filter { $0.prefixMatch(of: /[+-](?![+-])/) != nil }.joined(separator: "|") == expected, "\(lines)")
  }

  @Test(
    "A variable that is named *_KEY is hidden in every format",
    arguments: ["SORT_KEY=name", "API_KEY=name", "STRIPE_KEY_LIVE=name", "DB_KEY=Summer-2026"])
  func keyVariable(assignment: String) async throws {
    let name = assignment.split(separator: "=")[0]
    let put = "put /k $\(name)"
    #expect(try await run(put, "-v \(assignment) --dry-run -w ndjson").contains(#""value":"***""#))
    #expect(try await run("set /k $\(name)\nrm /k", "-v \(assignment)") == "***\nPrevNode.Value: ***\n")
    #expect(changedLines(in: try await run(put, "-v \(assignment) --dry-run")) == ["-***", "+***"])
    #expect(try await run("sleep $\(name)", "-v \(assignment)").contains(#""***""#))
  }

  @Test("The saved output of explain is as secret as its variables")
  func savedExplanation() async throws {
    #expect(try await run("let x = explain put /a $DB_PASSWORD\nset /b $x", "") == "***\n")
    #expect(try await run("let x = explain put /a $PORT\nset /b $x", "-v PORT=8080").contains("8080"))
  }

  @Test("Generated documents show exactly the fields that a flat model says have changed")
  func generatedDocuments() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let names = ["pool", "host", "password", "api_key"]
    var scripts = ["", ""]
    var expected: [String] = []
    for number in 0..<TestTier.count(merge: 100) {
      let models = scripts.map { _ in names.map { _ in [nil, "va", "vb"].randomElement(using: &random)! } }
      for (side, model) in models.enumerated() {
        let fields =
          [("token", "t")]
          + zip(names, model).compactMap { name, value in value.map { (name, "\($0)\(name.count)\(name.prefix(1))") } }
        let order = fields.shuffled(using: &random)
        let json = "{\"s\(number)\":{" + order.map { "\"\($0)\":\"\($1)\"" }.joined(separator: ",") + "}}"
        let yaml = "s\(number):" + order.map { "\n  \($0): \($1) # \($1)" }.joined()
        scripts[side] += "put /\(number) '\(Bool.random(using: &random) ? json : yaml)'\n"
        for (index, name) in names.enumerated() where models[0][index] != models[1][index] {
          guard let value = fields.first(where: { $0.0 == name })?.1 else { continue }
          expected.append("\(side == 0 ? "-" : "+")s\(number).\(name): \(index < 2 ? value : "***")")
        }
      }
    }
    #expect(changedLines(in: try await run(scripts[1], seed: scripts[0])).sorted() == expected.sorted())
  }

  @Test(
    "Neither a value from a secret variable nor the one that it replaces is printed unasked",
    arguments: [
      #"put /k "use $DB_PASSWORD""#, "set /k $DB_PASSWORD", "put /k <<E\na: $DB_PASSWORD\nE",
      "put /t $DB_PASSWORD\nmv /t /k",
      "txn put /k $DB_PASSWORD", "txn\n\nput /k $DB_PASSWORD\n\n", "let a = echo x$DB_PASSWORD\nput /k $a",
      "let a = !echo $DB_PASSWORD\nput /k $a", "put /t $DB_PASSWORD\nlet a = get /t\nput /k $a",
      "etcdctl put /k \"$DB_PASSWORD\"", "assert value(/k) = $DB_PASSWORD", "assert number(/k) = $DB_PASSWORD",
      "txn\nvalue(\"/k\") = \"$DB_PASSWORD\"\n\n\nfail", "set /k 1 --swap-with-value $DB_PASSWORD",
      "sleep $DB_PASSWORD",
      "import - --into / --format yaml <<E\nk: $DB_PASSWORD\nE", "let a = set /t $DB_PASSWORD\nput /k $a",
      "diff --with - --into / --format yaml <<E\nk: $DB_PASSWORD\nE",
      "cd /app\ndiff --with - --into / --format yaml <<E\nk: $DB_PASSWORD\nE",
      "put /t/u $DB_PASSWORD\nlet a = get --prefix /t/ --print-value-only\nput /k $a",
    ])
  func variables(script: String) async throws {
    for flags in ["--echo", "-w ndjson"] {
      let text = try await run(script, "--dry-run --run-let \(flags)")
      #expect(text.contains("***") && !text.contains("plumtree7") && !text.contains("earlier"), "\(text)")
    }
    #expect(try await run(script, "--dry-run --run-let --show-secrets").contains("plumtree7"))
  }

  @Test(
    "Only secrets are masked: other values, names and requested results stay exact",
    arguments: [
      ("put /k $DB_PASSWORD\nput /user plumtree7", "--dry-run", "+plumtree7"),
      ("get /$DB_PASSWORD", "", "(/plumtree7)"),
      ("put /k $DB_PASSWORD\nget /k", "", "plumtree7"), ("echo $DB_PASSWORD", "", "plumtree7"),
      ("set /k $LOCK_KEY", "-v LOCK_KEY=/lock", "/lock"),
      ("assert --fails assert \"value(/$DB_PASSWORD) = 5\"\nput /$DB_PASSWORD 6", "--dry-run", "+6"),
      ("put /k AmazonS3ReadOnlyAccess", "--dry-run", "+Amazon"),
      ("set /k $SECRET_KEY", "-v SECRET_KEY=ab/cd", "***"), ("set /k $U", "-v 'U=user=a password=p@ss'", "***"),
      ("put /c {\"a\":\"$PW\",\"b\":\"$DB_PASSWORD\"}\nassert value(/c) != $PW", "--dry-run -v PW=xyz", "+***"),
      ("import - --into / --format yaml <<E\na: $DB_PASSWORD\nb: p\nE", "--dry-run", "+p\n"),
      ("import - --into / --format yaml <<E\na: $PW\nE", #"--dry-run -v PW=$'abc\r'"#, "+***"),
      ("put /pw abc\nmv /pw /j\nrm /j", "", "PrevNode.Value: ***"),
      ("cp /k /j\nput /k $DB_PASSWORD\nrm /j", "", "PrevNode.Value: ***"),
      ("put /pw abc\nlet a = get /pw\nset /j x$a", "", "\n***"),
      ("set /k x$PW\nrm /k", "-v PW=", "x\nPrevNode.Value: x"),
      ("put /pw abc-d\nlet a = get /pw\nset /j/$a $a --swap-with-index 9", "", "(/j/abc-d)"),
      ("put /secrets/a x\ncp -r /secrets /app\nput /app/port 80", "--dry-run", "+80"),
      ("put /secrets/a x\nlet a = ls /secrets\nput /j $a", "--dry-run", "+/secrets/a"),
      ("put /k $PW", "--dry-run -w ndjson -v PW=", #""value":"","#),
      ("put /web.env URL=https://h/Zq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1", "--dry-run", "+***"),
      ("put /build_id Zq7Lm2Vx9Rt4Kp8Wn3Bc6Hd1==", "--dry-run", "+Zq7"),
      ("cp /k /db/password\nrm /k", "", "PrevNode.Value: ***"), ("put /pw $A\nset /j $A", "-v A=abc", "\n***"),
      ("put /pw \"x$A\"\nput /j $A", "--dry-run -v A=abc", "+abc"),
      ("put /a true\ncp /a /use_password", "--dry-run", "+true"),
      ("put /k $TOKEN_TTL", "--dry-run -v TOKEN_TTL=60", "+60"),
      ("put /k $BUILD", "--dry-run -v BUILD=9f3a1c7e5b2d48f6a0c9e1b7d3f5a8420a1b2c3d", "+9f3a"),
      ("put /c $CONFIG", #"--dry-run -v 'CONFIG={"pool":1,"pw":"x"}'"#, "+pool: 1"),
      (#"put /c {"pw":"abc"}"#, "--dry-run -w ndjson", #""value":"***""#),
      ("put /REDIS_KEY_PREFIX shop", "--dry-run -w ndjson", "shop"),
      ("put /password abc", "--echo --show-secrets", "+ put /password abc"),
      ("put /db postgres://a:b@c", "--echo --show-secrets", "a:b@c"),
      ("user add joe:abc", "--echo --show-secrets", "joe:***"), ("login joe x abc", "--show-secrets", #""***""#),
      ("set /k 1 --swap-with-value green", "", "[green != earlier]"),
      ("assert --fails-with '= green' assert value(/auth/color) = green\necho passed", "", "passed"),
      ("put /pw abc\nassert --fails-with 'x != abc' set /pw 1 --swap-with-value x\necho passed", "", "passed"),
    ])
  func exact(script: String, flags: String, expected: String) async throws {
    let text = try await run(script, flags)
    #expect(text.contains(expected), "\(text)")
  }

  @Test(
    "A message about an imported file gives the line, but not its password",
    arguments: ["pw: !plum0777", "pw: *plum0777", "pw:plum0777", "pw plum0777", "l: [{pw: 0777}]"])
  func importedFile(line: String) async throws {
    try folder.write("a: 1\n\(line)\nb: 2\n", to: "a.yaml")
    let text = try await run("import a.yaml --into /app", "")
    #expect(text.contains("line 2") && !text.contains("0777"), "\(text)")
  }

  @Test("The prompt names the flag once, and the flag doesn't affect the history")
  func prompt() throws {
    let terminal = try PseudoTerminal.run(Program.etch, arguments: [], environment: ["HOME": folder.path])
    _ = try terminal.run("put /db/password hunter2 --show-secrets")
    #expect(try terminal.run("ls -l /db").contains("add --show-secrets"))
    #expect(try !terminal.run("ls -l /db").contains("add --show-secrets"))
    #expect(try terminal.run("ls --show-secrets -l /db").contains("hunter2"))
    let history = try folder.read(".etch_history")
    #expect(history.contains("--show-secrets") && !history.contains("hunter2"))
  }
}
