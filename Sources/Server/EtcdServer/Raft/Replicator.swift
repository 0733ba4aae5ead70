import EtcdAPI
import EtcdState
import Raft
import Replication
import Synchronization

/// Makes commands durable, has the cluster agree on them, and applies them to the state machine.
///
/// The replication thread works in batches, each with a single fdatasync. Everything that arrives during one batch
/// forms the next:
///
///     callers, peers, clock  ->  inbox  ->  [ a b c ]  Replica: write, send, apply  ->  answers
///                                           [ d e ]    waits meanwhile, and is the next batch
///
/// A batch of reads and messages often needs no disk, and waking the thread would cost more than the work. So while the
/// thread is idle, the calling event loop handles such a batch itself, up to the first write or apply.
final class Replicator: Sendable {
  /// Called with nil once the state is recent enough to be read, or with the error that prevents the read.
  typealias Reader = @Sendable (EtcdError?) -> Void

  /// Input from peers, and requests that aren't proposals.
  enum Event: Sendable {
    case message(RaftMessage)
    case snapshot(SnapshotMessage)
    case unreachable(UInt64)
    case lost(UInt64)
    case snapshotSent(to: UInt64, isDelivered: Bool)
    case transfer(to: UInt64)
  }

  /// An event that the node has to react to.
  enum Notice: Sendable {
    /// Sent after every batch, outside all locks. Sent even when nothing has changed.
    case status(before: RaftStatus, now: RaftStatus)
    /// Expired leases are to be looked for at this time.
    case leaseExpiry(at: Duration)
    case installedSnapshot
    /// The cluster has removed this member.
    case removed
    /// The only voter has lost its data directory. The error is nil when the directory is back.
    case directoryLoss(EtcdError?)
    /// The replicator has stopped. Sent before the callers get this error, so that a server's clients see their
    /// connections close, and try another member.
    case failed(EtcdError)
  }

  private struct Inbox: Sendable {
    var proposals: [Proposal] = []
    /// The proposals as the log carries them.
    var entries: [RaftEntry] = []
    var readers: [Reader] = []
    var events: [Event] = []
    /// Whether the clock has ticked. Several ticks count as one when the replication thread is late.
    var hasTick = false
    /// Whether a thread is handling the inbox. True at first, so that none does before ``Replicator/start(with:)``.
    var isDraining = true
    var isClosed = false

    var isEmpty: Bool { proposals.isEmpty && readers.isEmpty && events.isEmpty && !hasTick }

    /// Whether the batch might be handled without disk I/O. Proposals always need the disk, and a tick may.
    var mayAvoidDisk: Bool { proposals.isEmpty && !hasTick }

    mutating func takeBatch() -> Inbox {
      defer { self = Inbox(isDraining: true, isClosed: isClosed) }
      return self
    }

    /// Clears `isDraining` if the inbox is empty, and returns whether it is empty.
    mutating func stopDrainingIfEmpty() -> Bool {
      if isEmpty { isDraining = false }
      return isEmpty
    }

    /// Refuses each proposal that requires this member to lead in a certain term, if it no longer does.
    mutating func refuseProposals(staleIn raft: Raft) {
      // A transfer counts as not leading, because the proposals would be forwarded to the next leader.
      let leadingTerm = raft.role == .leader && raft.transferee == 0 ? raft.term : nil
      for index in proposals.indices.reversed() {
        guard let requiredTerm = proposals[index].term, requiredTerm != leadingTerm else { continue }
        entries.remove(at: index)
        proposals.remove(at: index).completion(.failure(.leaderChanged))
      }
    }
  }

  /// The maximum number of proposals that wait for the next batch. etcd refuses proposals when its state is 5000
  /// entries behind the log. This limit is higher, because it also counts proposals that etcd would already be writing.
  static let inboxLimit = 20_000

