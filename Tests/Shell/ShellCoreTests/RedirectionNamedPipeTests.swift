import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct RedirectionNamedPipeTests {
  @Test(
    "Waiting for a pipe's writer can be interrupted, and takes nothing from the next command",
    arguments: TestTier.sample(["import", "diff --with", "source", "put k <"], every: 4))
  func interrupted(command: String) async throws {
    let folder = TemporaryFolder()
    _ = try await folder.bash("mkfifo pipe")
    let terminal = try PseudoTerminal.run(Program.etch)
    try terminal.wait(for: "etch:memory")
    terminal.type("\(command) \(folder.file("pipe"))\r")
    // The editor turns bracketed paste off while a command runs.
    try terminal.wait(for: "\u{1b}[?2004l")
    try await eventually {
      terminal.type("\u{3}")
      return (try? terminal.wait(for: "\u{1b}[?2004h", seconds: 5)) != nil
    }
    terminal.type("put k < \(folder.file("pipe"))\r")
    _ = try await folder.bash("printf written > pipe")
    try terminal.wait(for: "OK")
    #expect(try terminal.run("get k").contains("written"))
  }

  @Test("A program waits for input that arrives late")
  func program() async throws {
    let output = try await TemporaryFolder().bash(
      #"""
      mkfifo pipe started
      { read -r < started; echo late; } > pipe &
      echo 'echo > started; cat' > program
      "$ETCH" --nodes 1 -c 'lock l sh program < pipe'
      """#)
    #expect(output.text == "late\n", "\(output)")
  }
}
