import GRPCWire
import NIOCore
import NIOPosix

/// Shares an event loop between its watches and its other calls. A write can wake thousands of watches. They pause now and
/// then, so that the next write can be on its way to the disk while they continue.
final class WatchTurns {
  /// About a quarter of a millisecond.
  private static let responsesPerTurn = 256
  /// After a quiet time the next write is probably far off, and pauses would only delay the events.
  private static let quiet = (time: TimeAmount.milliseconds(10), responses: 1024)
  nonisolated(unsafe) private static let current = ThreadSpecificVariable<WatchTurns>()

  private let loop: any EventLoop
  /// The responses left in this turn, and when a turn was last used up.
  private var room = responsesPerTurn
  private var lastFull = NIODeadline.distantPast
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
    if room == 0, !isPausing {
      let now = NIODeadline.now()
      if now > lastFull + Self.quiet.time { room = Self.quiet.responses }
      lastFull = now
    }
    guard room > 0 else { return false }
    room -= 1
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
    (room, isPausing) = (Self.responsesPerTurn, false)
    while room > 0, let resume = waiting.popFirst() { resume() }
    if !waiting.isEmpty { pause() }
  }
}
