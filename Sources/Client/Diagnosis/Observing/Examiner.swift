import Essentials
import EtcdAPI
import EtcdClient
import Keyspace

/// Collects observations. It changes no key, and judges nothing.
///
///     given endpoints   status, member list, a read     who is there, and who else belongs to the cluster?
///     other members     status, a read                  at the addresses that they advertise
///     all that answer   metrics                         the quota, and which peers are connected
package struct Examiner: Sendable {
  /// How much a look asks.
  package enum Depth: Sendable {
    /// No reads, which would count in the members' own figures.
    case load
    /// Nothing that goes through the log, for a look that is repeated all day.
    case routine
    case full
  }

  /// An election takes a second or two.
  private static let settlingTime = Duration.milliseconds(2500)
  private static let metricsAttemptsMax = 7

  let etcd: any Etcd
  private let lab: (any Lab)?
  private let logsIn: Bool
  private let metricsURLs: [String]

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

  /// Looks until an election is over, and reads the certificates if they may explain a failure.
  package func examine() async -> Observation {
    let deadline = ContinuousClock.now + Self.settlingTime
    var seen = await look()
    // A leader that hands over between two answers looks like two.
    if seen.servingLeaders.count > 1 { seen = await look() }
    while seen.mayBeInElection, .now < deadline, (try? await Task.sleep(for: .milliseconds(300))) != nil {
      seen = await look()
    }
    if seen.mayHaveCertificateTrouble { seen.certificates = await certificates(of: seen) }
    return seen
  }

  /// Asks every member once.
  ///
  /// - Parameter earlier: a recent look. Its unreachable members aren't tried again, and except for the load its
  ///   metrics are kept while nothing else changes.
  package func look(_ depth: Depth = .full, after earlier: Observation? = nil) async -> Observation {
    // All endpoints share a login. This call finds a member that can grant it.
    let endpoints = remote?.givenEndpoints ?? etcd.endpoints
    if logsIn, earlier == nil, endpoints.count > 1 { _ = try? await etcd.memberList(MemberListRequest()) }
    let given = await askAll(endpoints) { await probe($0, as: nil, depth) }
    let remembered = remote?.roster?.cluster.flatMap { given.contains(where: $0.isListed(by:)) ? nil : $0 }
    var seen = remembered.map { Observation(given: given, members: $0.members, of: $0.id) } ?? Observation(given: given)
    seen.doubtsSilence = remote?.roster != nil
    let others = seen.members.filter { member in !seen.probes.contains { $0.member?.id == member.id } }
    let unreachable = remembered == nil ? earlier?.probes(.unreachable, .unknown) ?? [] : []
    seen.probes += await askAll(others) { member in
      if let known = unreachable.first(where: { $0.member == member }) { return known }
      // With no given endpoint to compare it with, a twin of the cluster would pass for it.
      return await probe(member, at: member.clientUrls.filter { remembered?.trusts($0) ?? true }, depth)
    }
    await compareRevisions(in: &seen)
    if let earlier, depth != .load, earlier.outline == seen.outline {
      for (index, probe) in earlier.probes.enumerated() { seen.probes[index].metrics = probe.metrics }
      (seen.otherMetrics, seen.hasReachedOwnAddress) = (earlier.otherMetrics, earlier.hasReachedOwnAddress)
    } else {
      await addMetrics(to: &seen)
      await tryOwnAddress(in: &seen)
    }
    seen.alarms = await alarms(of: seen, depth)
    seen.labQuorum = lab?.quorum
    return seen
  }

  // MARK: One address

  private func probe(_ member: Member, at urls: [String], _ depth: Depth) async -> Probe {
    let probes = await askAll(urls) { await probe($0, as: member, depth) }
    let reason = member.clientUrls.isEmpty ? "it has no client URL" : "this address is not known to lead to it"
    return probes.first { $0.header?.memberID == member.id } ?? probes.first
      ?? Probe(
        endpoint: (member.clientUrls + member.peerUrls).first ?? "", isGiven: false, member: member,
        failure: EtcdError(.unavailable, reason))
  }

  private func probe(_ endpoint: String, as member: Member?, _ depth: Depth) async -> Probe {
    var probe = Probe(endpoint: endpoint, isGiven: member == nil, member: member)
    do throws(EtcdError) {
      probe.status = try await etcd.status(StatusRequest(), at: endpoint)
      probe.header = probe.status?.header
    } catch {
      probe.failure = error
      if error.code != .permissionDenied { return probe }
    }
    probe.time = .now
    // A learner answers nothing else.
    if probe.isLearner { return probe }
    if probe.isGiven || probe.header == nil,
      let list = try? await etcd.call(RPCs.memberList, MemberListRequest(), at: endpoint)
    {
      (probe.members, probe.header) = (list.members, probe.header ?? list.header)
    }
    if depth != .load, !probe.lacksLeader { probe.read = await read(at: endpoint) }
    return probe
  }

  func read(at endpoint: String) async -> Result<Probe.Read, EtcdError> {
    let start = ContinuousClock.now
    do throws(EtcdError) {
      let response = try await etcd.range(.with { ($0.key, $0.countOnly) = (Data("health".utf8), true) }, at: endpoint)
      return .success(Probe.Read(took: .now - start, revision: response.header.revision))
    } catch {
      // etcd asks the leader before it looks at the user or at alarms.
      guard error.code == .permissionDenied || error.code == .dataLoss || error.is(.userEmpty)
      else { return .failure(error) }
      let took = ContinuousClock.now - start
      // Every user may send an empty transaction.
      let header = error.code == .dataLoss ? nil : try? await etcd.call(RPCs.txn, TxnRequest(), at: endpoint).header
      return .success(Probe.Read(took: took, revision: header?.revision))
    }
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
      (probe.read, probe.revisionSeenBefore) = (await read(at: probe.endpoint), newest)
      return probe
    }
  }

  /// If a member that runs can't be reached at its own address either, the silence of the others means nothing.
  private func tryOwnAddress(in seen: inout Observation) async {
    guard !seen.probes(.unknown).isEmpty, let member = seen.reached.first?.member else { return }
    let answers = await askAll(member.clientUrls) { await probe($0, as: member, .load) }
    seen.hasReachedOwnAddress = answers.contains(where: seen.isOwnAnswer)
  }

  private func addMetrics(to seen: inout Observation) async {
    let asked = seen.probes.indices.filter {
      let probe = seen.probes[$0]
      return seen.isOwnAnswer(probe) || probe.header == nil && probe.failure?.mayServeMetrics == true
    }
    let answers =
      metricsURLs.isEmpty
      ? await askAll(asked.map { seen.probes[$0] }) { await metrics(at: $0.endpoint, of: $0.header?.memberID) }
      : await askAll(metricsURLs) { await metrics(at: $0, of: nil) }
    let pages = answers.flatMap { (try? $0.get()) ?? [] }
    for (position, index) in asked.enumerated() {
      let own = metricsURLs.isEmpty ? [answers[position]] : answers
      let id = seen.probes[index].member?.id ?? seen.probes[index].header?.memberID
      seen.probes[index].metrics =
        id.map { id in pages.first { $0.memberID == id } }
        ?? own.lazy.flatMap { (try? $0.get()) ?? [] }.first { $0.memberID != nil }
      if seen.probes[index].metrics != nil { continue }
      let failure = own.lazy.compactMap { if case .failure(let error) = $0 { error } else { nil } }.first
      seen.probes[index].metricsFailure = failure ?? EtcdError(.notFound, "those that could be read are another's")
    }
    let (known, placed) = (Set(seen.members.map(\.id)), Set(seen.probes.map(\.metrics?.memberID)))
    seen.otherMetrics = pages.filter { $0.memberID.map(known.contains) == true && !placed.contains($0.memberID) }
  }

  /// A balancer passes each connection to another member, so this asks again for the page that is wanted.
  private func metrics(at url: String, of id: UInt64?) async -> Result<[MetricsPage], EtcdError> {
    guard let source = etcd.unwrapped as? any MetricsSource else {
      return .failure(EtcdError(.unimplemented, "it has none"))
    }
    var pages: [MetricsPage] = []
    repeat {
      do throws(EtcdError) {
        pages.append(MetricsPage(try await source.metrics(at: url)))
      } catch {
        return pages.isEmpty ? .failure(error) : .success(pages)
      }
    } while id != nil && ![id, nil].contains(pages.last?.memberID) && pages.count < Self.metricsAttemptsMax
    return .success(pages)
  }

  private func alarms(of seen: Observation, _ depth: Depth) async -> [AlarmMember]? {
    let statuses = seen.reached.compactMap(\.status)
    if statuses.isEmpty {
      guard depth == .full, let endpoint = seen.serving.first?.endpoint else { return nil }
      return try? await etcd.call(RPCs.alarm, .with { $0.action = .get }, at: endpoint).alarms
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

  fileprivate var mayBeInElection: Bool {
    !probes(.leaderless, .stalled).isEmpty && voters?.areTooFew != true && labQuorum?.isReached != false
  }

  fileprivate var mayHaveCertificateTrouble: Bool {
    !probes(.down, .leaderless, .stalled).isEmpty
      || probes.contains { $0.failure?.reason.contains("certificate") == true }
  }
}

extension EtcdError {
  /// True if a server has answered, or has at least taken the request.
  fileprivate var mayServeMetrics: Bool {
    isRefusedAccess || code == .deadlineExceeded || message.hasPrefix("etcdserver:")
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
