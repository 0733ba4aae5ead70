import TestSupport
import Testing

@Suite("Typing at the prompt", .timeLimit(.minutes(2)))
struct PromptInputTests {
  private func line(_ screen: Screen) -> String { screen.lines[screen.cursorRow] }

  @Test("`:set color off` turns the colours of the line off")
  func colourless() throws {
    let terminal = try PseudoTerminal.prompt()
    let colours = /\u{1b}\[0;(1|3\d)m[a-z']/
    terminal.type("get 'a")
    try terminal.waitForScreen { line($0) == "etch:memory> get 'a" }
    #expect(terminal.output.contains(colours))
    terminal.type("\u{15}:set color off\r")
    try terminal.waitForScreen { line($0) == "etch:memory>" }
    let before = terminal.output
    terminal.type("get 'a")
    try terminal.waitForScreen { line($0) == "etch:memory> get 'a" }
    #expect(!terminal.output.dropFirst(before.count).contains(colours))
  }

  @Test("Ctrl-X Ctrl-E opens the line in the user's editor and runs the result, unless the editor fails")
  func editor() throws {
    let home = TemporaryFolder()
    let editor = ScriptedEditor.command(sed: "s/one/two/\n$a\\\nget /a --print-value-only")
    let terminal = try PseudoTerminal.prompt(home: home, environment: ["VISUAL": editor])
    terminal.type("put /a one\u{18}\u{5}")
    try terminal.waitForScreen { $0.text.hasSuffix("OK, created /a = two\ntwo\netch:memory>") }
    terminal.type("\u{1b}[A")
    try terminal.waitForScreen { line($0) == "> get /a --print-value-only" }

    let failing = try PseudoTerminal.prompt(home: home, environment: ["VISUAL": "false"])
    failing.type("put /a one\u{18}\u{5}")
    try failing.waitForScreen { $0.lines.count { $0 == "etch:memory> put /a one" } == 2 }
    failing.type("\r")
    try failing.wait(for: "OK")
  }

  @Test("Tab completes the comparisons and requests that txn asks for, and commands again after it")
  func transaction() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("put '/app/a\"b' 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("txn\r")
    try terminal.wait(for: "compares:")
    terminal.type("va\t/a")
    try terminal.pressTab(until: "/app/")
    try terminal.pressTab(until: "/app/a")
    terminal.type("!\t\"2\"")
    try terminal.waitForScreen { line($0) == #"compares: value("/app/a\"b") != "2""# }
    terminal.type("\r\r")
    try terminal.wait(for: "success requests")
    terminal.type("d\t/a")
    try terminal.pressTab(until: "/app/")
    try terminal.pressTab(until: "/app/a")
    terminal.type("\r\r\r")
    try terminal.waitForScreen { $0.text.hasSuffix("SUCCESS\n\n1\netch:memory>") }
    terminal.type("ech\t'do''ne'\r")
    try terminal.wait(for: "done\r\n")
  }

  @Test("A value over several rows is edited as one line")
  func rows() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("put /a {\r  \"port\": 1\r}")
    try terminal.waitForScreen { line($0) == "> }" }
    terminal.type("\u{1b}[A\u{5}23\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("put /b 'one\rtwo\u{1b}[A\u{5}!\rnew\u{1b}[B\u{5}'\r")
    try terminal.waitForScreen { $0.lines.count { $0.hasPrefix("OK") } == 2 }
    terminal.type("get / --prefix --print-value-only -w simple | cat\r")
    try terminal.waitForScreen { screen in
      screen.text.contains("{\n  \"port\": 123\n}\none!\nnew\ntwo\n")
    }
  }
}
