import EtcdAPI
import EtcdClient
import Synchronization
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("Behind nginx and HAProxy", .needsEtcd35, .timeLimit(.minutes(2)))
struct ReverseProxyTests {
  /// Otherwise HAProxy tries a member that is down for three seconds.
  private func start(_ kind: ReverseProxy.Kind, before port: UInt16) async throws -> ReverseProxy {
    try await .start(kind, before: port, settings: kind == .haproxy ? "retries 0" : "")
  }

  @Test("A watch survives a restart of etcd", arguments: ReverseProxy.Kind.allCases)
  func watch(kind: ReverseProxy.Kind) async throws {
    let server = try await RealEtcd.start()
    let proxy = try await start(kind, before: server.clientPort)
    let watch = try Conversation(
      Program.etch, ["--endpoints", proxy.clientURL, "watch", "/w", "--rev", "1"])
    for value in ["before", "after"] {
      _ = try await server.etcdctl("put", "/w", value)
      let event = try watch.answer { $0.reversed().starts(with: "\(value)\n".utf8.reversed()) }
      #expect(String(decoding: event, as: UTF8.self) == "PUT\n/w\n\(value)\n")
      guard value == "before" else { break }
      server.kill()
      let put = try await etch("--endpoints", proxy.clientURL, "put", "a", "1")
      #expect(put.errorText.contains("the proxy at \(proxy.clientURL) received no response from etcd"), "\(put)")
      #expect(put.errorText.contains("HTTP status \(kind == .nginx ? 502 : 503)"), "\(put)")
      try await server.restart()
    }
  }

  @Test("Overlapping calls finish behind a proxy that ends each connection after one request")
  func oneRequestPerConnection() async throws {
    let server = try await RealEtcd.start()
    let puts = (1...300).map { "put /k\($0) v --ttl 10m" }
    #expect(try await server.etch(input: puts.joined(separator: "\n")).status == 0)
    let proxy = try await ReverseProxy.start(.nginx, before: server.clientPort, settings: "keepalive_requests 1;")
    let export = try await etch(["--endpoints", proxy.clientURL, "export", "/"], environment: .defaultTimeouts)
    #expect(export.status == 0 && export.text.split(separator: "\n").count == 600, "\(export)")
  }

  @Test("A watch reports that the proxy has had no member for long, and when it has one again")
  func outage() async throws {
    let server = try await RealEtcd.start()
    let proxy = try await start(.nginx, before: server.clientPort)
    let reports = Mutex<[String?]>([])
    let etcd = try RemoteEtcd(proxy.clientURL)
    let observer = Observer<WatchReport> { report in
      reports.withLock {
        if case .notReceiving(let error) = report { $0.append(error.message) } else { $0.append(nil) }
      }
    }
    let watch = try await WatchStream.$observer.withValue(observer) {
      try await etcd.watch(.with { $0.key = .init("/w".utf8) })
    }
    let reader = Task { while try await watch.responses.next() != nil {} }
    defer { reader.cancel() }
    server.kill()
    try await eventually { reports.withLock { !$0.isEmpty } }
    try await server.restart()
    try await eventually { reports.withLock { $0.count > 1 } }
    #expect(reports.withLock { $0 } == ["the proxy at \(proxy.clientURL) received no response from etcd", nil])
    await etcd.close()
  }

  @Test("A write that the proxy gave up on is not sent again", arguments: ReverseProxy.Kind.allCases)
  func proxyTimesOut(kind: ReverseProxy.Kind) async throws {
    let members = try await RealEtcd.startCluster(of: 2)
    let proxy = try await ReverseProxy.start(
      kind, before: members[0].clientPort,
      settings: kind == .nginx ? "grpc_read_timeout 300ms;" : "timeout server 300ms")
    // Without a quorum, the write waits.
    members[1].kill()
    let put = try await etch("--endpoints", proxy.clientURL, "--debug", "put", "a", "1")
    #expect(put.errorText.contains("the proxy timed out while waiting for etcd (HTTP status 504)"), "\(put)")
    #expect(put.errorText.contains("check whether the write was applied"), "\(put)")
    #expect(put.errorText.ranges(of: "KV/Put").count == 1, "\(put)")
  }

