import Foundation

extension TemporaryFolder {
  /// The PATH of a script, on which `etch` is the program under test.
  private static let searchPath: String = {
    let folder = TemporaryFolder.lasting("etch-bin")
    folder.linkEtch(as: "etch")
    return "\(folder.path):\(Repository.file("Tests/Shared/Harness/bin")):\(TestEnvironment.searchPath)"
  }()

  func linkEtch(as name: String) {
    guard symlink(Program.etch, file(name)) == 0 else {
      fatalError("cannot link \(file(name)): \(String(cString: strerror(errno)))")
    }
  }

  /// Runs a Bash script with this folder as its working and home directory. `etch` is on its PATH, and in `$ETCH`.
  public func bash(
    _ script: String, environment: TestEnvironment.Changes = [:], timeout: Duration = testTimeout * 2
  ) async throws -> Program.Output {
    let variables: TestEnvironment.Changes = ["HOME": path, "PATH": Self.searchPath, "ETCH": Program.etch]
    let output = try await Program.run(
      "bash", ["-c", "cd || exit; \(script)"], environment: variables.adding(environment), timeout: timeout)
    return withExtendedLifetime(self) { output }
  }
}

/// Runs a Bash script in a new folder, with its errors in the output.
public func runInShell(_ script: String, environment: TestEnvironment.Changes = [:]) async throws -> Program.Output {
  try await TemporaryFolder().bash("exec 2>&1\n\(script)", environment: environment)
}
