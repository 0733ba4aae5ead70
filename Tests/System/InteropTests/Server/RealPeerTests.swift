import EtcdAPI
import EtcdServer
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import PeerTransport
@testable import ServerTestSupport

@Suite("etcd in a cluster with a simulated member", .timeLimit(.minutes(3)))
struct RealPeerTests {
  private static let complaints = [
    "mismatch", "failed to", "rejected", "unhealthy", "dropped", "incompatib", "panic", "ignored",
  ]
  private static let harmless = [
    // The machine may have no default route.
    "failed to detect default host",
    // etcd starts before the other member listens.
    "connection refused", "failed to publish",
    // etcd forgets its peers while it applies a snapshot, and reconnects. The last is how 3.4 words it.
    "context canceled", "failed to find remote peer in cluster", "rafthttp: failed to find member",
    // On a busy machine, late heartbeats cause more than one election.
    "send out heartbeat on time", "with lower term",
    // After five seconds, etcd may look at its first probe before that has a result, and then logs no error.
    #""rtt":"0s"}"#,
  ]

  /// The lines in etcd's log about problems with a peer.
  private func complaints(_ etcd: RealEtcd) -> [String] {
    etcd.log.split(separator: "\n").map(String.init).filter { line in
      Self.complaints.contains(where: line.contains) && !Self.harmless.contains(where: line.contains)
    }
  }

  @Test(
    "etcd is elected by our vote, and commits with our acknowledgements", .needsEtcd35, arguments: RealEtcd.releases)
  func leads(release: RealEtcd.Release) async throws {
    let puppet = try await Puppet.start(release)
    let entries = Mutex<[RaftEntry]>([])
    puppet.follow { message in
      entries.withLock { $0 += message.entries }
      return true
    }
    try puppet.etcd.spawn()
    try await puppet.etcd.waitUntilServing()
    try await puppet.station.connected(to: puppet.other)
    for index in 0..<20 {
      let output = try await puppet.etcd.etcdctl("put", "key-\(index)", String(repeating: "v", count: index * 1000))
      #expect(output.text == "OK\n", "\(output)")
    }
    let puts = entries.withLock { $0 }.filter { $0.data.range(of: "key-19".data) != nil }
    // An entry may be sent more than once.
    #expect(Set(puts.map(\.index)).count == 1)
    #expect(puts.first?.data.range(of: Data(repeating: UInt8(ascii: "v"), count: 19000)) != nil)
    // Both members start with the first entries. The leader may send them again or not.
    let indexes = entries.withLock { Set($0.map(\.index)) }
    #expect(indexes == Set(try #require(indexes.min())...(try #require(indexes.max()))), "no entry is missing")

    let cluster = try await puppet.station.network.fetchCluster(from: [puppet.etcd.peerURL])
    let urls = Set(cluster.members.flatMap(\.peerUrls))
    #expect(urls == [puppet.etcd.peerURL, puppet.station.url])
    #expect(complaints(puppet.etcd) == [])

    puppet.etcd.kill()
    let lost = try await puppet.station.node.next { if case .lost(let member) = $0 { member } else { nil } }
    #expect(lost == puppet.other)
  }

