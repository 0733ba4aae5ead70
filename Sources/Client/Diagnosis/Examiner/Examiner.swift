import Essentials
import EtcdAPI
import EtcdClient
import Keyspace

/// Collects observations of a cluster. It changes no keys, and leaves their evaluation to ``Diagnosis``.
///
///     given endpoints   status, member list, a read, a write    finds the cluster and its members
///     other members     status, a read, a write                 at their advertised client URLs
///     all, in parallel  metrics                                 for the quota and the peer connections
///     if one is silent  metrics again                           for the traffic from that member
///
/// The "write" lists the alarms, because that request goes through the Raft log just as a put does.
package struct Examiner: Sendable {
  /// Which requests an observation sends.
  package enum Depth: Sendable {
    /// No reads or writes, which would show up in the members' own load metrics.
    case statusOnly
    /// Nothing that goes through the Raft log. Suitable for continuous polling.
    case readOnly
    case full
    /// Like `full`, but leaves the follow-up requests that confirm a problem to a later observation.
    case preliminary
  }

  /// How long to wait for an election, which usually takes a second or two.
  private static let settlingTime = Duration.milliseconds(2500)
  static let settlingPollInterval = Duration.milliseconds(300)
  /// How long metrics requests are delayed on a slow link, so that their large pages don't hold up other responses.
  private static let metricsDelayOnSlowLink = Duration.milliseconds(400)
  /// A request gets this much time even after the deadline.
  private static let timeoutMin = Duration.milliseconds(200)

  let etcd: any Etcd
  let lab: (any Lab)?  // Set for an embedded cluster; nil for a standalone node or a remote cluster.
  private let logsIn: Bool
  let metricsURLs: [String]
  /// The names that the user gave to new members, by ID. etcd learns a member's name only when the member starts.
  package var addedNames: [UInt64: String] = [:]
  /// True if the endpoint is just one machine's member, so that its failure says nothing about the others.
  package var knowsOnlyOneMember = false
  /// True in an interactive session with a remote cluster, which may use endpoints that the user didn't specify.
  package var isAtPrompt = false
  package var host: LocalHost?
  private(set) var timeLimit: (perRequest: Duration, deadline: ContinuousClock.Instant)?
  /// The time until which a metrics page that is still downloading may exceed the time limit for one request.
  private(set) var pageDeadline: ContinuousClock.Instant?

  /// - Parameters:
  ///   - logsIn: whether the client has a user and a password.
  ///   - metricsURLs: where members serve their metrics, if not at their client URLs; in any order.
  package init(_ etcd: any Etcd, lab: (any Lab)? = nil, logsIn: Bool = false, metricsURLs: [String] = []) {
    self.etcd = etcd
    self.lab = lab
    self.logsIn = logsIn
    self.metricsURLs = metricsURLs
  }

  var remote: RemoteEtcd? { etcd.unwrapped as? RemoteEtcd }

  /// Returns an examiner whose requests end after the timeout or at the deadline, whichever comes first.
  func limited(to timeout: Duration, until deadline: ContinuousClock.Instant) -> Examiner {
    var examiner = self
    examiner.timeLimit = (perRequest: timeout, deadline: deadline)
    return examiner
  }

  func awaitingSlowPages(until deadline: ContinuousClock.Instant) -> Examiner {
    var examiner = self
    examiner.pageDeadline = deadline
    return examiner
  }

  func withTimeLimit<Response>(_ call: () async throws(EtcdError) -> Response) async -> Result<Response, EtcdError> {
    guard let timeLimit else { return await outcome(of: call) }
    let timeout = max(Self.timeoutMin, min(timeLimit.perRequest, timeLimit.deadline - .now))
    return await CommandTimeout.$current.withValue(timeout) { await outcome(of: call) }
  }

  /// Observes the cluster, waits briefly for any election to finish, confirms slow responses, and checks the ports.
  package func examine() async -> Observation {
    let deadline = ContinuousClock.now + Self.settlingTime
    var observation = await observe()
    // Confirm an apparent split, because a leadership transfer between two responses looks like two leaders.
    if observation.separateClusters.count > 1 { observation = await observe() }
    while observation.mayBeSettling, .now < deadline {
      guard (try? await Task.sleep(for: Self.settlingPollInterval)) != nil else { break }
      observation = await observe()
    }
    let settled = observation
    let portTimeout = settled.mayHaveCertificateProblem ? .seconds(5) : Self.briefTimeout(for: settled)
    await withChildTasks { children in
      let ports = children.start { await checkPorts(of: settled, within: portTimeout) }
      let servers = children.start { await surveyServers(around: settled) }
      observation.probes = await askAll(observation.probes) { await confirmingSlowness(of: $0) }
      add(await ports.value(), to: &observation)
      observation.servers = await servers.value()
    }
    await inspectHost(in: &observation)
    return observation
  }

  /// Asks each member for its status, without waiting long for members that don't respond.
  ///
  /// - Parameter mayBeForwarded: true if the endpoints may be forwarded ports. The advertised URLs then get only a
  ///   short timeout, and the other members stay unknown if none of those URLs responds.
  package func observeBriefly(mayBeForwarded: Bool) async -> Observation {
    let start = ContinuousClock.now
    let examiner = limited(to: .seconds(2), until: start + .seconds(5))
    guard mayBeForwarded else { return await examiner.observe(.statusOnly) }
    let given = await askAll(givenEndpoints) { await examiner.probe($0, as: nil, .statusOnly, readsMetrics: true) }
    // Allow the other members twice the time that the given endpoints took to connect and report their status.
    let lastResponseTime = given.map(\.time).max() ?? start
    let timeout = Self.timeoutMin + (lastResponseTime - start) * 2
    var observation = await limited(to: timeout, until: .now + timeout)
      .discoverCluster(from: given, .statusOnly, reusing: [], readsMetrics: false)
    // If the advertised URLs lead to servers after all, start over with the normal timeout for the absent members.
    let isAnyInReach = observation.canReachAdvertisedURLs || observation.probes.contains(where: \.seemsFrozen)
    if isAnyInReach, !observation.absentMembers.isEmpty { return await examiner.observe(.statusOnly) }
    await examiner.addMetrics(to: &observation)
    return observation
  }

  /// Probes every member once.
  ///
  /// - Parameter earlier: a recent observation. Its unreachable members aren't tried again. If nothing has changed,
  ///   its metrics are reused, except at the depth `statusOnly`, which is used to measure load.
  package func observe(_ depth: Depth = .full, after earlier: Observation? = nil) async -> Observation {
    // Log in first with a request that any member may serve, because all endpoints share one auth token.
    if logsIn, earlier == nil, givenEndpoints.count > 1 {
      _ = await withTimeLimit { () async throws(EtcdError) in try await etcd.memberList(MemberListRequest()) }
    }
    let readsMetrics = earlier == nil || depth == .statusOnly
    let given = await askAll(givenEndpoints) { await probe($0, as: nil, depth, readsMetrics: readsMetrics) }
    let unreachable = earlier?.probes(.unreachable, .unknown) ?? []
    let discover = { await discoverCluster(from: given, depth, reusing: unreachable, readsMetrics: readsMetrics) }
    let isFirstRemoteCheck = remote != nil && earlier == nil && [.full, .preliminary].contains(depth)
    var observation = await isFirstRemoteCheck ? checkingPeers(of: given, during: discover) : discover()
    if let earlier, !readsMetrics, earlier.probes.map(\.summary) == observation.probes.map(\.summary) {
      for (index, probe) in earlier.probes.enumerated() { observation.probes[index].metrics = probe.metrics }
      observation.otherMetrics = earlier.otherMetrics
      observation.traffic = earlier.traffic
      observation.hasReachedAdvertisedURL = earlier.hasReachedAdvertisedURL
    } else {
      await addMetrics(to: &observation)
      await addPeerTraffic(to: &observation, after: readsMetrics ? earlier : nil)
      if depth != .preliminary { await tryAdvertisedURLs(in: &observation) }
    }
    return await finalizing(observation, depth)
  }

  /// Probes all members of an earlier observation in parallel.
  ///
  /// - Parameter responsiveEndpoints: the endpoints that responded after `earlier`. An endpoint that responded
  ///   neither then nor in `earlier` isn't probed again.
  func refresh(_ earlier: Observation, responsiveEndpoints: Set<String>) async -> Observation {
    let metricsDelay = earlier.hasSlowDownload ? Self.metricsDelayOnSlowLink : .zero
    let probes = await askAll(earlier.probes) { old in
      let hasResponded = old.header != nil || old.metrics != nil || responsiveEndpoints.contains(old.endpoint)
      guard hasResponded, old.wasContacted else { return old }
      let member = old.isGiven ? nil : old.member
      var probe = await probe(old.endpoint, as: member, .full, readsMetrics: true, metricsDelay: metricsDelay)
      if probe.members.isEmpty, probe.header?.clusterID == old.header?.clusterID { probe.members = old.members }
      return probe
    }
    var observation = await discoverCluster(from: probes.filter(\.isGiven), .full, reusing: probes, readsMetrics: true)
    await addMetrics(to: &observation)
    await addPeerTraffic(to: &observation, after: earlier)
    await tryAdvertisedURLs(in: &observation)
    return await finalizing(observation, .full)
  }

  private var givenEndpoints: [String] {
    if let remote { return remote.givenEndpoints }
    // A removed node of an embedded cluster serves reads until it stops, so it would look like a second cluster.
    let removed = lab?.members.filter { $0.condition == .removed }.map(\.name) ?? []
    return etcd.endpoints.preferring { !removed.contains($0) }
  }

  /// Identifies the cluster of the given endpoints, and probes its other members unless a probe can be reused.
  private func discoverCluster(
    from given: [Probe], _ depth: Depth, reusing reusable: [Probe], readsMetrics: Bool
  ) async -> Observation {
    let remembered = rememberedCluster(unlessListedBy: given)
    var observation: Observation
    if let remembered {
      observation = Observation(given: given, members: remembered.members, of: remembered.id)
    } else {
      observation = Observation(given: given)
    }
    observation.addedNames = addedNames
    observation.knowsOnlyOneMember = knowsOnlyOneMember
    observation.host = host
    observation.isAtPrompt = isAtPrompt
    let others = observation.members.filter { member in !observation.probes.contains { $0.member?.id == member.id } }
    observation.probes += await askAll(others) { member in
      var urls = member.clientUrls
      // Use only trusted URLs, or another cluster with the same IDs could be mistaken for the remembered one.
      if let remembered { urls = urls.filter { remembered.trusts($0) } }
      let old = reusable.first { !$0.isGiven && $0.member == member && urls.contains($0.endpoint) }
      // A remembered cluster can be reached only at these URLs, so probe them again unless time is limited.
      let mustProbeAgain = remembered != nil && timeLimit == nil
      if let old, !mustProbeAgain { return old }
      let probes = await askAll(urls) { await probe($0, as: member, depth, readsMetrics: readsMetrics) }
      if let match = probes.first(where: { $0.header?.memberID == member.id }) { return match }
      return probes.first ?? Probe(skipping: member)
    }
    if let cluster = remote?.roster?.cluster { observation.mergeAddressesOfDownMembers(in: cluster) }
    return observation
  }

  /// The cluster that the prompt was connected to, if no given endpoint leads to it any more.
  private func rememberedCluster(unlessListedBy given: [Probe]) -> KnownCluster? {
    guard let cluster = remote?.roster?.cluster, !given.contains(where: cluster.recognizes(_:)) else { return nil }
    return cluster
  }

  var hasTimeLeft: Bool {
    guard let timeLimit else { return true }
    return timeLimit.deadline > .now
  }

  /// Rechecks apparent differences between members, and adds the alarms and the state that this process holds.
  private func finalizing(_ observation: Observation, _ depth: Depth) async -> Observation {
    var observation = observation
    if depth != .preliminary, hasTimeLeft { await compareRevisions(in: &observation) }
    if depth == .full, hasTimeLeft { await compareIndexes(in: &observation) }
    observation.alarms = await alarms(of: observation, depth)
    observation.labQuorum = lab?.quorum
    observation.isEmbedded = remote == nil
    observation.identityWatches = remote?.identityWatches
    observation.storageFailures = etcd.embeddedStorageFailures
    return observation
  }

  /// Reads again if the members' revisions differ, which concurrent writes alone can cause. The second read rules out
  /// that cause: a linearizable read must return at least the revision that any member returned earlier.
  private func compareRevisions(in observation: inout Observation) async {
    let revisions = observation.reached.compactMap(\.successfulRead?.revision)
    guard let newest = revisions.max(), newest != revisions.min() else { return }
    observation.probes = await askAll(observation.probes) { [observation] probe in
      guard observation.isFromExpectedMember(probe), probe.successfulRead != nil else { return probe }
      let secondRead = await read(at: probe.endpoint)
      // The first read proved that the member is serving, even if the second runs out of time.
      guard case .success = secondRead else { return probe }
      var probe = probe
      probe.read = secondRead
      probe.revisionSeenBefore = newest
      return probe
    }
  }

  /// Rereads the Raft indexes in parallel if a member seems to lag, since test writes between probes can cause that.
  private func compareIndexes(in observation: inout Observation) async {
    // Retry after a pause, because a follower learns of the last test write a moment after the leader.
    for pause in [Duration.zero, .milliseconds(25)] {
      guard observation.probes(.serving).contains(where: { (observation.lag(of: $0) ?? 0) > 0 }) else { return }
      try? await Task.sleep(for: pause)
      observation.probes = await askAll(observation.probes) { [observation] probe in
        observation.condition(of: probe) == .serving ? await refreshingIndexes(of: probe) : probe
      }
    }
  }

  /// Tries the advertised URLs of a member that is known to be running. If they fail too, then a failure to reach the
  /// other members doesn't show that they are down.
  private func tryAdvertisedURLs(in observation: inout Observation) async {
    guard !observation.probes(.unknown).isEmpty, let member = observation.reached.first?.member else { return }
    let probes = await askAll(member.clientUrls) { await probe($0, as: member, .statusOnly) }
    observation.hasReachedAdvertisedURL = probes.contains(where: observation.isFromExpectedMember)
  }

  private func alarms(of observation: Observation, _ depth: Depth) async -> [AlarmMember]? {
    // Prefer serving members, because a partitioned member reports outdated alarms.
    var statuses = observation.serving.compactMap(\.status)
    if statuses.isEmpty { statuses = observation.reached.compactMap(\.status) }
    if statuses.isEmpty {  // A status includes the alarms. Without one, request them, which goes through the Raft log.
      guard depth == .full, let endpoint = observation.serving.first?.endpoint else { return nil }
      return await alarms(at: endpoint).value
    }
    return Set(statuses.flatMap(\.errors)).sorted().compactMap(AlarmMember.init(text:))
  }
}

