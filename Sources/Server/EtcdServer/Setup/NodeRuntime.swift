import Dispatch
import Platform

/// The clock and the threads of a node. A simulation has its own clock, and runs everything on one thread.
public protocol NodeRuntime: AnyObject, Sendable {
  /// The time by a monotonic clock.
  var now: Duration { get }

  /// Runs work after a delay. It can't be cancelled.
  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void)

  /// Queues work on a lane, and returns at once. Each lane is serial, except for `reads` and `passwords`.
  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void)

  /// Schedules non-blocking work on the calling event loop, to run after the loop has read its pending input.
  /// - Returns: false, without running the work, if the caller isn't on an event loop.
  func runOnCallersLoop(_ work: @escaping @Sendable () -> Void) -> Bool

  /// Whether the `commit` lane is running on a thread that has other work, such as an event loop. If so, the replicator
  /// must give up the thread after each batch, and before a long write.
  var commitMustYield: Bool { get }
}

extension NodeRuntime {
  public func runOnCallersLoop(_ work: @escaping @Sendable () -> Void) -> Bool { false }
  public var commitMustYield: Bool { false }
}

/// The node's work queues. Each kind of work has its own lane, so that it never waits for another kind.
public enum NodeLane: Int, CaseIterable, Sendable {
  /// Consensus, and writing the log.
  case commit
  /// Writing checkpoints.
  case checkpoint
  /// Removing compacted revisions.
  case sweep
  /// Long reads, in parallel.
  case reads
  /// Hashing passwords and signing tokens, in parallel. Each takes some 50 ms.
  case passwords
}

/// The runtime that uses the system's clock and Dispatch queues. Like Go's clock, this one stops while the machine
/// sleeps, so that leases don't expire meanwhile.
public final class SystemRuntime: NodeRuntime {
  private let start = SuspendingClock.now
  private let queues: [DispatchQueue]
  /// Replaces the commit queue if Dispatch's threads have small stacks, because log entries from etcd may contain
  /// deeply nested transactions. It is also nil if the system has refused the thread.
  private let commitThread = ThreadStack.isDefaultLarge ? nil : try? ThreadPool.reserveThread()

  public init() {
    queues = NodeLane.allCases.map { lane in
      switch lane {
      case .commit: DispatchQueue(label: "etch.commit", qos: .userInitiated)
      case .checkpoint: DispatchQueue(label: "etch.checkpoint", qos: .utility)
      case .sweep: DispatchQueue(label: "etch.sweep", qos: .utility)
      case .reads: DispatchQueue(label: "etch.reads", qos: .userInitiated, attributes: .concurrent)
      case .passwords: DispatchQueue(label: "etch.passwords", qos: .userInitiated, attributes: .concurrent)
      }
    }
  }

  public var now: Duration { start.duration(to: .now) }

  public func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) {
    DispatchQueue.global().asyncAfter(deadline: .now() + DispatchTimeInterval(delay), execute: work)
  }

  public func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) {
    if lane == .commit, let commitThread { return commitThread.submit(work) }
    queues[lane.rawValue].async(execute: work)
  }
}

extension DispatchTimeInterval {
  /// Converts a duration. A negative one becomes 0, and one that is too long for a timer its maximum.
  init(_ duration: Duration) {
    let longest = Duration.nanoseconds(Int.max / 4)  // Leaves room to add the current time without overflow.
    let (seconds, attoseconds) = max(min(duration, longest), .zero).components
    self = .nanoseconds(Int(seconds) * 1_000_000_000 + Int(attoseconds / 1_000_000_000))
  }
}
