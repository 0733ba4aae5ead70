import EtcdAPI
import EtcdState
import MVCC

extension StateMachine {
  /// Applies committed entries.
  ///
  /// - Returns: the result of each entry, and the time at which to look for expired leases, unless that is already
  ///   scheduled.
  func apply(
    _ entries: ArraySlice<AppliedEntry>
  ) -> (results: [Result<ApplyResult, EtcdError>], leaseExpiry: Duration?) {
    var awoken: [Waker] = []
    let (results, leaseExpiry, beginsSweep) = core.withLock { core in
      var begun = now
      let results = entries.map { entry -> Result<ApplyResult, EtcdError> in
        if entry.excludesEtcd34 { core.excludesEtcd34 = true }
        if let position = entry.position {
          // A snapshot from etcd can be ahead of the position that it names.
          guard position.index > core.position.index else { return core.outcome(ofRepeated: entry) }
          core.position = position
        } else {
          if core.isClosed { return .failure(.stopped) }
          core.position.index += 1
        }
        guard let command = entry.command else { return .success(.none) }
        let keyCount = core.state.store.keyCount
        let uncompacted = if case .compaction = command { core.state.store } else { Store?.none }
        let result = core.apply(command, by: entry.caller, now: begun, awoken: &awoken)
        if let uncompacted, case .success = result {
          let revision = core.state.store.compactedRevision
          awoken.append(Waker { [self] in keepHash(of: uncompacted, compactedAt: revision) })
        }
        let end = now
        if end - begun > configuration.warningApplyDuration {
          awoken.append(Waker { [self, begun] in reportSlow(command, took: end - begun) })
        }
        metrics.count(command, result, took: end - begun, removedKeys: keyCount - core.state.store.keyCount)
        begun = end
        return result
      }
      return (results, core.expiryToSchedule(), core.beginSweep())
    }
    for wake in awoken { wake() }
    if beginsSweep { sweep() }
    return (results, leaseExpiry)
  }

  /// Replaces the state with a received one.
  func install(_ checkpoint: Checkpoint) {
    let now = now
    let wakers = core.withLock { core in
      // Watches continue with the history of the new state.
      core.watches.markAllUnsynced(at: core.state.store.revision)
      core.state = checkpoint.state
      core.position = checkpoint.position
      core.configure(configuration)
      core.expiry = ExpiryQueue()
      core.renewLeases(now: now, extension: configuration.electionTimeout)
      defer { core.wakers = [:] }
      return Array(core.wakers.values)
    }
    for wake in wakers { wake() }
  }

  /// Recovers the tokens of kind `simple` that these log entries created. A checkpoint doesn't have them, and without
  /// them every client would have to log in again after a restart.
  func recoverTokens(from entries: [RaftEntry]) {
    guard core.withLock({ $0.state.access.isEnabled }) else { return }
    for entry in entries {
      guard let command = try? AppliedEntry(entry, hashingPasswordsWith: credentials.hash).command else { continue }
      core.withLock { $0.tokens.follow(command, index: entry.index, now: now) }
    }
  }
}

extension StateMachine.Core {
  /// Applies the command of the entry at `position`, and updates watches, leases and tokens.
  /// - Parameter awoken: receives the wakers to call once the lock is released.
  fileprivate mutating func apply(
    _ command: LogCommand, by caller: Caller, now: Duration, awoken: inout [Waker]
  ) -> Result<ApplyResult, EtcdError> {
    let outcome = state.apply(command, by: caller)
    if !outcome.changes.isEmpty {
      for id in watches.publish(outcome.changes, at: state.store.revision) {
        if let wake = wakers.removeValue(forKey: id) { awoken.append(wake) }
      }
    }
    switch outcome.reply {
    case .success(.leaseGrant(let response)): expiry.set(response.id, deadline: now + .seconds(response.ttl))
    case .success(.leaseRevoke):
      guard case .leaseRevoke(let request) = command else { break }
      expiry.remove(request.id)
      awoken += awaitingRevocation.removeValue(forKey: request.id) ?? []
    case .success(.acknowledged): tokens.follow(command, index: position.index, now: now)
    case .success(.authenticate(var response)):
      tokens.follow(command, index: position.index, now: now)
      response.token = SimpleTokens.token(prefix: response.token, index: position.index)
      return .success(.authenticate(response))
    default: break
    }
    return outcome.reply
  }

  /// The result of an entry that the state already contains. Raft may still have to apply its membership change.
  fileprivate func outcome(ofRepeated entry: AppliedEntry) -> Result<ApplyResult, EtcdError> {
    guard case .membership(let change)? = entry.command else { return .success(.none) }
    let isMember = state.membership[change.nodeID] != nil
    return isMember == (change.type != .confChangeRemoveNode) ? .success(.none) : .failure(.memberNotFound)
  }

  /// Sets what isn't part of a checkpoint.
  mutating func configure(_ configuration: NodeConfiguration) {
    state.minimumLeaseTimeToLive = configuration.minimumLeaseTimeToLive
    state.maxLearners = configuration.maxLearners
  }

  /// Bytes of the backend file that a checkpoint would write now, to within a few percent.
  var databaseSize: Int64 { Int64(Checkpoint.emptySize + state.store.byteCount) }
}
