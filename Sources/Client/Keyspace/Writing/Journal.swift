import Essentials
import EtcdAPI
import Synchronization

/// The commands of a session that have changed the cluster, and that have not been undone. One typed line may run
/// several commands, which `undo` can revert together.
package final class Journal: Sendable {
  /// At least this many commands are remembered.
  package static let depth = 1000
  /// A loop is remembered whole up to this many commands, so that a longer one needs no more memory.
  package static let loopDepth = 100_000

  private struct Version: Hashable {
    var key: Data
    var revision: Int64
  }

  private struct State {
    var writes: [RecordedWrite] = []
    /// For each value that `undo` has written, the revision that first wrote it.
    var origins: [Version: Int64] = [:]
    /// No remembered command has written at an earlier revision.
    var oldestRevision = Int64.max
    /// Writes are numbered consecutively as they are added. This is the serial number of the newest.
    var lastSerial = 0
    /// The last write for which an attempt was made to save the previous values.
    var lastSaveAttemptSerial = 0
    /// The saved previous values, oldest first, each with the serial numbers of the writes that they belong to.
    var saved: [(serials: ClosedRange<Int>, values: PreviousValues)] = []
    var savedSize = 0
    /// The serial number that the outermost running loop has begun with.
    var loopStart: Int?
    var lastForgottenSerial = 0

    /// The number of writes of the running loop; 0 outside a loop.
    var loopCount: Int { loopStart.map { lastSerial + 1 - $0 } ?? 0 }

    /// The writes that the next `undo` removes. For a whole line, these include later commands that changed no keys.
    func lastWrites(wholeLine: Bool) -> ArraySlice<RecordedWrite> {
      guard wholeLine, !writes.isEmpty else {
        return writes[(writes.lastIndex { $0.group != writes.last?.group }.map { $0 + 1 } ?? 0)...]
      }
      var start = writes.lastIndex(where: \.mayHaveChangedKeys) ?? writes.count - 1
      while start > 0, let line = writes[start].line, writes[start - 1].line == line { start -= 1 }
      return writes[start...]
    }

    func origin(of kv: KeyValue) -> Int64 { origins[Version(key: kv.key, revision: kv.modRevision)] ?? kv.modRevision }

    mutating func releaseUnusedValues() {
      let remembered = (writes.first?.serial ?? 0)...(writes.last?.serial ?? 0)
      saved.removeAll { !$0.serials.overlaps(remembered) }
      savedSize = saved.reduce(0) { $0 + $1.values.size }
    }
  }

  /// The result of ``savePreviousValues(from:)``.
  package enum Saving: Sendable { case complete, discardedOlderValues, tooLarge }

  /// The memory available for previous values, in bytes.
  package let valueLimit: Int
  private let state = Mutex(State())

  package init(valueLimit: Int = 64_000_000) { self.valueLimit = valueLimit }

  /// The writes of the last command. A loop counts as one.
  ///
  /// - Parameter wholeLine: joins them with those of the other commands that the same typed line has run, and skips
  ///   commands that changed no keys, unless there are no others.
  package func last(wholeLine: Bool) -> RecordedWrite? {
    state.withLock { state in
      let all = state.lastWrites(wholeLine: wholeLine)
      let writes = all.filter(\.mayHaveChangedKeys)
      guard var joined = writes.last else { return state.writes.last }
      joined.commits = writes.flatMap(\.commits)
      joined.isJoined = writes.count > 1
      joined.obstacle = (wholeLine ? writes[...] : all).compactMap(\.obstacle).first
      for (serials, values) in state.saved where serials.overlaps(writes[0].serial...joined.serial) {
        joined.previousValues.merge(values.byRevision) { first, _ in first }
      }
      return joined
    }
  }

  /// The commands that ``last(wholeLine:)`` skips for a whole line, because they changed no keys.
  package var skippedCommands: [String] {
    state.withLock { Set($0.lastWrites(wholeLine: true).filter { !$0.mayHaveChangedKeys }.map(\.title)).sorted() }
  }

  package func removeLast(wholeLine: Bool) {
    state.withLock { state in
      state.writes.removeLast(state.lastWrites(wholeLine: wholeLine).count)
      state.releaseUnusedValues()
    }
  }

  /// Copies the previous values of the writes that were added since the last call. A failed attempt is not repeated,
  /// because during an outage that would delay every later command.
  package func savePreviousValues(from etcd: any Etcd) async throws -> Saving {
    let writes = state.withLock { state in
      let attempted = exchange(&state.lastSaveAttemptSerial, with: state.lastSerial)
      let writes = Array(state.writes.reversed().prefix { $0.serial > attempted })  // newest first
      // Drop the commits' own copies of the values. They move to `saved`, where they count toward the limit.
      for index in state.writes.indices.suffix(writes.count) {
        for commit in state.writes[index].commits.indices { state.writes[index].commits[commit].replaced = nil }
      }
      return writes
    }
    let commits = writes.flatMap(\.commits)
    guard let newest = writes.first, let oldest = writes.last, !commits.isEmpty else { return .complete }
    let values: PreviousValues
    do {
      values = try await PreviousValues(of: commits, on: etcd, limit: valueLimit)
    } catch is PreviousValues.TooLarge {
      return .tooLarge
    }
    return state.withLock { state in
      state.saved.append((oldest.serial...newest.serial, values))
      state.savedSize += values.size
      if state.savedSize <= valueLimit { return .complete }
      while state.savedSize > valueLimit { state.savedSize -= state.saved.removeFirst().values.size }
      return .discardedOlderValues
    }
  }

  package func add(_ write: RecordedWrite) {
    state.withLock { state in
      let startsNewLine = write.line == nil || write.line != state.writes.last?.line
      let isLoopTooLong = state.loopCount >= Self.loopDepth
      if state.writes.count >= 2 * Self.depth, isLoopTooLong || (startsNewLine && state.loopCount == 0) {
        // Forget the oldest writes. Cut at the start of a line or loop, so that `undo` never reverts a part of one.
        let oldest = state.writes[state.writes.count - Self.depth]
        let line = isLoopTooLong ? nil : oldest.line
        let start = state.writes.firstIndex { line == nil ? $0.group == oldest.group : $0.line == line }
        if let last = state.writes.prefix(start ?? 0).last { state.lastForgottenSerial = last.serial }
        state.writes.removeFirst(start ?? 0)
        state.releaseUnusedValues()
      }
      for commit in write.commits { state.oldestRevision = min(state.oldestRevision, commit.revision) }
      state.lastSerial += 1
      state.writes.append(write)
      state.writes[state.writes.count - 1].serial = state.lastSerial
      state.writes[state.writes.count - 1].group = state.lastSerial
    }
  }

  /// Runs a loop. From its end on, its writes count as those of one command with this title.
  package func grouping(as title: String, _ loop: () async throws -> Void) async rethrows {
    let (first, outerStart) = state.withLock { ($0.lastSerial + 1, $0.loopStart) }
    state.withLock { $0.loopStart = outerStart ?? first }
    defer {
      state.withLock { state in
        state.loopStart = outerStart
        let start = state.writes.lastIndex { $0.serial < first }.map { $0 + 1 } ?? 0
        for index in start..<state.writes.count {
          state.writes[index].group = first
          if state.lastForgottenSerial >= first { state.writes[index].obstacle = .forgotten }
          if state.writes[index].line == nil { state.writes[index].title = title }
        }
      }
    }
    try await loop()
  }

  /// True if a command that is remembered here has written this value.
  package func hasWritten(_ kv: KeyValue) -> Bool {
    let revision = origin(of: kv)
    return state.withLock { state in
      state.writes.contains { write in write.commits.contains { $0.revision == revision } }
    }
  }

  /// Records that `undo` restored these values, so that the next `undo` doesn't mistake them for another client's.
  package func recordRestored(_ steps: [ChangeSet.Step], at revision: Int64) {
    state.withLock { state in
      for step in steps {
        for case let kv? in step.changes.lazy.map(\.new) {
          let origin = state.origin(of: kv)
          if origin >= state.oldestRevision { state.origins[Version(key: kv.key, revision: revision)] = origin }
        }
      }
    }
  }

  /// The revision that first wrote this value. For a value that `undo` restored, it is that of the original write.
  package func origin(of kv: KeyValue) -> Int64 { state.withLock { $0.origin(of: kv) } }
}
