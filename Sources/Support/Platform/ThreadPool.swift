import Dispatch
import Synchronization

/// Threads that are started in advance, so that submitting work can't fail. Work begins in the order of submission.
/// When the pool is released, its threads finish the remaining work and end.
public final class ThreadPool: Sendable {
  private final class Queue: Sendable {
    let bodies = Mutex<[ThreadBody]>([])
    /// Signalled once for each body, and at the end once for each thread.
    let wakeUps = DispatchSemaphore(value: 0)

    /// Waits for a work item and runs it. Returns false when the pool has been released and no work remains.
    func runNext() -> Bool {
      wakeUps.wait()
      let body = bodies.withLock { $0.isEmpty ? nil : $0.removeFirst() }
      guard let body else { return false }
      body.run()
      return true
    }
  }

  private let queue = Queue()
  private let threadCount: Int

  public init(threadCount: Int) throws(ResourceShortage) {
    self.threadCount = threadCount
    for _ in 0..<threadCount {
      try startDedicatedThread { [queue] in
        while queue.runNext() {}
      }
    }
  }

  /// Creates a pool of one thread. Use it for later work that couldn't handle a failure to start a thread.
  public static func reserveThread() throws(ResourceShortage) -> ThreadPool { try ThreadPool(threadCount: 1) }

  deinit {
    for _ in 0..<threadCount { queue.wakeUps.signal() }
  }

  public func submit(_ work: sending @escaping () -> Void) {
    let body = ThreadBody(work)
    queue.bodies.withLock { $0.append(body) }
    queue.wakeUps.signal()
  }
}