  /// The state that the replication thread works on.
  struct Worker: Sendable {
    var replica: Replica<Proposal, Reader>
    let stateMachine: StateMachine
    let storage: any Storage
    var links: (any PeerLinks)?
    var notify: @Sendable (Notice) -> Void = { _ in }
    /// Received snapshots, until one of them is installed.
    var receivedSnapshots: [SnapshotMessage] = []
    /// The effect at which an event loop has stopped, for the replication thread to continue with.
    var postponed: Replica<Proposal, Reader>.Effect?
    /// A hard state in which only the commit index is new, so that it can wait for the next write.
    var unwrittenHardState: RaftHardState?
    /// True if nothing was written since the last tick.
    var isIdle = false
    var directoryLoss: EtcdError?
    /// The reason why the replicator has stopped: the disk failed, or the log has an entry that can't be applied.
    var failure: EtcdError?
    /// Whether the node has started. Until then, a failure is thrown by `recover` or `start` instead of being notified.
    var hasStarted = false
    /// Until the start, the entries at the end of the log that aren't known to be committed.
    var unconfirmed: [RaftEntry] = []
  }

  private let inbox = Mutex(Inbox())
  private let worker: Mutex<Worker>
  /// The status after the last batch, and the time of that batch. It can be read without waiting for `worker`.
  private let published: Mutex<(raftStatus: RaftStatus, time: Duration)>
  private let stateMachine: StateMachine
  let storage: any Storage
  private let runtime: any NodeRuntime

  init(_ replica: Replica<Proposal, Reader>, applyingTo stateMachine: StateMachine, storage: any Storage) {
    worker = Mutex(Worker(replica: replica, stateMachine: stateMachine, storage: storage))
    published = Mutex((RaftStatus(replica.raft), stateMachine.now))
    self.stateMachine = stateMachine
    self.storage = storage
    runtime = stateMachine.runtime
  }

  var raftStatus: RaftStatus { published.withLock { $0.raftStatus } }
  /// The time since the replication thread last finished a batch. Each tick of the clock starts one.
  var timeSinceLastBatch: Duration { runtime.now - published.withLock { $0.time } }
  var lastCheckpoint: LastCheckpoint { storage.lastCheckpoint }
  func write(_ checkpoint: Checkpoint, then: @escaping @Sendable (EtcdError?) -> Void) {
    storage.write(checkpoint, then: then)
  }

  /// Applies the entries of the log that are known to be committed. Sends nothing to other members yet.
  /// - Parameter notify: receives all notices from now on, on the replication thread.
  func recover(unconfirmed: [RaftEntry], notifying notify: @escaping @Sendable (Notice) -> Void) throws(EtcdError) {
    updateAndPerformEffects { ($0.notify, $0.unconfirmed) = (notify, unconfirmed) }
    if let failure = worker.withLock({ $0.failure }) { throw failure }
  }

  /// Begins to take part in the cluster. A sole voter leads when this returns.
  /// - Returns: the error, if the cluster's only member has a full disk. Its state is complete, but it refuses writes.
  func start(with links: (any PeerLinks)?) throws(EtcdError) -> EtcdError? {
    do throws(EtcdError) {
      try storage.beginWriting(stateMachine.checkpoint)
    } catch {
      guard storage.isFull else { throw error }
      worker.withLock { $0.failure = error }
    }
    updateAndPerformEffects { worker in
      worker.links = links
      worker.replica.start()
    }
    drain()
    let (failure, unconfirmed) = worker.withLock { worker in
      worker.hasStarted = worker.failure == nil
      return (worker.failure, exchange(&worker.unconfirmed, with: []))
    }
    guard let failure else { return nil }
    // Only a sole member with a full disk and no pending membership change can go on to serve reads.
    guard storage.isFull, stateMachine.membership.members.map(\.id) == [stateMachine.memberID],
      unconfirmed.allSatisfy({ $0.type == .entryNormal }),
      let entries = try? unconfirmed.map({ try AppliedEntry($0, hashingPasswordsWith: stateMachine.credentials.hash) })
    else { throw failure }
    // Apply the unconfirmed entries, because clients may have been told that they succeeded. No other member can
    // overwrite them, so the next election will commit them.
    _ = stateMachine.apply(entries[...])
    stateMachine.commitsAlone = true
    return failure
  }

  // MARK: Inbox

