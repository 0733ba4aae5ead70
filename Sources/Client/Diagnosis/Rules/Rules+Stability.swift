import EtcdAPI

// Rules about members that work at the moment, but keep dropping out or are drifting away from the others.
extension Rules {
  /// Reports members whose peers often lose their connection, whether from a crash loop or an unreliable network.
  static func disconnections(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    var reportedLinks: Set<Link> = []
    let counts = observation.members.filter(observation.works).map { member in
      (member: member, reports: observation.serving.compactMap { Disconnections(from: member, at: $0, observation) })
    }
    // Both ends count a lost connection. Report it once, for the member that more of its peers have lost.
    return counts.sorted { $0.reports.count > $1.reports.count }.compactMap { member, reports in
      let unreported = reports.filter { !reportedLinks.contains($0.link) }
      reportedLinks.formUnion(unreported.map(\.link))
      guard let worst = unreported.max(of: \.severity) else { return nil }
      var remedy = "check both members' logs for crashes, and any firewall or proxy that closes their connections"
      if let uptime = observation.probe(of: member).flatMap(observation.uptimeAfterRecentStart) {
        remedy = "\(member.title) started only \(durationText(uptime)) ago. Unless you restarted it, check its log"
      }
      return Finding(.disconnections, worst.severity, of: member, worst.text, worst.measure, remedy: remedy)
    }
  }

  /// Finds stuck learners by their applied index, because they reject test requests. The `lag` rule covers larger gaps.
  static func stuckLearners(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    guard window.seconds > Limits.trafficSecondsMin else { return [] }
    return observation.reached.filter { $0.isLearner && !$0.lacksLeader }.compactMap { probe in
      guard let lag = observation.lag(of: probe), Double(lag) >= Limits.eventsMin, lag <= Limits.lag,
        probe.status?.raftAppliedIndex == window.initialProbe(for: probe)?.status?.raftAppliedIndex
      else { return nil }
      return Finding(
        .memberBehind, .warning, of: probe,
        """
        \(probe.name) is \(lag) Raft entries behind, and has made no progress in the last \
        \(durationText(window.seconds))
        """,
        remedy: "check the learner's log, its disk and its connection to the leader")
    }
  }

  static func differingClocks(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    let clocks = observation.reached.compactMap { probe in
      probe.metrics?.clock.map { (name: probe.name, offset: $0.offset) }
    }
    guard let ahead = clocks.max(of: \.offset.lowerBound),
      let behind = clocks.min(by: { $0.offset.upperBound < $1.offset.upperBound })
    else { return [] }
    let difference = ahead.offset.lowerBound - behind.offset.upperBound
    guard difference > Limits.clockDifference else { return [] }
    return [
      Finding(
        .clocksDiffer, .warning,
        "the clock of \(ahead.name) is about \(durationText(difference)) ahead of the clock of \(behind.name)",
        .init(difference, limit: Limits.clockDifference, "seconds"),
        remedy: "synchronize the clocks with NTP; otherwise the members may reject valid certificates and JWT tokens")
    ]
  }

  /// Compares the replicated state that the hash of the keys doesn't cover.
  static func differingState(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    func finding(_ subject: String, _ value: (Probe) -> String?) -> Finding? {
      let probes = observation.serving.filter { value($0) != nil }
      // Members are probed at different instants, so only a difference that lasts the whole window counts.
      let isStable = probes.allSatisfy { window.initialProbe(for: $0).flatMap(value) == value($0) }
      guard !window.isBrief, isStable, Set(probes.map(value)).count > 1 else { return nil }
      let values = probes.compactMap { probe in value(probe).map { "\(probe.name) has \($0)" } }
      return Finding(
        .stateDiffers, .warning, "the members disagree about \(subject): \(values.joined(separator: "; "))",
        remedy: "save a snapshot, and use `member replace NAME` on each member that differs from the majority")
    }
    let auth = finding("the auth revision (which counts changes to users and roles)") { probe in
      probe.number(.authRevision).map { "\($0)" }
    }
    let compaction = finding("the compacted revision") { probe in
      probe.number(.compactedRevision).map { "\(max(0, $0))" }
    }
    let membership = finding("the member list") { probe in
      probe.members.isEmpty ? nil : list(probe.members.map { observation.name(of: $0.id) }.sorted())
    }
    return [auth, compaction, membership].compactMap(\.self)
  }
}

/// One member's report that it has often lost its connection to another.
private struct Disconnections {
  var link: Link
  var severity = Finding.Severity.warning
  var text: String
  var measure: Finding.Measure

  init?(from member: Member, at probe: Probe, _ observation: Observation) {
    guard let id = probe.id, let window = observation.window, let metrics = probe.metrics,
      let uptime = observation.uptime(of: probe)
    else { return nil }
    var count = window.growth(of: probe)?.sum(.disconnections, of: member.id) ?? 0
    var limit = Limits.repeatedEvents
    var period = "in the last \(durationText(window.seconds))"
    if count < limit {  // Too few during the window, so consider the whole uptime.
      count = metrics.sum(.disconnections, of: member.id)
      limit = Limits.recurrences(in: uptime)
      // Warn only at twice the limit, because etcd may count a planned restart once for each of its two streams.
      if count < 2 * limit { severity = .note }
      period = "in the last \(durationText(uptime))"
    }
    guard count >= limit else { return nil }
    link = [id, member.id]
    text = "\(probe.name) lost its connection to \(member.title) \(whole(count)) times \(period)"
    measure = Finding.Measure(count, limit: limit, "disconnections")
  }
}
