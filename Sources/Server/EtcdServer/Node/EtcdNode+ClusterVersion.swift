import EtcdAPI
import EtcdState

extension EtcdNode {
  /// How often the leader checks whether the cluster version can be raised (etcd's monitorVersionInterval).
  private static let versionInterval = Duration.seconds(5)
  /// How often, and for how long, the leader of a new cluster polls members that haven't started yet. It needs their
  /// versions to choose an entry format that they can read.
  private static let startInterval = Duration.milliseconds(250)
  private static let startTimeout = Duration.seconds(1)
  /// The version of a new cluster until all members have reported theirs.
  private static let undecidedVersion = MinorVersion(major: 3, minor: 0)

  /// Starts polling the members' versions, which continues while this member leads. Once all versions are known, the
  /// cluster version is raised to the lowest of them.
  func decideClusterVersion() {
    let wasDeciding = duties.withLock { exchange(&$0.isDecidingVersion, with: true) }
    if !wasDeciding { askForVersions(awaitingAllUntil: now + Self.startTimeout) }
  }

  /// Polls the other members once, raises the cluster version if possible, and schedules the next poll.
  /// - Parameter deadline: the time until which a cluster without a version waits for all members to answer.
  private func askForVersions(awaitingAllUntil deadline: Duration) {
    let membership = stateMachine.membership
    let others = membership.members.map(\.id).filter { $0 != memberID }
    let current = membership.clusterVersion
    let ownVersion = MinorVersion(NodeConfiguration.clusterVersion)!
    guard let links, !others.isEmpty else {
      // A sole member only sets a missing version and never raises one, so that etcd 3.4 can reopen its own directory.
      if current.isEmpty { raiseClusterVersion(ownVersion, from: current) }
      if links != nil { askForVersions(after: Self.versionInterval, awaitingAllUntil: deadline) }
      return
    }
    let answers = AnswerCollector(count: others.count) { [weak self] (versions: [MinorVersion?]) in
      guard let self else { return }
      let knownVersions = versions.compactMap { $0 }
      let areAllKnown = knownVersions.count == versions.count
      if current.isEmpty && !areAllKnown && now < deadline {
        return askForVersions(after: Self.startInterval, awaitingAllUntil: deadline)
      }
      // While the version is undecided, rule out etcd 3.4 if all members that answered run 3.5 or later.
      let isUndecided = current.isEmpty || MinorVersion(current) == Self.undecidedVersion
      if isUndecided && knownVersions.allSatisfy({ $0 >= .etcd35 }) {
        stateMachine.excludeEtcd34()
      }
      raiseClusterVersion(areAllKnown ? knownVersions.reduce(ownVersion, min) : Self.undecidedVersion, from: current)
      askForVersions(after: Self.versionInterval, awaitingAllUntil: deadline)
    }
    for member in others {
      links.ask(member, .versions, timeout: .seconds(1)) { result in
        if case .success(.versions(let version, _)) = result {
          answers.add(MinorVersion(version))
        } else {
          answers.add(nil)
        }
      }
    }
  }

  private func askForVersions(after pause: Duration, awaitingAllUntil deadline: Duration) {
    runtime.after(pause) { [weak self] in
      guard let self else { return }
      if raftStatus.role == .leader && !stateMachine.isClosed {
        return askForVersions(awaitingAllUntil: deadline)
      }
      duties.withLock { $0.isDecidingVersion = false }
    }
  }

  private func raiseClusterVersion(_ version: MinorVersion, from current: String) {
    if let current = MinorVersion(current), current >= version { return }
    logger.info("setting up initial cluster version", metadata: ["cluster-version": "\(version.text)"])
    var request = MembershipClusterVersionSetRequest()
    request.ver = version.text
    propose(.clusterVersion(request), by: .anonymous) { _ in }
  }
}

extension StateMachine {
  /// Whether another member may be running etcd 3.4, which can't read some newer log entries.
  /// - Parameter command: a command about to be proposed. If it sets the cluster version, the new version is used.
  func mayHaveEtcd34(with command: LogCommand? = nil) -> Bool {
    let (membership, excludesEtcd34) = versionFacts
    if excludesEtcd34 { return false }
    let version = if case .clusterVersion(let request)? = command { request.ver } else { membership.clusterVersion }
    // Without a cluster version, any other member could be running 3.4.
    guard let version = MinorVersion(version) else { return membership.members.map(\.id) != [memberID] }
    return version < .etcd35
  }
}
