import Essentials
import EtcdAPI
import EtcdState
import Logging
import MVCC
import Synchronization

/// Holds a member's state: applies committed entries to it, and answers reads from it. Knows neither Raft nor clients.
///
/// Every request needs the lock `core`, so the lock is private, and this file shows everything that runs under it. The
/// longer steps are methods of ``Core``. No step waits for the disk or calls back: callbacks (``Waker``) run after the
/// lock is released. A read of many keys works on a ``snapshot()``. A write of many keys (``LongWrite``) works on a
/// copy that then replaces the state.
final class StateMachine: Sendable {
  let memberID: UInt64
  let configuration: NodeConfiguration
  let credentials: Credentials
  let runtime: any NodeRuntime
  let metrics: NodeMetrics
  let logger: Logger
  private let core: Mutex<Core>
  /// Serialises changes of ``Core/state``, so that a long write's copy can't become outdated. Lock it before `core`.
  private let writeLock = Mutex(())
  /// When the log last said that the memory is full.
  let lastMemoryWarning = Mutex<Duration?>(nil)

  /// - Parameters:
  ///   - position: the last entry that `state` has applied.
  ///   - isAlone: true for a standalone in-memory node, which has no log and no other members.
  /// - Throws: an error if the configuration's `--auth-token` is invalid.
  init(
    _ state: ClusterState, at position: LogPosition, memberID: UInt64, isAlone: Bool, configuration: NodeConfiguration,
    runtime: any NodeRuntime, metrics: NodeMetrics
  ) throws(EtcdError) {
    self.memberID = memberID
    self.configuration = configuration
    self.runtime = runtime
    self.metrics = metrics
    logger = configuration.logger
    credentials = try Credentials(configuration)
    var core = Core(
      state: state, quota: Quota(configuration), tokens: SimpleTokens(lifetime: configuration.authTokenTimeToLive),
      position: position,
      isPrimary: isAlone, commitsAlone: isAlone)
    core.configure(configuration)
    if isAlone {
      // An in-memory node starts with leases only if it was loaded from a backup. Pause them until they are renewed.
      for (id, grant) in state.leases.grants { core.expiry.pause(id, remaining: .seconds(grant.renewal)) }
    } else {
      core.renewLeases(now: runtime.now, extension: configuration.electionTimeout)
    }
    self.core = Mutex(core)
  }

  var now: Duration { runtime.now }

  /// Ends all watches, and refuses further reads.
  func close() {
    let wakers = core.withLock { core in
      core.isClosed = true
      defer { core.wakers = WatchSlots() }
      return core.wakers.all.map(\.value) + core.takeAwaitingRevocation()
    }
    for wake in wakers { wake() }
  }
}

// MARK: Writing

extension StateMachine {
  var areWritesSuspended: Bool {
    get { core.withLock { $0.areWritesSuspended } }
    set { core.withLock { $0.areWritesSuspended = newValue } }
  }

  var quota: Quota {
    get { core.withLock { $0.quota } }
    set { core.withLock { $0.quota = newValue } }
  }

  /// A new gate, which decides which commands of the next batch go into the log.
  var proposalGate: ProposalGate { core.withLock { ProposalGate($0.quota, size: $0.databaseSize, $0.state) } }

  /// Decides whether to admit a single command that isn't part of a batch.
  func decide(_ command: LogCommand, by caller: Caller) -> ProposalGate.Decision {
    core.withLock { core in
      var gate = ProposalGate(core.quota, size: core.databaseSize, core.state)
      return gate.decide(command, by: caller)
    }
  }

  /// Applies committed entries, and wakes the watches that they concern.
  ///
  /// - Returns: the result of each entry, and the time at which to look for expired leases, unless that is already
  ///   scheduled.
  func apply(
    _ entries: ArraySlice<AppliedEntry>
  ) -> (results: [Result<ApplyResult, EtcdError>], leaseExpiry: Duration?) {
    var afterUnlock: [Waker] = []
    var results: [Result<ApplyResult, EtcdError>] = []
    results.reserveCapacity(entries.count)
    var leaseExpiry: Duration?
    writeLock.withLock { _ in
      while results.count < entries.count {
        let remaining = entries.dropFirst(results.count)
        // Apply either a batch of short writes under the lock, or a single long write to a copy of the state.
        let shortWriteCount = core.withLock { $0.shortWriteCount(of: remaining.lazy.map(\.command)) }
        let batch = remaining.prefix(max(shortWriteCount, 1))
        let longWrite = shortWriteCount == 0 ? applyToCopy(batch[batch.startIndex]) : nil
        core.withLock { core in
          core.apply(batch, prepared: longWrite, in: self, results: &results, afterUnlock: &afterUnlock)
          if let next = core.expiryToSchedule() { leaseExpiry = next }
          if core.beginSweep() { afterUnlock.append(Waker { self.sweep() }) }
        }
        // Frees the replaced state here, outside the lock.
        withExtendedLifetime(longWrite) {}
      }
    }
    for wake in afterUnlock { wake() }
    return (results, leaseExpiry)
  }

