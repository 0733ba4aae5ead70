import BoltFile
import DiskIO
import Essentials
import EtcdAPI
import EtcdState
import MVCC
import Platform

extension EtcdNode {
  public func alarm(_ request: AlarmRequest, by caller: Caller, then: @escaping Completion<AlarmResponse>) {
    do throws(EtcdError) { try stateMachine.admit(.alarm(request), by: caller) } catch { return then(.failure(error)) }
    propose(.alarm(request), by: caller, then: then) { if case .alarm(let response) = $0 { response } else { nil } }
  }

  public func status(_ request: StatusRequest, by caller: Caller, then: Completion<StatusResponse>) {
    let checkpoint = replicator?.lastCheckpoint
    let databaseSize = databaseSize
    let raftStatus = raftStatus
    let quota = stateMachine.quota
    answer(then) { () throws(EtcdError) in
      var response = try stateMachine.status(by: caller)
      response.version = EtcdRelease.version
      response.leader = raftStatus.leader
      response.raftIndex = max(raftStatus.committed, response.raftAppliedIndex)
      response.raftTerm = raftStatus.term
      response.isLearner = raftStatus.isLearner
      response.dbSize = databaseSize
      // etcd 3.6 added these two fields; older clients ignore them.
      response.storageVersion = NodeConfiguration.clusterVersion
      response.dbSizeQuota = quota.limit ?? 0
      if raftStatus.leader == 0 { response.errors.insert(EtcdError.noLeader.message, at: 0) }
      if let failure = storageFailure() { response.errors.append(failure.text) }
      if let failure = checkpoint?.failure {
        response.errors.append(failure.cause.map { "\(failure.message): \($0)" } ?? failure.message)
      }
      return response
    }
  }

  /// Returns the checksum of the backend file that the state would produce, without its log position. It is equal on
  /// all members that run etch. etcd's `Hash` differs, because etcd's backend stores leases and users differently.
  public func hash(_ request: HashRequest, by caller: Caller, then: @escaping Completion<HashResponse>) {
    let position = LogPosition(index: 0, term: 0)
    answerInBackground(then) { [self] state throws(EtcdError) in
      let begun = now
      defer { metrics.wholeHashTime.observe(now - begun) }
      try state.checkMaintenance(caller)
      var response = HashResponse()
      let checkpoint = Checkpoint(state: state, position: position)
      let claim = try claimMemory(StreamedCheckpoint(checkpoint).size)
      defer { withExtendedLifetime(claim) {} }
      let file = MemoryFile("the hash")
      do {
        _ = try checkpoint.write(to: file)
        response.hash = try BoltReader(file).checksum()
      } catch { throw EtcdError(.internal, "cannot compute the hash", cause: "\(error)") }
      response.header.revision = state.store.revision
      return response
    }
  }

  public func hashKV(_ request: HashKVRequest, by caller: Caller, then: @escaping Completion<HashKVResponse>) {
    hashKV(request, by: caller, usesCache: true, then: then)
  }

  /// - Parameter usesCache: whether to reuse the hash that a compaction at the requested revision has computed.
  func hashKV(_ request: HashKVRequest, by caller: Caller, usesCache: Bool, then: @escaping Completion<HashKVResponse>)
  {
    answerInBackground(then) { [self] state throws(EtcdError) in
      let begun = now
      defer { metrics.hashTime.observe(now - begun) }
      try state.checkMaintenance(caller)
      let cached = stateMachine.compactionHashes.last { $0.revision == request.revision }
      if usesCache, let cached {
        return .with {
          ($0.hash, $0.compactRevision, $0.hashRevision) = (cached.hash, cached.compactedRevision, cached.revision)
        }
      }
      var response = try HashKVResponse(of: state.store, at: request.revision)
      response.header.revision = state.store.revision
      return response
    }
  }

