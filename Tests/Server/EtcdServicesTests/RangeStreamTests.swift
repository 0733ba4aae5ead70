import EtcdAPI
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(2))) struct RangeStreamTests {
  @Test("A stream has the response of Range, unless it has an order or a filter")
  func combinations() async throws { try await RangeStreamCheck.checkCombinations(on: .etch) }

  @Test("A large range that is sorted by age comes in parts that any gRPC client takes")
  func sortedParts() async throws {
    let served = try await ServedNode.start()
    let value = String(repeating: "v", count: 1 << 20)
    for key in ["e", "d", "c", "b", "a"] { _ = try await served.node.put(PutRequest(key, value)) }
    var request = RangeRequest("a", "z")
    request.sortTarget = .create
    let parts = try await RangeStreamCheck.stream(request, from: RawPeer.connect(served.address))
    #expect(parts.map { $0.kvs.map(\.key) } == [["e", "d"], ["c", "b"], ["a"]].map { $0.map(\.data) })
    #expect(parts.map(\.count) == [0, 0, 5] && parts.map(\.hasHeader) == [false, false, true])
    try await served.stop()
  }
}
