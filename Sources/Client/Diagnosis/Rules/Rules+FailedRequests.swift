import EtcdAPI

// Rules about requests that fail, for whatever reason. They only warn, because a single client may be to blame.
extension Rules {
  private static let listedFailuresMax = 3

  static func failedRequests(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      // These rules often describe the same failures, so report only the most severe finding.
      let findings = [
        failedClientRequests(at: probe, observation, window), failedProposals(at: probe, window),
        failedTestRequests(at: probe, observation, window), failedHealthProbes(at: probe, window),
        earlierFailures(at: probe, observation),
      ]
      return findings.compactMap(\.self).max(of: \.severity)
    }
  }

  private static func failedClientRequests(at probe: Probe, _ observation: Observation, _ window: SamplingWindow)
    -> Finding?
  {
    let notable = observation.failuresOfOtherClients(at: probe).filter(\.areNotable)
    let severity: Finding.Severity = notable.contains(where: \.areFrequent) ? .warning : .note
    let period = "in the last \(durationText(window.seconds))"
    return finding(for: notable.preferring(\.areFrequent), severity, at: probe, period: period)
  }

  /// Finds clients that retry too rarely to fail during the window. The problem may be over, so this is only a note.
  private static func earlierFailures(at probe: Probe, _ observation: Observation) -> Finding? {
    guard let metrics = probe.metrics, let uptime = observation.uptime(of: probe) else { return nil }
    let failures = RequestFailures.all(in: metrics).filter {
      let mayBeHealthChecks = $0.areDeniedReads || $0.areAbandonedReads
      return $0.areMaintenance || ($0.areFrequent && !mayBeHealthChecks)
    }
    return finding(for: failures, .note, at: probe, period: "since it started \(durationText(uptime)) ago")
  }

  private static func finding(
    for failures: [RequestFailures], _ severity: Finding.Severity, at probe: Probe, period: String
  ) -> Finding? {
    guard let worst = failures.first else { return nil }
    let counts = failures.prefix(listedFailuresMax).map {
      "\(whole($0.count)) of \(whole($0.total)) \($0.method) requests returned the gRPC code \($0.code)"
    }
    return Finding(
      .failingRequests, severity, of: probe, "requests to \(probe.name) failed \(period): \(proseList(counts))",
      .percent(fromFraction: worst.share, limit: Limits.failedRequestShare), remedy: worst.remedy(at: probe))
  }

  private static func failedProposals(at probe: Probe, _ window: SamplingWindow) -> Finding? {
    guard let growth = window.growth(of: probe) else { return nil }
    let rate = growth.sum(.failedProposals) / window.seconds
    guard rate > Limits.failedProposalsPerSecond else { return nil }
    return Finding(
      .failingRequests, .warning, of: probe,
      "\(whole(rate)) Raft proposals (writes) per second are failing on \(probe.name)",
      .init(rate, limit: Limits.failedProposalsPerSecond, "proposals per second"), remedy: "check the member's log")
  }

  /// Reports failures of etch's own requests. This needs no metrics, and covers requests that never reach the member.
  private static func failedTestRequests(at probe: Probe, _ observation: Observation, _ window: SamplingWindow)
    -> Finding?
  {
    guard observation.condition(of: probe) == .serving, !window.hasLeaderChange, !window.hasRestarted(probe),
      let errors = observation.latencies(at: probe)?.errors, Double(errors.count) >= Limits.repeatedEvents,
      let example = errors.last
    else { return nil }
    return Finding(
      .failingRequests, .warning, of: probe,
      "\(errors.count) test requests to \(probe.nameAndEndpoint) failed: \(example.reason)",
      .init(Double(errors.count), limit: Limits.repeatedEvents, "requests"),
      remedy: "check the member's log, and any proxy or load balancer in front of the member")
  }

  private static func failedHealthProbes(at probe: Probe, _ window: SamplingWindow) -> Finding? {
    let statusErrors = probe.status?.errors ?? []
    guard probe.successfulRead != nil, statusErrors.isEmpty,
      let count = window.growth(of: probe)?[.healthFailures], count >= Limits.repeatedEvents
    else { return nil }
    return Finding(
      .failingRequests, .warning, of: probe,
      "\(whole(count)) requests for /health on \(probe.name) failed in the last \(durationText(window.seconds))",
      .init(count, limit: Limits.repeatedEvents, "requests"),
      remedy: "search the member's log for \"/health\". A failing liveness probe may cause the member to be restarted")
  }
}

extension RequestFailures {
  fileprivate var areFrequent: Bool {
    if count >= Limits.eventsMin { return share > Limits.failedRequestShare }
    // A few failures suffice if most requests fail, as with a client that retries only once a second.
    return count >= Limits.repeatedEvents && share > Limits.mostRequests && !areDeniedReads
  }

  fileprivate var areNotable: Bool {
    if areDeniedReads { return count >= Limits.repeatedEvents }  // A few may be unprivileged health checks.
    return count >= Limits.repeatedEvents || share > Limits.mostRequests
  }

  /// Advice for the usual causes of this gRPC code. The metrics don't include the error message.
  fileprivate func remedy(at probe: Probe) -> String {
    switch code {
    case "Unavailable" where probe.isLearner, "FailedPrecondition" where probe.isLearner:
      "\(probe.name) is a learner, which rejects most requests. Remove it from the clients' endpoints, or promote it"
    case "InvalidArgument" where method == "Authenticate":
      "find the client that logs in with a wrong user name or password; the member's log names the user"
    case "Unauthenticated":
      """
      a client is using an auth token that has expired, or that the member lost in a restart. Make that client log in \
      again, or restart it
      """
    case "PermissionDenied":
      """
      a client is being denied access. Search the clients' logs for permission errors, and check the roles of the \
      affected user
      """
    case "InvalidArgument":
      """
      check the clients' logs for the error. etcd uses this code for requests that are malformed, lack current \
      credentials, or exceed --max-request-bytes or --max-txn-ops
      """
    case "OutOfRange" where method != "LeaseGrant":
      """
      a client is asking for a revision that has been compacted, or that doesn't exist yet, as happens after a \
      restore. Restart that client, or keep more history
      """
    case "NotFound" where !method.hasPrefix("Member"):
      "a client is using a lease that has expired or was revoked. Make that client create a new lease, or restart it"
    case "ResourceExhausted":
      "check the member's log. The database may be full, or writes may arrive faster than the member can apply them"
    case "Canceled", "DeadlineExceeded":
      "clients are giving up before the member responds. Check their timeouts, and the member's log for slow requests"
    case _ where method == "Defragment":
      "search the member's log for \"defrag\""
    case _ where method == "Snapshot":
      "a backup failed or was interrupted. Check the log of your backup job, and verify your latest snapshot"
    default: "check the logs of the member and its clients for the failed requests"
    }
  }
}
