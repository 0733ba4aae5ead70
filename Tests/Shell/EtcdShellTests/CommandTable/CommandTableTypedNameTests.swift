import EtcdAPI
import EtcdServer
import Foundation
import Platform
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("The text of a line decides which keys it means", .timeLimit(.minutes(5)))
struct CommandTableTypedNameTests {
  private static let segments = ["a", "b", "ab", "*", "a*", "?", "[ab]", "a@2", "a:b", "a b"]
  /// `keys`, `find` and `import` declare patterns, and the others wait for something outside the test.
  private static let commands = Command.names {
    $0.keyParameter != nil && $0.group != .auth
      && !["await", "browse", "monitor", "import", "find", "keys", "lock", "hotkeys"].contains($0.name)
  }

  private static func names(count: Int, _ random: inout SeededGenerator) -> [String] {
    let names = (0..<count).map { _ in
      let path = (0..<Int.random(in: 1...2, using: &random)).map { _ in segments.randomElement(using: &random)! }
      return (Bool.random(using: &random) ? "/k/" : "k/") + path.joined(separator: "/")
    }
    return Set(names).sorted()
  }

  private static func escaped(_ name: String, sparing spared: String = "") -> String {
    name.map { "*?[@ k".contains($0) && !spared.contains($0) ? "\\\($0)" : "\($0)" }.joined().replacing(
      "\\k", with: "'k'")
  }

