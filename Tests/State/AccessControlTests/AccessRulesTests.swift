import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import AccessControl

@Suite(.timeLimit(.minutes(5))) struct AccessRulesTests {
  /// Root, and alice, who reads `app/` and writes `app/x`.
  private func rules(isEnabled: Bool = true) throws -> AccessRules {
    var rules = AccessRules()
    for name in ["root", "alice", "bob"] { try rules.add(name) }
    try rules.grantRole("root", to: "root")
    try rules.addRole("reader")
    try rules.addRole("writer")
    try rules.grant(.read, "app/", "app0", to: "reader")
    try rules.grant(.write, "app/x", to: "writer")
    for role in ["writer", "reader"] { try rules.grantRole(role, to: "alice") }
    if isEnabled { try rules.enable() }
    return rules
  }

  @Test("Users may do only what their roles permit")
  func permissions() throws {
    let rules = try rules()
    try rules.check(.read, "app/1", of: "alice")
    try rules.check(.read, "app/", "app0", of: "alice")
    try rules.check(.write, "app/x", of: "alice")
    #expect(throws: EtcdError.permissionDenied) { try rules.check(.write, "app/1", of: "alice") }
    #expect(throws: EtcdError.permissionDenied) { try rules.check(.read, "app/", "app1", of: "alice") }
    #expect(throws: EtcdError.permissionDenied) { try rules.check(.read, "app/1", of: "bob") }
    #expect(throws: EtcdError.permissionDenied) { try rules.check(.read, "app/1", of: "nobody") }
    try rules.check(.write, "\0", "\0", of: "root")
  }

  @Test("Names too long for the backend file are refused")
  func longNames() throws {
    var rules = AccessRules()
    let name = String(repeating: "n", count: 32_769)
    #expect(throws: EtcdError.self) { try rules.add(name) }
    #expect(throws: EtcdError.self) { try rules.addRole(name) }
    try rules.addRole(String(name.dropLast()))
  }

  @Test("Changes of users and roles take effect at once")
  func changes() throws {
    var rules = try rules()
    func mayRead(_ key: String) -> Bool { (try? rules.check(.read, key, of: "alice")) != nil }
    try rules.grant(.readwrite, "k", to: "writer")
    #expect(mayRead("k"))
    try rules.grant(.write, "k", to: "writer")
    #expect(!mayRead("k"))
    try rules.revokePermission(key: "app/".data, rangeEnd: "app0".data, from: "reader")
    #expect(!mayRead("app/1"))
    try rules.grant(.read, "app/", "app0", to: "reader")
    #expect(mayRead("app/1"))
    try rules.revokeRole("reader", from: "alice")
    #expect(!mayRead("app/1"))
    try rules.grantRole("reader", to: "alice")
    #expect(mayRead("app/1"))
    try rules.deleteRole("reader")
    #expect(!mayRead("app/1"))
    #expect(rules.user("alice")?.roles == ["writer"])
    try rules.deleteUser("alice")
    #expect(!mayRead("app/x"))
  }

  @Test("Calls without a token, or with an outdated one, are refused")
  func revisions() throws {
    var rules = try rules()
    let old = rules.revision
    try rules.add("carol")
    #expect(throws: EtcdError.authOldRevision) {
      try rules.check(.read, key: "app/1".data, rangeEnd: Data(), of: "alice", authRevision: old)
    }
    #expect(throws: EtcdError.authOldRevision) {
      try rules.check(.read, key: "app/1".data, rangeEnd: Data(), of: "root", authRevision: old)
    }
    #expect(throws: EtcdError.userEmpty) {
      try rules.check(.read, key: "app/1".data, rangeEnd: Data(), of: "alice", authRevision: 0)
    }
  }

  @Test("Nothing is checked until authentication is enabled, which needs a root user with the root role")
  func enabling() throws {
    var rules = AccessRules()
    #expect(throws: EtcdError.rootUserNotExist) { try rules.enable() }
    try rules.add("root")
    #expect(throws: EtcdError.rootRoleNotExist) { try rules.enable() }
    try rules.grantRole("root", to: "root")
    try rules.check(.write, "a", of: "nobody")
    try rules.checkAdministrator("nobody")
    let revision = rules.revision
    try rules.enable()
    try rules.enable()
    #expect(rules.revision == revision)
    #expect(throws: EtcdError.permissionDenied) { try rules.check(.write, "a", of: "nobody") }
    rules.disable()
    #expect(rules.revision == revision + 1)
    rules.disable()
    #expect(rules.revision == revision + 1)
  }

  @Test("Only users with the root role are administrators")
  func administration() throws {
    let rules = try rules()
    try rules.checkAdministrator("root")
    #expect(throws: EtcdError.permissionDenied) { try rules.checkAdministrator("alice") }
    #expect(throws: EtcdError.userNotFound) { try rules.checkAdministrator("nobody") }
    #expect(throws: EtcdError.userEmpty) { try rules.checkAdministrator("") }
  }

  @Test("The root user and its role can't be removed while authentication is enabled")
  func rootStays() throws {
    var rules = try rules()
    try rules.addRole("root")
    #expect(throws: EtcdError.invalidAuthManagement) { try rules.deleteUser("root") }
    #expect(throws: EtcdError.invalidAuthManagement) { try rules.deleteRole("root") }
    #expect(throws: EtcdError.invalidAuthManagement) { try rules.revokeRole("root", from: "root") }
    rules.disable()
    try rules.revokeRole("root", from: "root")
    try rules.deleteRole("root")
    try rules.deleteUser("root")
  }

  @Test("Invalid changes are refused with etcd's errors and have no effect")
  func refusals() throws {
    var rules = try rules(isEnabled: false)
    let revision = rules.revision
    #expect(throws: EtcdError.userEmpty) { try rules.add("") }
    #expect(throws: EtcdError.userAlreadyExists) { try rules.add("alice") }
    #expect(throws: EtcdError.userNotFound) { try rules.deleteUser("nobody") }
    #expect(throws: EtcdError.userNotFound) { try rules.changePassword(of: "nobody", hash: Data()) }
    #expect(throws: EtcdError.userNotFound) { try rules.grantRole("reader", to: "nobody") }
    #expect(throws: EtcdError.roleNotFound) { try rules.grantRole("nothing", to: "alice") }
    #expect(throws: EtcdError.userNotFound) { try rules.revokeRole("reader", from: "nobody") }
    #expect(throws: EtcdError.roleNotGranted) { try rules.revokeRole("reader", from: "bob") }
    #expect(throws: EtcdError.roleEmpty) { try rules.addRole("") }
    #expect(throws: EtcdError.roleAlreadyExists) { try rules.addRole("reader") }
    #expect(throws: EtcdError.roleNotFound) { try rules.deleteRole("nothing") }
    #expect(throws: EtcdError.roleNotFound) { try rules.grant(.read, "a", to: "nothing") }
    #expect(throws: EtcdError.roleNotFound) {
      try rules.revokePermission(key: "a".data, rangeEnd: Data(), from: "nothing")
    }
    #expect(throws: EtcdError.permissionNotGranted) {
      try rules.revokePermission(key: "app/".data, rangeEnd: Data(), from: "reader")
    }
    for (key, end) in [("", "z"), ("b", "a"), ("b", "b")] {
      #expect(throws: EtcdError.invalidAuthManagement) { try rules.grant(.read, key, end, to: "reader") }
    }
    // A grant that exists already succeeds and changes nothing.
    try rules.grantRole("reader", to: "alice")
    #expect(rules.revision == revision)
  }

  @Test("Names that look alike are different, and lists are sorted by their bytes")
  func names() throws {
    var rules = AccessRules()
    for name in ["e\u{301}", "\u{e9}", "Z", "a"] { try rules.add(name) }
    #expect(rules.users.map { Array($0.name) } == ["Z", "a", "e\u{301}", "\u{e9}"].map { Array($0.utf8) })
  }

  @Test("A user created without a password can't get one, and can't log in with one")
  func noPassword() throws {
    var rules = try rules()
    try rules.addUser("cert", passwordHash: "x".data, options: .with { $0.noPassword = true })
    try rules.changePassword(of: "cert", hash: "x".data)
    #expect(rules.user("cert")?.password.isEmpty == true)
    #expect(throws: EtcdError.passwordForNoPasswordUser) { try rules.passwordHash(of: "cert") }
    #expect(throws: EtcdError.authFailed) { try rules.checkLogin("cert") }
    #expect(throws: EtcdError.authFailed) { try rules.passwordHash(of: "nobody") }
    #expect(throws: EtcdError.authFailed) { try rules.checkLogin("nobody") }
    #expect(try rules.passwordHash(of: "alice") == "alice's hash".data)
    try rules.checkLogin("alice")
    rules.disable()
    #expect(throws: EtcdError.authNotEnabled) { try rules.passwordHash(of: "alice") }
    #expect(throws: EtcdError.authNotEnabled) { try rules.checkLogin("alice") }
  }

  @Test("Rules restored from their parts permit the same")
  func reading() throws {
    let rules = try rules()
    let read = AccessRules(isEnabled: true, revision: rules.revision, users: rules.users, roles: rules.roles)
    #expect(read.revision == rules.revision)
    try read.check(.read, "app/1", of: "alice")
    #expect(throws: EtcdError.permissionDenied) { try read.check(.write, "app/1", of: "alice") }
    #expect(AccessRules(isEnabled: false, revision: 0, users: [], roles: []).revision == 1)
  }

  @Test("Permissions granted one by one are those that a restarted member reads from its roles")
  func grantedOneByOne() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    var rules = AccessRules()
    for name in ["root", "alice"] {
      try rules.add(name)
      try rules.addRole(name)
      try rules.grantRole(name, to: name)
    }
    try rules.enable()
    let types: [AuthPermission.TypeEnum] = [.read, .write, .readwrite, .UNRECOGNIZED(7)]
    for _ in 0..<60 {
      let (key, end) = ("\(Int.random(in: 0..<20, using: &random))", "\(Int.random(in: 0..<20, using: &random))")
      try rules.grant(types.randomElement(using: &random)!, key, key < end ? end : "", to: "alice")
      let restarted = AccessRules(isEnabled: true, revision: rules.revision, users: rules.users, roles: rules.roles)
      for key in (0..<20).map(String.init) {
        for right in [AccessRules.Right.read, .write] {
          let isAllowed = (try? rules.check(right, key, of: "alice")) != nil
          #expect(isAllowed == ((try? restarted.check(right, key, of: "alice")) != nil), "\(right) \(key)")
        }
      }
    }
  }

  @Test("Permissions with the same key are in the order that Go 1.26 sorts them in, grant after grant")
  func order() throws {
    var rules = AccessRules()
    try rules.addRole("r")
    // These keys pass every branch of the sort, and both lengths at which it changes its method.
    for (number, key) in "000120214010000111003000112200111000112350200003020".enumerated() {
      try rules.grant(.read, "\(key)", "z\(number)", to: "r")
    }
    let order = rules.role("r")?.keyPermission.map { String(decoding: $0.rangeEnd.dropFirst(), as: UTF8.self) }
    #expect(
      order?.joined(separator: " ") == """
        18 44 5 34 11 13 23 2 19 29 21 46 45 0 48 22 33 28 1 41 43 12 14 9 35 50 15 36 25 24 37 31 17 3 32 30 10 7 16 \
        42 27 6 26 38 4 49 20 39 47 8 40
        """)
  }

  @Test("A role may have thousands of permissions")
  func manyPermissions() async throws {
    let factor = try await growth(from: 100) { count in
      var rules = AccessRules()
      try rules.add("alice")
      try rules.addRole("r")
      try rules.grantRole("r", to: "alice")
      for number in 0..<count { try rules.grant(.read, "k\(number)", to: "r") }
    }
    #expect(factor < 30)
  }
}

extension AccessRules {
  fileprivate mutating func add(_ name: String) throws {
    try addUser(name, passwordHash: "\(name)'s hash".data, options: AuthUserAddOptions())
  }

  fileprivate mutating func grant(
    _ type: AuthPermission.TypeEnum, _ key: String, _ end: String = "", to role: String
  ) throws {
    try grantPermission(
      .with {
        $0.permType = type
        $0.key = key.data
        $0.rangeEnd = end.data
      }, to: role)
  }

  /// Checks with a current token.
  fileprivate func check(_ right: Right, _ key: String, _ end: String = "", of user: String) throws {
    try check(right, key: key.data, rangeEnd: end.data, of: user, authRevision: revision)
  }
}
