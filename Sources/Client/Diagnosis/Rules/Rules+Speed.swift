import Essentials
import EtcdAPI

// Why a cluster is slow. A single slow answer is no finding: every machine stalls now and then.
extension Rules {
  static func disks(_ seen: Observation, _ study: Study) -> [Finding] {
    let slow = seen.reached.compactMap { probe in study.growth(of: probe).flatMap(slowness).map { (probe, $0) } }
    return slow.map { probe, slowness in
      let (what, seconds, limit, severity) = slowness
      let sound = seen.serving.filter { other in
        study.growth(of: other) != nil && !slow.contains { $0.0.id == other.id && $0.1.severity > .note }
      }
      let handover = severity == .degraded && probe.id == seen.leader?.id ? seen.handover(to: sound, study) : []
      let remedy =
        "give it a faster disk, or one that nothing else writes to"
        + (handover.isEmpty ? "" : ". It is the leader and delays every write, so let another member lead")
      return Finding(
        .slowDisk, severity, of: probe.name,
        "the disk of \(probe.name) is slow: \(what) \(milliseconds(seconds)); the limit is \(milliseconds(limit))",
        .init(seconds * 1000, limit: limit * 1000, "ms"), remedy: remedy,
        run: handover.isEmpty && severity == .degraded ? seen.healing : handover)
    }
  }

  private static func slowness(
    of growth: MetricsPage
  ) -> (what: String, seconds: Double, limit: Double, severity: Finding.Severity)? {
    let fsyncs = growth.times(.fsync)
    if let fsyncs, fsyncs.areMostly(above: Limits.fsync) {
      return ("an fsync takes", fsyncs.mean, Limits.fsync, .degraded)
    }
    if let commits = growth.times(.commit), commits.areMostly(above: Limits.commit) {
      return ("a commit of the database takes", commits.mean, Limits.commit, .degraded)
    }
    guard let fsyncs else { return nil }
    let tail = fsyncs.share(above: Limits.fsyncTail)
    if tail > 0.01, tail * fsyncs.count >= 3 {
      return ("\(Int64(figure: tail * 100))% of its fsyncs take more than", 0.512, Limits.fsyncTail, .warning)
    }
    return fsyncs.areMostly(above: Limits.fsyncAdvised)
      ? ("an fsync takes", fsyncs.mean, Limits.fsyncAdvised, .note) : nil
  }

  /// A follower answers each heartbeat, so a leader that receives nothing from it has lost one direction.
  static func oneWayLinks(_ seen: Observation, _ study: Study) -> [Finding] {
    guard let leader = seen.leader, study.leaders.count <= 1, study.seconds > 2, let growth = study.growth(of: leader),
      growth[.bytesFromPeers] != nil
    else { return [] }
    return seen.probes(.stalled, .unreachable).compactMap { probe in
      guard let member = probe.member, member.id != leader.id,
        growth.sum(.bytesFromPeers, where: { $0["From"] == memberText(member.id) }) == 0
      else { return nil }
      return Finding(
        .oneWayLink, .degraded, of: probe.name,
        "\(probe.name) is connected, but nothing from it has reached the leader \(leader.name) in \(span(study.seconds))",
        .init(0, limit: 1, "bytes"),
        remedy:
          "check firewalls, routes and the MTU from \(list(member.peerUrls)) to \(list(leader.member?.peerUrls ?? []))")
    }
  }

  /// A read waits for a round trip from the leader to a quorum, and at a follower also for one to the leader.
  static func slowLinks(_ seen: Observation, _ study: Study) -> [Finding] {
    guard study.leaders.count <= 1,
      !disks(seen, study).contains(where: { $0.severity == .degraded && $0.member == seen.leader?.name })
    else { return [] }
    func wait(_ probe: Probe?) -> Double? { probe?.id.flatMap { study.readWaits[$0] }.map { $0 / .seconds(1) } }
    func finding(_ name: String, _ peers: String, _ seconds: Double, run commands: [String] = []) -> Finding {
      Finding(
        .slowLink, .degraded, of: name,
        "the link between \(name) and \(peers) is slow: a round trip takes \(milliseconds(seconds)); "
          + "the limit is \(milliseconds(Limits.roundTrip))",
        .init(seconds * 1000, limit: Limits.roundTrip * 1000, "ms"),
        remedy: "check its network and its load"
          + (commands.isEmpty ? "" : ". It is the leader, so let another member lead"),
        run: commands.isEmpty ? seen.healing : commands)
    }
    let base = wait(seen.leader) ?? seen.serving.compactMap(wait).min() ?? 0
    if let leader = seen.leader, base > Limits.roundTrip {
      let others = seen.reached.filter { $0.id != leader.id && !$0.isLearner && !$0.lacksLeader }
      return [finding(leader.name, "its followers", base, run: seen.handover(to: others, study))]
    }
    let measured = seen.serving.compactMap { probe in
      wait(probe).flatMap {
        $0 - base > Limits.roundTrip || seen.leader == nil && $0 > 2 * Limits.roundTrip
          ? finding(
            probe.name, seen.leader?.name ?? "the leader, or the leader itself,", seen.leader == nil ? $0 : $0 - base)
          : nil
      }
    }
    // etcd times its links only twice a minute, so these figures cover all the time since its start.
    let reported = seen.probes(.unreachable).compactMap { probe -> Finding? in
      guard let member = probe.member, let witness = seen.leader ?? seen.serving.first,
        let times = witness.metrics?.times(.roundTrip, where: { $0["To"] == memberText(member.id) }),
        times.areMostly(above: Limits.roundTrip)
      else { return nil }
      return finding(probe.name, witness.name, times.mean)
    }
    return measured + reported
  }

