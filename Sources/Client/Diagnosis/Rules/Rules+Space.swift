import Essentials
import EtcdAPI
import GoText

// Alarms, and what takes the space.
extension Rules {
  static func alarms(_ seen: Observation) -> [Finding] {
    var findings: [Finding] = []
    if seen.isRaised(.corrupt) {
      let names = list(seen.suspects.map(\.title))
      findings.append(
        Finding(
          .corruptAlarm, .unhealthy, of: seen.suspects.count == 1 ? names : nil,
          "the members' data differ (alarm CORRUPT\(names.isEmpty ? "" : " for \(names)"))",
          remedy: Remedy.differingData(at: seen.reached.compactMap(\.revision).min())))
    }
    if seen.isRaised(.nospace) {
      let text = "a database is full (alarm NOSPACE), so nothing can be written"
      findings.append(
        makingRoom(Finding(.noSpaceAlarm, .unhealthy, of: seen.fullest?.name, text, seen.fullest?.share), seen))
    }
    return findings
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
    if seen.isFilledByKeys {
      finding.remedy = SpaceRepair.keysRemedy(seen.contents)
      finding.commands = ["du"]
    } else if let learner = SpaceRepair.fullLearners(seen).first {
      finding.remedy = SpaceRepair.learnerRemedy(learner, seen)
      finding.commands = ["member remove \(seen.word(for: learner))", "fix nospace"]
    } else {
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
        remedy: "give them back to the disk; each member in turn serves no clients meanwhile",
        run: [seen.defragmentation])
    ]
  }

  static func history(_ seen: Observation, _ study: Study) -> [Finding] {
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
        run: ["compaction \(revision - kept) --physical \(SpaceRepair.timeoutFlag)", seen.defragmentation])
    ]
  }

  static func hotKey(_ seen: Observation, _ study: Study) -> [Finding] {
    guard let churn = study.churn, churn.allChanges >= 20, churn.changes * 2 > churn.allChanges else { return [] }
    return [
      Finding(
        .hotKey, .note, "\(churn.changes) of the last \(churn.allChanges) changes were to \(text(ofKey: churn.key))",
        .init(Double(churn.changes) / Double(churn.allChanges) * 100, limit: 50, "percent"),
        remedy: "see whether its writer needs to write so often: each value is kept until a compaction",
        run: ["hotkeys"])
    ]
  }

  static func leases(_ seen: Observation, _ study: Study) -> [Finding] {
    guard let leases = study.leases, leases.count > Limits.leases, leases.withoutKeys * 4 > leases.sampled * 3
    else { return [] }
    return [
      Finding(
        .leaseLeak, .warning,
        "there are \(leases.count) leases, and \(leases.withoutKeys) of \(leases.sampled) in a sample have no keys",
        .init(Double(leases.count), limit: Double(Limits.leases), "leases"),
        remedy: "a client grants leases and doesn't revoke them; their time to live may tell which. They end by "
          + "themselves once it stops",
        run: ["lease list -l"])
    ]
  }

  static func watchers(_ seen: Observation, _ study: Study) -> [Finding] {
    seen.reached.compactMap { probe in
      guard let count = probe.metrics?[.watchers], count > Limits.watchers else { return nil }
      let most = seen.reached.filter { $0.id != probe.id }.compactMap { $0.metrics?[.watchers] }.max()
      let added = study.growth(of: probe)?[.watchers] ?? 0
      let isGrowing = added > 10 * study.seconds
      return Finding(
        .watcherLeak, isGrowing || most.map { count > 4 * $0 } == true ? .warning : .note, of: probe.name,
        "\(probe.name) has \(Int64(figure: count)) watchers"
          + (most.map { ", and the others at most \(Int64(figure: $0))" } ?? "")
          + (isGrowing ? "; \(Int64(figure: added)) came in \(span(study.seconds))" : ""),
        .init(count, limit: Limits.watchers, "watchers"),
        remedy: "look among its clients for one that doesn't cancel its watches; they end with its connection")
    }
  }
}

extension Observation {
  package var fullest: Probe? { reached.filter { $0.fullness != nil }.max { $0.fullness! < $1.fullness! } }

  package var isShortOfSpace: Bool { isRaised(.nospace) || fullest?.fullness ?? 0 >= Limits.quotaWarning }

  /// True if the current keys alone take so much that no compaction makes lasting room.
  fileprivate var isFilledByKeys: Bool {
    guard let probe = fullest, let quota = probe.quota else { return false }
    let hasNoHistory = probe.number(.compactedRevision).map { $0 == probe.revision } ?? false
    return contents?.bytes ?? 0 > quota / 2
      || hasNoHistory && Double(probe.sizeInUse ?? 0) >= Double(quota) * Limits.quotaWarning
  }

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

  fileprivate var defragmentation: String {
    let reachesAll = members.allSatisfy { member in !member.isLearner && reached.contains { $0.id == member.id } }
    return "defrag \(reachesAll && reached.contains { !$0.isGiven } ? "--cluster " : "")\(SpaceRepair.timeoutFlag)"
  }
}

extension Probe {
  fileprivate var share: Finding.Measure? {
    fullness.map {
      .init($0 * 100, limit: ($0 >= Limits.quotaFault ? Limits.quotaFault : Limits.quotaWarning) * 100, "percent")
    }
  }
}