  @Test("etcd answers our questions", .needsEtcd35, arguments: RealEtcd.releases)
  func answers(release: RealEtcd.Release) async throws {
    // Only a leader answers, so etcd must not step down when the puppet is slow.
    let puppet = try await Puppet.start(release, arguments: ["--election-timeout", "2000"])
    puppet.follow()
    try puppet.etcd.spawn()
    try await puppet.etcd.waitUntilServing()
    func ask(_ question: PeerQuestion) async throws -> PeerAnswer {
      let result = try await awaitCallback { done in
        puppet.station.links.ask(puppet.other, question, timeout: .seconds(10)) { done($0) }
      }
      return try result.get()
    }
    let granted = try await puppet.etcd.etcdctl("lease", "grant", "500")
    let lease = try #require(Int64(granted.text.split(separator: " ")[1], radix: 16))
    _ = try await puppet.etcd.etcdctl("put", "a", "1", "--lease", String(lease, radix: 16))
    guard case .leaseRenewed(500) = try await ask(.renewLease(lease)) else {
      return #expect(Bool(false), "not renewed")
    }
    let terms = try await ask(
      .timeToLive(
        .with {
          $0.id = lease; $0.keys = true
        }))
    guard case .timeToLive(let terms) = terms else { return #expect(Bool(false), "\(terms)") }
    #expect(terms.grantedTtl == 500)
    #expect(terms.keys == ["a".data])
    guard case .hashKV(let hash) = try await ask(.hashKV(revision: 2)) else { return #expect(Bool(false), "no hash") }
    #expect(hash.header.revision == 2)
    guard case .versions(_, let version) = try await ask(.versions) else { return #expect(Bool(false), "no version") }
    #expect(version.hasPrefix(release.rawValue))
    for (question, error) in [
      (.renewLease(1), .leaseNotFound), (.timeToLive(.init()), .leaseNotFound), (.promote(5), .memberNotFound),
      (.promote(puppet.id), .memberNotLearner), (.hashKV(revision: 99), .futureRevision),
    ] as [(PeerQuestion, EtcdError)] {
      // etcd 3.4 may close the connection instead of answering this question.
      if release == .v34, case .hashKV = question { continue }
      await #expect(throws: error, "\(question)") { try await ask(question) }
    }
  }

  @Test(
    "etcd sends a snapshot when its log no longer has the entries we need", .needsEtcd35, arguments: RealEtcd.releases)
  func sendsSnapshot(release: RealEtcd.Release) async throws {
    let puppet = try await Puppet.start(release, arguments: ["--snapshot-count", "10"])
    puppet.follow()
    try puppet.etcd.spawn()
    try await puppet.etcd.waitUntilServing()
    for index in 0..<20 { _ = try await puppet.etcd.etcdctl("put", "key-\(index)", "value") }
    // After a restart, etcd has only the entries after its last snapshot in memory.
    puppet.etcd.kill()
    puppet.follow { $0.index == 0 }
    try puppet.etcd.spawn()
    let snapshot = try await puppet.station.node.next { if case .snapshot(let snapshot) = $0 { snapshot } else { nil } }
    #expect(snapshot.message.from == puppet.other)
    #expect(snapshot.message.snapshot.data.isEmpty)
    #expect(snapshot.checkpoint.position.index == snapshot.message.snapshot.metadata.index)
    #expect(snapshot.checkpoint.state.store.revision >= 12)
    #expect(snapshot.checkpoint.state.membership.members.map(\.id) == [puppet.id, puppet.other].sorted())
    #expect(snapshot.checkpoint.state.membership.clusterVersion.hasPrefix(release.rawValue))
    #expect(complaints(puppet.etcd) == [])
  }

  @Test("etcd installs our snapshot, and serves its data", .needsEtcd35, arguments: RealEtcd.releases)
  func takesSnapshot(release: RealEtcd.Release) async throws {
    let puppet = try await Puppet.start(release)
    try puppet.etcd.spawn()
    try await puppet.station.connected(to: puppet.other)
    var snapshot = SnapshotMessage.sample(to: puppet.other, keys: 500)
    var members: [Member] = []
    for (id, url) in [(puppet.id, puppet.station.url), (puppet.other, puppet.etcd.peerURL)] {
      members.append(Station.member(id, [url]))
    }
    let state = snapshot.checkpoint.state
    snapshot.checkpoint.state = .init(
      store: state.store, leases: state.leases, alarms: state.alarms,
      membership: .init(members: members, removed: [], clusterVersion: "\(release.rawValue).0"), access: state.access)
    snapshot.message.snapshot.metadata.confState = snapshot.checkpoint.state.membership.confState
    (snapshot.message.from, snapshot.message.term) = (puppet.id, 50)
    puppet.station.links.send(snapshot)
    let isDelivered = try await puppet.station.node.next {
      if case .sentSnapshot(_, let isDelivered) = $0 { isDelivered } else { nil }
    }
    #expect(isDelivered)
    // Repeat the message, because etcd's answer is lost while it reconnects.
    let question = RaftMessage.with {
      $0.type = .msgApp
      ($0.from, $0.to, $0.term, $0.index, $0.logTerm, $0.commit) = (puppet.id, puppet.other, 50, 70, 3, 70)
    }
    try await eventually {
      puppet.station.links.send([question])
      return puppet.station.node.notes.contains {
        if case .message(let message) = $0 { message.type == .msgAppResp && message.index == 70 } else { false }
      }
    }
    // etcd serves clients once it leads.
    puppet.follow()
    try await puppet.etcd.waitUntilServing()
    let output = try await puppet.etcd.etcdctl("get", "key-49", "--prefix", "--keys-only")
    #expect(output.text.split(separator: "\n").count == 11)
    #expect(complaints(puppet.etcd) == [])
  }
}
