import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellHelp
@testable import ShellCore
@testable import ShellFlags

/// Scripts depend on the released commands, flags and variables, so they must keep working.
@Suite struct ReleasedTests {
  @Test("Every command line that a release accepted is still accepted")
  func commandLines() throws {
    var lines = Self.lines(of: GlobalFlags.program + GlobalFlags.all, after: "etch")
    lines += Self.lines(of: .standard, "etch")
    lines += EtcdctlCommands.names.filter { CommandTable.etcdctl[$0] != nil }.map { "etcdctl \($0)" }
    lines += Self.lines(of: .etcdutl, "etcdutl")
    lines += Self.lines(of: .etcdctlV2, "ETCDCTL_API=2 etcdctl")
    lines += CompletionScript.allCases.map { "etch completions \($0.rawValue)" }
    lines += (GlobalFlags.withVariable + [GlobalFlags.help.flag]).map { "\($0.variable)= etch" }
    try ReleasedLines.check(
      lines, file: URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Released.txt"))
  }

  private static func lines(of table: CommandTable, _ program: String) -> [String] {
    table.commands.flatMap { command in
      let name = "\(program) \(command.name)"
      let counts = command.minimumWords...min(command.maximumWords, command.parameters.count)
      var forms = counts.map { name + String(repeating: " WORD", count: $0) }
      if command.maximumWords == .max { forms.append("\(name) WORD...") }
      forms += command.aliases.map { "\(program) \($0)" }
      return forms + lines(of: command.flags, after: name)
    }
  }

  private static func lines(of flags: [Flag], after command: String) -> [String] {
    flags.flatMap { flag in
      let names = ["--\(flag.name)"] + (flag.shorthand.map { ["-\($0)"] } ?? [])
      return names.flatMap { name in
        switch flag.kind {
        case .bool: ["\(command) \(name)"]
        case .choice(let words): words.map { "\(command) \(name) \($0)" }
        case _ where !flag.needsValue: ["\(command) \(name)", "\(command) \(name) VALUE"]
        default: ["\(command) \(name) VALUE"]
        }
      }
    }
  }
}
