import Synchronization

/// How long a test waits for anything. Only a failing test waits this long, so it allows for a heavily loaded machine.
public let testTimeout = Duration.seconds(120)

/// Polls until a condition holds.
///
/// - Parameter message: what went wrong. It is evaluated after the last attempt.
/// - Throws: an error with the caller's location after `timeout`, or `CancellationError` after the test's time limit.
public func eventually(
  within timeout: Duration = testTimeout, every interval: Duration = .milliseconds(2),
  orElse message: @autoclosure () -> String = "the condition is still false",
  file: String = #fileID, line: Int = #line, _ condition: () async throws -> Bool
) async throws {
  let deadline = ContinuousClock.now + timeout
  while try await !condition() {
    guard ContinuousClock.now < deadline else {
      throw Program.Failure("\(file):\(line): timed out after \(timeout): \(message())")
    }
    try await Task.sleep(for: interval)
  }
}

/// Starts an operation and returns the value that it passes to its callback. Unlike a continuation, this fails if the
/// callback never comes.
public func awaitCallback<Value: Sendable>(
  within timeout: Duration = testTimeout, file: String = #fileID, line: Int = #line,
  _ start: (_ callback: @escaping @Sendable (Value) -> Void) -> Void
) async throws -> Value {
  let values = Mutex<[Value]>([])
  start { value in
    values.withLock {
      precondition($0.isEmpty, "\(file):\(line): the callback was called twice")
      $0.append(value)
    }
  }
  try await eventually(within: timeout, orElse: "the callback was not called", file: file, line: line) {
    values.withLock { !$0.isEmpty }
  }
  return values.withLock { $0[0] }
}
