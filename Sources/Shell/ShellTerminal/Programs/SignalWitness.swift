import Platform
import Synchronization

/// Detects whether a signal went to etch's whole process group, including its child programs, or only to etch.
///
/// The system doesn't reveal the difference. The witness is an idle `cat` in the same group, which only a signal to the
/// group ends. Without `cat`, every signal seems to be for etch alone.
enum SignalWitness {
  private struct State {
    var process: (id: pid_t, input: Int32)?
    /// The signal that ended the last witness.
    var signal: Int32?

    mutating func end() {
      guard let (id, input) = process.take() else { return }
      // Closing the input makes `cat` exit, but a pending signal kills it first and so shows in its status.
      close(input)
      kill(id, SIGCONT)  // A suspended `cat` would never exit.
      let status = ProcessTable.reap(id)
      signal = status > 128 ? status - 128 : nil  // `reap` returns 128 + the number of the signal.
    }
  }

  private static let state = Mutex(State())
  /// Reaps the witness at exit, because a container's init process may never reap orphans.
  private static let endAtExit: Void = { atexit { _ = SignalWitness.stopAndGetSignal() } }()

  /// Starts a witness, unless one is running.
  static func start() {
    _ = endAtExit
    state.withLock { state in
      if let process = state.process, ProcessTable.isRunning(child: process.id) { return }
      state.end()
      state.signal = nil
      guard let pipe = try? ChildProcess.Pipe(for: "cat") else { return }
      defer { close(pipe.read) }
      var spawner = ProcessSpawner()
      spawner.redirections = [
        (STDIN_FILENO, .descriptor(pipe.read)), (STDOUT_FILENO, .emptyInput), (STDERR_FILENO, .emptyInput),
      ]
      if let id = try? spawner.spawn(["cat"]) { state.process = (id, pipe.write) } else { close(pipe.write) }
    }
  }

  static func isWitness(_ id: pid_t) -> Bool { state.withLock { $0.process?.id == id } }

  /// Pauses so that a signal can reach all its recipients. `timeout` and systemd signal them one after another.
  static func waitForSignalDelivery() { usleep(100_000) }

  /// Ends the witness, and returns the signal that it had received, if any.
  @discardableResult static func stopAndGetSignal() -> Int32? {
    state.withLock { state in
      state.end()
      return state.signal
    }
  }
}
