import TestSupport
import Testing

@Suite("The prompt's greeting, history and end", .timeLimit(.minutes(5)))
struct PromptRunnerTests {
  private let home = TemporaryFolder()

  private func prompt(_ arguments: String...) throws -> PseudoTerminal {
    try PseudoTerminal.plainPrompt(arguments, home: home)
  }

  @Test("A secret value is not saved in the history, and exit asks before it loses keys")
  func historyAndExit() throws {
    let terminal = try prompt()
    for (line, answer) in [
      ("put /db/password hunter2", "OK"), ("cd /secrets", "/secrets/> "), ("put db hunter3", "OK"),
      ("put /port 80", "OK"), ("exit", "its 3 keys will be lost. Continue? [y/N] "), ("n", "/secrets/> "),
      ("exit 3", "[y/N] "),
    ] {
      terminal.type(line + "\r")
      try terminal.wait(for: answer)
    }
    terminal.type("y\r")
    #expect(try terminal.waitForExit() >> 8 == 3)
    let history = try home.read(".etch_history")
    #expect(history.contains("/port") && !history.contains("hunter"))
  }

  @Test("Long endpoints don't run into the next line of the greeting")
  func greeting() throws {
    let terminal = try prompt(
      "--endpoints", (0..<4).map { _ in "http://127.0.0.1:\(FreePort.pick())" }.joined(separator: ","))
    try terminal.wait(for: "\r\nType help to list the commands")
  }

  @Test("An embedded node shows no address at which it doesn't listen")
  func addresses() throws {
    let terminal = try prompt()
    terminal.type("member list\rcluster-health\r")
    #expect(try !terminal.wait(for: "cluster is healthy").contains("localhost"))
  }
}
