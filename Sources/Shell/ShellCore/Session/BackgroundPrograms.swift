import Platform
import ShellLanguage
import ShellTerminal
import Synchronization
import SystemShell

/// The programs that a script has started with `!PROGRAM &`.
///
/// They differ from jobs, because scripts also start servers this way: they take no job number, and the script doesn't
/// wait for them unless it says `!wait`.
final class BackgroundPrograms: Sendable {
  struct Program {
    let process: ChildProcess
    let name: String
    let check: PipelineCheck?  // Detects a failure in the middle of a pipeline, using temporary files.
    let warn: @Sendable (Warning) -> Void
  }

  private let running = Mutex<[Program]>([])

  func add(_ program: Program) { running.withLock { $0.append(program) } }

  /// Throws if a program has failed since the last call.
  func check() throws(ShellError) {
    while let program = takeEnded() {
      program.check?.removeFiles()
      // Skip a program that succeeded or was ended by SIGTERM, because scripts stop their own servers with `!kill`.
      guard let status = program.process.status, status != ExitStatus.success, status != 128 + SIGTERM else { continue }
      throw ShellError(
        "a background program exited with status \(status): \(program.name)",
        remedy: "to ignore the failure, write `!PROGRAM || true &`", status: status)
    }
  }

  /// Waits for all programs, and fails if one of them has failed.
  func wait() async throws(ShellError) {
    await withTaskCancellationHandler {
      for program in running.withLock({ $0 }) { await program.process.wait() }
    } onCancel: {
      stop()
    }
    try check()
  }

  private func stop() {
    for program in running.withLock({ $0 }) { program.process.stop() }
  }

  /// Stops the programs that are still running, or else warns about them.
  func end(stopping: Bool) async {
    if stopping { stop() }
    for program in running.withLock({ exchange(&$0, with: []) }) {
      if stopping { await program.process.wait() }
      program.check?.removeFiles()
      guard program.process.status == nil else { continue }
      program.process.dismissGuard()
      program.warn(
        Warning(
          "a background program is still running: \(program.name)",
          remedy: "to wait for the program and check its exit status, end the script with `!wait`"))
    }
  }

  private func takeEnded() -> Program? {
    running.withLock { running in running.firstIndex { $0.process.status != nil }.map { running.remove(at: $0) } }
  }
}
