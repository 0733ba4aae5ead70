import EtcdAPI

// Rules on disks. A single slow fsync is no finding: every machine stalls now and then.
extension Rules {
  /// A member that waits for its disk still receives, but syncs nothing and answers no peer. One behind a broken link
  /// receives nothing, or still answers.
  static func hungDisks(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    seen.measured.filter { probe in
      guard seen.condition(of: probe) == .stalled, probe.metrics?.times(.fsync) != nil,
        let growth = study.growth(of: probe),
        growth.seconds > 2, growth.times(.fsync) == nil
      else { return false }
      // A leader syncs a write before it needs anyone else.
      if probe.isLeader == true, study.start(of: probe)?.isLeader == true, probe.isWriteUnanswered { return true }
      return seen.members.contains { peer in
        let received = growth.sum(.bytesFromPeers, of: peer.id)
        return received > 500 && growth.sum(.bytesToPeers, of: peer.id) < received / 3
      }
    }.map { probe in
      Finding(
        .hungDisk, .degraded, of: probe.name,
        "the disk of \(probe.name) seems to hang: no fsync has ended in \(span(study.seconds)), although writes wait",
        .init(0, limit: 1, "fsyncs"),
        remedy:
          "see the kernel's log and the volume on its machine; a restart of etcd doesn't help while the disk hangs",
        run: seen.healing)
    }
  }

  static func slowDisks(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    let slow = seen.measured.compactMap { probe in study.growth(of: probe).flatMap(slowness).map { (probe, $0) } }
    return slow.map { probe, slowness in
      let (what, seconds, limit, severity) = slowness
      let sound = seen.serving.filter { other in
        seen.waits(at: other)?.way.spread ?? 0 < Limits.wait && study.growth(of: other) != nil
          && !slow.contains { $0.0.id == other.id && $0.1.severity > .note }
      }
      let handover = severity == .degraded && probe.id == seen.leader?.id ? seen.handover(to: sound) : []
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
}

extension MetricsPage.Times {
  /// True if the mean is above a limit, and not because of a few outliers.
  func areMostly(above limit: Double) -> Bool { count >= 2 && mean > limit && share(above: limit / 2) > 0.5 }
}
