import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(2))) struct RangeStreamInteropTests {
  @Test("etcd 3.7 streams the same ranges as etch")
  func combinationsOnEtcd() async throws { try await RangeStreamCheck.checkCombinations(on: .v37) }
}
