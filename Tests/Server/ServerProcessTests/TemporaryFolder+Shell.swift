import TestSupport

extension TemporaryFolder {
  /// Runs a bash script in this folder, with the path of etch in `$ETCH`.
  ///
  /// - Parameter etchScript: saved as s.etch. Its `!sh client …` runs a command through the embedded node's ports.
  func bash(_ script: String, etchScript: String = "") async throws -> Program.Output {
    try write(etchScript + "\n", to: "s.etch")
    try write(
      #"exec "$ETCH" --endpoints "$ETCH_ENDPOINTS" --command-timeout 60s --dial-timeout 60s "$@""#, to: "client")
    return try await Program.run("bash", ["-c", "cd \"$1\"; export ETCH=\"$0\"\n\(script)", Program.etch, path])
  }
}
