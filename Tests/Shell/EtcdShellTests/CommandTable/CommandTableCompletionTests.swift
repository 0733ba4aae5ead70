import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("What Tab inserts, and what etch prints, can be run as it is", .timeLimit(.minutes(10)))
struct CommandTableCompletionTests {
  /// The others wait for something outside the test, or read patterns of their own.
  private static let commands = Command.names {
    $0.keyParameter?.subject == .keys && $0.keyParameter?.use != .literal
      && !["await", "browse", "monitor", "keys", "hotkeys"].contains($0.name)
  }

  /// No key is also a directory.
  private static func keys(_ random: inout SeededGenerator) -> [String] {
    let shuffled = KeyCompletion.segments.shuffled(using: &random)
    let leaves = shuffled.dropFirst(4)
    return shuffled.prefix(4).flatMap { directory in
      leaves.shuffled(using: &random).prefix(2).map { "/k/\(directory)/\($0)" }
    }
  }

  @Test("If one name fits the gap, the completed line does what the original did", arguments: commands)
  func gaps(name: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make() &+ UInt64(name.utf8.reduce(0) { $0 + Int($1) }))
    let command = Command.named(name)
    let keys = Self.keys(&random)
    let directories = Set(keys.map { String($0[..<$0.lastIndex(of: "/")!]) }).sorted()
    let takesDirectory = command.keyParameter?.kind == .directory
    var checked = 0
    while checked < TestTier.count(everyday: 3, merge: 12) {
      let target = (takesDirectory ? directories : keys).randomElement(using: &random)!
      let home = ["", "/k/"].randomElement(using: &random)!
      let typed = Array(target.dropFirst(home.count))
      let start = Int.random(in: 1..<typed.count, using: &random)
      let end = Int.random(in: start...typed.count, using: &random)
      let (head, tail) = (String(typed[..<start]), String(typed[end...]))
      // At the end of a word, Tab completes one segment.
      if tail.isEmpty, typed[start...].contains("/") { continue }
      let fitting = (keys + directories + ["/k"]).filter { name in
        guard name.hasPrefix(home + head) else { return false }
        let rest = name.dropFirst(home.count + head.count)
        return tail.isEmpty ? !rest.contains("/") : rest.hasSuffix(tail)
      }
      guard fitting == [target], !tail.hasSuffix("/") else { continue }
      checked += 1

      let style = KeyCompletion.Style.allCases.randomElement(using: &random)!
      let line = command.line(key: style.quote + style.escaped(head) + "▏" + style.escaped(tail) + style.quote)
      let (tabbed, original) = (try await KeyCompletion.stage(keys), try await KeyCompletion.stage(keys))
      for stage in [tabbed, original] { await stage.run("cd \(home)") }
      let lines = await KeyCompletion.completions(of: line, on: tabbed)
      try #require(lines.count == 1, "\(line) in \(home): \(lines)")
      // Tab adds the slash of a directory.
      let whole = String(typed) + (takesDirectory && tail.isEmpty ? "/" : "")
      let expected = await original.run(command.line(key: "'\(KeyCompletion.Style.single.escaped(whole))'"))
      let outcome = await tabbed.run(lines[0])
      #expect(
        outcome.status == expected.status && command.steady(outcome.output) == command.steady(expected.output),
        "\(line) became \(lines[0]): \(outcome.errors)")
      #expect(try await tabbed.contents() == original.contents(), "\(line) became \(lines[0])")
      #expect(tabbed.session.viewpoint == original.session.viewpoint)
      for stage in [tabbed, original] { await stage.session.end() }
    }
  }

  @Test(
    "Typing goes on after Tab in the same quotes, and the line means what it does in a Unix shell",
    arguments: [["bash"]])
  func typingOn(like shell: [String]) async throws { try await KeyCompletion.checkTypingOn(like: shell) }

  @Test(
    "Every name and revision on the screen selects its key when it is pasted",
    arguments: [
      "ls -r /k", "find '*' /k", "get -r /k --keys-only", "grep -l port /k", "log -r /k", "diff -r /k 2",
      "watch -r /k --rev 3 &",
    ])
  func pasted(line: String) async throws {
    let keys = KeyCompletion.segments.map { "/k/\($0)" } + ["/k/d/"]
    let stage = try await KeyCompletion.stage(keys, isTerminal: true)
    var output = await stage.run(line).output
    if line.hasSuffix("&") {
      try await eventually {
        output += await stage.run("pwd").output
        return output.ranges(of: "PUT").count == keys.count
      }
    }
    var selected: Set<String> = []
    for row in output.split(separator: "\n") {
      // The first word that names a key, up to a space that no backslash or quote protects.
      guard let name = row.firstMatch(of: /^(?:\[1\] replayed PUT |--- |\+\+\+ )?('\/k[^']*'\S*|\/k(?:\\.|\S)*)/)?.1
      else { continue }
      let value = await stage.run("get --print-value-only \(name)").output
      #expect(value.hasPrefix("old ") == (name.hasSuffix("@2") && !name.hasSuffix(#"\@2"#)), "\(name): \(value)")
      selected.insert(String(value.trimmingPrefix("old ").trimmingPrefix("port ").dropLast()))
    }
    #expect(selected == Set(keys))
    await stage.session.end()
  }

  @Test(
    "Ordinary names get no quoting",
    arguments: [
      "/users/ann@example.com", "10.0.0.1:2379", "/a/b-c_d.e", "/k=v,w+x", "/漢字/", "a#b", "/(1)", "/a;b", "50%",
    ])
  func ordinary(name: String) { #expect(Quoting.name(name.utf8) == name) }

  @Test("Any bytes are read back as the same literal word")
  func anyName() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let alphabet = Array(" '\"\\$`*?[]{}|<>&;#@!/~=2a\n".utf8) + [0, 0xff]
    for _ in 0..<3000 {
      let name = (0..<Int.random(in: 1...5, using: &random)).map { _ in alphabet.randomElement(using: &random)! }
      let statement = try #require(
        try CommandTable.standard.parser.firstStatement(in: "get " + Quoting.name(name, isKey: true)))
      try #require(statement.words.map(\.bytes) == [Array("get".utf8), name], "\(Quoting.name(name))")
      let word = statement.words[1]
      #expect(word.sign == nil && word.attachedOperator == nil && !word.hasActiveWildcard && !word.endsInSemicolon)
    }
  }

  @Test(
    "Tab keeps the rest of the line, and offers what the argument names",
    arguments: [
      ("put /app/st▏/port 2", ["put /app/staging/port 2"]), ("put /app/ti▏meout", ["put /app/timeout"]),
      ("put /app/st▏/new 2", ["put /app/staging/new 2"]), ("put ▏/app/new 2", []),
      ("get /app/t▏im", ["get /app/timeout"]), ("get --pre▏/app", ["get --prefix /app"]), ("ge▏/app", ["get /app"]),
      ("get --pre▏app", ["get --prefix app"]), ("/app/ti▏xyz", []),
      ("get /app/st▏rt@2", ["get /app/staging/port@2"]), ("get /app/st▏/*", ["get /app/staging/*"]),
      ("get /app/ti▏; ls", ["get /app/timeout; ls"]), ("put '/app/ti▏ 5", ["put '/app/timeout' 5"]),
      ("put '/app/st▏", ["put '/app/staging/"]), ("get '/app/st▏'/", ["get '/app/staging'/"]),
      ("get '/app/st▏'/*", ["get '/app/staging'/*"]), ("put /app/\"st▏", ["put /app/\"staging/"]),
      ("put $'/app/st▏", ["put $'/app/staging/"]), ("get --order='AS▏", ["get --order='ASCEND'"]),
      ("txn if mod('/app/ti▏", ["txn if mod('/app/timeout')"]),
      ("lease revoke '0▏", ["lease revoke '0000000000000abc'"]),
      ("get /app/ti▏xyz", []), ("get --pre▏fix /app", ["get --prefix /app"]),
      ("txn if mod(/app/ti▏) = 1", ["txn if mod(/app/timeout) = 1"]), ("get /app/*/p▏", ["get /app/*/port"]),
      ("ls -l /app/ti▏", ["ls -l /app/timeout"]), ("cd /app/ti▏", []), ("find /app/ti▏", ["find /app/timeout"]),
      ("get /a | cat | put /app/ti▏", ["get /a | cat | put /app/timeout"]), ("revert /app/g▏", ["revert /app/gone"]),
      ("lock /locks/r▏ -- ./job", ["lock /locks/report -- ./job"]), ("elect /locks/r▏", ["elect /locks/report"]),
      ("get /app/ti▏|cat", ["get /app/timeout|cat"]), (#"get \-▏"#, []),
      ("role grant-permission r w▏", ["role grant-permission r write"]),
      ("locks /lo▏", ["locks /locks/"]), ("lock /locks/report/▏", []), ("get /locks/r▏", ["get /locks/report/"]),
    ])
  func examples(line: String, expected: [String]) async throws {
    let stage = try await lockedStage()
    await stage.run("del /app/gone")
    #expect(await KeyCompletion.completions(of: line, on: stage) == expected)
    await stage.session.end()
  }

  private func lockedStage() async throws -> Stage {
    let stage = try await KeyCompletion.stage(
      ["/app/staging/port", "/app/timeout", "/app/gone", "/h/[id]", "/h/i"], isTerminal: true)
    _ = try await stage.node.leaseGrant(.with { ($0.id, $0.ttl) = (0xabc, 600) })
    _ = try await stage.node.put(PutRequest("/locks/report/abc", lease: 0xabc))
    return stage
  }

  @Test(
    "Of more keys than the menu lists, Tab inserts only what all share",
    arguments: [(last: "job-2026-12-999", shared: "job-2026-12-"), ("job-2027", "job-202"), ("jx", "j")])
  func manyKeys(last: String, shared: String) async throws {
    let node = try await EtcdNode.boot(
      with: ((1000..<1150).map { "job-2026-12-\($0)" } + [last]).map { KeyValue($0.data, Data()) })
    let found = await Completer(waitingFor: CapturedSession(node, mode: .prompt).session).complete("get j", cursor: 5)
    #expect(found.note != nil && found.shared == shared)
  }

  @Test(
    "The prompt says when a name means something else than it seems to",
    arguments: [
      ("lock /locks/report/ true", "a different name than /locks/report"), ("locks /locks", "held"),
      ("locks /locks/report/", "held"), ("role add r; role grant-permission r read /app/", "add --prefix"),
      ("del '/app/*'", "without the quotes"), ("get '/app/*/port'", "without the quotes"),
      ("watch /h/[id] &", #"/h/\[id]"#),
      ("diff /app/ @2", "run: diff -r /app/ 2"), ("diff /app/ /ap/", "there are no keys under /ap/"),
      ("diff /app/timeout /x", "there is no key /x"), ("diff /app/ /etc/passwd", "diff --with FILE"),
      ("get /app/timeout;", "port /app/timeout"), ("cd /app; cd ..; put top 1", "created /top"),
      ("ls -l /locks/report", "TTL"),
      ("put job/abc '' --lease abc; cd /app; locks", "means another lock"),
      (#"put /h/i\@2 1; get /h/i@2"#, #"using the key /h/i\@2"#), ("role add 'a b'; role list", #"a\ b"#),
    ])
  func hints(line: String, text: String) async throws {
    let stage = try await lockedStage()
    let outcome = await stage.run(line)
    #expect((outcome.output + outcome.errors).contains(text), "\(outcome.output)\(outcome.errors)")
    await stage.session.end()
  }

  @Test("In a script, `cd ..` and `locks` keep their results")
  func scripts() async throws {
    let stage = try Stage(on: try await lockedStage().node)
    #expect(await stage.run("cd /app\ncd ..\npwd\nlocks /locks\nlocks /locks/report/").output == "/\n")
    await stage.session.end()
  }

  @Test("Before authentication is enabled, the prompt names the other clients that will be locked out")
  func lockedOut() async throws {
    let server = try await RealEtcd.start(.etch)
    let terminal = try PseudoTerminal.prompt(["--endpoints", server.clientURL])
    #expect(try terminal.run("auth enable").contains("root user does not exist"))
    _ = try terminal.run("user add root:secret")
    _ = try await etch("--endpoints", server.clientURL, "put", "/registry/a", "1")
    terminal.type("auth enable\r")
    try terminal.wait(for: "Every client without a user will be locked out, including the Kubernetes API")
  }
}
