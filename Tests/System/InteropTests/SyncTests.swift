import TestSupport
import Testing

/// Neither a simulated disk nor `kill -9` would notice if the real system call were missing.
@Suite(.timeLimit(.minutes(1))) struct SyncTests {
  @Test("A put is acknowledged only after the system has synced its record", .needsProgram("strace"))
  func syncBeforeAnswer() async throws {
    if try await Program.run("strace", ["true"]).status != 0 { try Peers.skip("this system doesn't allow tracing") }
    let folder = TemporaryFolder()
    let output = try await Program.run(
      "strace",
      [
        "--follow-forks", "--successful-only", "--decode-fds=path", "--string-limit=4096",
        "--trace=write,pwrite64,fdatasync", Program.etch, "--data-dir", folder.file("data"), "put", "a", "precious",
      ])
    let calls = output.errorText.split(separator: "\n")
    let record = try #require(calls.firstIndex { $0.contains(".wal>") && $0.contains("precious") }, "\(output)")
    let answer = try #require(calls[record...].firstIndex { $0.contains(#""OK\n""#) }, "\(output)")
    #expect(calls[record..<answer].contains { $0.contains("fdatasync(") && $0.contains(".wal>") })
  }
}
