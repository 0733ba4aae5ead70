import DiskIO
import Dispatch
import EtcdAPI
import EtcdState
import Synchronization

@testable import EtcdServer

/// Stores nothing, and blocks its writer between `block()` and `release()`.
final class NullStorage: Storage {
  private let gate = DispatchSemaphore(value: 0)
  private let isBlocked = Atomic<Bool>(false)

  func block() { isBlocked.store(true, ordering: .sequentiallyConsistent) }

  func release() {
    isBlocked.store(false, ordering: .sequentiallyConsistent)
    gate.signal()
  }

  func append(_ entries: [RaftEntry], hardState: RaftHardState?) throws(EtcdError) {
    if isBlocked.load(ordering: .sequentiallyConsistent) { gate.wait() }
  }

  func beginWriting(_ recovered: Checkpoint?) {}
  func checkpointIfDue(_ state: ClusterState, at position: LogPosition) {}
  func detectDirectoryLoss() -> EtcdError? { nil }
  var isCheckpointMissing: Bool { false }
  var isFull: Bool { false }
  var logByteCount: Int { 0 }
  var lastCheckpoint: LastCheckpoint { LastCheckpoint(size: 0) }
  func install(_ checkpoint: Checkpoint, from file: TemporaryFile?) {}
  func write(_ checkpoint: Checkpoint, then: @escaping @Sendable (EtcdError?) -> Void) { then(nil) }
  func close(with checkpoint: Checkpoint?, then: @escaping @Sendable () -> Void) { then() }
}
