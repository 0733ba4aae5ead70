import TestSupport
import Testing

@testable import EtcdShellTests

@Suite(.timeLimit(.minutes(20))) struct TutorialInteropTests {
  @Test("A server is secured with TLS, users and roles", .needsOpenSSL)
  func access() async throws { try await TutorialTests().follow("access.md") }
}
