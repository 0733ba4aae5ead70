import CPlatform
import Dispatch

/// Gives recursive code, such as parsers, a stack that is large enough for etch's nesting limits.
///
/// On macOS, the threads of Swift, Dispatch and NIO have only 512 KiB, and no setting changes that. On Linux, their
/// size follows `ulimit -s`. Threads that etch starts itself always have a large stack.
public enum ThreadStack {
  /// The usual default on Linux. In a debug build, the deepest JSON needs about 6 MiB.
  static let largeSize = 8 << 20

  /// Whether the threads that libraries start have a large stack too.
  public static let isDefaultLarge = {
    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    defer { pthread_attr_destroy(&attributes) }
    var size = 0
    pthread_attr_getstacksize(&attributes, &size)
    return size >= largeSize
  }()

  /// Runs code with a large stack, on a new thread if the default stack is small. If that thread can't be started, the
  /// code runs on the current thread.
  public static func withLargeStack<Value>(_ body: () -> Value) -> Value {
    if isDefaultLarge { return body() }
    do { return try runOnNewThread(body) } catch { return body() }
  }

  /// The threads that run all Swift tasks. No lock is needed, because this is set once, before they get any task.
  private nonisolated(unsafe) static var taskThreads: ThreadPool?

  /// Runs all tasks on threads with a large stack. Call this once, before the first task leaves the main thread.
  public static func enlargeForTasks() throws(ResourceShortage) {
    if isDefaultLarge { return }
    // Block signals while creating the threads. They inherit the mask, so signals won't interrupt their system calls.
    var blocked = sigset_t()
    var previous = sigset_t()
    sigfillset(&blocked)
    // Leave synchronous signals unblocked, because only the thread that causes them can handle them.
    for number in [SIGILL, SIGTRAP, SIGABRT, SIGFPE, SIGBUS, SIGSEGV, SIGSYS, SIGPIPE, SIGPROF] {
      sigdelset(&blocked, number)
    }
    pthread_sigmask(SIG_BLOCK, &blocked, &previous)
    defer { pthread_sigmask(SIG_SETMASK, &previous, nil) }
    // Use at least four threads, so that one long job can't delay lease renewals on a machine with few cores.
    taskThreads = try ThreadPool(threadCount: max(4, sysconf(Int32(_SC_NPROCESSORS_ONLN))))
    // Initialize Dispatch now. It opens file descriptors on first use, and crashes if none are available.
    DispatchQueue.global().async {}
    etch_redirect_task_jobs { job, _ in
      let job = unsafeBitCast(job, to: UnownedJob.self)
      // Two zero words are the Swift runtime's generic executor, which belongs to no actor.
      let noActor = unsafeBitCast((0, 0), to: UnownedSerialExecutor.self)
      ThreadStack.taskThreads?.submit { job.runSynchronously(on: noActor) }
    }
  }
}
