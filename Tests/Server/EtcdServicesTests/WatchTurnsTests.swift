import EtcdAPI
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(1))) struct WatchTurnsTests {
  @Test("More watches than get a turn at once all have their event")
  func turns() async throws {
    let served = try await ServedNode.start()
    let peer = try await RawPeer.connect(served.address)
    let streams = [try await RawStream.open(RPCs.watch, on: peer), try await RawStream.open(RPCs.watch, on: peer)]
    for stream in streams {
      for _ in 0..<800 { try await stream.send(.with { $0.createRequest = WatchCreateRequest(prefix: "/") }) }
      for _ in 0..<800 { try #require(try await stream.next()?.created == true) }
    }
    _ = try await served.node.put(PutRequest("/a", "1"))
    for stream in streams {
      var informed: Set<Int64> = []
      for _ in 0..<800 {
        let response = try #require(try await stream.next())
        if response.events.count == 1 { informed.insert(response.watchID) }
      }
      #expect(informed.count == 800)
    }
    try await served.stop()
  }
}
