import Essentials
import DiskIO
import EtcdAPI
import EtcdState
import WAL

/// The parts of a log from which etcd up to 3.5 rebuilds its members and its v2 store at each start: the last snapshot,
/// and the entries after it that aren't about keys.
///
///     log    … | snapshot 900 | add n4 | promote n4 | …   | 950 | 951 …
///                `-> .snap file with the v2 store            `-> position of the backend file
///
/// These releases never read the members in the backend file, so mistakes there went unnoticed. Before 3.5.20 the file
/// misses promotions and changed URLs, and it can keep the members from before a restore or `--force-new-cluster`.
struct ClusterLog {
  /// The last entry that the backend file has applied.
  private let position: UInt64
  /// The last snapshot up to `position`. Index 0 is the beginning of the log.
  private(set) var snapshot = LogSnapshot()
  private var entries: [RaftEntry] = []  // The entries after `snapshot`, except empty ones and data requests.
  /// The last gapless run of the indices that were added, up to `position`. It shows whether entries are missing.
  private var indices: ClosedRange<UInt64>?

  init(upTo position: UInt64) { self.position = position }

  /// Reads all segments of a log.
  /// - Parameter message: the operation that fails if they can't be read.
  init(reading folder: String, upTo position: UInt64, on disk: any Disk, _ message: String) throws(EtcdError) {
    self.init(upTo: position)
    do {
      try LogReader.forEachRecord(in: folder, on: disk) { record in
        if record.kind == .entry { add(try RaftEntry(serializedBytes: Array(record.payload))) } else { add(record) }
      }
    } catch let error as LogError {
      throw EtcdError(message, error)
    } catch {
      throw EtcdError(
        .dataLoss, message, cause: "an entry in \(folder) cannot be read", remedy: SharedAdvice.damagedDataDirectory)
    }
  }

  /// Advances to a newer snapshot record up to `position`. Ignores all other records.
  mutating func add(_ record: LogRecord) {
    guard record.kind == .snapshot, let next = try? LogSnapshot(serializedBytes: Array(record.payload)),
      next.index > snapshot.index, next.index <= position
    else { return }
    snapshot = next
    entries.removeAll { $0.index <= next.index }
  }

  mutating func add(_ entry: RaftEntry) {
    // A new leader may have replaced entries that were never committed.
    while let last = entries.last, last.index >= entry.index { entries.removeLast() }
    if entry.index > snapshot.index, !entry.isEmptyOrDataRequest { entries.append(entry) }
    guard entry.index <= position else { return }
    if let known = indices, entry.index > known.lowerBound, entry.index - 1 <= known.upperBound {
      indices = known.lowerBound...entry.index
    } else {
      indices = entry.index...entry.index
    }
  }

  /// Whether all entries between the snapshot and the position were added.
  var isComplete: Bool {
    if snapshot.index == position { return true }
    guard let indices else { return false }
    return indices.contains(snapshot.index + 1) && indices.upperBound == position
  }

  /// Whether the backend file is unchanged since a restore. A restore writes term 1; elected leaders have later terms.
  var endsAtRestore: Bool { snapshot.term == 1 && snapshot.index == position }

  /// Whether a client has written to the v2 store since the snapshot.
  var hasV2Writes: Bool { entries.contains { $0.isClientWriteToV2Store } }

  /// Whether some etcd release would misread the entries since the snapshot. Unlike ``RaftEntry/misleadsEtcd``, this
  /// counts every v2 request, even a read.
  var misleadsEtcd: Bool { entries.contains { $0.misleadsEtcd || $0.v2Request != nil } }

