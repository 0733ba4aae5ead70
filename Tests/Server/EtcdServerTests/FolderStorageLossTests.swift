import DiskIO
import EtcdAPI
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

/// Covers the moments before a server's next tick, which tests with real processes rarely hit.
@Suite(.timeLimit(.minutes(5))) struct FolderStorageLossTests {
  private let folder = TemporaryFolder()
  private let disk = PosixDisk()
  private let runtime = SteppedRuntime()

  private func boot(_ name: String) throws -> EtcdNode {
    try FolderNode.boot(on: disk, folder.file(name), runtime: runtime)
  }

  private func contents(of path: String) throws -> [String: Data?] {
    let names = try FileManager.default.subpathsOfDirectory(atPath: path)
    return Dictionary(uniqueKeysWithValues: names.map { ($0, FileManager.default.contents(atPath: "\(path)/\($0)")) })
  }

  @Test(
    "New segments and checkpoints wait until the directory is back",
    arguments: ["", "/member", "/member/wal", "/member/snap"])
  func replaced(part: String) async throws {
    try await boot("new").close()
    let node = try boot("d")
    let (own, other, aside) = (folder.file("d" + part), folder.file("new" + part), folder.file("aside"))
    try disk.rename(own, to: aside)
    try disk.rename(other, to: own)
    let before = try contents(of: own)
    for index in 0..<4 { _ = try await node.put(PutRequest("k\(index)", String(repeating: "x", count: 17_000))) }
    await #expect(throws: EtcdError.self) { try await node.defragment(DefragmentRequest(), at: EtcdNode.endpoint) }
    runtime.fireTimers()
    let refusal = await #expect(throws: EtcdError.self) { try await node.put(PutRequest("refused", "")) }
    #expect(refusal?.cause?.hasSuffix("was replaced") == true)
    #expect(try contents(of: own) == before)

    try disk.rename(own, to: other)
    try disk.rename(aside, to: own)
    runtime.fireTimers()
    _ = try await node.put(PutRequest("last", ""))
    await node.close()
    #expect(try await FolderNode.all(on: boot("d")).keys.sorted() == ["k0", "k1", "k2", "k3", "last"])
  }

  @Test("If the WAL is deleted, the last checkpoint saves its writes", arguments: [false, true])
  func deletedWAL(withCheckpoint: Bool) async throws {
    try await boot("d").close()
    let node = try boot("d")
    _ = try await node.put(PutRequest("k", "v"))
    try FileManager.default.removeItem(atPath: folder.file("d/member/wal"))
    if withCheckpoint { try disk.remove(folder.file("d/member/snap/db")) }
    await node.close()
    #expect(try Checkpoint(disk.open(folder.file("d/member/snap/db"), .read)).state.store.revision == 2)
  }

  @Test("An empty snap directory beside the node's own WAL gets the last checkpoint")
  func recreatedSnapshotDirectory() async throws {
    let node = try boot("d")
    _ = try await node.put(PutRequest("k", "v"))
    try FileManager.default.removeItem(atPath: folder.file("d/member/snap"))
    try disk.createDirectory(folder.file("d/member/snap"))
    await node.close()
    #expect(try Checkpoint(disk.open(folder.file("d/member/snap/db"), .read)).state.store.revision == 2)
  }

  @Test("A checkpoint that is restored before its WAL is not overwritten")
  func partialRestore() async throws {
    let node = try boot("d")
    _ = try await node.put(PutRequest("k", "v"))
    try FileManager.default.removeItem(atPath: folder.file("d/member/wal"))
    try disk.rename(folder.write("backup", to: "db"), to: folder.file("d/member/snap/db"))
    await node.close()
    #expect(try folder.read("d/member/snap/db") == "backup")
  }

  @Test("A sole member whose WAL fails ends, unless the cause is that its directory is gone", arguments: [false, true])
  func failedWAL(isLost: Bool) throws {
    let hasEnded = Mutex(false)
    var environment = NodeEnvironment(runtime: runtime, disk: disk)
    environment.ended = { _ in hasEnded.withLock { $0 = true } }
    let node = try EtcdNode.boot(NodeConfiguration(.folder(folder.file("d"))), in: environment)
    if isLost { try disk.rename(folder.file("d"), to: folder.file("aside")) }
    node.handle(.failed(EtcdError(.unavailable, "cannot begin a segment")))
    #expect(hasEnded.withLock { $0 } != isLost)
  }

  @Test("An idle node writes a deleted database again, but not at once", arguments: [false, true])
  func deletedDatabase(stopsAtOnce: Bool) async throws {
    let first = try boot("d")
    for index in 0..<4 { _ = try await first.put(PutRequest("k\(index)", String(repeating: "x", count: 17_000))) }
    await first.close()
    let node = try boot("d")
    let snapshots = folder.file("d/member/snap")
    for name in try disk.list(snapshots) { try disk.remove("\(snapshots)/\(name)") }
    for seconds in 1...(stopsAtOnce ? 1 : 3) {
      runtime.pass(.seconds(1))
      runtime.fireTimers()
      if seconds != 2 { #expect(try disk.exists("\(snapshots)/db") == (seconds == 3)) }
    }
    await node.closeWithCluster()
    #expect(node.closingFailure == nil)
    #expect(try await FolderNode.all(on: boot("d")).count == 4)
  }
}
