import Foundation
import TestSupport
import Testing

@Suite("A prompt that stays", .timeLimit(.minutes(5)))
struct LaunchStayTests {
  private let home = TemporaryFolder()

  @Test(
    "The prompt keeps the seed's keys, variables and jobs, whatever cluster is exported", arguments: ["xterm", "dumb"])
  func seed(terminalType: String) throws {
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["-c", "put /a seeded", "-c", "let v = get /a", "-c", "watch /b &", "--stay"],
      environment: [
        "HOME": home.path, "TERM": terminalType, "NO_COLOR": "1", "ETCDCTL_ENDPOINTS": "unix://\(home.file("none"))",
      ])
    try terminal.wait(for: "etch:memory")
    terminal.type("put /b $v-again\r")
    try terminal.wait(for: "seeded-again")
  }

  @Test("A seed that fails opens no prompt") func failedSeed() throws {
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["-c", "get /nothing", "--stay"], environment: ["HOME": home.path])
    #expect(try terminal.waitForExit() >> 8 == 4)
  }

  @Test("In the background, the node serves and the prompt waits for fg", arguments: ["xterm", "dumb"], [true, false])
  func background(terminalType: String, startsInBackground: Bool) throws {
    let terminal = try PseudoTerminal.run(
      "/bin/bash", arguments: ["--norc", "-i"],
      environment: [
        "HOME": home.path, "TERM": terminalType, "NO_COLOR": "1", "PS1": "bash> ", "ETCH": Program.etch,
        "URL": "http://127.0.0.1:\(FreePort.pick())",
      ])
    if startsInBackground {
      terminal.type("\"$ETCH\" --listen $URL &\r")
      try terminal.wait(for: "Other clients")
    } else {
      terminal.type("\"$ETCH\" --listen $URL\r")
      try terminal.wait(for: "etch:memory")
      terminal.type("\u{1a}")
      try terminal.wait(for: "Stopped")
      terminal.type("bg\r")
    }
    for number in 1...3 {
      terminal.type("\"$ETCH\" --endpoints $URL put /a kept-$((\(number))); echo status-$?\r")
      try terminal.wait(for: "status-0")
    }
    terminal.type("fg\r")
    try terminal.wait(for: "--listen")
    terminal.type("get /a\r")
    try terminal.wait(for: "kept-3")
    terminal.type("exit 0\r")
  }
}
