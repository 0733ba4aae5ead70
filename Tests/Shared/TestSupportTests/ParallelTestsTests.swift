import Foundation
import Synchronization
import TestSupport
import Testing

/// `ParallelTests` relies on two hooks that a new release of Swift may drop.
@Suite(.timeLimit(.minutes(1))) struct ParallelTestsTests {
  private static let running = Atomic(0)

  @Test("Only a few test cases run at once", arguments: 0...2 * ParallelTests.width)
  func width(_: Int) async throws {
    #expect(Self.running.add(1, ordering: .relaxed).newValue <= ParallelTests.width)
    try await Task.sleep(for: .milliseconds(50))
    Self.running.subtract(1, ordering: .relaxed)
  }

  @Test("Tasks run although there are as many blocked ones as cores")
  func blockedThreads() async {
    let count = ProcessInfo.processInfo.activeProcessorCount + 1
    let arrivals = DispatchGroup()
    @Sendable func meetTheOthers() -> Bool {
      arrivals.leave()
      return arrivals.wait(timeout: .now() + 30) == .success
    }
    for _ in 0..<count { arrivals.enter() }
    for task in (0..<count).map({ _ in Task { meetTheOthers() } }) { #expect(await task.value) }
  }

  @Test("A program inherits no descriptor of another test")
  func descriptors() async throws {
    let descriptor = fcntl(STDERR_FILENO, F_DUPFD, 200)
    defer { close(descriptor) }
    #expect(try await Program.run("sh", ["-c", "test -e /dev/fd/2 -a ! -e /dev/fd/\(descriptor)"]).status == 0)
  }
}
