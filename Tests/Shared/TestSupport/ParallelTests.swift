import Foundation
import Synchronization

/// Prepares the test process for tests that run side by side. It does so when the process is loaded, so that no suite
/// has to ask for it.
public enum ParallelTests {
  /// How many test cases run at once.
  public static var width: Int {
    ProcessInfo.processInfo.environment[widthVariable].flatMap { Int($0) }
      ?? min(casesPerCore * ProcessInfo.processInfo.activeProcessorCount, 16)
  }

  /// Everyday tests wait for more than half of their time. The other tiers have cases that keep whole clusters busy.
  private static let casesPerCore = TestTier.current == .everyday ? 3 : 2

  /// Without it, Swift Testing starts all tests at once, and their servers miss every deadline. A test's time limit
  /// begins when it is its turn.
  private static let widthVariable = "SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH"

  fileprivate static func prepare() {
    // Only now is it safe to set a variable: later, another thread may be reading them.
    setenv(widthVariable, "\(width)", 1)
    TestEnvironment.isolateThisProcess()
    TaskThreads.start(count: width + ProcessInfo.processInfo.activeProcessorCount)
  }
}

/// Runs all tasks of the process in place of Swift's own threads. Those are only one for each core, so a few tests that
/// compute, or wait for a terminal, would stop the tasks of all others.
private enum TaskThreads {
  private static let jobs = Mutex<ArraySlice<UnownedJob>>([])
  private static let waitingJobs = DispatchSemaphore(value: 0)

  static func start(count: Int) {
    typealias Hook = @convention(c) (_ job: OpaquePointer, _ original: OpaquePointer) -> Void
    guard let hook = dlsym(dlopen(nil, RTLD_NOW), "swift_task_enqueueGlobal_hook") else { return }
    for _ in 0..<count {
      let thread = Thread { work() }
      thread.stackSize = 8 << 20
      thread.start()
    }
    hook.assumingMemoryBound(to: Hook?.self).pointee = { job, _ in
      TaskThreads.jobs.withLock { $0.append(unsafeBitCast(job, to: UnownedJob.self)) }
      TaskThreads.waitingJobs.signal()
    }
  }

  private static func work() {
    // Like Swift's threads, so that the code under test isn't interrupted where the program's wouldn't be.
    var signals = sigset_t()
    sigfillset(&signals)
    for crash in [SIGILL, SIGTRAP, SIGABRT, SIGFPE, SIGBUS, SIGSEGV] { sigdelset(&signals, crash) }
    pthread_sigmask(SIG_BLOCK, &signals, nil)
    // The runtime's value for "on no actor".
    let noActor = unsafeBitCast((0, 0), to: UnownedSerialExecutor.self)
    while true {
      waitingJobs.wait()
      jobs.withLock { $0.removeFirst() }.runSynchronously(on: noActor)
    }
  }
}

/// Called by `CTestLoader`.
@_cdecl("etch_prepare_test_process")
public func prepareTestProcess() { ParallelTests.prepare() }
