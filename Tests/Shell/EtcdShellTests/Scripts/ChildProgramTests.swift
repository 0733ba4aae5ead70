import Foundation
import Platform
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("External programs", .timeLimit(.minutes(10)))
struct ChildProgramTests {
  /// In these stories, a `sleep 600` that survives keeps a pipe open, so that the story times out.
  @Test(
    "bash prints what each story of ChildProgramStories.txt says",
    arguments: TestTier.sample(Story.all(in: "Scripts/ChildProgramStories.txt"), every: 3))
  func run(story: Story) async throws {
    let output = try await runInShell(story.input.map { $0.dropFirst(2) + "\n" }.joined())
    try story.expect(story.input + output.text.lines().filter { !$0.isEmpty })
  }

  @Test(
    "The program of --settle inherits a context's certificates and user, but only for the same endpoints"
  )
  func settleWithContext() async throws {
    let certificates = TestCertificates.shared
    let server = try await RealEtcd.start(
      .etch, .init(server: certificates.server, clientAuthority: certificates.authority))
    defer { server.stop() }
    let output = try await runInShell(
      """
      cp '\(certificates.authority.certificate)' ca; cp '\(certificates.client.certificate)' cert
      cp '\(certificates.client.key)' key
      flags='--endpoints \(server.clientURL) --cacert ca --cert cert --key key --dial-timeout 60s --command-timeout 60s'
      etch $flags -c 'put /web/a 1' -c 'user add "root:a b"' -c 'auth enable' > /dev/null
      echo "context web $flags --user root" > .etchrc
      cat > render <<'EOF'
      cd /
      env | grep 'root:a'
      etch --endpoints "$ETCH_ENDPOINTS" get /web/a
      etch --endpoints "$ETCH_ENDPOINTS/" --dial-timeout 1s --command-timeout 1s get /web/a 2>/dev/null || echo refused
      exit 1
      EOF
      etch --context web --password 'a b' watch --prefix /web/ --settle 1s -- sh render
      """)
    #expect(output.text == "/web/a\n1\nrefused\nError: command \"sh render\" exited with status 1\n")
  }

  @Test("A program reads the terminal, is suspended with etch, and decides what Ctrl-C means")
  func jobControl() async throws {
    let home = TemporaryFolder()
    let program =
      "trap 'echo interrupted' INT; echo ready; until [ \"$a\" = end ]; do read a && echo \"got $a\"; done; exit 7"
    try "echo $$ > ~/pid; \(program)".write(toFile: home.file("program"), atomically: false, encoding: .utf8)
    let terminal = try PseudoTerminal.run(
      "/bin/bash", arguments: ["--norc", "--noediting", "-i"], environment: ["HOME": home.path, "PS1": "bash> "])
    func type(_ keys: String, expecting answer: String) throws {
      terminal.type(keys)
      try terminal.wait(for: answer)
    }
    func waitForProgram(inState state: Substring) async throws {
      #if os(Linux)
        let process = ProcessDirectory(id: try #require(pid_t(try home.read("pid").dropLast())))
        try await eventually { process.status?[.state] == state }
      #endif
    }
    try type("'\(Program.etch)' -- sh ~/program\r", expecting: "ready")
    try type("one\r", expecting: "got one")
    try type("\u{1a}", expecting: "Stopped")
    // bash waits only for etch. Until the program has stopped too, its pending read can take the next key.
    try await waitForProgram(inState: "T")
    try type("fg; echo status $?\rtwo\r", expecting: "got two")
    // sh doesn't notice a signal that arrives just before it begins to read.
    try await waitForProgram(inState: "S")
    try type("\u{3}", expecting: "interrupted")
    try type("end\r", expecting: "status 7")
    try type("'\(Program.etch)' -- sh -c 'kill -INT $PPID; exec sleep 600'; echo status $?\r", expecting: "status 130")
    withExtendedLifetime(home) {}
  }

  @Test("SIGTERM at the prompt stops a background program, and restores the terminal")
  func terminatedPrompt() throws {
    let home = TemporaryFolder()
    let terminal = try PseudoTerminal.prompt(home: home)
    terminal.type("lock L -- sh -c 'trap \"echo stopped > ~/log\" TERM; sleep 600 & echo $((20 + 3))x; wait' &\r")
    try terminal.wait(for: "23x")
    kill(terminal.processID, SIGTERM)
    _ = try terminal.waitForExit()
    #expect(try home.read("log") == "stopped\n")
    #expect(terminal.isCooked)
  }
}
