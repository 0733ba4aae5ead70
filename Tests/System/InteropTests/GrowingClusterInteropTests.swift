import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(10))) struct GrowingClusterInteropTests {
  @Test("etcdctl grows a cluster to five members, and uses it without any two", .needsEtcd34)
  func fiveWithEtcdctl() async throws { try await ClusterGrowthCheck.growToFive(with: .etcdctl34) }
}
