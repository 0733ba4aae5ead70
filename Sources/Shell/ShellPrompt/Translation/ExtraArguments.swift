import KeyCommands
import ShellCore
import ShellLanguage
import ShellSyntax

/// Translates commands that were given more arguments than they take in etch.
///
///     put /motd hello world       put /motd 'hello world'
///     mget a b c                  txn get a ; get b ; get c
enum ExtraArguments {
  static let equalsSignReason = "separate the key and the value with a space, not with ="

  static func translate(_ words: [Word]) -> Rewrite? {
    let arguments = Array(words.dropFirst().prefix { !$0.looksLikeFlag })
    let flags = words.dropFirst(1 + arguments.count)
    guard arguments.count > 1, Separator(among: arguments) == nil else { return nil }
    let name = words[0].text.lowercased()
    // Leave two arguments alone, because they are a key and its value, or a range.
    if arguments.count == 2, ["put", "set", "get", "del"].contains(name) { return nil }
    switch name {
    case "put", "set":
      let valueWords = arguments.dropFirst().drop { $0.isKeyword("=") }
      let reason = arguments[1].isKeyword("=") ? equalsSignReason : "a value that contains spaces needs quotes"
      return Word(joining: valueWords).map { Rewrite(words: [words[0], arguments[0], $0] + flags, reason: reason) }
    case "del":
      return Rewrite(words: [Word("rm")] + words.dropFirst(), reason: "`del` takes one key, and `rm` takes several")
    case "get", "cat", "mget":
      if beginsPipeline(words) {  // The error of `get` explains it.
        return Rewrite(words: [Word("get")] + words.dropFirst(), reason: "etch reads a key with `get`")
      }
      return flags.isEmpty ? transaction(arguments.map { [Word("get"), $0] }) : nil
    case "exists" where flags.isEmpty:
      return transaction(arguments.map { [Word("get"), Word("--keys-only"), $0] })
    case "mset" where arguments.count.isMultiple(of: 2) && flags.isEmpty:
      return transaction(stride(from: 0, to: arguments.count, by: 2).map { [Word("put")] + arguments[$0...$0 + 1] })
    default: return nil
    }
  }

  /// Splits `cat a b`, `du -sh /a /b` or `grep TEXT /a /b` into one command per name. Leaves other statements whole.
  static func commandPerName(_ statement: Statement, _ table: CommandTable, _ settings: Settings) -> [Statement] {
    let words = statement.words
    let name = words[0].text
    guard statement.redirections.isEmpty, !statement.isBackground, settings.aliases[name] == nil else {
      return [statement]
    }
    // Prefer separate `get`s to the transaction that `translate` makes, because only they report a missing key.
    if ["get", "cat"].contains(name), translate(words) != nil, !beginsPipeline(words) {
      return words.dropFirst().map { statement.replacingCommand(with: [Word("get"), $0]) }
    }
    guard ["tree", "du", "grep"].contains(name), let command = table[name] else { return [statement] }
    var parsed = CommandTable.Parsed(command: command)
    try? parsed.readArguments(FlagTranslator.translate(words, table).words.dropFirst(), globals: table.commonFlags)
    let names = parsed.words.dropFirst(command.maximumWords - 1)  // The last parameter and any extra arguments.
    let arguments = words.suffix(names.count)  // Equal to `names` only if the names end the line.
    // Split only final absolute paths, and not for `grep -q`, which would fail at the first directory without a match.
    guard names.count > 1, names == arguments, names.allSatisfy({ $0.text.hasPrefix("/") }),
      !parsed.flags[GrepFlags.quiet]
    else { return [statement] }
    return arguments.map { statement.replacingCommand(with: words[..<arguments.startIndex] + [$0]) }
  }

  /// True for `cat /a|jq .port`, which is not about two keys.
  private static func beginsPipeline(_ words: [Word]) -> Bool {
    words[1].hasUnquotedPipe && words.last?.hasUnquotedPipe == false
  }

  private static func transaction(_ requests: [[Word]]) -> Rewrite {
    Rewrite(words: [Word("txn")] + requests.joined(separator: [Word(";")]), reason: "etch uses `txn` for several keys")
  }
}
