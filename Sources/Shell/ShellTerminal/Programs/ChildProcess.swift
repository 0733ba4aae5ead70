import Dispatch
import Platform
import ShellLanguage
import Synchronization

/// Supervises an external program: reports its status, and stops it together with the processes that it has started.
package final class ChildProcess: Sendable {
  /// Which processes are stopped, and how.
  package enum StopPolicy: Sendable {
    /// Sends SIGTERM to the program and its descendants, and SIGKILL after the grace period.
    case standard
    /// Also stops the descendants when the program exits by itself.
    case leavingNothing
    /// Lets the processes take as long as they need to shut down.
    case withoutDeadline
    /// Spares the descendants, for a program whose purpose is to start a server.
    case programOnly
  }

  private struct State {
    /// The number of threads that are signalling. The program isn't reaped meanwhile, so its ID stays reserved.
    var stopCount = 0
    var isStopRequested = false
    var status: Int32?
    var waiters: [CheckedContinuation<Int32, Never>] = []

    /// Returns false if the program has already been reaped.
    mutating func reserveID() -> Bool {
      if status == nil { stopCount += 1 }
      return status == nil
    }
  }

  private static let gracePeriod = Duration.seconds(5)
  private static let running = Mutex<[ChildProcess]>([])

  private let id: pid_t
  private let tag: String
  private let policy: StopPolicy
  private let state = Mutex(State())
  private let stopEnded = DispatchSemaphore(value: 0)

  private init(id: pid_t, tag: String, policy: StopPolicy) {
    self.id = id
    self.tag = tag
    self.policy = policy
  }

  /// - Parameters:
  ///   - words: the program, which is looked up in PATH, and its arguments.
  ///   - variables: additions to the environment.
  ///   - console: prints the program's output, such as above a line that is being typed. The program doesn't read this
  ///     process's own input then. It is stopped if the console becomes full.
  ///   - withErrors: whether the console gets standard error, too.
  ///   - input: the program's standard input.
  ///   - descriptor: the program's standard output if there is no console; closed here.
  package static func start(
    _ words: [String], adding variables: [(String, String)], printingOn console: Console? = nil,
    withErrors: Bool = true, input: Input = .own, output descriptor: Int32? = nil, policy: StopPolicy = .standard
  ) throws(ShellError) -> ChildProcess {
    Termination.watch(SIGTERM, SIGHUP)
    // If etch's parent ignored this signal, the system would discard the program's status.
    if Termination.isIgnored(SIGCHLD) { signal(SIGCHLD, SIG_DFL) }
    let output = console.map { _ in Pipe() }
    var input = input
    if output != nil, case .own = input { input = .nothing }
    let tag = String(UInt64.random(in: (1 << 63)...UInt64.max), radix: 36)
    let outerTags = getenv(ProcessTree.tagVariable).map { String(cString: $0) + "," } ?? ""
    let environment = environment(adding: variables + [(ProcessTree.tagVariable, outerTags + tag)])
    do {
      let child = try running.withLock { running throws(ShellError) in
        let id = try spawn(
          words, environment: environment, output: output?.write ?? descriptor, withErrors: withErrors, input: input)
        let child = ChildProcess(id: id, tag: tag, policy: policy)
        running.append(child)
        return child
      }
      startThread {
        if let console, let output {
          printLines(from: output.read, on: console)
          if console.isFull { child.stop() }
          close(output.read)
        }
        child.reap()
      }
      return child
    } catch {
      if let output { close(output.read) }
      throw error
    }
  }

  /// Runs a program as if in etch's place: it gets the standard streams, and the signals that would end etch. Returns
  /// its status when none of its processes is left.
  package static func runForwardingSignals(
    _ words: [String], adding variables: [(String, String)], output: Int32?, willForward: @escaping @Sendable () -> Void
  ) async throws(ShellError) -> Int32 {
    let (signals, arrivals) = AsyncStream.makeStream(of: Int32.self)
    defer { arrivals.finish() }
    return try await Termination.handling {
      arrivals.yield($0)
    } during: { () async throws(ShellError) in
      InterruptOrigin.startRecording()
      let orphans = Orphans.adopt()
      let child = try start(words, adding: variables, withErrors: false, output: output, policy: .leavingNothing)
      orphans.startReaping()
      Task {
        // The terminal sends Ctrl-C to the program as well, and an interactive program continues after it.
        for await number in signals where number != SIGINT || !InterruptOrigin.isTerminal {
          willForward()
          child.stop(with: number)
        }
      }
      let status = await child.waitOrStop()
      await orphans.stop(gracePeriod: gracePeriod)
      return status
    }
  }

  /// True if the process is a program that was started here.
  static func supervises(_ id: pid_t) -> Bool { running.withLock { $0.contains { $0.id == id } } }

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

  /// Begins to stop the program. Its status is reported only when all of its processes have exited.
  package func stop(with signal: Int32 = SIGTERM) {
    // Many programs skip their cleanup at a second signal.
    let isFirst = state.withLock { state in
      if exchange(&state.isStopRequested, with: true) { return false }
      return state.reserveID()
    }
    guard isFirst else { return }
    startThread { [self] in
      stopTree(with: signal, gracePeriod: policy == .withoutDeadline ? nil : Self.gracePeriod)
      state.withLock { $0.stopCount -= 1 }
      stopEnded.signal()
    }
  }

  /// Blocks until all programs have exited. Their statuses are never reported, so that no command continues.
  static func stopAllBeforeExit(with signal: Int32) {
    running.withLock { running in
      let stops = DispatchGroup()
      for child in running where child.state.withLock({ $0.reserveID() }) {
        stops.enter()
        startThread {
          child.stopTree(with: signal, gracePeriod: gracePeriod)
          stops.leave()
        }
      }
      stops.wait()
    }
  }

  private func stopTree(with signal: Int32, gracePeriod: Duration?) {
    var tree = ProcessTree(root: id, tag: policy == .programOnly ? nil : tag)
    tree.stop(with: signal, gracePeriod: gracePeriod)
  }

  /// Blocks until the program has exited, and reports its status.
  private func reap() {
    var info = siginfo_t()
    while waitid(P_PID, id_t(id), &info, WEXITED | WNOWAIT) < 0, errno == EINTR {}
    if policy == .leavingNothing { stop() }
    while !reapUnlessReserved() { stopEnded.wait() }
    Self.running.withLock { $0.removeAll { $0 === self } }
  }

  private func reapUnlessReserved() -> Bool {
    let result = state.withLock { state -> (Int32, [CheckedContinuation<Int32, Never>])? in
      guard state.stopCount == 0 else { return nil }
      var raw: Int32 = 0
      while waitpid(id, &raw, 0) < 0, errno == EINTR {}
      // The macros WTERMSIG and WEXITSTATUS are not available in Swift.
      let signal = raw & 0x7f
      let status = signal == 0 ? (raw >> 8) & 0xff : 128 + signal
      state.status = status
      return (status, exchange(&state.waiters, with: []))
    }
    guard let (status, waiters) = result else { return false }
    for waiter in waiters { waiter.resume(returning: status) }
    return true
  }

  /// Prints whole lines until the program closes its output or the console is full. A very long line is printed in parts.
  private static func printLines(from descriptor: Int32, on console: Console) {
    let newline = UInt8(ascii: "\n")
    var held: [UInt8] = []
    while !console.isFull {
      guard let chunk = SystemCalls.read(from: descriptor) else { continue }
      if chunk.isEmpty { break }
      if held.count > SizeLimit.small.bytes { console.writeRaw(exchange(&held, with: [])) }
      held += chunk
      if memchr(chunk, Int32(newline), chunk.count) != nil, let end = held.lastIndex(of: newline) {
        console.writeRaw(Array(held[...end]))
        held.removeSubrange(...end)
      }
    }
    if !held.isEmpty { console.writeRaw(held + [newline]) }
  }
}
