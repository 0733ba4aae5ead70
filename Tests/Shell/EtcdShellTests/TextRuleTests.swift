import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite struct TextRuleTests {
  private static let stories = Story.all(in: "TextRules.txt")

  @Test("Each rule refuses and accepts the lines of its story in TextRules.txt", arguments: stories)
  func rule(story: Story) async throws {
    let parser = CommandTable.standard.parser
    try await story.tell { line in
      let call = parser.parse(try parser.statements(in: line)[0])
      let problems = (call.commands + call.substitutions.flatMap(\.call.commands)).flatMap(\.problems)
      guard let problem = problems.first else { return ["accepted"] }
      return "\(problem.rule) at column \(problem.error.column ?? 0): \(problem.error.text())".lines()
    }
  }

  @Test func everyRuleHasAStory() {
    #expect(Self.stories.map(\.testDescription) == TextRule.all.map(\.name))
  }
}
