import DiskIO
import EtcdAPI
import EtcdState

/// The durable storage of a node. A node in memory has none.
///
///     entries, hard state --append--> log (fsynced)          state --checkpoint--> backend file
///                                       |                                             |
///                                       +----------- recovery reads both -------------+
///
/// Called by the replication thread, one call at a time.
public protocol Storage: AnyObject, Sendable {
  /// Makes the recovered data durable. Before this call or the first append, nothing is written, even if the storage is
  /// closed.
  /// - Parameter recovered: the state with all committed entries applied. It is written as a checkpoint now if an etcd
  ///   release could otherwise misread the directory.
  func beginWriting(_ recovered: Checkpoint?) throws(EtcdError)

  /// Writes entries and the hard state, if it changed, to the log, in one write and one fdatasync. The first entry
  /// replaces everything from its index on.
  ///
  /// Everything is durable when the call returns. If it throws, nothing of the batch may be acknowledged, and every
  /// later call throws the same error: the node can still answer reads, but must be restarted to write.
  func append(_ entries: [RaftEntry], hardState: RaftHardState?) throws(EtcdError)

  /// Starts a checkpoint in the background if the log has grown enough or changes have been unsaved for too long, and
  /// records a finished checkpoint in the log. Must also be called regularly while the node is idle.
  /// - Parameters:
  ///   - state: the state with every entry up to `position` applied, and none after it.
  ///   - position: the last entry applied; it has been appended.
  func checkpointIfDue(_ state: ClusterState, at position: LogPosition)

  /// Writes a checkpoint in the background, whether or not one is due. May be called on any thread.
  /// - Parameter then: receives the error if the checkpoint could not be written.
  func write(_ checkpoint: Checkpoint, then: @escaping @Sendable (EtcdError?) -> Void)

  /// Durably replaces the last checkpoint by a snapshot from the leader, and restarts the log after that snapshot.
  /// - Parameter file: a synced file that already contains the checkpoint; nil if the checkpoint must be written.
  func install(_ checkpoint: Checkpoint, from file: TemporaryFile?) throws(EtcdError)

  /// Whether the log could not be repaired or written because the disk is full.
  var isFull: Bool { get }

  /// The error for writes, if the directory was deleted, moved or replaced. Appends still succeed then, but the next
  /// start won't find them. May be called on any thread, and may wait for the disk.
  func detectDirectoryLoss() -> EtcdError?

  /// Whether the directory has lost only its checkpoint. The next start may be impossible until a new one is written.
  /// May be called on any thread, and may wait for the disk.
  var isCheckpointMissing: Bool { get }

  /// Bytes written to the log since it was opened.
  var logByteCount: Int { get }

  /// The state of the last checkpoint. May be read on any thread.
  var lastCheckpoint: LastCheckpoint { get }

  /// Closes the directory after any unfinished checkpoint.
  /// - Parameters:
  ///   - checkpoint: the final state. It is written if the last checkpoint is older or missing, so that a copy of the
  ///     backend file is complete.
  ///   - then: called when the directory is closed.
  func close(with checkpoint: Checkpoint?, then: @escaping @Sendable () -> Void)
}

/// The existing checkpoint, and whether a newer one failed.
public struct LastCheckpoint: Sendable {
  /// The file's size in bytes, which `endpoint status` reports as the database size. 0 before the first checkpoint.
  public var size: Int
  /// The error of the latest checkpoint, if it failed. The log keeps everything until one succeeds.
  public var failure: EtcdError?
  /// The number of checkpoints written and failed since the start, and the time that the last one took.
  public var successCount = 0
  public var failureCount = 0
  public var duration = Duration.zero
}

/// A position in the log: an entry's index and its term. Both are 0 before the first entry.
public struct LogPosition: Sendable, Equatable {
  public var index: UInt64
  public var term: UInt64

  public init(index: UInt64 = 0, term: UInt64 = 0) {
    self.index = index
    self.term = term
  }
}

/// The content of a node's storage when it starts.
public struct RecoveredState: Sendable {
  /// The state of the last checkpoint; empty when there is none.
  public var state: ClusterState
  /// The last entry that `state` has applied.
  public var position: LogPosition
  /// The entries after `position`, ascending without a gap. Those up to the hard state's commit are committed.
  public var entries: [RaftEntry]
  /// Entries up to `position` that are still in the log, ascending without a gap.
  public var earlierEntries: [RaftEntry] = []
  public var hardState: RaftHardState
  /// The member and the cluster that the directory belongs to.
  public var identity: LogMetadata
  /// Whether nothing was ever appended, so that the node has to bootstrap its cluster.
  public var isFresh: Bool
  /// Where the log is copied before its torn end is cut off; nil if it is whole.
  public var brokenLogCopy: String?
}
