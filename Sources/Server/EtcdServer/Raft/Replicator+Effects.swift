import EtcdAPI
import EtcdState
import Logging
import Platform
import Raft
import Replication

/// Carries out the replica's effects, in their order.
extension Replicator.Worker {
  private typealias Committed = Replica<Proposal, Replicator.Reader>.Committed

  /// The most entries, and bytes in them, that a thread which must not wait decodes to see whether it can apply them.
  private static let quickApplyLimit = (count: 16, bytes: 16 << 10)

  private var metrics: NodeMetrics { stateMachine.metrics }
  private var logger: Logger { stateMachine.logger }

  /// Carries out effects until none is left, or one is postponed because it would hold up an event loop for too long.
  /// - Parameter mayWait: whether the thread may block on the disk. If not, an effect that needs the disk is postponed.
  mutating func performEffects(mayWait: Bool) {
    while failure == nil, let effect = postponed.take() ?? replica.next() {
      if !mayWait, case .apply(let committed) = effect, let entries = decodeIfQuick(committed) {
        // Applying here saves a thread switch. The next tick starts a checkpoint, if one is due.
        apply(entries, from: committed)
        continue
      }
      if (!mayWait && effect.mayNeedDisk) || isTooLongForEventLoop(effect) {
        postponed = effect
        return
      }
      do throws(EtcdError) {
        switch effect {
        case .install(let snapshot): try install(snapshot)
        case .send(let messages): send(convertingV2Entries(messages))
        case .write(let entries, let hardState, let needsSync): try write(entries, hardState, needsSync: needsSync)
        case .apply(let committed): try apply(committed)
        case .answer(let readers): for reader in readers { reader(nil) }
        case .refuse(let proposals, let refusal):
          metrics.failedProposals.add(proposals.count)
          let error = refusal.error(stateMachine, links)
          for proposal in proposals { proposal.completion(.failure(error)) }
        case .refuseReads(let readers, let refusal):
          let error = refusal.error(stateMachine, links)
          for reader in readers { reader(error) }
        }
      } catch {
        halt(error)
      }
    }
    receivedSnapshots = []
    if failure == nil, let index = replica.raft.lostIndex {
      halt(.logLost(last: replica.raft.lastIndex, acknowledged: index))
    }
  }

  private func isTooLongForEventLoop(_ effect: Replica<Proposal, Replicator.Reader>.Effect) -> Bool {
    guard stateMachine.runtime.commitMustYield, case .apply(let committed) = effect else { return false }
    // Assume that an entry without a local proposal is slow to apply, because it isn't decoded yet.
    return committed.contains { $0.request == nil }
      || stateMachine.takesLong(committed.lazy.map { $0.request?.command })
  }

  /// Stops replicating. The other members can elect a new leader, and clients can still read this member's data.
  private mutating func halt(_ error: EtcdError) {
    failure = error
    if hasStarted { notify(.failed(error)) }
    let (proposals, readers) = replica.abandon()
    metrics.failedProposals.add(proposals.count)
    // The abandoned proposals may have reached the WAL, or another member, before the failure.
    var uncertain = error
    uncertain.cause = [error.cause, "this write may still take effect"].compactMap(\.self).joined(separator: "; ")
    for proposal in proposals { proposal.completion(.failure(uncertain)) }
    for reader in readers { reader(error) }
  }

  /// Refuses everything that waits, because the node stops.
  /// - Returns: false if the replicator had already failed.
  mutating func shutDown() -> Bool {
    if failure != nil { return false }
    failure = .stopped
    postponed = nil
    if let unwrittenHardState { try? storage.append([], hardState: unwrittenHardState) }
    let (proposals, readers) = replica.abandon()
    for proposal in proposals { proposal.completion(.failure(.stopped)) }
    for reader in readers { reader(.stopped) }
    return true
  }

  // MARK: Sending

  /// Rewrites v2 requests as v3 requests, unless a member may run etcd 3.4. etcd up to 3.5 writes v2 requests for
  /// compatibility with 3.4. They can remain in the log after an upgrade, and etcd 3.7 exits when it receives one.
  private func convertingV2Entries(_ messages: [RaftMessage]) -> [RaftMessage] {
    let areAllV3 = messages.allSatisfy { message in
      message.entries.allSatisfy { V2Request.convert($0, for: message.to) == nil }
    }
    if areAllV3 || stateMachine.mayHaveEtcd34() { return messages }
    return messages.map { message in
      var converted = message
      converted.entries = message.entries.map { V2Request.convert($0, for: message.to) ?? $0 }
      return converted
    }
  }

