import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5)))
struct LineStartTests {
  @Test("Keys typed ahead neither change nor enter a line's initial text", arguments: ["\r", "\n", "get a\r"])
  func typedAhead(keys: String) throws {
    let terminal = try demo()
    terminal.type("offer\r" + keys)
    try terminal.wait(for: "put offered")
    try enter(terminal, "!", reads: "put offered!")
  }
}
