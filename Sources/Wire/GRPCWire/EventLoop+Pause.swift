import NIOPosix
import NIOCore

extension EventLoop {
  /// Lets the loop read its sockets before it continues with long work. It does that only when no task is due. Call it
  /// on the loop.
  public func pause(then resume: @escaping () -> Void) {
    PausedWork.of(self).add(resume)
  }
}

/// Resumes one piece of work between two reads of the sockets. With a timer for each, one of them would always be due.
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
    // The timer starts after the tasks that are already queued. It is short, so that the thread polls without sleeping.
    loop.execute { loop.scheduleTask(in: .microseconds(3), self.resumeFirst) }
  }

  private func resumeFirst() {
    // It stays in the queue while it runs, so that pausing again starts no second timer.
    let resume = waiting[waiting.startIndex]
    resume()
    _ = waiting.removeFirst()
    if !waiting.isEmpty { startTimer() }
  }
}