  private func send(_ messages: [RaftMessage]) {
    guard let links else { return }
    guard messages.contains(where: { $0.type == .msgSnap }) else { return links.send(messages) }
    links.send(messages.filter { $0.type != .msgSnap })
    for var message in messages where message.type == .msgSnap {
      let checkpoint = stateMachine.checkpointToSend
      // Update the metadata, because the state may have advanced since Raft asked for the snapshot.
      message.snapshot.metadata.index = checkpoint.position.index
      message.snapshot.metadata.term = checkpoint.position.term
      message.snapshot.metadata.confState = replica.raft.confState
      logger.info(
        "sending database snapshot",
        metadata: [
          "snapshot-index": "\(checkpoint.position.index)", "remote-peer-id": "\(StoredMember.key(of: message.to))",
        ])
      links.send(SnapshotMessage(message: message, checkpoint: checkpoint))
    }
  }

  // MARK: Writing

  private mutating func write(
    _ entries: [RaftEntry], _ hardState: RaftHardState?, needsSync: Bool
  ) throws(EtcdError) {
    if let hardState { unwrittenHardState = hardState }
    guard needsSync else { return }  // Only the commit index has changed, which can wait for the next write.
    let begun = stateMachine.now
    let bytesBefore = storage.logByteCount
    try storage.append(entries, hardState: unwrittenHardState)
    unwrittenHardState = nil
    isIdle = false
    let took = stateMachine.now - begun
    metrics.logSync.observe(took)
    metrics.logBytes.add(storage.logByteCount - bytesBefore)
    let expected = Duration.seconds(1)
    if took > expected {
      logger.warning(
        "slow fdatasync",
        metadata: ["took": .stringConvertible(took), "expected-duration": .stringConvertible(expected)])
    }
  }

  /// Advances Raft's clock. An idle member also writes its pending commit index, because after a crash,
  /// `--force-new-cluster` keeps only the entries that the log marks as committed.
  mutating func tick() {
    do throws(EtcdError) {
      try checkDirectory()
      if isIdle { try writeCommitIndex() }
      // Call this even when idle: a checkpoint may be due by time, or a finished one may have to be recorded in the
      // log, without which etcd ignores it.
      checkpointIfDue()
      isIdle = true
      replica.tick()
    } catch {
      halt(error)
    }
  }

  /// Throws if the data directory is gone and there are other voters, which must not rely on entries and votes that
  /// this member will lose. Embedded nodes are exempt, because their whole cluster shares one directory.
  private mutating func checkDirectory() throws(EtcdError) {
    if stateMachine.configuration.isEmbedded { return }
    let loss = storage.detectDirectoryLoss()
    if let loss, !stateMachine.isSoleVoter {
      // Advise against using a backup: a member restored alone would apply the log twice, and diverge from the others.
      throw EtcdError(
        loss.code, loss.message, cause: loss.cause,
        remedy: """
          start the member again with its own data directory, and never from a backup. If that directory is lost, use \
          `member replace`, or see `help recovery` if the other members have no quorum
          """)
    }
    guard loss != directoryLoss else { return }
    directoryLoss = loss
    notify(.directoryLoss(loss))
  }

  /// Writes a commit index that would otherwise wait for the next write.
  private mutating func writeCommitIndex() throws(EtcdError) {
    guard let unwrittenHardState else { return }
    try storage.append([], hardState: unwrittenHardState)
    self.unwrittenHardState = nil
  }

  // MARK: Applying

  private mutating func install(_ snapshot: RaftSnapshot) throws(EtcdError) {
    let metadata = snapshot.metadata
    guard let message = receivedSnapshots.last(where: { $0.message.snapshot.metadata.index == metadata.index }) else {
      preconditionFailure("Raft installs a snapshot that wasn't received")
    }
    if message.hasV2Keys, !stateMachine.configuration.dropsV2Keys { throw .v2Keys(in: "the cluster") }
    var checkpoint = message.checkpoint
    // Fall back on the snapshot's term, because etcd before 3.5 doesn't write the term into the backend file.
    checkpoint.position.term = max(checkpoint.position.term, metadata.term)
    logger.info(
      "applying snapshot", metadata: ["incoming-leader-snapshot-index": "\(metadata.index)"])
    metrics.snapshotsBeingApplied.set(1)
    defer { metrics.snapshotsBeingApplied.set(0) }
    try storage.install(checkpoint, from: message.syncedFile)
    stateMachine.install(checkpoint)
    notify(.installedSnapshot)
    links?.setMembers(stateMachine.knownMembers)
    logger.info("applied snapshot", metadata: ["incoming-leader-snapshot-index": "\(metadata.index)"])
  }

  private mutating func apply(_ committed: [Committed]) throws(EtcdError) {
    let entries = try decode(committed, hashingPasswordsWith: stateMachine.credentials.hash)
    if entries.contains(where: \.announcesDowngrade) {
      logger.warning("ignoring a cluster downgrade request, because this member does not support downgrades")
    }
    // Persist the commit index before a membership change. Otherwise, after a restart, the change would have to be
    // committed again by the old members, and a removed member no longer votes.
    if entries.contains(where: \.isMembershipChange) { try writeCommitIndex() }
    apply(entries, from: committed)
    checkpointIfDue()
  }

