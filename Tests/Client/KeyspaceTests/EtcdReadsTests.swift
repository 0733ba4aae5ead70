import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellTestSupport

@Suite("Several reads without a transaction", .timeLimit(.minutes(1)))
struct EtcdReadsTests {
  /// A node on which another client writes after each call.
  private final class BusyEtcd: Etcd {
    let node: EtcdNode
    init(node: EtcdNode) { self.node = node }
    var endpoints: [String] { node.endpoints }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      let response = try await node.call(rpc, request, at: endpoint)
      _ = try await node.put(PutRequest("a", "later"))
      return response
    }

    func close() async {}
    func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
      throw .stopped
    }
    func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream { throw .stopped }
    func snapshot(
      _ request: SnapshotRequest, at endpoint: String
    ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> { throw .stopped }
  }

  @Test("Reads without a revision all see the same one, beside another writer")
  func oneRevision() async throws {
    let node = try EtcdNode.boot()
    for value in ["old", "now"] { _ = try await node.put(PutRequest("a", value)) }
    var requests = Array(repeating: RangeRequest("a"), count: 4)
    requests[0].revision = 2
    let responses = try await BusyEtcd(node: node).ranges(requests)
    #expect(responses.map { $0.kvs[0].modRevision } == [2, 3, 3, 3])
    #expect(responses.dropFirst().map(\.header.revision) == [3, 3, 3])
  }

  @Test("Exactly the existing keys are found, whether they are neighbours, far apart, or in no order")
  func pairs() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let names = (100..<300).map { "k\($0)" }
    for round in 0..<60 {
      let stored = Array(names.shuffled(using: &random).prefix(.random(in: 0...200, using: &random)))
      var wanted = Array(names.shuffled(using: &random).prefix(.random(in: 0...128, using: &random)))
      if round % 4 != 0 { wanted.sort() }
      let found = try await StubEtcd(keys: stored).pairs(of: wanted.map(\.data))
      #expect(Set(found.keys.map(\.data)) == Set(Set(stored).intersection(wanted).map(\.data)))
    }
    let etcd = StubEtcd(keys: names)
    #expect(try await etcd.pairs(of: names.map(\.data)).count == 200)
    #expect(etcd.asked.requests == 2)
  }
}
