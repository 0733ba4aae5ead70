import TestSupport

extension TemporaryFolder {
  /// Runs a Bash script in this folder, beside a script for etch.
  ///
  /// - Parameter etchScript: saved as s.etch. Its `!sh client …` runs a command through the embedded node's ports.
  func bash(_ script: String, etchScript: String) async throws -> Program.Output {
    try write(etchScript + "\n", to: "s.etch")
    try write(#"exec "$ETCH" --endpoints "$ETCH_ENDPOINTS" "$@""#, to: "client")
    return try await bash(script)
  }
}
