import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(2))) struct ErrorInteropTests {
  @Test("An HTTP/1 port, as for peers and metrics", .needsEtcd, arguments: RealEtcd.releases)
  func metricsPort(release: RealEtcd.Release) async throws {
    let port = FreePort.pick()
    let server = try await RealEtcd.start(
      release, .init(arguments: ["--listen-metrics-urls", "http://127.0.0.1:\(port)"]))
    let error = await failureOfGet(on: try RemoteEtcd("127.0.0.1:\(port)"))
    #expect(error?.message == "cannot reach etcd at 127.0.0.1:\(port)")
    #expect(
      error?.cause
        == """
        the server responded with HTTP/1 instead of gRPC ('HTTP/1.1 400 Bad Request'), so this may be a peer port, \
        a metrics port or another service
        """
    )
    #expect(error?.remedy?.contains("not its peer URL (2380) or metrics URL") == true)
    #expect(error?.connectionProblem == .protocolMismatch)
    // The peer port of 3.4 and 3.5 also serves etcd's API, as etcdctl shows.
    let atPeerPort = await failureOfGet(on: try RemoteEtcd("127.0.0.1:\(server.peerPort)"))
    #expect(atPeerPort?.remedy == (release == .v37 ? error?.remedy : nil))
    #expect((atPeerPort != nil) == (release == .v37))
  }

  @Test("A cluster without a leader", .needsEtcd, arguments: RealEtcd.releases)
  func noLeader(release: RealEtcd.Release) async throws {
    let members = try await RealEtcd.startCluster(of: 2, release)
    let etcd = try RemoteEtcd(members[0].clientURL)
    _ = try await etcd.put(PutRequest("a", "1"))
    members[1].kill()
    try await eventually { try await etcd.status(StatusRequest(), at: members[0].clientURL).leader == 0 }
    let error = await CommandTimeout.$current.withValue(.seconds(1)) { await failureOfGet(on: etcd) }
    #expect(error?.cause?.contains("no leader") == true, "\(error as Any)")
    #expect(error?.message == "no response from \(members[0].clientURL) within 1s")
    #expect(error?.remedy != nil)
    #expect(try await etcd.range(RangeRequest("a", serializable: true)).values == ["1"])
    let watch = await failure { () async throws(EtcdError) in try await etcd.watch(WatchCreateRequest(prefix: "/")) }
    #expect(watch?.message == "etcdserver: no leader")
    #expect(watch?.remedy == "start the members that are down to regain quorum; `etch status` shows what to do")
  }

  @Test("A frozen server", .needsEtcd, arguments: RealEtcd.releases)
  func frozen(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    // Each client gives up its connection after the first silence.
    let clients = try (0..<4).map { _ in try RemoteEtcd(server.clientURL) }
    for client in clients { _ = try await client.put(PutRequest("a", "1")) }
    server.freeze()
    await CommandTimeout.$current.withValue(.milliseconds(250)) { await expectSilence(of: server, clients) }
    server.thaw()
  }

  private func expectSilence(of server: RealEtcd, _ clients: [RemoteEtcd]) async {
    let read = await failureOfGet(on: clients[0])
    #expect(read?.code == .deadlineExceeded)
    #expect(read?.message == "no response from \(server.clientURL) within 0.25s")
    #expect(
      read?.cause
        == """
        the connection is open, but the server doesn't respond: it may be frozen, overloaded or cut off from the \
        network
        """
    )
    #expect(read?.remedy == "allow more time with --command-timeout")
    let write = await failure { () async throws(EtcdError) in try await clients[1].put(PutRequest("a", "2")) }
    #expect(write?.remedy?.hasPrefix("check whether the write was applied") == true)
    let lease = await failure { () async throws(EtcdError) in try await clients[2].leaseKeepAlive(.with { $0.id = 1 }) }
    #expect(lease?.code == .deadlineExceeded)
    let watch = await failure { () async throws(EtcdError) in
      try await clients[3].watch(WatchCreateRequest(prefix: "/"))
    }
    #expect(watch?.code == .deadlineExceeded)
  }

  @Test("Compacted and future revisions", .needsEtcd, arguments: RealEtcd.releases)
  func compacted(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    let etcd = try RemoteEtcd(server.clientURL)
    for index in 0..<9 { _ = try await etcd.put(PutRequest("a", "\(index)")) }
    _ = try await etcd.compact(.with { $0.revision = 7 })
    let error = await failureOfGet(on: etcd, RangeRequest("a", revision: 3))
    #expect(error?.code == .outOfRange)
    #expect(error?.message == "etcdserver: mvcc: required revision has been compacted")
    #expect(error?.cause == "the requested revision was compacted")
    #expect(try await etcd.range(RangeRequest("a", revision: 7)).count == 1)
    let future = await failureOfGet(on: etcd, RangeRequest("a", revision: 99))
    #expect(future?.message == "etcdserver: mvcc: required revision is a future revision")
    #expect(future?.remedy != nil)
  }

  @Test("A store that has reached its quota", .needsEtcd, arguments: RealEtcd.releases)
  func noSpace(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(arguments: ["--quota-backend-bytes", "300000"]))
    let etcd = try RemoteEtcd(server.clientURL)
    var error: EtcdError?
    for index in 0..<100 where error == nil {
      error = await failure { () async throws(EtcdError) in
        try await etcd.put(PutRequest("\(index)", String(repeating: "v", count: 50_000)))
      }
    }
    #expect(error?.message == "etcdserver: mvcc: database space exceeded")
    #expect(error?.commands == ["fix nospace"])
  }

  @Test("A missing lease", .needsEtcd35)
  func noLease() async throws {
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd(server.clientURL)
    let error = await failure { () async throws(EtcdError) in try await etcd.put(PutRequest("a", "1", lease: 99)) }
    #expect(error?.message == "etcdserver: requested lease not found")
    #expect(error?.code == .notFound)
    #expect(error?.remedy != nil)
  }

  @Test("An HTTP/2 server that isn't etcd", .needsNghttpd)
  func notEtcd() async throws {
    let port = FreePort.pick()
    let folder = TemporaryFolder()
    let nothing = open("/dev/null", O_RDWR)
    defer { close(nothing) }
    let server = try Program.spawn(
      "nghttpd", ["--no-tls", "-a", "127.0.0.1", "-d", folder.path, "\(port)"], stdio: (nothing, nothing, nothing))
    defer {
      kill(server, SIGKILL)
      Program.waitForEnd(of: server)
    }
    let etcd = try RemoteEtcd("127.0.0.1:\(port)")
    var error: EtcdError?
    try await eventually {
      error = await failureOfGet(on: etcd)
      return error?.connectionProblem != .refused
    }
    #expect(error?.message == "127.0.0.1:\(port) is not etcd")
    #expect(error?.remedy == "use the client URL of a server that runs etcd 3.4 or later")
  }
}
