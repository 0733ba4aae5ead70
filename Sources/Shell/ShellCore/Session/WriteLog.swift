import Keyspace

/// What `undo` knows: the writes to each cluster that the session has used, and which typed line made them.
package struct WriteLog: Sendable {
  /// The writes to the cluster in use.
  package private(set) var journal = Journal()
  private var left: [(name: String, identity: ClusterIdentity, journal: Journal)] = []
  /// The line that runs, or that has started the script that runs; nil if none was typed.
  var line: (number: Int, command: String)?
  /// The line that an `undo` takes back as a matter of course: the one before it, or before the one just taken back.
  package private(set) var expectedLine: Int?
  private var undoneLine: Int?

  /// The names of the other clusters that have writes to take back.
  package var otherClusters: [String] { left.filter { $0.journal.last(wholeLine: false) != nil }.map(\.name) }

  mutating func beginLine(_ command: String) {
    expectedLine = undoneLine.take().map { $0 - 1 } ?? line?.number
    line = ((line?.number ?? 0) + 1, command)
  }

  package mutating func noteUndone(_ write: RecordedWrite) { undoneLine = write.line }

  /// - Parameter old: nil for an embedded node, to which there is no way back.
  mutating func switchCluster(from old: ClusterIdentity?, named name: String, to new: ClusterIdentity) {
    if let old { left.append((name, old, journal)) }
    journal = left.lastIndex { new.isCertainly($0.identity) }.map { left.remove(at: $0).journal } ?? Journal()
  }
}

extension RecordedWrite {
  /// The line that saves the keys as they were before this write; nil if it wrote none.
  package var rescueLine: String? { commits.map(\.revision).min().map { "`export --rev \($0 - 1) > before.ndjson`" } }
}

extension Session {
  /// Remembers the writes of a command, as a part of the line that was typed.
  func record(_ write: RecordedWrite) {
    var write = write
    let journal = withWriteLog { log in
      if let line = log.line { (write.line, write.title) = line }
      return log.journal
    }
    journal.add(write)
  }
}
