import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellTestSupport

@Suite("Commands on keys with many leases", .timeLimit(.minutes(5)))
struct ManyLeasesTests {
  private static let leaseCount = 64
  private let folder = TemporaryFolder("etch-leases")

  private func nodeWithLeases() async throws -> EtcdNode {
    let node = try EtcdNode.boot()
    try await CapturedSession(node).run((0..<Self.leaseCount).map { "put /k/\($0) v --ttl 1h\n" }.joined())
    return node
  }

  /// Answers no request of a kind until eight have arrived, so a command that waits for each one fails.
  private func overlapping(_ kind: any Message.Type, on node: EtcdNode) -> (etcd: FarEtcd, count: @Sendable () -> Int) {
    let arrived = Mutex(0)
    let etcd = FarEtcd(node) { request, _ in
      guard type(of: request) == kind else { return }
      arrived.withLock { $0 += 1 }
      try await eventually { arrived.withLock { $0 } >= 8 }
    }
    return (etcd, { arrived.withLock { $0 } })
  }

  private func step(_ key: String, grantingLease id: Int64, for ttl: Int64) -> ChangeSet.Step {
    var step = ChangeSet.Step(changes: [KeyChange(key: key.data, new: KeyValue(key.data, Data(), lease: id))])
    step.lease = .with { ($0.id, $0.ttl) = (id, ttl) }
    return step
  }

  @Test(
    "look up their leases together, and once",
    arguments: ["export /k/", "del --prefix /k/\nrevert --prefix /k/ --rev -1", "del --prefix /k/\nundo"])
  func lookups(lines: String) async throws {
    let (etcd, count) = overlapping(LeaseTimeToLiveRequest.self, on: try await nodeWithLeases())
    try await CapturedSession(etcd, mode: .prompt).run(lines)
    #expect(count() == Self.leaseCount)
    let stored = try await etcd.range(RangeRequest(.all)).kvs
    #expect(Set(stored.map(\.lease)).count == Self.leaseCount)
  }

  @Test("restore their leases together", arguments: ["", "/k --prune"], [false, true])
  func restore(flags: String, holdsGrants: Bool) async throws {
    let file = folder.file("keys.ndjson")
    let source = try await nodeWithLeases()
    try await CapturedSession(source).run("export /k/ \(file)")
    let (etcd, count) = overlapping(
      holdsGrants ? LeaseGrantRequest.self : LeaseTimeToLiveRequest.self, on: try EtcdNode.boot())
    try await CapturedSession(etcd).run("import \(file) \(flags)")
    #expect(count() == Self.leaseCount)
    #expect(
      try await etcd.range(RangeRequest(.all)).kvs.map(\.lease) == source.range(RangeRequest(.all)).kvs.map(\.lease))
  }

  @Test("name the keys whose lease has ended in an export")
  func endedDuringExport() async throws {
    let node = try EtcdNode.boot()
    try await CapturedSession(node).run("put /a 1\nput /b 1 --ttl 1h\nput /c 1 --ttl 1h")
    let ending = try await node.range(RangeRequest(KeyRange(key: "/c".data))).kvs[0].lease
    let etcd = FarEtcd(node) { request, _ in
      if (request as? LeaseTimeToLiveRequest)?.id == ending { _ = try await node.leaseRevoke(.with { $0.id = ending }) }
    }
    let (output, errors) = try await CapturedSession(etcd).run("export /")
    #expect(output.lines().count == 4)
    #expect(
      errors.hasSuffix(
        "the leases of these keys have ended, so `import` will need --allow-incomplete to skip them: /c\n"))
  }

  @Test("grant a lease only when its transaction is sent")
  func lateGrant() async throws {
    let node = try EtcdNode.boot()
    let leaseCounts = Mutex<[Int]>([])
    let etcd = FarEtcd(node) { request, _ in
      guard request is TxnRequest else { return }
      let count = try await node.leaseLeases(LeaseLeasesRequest()).leases.count
      leaseCounts.withLock { $0.append(count) }
    }
    var writer = ChangeWriter(etcd: etcd, operationsMax: 2) { _, _ in }
    for id in Int64(1)...4 { try await writer.add(step("/\(id)", grantingLease: id, for: 3600)) }
    try await writer.flush()
    #expect(leaseCounts.withLock { $0 } == [2, 4])
    #expect(writer.stopRenewingLeases().count == 0)
  }

  @Test("renew a lease until the import ends, and report one that has ended")
  func renewals() async throws {
    let node = try EtcdNode.boot()
    let etcd = ShortLeases(base: node)
    var writer = ChangeWriter(etcd: etcd) { _, _ in }
    try await writer.add(step("/kept", grantingLease: 1, for: 3600))
    try await writer.add(step("/lost", grantingLease: 2, for: 3600))
    try await writer.flush()
    _ = try await node.leaseRevoke(.with { $0.id = 2 })
    // The third renewal begins only after the responses to the second have been recorded.
    try await eventually { etcd.renewalCount.withLock { $0 } >= 3 }
    #expect(writer.stopRenewingLeases().first == ["/lost".data])
  }

  @Test("fail if a lease can't be renewed during an import")
  func lostKeys() async throws {
    let file = folder.file("keys.ndjson")
    try await CapturedSession(try EtcdNode.boot()).run("put /lost 1 --ttl 1h\nexport / \(file)")
    let shell = CapturedSession(ShortLeases(base: try EtcdNode.boot(), ttl: 0))
    let error = await #expect(throws: (any Error).self) { try await shell.run("import \(file)") }
    #expect(String(describing: error).contains("could not be renewed in time: /lost"))
  }

  /// Reports a short TTL for a new lease, so that renewals are due soon, although the lease lasts.
  private final class ShortLeases: EtcdWrapper {
    let base: any Etcd
    let renewalCount = Mutex(0)
    private let ttl: Int64

    init(base: any Etcd, ttl: Int64 = 1) { (self.base, self.ttl) = (base, ttl) }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      let response = try await base.call(rpc, request, at: endpoint)
      guard var grant = response as? LeaseGrantResponse else { return response }
      grant.ttl = ttl
      return grant as! Response
    }

    func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
      if request.id == 1 { renewalCount.withLock { $0 += 1 } }
      return try await base.leaseKeepAlive(request)
    }
  }
}
