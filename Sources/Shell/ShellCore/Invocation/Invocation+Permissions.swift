import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

extension Invocation {
  /// Adds the key and the missing permission to etcd's "permission denied", which names neither.
  func explained(denial error: EtcdError) async -> EtcdError {
    let requested = requestedRanges
    // Skip auth commands such as `role grant-permission`, which name keys without reading or writing them.
    guard command.group != .auth, let user = session.node.user, let destination = requested.last else {
      return error
    }
    if command.effects.writes, let writable = try? await etcd.writableRanges(of: user), !writable.cover(destination) {
      return error.explained(user, lacks: "write", for: destination, granted: writable)
    }
    guard let readable = try? await etcd.readableRanges(of: user) else { return error }
    let sources = command.effects.writes ? requested.dropLast() : requested[...]
    if let denied = sources.first(where: { !readable.cover($0) }) {
      return error.explained(user, lacks: "read", for: denied, granted: readable)
    }
    return command.effects.writes ? error : error.explained(cause: readable.accessText(of: user))
  }

  package func canRead(_ range: KeyRange) async -> Bool {
    guard let user = session.node.user, user != "root" else { return true }
    return (try? await etcd.range(RangeRequest(range) { $0.countOnly = true })) != nil
  }

  /// True if the user may write the keys in the directory `name/`, but may neither read nor write the key `name`.
  package func mayWriteOnlyBelow(_ name: Data) async -> Bool {
    guard let user = session.node.user, await !canRead(KeyRange(key: name)),
      let writable = try? await etcd.writableRanges(of: user)
    else { return false }
    return !writable.cover(KeyRange(key: name)) && writable.cover(KeyRange(prefix: DirectoryPath.prefix(of: name)))
  }

  /// The keys that each argument selects. A command that writes has its destination last, as in `cp FROM TO`.
  private var requestedRanges: [KeyRange] {
    var ranges: [KeyRange] = []
    for (index, parameter) in command.parameters.enumerated() {
      let key = directory(at: index)  // The argument, or the current directory if it was omitted.
      if parameter.kind == .directory {
        ranges.append(KeyRange(prefix: flags[Scope.prefix] ? key : DirectoryPath.prefix(of: key)))
      }
      guard parameter.isKey, ownArgumentIndices.contains(index) else { continue }
      if parameter.name == "range_end", let start = ranges.popLast() {
        ranges.append(KeyRange(key: start.key, end: key))
      } else if flags[Scope.prefix] || parameter.name == "prefix" {
        ranges.append(KeyRange(prefix: key))
      } else {
        ranges.append(KeyRange(key: key))
      }
    }
    return ranges
  }
}

extension EtcdError {
  fileprivate func explained(_ user: String, lacks permission: String, for denied: KeyRange, granted: [KeyRange])
    -> EtcdError
  {
    let denial = "user \(user) has no \(permission) permission for \(denied.permissionText)"
    let cause = granted.isEmpty ? denial : "\(denial), only for \(granted.permissionText)"
    let directory = DirectoryPath.prefix(of: denied.key)
    let mayLackTrailingSlash = denied.isSingleKey || denied == KeyRange(prefix: denied.key)
    if mayLackTrailingSlash, granted.cover(KeyRange(prefix: directory)) {
      let name = Quoting.name(directory)
      return explained(cause: cause, remedy: "use \(name) with the trailing slash, to select only the permitted keys")
    }
    return explained(
      cause: cause,
      remedy: "log in as another user, or ask an administrator to grant access with `role grant-permission`")
  }
}

extension KeyRange {
  fileprivate var permissionText: String {
    let first = Quoting.name(key)
    if isSingleKey { return key.last == DirectoryPath.separator ? "the single key \(first)" : first }
    if self == .all { return "the whole keyspace" }
    if self == KeyRange(prefix: key) { return "the prefix \(first)" }
    return end == KeyRange.all.end ? "keys from \(first) onward" : "keys from \(first) up to \(Quoting.name(end))"
  }
}

extension [KeyRange] {
  fileprivate var permissionText: String { map(\.permissionText).joined(separator: ", ") }

  /// Describes these readable ranges and the writable ones: `user joe can read the prefix /app/, and write nothing`
  package func accessText(of user: String, writing writable: [KeyRange]) -> String {
    let readableText = isEmpty ? "nothing" : permissionText
    let writableText = writable.isEmpty ? "nothing" : writable.permissionText
    if self == writable, !isEmpty { return "user \(user) can read and write only \(readableText)" }
    return "user \(user) can read \(readableText), and write \(writableText)"
  }

  /// Describes these readable ranges: `user joe has read permission only for the prefix /app/`
  package func accessText(of user: String) -> String {
    if isEmpty { return "user \(user) is not permitted to read any keys" }
    return "user \(user) has read permission only for \(permissionText)"
  }
}
