import Essentials
import EtcdAPI
import EtcdClient
import Keyspace

/// Collects observations. It changes no key, and judges nothing.
///
///     given endpoints   status; member list, a read, a write    who is there, and who else belongs to the cluster?
///     other members     status; a read, a write                 at the addresses that they advertise
///     all, meanwhile    metrics                                 the quota, and which peers are connected
///
/// The write is a request for the list of alarms, which goes through the log as a put does.
package struct Examiner: Sendable {
  /// How much a look asks.
  package enum Depth: Sendable {
    /// No reads, which would count in the members' own figures.
    case load
    /// Nothing that goes through the log, for a look that is repeated all day.
    case routine
    case full
    /// As `full`, without the calls that confirm a suspicion: a later look makes those.
    case first
  }

  /// An election takes a second or two.
  private static let settlingTime = Duration.milliseconds(2500)
  /// A call gets this much time even after the deadline.
  private static let timeoutMin = Duration.milliseconds(200)

  let etcd: any Etcd
  let lab: (any Lab)?
  private let logsIn: Bool
  let metricsURLs: [String]
  private var limit: (patience: Duration, deadline: ContinuousClock.Instant)?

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

  /// An examiner whose calls wait this long at most, and not past the deadline.
  func limited(to patience: Duration, until deadline: ContinuousClock.Instant) -> Examiner {
    var examiner = self
    examiner.limit = (patience, deadline)
    return examiner
  }

  /// Looks until an election is over, confirms slow answers, and tries new connections.
  package func examine() async -> Observation {
    let deadline = ContinuousClock.now + Self.settlingTime
    var seen = await look()
    // A leader that hands over between two answers looks like two.
    if seen.servingLeaders.count > 1 { seen = await look() }
    while seen.mayBeSettling, .now < deadline, (try? await Task.sleep(for: .milliseconds(300))) != nil {
      seen = await look()
    }
    // Firewalls commonly keep clients from the peer ports, which must not hold up a look at a sound cluster.
    let trip = seen.reached.compactMap(\.times?.lowerBound).max() ?? .zero
    let timeout = seen.mayHaveCertificateTrouble ? .seconds(5) : .milliseconds(400) + trip * 4
    let looked = seen
    async let shown = ports(of: looked, within: timeout)
    seen.probes = await askAll(seen.probes) { await confirmingSlowness(of: $0) }
    add(await shown, to: &seen)
    return seen
  }

  /// Asks every member once.
  ///
  /// - Parameter earlier: a recent look. Its unreachable members aren't tried again, and except for the load its
  ///   metrics are kept while nothing else changes.
  package func look(_ depth: Depth = .full, after earlier: Observation? = nil) async -> Observation {
    // All endpoints share a login. This call finds a member that can grant it.
    if logsIn, earlier == nil, givenEndpoints.count > 1 {
      _ = await timed { () async throws(EtcdError) in try await etcd.memberList(MemberListRequest()) }
    }
    let readsMetrics = earlier == nil || depth == .load
    let given = await askAll(givenEndpoints) { await probe($0, as: nil, depth, readsMetrics: readsMetrics) }
    let unreachable = earlier?.probes(.unreachable, .unknown) ?? []
    var seen = await addingOthers(to: given, depth, known: unreachable, readsMetrics: readsMetrics)
    if let earlier, !readsMetrics, earlier.outline == seen.outline {
      for (index, probe) in earlier.probes.enumerated() { seen.probes[index].metrics = probe.metrics }
      (seen.otherMetrics, seen.hasReachedOwnAddress) = (earlier.otherMetrics, earlier.hasReachedOwnAddress)
    } else {
      await addMetrics(to: &seen)
      if depth != .first { await tryOwnAddress(in: &seen) }
    }
    return await completed(seen, depth)
  }

  /// Asks all members of an earlier look at once.
  ///
  /// - Parameter answering: the endpoints that have answered since. Nobody waits again for those that never have.
  func look(again earlier: Observation, answering: Set<String>) async -> Observation {
    let probes = await askAll(earlier.probes) { old in
      let isSilent = old.header == nil && old.metrics == nil && !answering.contains(old.endpoint)
      if isSilent || !old.wasAsked { return old }
      var probe = await probe(old.endpoint, as: old.isGiven ? nil : old.member, .full, readsMetrics: true)
      if probe.members.isEmpty, probe.header?.clusterID == old.header?.clusterID { probe.members = old.members }
      return probe
    }
    var seen = await addingOthers(to: probes.filter(\.isGiven), .full, known: probes, readsMetrics: true)
    await addMetrics(to: &seen)
    await tryOwnAddress(in: &seen)
    return await completed(seen, .full)
  }

  private var givenEndpoints: [String] { remote?.givenEndpoints ?? etcd.endpoints }

  /// Finds the cluster of the given endpoints, and asks its other members unless their probes are known.
  private func addingOthers(to given: [Probe], _ depth: Depth, known: [Probe], readsMetrics: Bool) async -> Observation
  {
    let remembered = remote?.roster?.cluster.flatMap { given.contains(where: $0.isListed(by:)) ? nil : $0 }
    var seen = remembered.map { Observation(given: given, members: $0.members, of: $0.id) } ?? Observation(given: given)
    seen.isAtPrompt = remote?.roster != nil
    let others = seen.members.filter { member in !seen.probes.contains { $0.member?.id == member.id } }
    seen.probes += await askAll(others) { member in
      // With no given endpoint to compare it with, a twin of the cluster would pass for it.
      let urls = member.clientUrls.filter { remembered?.trusts($0) ?? true }
      let old = known.first { !$0.isGiven && $0.member == member && urls.contains($0.endpoint) }
      if let old, remembered == nil || limit != nil { return old }
      let probes = await askAll(urls) { await probe($0, as: member, depth, readsMetrics: readsMetrics) }
      return probes.first { $0.header?.memberID == member.id } ?? probes.first ?? Probe(unasked: member)
    }
    return seen
  }

  private func completed(_ seen: Observation, _ depth: Depth) async -> Observation {
    var seen = seen
    if depth != .first, limit.map({ $0.deadline > .now }) ?? true { await compareRevisions(in: &seen) }
    seen.alarms = await alarms(of: seen, depth)
    seen.labQuorum = lab?.quorum
    return seen
  }

  // MARK: One address

  private func probe(_ endpoint: String, as member: Member?, _ depth: Depth, readsMetrics: Bool) async -> Probe {
    async let page = readsMetrics ? metrics(at: endpoint) : nil
    // A member whose database is locked still names the others.
    async let list = member == nil ? memberList(at: endpoint) : nil
    var probe = await probe(endpoint, as: member, depth)
    // A learner refuses the list with a code that makes the client try again and again.
    if !probe.isLearner, let list = await list { probe.take(list) }
    probe.firstPage = await page
    return probe
  }

  private func probe(_ endpoint: String, as member: Member?, _ depth: Depth) async -> Probe {
    var probe = Probe(endpoint: endpoint, isGiven: member == nil, member: member)
    let began = probe.time
    switch await timed({ () async throws(EtcdError) in try await etcd.status(StatusRequest(), at: endpoint) }) {
    case .success(let status): (probe.status, probe.header) = (status, status.header)
    case .failure(let error):
      probe.failure = error
      if case .otherCluster(let id) = error.connectionProblem { probe.header = .with { $0.clusterID = id } }
      if error.code != .permissionDenied { return probe }
    }
    probe.time = .now
    // A learner answers nothing else.
    if probe.isLearner { return probe }
    let reads = depth != .load && !probe.lacksLeader
    // Nodes in this process have no disk that could hang, and the index of their log stays as the user has left it.
    let writes = reads && depth != .routine && (remote != nil || limit != nil)
    let lacksHeader = probe.header == nil && !probe.isGiven
    async let list = lacksHeader ? memberList(at: endpoint) : nil
    async let written = writes ? write(at: endpoint) : nil
    if reads { probe.read = await read(at: endpoint) }
    probe.write = await written
    if let list = await list { probe.take(list) }
    if let read = probe.lastRead?.took, let write = try? probe.write?.get() {
      let first = probe.time - began
      probe.times = min(first, read, write)...max(read, write, first - min(read, write) * 5)
    }
    return probe
  }

  private func memberList(at endpoint: String) async -> MemberListResponse? {
    try? await timed { () async throws(EtcdError) in
      try await etcd.call(RPCs.memberList, MemberListRequest(), at: endpoint)
    }.get()
  }

  func read(at endpoint: String) async -> Result<Probe.Read, EtcdError> {
    let start = ContinuousClock.now
    let request = RangeRequest.with { ($0.key, $0.countOnly) = (Data("health".utf8), true) }
    switch await timed({ () async throws(EtcdError) in try await etcd.range(request, at: endpoint) }) {
    case .success(let response): return .success(Probe.Read(took: .now - start, revision: response.header.revision))
    case .failure(let error):
      // etcd asks the leader before it looks at the user or at alarms.
      guard error.code == .permissionDenied || error.code == .dataLoss || error.is(.userEmpty)
      else { return .failure(error) }
      let took = ContinuousClock.now - start
      if error.code == .dataLoss { return .success(Probe.Read(took: took, revision: nil)) }
      // Every user may send an empty transaction.
      let empty = await timed { () async throws(EtcdError) in try await etcd.call(RPCs.txn, TxnRequest(), at: endpoint)
      }
      return .success(Probe.Read(took: took, revision: try? empty.get().header.revision))
    }
  }

  func write(at endpoint: String) async -> Result<Duration, EtcdError> {
    let start = ContinuousClock.now
    return await alarms(at: endpoint).map { _ in .now - start }
  }

  private func alarms(at endpoint: String) async -> Result<[AlarmMember], EtcdError> {
    await timed { () async throws(EtcdError) in
      try await etcd.call(RPCs.alarm, .with { $0.action = .get }, at: endpoint).alarms
    }
  }

  func timed<Answer>(_ call: () async throws(EtcdError) -> Answer) async -> Result<Answer, EtcdError> {
    guard let limit else { return await outcome(of: call) }
    let timeout = max(Self.timeoutMin, min(limit.patience, limit.deadline - .now))
    return await CommandTimeout.$current.withValue(timeout) { await outcome(of: call) }
  }

  /// A single slow answer means nothing: every machine stalls now and then.
  private func confirmingSlowness(of probe: Probe) async -> Probe {
    guard let times = probe.times,
      times.upperBound - times.lowerBound > .seconds(Limits.wait) || times.lowerBound > .seconds(Limits.quickLookWait)
    else { return probe }
    // A member that runs only now and then is awake just after an answer.
    try? await Task.sleep(for: .milliseconds(50))
    guard case .success(let took) = await write(at: probe.endpoint) else { return probe }
    var probe = probe
    if took > .seconds(Limits.quickLookWait) + min(times.lowerBound, .seconds(Limits.quickLookWait)) {
      probe.slowAnswer = took
    }
    return probe
  }

  // MARK: All members

  /// Revisions may differ because of writes in between. But a linearizable read must return at least the revision that
  /// any member has returned before, so a second read tells.
  private func compareRevisions(in seen: inout Observation) async {
    let revisions = seen.reached.compactMap(\.lastRead?.revision)
    guard let newest = revisions.max(), newest != revisions.min() else { return }
    seen.probes = await askAll(seen.probes) { [seen] probe in
      guard seen.isOwnAnswer(probe), probe.lastRead != nil else { return probe }
      var probe = probe
      let again = await read(at: probe.endpoint)
      // The first read has shown that it serves, even if the time is over now.
      if case .success = again { (probe.read, probe.revisionSeenBefore) = (again, newest) }
      return probe
    }
  }

  /// If a member that runs can't be reached at its own address either, the silence of the others means nothing.
  private func tryOwnAddress(in seen: inout Observation) async {
    guard !seen.probes(.unknown).isEmpty, let member = seen.reached.first?.member else { return }
    let answers = await askAll(member.clientUrls) { await probe($0, as: member, .load) }
    seen.hasReachedOwnAddress = answers.contains(where: seen.isOwnAnswer)
  }

  private func alarms(of seen: Observation, _ depth: Depth) async -> [AlarmMember]? {
    let statuses = seen.reached.compactMap(\.status)
    if statuses.isEmpty {
      guard depth == .full, let endpoint = seen.serving.first?.endpoint else { return nil }
      return try? await alarms(at: endpoint).get()
    }
    // A member that is cut off still has the alarms of the past.
    let current = seen.serving.compactMap(\.status)
    return Set((current.isEmpty ? statuses : current).flatMap(\.errors)).sorted().compactMap(AlarmMember.init(text:))
  }
}

