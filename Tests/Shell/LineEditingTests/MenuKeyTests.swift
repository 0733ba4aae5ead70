import TestSupport
import Testing

/// Operates the completion menu at a pseudo-terminal.
@Suite(.timeLimit(.minutes(5)))
struct MenuKeyTests {
  private let up = "\u{1b}[A"
  private let down = "\u{1b}[B"
  private let right = "\u{1b}[C"
  private let left = "\u{1b}[D"
  private let backTab = "\u{1b}[Z"
  private let escape = "\u{1b}"
  private let pods = "api-web  db       hung     Web-1"

  private func type(_ keys: String, at terminal: PseudoTerminal, shows rows: String...) throws {
    terminal.type(keys)
    try terminal.waitForScreen { $0.text == rows.joined(separator: "\n") }
  }

  @Test("Tab opens and selects, Escape restores, and Enter accepts before it runs", arguments: ["bind -e", "bind -v"])
  func selecting(editrc: String) throws {
    let terminal = try demo(editrc: editrc)
    try type("get 日\t", at: terminal, shows: "demo> get 日本", "日本    日本語")
    try type("\t\t", at: terminal, shows: "demo> get 日本語", "日本    日本語")
    try type(escape, at: terminal, shows: "demo> get 日本")
    try type("\t\(backTab)\r", at: terminal, shows: "demo> get 日本語")
    try enter(terminal, "gr\t", reads: "get 日本語 gr")
    try quit(terminal)
  }

  @Test("Arrows move through rows and columns, and other keys edit the selected text")
  func keys() throws {
    let terminal = try demo(columns: 20)
    for (keys, line) in [
      ("x \t\(down)\(down)\r", "x grünkohl "), ("x \t\(up)\(left)\(up)\r", "x größe "),
      ("x \t\t\(right)\(right)\r", "x 日本 "), ("x \t\t y", "x größe y"), ("x /\t\t\t\r", "x /boot/"),
      ("x gr\t\(left)y", "x gyr"), ("x gr\t\t\(escape)by", "x ygröße"), ("x gr\t\(down)\t\r\u{1f}", "x gr"),
      ("x /!\(left)\t\t\t\ry", "x /boot/y!"), ("x\(backTab)", "x"),
    ] {
      try enter(terminal, keys, reads: line)
    }
  }

  @Test("In vi, Escape begins command mode if nothing is selected")
  func viEscape() throws {
    try enter(try demo(editrc: "bind -v"), "get gr\t\(escape)0x", reads: "et gr")
  }

  @Test("Typing narrows the menu without inserting anything, and Backspace widens it")
  func narrowing() throws {
    let terminal = try demo()
    try type("get pod/\t", at: terminal, shows: "demo> get pod/", pods)
    try type("d", at: terminal, shows: "demo> get pod/d", "db")
    try type("\u{7f}", at: terminal, shows: "demo> get pod/", pods)
    try type("we", at: terminal, shows: "demo> get pod/we", "api-web  Web-1")
    try enter(terminal, "b-\t", reads: "get pod/Web-1 ")
  }

  @Test("The common prefix of inexact matches doesn't replace the typed word")
  func inexact() throws {
    let terminal = try demo()
    try type("get web\t", at: terminal, shows: "demo> get web", "api-web  Web-1")
    try enter(terminal, "\t\r", reads: "get pod/api-web ")
  }

  @Test("A candidate from an incomplete search is inserted only if it is selected")
  func note() throws {
    let terminal = try demo()
    try type("get some\t", at: terminal, shows: "demo> get some", "something", "search stopped")
    try enter(terminal, "\t\r", reads: "get something ")
  }

  @Test("Moving cancels a slow preview, and output appears above the menu")
  func previews() throws {
    let terminal = try demo(environment: ["NO_COLOR": "1"])
    try type("get pod/\t\t\t", at: terminal, shows: "demo> get pod/db", pods, "= value of pod/db")
    #expect(terminal.output.contains("\u{1b}[0;7mdb"))
    try type("\t", at: terminal, shows: "demo> get pod/hung", pods)
    try type("\t", at: terminal, shows: "preview cancelled", "demo> get pod/Web-1", pods, "= value of pod/Web-1")
    #expect(!terminal.output.contains("value of pod/hung"))
  }

  @Test("Narrowing, moving and accepting don't wait for the completer")
  func hangingCompleter() throws {
    let terminal = try demo(environment: ["DEMO_HANG": "item-33"])
    terminal.type("get item-3\t3")
    try terminal.waitForScreen { $0.lines[1].hasPrefix("item-33 ") }
    try enter(terminal, "\(down)\t\r", reads: "get item-330 ")
  }

  @Test("A result that arrives late leaves the selection in the line")
  func lateResult() throws {
    let folder = TemporaryFolder()
    let terminal = try demo(environment: ["DEMO_LATE": folder.file("end")])
    try type("get late\t\t", at: terminal, shows: "demo> get late-one", "late-one", "searching…")
    try folder.write("", to: "end")
    try type("", at: terminal, shows: "demo> get late-one", "late-one   late-only")
    try type(escape, at: terminal, shows: "demo> get late")
  }
}
