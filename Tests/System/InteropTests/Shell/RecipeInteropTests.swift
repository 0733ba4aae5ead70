import Foundation
import TestSupport
import Testing

@testable import EtcdShellTests

@Suite(.timeLimit(.minutes(10))) struct RecipeInteropTests {
  private let helpers = RecipeTests()

  @Test("They run on etcd", .needsEtcd35) func onEtcd() async throws { try await helpers.run(on: .v35) }
}
