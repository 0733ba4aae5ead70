import EtcdAPI
import Keyspace

/// The session's writes for `undo`, by cluster and by typed line.
package struct WriteLog: Sendable {
  typealias Cluster = (name: String, identity: ClusterIdentity)

  /// The writes to the cluster in use.
  package internal(set) var journal = Journal()
  private var previousClusters: [(cluster: Cluster, journal: Journal)] = []
  /// The line that was last typed at the prompt; nil if there is none. A sourced script counts as part of it.
  var line: (number: Int, command: String, text: String)?
  /// The line that an `undo` is expected to revert: the previous line, or the line before the one just undone.
  package private(set) var expectedLine: Int?
  private var undoneLine: Int?
  /// True if the current line has warned that its previous values don't fit in memory.
  var isLimitAnnounced = false
  /// True if the journal was discarded because the cluster's revision went backwards, as after a restore.
  package private(set) var hasForgottenWrites = false

  /// The names of the other clusters that have writes to undo.
  package var otherClusters: [String] {
    previousClusters.filter { $0.journal.last(wholeLine: false) != nil }.map(\.cluster.name)
  }

  mutating func beginLine(_ command: String, text: String) {
    expectedLine = if let undoneLine { undoneLine - 1 } else { line?.number }
    undoneLine = nil
    line = ((line?.number ?? 0) + 1, command, text)
    isLimitAnnounced = false
  }

  package mutating func recordUndone(_ write: RecordedWrite) { undoneLine = write.line }

  mutating func forgetWrites() {
    journal = Journal()
    hasForgottenWrites = true
  }

  /// Puts the current journal aside, and restores that of `new`. `old` is nil for an embedded node, whose journal ends.
  mutating func switchCluster(from old: Cluster?, to new: Cluster) {
    hasForgottenWrites = false
    if let old { previousClusters.append((old, journal)) }
    // Also match by name, because a cluster's ID is unknown if it was unreachable when the session left it.
    let index = previousClusters.lastIndex { cluster, _ in
      new.identity.isCertainly(cluster.identity) || (new.name == cluster.name && new.identity.mayBe(cluster.identity))
    }
    journal = if let index { previousClusters.remove(at: index).journal } else { Journal() }
  }
}

extension RecordedWrite {
  /// The last revision before this write; nil if it wrote no key.
  package var revisionBefore: Int64? { commits.map(\.revision).min().map { $0 - 1 } }
}

extension Session {
  /// The commands that save all keys as they were at a revision.
  package func rescueCommands(for revision: Int64) -> [SuggestedCommand] {
    let export: SuggestedCommand = "export '' --rev \(revision) > before.ndjson"
    // Leave the directory first, because the empty prefix covers all keys only at the top level.
    return viewpoint.directory.isEmpty ? [export] : ["cd", export]
  }

  /// Adds a command's writes to the journal, labelled with the typed line that they belong to.
  package func record(_ write: consuming RecordedWrite) {
    var write = write
    let journal = withWriteLog { log in
      if let line = log.line {
        write.line = line.number
        write.text = line.text
        if write.mayHaveChangedKeys { write.title = line.command }
      }
      return log.journal
    }
    journal.add(write)
  }
}
