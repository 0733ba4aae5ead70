import ShellFlags
import ShellLanguage
import ShellSyntax

/// An etcdctl or etch command line that was written for a system shell, split into its command and its connection.
///
///     $ sudo ETCDCTL_API=3 etcdctl get /a --endpoints=10.0.0.1:2379
package struct PastedCommand: Sendable {
  /// The command without the program name and the connection flags.
  package private(set) var statement: Statement
  /// The environment variables from earlier `export` lines, and from assignments before the program name.
  var environment: [String: Word]
  private(set) var connectionFlags: [(flag: Flag, value: Word)] = []
  /// A flag such as --data-dir or -f, which only a new etch process can apply.
  private(set) var launchFlag: Flag?
  package private(set) var isForEtcdctl = false
  /// True for etcdctl's `del A B`, to which ``statement`` adds `--range`.
  private(set) var isRangeImplied = false
  /// The words that ``statement`` leaves out.
  private(set) var removedWords: [Word] = []

  private static let outputFlags = Flag.list(GlobalFlags.format, GlobalFlags.hex).map { ($0.variable, $0) }
  static let outputVariables = outputFlags.map(\.0)

  /// Nil if the statement doesn't run one of etcd's programs or etch.
  package init?(_ typed: Statement, _ table: CommandTable, _ settings: Settings, exported: [String: Word] = [:]) {
    guard let first = typed.words.first, settings.aliases[first.text] == nil else { return nil }
    statement = typed
    environment = exported
    var words = typed.commandWords[...]
    guard let program = readProgram(&words) else { return nil }
    removedWords = typed.words[..<words.startIndex].filter { !ProgramName.prefixes.contains($0.text) }
    var command = removingConnectionFlags(from: words, of: program, table)
    isForEtcdctl = program == .etcdctl
    if isForEtcdctl { command = translatedFromEtcdctl(command, table) }
    for (variable, flag) in Self.outputFlags {  // Turns their ETCDCTL_ variables into flags.
      guard let value = environment[variable], !value.bytes.isEmpty else { continue }
      let flagWords = flag.needsValue ? [Word("--\(flag.name)"), value] : [Word("--\(flag.name)=\(value.text)")]
      command = flagWords + command
    }
    statement = typed.replacingCommand(with: command)
    statement.isForBash = true
  }

  /// Removes BusyBox's prompt from `/ # etcdctl get a`, in which etch would see only a key and a comment.
  package static func withoutRootPrompts(_ text: String) -> String {
    guard text.contains(" # ") else { return text }
    return text.replacing(/^[\/~]\S* # (?=(\S+=\S* )*\S*(etcdctl|etcdutl|etch) )/.anchorsMatchLineEndings(), with: "")
  }

  /// True if a line begins with `# etcdctl`, where the `#` could be either root's prompt or a comment.
  package static func isCommentedOut(_ text: String) -> Bool {
    text.split(separator: "\n").contains { $0.hasPrefix("# etcdctl ") }
  }

  private mutating func readProgram(_ words: inout ArraySlice<Word>) -> ProgramName? {
    while let word = words.popFirst() {
      if let (name, value) = word.assignment {
        environment[name] = value
      } else if word.text == "-u" {  // `sudo -u USER`
        words = words.dropFirst()
      } else if !ProgramName.prefixes.contains(word.text) {
        return word.bytes.split(separator: UInt8(ascii: "/")).last.flatMap {
          ProgramName(rawValue: String(decoding: $0, as: UTF8.self))
        }
      }
    }
    return nil
  }

  private static let allConnectionFlags = GlobalFlags.connection + V2GlobalFlags.flags

  private mutating func removingConnectionFlags(
    from words: ArraySlice<Word>, of program: ProgramName, _ table: CommandTable
  ) -> [Word] {
    guard words.contains(where: \.looksLikeFlag) else { return Array(words) }
    var remaining = words
    var kept: [Word] = []
    while let word = remaining.popFirst() {
      if word.text == "--" { return kept + [word] + remaining }
      guard word.looksLikeFlag else {
        kept.append(word)
        continue
      }
      var flagsToKeep = table.commonFlags + [GlobalFlags.version.flag]
      var flagsToRemove = Self.allConnectionFlags
      if case .argument(let command, _) = table.parser.role(of: [], after: kept[...]) {
        flagsToKeep += command.definition.flags
      } else if program == .etch {  // Before the command's name, etch also takes its launch flags.
        flagsToRemove = GlobalFlags.program + flagsToRemove
      }
      guard
        let (flag, inlineValue) = FlagReader(flags: flagsToKeep + flagsToRemove, commandName: nil).lastFlag(in: word)
      else {
        kept.append(word)
        continue
      }
      let nextWord = flag.needsValue && inlineValue == nil ? remaining.popFirst() : nil
      let impliedValue = flag.kind == .bool ? "true" : flag.valueIfOmitted
      let value = inlineValue.map { word.part($0.indices) } ?? nextWord ?? Word(impliedValue ?? "")
      if flagsToKeep.contains(where: { $0.name == flag.name }) {
        kept.append(word)
        if let nextWord { kept.append(nextWord) }
      } else if GlobalFlags.program.contains(where: { $0.name == flag.name }) {
        launchFlag = flag
      } else if flag.name == "output" {  // etcdctl v2's name for `-w`.
        kept += [Word("-w"), value]
      } else {
        removedWords += [word, nextWord].compactMap(\.self)
        connectionFlags.append((V2GlobalFlags.successor(of: flag.name) ?? flag, value))
      }
    }
    return kept
  }

  /// Expands etcdctl's abbreviations such as `compact`, and adds `--range` to `del A B`.
  private mutating func translatedFromEtcdctl(_ typed: [Word], _ table: CommandTable) -> [Word] {
    // Most lines need no translation, and so needn't be parsed twice.
    if let command = typed.first.flatMap({ table.singleWordCommands[$0.bytes] }), command.name != "del" { return typed }
    let etcdctl = table.forEtcdctl
    let joined = typed.joiningNullDevices()
    guard let parsed = try? etcdctl.parse(Array(joined[..<Streams.start(in: joined[...])])) else { return typed }
    var words = typed
    let name = parsed.command.name
    if !typed[0].looksLikeFlag {
      let first = etcdctl.canonicalFirstWord(typed[0].text)
      words[0].bytes = Array(first.utf8)
      if name.contains(" "), !table.family(first).isEmpty, !typed[1].looksLikeFlag {
        words[1].bytes = Array(etcdctl.canonicalSecondWord(typed[1].text, first).utf8)
      }
    }
    if name == "del", parsed.words.count == 2, let index = words.firstIndex(where: { $0.text == name }) {
      words.insert(Word("--range"), at: index + 1)
      isRangeImplied = !parsed.flags.typed.contains { $0.name == "range" }
    }
    return words
  }
}
