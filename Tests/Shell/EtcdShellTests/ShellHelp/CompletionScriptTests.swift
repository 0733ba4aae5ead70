import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellHelp
@testable import ShellCore

@Suite("Completion scripts", .timeLimit(.minutes(5)))
struct CompletionScriptTests {
  static let folder = URL(filePath: Repository.file("completions"))
    .standardized

  @Test("The scripts in completions/ are those that the program writes", arguments: CompletionScript.allCases)
  func current(script: CompletionScript) async throws {
    let kept = try String(contentsOf: Self.folder.appending(path: script.fileName), encoding: .utf8)
    let isCurrent = try await Program.run(Program.etch, ["completion", script.rawValue]).text == kept
    #expect(isCurrent, "run: swift run etch completion \(script.rawValue) > completions/\(script.fileName)")
  }

  @Test("etch --help names every shell")
  func help() {
    let text = UsagePage(table: .standard).text
    #expect(CompletionScript.allCases.allSatisfy { text.contains($0.rawValue) })
  }

  @Test(
    "bash completes commands, flags and values",
    arguments: [
      ("etch ge", "get"), ("etch lease g", "grant"), ("etch get --pre", "--prefix"), ("etch get -w nd", "ndjson"),
      ("etch --endpoints x lease rev", "revoke"),
      // The words as bash splits --endpoints 10.0.0.1:2379, --endpoints=x and --write-out=ndj.
      ("etch --endpoints 10.0.0.1 : 2379 lease rev", "revoke"), ("etch --endpoints = x lease rev", "revoke"),
      ("etch get --write-out = nd", "ndjson"),
      ("etch get --write-out =", "simple fields json protobuf table ndjson yaml"),
      ("etch ser", "serve"), ("etch serve --listen-client-u", "--listen-client-urls"),
      ("etch serve --initial-cluster-state e", "existing"), ("etch serve --data-dir x --name n --wal", "--wal-dir"),
      ("etch compl", "completion"), ("etch completion f", "fish"),
      ("etch help scri", "scripts"), ("etch help @lo", "@locks"), ("etch --context pr", "prod"),
      ("etch --context = pr", "prod"), ("etch --ke", "--key --keepalive-time --keepalive-timeout --keep-going"),
    ])
  func bash(line: String, expected: String) async throws {
    let words = line.split(separator: " ").map { "'\($0)'" }.joined(separator: " ")
    let script = """
      source '\(Self.folder.path)/etch.bash'
      COMP_WORDS=(\(words)); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); COMPREPLY=()
      _etch
      printf '%s\\n' "${COMPREPLY[@]}"
      """
    let home = TemporaryFolder()
    try home.write("alias prune del --prefix\n  context prod --endpoints a:1\n", to: ".etchrc")
    let output = try await Program.run(
      "bash", ["-c", script], environment: ["HOME": home.path])
    #expect(Set(output.text.split(separator: "\n")) == Set(expected.split(separator: " ")))
    #expect(output.errorText == "")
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
