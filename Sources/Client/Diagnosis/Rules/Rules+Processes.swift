import Essentials
import EtcdAPI

// Rules about members that are running, but are busy, unstable or short of resources.
extension Rules {
  static func defragmentations(_ observation: Observation) -> [Finding] {
    observation.defragmentingProbes.map { probe in
      let name = probe.name
      // This is only a note if the member still serves: its defragmentation may have just begun, or be nearly done.
      let severity: Finding.Severity = observation.condition(of: probe) == .serving ? .note : .degraded
      var finding = Finding(
        .defragmenting, severity, of: probe, "\(name) is defragmenting, and cannot serve clients until it finishes",
        remedy: """
          wait for \(name) to finish before you restart it or defragment another member. If defragmentation takes many \
          minutes, check the member's disk
          """)
      if observation.probesSendingBackups.contains(where: { $0.name == name }) {
        finding.remedy = "the defragmentation cannot finish until the backup from \(name) ends"
      }
      return finding
    }
  }

  /// Reports running and failing snapshot transfers from the leader's metrics, as the recipient doesn't respond yet.
  static func snapshots(_ observation: Observation) -> [Finding] {
    guard let leader = observation.leader, let metrics = leader.metrics else { return [] }
    func areSnapshotsFailing(to member: Member) -> Bool {
      if let growth = observation.window?.growth(of: leader) {
        return growth.sum(.snapshotFailures, of: member.id) >= Limits.snapshotFailuresWhileSampling
      }
      // The total may count old failures, so ignore it if the member is stopped or did receive a snapshot.
      let isStopped = observation.probes.contains { $0.member == member && $0.failure?.connectionProblem == .refused }
      guard !isStopped, metrics.sum(.snapshotsSent, of: member.id) == 0 else { return false }
      return metrics.sum(.snapshotFailures, of: member.id) >= Limits.snapshotFailures
    }
    return observation.members.filter { observation.condition(of: $0) != .serving }.compactMap { member in
      if areSnapshotsFailing(to: member) {
        let failures = metrics.sum(.snapshotFailures, of: member.id)
        return Finding(
          .snapshotsFail, .degraded, of: member,
          """
          \(member.title) needs a snapshot, and the leader \(leader.name) has failed \(whole(failures)) times to send \
          it
          """,
          .init(failures, limit: Limits.snapshotFailures, "failures"),
          remedy: "check the logs of \(member.title) and the leader")
      }
      guard metrics.sum(.snapshotsInFlight, of: member.id) > 0 else { return nil }
      let transfer = "\(member.title) is receiving a snapshot from \(leader.name)"
      return Finding(
        .receivingSnapshot, .degraded, of: member, "\(transfer), and cannot serve clients until the transfer completes",
        remedy: "wait for the snapshot transfer to complete; it starts over if either member is restarted")
    }
  }

  /// Finds members that are slow to respond even from memory. Disks and peer links don't delay such responses, and this
  /// client's own network would delay those of all members.
  static func pauses(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    let steady = observation.serving.filter { probe in
      guard let samples = observation.latencies(at: probe)?.network, samples.count > 0 else { return false }
      return samples.jitter < Limits.negligibleDelay
    }
    let pausing = observation.reached.filter { observation.networkJitter(at: $0) > Limits.excessLatency }
    // If most members seem to pause, the cause is probably this client's machine or network.
    guard !window.isClientBusy, steady.count >= pausing.count else { return [] }
    let steadyNames = proseList(steady.map(\.name))
    return pausing.map { probe in
      let delay = observation.networkJitter(at: probe)
      var finding = Finding(
        .memberPauses, .degraded, of: probe,
        """
        \(probe.name) keeps pausing: even requests that need no disk access are delayed by \(millisecondsText(delay)). \
        There is no such delay on \(steadyNames)
        """,
        .milliseconds(fromSeconds: delay, limit: Limits.excessLatency),
        remedy: "check the member's host for CPU throttling, a lack of CPU or memory, and packet loss")
      if probe.id == observation.leader?.id { finding.suggestLeadershipTransfer(from: probe, to: steady, observation) }
      return finding
    }
  }

