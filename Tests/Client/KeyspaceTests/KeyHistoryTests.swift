import EtcdServer
import Testing

@testable import ShellTestSupport

@Suite("A long history is read in slices", .timeLimit(.minutes(5)))
struct KeyHistoryTests {
  @Test("Every change comes once and in order")
  func embedded() async throws {
    let node = try EtcdNode.boot()
    try await LongHistoryCheck.run(on: node, isSliced: true)
    await node.close()
  }
}
