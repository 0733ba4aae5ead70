import ShellLanguage
import Vocabulary

/// Reads one flag, and its value if it takes one.
package struct FlagReader {
  package let flags: [Flag]
  let commandName: String?
  /// Whether the command has a value argument, as `put` does. Such an argument may begin with a dash.
  package var takesValue = false
  /// Flags that are accepted, but never suggested in errors.
  package var unlistedFlags: [Flag] = []
  /// True to pass over the values of flags, which may still have variables.
  package var skipsValues = false

  private static let dashAdvice = "if a key or value begins with a dash, put -- before it"

  package init(flags: [Flag], commandName: String?) {
    self.flags = flags
    self.commandName = commandName
  }

  package func read(_ words: ArraySlice<Word>, _ position: inout Int, into values: inout FlagValues) throws(ShellError)
  {
    let word = words[position]
    position += 1
    try forEachFlag(in: word) { flag, inlineValue throws(ShellError) in
      do throws(ShellError) {
        if skipsValues, flag.kind != .bool || inlineValue != nil {
          if inlineValue == nil, flag.valueIfOmitted == nil { position = min(position + 1, words.endIndex) }
        } else if let inlineValue {
          try values.set(flag, to: Array(inlineValue), word: word)
        } else if flag.kind == .bool {
          values.switchOn(flag, word: word)
        } else if let value = flag.valueIfOmitted {
          try values.set(flag, to: Array(value.utf8), word: word)
        } else {
          guard position < words.endIndex else { throw missingValue(of: flag, in: word) }
          try values.set(flag, to: words[position].bytes, word: words[position])
          position += 1
        }
      } catch var error {
        // An invalid -w may have been meant as another tool's -w, so the remedy explains both meanings.
        if flag.name == GlobalFlags.format.flag.name, let advice = remedy(forGlobal: flag, in: word) {
          error.remedy = "-w takes an output format (\(flag.placeholder)); \(advice)"
        }
        throw error
      }
    }
  }

  /// The remedy for a global shorthand that the Unix command of the same name uses differently, as in `ls -lh`.
  package func remedy(forGlobal flag: Flag, in word: Word) -> String? {
    guard !isLongFlag(word), let letter = flag.shorthand else { return nil }
    return remedy(forSpelling: "-\(letter)")
  }

  /// The last flag in a word, and its value if that is in the same word. Nil unless all of the word's flags are known.
  package func lastFlag(in word: Word) -> (flag: Flag, inlineValue: ArraySlice<UInt8>?)? {
    guard word.looksLikeFlag else { return nil }
    var last: (Flag, ArraySlice<UInt8>?)?
    do { try forEachFlag(in: word) { last = ($0, $1) } } catch { return nil }
    return last
  }

  private typealias Visitor = (Flag, _ inlineValue: ArraySlice<UInt8>?) throws(ShellError) -> Void

  /// Whether this reads the flags that start etch: no command is known yet, and only that list has `--from-snapshot`.
  private var isReadingLaunchFlags: Bool {
    commandName == nil && flags.contains { $0.name == GlobalFlags.snapshot.flag.name }
  }

  private func isLongFlag(_ word: Word) -> Bool { word.bytes[1] == UInt8(ascii: "-") }

  private func forEachFlag(in word: Word, _ visit: Visitor) throws(ShellError) {
    guard isLongFlag(word) else { return try forEachShorthand(in: word, visit) }
    let body = word.bytes.dropFirst(2)
    let equals = body.firstIndex(of: UInt8(ascii: "="))
    let name = String(decoding: body[..<(equals ?? body.endIndex)], as: UTF8.self)
    let isNamed: (Flag) -> Bool = { $0.name == name }
    guard let flag = flags.first(where: isNamed) ?? unlistedFlags.first(where: isNamed) else {
      throw unknown(word, name)
    }
    try visit(flag, equals.map { body[($0 + 1)...] })
  }

  /// Reads `-w`, `-wjson`, `-w=json`, and several shorthands in one word, of which the last may take a value.
  private func forEachShorthand(in word: Word, _ visit: Visitor) throws(ShellError) {
    var rest = word.bytes.dropFirst()
    while let byte = rest.popFirst() {
      let letter = Character(Unicode.Scalar(byte))
      guard let flag = flags.first(where: { $0.shorthand == letter }) else {
        let isNumber = (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
        throw ShellError(
          "unknown shorthand flag: '\(Quoting.shown([byte]))' in \(word.shown)",
          remedy: isNumber ? Self.dashAdvice : remedy(forUnknownShorthand: letter, in: word), at: word)
      }
      if rest.first == UInt8(ascii: "=") { return try visit(flag, rest.dropFirst()) }
      if flag.kind != .bool, !rest.isEmpty { return try visit(flag, rest) }
      try visit(flag, nil)
    }
  }

  private func missingValue(of flag: Flag, in word: Word) -> ShellError {
    var shown = "--\(flag.name)"
    if !isLongFlag(word), let letter = flag.shorthand { shown = "'\(letter)' in \(word.shown)" }
    return ShellError(
      "flag needs an argument: \(shown)", remedy: "specify a value: `--\(flag.name) \(flag.placeholder)`", at: word
    )
  }

  private func unknown(_ word: Word, _ name: String) -> ShellError {
    let shown = Quoting.shown(Array("--\(name)".utf8))
    if let flag = GlobalFlags.connection.first(where: { $0.name == name }) {
      let alternative =
        switch name {
        case GlobalFlags.endpoints.flag.name: "switch to other endpoints with `connect ENDPOINTS`"
        case GlobalFlags.context.flag.name: "switch contexts with `use CONTEXT`"
        case _ where GlobalFlags.host.contains { $0.name == name }: "pass it to `connect`"
        case _ where GlobalFlags.identity.contains { $0.name == name }: "pass it to `connect ENDPOINTS`"
        default: "set it in a context (see `help contexts`)"
        }
      return ShellError(
        "--\(flag.name) applies to the whole session and cannot be set for one command",
        remedy: "pass the flag when you start etch, or \(alternative)", at: word)
    }
    if let remedy = remedy(forSpelling: "--\(name)") {
      return ShellError("unknown flag: \(shown)", remedy: remedy, at: word)
    }
    let isScriptFlag = (GlobalFlags.script + Flag.list(GlobalFlags.file, GlobalFlags.line)).contains { $0.name == name }
    if GlobalFlags.afterCommand.contains(where: { $0.name == name }) {
      let remedy =
        "--\(name) applies to the whole session, so pass it when you start etch, before any command; see `etch --help`"
      return ShellError("unknown flag: \(shown)", remedy: remedy, at: word)
    } else if isScriptFlag, word.isFromCommandLine {
      let remedy =
        "--\(name) applies to scripts, so pass the script with -f, or pass the command with -c; see `etch help scripts`"
      return ShellError("unknown flag: \(shown)", remedy: remedy, at: word)
    }
    let near = NearMiss.best(for: name, among: flags.map(\.name)) ?? V2GlobalFlags.successor(of: name)?.name
    return ShellError("unknown flag: \(shown)", remedy: remedy(meant: near), at: word)
  }

  /// The remedy for a flag that users know from another tool; nil if ``FlagSpelling`` has no entry for it.
  private func remedy(forSpelling name: String) -> String? {
    let spellings = FlagSpelling.all(of: commandName ?? (isReadingLaunchFlags ? FlagSpelling.program : ""))
    // A spelling that ends in `=` stands for the flag with any value.
    for spelling in spellings where spelling.names.contains(name) || spelling.names.contains("\(name)=") {
      switch spelling.replacement {
      case .advice(let advice): return advice
      case .ignored: return "omit \(name), which etch does not need here"
      case .firstArgument(let added):
        let step = added.isEmpty ? "omit \(name)" : "replace \(name) with \(added)"
        return "\(step), and pass its value as the first argument"
      case .flags(let text), .resembles(let text):  // Suggest etch's flag by its long name, if the command has it.
        let firstWord = text.prefix { $0 != " " }
        guard let longName = lastFlag(in: Word(String(firstWord)))?.flag.name else { continue }
        return remedy(meant: longName + text.dropFirst(firstWord.count))
      }
    }
    return nil
  }

  private func remedy(forUnknownShorthand letter: Character, in word: Word) -> String? {
    let name = String(word.text.dropFirst().prefix { $0 != "=" })  // Perhaps a long flag with one dash: `-prefix`.
    if flags.contains(where: { $0.name == name }) { return remedy(meant: name) }
    // Don't look for other tools' flags in a word that may be a value, as in `put KEY -foo`.
    let spellings = takesValue ? [] : ["-\(name)", "--\(name)", "-\(letter)"]
    return spellings.lazy.compactMap(remedy(forSpelling:)).first ?? remedy(meant: nil)
  }

  /// Suggests the flag that the user probably meant or, if that is nil, points to the valid flags.
  private func remedy(meant: String?) -> String? {
    if let meant { return "did you mean --\(meant)?" }
    if isReadingLaunchFlags {
      return "`etch options` lists the global flags, and `etch help scripts` explains how to run scripts"
    }
    guard let commandName else { return nil }
    if takesValue { return "see `help \(commandName)` for the valid flags; \(Self.dashAdvice)" }
    let names = flags.map(\.name).filter { name in !GlobalFlags.all.contains { $0.name == name } }
    if names.isEmpty { return "\(commandName) has no flags of its own" }
    return "the flags of \(commandName) are " + names.map { "--\($0)" }.joined(separator: ", ")
  }
}
