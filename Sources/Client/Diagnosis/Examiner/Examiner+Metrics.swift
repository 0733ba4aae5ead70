import Essentials
import EtcdAPI
import EtcdClient
import Keyspace

extension Examiner {
  private static let metricsAttemptsMax = 7

  /// Fetches metrics, and assigns each page to the member whose ID it contains.
  func addMetrics(to observation: inout Observation) async {
    let indices = observation.probes.indices.filter { index in
      let probe = observation.probes[index]
      if probe.header == nil { return probe.failure?.mayServeMetrics == true }
      return observation.isFromExpectedMember(probe)
    }
    let probes = indices.map { observation.probes[$0] }
    let (fromEndpoints, fromMetricsURLs) = await withChildTasks { children in
      let pending = children.start { await askAll(metricsURLs) { await metrics(at: $0) } }
      return (await askAll(probes) { await metricsAttempts(at: $0) }, await pending.value())
    }
    let pages = (fromEndpoints.flatMap(\.self) + fromMetricsURLs).compactMap(\.value)
    for (index, attempts) in zip(indices, fromEndpoints) {
      var probe = observation.probes[index]
      if let id = probe.member?.id ?? probe.header?.memberID {
        // Members of separate clusters can have the same ID, so the endpoint's own page comes first.
        probe.metrics = (attempts.compactMap(\.value) + pages).first { $0.memberID == id }
      } else {  // The member is unknown, so accept the first page that identifies a member.
        probe.metrics = (attempts + fromMetricsURLs).compactMap(\.value).first { $0.memberID != nil }
      }
      if probe.metrics == nil {
        let failures = (fromMetricsURLs + attempts).compactMap(\.error)
        let failure = failures.first { $0.connectionProblem == .slowPage } ?? failures.first
        probe.metricsFailure =
          failure ?? EtcdError(.notFound, "the metrics URL returned the metrics of a different server")
      }
      observation.probes[index] = probe
    }
    observation.addOtherMetrics(pages)
  }

  /// Fetches metrics until the probed member responds, as a load balancer sends each connection to a different member.
  private func metricsAttempts(at probe: Probe) async -> [Result<MetricsPage, EtcdError>] {
    var attempts: [Result<MetricsPage, EtcdError>]
    if let first = probe.firstMetricsAttempt {
      attempts = [first]
    } else {
      attempts = [await metrics(at: probe.endpoint)]
    }
    guard let expectedID = probe.header?.memberID else { return attempts }
    while let id = attempts.last?.value?.memberID, id != expectedID, attempts.count < Self.metricsAttemptsMax {
      attempts.append(await metrics(at: probe.endpoint))
    }
    return attempts
  }

  func metrics(at url: String) async -> Result<MetricsPage, EtcdError> {
    guard let source = etcd.unwrapped as? any MetricsSource else {
      return .failure(EtcdError(.unimplemented, "this node does not provide metrics"))
    }
    return await withTimeLimit { () async throws(EtcdError) in
      let sent = Date.now
      let requestTime = ContinuousClock.now
      var page: MetricsPage
      if let response = try await remote?.metricsResponse(at: url, extendedDeadline: pageDeadline) {
        page = MetricsPage(response.text)
        page.downloadTime = response.downloadTime
        page.clock = response.date.flatMap { ServerClock(header: $0, sent: sent, received: .now) }
      } else {
        page = MetricsPage(try await source.metrics(at: url))
      }
      page.requestTime = requestTime
      page.url = url
      return page
    }
  }
}

extension EtcdError {
  /// True if a server responded, or at least accepted the request.
  fileprivate var mayServeMetrics: Bool {
    isRefusedAccess || code == .deadlineExceeded || connectionProblem == .unresponsive
      || message.hasPrefix("etcdserver:")
  }
}
