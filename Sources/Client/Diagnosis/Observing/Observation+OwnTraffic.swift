import EtcdAPI
import EtcdClient

// On a slow link, etch's own downloads delay the responses that it measures. Those delays say nothing about a member.
extension Observation {
  /// True if the download of a metrics page timed out. The data in flight can occupy the link for several more seconds.
  var hasAbandonedDownload: Bool { allProbes.contains { $0.metricsFailure?.connectionProblem == .slowPage } }

  /// True if the metrics pages fill the link for long enough to make other requests time out.
  var hasSlowDownload: Bool {
    let downloadTimes = allProbes.compactMap(\.metrics?.downloadTime)
    return hasAbandonedDownload || downloadTimes.contains { $0 > .seconds(Limits.pageDownload) }
  }

  /// True if a member's silence may be due to an abandoned download.
  func mayBeDelayedByMetrics(_ probe: Probe) -> Bool {
    guard let failure = probe.failure, hasAbandonedDownload else { return false }
    // A given endpoint gets its first request before any download starts, so a download can't explain that silence.
    if probe.isGiven, !hasAnsweredInitialProbe(probe) { return false }
    if wasSilentWhileOthersResponded(probe) { return false }
    return failure.isFrozenServer || failure.connectionProblem == .network
  }

  private func hasAnsweredInitialProbe(_ probe: Probe) -> Bool {
    guard let window else { return false }
    return window.initialProbes.contains { $0.endpoint == probe.endpoint && $0.status != nil }
  }

  private func wasSilentWhileOthersResponded(_ probe: Probe) -> Bool {
    guard let responsive = window?.responsiveEndpoints else { return false }
    return !responsive.isEmpty && !responsive.contains(probe.endpoint)
  }

  private var allProbes: [Probe] { probes + (window?.initialProbes ?? []) }
}
