/// Triggers a checkpoint some time after a change, so that backups of the database file are recent even if few writes
/// arrive.
struct CheckpointTimer {
  private static let shortestDelay = Duration.seconds(5)
  private static let longestRetryDelay = Duration.seconds(300)
  /// Limits the average write rate to under 9 GB a day, because each checkpoint rewrites the whole file.
  private static let bytesPerSecond = 100_000

  private var waitingSince: Duration?

  /// Returns whether the timer has run out. It runs only while changes are unsaved or the last checkpoint has failed.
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
    // A failing attempt may fill the disk while it runs, so wait 100 times as long as the last attempt took.
    return min(last.duration * 100, longestRetryDelay)
  }
}
