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
  /// Enough to release a lock within the default time limit.
  private static let timeToEnd = Duration.seconds(10)

  /// Runs a script so that a signal halts it, and ends the process only after `body` has cleaned up.
  package func haltingAtSignals(_ body: () async -> Int32) async -> Int32 {
    await endingAfter(body) { [self] number in script.halt(because: .interrupted(by: number)) }
  }

  /// Runs `body`. A signal calls `stop`, and ends the process when `body` has returned or taken too long.
  func endingAfter<Value, Failure: Error>(
    _ body: () async throws(Failure) -> Value, onSignal stop: @escaping @Sendable (Int32) -> Void
  ) async throws(Failure) -> Value {
    let received = Mutex<Int32?>(nil)
    let halt: @Sendable (Int32) -> Void = { [self] number in
      if received.withLock({ exchange(&$0, with: number) }) == nil {
        stop(number)
        giveUpLater(by: number)
      } else if number == SIGINT {
        // A second Ctrl-C doesn't wait. The other signals may come twice by themselves, as from `timeout`.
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

  /// A request may hang, and the output may be a full pipe. Stopping a program has its own deadline, and doesn't count.
  private func giveUpLater(by number: Int32) {
    startThread { [self] in
      var deadline = ContinuousClock.now + Self.timeToEnd
      while .now < deadline {
        usleep(100_000)
        if ChildProcess.isStoppingAny { deadline = .now + Self.timeToEnd }
      }
      DispatchQueue.global().asyncAfter(deadline: .now() + .seconds(1)) { Termination.endProcess(by: number) }
      console.takeTerminalBack()
      let place = script[\.place].map { "\($0.name):\($0.line): " } ?? ""
      console.writeErrorLine(
        "\(place)\(ShellError.interrupted(by: number).message); gave up waiting for the command to stop")
    }
  }
}
