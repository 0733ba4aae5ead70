import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  package static let roleAdd = Command(
    "role add", group: .auth, summary: "Creates a role without permissions", no: .etcd(.roleAlreadyExists),
    parameters: [Parameter("role", .role)],
    flags: [existsOK], examples: ["role add app", "role add app --exists-ok"], effects: .administers,
    output: .plain, arityMessage: "role add command requires role name as its argument"
  ) { invocation in
    let name = invocation.words[0].text
    do {
      let response = try await invocation.etcd.roleAdd(.with { $0.name = name })
      try await invocation.show(.accessChange("Role \(name) created", response.header))
    } catch let error as EtcdError where error.is(.roleAlreadyExists) && invocation[existsOK] {
      try await invocation.show(.accessChange("Role \(name) exists already", ResponseHeader()))
    }
  }

  package static let roleDelete = Command(
    "role delete", group: .auth, summary: "Deletes a role and revokes it from all users",
    parameters: [Parameter("role", .role)],
    examples: ["role add app", "role delete app"], effects: .administers,
    output: .plain, arityMessage: "role delete command requires role name as its argument",
    asking: { "All users with the role \($0.words[0].shown) will lose its permissions. Delete the role?" }
  ) { invocation in
    let name = invocation.words[0].text
    let response = try await invocation.etcd.roleDelete(.with { $0.role = name })
    try await invocation.show(.accessChange("Role \(name) deleted", response.header))
  }

  package static let roleGet = Command(
    "role get", group: .auth, summary: "Shows the keys that a role may read and write", no: .etcd(.roleNotFound),
    parameters: [Parameter("role", .role)],
    examples: ["role add app", "role grant-permission app read /app/ --prefix", "role get app"],
    output: .plain, arityMessage: "role get command requires role name as its argument"
  ) { invocation in
    let name = invocation.words[0].text
    try await invocation.show(.roleGet(name: name, try await invocation.etcd.roleGet(.with { $0.role = name })))
  }

  package static let roleList = Command(
    "role list", group: .auth, summary: "Lists the names of the roles", examples: ["role list"],
    output: .plain, arityMessage: "role list command requires no arguments", listsItems: { _ in true }
  ) { invocation in
    let response = try await invocation.etcd.roleList(AuthRoleListRequest())
    invocation.willList(names: response.roles)
    try await invocation.show(.roleList(response))
    if response.roles.isEmpty { invocation.hint("there are no roles") }
  }

  fileprivate static let prefix = Flag.scope("prefix", "the permission covers all keys with the specified prefix")
  fileprivate static let fromKey = Flag.scope(
    "from-key", "the permission covers all keys greater than or equal to the specified key")

  package static let roleGrantPermission = Command(
    "role grant-permission", group: .auth, summary: "Grants a role permission to read or write keys",
    parameters: [
      Parameter("role", .role), Parameter("permission", .text).naming(.access),
      Parameter("key", .key).naming(.permission), Parameter("endkey", .key, optional: true),
    ],
    flags: [prefix, fromKey],
    details: """
      The permission is read, write or readwrite. It applies to a single key by default, or to all keys with a prefix
      if you pass --prefix. If you specify endkey, it applies to the range from key up to, but not including, endkey.
      """,
    examples: ["role add app", "role grant-permission app readwrite /app/ --prefix"], effects: .administers,
    output: .plain,
    arityMessage: "role grant command requires role name, permission type, and key [endkey] as its argument",
    options: GrantOptions.self
  ) { options, invocation in
    let name = invocation.words[0].text
    var permission = options.permission
    permission.range = invocation.permittedRange(at: 2, options.scope)
    let response = try await invocation.etcd.roleGrantPermission(
      .with {
        $0.name = name
        $0.perm = permission
      })
    try await invocation.show(.accessChange("Role \(name) updated", response.header))
  }

  package static let roleRevokePermission = Command(
    "role revoke-permission", group: .auth, summary: "Revokes a permission from a role",
    parameters: [
      Parameter("role", .role), Parameter("key", .key).naming(.permission), Parameter("endkey", .key, optional: true),
    ],
    flags: [prefix, fromKey],
    details: """
      Specify the same key, range or prefix that you used to grant the permission. `role get` lists a role's
      permissions.
      """,
    examples: [
      "role add app", "role grant-permission app read /app/ --prefix", "role revoke-permission app /app/ --prefix",
    ], effects: .administers,
    output: .plain, arityMessage: "role revoke-permission command requires role name and key [endkey] as its argument",
    asking: { "All users with the role \($0.words[0].shown) will lose this permission. Revoke it?" },
    options: PermissionScope.self
  ) { scope, invocation in
    let name = invocation.words[0].text
    let range = invocation.permittedRange(at: 1, scope)
    let response = try await invocation.etcd.roleRevokePermission(
      .with {
        $0.role = name
        $0.range = range
      })
    // As in etcdctl, the message shows the key as typed, even if it is empty and the request had a zero byte instead.
    let key = invocation.shown(Data(invocation.words[1].bytes))
    let end = invocation.shown(range.end)
    let keys =
      switch range.end {
      case Data(): "key \(key)"
      case Data([0]): "range [\(key), <open ended>"
      default: "range [\(key), \(end))"
      }
    try await invocation.show(.accessChange("Permission of \(keys) is revoked from role \(name)", response.header))
  }
}

