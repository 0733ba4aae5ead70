import Essentials
import EtcdAPI
import GoText

// Rules on the size of the databases.
extension Rules {
  static func fullDatabase(_ seen: Observation) -> [Finding] {
    guard seen.isRaised(.nospace) else { return [] }
    var finding = Finding(
      .noSpaceAlarm, .unhealthy, of: seen.fullest?.name,
      "a database is full (alarm NOSPACE), so nothing can be written",
      seen.fullest?.share)
    guard SpaceRepair.needsOnlyDisarming(seen), let share = seen.fullest?.fullness else {
      return [makingRoom(finding, seen)]
    }
    finding.text =
      "the alarm NOSPACE is still raised, so nothing can be written, although no database takes more than "
      + "\(count((share * 100).rounded(.up)))% of its quota"
    (finding.remedy, finding.commands) = ("disarm it; the history stays", ["fix nospace"])
    return [finding]
  }

  /// The member with the smallest quota stops the writes of all.
  static func quotas(_ seen: Observation, _: SamplingWindow) -> [Finding] {
    let known = seen.reached.filter { $0.quota != nil }
    guard let least = known.min(by: { $0.quota! < $1.quota! }), let most = known.compactMap(\.quota).max(),
      Double(least.quota!) < Double(most) * 0.9
    else { return [] }
    return [
      Finding(
        .quotasDiffer, .warning, of: least.name,
        "the quota of \(least.name) is \(sizeText(least.quota!)), beside \(sizeText(most)); the smallest counts for all",
        remedy: "give all members the same --quota-backend-bytes")
    ]
  }

  static func quota(_ seen: Observation) -> [Finding] {
    guard !seen.isRaised(.nospace), let probe = seen.fullest, let fullness = probe.fullness else { return [] }
    let left = seen.secondsToQuota(of: probe)
    // A young database grows fast until its first compaction.
    guard fullness >= Limits.quotaWarning || fullness >= 0.5 && left ?? .infinity < Limits.timeToQuota else {
      return []
    }
    let others = seen.reached.filter { $0.id != probe.id && $0.fullness ?? 0 >= Limits.quotaWarning }
    var text = "the database of \(probe.name) has reached \(Int64(figure: fullness * 100))% of its quota"
    if !others.isEmpty { text += " (\(list(others.map { "\($0.name) \(Int64(figure: $0.fullness! * 100))%" })))" }
    if let left { text += ", and at this rate is full in \(span(left))" }
    guard fullness >= Limits.quotaWarning else {
      return [
        Finding(
          .quota, .warning, of: probe.name, text, .init(left ?? 0, limit: Limits.timeToQuota, "seconds"),
          remedy: "find the writer, compact more often, or raise --quota-backend-bytes", run: ["hotkeys"])
      ]
    }
    let severity: Finding.Severity = fullness >= Limits.quotaFault ? .degraded : .warning
    return [makingRoom(Finding(.quota, severity, of: probe.name, text, probe.share), seen)]
  }

  private static func makingRoom(_ finding: Finding, _ seen: Observation) -> Finding {
    var finding = finding
    let keysShare = Double(seen.contents?.bytes ?? 0) / Double(seen.fullest?.quota ?? .max)
    if keysShare >= Limits.quotaWarning {
      finding.remedy = SpaceRepair.keysRemedy(seen.contents)
      finding.commands = ["du"]
    } else if let learner = SpaceRepair.fullLearners(seen).first {
      finding.remedy = SpaceRepair.learnerRemedy(learner, seen)
      finding.commands = ["member remove \(seen.word(for: learner))", "fix nospace"]
    } else if case let hidden = seen.probes(.unreachable, .unknown).map(\.name), !hidden.isEmpty {
      finding.remedy =
        "`fix nospace` makes room, but has to reach \(list(hidden)) too: give an endpoint for each member"
    } else {
      let keys = keysShare >= 0.5 ? seen.contents?.largest.map { ". Much is taken by keys, which stay: \($0)" } : nil
      finding.remedy = "drop the history, and give its space back" + (keys ?? "")
      finding.commands = ["fix nospace"]
    }
    return finding
  }

