import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

/// The arguments of a `get`, on its own or in a transaction.
struct GetOptions: CommandOptions {
  /// What the server is asked to send.
  enum Content { case keysAndValues, keys, count }

  let scope: KeyScope
  let content: Content
  let printsValueOnly: Bool
  let allowsMissingKey: Bool
  let isStreamed: Bool
  private let isSerializable: Bool
  private let limit: Int64
  private let modified: RevisionBounds
  private let created: RevisionBounds
  private let target: GetFlags.Target
  private let order: GetFlags.Order?

  init(_ arguments: some Arguments) throws {
    scope = try KeyScope(arguments, isFromKey: arguments[GetFlags.fromKey])
    switch (arguments[GetFlags.keysOnly], arguments[GetFlags.countOnly]) {
    case (false, false): content = .keysAndValues
    case (true, false): content = .keys
    case (false, true): content = .count
    case (true, true):
      throw ShellError.badArguments("`--keys-only` and `--count-only` cannot be set at the same time, choose one")
    }
    printsValueOnly = arguments[GetFlags.valueOnly]
    allowsMissingKey = arguments[GetFlags.missingOK]
    isStreamed = arguments[GetFlags.stream]
    isSerializable = arguments[Consistency.flag] == .serializable
    // `count` rejects a negative limit. When imitating etcdctl, send a negative limit anyway; etcd ignores it.
    limit = arguments.conventions.extendsArguments ? try arguments.count(GetFlags.limit) : arguments[GetFlags.limit]
    modified = try RevisionBounds(from: GetFlags.minModRevision, to: GetFlags.maxModRevision, in: arguments)
    created = try RevisionBounds(from: GetFlags.minCreateRevision, to: GetFlags.maxCreateRevision, in: arguments)
    target = arguments[GetFlags.target] ?? .key
    order = arguments[GetFlags.order]
  }

  func request(for invocation: Invocation) -> RangeRequest {
    var request = RangeRequest()
    request.range = invocation.keyRange(scope)
    request.revision = invocation.viewpoint.revision
    request.limit = limit
    request.keysOnly = content == .keys
    request.countOnly = content == .count
    request.serializable = isSerializable
    request.minModRevision = modified.lowest
    request.maxModRevision = modified.highest
    request.minCreateRevision = created.lowest
    request.maxCreateRevision = created.highest
    request.sortTarget =
      switch target {
      case .created: .create
      case .modified: .mod
      case .value: .value
      case .version: .version
      case .key: .key
      }
    request.sortOrder =
      switch order {
      // Don't ask for a sort by ascending key, because the server returns that order anyway.
      case .ascending: target == .key ? .none : .ascend
      case .descending: .descend
      case nil: .none
      }
    return request
  }
}

/// A lower and an upper bound for a revision. 0 means unbounded.
private struct RevisionBounds {
  let lowest: Int64
  let highest: Int64

  init(from minimum: TypedFlag<Int64>, to maximum: TypedFlag<Int64>, in arguments: some Arguments) throws {
    lowest = try arguments.count(minimum)
    highest = try arguments.count(maximum)
    if highest > 0, lowest > highest {
      throw ShellError(
        "--\(minimum.flag.name) \(lowest) is greater than --\(maximum.flag.name) \(highest)",
        remedy: "swap the two values, because no key can match both limits", status: ExitStatus.unsupported,
        at: arguments.word(of: minimum))
    }
  }
}

enum GetFlags {
  static let fromKey = Flag.scope("from-key", "read this key and all keys that sort after it in byte order")
  static let limit = Flag.integer("limit", "read at most this many keys")
  static let order = Flag.choice("order", of: Order.self, "the direction in which to sort") { "bad sort order \($0)" }
  static let target = Flag.choice("sort-by", of: Target.self, "the field to sort by") { "bad sort target \($0)" }
  static let keysOnly = Flag.bool("keys-only", "print only the keys, without their values")
  static let countOnly = Flag.bool("count-only", "print only the number of keys")
  static let minModRevision = Flag.integer("min-mod-rev", "omit keys modified before this revision")
  static let maxModRevision = Flag.integer("max-mod-rev", "omit keys modified after this revision")
  static let minCreateRevision = Flag.integer("min-create-rev", "omit keys created before this revision")
  static let maxCreateRevision = Flag.integer("max-create-rev", "omit keys created after this revision")
  static let valueOnly = Flag.bool("print-value-only", "print only the values, without their keys (requires -w simple)")
  static let missingOK = Flag.bool("missing-ok", "do not treat a missing key as an error")

  /// True if the line reads one key, and can fail because it is missing.
  static func requiresKey(_ parsed: CommandTable.Parsed) -> Bool {
    let succeedsAnyway = [missingOK, countOnly, fromKey, Scope.prefix, Scope.directory].contains { parsed.flags[$0] }
    guard parsed.words.count == 1, !succeedsAnyway, !parsed.context.isForEtcdctl else { return false }
    // `/app/`, `/app/*` and `/app@2` are literal names in a script, but stand for other keys at the prompt.
    let word = parsed.words[0]
    return !word.endsInUnquotedSlash && !word.hasActiveWildcard && !word.hasUnquotedRevision
  }

  static let stream = Flag.bool(
    "stream",
    "ask the server to stream the result (etcd 3.7); rarely needed, because most ranges are already read in pages")

  static let all = Flag.list(
    Scope.prefix, fromKey, limit, order, target, keysOnly, countOnly, Consistency.flag, minModRevision,
    maxModRevision, minCreateRevision, maxCreateRevision, valueOnly, missingOK, stream)

  enum Order: String, FlagChoice { case ascending = "ASCEND", descending = "DESCEND" }

  enum Target: String, FlagChoice {
    case created = "CREATE", key = "KEY", modified = "MODIFY", value = "VALUE", version = "VERSION"
  }
}