/// Which keys a permission covers, as selected by `--prefix` and `--from-key`.
enum PermissionScope: String, CommandOptions {
  case keyOrRange
  case prefix
  case fromKey = "from-key"

  init(_ arguments: some Arguments) throws {
    switch (arguments[Command.prefix], arguments[Command.fromKey]) {
    case (true, true): throw ShellError.badArguments("--from-key and --prefix flags are mutually exclusive")
    case (true, false): self = .prefix
    case (false, true): self = .fromKey
    case (false, false): self = .keyOrRange
    }
    let bounds = zip(arguments.command.parameters, arguments.words).compactMap { parameter, word in
      parameter.kind == .key ? word : nil
    }
    // Refuse an end key with either flag, unless the key is empty, in which case etcdctl ignores the end key.
    if self != .keyOrRange, bounds.count == 2, !bounds[0].bytes.isEmpty {
      throw ShellError.badArguments("unexpected endkey argument with --\(rawValue) flag", at: bounds[1])
    }
  }
}

private struct GrantOptions: CommandOptions {
  /// The permission to grant. The command sets its key range later, because keys depend on the current directory.
  private(set) var permission = AuthPermission()
  let scope: PermissionScope

  init(_ arguments: some Arguments) throws {
    let word = arguments.words[1]
    switch word.text.uppercased() {
    case "READ": permission.permType = .read
    case "WRITE": permission.permType = .write
    case "READWRITE": permission.permType = .readwrite
    default:
      throw ShellError.badArguments(
        "invalid permission type: \(word.shown)", remedy: "use read, write or readwrite", at: word)
    }
    scope = try PermissionScope(arguments)
  }
}

extension Invocation {
  /// The range given by the key argument at `index` and an optional end key. An empty key stands for a zero byte.
  func permittedRange(at index: Int, _ scope: PermissionScope) -> KeyRange {
    let key = Data(words[index].bytes)
    if key.isEmpty { return scope == .keyOrRange ? KeyRange(key: Data([0])) : .all }
    if words.count > index + 1 { return KeyRange(key: key, end: words[index + 1].data) }
    if scope == .prefix { return KeyRange(prefix: key) }
    return scope == .fromKey ? KeyRange(from: key) : KeyRange(key: key)
  }

  /// Formats a key for use in a message.
  fileprivate func shown(_ bytes: Data) -> String {
    personReadsResults ? Quoting.name(bytes) : String(decoding: bytes, as: UTF8.self)
  }
}
