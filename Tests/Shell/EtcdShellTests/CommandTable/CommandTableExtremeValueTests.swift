import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellSyntax

/// Puts extreme values into every number and duration of the command table. A crash would take an in-memory node's data
/// with it.
@Suite(.timeLimit(.minutes(10))) struct CommandTableExtremeValueTests {
  private static let numbers = ["9223372036854775807", "-9223372036854775808", "-9223372036854775807", "0"]
  private static let durations = ["2562047h47m16.854775807s", "1ns", "0"]
  private static let leases = ["8000000000000000", "7fffffffffffffff"]

  private static func extremes(for kind: Flag.Kind) -> [String] {
    kind == .integer ? numbers : kind == .duration ? durations : kind == .lease ? leases : []
  }

  private static func extremes(for kind: Parameter.Kind) -> [String] {
    switch kind {
    case .integer, .watch, .revision: numbers
    case .pastKey: numbers.map { "/app/port@\($0)" }
    case .duration: durations
    case .lease: leases
    default: []
    }
  }

  /// The command's examples up to its first own one, in which one value at a time is replaced or added.
  private static func scripts(for command: Command) -> [[String]] {
    guard let position = command.examples.firstIndex(where: { $0.hasPrefix(command.name) }) else { return [] }
    let example = command.examples[position]
    guard let statement = try? Tokenizer.statements(in: example).first,
      let typed = try? CommandTable.standard.parse(statement.words).words.map({ Quoting.quoted($0.bytes) })
    else { return [] }
    // Only the flag under test is given, since of two the last counts.
    let flags = command.flags + (command === Command.get ? GlobalFlags.everywhere : [])
    var lines = flags.flatMap { flag in extremes(for: flag.kind).map { ["--\(flag.name)=\($0)"] + typed } }
    for (index, parameter) in command.parameters.enumerated() where index <= typed.count {
      let start = (command.readsFlags ? ["--"] : []) + typed.prefix(index)
      lines += extremes(for: parameter.kind).map { start + [$0] + typed.dropFirst(index + 1) }
    }
    let before = ["put /app/port 1"] + command.examples[..<position]
    return lines.map { before + [([command.name] + $0).joined(separator: " ")] }
  }

  @Test(
    "No extreme value crashes the shell",
    arguments: CommandTable.standard.commands.filter { !scripts(for: $0).isEmpty }.map(\.name))
  func survives(name: String) async throws {
    let command = try #require(CommandTable.standard[name])
    for script in TestTier.sample(Self.scripts(for: command), every: 18, for: name) {
      let folder = TemporaryFolder()
      // The destination of make-mirror must be no real server.
      let lines = script.map { $0.replacing(/[\w.]+:\d*379/, with: "unix://nowhere:1") }
      // Many of these commands run until they are stopped.
      let output = try await Program.run(
        "env",
        ["-C", folder.path, "SWIFT_BACKTRACE=enable=no", "timeout", "--foreground", "-s", "KILL", "0.7", Program.etch]
          + (command.place == .lab ? ["--nodes", "3"] : []) + lines.flatMap { ["-c", $0] })
      #expect(output.status <= 128 || output.status == 128 + SIGKILL, "\(lines.last!): \(output.errorText.prefix(300))")
    }
  }
}
