import EtcdServer
import Synchronization

/// The threads and timers of a process that can be paused as by SIGSTOP, or killed as by SIGKILL.
///
///     running -> paused   pending work waits, the clock continues
///     paused -> running   pending work runs in order
///     -> ended            pending work is dropped, and no new work starts
///
/// Work in progress is always completed.
final class ProcessRuntime: NodeRuntime {
  private enum RunState {
    case running
    case paused([@Sendable () -> Void])  // With the closures to call on resume.
    case ended
  }

  /// The progress of the thread that is in ``committingOnCallersThread(_:)``. Only one thread at a time can commit.
  private enum CallerState {
    case none
    case collecting  // The thread is submitting a request, and will take the commit that the request schedules.
    case hasWork(@Sendable () -> Void)  // The thread has taken a commit, but hasn't started it yet.
    case committing
  }

  private let runtime: any NodeRuntime
  private let runState = Mutex(RunState.running)
  private let callerState = Mutex(CallerState.none)

  init(_ runtime: any NodeRuntime) { self.runtime = runtime }

  var now: Duration { runtime.now }

  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) {
    runtime.after(delay) { [self] in runOrHold(work, onResume: { work() }) }
  }

  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) {
    if lane == .commit, handToCaller(work) { return }
    runtime.run(on: lane) { [self] in runOrHold(work, on: lane) }
  }

  /// True while a commit runs on a caller's thread. The commit must then return instead of starting another batch.
  var commitMustYield: Bool { callerState.withLock { if case .committing = $0 { true } else { false } } }

  /// Submits a request, and runs the resulting commit on the current thread, which saves two thread switches.
  ///
  /// Neither a timeout nor Ctrl-C can interrupt that commit, so use this only with a disk that never waits.
  func committingOnCallersThread(_ submit: () -> Void) {
    let isFirstCaller = callerState.withLock { callerState in
      guard case .none = callerState else { return false }
      callerState = .collecting
      return true
    }
    submit()
    guard isFirstCaller else { return }
    let collected = callerState.withLock { exchange(&$0, with: .committing) }
    if case .hasWork(let work) = collected { runOrHold(work, on: .commit) }
    callerState.withLock { $0 = .none }
  }

  /// Gives a commit to the thread that is in ``committingOnCallersThread(_:)``. Returns false if none can take it.
  private func handToCaller(_ work: @escaping @Sendable () -> Void) -> Bool {
    callerState.withLock { callerState in
      guard case .collecting = callerState else { return false }
      callerState = .hasWork(work)
      return true
    }
  }

  private func runOrHold(_ work: @escaping @Sendable () -> Void, on lane: NodeLane) {
    // On resume, held work is queued on its lane without another pause check, so that it runs before newer work.
    runOrHold(work) { [self] in
      runtime.run(on: lane) { [self] in if !isEnded { work() } }
    }
  }

  func pause() {
    runState.withLock { runState in
      if case .running = runState { runState = .paused([]) }
    }
  }

  func resume() {
    while true {  // Stay paused until no work is held, so that new work can't overtake it.
      let held = runState.withLock { runState -> [@Sendable () -> Void] in
        guard case .paused(let held) = runState else { return [] }
        runState = held.isEmpty ? .running : .paused([])
        return held
      }
      if held.isEmpty { return }
      for onResume in held { onResume() }
    }
  }

  func end() { runState.withLock { $0 = .ended } }

  var isEnded: Bool { runState.withLock { if case .ended = $0 { true } else { false } } }

  /// Runs `work` now if the process is running. If it is paused, saves `onResume` to be called instead.
  private func runOrHold(_ work: @Sendable () -> Void, onResume: @escaping @Sendable () -> Void) {
    let isRunning = runState.withLock { runState -> Bool in
      switch runState {
      case .running: return true
      case .paused(var held):
        held.append(onResume)
        runState = .paused(held)
        return false
      case .ended: return false
      }
    }
    if isRunning { work() }
  }
}
