import EtcdAPI
import EtcdClient
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("Watches, against real etcd", .needsEtcd, .timeLimit(.minutes(2)))
struct ClientWatchTests {
  /// The values that a watch reports, up to and including `last`.
  private func values(of watch: WatchStream, until last: String) async throws -> [String] {
    var values: [String] = []
    for try await response in watch.responses {
      values += response.values
      if values.last == last { break }
    }
    return values
  }

  @Test("A watch reports history, then new events", arguments: RealEtcd.releases)
  func historyAndPresent(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    let etcd = try RemoteEtcd(server.clientURL)
    for value in ["1", "2"] { _ = try await etcd.put(PutRequest("/a", value)) }
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/", from: 2))
    #expect(try await watch.responses.next()?.created == true)
    #expect(try await values(of: watch, until: "2") == ["1", "2"])
    _ = try await etcd.put(PutRequest("/b", "3"))
    #expect(try await values(of: watch, until: "3") == ["3"])
    try await watch.requestProgress()
    let progress = try await watch.responses.next()
    #expect(progress?.events.isEmpty == true)
    #expect(progress?.header.revision == 4)
    watch.cancel()
    #expect(try await watch.responses.next() == nil)
  }

  @Test("A watch outlives a cancelled task that asks for its progress", arguments: RealEtcd.releases)
  func cancelledQuestion(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    let etcd = try RemoteEtcd(server.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/", from: 2))
    #expect(try await watch.responses.next()?.created == true)
    try await Task {
      withUnsafeCurrentTask { $0?.cancel() }
      try await watch.requestProgress()
    }.value
    _ = try await etcd.put(PutRequest("/a", "1"))
    #expect(try await values(of: watch, until: "1") == ["1"])
  }

  @Test(
    "A watch misses and repeats no event while its server is restarted during writes",
    arguments: RealEtcd.releases)
  func restarts(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    let etcd = try RemoteEtcd(server.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/"))
    let reader = Task { try await values(of: watch, until: "last") }
    // The writer ends after the response to its last write. A cancelled write might be applied after the one that ends
    // the test.
    let isWriting = Atomic(true)
    let writer = Task {
      var index = 0
      while isWriting.load(ordering: .relaxed) {
        // A write that fails with its connection may or may not have been applied.
        _ = await CommandTimeout.$current.withValue(.seconds(2)) {
          try? await etcd.put(PutRequest("/\(index % 7)", "\(index)"))
        }
        index += 1
      }
    }
    for round in 0..<3 {
      let target = try await latest(server) + 200
      try await eventually { try await latest(server) >= target }
      if round == 1 { server.kill() } else { server.stop() }
      try await server.restart()
    }
    isWriting.store(false, ordering: .relaxed)
    await writer.value
    _ = try await etcd.put(PutRequest("/end", "last"))
    let seen = try await reader.value

    let truth = try await RemoteEtcd(server.clientURL).watch(WatchCreateRequest(prefix: "/", from: 1))
    let written = try await values(of: truth, until: "last")
    #expect(seen.count > 600)
    #expect(seen == written)
  }

  private func latest(_ server: RealEtcd) async throws -> Int64 {
    try await RemoteEtcd(server.clientURL).status(StatusRequest(), at: server.clientURL).header.revision
  }

  @Test("A watch moves to another member when its own fails", .needsEtcd35)
  func failover() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    let etcd = try RemoteEtcd(members[0].clientURL, members[1].clientURL, members[2].clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/"))
    let other = try RemoteEtcd(members[1].clientURL)
    _ = try await other.put(PutRequest("/a", "1"))
    #expect(try await values(of: watch, until: "1") == ["1"])
    members[0].kill()
    let dead = try await other.memberList(MemberListRequest()).members.first { $0.name == "node-a" }?.id
    try await eventually {
      let leader = try await other.status(StatusRequest(), at: members[1].clientURL).leader
      return leader != 0 && leader != dead
    }
    _ = try await other.put(PutRequest("/a", "2"))
    _ = try await other.put(PutRequest("/a", "3"))
    #expect(try await values(of: watch, until: "3") == ["2", "3"])
  }

  @Test("A watch leaves a member that has lost its leader", .needsEtcd35)
  func withoutLeader() async throws {
    let members = try await RealEtcd.startCluster(of: 2)
    let single = try await RealEtcd.start()
    // The first endpoint's cluster loses its quorum. The second endpoint is another cluster, which still has one.
    let etcd = try RemoteEtcd(members[0].clientURL, single.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/", from: 2))
    #expect(try await watch.responses.next()?.created == true)
    members[1].kill()
    #expect(try await watch.responses.next()?.startsNewHistory == true)
    _ = try await RemoteEtcd(single.clientURL).put(PutRequest("/a", "from the other"))
    #expect(try await values(of: watch, until: "from the other") == ["from the other"])
  }

  @Test("A watch ends with the compacted revision if its next events are compacted", arguments: RealEtcd.releases)
  func compactionGap(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    let etcd = try RemoteEtcd(server.clientURL)
    for index in 0..<5 { _ = try await etcd.put(PutRequest("/a", "\(index)")) }
    _ = try await etcd.compact(.with { $0.revision = 5 })
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/", from: 2))
    var last: WatchResponse?
    while let response = try await watch.responses.next() { last = response }
    #expect(last?.canceled == true)
    #expect(last?.compactRevision == 5)
  }

  @Test("A watch ends with the compacted revision after a compaction while it was disconnected", .needsEtcd35)
  func compactionWhileAway() async throws {
    let server = try await RealEtcd.start()
    let proxy = try await Relay(to: server.clientPort)
    let etcd = try RemoteEtcd("127.0.0.1:\(proxy.port)")
    let direct = try RemoteEtcd(server.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/"))
    #expect(try await watch.responses.next()?.created == true)
    try await proxy.cut()
    for index in 0..<5 { _ = try await direct.put(PutRequest("/a", "\(index)")) }
    _ = try await direct.compact(.with { $0.revision = 5 })
    proxy.mend()
    let last = try await watch.responses.next()
    #expect(last?.canceled == true)
    #expect(last?.compactRevision == 5)
    #expect(try await watch.responses.next() == nil)
  }

  @Test("A watch without events survives a compaction while it was disconnected", .needsEtcd35)
  func quietWatch() async throws {
    let server = try await RealEtcd.start(
      .v35, .init(arguments: ["--experimental-watch-progress-notify-interval", "50ms"]))
    let proxy = try await Relay(to: server.clientPort)
    let direct = try RemoteEtcd(server.clientURL)
    let watch = try await RemoteEtcd("127.0.0.1:\(proxy.port)").watch(WatchCreateRequest(prefix: "/quiet"))
    #expect(try await watch.responses.next()?.created == true)
    let reader = Task { try await watch.responses.next() }
    for index in 0..<5 { _ = try await direct.put(PutRequest("/other", "\(index)")) }
    // The server reports its progress to both watches at the same rate.
    var request = WatchCreateRequest(prefix: "/quiet")
    request.progressNotify = true
    let clock = try await direct.watch(request)
    for _ in 0..<10 { _ = try await clock.responses.next() }
    try await proxy.cut()
    _ = try await direct.compact(.with { $0.revision = 6 })
    _ = try await direct.put(PutRequest("/quiet/a", "1"))
    proxy.mend()
    #expect(try await reader.value?.values == ["1"])
  }

  @Test("A watch without events survives it, too, if the server reports progress less often", .needsEtcd35)
  func quietWatchWithoutReports() async throws {
    let server = try await RealEtcd.start()
    let proxy = try await Relay(to: server.clientPort)
    let direct = try RemoteEtcd(server.clientURL)
    let etcd = try RemoteEtcd("127.0.0.1:\(proxy.port)") { $0.watchProgressInterval = .milliseconds(50) }
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/quiet"))
    #expect(try await watch.responses.next()?.created == true)
    let reader = Task { try await watch.responses.next() }
    for index in 0..<5 { _ = try await direct.put(PutRequest("/other", "\(index)")) }
    // A response counts from the next request on, so wait for some more.
    func requestCount() async throws -> Int {
      let metrics = try await HTTPClient.request("GET", "/metrics", to: server.clientPort).body
      let line = metrics.split(separator: "\n").first {
        $0.hasPrefix("grpc_server_msg_received_total") && $0.contains("etcdserverpb.Watch")
      }
      return line?.split(separator: " ").last.flatMap { Int($0) } ?? 0
    }
    let count = try await requestCount()
    try await eventually { try await requestCount() >= count + 20 }
    try await proxy.cut()
    _ = try await direct.compact(.with { $0.revision = 6 })
    _ = try await direct.put(PutRequest("/quiet/a", "1"))
    proxy.mend()
    #expect(try await reader.value?.values == ["1"])
  }

  @Test("Large transactions in fragments are reported completely", .needsEtcd35)
  func fragments() async throws {
    let server = try await RealEtcd.start(.v35, .init(arguments: ["--max-request-bytes", "10000000"]))
    let etcd = try RemoteEtcd(server.clientURL)
    var request = WatchCreateRequest(prefix: "/")
    request.fragment = true
    let watch = try await etcd.watch(request)
    #expect(try await watch.responses.next()?.created == true)
    _ = try await etcd.txn(TxnRequest((0..<100).map { .put("/\($0)", String(repeating: "v", count: 90_000)) }))
    let response = try await watch.responses.next()
    #expect(response?.events.count == 100)
    #expect(response?.fragment == false)
  }

  @Test("A long backlog comes in small parts with whole revisions, but only on request", .needsEtcd35)
  func backlogInParts() async throws {
    let server = try await RealEtcd.start(.v35)
    defer { server.kill() }
    let etcd = try RemoteEtcd(server.clientURL)
    let transaction = TxnRequest((0..<3).map { .put("/\($0)", String(repeating: "v", count: 100_000)) })
    for _ in 0..<20 { _ = try await etcd.txn(transaction) }
    var request = WatchCreateRequest(prefix: "/")
    request.startRevision = 1
    func batches(of watch: WatchStream) async throws -> [[Event]] {
      defer { watch.cancel() }
      var batches: [[Event]] = []
      while batches.joined().count < 60, let response = try await watch.responses.next() {
        if !response.created { batches.append(response.events) }
      }
      return batches
    }
    let whole = try await batches(of: etcd.watch(request))
    let parts = try await batches(of: etcd.watchInParts(request))
    #expect(whole.map(\.count) == [60])
    #expect(parts.map(\.count).allSatisfy { (3...15).contains($0) && $0.isMultiple(of: 3) })
    let areEqual = parts.joined().elementsEqual(whole.joined())
    #expect(areEqual)
  }

  @Test("A slow reader receives all events without filling the memory", .needsEtcd35)
  func slowReader() async throws {
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd(server.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/"))
    for index in 0..<400 {
      _ = try await etcd.put(PutRequest("/a", "\(index)" + String(repeating: "v", count: 20_000)))
    }
    _ = try await etcd.put(PutRequest("/a", "last"))
    #expect(try await values(of: watch, until: "last").count == 401)
  }

  @Test("A cancelled reader throws, and the next one continues", .needsEtcd35)
  func cancelledReader() async throws {
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd(server.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/"))
    #expect(try await watch.responses.next()?.created == true)
    let reader = Task { await failure { () async throws(EtcdError) in try await watch.responses.next() } }
    reader.cancel()
    #expect(await reader.value?.code == .cancelled)
    _ = try await etcd.put(PutRequest("/a", "1"))
    #expect(try await values(of: watch, until: "1") == ["1"])
  }

  @Test("A watch can be cancelled while its server is down", .needsEtcd35)
  func cancelledWhileAway() async throws {
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd(server.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/"))
    #expect(try await watch.responses.next()?.created == true)
    server.kill()
    let reader = Task { try await watch.responses.next() }
    watch.cancel()
    #expect(try await reader.value == nil)
  }
}
