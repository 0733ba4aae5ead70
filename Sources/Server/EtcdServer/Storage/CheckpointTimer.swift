/// Decides when time alone calls for a checkpoint: people back up the database file, however little is written.
struct CheckpointTimer {
  private static let shortestDelay = Duration.seconds(5)
  private static let longestRetryDelay = Duration.seconds(300)
  /// Each checkpoint rewrites the whole file. At this rate, they write less than 9 GB a day.
  private static let bytesPerSecond = 100_000

  private var waitingSince: Duration?

  /// Starts the timer if there is a reason for a checkpoint, and tells whether it has run out.
  mutating func hasRunOut(hasChanges: Bool, after last: LastCheckpoint, now: Duration) -> Bool {
    guard hasChanges || last.failure != nil else {
      reset()
      return false
    }
    let start = waitingSince ?? now
    waitingSince = start
    let waited = now - start
    return waited >= Self.shortestDelay && waited >= Self.delay(after: last)
  }

  mutating func reset() { waitingSince = nil }

  private static func delay(after last: LastCheckpoint) -> Duration {
    if last.failure == nil { return .seconds(last.size) / bytesPerSecond }
    // An attempt may take up all free space until it fails, so attempts get only a hundredth of the time.
    return min(last.duration * 100, longestRetryDelay)
  }
}
