import ShellTerminal

/// Paces a polling loop, and prints the reason for waiting whenever it changes. A short wait prints nothing.
struct WaitProgress {
  private static let minimumTimeBetweenLines = Duration.seconds(2)
  private static let shortestPause = Duration.milliseconds(50)
  private static let longestPause = Duration.seconds(1)

  private let console: Console
  private let start = ContinuousClock.now
  private var printedReason = ""
  private var printedAt = ContinuousClock.now
  private var previousReasonWithoutNumbers = ""

  init(on console: Console) { self.console = console }

  mutating func pause(showing reason: String) async throws {
    // Print a reason only if it lasts for two polls. The comparison ignores numbers, such as a changing lag.
    let reasonWithoutNumbers = reason.filter { !$0.isNumber }
    let persists = reasonWithoutNumbers == previousReasonWithoutNumbers
    previousReasonWithoutNumbers = reasonWithoutNumbers
    if persists, reason != printedReason, .now - printedAt > Self.minimumTimeBetweenLines {
      console.writeErrorLine("waiting: \(reason)")
      printedReason = reason
      printedAt = .now
    }
    // Backing off in proportion to the elapsed time prolongs a wait by about a tenth at most.
    let backoff = (.now - start) / 10
    try await Task.sleep(for: min(Self.shortestPause + backoff, Self.longestPause))
  }
}
