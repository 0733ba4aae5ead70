import ShellCore
import ShellFlags
import ShellLanguage

/// Flags from other tools, and their meaning in etch. `-n=` matches the flag with any value, and `-o=wide` with one value.
struct FlagSpelling: Sendable {
  enum Replacement {
    /// The flag asks for etch's default behaviour, or affects only the layout of the output.
    case ignored
    case flags(String)
    /// The flag's value is the command's first argument, as in `find -name PATTERN`.
    case firstArgument
  }

  fileprivate let names: [String]
  /// Empty for all commands.
  fileprivate let commands: [String]
  fileprivate let replacement: Replacement

  init(_ names: String, of commands: String = "", _ replacement: Replacement) {
    self.names = names.split(separator: " ").map(String.init)
    self.commands = commands.split(separator: " ").map(String.init)
    self.replacement = replacement
  }

  /// Translates the flags in a command's words. Unknown flags are kept, so that the parser reports them.
  static func translate(_ words: [Word], _ table: CommandTable) -> [Word] {
    guard case .argument(let command, _) = table.role(of: [], after: words[...], Settings()), command.readsFlags else {
      return words
    }
    var translator = FlagTranslator(command, table, words)
    return translator.translate()
  }
}

private struct FlagTranslator {
  private let command: Command
  private let reader: FlagReader
  private let spellings: [FlagSpelling]
  private var remaining: ArraySlice<Word>
  private var translated: [Word] = []

  /// Longer words are misspelled long flags or values, not combined shorthands.
  private static let combinedFlagLimit = 8

  init(_ command: Command, _ table: CommandTable, _ words: [Word]) {
    let flags = command.flags + table.commonFlags
    self.command = command
    reader = FlagReader(flags: flags, commandName: nil)
    spellings = FlagSpelling.all.filter { $0.commands.isEmpty || $0.commands.contains(command.name) }
    remaining = words[...]
  }

  mutating func translate() -> [Word] {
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
      if !rest.bytes.isEmpty, attempt.takeSpelling(name, rest) || attempt.takeOwnFlag(name, rest) { break }
      guard attempt.takeSpelling(name, nil) || attempt.takeOwnFlag(name, nil) else { return false }
    }
    self = attempt
    return true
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
    for spelling in spellings {
      if inlineValue == nil, spelling.names.contains(name) {
        apply(spelling.replacement, values: [])
        return true
      }
      guard let value = inlineValue ?? remaining.first else { continue }
      let takesAnyValue = spelling.names.contains("\(name)=")
      guard takesAnyValue || spelling.names.contains("\(name)=\(value.text)") else { continue }
      if inlineValue == nil { remaining.removeFirst() }
      apply(spelling.replacement, values: takesAnyValue ? [value] : [])
      return true
    }
    return false
  }

  private mutating func apply(_ replacement: FlagSpelling.Replacement, values: [Word]) {
    switch replacement {
    case .ignored: break
    case .flags(let text): translated += text.split(separator: " ").map { Word(String($0)) } + values
    case .firstArgument:
      let name = translated.firstIndex { $0.text.lowercased() == command.name }
      translated.insert(contentsOf: values, at: name.map { $0 + 1 } ?? translated.count)
    }
  }
}
