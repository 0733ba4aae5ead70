import Essentials
import EtcdAPI
import Synchronization

/// The commands of a session that have changed the cluster, and that `undo` hasn't taken back.
package final class Journal: Sendable {
  /// At least this many commands are remembered.
  package static let depth = 1000

  private struct Version: Hashable {
    var key: Data
    var revision: Int64
  }

  private struct State {
    var writes: [RecordedWrite] = []
    /// For each value that `undo` has written, the revision that first wrote it.
    var origins: [Version: Int64] = [:]
  }

  private let state = Mutex(State())

  package init() {}

  package var last: RecordedWrite? { state.withLock { $0.writes.last } }

  package func add(_ write: RecordedWrite) {
    state.withLock { state in
      if state.writes.count == 2 * Self.depth { state.writes.removeFirst(Self.depth) }
      state.writes.append(write)
    }
  }

  package func removeLast() { _ = state.withLock { $0.writes.popLast() } }

  package func removeAll() { state.withLock { $0 = State() } }

  /// Notes that `undo` has restored these values, so that the next one doesn't take them for another client's.
  package func noteRestored(_ steps: [ChangeSet.Step], at revision: Int64) {
    for kv in steps.flatMap(\.changes).compactMap(\.new) {
      let origin = origin(of: kv)
      state.withLock { $0.origins[Version(key: kv.key, revision: revision)] = origin }
    }
  }

  /// The revision that wrote this value, not counting `undo`.
  package func origin(of kv: KeyValue) -> Int64 {
    state.withLock { $0.origins[Version(key: kv.key, revision: kv.modRevision)] } ?? kv.modRevision
  }
}
