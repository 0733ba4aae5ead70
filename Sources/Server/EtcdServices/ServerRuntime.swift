import EtcdServer
import GRPCWire
import NIOCore
import NIOPosix
import Platform
import Synchronization

/// The clock and the threads of a server. While there is only one client connection, writes are committed directly on
/// its event loop, which saves two thread switches per write:
///
///     one connection        event loop      read | write, sync, apply | answer
///     several               event loops     read | read | read          answer | …
///                           commit thread         write, sync, apply
///
/// An event loop that waits for the disk can't accept connections, so the commit thread takes over if the disk is slow.
/// A write that takes long to apply also goes to the commit thread.
public final class ServerRuntime: NodeRuntime {
  private let threads: any NodeRuntime
  private let connections: OpenConnections
  /// The time until which the disk counts as slow.
  private let slowUntil = Mutex(Duration.zero)
  private let isCommittingOnLoop = Atomic(false)

  private static let slowCommitThreshold = Duration.milliseconds(10)
  private static let slowPeriod = Duration.seconds(10)

  /// The thread that commits writes. A dispatch queue would move between threads. malloc keeps a heap per thread, and
  /// each of those heaps would grow to the size of the uncompacted history.
  private static let commitThread = try? ThreadPool.reserveThread()

  public init(_ connections: OpenConnections, on threads: any NodeRuntime = SystemRuntime()) {
    self.connections = connections
    self.threads = threads
  }

  public var now: Duration { threads.now }

  public func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) { threads.after(delay, work) }

  public func runOnCallersLoop(_ work: @escaping @Sendable () -> Void) -> Bool {
    guard let loop = MultiThreadedEventLoopGroup.currentEventLoop else { return false }
    loop.execute(work)
    return true
  }

  public var commitMustYield: Bool { isCommittingOnLoop.load(ordering: .relaxed) }

  public func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) {
    guard lane == .commit, let commitThread = Self.commitThread else { return threads.run(on: lane, work) }
    // Commit on the event loop only if its stack can hold deeply nested entries, no commit is already running there,
    // the caller is on the only connection's loop, and the disk hasn't been slow recently.
    guard ThreadStack.isDefaultLarge, !isCommittingOnLoop.load(ordering: .relaxed),
      let loop = connections.onlyLoop, loop.inEventLoop, now >= slowUntil.withLock({ $0 })
    else { return commitThread.submit(work) }
    // Defer the work, so that all requests that the loop has just read join the same batch.
    loop.execute { [self] in
      let begun = now
      isCommittingOnLoop.store(true, ordering: .relaxed)
      work()
      isCommittingOnLoop.store(false, ordering: .relaxed)
      let ended = now
      if ended - begun > Self.slowCommitThreshold { slowUntil.withLock { $0 = ended + Self.slowPeriod } }
    }
  }
}
