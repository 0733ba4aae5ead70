import EtcdAPI
import EtcdClient
import EtcdServer
import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct AlarmInteropTests {
  static let quota: Int64 = 400_000

  @Test("Like etcd, a full database refuses additions until space is freed and the alarm disarmed")
  func noSpace() async throws {
    let etcd = try await RealEtcd.start(.v35, .init(arguments: ["--quota-backend-bytes=\(Self.quota)"]))
    let real = try RemoteEtcd(RemoteEtcd.Configuration(endpoints: [etcd.clientURL]))
    let expected = try await Self.fill(real)
    await real.close()
    etcd.stop()

    let folder = TemporaryFolder("etch-quota")
    for durability in [NodeConfiguration.Durability.inMemory, .folder(folder.path)] {
      var configuration = NodeConfiguration(durability)
      configuration.quotaBackendBytes = Self.quota
      let node = try EtcdNode.boot(configuration)
      let actual = try await Self.fill(node)
      for (ours, theirs) in zip(actual, expected) { #expect(ours == theirs) }
      await node.close()
    }
  }

  /// - Returns: the outcome of each request.
  private static func fill(_ etcd: any Etcd) async throws -> [String] {
    var outcomes = Outcomes()
    let endpoint = etcd.endpoints[0]
    let value = String(repeating: "v", count: 10_000)
    var lease = LeaseGrantRequest()
    lease.ttl = 1000
    let granted = try await etcd.leaseGrant(lease)

    var written = 0
    while written < 1000 {
      do throws(EtcdError) {
        _ = try await etcd.put(PutRequest("fill/\(written)", value))
        written += 1
      } catch {
        outcomes.add("filling", error)
        break
      }
    }
    // etcd checks a file size that lags behind by some writes.
    #expect((20...(etcd is EtcdNode ? 39 : 999)).contains(written), "\(written) of 10 kB")

    await outcomes.record("a put") { try await etcd.put(PutRequest("a", "small")) }
    await outcomes.record("another") { try await etcd.put(PutRequest("a", value)) }
    await outcomes.record("a grant") { try await etcd.leaseGrant(lease) }
    await outcomes.record("a transaction with a put in the branch that is not taken") {
      try await etcd.txn(TxnRequest([], else: [.put("a", value)]))
    }
    await outcomes.record("a revocation") { try await etcd.leaseRevoke(.with { $0.id = granted.id }) }
    await outcomes.record("a read") { try await etcd.range(RangeRequest("fill/0")) }

    let status = try await etcd.status(StatusRequest(), at: endpoint)
    let member = status.header.memberID
    #expect(status.errors == ["memberID:\(member) alarm:NOSPACE "])
    let raised = try await etcd.alarm(AlarmRequest())
    #expect(raised.alarms == [.with { ($0.memberID, $0.alarm) = (member, .nospace) }])

    let disarming = AlarmRequest.with { ($0.action, $0.memberID, $0.alarm) = (.deactivate, member, .nospace) }
    _ = try await etcd.alarm(disarming)
    await outcomes.record("a put after a mere disarming") { try await etcd.put(PutRequest("a", value)) }
    #expect(try await etcd.alarm(AlarmRequest()).alarms.count == 1, "the alarm is raised again")

    let emptied = try await etcd.deleteRange(DeleteRangeRequest("fill/", "fill0"))
    await outcomes.record("a compaction") {
      try await etcd.compact(.with { ($0.revision, $0.physical) = (emptied.header.revision, true) })
    }
    await outcomes.record("a defragmentation") { try await etcd.defragment(DefragmentRequest(), at: endpoint) }
    await outcomes.record("a put before disarming") { try await etcd.put(PutRequest("a", value)) }
    _ = try await etcd.alarm(disarming)
    await outcomes.record("a put after it") { try await etcd.put(PutRequest("a", value)) }
    #expect(try await etcd.alarm(AlarmRequest()).alarms.isEmpty)
    return outcomes.lines
  }

  @Test("Like etcd, a corrupt cluster refuses changes and answers reads")
  func corrupt() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let real = try RemoteEtcd(RemoteEtcd.Configuration(endpoints: [etcd.clientURL]))
    let node = try EtcdNode.boot()
    let expected = try await Self.corrupt(real)
    #expect(try await Self.corrupt(node) == expected)
    #expect(expected.filter { $0.hasSuffix("etcdserver: corrupt cluster") }.count == 6)
    await real.close()
    await node.close()
    etcd.stop()
  }

  private static func corrupt(_ etcd: any Etcd) async throws -> [String] {
    var outcomes = Outcomes()
    let lease = try await etcd.leaseGrant(.with { $0.ttl = 1000 })
    _ = try await etcd.put(PutRequest("a", "1"))
    let member = try await etcd.status(StatusRequest(), at: etcd.endpoints[0]).header.memberID
    let raising = AlarmRequest.with { ($0.action, $0.memberID, $0.alarm) = (.activate, member, .corrupt) }
    _ = try await etcd.alarm(raising)
    await outcomes.record("a put") { try await etcd.put(PutRequest("a", "2")) }
    await outcomes.record("a deletion") { try await etcd.deleteRange(DeleteRangeRequest("a")) }
    await outcomes.record("a transaction") { try await etcd.txn(TxnRequest([.put("a", "3")])) }
    await outcomes.record("a compaction") { try await etcd.compact(.with { $0.revision = 2 }) }
    await outcomes.record("a grant") { try await etcd.leaseGrant(.with { $0.ttl = 1000 }) }
    await outcomes.record("a revocation") { try await etcd.leaseRevoke(.with { $0.id = lease.id }) }
    await outcomes.record("a renewal") { try await etcd.leaseKeepAlive(.with { $0.id = lease.id }) }
    await outcomes.record("a read") { try await etcd.range(RangeRequest("a")) }
    await outcomes.record("a transaction that reads") { try await etcd.txn(TxnRequest([.range("a")])) }
    await outcomes.record("a hash") { try await etcd.hashKV(HashKVRequest(), at: etcd.endpoints[0]) }
    _ = try await etcd.alarm(.with { ($0.action, $0.memberID, $0.alarm) = (.deactivate, member, .corrupt) })
    await outcomes.record("a put after disarming") { try await etcd.put(PutRequest("a", "2")) }
    return outcomes.lines
  }
}

/// The outcome of each request, as a line of text.
private struct Outcomes {
  var lines: [String] = []

  mutating func record<Response>(_ what: String, _ request: () async throws -> Response) async {
    do {
      _ = try await request()
      lines.append("\(what): done")
    } catch {
      add(what, error as! EtcdError)
    }
  }

  mutating func add(_ what: String, _ error: EtcdError) { lines.append("\(what): \(error.code) \(error.message)") }
}
