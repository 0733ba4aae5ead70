import EtcdAPI
import EtcdClient

// On a slow link, etch's own downloads delay the responses that it measures. Those delays say nothing about a member.
extension Observation {
  /// The probes whose metrics page timed out on the link. The data in flight can occupy the link for several more seconds.
  var probesWithAbandonedDownload: [Probe] {
    let unfinished = allProbes.filter(\.hasUnfinishedPage)
    // A page that never began may just be blocked, so it counts only if the other responses stalled too.
    return window?.hasLinkStalled == true ? unfinished + firstPagesLostInCongestion : unfinished
  }

  var hasAbandonedDownload: Bool { !probesWithAbandonedDownload.isEmpty }

  /// True if the metrics pages fill the link for long enough to make other requests time out.
  var hasSlowDownload: Bool { hasAbandonedDownload || allProbes.contains(where: \.hasSlowPage) }

  /// Like ``hasSlowDownload``, but one slow page among several is its member's fault, and not the link's.
  var hasFilledLink: Bool {
    let slow = Set(allProbes.filter(\.hasSlowPage).map(\.endpoint))
    return hasAbandonedDownload || slow.count >= (probes.count { $0.metrics != nil } > 1 ? 2 : 1)
  }

  /// The initial probes whose page timed out while another member's page was arriving slowly. One late page doesn't
  /// count, because an overloaded member can cause that. Nor do the last pages, because an outage delays their start.
  private var firstPagesLostInCongestion: [Probe] {
    let responding = (window?.initialProbes ?? []).filter { $0.status != nil }
    let crawling = responding.filter { $0.hasSlowPage || $0.hasUnfinishedPage }
    return responding.filter { probe in
      probe.metricsFailure?.mayBeDueToSlowLink == true && crawling.contains { $0.endpoint != probe.endpoint }
    }
  }

  /// True if a member worked until the first pages congested the link, and the link explains its timeouts since then.
  func hasTimedOutInCongestion(_ probe: Probe) -> Bool {
    guard !firstPagesLostInCongestion.isEmpty, let initial = initialProbe(at: probe.endpoint) else { return false }
    guard initial.failures.isEmpty, !initial.lacksLeader else { return false }
    guard !probe.failures.isEmpty, probe.failures.allSatisfy(\.mayBeDueToSlowLink) else { return false }
    // Connections recover from a stall one by one, so this member's status may have arrived too late for more requests.
    if probe.status != nil, window?.hasLinkStalled == true { return true }
    // A probe without a failure shows that the link works, even if it asked a leaderless member only for its status.
    return !probes.contains(where: \.failures.isEmpty)
  }

  /// True if the downloads may have delayed some responses, and enough voters for a quorum may be running.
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
  fileprivate var hasUnfinishedPage: Bool { metricsFailure?.connectionProblem == .slowPage }
  fileprivate var hasSlowPage: Bool { (metrics?.downloadTime ?? .zero) > .seconds(Limits.pageDownload) }
}

extension EtcdError {
  fileprivate var mayBeDueToSlowLink: Bool { isFrozenServer || connectionProblem == .network }
}