extension Observation {
  /// Picks the cluster that accounts for the most endpoints, and matches the endpoints with its members.
  init(given probes: [Probe]) {
    func rank(_ probe: Probe) -> (endpoints: Int, reads: Int, members: Int) {
      let endpoints = probes.count { other in
        other.header?.clusterID == probe.header?.clusterID || probe.members.contains { $0.hasAddress(other.endpoint) }
      }
      let reads = probe.successfulRead == nil ? 0 : 1
      return (endpoints, reads, probe.members.count)
    }
    let responding = probes.filter { $0.header != nil }
    if let best = responding.max(by: { rank($0) < rank($1) }), let header = best.header {
      self.init(given: probes, members: best.members, of: header.clusterID)
    } else {
      self.init(given: probes, members: [], of: 0)
    }
  }

  fileprivate init(given probes: [Probe], members: [Member], of clusterID: UInt64) {
    self.init(probes: probes, members: members, clusterID: clusterID)
    for (index, probe) in probes.enumerated() {
      // Single-member clusters with the default peer URL share a member ID, so take the name from the probe's own list.
      let sharesMemberID = members.count == 1 && probe.members.map(\.id) == members.map(\.id)
      self.probes[index].member = (sharesMemberID ? probe.members : members).first { member in
        if let header = probe.header, header.clusterID == clusterID, !member.isProxy {
          return header.memberID == member.id
        }
        return member.hasAddress(probe.endpoint)
      }
    }
    matchAbsentInitialMembers()
  }

