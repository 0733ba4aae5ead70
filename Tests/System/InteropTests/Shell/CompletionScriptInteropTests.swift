import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct CompletionScriptInteropTests {
  @Test("zsh and fish accept their scripts", arguments: [("zsh", "_etch"), ("fish", "etch.fish")])
  func parses(shell: String, file: String) async throws {
    try Peers.need(Program.isInstalled(shell), orElse: "\(shell) is not installed")
    let output = try await Program.run(shell, ["-n", CompletionScriptCheck.folder.appending(path: file).path])
    #expect(output.status == 0, "\(output)")
  }
}
