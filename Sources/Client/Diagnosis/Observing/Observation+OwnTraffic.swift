import EtcdAPI
import EtcdClient

// On a slow link, etch's own downloads delay the responses that it measures. Those delays say nothing about a member.
extension Observation {
  /// True if a metrics page was given up. The rest of it can occupy the link for several more seconds.
  var hasAbandonedDownload: Bool { allProbes.contains { $0.metricsFailure?.connectionProblem == .slowPage } }

  /// True if the metrics pages fill the link for long enough to make other requests time out.
  var hasSlowDownload: Bool {
    let downloadTimes = allProbes.compactMap(\.metrics?.downloadTime)
    return hasAbandonedDownload || downloadTimes.contains { $0 > .seconds(Limits.pageDownload) }
  }

  /// True if a member's silence may be due to an abandoned download. A given endpoint is asked while the link is idle.
  func mayBeDelayedByMetrics(_ probe: Probe) -> Bool {
    guard !probe.isGiven, let failure = probe.failure, hasAbandonedDownload else { return false }
    return failure.isFrozenServer || failure.connectionProblem == .network
  }

  private var allProbes: [Probe] { probes + (window?.initialProbes ?? []) }
}
