import ShellLanguage
import ShellSyntax

/// Translates the few lines that etch can parse, but that would not do what a Unix shell user expects.
enum MisreadCommand {
  typealias Correction = (meaning: Translation.Meaning, statement: Statement, reason: String)

  static func correction(of statement: Statement) -> Correction? {
    guard let name = statement.words.first?.text.lowercased() else { return nil }
    let arguments = Array(statement.commandWords.dropFirst())
    if name == "du", arguments.map(\.text) == ["-h"] {
      return (.command, statement.replacingCommand(with: [Word(name)]), "this command does not take -h in etch")
    }
    guard statement.redirections.isEmpty, let (words, reason) = translate(name, arguments) else { return nil }
    return (.command, statement.replacingCommand(with: words), reason)
  }

  private static func translate(_ name: String, _ arguments: [Word]) -> (words: [Word], reason: String)? {
    guard arguments.count == 1, let word = arguments.first else { return nil }
    switch name {
    case "cd" where word.isKeyword("~"): return ([Word("cd")], "keys have no home directory")
    case "ls" where word.isKeyword("~"): return ([Word("ls"), Word("/")], "keys have no home directory")
    case "find" where word.text == ".": return ([Word("ls"), Word("-r")], "find needs a pattern")
    case "find" where word.text.hasPrefix("/") && !word.text.contains(where: "*?[".contains):  // A path, not a glob.
      return ([Word("keys"), word], "find needs a pattern")
    case "put", "set":  // `put KEY=VALUE` becomes `put KEY VALUE`, unless parsing dropped quotes or backslashes.
      guard !word.looksLikeFlag, word.sourceIfLossy == nil, word.expansions.isEmpty,
        let equals = word.bytes.firstIndex(of: UInt8(ascii: "=")),
        equals > 0
      else { return nil }
      return (put(word.part(0..<equals), word.part(equals + 1..<word.bytes.count)), ExtraArguments.equalsSignReason)
    default: return nil
    }
  }

  private static func put(_ key: Word, _ value: Word) -> [Word] {
    let dashes = key.looksLikeFlag || value.looksLikeFlag ? [Word("--")] : []
    return [Word("put")] + dashes + [key, value]
  }
}
