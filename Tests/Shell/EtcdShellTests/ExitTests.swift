import TestSupport
import Testing

@Suite("The prompt asks before it discards the last copy of the keys", .timeLimit(.minutes(5)))
struct ExitTests {
  private let folder = TemporaryFolder()

  /// Runs the lines, and then `exit`. DIR stands for a data directory.
  private func exit(after lines: String, flags: String) throws -> PseudoTerminal {
    let arguments = flags.split(separator: " ").map { String($0).replacing("DIR", with: folder.file("d")) }
    let terminal = try PseudoTerminal.run(Program.etch, arguments: arguments)
    try terminal.wait(for: "etch:")
    for line in lines.split(separator: "; ") {
      _ = try terminal.run(String(line).replacing("DIR", with: folder.file("d")))
    }
    terminal.type("exit\r")
    return terminal
  }

  @Test(arguments: [
    ("--nodes 1", "put a 1; lab kill node-1", "The in-memory node and its keys will be lost"),
    ("--data-dir DIR", "put a 1; !rm -r DIR", "lost its data directory, so its 1 key may be lost"),
    ("--nodes 3 --data-dir DIR", "put a 1; lab kill node-3; !mv DIR DIR.old", "lost its data directory"),
  ])
  func asks(flags: String, lines: String, loss: String) throws {
    let terminal = try exit(after: lines, flags: flags)
    #expect(try terminal.wait(for: "Continue?").contains(loss))
    terminal.type("y\r")
    #expect(try terminal.waitForExit() == 0)
  }

  @Test(arguments: [
    ("--nodes 1", "put a 1; del a"), ("--data-dir DIR", "put a 1"), ("--data-dir DIR", "!rm -r DIR"),
    ("--nodes 1 --data-dir DIR", "put a 1; lab kill node-1"),
    ("--nodes 3 --data-dir DIR", "put a 1; !mv DIR/node-3 DIR.old"),
  ])
  func doesNotAsk(flags: String, lines: String) throws {
    #expect(try exit(after: lines, flags: flags).waitForExit() == 0)
  }
}
