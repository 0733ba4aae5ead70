/// Maps revisions to times. etcd stores no timestamps, so an interactive session samples the newest revision.
///
///     time        10:00:00   :01   :02            10:30:00   :01
///     revision           7     7     9   suspended      40    41
///
///     at 10:00:01     7
///     revision 8      about 10:00:02
///     revision 12     between 10:00:02 and 10:30:00
///     revision 5      unknown, like everything before the first sample
package struct RevisionTimes: Sendable {
  /// A revision that was the newest from `first` until `last`, at least.
  private struct Sample {
    var revision: Int64
    var first: ClockTime
    var last: ClockTime
  }

  /// A day with a new revision every second.
  private static let samplesMax = 86_400
  /// If samples are more than this many seconds apart, a revision's time is uncertain.
  private static let gapMax = 5

  /// Oldest first.
  private var samples: [Sample] = []

  package init() {}

  /// - Parameter revision: the newest revision of any member at `time`.
  package mutating func record(_ revision: Int64, at time: ClockTime) {
    if let latest = samples.last {
      // Ignore a sample from a member that is behind, or from a clock that was set back.
      if revision < latest.revision || time < latest.last { return }
      if revision == latest.revision {
        samples[samples.count - 1].last = time
        return
      }
      if samples.count == Self.samplesMax { samples.removeFirst(Self.samplesMax / 10) }
    }
    samples.append(Sample(revision: revision, first: time, last: time))
  }

  /// True if the time of some revision is known.
  package var hasTimes: Bool { samples.count > 1 }  // Dating a revision takes an earlier sample too.

  /// The newest revision that has been recorded.
  package var newest: Int64? { samples.last?.revision }

  /// The time since which revisions have been recorded.
  package var start: ClockTime? { samples.first?.first }

  /// The newest revision at a time, as far as it is known.
  ///
  /// - Returns: nil if `time` is before ``start``. `lastSeen` is the last sample's time if that is long before `time`.
  package func revision(at time: ClockTime) -> (revision: Int64, lastSeen: ClockTime?)? {
    guard let index = samples.lastIndex(where: { $0.first <= time }) else { return nil }
    let sample = samples[index]
    return (sample.revision, time - sample.last > Self.gapMax ? sample.last : nil)
  }

  /// The time of a revision in words: `about 15:24:07`. Nil if it isn't known.
  package func text(of revision: Int64) -> String? {
    guard let (before, next) = span(of: revision) else { return nil }
    return next - before > Self.gapMax ? "between \(before) and \(next)" : "about \(next)"
  }

  /// The time since a revision, in its largest unit: `5m`. Nil if it isn't known, or uncertain.
  package func age(of revision: Int64, at now: ClockTime = .now) -> String? {
    guard let (before, next) = span(of: revision), next - before <= Self.gapMax else { return nil }
    let seconds = max(0, now - next)
    let units = [(86_400, "d"), (3600, "h"), (60, "m")]
    for (length, suffix) in units where seconds >= length { return "\(seconds / length)\(suffix)" }
    return "\(seconds)s"
  }

  /// The last time before a revision, and the first at or after it.
  private func span(of revision: Int64) -> (before: ClockTime, next: ClockTime)? {
    guard let index = samples.firstIndex(where: { $0.revision >= revision }), index > 0 else { return nil }
    return (samples[index - 1].last, samples[index].first)
  }
}
