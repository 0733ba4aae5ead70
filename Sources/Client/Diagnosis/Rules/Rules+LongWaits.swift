import EtcdAPI

// Rules about intermittent stalls, which leave the typical latency unchanged.
extension Rules {
  /// The sampling time to suggest, in seconds. It is long enough for a periodic stall to repeat.
  private static let longerWindow = 30

  static func longWaits(_ observation: Observation, _ causes: [Finding]) -> [Finding] {
    if observation.hasAbandonedDownload { return [] }  // etch's own metrics download may have caused the waits.
    guard let window = observation.window, !window.isBrief, !causes.explainDelaysAtLeader(observation),
      !causes.contains(where: { [.slowAnswers, .elections].contains($0.code) && $0.severity >= .degraded })
    else { return [] }
    let all = observation.serving.filter { !causes.explainDelays(at: $0) }.compactMap { Waits(at: $0, observation) }
    let waits = all.preferring(\.areSevere)
    guard let worst = waits.max(of: \.longest) else { return earlierDiskStalls(observation, causes) }
    let names = waits.map(\.probe.name)
    // Don't warn after a planned leadership transfer, because it may drop a request, which then waits for its timeout.
    let isPlanned = window.hasLeaderChange && !causes.contains { $0.code == .elections }
    var finding = Finding(
      .longWaits, worst.areSevere && !isPlanned ? .warning : .note, of: names.only,
      """
      some requests to \(proseList(names)) stalled: the slowest took \(millisecondsText(worst.longest)), while a \
      typical one takes \(millisecondsText(worst.typical))
      """,
      worst.measure, remedy: adviceForLongWaits(at: waits.map(\.probe), longest: worst.longest, observation, window))
    if window.seconds < Double(longerWindow) {
      finding.remedy?.append(". Monitor for longer to see whether the stalls recur")
      let duration = "\(longerWindow)s"
      finding.commands = ["health \(duration)"]
    }
    if finding.severity == .warning { return [finding] }
    return [finding] + earlierDiskStalls(observation, causes)
  }

  /// Advice that blames a defragmentation, if one ended during the window.
  static func adviceAfterDefragmentation(_ observation: Observation, _ window: SamplingWindow) -> String? {
    let names = observation.memberNames(in: window) { $0.requests["Defragment"] != nil }
    if names.isEmpty { return nil }
    return "a client defragmented \(proseList(names)), which blocks requests; defragment at a quiet time"
  }

  /// Suggests a cause by looking for other operations that took comparably long during the window.
  private static func adviceForLongWaits(
    at probes: [Probe], longest: Double, _ observation: Observation, _ window: SamplingWindow
  ) -> String {
    let comparable = longest / 3
    let paused = probes.filter { (observation.latencies(at: $0)?.network.maximum ?? 0) > comparable }.map(\.name)
    if !paused.isEmpty {
      return """
        requests to \(proseList(paused)) stalled even when they needed no disk access, so check for CPU throttling, \
        swapping and packet loss
        """
    }
    if let advice = adviceAfterDefragmentation(observation, window) { return advice }
    let stalledDisks = observation.memberNames(in: window) { $0.diskWrites(longerThan: comparable) > 0 }
    if !stalledDisks.isEmpty {
      return """
        a disk write on \(proseList(stalledDisks)) also took more than \(millisecondsText(comparable)), so check the \
        disk for throttling and for other programs that use it
        """
    }
    if window.hasLeaderChange {
      return "the leader changed during this check, so requests probably had to wait for the election"
    }
    return """
      the cause is unknown. Check the network between the members for packet loss, and search their logs for \"took \
      too long\" to find large requests and compactions
      """
  }

  /// Finds disks that stall regularly, but too rarely to be caught during the window.
  private static func earlierDiskStalls(_ observation: Observation, _ causes: [Finding]) -> [Finding] {
    observation.serving.filter { !causes.explainDelays(at: $0) }.compactMap { probe in
      guard let count = probe.metrics?.diskWrites(longerThan: Limits.longestWait),
        let uptime = observation.uptime(of: probe), count > Limits.recurrences * uptime / Limits.recurrencePeriod
      else { return nil }
      let limit = Limits.recurrences(in: uptime)  // Besides that rate, a warning needs a minimum number of stalls.
      let writes = count == 1 ? "1 disk write" : "\(whole(count)) disk writes"
      return Finding(
        .longWaits, count >= limit ? .warning : .note, of: probe,
        """
        \(writes) on \(probe.name) took more than \(millisecondsText(Limits.longestWait)) since it started \
        \(durationText(uptime)) ago
        """,
        .init(count, limit: limit, "writes"), remedy: "check the disk for throttling and for other programs that use it"
      )
    }
  }
}

/// The requests to one member that took much longer than usual.
private struct Waits {
  var probe: Probe
  var longest: Double
  var typical: Double
  var measure: Finding.Measure
  var areSevere: Bool

  /// Returns nil if no request was noticeably delayed.
  init?(at probe: Probe, _ observation: Observation) {
    guard let window = observation.window, let latencies = observation.latencies(at: probe),
      let longest = observation.longestWait(at: probe),
      let typical = [latencies.read.typical, latencies.write.typical].compactMap(\.self).max()
    else { return nil }
    // Allow for this machine's own pauses, which delay every outstanding request.
    let ownPause = window.schedulingDelay.maximum ?? 0
    let isLong = longest - typical - ownPause >= Limits.longestWait
    let threshold = typical + Limits.noticeableWait + SamplingWindow.wakeupsPerRequest * ownPause
    guard isLong || longest > threshold else { return nil }
    let delayed = Double(latencies.read.count(above: threshold) + latencies.write.count(above: threshold))
    let share = delayed / Double(latencies.read.count + latencies.write.count)
    let areFrequent = delayed > Limits.repeatedEvents && share >= Limits.delayedRequestShare
    self.probe = probe
    self.longest = longest
    self.typical = typical
    areSevere = isLong || areFrequent
    if areFrequent, !isLong {
      measure = .percent(fromFraction: share, limit: Limits.delayedRequestShare)
    } else {
      measure = .milliseconds(fromSeconds: longest, limit: isLong ? Limits.longestWait : Limits.noticeableWait)
    }
  }
}

extension MetricsPage {
  /// One stall often delays both an fsync and a commit, so this takes the larger count instead of the sum.
  fileprivate func diskWrites(longerThan seconds: Double) -> Double {
    let histograms = [histogram(.fsync), histogram(.commit)].compactMap(\.self)
    return histograms.map { ($0.share(above: seconds) * $0.count).rounded() }.max() ?? 0
  }
}

extension Observation {
  /// The members whose metrics grew in a certain way during the window.
  fileprivate func memberNames(in window: SamplingWindow, where isAffected: (MetricsPage) -> Bool) -> [String] {
    let affected = reached.filter { probe in
      guard let growth = window.growth(of: probe) else { return false }
      return isAffected(growth)
    }
    return affected.map(\.name)
  }
}
