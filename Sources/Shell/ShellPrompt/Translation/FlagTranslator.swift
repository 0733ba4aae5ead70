import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax
import Vocabulary

/// Translates the flags of other tools in a command's words. Unknown flags are kept, so that the parser reports them.
struct FlagTranslator {
  /// What one typed flag stands for in etch.
  private struct TranslatedFlag {
    var words: [Word] = []
    /// True if the words belong directly after the command's name.
    var isFirstArgument = false
    /// True if the flag has taken the word after it for its value.
    var usesNextWord = false
    var reason: String?
  }

  private let command: Command
  private let reader: FlagReader
  private let spellings: [FlagSpelling]

  /// Longer words are misspelled long flags or values, not combined shorthands.
  private static let combinedFlagLimit = 8
  private static let formatFlag = "-w"

  static func translate(_ words: [Word], _ table: CommandTable) -> (words: [Word], reasons: [String]) {
    guard case .argument(let command, _) = table.parser.role(of: [], after: words[...]), command.readsFlags else {
      return (words, [])
    }
    return FlagTranslator(command.definition, table).translate(words)
  }

  private init(_ command: Command, _ table: CommandTable) {
    let flags = command.flags + command.promptFlags + table.commonFlags
    self.command = command
    reader = FlagReader(flags: flags, commandName: nil)
    spellings = FlagSpelling.all(of: command.name)
  }

  private func translate(_ words: [Word]) -> (words: [Word], reasons: [String]) {
    var remaining = words[...]
    var translated: [Word] = []
    var reasons: [String] = []
    while let word = remaining.first, word.text != "--" {
      remaining.removeFirst()
      for translation in translations(of: word, after: translated, before: remaining) {
        var position = translated.endIndex
        if translation.isFirstArgument,
          let name = translated.firstIndex(where: { $0.text.lowercased() == command.name })
        {
          position = name + 1
        }
        translated.insert(contentsOf: translation.words, at: position)
        if translation.usesNextWord { remaining.removeFirst() }
        if let reason = translation.reason { reasons.append(reason) }
      }
    }
    return (translated + remaining, reasons)
  }

  // MARK: The forms of a word

  private func translations(of word: Word, after earlier: [Word], before later: ArraySlice<Word>) -> [TranslatedFlag] {
    let unchanged = [TranslatedFlag(words: [word])]
    guard word.looksLikeFlag else { return unchanged }
    if let format = outputFormat(word) { return [format] }
    if let flag = singleFlag(word, next: later.first) { return [flag] }
    if let limit = logLimit(word, after: earlier) { return [limit] }
    return combinedShorthands(word, before: later) ?? unchanged
  }

  /// Reads kubectl's `-ojson` in `grep`, whose own -o takes no value.
  private func outputFormat(_ word: Word) -> TranslatedFlag? {
    guard word.text.hasPrefix("-o"), command.flags.contains(where: { $0.shorthand == "o" }),
      let format = OutputFormat(rawValue: String(word.text.dropFirst(2).trimmingPrefix("=")))
    else { return nil }
    return TranslatedFlag(
      words: [Word(Self.formatFlag), Word(format.rawValue)], reason: "etch uses `-w` instead of `-o`")
  }

  /// Reads `-x`, `--name` or Go's `-name`, with an optional `=VALUE`.
  private func singleFlag(_ word: Word, next: Word?) -> TranslatedFlag? {
    let name = String(word.text.prefix { $0 != "=" })
    let value = word.bytes.firstIndex(of: UInt8(ascii: "=")).map { word.part($0 + 1..<word.bytes.count) }
    let longNames = reader.flags.map { "--\($0.name)" }
    if value == nil {
      if longNames.contains(name) { return ownFlag(name, value: nil, next: next) }
      if let other = otherMeaningOfFormatFlag(name, next: next) { return other }
    }
    if let exact = anyFlag(name, value: value, next: next) { return exact }
    if let inGoStyle = anyFlag("-" + name, value: value, next: next) { return inGoStyle }
    // GNU programs and git accept the unambiguous start of a long flag.
    let completions = longNames.filter { $0.hasPrefix(name) }
    guard completions.count == 1 else { return nil }
    return ownFlag(completions[0], value: value, next: next)
  }