  static func elections(_ seen: Observation, _ study: Study) -> [Finding] {
    let remedy =
      "leaders are replaced when their heartbeats are late: check disks, links and CPU, or raise --election-timeout"
    let counted = seen.reached.compactMap { study.growth(of: $0)?[.leaderChanges] }.min() ?? 0
    let recent = max(counted, Double(study.leaders.count - 1))
    let deposed = study.leaders.dropLast().map { seen.name(of: $0.member) }
    let losers = deposed.isEmpty ? "" : "; \(list(deposed)) lost the lead"
    let member = deposed.max { one, other in deposed.count { $0 == one } < deposed.count { $0 == other } }
    let limit = max(2, Limits.elections * study.seconds / 900)
    if recent >= limit {
      let text = "there were \(Int64(figure: recent)) elections in \(span(study.seconds))\(losers)"
      return [
        Finding(.elections, .degraded, of: member, text, .init(recent, limit: limit, "elections"), remedy: remedy)
      ]
    }
    // The counter has no dates, so it tells something only if it is high for the member's age.
    for probe in seen.reached {
      guard let changes = probe.metrics?[.leaderChanges].map({ $0 - 1 }), let start = probe.metrics?[.startTime] else {
        continue
      }
      let age = seen.time.timeIntervalSince1970 - start
      let limit = Limits.elections * max(1, age / 900)
      guard changes >= limit else { continue }
      let text = "\(probe.name) has seen \(Int64(figure: changes)) elections since its start \(span(age)) ago\(losers)"
      return [
        Finding(.elections, .warning, of: member, text, .init(changes, limit: limit, "elections"), remedy: remedy)
      ]
    }
    return recent > 0 ? [Finding(.elections, .note, of: member, "there was an election just now\(losers)")] : []
  }

  /// The codes that etcd's own alert counts, without those that a client's mistake also causes.
  private static let failureCodes: Set<String> = [
    "ResourceExhausted", "Internal", "Unavailable", "DataLoss", "DeadlineExceeded",
  ]

  static func requests(_ seen: Observation, _ study: Study) -> [Finding] {
    seen.reached.flatMap { probe -> [Finding] in
      guard let growth = study.growth(of: probe) else { return [] }
      let all = growth.sum(.requests) { $0["grpc_type"] == "unary" }
      let failures = failureCodes.sorted().map { code in
        (code: code, count: growth.sum(.requests) { $0["grpc_type"] == "unary" && $0["grpc_code"] == code })
      }
      let failed = failures.map(\.count).reduce(0, +)
      let proposals = (growth[.failedProposals] ?? 0) / study.seconds
      let slow = growth[.slowApplies] ?? 0
      let during = "in \(span(study.seconds))"
      var findings: [Finding] = []
      if failed >= 10, failed > all * Limits.failedRequestShare {
        let code = failures.max { $0.count < $1.count }!.code
        findings.append(
          Finding(
            .failingRequests, .warning, of: probe.name,
            "\(Int64(figure: failed)) of \(Int64(figure: all)) requests to \(probe.name) failed \(during), most with \(code)",
            .init(failed / all * 100, limit: Limits.failedRequestShare * 100, "percent"), remedy: "its log names them"))
      } else if proposals > Limits.failedProposalsPerSecond {
        findings.append(
          Finding(
            .failingRequests, .warning, of: probe.name,
            "\(Int64(figure: proposals)) writes a second at \(probe.name) don't get into the log",
            .init(proposals, limit: Limits.failedProposalsPerSecond, "proposals per second"), remedy: "see its log"))
      }
      // A member also applies the writes that others have received.
      let work = max(all, Double((probe.revision ?? 0) - (study.start(of: probe)?.revision ?? 0)), slow)
      if slow >= 10, slow > work * Limits.slowRequestShare {
        findings.append(
          Finding(
            .slowRequests, .warning, of: probe.name,
            "\(probe.name) took more than 100 ms for \(Int64(figure: slow)) of \(Int64(figure: work)) requests \(during)",
            .init(slow / work * 100, limit: Limits.slowRequestShare * 100, "percent"),
            remedy: "its log names them (\"took too long\"): look for large ranges, and for a lack of CPU or memory"))
      }
      return findings
    }
  }
}

extension MetricsPage.Times {
  /// True if the mean is above a limit, and not because of a few outliers.
  fileprivate func areMostly(above limit: Double) -> Bool {
    count >= 2 && mean > limit && share(above: limit / 2) > 0.5
  }
}

extension Observation {
  /// The line that makes the best connected of these the leader; none if there is no candidate.
  fileprivate func handover(to candidates: [Probe], _ study: Study) -> [String] {
    let best = candidates.min { study.readWaits[$0.id!] ?? .seconds(60) < study.readWaits[$1.id!] ?? .seconds(60) }
    return best?.member.map { ["move-leader \(word(for: $0))"] } ?? []
  }
}
