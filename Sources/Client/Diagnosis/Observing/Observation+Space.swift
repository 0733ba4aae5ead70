import Essentials
import EtcdAPI

extension Observation {
  /// The member that uses the largest fraction of its quota.
  package var fullest: Probe? {
    guard let highest = reached.compactMap(\.quotaUsage).max() else { return nil }
    return reached.first { $0.quotaUsage == highest }
  }

  /// The members with a clearly smaller quota than the largest, and that largest quota. Nil if there are no such
  /// members, or if even the largest quota is nearly used up.
  var undersizedQuotas: (names: [String], sufficient: Int64)? {
    guard let largest = reached.compactMap(\.quota).max(), let size = reached.compactMap(\.size).max(),
      Double(size) < Double(largest) * Limits.quotaWarning
    else { return nil }
    let names = reached.filter { Double($0.quota ?? largest) < Double(largest) * Limits.similarQuotas }.map(\.name)
    return names.isEmpty ? nil : (names, largest)
  }

  package var isShortOfSpace: Bool {
    isRaised(.nospace) || reached.compactMap(\.quotaUsage).contains { $0 >= Limits.quotaWarning }
  }

  /// The etch member that refuses writes because its memory is full.
  package var memberWithFullMemory: Probe? {
    reached.first { $0.status?.errors.contains(where: \.saysMemoryIsFull) == true }
  }

  /// True if an etch member's memory is full or nearly so. Deleting keys frees next to nothing until a compaction.
  package var isShortOfMemory: Bool {
    memberWithFullMemory != nil
      || reached.contains { probe in
        guard let used = probe.metrics?[.storeMemory], let limit = probe.metrics?[.storeMemoryLimit] else {
          return false
        }
        return limit > 0 && used >= limit * Limits.quotaWarning
      }
  }

  /// The fraction of the quota that current keys and values use; 0 if they weren't measured.
  var keysShareOfQuota: Double {
    guard let contents, let quota = fullest?.quota else { return 0 }
    return Double(contents.bytes) / Double(quota)
  }

  /// The number of revisions that a member keeps, if there are many and nothing seems to compact them.
  var uncompactedRevisions: (probe: Probe, count: Int64)? {
    guard let probe = serving.first(where: { $0.metrics != nil }), let compacted = probe.number(.compactedRevision),
      let revision = probe.revision, let keys = probe.number(.keys), let used = probe.sizeInUse,
      used > Limits.historySize
    else { return nil }
    let wasNeverCompacted = compacted <= 0
    guard wasNeverCompacted || isCompactionOverdue(at: probe) else { return nil }
    let count = revision - max(0, compacted)
    guard count > keys * Limits.revisionsPerKey else { return nil }
    return (probe, count)
  }

  private func isCompactionOverdue(at probe: Probe) -> Bool {
    // Count from the member's start at the earliest, because a restart resets the time of the last compaction.
    let times = [probe.metrics?[.compactionTime], probe.startTime].compactMap(\.self)
    guard let latest = times.max(), latest > 0 else { return false }
    return time.timeIntervalSince1970 - latest > secondsPerDay
  }

  /// Extrapolates the database's growth during the sampling window; nil if it didn't grow, or is already full.
  func secondsToQuota(of probe: Probe) -> Double? {
    guard let window, let initialSize = window.initialProbe(for: probe)?.size, let size = probe.size,
      let quota = probe.quota, size > initialSize, quota > size
    else { return nil }
    return Double(quota - size) / Double(size - initialSize) * window.seconds
  }

  /// Advice to enable automatic compaction; nil if something, such as Kubernetes, has already compacted the history.
  package var compactionAdvice: String? {
    if reached.contains(where: { ($0.number(.compactedRevision) ?? 0) > 0 }) { return nil }
    return "set --auto-compaction-retention on every member, or the history will fill the database again"
  }
}

extension Probe {
  /// True if this is an etch member whose memory would be full even without any history.
  var staysFullAfterCompaction: Bool {
    guard let used = metrics?[.storeMemory], let history = metrics?[.storeHistory],
      let limit = metrics?[.storeMemoryLimit]
    else { return false }
    return limit > 0 && used - history >= limit
  }
}

extension String {
  /// For an error in a member's status, which is only text.
  var saysMemoryIsFull: Bool { EtcdError(.resourceExhausted, self).isMemoryFull }
}
