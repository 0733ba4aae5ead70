/// Detects from a late timer that the process was suspended, for example by Ctrl-Z.
struct SuspensionDetector {
  private static let tolerance = Duration.seconds(2)
  /// The time to read what has arrived during a suspension.
  private static let backlogTime = Duration.seconds(1)

  private var expectedWakeUp: ContinuousClock.Instant?
  private var backlogEnd: ContinuousClock.Instant?

  mutating func expectWakeUp(after interval: Duration) { expectedWakeUp = .now + interval }

  mutating func didWakeUp() {
    detectSuspension(at: .now)
    expectedWakeUp = nil
  }

  /// True for `backlogTime` after a suspension. It detects the suspension even if the overdue timer has yet to fire.
  mutating func isReadingBacklog() -> Bool {
    let now = ContinuousClock.now
    detectSuspension(at: now)
    guard let backlogEnd else { return false }
    return now < backlogEnd
  }

  private mutating func detectSuspension(at now: ContinuousClock.Instant) {
    guard let expected = expectedWakeUp, now - expected > Self.tolerance else { return }
    expectedWakeUp = nil
    backlogEnd = now + Self.backlogTime
  }
}
