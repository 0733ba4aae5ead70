import EtcdAPI
import EtcdState
import MVCC

/// A command that touches too many keys to be applied under the lock. It was applied to a copy of the state, while
/// reads continued with the original.
struct LongWrite {
  let before: ClusterState  // Retained so that it isn't freed under the lock.
  let after: ClusterState
  let outcome: ClusterState.Outcome
  let returnsKeys: Bool
  let matches: WatchTable.Matches  // The resulting events for each watch.
  let begun: Duration
}

extension StateMachine {
  /// Whether to put keys into an entry's reply. The writes since its proposal may have made the reply too large.
  func returnsKeys(for demand: ReplyDemand, replySize: () -> Int) -> Bool {
    switch demand {
    case .none: return false
    case .small: return true
    case .reserved(let reserved):
      let growth = replySize() - reserved
      return configuration.responseMemory().claim(EtcdNode.copiesOfResponse * growth) != nil
    }
  }
}

extension StateMachine.Core {
  /// The number of keys or records that may be visited under the lock, or on an event loop.
  static let effortLimit = 1000

  /// The number of leading commands that fit within ``effortLimit`` together; 0 if the first alone exceeds it.
  func shortWriteCount(of commands: some Sequence<LogCommand?>) -> Int {
    var (count, effort) = (0, 0)
    for command in commands {
      if let command { effort += state.effort(of: command) }
      if effort > Self.effortLimit { break }
      count += 1
    }
    return count
  }

  /// Applies entries in order, advances the log position, and appends each entry's result to `results`.
  /// - Parameters:
  ///   - prepared: the precomputed result, if `entries` is a single long write.
  ///   - afterUnlock: collects the work to do once the lock is released: waking waiters, hashing and logging.
  mutating func apply(
    _ entries: ArraySlice<AppliedEntry>, prepared: LongWrite?, in machine: StateMachine,
    results: inout [Result<ApplyResult, EtcdError>], afterUnlock: inout [Waker]
  ) {
    var begun = prepared?.begun ?? machine.now
    isApplyingLongWrite = false
    func result(of entry: AppliedEntry) -> Result<ApplyResult, EtcdError> {
      if entry.excludesEtcd34 { excludesEtcd34 = true }
      if let next = entry.position {
        // A snapshot from etcd may already contain entries after its stated position, so skip repeated entries.
        guard next.index > position.index else { return outcome(ofRepeated: entry) }
        position = next
      } else {  // An in-memory node has no log, so its entries have no position.
        if isClosed || areWritesSuspended { return .failure(.stopped) }
        position.index += 1
      }
      guard let command = entry.command else { return .success(.none) }
      let keyCount = state.store.keyCount
      let storeBeforeCompaction: Store? = if case .compaction = command { state.store } else { nil }
      let returnsKeys =
        prepared?.returnsKeys
        ?? machine.returnsKeys(for: entry.demand) { state.memoryByteCount(ofReplyTo: command, by: entry.caller) }
      let result = apply(
        command, by: entry.caller, returnsKeys: returnsKeys, prepared: prepared, now: begun, afterUnlock: &afterUnlock)
      if let storeBeforeCompaction, case .success = result {
        let revision = state.store.compactedRevision
        afterUnlock.append(Waker { machine.keepHash(of: storeBeforeCompaction, compactedAt: revision) })
      }
      let end = machine.now
      if end - begun > machine.configuration.warningApplyDuration {
        afterUnlock.append(Waker { [begun] in machine.reportSlow(command, took: end - begun) })
      }
      machine.metrics.count(command, result, took: end - begun, removedKeys: keyCount - state.store.keyCount)
      begun = end
      if !returnsKeys, case .reserved = entry.demand, case .success = result { return .failure(.noMemoryAfterWrite) }
      return result
    }
    for entry in entries { results.append(result(of: entry)) }
  }

  /// Replaces the state with a snapshot. Returns callbacks that wake all watches, which then read the new history.
  mutating func install(_ checkpoint: Checkpoint, _ configuration: NodeConfiguration, now: Duration) -> [Waker] {
    watches.markAllUnsynced(at: state.store.revision)
    state = checkpoint.state
    position = checkpoint.position
    configure(configuration)
    expiry = ExpiryQueue()
    renewLeases(now: now, extension: configuration.electionTimeout)
    defer { wakers = WatchSlots() }
    return wakers.all.map(\.value)
  }

  /// Applies the command of the entry at `position`, and updates watches, leases and tokens.
  private mutating func apply(
    _ command: LogCommand, by caller: Caller, returnsKeys: Bool, prepared: LongWrite?, now: Duration,
    afterUnlock: inout [Waker]
  ) -> Result<ApplyResult, EtcdError> {
    if let prepared { state = prepared.after }
    let outcome = prepared?.outcome ?? state.apply(command, by: caller, returnsKeys: returnsKeys)
    if !outcome.changes.isEmpty {
      for id in watches.publish(outcome.changes, at: state.store.revision, prepared: prepared?.matches) {
        if let wake = wakers[id].take() { afterUnlock.append(wake) }
      }
    }
    switch outcome.reply {
    case .success(.leaseGrant(let response)): expiry.set(response.id, deadline: now + .seconds(response.ttl))
    case .success(.leaseRevoke):
      guard case .leaseRevoke(let request) = command else { break }
      expiry.remove(request.id)
      afterUnlock += awaitingRevocation.removeValue(forKey: request.id) ?? []
    case .success(.acknowledged): tokens.follow(command, index: position.index, now: now)
    case .success(.authenticate(var response)):
      tokens.follow(command, index: position.index, now: now)
      response.token = SimpleTokens.token(prefix: response.token, index: position.index)
      return .success(.authenticate(response))
    default: break
    }
    return outcome.reply
  }

  /// The result of an entry that the state already contains. A membership change counts as successful if the state
  /// shows its effect, so that Raft applies it too.
  private func outcome(ofRepeated entry: AppliedEntry) -> Result<ApplyResult, EtcdError> {
    guard case .membership(let change)? = entry.command else { return .success(.none) }
    let isMember = state.membership[change.nodeID] != nil
    let shouldBeMember = change.type != .confChangeRemoveNode
    return isMember == shouldBeMember ? .success(.none) : .failure(.memberNotFound)
  }
}
