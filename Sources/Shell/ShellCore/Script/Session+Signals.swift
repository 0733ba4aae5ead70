import Dispatch
import Platform
import ShellLanguage
import ShellTerminal
import Synchronization

extension ShellError {
  static func interrupted(by number: Int32) -> ShellError {
    let name =
      switch number {
      case SIGINT: "SIGINT"
      case SIGTERM: "SIGTERM"
      default: "SIGHUP"
      }
    return ShellError("interrupted by \(name)", status: ExitStatus.interrupted)
  }
}

extension Session {
  /// How long cleanup may take after a signal. It is enough to release a lock within the default command timeout.
  private static let gracePeriod = Duration.seconds(10)

  /// Runs a script so that a signal halts it, and ends the process only after `body` has cleaned up.
  package func haltingAtSignals(_ body: () async -> Int32) async -> Int32 {
    await deferringSignalExit(body) { [self] number in script.halt(because: .interrupted(by: number)) }
  }

  /// Runs `body`. A signal calls `stop`, and ends the process when `body` has returned or taken too long.
  func deferringSignalExit<Value, Failure: Error>(
    _ body: () async throws(Failure) -> Value, onSignal stop: @escaping @Sendable (Int32) -> Void
  ) async throws(Failure) -> Value {
    let received = Mutex<Int32?>(nil)
    let halt: @Sendable (Int32) -> Void = { [self] number in
      let previousSignal = received.withLock { exchange(&$0, with: number) }
      if previousSignal == nil {
        stop(number)
        startWatchdog(forSignal: number)
      } else if number == SIGINT {
        // A second Ctrl-C exits at once. Other signals don't, because programs such as `timeout` may send them twice.
        Termination.endProcess(by: number)
      }
    }
    defer {
      if let number = received.withLock({ $0 }) {
        console.flush()
        Termination.endProcess(by: number)
      }
    }
    return try await Termination.handling(halt, during: body)
  }

  /// Ends the process if cleanup hangs, as on a full pipe. The deadline is extended while a child is being stopped.
  private func startWatchdog(forSignal number: Int32) {
    startThread { [self] in
      var deadline = ContinuousClock.now + Self.gracePeriod
      while .now < deadline {
        usleep(100_000)
        if ChildProcess.isStoppingAny { deadline = .now + Self.gracePeriod }
      }
      // Schedule the exit first, because printing the message may block too.
      DispatchQueue.global().asyncAfter(deadline: .now() + .seconds(1)) { Termination.endProcess(by: number) }
      console.takeTerminalBack()
      let place = script[\.place].map { "\($0.name):\($0.line): " } ?? ""
      console.writeErrorLine(
        "\(place)\(ShellError.interrupted(by: number).message); gave up waiting for the command to stop")
    }
  }
}
