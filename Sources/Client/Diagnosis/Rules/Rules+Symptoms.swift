import EtcdAPI

// Rules about what clients experience. If no other rule has found the cause, they say what has been ruled out.
extension Rules {
  /// Reports an outage in which members respond but none serves, unless a failure in `causes` already describes it.
  static func quorum(_ observation: Observation, _ causes: [Finding]) -> [Finding] {
    if let quorum = observation.labQuorum, !quorum.isReached {  // An embedded cluster knows its true quorum.
      let text = "there is no quorum, so nothing can be written: \(quorum)"
      return [Finding(.noQuorum, .unhealthy, text, remedy: "see `lab status` for the state of each node")]
    }
    if causes.contains(where: { $0.code == .storageFailed && $0.severity == .unhealthy }) { return [] }
    let blocked = observation.probes(.leaderless, .stalled)
    guard observation.serving.isEmpty, !blocked.isEmpty else { return [] }
    // A single member needs no peers, so the error that it reports already explains the outage.
    if causes.contains(where: { [.memberError, .memoryFull].contains($0.code) && $0.severity == .unhealthy }) {
      return []
    }
    let lacksLeader = blocked.contains(where: \.lacksLeader)
    let text = lacksLeader ? "there is no leader, so nothing can be written" : "no request completes in time"
    var areAllVotersBlocked = false
    var mayOthersHaveQuorum = true
    if let voters = observation.voters {
      if voters.areTooFew { return [lostQuorum(text, voters, observation)] }
      areAllVotersBlocked = blocked.count >= voters.count
      mayOthersHaveQuorum = voters.unknown >= voters.quorum
    }
    let route = areAllVotersBlocked ? "" : " through \(proseList(blocked.map(\.name)))"
    let doReadsWork = blocked.allSatisfy { $0.successfulRead?.revision != nil && $0.isWriteUnanswered }
    var finding = Finding(
      .noLeader, .unhealthy, (doReadsWork ? "reads work, but no write completes in time" : text) + route,
      run: observation.labHealCommands)
    // At a prompt, the health is merely unknown if the voters that could not be checked may form a quorum.
    if observation.isAtPrompt, mayOthersHaveQuorum { finding.severity = .unknown }
    if blocked.contains(where: causes.explainDelays) { return [finding] }  // The cause's finding has the remedy.
    if lacksLeader {
      finding.remedy = "check that the members are running and can reach each other at their peer URLs"
      // Without quorum, a client can't log in, so it can neither list the members nor save a snapshot.
      if observation.voters == nil {
        finding.remedy? += """
          . If most members are permanently lost, save a surviving member's data with \
          `etch --from-snapshot DATA-DIR snapshot save survivor.db`, and restore that snapshot; see `help recovery`
          """
      }
    } else {
      finding.remedy = adviceForUnknownCause(at: blocked, observation)
    }
    finding.commands = observation.commandsForUnknownCause
    if doReadsWork, !observation.isLab {
      finding.remedy? += ". Save a snapshot while reads work. If writes don't recover, see `help recovery`"
      finding.commands = ["snapshot save rescued.db"]
    }
    return [finding]
  }

  static func stalls(_ observation: Observation, _ causes: [Finding]) -> [Finding] {
    guard !observation.serving.isEmpty else { return [] }
    let stalled = observation.probes(.stalled).map { probe in
      let request =
        switch probe.read {
        case nil: "a request"
        case .failure: "a read"
        case .success: "a write"
        }
      var finding = Finding(
        .memberStalled, .degraded, of: probe, "\(probe.name) is running, but \(request) sent to it timed out",
        run: observation.labHealCommands)
      if causes.explainDelaysAtLeader(observation) { return finding }
      finding.remedy = adviceForUnknownCause(at: [probe], observation)
      finding.commands = observation.commandsForUnknownCause
      return finding
    }
    let silent = observation.probes(.unreachable).filter(observation.isUnheardByLeader).map { probe in
      Finding(
        .memberStalled, .degraded, of: probe,
        "\(probe.name) is connected, but the leader is not receiving any messages from it",
        remedy: "to find the cause, pass a reachable address for \(probe.name) with --endpoints")
    }
    return stalled + silent
  }

  static func slowResponses(_ observation: Observation, _ causes: [Finding]) -> [Finding] {
    guard let window = observation.window else { return slowWrites(observation) }
    if window.isBrief { return [] }
    // Reported elections already explain the latency, because requests wait for a leader.
    if window.hasLeaderChange, causes.contains(where: { $0.code == .elections && $0.severity >= .degraded }) {
      return []
    }
    // A known cause at the leader explains every member's latency. A cause at any member may explain the leader's.
    if causes.explainDelaysAtLeader(observation) { return [] }
    let slow = observation.serving.filter { observation.excessLatency(at: $0) > Limits.excessLatency }
    let isLeaderSlow = slow.contains { $0.id == observation.leader?.id }
    if isLeaderSlow, observation.reached.contains(where: causes.explainDelays) { return [] }

    let unexplained = slow.filter { !causes.explainDelays(at: $0) }
    guard let worst = unexplained.max(of: observation.excessLatency(at:)),
      let latencies = observation.latencies(at: worst)
    else { return [] }
    var measurements: [String] = []
    if let write = latencies.write.typical { measurements.append("a write takes \(millisecondsText(write))") }
    if let read = latencies.read.typical { measurements.append("a read takes \(millisecondsText(read))") }
    let names = unexplained.map(\.name)
    return [
      Finding(
        .slowAnswers, .degraded, of: names.only,
        "requests to \(proseList(names)) are slow: \(measurements.joined(separator: ", and "))",
        .milliseconds(fromSeconds: observation.excessLatency(at: worst), limit: Limits.excessLatency),
        remedy: adviceForUnknownCause(at: unexplained, observation), run: observation.commandsForUnknownCause)
    ]
  }