  /// Reads the number in `git log -3 KEY`. After a key, it is a relative revision.
  private func logLimit(_ word: Word, after earlier: [Word]) -> TranslatedFlag? {
    let followsKey = earlier.dropFirst().contains { !$0.looksLikeFlag && !$0.bytes.isEmpty }
    guard command.name == "log", !followsKey, UInt(word.text.dropFirst()) != nil else { return nil }
    return foreignFlag("-n", value: word.part(1..<word.bytes.count), next: nil)
  }

  /// Reads `-laR` and `-n5`, either completely or not at all.
  private func combinedShorthands(_ word: Word, before later: ArraySlice<Word>) -> [TranslatedFlag]? {
    guard word.bytes.count <= Self.combinedFlagLimit else { return nil }
    var result: [TranslatedFlag] = []
    var unread = later
    for index in word.bytes.indices.dropFirst() {
      let name = "-\(Unicode.Scalar(word.bytes[index]))"
      let restOfWord = index + 1 < word.bytes.count ? word.part(index + 1..<word.bytes.count) : nil
      if let other = otherMeaningOfFormatFlag(name, next: restOfWord ?? unread.first) {
        result.append(other)
      } else if let restOfWord, let last = anyFlag(name, value: restOfWord, next: nil) {
        // The rest of the word is this flag's value.
        return result + [last]
      } else if let flag = anyFlag(name, value: nil, next: unread.first) {
        result.append(flag)
        if flag.usesNextWord { unread.removeFirst() }
      } else {
        return nil
      }
    }
    return result
  }

  // MARK: The meanings of a flag. Its `value` is in the same word, and `next` is the following word.

  private func anyFlag(_ name: String, value: Word?, next: Word?) -> TranslatedFlag? {
    foreignFlag(name, value: value, next: next) ?? ownFlag(name, value: value, next: next)
  }

  /// Translates a -w that does not select a format: as in `grep -w port`, but not `grep -w json port`.
  private func otherMeaningOfFormatFlag(_ name: String, next: Word?) -> TranslatedFlag? {
    guard name == Self.formatFlag, OutputFormat(rawValue: next?.text.lowercased() ?? "") == nil,
      let spelling = spellings.first(where: { $0.names.contains(name) })
    else { return nil }
    return translation(of: name, by: spelling)
  }

  /// Reads an etch flag, `-x` or `--name`, with its value. Nil if it is unknown, or is Boolean but has a `value`.
  private func ownFlag(_ name: String, value: Word?, next: Word?) -> TranslatedFlag? {
    guard name.count == 2 || name.hasPrefix("--"), let flag = reader.lastFlag(in: Word(name))?.flag else { return nil }
    let takesValue = flag.kind != .bool
    if let value { return takesValue ? TranslatedFlag(words: [Word(name), value]) : nil }
    if takesValue, let next { return TranslatedFlag(words: [Word(name), next], usesNextWord: true) }
    return TranslatedFlag(words: [Word(name)])
  }

  /// Translates another tool's flag. Spellings list it as `-x` (no value), `-x=` (any value) or `-x=VALUE`.
  private func foreignFlag(_ name: String, value: Word?, next: Word?) -> TranslatedFlag? {
    let isOwnShorthand = command.flags.contains { flag in flag.shorthand.map { "-\($0)" } == name }
    if isOwnShorthand { return nil }
    for spelling in spellings {
      if value == nil, name != Self.formatFlag, spelling.names.contains(name) {  // -w is handled separately.
        return translation(of: name, by: spelling)
      }
      guard let argument = value ?? next else { continue }
      let takesAnyValue = spelling.names.contains("\(name)=")
      guard takesAnyValue || spelling.names.contains("\(name)=\(argument.text)") else { continue }
      var result = translation(of: name, by: spelling, values: takesAnyValue ? [argument] : [])
      result?.usesNextWord = value == nil
      return result
    }
    return nil
  }

  /// Applies a spelling's replacement. Returns nil if the flag has no equivalent in etch.
  private func translation(of name: String, by spelling: FlagSpelling, values: [Word] = []) -> TranslatedFlag? {
    func words(in text: String) -> [Word] { text.split(separator: " ").map { Word(String($0)) } + values }
    switch spelling.replacement {
    case .advice, .resembles: return nil
    case .ignored: return TranslatedFlag(reason: "this command does not take \(name) in etch")
    case .flags(let text):
      return TranslatedFlag(words: words(in: text), reason: "etch uses `\(text)` instead of `\(name)`")
    case .firstArgument(let flags):
      return TranslatedFlag(
        words: words(in: flags), isFirstArgument: true, reason: "etch takes the value of \(name) as the first argument")
    }
  }
}