  /// Waits until compacted revisions have been removed, then writes a checkpoint: a new backend file without unused
  /// pages. The node serves other requests meanwhile. As in etcd, the response has no header.
  public func defragment(
    _ request: DefragmentRequest, by caller: Caller, then: @escaping Completion<DefragmentResponse>
  ) {
    do throws(EtcdError) { try stateMachine.snapshot().checkMaintenance(caller) } catch { return then(.failure(error)) }
    let begun = now
    logger.info("starting defragment")
    metrics.defragmentations.add(1)
    let answer: @Sendable (EtcdError?) -> Void = { [self] failure in
      Heap.releaseUnusedPages()
      metrics.defragmentations.add(-1)
      metrics.defragmentationTime.observe(now - begun)
      if let failure {
        logger.warning("failed to defragment", metadata: ["error": "\(failure.message)"])
      } else {
        logger.info("finished defragment", metadata: ["took": .stringConvertible(now - begun)])
      }
      if let failure { then(.failure(failure)) } else { then(.success(DefragmentResponse())) }
    }
    stateMachine.whenSwept { [self] in
      guard let replicator, let checkpoint = stateMachine.checkpoint else { return answer(nil) }
      replicator.write(checkpoint, then: answer)
    }
  }

  public func moveLeader(
    _ request: MoveLeaderRequest, by caller: Caller, then: @escaping Completion<MoveLeaderResponse>
  ) {
    let raftStatus = raftStatus
    do throws(EtcdError) {
      let state = try stateMachine.snapshot()
      try state.checkAdministrator(caller)
      guard raftStatus.role == .leader else {
        throw .notLeader.explained(remedy: "send the request to the leader; `status` shows which member is the leader")
      }
      guard let member = state.membership[request.targetID], !member.isLearner else { throw .badLeaderTransferee }
    } catch {
      return then(.failure(error))
    }
    // As in etcd, a transfer to the current leader succeeds.
    if request.targetID == memberID { return then(.success(withoutRevision(MoveLeaderResponse()))) }
    transfer(to: request.targetID, within: configuration.electionTimeout) { [self] isDone in
      then(
        isDone
          ? .success(withoutRevision(MoveLeaderResponse()))
          : .failure(EtcdError(.unavailable, "etcdserver: request timed out, leader transfer took too long")))
    }
  }

  /// Refuses every downgrade, because etch never lowers the cluster version. An invalid request gets etcd's error.
  public func downgrade(_ request: DowngradeRequest, by caller: Caller, then: Completion<DowngradeResponse>) {
    answer(then) { () throws(EtcdError) in
      let state = try stateMachine.snapshot()
      try state.checkAdministrator(caller)
      switch request.action {
      case .validate, .enable:
        try Self.checkDowngrade(to: request.version, from: state.membership.clusterVersion)
        throw .downgradeUnsupported
      case .cancel: throw .noInflightDowngrade
      case .UNRECOGNIZED: throw EtcdError(.unknown, "etcdserver: unknown method")
      }
    }
  }

  /// Checks etcd's rule that the target is exactly one minor version below the current one.
  private static func checkDowngrade(to target: String, from version: String) throws(EtcdError) {
    guard let target = MinorVersion(target) else { throw .wrongDowngradeVersionFormat }
    guard let current = MinorVersion(version) else { throw .clusterVersionUnavailable }
    if target != MinorVersion(major: current.major, minor: current.minor - 1) { throw .invalidDowngradeTargetVersion }
  }

  /// Starts the Snapshot RPC: returns a sender for the state as it is now.
  public func openSnapshot(by caller: Caller, then: @escaping Completion<SnapshotSender>) {
    var checkpoint: Checkpoint
    do throws(EtcdError) {
      checkpoint = try stateMachine.checkpoint(for: caller)
    } catch {
      return then(.failure(error))
    }
    if !configuration.originalMembers.isEmpty {  // A node that was loaded from a backup saves the backup's members.
      checkpoint.state.membership = Membership(
        members: configuration.originalMembers, removed: [], clusterVersion: checkpoint.state.membership.clusterVersion)
    }
    runtime.run(on: .reads) { [self, checkpoint] in
      then(.success(SnapshotSender(checkpoint, time: metrics.snapshotTime, logger: logger)))
    }
  }

  /// Reads the next chunk of a snapshot on another thread. An empty chunk marks the end.
  public func readChunk(of sender: SnapshotSender, then: @escaping @Sendable (Data) -> Void) {
    runtime.run(on: .reads) { then(sender.nextChunk()) }
  }
}

extension AlarmMember {
  /// The alarm as etcd shows it in a status.
  var statusText: String { "memberID:\(memberID) alarm:\(alarm == .nospace ? "NOSPACE" : "CORRUPT") " }
}