  private func stage(_ keys: [String], _ mode: Session.Mode = .prompt) async throws -> Stage {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest(keys.map { .put($0, "port") }))
    return try Stage(on: node, mode: mode)
  }

  private enum KeyState: CaseIterable { case missing, present, leased, deleted }
  private enum Spelling: CaseIterable { case quoted, escaped, substituted }

  /// The results of a command, without the name of its key.
  private struct Effect: Equatable {
    let status: Int32
    let lineCount: Int
    let contents: [String]
  }

  private func effect(of command: Command, on key: String, _ state: KeyState, _ spelling: Spelling) async throws
    -> Effect
  {
    let neighbours = ["/k/a", "/k/ab", "/k/b/c", "k/a", "k/b"]
    let stage = try await stage(state == .missing ? neighbours : neighbours + [key, key + "/c"])
    if state == .deleted { _ = try await stage.node.deleteRange(.with { $0.key = key.data }) }
    if state == .leased {
      let lease = try await stage.node.leaseGrant(.with { $0.ttl = 3600 })
      _ = try await stage.node.put(PutRequest(key, "port", lease: lease.id))
    }
    await stage.run("let name = echo '\(key)'")
    let word =
      switch spelling {
      case .quoted: "'\(key)'"
      case .escaped: Self.escaped(key)
      case .substituted: "$name"
      }
    let outcome = await stage.run(command.line(key: word))
    let contents = try await stage.contents().map { "\($0.replacing(key, with: "KEY"))=\($1)" }
    await stage.session.end()
    return Effect(status: outcome.status, lineCount: outcome.output.count { $0 == "\n" }, contents: contents.sorted())
  }

  @Test(
    "A quoted, escaped or substituted name acts as a plain name does", arguments: TestTier.sample(commands, every: 2))
  func literal(name: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let command = Command.named(name)
    let root = Bool.random(using: &random) ? "/k/" : "k/"
    var hasSucceeded = false
    for state in KeyState.allCases {
      let plain = try await effect(of: command, on: root + "x", state, .quoted)
      if plain.status == 0 { hasSucceeded = true }
      for segment in TestTier.sample(Self.segments.dropFirst(3).shuffled(using: &random), every: 4) {
        let spelling = Spelling.allCases.randomElement(using: &random)!
        let special = try await effect(of: command, on: root + segment, state, spelling)
        #expect(special == plain, "\(root + segment), \(state), \(spelling)")
      }
    }
    #expect(hasSucceeded, "two failures would be alike for any name")
  }

  @Test("A watch of a quoted name sees that key's creation, and nothing else")
  func laterKey() async throws {
    let stage = try await stage(["/a"])
    let request = await stage.run("watch '/[ab]*@2' &").requests.first { $0.contains("WatchCreate") }
    #expect(request?.contains(#""/[ab]*@2""#) == true && request?.contains("range_end") == false)
    await stage.session.end()
  }

  @Test(
    "The prompt, a script with patterns and the C library select the same keys",
    arguments: ["get --keys-only", "ls -r", "grep -l port", "del -r", "rm -r"])
  func patterns(command: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let keys = Self.names(count: 40, &random)
    for pattern in Self.names(count: 10, &random) + ["/k/*"] where pattern.contains(where: "*?[".contains) {
      let expected = keys.filter { key in
        let parts = key.split(separator: "/", omittingEmptySubsequences: false)
        return parts.indices.contains { fnmatch(pattern, parts[...$0].joined(separator: "/"), FNM_PATHNAME) == 0 }
      }
      for mode in [Session.Mode.prompt, .script] {
        let stage = try await stage(keys + ["/k/"], mode)
        let outcome = await stage.run(":set patterns on\n\(command) \(Self.escaped(pattern, sparing: "*?["))")
        let deleted = Set(keys + ["/k/"]).subtracting(try await stage.contents().keys)
        let listed = outcome.output.split(separator: "\n").map(String.init).filter { $0.contains("k/") }
        #expect((deleted.isEmpty ? listed : deleted.sorted()) == expected, "\(pattern) in \(mode): \(outcome.errors)")
        await stage.session.end()
      }
    }
  }

  @Test("What Tab inserts selects exactly the key that it offered")
  func completion() async throws {
    let keys = (Self.segments + [""]).map { "/k/" + $0 }
    let stage = try await stage(keys)
    var found: [String] = []
    for candidate in await Completer(waitingFor: stage.session).complete("get /k/", cursor: 7).candidates {
      found += await stage.run("get --keys-only \(candidate.insertion)").output.split(separator: "\n").map(String.init)
    }
    #expect(found.sorted() == keys.sorted())
    await stage.session.end()
  }

  @Test("A typed get or put of an existing key takes one request, and a put of a new key two")
  func requests() async throws {
    let stage = try await stage(["/q", "web/q"])
    for (line, count) in [
      ("get /q", 1), ("get web/q", 1), ("put /q 1", 1), ("put web/q 1", 1), ("put /new 1", 2), ("put web/new -1", 2),
    ] {
      let outcome = await stage.run(line)
      #expect(outcome.status == 0 && outcome.requests.count == count, "\(line): \(outcome.requests)")
    }
    await stage.session.end()
  }

  @Test(
    "A mistake in a script gets a warning, and what may be intended only a note",
    arguments: [
      ("del /app/*/db", 128, ":set patterns on"), ("# nothing", 0, "contains no commands"),
      ("del -r /app --exclude secret", 128, "does not protect /app/secrets/db"),
      ("import backup.json --into /app --prune --exclude secret", 128, "does not protect /app/secrets/db"),
      (
        "export /app/ out.ndjson\nimport out.ndjson --strip /app --into /b --exclude /app/secrets", 128,
        "does not protect"
      ),
      ("cp -r /app /b --exclude tmp", 0, "note: --exclude tmp"), ("ls -r /app --exclude tmp", 0, "note: --exclude tmp"),
      ("let e = echo\nput /$e/a 1", 128, "a variable is empty"),
      ("let e = echo\nmv --prefix /app/ /$e/a/", 128, "a variable is empty"),
      ("let e = echo\nput $e/a 1", 0, "note: "), ("user add joe --interactive=false\ntwo words", 128, "first word"),
    ])
  func warnings(lines: String, status: Int32, text: String) async throws {
    let stage = try await stage(["/app/a", "/app/secrets/db"], .script)
    try stage.folder.write(#"{"a": "port"}"#, to: "backup.json")
    stage.session.change { $0.warningsAsErrors = .on }
    let before = try await stage.contents()
    let outcome = await stage.run(lines)
    #expect(outcome.status == status && outcome.errors.contains(text), "\(outcome.errors)")
    if status != 0 { #expect(try await stage.contents() == before) }
    await stage.session.end()
  }

  @Test(
    "Every format of export can be imported with warnings as errors",
    arguments: ["ndjson", "json", "yaml", "env", "folder"])
  func ownExport(format: String) async throws {
    let stage = try await stage(["/other"], .script)
    stage.session.change { $0.warningsAsErrors = .on }
    let outcome = await stage.run(
      #"""
      put /a/LINE $'x\n'
      put /a/LIST [1]
      put /a/ODD $' $x #y \\ `z`\r\n'
      put /a/LEASED 1 --ttl 1h
      export /a/ out.data --format \#(format) --strip /a
      import out.data \#(format == "folder" ? "" : "--format \(format)") --into /b
      """#)
    #expect(outcome.status == 0, "\(outcome.errors)")
    #expect(try await stage.contents().keys.count { $0.hasPrefix("/b/") } == 4)
    await stage.session.end()
  }

  @Test("A pasted etcdctl line pipes etcdctl's bytes")
  func pastedPipe() async throws {
    let stage = try await stage(["/cfg"])
    for (line, expected) in [("etcdctl get /cfg", "/cfg\nport\n"), ("get /cfg", "port")] {
      await stage.run("\(line) > out.txt")
      #expect(try stage.folder.read("out.txt") == expected)
    }
    await stage.session.end()
  }

  @Test("The echo and the history agree on secrets, and leave ordinary settings alone")
  func secrets() async throws {
    let stage = try await stage(["/a"], .script)
    stage.session.change { $0.echoes = true }
    await stage.run("let key = echo /db/password")
    let secret = ["/db/password --", "/db/password --ttl 60", "$key", "/secrets/db", "/apiKey", "/db_pass"]
    for words in secret + ["/svc/auth/replicas", "/bypass", "/max_tokens", "/private_ip", "/pass_host"] {
      let line = "put \(words) hunter"
      #expect(await stage.run(line).errors.contains("hunter") != secret.contains(words), "\(line)")
      #expect(
        SecretFinder(table: .standard, variables: stage.session.variables).holdsSecret(line)
          == secret.contains(words))
    }
    await stage.session.end()
  }

  @Test("A change to JSON with a secret names its fields, and a rounded ID needs consent")
  func secretFields() async throws {
    let stage = try Stage(on: EtcdNode.boot(), mode: .prompt, isTerminal: true)
    await stage.run(#"put /c {"port":80,"password":"hunter2","id":7301234567890123456}"#)
    let outcome = await stage.run("get /c | sed 's/80/81/; s/hunter2/hunter3/; s/123456}/124000}/' | put /c")
    #expect(
      outcome.errors.contains("rounded id") && outcome.output.contains("81"), "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("password ***") && !outcome.output.contains("hunter"))
    await stage.session.end()
  }
}
