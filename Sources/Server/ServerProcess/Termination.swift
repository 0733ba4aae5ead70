import Platform

/// Reports when the server has to shut down: after SIGTERM or SIGINT, or when its cluster removed the member.
/// Once an instance exists, these signals no longer end the process, but arrive in ``reasons``.
///
/// SIGHUP still ends the process, as with etcd.
struct Termination: Sendable {
  enum Reason: Sendable {
    case signal(Signal)
    case removed
  }

  enum Signal: Int32, Sendable, CaseIterable {
    case interrupt = 2
    case terminate = 15

    /// The signal as Go prints it.
    var name: String {
      switch self {
      case .interrupt: "interrupt"
      case .terminate: "terminated"
      }
    }
  }

  let reasons: AsyncStream<Reason>
  private let continuation: AsyncStream<Reason>.Continuation
  private let watches: [SignalWatch]

  init() {
    let (reasons, continuation) = AsyncStream.makeStream(of: Reason.self)
    self.reasons = reasons
    self.continuation = continuation
    watches = Signal.allCases.map { signal in
      SignalWatch(signal.rawValue) { continuation.yield(.signal(signal)) }
    }
  }

  func memberWasRemoved() { continuation.yield(.removed) }

  /// Ends this process by re-raising the signal, so that its parent sees the cause. PID 1 in a container can't be
  /// killed by its own signal, so it exits with status 0, as etcd does.
  static func end(by signal: Signal) -> Never {
    if getpid() == 1 { end(with: 0) }
    SignalWatch.endProcess(by: signal.rawValue)
  }

  /// Ends this process at once, whatever its other threads are doing.
  static func end(with status: Int32) -> Never { _exit(status) }
}
