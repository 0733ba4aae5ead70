import EtcdAPI
import GRPCWire
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("The clients of a server that shuts down", .timeLimit(.minutes(2))) struct ClientListenerShutdownTests {
  private typealias Watch = RawStream<WatchRequest, WatchResponse>
  private typealias Renewal = RawStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>

  @Test("Open streams end at once, with a status that lets clients switch to another member")
  func endlessCalls() async throws {
    let served = try await ServedNode.start()
    let peer = try await RawPeer.connect(served.address)
    let watch = try await Watch.open(RPCs.watch, on: peer)
    try await watch.send(.with { $0.createRequest.key = "a".data })
    #expect(try await watch.next()?.created == true)
    let idle = try await Watch.open(RPCs.watch, on: peer)
    let renewal = try await Renewal.open(RPCs.leaseKeepAlive, on: peer)
    try await renewal.send(.with { $0.id = 7 })
    #expect(try await renewal.next()?.id == 7)
    let lock = LockRequest.with { $0.name = "door".data }
    _ = await peer.ask(RPCs.lock, lock)
    try await withChildTasks { children in
      let waiting = children.start { await peer.ask(RPCs.lock, lock) }
      let gateway = children.start {
        try await HTTPClient.request(
          "POST", "/v3/watch", body: #"{"create_request":{"key":"YQ=="}}"#, to: served.port)
      }
      try await eventually {
        let doors = try await served.node.range(RangeRequest("door/", "door0")).count
        return doors == 2 && served.node.metrics.watchStreams.value == 3
      }

      // If a stream stayed open, this would exceed the test's time limit.
      await served.listener.shutDown(within: .seconds(600))
      let expected = "unavailable: etcdserver: server stopped"
      #expect(try await watch.outcome() == expected)
      #expect(try await idle.outcome() == expected)
      #expect(try await renewal.outcome() == expected)
      #expect(await waiting.value() == expected)
      let last = try #require(try await gateway.value().body.split(separator: "\n").last)
      #expect(last.contains(#""message":"etcdserver: server stopped""#))
      try await served.stop()
    }
  }
}
