import Foundation
import TestSupport
import Testing

@Suite("The prompt's greeting, history, output and end", .timeLimit(.minutes(5)))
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

  @Test("No output overtakes the events that arrive just as a line ends")
  func eventOrder() async throws {
    let etcd = try await RealEtcd.start(.etch)
    let terminal = try prompt("--endpoints", etcd.clientURL)
    try terminal.run("watch k -w ndjson &")
    try terminal.wait(for: "> ")

    // The editor prints nothing while it waits to save the line in the history.
    let history = open(home.file(".etch_history"), O_RDONLY | O_CLOEXEC)
    defer { close(history) }
    try #require(flock(history, LOCK_EX) == 0)
    terminal.type("put k last; sleep 600\r")
    try terminal.wait(for: "\n")
    _ = try await etcd.etch("-c", "repeat 100 put k \(String(repeating: "v", count: 1000))")
    try #require(flock(history, LOCK_UN) == 0)

    let earlier = try terminal.wait(for: #""version":101}"#)
    #expect(earlier.contains(#""version":100}"#), "\(earlier.suffix(300))")
  }
}
