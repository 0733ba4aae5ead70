import EtcdAPI
import EtcdClient

// On a slow link, etch's own downloads delay the responses that it measures. Those delays say nothing about a member.
extension Observation {
  /// True if the download of a metrics page timed out. The data in flight can occupy the link for several more seconds.
  var hasAbandonedDownload: Bool { allProbes.contains { $0.metricsFailure?.connectionProblem == .slowPage } }

  /// True if the metrics pages fill the link for long enough to make other requests time out.
  var hasSlowDownload: Bool { hasAbandonedDownload || allProbes.contains(where: \.hasSlowPage) }

  /// True if the first pages have filled the link for the rest of the window, so that any later request can time out.
  /// One late page is not enough, because an overloaded member can cause that.
  var isLinkCongested: Bool {
    guard let window, hasAbandonedDownload else { return false }
    let late = window.initialProbes.filter { $0.hasSlowPage || $0.metricsFailure?.mayBeDueToSlowLink == true }
    return late.count { $0.status != nil } > 1
  }

  /// True if a member completed its requests before the link was congested, and then a request to it timed out.
  func hasTimedOutInCongestion(_ probe: Probe) -> Bool {
    guard isLinkCongested, initialProbe(at: probe.endpoint)?.failures.isEmpty == true else { return false }
    // If any member has just completed all its requests, the link is not to blame.
    return probes.allSatisfy { !$0.failures.isEmpty } && probe.failures.allSatisfy(\.mayBeDueToSlowLink)
  }

  /// True if the members whose responses the downloads have delayed may form a quorum.
  var mayHaveQuorumBehindMetrics: Bool { probes.contains(where: mayBeDelayedByMetrics) && voters?.areTooFew == false }

  /// True if a member's silence may be due to an abandoned download.
  func mayBeDelayedByMetrics(_ probe: Probe) -> Bool {
    if hasTimedOutInCongestion(probe) { return true }
    guard let failure = probe.failure, hasAbandonedDownload else { return false }
    // A given endpoint gets its first request before any download starts, so a download can't explain that silence.
    if probe.isGiven, initialProbe(at: probe.endpoint)?.status == nil { return false }
    if wasSilentWhileOthersResponded(probe) { return false }
    return failure.mayBeDueToSlowLink
  }

  private func initialProbe(at endpoint: String) -> Probe? { window?.initialProbes.first { $0.endpoint == endpoint } }

  private func wasSilentWhileOthersResponded(_ probe: Probe) -> Bool {
    guard let responsive = window?.responsiveEndpoints else { return false }
    return !responsive.isEmpty && !responsive.contains(probe.endpoint)
  }

  private var allProbes: [Probe] { probes + (window?.initialProbes ?? []) }
}

extension Probe {
  fileprivate var failures: [EtcdError] { [failure, read?.error, write?.error].compactMap(\.self) }
  fileprivate var hasSlowPage: Bool { (metrics?.downloadTime ?? .zero) > .seconds(Limits.pageDownload) }
}

extension EtcdError {
  fileprivate var mayBeDueToSlowLink: Bool { isFrozenServer || connectionProblem == .network }
}
