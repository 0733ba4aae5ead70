@testable import ShellInput

extension CapturedSession {
  /// Starts a script that waits for something. The task's value is the exit status.
  func start(_ script: String) -> Task<Int32, Never> {
    Task { await run(ScriptReader(name: "-", text: Array(script.utf8))) }
  }
}

extension Task where Failure == Never {
  /// Unlike `value`, this lets the test's time limit end a command that waits forever.
  var cancellableValue: Success {
    get async { await withTaskCancellationHandler(operation: { await value }, onCancel: { cancel() }) }
  }
}
