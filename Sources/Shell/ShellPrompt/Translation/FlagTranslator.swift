import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import Vocabulary

/// Translates the flags of other tools in a command's words. Unknown flags are kept, so that the parser reports them.
struct FlagTranslator {
  private let command: Command
  private let reader: FlagReader
  private let spellings: [FlagSpelling]
  private var remaining: ArraySlice<Word>
  private var translated: [Word] = []
  private var reasons: [String] = []

  /// Longer words are misspelled long flags or values, not combined shorthands.
  private static let combinedFlagLimit = 8
  private static let formatFlag = "-w"

  static func translate(_ words: [Word], _ table: CommandTable) -> (words: [Word], reasons: [String]) {
    guard case .argument(let command, _) = table.role(of: [], after: words[...], Settings()), command.readsFlags else {
      return (words, [])
    }
    var translator = FlagTranslator(command, table, words)
    return (translator.translate(), translator.reasons)
  }

  private init(_ command: Command, _ table: CommandTable, _ words: [Word]) {
    let flags = command.flags + command.promptFlags + table.commonFlags
    self.command = command
    reader = FlagReader(flags: flags, commandName: nil)
    spellings = FlagSpelling.all(of: command.name)
    remaining = words[...]
  }

  private mutating func translate() -> [Word] {
    while let word = remaining.popFirst() {
      if word.text == "--" { return translated + [word] + remaining }
      if !word.looksLikeFlag || !(takeFlag(word) || takeCount(word) || takeShorthands(word)) { translated.append(word) }
    }
    return translated
  }

  /// Reads `-x`, `--name` or Go's `-name`, with an optional `=VALUE`.
  private mutating func takeFlag(_ word: Word) -> Bool {
    let equals = word.bytes.firstIndex(of: UInt8(ascii: "="))
    let name = String(word.text.prefix { $0 != "=" })
    let value = equals.map { word.part($0 + 1..<word.bytes.count) }
    if reader.flags.contains(where: { "--\($0.name)" == name }), value == nil { return takeOwnFlag(name, nil) }
    if value == nil, takeWithoutFormat(name, before: remaining.first) { return true }
    if [name, "-" + name].contains(where: { takeSpelling($0, value) || takeOwnFlag($0, value) }) { return true }
    // GNU programs and git accept the unambiguous start of a long flag.
    let longNames = reader.flags.map { "--\($0.name)" }.filter { $0.hasPrefix(name) }
    return longNames.count == 1 && takeOwnFlag(longNames[0], value)
  }

  /// Reads the number in `git log -3 KEY`. After a key, it is a relative revision.
  private mutating func takeCount(_ word: Word) -> Bool {
    let followsKey = translated.dropFirst().contains { !$0.looksLikeFlag && !$0.bytes.isEmpty }
    guard command.name == "log", !followsKey, UInt(word.text.dropFirst()) != nil else { return false }
    return takeSpelling("-n", word.part(1..<word.bytes.count))
  }

  /// Reads `-laR` and `-n5`, either completely or not at all.
  private mutating func takeShorthands(_ word: Word) -> Bool {
    guard word.bytes.count <= Self.combinedFlagLimit else { return false }
    var attempt = self
    for index in word.bytes.indices.dropFirst() {
      let name = "-\(Unicode.Scalar(word.bytes[index]))"
      let rest = word.part(index + 1..<word.bytes.count)
      if attempt.takeWithoutFormat(name, before: rest.bytes.isEmpty ? remaining.first : rest) { continue }
      if !rest.bytes.isEmpty, attempt.takeSpelling(name, rest) || attempt.takeOwnFlag(name, rest) { break }
      guard attempt.takeSpelling(name, nil) || attempt.takeOwnFlag(name, nil) else { return false }
    }
    self = attempt
    return true
  }

  /// Reads the -w in `grep -w port`, but not in `grep -w json port`.
  private mutating func takeWithoutFormat(_ name: String, before next: Word?) -> Bool {
    guard name == Self.formatFlag, OutputFormat(rawValue: next?.text.lowercased() ?? "") == nil,
      let spelling = spellings.first(where: { $0.names.contains(name) })
    else { return false }
    return apply(spelling.replacement, for: name, values: [])
  }

  private mutating func takeOwnFlag(_ name: String, _ inlineValue: Word?) -> Bool {
    guard name.count == 2 || name.hasPrefix("--"), let flag = reader.lastFlag(in: Word(name))?.flag else {
      return false
    }
    if flag.kind == .bool, inlineValue != nil { return false }
    translated.append(Word(name))
    if flag.kind != .bool, let value = inlineValue ?? remaining.popFirst() { translated.append(value) }
    return true
  }

  private mutating func takeSpelling(_ name: String, _ inlineValue: Word?) -> Bool {
    if command.flags.contains(where: { $0.shorthand.map { "-\($0)" } == name }) { return false }
    for spelling in spellings {
      if inlineValue == nil, name != Self.formatFlag, spelling.names.contains(name) {
        return apply(spelling.replacement, for: name, values: [])
      }
      guard let value = inlineValue ?? remaining.first else { continue }
      let takesAnyValue = spelling.names.contains("\(name)=")
      guard takesAnyValue || spelling.names.contains("\(name)=\(value.text)") else { continue }
      if inlineValue == nil { remaining.removeFirst() }
      return apply(spelling.replacement, for: name, values: takesAnyValue ? [value] : [])
    }
    return false
  }

  /// - Returns: false if the flag has no translation.
  private mutating func apply(_ replacement: FlagSpelling.Replacement, for name: String, values: [Word]) -> Bool {
    func words(in text: String) -> [Word] { text.split(separator: " ").map { Word(String($0)) } }
    switch replacement {
    case .advice, .resembles: return false
    case .ignored: reasons.append("this command does not take \(name) in etch")
    case .flags(let text):
      translated += words(in: text) + values
      reasons.append("etch uses `\(text)` instead of `\(name)`")
    case .firstArgument(let flags):
      let position = translated.firstIndex { $0.text.lowercased() == command.name }
      translated.insert(contentsOf: words(in: flags) + values, at: position.map { $0 + 1 } ?? translated.count)
      reasons.append("etch takes the value of \(name) as the first argument")
    }
    return true
  }
}
