import EtcdAPI
import EtcdServer
import Synchronization

/// Links that deliver nothing, and remember the members that they were given.
final class RecordingLinks: PeerLinks {
  let members = Mutex<[Member]>([])

  func setMembers(_ members: [Member]) { self.members.withLock { $0 = members } }
  func send(_ messages: [RaftMessage]) {}
  func send(_ snapshot: SnapshotMessage) {}
  func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    then(.failure(.stopped))
  }
  func connectedTime(of member: UInt64) -> Duration? { nil }
  func close() async {}
}
