import Essentials
import EtcdAPI
import EtcdServer
import EtcdState

/// Applies a member's log to its checkpoint, without a node.
///
/// Once a write is missing, a transaction's comparisons might come out differently than they did, and it would store a
/// value that the cluster never had. So from there on, only writes without a condition are applied.
struct LogReplay {
  private(set) var state: ClusterState
  /// The entries that are missing or can't be read.
  private(set) var lost: [ClosedRange<UInt64>] = []
  private var index: UInt64
  /// The last revision before the first loss of data; nil without a loss. Later revisions may differ from the original.
  private var lastExactRevision: Int64?
  private var uncertainKeys: Set<Data> = []  // The keys of writes that were skipped or failed after a loss.
  private var uncommitted: (count: Int, revisionBefore: Int64)?  // The entries applied beyond the commit index.
  private var hasV2Writes = false
  private var hasWrittenAfterLoss = false

  /// - Parameter isWhole: false if the checkpoint may lack something.
  init(onto checkpoint: Checkpoint, isWhole: Bool = true) {
    state = checkpoint.state
    index = checkpoint.position.index
    // The cluster's `--max-learners` is unknown, so accept every learner. Accepting too many is harmless, because a
    // restore skips them, whereas refusing a learner here would lose that member if it was promoted later.
    state.maxLearners = .max
    if !isWhole { lastExactRevision = state.store.revision }
  }

  /// - Parameter entries: ascending. Those that the checkpoint has are skipped.
  mutating func apply(_ entries: [RaftEntry], committedUpTo commit: UInt64) {
    for entry in entries where entry.index > index {
      if entry.index - 1 > index { recordLoss(index + 1...entry.index - 1) }
      if entry.index > commit {
        if uncommitted == nil { uncommitted = (count: 0, revisionBefore: state.store.revision) }
        uncommitted?.count += 1
      }
      apply(entry)
    }
    if commit > index { recordLoss(index + 1...commit) }
  }

  /// Applies the next entry.
  ///
  /// - Returns: nil if it can't be read, or writes to the v2 store.
  @discardableResult
  mutating func apply(_ entry: RaftEntry) -> AppliedEntry? {
    index = entry.index
    if entry.isClientWriteToV2Store {
      hasV2Writes = true
      return nil
    }
    guard let decoded = try? AppliedEntry(entry, hashingPasswordsWith: Self.hash) else {
      recordLoss(index...index)
      return nil
    }
    if let command = decoded.command { apply(command, by: decoded.caller) }
    return decoded
  }

  /// Frees the records that have been compacted.
  mutating func sweep() { _ = state.sweep(visiting: .max) }

  /// Notes for the user about entries that were lost, skipped or uncommitted.
  var notes: [String] {
    var notes: [String] = []
    if !lost.isEmpty { notes.append("entries missing from the WAL: \(listed(lost.map(\.text)))") }
    if hasWrittenAfterLoss, let lastExactRevision {
      notes.append(
        "the writes after revision \(lastExactRevision) may have had different revision numbers in the original cluster"
      )
    }
    if !uncertainKeys.isEmpty {
      let keys = uncertainKeys.map { String(decoding: $0, as: UTF8.self).debugDescription }.sorted()
      notes.append(
        "skipped writes that depend on lost data; this affects \(counted(keys.count, "key")): \(listed(keys))")
    }
    if let (count, revision) = uncommitted {
      let effect =
        revision == state.store.revision
        ? "this changed no keys" : "revision \(revision) has the keys without these changes; see `help at`"
      notes.append(
        "applied \(counted(count, "entry", "entries")) from the end of the WAL that may not have been committed; "
          + effect)
    }
    if hasV2Writes { notes.append("skipped the keys in etcd's v2 store") }
    return notes
  }

  private mutating func recordLoss(_ indices: ClosedRange<UInt64>) {
    lost.append(indices)
    lastExactRevision = lastExactRevision ?? state.store.revision
  }

  private mutating func apply(_ command: LogCommand, by caller: Caller) {
    let hasLostData = lastExactRevision != nil
    // After a lost or uncommitted entry, skip compactions, which could discard the last revision known to be correct.
    if case .compaction = command, uncommitted != nil || hasLostData { return }
    guard hasLostData else {
      _ = state.apply(command, by: caller, returnsKeys: false)
      return
    }
    var isUncertain = command.keyOperation?.isConditional ?? false
    // A named user implies that auth was enabled. If its rules are lost, the cluster may have refused this write.
    if case .user = caller, !state.access.isEnabled, command.keyOperation != nil { isUncertain = true }
    if !isUncertain {
      let outcome = state.apply(command, by: caller, returnsKeys: false)
      if !outcome.changes.isEmpty { hasWrittenAfterLoss = true }
      if case .success = outcome.reply { return }
    }
    uncertainKeys.formUnion(command.keyOperation?.writtenKeys ?? [])
  }

  /// Hashes a password from the log of etcd 3.4, which stores them in clear text.
  private static func hash(_ password: String) throws(EtcdError) -> [UInt8] {
    try Credentials(.inMemory).hash(password)
  }
}

extension Checkpoint {
  /// The state before a cluster's first entry.
  static var empty: Checkpoint { Checkpoint(state: ClusterState(), position: LogPosition()) }
}

extension LogCommand {
  /// Nil unless the command is about keys.
  fileprivate var keyOperation: RequestOp? {
    switch self {
    case .put(let request): .with { $0.requestPut = request }
    case .deleteRange(let request): .with { $0.requestDeleteRange = request }
    case .txn(let request): .with { $0.requestTxn = request }
    default: nil
    }
  }
}

extension RequestOp {
  /// Whether the effect depends on existing data: through a comparison, or a put that keeps the old value or lease.
  fileprivate var isConditional: Bool {
    switch request {
    case .requestPut(let put): put.ignoreValue || put.ignoreLease
    case .requestTxn(let txn): !txn.compare.isEmpty || txn.success.contains { $0.isConditional }
    default: false
    }
  }

  /// The keys that the operation may write. A deleted range is represented by its first key.
  fileprivate var writtenKeys: [Data] {
    switch request {
    case .requestPut(let put): [put.key]
    case .requestDeleteRange(let deletion): [deletion.key]
    case .requestTxn(let txn): (txn.success + txn.failure).flatMap(\.writtenKeys)
    default: []
    }
  }
}
