import Foundation
import TestSupport
import Testing

@Suite("browse at a terminal", .timeLimit(.minutes(2)))
struct BrowseTerminalTests {
  private func start(_ home: TemporaryFolder) throws -> PseudoTerminal {
    let editor = try home.write("echo editing; echo edited > \"$1\"\n", to: "editor")
    let terminal = try PseudoTerminal.prompt(home: home, environment: ["VISUAL": "sh \(editor)"])
    terminal.type("put /a 1\rput /b 2\rbrowse /\r")
    try terminal.waitForScreen { $0.lines[0].contains("2 entries") && $0.lines[1].hasPrefix("> a") }
    return terminal
  }

  @Test("Ctrl-Z and a new size leave the browser whole, and Ctrl-C leaves it")
  func signals() throws {
    let home = TemporaryFolder()
    let terminal = try start(home)
    terminal.resize(columns: 60, rows: 12)
    try terminal.waitForScreen { $0.lines[11].hasPrefix("/ filter") }
    terminal.type("\u{1a}j")
    try terminal.waitForScreen { $0.lines[2].hasPrefix("> b") && $0.lines[0].contains("2 entries") }
    terminal.type("\u{3}")
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:memory> get /b") }
  }

  @Test("An editor gets the terminal, and gives it back to the browser")
  func edit() throws {
    let home = TemporaryFolder()
    let terminal = try start(home)
    terminal.type("e")
    try terminal.wait(for: "editing")
    try terminal.waitForScreen { $0.text.contains("changed /a") && $0.text.contains("edited") }
    terminal.type("q")
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:memory> get /a") }
  }

  @Test("A signal that ends the program gives the terminal back")
  func terminated() throws {
    let home = TemporaryFolder()
    let terminal = try start(home)
    #expect(!terminal.isCooked)
    kill(terminal.processID, SIGTERM)
    _ = try terminal.waitForExit()
    #expect(terminal.isCooked && terminal.output.contains("\u{1b}[?1049l"))
  }

  @Test("Without a terminal that supports full-screen output, browse names ls and tree")
  func refused() async throws {
    let piped = try await Program.run(Program.etch, ["--nodes", "1", "-c", "browse"])
    #expect(piped.status == 4 && piped.errorText.contains("remedy: use `ls` or `tree` to list the keys"))
    let dumb = try PseudoTerminal.prompt(environment: ["TERM": "dumb"])
    try dumb.wait(for: "etch:memory> ")
    dumb.type("browse\n")
    try dumb.wait(for: "browse needs a terminal that supports full-screen output")
  }

  @Test("NO_COLOR leaves out every colour")
  func colourless() throws {
    let terminal = try PseudoTerminal.prompt(environment: ["NO_COLOR": "1"])
    terminal.type("put /a 1\rbrowse /\r")
    try terminal.waitForScreen { $0.lines[1].hasPrefix("> a") }
    #expect(!terminal.output.contains(/\u{1b}\[[0-9;]*[1-9]m/))
  }
}
