import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellHelp
@testable import ShellTestSupport

@Suite("Completion scripts", .timeLimit(.minutes(5)))
struct CompletionScriptTests {
  @Test("The scripts in completions/ are those that the program writes", arguments: CompletionScript.allCases)
  func current(script: CompletionScript) async throws {
    let kept = try String(contentsOf: CompletionScriptCheck.folder.appending(path: script.fileName), encoding: .utf8)
    let isCurrent = try await Program.run(Program.etch, ["completion", script.rawValue]).text == kept
    #expect(isCurrent, "run: .ci/regenerate")
  }

  @Test("etch --help names every shell")
  func help() {
    let text = UsagePage(table: .standard).text
    #expect(CompletionScript.allCases.allSatisfy { text.contains($0.rawValue) })
  }

  @Test("bash completes commands, flags, values, scripts and programs")
  func bash() async throws {
    try await CompletionScriptCheck.complete(in: "bash --norc", after: #"source "$SCRIPTS/etch.bash""#)
  }

  @Test(
    "Under etcd's names, the scripts complete the commands of etcd's programs", arguments: CompletionScript.allCases)
  func failoverEndpoints(script: CompletionScript) throws {
    for (table, name) in [(CommandTable.etcdctl, "etcdctl"), (.etcdutl, "etcdutl")] {
      let text = script.text(table, serveFlags: [])
      #expect(text.contains("completion for \(name), written by `\(name) completion \(script)`"))
      #expect(!text.contains("etch ") && !text.contains("_etch_") && !text.contains("bigkeys"), "\(name)")
      #expect(text.contains("write-out") && text.contains("snapshot"))
      #expect(text.contains("dial-timeout") == (name == "etcdctl"))
    }
  }
}