  /// Accepts a proposal. Its completion is called on the replication thread after the command is applied, or at once
  /// if the proposal is refused.
  ///
  /// - Parameter first: a proposal to append immediately before `proposal`; dropped if `proposal` is refused at once.
  func submit(_ proposal: Proposal, after first: Proposal? = nil) {
    let entry: RaftEntry
    let firstEntry: RaftEntry?
    do {
      entry = try proposal.entry(in: stateMachine)
      firstEntry = try first?.entry(in: stateMachine)
    } catch {
      return proposal.completion(
        .failure(EtcdError(.internal, "etcdserver: cannot encode the request", cause: "\(error)")))
    }
    let limit = stateMachine.configuration.maxRequestBytes
    if entry.data.count > limit {
      return proposal.completion(.failure(.requestTooLarge(byteCount: entry.data.count, limit: limit)))
    }
    let refusal = updateInbox { inbox -> EtcdError? in
      if inbox.isClosed { return .stopped }
      if inbox.proposals.count >= Self.inboxLimit { return .tooManyRequests }
      if let first, let firstEntry {
        inbox.proposals.append(first)
        inbox.entries.append(firstEntry)
      }
      inbox.proposals.append(proposal)
      inbox.entries.append(entry)
      return nil
    }
    if let refusal { return proposal.completion(.failure(refusal)) }
    stateMachine.metrics.pendingProposals.add(first == nil ? 1 : 2)
  }

  /// Calls the reader when the state has everything that was acknowledged before this call.
  func read(_ reader: @escaping Reader) {
    let isClosed = updateInbox { inbox in
      if !inbox.isClosed { inbox.readers.append(reader) }
      return inbox.isClosed
    }
    if isClosed { reader(.stopped) }
  }

  func receive(_ events: [Event]) {
    updateInbox { inbox in if !inbox.isClosed { inbox.events += events } }
  }

  func tick() { updateInbox { inbox in inbox.hasTick = !inbox.isClosed } }

  /// Changes the inbox, and has the replication thread handle it.
  @discardableResult
  private func updateInbox<Result: Sendable>(_ body: (inout Inbox) -> Result) -> Result {
    let (result, mustDrain, mayAvoidDisk) = inbox.withLock { inbox in
      let result = body(&inbox)
      let mustDrain = !inbox.isDraining && !inbox.isEmpty
      if mustDrain { inbox.isDraining = true }
      return (result, mustDrain, inbox.mayAvoidDisk)
    }
    if mustDrain { scheduleBatch(mayAvoidDisk: mayAvoidDisk) }
    return result
  }

  private func scheduleBatch(mayAvoidDisk: Bool) {
    if mayAvoidDisk, runtime.runOnCallersLoop({ self.handleOnEventLoop() }) { return }
    runtime.run(on: .commit) { self.drain() }
  }

  /// Handles one batch as far as it needs no disk, and leaves the rest to the replication thread.
  private func handleOnEventLoop() {
    if let batch = inbox.withLock({ $0.mayAvoidDisk ? $0.takeBatch() : nil }) {
      let isDone = updateAndPerformEffects(mayWait: false) { worker in handle(batch, &worker) }
      guard isDone else { return resumePostponed() }
    }
    if !inbox.withLock({ $0.stopDrainingIfEmpty() }) { runtime.run(on: .commit) { self.drain() } }
  }

  /// Has the replication thread continue with the postponed effect, and then with the inbox.
  private func resumePostponed() {
    runtime.run(on: .commit) { [self] in
      let isDone = updateAndPerformEffects { _ in }
      if isDone { drain() } else { resumePostponed() }
    }
  }

  private func drain() {
    while let batch = inbox.withLock({ $0.stopDrainingIfEmpty() ? nil : $0.takeBatch() }) {
      let isDone = updateAndPerformEffects { worker in handle(batch, &worker) }
      if !batch.proposals.isEmpty { stateMachine.metrics.pendingProposals.add(-batch.proposals.count) }
      guard isDone else { return resumePostponed() }
      // If this is another task's thread, such as an event loop, give it back between batches. `isDraining` stays set,
      // so that no other thread begins a batch.
      if runtime.commitMustYield, let mayAvoidDisk = inbox.withLock({ $0.isEmpty ? nil : $0.mayAvoidDisk }) {
        return scheduleBatch(mayAvoidDisk: mayAvoidDisk)
      }
    }
  }

  private func handle(_ batch: Inbox, _ worker: inout Worker) {
    var batch = batch
    if let failure = worker.failure {
      for proposal in batch.proposals { proposal.completion(.failure(failure)) }
      for reader in batch.readers { reader(failure) }
      return
    }
    for event in batch.events { worker.handle(event) }
    if !batch.proposals.isEmpty {
      batch.refuseProposals(staleIn: worker.replica.raft)
      let (entries, proposals) = admit(batch.entries, for: batch.proposals)
      if !proposals.isEmpty { worker.replica.propose(entries, for: proposals) }
    }
    if !batch.readers.isEmpty { worker.replica.read(batch.readers) }
    if batch.hasTick { worker.tick() }
  }

