import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct ShellCompletionInteropTests {
  @Test(
    "zsh completes what bash does", .needsProgram("zsh"),
    arguments: ["fpath=($SCRIPTS $fpath); compinit -u", "compinit -u; source <(cat $SCRIPTS/_etch)"])
  func zsh(setup: String) async throws {
    try await CompletionScriptCheck.complete(
      in: "zsh -f", after: "autoload compinit; \(setup)")
  }

  @Test("fish completes what bash does", .needsProgram("fish"))
  func fish() async throws {
    try await CompletionScriptCheck.complete(in: "fish --no-config", after: "source $SCRIPTS/etch.fish")
  }

  @Test("A line that is typed on after Tab means what it does in fish", .needsProgram("fish"))
  func typingOn() async throws { try await KeyCompletion.checkTypingOn(like: ["fish", "--no-config"]) }
}