  /// True if an election may be in progress, or a member may still be connecting to its peers. False without quorum.
  var mayBeSettling: Bool {
    if voters?.areTooFew == true || labQuorum?.isReached == false { return false }
    return !probes(.leaderless, .stalled).isEmpty || !closedLinks.isEmpty
  }

  fileprivate var mayHaveCertificateProblem: Bool {
    !probes(.down, .leaderless, .stalled).isEmpty || !closedLinks.isEmpty
      || probes.contains { $0.failure?.connectionProblem?.involvesCertificate == true }
  }
}

extension Probe {
  /// The parts of a probe whose change makes earlier metrics out of date.
  fileprivate struct Summary: Equatable {
    var endpoint: String
    var memberID: UInt64?
    var term: UInt64?
    var servesReads: Bool
    var failure: String?
  }

  fileprivate var summary: Summary {
    Summary(
      endpoint: endpoint, memberID: header?.memberID, term: term, servesReads: successfulRead != nil,
      failure: failure?.reason)
  }

  /// A placeholder for a member that has no address that may be contacted.
  fileprivate init(skipping member: Member) {
    let reason =
      member.clientUrls.isEmpty
      ? "the member has no client URL" : "etch did not connect to this address because it may belong to another cluster"
    self.init(
      endpoint: (member.clientUrls + member.peerUrls).first ?? "", isGiven: false, member: member,
      failure: EtcdError(.unavailable, reason), wasContacted: false)
  }
}
