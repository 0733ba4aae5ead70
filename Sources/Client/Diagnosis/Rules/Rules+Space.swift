import EtcdAPI
import GoText

extension Rules {
  /// The suggested compaction keeps a tenth of the history, but no more than this.
  private static let keptRevisionsMax: Int64 = 10_000
  /// If current keys use this fraction of the quota, the remedy says that compaction won't free their space.
  private static let notableKeysShare = 0.5

  static func fullDatabase(_ observation: Observation) -> [Finding] {
    guard observation.isRaised(.nospace) else { return [] }
    let fullest = observation.fullest
    if SpaceRepair.needsOnlyDisarming(observation), let usage = fullest?.quotaUsage {
      let percent = whole((usage * 100).rounded(.up))
      return [
        Finding(
          .noSpaceAlarm, .unhealthy, of: fullest,
          """
          nothing can be written because the NOSPACE alarm is still raised, although no database uses more than \
          \(percent)% of its quota
          """,
          fullest?.quotaMeasure, remedy: "disarm the alarm; no history needs to be compacted",
          run: [SpaceRepair.command])
      ]
    }
    let finding = Finding(
      .noSpaceAlarm, .unhealthy, of: fullest, "a database is full (alarm NOSPACE), so nothing can be written",
      fullest?.quotaMeasure)
    return [addingSpaceRemedy(to: finding, observation)]
  }

  static func differingQuotas(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    let quotas = observation.reached.compactMap(\.quota)
    guard let smallest = quotas.min(), let largest = quotas.max(),
      Double(smallest) < Double(largest) * Limits.similarQuotas,
      let probe = observation.reached.first(where: { $0.quota == smallest })
    else { return [] }
    return [
      Finding(
        .quotasDiffer, .warning, of: probe,
        """
        the quota of \(probe.name) is \(sizeText(smallest)), but another member's is \(sizeText(largest)); the whole \
        cluster stops accepting writes when the smallest quota is reached
        """,
        remedy: "set the same --quota-backend-bytes on all members")
    ]
  }

  static func quotaUsage(_ observation: Observation) -> [Finding] {
    guard !observation.isRaised(.nospace), let probe = observation.fullest, let usage = probe.quotaUsage else {
      return []
    }
    var text = "the database of \(probe.name) has reached \(whole(usage * 100))% of its quota"
    let others = observation.reached.compactMap { other -> String? in
      guard other.id != probe.id, let usage = other.quotaUsage, usage >= Limits.quotaWarning else { return nil }
      return "\(other.name) \(whole(usage * 100))%"
    }
    if !others.isEmpty { text += " (\(list(others)))" }
    let secondsLeft = observation.secondsToQuota(of: probe)
    if let secondsLeft { text += ", and at its current growth rate will be full in \(durationText(secondsLeft))" }
    if usage >= Limits.quotaWarning {
      let severity: Finding.Severity = usage >= Limits.quotaCritical ? .degraded : .warning
      return [addingSpaceRemedy(to: Finding(.quota, severity, of: probe, text, probe.quotaMeasure), observation)]
    }
    guard usage >= Limits.quotaForecast, let secondsLeft, secondsLeft < Limits.timeToQuota else { return [] }
    return [
      Finding(
        .quota, .warning, of: probe, text, .init(secondsLeft, limit: Limits.timeToQuota, "seconds"),
        remedy: "find the client that writes the most, compact more often, or raise --quota-backend-bytes",
        run: ["hotkeys"])
    ]
  }

