import EtcdAPI
import EtcdClient
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("Users and tokens, against real etcd", .needsEtcd, .timeLimit(.minutes(2)))
struct AuthenticationTests {
  private func server(_ release: RealEtcd.Release) async throws -> RealEtcd {
    let server = try await RealEtcd.start(release, .init(arguments: ["--bcrypt-cost", "4"]))
    try await server.enableAuthentication(rootPassword: "secret")
    try await server.addUser("ann", password: "pw", prefix: "/ann/", rootPassword: "secret")
    return server
  }

  private func loginCount(at server: RealEtcd) async throws -> Int {
    let metrics = try await HTTPClient.request("GET", "/metrics", to: server.clientPort).body.split(separator: "\n")
    let line = metrics.first { $0.hasPrefix(#"grpc_server_started_total{grpc_method="Authenticate""#) }
    return try #require(line?.split(separator: " ").last.flatMap { Int($0) })
  }

  private func client(_ server: RealEtcd, _ name: String, _ password: String) throws -> RemoteEtcd {
    try RemoteEtcd(server.clientURL) { $0.user = .init(name: name, password: password) }
  }

  @Test(
    "A user can do what its roles permit; the error for the rest explains how to allow it",
    arguments: RealEtcd.releases)
  func permissions(release: RealEtcd.Release) async throws {
    let server = try await server(release)
    let ann = try client(server, "ann", "pw")
    _ = try await ann.put(PutRequest("/ann/a", "1"))
    #expect(try await ann.range(RangeRequest("/ann/a")).values == ["1"])
    let denied = await failure { () async throws(EtcdError) in try await ann.put(PutRequest("/bob/a", "1")) }
    #expect(denied?.message == "etcdserver: permission denied")
    #expect(denied?.code == .permissionDenied)
    #expect(denied?.cause == "user 'ann' has no role that permits this request")
    #expect(denied?.remedy?.contains("role grant-permission") == true)
    let watch = await failure { () async throws(EtcdError) in try await ann.watch(WatchCreateRequest(prefix: "/bob/")) }
    #expect(watch?.message == "etcdserver: permission denied")
  }

  @Test("The error explains a missing user and a wrong password", arguments: RealEtcd.releases)
  func refusals(release: RealEtcd.Release) async throws {
    let server = try await server(release)
    let nobody = try RemoteEtcd(server.clientURL)
    let needed = await failure { () async throws(EtcdError) in try await nobody.put(PutRequest("/a", "1")) }
    #expect(needed?.message == "etcdserver: user name is empty")
    #expect(needed?.remedy == "log in with --user NAME[:PASSWORD]")
    let impostor = try client(server, "ann", "guess")
    let wrong = await failure { () async throws(EtcdError) in try await impostor.put(PutRequest("/ann/a", "1")) }
    #expect(wrong?.message == "etcdserver: authentication failed, invalid user ID or password")
    #expect(wrong?.cause == "user 'ann' doesn't exist, or the password is wrong")
  }

  @Test("A token that was issued elsewhere needs no user and password", arguments: RealEtcd.releases)
  func givenToken(release: RealEtcd.Release) async throws {
    let server = try await server(release)
    let login = try await RemoteEtcd(server.clientURL).call(
      RPCs.authenticate, .with { ($0.name, $0.password) = ("ann", "pw") })
    let ann = try RemoteEtcd(server.clientURL) { $0.token = login.token }
    _ = try await ann.put(PutRequest("/ann/a", "1"))
    #expect(try await ann.range(RangeRequest("/ann/a")).values == ["1"])
    let stranger = try RemoteEtcd(server.clientURL) { $0.token = "x" }
    let refusal = await failure { () async throws(EtcdError) in try await stranger.put(PutRequest("/ann/a", "1")) }
    #expect(refusal?.message == "etcdserver: invalid auth token")
    #expect(refusal?.remedy == "pass a new token with --auth-jwt-token")
  }

  @Test("A token that the server has lost is renewed automatically", arguments: RealEtcd.releases)
  func forgottenToken(release: RealEtcd.Release) async throws {
    let server = try await server(release)
    let ann = try client(server, "ann", "pw")
    _ = try await ann.put(PutRequest("/ann/a", "1"))
    // Simple tokens are kept only in the server's memory.
    try await server.restart()
    _ = try await ann.put(PutRequest("/ann/a", "2"))
    #expect(try await ann.range(RangeRequest("/ann/a")).values == ["2"])
  }

  @Test("An expired token is renewed, also when opening a watch", arguments: RealEtcd.releases)
  func expiredToken(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(arguments: ["--auth-token-ttl", "1", "--bcrypt-cost", "4"]))
    try await server.enableAuthentication(rootPassword: "secret")
    try await server.addUser("ann", password: "pw", prefix: "/ann/", rootPassword: "secret")
    let ann = try client(server, "ann", "pw")
    _ = try await ann.put(PutRequest("/ann/a", "1"))
    /// Repeats a request until it has needed a new token. Each use renews a token, so the pause is longer than its
    /// lifetime of one second, plus the second in which the server removes expired tokens.
    func repeatUntilTokenHasExpired(_ request: () async throws -> Void) async throws {
      let before = try await loginCount(at: server)
      try await eventually(every: .seconds(2.5), orElse: "the token never expired") {
        try await request()
        return try await loginCount(at: server) > before
      }
    }
    var watch: WatchStream?
    try await repeatUntilTokenHasExpired {
      watch = try await ann.watch(WatchCreateRequest(prefix: "/ann/"))
      let first = try await watch?.responses.next()
      #expect(first?.created == true)
    }
    try await repeatUntilTokenHasExpired { _ = try await ann.put(PutRequest("/ann/a", "2")) }
    #expect(try await watch?.responses.next()?.values.first == "2")
  }

  @Test("A watch continues after a restart that invalidated its token", arguments: RealEtcd.releases)
  func watchAcrossRestart(release: RealEtcd.Release) async throws {
    let server = try await server(release)
    let ann = try client(server, "ann", "pw")
    let watch = try await ann.watch(WatchCreateRequest(prefix: "/ann/"))
    #expect(try await watch.responses.next()?.created == true)
    try await server.restart()
    _ = try await ann.put(PutRequest("/ann/a", "1"))
    #expect(try await watch.responses.next()?.values == ["1"])
  }

  @Test("A user is accepted if authentication is disabled, and that is reported once", .needsEtcd35)
  func notEnabled() async throws {
    let server = try await RealEtcd.start()
    let reports = Atomic(0)
    let ann = try RemoteEtcd(server.clientURL) {
      $0.user = .init(name: "ann", password: "pw")
      $0.onAuthDisabled = { reports.add(1, ordering: .relaxed) }
    }
    _ = try await ann.put(PutRequest("/ann/a", "1"))
    #expect(try await ann.range(RangeRequest("/ann/a")).values == ["1"])
    #expect(reports.load(ordering: .relaxed) == 1)
  }

  @Test("Many concurrent first calls request one token", .needsEtcd35)
  func oneToken() async throws {
    let server = try await server(.v35)
    let ann = try client(server, "ann", "pw")
    let before = try await loginCount(at: server)
    await withTaskGroup(of: Void.self) { group in
      for index in 0..<20 {
        group.addTask {
          let answer = try? await ann.put(PutRequest("/ann/\(index)", "v"))
          #expect(answer != nil)
        }
      }
    }
    #expect(try await loginCount(at: server) == before + 1)
  }
}
