import EtcdServer
import Synchronization

/// A clock that the test sets, and timers that fire when the test says so. All work runs at once, on the caller's
/// thread, so the node does nothing between two requests.
final class SteppedRuntime: NodeRuntime {
  private let state = Mutex<(now: Duration, timers: [@Sendable () -> Void])>((.zero, []))

  /// Lets a test act in the middle of the node's work.
  let whenClockIsRead = Mutex<(@Sendable () -> Void)?>(nil)

  var now: Duration {
    whenClockIsRead.withLock { $0 }?()
    return state.withLock { $0.now }
  }
  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) { state.withLock { $0.timers.append(work) } }
  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) { work() }

  func pass(_ time: Duration) { state.withLock { $0.now += time } }

  func fireTimers() {
    let timers = state.withLock { state in
      defer { state.timers = [] }
      return state.timers
    }
    for timer in timers { timer() }
  }
}
