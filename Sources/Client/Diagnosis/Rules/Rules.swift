import EtcdAPI

/// The rules of a diagnosis. Each is a pure function from an observation to findings; ``Diagnosis`` lists them.
enum Rules {
  /// The checks that could not be run because a member, its status or its metrics were unavailable.
  static func omissions(_ observation: Observation) -> [Omission] {
    var evidence = ", but connected to the cluster"
    if let doubt = observation.unverifiedVotersText { evidence = "; \(doubt)" }
    var omissions = observation.probes(.unreachable).map { probe in
      var cause = ""
      if let failure = probe.failure, failure.connectionProblem?.serverMayBeRunning == true {
        cause = " (\(failure.reason))"
      }
      return Omission(.member, of: probe.name, "not reachable from here\(cause)\(evidence)")
    }
    for probe in observation.reached {
      if let failure = probe.failure, !failure.isUnavailableOrTimeout {
        omissions.append(Omission(.status, of: probe.name, failure.checkFailureReason))
      }
      if let failure = probe.metricsFailure {
        // Remove the endpoint, so that the same reason can be reported once for several members.
        let cause = failure.reason.replacing(probe.endpoint, with: "the client URL")
        var reason = "no metrics (\(cause))"
        if probe.mayServeMetricsElsewhere {
          reason += "; if metrics are served on a separate port, pass --metrics-urls"
        }
        if probe.quota == nil { omissions.append(Omission(.quota, of: probe.name, reason)) }
        let isSampled = observation.window != nil
        if isSampled { omissions.append(Omission(.metrics, of: probe.name, reason)) }
      } else if let window = observation.window, window.growth(of: probe) == nil, !window.hasRestarted(probe) {
        omissions.append(
          Omission(.metrics, of: probe.name, "the metrics could be read only once, and two samples are needed"))
      }
    }
    if observation.alarms == nil, !observation.reached.isEmpty {
      omissions.append(Omission(.alarms, "no member returned the alarm list"))
    }
    if observation.knowsOnlyOneMember, observation.members.isEmpty || !observation.isAnyMemberResponding {
      var reason = "run `status` on another member's machine, or pass its address with --endpoints"
      let failures = Set(observation.failedGuesses.map { failureReason($0, observation) }).sorted()
      if !failures.isEmpty {
        reason = """
          no response at their likely addresses (\(failures.joined(separator: "; "))); for a verdict, pass all client \
          URLs with --endpoints
          """
      }
      omissions.append(Omission(.peers, reason))
    }
    return omissions
  }
}
