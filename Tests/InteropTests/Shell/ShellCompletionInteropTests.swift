import TestSupport
import Testing

@testable import EtcdShellTests

@Suite(.timeLimit(.minutes(5))) struct ShellCompletionInteropTests {
  @Test("zsh completes what bash does", .needsProgram("zsh"))
  func zsh() async throws {
    try await CompletionScriptTests().complete(
      in: "zsh -f", after: "fpath=($SCRIPTS $fpath); autoload compinit; compinit -u")
  }

  @Test("fish completes what bash does", .needsProgram("fish"))
  func fish() async throws {
    try await CompletionScriptTests().complete(in: "fish --no-config", after: "source $SCRIPTS/etch.fish")
  }
}