  @Test("A write whose member dies is not sent again", arguments: ReverseProxy.Kind.allCases)
  func memberDies(kind: ReverseProxy.Kind) async throws {
    let members = try await RealEtcd.startCluster(of: 2)
    let proxy = try await start(kind, before: members[0].clientPort)
    members[1].kill()
    // After the first call, HAProxy reports the loss with REFUSED_STREAM instead of a status.
    try await withChildTasks { children in
      let script = children.start {
        try await etch(
          "--endpoints", proxy.clientURL, "--debug", "--command-timeout", "30s", "-c",
          "get a --consistency s --missing-ok", "-c", "put a 1")
      }
      let direct = try RemoteEtcd(.init(endpoints: [members[0].clientURL]))
      let started = #"grpc_server_started_total{grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 1"#
      try await eventually { (try? await direct.metrics(at: members[0].clientURL))?.contains(started) == true }
      members[0].kill()
      let output = try await script.value()
      #expect(output.errorText.contains("check whether the write was applied"), "\(output)")
      #expect(output.errorText.ranges(of: "KV/Put").count == 1, "\(output)")
    }
  }

  @Test("A read, and its login, go on to the next endpoint; a write doesn't")
  func nextEndpoint() async throws {
    let server = try await RealEtcd.start()
    let proxy = try await start(.nginx, before: FreePort.pick())
    func client(as user: RemoteEtcd.User? = nil) throws -> RemoteEtcd {
      var configuration = RemoteEtcd.Configuration(endpoints: [proxy.clientURL, server.clientURL])
      (configuration.user, configuration.commandTimeout) = (user, .seconds(30))
      return try RemoteEtcd(configuration)
    }
    // Otherwise the member might accept the connection first.
    server.freeze()
    let error = await #expect(throws: EtcdError.self) { try await client().put(PutRequest("a", "1")) }
    server.thaw()
    #expect(error?.code == .unavailable && error?.cause?.contains("502") == true)
    #expect(try await client().range(.with { $0.key = .init("a".utf8) }).kvs.isEmpty)
    try await server.enableAuthentication(rootPassword: "secret")
    let root = try client(as: .init(name: "root", password: "secret"))
    #expect(try await root.range(.with { $0.key = .init("a".utf8) }).kvs.isEmpty)
  }

  @Test("A request over the proxy's size limit is refused as too large, and not applied")
  func tooLarge() async throws {
    let server = try await RealEtcd.start()
    let proxy = try await start(.nginx, before: server.clientPort)
    // With the 12 bytes of gRPC and protobuf, the first is one byte over the limit.
    for (size, isApplied) in [(1 << 20 - 11, false), (1_400_000, false), (1 << 20 - 12, true)] {
      let put = try await etch("--endpoints", proxy.clientURL, "put", "a", input: String(repeating: "x", count: size))
      #expect(put.errorText.contains("request is too large") != isApplied, "\(size): \(put.errorText)")
      #expect(put.errorText.contains("client_max_body_size") != isApplied)
      #expect(try await server.etcdctl("get", "a", "--keys-only").text.isEmpty != isApplied)
    }
  }

  @Test("A token is renewed over a new connection if its refusal arrives with GOAWAY")
  func loginAfterGoAway() async throws {
    let server = try await RealEtcd.start()
    try await server.enableAuthentication(rootPassword: "secret")
    let proxy = try await ReverseProxy.start(.nginx, before: server.clientPort, settings: "keepalive_requests 1;")
    // Setting the password again invalidates the token.
    let output = try await etch(
      "--endpoints", proxy.clientURL, "--user", "root:secret",
      input: "user passwd root --new-user-password secret\nput /a 1\n")
    #expect(output.status == 0 && output.text == "Password updated\nOK\n", "\(output)")
  }
}
