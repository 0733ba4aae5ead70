import KeyCommands
import ShellLanguage

/// A line as it was typed, and the etch command that it stands for.
struct Translation {
  private let typed: Statement
  private(set) var statement: Statement
  /// The order that `ls -t` or `ls -S` asks for, which etch's own flags cannot express.
  private(set) var order: ListingOrder?

  /// - Parameter commandName: the name of the translated line's innermost command; nil if the line is invalid.
  init(of typed: Statement, to translated: Statement, commandName: String?) {
    self.typed = typed
    statement = translated
    guard commandName == "ls" else { return }
    let letters = typed.flagNames.filter { $0.dropFirst().allSatisfy("lrRtSsaA1FGChp".contains) }.joined()
    guard let letter = letters.last(where: "tS".contains) else { return }
    // Next to a sorting flag, -r has its Unix meaning.
    let isReversed = letters.contains("r")
    order = ListingOrder(by: letter == "t" ? .revision : .size, isReversed: isReversed)
    if isReversed, !letters.contains("R") {
      statement = translated.replacingCommand(with: translated.commandWords.filter { $0.text != "-r" })
    }
  }

  /// True if the typed line leaves no doubt about what it changes, so the user need not approve the translation.
  var isUnambiguous: Bool {
    if order != nil { return true }
    switch statement.name {
    case "unwatch": return typed.operands.last?.hasPrefix("%") == true
    // `rm -r` asks for confirmation itself.
    case "rm": return typed.operands == statement.operands && statement.flagNames == ["-r"]
    default: return false
    }
  }

  /// What was wrong with the typed line.
  var reason: String {
    if statement == typed.withoutTrailingSemicolon {
      return "the trailing semicolon was removed; to keep it, put the argument in quotes"
    }
    if typed.name == "echo" { return "`put` writes a key; to write a file instead, use `!echo …`" }
    if typed.name == "del", statement.name == "rm" {
      return "`del` takes one exact key, and `rm` takes patterns and several keys"
    }
    if ["put", "set"].contains(typed.name), let reason = reasonForValue { return reason }
    if typed.operands.contains(where: { $0.contains("{") && !statement.operands.contains($0) }) {
      return "etch does not expand braces, so both names must be written out"
    }
    if typed.operands == statement.operands {
      let foreign = typed.flagNames.filter { !statement.flagNames.contains($0) }
      if !foreign.isEmpty { return "this command does not take \(foreign.joined(separator: " or ")) in etch" }
    }
    guard let (old, new) = zip(typed.operands, statement.operands).first(where: { $0 != $1 }) else {
      return "`\(typed.name)` has a different syntax in etch"
    }
    if statement.name == "let", typed.name != "let" { return "etch sets variables with `let`" }
    return "etch uses `\(new)` here instead of `\(old)`"
  }

  private var reasonForValue: String? {
    let arguments = Array(typed.operands.dropFirst())
    if arguments.count == 1 || arguments.dropFirst().first == "=" {
      return "separate the key and the value with a space, not with ="
    }
    if statement.operands.contains(where: { $0.contains(" ") && !arguments.contains($0) }) {
      return "a value that contains spaces needs quotes"
    }
    guard typed.flagNames.isEmpty else { return nil }
    return "etch does not take options such as EX, NX or XX after the value"
  }
}

extension Statement {
  fileprivate var name: String { words.first?.text.lowercased() ?? "" }

  /// The command's words, including its name, that are not flags.
  fileprivate var operands: [String] { commandWords.filter { !$0.looksLikeFlag }.map(\.text) }

  var flagNames: [String] {
    commandWords.prefix { $0.text != "--" }.filter(\.looksLikeFlag).map { String($0.text.prefix { $0 != "=" }) }
  }
}
