import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

/// How a command's first two arguments select keys, by the rules that etcdctl's `get` and `del` share.
package enum KeyScope: Sendable {
  case key
  case prefix
  /// The key, and all that sort after it.
  case fromKey
  /// From the first word up to, but not including, the second.
  case range

  package init(_ arguments: some Arguments, isFromKey: Bool = false) throws(ShellError) {
    let isPrefix = arguments[Scope.prefix]
    if isPrefix, isFromKey {
      throw .badArguments("`--prefix` and `--from-key` cannot be set at the same time, choose one")
    }
    if arguments.words.count > 1 {
      if isPrefix || isFromKey {
        throw .badArguments(
          "too many arguments, only accept one argument when `--prefix` or `--from-key` is set", at: arguments.words[1])
      }
      self = .range
    } else if isPrefix {
      self = .prefix
    } else {
      self = isFromKey ? .fromKey : .key
    }
  }
}

extension Invocation {
  /// The range that the first words name. For a pattern, it holds all keys that could match.
  package func keyRange(_ scope: KeyScope) -> KeyRange {
    if isPattern(at: 0) { return KeyRange(prefix: prefix(at: 0)) }
    let key = words[0].data
    return switch scope {
    case .key: KeyRange(key: key)
    case .prefix: KeyRange(prefix: key)
    case .fromKey: KeyRange(from: key)
    case .range: KeyRange(key: key, end: words[1].data)
    }
  }

  /// The range that the first words name, for a command that has no `--from-key` flag.
  package func keyRange() throws(ShellError) -> KeyRange { keyRange(try KeyScope(self)) }
}
