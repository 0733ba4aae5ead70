import EtcdServer
import Foundation
import ShellOutput
import Testing

@testable import EtcdShell
@testable import Scripting
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Names and values from a server", .timeLimit(.minutes(3)))
struct ConsoleControlSequenceTests {
  /// A colour, a title, and the one-character form of a control sequence.
  private static let text = "u\u{1b}[45mX\u{1b}]0;t\u{7}\u{9b}2J\rZ"
  private static let (name, key) = (Quoting.quoted(text.utf8), Quoting.quoted("/d/\(text)".utf8))

  private func node() async throws -> EtcdNode {
    var configuration = NodeConfiguration.inMemory
    configuration.name = Self.text
    let etcd = try EtcdNode.boot(configuration)
    _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 600) })
    let (name, key) = (Self.name, Self.key)
    let session = CapturedSession(etcd).session
    let lines = """
      put \(key) old\(name)
      put \(key) \(name) --lease 7
      put \(key)/7 '{"\\u001b[45m":"\\u009b"}' --lease 7
      user add \(name) --no-password
      role add \(name)
      role grant-permission \(name) read \(key)
      user grant-role \(name) \(name)
      """
    try await session.run(lines: lines)
    return etcd
  }

  /// Every command that only reads, with words that lead it to those names.
  private static var lines: [String] {
    let reading = CommandTable.standard.commands.filter {
      $0.effects.isSubset(of: .readsKeys) && [.anywhere, .remote].contains($0.place)
    }
    let fromTable = reading.compactMap { command -> String? in
      let words = command.parameters.filter { !$0.isOptional || $0.kind == .directory }.map { parameter -> String? in
        switch parameter.kind {
        case .key, .pastKey: key
        case .directory: "/d"
        case .user, .role: name
        case .lease: "7"
        case .text: "u"
        case .choice(let words): words[0]
        default: nil
        }
      }
      // These would wait.
      if words.contains(nil) || ["await", "hotkeys", "health"].contains(command.name) { return nil }
      return ([command.name] + words.compactMap(\.self)).joined(separator: " ")
    }
    return fromTable + [
      "get --prefix /d/", "export /d/", "ls -l /d", "ls -r /d", "log --prefix /d/", "diff --prefix /d/ 2",
      "lease list -l", "lease timetolive 7 --keys", "user get \(name) --detail", "await \(key) --rev 2",
      "del --prefix /d/ --dry-run", "mv --prefix /d/ /e/ --dry-run", "revert \(key) --dry-run",
      "txn get \(key)", "let v = get \(key)\necho $v\nlet v\nlet", "put \(key) x --if-absent", "get \(key)x",
      "cd \(key)\npwd", "user add \(name) --no-password", "health 100ms",
    ]
  }

  @Test("They never reach a terminal as control sequences", arguments: OutputFormat.allCases)
  func terminal(format: OutputFormat) async throws {
    let etcd = try await node()
    var shown = 0
    for line in Self.lines {
      let captured = CapturedSession(etcd, isTerminal: true, isRemote: true)
      captured.session.change { ($0.format, $0.keepsGoing) = (format, true) }
      _ = try await ScriptRunner(session: captured.session, reader: ScriptReader(name: "-", text: Array(line.utf8)))
        .run()
      let text = captured.sink.output + captured.sink.errors
      #expect(!text.unicodeScalars.contains { "\u{1b}\u{7}\u{9b}\r".unicodeScalars.contains($0) }, "\(line)")
      if text.contains("45mX") { shown += 1 }
    }
    #expect(shown > (format == .simple ? 30 : 5))
    await etcd.close()
  }

  @Test("A pipe gets them as they are")
  func pipe() async throws {
    let captured = CapturedSession(try await node())
    let script = ScriptReader(name: "-", text: Array("get \(Self.key) --print-value-only\nuser list".utf8))
    #expect(await captured.run(script) == 0)
    #expect(captured.sink.output == "\(Self.text)\n\(Self.text)\n")
  }
}
