/// Decides when to compact the history automatically, and up to which revision, by etcd's rules
/// (server/etcdserver/api/v3compactor).
///
/// - Periodic: compacts once per period or once per hour, whichever is shorter, up to the revision of one period ago.
///   The first compaction waits for a whole period. The revision is sampled ten times between compactions.
/// - Revision: compacts every 5 minutes, and keeps the configured number of revisions.
///
/// Call ``due(at:revision:)`` after each ``interval``.
struct CompactionSchedule {
  /// The time until the next call of ``due(at:revision:)``.
  let interval: Duration
  private let rule: Rule
  /// Earlier revisions, `interval` apart, oldest first.
  private var sampledRevisions: [Int64]
  private var lastCompactedRevision: Int64 = 0
  private var lastCompactionTime: Duration
  private var isFirstCompaction = true

  private enum Rule {
    case periodic(Duration)
    case revision(Int64)
  }

  /// - Parameters:
  ///   - now: the time by a monotonic clock.
  ///   - revision: the current revision.
  /// - Returns: nil if automatic compaction is off.
  init?(_ mode: AutoCompaction, at now: Duration, revision: Int64) {
    switch mode {
    case .off, .periodic(...Duration.zero), .revision(...0): return nil
    case .periodic(let period):
      rule = .periodic(period)
      interval = Self.compactionInterval(of: period) / 10
    case .revision(let count):
      rule = .revision(count)
      interval = .seconds(300)
    }
    sampledRevisions = [revision]
    lastCompactionTime = now
  }

  /// The time between two compactions: the period, but at most an hour.
  private static func compactionInterval(of period: Duration) -> Duration { min(period, .seconds(3600)) }

  /// The revision to compact at now, if any.
  mutating func due(at now: Duration, revision: Int64) -> Int64? {
    switch rule {
    case .revision(let count):
      let target = revision - count
      return target > 0 && target != lastCompactedRevision ? target : nil
    case .periodic(let period):
      let target = sampledRevisions[0]
      sampledRevisions.append(revision)
      let samplesPerPeriod = Int(period / interval) + 1  // With this many samples, the first is one period old.
      if sampledRevisions.count > samplesPerPeriod { sampledRevisions.removeFirst() }
      let compactionInterval = isFirstCompaction ? period : Self.compactionInterval(of: period)
      guard now - lastCompactionTime >= compactionInterval, target != lastCompactedRevision else { return nil }
      isFirstCompaction = false
      return target
    }
  }

  /// Registers a successful compaction. A failed one is due again after the next interval.
  mutating func completed(_ revision: Int64, at now: Duration) {
    lastCompactedRevision = revision
    lastCompactionTime = now
  }
}
