/// What the attempts to connect to one endpoint have shown so far.
struct DialHistory {
  /// How long a failure stays the reported reason during a retry. It covers the longest backoff and a slow handshake.
  private static let failureLifetime = Duration.seconds(3)

  private var lastFailure: (reason: ConnectionFailure, time: ContinuousClock.Instant)?
  /// The reason to give if the attempt in progress gets no response.
  private var timeoutFailure: ConnectionFailure?

  mutating func dialled(timeoutFailure: ConnectionFailure) {
    self.timeoutFailure = timeoutFailure
    if lastFailure?.reason.kind == .refused { lastFailure = nil }  // The port accepts connections now.
  }

  mutating func failed(_ reason: ConnectionFailure, at time: ContinuousClock.Instant) {
    lastFailure = (reason, time)
    timeoutFailure = nil
  }

  /// Why there is no connection. A recent failure takes precedence over a timeout, because a caller's deadline may pass
  /// just after a retry has begun, before the server could have responded.
  func failure(at time: ContinuousClock.Instant) -> ConnectionFailure? {
    if let lastFailure, time - lastFailure.time < Self.failureLifetime { return lastFailure.reason }
    return timeoutFailure ?? lastFailure?.reason
  }
}
