import Essentials
import EtcdAPI

// The requests that are sent to a single endpoint.
extension Examiner {
  /// The round trips that a first request may spend on connecting: TCP, TLS, HTTP/2 and authentication.
  private static let connectionRoundTrips = 5
  /// How long a sampling window's first page may wait for the probe, whose responses it would delay on a slow link.
  private static let headStartMax = Duration.milliseconds(200)

  /// Probes an endpoint, and fetches its member list and metrics in parallel. A preliminary probe gets a head start.
  ///
  /// - Parameter member: the member that advertises the endpoint; nil for an endpoint that the user gave.
  func probe(
    _ endpoint: String, as member: Member?, _ depth: Depth, readsMetrics: Bool, metricsDelay: Duration = .zero
  ) async -> Probe {
    await withChildTasks { children in
      let headStart = depth == .preliminary ? Task { try await Task.sleep(for: Self.headStartMax) } : nil
      let download = { @Sendable in
        try? await headStart?.value
        return await metrics(at: endpoint, after: metricsDelay)
      }
      let page = readsMetrics ? children.start(download) : nil
      // List the members independently of the status, because only the list works while the database is locked.
      let list = member == nil ? children.start { await memberList(at: endpoint) } : nil
      var probe = await probe(endpoint, as: member, depth)
      // Don't wait for a learner's member list: it rejects the request with a code that makes the client keep retrying.
      if !probe.isLearner, let list = await list?.value() { probe.record(list) }
      headStart?.cancel()
      probe.firstMetricsAttempt = await page?.value()
      return probe
    }
  }

  /// Requests the status, and then tries a read and a write if the depth includes them.
  func probe(_ endpoint: String, as member: Member?, _ depth: Depth) async -> Probe {
    var probe = Probe(endpoint: endpoint, isGiven: member == nil, member: member)
    let start = probe.time
    switch await status(at: endpoint) {
    case .success(let status):
      probe.status = status
      probe.header = status.header
    case .failure(let error):
      // A partitioned member waits in vain for the Raft entry of this client's login, and then reports an invalid
      // token. Treat that error as a timeout if it arrives late.
      let hasTimedOut = error.code == .unauthenticated && .now - start > .seconds(2 * Limits.longestWait)
      probe.failure = hasTimedOut ? .timeout : error
      if case .otherCluster(let id) = error.connectionProblem { probe.header = .with { $0.clusterID = id } }
      if error.code != .permissionDenied { return probe }  // A user who is denied the status may still read.
    }
    probe.time = .now
    // A learner rejects the remaining requests.
    if probe.isLearner { return probe }
    let shouldRead = depth != .statusOnly && !probe.lacksLeader
    // The test write detects a hung disk, but advances the Raft index. Embedded nodes have no disk that could hang, so
    // write to them only during sampling.
    let isSampling = timeLimit != nil  // `sample(for:)` sets a time limit, and `examine()` doesn't.
    let shouldWrite = shouldRead && depth != .readOnly && (remote != nil || isSampling)
    let needsHeader = probe.header == nil && !probe.isGiven
    await withChildTasks { children in
      let list = needsHeader ? children.start { await memberList(at: endpoint) } : nil
      let writeResult = shouldWrite ? children.start { await write(at: endpoint) } : nil
      if shouldRead { probe.read = await read(at: endpoint) }
      probe.write = await writeResult?.value()
      if let list = await list?.value() { probe.record(list) }
    }
    if let read = probe.successfulRead?.latency, let write = probe.write?.value {
      // The status request came first and may have had to connect, so deduct that time for the upper bound.
      let statusLatency = probe.time - start
      let connectionTime = min(read, write) * Self.connectionRoundTrips
      probe.latencyRange = min(statusLatency, read, write)...max(statusLatency - connectionTime, read, write)
    }
    return probe
  }

  /// Brings only the Raft indexes up to date.
  func refreshingIndexes(of probe: Probe) async -> Probe {
    guard let status = await status(at: probe.endpoint).value, status.header.memberID == probe.id else { return probe }
    var probe = probe
    probe.status?.raftIndex = status.raftIndex
    probe.status?.raftAppliedIndex = status.raftAppliedIndex
    return probe
  }

  private func metrics(at endpoint: String, after delay: Duration) async -> Result<MetricsPage, EtcdError> {
    if delay > .zero { try? await Task.sleep(for: delay) }
    return await metrics(at: endpoint)
  }

  private func status(at endpoint: String) async -> Result<StatusResponse, EtcdError> {
    await withTimeLimit { () async throws(EtcdError) in try await etcd.status(StatusRequest(), at: endpoint) }
  }

  private func memberList(at endpoint: String) async -> MemberListResponse? {
    await withTimeLimit { () async throws(EtcdError) in
      try await etcd.call(RPCs.memberList, MemberListRequest(), at: endpoint)
    }.value
  }

  func read(at endpoint: String) async -> Result<Probe.Read, EtcdError> {
    let start = ContinuousClock.now
    var request = RangeRequest()
    request.key = Data("health".utf8)
    request.countOnly = true
    let result = await withTimeLimit { () async throws(EtcdError) in try await etcd.range(request, at: endpoint) }
    let latency = ContinuousClock.now - start
    switch result {
    case .success(let response):
      return .success(Probe.Read(latency: latency, revision: response.header.revision, term: response.header.raftTerm))
    case .failure(let error):
      // etcd contacts the leader before it checks alarms or permissions, so these errors still prove quorum.
      if error.code == .dataLoss { return .success(Probe.Read(latency: latency, revision: nil)) }
      guard error.code == .permissionDenied || error.is(.userEmpty) else { return .failure(error) }
      // Get the revision from an empty transaction instead, which any user may send.
      let transaction = await withTimeLimit { () async throws(EtcdError) in
        try await etcd.call(RPCs.txn, TxnRequest(), at: endpoint)
      }
      let header = transaction.value?.header
      return .success(Probe.Read(latency: latency, revision: header?.revision, term: header?.raftTerm, wasDenied: true))
    }
  }

  /// Times a write without changing any key, by listing the alarms. That request goes through the Raft log.
  func write(at endpoint: String) async -> Result<Duration, EtcdError> {
    let start = ContinuousClock.now
    return await alarms(at: endpoint).map { _ in .now - start }
  }

  func alarms(at endpoint: String) async -> Result<[AlarmMember], EtcdError> {
    await withTimeLimit { () async throws(EtcdError) in
      try await etcd.call(RPCs.alarm, .with { $0.action = .get }, at: endpoint).alarms
    }
  }

  /// Sends another write if a probe was slow. One slow response proves nothing, since every machine stalls sometimes.
  func confirmingSlowness(of probe: Probe) async -> Probe {
    guard let range = probe.latencyRange else { return probe }
    let threshold = Duration.seconds(Limits.singleRequestLatency)
    let isUneven = range.upperBound - range.lowerBound > .seconds(Limits.excessLatency)
    guard isUneven || range.lowerBound > threshold else { return probe }
    // Pause first, because a CPU-throttled member looks fast just after it has responded.
    try? await Task.sleep(for: .milliseconds(50))
    guard let latency = await write(at: probe.endpoint).value else { return probe }
    let networkAllowance = min(range.lowerBound, threshold)  // The fastest request estimates the network's latency.
    var probe = probe
    if latency > threshold + networkAllowance { probe.confirmedSlowWrite = latency }
    return probe
  }
}

extension Probe {
  fileprivate mutating func record(_ list: MemberListResponse) {
    members = list.members
    if header == nil { header = list.header }
  }
}