  /// Whether applying the commands would hold up an event loop for too long.
  func takesLong(_ commands: some Collection<LogCommand?>) -> Bool {
    core.withLock { $0.shortWriteCount(of: commands) } < commands.count
  }

  /// The memory of the reply to a command; nil if measuring it takes too long to do it under the lock.
  func memoryByteCountIfQuick(ofReplyTo command: LogCommand, by caller: Caller) -> Int? {
    core.withLock { core in
      if core.state.effort(of: command) > Core.effortLimit { return nil }
      return core.state.memoryByteCount(ofReplyTo: command, by: caller)
    }
  }

  private func applyToCopy(_ entry: AppliedEntry) -> LongWrite? {
    guard let command = entry.command else { return nil }
    let before = core.withLock { core in
      core.isApplyingLongWrite = true
      return core.state
    }
    let begun = now
    var after = before
    let returnsKeys = returnsKeys(for: entry.demand) { before.memoryByteCount(ofReplyTo: command, by: entry.caller) }
    let outcome = after.apply(command, by: entry.caller, returnsKeys: returnsKeys)
    let matches = core.withLock { $0.watches }.matches(of: outcome.changes, at: after.store.revision)
    return LongWrite(
      before: before, after: after, outcome: outcome, returnsKeys: returnsKeys, matches: matches, begun: begun)
  }

  /// Replaces the state with a received one.
  func install(_ checkpoint: Checkpoint) {
    let now = now
    let (replaced, wakers) = writeLock.withLock { _ in
      core.withLock { ($0.state, $0.install(checkpoint, configuration, now: now)) }
    }
    for wake in wakers { wake() }
    // Free the replaced state here, outside the locks.
    withExtendedLifetime(replaced) {}
  }
}

// MARK: Single values

extension StateMachine {
  var isClosed: Bool { core.withLock { $0.isClosed } }
  var isApplyingLongWrite: Bool { core.withLock { $0.isApplyingLongWrite } }
  /// The last entry that was applied.
  var position: LogPosition { core.withLock { $0.position } }
  var revision: Int64 { core.withLock { $0.state.store.revision } }
  var revisions: (current: Int64, compacted: Int64) {
    core.withLock { ($0.state.store.revision, $0.state.store.compactedRevision) }
  }
  var keyCount: Int { core.withLock { $0.state.store.keyCount } }
  var databaseSize: Int64 { core.withLock { $0.databaseSize } }
  var memoryInUse: Int { core.withLock { MemoryQuota.bytesInUse(by: $0.state) } }
  var historyMemory: Int { core.withLock { $0.state.store.memoryByteCount - $0.state.store.currentMemoryByteCount } }
  var memoryRefusal: EtcdError? { core.withLock { $0.quota.memory.refusal(in: $0.state) } }
  var alarms: [AlarmMember] { core.withLock { $0.state.alarms.alarms } }
  var membership: Membership { core.withLock { $0.state.membership } }
  var isAuthEnabled: Bool { core.withLock { $0.state.access.isEnabled } }
  var authRevision: UInt64 { core.withLock { $0.state.access.revision } }
}

// MARK: Copies, in constant time

extension StateMachine {
  /// The state as it is now. Later writes don't change it.
  func snapshot() throws(EtcdError) -> ClusterState {
    let state = core.withLock { $0.isClosed ? nil : $0.state }
    guard let state else { throw .stopped }
    return state
  }

  /// The state and its position, to send to another member.
  var checkpointToSend: Checkpoint { core.withLock { $0.checkpoint } }

  /// The state and its position, to send to a client.
  func checkpoint(for caller: Caller) throws(EtcdError) -> Checkpoint {
    try core.withLock { core throws(EtcdError) in
      if core.isClosed { throw .stopped }
      try core.state.checkMaintenance(caller)
      return core.checkpoint
    }
  }

