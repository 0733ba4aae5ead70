import EtcdAPI
import EtcdState
import Foundation
import TestSupport
import Testing

@testable import EtcdServer

@Suite(.timeLimit(.minutes(5))) struct NodeAuthTests {
  private func configuration(_ durability: NodeConfiguration.Durability = .inMemory) -> NodeConfiguration {
    var configuration = NodeConfiguration(durability)
    configuration.bcryptCost = 4
    return configuration
  }

  @Test("Users log in with the right password, once authentication is enabled")
  func logins() async throws {
    let node = try EtcdNode.boot(configuration())
    await #expect(throws: EtcdError.authNotEnabled) { try await node.token(of: "alice", "a's") }
    try await node.addUsers()
    await #expect(throws: EtcdError.authFailed) { try await node.token(of: "alice", "b's") }
    await #expect(throws: EtcdError.authFailed) { try await node.token(of: "nobody", "") }
    await #expect(throws: EtcdError.passwordForNoPasswordUser) { try await node.token(of: "cert", "") }
    let token = try await node.token(of: "alice", "a's")
    #expect(token.wholeMatch(of: /[a-zA-Z]{16}\.\d+/) != nil)
    let revision = try node.stateMachine.snapshot().access.revision
    #expect(try node.caller(token: token, commonName: nil) == .user(name: "alice", authRevision: revision))
    #expect(try node.caller(token: "Bearer \(token)", commonName: nil) == .user(name: "alice", authRevision: revision))
  }

  @Test("A token takes precedence over a certificate, and an unknown one is refused")
  func callers() async throws {
    let node = try EtcdNode.boot(configuration())
    #expect(try node.caller(token: nil, commonName: nil) == .anonymous)
    #expect(try node.caller(token: "made up", commonName: nil) == .anonymous)
    try await node.addUsers()
    let token = try await node.token(of: "alice", "a's")
    let revision = try node.stateMachine.snapshot().access.revision
    #expect(try node.caller(token: nil, commonName: nil) == .anonymous)
    #expect(try node.caller(token: nil, commonName: "cert") == .user(name: "cert", authRevision: revision))
    #expect(try node.caller(token: token, commonName: "cert") == .user(name: "alice", authRevision: revision))
    for wrong in ["", "made up", "\(token)0", token.lowercased() + "x"] {
      #expect(throws: EtcdError.invalidAuthToken) { try node.caller(token: wrong, commonName: "cert") }
    }
  }

  @Test("A token becomes invalid when the password changes, the user is deleted, or authentication is disabled")
  func endings() async throws {
    let node = try EtcdNode.boot(configuration())
    try await node.addUsers()
    let alice = try await node.token(of: "alice", "a's")
    let bob = try await node.token(of: "bob", "b's")
    let root = try await node.token(of: "root", "r's")
    _ = try await node.userChangePassword(
      .with {
        $0.name = "alice"
        $0.password = "new"
      })
    #expect(throws: EtcdError.invalidAuthToken) { try node.caller(token: alice, commonName: nil) }
    await #expect(throws: EtcdError.authFailed) { try await node.token(of: "alice", "a's") }
    _ = try await node.token(of: "alice", "new")
    _ = try node.caller(token: bob, commonName: nil)
    _ = try await node.userDelete(.with { $0.name = "bob" })
    #expect(throws: EtcdError.invalidAuthToken) { try node.caller(token: bob, commonName: nil) }
    _ = try await node.authDisable(AuthDisableRequest())
    #expect(try node.caller(token: root, commonName: nil) == .anonymous)
    _ = try await node.authEnable(AuthEnableRequest())
    #expect(throws: EtcdError.invalidAuthToken) { try node.caller(token: root, commonName: nil) }
  }

  private func login(_ prefix: String, of user: String = "alice") -> LogCommand {
    .authenticate(.with { ($0.name, $0.simpleToken) = (user, prefix) })
  }

  @Test("An unused token expires")
  func lifetime() {
    var tokens = SimpleTokens(lifetime: .seconds(10))
    tokens.follow(login("prefix"), index: 5, now: .zero)
    #expect(tokens.use("prefix.5", now: .seconds(10)) == "alice")
    #expect(tokens.use("prefix.4", now: .seconds(20)) == "alice")
    #expect(tokens.use("prefix.5", now: .seconds(31)) == nil)
    #expect(tokens.use("prefix.4", now: .seconds(31)) == nil)
    for index in 100..<200 as Range<UInt64> { tokens.follow(login("p\(index)"), index: index, now: .seconds(index)) }
    #expect(tokens.use("p100.100", now: .seconds(100)) == nil)
    #expect(tokens.use("p195.195", now: .seconds(200)) == "alice")
  }

  @Test("A token has the index of its login or the one before, and names only the user of that login")
  func forms() {
    var tokens = SimpleTokens()
    tokens.follow(login("a"), index: 5, now: .zero)
    tokens.follow(login("b", of: "bob"), index: 6, now: .zero)
    // A member with JSON web tokens logs a login without letters.
    tokens.follow(login("", of: "root"), index: 7, now: .zero)
    #expect(["a.4", "a.5", "b.5", "b.6"].map { tokens.use($0, now: .zero) } == ["alice", "alice", "bob", "bob"])
    for wrong in ["a.3", "a.6", "b.4", "b.7", "a", "a.", "a.5.5", "A.5", ".6", ".7", "a.\(UInt64.max)"] {
      #expect(tokens.use(wrong, now: .zero) == nil, "\(wrong)")
    }
  }

  @Test("A call waits for a login only if its token is unknown, and a later entry may create it")
  func waiting() {
    var tokens = SimpleTokens()
    tokens.follow(login("a"), index: 5, now: .zero)
    #expect(["b.5", "b.6"].allSatisfy { tokens.awaits($0, applied: 5) })
    #expect(!["a.4", "a.5", "b.4", "b"].contains { tokens.awaits($0, applied: 5) })
  }

  @Test("Without permission, requests fail with etcd's errors; the node's own requests succeed")
  func permissions() async throws {
    let node = try EtcdNode.boot(configuration())
    try await node.addUsers()
    let alice = try node.caller(token: try await node.token(of: "alice", "a's"), commonName: nil)
    func put(_ key: String, by caller: Caller) async throws {
      _ = try await node.answer { node.put(PutRequest(key), by: caller, then: $0) }
    }
    try await put("a1", by: alice)
    await #expect(throws: EtcdError.permissionDenied) { try await put("b1", by: alice) }
    await #expect(throws: EtcdError.userEmpty) { try await put("a1", by: .anonymous) }
    await #expect(throws: EtcdError.userEmpty) {
      try await node.answer { node.leaseGrant(LeaseGrantRequest(), by: .anonymous, then: $0) }
    }
    await #expect(throws: EtcdError.userEmpty) {
      try await node.answer { node.status(StatusRequest(), by: .anonymous, then: $0) }
    }
    await #expect(throws: EtcdError.permissionDenied) {
      try await node.answer { node.memberRemove(MemberRemoveRequest(), by: alice, then: $0) }
    }
    for (caller, refusal) in [(Caller.anonymous, EtcdError.userEmpty), (alice, .permissionDenied)] {
      await #expect(throws: refusal) {
        try await node.answer { node.compact(.with { $0.revision = 2 }, by: caller, then: $0) }
      }
      await #expect(throws: refusal) {
        try await node.answer { node.downgrade(.with { $0.version = "3.4" }, by: caller, then: $0) }
      }
    }
    await #expect(throws: EtcdError(.unknown, "auth: permission denied")) {
      try await node.answer { node.hashKV(HashKVRequest(), by: alice, then: $0) }
    }
    _ = try await node.answer { node.status(StatusRequest(), by: alice, then: $0) }
    _ = try await node.put(PutRequest("b1"))
    _ = try await node.compact(.with { $0.revision = 2 })
    _ = try await node.hashKV(HashKVRequest(), at: EtcdNode.endpoint)
  }

  @Test(
    "Users, roles and tokens survive a restart, in the log and in a checkpoint", arguments: [1, .max])
  func restart(checkpointLogSize: Int) async throws {
    let folder = TemporaryFolder()
    let configuration = configuration(.folder(folder.path))
    func boot() throws -> EtcdNode {
      let (storage, recovered) = try FolderStorage.open(
        folder.path, identity: configuration.identity, checkpointLogSize: checkpointLogSize)
      return try EtcdNode.boot(configuration, on: storage, recovered: recovered)
    }
    let node = try boot()
    try await node.addUsers()
    let token = try await node.token(of: "alice", "a's")
    let before = try node.stateMachine.snapshot().access
    await node.close()

    let again = try boot()
    let after = try again.stateMachine.snapshot().access
    #expect(after.isEnabled)
    #expect(after.revision == before.revision)
    #expect(after.users == before.users)
    #expect(after.roles == before.roles)
    #expect(try again.caller(token: token, commonName: nil) == .user(name: "alice", authRevision: after.revision))
    _ = try await again.token(of: "alice", "a's")
    await again.close()
  }

  @Test("JSON web tokens contain the user's name and the revision")
  func webTokens() async throws {
    let folder = TemporaryFolder()
    try "secret".data.write(to: URL(filePath: folder.path + "/key"))
    var configuration = configuration()
    configuration.authToken = "jwt,sign-method=HS256,priv-key=\(folder.path)/key,ttl=10m"
    let node = try EtcdNode.boot(configuration)
    try await node.addUsers()
    let token = try await node.token(of: "alice", "a's")
    let revision = try node.stateMachine.snapshot().access.revision
    let alice = try node.caller(token: token, commonName: nil)
    #expect(alice == .user(name: "alice", authRevision: revision))
    _ = try await node.roleAdd(.with { $0.name = "other" })
    #expect(try node.caller(token: token, commonName: nil) == alice)
    await #expect(throws: EtcdError.authOldRevision) {
      try await node.answer { node.put(PutRequest("a"), by: alice, then: $0) }
    }
    #expect(throws: EtcdError.invalidAuthToken) { try node.caller(token: token + "x", commonName: nil) }
  }

  @Test(
    "With invalid --auth-token options the node doesn't start",
    arguments: [
      ("nonsense", "the token type is unknown"), ("", "the token type is unknown"),
      ("jwt", "sign-method is missing"), ("jwt,sign-method=none", "unknown sign-method none"),
      ("jwt,sign-method=RS256", "neither priv-key nor pub-key is specified"),
      ("jwt,sign-method=HS256", "priv-key is missing or empty"),
      ("jwt,sign-method=HS256,ttl=soon", "ttl=soon is not a valid duration"),
      ("jwt,sign-method=HS256,sign-method=HS256", "sign-method is specified twice"),
      ("jwt,HS256", "\"HS256\" is not of the form name=value"),
    ])
  func badOptions(option: String, cause: String) throws {
    var configuration = configuration()
    configuration.authToken = option
    let error = try #require(throws: EtcdError.self) { try EtcdNode.boot(configuration) }
    #expect(error.cause == cause)
  }
}

extension EtcdNode {
  fileprivate func token(of user: String, _ password: String) async throws -> String {
    let request = AuthenticateRequest.with {
      $0.name = user
      $0.password = password
    }
    return try await answer { authenticate(request, by: .anonymous, then: $0) }.token
  }

  /// Adds root, alice with access to `a…`, bob without access, and cert without a password. Then enables authentication.
  fileprivate func addUsers() async throws {
    for (name, password) in [("root", "r's"), ("alice", "a's"), ("bob", "b's")] {
      _ = try await userAdd(
        .with {
          $0.name = name
          $0.password = password
        })
    }
    _ = try await userAdd(
      .with {
        $0.name = "cert"
        $0.options.noPassword = true
      })
    _ = try await roleAdd(.with { $0.name = "r" })
    _ = try await roleGrantPermission(
      .with {
        $0.name = "r"
        $0.perm.permType = .readwrite
        $0.perm.key = "a".data
        $0.perm.rangeEnd = "b".data
      })
    for (user, role) in [("alice", "r"), ("root", "root")] {
      _ = try await userGrantRole(
        .with {
          $0.user = user
          $0.role = role
        })
    }
    _ = try await authEnable(AuthEnableRequest())
  }
}
