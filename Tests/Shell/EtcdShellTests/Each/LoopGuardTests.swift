import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellTestSupport

/// Crosses each listing in the command table with each command that writes, and with each guard.
@Suite("A loop has the guards of its commands", .timeLimit(.minutes(15)))
struct LoopGuardTests {
  private static let secret = "Zq7wXk29pLmport"
  private static let keys = ["/t/a/port", "/t/b/port", "/t/secrets/port", "/t/b/password/port"]

  /// Each listing of `directory`, with the switch that it needs for `each`.
  private static func listings(of directory: String) -> [(line: String, hasKeys: Bool)] {
    CommandTable.standard.commands.compactMap { command in
      guard let listsItems = command.listsItems else { return nil }
      let switches = [""] + command.flags.filter { $0.kind == .bool }.map { "--\($0.name)" }
      let scope = command.keyParameter?.namesMany == false ? " --prefix" : ""
      let lines = switches.map { command.line($0 + scope, key: directory) }
      let line = lines.first { line in
        let parsed = try? CommandTable.standard.parse(line.split(separator: " ").map { Word(String($0)) })
        return parsed.map { listsItems($0.flags) } == true
      }
      return (line!, command.keyParameter != nil)
    }
  }

  /// The commands that change keys, leases, users or roles, and need no input.
  private static let writers = Command.names { command in
    let changesKeys = command.effects.contains(.writesKeys) && command.keyParameter != nil && command.name != "edit"
    let takesName = [.lease, .user, .role].contains(command.parameters.first?.kind) && command.minimumWords == 1
    return changesKeys || (takesName && ["delete", "revoke"].contains { command.name.hasSuffix($0) })
  }

  /// The remaining commands that write, each with an example of one line.
  private static let otherWriters = Command.staged.compactMap { command -> String? in
    guard command.effects.writes, !writers.contains(command.name) else { return nil }
    return command.examples.first { command.isRun(by: $0) && !$0.contains("\n") } ?? command.line(key: "/t/a/port")
  }

  /// The forms of a writer for the item `$k`: for one key, and for a directory.
  private static func bodies(of name: String) -> [String] {
    let command = Command.named(name)
    guard command.keyParameter != nil else { return ["\(name) $k"] }
    let revision = name == "revert" ? " --rev 2" : ""
    return ([""] + (command.hasSwitch("recursive") ? ["-r"] : [])).map {
      command.line($0 + revision, key: "$k", target: "/copy$k")
    }
  }

  /// The loop with `each`, and one of the other ways to write it.
  private static func loops(over listing: String, _ body: String) -> [String] {
    let blocks = [body, "if [ -n \"$k\" ]; then\n\(body)\nfi", "false || \(body)"]
    return ["\(listing) | each k \(body)"]
      + TestTier.sample(blocks, every: 3, for: listing + body).map { "for k in $(\(listing)); do\n\($0)\ndone" }
  }

  private struct Result: Equatable {
    var hasFailed: Bool
    var showsSecret: Bool
    var state: [String]
  }

  /// Runs lines on keys that have a history, a lease and a secret.
  private func run(_ lines: String, _ configure: (inout Settings) -> Void = { _ in }) async throws -> Result {
    let stage = try Stage(on: EtcdNode.boot())
    _ = try await stage.node.txn(TxnRequest(Self.keys.map { .put($0, "first") }))
    await stage.run(
      "txn " + Self.keys.map { "put $key \(Self.secret)".replacing("$key", with: $0) }.joined(separator: "; "))
    await stage.run(
      "snapshot save backup.db\nput /t/a/port port --ttl 600\nput /t/b/port port\nuser add u:p\nrole add r")
    stage.session.change(configure)
    stage.session.changeVariables { $0.setParameter([], as: "empty") }
    let outcome = await stage.run(lines)
    let kvs = try await stage.node.range(RangeRequest(.all)).kvs
    var state = kvs.map { String(decoding: $0.key + "=".utf8 + $0.value, as: UTF8.self) + ($0.lease == 0 ? "" : "~") }
    state += try await stage.node.userList(.init()).users + stage.node.roleList(.init()).roles
    await stage.session.end()
    return Result(
      hasFailed: outcome.status != 0, showsSecret: (outcome.output + outcome.errors).contains(Self.secret), state: state
    )
  }

