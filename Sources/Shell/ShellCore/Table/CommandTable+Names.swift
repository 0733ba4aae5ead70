import ShellFlags
import ShellLanguage

extension CommandTable {
  /// A command's name, and the flags before it.
  struct Head {
    var parsed: Parsed
    let first: Word
    /// The command's own flags that stand before its name, or between its two words.
    var earlyFlags: [Word] = []
    /// The position after the name.
    let end: Int
  }

  /// Why words name no command. The error is built only on demand, because that is too slow for every keystroke.
  struct MissingName: Error {
    /// The position of the word to blame.
    let index: Int
    let error: @Sendable () -> ShellError
  }

  func head(of words: ArraySlice<Word>, globals: [Flag]? = nil) throws(ShellError) -> Head {
    do { return try findHead(in: words, globals ?? commonFlags, skipsValues: false) } catch { throw error.error() }
  }

  /// The command that the words name, even if the rest of them is invalid.
  package func command(namedIn words: [Word], globals: [Flag]) -> Command? {
    try? findHead(in: words[...], globals, skipsValues: false).parsed.command
  }

  /// - Parameter skipsValues: true to accept any value for a flag, and not to record it.
  func findHead(in words: ArraySlice<Word>, _ globals: [Flag], skipsValues: Bool) throws(MissingName) -> Head {
    var flags = FlagValues()
    var position = words.startIndex
    var earlyFlags: [Word] = []
    func skipFlags() throws(MissingName) {
      while position < words.endIndex, words[position].looksLikeFlag {
        let start = position
        do {
          try readEarlyFlag(words, &position, globals, into: &flags, others: &earlyFlags, skipsValues: skipsValues)
        } catch {
          throw MissingName(index: start) { error }
        }
      }
    }
    try skipFlags()
    guard position < words.endIndex else { throw MissingName(index: position - 1) { .noCommand } }
    let first = words[position]
    position += 1
    func head(of command: Command) -> Head {
      Head(parsed: Parsed(command: command, flags: flags), first: first, earlyFlags: earlyFlags, end: position)
    }
    let afterFirst = position
    func unknown() -> MissingName {
      MissingName(index: afterFirst - 1) { [self] in error(forUnknownName: first, before: words[afterFirst...]) }
    }

    guard first.origin != .variable else { throw unknown() }
    if let command = singleWordCommands[first.bytes] { return head(of: command) }
    let name = canonicalFirstWord(first.text)
    let family = family(name)  // The subcommands, such as `lease grant` for `lease`.
    if family.isEmpty {
      guard let command = self[name] else { throw unknown() }
      return head(of: command)
    }
    let flagsBeforeFirst = earlyFlags
    do { try skipFlags() } catch  where skipsValues && self[name] != nil { position = words.endIndex }
    let rest = words[position...]
    if let second = rest.first, second.origin != .variable,
      let command = self["\(name) \(canonicalSecondWord(second.text, name))"]
    {
      position += 1
      return head(of: command)
    }
    if let command = self[name] {
      position = afterFirst
      earlyFlags = flagsBeforeFirst
      return head(of: command)
    }
    if let help = self["help"], flags[GlobalFlags.help] || program != .etch {
      // As in etcdctl, a family without a valid subcommand shows its help.
      return Head(parsed: Parsed(command: help, words: [first]), first: first, end: words.endIndex)
    }
    throw MissingName(index: min(position, words.endIndex - 1)) {
      Self.unknownSubcommand(name, family, first, Array(rest))
    }
  }

  private func error(forUnknownName word: Word, before arguments: ArraySlice<Word>) -> ShellError {
    // Report a word that lost a backslash, such as `\q`, as an unknown command. `checkTyping` would advise quoting the
    // word, which can't help.
    if let typed = word.sourceIfLossy { return unknownCommand(Word(typed, line: word.line, column: word.column)) }
    do { if !word.isFromCommandLine { try word.checkTyping() } } catch { return error }
    if let meant = word.plainFlag { return Self.typographicDash(word, meant) }
    return unknownCommand(word, before: Array(arguments))
  }

  /// True if the word is a command's name, or the first of its two words.
  package func beginsCommand(_ word: String) -> Bool {
    let name = canonicalFirstWord(word)
    return self[name] != nil || !family(name).isEmpty
  }

  /// The first word of a command as the table spells it. etcdctl accepts an unambiguous prefix, and etch any case.
  package func canonicalFirstWord(_ typed: String) -> String {
    func isKnown(_ word: String) -> Bool { self[word] != nil || !family(word).isEmpty }
    if isKnown(typed) { return typed }
    switch program {
    case .etch: return isKnown(typed.lowercased()) ? typed.lowercased() : typed
    case .etcdctl:
      // Try the commands of etcdctl 3.5 first, so that newer commands don't make its abbreviations ambiguous.
      let first = uniqueMatchOrTyped(EtcdctlCommands.names.map(Self.firstWord), beginningWith: typed)
      return first != typed
        ? first : uniqueMatchOrTyped(EtcdctlCommands.laterNames.map(Self.firstWord), beginningWith: typed)
    case .etcdutl: return typed
    }
  }

  /// The subcommand of `first` as the table spells it, by the same rules as ``canonicalFirstWord(_:)``.
  package func canonicalSecondWord(_ typed: String, _ first: String) -> String {
    if self["\(first) \(typed)"] != nil { return typed }
    switch program {
    case .etch: return self["\(first) \(typed.lowercased())"] != nil ? typed.lowercased() : typed
    case .etcdctl:
      return uniqueMatchOrTyped(family(first).map { String($0.name.dropFirst(first.count + 1)) }, beginningWith: typed)
    case .etcdutl: return typed
    }
  }

  private static func firstWord(_ name: String) -> String { String(name.prefix { $0 != " " }) }

  private func uniqueMatchOrTyped(_ names: [String], beginningWith typed: String) -> String {
    let matching = Set(names.filter { $0.hasPrefix(typed) })
    return matching.count == 1 ? matching.first! : typed
  }

  /// Reads a flag that stands before the command it belongs to, as in `--cluster=true endpoint health`.
  ///
  /// - Parameters:
  ///   - known: the flags to read into `flags`.
  ///   - others: receives any other flag with its value, to be read again once the command is known.
  package func readEarlyFlag(
    _ words: ArraySlice<Word>, _ position: inout Int, _ known: [Flag], into flags: inout FlagValues,
    others: inout [Word], skipsValues: Bool = false
  ) throws(ShellError) {
    func reader(of flags: [Flag]) -> FlagReader {
      var reader = FlagReader(flags: flags, commandName: nil)
      reader.skipsValues = skipsValues
      return reader
    }
    let start = position
    var trialFlags = FlagValues()
    let isKnown = (try? reader(of: known).read(words, &position, into: &trialFlags)) != nil
    position = start
    if isKnown { return try reader(of: known).read(words, &position, into: &flags) }
    // Accept the flags of `ls`, `grep` etc. only if the line names that command, so that `-o json get KEY` is an error.
    let owners = commands.filter { command in
      command.group != .navigation || words.contains { self[$0.text.lowercased()] === command }
    }
    try reader(of: known + owners.flatMap(\.flags)).read(words, &position, into: &trialFlags)
    others += words[start..<position]
  }
}
