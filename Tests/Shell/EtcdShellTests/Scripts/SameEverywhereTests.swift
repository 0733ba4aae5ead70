import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("A command behaves alike bare, after time or let, in an alias and after each", .timeLimit(.minutes(10)))
struct SameEverywhereTests {
  private static let secret = "Hunter2Xy"

  private static let sources = [
    "get /k", "get /k --print-value-only", "get /missing", "!echo 'a>b;c'", "put /n 1 < setup.etch",
  ]
  private static let programs = [
    "tr -d '>'", "cut -d';' -f1", "grep -E 'a|x'", "sed 's/a/$v  \"q\"/'", "sed \"s/a/$v/\"",
    "sed 's/a/password=\(secret)/'",
  ]
  private static let endings = ["", "", "put /out", "put /db/password", "put /out 1", "tee out.txt"]
  private static let commands = [
    "put /db/password \(secret)", "put /out {\"a\": \"$v\"}", "user add joe:\(secret)", "put /out $(date)", "$c /k",
    "get /k >> out.txt", "put /out 1;", "get /k --prefx", "del --prefix /$empty",
  ]

  private static func line(_ random: inout SeededGenerator) -> String {
    guard Int.random(in: 0..<3, using: &random) > 0 else { return commands.randomElement(using: &random)! }
    var line = sources.randomElement(using: &random)!
    let stages = programs.shuffled(using: &random).prefix(.random(in: 0...2, using: &random))
    for (index, stage) in (stages + [endings.randomElement(using: &random)!]).enumerated() where !stage.isEmpty {
      line += (index > 0 && Bool.random(using: &random) ? "|" : " | ") + stage
    }
    return line
  }

  private struct Result: Equatable {
    let hasFailed: Bool
    var output: String
    let keys: [String]
    let file: String?
    let isSecretEchoed: Bool
    let isSecretSaved: Bool
  }

  private func result(of lines: String) async throws -> Result {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest([.put("/k", "a>b;c"), .put("/one/item", "1")]))
    let stage = try Stage(on: node)
    stage.session.change { $0.echoes = true }
    stage.session.changeVariables {
      for (name, value) in ["v": "x", "c": "del", "empty": ""] { $0.setParameter(Array(value.utf8), as: name) }
    }
    let outcome = await stage.run(lines)
    let isHidden = Entry(lines, stage.session.translator, directory: []).holdsSecret
    let keys = try await node.range(RangeRequest(.all)).kvs.map { String(decoding: $0.key + $0.value, as: UTF8.self) }
    await stage.session.end()
    return Result(
      hasFailed: outcome.status != 0, output: outcome.output, keys: keys,
      file: try? String(contentsOfFile: stage.folder.file("out.txt"), encoding: .utf8),
      isSecretEchoed: outcome.errors.contains(Self.secret), isSecretSaved: lines.contains(Self.secret) && !isHidden)
  }

  @Test func generatedLines() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    var successCount = 0
    for _ in 0..<TestTier.count(everyday: 25, merge: 100, release: 400) {
      let line = Self.line(&random)
      let bare = try await result(of: line)
      if !bare.hasFailed { successCount += 1 }
      if line.contains("put /db/password") { #expect(!bare.isSecretEchoed && !bare.isSecretSaved, "\(line)") }
      // An alias for a `!` line needs quotes.
      let alias = line.hasPrefix("!") ? "a=\(Quoting.quoted(line.utf8))" : "a \(line)"
      for form in ["time \(line)", "alias \(alias)\na", "ls /one | each user \(line)", "!echo 1|each version \(line)"] {
        #expect(try await result(of: form) == bare, "\(form)")
      }
      var stored = try await result(of: "let r = \(line)")
      stored.output = bare.output
      #expect(stored == bare, "let r = \(line)")
    }
    #expect(successCount > 5)
  }

  @Test(
    "The secret in a pipeline or a loop is hidden, with or without spaces",
    arguments: [
      "ls /one | sort|each t put $t/password \(secret)", "!echo joe|each u user add $u:\(secret)",
      "get /k | sed 's/a/password=\(secret)/' | put /k",
      "ls /one | each k get $k | sed 's/1/password=\(secret)/'|put $k",
      "!echo \(secret) | put /db/password", "alias c get /k | env\nc DB_PASSWORD=\(secret) true",
      "alias k keys\nls /one | each k put $k/password \(secret)", "!echo \(secret) | each p put /db/password $p",
      "!echo \(secret) | each p user add joe:$p",
      "!echo \(secret) | each p get /k | sed \"s/a/password=$p/\" | put /k",
      "!echo \(secret) | each password put /db/x $password",
      "!env echo \(secret) | each p put /db {\"password\":\"$p\"}",
    ])
  func secrets(lines: String) async throws {
    let result = try await result(of: lines)
    #expect(!result.hasFailed && !result.isSecretEchoed && !result.isSecretSaved)
  }

  @Test(
    "The secret in a refused line is hidden",
    arguments: [
      "printf %s \(secret) | base64 | put /db/password", "ls /one | each k put $k/password a; \(secret)",
      "sudo etcdctl put /a && sudo etcdctl user add joe:\(secret)", "!echo \(secret) | each | put /db/password $p",
    ])
  func secretsInRefusedLine(line: String) async throws {
    let result = try await result(of: line)
    #expect(result.hasFailed && !result.isSecretEchoed && !result.isSecretSaved)
  }

  @Test(
    "A loop without a secret is kept, even if its variable has a command's name",
    arguments: [
      "user list | each user user grant-role $user reader", "ls /one | each user put $user/quota 100",
      "!echo a | each key get /secrets/$key",
    ])
  func harmlessLoop(line: String) async throws {
    let stage = try Stage(on: EtcdNode.boot())
    #expect(!Entry(line, stage.session.translator, directory: []).holdsSecret)
    await stage.session.end()
  }

  @Test(
    "`| put` stores a program's output, and nothing if the program fails",
    arguments: [
      ("!echo a | put /out", "a"), ("!printf 'a\\nb\\n' | put /out", "a\nb\n"), ("!(echo a; false) | put /out", nil),
      ("!true | put /out", nil), ("!false | cat | put /out", nil), ("del /k | put /out", nil),
      ("txn get /k | put /out", nil), ("get /k | cat - <<E\nusage: get KEY | put /out\nE", nil),
      ("get /k | cat - <<E | put /out\nmore\nE", nil),
    ] as [(String, String?)])
  func putAfterProgram(line: String, stored: String?) async throws {
    let result = try await result(of: line)
    #expect(result.hasFailed == (stored == nil))
    #expect(result.keys == ["/ka>b;c", "/one/item1"] + [stored.map { "/out" + $0 }].compactMap(\.self))
  }
}
