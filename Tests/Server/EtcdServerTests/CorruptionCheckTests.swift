import DiskIO
import EtcdAPI
import EtcdState
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer

/// A leader compares its data with those of a learner whose answers the test chooses.
@Suite(.timeLimit(.minutes(1))) struct CorruptionCheckTests {
  private func boot(_ links: any PeerLinks, _ change: (inout NodeConfiguration) -> Void) async throws -> EtcdNode {
    var configuration = NodeConfiguration(.folder("/data"))
    change(&configuration)
    let node = try EtcdNode.boot(
      configuration, in: NodeEnvironment(disk: MemoryDisk(), connect: { _, _ in links }))
    _ = try await node.memberAdd(.with { ($0.peerUrls, $0.isLearner) = (["http://10.0.0.2:2380"], true) })
    // The check may come first, and its alarm prevents writes.
    for value in ["1", "2", "3"] { _ = try? await node.put(PutRequest("a", value)) }
    return node
  }

  private static let corrupt = AlarmMember.with { $0.alarm = .corrupt }

  @Test("Different data raise an alarm for no particular member, since the leader's may be the wrong ones")
  func different() async throws {
    let links = HashingLinks { revision in
      .with { ($0.header.revision, $0.hash, $0.compactRevision) = (revision, 1, -1) }
    }
    let node = try await boot(links) { $0.corruptCheckInterval = .milliseconds(10) }
    try await eventually { node.alarms == [Self.corrupt] }
    await node.close()
  }

  @Test("The hash of compacted history is kept, and compared with the learner's")
  func compactions() async throws {
    let answer = Mutex<HashKVResponse?>(nil)
    let links = HashingLinks { _ in answer.withLock { $0 ?? HashKVResponse() } }
    let node = try await boot(links) { $0.compactionHashInterval = .milliseconds(10) }
    let before = try await node.hashKV(.with { $0.revision = 3 }, at: EtcdNode.endpoint)
    answer.withLock { $0 = before }
    _ = try await node.compact(.with { ($0.revision, $0.physical) = (3, true) })
    try await eventually { node.duties.withLock { $0.lastAgreedCompaction } == 3 }
    let kept = try await node.hashKV(.with { $0.revision = 3 }, at: EtcdNode.endpoint)
    #expect((kept.hash, kept.compactRevision) == (before.hash, before.compactRevision))
    #expect(node.alarms == [])

    answer.withLock { $0 = .with { ($0.hash, $0.compactRevision) = (1, 3) } }
    _ = try await node.compact(.with { $0.revision = 4 })
    try await eventually { node.alarms == [Self.corrupt] }
    await node.close()
  }
}

/// Answers questions for hashes, and delivers nothing.
private final class HashingLinks: PeerLinks {
  private let hash: @Sendable (_ revision: Int64) -> HashKVResponse

  init(_ hash: @escaping @Sendable (_ revision: Int64) -> HashKVResponse) { self.hash = hash }

  func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    if case .hashKV(let revision) = question {
      then(.success(.hashKV(hash(revision))))
    } else {
      then(.failure(.stopped))
    }
  }

  func setMembers(_ members: [Member]) {}
  func send(_ messages: [RaftMessage]) {}
  func send(_ snapshot: SnapshotMessage) {}
  func connectedTime(of member: UInt64) -> Duration? { nil }
  func close() async {}
}
