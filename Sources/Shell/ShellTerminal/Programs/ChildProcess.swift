import Dispatch
import Platform
import ShellLanguage
import Synchronization

/// Supervises an external program: reports its status, and stops it together with the processes that it has started.
package final class ChildProcess: Sendable {
  /// Which processes are stopped, and how.
  package enum StopPolicy: Sendable {
    /// Stops the program and its descendants, and kills them after a grace period.
    case standard
    /// Lets the processes take as long as they need to shut down, unless the owner loses its lock.
    case patientWhileLocked
    /// Spares the descendants, for a program whose purpose is to start a server.
    case programOnly
  }

  /// The session for which a program runs.
  package struct Owner: Sendable {
    let console: Console
    /// Reports a process that is killed or can't be stopped.
    let warn: @Sendable (String) -> Void
    /// Whether the session holds an etcd lock. While it does, etch waits even for the processes that it can't stop.
    let holdsLock: @Sendable () -> Bool
    /// Whether a program that starts under a lock gets a ``ProgramGuard``.
    package var guardsPrograms = false

    package init(
      console: Console, warn: @escaping @Sendable (String) -> Void, holdsLock: @escaping @Sendable () -> Bool
    ) {
      self.console = console
      self.warn = warn
      self.holdsLock = holdsLock
    }
  }

  private enum StopPhase { case notRequested, inProgress, finished }

  private struct State {
    /// The number of threads that are signalling. The program isn't reaped meanwhile, so its ID stays reserved.
    var reservationCount = 0
    var stopPhase = StopPhase.notRequested
    var programGuard: ProgramGuard?
    var status: Int32?
    var waiters: [CheckedContinuation<Int32, Never>] = []

    /// Keeps the program from being reaped, so that its PID isn't reused. Returns false if it was already reaped.
    mutating func reserveID() -> Bool {
      if status == nil { reservationCount += 1 }
      return status == nil
    }
  }

  private static let running = Mutex<[ChildProcess]>([])

  private let id: pid_t
  private let tag: String  // Marks the program's descendants through their environment.
  private let policy: StopPolicy
  private let owner: Owner
  private let state = Mutex(State())
  private let stopEnded = DispatchSemaphore(value: 0)

  private init(id: pid_t, tag: String, policy: StopPolicy, owner: Owner) {
    self.id = id
    self.tag = tag
    self.policy = policy
    self.owner = owner
  }

  /// - Parameters:
  ///   - words: the program, which is looked up in PATH, and its arguments.
  ///   - variables: additions to the environment.
  ///   - console: if set, receives the program's output, and the program does not inherit etch's standard input.
  ///     The program is stopped if the console becomes full.
  ///   - withErrors: whether the console gets standard error, too.
  ///   - descriptor: the program's standard output if there is no console; closed here.
  package static func start(
    _ words: [String], adding variables: [(String, String)], for owner: Owner, printingOn console: Console? = nil,
    withErrors: Bool = true, input: Input = .own, output descriptor: Int32? = nil, policy: StopPolicy = .standard
  ) throws(ShellError) -> ChildProcess {
    Termination.watch(SIGTERM, SIGHUP)
    // Stop ignoring SIGCHLD, because the system would otherwise discard the program's status.
    if Termination.isIgnored(SIGCHLD) { signal(SIGCHLD, SIG_DFL) }
    // A random tag of fixed length in the environment lets `ProcessTree` recognise the program's descendants.
    let tag = String(UInt64.random(in: (1 << 63)...UInt64.max), radix: 36)
    let needsGuard = owner.guardsPrograms && policy != .programOnly && owner.holdsLock()
    var programGuard: ProgramGuard?
    let output: Pipe?
    let supervisor: ThreadPool
    do throws(ShellError) {
      do { supervisor = try ThreadPool.reserveThread() } catch { throw ShellError("cannot run \(words[0]): \(error)") }
      if needsGuard { programGuard = try ProgramGuard(for: words[0], tag: tag) }
      output = console == nil ? nil : try Pipe(for: words[0])
    } catch {
      programGuard?.dismiss()
      if let descriptor { close(descriptor) }
      if case .pipe(let end) = input { close(end) }
      throw error
    }
    var input = input
    if output != nil, case .own = input { input = .nothing }
    let outerTags = getenv(ProcessTree.tagVariable).map { String(cString: $0) + "," } ?? ""  // From an enclosing etch.
    let environment = environment(adding: variables + [(ProcessTree.tagVariable, outerTags + tag)])
    do {
      let child = try running.withLock { running throws(ShellError) in
        SignalWitness.start()
        let id = try spawn(
          words, environment: environment, output: output?.write ?? descriptor, withErrors: withErrors, input: input)
        let child = ChildProcess(id: id, tag: tag, policy: policy, owner: owner)
        programGuard?.watch(id)
        child.state.withLock { $0.programGuard = programGuard }
        running.append(child)
        return child
      }
      supervisor.submit {
        if let console, let output {
          printLines(from: output.read, on: console)
          if console.isFull { child.stop() }
          close(output.read)
        }
        child.reap()
      }
      return child
    } catch {
      programGuard?.dismiss()
      if let output { close(output.read) }
      throw error
    }
  }

  /// Runs a program as if in etch's place: it gets the standard streams, and the signals that would end etch. Returns
  /// its status when none of its processes is left. Calls `willForward` before it passes on a signal.
  package static func runForwardingSignals(
    _ words: [String], adding variables: [(String, String)], for owner: Owner, output: Int32?,
    willForward: @escaping @Sendable () -> Void
  ) async throws(ShellError) -> Int32 {
    let (signals, continuation) = AsyncStream.makeStream(of: Int32.self)
    defer { continuation.finish() }
    return try await Termination.handling {
      continuation.yield($0)
    } during: { () async throws(ShellError) in
      InterruptOrigin.startRecording()
      let orphans = Orphans.adopt()
      let child = try start(words, adding: variables, for: owner, withErrors: false, output: output)
      orphans.startReaping()
      Task {
        // Don't forward Ctrl-C: the terminal has already sent it to the program, which may choose to continue.
        for await number in signals where number != SIGINT || !InterruptOrigin.isFromTerminal {
          willForward()
          child.stop(with: number)
        }
      }
      let status = await child.waitOrStop()
      await child.stopLeftovers(including: orphans)
      return status
    }
  }

  /// True if the process is a program that was started here.
  static func supervises(_ id: pid_t) -> Bool { running.withLock { $0.contains { $0.id == id } } }

  package static var isStoppingAny: Bool { running.withLock { $0.contains(where: \.isStopping) } }

  private var isStopping: Bool { state.withLock { $0.stopPhase == .inProgress } }

  /// The exit status, or 128 + the number of the signal that ended the program; nil while it runs.
  package var status: Int32? { state.withLock { $0.status } }

  /// Waits for the ``status``, even if the caller is cancelled.
  @discardableResult package func wait() async -> Int32 {
    await withCheckedContinuation { continuation in
      let status = state.withLock { state in
        if state.status == nil { state.waiters.append(continuation) }
        return state.status
      }
      if let status { continuation.resume(returning: status) }
    }
  }

  /// Waits for the ``status``. Stops the program if the caller is cancelled.
  package func waitOrStop() async -> Int32 {
    await withTaskCancellationHandler {
      await wait()
    } onCancel: {
      stop()
    }
  }

  /// Lets the program outlive etch.
  package func dismissGuard() { state.withLock { $0.programGuard.take()?.dismiss() } }

  /// Begins to stop the program. Its status is reported only when all of its processes have exited.
  package func stop(with signal: Int32 = SIGTERM) {
    let isFirst = state.withLock { state in
      guard state.stopPhase == .notRequested, state.reserveID() else { return false }
      state.stopPhase = .inProgress
      return true
    }
    guard isFirst else { return }
    let reason: ProcessStopper.Reason = Termination.lastSignal == nil ? .cancellation : .signal
    startThread { [self] in
      makeStopper().stop(because: reason, with: signal, isPatientWhileLocked: policy == .patientWhileLocked)
      state.withLock { state in
        state.stopPhase = .finished
        state.reservationCount -= 1
      }
      stopEnded.signal()
    }
  }

  /// Blocks until all programs have exited. Their statuses are never reported, so that no command continues.
  static func stopAllBeforeExit() {
    running.withLock { running in
      for child in running {
        let isReserved = child.state.withLock { $0.reserveID() }  // Never released, so it is never reaped.
        if isReserved { child.stop() }
      }
      while running.contains(where: \.isStopping) { usleep(10_000) }
    }
  }

  /// Like ``stopAllBeforeExit()``, but leaves no time for cleanup.
  static func killAllBeforeExit() {
    running.withLock { running in
      var unfinished: [ChildProcess] = []
      for child in running {
        let needsKilling = child.state.withLock { $0.reserveID() && $0.stopPhase != .finished }
        if needsKilling { unfinished.append(child) }
      }
      for child in unfinished { child.makeStopper().killNow() }
      for child in running { child.dismissGuard() }
    }
  }

  private func makeStopper() -> ProcessStopper {
    ProcessStopper(ProcessTree(root: id, tag: policy == .programOnly ? nil : tag), owner: owner)
  }

  private func stopLeftovers(including orphans: Orphans) async {
    await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
      startThread { [self] in
        // End `SignalWitness`'s own child first, because the search for orphans is much faster if etch has no children.
        SignalWitness.stopAndGetSignal()
        ProcessStopper(ProcessTree(root: nil, tag: tag, orphans: orphans), owner: owner).stop(because: .leftovers)
        continuation.resume()
      }
    }
  }

  /// Blocks until the program has exited, and reports its status.
  private func reap() {
    var info = siginfo_t()
    while waitid(P_PID, id_t(id), &info, WEXITED | WNOWAIT) < 0, errno == EINTR {}
    // If a signal to the whole process group killed the program, give etch time to receive that signal too.
    let wasKilled = info.si_code == Int32(CLD_KILLED)
    if wasKilled, state.withLock({ $0.stopPhase == .notRequested }) { SignalWitness.waitForSignalDelivery() }
    // If etch has received a signal, stop the descendants too, unless it was a Ctrl-C that did not kill the program.
    if let signal = Termination.lastSignal, wasKilled || signal != SIGINT { stop() }
    while !reapUnlessReserved() { stopEnded.wait() }
    Self.running.withLock { $0.removeAll { $0 === self } }
  }

  private func reapUnlessReserved() -> Bool {
    let result = state.withLock { state -> (Int32, [CheckedContinuation<Int32, Never>])? in
      guard state.reservationCount == 0 else { return nil }
      state.programGuard.take()?.dismiss()
      let status = ProcessTable.reap(id)
      state.status = status
      return (status, exchange(&state.waiters, with: []))
    }
    guard let (status, waiters) = result else { return false }
    for waiter in waiters { waiter.resume(returning: status) }
    return true
  }

  /// Prints whole lines until the program closes its output or the console is full. Very long lines are split.
  private static func printLines(from descriptor: Int32, on console: Console) {
    let newline = UInt8(ascii: "\n")
    var pending: [UInt8] = []
    while !console.isFull {
      guard let chunk = SystemCalls.read(from: descriptor) else { continue }
      if chunk.isEmpty { break }
      if pending.count > SizeLimit.small.bytes { console.writeRaw(exchange(&pending, with: [])) }
      pending += chunk
      let chunkHasNewline = memchr(chunk, Int32(newline), chunk.count) != nil  // Avoids rescanning a long line.
      if chunkHasNewline, let end = pending.lastIndex(of: newline) {
        console.writeRaw(Array(pending[...end]))
        pending.removeSubrange(...end)
      }
    }
    if !pending.isEmpty { console.writeRaw(console.result?.isExact == true ? pending : pending + [newline]) }
  }
}
