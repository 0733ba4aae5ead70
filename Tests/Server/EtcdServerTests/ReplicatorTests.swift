import DiskIO
import EtcdAPI
import EtcdState
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer

@Suite(.timeLimit(.minutes(2))) struct ReplicatorTests {
  @Test("When too many requests wait for the disk, further ones are refused")
  func tooMany() async throws {
    let disk = NullStorage()
    let configuration = NodeConfiguration.inMemory
    let recovered = RecoveredState(
      state: ClusterState(), position: LogPosition(), entries: [], hardState: RaftHardState(),
      identity: try configuration.identity, isFresh: true)
    let node = try EtcdNode.boot(configuration, on: disk, recovered: recovered)
    disk.block()
    let refusals = Mutex<[EtcdError]>([])
    let successes = Atomic<Int>(0)
    let put = PutRequest("a", "1")
    // The first batch blocks the disk. Behind it, requests are refused beyond the limit.
    let count = 2 * Replicator.inboxLimit + 100
    for _ in 0..<count {
      node.put(put, by: .root) { result in
        switch result {
        case .success: successes.wrappingAdd(1, ordering: .relaxed)
        case .failure(let error): refusals.withLock { $0.append(error) }
        }
      }
    }
    #expect(refusals.withLock { $0.count } >= 100)
    #expect(refusals.withLock { $0.allSatisfy { $0 == .tooManyRequests } })
    disk.release()
    await node.close()
    #expect(successes.load(ordering: .relaxed) + refusals.withLock { $0.count } == count)
  }

  @Test("A checkpoint is written after --snapshot-count entries")
  func entries() async throws {
    let folder = TemporaryFolder("etch-entries")
    var configuration = NodeConfiguration(.folder(folder.path))
    configuration.snapshotCount = 10
    let node = try EtcdNode.boot(configuration)
    func count() -> Int { node.replicator?.lastCheckpoint.successCount ?? 0 }
    // The first checkpoint is written at the start.
    try await eventually { count() == 1 }
    for _ in 0..<9 { _ = try await node.put(PutRequest("a", "1")) }
    #expect(count() == 1)
    try await eventually {
      _ = try await node.put(PutRequest("a", "1"))
      return count() == 2
    }
    await node.close()
  }
}
