extension Rules {
  static func elections(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    let remedy =
      "unless somebody has restarted members, see their logs: a leader is replaced when its disk, its links or its CPU "
      + "hold up its heartbeats"
    let counted = seen.reached.compactMap { study.growth(of: $0)?[.leaderChanges] }.min() ?? 0
    let planned = seen.reached.compactMap { study.growth(of: $0)?.handovers }.reduce(0, +)
    let recent = max(counted, Double(study.leaders.count - 1)) - planned
    let deposed = study.leaders.dropLast().map { seen.name(of: $0.member) }
    let losers = deposed.isEmpty ? "" : "; \(list(deposed)) lost the lead"
    let member = deposed.max { one, other in deposed.count { $0 == one } < deposed.count { $0 == other } }
    let limit = max(2, Limits.elections * study.seconds / 900)
    if recent >= limit {
      let text = "there were \(count(recent)) elections in \(span(study.seconds))\(losers)"
      return [
        Finding(.elections, .degraded, of: member, text, .init(recent, limit: limit, "elections"), remedy: remedy)
      ]
    }
    // The counter has no dates, so it tells something only if it is high for the member's age.
    for probe in seen.reached {
      guard let all = probe.metrics?[.leaderChanges], let start = probe.metrics?[.startTime] else { continue }
      // A leader that is stopped hands over, and forgets the handovers that it has made.
      let restarts = seen.reached.count { $0.metrics?[.startTime] ?? 0 > start + 1.5 }
      let handovers = seen.members.compactMap { seen.metrics(of: $0.id)?.handovers }.reduce(0, +)
      let changes = all - 1 - Double(restarts) - handovers
      let age = seen.time.timeIntervalSince1970 - start
      let limit = Limits.elections * max(1, age / 900)
      guard changes >= limit else { continue }
      let text = "\(probe.name) has seen \(count(changes)) elections since its start \(span(age)) ago\(losers)"
      let figure = Finding.Measure(changes, limit: limit, "elections")
      // Only the member that has handed over the lead counts that.
      guard seen.members.allSatisfy({ $0.isLearner || seen.metrics(of: $0.id) != nil }) else {
        let doubt = "; some may be handovers by members whose metrics can't be read"
        return [Finding(.elections, .note, of: member, text + doubt, figure)]
      }
      return [Finding(.elections, .warning, of: member, text, figure, remedy: remedy)]
    }
    return recent > 0 ? [Finding(.elections, .note, of: member, "there was an election just now\(losers)")] : []
  }
}

extension MetricsPage {
  /// The times that somebody has moved the lead away from this member.
  fileprivate var handovers: Double { sum(.requests) { $0["grpc_method"] == "MoveLeader" && $0["grpc_code"] == "OK" } }
}
