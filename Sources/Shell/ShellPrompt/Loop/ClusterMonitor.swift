import Connections
import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore

/// Polls the cluster while the prompt is open. It records the time of each revision, prints changes of a remote cluster
/// above the line being typed, shows an outage in the prompt, and moves the session away from a failing endpoint.
///
/// Uses a separate connection, so that its requests neither delay commands nor appear in `--debug`.
struct ClusterMonitor: Sendable {
  let session: Session
  let announce: @Sendable (String) -> Void
  /// Called when the text of the prompt has changed.
  var promptChanged: @Sendable () -> Void = {}
  /// Called with the result of each poll.
  var observed: @Sendable (Observation, Connection) -> Void = { _, _ in }
  /// The time between two polls.
  var pause = Duration.seconds(1)
  /// Opens a new connection after this many polls, to test whether that still works. Only done with TLS, where a
  /// certificate may have expired.
  var pollsPerConnection = 60
  /// Metrics are fetched only once in this many polls, because they cost a member far more than the rest of a poll.
  private static let pollsPerMetrics = 30
  /// Metrics are also fetched in this many polls after a member has stopped responding. A member that is shutting down
  /// refuses clients up to seven seconds before it leaves its peers, and only their metrics show that it has left.
  private static let pollsAfterLoss = 10

  /// Runs until its task is cancelled.
  func run() async {
    var failures: [StorageFailure] = []
    while !Task.isCancelled {
      let connection = session.connection
      failures = announceStorageFailures(besides: failures)
      if session.node.isEmbedded { await recordRevision() } else { await poll(connection) }
      try? await Task.sleep(for: pause)
    }
  }

  /// Announces new storage failures of embedded nodes and updates the prompt. Returns all current failures.
  private func announceStorageFailures(besides known: [StorageFailure]) -> [StorageFailure] {
    let node = session.node
    // In an embedded cluster (`lab`), skip the failures that stop a node, because the lab announces those itself.
    let failures = node.etcd.embeddedStorageFailures.filter { node.lab == nil || !$0.needsRestart }
    guard failures != known, node.isEmbedded else { return failures }
    for failure in failures where !known.contains(failure) {
      announce("\(failure.text); run `status` to see what to do")
    }
    session.outage = failures.isEmpty ? nil : "storage failed"
    promptChanged()
    return failures
  }

  /// Records the current revision of the embedded nodes.
  func recordRevision() async {
    let etcd = session.etcd
    // The requests need a timeout, because a node of an embedded cluster may be paused.
    let revisions = await CommandTimeout.$current.withValue(pause) {
      await askAll(etcd.endpoints) { try? await etcd.status(StatusRequest(), at: $0).header.revision }
    }
    recordNewest(of: revisions)
  }

  private func recordNewest(of revisions: [Int64?]) {
    if let newest = revisions.compactMap(\.self).max() { session.recordRevision(newest) }
  }

  /// Polls the nodes until the session connects to others.
  private func poll(_ connection: Connection) async {
    guard let etcd = open(connection) else { return }
    let examiner = session.examiner(through: etcd)
    var notices = Notices(mayLackRootRole: session.mayLackRootRole)  // Remembers what has been announced.
    var last: Observation?
    var clusterID: UInt64 = 0
    var pollCount = 0
    var nextPollWithoutMetrics = 0
    var failover = session.failover?.url
    let memberDiscovery = Task { await session.learnMembers(through: etcd, every: pause) }
    if let user = session.node.user { await reportAccess(of: user, on: etcd) }
    while !Task.isCancelled, session.connection == connection {
      // Sample `fix nospace` and rolling restarts before and after the poll, as either may start or end during it.
      let wasFreeingSpace = session.isFreeingSpace
      let wasRestarting = session.isRestartingMembers
      let mayBeShuttingDown = pollCount < nextPollWithoutMetrics && last?.hasMemberThatOnlyPeersHear == true
      let refreshesMetrics = pollCount % Self.pollsPerMetrics == 0 || mayBeShuttingDown
      let observation = await examiner.observe(.readOnly, after: refreshesMetrics ? nil : last)
      if session.connection != connection { break }
      if let last, observation.reached.count < last.reached.count {
        nextPollWithoutMetrics = pollCount + 1 + Self.pollsAfterLoss
      }
      notices.isFreeingSpace = wasFreeingSpace || session.isFreeingSpace
      // A rolling restart reports its own progress. The first poll after it announces whatever is still wrong.
      let isQuiet = wasRestarting || session.isRestartingMembers
      if !isQuiet { report(notices.sentences(after: Diagnosis(observation))) }
      if let change = await historyChange(in: observation, from: clusterID, on: etcd) {
        session.forgetHistory()
        report(["\(change.text); earlier writes cannot be undone"])
        promptChanged()
      }
      if observation.clusterID != 0 { clusterID = observation.clusterID }
      recordNewest(of: observation.reached.map(\.revision))
      showInPrompt(notices)
      observed(observation, connection)
      await session.follow(observation, of: connection)  // May fail over to another member, or back.
      if session.connection != connection { break }
      if !isQuiet { failover = reportFailover(after: failover) }
      last = observation
      pollCount += 1
      if !isQuiet, pollCount % pollsPerConnection == 0, connection.usesTLS, !observation.reached.isEmpty {
        report(notices.sentences(afterNewConnection: await failureOfNewConnection(connection)))
      }
      try? await Task.sleep(for: pause)
    }
    memberDiscovery.cancel()
    await etcd.close()
  }

