import AccessControl
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let prefix = Flag.scope("prefix", "check all keys that have the specified key as a prefix")
  private static let fromKey = Flag.scope("from-key", "check all keys greater than or equal to the specified key")

  package static let can = Command(
    "can", group: .auth, summary: "Checks whether a user may read or write a key", no: .marked,
    parameters: [
      Parameter("user", .user), Parameter("right", .choice(["read", "write"])),
      Parameter("key", .key).naming(.permission),
      Parameter("endkey", .key, optional: true),
    ],
    flags: [prefix, fromKey],
    details: """
      Evaluates the user's current roles in the same way as the server, and reports which role grants the access. The
      exit status is 1 if access would be denied.
      """,
    examples: [
      "user add alice --no-password", "role add app", "role grant-permission app read /app/ --prefix",
      "user grant-role alice app", "can alice read /app/port",
    ], options: PermissionScope.self
  ) { scope, invocation in
    let user = invocation.words[0].text
    let range = invocation.permittedRange(at: 2, scope)
    let question = AccessQuestion(right: invocation.words[1].text == "read" ? .read : .write, range: range)
    let etcd = invocation.etcd
    let roleNames = try await etcd.userGet(.with { $0.name = user }).roles
    // Don't fetch the root role: it always permits everything, and need not exist.
    let roles = try await requestForEach(roleNames.filter { $0 != "root" }) { name async throws(EtcdError) in
      let permissions = try await etcd.roleGet(.with { $0.role = name }).perm
      return AuthRole.with {
        $0.name = Data(name.utf8)
        $0.keyPermission = permissions
      }
    }
    await invocation.informIfAuthenticationIsDisabled()
    let answer = question.answer(for: user, with: roleNames, roles)
    invocation.report(answer.text, ["permitted": .flag(answer.isYes)])
    if !answer.isYes { throw ExitAfterReport(status: ExitStatus.error, no: "the user lacks the permission") }
  }
}

/// Decides whether a user's roles permit access to a range of keys.
struct AccessQuestion {
  var right: AccessRules.Right
  var range: KeyRange

  /// `roleNames` lists all roles of the user. `roles` has the permissions of each role except root.
  func answer(for user: String, with roleNames: [String], _ roles: [AuthRole]) -> (isYes: Bool, text: String) {
    if roleNames.contains("root") { return (true, "yes: the role root permits everything") }
    for role in roles where isPermitted([role]) {
      return (true, "yes: the role \(String(decoding: role.name, as: UTF8.self)) permits it")
    }
    let list = roleNames.joined(separator: ", ")
    if isPermitted(roles) { return (true, "yes: the roles \(list) permit it together") }
    if roleNames.isEmpty { return (false, "no: \(user) has no role") }
    return (false, "no: \(roleNames.count == 1 ? "the role \(list) does" : "the roles \(list) do") not permit it")
  }

  /// Runs the server's own access check for a placeholder user who has exactly these roles.
  private func isPermitted(_ roles: [AuthRole]) -> Bool {
    let user = AuthUser.with {
      $0.name = Data("user".utf8)
      $0.roles = roles.map { String(decoding: $0.name, as: UTF8.self) }
    }
    let rules = AccessRules(isEnabled: true, revision: 1, users: [user], roles: roles)
    do throws(EtcdError) {
      try rules.check(right, key: range.key, rangeEnd: range.end, of: "user", authRevision: 1)
      return true
    } catch {
      return false
    }
  }
}
