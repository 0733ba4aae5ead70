import EtcdAPI
import Keyspace

extension Examiner {
  private typealias Answer = Result<MetricsPage, EtcdError>

  private static let metricsAttemptsMax = 7

  /// Gives each member that may have them its own metrics.
  func addMetrics(to seen: inout Observation) async {
    let asked = seen.probes.indices.filter {
      let probe = seen.probes[$0]
      return seen.isOwnAnswer(probe) || probe.header == nil && probe.failure?.mayServeMetrics == true
    }
    let probes = asked.map { seen.probes[$0] }
    async let listed: [Answer] = askAll(metricsURLs) { await metrics(at: $0) }
    let own: [[Answer]] = await askAll(probes) { await answers(at: $0) }
    let extra = await listed
    let pages = (own.flatMap(\.self) + extra).compactMap { try? $0.get() }
    for (answers, index) in zip(own, asked) {
      let id = seen.probes[index].member?.id ?? seen.probes[index].header?.memberID
      let candidates: [MetricsPage] = id == nil ? (answers + extra).compactMap { try? $0.get() } : pages
      seen.probes[index].metrics = candidates.first { $0.memberID != nil && $0.memberID == id ?? $0.memberID }
      if seen.probes[index].metrics != nil { continue }
      let failure = (extra + answers).lazy.compactMap { if case .failure(let error) = $0 { error } else { nil } }.first
      seen.probes[index].metricsFailure = failure ?? EtcdError(.notFound, "those that could be read are another's")
    }
    let (known, placed) = (Set(seen.members.map(\.id)), Set(seen.probes.map(\.metrics?.memberID)))
    seen.otherMetrics = pages.filter { $0.memberID.map(known.contains) == true && !placed.contains($0.memberID) }
  }

  /// A balancer passes each connection to another member, so this asks again for the page that is wanted.
  private func answers(at probe: Probe) async -> [Answer] {
    var answers = probe.firstPage.map { [$0] } ?? []
    if answers.isEmpty { answers.append(await metrics(at: probe.endpoint)) }
    while let id = probe.header?.memberID, let other = try? answers.last?.get().memberID, other != id,
      answers.count < Self.metricsAttemptsMax
    {
      answers.append(await metrics(at: probe.endpoint))
    }
    return answers
  }

  func metrics(at url: String) async -> Result<MetricsPage, EtcdError> {
    guard let source = etcd.unwrapped as? any MetricsSource else {
      return .failure(EtcdError(.unimplemented, "it has none"))
    }
    return await timed { () async throws(EtcdError) in MetricsPage(try await source.metrics(at: url)) }
  }
}

extension EtcdError {
  /// True if a server has answered, or has at least taken the request.
  fileprivate var mayServeMetrics: Bool {
    isRefusedAccess || code == .deadlineExceeded || connectionProblem == .unresponsive
      || message.hasPrefix("etcdserver:")
  }
}
