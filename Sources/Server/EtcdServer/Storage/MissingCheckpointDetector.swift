/// Detects that the database file is gone, checking the disk at most once per second.
///
/// The file must be missing twice in a row, so that it isn't recreated while someone is deleting the whole directory.
struct MissingCheckpointDetector {
  private static let interval = Duration.seconds(1)

  private var nextCheck = Duration.zero
  private var wasMissing = false

  /// - Parameter isMissing: checks the disk for the file.
  mutating func detects(now: Duration, isMissing: () -> Bool) -> Bool {
    guard now >= nextCheck else { return false }
    nextCheck = now + Self.interval
    let wasMissingBefore = wasMissing
    wasMissing = isMissing()
    return wasMissingBefore && wasMissing
  }
}
