import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("The manual's tutorials", .timeLimit(.minutes(20)))
struct TutorialTests {
  @Test("A cluster grows to five nodes and survives the loss of two, which then catch up")
  func fiveNodes() async throws {
    // The tutorial must work when it is pasted. Only a debug build on a busy machine misses etch's own timeouts.
    try await Tutorial.follow("local-cluster.md", patience: Program.isOptimised ? 0 : 120)
  }
}
