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

  @Test(
    "Typing a new command replaces an offered line, and other keys edit it",
    arguments: [("ls", "ls"), (" -y", "put offered -y"), ("\u{7f}s", "put offeres")])
  func offer(keys: String, line: String) throws {
    let terminal = try demo()
    terminal.type("offer\r")
    try terminal.wait(for: "put offered")
    try enter(terminal, keys, reads: line)
  }
}
