import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct AccessMatrixInteropTests {
  @Test("Each RPC refuses callers with etcd's code and message", .needsEtcd35)
  func sameRefusals() async throws { try await AccessMatrix().check(besideEtcd: true) }
}
