import TestSupport
import Testing

@testable import ShellHelp

@Suite(.timeLimit(.minutes(5))) struct HelpLayoutInteropTests {
  private let help = HelpPage(table: .standard)

  @Test("The pager says how to quit, and Ctrl-C returns to the prompt", .needsProgram("less"))
  func pager() async throws {
    let terminal = try PseudoTerminal.prompt(environment: ["PAGER": nil])
    terminal.type("help all\r")
    try terminal.wait(for: "q quits")
    // less misses a Ctrl-C that arrives after it has drawn its prompt, but before it begins to read.
    try await eventually(orElse: "the pager is still open:\n\(terminal.screen.text)") {
      terminal.type("\u{3}")
      return (try? terminal.wait(for: "etch:memory", seconds: 10)) != nil
    }
    terminal.type("!echo $((20 + 3))\r")
    try terminal.wait(for: "23\r\n")
  }
}
