import ShellCore
import ShellLanguage

/// Translates commands that were given more arguments than they take in etch.
///
///     put /motd hello world       put /motd 'hello world'
///     mget a b c                  txn get a ; get b ; get c
enum ExtraArguments {
  static func translate(_ words: [Word]) -> [Word]? {
    let arguments = Array(words.dropFirst().prefix { !$0.looksLikeFlag })
    let flags = words.dropFirst(1 + arguments.count)
    let hasSeparator = arguments.contains { $0.endsInSemicolon || ["&&", "||", "&"].contains(where: $0.isKeyword) }
    guard arguments.count > 1, !hasSeparator else { return nil }
    let name = words[0].text.lowercased()
    // Two arguments are a key and its value, or a range.
    if arguments.count == 2, ["put", "set", "get", "del"].contains(name) { return nil }
    switch name {
    case "put", "set":
      let valueWords = arguments.dropFirst().drop { $0.isKeyword("=") }
      return Word(joining: valueWords).map { [words[0], arguments[0], $0] + flags }
    case "del":
      return [Word("rm")] + words.dropFirst()
    case "get", "cat", "mget":
      return flags.isEmpty ? transaction(arguments.map { [Word("get"), $0] }) : nil
    case "mset" where arguments.count.isMultiple(of: 2) && flags.isEmpty:
      return transaction(stride(from: 0, to: arguments.count, by: 2).map { [Word("put")] + arguments[$0...$0 + 1] })
    default:
      return nil
    }
  }

  private static func transaction(_ requests: [[Word]]) -> [Word] {
    [Word("txn")] + requests.joined(separator: [Word(";")])
  }
}
