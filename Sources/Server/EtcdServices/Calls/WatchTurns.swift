import GRPCWire
import NIOCore
import NIOPosix

/// Keeps watches from monopolising an event loop. One write can wake thousands of watches, so their responses are sent
/// in turns. Between turns, the loop serves other calls, such as the next write.
final class WatchTurns {
  /// Sending this many responses takes about a quarter of a millisecond.
  private static let responsesPerTurn = 256
  /// A turn that runs out is extended by `extraResponses` if no other turn has run out within this period. After such a
  /// quiet period, no other write is likely to be waiting.
  private static let quietPeriod = TimeAmount.milliseconds(10)
  private static let extraResponses = 1024
  nonisolated(unsafe) private static let current = ThreadSpecificVariable<WatchTurns>()

  private let loop: any EventLoop
  private var responsesLeft = responsesPerTurn
  private var lastExhausted = NIODeadline.distantPast
  private var waiting = CircularBuffer<() -> Void>()
  private var isPausing = false

  private init(_ loop: any EventLoop) { self.loop = loop }

  /// Returns the event loop's shared instance. Must be called on that loop.
  static func of(_ loop: any EventLoop) -> WatchTurns {
    let turns = current.currentValue ?? WatchTurns(loop)
    current.currentValue = turns
    return turns
  }

  /// Counts a response. Returns false if it has to wait for the next turn.
  func admitResponse() -> Bool {
    if responsesLeft == 0, !isPausing {
      let now = NIODeadline.now()
      if now > lastExhausted + Self.quietPeriod { responsesLeft = Self.extraResponses }
      lastExhausted = now
    }
    guard responsesLeft > 0 else { return false }
    responsesLeft -= 1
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
    responsesLeft = Self.responsesPerTurn
    isPausing = false
    while responsesLeft > 0, let resume = waiting.popFirst() { resume() }
    if !waiting.isEmpty { pause() }
  }
}