  /// Detects that the cluster was wiped or restored from a snapshot, even if no watch is open.
  private func historyChange(
    in observation: Observation, from clusterID: UInt64, on etcd: any Etcd
  ) async -> HistoryChange? {
    guard clusterID != 0, observation.clusterID != 0, let known = session.revisionTimes.newest else { return nil }
    if observation.clusterID != clusterID { return .otherCluster }
    // Confirm a lower revision with another read, because the members that answered may only be lagging.
    guard let newest = observation.reached.compactMap(\.revision).max(), newest < known,
      let current = try? await etcd.currentRevision(), current < known
    else { return nil }
    return .lowerRevision(from: known, to: current)
  }

  /// Announces a failover or its end. Returns the URL that the session has failed over to, if any.
  private func reportFailover(after last: String?) -> String? {
    let failover = session.failover
    if failover?.url == last { return last }
    if let failover {
      report(["failed over to \(failover.name) at \(failover.url), a member of the same cluster"])
    } else {
      report(["reconnected to \(session.connection.endpoints.joined(separator: ", "))"])
    }
    promptChanged()
    return failover?.url
  }

  /// Tells a restricted user which keys they can access, unless authentication is known to be disabled.
  private func reportAccess(of user: String, on etcd: any Etcd) async {
    guard let ranges = try? await etcd.readableRanges(of: user), ranges != [.all],
      let writable = try? await etcd.writableRanges(of: user),
      (try? await etcd.authStatus(AuthStatusRequest()).enabled) != false
    else { return }
    report([ranges.accessText(of: user, writing: writable)])
  }

  private func open(_ connection: Connection) -> (any Etcd)? {
    var connection = connection
    connection.isDebugging = false
    connection.commandTimeout = .seconds(2)
    return try? session.open(connection).etcd
  }

  private func showInPrompt(_ notices: Notices) {
    let hasChanged = session.outage != notices.outage || session.runningVoters != notices.runningVoters
    guard !Task.isCancelled, hasChanged else { return }
    session.outage = notices.outage
    session.runningVoters = notices.runningVoters
    promptChanged()
  }

  private func failureOfNewConnection(_ connection: Connection) async -> EtcdError? {
    var connection = connection
    // Disable failover to other members, which would hide that the given endpoints refuse connections.
    if session.failover == nil { connection.roster = nil }
    guard let etcd = open(connection) else { return nil }
    var failure: EtcdError?
    do throws(EtcdError) {
      _ = try await etcd.memberList(MemberListRequest())
    } catch {
      // Count only `unavailable`, because any other error arrived over a working connection.
      if error.code == .unavailable { failure = error }
    }
    await etcd.close()
    return failure
  }

  private func report(_ sentences: [String]) {
    guard !Task.isCancelled else { return }
    for sentence in sentences { announce("* \(sentence)") }
  }
}

extension Connection {
  fileprivate var usesTLS: Bool { hasTLSOptions || endpoints.contains(where: usesTLS(at:)) }
}
