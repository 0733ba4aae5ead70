import NIOPosix
import NIOCore

extension EventLoop {
  /// Yields during long work, and calls `resume` after the loop has polled its sockets. `execute` isn't enough, because
  /// NIO polls only when no task is due. Must be called on the event loop.
  public func pause(then resume: @escaping () -> Void) {
    PausedWork.of(self).add(resume)
  }
}

/// An event loop's queue of paused work. It resumes one item per poll, using a single timer. With a timer per item,
/// some timer would always be due and the loop would never poll.
private final class PausedWork {
  nonisolated(unsafe) private static let current = ThreadSpecificVariable<PausedWork>()

  private let loop: any EventLoop
  private var waiting = CircularBuffer<() -> Void>()

  private init(_ loop: any EventLoop) { self.loop = loop }

  static func of(_ loop: any EventLoop) -> PausedWork {
    if let work = current.currentValue, work.loop === loop { return work }
    let work = PausedWork(loop)
    current.currentValue = work
    return work
  }

  func add(_ resume: @escaping () -> Void) {
    waiting.append(resume)
    if waiting.count == 1 { startTimer() }
  }

  private func startTimer() {
    let loop = loop.assumeIsolated()
    // Start the timer after the already queued tasks, and keep it short, so that the thread polls without sleeping.
    loop.execute { loop.scheduleTask(in: .microseconds(3), self.resumeFirst) }
  }

  private func resumeFirst() {
    // Keep the item queued while it runs, so that `add` doesn't start a second timer if the item pauses again.
    let resume = waiting[waiting.startIndex]
    resume()
    _ = waiting.removeFirst()
    if !waiting.isEmpty { startTimer() }
  }
}
