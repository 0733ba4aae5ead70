import Foundation
import TestSupport
import Testing

@Suite("Advice during a recovery", .timeLimit(.minutes(5))) struct RecoveryAdviceTests {
  private let folder = TemporaryFolder()

  private func savedSnapshot() async throws -> String {
    let path = folder.file("backup.db")
    try #require(try await etch("--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(path)").status == 0)
    return path
  }

  @Test(arguments: [
    ("history /app/a", "`log KEY`"), ("snapshot get a", "--from-snapshot FILE"), ("snapshot diff", "--with FILE"),
    ("snapshot restore backup.db --rev 3", "--until"),
  ])
  func guesses(line: String, advice: String) async throws {
    let output = try await etch("--nodes", "1", "-c", line)
    #expect(output.status == 1 && output.errorText.contains(advice), "\(output)")
  }

  @Test func writeToCopy() async throws {
    let path = try await savedSnapshot()
    #expect(try await etch("--from-snapshot", path, "del", "a").errorText.contains("discarded"))
    #expect(try await !etch("--from-snapshot", path, "get", "a").errorText.contains("discarded"))
    let kept = try await etch("--from-snapshot", path, "--data-dir", folder.file("kept"), "del", "a")
    #expect(kept.status == 0 && !kept.errorText.contains("discarded"))
  }

  @Test func snapshotTruncatedBetweenPages() async throws {
    let url = URL(fileURLWithPath: try await savedSnapshot())
    try Data(contentsOf: url).prefix(12288).write(to: url)
    let output = try await etch("snapshot", "restore", url.path, "--data-dir", folder.file("restored"))
    #expect(output.errorText.contains("truncated") && !output.errorText.contains("restore it anyway"), "\(output)")
  }

  @Test("An export with --until keeps the TTL of a revoked lease, and a preview says when a lease is lost")
  func revokedLease() async throws {
    let data = folder.file("data")
    let script = "let id = lease grant 600\nput /app/lock 1 --lease $id\nlease revoke $id"
    try #require(try await etch(["--data-dir", data], input: script).status == 0)
    let file = folder.file("lost.ndjson")
    _ = try await etch("--replay", data, "--until", "2", "export", "/app/", file)
    #expect(try await etch("--nodes", "1", "-c", "import \(file)", "-c", "lease list").text.contains("found 1 lease"))
    let preview = try await etch("--data-dir", data, "revert", "/app/lock@2", "--dry-run", "--yes")
    #expect(preview.errorText.contains("would be written without a lease"), "\(preview)")
  }
}
