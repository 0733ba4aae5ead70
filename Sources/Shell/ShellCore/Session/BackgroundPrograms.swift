import Platform
import ShellLanguage
import ShellTerminal
import Synchronization

/// The programs that a script has started with `!PROGRAM &`.
///
/// They differ from jobs, because scripts also start servers this way: they take no job number, and the script doesn't
/// wait for them unless it says `!wait`.
final class BackgroundPrograms: Sendable {
  struct Program {
    let process: ChildProcess
    let name: String
    let check: PipelineCheck?  // Detects a failure in the middle of a pipeline, using temporary files.
    let isStrict: Bool
    let warn: @Sendable (Warning) -> Void
  }

  private struct State {
    var running: [Program] = []
    /// The first failure that has only caused a warning.
    var toleratedFailure: ShellError?
  }

  /// The status of `timeout` when it has ended its program, which is a common way to run one for a fixed time.
  private static let timeoutStatus: Int32 = 124

  private let state = Mutex(State())

  func add(_ program: Program) { state.withLock { $0.running.append(program) } }

  /// Reports the programs that have failed since the last call: as an error in strict mode, otherwise as a warning.
  func check() throws(ShellError) { try check(isWaiting: false) }

  /// Waits for all programs, and fails if one of them has failed.
  func wait() async throws(ShellError) {
    await withTaskCancellationHandler {
      for program in state.withLock({ $0.running }) { await program.process.wait() }
    } onCancel: {
      stop()
    }
    try check(isWaiting: true)
    if let failure = state.withLock({ $0.toleratedFailure.take() }) { throw failure }
  }

  private func stop() {
    for program in state.withLock({ $0.running }) { program.process.stop() }
  }

  /// Stops the programs that are still running, or else warns about them.
  func end(stopping: Bool) async {
    if stopping { stop() }
    for program in state.withLock({ exchange(&$0.running, with: []) }) {
      if stopping { await program.process.wait() }
      program.check?.removeFiles()
      guard program.process.status == nil else { continue }
      program.warn(
        Warning(
          "a background program is still running: \(program.name)",
          remedy: "to wait for the program and check its exit status, end the script with `!wait`"))
    }
  }

  private func check(isWaiting: Bool) throws(ShellError) {
    while let program = takeEnded() {
      program.check?.removeFiles()
      // Skip a program that succeeded or was ended by SIGTERM, because scripts stop their own servers with `!kill`.
      guard let status = program.process.status, status != ExitStatus.success, status != 128 + SIGTERM else { continue }
      let failure = ShellError("a background program exited with status \(status): \(program.name)", status: status)
      let wasCutOff = status == 128 + SIGKILL || status == Self.timeoutStatus
      // `!wait` throws every failure. Strict mode throws too, unless the program was killed or timed out.
      if isWaiting || (program.isStrict && !wasCutOff) { throw failure }
      program.warn(Warning(failure.message))
      state.withLock { $0.toleratedFailure = $0.toleratedFailure ?? failure }
    }
  }

  private func takeEnded() -> Program? {
    state.withLock { state in
      guard let index = state.running.firstIndex(where: { $0.process.status != nil }) else { return nil }
      return state.running.remove(at: index)
    }
  }
}