  /// The state and its position, to write to disk. Nil while this member applies entries from before it was added: the
  /// checkpoint would lack the member itself.
  var checkpoint: Checkpoint? { core.withLock { $0.state.membership[memberID] == nil ? nil : $0.checkpoint } }
}

// MARK: Short reads

extension StateMachine {
  /// Reads under the lock, so use it only for a single key or the first few keys of a range.
  func find(_ request: RangeRequest, by caller: Caller) throws(EtcdError) -> FoundKeys {
    try read { core throws(EtcdError) in try core.state.find(request, by: caller) }
  }

  func authStatus(by caller: Caller) throws(EtcdError) -> AuthStatusResponse {
    try read { core throws(EtcdError) in try core.state.authStatus(by: caller) }
  }

  func userGet(_ request: AuthUserGetRequest, by caller: Caller) throws(EtcdError) -> AuthUserGetResponse {
    try read { core throws(EtcdError) in try core.state.userGet(request, by: caller) }
  }

  func roleGet(_ request: AuthRoleGetRequest, by caller: Caller) throws(EtcdError) -> AuthRoleGetResponse {
    try read { core throws(EtcdError) in try core.state.roleGet(request, by: caller) }
  }

  func leases(by caller: Caller) throws(EtcdError) -> LeaseLeasesResponse {
    try read { core throws(EtcdError) in
      try core.state.checkLeaseList(by: caller)
      return .with { $0.leases = core.expiry.idsByDeadline.map { id in .with { $0.id = id } } }
    }
  }

  /// The part of a member's status that its state knows: the applied index, the size in use, and the alarms.
  func status(by caller: Caller) throws(EtcdError) -> StatusResponse {
    try read { core throws(EtcdError) in
      try core.state.checkIdentified(caller)
      var response = StatusResponse()
      response.raftAppliedIndex = core.position.index
      response.dbSizeInUse = core.databaseSize
      response.errors = core.state.alarms.alarms.map(\.statusText)
      if let refusal = core.quota.memory.refusal(in: core.state) { response.errors.append(refusal.message) }
      return response
    }
  }

  /// Runs a read under the lock, and fills in the current revision if the response has none.
  private func read<Response: ResponseWithHeader>(
    _ body: (inout Core) throws(EtcdError) -> Response
  ) throws(EtcdError) -> Response {
    try core.withLock { core throws(EtcdError) in
      if core.isClosed { throw .stopped }
      var response = try body(&core)
      if response.header.revision == 0 { response.header.revision = core.state.store.revision }
      return response
    }
  }
}

// MARK: Users and permissions

extension StateMachine {
  /// Checks the permissions that etcd checks before a command goes into the log.
  func admit(_ command: LogCommand, by caller: Caller) throws(EtcdError) {
    try core.withLock { core throws(EtcdError) in try core.state.admit(command, by: caller) }
  }

  func checkRead(_ request: WatchCreateRequest, by caller: Caller) throws(EtcdError) {
    try core.withLock { core throws(EtcdError) in try core.state.checkRead(request, by: caller) }
  }

  func checkLeaseRenewal(_ id: Int64, by caller: Caller) throws(EtcdError) {
    try core.withLock { core throws(EtcdError) in try core.state.checkLeaseRenewal(id, by: caller) }
  }

  func checkTimeToLive(_ request: LeaseTimeToLiveRequest, by caller: Caller) throws(EtcdError) {
    try core.withLock { core throws(EtcdError) in try core.state.checkTimeToLive(request, by: caller) }
  }

  func passwordHash(of user: String) throws(EtcdError) -> (hash: Data, authRevision: UInt64) {
    try core.withLock { core throws(EtcdError) in
      (try core.state.access.passwordHash(of: user), core.state.access.revision)
    }
  }

  func identify(token: String?, commonName: String?) throws(EtcdError) -> Identification {
    let now = now
    return try core.withLock { core throws(EtcdError) in
      try core.identify(token: token, commonName: commonName, credentials, now: now)
    }
  }

  /// Whether a token of kind `simple` may come from a login that hasn't been applied yet.
  func awaitsLogin(of token: String) -> Bool { core.withLock { $0.tokens.awaits(token, applied: $0.position.index) } }

  /// Issues a token of kind `simple` without a log entry, so that only this process knows it.
  func issueLocalToken(for login: InternalAuthenticateRequest) -> String {
    let now = now
    return core.withLock { core in
      core.tokens.follow(.authenticate(login), index: core.position.index, now: now)
      return SimpleTokens.token(prefix: login.simpleToken, index: core.position.index)
    }
  }

