import TestSupport
import Testing

/// The vi commands that the editor implements or restricts itself.
@Suite(.timeLimit(.minutes(5)))
struct ViTests {
  @Test(
    "/, ?, n and N search the history",
    arguments: [
      ("/put\r", "put c"), ("/put\rn", "put [a"), ("/put\rnn", "put [a"), ("/put\rnN", "put c"),
      ("/put\r/\r", "put [a"), ("/[a\r?get\r", "get b"), ("/^g.*b$\r", "get b"), ("/gex\u{7f}t\rx", "et b"),
      ("/\u{1b}[200~get\u{1b}[201~\r", "get b"), ("/get\rk", "put [a"), ("/get\rjj", "typed"),
      ("/none\r", "typed"), ("/\rn", "typed"), ("/put\u{1b}x", "type"), ("/\u{7f}x", "type"),
      ("x/get\rP", "dget b"),
    ])
  func search(keys: String, line: String) throws {
    let terminal = try demo(editrc: "bind -v\n")
    for entry in ["put [a", "get b", "put c"] { try enter(terminal, entry, reads: entry) }
    try enter(terminal, "typed\u{1b}" + keys, reads: line)
    try quit(terminal)
  }

  @Test("The pattern is shown below the line until Ctrl-C")
  func pattern() throws {
    let terminal = try demo(editrc: "bind -v\n")
    terminal.type("typed\u{1b}/put")
    try terminal.waitForScreen { $0.text == "demo> typed\n/put" && $0.cursorRow == 1 && $0.cursorColumn == 4 }
    terminal.type("\u{3}")
    try terminal.waitForScreen { $0.text == "demo> typed^C\ninterrupted\ndemo>" }
  }

  @Test(
    "A dot repeats the last change once",
    arguments: [("a b c d e\u{1b}0dw.2.", "e"), ("a\u{1b}A.b\u{1b}..", "a.b.b.b")])
  func repeatChange(keys: String, line: String) throws {
    try enter(demo(editrc: "bind -v\n"), keys, reads: line)
  }

  @Test("A dot in the repeated text doesn't start an endless loop")
  func repeatDot() throws {
    let terminal = try demo(editrc: "bind -v\n")
    terminal.type("a\u{17}..\u{1b}0.\u{3}")
    try terminal.wait(for: "interrupted")
  }

  @Test("A dot doesn't enter an earlier line again")
  func repeatAcrossLines() throws {
    let terminal = try demo(editrc: "bind -v\n")
    try enter(terminal, "\u{1b}idel a", reads: "del a")
    try enter(terminal, "\u{1b}.Ab", reads: "del ab")
  }
}
