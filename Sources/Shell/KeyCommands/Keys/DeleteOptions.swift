import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

/// The arguments of a `del`, on its own or in a transaction.
struct DeleteOptions: CommandOptions {
  /// True for two keys without `--range`, which is accepted only under the name etcdctl.
  let isRangeImplied: Bool
  private let scope: KeyScope
  private let printsPrevious: Bool

  init(_ arguments: some Arguments) throws {
    scope = try KeyScope(arguments, isFromKey: arguments[DeleteFlags.fromKey])
    printsPrevious = arguments[DeleteFlags.previous]
    isRangeImplied = scope == .range && !arguments[DeleteFlags.range]
    if isRangeImplied, !arguments.conventions.deletesBetweenTwoKeys { throw Self.secondKeyError(in: arguments) }
    if scope != .range, arguments[DeleteFlags.range] {
      throw ShellError.badArguments(
        "--range needs two keys: the start of the range and its exclusive end",
        at: arguments.word(of: DeleteFlags.range))
    }
  }

  func request(for invocation: Invocation) -> DeleteRangeRequest {
    var request = DeleteRangeRequest()
    request.range = invocation.keyRange(scope)
    request.prevKv = printsPrevious
    return request
  }

  private static func secondKeyError(in arguments: some Arguments) -> ShellError {
    let first = arguments.quoted(arguments.words[0].bytes)
    let second = arguments.quoted(arguments.words[1].bytes)
    let forSeveral = arguments.isTypedAtPrompt ? "use `rm` to delete several keys" : "use a separate `del` for each key"
    return .badArguments(
      "del takes one key, but got a second argument: \(second)",
      cause: "etcdctl would delete every key from \(first) up to, but not including, \(second)",
      remedy: "\(forSeveral), or add --range to delete the whole range", at: arguments.words[1])
  }
}

enum DeleteFlags {
  static let fromKey = Flag.scope("from-key", "delete this key and all keys that sort after it in byte order")
  static let previous = Flag.bool("prev-kv", "print the deleted keys with their values")
  static let range = Flag.scope(
    "range", "delete every key from the first argument up to, but not including, the second")

  static let all = Flag.list(Scope.prefix, fromKey, previous, range) + Plan.deletionFlags
}
