extension TemporaryFolder {
  /// Runs a line of `sh` in this folder, with `$0` for etch.
  public func sh(_ line: String, _ arguments: String...) async throws -> Program.Output {
    try await Program.run(
      "/bin/sh", ["-c", "cd '\(path)' && \(line)", Program.etch] + arguments)
  }

  public func etch(lines: String...) async throws -> Program.Output {
    try await sh(#"printf %s "$1" | "$0""#, lines.joined(separator: "\n"))
  }

  /// Runs a Bash script beside the file etcd.yml, with temporary files in the directory tmp.
  public func runConfigured(_ script: String, with configuration: String = "") async throws -> Program.Output {
    try write(configuration, to: "etcd.yml")
    return try await bash("export TMPDIR=$PWD/tmp; mkdir tmp\n" + script)
  }
}
