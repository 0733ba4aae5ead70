import TestSupport
import Testing

/// Keys that make an unguarded libedit access memory outside its buffers.
@Suite(.timeLimit(.minutes(5)))
struct EditorMemorySafetyTests {
  private func paste(_ text: String, count: Int) -> String {
    "\u{1b}[200~" + String(repeating: text, count: count) + "\u{1b}[201~"
  }

  private func cancelAndQuit(_ terminal: PseudoTerminal) throws {
    terminal.type("\u{3}")
    try terminal.wait(for: "interrupted")
    try terminal.wait(for: "demo> ")
    try quit(terminal)
  }

  @Test("An empty vi search after Page Up on a long line", arguments: ["/", "?", "g"])
  func emptySearch(key: String) throws {
    let terminal = try demo(editrc: "bind -v\nbind -a g vi-search-prev\n")
    try enter(terminal, "one", reads: "one")
    terminal.type(paste("a", count: 1100) + "\u{1b}[5~\u{1b}\(key)\r")
    try cancelAndQuit(terminal)
  }

  @Test("More Backspaces than a vi search pattern has characters")
  func backspaceInSearch() throws {
    let terminal = try demo(editrc: "bind -v\n")
    terminal.type("\u{1b}/a" + String(repeating: "\u{7f}", count: 10))
    try cancelAndQuit(terminal)
  }

  @Test("Copying the previous word when the copy doesn't fit into the initial buffer")
  func copyWord() throws {
    let terminal = try demo()
    try enter(terminal, paste("a", count: 600) + "\u{1b}\u{1f}", reads: String(repeating: "a", count: 1200))
    try quit(terminal)
  }

  @Test("Moving through every row of a line that is taller than the screen", arguments: [1, 4], ["abc\n", "a日本"])
  func tallLine(rows: Int, text: String) throws {
    let terminal = try demo(columns: 10, rows: rows)
    terminal.type(paste(text, count: 20) + "typed at the end" + String(repeating: "\u{1b}[D", count: 100))
    try cancelAndQuit(terminal)
  }

  @Test("A macro that moves and types in a line that is taller than the screen")
  func macroInTallLine() throws {
    let terminal = try demo(editrc: "bind ^O ed-move-to-end\nbind -s ^T ^O\(String(repeating: "b", count: 50))\n")
    terminal.type(paste("a", count: 500) + "\u{1}\u{14}")
    try cancelAndQuit(terminal)
  }
}
