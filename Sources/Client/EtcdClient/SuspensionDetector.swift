/// Notices that the process was suspended, as by Ctrl-Z, because a timer fires late.
struct SuspensionDetector {
  private static let tolerance = Duration.seconds(2)
  /// The time to read what has arrived during a suspension.
  private static let backlogTime = Duration.seconds(1)

  private var expectedWakeUp: ContinuousClock.Instant?
  private var backlogEnd: ContinuousClock.Instant?

  mutating func expectWakeUp(after interval: Duration) { expectedWakeUp = .now + interval }

  mutating func didWakeUp() {
    _ = isReadingBacklog()
    expectedWakeUp = nil
  }

  /// True for a moment after a suspension, even if the timer has yet to fire.
  mutating func isReadingBacklog() -> Bool {
    let now = ContinuousClock.now
    if let expected = expectedWakeUp, now - expected > Self.tolerance {
      expectedWakeUp = nil
      backlogEnd = now + Self.backlogTime
    }
    return backlogEnd.map { now < $0 } ?? false
  }
}
