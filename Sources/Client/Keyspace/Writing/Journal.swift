import Essentials
import EtcdAPI
import Synchronization

/// The commands of a session that have changed the cluster, and that have not been undone.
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

    func lastCount(wholeLine: Bool) -> Int {
      guard wholeLine, let line = writes.last?.line else { return min(writes.count, 1) }
      return writes.reversed().prefix { $0.line == line }.count
    }
  }

  private let state = Mutex(State())

  package init() {}

  /// The writes of the last command.
  ///
  /// - Parameter wholeLine: joins them with those of the other commands that the same typed line has run.
  package func last(wholeLine: Bool) -> RecordedWrite? {
    state.withLock { state in
      let writes = state.writes.suffix(state.lastCount(wholeLine: wholeLine))
      guard var joined = writes.last, writes.count > 1 else { return writes.last }
      joined.commits = writes.flatMap(\.commits)
      joined.isJoined = true
      joined.obstacle = writes.compactMap(\.obstacle).first
      return joined
    }
  }

  package func removeLast(wholeLine: Bool) {
    state.withLock { $0.writes.removeLast($0.lastCount(wholeLine: wholeLine)) }
  }

  package func add(_ write: RecordedWrite) {
    state.withLock { state in
      if state.writes.count >= 2 * Self.depth, write.line == nil || write.line != state.writes.last?.line {
        // Keep all of a line's writes, so that `undo` never reverts only some of them.
        let line = state.writes[state.writes.count - Self.depth].line
        let start = line.flatMap { line in state.writes.firstIndex { $0.line == line } }
        state.writes.removeFirst(start ?? state.writes.count - Self.depth)
      }
      state.writes.append(write)
    }
  }

  /// True if a command that is remembered here has written this value.
  package func hasWritten(_ kv: KeyValue) -> Bool {
    let revision = origin(of: kv)
    return state.withLock { $0.writes.contains { $0.commits.contains { $0.revision == revision } } }
  }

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
