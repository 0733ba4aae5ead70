import EtcdAPI
import GoText

// Rules about members that don't respond, or can't be checked.
extension Rules {
  static func access(_ observation: Observation) -> [Finding] {
    let refusing = observation.probes(.refusing)
    if let first = refusing.first, let error = first.failure ?? first.read?.error {
      let names = refusing.map(\.name)
      let verb = names.count == 1 ? "is" : "are"
      return [
        Finding(
          .notPermitted, .unknown, of: names.only,
          "\(proseList(names)) \(verb) up, but rejected the health check: \(error.reason)",
          remedy: error.remedyWithCommands)
      ]
    }
    guard observation.members.isEmpty, let learner = observation.reached.first(where: \.isLearner) else { return [] }
    return [
      Finding(
        .onlyLearner, .unknown, of: learner, "\(learner.name) is a learner, so it cannot list the other members",
        remedy: "pass the client URL of a voting member with --endpoints")
    ]
  }

  static func proxy(_ observation: Observation) -> [Finding] {
    guard observation.isBehindProxy else { return [] }
    return [
      Finding(
        .behindProxy, .unknown, "the endpoint is a proxy, so etch cannot check individual members",
        remedy: "bypass the proxy by passing a member's own client URL with --endpoints")
    ]
  }

  static func members(_ observation: Observation) -> [Finding] {
    // The address that a proxy advertises for itself doesn't belong to a member.
    let probes = observation.probes.filter { $0.isGiven || !observation.isBehindProxy }
    return probes.flatMap { probe -> [Finding] in
      switch observation.condition(of: probe) {
      case .down where !observation.isAnyMemberResponding && !observation.mayHaveQuorumBehindMetrics:
        [noResponse(probe, observation)]
      case .down where probe.member == nil && !observation.members.isEmpty: [staleEndpoint(probe, observation)]
      case .down: [absentInitialMember(probe, observation) ?? down(probe, observation)]
      case .unknown where observation.mayBeDelayedByMetrics(probe): [delayedByMetrics(probe)]
      case .unknown: [unknown(probe, observation)]
      case .unstarted: [unstarted(probe, observation)]
      case .leaderless where !observation.serving.isEmpty: [partitioned(probe, observation)]
      case .serving, .leaderless, .stalled: reportedErrors(probe, observation)
      case .foreign, .unreachable, .refusing: []
      }
    }
  }

  static func failureReason(_ probe: Probe, _ observation: Observation) -> String {
    guard let header = probe.header else { return probe.failure?.reason ?? "" }
    guard header.clusterID == observation.clusterID else { return "its address leads to another cluster" }
    return "its address leads to \(observation.name(of: header.memberID))"
  }

  private static func unresponsive(
    _ code: Finding.Code, _ severity: Finding.Severity, _ probe: Probe, reason: String, remedy: String?,
    run commands: [SuggestedCommand] = []
  ) -> Finding {
    var briefReason = reason
    if let failure = probe.failure { briefReason.replace(failure.reason, with: failure.briefReason) }
    // An embedded cluster's reason, such as "node-3 is stopped", says everything.
    let text =
      reason.hasPrefix("\(probe.name) is ") ? reason : "\(probe.nameAndEndpoint) is not responding: \(briefReason)"
    return Finding(
      code, severity, of: probe, text, remedy: remedy,
      run: commands)
  }

  private static func noResponse(_ probe: Probe, _ observation: Observation) -> Finding {
    // A server that this client can't talk to may be part of a healthy cluster.
    let isInaccessible =
      observation.probes.contains(where: \.isInaccessible) && observation.hostInspection?.hasExited != true
    let mayBeHealthy = observation.isAtPrompt || observation.knowsOnlyOneMember || isInaccessible
    let severity: Finding.Severity = mayBeHealthy ? .unknown : .unhealthy
    return unresponsive(
      .noAnswer, severity, probe, reason: failureReason(probe, observation), remedy: probe.failure?.remedyWithCommands)
  }

