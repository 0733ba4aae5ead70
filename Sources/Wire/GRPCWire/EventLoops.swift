import NIOCore
import NIOPosix
import Platform
import Dispatch

/// Starts event loops that run until the process ends. It checks for free threads and file descriptors first, because
/// NIO crashes without them.
public enum EventLoops {
  private static let descriptorsPerLoop = 3

  /// Starts one loop, on a thread with a large stack.
  public static func startOne() throws(ResourceShortage) -> any EventLoop {
    try requireDescriptors(descriptorsPerLoop)
    let isRunning = DispatchSemaphore(value: 0)
    // The semaphore orders the write before the read.
    nonisolated(unsafe) var started: (any EventLoop)?
    try startDedicatedThread {
      MultiThreadedEventLoopGroup.withCurrentThreadAsEventLoop { loop in
        started = loop
        isRunning.signal()
      }
    }
    isRunning.wait()
    return started!
  }

  /// Starts loops that share a listener's connections. NIO creates these threads, so their stacks may be small.
  public static func startGroup(count: Int) throws(ResourceShortage) -> any EventLoopGroup {
    try requireDescriptors(descriptorsPerLoop * count)
    try requireThreads(count)
    return MultiThreadedEventLoopGroup(numberOfThreads: count)
  }
}
