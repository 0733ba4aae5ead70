import Foundation
import TestSupport
import Testing
@testable import EtcdServicesTests

@Suite(.timeLimit(.minutes(5))) struct AccessMatrixInteropTests {
  private let helpers = AccessMatrixTests()

  @Test("Each RPC refuses callers with etcd's code and message", .needsEtcd35)
  func sameRefusals() async throws { try await helpers.check(besideEtcd: true) }
}
