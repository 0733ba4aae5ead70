import Foundation
import TestSupport
import Testing
@testable import EtcdServicesTests

@Suite(.timeLimit(.minutes(2))) struct RangeStreamInteropTests {
  private let helpers = RangeStreamTests()

  @Test("etcd 3.7 streams the same ranges as etch")
  func combinationsOnEtcd() async throws { try await helpers.checkCombinations(on: .v37) }
}
