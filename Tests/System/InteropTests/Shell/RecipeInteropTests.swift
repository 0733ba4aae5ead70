import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(10))) struct RecipeInteropTests {
  @Test("They run on etcd", .needsEtcd35) func onEtcd() async throws { try await Recipes.run(on: .v35) }
}