  /// Reports a dead endpoint that no member advertises. It suggests no restart, as its member may have been removed.
  private static func staleEndpoint(_ probe: Probe, _ observation: Observation) -> Finding {
    let conditions = observation.members.map(observation.condition(of:))
    let severity: Finding.Severity = conditions.allSatisfy(\.isRunning) ? .note : .degraded
    var remedy = "if its member was removed, omit it from --endpoints. Otherwise, keep that member's data"
    // A member has no client URL until it starts, so during a replacement its endpoint looks stale.
    if conditions.contains(.unstarted) {
      remedy = "this address may belong to the new member that has not started yet; check again after it starts"
    }
    return Finding(
      .staleEndpoint, severity, of: probe, "\(probe.endpoint) is not responding, and no member advertises this address",
      remedy: remedy)
  }

  private static func down(_ probe: Probe, _ observation: Observation) -> Finding {
    var reason = failureReason(probe, observation)
    func finding(remedy: String?, run commands: [SuggestedCommand] = []) -> Finding {
      unresponsive(.memberDown, .degraded, probe, reason: reason, remedy: remedy, run: commands)
    }
    if observation.isLab { return finding(remedy: "bring the node back up", run: probe.failure?.commands ?? []) }
    if probe.seemsFrozen {
      let remedy = "check the member's log, or run `etch --local status` on its machine"
      return finding(remedy: observation.isOfLocalMember(probe) ? nil : remedy)  // The host's inspection adds its own.
    }
    if observation.isHeardByPeers(probe.member) == true {
      reason += "; its peers are connected to it"
      if probe.failure?.connectionProblem?.involvesCertificate == true, let remedy = probe.failure?.remedyWithCommands {
        return finding(remedy: remedy)
      }
      return finding(
        remedy: "the member is running, so check its --listen-client-urls, and that this machine can reach the address")
    }
    if !probe.isGiven, !observation.canReachAdvertisedURLs {
      let peers = proseList(observation.reached.map(\.name))
      return Finding(
        .memberDown, .degraded, of: probe,
        "no traffic from \(probe.name) reaches \(peers), and it cannot be reached from this machine",
        remedy: "check that \(probe.name) is running, and that the members can reach each other at their peer URLs")
    }
    if let failure = probe.failure, failure.connectionProblem != .refused {
      return finding(remedy: failure.remedyWithCommands)
    }
    // Replacing a member discards its data, so that command is only mentioned and not offered as the one to run.
    let restart = "find the reason in the member's log, and start it with its existing data directory"
    guard let member = probe.member, let replacement = observation.replacementCommands(for: member).first else {
      return finding(remedy: restart)
    }
    return finding(remedy: "\(restart). Use `\(replacement.text)` only if that directory is lost or damaged")
  }

  /// Makes the verdict unknown if metrics arrived too slowly, because only they show some faults, such as a broken
  /// link. Metrics that are unavailable altogether count only as an omission, since more time would not help.
  static func slowMetrics(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    let names = Set(observation.probesWithAbandonedDownload.map(\.name)).sorted()
    if names.isEmpty { return [] }
    return [
      Finding(
        .memberUnknown, .unknown, of: names.only, "the metrics of \(proseList(names)) arrived too slowly to be checked",
        remedy: slowLinkRemedy)
    ]
  }

  /// On a link that etch's own downloads have filled, turns the findings about a member's timing into unknown ones.
  static func allowingForOwnTraffic(_ findings: [Finding], _ observation: Observation) -> [Finding] {
    guard observation.hasFilledLink else { return findings }
    var kept = findings.filter { !$0.code.has(.timedByClient) }
    for finding in findings where finding.code.has(.timedByClient) {
      let unknown = delayedByMetrics(finding.member)
      if !kept.contains(where: { $0.text == unknown.text }) { kept.append(unknown) }
    }
    return kept
  }

  private static func delayedByMetrics(_ member: (any FindingSubject)?) -> Finding {
    Finding(
      .memberUnknown, .unknown, of: member,
      """
      requests to \(member?.subjectName ?? "several members") were slow or timed out, possibly because downloading the \
      metrics filled a slow link
      """,
      remedy: slowLinkRemedy)
  }

  private static let slowLinkRemedy =
    "allow more time with --command-timeout and --dial-timeout, or run etch closer to the cluster"

