import LineEditing
import Platform
import Synchronization

/// Handles SIGINT, SIGTERM and SIGHUP. Each signal is watched from its first use on. If it arrives while no handler is
/// set, etch stops its child programs and exits.
package enum Termination {
  private static let signals = [SIGINT, SIGTERM, SIGHUP]

  package static let interrupt = makeSource(SIGINT)
  package static let request = makeSource(SIGTERM)
  private static let hangup = makeSource(SIGHUP)
  private static let received = Mutex<Int32?>(nil)
  private static let recorders = Mutex<[SignalWatch]>([])  // Keeps the watches that set `received` alive.

  /// The last of these signals that has arrived. It is set before the signal's handler is called. No other signal
  /// replaces SIGTERM, because signals that arrive together are handled in any order.
  static var lastSignal: Int32? { received.withLock { $0 } }

  /// From now on, these signals stop the child programs before they end the process.
  package static func watch(_ numbers: Int32...) {
    for number in numbers where !isIgnored(number) { _ = source(of: number) }
  }

  /// Runs `body`. Meanwhile, each of the signals that isn't ignored calls `handler` instead of ending the process.
  package static func handling<Value, Failure: Error>(
    _ handler: @escaping @Sendable (Int32) -> Void, during body: () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    // Nests one `handling` scope per signal around `body`.
    func run(handling numbers: ArraySlice<Int32>) async throws(Failure) -> Value {
      guard let number = numbers.first else { return try await body() }
      return try await source(of: number).handling({ handler(number) }) { () async throws(Failure) in
        try await run(handling: numbers.dropFirst())
      }
    }
    return try await run(handling: signals.filter { !isIgnored($0) }[...])
  }

  /// Kills the child programs that are still running, and ends the process by this signal.
  package static func endProcess(by number: Int32) -> Never {
    ChildProcess.killAllBeforeExit()
    SignalWitness.stopAndGetSignal()
    TerminalGuard.restore()
    SignalWatch.endProcess(by: number)
  }

  private static func makeSource(_ number: Int32) -> InterruptSource {
    let recorder = SignalWatch(number) { received.withLock { if $0 != SIGTERM { $0 = number } } }
    recorders.withLock { $0.append(recorder) }
    return InterruptSource(number) {
      ChildProcess.stopAllBeforeExit()
      endProcess(by: number)
    }
  }

  private static func source(of number: Int32) -> InterruptSource {
    switch number {
    case SIGINT: interrupt
    case SIGTERM: request
    default: hangup
    }
  }

  /// True if the signal is ignored, as SIGHUP is under `nohup`, and SIGINT in the background job of a shell script.
  static func isIgnored(_ number: Int32) -> Bool {
    var action = sigaction()
    sigaction(number, nil, &action)
    // The handler is the struct's first field, whose name differs between platforms.
    return withUnsafeBytes(of: action) { $0.load(as: Int.self) } == unsafeBitCast(SIG_IGN, to: Int.self)
  }
}
