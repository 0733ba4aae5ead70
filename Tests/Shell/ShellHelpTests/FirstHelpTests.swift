import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags

@Suite("help at a terminal", .timeLimit(.minutes(5)))
struct FirstHelpTests {
  @Test("help fits on 80x24 between two prompts, and offers the lab only where there is one", arguments: [false, true])
  func oneScreen(isLab: Bool) throws {
    let terminal = try PseudoTerminal.prompt(isLab ? ["--nodes", "1"] : [])
    try terminal.waitForScreen { $0.text.hasSuffix(isLab ? "node-1 1/1>" : "memory>") }
    terminal.type("help\r")
    try terminal.waitForScreen { $0.text.contains("help all") && $0.text.hasSuffix(">") }
    let text = terminal.screen.text
    #expect(text.contains("> help\nKeys     get "), "\(text)")
    #expect(["Watches  watch ", "Members  member list ", "Health   status "].allSatisfy(text.contains))
    #expect(text.contains("lab kill") == isLab && text.contains("@lab") == isLab)
    #expect(!text.contains("member add"))
  }

  @Test("etch --help and etch help fit, too", arguments: ["--help", "help"])
  func oneShot(word: String) throws {
    let terminal = try PseudoTerminal.run(Program.etch, arguments: [word])
    #expect(try terminal.waitForExit() == 0)
    let screen = terminal.screen
    #expect(screen.cursorRow < 23 && screen.scrolledOff.isEmpty && screen.text.contains("help all"), "\(screen.text)")
    #expect(word == "--help" || screen.text.contains("member add") && !screen.text.contains("@lab"))
    #expect(terminal.output.split(separator: "\r\n").allSatisfy { $0.count <= 80 })
  }

  @Test("help all at a terminal, and help and --help in a pipe, list every command")
  func complete() async throws {
    let terminal = try PseudoTerminal.run(Program.etch, arguments: ["help", "all"])
    _ = try terminal.waitForExit()
    var texts = [terminal.output]
    for word in ["help", "--help"] { texts.append(try await Program.run(Program.etch, [word]).text) }
    for text in texts {
      #expect(CommandTable.standard.commands.map(\.name).filter { !text.contains("  \($0) ") } == [])
    }
  }

  @Test("A command's page has the common flags only in a pipe, and options has every flag")
  func commonFlags() async throws {
    let terminal = try PseudoTerminal.run(Program.etch, arguments: ["help", "undo"])
    _ = try terminal.waitForExit()
    #expect(terminal.output.contains("--partial") && !terminal.output.contains("--hex"))
    #expect(try await Program.run(Program.etch, ["help", "undo"]).text.contains("--hex"))
    let options = try await Program.run(Program.etch, ["options"]).text
    #expect((GlobalFlags.all + GlobalFlags.program).filter { !options.contains($0.usage) }.map(\.name) == [])
  }
}
