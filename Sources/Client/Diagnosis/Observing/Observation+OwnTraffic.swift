import EtcdAPI
import EtcdClient

// On a slow link, etch's own downloads delay the responses that it measures. Those delays say nothing about a member.
extension Observation {
  /// True if a metrics page was given up. The rest of it can occupy the link for several more seconds.
  var hasAbandonedDownload: Bool { allProbes.contains { $0.metricsFailure?.connectionProblem == .slowPage } }

  /// True if a request of the probe timed out, but its response may only have been waiting behind the metrics.
  func mayBeDelayedByMetrics(_ probe: Probe) -> Bool {
    let errors = [probe.failure, probe.read?.error, probe.write?.error].compactMap(\.self)
    guard errors.contains(where: \.mayBeCausedByFullLink), hasSlowDownload else { return false }
    // What the members report about themselves and each other doesn't depend on this machine's link.
    let isSilentToPeers = probe.header == nil && isHeardByPeers(probe.member) == false
    return !probe.lacksLeader && !isSilentToPeers
  }

  private var hasSlowDownload: Bool {
    let downloadTimes = allProbes.compactMap(\.metrics?.downloadTime)
    return hasAbandonedDownload || downloadTimes.contains { $0 > .seconds(Limits.pageDownload) }
  }

  private var allProbes: [Probe] { probes + (window?.initialProbes ?? []) }
}

extension EtcdError {
  /// True if this client gave up waiting for a connection or a response.
  fileprivate var mayBeCausedByFullLink: Bool { isFrozenServer || connectionProblem == .network }
}
