import ShellLanguage

/// Reads one flag, and its value if it takes one.
package struct FlagReader {
  package let flags: [Flag]
  let commandName: String?
  /// Whether the command takes a value, which may well begin with a dash.
  package var takesValue = false

  /// Flag names from other programs, and the flags that do the same here.
  private static let synonyms = [
    "o": "write-out", "output": "write-out", "format": "write-out", "json": "write-out", "R": "recursive",
    "recurse": "recursive", "p": "prefix", "n": "limit", "f": "yes", "force": "yes", "revision": "rev",
  ]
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
      if let inlineValue {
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
    }
  }

  /// The last flag in a word, and its value if that is in the same word. Nil unless all of the word's flags are known.
  package func lastFlag(in word: Word) -> (flag: Flag, inlineValue: ArraySlice<UInt8>?)? {
    guard word.looksLikeFlag else { return nil }
    var last: (Flag, ArraySlice<UInt8>?)?
    do { try forEachFlag(in: word) { last = ($0, $1) } } catch { return nil }
    return last
  }

  private typealias Visitor = (Flag, _ inlineValue: ArraySlice<UInt8>?) throws(ShellError) -> Void

  private var startsEtch: Bool { commandName == nil && flags.contains { $0.name == GlobalFlags.snapshot.flag.name } }

  private func isLongFlag(_ word: Word) -> Bool { word.bytes[1] == UInt8(ascii: "-") }

  private func forEachFlag(in word: Word, _ visit: Visitor) throws(ShellError) {
    guard isLongFlag(word) else { return try forEachShorthand(in: word, visit) }
    let body = word.bytes.dropFirst(2)
    let equals = body.firstIndex(of: UInt8(ascii: "="))
    let name = String(decoding: body[..<(equals ?? body.endIndex)], as: UTF8.self)
    guard let flag = flags.first(where: { $0.name == name }) else { throw unknown(word, name) }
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
      let otherWay =
        switch name {
        case GlobalFlags.endpoints.flag.name: ", or switch to other endpoints with `connect ENDPOINTS`"
        case GlobalFlags.context.flag.name: ", or switch contexts with `use CONTEXT`"
        case _ where GlobalFlags.host.contains { $0.name == name }: ", or pass it to `connect`"
        case _ where GlobalFlags.identity.contains { $0.name == name }: ", or pass it to `connect ENDPOINTS`"
        default: ", or set it in a context (see `help contexts`)"
        }
      return ShellError(
        "--\(flag.name) cannot be set for a single command here",
        plainly: "--\(flag.name) applies to the whole session and cannot be set for one command",
        remedy: "pass the flag when you start etch" + otherWay,
        at: word)
    }
    if startsEtch, let remedy = LaunchAdvice.remedy(forFlag: name) {
      return ShellError("unknown flag: \(shown)", remedy: remedy, at: word)
    }
    if commandName == "snapshot save", ["keep", "retain", "retention", "rotate"].contains(name) {
      let remedy = "to keep only recent backups, see the backup script in `help recipes`"
      return ShellError("unknown flag: \(shown)", remedy: remedy, at: word)
    }
    if let remedy = SnapshotAdvice.remedy(forFlag: name, of: commandName) {
      return ShellError("unknown flag: \(shown)", remedy: remedy, at: word)
    }
    let selectsCopy = Flag.list(GlobalFlags.snapshot, GlobalFlags.replay, GlobalFlags.until).contains {
      $0.name == name
    }
    if commandName != nil, selectsCopy {
      let remedy = """
        --\(name) applies to the whole session, so pass it when you start etch, before any command; see `etch \
        --help`
        """
      return ShellError("unknown flag: \(shown)", remedy: remedy, at: word)
    }
    let near = NearMiss.best(for: name, among: flags.map(\.name)) ?? V2GlobalFlags.successor(of: name)?.name
    return ShellError("unknown flag: \(shown)", remedy: remedy(meant: synonym(of: name) ?? near), at: word)
  }

  private func synonym(of name: String) -> String? { flags.first { $0.name == Self.synonyms[name] }?.name }

  private func remedy(forUnknownShorthand letter: Character, in word: Word) -> String? {
    let name = String(word.text.dropFirst().prefix { $0 != "=" })
    if flags.contains(where: { $0.name == name }) { return remedy(meant: name) }
    if startsEtch, let remedy = LaunchAdvice.remedy(forFlag: name) { return remedy }
    // In `put KEY -foo`, the f is not a flag.
    return remedy(meant: takesValue ? nil : synonym(of: name) ?? synonym(of: String(letter)))
  }

  private func remedy(meant: String?) -> String? {
    if let meant { return "did you mean --\(meant)?" }
    guard let commandName else { return nil }
    if takesValue { return "see `help \(commandName)` for the valid flags; \(Self.dashAdvice)" }
    let names = flags.map(\.name).filter { name in !GlobalFlags.all.contains { $0.name == name } }
    if names.isEmpty { return "\(commandName) has no flags of its own" }
    return "the flags of \(commandName) are " + names.map { "--\($0)" }.joined(separator: ", ")
  }
}
