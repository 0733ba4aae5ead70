import NIOCore

/// Sizes the streams' receive windows.
///
/// At most one window of data can arrive in a round trip, so a distant server needs a large window. On a slow link,
/// however, other calls wait behind everything that is in flight. A client therefore sets each stream's window to the
/// amount of data that the stream receives in one second, within a memory budget.
///
/// A server's windows have a fixed size, because requests are small and clients are many.
extension ConnectionCodec {
  /// Limits a window's growth in one step, because a short burst can arrive much faster than the sustained rate.
  private static var maxGrowthFactor: Int { 4 }

  /// Lets the peer send more, if the consumer has made enough room.
  mutating func updateWindow(of stream: Stream) {
    if let rate = stream.arrivalRate.bytesPerSecond { resizeWindow(of: stream, toward: rate) }
    if let increment = stream.receiveWindow.grant() { output.writeWindowUpdate(stream.id, increment: increment) }
  }

  private func resizeWindow(of stream: Stream, toward wanted: Int) {
    let window = stream.receiveWindow
    // Don't grow the window while the consumer is the bottleneck, because that would only use more memory.
    if wanted > window.capacity, window.unconsumed > window.capacity / 2 { return }
    stream.arrivalRate.bytesPerSecond = nil  // Use each measurement only once.
    stream.receiveWindow.capacity = permittedWindow(min(wanted, Self.maxGrowthFactor * window.capacity), for: stream.id)
  }

  /// Clamps a window between the default size and half of the budget that the other streams' enlarged windows leave. No
  /// stream may take the whole budget, because a watch keeps its window even while it is idle.
  func permittedWindow(_ wanted: Int, for id: UInt32) -> Int {
    guard wanted > limits.streamWindow else { return limits.streamWindow }
    var remaining = limits.windowBudget
    for other in streams.values where other.id != id && other.receiveWindow.committed > limits.streamWindow {
      remaining -= other.receiveWindow.committed
    }
    return max(limits.streamWindow, min(wanted, remaining / 2))
  }
}
