import EtcdServer
import GRPCWire
import NIOCore
import NIOPosix
import Platform
import Synchronization

/// The clock and the threads of a server. While there is only one connection, its event loop commits the client's writes
/// by itself, which saves each write two changes of threads:
///
///     one connection        event loop      read | write, sync, apply | answer
///     several               event loops     read | read | read          answer | …
///                           commit thread         write, sync, apply
///
/// An event loop that waits for the disk can't accept connections, so the commit thread takes over if the disk is slow.
/// It also applies every long write.
public final class ServerRuntime: NodeRuntime {
  private let threads: any NodeRuntime
  private let connections: OpenConnections
  /// The disk counts as slow until then.
  private let slowUntil = Mutex(Duration.zero)
  private let isCommittingOnLoop = Atomic(false)

  private static let slowCommit = Duration.milliseconds(10)
  private static let slowPeriod = Duration.seconds(10)

  /// Not a dispatch queue, which moves from thread to thread. malloc has a heap for each of them, and each heap would in
  /// turn grow to the size of the history between two compactions.
  private static let commitThread = try? ThreadPool()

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
    // Entries from etcd may be nested too deeply for a small stack.
    guard ThreadStack.isDefaultLarge, !commitMustYield, let loop = connections.onlyLoop, loop.inEventLoop,
      now >= slowUntil.withLock({ $0 })
    else { return commitThread.submit(work) }
    // Runs once everything that the loop has read is in the batch.
    loop.execute { [self] in
      let begun = now
      isCommittingOnLoop.store(true, ordering: .relaxed)
      work()
      isCommittingOnLoop.store(false, ordering: .relaxed)
      let ended = now
      if ended - begun > Self.slowCommit { slowUntil.withLock { $0 = ended + Self.slowPeriod } }
    }
  }
}
