import TestSupport
import Testing

@Suite("Familiar spellings and runbook lines at the prompt", .timeLimit(.minutes(5)))
struct TranslatorPromptTests {
  private let home = TemporaryFolder()

  private func prompt(_ arguments: String...) throws -> PseudoTerminal {
    try PseudoTerminal.plainPrompt(arguments, home: home)
  }

  @Test func readsRunAndWritesWaitForEnter() throws {
    let clearLine = "\u{15}"  // Ctrl-U
    let terminal = try prompt()
    try terminal.wait(for: "type connect")
    try terminal.enter("put /a first", expecting: "OK")
    for (line, correction) in [("delete /a", "del /a"), ("put /a second;", "put /a second")] {
      // The second Enter was typed before the correction appeared, so it must not accept the correction.
      try terminal.enter(line + "\r", expecting: "Ctrl-C to cancel")
      try terminal.wait(for: correction)
      try terminal.enter(clearLine + "cat /a", expecting: "first\r\n")
    }
    try terminal.enter("!!", expecting: "first\r\n")
    try terminal.enter("setex /b 600 third", expecting: "put /b third --ttl 600")
    try terminal.enter("", expecting: "OK")
    try terminal.enter("cat /b", expecting: "third\r\n")
  }

  @Test func cdNoticesAMissingSlash() throws {
    let terminal = try prompt()
    try terminal.enter("put /app/port 1", expecting: "OK")
    try terminal.enter("cd app", expecting: "/app/> ")
  }

  @Test func pastedLinesRunOnlyOnTheirOwnCluster() throws {
    let own = "127.0.0.1:\(FreePort.pick())"
    let other = "127.0.0.1:\(FreePort.pick())"
    let server = try prompt("--listen", "http://\(own)")
    try server.enter("put /app/port 1", expecting: "OK")
    let terminal = try prompt(own)
    try terminal.enter("cd /app", expecting: "/app/> ")
    try terminal.enter("$ sudo ETCDCTL_API=3 etcdctl put top first --endpoints=http://\(own)", expecting: "OK")
    for (line, answer) in [
      ("etcdctl del top --endpoints \(other)", "run: connect \(other)"),
      ("etcdctl -C \(own),\(other) rm top", "other endpoints"),
      ("ETCDCTL_ENDPOINTS=\(other) etcdctl del top", "other endpoints"),
      ("etcdctl --endpoints=$NOT_SET del top", "uses a variable"),
      ("etcdctl --user joe:hunter2 del top", "run: connect \(own) --user joe\r\n"),
      ("etch --context prod del top", "run: use prod"),
      ("etch --nodes 3 del top", "applies only when"),
      ("export ETCDCTL_ENDPOINTS=\(other)", "other endpoints"),
      ("etcdctl del top", "other endpoints"),
    ] {
      try terminal.enter(line, expecting: answer)
    }
    try terminal.enter("unset ETCDCTL_ENDPOINTS\retcdctl get top", expecting: "first\r\n")
    try terminal.wait(for: "/app/> ")
    try server.enter("get top", expecting: "first\r\n")
    #expect(try !home.read(".etch_history").contains("hunter2"))
  }

  @Test func scriptsStayExact() async throws {
    let script = "members\nalias ll echo k\nll\ncat /a\n"
    let output = try await Program.run(Program.etch, [], input: Array(script.utf8))
    #expect(output.text.contains("started") && output.text.hasSuffix("\nk\n"), "\(output)")
    #expect(output.errorText.contains("unknown command \"cat\""))
  }
}

extension PseudoTerminal {
  fileprivate func enter(_ line: String, expecting text: String) throws {
    type(line + "\r")
    try wait(for: text)
  }
}
