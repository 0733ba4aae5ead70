import DiskIO
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(60))) struct BackupDamageTests {
  private func sourcesOfEtch() async throws -> [BackupDamage.Source] {
    let disk = MemoryDisk()
    let node = try FolderNode.boot(on: disk, "/d", checkpointLogSize: 30_000, runtime: SteppedRuntime())
    var writer = BackupDamage.Writer()
    try await writer.write(400, to: node)
    await node.close()
    // Writes that only the log has.
    let again = try FolderNode.boot(on: disk, "/d", checkpointLogSize: .max)
    try await writer.write(60, to: again)
    let sources = [
      writer.source("etch's folder", "/d", try BackupDamage.files(of: "/d", on: disk)),
      writer.source("etch's snapshot", "/s", ["/s": try await BackupDamage.snapshot(of: again)]),
    ]
    await again.close()
    return sources
  }

  @Test("Damaged files of etch are refused, and salvaged without a value that was never written")
  func ofEtch() async throws {
    for source in try await sourcesOfEtch() { try await BackupDamage.judge(source) }
  }
}
