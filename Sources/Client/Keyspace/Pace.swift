import EtcdAPI

/// The number of bytes to read or write at once. It adapts to the link's speed, so that a call takes under a second.
struct Pace: Sendable {
  static let bounds = (16 << 10)...(4 << 20)
  private static let targetDuration = Duration.milliseconds(700)
  private static let growthFactorMax = 4.0

  private(set) var bytes = 256 << 10

  mutating func learn(that size: Int, took time: Duration) {
    // Ignore a small call, because its duration reflects the link's latency and not its bandwidth.
    guard size >= bytes / 2 else { return }
    let bytesInTargetDuration =
      Double(size) * min(Self.growthFactorMax, Self.targetDuration / max(time, .microseconds(1)))
    bytes = min(max(Int(bytesInTargetDuration), Self.bounds.lowerBound), Self.bounds.upperBound)
  }

  /// Shrinks the size by a fixed factor, because a timeout doesn't show how slow the link is.
  mutating func learn(thatTimedOut size: Int) { bytes = max(min(bytes, size) / 4, Self.bounds.lowerBound) }
}

extension Etcd {
  /// True if a read has run out of time although the cluster answers, so that a smaller one may succeed.
  func suggestsSmallerRead(after error: EtcdError) async -> Bool {
    guard error.code == .deadlineExceeded else { return false }
    let limit = min(CommandTimeout.current ?? .seconds(2), .seconds(2))
    return await CommandTimeout.$current.withValue(limit) { try? await currentRevision() } != nil
  }
}