  private static func unknown(_ probe: Probe, _ observation: Observation) -> Finding {
    let alternative = observation.witnesses.isEmpty ? ", or pass the metrics URL of any member with --metrics-urls" : ""
    let remedy = "pass a reachable address for \(probe.name) with --endpoints\(alternative)"
    return Finding(
      .memberUnknown, .unknown, of: probe,
      "\(probe.nameAndEndpoint) is either down or unreachable from this machine: \(failureReason(probe, observation))",
      remedy: remedy)
  }

  private static func unstarted(_ probe: Probe, _ observation: Observation) -> Finding {
    let name = probe.member.flatMap(observation.knownName)
    var remedy: String
    var commands: [SuggestedCommand] = []
    if observation.isLab {
      remedy = name == nil ? "start the new member with `lab start NAME`" : "start the new member"
      if let name { commands = ["lab start \(operands: [name.utf8])"] }
    } else if probe.isLearner {
      let urls = shellQuoted(probe.peerURLs.joined(separator: ",").utf8)
      remedy = """
        resume with `member add NAME \(urls) --wait`, then start the new member with the printed settings and an empty \
        data directory; etch promotes the member once it has caught up
        """
    } else {
      remedy = """
        the new member already counts toward quorum, so start it with --initial-cluster-state existing and an empty \
        data directory. If it has run with other settings, stop it and move its data aside first
        """
    }
    if !observation.serving.isEmpty {
      remedy += ". If the member was added by mistake, use `member remove \(probe.name)`"
    }
    let title = name.map { "\($0) (\(probe.name))" } ?? probe.name
    return Finding(
      .memberUnstarted, .degraded, of: probe,
      "\(title) was added with the peer URL \(list(probe.peerURLs)), but has not started",
      remedy: remedy, run: commands)
  }

  private static func partitioned(_ probe: Probe, _ observation: Observation) -> Finding {
    let others = proseList(observation.serving.map(\.name))
    return Finding(
      .memberCutOff, .degraded, of: probe,
      "\(probe.name) is cut off from the leader: it reports no leader, but requests to \(others) succeed",
      remedy: "check the peer certificates, and the network between \(list(probe.peerURLs)) and the other members",
      run: observation.labHealCommands)
  }

  private static func reportedErrors(_ probe: Probe, _ observation: Observation) -> [Finding] {
    guard let errors = probe.status?.errors else { return [] }
    let refusesWrites = errors.contains { $0.hasPrefix(StorageFailure.lostDirectory) }
    let isOutage =
      (observation.members.count == 1 && probe.lacksLeader) || (observation.voterCount == 1 && refusesWrites)
    // Other rules report alarms and a missing leader.
    return errors.filter { $0 != EtcdError.noLeader.message && AlarmMember(text: $0) == nil }.map { error in
      let text = "\(probe.name) reports: \(error)"
      guard error.saysMemoryIsFull else {
        return Finding(
          .memberError, isOutage ? .unhealthy : .degraded, of: probe, text, remedy: remedy(forReported: error))
      }
      if probe.staysFullAfterCompaction {
        return Finding(.memoryFull, .unhealthy, of: probe, text, remedy: SpaceRepair.memoryRemedy)
      }
      var finding = Finding(
        .memoryFull, .unhealthy, of: probe, text, remedy: "give the node more memory, or discard the history")
      finding.commands = [SpaceRepair.command]
      return finding
    }
  }

  /// Chooses a remedy by the error's text, which is all that a status response provides.
  private static func remedy(forReported error: String) -> String {
    if error.hasPrefix(StorageFailure.lostDirectory) { return StorageFailure.remedyForLostDirectory }
    guard error.hasSuffix("No space left on device") else { return "check the member's log" }
    return "free some space on the member's disk, but keep its snap/db, and its .wal, .snap and .snap.db files"
  }
}

extension EtcdError {
  /// The remedy with its commands quoted inline, so that they aren't redirected to other endpoints like a finding's.
  fileprivate var remedyWithCommands: String? {
    if commands.isEmpty { return remedy }
    let quoted = commands.map { "`\($0.textWithEndpoints)`" }.joined(separator: ", then ")
    guard let remedy else { return "run \(quoted)" }
    return "\(remedy): \(quoted)"
  }
}
