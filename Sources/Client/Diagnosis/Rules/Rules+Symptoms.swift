import EtcdAPI

// Rules on what clients get. They name no cause: where no other rule has found one, they say what was ruled out.
extension Rules {
  static func quorum(_ seen: Observation, _ causes: [Finding]) -> [Finding] {
    if let quorum = seen.labQuorum, !quorum.isReached {
      let text = "there is no quorum, so nothing can be written: \(quorum)"
      return [Finding(.noQuorum, .unhealthy, text, remedy: "see `lab status`")]
    }
    let waiting = seen.probes(.leaderless, .stalled)
    guard seen.serving.isEmpty, !waiting.isEmpty else { return [] }
    let text =
      waiting.contains(where: \.lacksLeader)
      ? "there is no leader, so nothing can be written" : "no request is completed in time"
    guard let voters = seen.voters, voters.areTooFew else {
      let isOnlyView = seen.voters.map { $0.count > waiting.count } ?? true
      let isExplained = waiting.contains { causes.explainWaiting(at: $0) }
      let mayOthersWork = seen.isAtPrompt && seen.voters.map { $0.unknown >= $0.quorum } ?? true
      return [
        Finding(
          .noLeader, mayOthersWork ? .unknown : .unhealthy,
          isOnlyView ? text + " through \(list(waiting.map(\.name)))" : text,
          remedy: isExplained
            ? nil
            : waiting.contains(where: \.lacksLeader)
              ? "see whether the members run, and reach each other at their peer URLs"
              : unknownCause(at: waiting, seen),
          run: seen.isLab ? seen.healing : isExplained ? [] : seen.furtherLook)
      ]
    }
    return [
      Finding(
        .noQuorum, .unhealthy, text, .init(Double(voters.up), limit: Double(voters.quorum), "members"),
        remedy: "start \(voters.quorum - voters.up) more: \(voters.shortage). If they are gone for good, save what is "
          + "left before any restart, and follow \"Most members are gone for good\" in `help incidents`",
        run: ["snapshot save survivor.db"])
    ]
  }

  static func stalls(_ seen: Observation, _ causes: [Finding]) -> [Finding] {
    guard !seen.serving.isEmpty else { return [] }
    let stalled = seen.probes(.stalled).map { probe in
      let call = probe.read == nil ? "a request" : probe.lastRead == nil ? "a read" : "a write"
      let waitsForLeader = seen.leader.map { causes.explainWaiting(at: $0) } ?? false
      return Finding(
        .memberStalled, .degraded, of: probe.name, "\(probe.name) runs, but \(call) through it gets no answer in time",
        remedy: waitsForLeader ? nil : unknownCause(at: [probe], seen),
        run: seen.isLab ? seen.healing : waitsForLeader ? [] : seen.furtherLook)
    }
    let unheard = seen.probes(.unreachable).filter(seen.isUnheardByLeader).map { probe in
      Finding(
        .memberStalled, .degraded, of: probe.name, "\(probe.name) is connected, but nothing from it reaches the leader",
        remedy: "the cause is unknown: it may be frozen, its disk may hang, or the link may drop packets. "
          + "Give an address for it with --endpoints")
    }
    return stalled + unheard
  }

  static func slowAnswers(_ seen: Observation, _ causes: [Finding]) -> [Finding] {
    guard let study = seen.study else {
      let slow = seen.serving.filter { $0.slowAnswer != nil }
      guard let longest = slow.compactMap(\.slowAnswer).max() else { return [] }
      let text = "a write through \(list(slow.map(\.name))) has taken \(milliseconds(longest / .seconds(1)))"
      return [slowness(.warning, at: slow, text, longest / .seconds(1), Limits.quickLookWait, seen)]
    }
    if study.isBrief { return [] }
    // Calls wait during an election.
    if study.leaders.count > 1, causes.contains(where: { $0.code == .elections && $0.severity >= .degraded }) {
      return []
    }
    let slow = seen.serving.filter { seen.excessWait(at: $0) > Limits.wait }
    // All wait for the leader, and the leader for a quorum.
    let delaysAll = seen.reached.contains { probe in
      causes.explainWaiting(at: probe)
        && (seen.leader.map { $0.id == probe.id || slow.map(\.id).contains($0.id) } ?? false)
    }
    let unexplained = slow.filter { !causes.explainWaiting(at: $0) }
    guard !delaysAll, let worst = unexplained.max(by: { seen.excessWait(at: $0) < seen.excessWait(at: $1) }),
      let waits = seen.waits(at: worst)
    else { return [] }
    let times = [("a write", waits.write), ("a read", waits.read)].compactMap { call, times in
      times.typical.map { "\(call) takes \(milliseconds($0))" }
    }
    let text = "clients of \(list(unexplained.map(\.name))) wait: \(times.joined(separator: ", and "))"
    return [slowness(.degraded, at: unexplained, text, seen.excessWait(at: worst), Limits.wait, seen)]
  }

