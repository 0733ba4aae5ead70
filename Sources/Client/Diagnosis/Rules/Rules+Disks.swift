import EtcdAPI

// Rules about disks. A single slow fsync isn't reported, since every machine stalls sometimes.
extension Rules {
  static func storageFailures(_ observation: Observation) -> [Finding] {
    observation.storageFailures.map { failure in
      let name = observation.probes.first { $0.endpoint == failure.endpoint }?.name ?? failure.endpoint
      // An embedded (lab) cluster is only degraded, because its other nodes carry on without one that has stopped.
      let severity: Finding.Severity = observation.isLab && failure.needsRestart ? .degraded : .unhealthy
      return Finding(
        .storageFailed, severity, of: name, observation.isLab ? "\(name): \(failure.text)" : failure.text,
        remedy: failure.error.remedy, run: failure.error.commands)
    }
  }

  static func hungDisks(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    let suspects = observation.probesWithMetrics.filter { hasHungDisk($0, observation, window) }
    // Blame several disks only if some member still syncs. Otherwise Raft may be stuck, leaving nothing to sync.
    let isAnySyncing = observation.probesWithMetrics.contains { window.growth(of: $0)?.histogram(.fsync) != nil }
    guard suspects.count == 1 || isAnySyncing else { return [] }
    return suspects.map { probe in
      Finding(
        .hungDisk, .degraded, of: probe,
        """
        the disk of \(probe.name) appears to be hung: writes are waiting, but no WAL fsync completed in the last \
        \(durationText(window.seconds))
        """,
        .init(0, limit: 1, "fsyncs"),
        remedy: """
          check the kernel log and the storage volume on the member's host. Restarting etcd will not help while the \
          disk is hung
          """,
        run: observation.labHealCommands)
    }
  }

  private static func hasHungDisk(_ probe: Probe, _ observation: Observation, _ window: SamplingWindow) -> Bool {
    guard observation.condition(of: probe) == .stalled, let growth = window.growth(of: probe),
      growth.seconds > Limits.trafficSecondsMin
    else { return false }
    let hasStoppedSyncing = probe.metrics?.histogram(.fsync) != nil && growth.histogram(.fsync) == nil
    guard hasStoppedSyncing else { return false }
    // A leader syncs a write without waiting for other members, so only its disk explains a write that isn't synced.
    let wasLeaderThroughout = probe.isLeader == true && window.initialProbe(for: probe)?.isLeader == true
    if wasLeaderThroughout, probe.isWriteUnanswered { return true }
    // A member that is waiting for its disk receives messages, but doesn't respond. With a broken link, it would either
    // receive nothing or still respond.
    return observation.members.contains { peer in
      let received = growth.sum(.bytesFromPeers, of: peer.id)
      let sent = growth.sum(.bytesToPeers, of: peer.id)
      return received > Limits.activeLinkBytes && sent < received / Limits.respondingPeerRatio
    }
  }

  static func slowDisks(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    let leaderCandidates = observation.serving.filter { probe in
      guard let growth = window.growth(of: probe) else { return false }
      if let slowness = DiskSlowness.worst(in: growth), slowness.severity > .note { return false }
      return observation.networkJitter(at: probe) < Limits.excessLatency
    }
    return observation.probesWithMetrics.compactMap { probe in
      guard let growth = window.growth(of: probe), let slowness = DiskSlowness.worst(in: growth) else { return nil }
      var finding = Finding(
        .slowDisk, slowness.severity, of: probe,
        """
        the disk of \(probe.name) is slow: \(slowness.phrase) \(millisecondsText(slowness.seconds)); the threshold is \
        \(millisecondsText(slowness.limit))
        """,
        .milliseconds(fromSeconds: slowness.seconds, limit: slowness.limit),
        remedy: "move the data directory to a faster or dedicated disk")
      guard slowness.severity == .degraded else { return finding }
      finding.commands = observation.labHealCommands
      if probe.id == observation.leader?.id {
        finding.suggestLeadershipTransfer(from: probe, to: leaderCandidates, observation)
      }
      return finding
    }
  }
}

/// A disk latency that is above one of the limits.
private struct DiskSlowness {
  /// The fraction of samples beyond the 99th percentile.
  private static let tailShare = 0.01
  private static let tailCountMin = 3.0
  /// The first bucket boundary in etcd's histogram above ``Limits/fsyncTail``.
  private static let tailBucket = 0.512

  /// The words that precede the latency in the finding.
  var phrase: String
  var seconds: Double
  var limit: Double
  var severity: Finding.Severity

  static func worst(in growth: MetricsPage) -> Self? {
    let fsyncs = growth.histogram(.fsync)
    if let fsyncs, fsyncs.isMostly(above: Limits.fsync) {
      return Self(phrase: "a WAL fsync takes", seconds: fsyncs.mean, limit: Limits.fsync, severity: .degraded)
    }
    if let commits = growth.histogram(.commit), commits.isMostly(above: Limits.commit) {
      return Self(phrase: "a backend commit takes", seconds: commits.mean, limit: Limits.commit, severity: .degraded)
    }
    guard let fsyncs else { return nil }
    let slowShare = fsyncs.share(above: Limits.fsyncTail)
    if slowShare > tailShare, slowShare * fsyncs.count >= tailCountMin {
      let phrase = "\(whole(slowShare * 100))% of WAL fsyncs take more than"
      return Self(phrase: phrase, seconds: tailBucket, limit: Limits.fsyncTail, severity: .warning)
    }
    guard fsyncs.isMostly(above: Limits.fsyncRecommended) else { return nil }
    return Self(phrase: "a WAL fsync takes", seconds: fsyncs.mean, limit: Limits.fsyncRecommended, severity: .note)
  }
}
