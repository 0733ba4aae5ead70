import Foundation
import ShellOutput
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellTestSupport

@Suite("Every command in every format", .timeLimit(.minutes(10)))
struct EveryFormatTests {
  private static let file = "CommandTable/Formats.txt"
  private static let recorded = Story.all(in: file)

  @Test(
    "A format is valid, or refused before any write, and gives what Formats.txt has recorded",
    arguments: TestTier.sample(Command.names(), every: 3))
  func formats(name: String) async throws {
    let command = Command.named(name)
    let examples = command.examples.filter(command.isRun)
    var results = examples.map { _ in [(formats: String, text: String)]() }
    for format in OutputFormat.allCases {
      let stage = try await Stage(for: command)
      if !command.readsFlags { await stage.run(":set output \(format.rawValue)") }
      let steps = try await stage.runExamples(of: command) {
        command.readsFlags ? command.adding("-w \(format.rawValue)", to: $0) : $0
      }
      for (index, step) in steps.enumerated() {
        if let fault = Self.fault(of: step, in: format, by: command) {
          Issue.record("\(step.line) [\(format)]: \(fault)")
        }
        let text = Self.text(of: step.outcome, in: format, by: command)
        if let same = results[index].firstIndex(where: { $0.text == text }) {
          results[index][same].formats += " \(format.rawValue)"
        } else {
          results[index].append((format.rawValue, text))
        }
      }
    }
    let heading = "# \(name)"
    let story = Self.recorded.first { $0.heading == heading } ?? Story(file: Story.file(Self.file), heading: heading)
    try story.expect(
      zip(examples, results).flatMap { example, results -> [String] in
        var lines = ["> " + example.replacing("\n", with: "⏎")]
        for result in results {
          let formats = results.count == 1 ? "all" : result.formats
          lines.append("  \(formats): \(result.text)".replacing(/\s+$/, with: ""))
        }
        return lines
      })
    if Recording.output.isOn {
      try Story.rewrite(story.file) { stories in
        stories = Command.names().compactMap { name in stories.first { $0.heading == "# \(name)" } }
      }
    }
  }

  private static func fault(of step: Stage.Step, in format: OutputFormat, by command: Command) -> String? {
    let (outcome, isJSON) = (step.outcome, format == .json || format == .ndjson)
    if outcome.errors.contains("not supported as output format") {
      if isJSON { return "refused" }
      let hasActed = step.before != step.after || command.effects.writes && !outcome.requests.isEmpty
      return hasActed || !outcome.bytes.isEmpty ? "refused too late" : nil
    }
    // These print the text that the line asks for.
    if !isJSON || step.line.contains("--format") || command.name == "echo" { return nil }
    func parses(_ text: String) -> Bool { (try? JSONSerialization.jsonObject(with: Data(text.utf8))) != nil }
    let isValid = outcome.output.lines().allSatisfy(parses) || format == .json && parses(outcome.output)
    return isValid ? nil : "no JSON: \(outcome.output.prefix(60).debugDescription)"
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
    var errors = outcome.errors.replacing(#/script:\d+:\d+: /#, with: "").replacing(format.rawValue, with: "FORMAT")
    // This step of a restore depends on who runs the tests.
    errors.replace(#/.*The restored files belong to root.*\n/#, with: "")
    if outcome.status != 0 { errors = errors.lines().filter { !$0.hasPrefix("  ") }.joined(separator: "\n") }
    return (outcome.status == 0 ? "" : "[\(outcome.status)] ")
      + command.steady(output + (errors.isEmpty ? "" : "⚠ " + errors))
  }
}
