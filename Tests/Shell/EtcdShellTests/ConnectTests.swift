import TestSupport
import Testing

@Suite("connect", .timeLimit(.minutes(5)))
struct ConnectTests {
  @Test("connect takes a user, and asks for the password")
  func connectAsUser() async throws {
    let etcd = try await RealEtcd.start(.etch, .init(arguments: ["--bcrypt-cost", "4"]))
    let setup = "user add root:secret\nrole add root\nuser grant-role root root\nauth enable"
    _ = try await Program.run(Program.etch, ["--endpoints", etcd.clientURL], input: Array(setup.utf8))
    let terminal = try PseudoTerminal.plainPrompt()
    for (line, answer) in [
      ("connect \(etcd.clientURL) --user root", "Password for root: "), ("secret", "connected to root@"),
      ("put a 1", "OK"),
    ] {
      terminal.type(line + "\r")
      try terminal.wait(for: answer, seconds: 60)
    }
  }

  @Test("At the prompt, connect takes a member's name, and endpoint health reports a dead endpoint once")
  func memberName() async throws {
    let etcd = try await RealEtcd.start(.etch)
    let list = try await Program.run(Program.etch, ["--endpoints", etcd.clientURL, "member", "list"])
    let name = list.text.split(separator: ", ")[2]
    let terminal = try PseudoTerminal.plainPrompt()
    for (line, answer) in [
      ("connect \(etcd.clientURL)", "connected to"), ("connect \(name)", "connected to \(etcd.clientURL)"),
      ("connect \(etcd.clientURL),127.0.0.1:\(FreePort.pick())", "connected to"),
      ("endpoint health --command-timeout 1s", "unhealthy cluster"),
    ] {
      terminal.type(line + "\r")
      try terminal.wait(for: answer, seconds: 60)
    }
    #expect(!terminal.output.contains("is unhealthy: failed"))
  }

  @Test("Ctrl-C ends the password question of a single command at once")
  func interruptedPassword() async throws {
    let etcd = try await RealEtcd.start(.etch)
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["--endpoints", etcd.clientURL, "user", "add", "bob"])
    try terminal.wait(for: "Password of bob: ")
    terminal.type("half\u{3}")
    #expect(try terminal.waitForExit() != 0 && !terminal.output.contains("empty password"))
  }
}
