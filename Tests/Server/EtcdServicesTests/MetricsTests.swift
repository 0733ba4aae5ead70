import EtcdAPI
import EtcdServer
import EtcdServices
import Foundation
import NIOCore
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("The server's metrics", .timeLimit(.minutes(5)))
struct MetricsTests {
  @Test("A stream that ends because of an invalid request leaves no watches behind", .timeLimit(.minutes(1)))
  func invalidWatchRequest() async throws {
    let served = try await ServedNode.start()
    func hasWatches(_ count: Int) async throws -> Bool {
      try await HTTPClient.request("GET", "/metrics", to: served.port).body.contains("mvcc_watcher_total \(count)\n")
    }
    let watches = try await RawStream.open(RPCs.watch, on: RawPeer.connect(served.address))
    var future = WatchCreateRequest(prefix: "/")
    future.startRevision = 100
    try await watches.send(.with { $0.createRequest = future })
    // It can't be answered before the watch has begun, and must not be answered at the end either.
    try await watches.send(.with { $0.progressRequest = WatchProgressRequest() })
    #expect(try await watches.next()?.created == true)
    #expect(try await hasWatches(1))
    try await watches.stream.send(ByteBuffer(bytes: [0xff]))
    #expect(try await watches.outcome().contains("error unmarshalling request"))
    #expect(try await hasWatches(0))
    try await served.stop()
  }

  @Test("Each response of a watch is timed, with or without events", .timeLimit(.minutes(1)))
  func watchTimes() async throws {
    var configuration = NodeConfiguration.inMemory
    configuration.progressNotifyInterval = .milliseconds(10)
    let served = try await ServedNode.start(configuration)
    func sample(_ name: String) async throws -> Double {
      let page = try await HTTPClient.request("GET", "/metrics", to: served.port).body
      let line = page.split(separator: "\n").first { $0.hasPrefix("etcd_debugging_server_watch_send_loop_\(name) ") }
      return try #require(line?.split(separator: " ").last.flatMap { Double($0) })
    }
    let watches = try await RawStream.open(RPCs.watch, on: RawPeer.connect(served.address))
    for _ in 0..<3 { try await watches.send(.with { $0.createRequest = WatchCreateRequest(prefix: "/") }) }
    _ = try await watches.texts(3)
    _ = try await served.node.txn(TxnRequest([.put("/a"), .put("/b")]))
    _ = try await watches.texts(3)
    try await eventually { try await sample("watch_stream_duration_per_event_seconds_count") == 3 }
    #expect(try await sample("watch_stream_duration_seconds_count") == 3)
    #expect(try await sample("control_stream_duration_seconds_count") == 3)
    let whole = try await sample("watch_stream_duration_seconds_sum")
    let each = try await sample("watch_stream_duration_per_event_seconds_sum")
    #expect(whole > 0 && abs(whole / each - 2) < 0.001)

    #expect(try await sample("progress_duration_seconds_count") == 0)
    try await watches.send(.with { ($0.createRequest.key, $0.createRequest.progressNotify) = ("a".data, true) })
    try await eventually { try await sample("progress_duration_seconds_sum") > 0 }
    try await served.stop()
  }
}
