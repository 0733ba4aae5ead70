import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

/// These responses are built on other threads. Tests/Benchmarks/long_operations.py checks that probes are answered meanwhile.
@Suite(.timeLimit(.minutes(2))) struct LargeResponseTests {
  private static let large = String(repeating: "x", count: 100_000)

  private func base64(_ text: String) -> String { Data(text.utf8).base64EncodedString() }

  @Test("The gateway answers a large range")
  func gatewayRange() async throws {
    let served = try await ServedNode.start()
    _ = try await served.node.put(PutRequest("k", Self.large))
    let answer = try await HTTPClient.request("POST", "/v3/kv/range", body: #"{"key":"aw=="}"#, to: served.port)
    #expect(answer.status == 200 && answer.body.hasSuffix(#""value":"\#(base64(Self.large))"}],"count":"1"}"#))
    try await served.stop()
  }

  @Test("The gateway keeps large and small messages of a stream in order")
  func gatewayStream() async throws {
    let served = try await ServedNode.start()
    _ = try await served.node.put(PutRequest("a", Self.large))
    _ = try await served.node.put(PutRequest("b", "small"))
    _ = try await served.node.put(PutRequest("c", Self.large + "y"))
    let watches = ["a", "b", "c"].map { #"{"create_request":{"key":"\#(base64($0))","start_revision":1}}"# }
    let answer = try await HTTPClient.request("POST", "/v3/watch", body: watches.joined(), to: served.port, lines: 6)
    let lines = answer.body.split(separator: "\n")
    for (id, value) in [Self.large, "small", Self.large + "y"].enumerated() {
      let own = lines.filter { id == 0 ? !$0.contains("watch_id") : $0.contains(#""watch_id":"\#(id)""#) }
      try #require(own.count == 2)
      #expect(own[0].contains(#""created":true"#) && own[1].contains(#""value":"\#(base64(value))""#))
    }
    try await served.stop()
  }

  @Test("A lease lists all of its keys", arguments: [3, 1200])
  func leaseKeys(count: Int) async throws {
    var configuration = NodeConfiguration.inMemory
    configuration.maxTxnOps = count
    let node = try EtcdNode.boot(configuration)
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (1, 1000) })
    _ = try await node.txn(TxnRequest((0..<count).map { .put("k\($0)", lease: 1) }))
    let response = try await node.leaseTimeToLive(.with { ($0.id, $0.keys) = (1, true) })
    #expect(response.keys.count == count && response.grantedTtl == 1000 && response.header.revision == 2)
    await node.close()
  }
}