extension Observation {
  /// Takes the cluster that most endpoints belong to, and finds their members.
  init(given probes: [Probe]) {
    func rank(_ probe: Probe) -> (Int, Int, Int) {
      let votes = probes.count { $0.header?.clusterID == probe.header?.clusterID }
      return (votes, probe.lastRead == nil ? 0 : 1, probe.members.count)
    }
    let best = probes.filter { $0.header != nil }.max { rank($0) < rank($1) }
    self.init(given: probes, members: best?.members ?? [], of: best?.header?.clusterID ?? 0)
  }

  fileprivate init(given probes: [Probe], members: [Member], of clusterID: UInt64) {
    self.init(probes: probes, members: members, clusterID: clusterID)
    for (index, probe) in probes.enumerated() {
      let id = probe.header.flatMap { $0.clusterID == clusterID ? $0.memberID : nil }
      // etcd's gRPC proxy lists itself, without an ID.
      self.probes[index].member = members.first { member in
        (member.id == 0 ? nil : id).map { $0 == member.id } ?? member.hasAddress(probe.endpoint)
      }
    }
  }

  /// The members that answered, and those with a leader.
  fileprivate var outline: [String] {
    probes.map {
      "\($0.endpoint) \($0.header?.memberID ?? 0) \($0.term ?? 0) \($0.lastRead != nil) \($0.failure?.reason ?? "")"
    }
  }