  /// Recovers the tokens of kind `simple` that these log entries created. A checkpoint doesn't have them, and without
  /// them every client would have to log in again after a restart.
  func recoverTokens(from entries: [RaftEntry]) {
    guard isAuthEnabled else { return }
    for entry in entries {
      guard let command = try? AppliedEntry(entry, hashingPasswordsWith: credentials.hash).command else { continue }
      core.withLock { $0.tokens.follow(command, index: entry.index, now: now) }
    }
  }
}

// MARK: Watches

extension StateMachine {
  func openWatch(_ interest: WatchTable.Interest) throws(EtcdError) -> (id: WatchTable.ID, revision: Int64) {
    try core.withLock { core throws(EtcdError) in
      if core.isClosed { throw .stopped }
      let revision = core.state.store.revision
      return (core.watches.open(interest, at: revision), revision)
    }
  }

  func pollWatch(_ id: WatchTable.ID) -> WatchPoll { core.withLock { $0.pollWatch(id) } }

  /// Reads a batch of a watch's history. The lock is only held before and after.
  ///
  /// - Parameter willDeliver: called before the ``WatchTable`` counts the batch as delivered.
  func replayWatch(_ id: WatchTable.ID, willDeliver: () -> Void) -> WatchDelivery? {
    let (backlog, store) = core.withLock { ($0.watches.backlog(id), $0.state.store) }
    guard let backlog else { return nil }
    let replay = WatchTable.replay(backlog.interest, from: backlog.from, in: store)
    willDeliver()
    return core.withLock { $0.watches.finishReplay(id, replay, at: $0.state.store.revision) }
  }

  /// Calls `wake` once, as soon as the watch may have something to read, which can be immediately.
  func whenWatchIsReady(_ id: WatchTable.ID, _ wake: Waker) {
    let isReady = core.withLock { core in
      if core.isClosed || core.watches.isReady(id, at: core.state.store.revision) { return true }
      core.wakers[id] = wake
      return false
    }
    if isReady { wake() }
  }

  func requestProgress(ofWatch id: WatchTable.ID) {
    let wake = core.withLock { core in
      core.watches.requestProgress(id)
      return core.wakers[id].take()
    }
    wake?()
  }

  func closeWatch(_ id: WatchTable.ID) {
    let wake = core.withLock { core in
      core.watches.close(id)
      return core.wakers[id].take()
    }
    wake?()
  }

  /// The current revision, if every event up to it has been delivered to all of these watches; otherwise nil.
  func revision(deliveredTo ids: [WatchTable.ID]) -> Int64? {
    core.withLock { core in
      let revision = core.state.store.revision
      return ids.allSatisfy { core.watches.isCurrent($0, at: revision) } ? revision : nil
    }
  }

  var watchCount: Int { core.withLock { $0.watches.count } }
  var unsyncedWatchCount: Int { core.withLock { $0.watches.unsyncedCount } }
  var queuedEventCount: Int { core.withLock { $0.watches.queuedEventCount } }
}

// MARK: Leadership

extension StateMachine {
  var isPrimary: Bool { core.withLock { $0.isPrimary } }

  var commitsAlone: Bool {
    get { core.withLock { $0.commitsAlone } }
    set { core.withLock { $0.commitsAlone = newValue } }
  }

  var isSoleVoter: Bool { membership.confState.voters == [memberID] }

  /// The inputs of ``mayHaveEtcd34(with:)``, read under one lock.
  var versionFacts: (membership: Membership, excludesEtcd34: Bool) {
    core.withLock { ($0.state.membership, $0.excludesEtcd34) }
  }

  func excludeEtcd34() { core.withLock { $0.excludesEtcd34 = true } }

  /// Makes this member responsible for expiring leases (etcd's primary lessor), or ends that responsibility.
  ///
  /// - Returns: the time at which to look for expired leases, unless that is already scheduled.
  func setPrimary(_ isPrimary: Bool) -> Duration? {
    let now = now
    let (expiry, renewals) = core.withLock { core in
      // A new leader renews all leases, because clients may have been unable to reach the previous leader.
      if isPrimary && !core.isPrimary { core.renewLeases(now: now, extension: configuration.electionTimeout) }
      core.isPrimary = isPrimary
      return (core.expiryToSchedule(), isPrimary ? [] : core.takeAwaitingRevocation())
    }
    for renew in renewals { renew() }
    return expiry
  }
}

