import ShellLanguage

/// Translates the few lines that etch can parse, but that would not do what a Unix shell user expects.
enum MisreadCommand {
  static func meaning(of statement: Statement) -> FamiliarSpellings.Meaning? {
    guard let name = statement.words.first?.text.lowercased() else { return nil }
    let arguments = Array(statement.commandWords.dropFirst())
    if name == "echo" { return meaning(ofEcho: arguments, in: statement) }
    guard statement.tail == nil, let words = translate(name, arguments) else { return nil }
    return .command(statement.replacingCommand(with: words))
  }

  private static func translate(_ name: String, _ arguments: [Word]) -> [Word]? {
    let only = arguments.count == 1 ? arguments[0] : nil
    switch name {
    case "cd", "ls":
      guard only?.isKeyword("~") == true else { return nil }
      return name == "cd" ? [Word("cd")] : [Word("ls"), Word("/")]
    case "find" where only?.text == ".":
      return [Word("ls"), Word("-r")]
    case "find":
      guard let path = only, path.text.hasPrefix("/"), !path.text.contains(where: "*?[".contains) else { return nil }
      return [Word("keys"), path]
    case "put", "set":
      guard let pair = only, !pair.looksLikeFlag, pair.verbatim == nil,
        let equals = pair.bytes.firstIndex(of: UInt8(ascii: "=")), equals > 0
      else { return nil }
      return put(pair.part(0..<equals), pair.part(equals + 1..<pair.bytes.count))
    case "del":
      let names = arguments.filter { !["-r", "--recursive", "--dry-run"].contains($0.text) }
      guard names.count == 1, names[0].origin == .bare, names[0].text.contains("*") else { return nil }
      return [Word("rm")] + arguments
    default:
      return nil
    }
  }

  /// etch's `echo` would print the operator and the words after it.
  private static func meaning(ofEcho arguments: [Word], in statement: Statement) -> FamiliarSpellings.Meaning? {
    guard let tail = statement.tail else { return nil }
    var target = statement.words.dropFirst(tail.index + 1)
    switch tail.kind {
    case .write: break
    case .pipe: guard target.popFirst()?.text == "put" else { return nil }
    case .append: return .advice("use `edit KEY` to add to a value, or `!echo …` to append to a file")
    case .read: return nil
    }
    guard target.count == 1, let key = target.first,
      let value = Word(joining: arguments.drop { $0.isKeyword("-n") })
    else { return nil }
    return .command(Statement(words: put(key, value)))
  }

  private static func put(_ key: Word, _ value: Word) -> [Word] {
    let dashes = key.looksLikeFlag || value.looksLikeFlag ? [Word("--")] : []
    return [Word("put")] + dashes + [key, value]
  }
}
