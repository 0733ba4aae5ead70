import EtcdAPI
import EtcdState

/// Checks that all members have the same data (server/etcdserver/corrupt.go).
extension EtcdNode {
  private typealias Hashes = [(member: UInt64, response: HashKVResponse)]

  /// Compares this member's keys with those of the other members before it starts to take part in the cluster: etcd's
  /// `--experimental-initial-corrupt-check`.
  ///
  /// As in etcd, members that are down or don't have this member's revision are ignored. Otherwise, a cluster that has
  /// stopped could never start again.
  ///
  /// - Throws: an error that names the members whose data differs.
  public func checkAgainstPeers() async throws(EtcdError) {
    let id = StoredMember.key(of: memberID)
    logger.info(
      "starting initial corruption check",
      metadata: ["local-member-id": "\(id)", "timeout": .stringConvertible(configuration.requestTimeout)])
    let own = try await answer { hashKV(HashKVRequest(), by: .root, then: $0) }
    let others = await withCheckedContinuation { continuation in
      askForHashes(at: own.header.revision) { continuation.resume(returning: $0) }
    }
    let different = others.filter { $0.response.compactRevision == own.compactRevision && $0.response.hash != own.hash }
    guard different.isEmpty else {
      let names = different.map { StoredMember.key(of: $0.member) }.joined(separator: ", ")
      throw EtcdError(
        .dataLoss, "\(id) found data inconsistency with peers",
        cause: "at revision \(own.header.revision), this member's keys differ from those of \(names)",
        remedy: """
          either this member or its peers may be corrupt, so \(SharedAdvice.differingData(at: own.header.revision))
          """)
    }
    logger.info("initial corruption checking passed; no corruption", metadata: ["local-member-id": "\(id)"])
  }

  /// Compares the members' data from time to time while this member leads, and raises the CORRUPT alarm if it differs:
  /// etcd's `--experimental-corrupt-check-time` and `--experimental-compact-hash-check-enabled`.
  func beginCorruptChecks() {
    if let interval = configuration.corruptCheckInterval { whileLeading(every: interval) { $0.checkFollowers() } }
    if let interval = configuration.compactionHashInterval { whileLeading(every: interval) { $0.checkCompactions() } }
  }

  /// Compares the hashes taken at compactions, newest first, until one differs or all other members have confirmed one.
  private func checkCompactions() {
    let checked = duties.withLock { $0.lastAgreedCompaction }
    let hashes = stateMachine.compactionHashes.filter { $0.revision > checked }
    checkNewest(of: hashes[...])
  }

  private func checkNewest(of hashes: ArraySlice<CompactionHash>) {
    guard let own = hashes.last else { return }
    askForHashes(at: own.revision) { [weak self] others in
      guard let self else { return }
      let comparable = others.filter { $0.response.compactRevision == own.compactedRevision }
      if comparable.contains(where: { $0.response.hash != own.hash }) {
        raiseCorruption(own: own.hash, comparable, at: own.revision)
      } else if comparable.count == stateMachine.membership.members.count - 1 {  // All other members agree.
        duties.withLock { $0.lastAgreedCompaction = own.revision }
      } else {
        checkNewest(of: hashes.dropLast())
      }
    }
  }

  private func checkFollowers() {
    hashKV(HashKVRequest(), by: .root) { [weak self] result in
      guard let self, case .success(let own) = result else { return }
      askForHashes(at: own.header.revision) { [weak self] others in
        // A follower may apply entries before the leader does. Wait for an up-to-date state, so that `compare` doesn't
        // take such a follower for corrupt.
        self?.whenCurrent(or: { (_: Result<Void, EtcdError>) in }) { [weak self] in
          self?.compare(own, with: others)
        }
      }
    }
  }

  private func compare(_ own: HashKVResponse, with others: Hashes) {
    guard raftStatus.role == .leader else { return }
    let (revision, compacted) = stateMachine.revisions
    let comparable = others.filter { $0.response.compactRevision == own.compactRevision }
    // A member that is ahead of the leader is also a sign of corruption.
    let ahead = others.filter { $0.response.header.revision > revision || $0.response.compactRevision > compacted }
    if !ahead.isEmpty || comparable.contains(where: { $0.response.hash != own.hash }) {
      raiseCorruption(own: own.hash, comparable, ahead: ahead, at: own.header.revision)
    }
  }

  /// Raises the CORRUPT alarm for each member whose hash differs from the majority's, which may include the leader. If
  /// no member is outvoted, raises the alarm for member ID 0, so that no operator replaces the wrong member.
  private func raiseCorruption(own: UInt32, _ comparable: Hashes, ahead: Hashes = [], at revision: Int64) {
    for (member, _) in comparable.filter({ $0.response.hash != own }) + ahead {
      logger.error(
        "found hash mismatch; raising alarm",
        metadata: ["revision": "\(revision)", "remote-peer-id": "\(StoredMember.key(of: member))"])
    }
    let votes = [(member: memberID, hash: own)] + comparable.map { (member: $0.member, hash: $0.response.hash) }
    let memberCount = stateMachine.knownMembers.count
    let majority = votes.first { candidate in votes.count { $0.hash == candidate.hash } > memberCount / 2 }
    var culprits: [UInt64] = []
    if let majority { culprits = votes.filter { $0.hash != majority.hash }.map(\.member) }
    if culprits.isEmpty { culprits = [0] }
    for member in culprits {
      propose(.alarm(.with { ($0.action, $0.alarm, $0.memberID) = (.activate, .corrupt, member) }), by: .root) { _ in }
    }
  }

  /// - Parameter then: receives the hashes of the members that answered.
  private func askForHashes(at revision: Int64, then: @escaping @Sendable (Hashes) -> Void) {
    let others = stateMachine.membership.members.map(\.id).filter { $0 != memberID }
    guard let links, !others.isEmpty else { return then([]) }
    let answers = AnswerCollector<Hashes.Element?>(count: others.count) { hashes in
      then(hashes.compactMap { $0 })
    }
    let deadline = now + configuration.requestTimeout
    for member in others {
      askForHash(of: member, at: revision, by: links, until: deadline) { [logger] result in
        do throws(EtcdError) {
          answers.add((member, try result.get()))
        } catch {
          logger.warning(
            "failed hash kv request",
            metadata: [
              "requested-revision": "\(revision)", "remote-peer-id": "\(StoredMember.key(of: member))",
              "error": "\(error.message)",
            ])
          answers.add(nil)
        }
      }
    }
  }

  /// Asks a member for its hash, and retries until the deadline while the member reports that it is starting.
  private func askForHash(
    of member: UInt64, at revision: Int64, by links: any PeerLinks, until deadline: Duration,
    then: @escaping @Sendable (Result<HashKVResponse, EtcdError>) -> Void
  ) {
    links.ask(member, .hashKV(revision: revision), timeout: max(.zero, deadline - now)) { [self] result in
      switch result {
      case .success(.hashKV(let hash)): then(.success(hash))
      case .success(let answer): preconditionFailure("a question for a hash was answered by \(answer)")
      case .failure(.memberStarting) where now < deadline:
        runtime.after(.milliseconds(100)) { [self] in
          askForHash(of: member, at: revision, by: links, until: deadline, then: then)
        }
      case .failure(let error): then(.failure(error))
      }
    }
  }
}

extension EtcdError {
  /// The answer at the peer port while a member reads its data directory.
  public static let memberStarting = EtcdError(.unavailable, "etcdserver: the member is starting, or has stopped")
}