  private static func slowness(
    _ severity: Finding.Severity, at probes: [Probe], _ text: String, _ seconds: Double, _ limit: Double,
    _ seen: Observation
  ) -> Finding {
    Finding(
      .slowAnswers, severity, of: probes.count == 1 ? probes[0].name : nil, text,
      .init(seconds * 1000, limit: limit * 1000, "ms"), remedy: unknownCause(at: probes, seen),
      run: seen.isLab ? seen.healing : seen.furtherLook)
  }

  /// Says what the study has ruled out, and what it could not see.
  private static func unknownCause(at probes: [Probe], _ seen: Observation) -> String {
    guard let study = seen.study else { return "`health` looks for the cause" }
    let quickDisks = seen.measured.filter { study.growth(of: $0)?.times(.fsync)?.mean ?? .infinity < Limits.fsync / 2 }
    let near = probes.filter { seen.waits(at: $0)?.distance ?? .infinity < Limits.roundTrip / 2 }
    let uneven = probes.filter { seen.waits(at: $0)?.way.spread ?? 0 > Limits.wait }
    let unseen = seen.members.filter { !$0.isLearner && seen.metrics(of: $0.id) == nil }
    let facts = [
      (quickDisks.map(\.name), "The log is synced quickly at ", ""), (near.map(\.name), "The leader is near to ", ""),
      (
        uneven.map(\.name), "Even requests that need neither disk nor peers wait at ",
        ": see its CPU, and the way there"
      ),
      (unseen.map(\.title), "No metrics came from ", ""),
    ]
    let sentences = facts.filter { !$0.0.isEmpty }.map { $0.1 + list($0.0) + $0.2 }
    return
      (["the cause is unknown"] + sentences + (study.isClientBusy ? ["This machine is overloaded, too"] : []) + [
        "The members' logs may tell"
      ]).joined(separator: ". ")
  }
}

extension [Finding] {
  /// True if one of these is a reason why calls to the member take long.
  func explainWaiting(at probe: Probe) -> Bool {
    let causes: Set<Finding.Code> = [
      .hungDisk, .slowDisk, .defragmenting, .memberPauses, .memberRestarted, .receivingSnapshot, .oneWayLink, .slowLink,
    ]
    return contains { $0.member == probe.name && $0.severity >= .degraded && causes.contains($0.code) }
  }
}

extension Observation {
  /// The line that looks closer; none if this was the closer look.
  var furtherLook: [String] { study == nil ? ["health"] : [] }

  /// The seconds that the typical call waits, beyond the way from here and the distance between the members.
  fileprivate func excessWait(at probe: Probe) -> Double {
    guard let waits = waits(at: probe),
      let typical = [waits.read.typical, waits.write.typical].compactMap(\.self).max()
    else { return 0 }
    // If the way to every member is uneven, the trouble is here.
    let spreads = serving.compactMap { self.waits(at: $0)?.way.spread }
    let way = (waits.way.quickest ?? 0) + (spreads.count > 1 ? spreads.min() ?? 0 : 0)
    // A read at a follower crosses two links. Only the leader's own times show how long the second takes.
    let second = leader.flatMap { $0.id == probe.id ? 0 : self.waits(at: $0)?.distance }
    let distance = min(waits.distance ?? 0, second.map { Limits.roundTrip + min($0, Limits.roundTrip) } ?? Limits.wait)
    // This client wakes up to send, to receive, and to read the clock.
    return typical - way - distance - 3 * (study?.lateness.typical ?? 0)
  }
}
