extension Rules {
  private static let electionRemedy = "if the members were not restarted on purpose, check their logs"

  /// Reports unplanned leader changes during the window, or frequent ones since a member started.
  static func elections(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    let formerLeaders = window.leaders.dropLast().map { observation.name(of: $0.member) }
    let mostAffected = formerLeaders.max(of: { name in formerLeaders.count { $0 == name } })
    let suffix = formerLeaders.isEmpty ? "" : "; \(proseList(formerLeaders)) lost leadership"
    let count = electionCount(during: window, observation)
    // A single election never makes a cluster degraded, however short the window.
    let limit = max(2, Limits.recurrences * window.seconds / Limits.recurrencePeriod)
    if count >= limit {
      return [
        Finding(
          .elections, .degraded, of: mostAffected,
          "there were \(whole(count)) leader elections in the last \(durationText(window.seconds))\(suffix)",
          .init(count, limit: limit, "elections"), remedy: electionRemedy)
      ]
    }
    for probe in observation.reached {
      guard let count = confirmedLeaderChanges(sinceStartOf: probe, observation),
        let (measure, uptime) = excess(of: count, sinceStartOf: probe, observation)
      else { continue }
      let text = """
        \(probe.name) has seen \(whole(measure.figure)) leader elections since it started \(durationText(uptime)) \
        ago\(suffix)
        """
      // Warn only if all voters have metrics, because a planned transfer shows up only on the member that made it.
      guard observation.members.allSatisfy({ $0.isLearner || observation.metrics(of: $0.id) != nil }) else {
        let caveat = "; some may have been planned leadership transfers (not all members' metrics could be read)"
        return [Finding(.elections, .note, of: mostAffected, text + caveat, measure)]
      }
      return [Finding(.elections, .warning, of: mostAffected, text, measure, remedy: electionRemedy)]
    }
    if let finding = observation.reached.lazy.compactMap({ lostContacts(of: $0, observation) }).first {
      return [finding]
    }
    guard count > 0 else { return [] }
    return [Finding(.elections, .note, of: mostAffected, "there was a leader election during this check\(suffix)")]
  }

  /// The leader changes that all members counted or that this client saw, whichever are more, less planned transfers.
  private static func electionCount(during window: SamplingWindow, _ observation: Observation) -> Double {
    let growths = observation.reached.compactMap(window.growth(of:))
    let reported = growths.compactMap { $0[.leaderChanges] }.min() ?? 0
    let observed = Double(window.leaders.count - 1)
    let transfers = growths.map(\.leadershipTransfers).reduce(0, +)
    return max(reported, observed) - transfers
  }

  /// The member's count of leader changes, but no more than the term allows, or than an older member has counted. A
  /// member also counts each time that it finds the same leader again.
  private static func confirmedLeaderChanges(sinceStartOf probe: Probe, _ observation: Observation) -> Double? {
    guard let count = probe.metrics?[.leaderChanges], let startTime = probe.startTime else { return nil }
    let witnesses = observation.reached.filter {
      $0.id != probe.id && ($0.startTime ?? .infinity) <= startTime + Limits.simultaneousStart
    }
    let witnessed = witnesses.compactMap { $0.metrics?[.leaderChanges] }.max() ?? count
    let term = observation.reached.compactMap(\.status?.raftTerm).max().map { Double($0) } ?? .infinity
    return min(count, witnessed, term - 1)  // The first election is in term 2.
  }

  /// Reports a member that has counted many leader changes which nothing confirms.
  private static func lostContacts(of probe: Probe, _ observation: Observation) -> Finding? {
    guard let count = probe.metrics?[.leaderChanges],
      let confirmed = confirmedLeaderChanges(sinceStartOf: probe, observation),
      let uptime = observation.uptime(of: probe), count - confirmed >= Limits.recurrences(in: uptime)
    else { return nil }
    return Finding(
      .elections, .warning, of: probe,
      """
      \(probe.name) may keep losing contact with the leader: it has counted \(whole(count)) leader changes since it \
      started \(durationText(uptime)) ago, but the term and the other members confirm only \(whole(confirmed))
      """, remedy: "check the network, CPU and disk of \(probe.name)")
  }

  /// The unplanned elections among the leader changes since the member started, if they are too many for its uptime.
  private static func excess(
    of leaderChanges: Double, sinceStartOf probe: Probe, _ observation: Observation
  ) -> (measure: Finding.Measure, uptime: Double)? {
    guard let startTime = probe.startTime, let uptime = observation.uptime(of: probe) else { return nil }
    let initialElection = 1.0
    // Count one planned election for each member that started later than this one. A leader transfers leadership when
    // it stops, but the restart resets its count of transfers.
    let restarts = observation.reached.compactMap(\.startTime).count { $0 > startTime + Limits.simultaneousStart }
    let transfers = observation.members.compactMap { observation.metrics(of: $0.id)?.leadershipTransfers }.reduce(0, +)
    let unplanned = leaderChanges - initialElection - Double(restarts) - transfers
    let limit = Limits.recurrences(in: uptime)
    guard unplanned >= limit else { return nil }
    return (Finding.Measure(unplanned, limit: limit, "elections"), uptime)
  }
}

extension MetricsPage {
  /// How often a client has transferred leadership away from this member.
  fileprivate var leadershipTransfers: Double {
    sum(.requests) { $0["grpc_method"] == "MoveLeader" && $0["grpc_code"] == "OK" }
  }
}