  /// The entries, if they are a few short writes of keys, which need no disk. Otherwise nil.
  private func decodeIfQuick(_ committed: [Committed]) -> [AppliedEntry]? {
    // A transaction can be nested too deeply for a small stack, and hashing a password takes long.
    guard ThreadStack.isDefaultLarge, committed.count <= Self.quickApplyLimit.count,
      committed.reduce(0, { $0 + $1.entry.data.count }) <= Self.quickApplyLimit.bytes,
      let entries = try? decode(committed, hashingPasswordsWith: { _ throws(EtcdError) in throw .cancelled }),
      entries.allSatisfy(\.writesKeys), !stateMachine.takesLong(entries.lazy.map(\.command))
    else { return nil }
    return entries
  }

  private func decode(
    _ committed: [Committed], hashingPasswordsWith hash: (String) throws(EtcdError) -> [UInt8]
  ) throws(EtcdError) -> [AppliedEntry] {
    var entries: [AppliedEntry] = []
    entries.reserveCapacity(committed.count)
    for item in committed {
      let position = LogPosition(index: item.entry.index, term: item.entry.term)
      if let proposal = item.request {
        entries.append(
          AppliedEntry(position: position, command: proposal.command, caller: proposal.caller, demand: proposal.demand))
      } else if stateMachine.configuration.dropsV2Keys, item.entry.isClientWriteToV2Store {
        entries.append(AppliedEntry(position: position))
      } else {
        var entry = try AppliedEntry(item.entry, hashingPasswordsWith: hash)
        if let forwarded = entry.requestID.flatMap(replica.forwardedRequest) { entry.demand = forwarded.demand }
        entries.append(entry)
      }
    }
    return entries
  }

  /// Applies the decoded entries, and completes their proposals.
  private mutating func apply(_ entries: [AppliedEntry], from committed: [Committed]) {
    let begun = stateMachine.now
    var remaining = entries[...]
    while !remaining.isEmpty {
      // End each batch at a membership change, which Raft must see before the next entry is applied, or at a lease
      // grant, whose client must get its response before a long write lets the lease expire.
      let end = remaining.firstIndex { $0.isMembershipChange || $0.isLeaseGrant } ?? remaining.endIndex - 1
      let batch = remaining[...end]
      remaining = remaining.dropFirst(batch.count)
      let (results, leaseExpiry) = stateMachine.apply(batch)
      if let leaseExpiry { notify(.leaseExpiry(at: leaseExpiry)) }
      if let last = batch.last, last.isMembershipChange { applyMembershipChange(last, results.last!) }
      for (index, result) in zip(batch.indices, results) {
        // A proposal that was forwarded to the leader is found by its request ID.
        let proposal = committed[index].request ?? batch[index].requestID.flatMap { replica.takeForwarded($0) }
        proposal?.completion(result)
      }
    }
    metrics.commitTime.observe(stateMachine.now - begun)
  }

  private func checkpointIfDue() {
    if let checkpoint = stateMachine.checkpoint {
      storage.checkpointIfDue(checkpoint.state, at: checkpoint.position)
    }
  }

  private mutating func applyMembershipChange(_ entry: AppliedEntry, _ result: Result<ApplyResult, EtcdError>) {
    guard case .membership(let change)? = entry.command else { return }
    let key = StoredMember.key(of: change.nodeID)
    switch result {
    case .failure(let error):
      logger.error(
        "refused a membership change", metadata: ["member-id": "\(key)", "error": "\(error.message)"])
    case .success:
      do throws(MembershipError) {
        try replica.change(change)
      } catch {
        preconditionFailure("Raft refuses a membership change that every member accepts: \(error)")
      }
      links?.setMembers(stateMachine.knownMembers)
      logger.info(
        "applied a configuration change through raft", metadata: ["raft-conf-change-node-id": "\(key)"])
      if change.type == .confChangeRemoveNode && change.nodeID == stateMachine.memberID { notify(.removed) }
    }
  }
}

extension Replica.Effect {
  fileprivate var mayNeedDisk: Bool {
    switch self {
    case .write(_, _, let needsSync): needsSync
    // Applying may write to the log too: it records checkpoints, and the commit index of a membership change.
    case .install, .apply: true
    case .send, .answer, .refuse, .refuseReads: false
    }
  }
}

extension EtcdError {
  fileprivate static func logLost(last: UInt64, acknowledged index: UInt64) -> EtcdError {
    EtcdError(
      .dataLoss, "entries are missing from this member's Raft log",
      cause: "the member had acknowledged entries up to \(index), but its log ends at \(last)",
      remedy: SharedAdvice.replaceMember)
  }
}
