import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(20))) struct TutorialInteropTests {
  @Test("A server is secured with TLS, users and roles", .needsOpenSSL)
  func access() async throws { try await Tutorial.follow("access.md") }
}