  /// Reads the v2 store from the snapshot's `.snap` file; nil if that file is missing or damaged.
  mutating func readV2Store(in folder: String, on disk: any Disk) throws(DiskError) -> V2Store? {
    if snapshot.index == 0 { return V2Store(Membership()) }
    let name = SnapshotMarker.fileName(of: LogPosition(index: snapshot.index, term: snapshot.term))
    let path = "\(FolderStorage.snapshotDirectory(folder))/\(name)"
    guard try disk.exists(path), let file = SnapshotMarker.snapshot(inFile: try disk.read(path, limit: .database))
    else { return nil }
    // Take the voters from the file if necessary, because etcd 3.4 doesn't write them into the log's record.
    if !snapshot.hasConfState { snapshot.confState = file.metadata.confState }
    return V2Store(of: file)
  }

  // MARK: Members

  /// What the backend file says about the members.
  struct Backend {
    var membership: Membership
    /// The voters in Raft's configuration; nil if the file is from etcd 3.4.
    var voters: [UInt64]?
  }

  /// Returns the members at `position`, and the indices of all promotions since the snapshot that etcd refuses.
  ///
  /// Up to etcd 3.5.30, changing a learner's URLs clears its `isLearner` flag. Raft still treats the member as a
  /// learner, but etcd refuses to promote it.
  func members(
    backend: Backend, v2Store: V2Store?
  ) throws(MembershipConflict) -> (membership: Membership, refusedPromotions: Set<UInt64>) {
    guard isComplete else {
      throw MembershipConflict(
        "is missing the entries between \(snapshot.index) and \(position), so the cluster's membership is unknown")
    }
    let v2Members = v2Store?.membership
    var membersAtSnapshot = v2Members
    if snapshot.hasConfState { membersAtSnapshot = try? v2Members?.reconciled(with: snapshot.confState) }
    guard let membersAtSnapshot else {  // Without a usable v2 store, fall back to the backend file's members.
      return (try backend.membership.reconciled(with: confState(knowing: backend.membership)), [])
    }
    var state = ClusterState()
    state.membership = membersAtSnapshot
    var atPosition = membersAtSnapshot
    var refused = Set<UInt64>()
    // For each learner, the index of the first entry that may have cleared its `isLearner` flag.
    var flagClearedAt: [UInt64: UInt64] = [:]
    for id in membersAtSnapshot.confState.learners where v2Members?[id]?.isLearner == false {
      flagClearedAt[id] = snapshot.index
    }
    for (index, command) in commands {  // Replay beyond `position` too, to find all refused promotions.
      guard case .membership(let change) = command else {
        _ = state.apply(command, by: .root)
        if index <= position { atPosition = state.membership }
        continue
      }
      let learner = state.membership[change.nodeID].flatMap { $0.isLearner ? $0 : nil }
      if change.type == .confChangeAddNode, let learner, let updateIndex = flagClearedAt[learner.id],
        refusesPromotion(of: learner, at: index, updatedAt: updateIndex, backend)
      {
        refused.insert(index)
        continue
      }
      // The log also has additions that `--max-learners` refused. That setting isn't stored, so lift the default limit
      // only for members that the backend file knows.
      state.maxLearners = backend.membership.knows(change.nodeID) ? .max : 1
      let reply = state.apply(command, by: .root).reply
      if case .success = reply, change.type == .confChangeUpdateNode, let learner, flagClearedAt[learner.id] == nil {
        flagClearedAt[learner.id] = index
      }
      if index <= position { atPosition = state.membership }
    }
    let version = backend.membership.clusterVersion
    return (Membership(members: atPosition.members, removed: atPosition.removed, clusterVersion: version), refused)
  }

  /// Whether etcd refuses the promotion at `index` of a learner whose URLs were updated at `updateIndex`. Releases with
  /// and without the bug log the same entries, so only the backend file can tell them apart. In doubt, this returns
  /// false, because missing a voter could let a minority commit.
  private func refusesPromotion(
    of learner: Member, at index: UInt64, updatedAt updateIndex: UInt64, _ backend: Backend
  ) -> Bool {
    if backend.membership.removed.contains(learner.id) { return false }
    guard let voters = backend.voters else { return true }  // The file is from etcd 3.4, which has the bug.
    if index <= position { return !voters.contains(learner.id) }  // The file shows the promotion's outcome.
    // The promotion is later than the file, so look at how the file has recorded the update, if it has applied it.
    guard updateIndex <= position, let stored = backend.membership[learner.id] else { return false }
    // The release has the bug if it cleared the flag in the file or, before 3.5.20, didn't store the update at all.
    return !stored.isLearner || stored.peerUrls != learner.peerUrls
  }