  private static func addingSpaceRemedy(to finding: Finding, _ observation: Observation) -> Finding {
    var finding = finding
    var remedy: String
    let unreachable = observation.probes(.unreachable, .unknown).map(\.name)
    if let quotaRemedy = SpaceRepair.quotaRemedy(observation) {
      remedy = quotaRemedy
    } else if observation.keysShareOfQuota >= Limits.quotaWarning {
      remedy = SpaceRepair.keysRemedy(observation.contents)
      finding.commands = ["du"]
    } else if let learner = SpaceRepair.fullLearners(observation).first {
      remedy = SpaceRepair.learnerRemedy(learner, observation)
      finding.commands = ["member remove \(observation.commandArgument(for: learner))", SpaceRepair.command]
    } else if !unreachable.isEmpty {
      remedy = """
        use `fix nospace` to free space. It also needs to reach \(proseList(unreachable)), so pass an address for each \
        member with --endpoints
        """
    } else {
      remedy = "compact the history and defragment the members to free space"
      if observation.keysShareOfQuota >= notableKeysShare, let largest = observation.contents?.largest {
        remedy += ". Current keys will still use at least half of the quota: \(largest)"
      }
      finding.commands = [SpaceRepair.command]
    }
    if finding.code == .noSpaceAlarm, let advice = observation.compactionAdvice { remedy += ". Then \(advice)" }
    // Tell the user to wait, because two members must not be defragmented at the same time.
    let busy = observation.defragmentingProbes.map(\.name)
    if !busy.isEmpty { remedy = "first wait for \(proseList(busy)) to finish defragmenting. Next step: \(remedy)" }
    let senders = observation.probesSendingBackups.map(\.name)
    if !senders.isEmpty, busy.isEmpty {
      remedy = "first wait for the backup from \(proseList(senders)) to finish, or stop it. Next step: \(remedy)"
    }
    finding.remedy = remedy
    return finding
  }

  static func fragmentation(_ observation: Observation) -> [Finding] {
    // The finding about the quota already suggests defragmenting.
    if observation.isShortOfSpace { return [] }
    let fragmented = observation.reached.compactMap { probe -> (probe: Probe, size: Int64, used: Int64)? in
      guard let size = probe.size, let used = probe.sizeInUse else { return nil }
      guard size > Limits.fragmentedSize, used > 0, used < size / 2 else { return nil }
      return (probe, size, used)
    }
    guard let (probe, size, used) = fragmented.max(of: { $0.size - $0.used }) else { return [] }
    var text =
      "the database of \(probe.name) is fragmented: \(sizeText(size - used)) of its \(sizeText(size)) is unused"
    let others = fragmented.filter { $0.probe.id != probe.id }.map(\.probe.name)
    if !others.isEmpty { text += ". More than half of the database is also unused on \(proseList(others))" }
    let percentFree = 100 - Double(used) / Double(size) * 100
    var finding = Finding(.fragmentation, .warning, of: probe, text, .init(percentFree, limit: 50, "percent"))
    finding.commands = observation.defragmentationCommands
    if finding.commands.isEmpty {
      finding.remedy = """
        once all members are healthy and reachable, and no backup is running, use `defrag --rolling` to reclaim the \
        disk space
        """
    } else {
      finding.remedy = """
        defragment the members to reclaim the disk space. Each member is unavailable while it is defragmented, and \
        needs \(sizeText(used)) of free disk space
        """
    }
    return [finding]
  }

  static func history(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    guard let (probe, revisions) = observation.uncompactedRevisions, let revision = probe.revision,
      let used = probe.sizeInUse,
      let keyCount = probe.number(.keys), let compactedRevision = probe.number(.compactedRevision)
    else { return [] }
    var keys = keyCount == 1 ? "1 key" : "\(keyCount) keys"
    if let contents = observation.contents, contents.isComplete {
      keys += " with a current size of \(sizeText(contents.bytes))"
    }
    let problem = compactedRevision > 0 ? "has not been compacted for more than a day" : "was never compacted"
    let revisionsPerKey = Double(revisions) / Double(max(1, keyCount))
    let kept = min(revisions / 10, keptRevisionsMax)
    let compaction: SuggestedCommand = "compaction \(revision - kept) --physical \(syntax: SpaceRepair.timeoutFlag)"
    return [
      Finding(
        .uncompactedHistory, .warning,
        "the history \(problem): \(revisions) revisions take up \(sizeText(used)), but the store has only \(keys)",
        .init(revisionsPerKey, limit: Double(Limits.revisionsPerKey), "revisions per key"),
        remedy: """
          enable automatic compaction with --auto-compaction-retention. To free space now, discard all but the last \
          \(kept) revisions
          """,
        run: [compaction] + observation.defragmentationCommands)
    ]
  }
}

extension Probe {
  fileprivate var quotaMeasure: Finding.Measure? {
    guard let quotaUsage else { return nil }
    let limit = quotaUsage >= Limits.quotaCritical ? Limits.quotaCritical : Limits.quotaWarning
    return .percent(fromFraction: quotaUsage, limit: limit)
  }
}
