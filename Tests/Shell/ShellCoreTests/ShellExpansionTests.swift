import ShellLanguage
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellSyntax

@Suite(.timeLimit(.minutes(5))) struct ShellExpansionTests {
  @Test("A word is refused exactly if it has $( or a modifier in ${…}")
  func generated() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let pieces = ["$", "${", "${", "}", "a", "a", "1", "é", "(", "#", ":", "-", "/", "%", "."]
    for _ in 0..<1000 {
      let text = (0..<Int.random(in: 1...6, using: &random)).map { _ in pieces.randomElement(using: &random)! }.joined()
      let statement = try #require(try Tokenizer.statements(in: "put /k \"\(text)\"", rule: .firstWordOnly).first)
      let message = Line(statement, .standard, Settings()).mistake?.message ?? ""
      let isRefused = message.hasPrefix("command substitution") || message.contains("shell modifiers")
      #expect(isRefused == text.contains(/\$\(|\$\{#?\w+[-:=?+#%\/]/), "\(text)")
    }
  }
}
