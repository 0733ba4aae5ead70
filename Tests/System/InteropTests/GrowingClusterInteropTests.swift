import Foundation
import TestSupport
import Testing
@testable import EndToEndTests

@Suite(.timeLimit(.minutes(10))) struct GrowingClusterInteropTests {
  private let helpers = GrowingClusterTests()

  @Test("etcdctl grows a cluster to five members, and uses it without any two", .needsEtcd34)
  func fiveWithEtcdctl() async throws { try await helpers.growToFive(with: .etcdctl34) }
}