  /// The lines that do the loop's work one by one.
  private func unrolled(_ listing: String, _ body: String) async throws -> String {
    let stage = try Stage(on: EtcdNode.boot())
    _ = try await stage.node.txn(TxnRequest(Self.keys.map { .put($0, "port") }))
    await stage.run("lease grant 600\nuser add u:p\nrole add r")
    let items = await stage.run("\(listing) | each k echo $k").output.split(separator: "\n")
    await stage.session.end()
    #expect(!items.isEmpty, "\(listing)")
    return items.map { body.replacing("$k", with: $0) }.joined(separator: "\n")
  }

  @Test("Each command with --exclude has --exclude-optional too")
  func optionalExclusions() {
    func names(with flag: String) -> [String] { Command.names { $0.flags.contains { $0.name == flag } } }
    #expect(names(with: "exclude") == names(with: "exclude-optional"))
  }

  @Test("An empty variable or a misspelt exclusion stops it, and an excluded key stays", arguments: writers)
  func selection(name: String) async throws {
    let untouched = try await run("echo")
    for body in Self.bodies(of: name) {
      func loops(over listing: String) -> [String] {
        Self.loops(over: listing, body) + ["for k in $(\(listing)); do r=$(\(body)); done"]
      }
      let wrongLists =
        Self.listings(of: "/t/$empty").filter(\.hasKeys).map(\.line)
        + Self.listings(of: "/t/").filter(\.hasKeys).map { $0.line + " --exclude secrts" }
      for loop in wrongLists.flatMap(loops) {
        let result = try await run(loop)
        #expect(result.hasFailed && result.state == untouched.state, "\(loop)")
      }
      for (listing, _) in Self.listings(of: "/t/").filter(\.hasKeys) {
        for loop in loops(over: "\(listing) --exclude password | cat") {
          let state = try await run(loop).state
          #expect(state.filter { $0.contains("password") } == ["/t/b/password/port=\(Self.secret)"], "\(loop)")
        }
      }
    }
  }

  @Test("A mode that holds back any other write does so in a loop too", arguments: otherWriters)
  func otherWrites(body: String) async throws {
    let modes: [(inout Settings) -> Void] = [
      { $0.writes = .dryRun() }, { $0.writes = .atomic }, { $0.isReadOnly = true },
    ]
    for (index, mode) in modes.enumerated() {
      let expected = try await run(body, mode)
      for (listing, _) in TestTier.sample(Self.listings(of: "/t/"), every: 4, for: body) {
        for loop in Self.loops(over: listing, body) {
          #expect(try await run(loop, mode) == expected, "\(loop) in mode \(index)")
        }
      }
      let substituted = try await run("r=$(\(body))", mode)
      let allowedStates = [expected.state, try await run("echo", mode).state]
      #expect(allowedStates.contains(substituted.state) && !substituted.showsSecret, "\(body) in mode \(index)")
    }
  }

  @Test("It is refused, hidden and undone like its commands in every mode", arguments: writers)
  func modes(name: String) async throws {
    let modes: [(inout Settings) -> Void] = [
      { _ in }, { $0.writes = .dryRun() }, { $0.writes = .atomic }, { $0.isReadOnly = true },
    ]
    let untouched = try await run("echo")
    let hasKeys = Command.named(name).keyParameter != nil
    let listings = Self.listings(of: "/t/").filter { $0.hasKeys == hasKeys && $0.line != "member list" }
    for body in Self.bodies(of: name) {
      for (listing, _) in TestTier.sample(listings, every: 3, for: name) {
        let lines = try await unrolled(listing, body)
        for (index, mode) in modes.enumerated() {
          let expected = try await run(lines, mode)
          for loop in Self.loops(over: listing, body) {
            let actual = try await run(loop, mode)
            #expect(actual == expected, "\(loop) in mode \(index)")
            guard index == 0, hasKeys, !actual.hasFailed, actual.state != untouched.state else { continue }
            #expect(try await run("\(loop)\nundo").state == untouched.state, "undo of \(loop)")
          }
        }
      }
    }
  }
}
