import Testing

@testable import EtcdShell
@testable import ShellCore

@Suite("Cancelling a command that has just begun", .timeLimit(.minutes(5)))
struct TaskCancellerTests {
  @Test("A task that is cancelled before it starts ends at once")
  func early() async {
    let canceller = TaskCanceller<Void, any Error>()
    canceller.cancel()
    let task = canceller.start { Task { try await Task.sleep(for: .seconds(3600)) } }
    await #expect(throws: CancellationError.self) { try await task.value }
  }

  @Test("A running task ends, too")
  func running() async {
    let canceller = TaskCanceller<Void, any Error>()
    let task = canceller.start { Task { try await Task.sleep(for: .seconds(3600)) } }
    canceller.cancel()
    await #expect(throws: CancellationError.self) { try await task.value }
  }
}