  /// True during an election, and while a member that has just started connects to its peers.
  var mayBeSettling: Bool {
    (!probes(.leaderless, .stalled).isEmpty || !closedLinks.isEmpty) && voters?.areTooFew != true
      && labQuorum?.isReached != false
  }

  fileprivate var mayHaveCertificateTrouble: Bool {
    !probes(.down, .leaderless, .stalled).isEmpty || !closedLinks.isEmpty
      || probes.contains { $0.failure?.connectionProblem?.involvesCertificate == true }
  }
}

extension Probe {
  fileprivate mutating func take(_ list: MemberListResponse) {
    (members, header) = (list.members, header ?? list.header)
  }

  fileprivate init(unasked member: Member) {
    let reason = member.clientUrls.isEmpty ? "it has no client URL" : "this address is not known to lead to it"
    self.init(
      endpoint: (member.clientUrls + member.peerUrls).first ?? "", isGiven: false, member: member,
      failure: EtcdError(.unavailable, reason), wasAsked: false)
  }
}

extension AlarmMember {
  /// Reads `memberID:7 alarm:NOSPACE `, as a status has it.
  init?(text: String) {
    guard
      let type = [("NOSPACE", AlarmType.nospace), ("CORRUPT", .corrupt)].first(where: { text.contains("alarm:" + $0.0) }
      )
    else { return nil }
    self = .with { ($0.alarm, $0.memberID) = (type.1, UInt64(text.filter(\.isNumber)) ?? 0) }
  }
}
