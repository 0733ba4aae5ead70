import EtcdAPI
import Foundation
import SwiftProtobuf
import TestSupport

/// ``RandomOperations``, mixed with logins and with changes of users, roles, alarms and the leader.
struct RandomRequests {
  enum Request {
    case operation(RandomOperations.Operation)
    case grant(AuthRoleGrantPermissionRequest)
    case alarm(AlarmRequest)
    /// Any other change of users and roles.
    case access(String, send: @Sendable (any Etcd) async throws -> Void)
    case login
    case moveLeader
  }

  struct Step {
    var request: Request
    var user = "root"
    var isSentToEtch = true
  }

  private static let users = ["ann", "bob", "cy"]
  private static let roles = ["r0", "r1", "r2"]

  private var operations: RandomOperations
  private var generator: SeededGenerator
  /// Root's requests that come before any random one.
  private var planned: [Request] = []

  init(seed: UInt64) {
    operations = RandomOperations(seed: seed)
    generator = SeededGenerator(seed: ~seed)
    planned =
      (["root"] + Self.users).map(Self.addUser) + Self.roles.map(Self.addRole)
      + zip(["root"] + Self.users + Self.users, ["root", "r0", "r0", "r1", "r1", "r2", "r2"]).map(Self.grantRole)
      + [Self.enable]
    // No request deletes this key. Without any key, etcd's hash depends on how far a compaction has come.
    planned.append(.operation(.put(PutRequest("a"))))
    // One role permits much, so that transactions of users succeed. One is long enough for Go's unstable sort.
    planned += [Self.grant(.readwrite, "k", "k8", to: "r0")] + (0..<14).map { _ in grant(to: "r1") }
  }

  /// - Parameter view: the cluster as it is now.
  mutating func next(in view: MemberView) -> Step {
    operations.revision = view.revision
    var step = Step(request: .login, isSentToEtch: chance(2))
    if planned.isEmpty, chance(8) { planned = repairs(in: view) }
    if !planned.isEmpty {
      if view.isAuthEnabled, view.tokens["root"] != .permitted { return step }
      step.request = planned.removeFirst()
      return step
    }
    let isAdministration = chance(3)
    if isAdministration ? chance(8) : !chance(3) { step.user = pick(Self.users) }
    let lacksToken = view.isAuthEnabled && [nil, .invalid].contains(view.tokens[step.user])
    if chance(25) || lacksToken && !chance(4) { return step }
    step.request = isAdministration ? administration(in: view) : .operation(operations.next())
    return step
  }

  /// Ends the states in which few requests do anything.
  private func repairs(in view: MemberView) -> [Request] {
    let alarms = view.alarms.prefix(1).map { Self.alarm(.deactivate, $0.alarm, of: $0.memberID) }
    let users = Self.users.filter { view.users[$0] == nil }.flatMap { [Self.addUser($0), Self.grantRole($0, "r0")] }
    let roles = Self.roles.filter { view.roles[$0] == nil }.flatMap {
      [Self.addRole($0), Self.grant(.readwrite, "k", "k3", to: $0)]
    }
    return alarms + users + roles + (view.isAuthEnabled ? [] : [Self.enable])
  }

  private mutating func administration(in view: MemberView) -> Request {
    let (user, role) = (pick(Self.users), pick(Self.roles))
    switch number(100) {
    case ..<52: return grant(to: role)
    case ..<60:
      let permission = view.roles[role]?.randomElement(using: &generator) ?? AuthPermission()
      return Self.access(RPCs.roleRevokePermission) {
        ($0.role, $0.key, $0.rangeEnd) = (role, permission.key, permission.rangeEnd)
      }
    case ..<69: return Self.grantRole(user, chance(10) ? "root" : role)
    case ..<76:
      let held = view.users[user]?.randomElement(using: &generator) ?? role
      return Self.access(RPCs.userRevokeRole) { ($0.name, $0.role) = (user, held) }
    case ..<80: return Self.access(RPCs.userChangePassword) { ($0.name, $0.password) = (user, user) }
    case ..<82: return Self.access(RPCs.userDelete) { $0.name = user }
    case ..<83: return Self.access(RPCs.roleDelete) { $0.role = role }
    case ..<85: return chance(2) ? Self.addUser(user) : Self.addRole(role)
    case ..<86: return Self.access(RPCs.authDisable) { _ in }
    case ..<89: return .moveLeader
    default:
      return Self.alarm(chance(4) ? .deactivate : .activate, chance(3) ? .corrupt : .nospace, of: pick([1, 2]))
    }
  }

  /// Few keys, so that many permissions begin at the same one. Some ranges end before they begin.
  private mutating func grant(to role: String) -> Request {
    let key = "k\(number(chance(2) ? 3 : 10))"
    let end = chance(30) ? "\0" : pick(["", key + "~", key + "5", "k\(number(10))"])
    return Self.grant(pick([.read, .write, .readwrite]), key, end, to: role)
  }

  private mutating func number(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &generator) }
  private mutating func chance(_ one: Int) -> Bool { number(one) == 0 }
  private mutating func pick<Value>(_ values: [Value]) -> Value { values[number(values.count)] }

  // MARK: Requests

  private static var enable: Request { access(RPCs.authEnable) { _ in } }

  /// A user's password is always their name.
  private static func addUser(_ name: String) -> Request {
    access(RPCs.userAdd) { ($0.name, $0.password) = (name, name) }
  }

  private static func addRole(_ name: String) -> Request { access(RPCs.roleAdd) { $0.name = name } }

  private static func grantRole(_ user: String, _ role: String) -> Request {
    access(RPCs.userGrantRole) { ($0.user, $0.role) = (user, role) }
  }

  private static func grant(_ type: AuthPermission.TypeEnum, _ key: String, _ end: String, to role: String) -> Request {
    .grant(.with { ($0.name, $0.perm.permType, $0.perm.key, $0.perm.rangeEnd) = (role, type, key.data, end.data) })
  }

  private static func alarm(_ action: AlarmRequest.AlarmAction, _ type: AlarmType, of member: UInt64) -> Request {
    .alarm(.with { ($0.action, $0.alarm, $0.memberID) = (action, type, member) })
  }

  private static func access<Sent: Message, Answer: Message>(_ rpc: RPC<Sent, Answer>, _ fill: (inout Sent) -> Void)
    -> Request
  {
    let request = Sent.with(fill)
    return .access("\(request)") { _ = try await $0.call(rpc, request) }
  }
}
