/// Notices that the database file is gone, without a look at the disk for each write.
///
/// The file must be missing twice in a row. Someone who deletes the whole directory must not find a new file in it.
struct MissingCheckpointDetector {
  private static let interval = Duration.seconds(1)

  private var nextLook = Duration.zero
  private var wasMissing = false

  /// - Parameter isMissing: looks at the disk.
  mutating func detects(now: Duration, isMissing: () -> Bool) -> Bool {
    guard now >= nextLook else { return false }
    nextLook = now + Self.interval
    let wasMissingBefore = wasMissing
    wasMissing = isMissing()
    return wasMissingBefore && wasMissing
  }
}