  /// Selects the proposals that may go into the log. The first proposal over the quota is replaced by the NOSPACE
  /// alarm, and fails once the alarm is raised. Other refused proposals fail at once.
  private func admit(_ entries: [RaftEntry], for proposals: [Proposal]) -> ([RaftEntry], [Proposal]) {
    var gate = stateMachine.proposalGate
    let decisions = proposals.map { gate.decide($0.command, by: $0.caller) }
    if decisions.allSatisfy({ $0 == .admit }) { return (entries, proposals) }
    var admitted: (entries: [RaftEntry], proposals: [Proposal]) = ([], [])
    for (index, decision) in decisions.enumerated() {
      switch decision {
      case .admit:
        admitted.entries.append(entries[index])
        admitted.proposals.append(proposals[index])
      case .refuse(let error): proposals[index].completion(.failure(stateMachine.reporting(error)))
      case .raiseAlarm:
        let alarm = proposals[index].raisingAlarm(in: stateMachine)
        guard let entry = try? alarm.entry(in: stateMachine) else {
          preconditionFailure("an alarm can be encoded")
        }
        admitted.entries.append(entry)
        admitted.proposals.append(alarm)
      }
    }
    return admitted
  }

  /// Changes the replica, then carries out all effects. Called on the replication thread, or in its place.
  ///
  /// - Parameter mayWait: false to stop at an effect that may wait for the disk.
  /// - Returns: false if an effect was postponed.
  @discardableResult
  private func updateAndPerformEffects(mayWait: Bool = true, _ body: (inout Worker) -> Void) -> Bool {
    let change = worker.withLock { worker -> (Notice, @Sendable (Notice) -> Void)? in
      body(&worker)
      worker.performEffects(mayWait: mayWait)
      // Publish no status yet, because it could show a term or an entry that isn't durable.
      if worker.postponed != nil { return nil }
      var now = RaftStatus(worker.replica.raft)
      // Report a follower after a failure, because Raft gets no more messages and would claim to lead forever.
      if worker.failure != nil { (now.role, now.leader, now.progress) = (.follower, 0, []) }
      now.hasJustLostLeader = worker.failure == nil && worker.replica.hasJustLostLeader
      let before = published.withLock { exchange(&$0, with: (raftStatus: now, time: runtime.now)).raftStatus }
      return (.status(before: before, now: now), worker.notify)
    }
    guard let (status, notify) = change else { return false }
    notify(status)
    return true
  }

  // MARK: Closing

  /// Drops everything that waits, unanswered. Call it after killing the runtime, when no thread can answer.
  func abandon() {
    let waiting = inbox.withLock { exchange(&$0, with: Inbox(isDraining: true, isClosed: true)) }
    let pending = worker.withLock { worker in
      (worker.links, worker.postponed) = (nil, nil)
      return worker.replica.abandon()
    }
    // Free the dropped requests here, outside the locks.
    withExtendedLifetime((waiting, pending)) {}
  }

  /// Refuses everything new and everything that waits, then closes the storage and the connections to other members.
  func close(savesCheckpoint: Bool) async {
    inbox.withLock { $0.isClosed = true }
    let links = await withCheckedContinuation { continuation in
      runtime.run(on: .commit) { [self] in
        let (links, wasHealthy) = worker.withLock { ($0.links, $0.shutDown()) }
        let needsCheckpoint = savesCheckpoint || storage.isCheckpointMissing
        let checkpoint = wasHealthy && needsCheckpoint ? stateMachine.checkpoint : nil
        storage.close(with: checkpoint) { continuation.resume(returning: links) }
      }
    }
    await links?.close()
  }
}

extension Replicator.Worker {
  fileprivate mutating func handle(_ event: Replicator.Event) {
    switch event {
    case .message(let message): replica.receive(message)
    case .snapshot(let snapshot):
      receivedSnapshots.append(snapshot)
      replica.receive(snapshot.message)
    case .unreachable(let member): replica.reportUnreachable(member)
    case .lost(let member): replica.reportLost(member)
    case .snapshotSent(let member, let isDelivered): replica.reportSnapshot(to: member, isDelivered: isDelivered)
    case .transfer(let member): replica.transferLeadership(to: member)
    }
  }
}
