@testable import ShellTestSupport

/// A few keys in two directories, each with the value 1.
enum SampleKeys {
  static let all = ["/a/UserService", "/a/d/x", "/a/x", "/b/x", "/b/y"]

  /// Runs a script on a new node with these keys.
  static func script(_ text: String) async throws -> ScriptOutcome {
    try await runScript(text + "\n", on: AnsweredPrompt(keys: all).etcd)
  }
}
