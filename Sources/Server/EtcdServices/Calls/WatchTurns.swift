import GRPCWire
import NIOCore
import NIOPosix

/// Shares an event loop between its watches and its other calls. A write can wake thousands of watches. They pause now and
/// then, so that the next write can be on its way to the disk while they go on.
final class WatchTurns {
  /// About a quarter of a millisecond.
  private static let responsesPerTurn = 256
  nonisolated(unsafe) private static let current = ThreadSpecificVariable<WatchTurns>()

  private let loop: any EventLoop
  private var sentCount = 0
  private var waiting = CircularBuffer<() -> Void>()
  private var isPausing = false

  private init(_ loop: any EventLoop) { self.loop = loop }

  /// Call it on the loop.
  static func of(_ loop: any EventLoop) -> WatchTurns {
    let turns = current.currentValue ?? WatchTurns(loop)
    current.currentValue = turns
    return turns
  }

  /// Counts a response. Returns false if it has to wait for the next turn.
  func admitResponse() -> Bool {
    guard sentCount < Self.responsesPerTurn else { return false }
    sentCount += 1
    return true
  }

  func wait(then resume: @escaping () -> Void) {
    waiting.append(resume)
    pause()
  }

  private func pause() {
    guard !isPausing else { return }
    isPausing = true
    loop.pause(then: beginTurn)
  }

  private func beginTurn() {
    (sentCount, isPausing) = (0, false)
    while sentCount < Self.responsesPerTurn, let resume = waiting.popFirst() { resume() }
    if !waiting.isEmpty { pause() }
  }
}
