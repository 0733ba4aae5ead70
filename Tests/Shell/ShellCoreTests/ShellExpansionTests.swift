import ShellLanguage
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellSyntax

@Suite(.timeLimit(.minutes(5))) struct ShellExpansionTests {
  @Test("No $( and no modifier in ${…} is stored as text")
  func generated() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let pieces = ["$", "${", "${", "}", "a", "a", "1", "(", ")", "#", ":", "-", "/", "%", "."]
    for _ in 0..<1000 {
      let text = (0..<Int.random(in: 1...6, using: &random)).map { _ in pieces.randomElement(using: &random)! }.joined()
      guard let statement = try? Tokenizer.statements(in: "put /k \"x\(text)\"").first else { continue }
      let isText = Line(statement, .standard, Settings()).mistake == nil && statement.words[2].expansions.isEmpty
      #expect(isText != text.contains(/\$\(|\$\{(?:\w+[-:#%\/]|#a\w*[-:#%\/}])/), "\(text)")
    }
  }
}
