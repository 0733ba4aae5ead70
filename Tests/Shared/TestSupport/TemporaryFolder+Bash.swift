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

  /// Creates a program that copies its input, and returns its path.
  ///
  /// A child process writes the file. If this process did, a program that another test starts meanwhile would hold it
  /// open for a moment, and running it would fail with "Text file busy".
  public func makeCat(named name: String) async throws -> String {
    _ = try await bash("printf '#!/bin/sh\\nexec cat\\n' >\(name); chmod +x \(name)")
    return file(name)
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