  static func fragmentation(_ seen: Observation) -> [Finding] {
    let sparse = seen.reached.filter { probe in
      guard let size = probe.size, let used = probe.sizeInUse else { return false }
      return size > Limits.sparseSize && used > 0 && used < size / 2
    }
    guard let worst = sparse.max(by: { $0.size! - $0.sizeInUse! < $1.size! - $1.sizeInUse! }), !seen.isShortOfSpace
    else { return [] }
    let others = sparse.filter { $0.id != worst.id }.map(\.name)
    return [
      Finding(
        .fragmentation, .warning, of: worst.name,
        "\(sizeText(worst.size! - worst.sizeInUse!)) of the \(sizeText(worst.size!)) in the database of \(worst.name) are free"
          + (others.isEmpty ? "" : "; so is most of it at \(list(others))"),
        .init(100 - Double(worst.sizeInUse!) / Double(worst.size!) * 100, limit: 50, "percent"),
        remedy: seen.defragmentation.isEmpty
          ? "once all members work and can be reached, `defrag --rolling` gives them back to the disk"
          : "give them back to the disk. Each member in turn pauses, and needs \(sizeText(worst.sizeInUse!)) of free disk",
        run: seen.defragmentation)
    ]
  }

  static func history(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    guard let (probe, revisions) = seen.uncompactedRevisions, let revision = probe.revision, let used = probe.sizeInUse
    else { return [] }
    let keys = probe.number(.keys) ?? 0
    let live = seen.contents.flatMap { $0.isComplete ? " with \(sizeText($0.bytes))" : nil } ?? ""
    let kept = min(revisions / 10, 10_000)
    let when = probe.number(.compactedRevision) ?? 0 > 0 ? "has not been compacted for a day" : "was never compacted"
    return [
      Finding(
        .uncompactedHistory, .warning,
        "the history \(when): \(revisions) revisions take \(sizeText(used)), for \(keys) \(keys == 1 ? "key" : "keys")\(live)",
        .init(Double(revisions) / Double(max(1, keys)), limit: Double(Limits.revisionsPerKey), "revisions per key"),
        remedy:
          "start the members with --auto-compaction-retention. For now, delete all but the last \(kept) revisions",
        run: ["compaction \(revision - kept) --physical \(SpaceRepair.timeoutFlag)"] + seen.defragmentation)
    ]
  }
}

extension Observation {
  package var fullest: Probe? { reached.filter { $0.fullness != nil }.max { $0.fullness! < $1.fullness! } }

  package var isShortOfSpace: Bool { isRaised(.nospace) || fullest?.fullness ?? 0 >= Limits.quotaWarning }

  /// The revisions that a member keeps, if they are many and nothing compacts them.
  var uncompactedRevisions: (probe: Probe, count: Int64)? {
    guard let probe = serving.first(where: { $0.metrics != nil }), let compacted = probe.number(.compactedRevision),
      let revision = probe.revision, let keys = probe.number(.keys), probe.sizeInUse ?? 0 > Limits.historySize
    else { return nil }
    let last = [probe.metrics?[.compactionTime], probe.metrics?[.startTime]].compactMap(\.self).max()
    let isNeglected = compacted <= 0 || last.map { $0 > 0 && time.timeIntervalSince1970 - $0 > 86400 } == true
    let count = revision - max(0, compacted)
    return isNeglected && count > keys * Limits.revisionsPerKey ? (probe, count) : nil
  }

  fileprivate func secondsToQuota(of probe: Probe) -> Double? {
    guard let study, let before = study.start(of: probe)?.size, let size = probe.size, let quota = probe.quota,
      size > before, quota > size
    else { return nil }
    return Double(quota - size) / Double(size - before) * study.seconds
  }

  /// The line that defragments one member after another; none unless that is safe and reaches all of them.
  fileprivate var defragmentation: [String] {
    let works = members.allSatisfy {
      condition(of: $0) == .serving && (hasNoSpare || objection(toStopping: $0) == nil)
    }
    return works ? ["defrag --rolling"] : []
  }
}

extension Probe {
  fileprivate var share: Finding.Measure? {
    fullness.map {
      .init($0 * 100, limit: ($0 >= Limits.quotaFault ? Limits.quotaFault : Limits.quotaWarning) * 100, "percent")
    }
  }
}
