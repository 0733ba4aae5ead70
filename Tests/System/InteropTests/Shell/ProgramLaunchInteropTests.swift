import Foundation
import TestSupport
import Testing

@testable import ShellHelp
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(10))) struct ProgramLaunchInteropTests {
  /// Saves each `etch` and `python` block under the name in its first line, and runs the `sh` blocks.
  @Test("The examples of \"Developing against etcd\" pass", .needsPython("etcd3gw"))
  func manual() async throws {
    var script = ["set -e"]
    for case .code(let language, let lines) in ManualDocument.named("developing.md").blocks {
      if language == "sh" { script += lines }
      if language == "etch" || language == "python" {
        script += ["cat > \(lines[0].dropFirst(2)) <<'END'"] + lines + ["END"]
      }
    }
    let output = try await runInShell(script.joined(separator: "\n"))
    #expect(output.status == 0, "\(output)")
    #expect(output.text.ranges(of: "Ran 1 test").count == 2 && output.text.contains(" killed\n"), "\(output)")
  }
}