  /// Reports slow writes in a check without sampling. This is only a warning, because it rests on so few requests.
  private static func slowWrites(_ observation: Observation) -> [Finding] {
    let slow = observation.serving.filter { $0.confirmedSlowWrite != nil }
    guard let slowest = slow.compactMap(\.confirmedSlowWrite).max() else { return [] }
    let seconds = slowest / .seconds(1)
    let names = slow.map(\.name)
    return [
      Finding(
        .slowAnswers, .warning, of: names.only,
        "writes to \(proseList(names)) are slow: a test request took \(millisecondsText(seconds))",
        .milliseconds(fromSeconds: seconds, limit: Limits.singleRequestLatency),
        remedy: adviceForUnknownCause(at: slow, observation), run: observation.commandsForUnknownCause)
    ]
  }

  /// Says what the measurements have ruled out, and what could not be measured.
  private static func adviceForUnknownCause(at probes: [Probe], _ observation: Observation) -> String {
    guard let window = observation.window else { return "use `health` to look for the cause" }
    if let advice = adviceAfterDefragmentation(observation, window) { return advice }
    // A cause is ruled out only if its measurement is below half of the limit.
    let fastDisks = observation.probesWithMetrics.filter { probe in
      guard let fsyncs = window.growth(of: probe)?.histogram(.fsync) else { return false }
      return fsyncs.mean < Limits.fsync / 2
    }.map(\.name)
    let fastLinks = probes.filter { probe in
      guard let latency = observation.peerLatency(at: probe) else { return false }
      return latency < Limits.roundTrip / 2
    }.map(\.name)
    let jittery = probes.filter { observation.networkJitter(at: $0) > Limits.excessLatency }.map(\.name)
    let unmeasured = observation.members.filter { !$0.isLearner && observation.metrics(of: $0.id) == nil }.map(\.title)

    var sentences = ["the measurements show no cause"]
    if !fastDisks.isEmpty { sentences.append("WAL fsyncs are fast on \(proseList(fastDisks))") }
    if !fastLinks.isEmpty {
      sentences.append("The minimum network latency from \(proseList(fastLinks)) to other members is normal")
    }
    if !jittery.isEmpty {
      sentences.append(
        """
        Requests to \(proseList(jittery)) are slow even when they need no disk access, so check the CPU load and the \
        network path from this machine
        """)
    }
    if !unmeasured.isEmpty { sentences.append("No metrics could be read from \(proseList(unmeasured))") }
    if window.isClientBusy { sentences.append("This machine is overloaded, which may inflate the measurements") }
    if observation.members.count > 1 {
      sentences.append("Packet loss between the members is not measured, so check for it")
    }
    sentences.append("Address any other findings, and check the members' logs")
    return sentences.joined(separator: ". ")
  }
}

extension [Finding] {
  /// True if one of these findings explains why requests to the member are slow.
  func explainDelays(at probe: Probe) -> Bool {
    contains { $0.concerns(probe) && $0.severity >= .degraded && $0.code.has(.explainsDelays) }
  }

  func explainDelaysAtLeader(_ observation: Observation) -> Bool {
    guard let leader = observation.leader else { return false }
    return explainDelays(at: leader)
  }
}

extension Observation {
  fileprivate var commandsForUnknownCause: [SuggestedCommand] { isLab ? labHealCommands : healthCommands }

  /// How many seconds longer the typical request takes than the network and this client's own delays explain.
  fileprivate func excessLatency(at probe: Probe) -> Double {
    guard let latencies = latencies(at: probe),
      let typical = [latencies.read.typical, latencies.write.typical].compactMap(\.self).max()
    else { return 0 }
    var excess = typical - (latencies.clientRoundTrip + sharedJitter)
    if let peerLatency = latencies.peerLatency { excess -= min(peerLatency, acceptablePeerLatency(at: probe)) }
    if let delay = window?.schedulingDelay.typical { excess -= SamplingWindow.wakeupsPerRequest * delay }
    return excess
  }

  /// The jitter that all members show, which must therefore come from this client's network.
  private var sharedJitter: Double {
    let jitters = serving.compactMap { latencies(at: $0)?.network.jitter }
    guard jitters.count > 1, let smallest = jitters.min() else { return 0 }
    return smallest
  }

  /// The seconds that a read may wait for other members: one round trip on the leader, and two on a follower.
  private func acceptablePeerLatency(at probe: Probe) -> Double {
    guard let leader else { return Limits.excessLatency }
    if leader.id == probe.id { return Limits.roundTrip }
    guard let leaderLatency = peerLatency(at: leader) else { return Limits.excessLatency }
    return Limits.roundTrip + min(leaderLatency, Limits.roundTrip)
  }
}
