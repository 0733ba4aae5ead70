import Synchronization

/// Calls an action whenever a signal arrives, until the watch is released. The signal's default action stays disabled.
///
///     signal -> handler -> pipe -> one thread for all watches -> action
///
/// This replaces Dispatch's signal sources, which occasionally lose a signal on Linux. Child processes are not
/// affected, because `exec` resets handlers to the default action.
public final class SignalWatch: Sendable {
  private let id: Int

  /// - Parameter action: called on a thread shared by all watches, so it must not block.
  public init(_ number: Int32, action: @escaping @Sendable () -> Void) {
    id = SignalHub.shared.add(number, action)
  }

  deinit { SignalHub.shared.remove(id) }

  /// Ends this process by the signal's default action, so that its parent sees the signal as the cause.
  public static func endProcess(by number: Int32) -> Never {
    signal(number, SIG_DFL)
    var signals = sigset_t()
    sigemptyset(&signals)
    sigaddset(&signals, number)
    pthread_sigmask(SIG_UNBLOCK, &signals, nil)
    kill(getpid(), number)
    // PID 1 in a container survives the signal, so exit with the status that a shell would report for it.
    exit(128 + number)
  }
}

/// The end of the pipe that the handler writes to; -1 until it exists.
private let writeEnd = Atomic<Int32>(-1)

private final class SignalHub: Sendable {
  static let shared = SignalHub()

  private struct Watch {
    var id: Int
    var number: Int32
    var action: @Sendable () -> Void
  }

  private let watches = Mutex((nextID: 0, list: [Watch]()))

  private init() {
    var ends: [Int32] = [-1, -1]
    // Exiting on failure is safe, because the first watch is created at startup, before there is any data to lose.
    guard pipe(&ends) == 0 else { ResourceShortage("cannot watch for signals", code: errno).endProcess() }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    // Make the write end non-blocking, so that a full pipe can't suspend the code that the handler interrupted.
    _ = fcntl(ends[1], F_SETFL, O_NONBLOCK)
    writeEnd.store(ends[1], ordering: .sequentiallyConsistent)

    let readEnd = ends[0]
    do { try startDedicatedThread { Self.read(from: readEnd) } } catch { error.endProcess() }
  }

  /// Reads the signals written by the handler, forever.
  private static func read(from end: Int32) {
    var all = sigset_t()
    sigfillset(&all)
    pthread_sigmask(SIG_BLOCK, &all, nil)
    while true {
      for number in SystemCalls.read(from: end, limit: 1) ?? [] { shared.runActions(Int32(number)) }
    }
  }

  func add(_ number: Int32, _ action: @escaping @Sendable () -> Void) -> Int {
    let id = watches.withLock { watches in
      watches.nextID += 1
      watches.list.append(Watch(id: watches.nextID, number: number, action: action))
      return watches.nextID
    }
    var disposition = sigaction()
    let handler: @convention(c) (Int32) -> Void = { number in
      let savedErrno = errno
      var byte = UInt8(truncatingIfNeeded: number)
      _ = write(writeEnd.load(ordering: .relaxed), &byte, 1)
      errno = savedErrno
    }
    #if canImport(Darwin)
      disposition.__sigaction_u.__sa_handler = handler
    #else
      disposition.__sigaction_handler.sa_handler = handler
    #endif
    disposition.sa_flags = SA_RESTART
    sigaction(number, &disposition, nil)
    return id
  }

  func remove(_ id: Int) { watches.withLock { watches in watches.list.removeAll { $0.id == id } } }

  private func runActions(_ number: Int32) {
    for watch in watches.withLock({ $0.list }) where watch.number == number { watch.action() }
  }
}