  /// Derives the voters and learners at `position` from the snapshot record and the later entries, without a v2 store.
  private func confState(knowing backend: Membership) throws(MembershipConflict) -> RaftConfState {
    guard snapshot.hasConfState else {
      throw MembershipConflict(
        "refers to a snapshot at entry \(snapshot.index), whose .snap file is missing or damaged")
    }
    var (voters, learners) = (Set(snapshot.confState.voters), Set(snapshot.confState.learners))
    // The log also has changes that were refused, so accept an addition only if the backend file has the member.
    for case (let index, .membership(let change)) in commands where index <= position {
      let id = change.nodeID
      let isInBackend = backend[id] != nil
      switch change.type {
      case .confChangeAddNode where isInBackend: voters.insert(id)
      case .confChangeAddLearnerNode where isInBackend: learners.insert(id)
      case .confChangeRemoveNode:
        if voters == [id] && isInBackend { continue }  // Removing the last voter was refused.
        voters.remove(id)
        learners.remove(id)
      default: break
      }
    }
    return .with { ($0.voters, $0.learners) = (voters.sorted(), learners.subtracting(voters).sorted()) }
  }

  /// The changes of members since the snapshot. Only these commands are kept, so passwords needn't really be hashed.
  private var commands: [(index: UInt64, command: LogCommand)] {
    entries.compactMap { entry in
      let command = try? AppliedEntry(entry, hashingPasswordsWith: { _ in [] }).command
      switch command {
      case .membership?, .memberAttributes?: return command.map { (entry.index, $0) }
      default: return nil
      }
    }
  }
}

extension RaftEntry {
  /// Whether the entry is empty or a request for keys, leases or alarms, which have protobuf field numbers 3 to 15.
  package var isEmptyOrDataRequest: Bool {
    guard type == .entryNormal else { return false }
    guard let tag = data.first else { return true }
    return (3...15).contains(tag >> 3)
  }

  fileprivate var v2Request: V2Request? { type == .entryNormal ? V2Request(data) : nil }

  package var isClientWriteToV2Store: Bool { v2Request?.isClientWrite == true }

  /// True except for a leader's empty entry, and for the logins and alarm queries that every health check logs.
  package var mayChangeState: Bool {
    let alarmField: UInt8 = 10
    if isEmptyOrDataRequest, let tag = data.first, tag >> 3 != alarmField { return true }  // Keys or leases.
    // Only the kind of command matters, so skip the slow hashing of passwords.
    guard let decoded = try? AppliedEntry(self, hashingPasswordsWith: { _ in [] }) else { return true }
    switch decoded.command {
    case nil, .authenticate?: return false
    case .alarm(let request)?: return request.action != .get
    default: return true
    }
  }

  /// Whether etcd would replay the entry wrongly, so that a checkpoint must cover it. etcd 3.7 can't start with a v2
  /// request in its log, and up to 3.5.30, changing a learner's URLs clears its `isLearner` flag.
  ///
  /// Reads of v2 don't count: each health check of a member with `--enable-v2` sends one.
  var misleadsEtcd: Bool {
    if isEmptyOrDataRequest { return false }
    // Only the v2 requests that publish a member's attributes or the cluster version have a command.
    if let v2Request { return (try? v2Request.command()) != nil }
    return type == .entryConfChange && (try? RaftConfChange(serializedBytes: data))?.type == .confChangeUpdateNode
  }
}