  static func descriptors(_ observation: Observation) -> [Finding] {
    observation.probesWithMetrics.compactMap { probe in
      guard let open = probe.metrics?[.openFiles], let limit = probe.metrics?[.openFilesMax], limit > 0,
        open >= limit * Limits.openFilesWarning
      else { return nil }
      let severity: Finding.Severity = open >= limit * Limits.openFilesCritical ? .degraded : .warning
      let usage = "\(probe.name) uses \(whole(open)) of its \(whole(limit)) file descriptors"
      return Finding(
        .descriptors, severity, of: probe, "\(usage); if it runs out, it will stop accepting connections and may crash",
        .percent(fromFraction: open / limit, limit: Limits.openFilesWarning),
        remedy: """
          look for a client that leaks connections (run `ss -tn` on the member's host), or raise the member's open \
          file limit
          """)
    }
  }

  /// Reports members that restarted during the window. A member in a crash loop may happen to be up when probed.
  static func restarts(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.filter(window.hasRestarted).map { probe in
      Finding(
        .memberRestarted, .degraded, of: probe,
        "\(probe.name) restarted within the last \(durationText(window.seconds))",
        remedy: """
          if the restart was not intentional, check the member's log and the system log to find out why the process \
          exited
          """)
    }
  }

  /// Reports members with a short uptime, which is the only sign of a crash loop that is slower than the window.
  static func recentStarts(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    guard let earliest = observation.reached.compactMap(\.startTime).min() else { return [] }
    let now = observation.time.timeIntervalSince1970
    return observation.reached.compactMap { probe in
      guard !window.hasRestarted(probe), let uptime = observation.uptimeAfterRecentStart(of: probe) else { return nil }
      return Finding(
        .recentStart, .note, of: probe,
        """
        \(probe.name) started only \(durationText(uptime)) ago, while another member has been up for \
        \(durationText(now - earliest))
        """,
        remedy: "if this was not intentional, check the member's log and the system log for a crash")
    }
  }

  static func lag(_ observation: Observation) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let lag = observation.lag(of: probe), lag > Limits.lag, !probe.lacksLeader else { return nil }
      // The statuses aren't taken at the same instant. A fast linearizable read proves that the member is keeping up.
      if let read = probe.successfulRead, read.latency < .seconds(1) { return nil }
      return Finding(
        .memberBehind, .degraded, of: probe, "\(probe.name) is \(lag) Raft entries behind",
        .init(Double(lag), limit: Double(Limits.lag), "entries"),
        remedy: "if the member does not catch up soon, check its log for the cause")
    }
  }
}

extension Observation {
  /// The member's uptime in seconds, if it started recently and not together with the rest of the cluster.
  func uptimeAfterRecentStart(of probe: Probe) -> Double? {
    guard let id = probe.id, let seconds = uptime(of: probe), seconds > 0, seconds < Limits.recentStart else {
      return nil
    }
    let startedSeparately = reached.contains { other in
      guard let otherSeconds = uptime(of: other), let metrics = other.metrics else { return false }
      // A lost connection shows a restart, so a small gap suffices. Otherwise, the other member must have been up for
      // twice as long, because the members of a new cluster also start at different times.
      let wasDisconnected = metrics.sum(.disconnections, of: id) > 0
      let minimumGap = wasDisconnected ? Limits.simultaneousStart : max(seconds, Limits.startSpread)
      return otherSeconds - seconds > minimumGap
    }
    return startedSeparately ? seconds : nil
  }

  var defragmentingProbes: [Probe] { probesWithMetrics.filter { ($0.metrics?[.defragmentations] ?? 0) > 0 } }
}