// MARK: Leases

extension StateMachine {
  /// Whether this member knows the lease; nil unless it leads.
  func leaderKnowsLease(_ id: Int64) -> Bool? { core.withLock { $0.isPrimary ? $0.state.leases[id] != nil : nil } }

  /// Returns a lease's TTL, or nil if the leader has to be asked. If keys were requested, also returns the state, so
  /// that the caller can list them outside the lock.
  func timeToLive(_ request: LeaseTimeToLiveRequest) -> (response: LeaseTimeToLiveResponse, state: ClusterState?)? {
    let now = now
    return core.withLock { core in
      guard core.isPrimary || core.commitsAlone else { return nil }
      return (core.timeToLive(request, now: now), request.keys ? core.state : nil)
    }
  }

  /// Keeps a lease from expiring until ``releaseLease(_:)``. Returns false if it has already expired.
  func holdLease(_ id: Int64) -> Bool {
    let now = now
    return core.withLock { $0.hold(id, now: now) }
  }

  /// - Returns: the time at which to look for expired leases, unless that is already scheduled.
  func releaseLease(_ id: Int64) -> Duration? {
    let now = now
    return core.withLock { $0.release(id, now: now) }
  }

  /// Gives a lease its full time again.
  ///
  /// - Parameter retry: called later if the renewal is postponed.
  func renewLease(_ id: Int64, retry: Waker) throws(EtcdError) -> Renewal {
    let now = now
    return try core.withLock { core throws(EtcdError) in try core.renew(id, now: now, retry: retry) }
  }

  /// Refuses all later renewals, and returns the time that each lease has left.
  func handOverLeases() -> [Int64: Duration] {
    let now = now
    return core.withLock { core in
      core.hasHandedOverLeases = true
      return core.state.leases.ids.reduce(into: [:]) { $0[$1] = core.expiry.remaining($1, now: now) }
    }
  }

  /// - Returns: the time at which to look for expired leases, unless that is already scheduled.
  func setLeaseTimes(_ times: [Int64: Duration]) -> Duration? {
    let now = now
    return core.withLock { core in
      for (id, remaining) in times { core.expiry.set(id, deadline: now + remaining) }
      return core.expiryToSchedule()
    }
  }

  /// The time of the next check for expired leases, if this member leads and no earlier one is scheduled.
  func expiryToSchedule() -> Duration? { core.withLock { $0.expiryToSchedule() } }

  /// Removes the expired leases from the queue, and returns them with the time of the next check.
  /// - Parameter due: the time for which this check was scheduled.
  func takeExpiredLeases(due: Duration) -> (expired: [Int64], next: Duration?) {
    let now = now
    return core.withLock { $0.takeExpiredLeases(due: due, now: now) }
  }

  /// Returns checkpoints of the leases whose TTL exceeds `interval`, and postpones their renewals until
  /// ``finishLeaseCheckpoints(_:)``.
  func beginLeaseCheckpoints(every interval: Duration) -> [LeaseCheckpoint] {
    let now = now
    return core.withLock { $0.beginLeaseCheckpoints(every: interval, now: now) }
  }

  func finishLeaseCheckpoints(_ checkpoints: [LeaseCheckpoint]) {
    let renewals = core.withLock { core in
      checkpoints.flatMap { core.awaitingCheckpoint.removeValue(forKey: $0.id) ?? [] }
    }
    for renew in renewals { renew() }
  }
}

// MARK: Compaction

extension StateMachine {
  /// The hashes taken at the latest compactions, ascending by revision.
  var compactionHashes: [CompactionHash] { core.withLock { $0.compactionHashes } }

  func keep(_ hash: CompactionHash) { core.withLock { $0.keep(hash) } }

  /// Resumes removing compacted revisions, after a restart.
  func resumeSweep() { if core.withLock({ $0.beginSweep() }) { sweep() } }

  func sweepStep() -> SweepStep { writeLock.withLock { _ in core.withLock { $0.sweepStep() } } }

  /// The revision of the last compaction whose old revisions have all been removed; nil once closed.
  var sweptRevision: Int64? { core.withLock { $0.isClosed ? nil : $0.state.store.sweptRevision } }

  /// Calls back when all compacted revisions have been removed.
  func whenSwept(_ then: @escaping @Sendable () -> Void) {
    let isSwept = core.withLock { core in
      if core.isClosed || !core.state.needsSweep { return true }
      core.sweepWaiters.append(then)
      return false
    }
    if isSwept { then() }
  }
}
