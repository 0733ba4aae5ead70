import Foundation
import ShellOutput
import Testing

@testable import EtcdShell
@testable import ShellCore

@Suite(.timeLimit(.minutes(10))) struct FormatRecordTests {
  private static let file = "Table/Formats.txt"
  private static let recorded = Story.all(in: file)

  @Test(
    "A command's examples print in every format what Formats.txt has recorded", arguments: Command.staged.map(\.name))
  func record(name: String) async throws {
    let command = try #require(CommandTable.standard[name])
    let lines = command.examples.filter(command.isRun)
    var results = lines.map { _ in [(formats: String, text: String)]() }
    for format in OutputFormat.allCases {
      for (index, outcome) in try await Self.outcomes(of: command, in: format).enumerated() {
        let text = Self.text(of: outcome, in: format, by: command)
        if let same = results[index].firstIndex(where: { $0.text == text }) {
          results[index][same].formats += " \(format.rawValue)"
        } else {
          results[index].append((format.rawValue, text))
        }
      }
    }
    let story =
      Self.recorded.first { $0.heading == "# \(name)" } ?? Story(file: Story.file(Self.file), heading: "# \(name)")
    try story.expect(
      zip(lines, results).flatMap { line, results in
        ["> " + line.replacing("\n", with: "⏎")]
          + results.map { "  \(results.count == 1 ? "all" : $0.formats):\($0.text.isEmpty ? "" : " ")\($0.text)" }
      })
    if Story.rewrites {
      try Story.rewrite(story.file) { stories in
        stories = Command.staged.compactMap { command in stories.first { $0.heading == "# \(command.name)" } }
      }
    }
  }

  /// The outcomes of the command's own examples. A command without flags gets its format from `:set`.
  private static func outcomes(of command: Command, in format: OutputFormat) async throws -> [Stage.Outcome] {
    let stage = try await Stage(for: command)
    var outcomes: [Stage.Outcome] = []
    if !command.readsFlags { await stage.run(":set output \(format.rawValue)") }
    for line in command.examples {
      let isOwn = command.isRun(by: line)
      let outcome = await stage.run(
        isOwn && command.readsFlags ? command.adding("-w \(format.rawValue)", to: line) : line)
      if isOwn { outcomes.append(outcome) }
    }
    await stage.session.end()
    return outcomes
  }

  private static func text(of outcome: Stage.Outcome, in format: OutputFormat, by command: Command) -> String {
    var output = outcome.output
    if String(validating: outcome.bytes, as: UTF8.self) == nil
      || outcome.bytes.contains(where: { $0 < 9 || 13..<27 ~= $0 })
    {
      output = command.measures ? "(binary)" : Data(outcome.bytes).base64EncodedString()
    }
    // The events of a timeline come when they come.
    if command.name == "lab timeline" { output = "" }
    // Help and scripts for completion have tests of their own.
    if output.utf8.count > 1500, !command.measures { output = output.prefix(20) + "…" }
    var errors = outcome.errors.replacing(#/script:\d+:\d+: /#, with: "")
    if outcome.status != 0 { errors = errors.lines().filter { !$0.hasPrefix("  ") }.joined(separator: "\n") }
    errors = errors.replacing(format.rawValue, with: "FORMAT")
    var text = [output, errors.isEmpty ? "" : "⚠ " + errors].joined().lines().joined(separator: "⏎")
    if command.place == .lab { text = text.replacing(/leader|follower/, with: "ROLE") }
    if command.measures { text = blurred(text) }
    // The widths of columns and the bars of histograms follow the numbers.
    for (run, one) in [(" +", " "), ("⏎ N =* ?N", ""), ("-{4,}", "---"), ("─+", "─")] {
      text = text.replacingOccurrences(of: run, with: one, options: .regularExpression)
    }
    return (outcome.status == 0 ? "" : "[\(outcome.status)] ") + text
  }

  static func blurred(_ text: String) -> String {
    text.replacingOccurrences(
      of: #"\b[0-9a-f]{6,16}\b|[0-9]([0-9.,]*[0-9])?(e-?[0-9]+)?( ?([nµm]?s|[kKMG]?i?B)\b)?"#, with: "N",
      options: .regularExpression)
  }
}
