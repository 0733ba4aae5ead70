import EtcdAPI
import EtcdClient
import Foundation
import ShellCore
import Synchronization
import TestSupport
import Testing

@testable import Keyspace

@Suite("A scan of a real server", .needsEtcd35, .timeLimit(.minutes(3)))
struct RemoteScanTests {
  @Test("streams where the server can, and outlives its member", arguments: [RealEtcd.Release.etch, .v35])
  func failover(release: RealEtcd.Release) async throws {
    let members = try await RealEtcd.startCluster(of: 3, release)
    let calls = Mutex<[RemoteEtcd.CallReport]>([])
    var configuration = RemoteEtcd.Configuration(endpoints: members.map(\.clientAddress))
    configuration.commandTimeout = .seconds(60)
    configuration.observer = { report in calls.withLock { $0.append(report) } }
    let etcd = try RemoteEtcd(configuration)
    let keys = (0..<1000).map { "/a/\(1000 + $0)" }
    for some in keys.chunks(of: 100) {
      try await eventually { (try? await etcd.txn(TxnRequest(some.map { .put($0, "v") }))) != nil }
    }
    for kills in [false, true] {
      calls.withLock { $0 = [] }
      var scan = KeyScan(.all, on: etcd)
      scan.limits = KeyScan.Limits(keysInPage: 25, bytesPerSecond: 0, trialBytes: 1)
      var (found, pages) = ([Data](), 0)
      while let page = try await scan.next() {
        (found, pages) = (found + page.map(\.key), pages + 1)
        guard kills, pages == 3 else { continue }
        let endpoint = calls.withLock { $0.last!.endpoint }
        try #require(members.first { $0.clientAddress == endpoint }).kill()
      }
      #expect(found == keys.map(\.data))
      let hasStreamed = calls.withLock { $0.contains { $0.method == RPCs.rangeStream.path && $0.failure == nil } }
      #expect(hasStreamed == (release == .etch))
    }
    await etcd.close()
  }

  @Test("outlives a compaction, until an unread key changes", arguments: RealEtcd.releases)
  func compaction(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    let etcd = try RemoteEtcd(RemoteEtcd.Configuration(endpoints: [server.clientAddress]))
    _ = try await etcd.txn(TxnRequest(["a", "b", "c", "d"].map { .put($0, "v") }))
    for (change, rest) in [(RequestOp.put("a", "w"), 3), (.put("d", "w"), nil), (.delete("d"), nil)] {
      var scan = KeyScan(.all, on: etcd, firstLimit: 1)
      _ = try await scan.next()
      let revision = try await etcd.txn(TxnRequest([change])).header.revision
      _ = try await etcd.compact(.with { $0.revision = revision })
      #expect((try? await scan.next())?.count == rest)
    }
    await etcd.close()
    withExtendedLifetime(server) {}
  }

  @Test("waits for a value that takes longer than the time limit, where a plain read blames the link")
  func slowValue() async throws {
    let server = try await RealEtcd.start(.v35)
    let link = try await SlowLink(to: server.clientPort, megabitsPerSecond: 2, roundTrip: .milliseconds(10))
    func client(of url: String) throws -> RemoteEtcd { try RemoteEtcd(RemoteEtcd.Configuration(endpoints: [url])) }
    _ = try await client(of: server.clientURL).put(PutRequest("a", String(repeating: "v", count: 1_500_000)))
    try await CommandTimeout.$current.withValue(.seconds(4)) {
      let etcd = try client(of: link.clientURL)
      try await withChildTasks { children in
        let plain = children.start { try await etcd.range(RangeRequest(.all)) }
        var scan = KeyScan(.all, on: try client(of: link.clientURL), firstLimit: 1)
        #expect(try await scan.next()?.first?.value.count == 1_500_000)
        let error = await #expect(throws: EtcdError.self) { try await plain.value() }
        #expect(error?.cause?.contains("still arriving") == true)
      }
    }
    withExtendedLifetime((server, link)) {}
  }

  @Test("takes no large page, wherever large values begin", arguments: [RealEtcd.Release.etch, .v35], [0, 40, 700])
  func largeValues(release: RealEtcd.Release, smallCount: Int) async throws {
    let member = try await RealEtcd.startCluster(of: 1, release)[0]
    var configuration = RemoteEtcd.Configuration(endpoints: [member.clientAddress])
    configuration.commandTimeout = .seconds(60)
    let etcd = try RemoteEtcd(configuration)
    let keys = (0..<smallCount + 100).map { "/a/\(1000 + $0)" }
    let large = String(repeating: "v", count: 10_000)
    for some in Array(keys.enumerated()).chunks(of: 100) {
      _ = try await etcd.txn(TxnRequest(some.map { .put($1, $0 < smallCount ? "v" : large) }))
    }
    var scan = KeyScan(.all, on: etcd, firstLimit: 500)
    scan.limits.bytesInAnyPage = 100_000
    var found: [Data] = []
    while let page = try await scan.next() {
      // A fragment has 128 KiB. Pages grow with the link's speed once their values are known.
      if found.count <= smallCount { #expect(page.reduce(0) { $0 + $1.value.count } <= 128 << 10) }
      found += page.map(\.key)
    }
    #expect(found == keys.map(\.data))
    await etcd.close()
    withExtendedLifetime(member) {}
  }
}
