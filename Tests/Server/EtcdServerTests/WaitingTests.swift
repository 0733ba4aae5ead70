import DiskIO
import EtcdAPI
import EtcdState
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer

@Suite(.timeLimit(.minutes(2))) struct WaitingTests {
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

  @Test("A thread that has other work commits a write, but leaves a snapshot to the commit thread")
  func borrowedThread() throws {
    let runtime = BorrowingRuntime()
    let environment = NodeEnvironment(runtime: runtime, disk: MemoryDisk())
    let node = try EtcdNode.boot(NodeConfiguration(.folder("/data")), in: environment)
    while runtime.commitNext() {}

    node.put(PutRequest("a", "1"), by: .root) { _ in }
    #expect(runtime.commitNext(isBorrowed: true))
    #expect(node.revision == 2)
    #expect(!runtime.commitNext())

    let outdated = RaftMessage.with { ($0.type, $0.from, $0.to, $0.term) = (.msgSnap, 7, node.memberID, 1) }
    node.receive(SnapshotMessage(message: outdated, checkpoint: try #require(node.stateMachine.checkpoint)))
    #expect(runtime.commitNext(isBorrowed: true))
    #expect(runtime.commitNext())
    #expect(!runtime.commitNext())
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

/// Runs nothing but commits, and those when the test says so.
private final class BorrowingRuntime: NodeRuntime {
  private let commits = Mutex<[@Sendable () -> Void]>([])
  private let isBorrowed = Atomic(false)

  var now: Duration { .zero }
  var commitMustYield: Bool { isBorrowed.load(ordering: .relaxed) }

  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) {}

  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) {
    if lane == .commit { commits.withLock { $0.append(work) } }
  }

  /// Returns false if no commit waits.
  func commitNext(isBorrowed: Bool = false) -> Bool {
    guard let work = commits.withLock({ $0.popLast() }) else { return false }
    self.isBorrowed.store(isBorrowed, ordering: .relaxed)
    work()
    return true
  }
}
