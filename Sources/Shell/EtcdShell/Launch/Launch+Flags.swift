import ShellCore
import ShellFlags
import ShellLanguage

// Separates the global flags from a command on the command line. The flags may stand before or after the command.
extension Launch {
  /// Reads the flags before the first other word.
  ///
  /// - Returns: the remaining words. Any leading flags that belong to the command are moved after its name.
  static func readLeadingFlags(
    _ words: [Word], _ known: [Flag], _ table: CommandTable, into flags: inout FlagValues
  ) throws(ShellError) -> [Word] {
    var position = words.startIndex
    var earlyCommandFlags: [Word] = []
    while position < words.endIndex, words[position].looksLikeFlag {
      try table.readEarlyFlag(words[...], &position, known, into: &flags, others: &earlyCommandFlags)
    }
    var rest = Array(words[position...])
    if rest.isEmpty, !earlyCommandFlags.isEmpty {
      // No command follows that could have this flag, so parse it as a global one, which throws "unknown flag".
      var start = earlyCommandFlags.startIndex
      try FlagReader(flags: known, commandName: nil).read(earlyCommandFlags[...], &start, into: &flags)
    }
    rest.insert(contentsOf: earlyCommandFlags, at: min(1, rest.count))
    return rest
  }

  /// True if a `--data-dir` among the leading flags belongs to the command, as in `--data-dir DIR snapshot restore`.
  static func commandTakesDataDirectory(_ words: [Word], after flags: FlagValues, _ table: CommandTable) -> Bool {
    guard flags.isGiven(GlobalFlags.dataDirectory),
      let command = table.command(namedIn: words, globals: table.commonFlags + GlobalFlags.connection),
      command.flags.contains(where: { $0.name == GlobalFlags.dataDirectory.flag.name })
    else { return false }
    // Beside a flag such as --nodes, the directory is the embedded node's, if the command can use a node.
    return command.place == .offline || GlobalFlags.embedded.count(where: flags.isGiven) == 1
  }

  /// The words from the command's name on, in a command line whose flags may be invalid. Empty if there is no command,
  /// or if the program was not started as etch.
  static func intendedCommand(in arguments: [[UInt8]]) -> [Word] {
    var words = arguments.map { Word($0, endsBare: false) }[...]
    guard let path = words.popFirst()?.text, ProgramName(path: path) == .etch else { return [] }
    let flagsWithValue = (GlobalFlags.program + GlobalFlags.all).filter(\.needsValue)
    let spellings = flagsWithValue.map { "--\($0.name)" } + flagsWithValue.compactMap(\.shorthand).map { "-\($0)" }
    // Skip other words too, because they may be the values of unknown flags.
    while let word = words.first, word.text != "--" {
      if CommandTable.standard.beginsCommand(word.text) { return Array(words) }
      words = words.dropFirst(spellings.contains(word.text) ? 2 : 1)
    }
    return []
  }

  /// Moves connection flags, and others such as `--strict`, out of the command's words. They are accepted anywhere on
  /// the line, but the command doesn't know them.
  static func extractSessionFlags(
    _ words: inout [Word], _ table: CommandTable, _ flags: inout FlagValues
  ) throws(ShellError) {
    let launchFlags = table.program == .etch ? GlobalFlags.afterCommand : []
    let command = table.command(namedIn: words, globals: table.commonFlags + GlobalFlags.connection + launchFlags)
    // Commands such as `echo`, and `help --FLAG`, take flags as ordinary arguments.
    if let command, !command.readsFlags || table.asksAboutFlag(command, words.dropFirst()) { return }
    var ownFlags = command?.flags ?? []
    // In `assert --fails COMMAND`, a flag may also belong to that command.
    if ownFlags.contains(where: { $0.role == .command }) { ownFlags = table.commands.flatMap(\.flags) }
    let sessionFlags =
      GlobalFlags.connection + launchFlags.filter { flag in !ownFlags.contains { $0.name == flag.name } }
    let commandFlags = (command?.flags ?? []) + table.commonFlags
    var commandWords: [Word] = []
    var position = words.startIndex
    while position < words.endIndex {
      let word = words[position]
      if word.bytes == [UInt8(ascii: "-"), UInt8(ascii: "-")] { break }
      guard word.looksLikeFlag else {
        commandWords.append(word)
        position += 1
        continue
      }
      let start = position
      var ignored = FlagValues()  // The trial parse only tests whether this is one of the command's flags.
      if (try? FlagReader(flags: commandFlags, commandName: nil).read(words[...], &position, into: &ignored)) != nil {
        commandWords += words[start..<position]
        continue
      }
      position = start
      // In `lock NAME etcd --data-dir DIR`, leave the flag to the locked program, although the user forgot the `--`.
      let followsProgram =
        command?.group == .locks && (try? table.parse(commandWords))?.effects.contains(.runsPrograms) == true
      let isUnixStyleDashD = command?.group == .navigation && isDashDWithoutDomain(words[start...])
      var belongsToProgram: Bool { followsProgram && isFlag(word, among: GlobalFlags.launch) }
      if isFlag(word, among: sessionFlags), !isUnixStyleDashD, !belongsToProgram {
        try FlagReader(flags: sessionFlags, commandName: nil).read(words[...], &position, into: &flags)
      } else {
        // The command's own parser reports unknown and invalid flags.
        commandWords.append(word)
        position = start + 1
      }
    }
    words = commandWords + words[position...]
  }

  /// True if the words start with a -d that can't mean `--discovery-srv DOMAIN`, as in `tree -d /app` or `du -d 2`.
  private static func isDashDWithoutDomain(_ words: ArraySlice<Word>) -> Bool {
    guard let flag = words.first?.text, flag.hasPrefix("-d") else { return false }
    let value = flag == "-d" ? words.dropFirst().first?.text : String(flag.dropFirst(2).trimmingPrefix("="))
    guard let value else { return true }
    // An empty domain, as from an unset shell variable, is valid and turns discovery off.
    if value.isEmpty { return false }
    return value.hasPrefix("-") || value.contains("/") || !value.contains(where: \.isLetter)
  }

  private static func isFlag(_ word: Word, among flags: [Flag]) -> Bool {
    let text = word.text
    return flags.contains { flag in
      if let shorthand = flag.shorthand, text.hasPrefix("-\(shorthand)") { return true }
      return text == "--\(flag.name)" || text.hasPrefix("--\(flag.name)=")
    }
  }

  /// Reads `etch HOST:2379 …` as `etch --endpoints HOST:2379 …`.
  static func insertEndpointsFlag(in words: inout [Word], _ table: CommandTable) throws(ShellError) {
    var flags = FlagValues()
    let ownWords = Array(words.prefix { $0.text != "--" })
    let rest = try readLeadingFlags(ownWords, GlobalFlags.program + GlobalFlags.all, table, into: &flags)
    let position = ownWords.count - rest.count  // Where `rest` begins, unless a leading flag was moved into it.
    guard let first = rest.first, first.looksLikeEndpoint, words[position].bytes == first.bytes,
      !flags.isGiven(GlobalFlags.endpoints)
    else { return }
    if position > 0, words[position - 1].text == "-h" {
      throw .badArguments("-h shows help, and takes no host", remedy: "use `--endpoints HOST:PORT`")
    }
    words.insert(Word("--\(GlobalFlags.endpoints.flag.name)"), at: position)
  }
}
