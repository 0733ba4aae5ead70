import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax
import Vocabulary

extension CommandTable {
  /// A parsed command line that has not run yet.
  package struct Parsed: Sendable {
    package var command: Command
    package var words: [Word] = []
    package var wordsBeforeDashes: Int?
    package var flags = FlagValues()
    package var isBackground = false
    package var context = LineContext()
    package var redirection: Redirection?
    private(set) var nesting: Nesting?

    /// Holds the next properties on the heap, because few lines have them, and every line is copied several times.
    final class Nesting: Sendable {
      let inner: Parsed?
      let source: Source?
      let loop: Loop?
      let pending: PendingWords?

      init(inner: Parsed?, source: Source?, loop: Loop?, pending: PendingWords?) {
        self.inner = inner
        self.source = source
        self.loop = loop
        self.pending = pending
      }
    }

    /// A tree with its variables still in place, and the statement that it belongs to.
    typealias Source = (statement: Statement, call: Call)

    /// The command that a wrapper such as `time` or `let` runs. For `each` and `put`, the command before the pipe.
    package var inner: Parsed? {
      get { nesting?.inner }
      set { nesting = Nesting(inner: newValue, source: source, loop: loop, pending: pending) }
    }

    /// Set if a wrapper must bind the command again for each run, because its variables may have changed.
    var source: Source? {
      get { nesting?.source }
      set { nesting = Nesting(inner: inner, source: newValue, loop: loop, pending: pending) }
    }

    /// The part of the line after `each`.
    package var loop: Loop? {
      get { nesting?.loop }
      set { nesting = Nesting(inner: inner, source: source, loop: newValue, pending: pending) }
    }

    /// Set if the command's words have a `$(…)`. Until that has run, ``words`` and ``flags`` have a placeholder for it.
    package var pending: PendingWords? {
      get { nesting?.pending }
      set { nesting = Nesting(inner: inner, source: source, loop: loop, pending: newValue) }
    }

    package init(command: Command, words: [Word] = [], flags: FlagValues = FlagValues()) {
      self.command = command
      self.words = words
      self.flags = flags
    }
  }

  /// Parses a line into a command, its flags and its positional words, as pflag does: flags may stand anywhere, even
  /// before the command, `--` ends them, shorthands may be combined, and a value follows `=` or is the next word.
  ///
  /// - Parameter globals: flags that every command accepts here; nil for ``commonFlags``.
  package func parse(_ words: [Word], globals: [Flag]? = nil) throws(ShellError) -> Parsed {
    let head = try head(of: words[...], globals: globals)
    return try parse(words[head.end...], after: head, globals: globals)
  }

  /// Parses the words after a command's name.
  func parse(_ words: ArraySlice<Word>, after head: Head, globals: [Flag]? = nil) throws(ShellError) -> Parsed {
    var parsed = head.parsed
    let command = parsed.command
    let first = head.first
    let rest = head.earlyFlags.isEmpty ? words : (head.earlyFlags + words)[...]
    if command.readsFlags, !asksAboutFlag(command, rest) {
      try checkTyping(of: rest, flags: command.flags + (globals ?? commonFlags))
      try parsed.readArguments(rest, globals: globals ?? commonFlags)
    } else {
      parsed.words += rest
    }
    if parsed.flags[GlobalFlags.help], let help = self["help"] {
      try refuseUnixMeaning(ofHelpIn: parsed, rest)
      return Parsed(command: help, words: [Word(command.name, line: first.line, column: first.column)])
    }
    if program != .etch, EtcdctlCommands.ignoringExtraArguments.contains(command.name) {
      parsed.words = Array(parsed.words.prefix(command.maximumWords))
    }
    try parsed.checkWords(first)
    parsed.expandPaths()
    return parsed
  }

  /// Throws if `-h` was meant as the flag of a Unix command, as in `ls -lh`. A lone `-h` still asks for help.
  private func refuseUnixMeaning(ofHelpIn parsed: Parsed, _ words: ArraySlice<Word>) throws(ShellError) {
    let reader = FlagReader(flags: parsed.command.flags, commandName: parsed.command.name)
    guard let word = parsed.flags.word(of: GlobalFlags.help), words.contains(word), words.map(\.text) != ["-h"],
      let remedy = reader.remedy(forGlobal: GlobalFlags.help.flag, in: word)
    else { return }
    throw ShellError("-h stands for --help in etch", remedy: remedy, at: word)
  }

  /// True if `help` is asked to explain a flag, as in `help --ssh`. A flag with a value still applies to `help` itself.
  package func asksAboutFlag(_ command: Command, _ words: ArraySlice<Word>) -> Bool {
    guard words.count == 1, let word = words.first, word.looksLikeFlag, program == .etch, command.name == "help" else {
      return false
    }
    let isBare = word.text.hasPrefix("--") ? !word.text.contains("=") : word.text.count == 2
    return isBare && !["--help", "-h", "--"].contains(word.text)
  }

}

extension CommandTable.Parsed {
  package var leadingWordCount: Int { wordsBeforeDashes ?? words.count }

  private var hasFlagThatTakesCommand: Bool { command.flags.contains { $0.role == .command && flags.isGiven($0) } }

  /// Separates flags from positional arguments.
  ///
  /// - Parameter onInvalidFlag: if set, receives the position of each invalid flag, which is skipped instead of thrown.
  package mutating func readArguments(_ rest: ArraySlice<Word>, globals: [Flag], onInvalidFlag: ((Int) -> Void)? = nil)
    throws(ShellError)
  {
    var position = rest.startIndex
    words.reserveCapacity(rest.count)
    defer { if !flags.isEmpty { takeFirstArgumentFromFlag() } }
    while position < rest.endIndex {
      let word = rest[position]
      guard command.takesAsFlag(word) else {
        if command.syntax == .requests { return words += rest[position...] }
        words.append(word)
        position += 1
        continue
      }
      if word.bytes == [UInt8(ascii: "-"), UInt8(ascii: "-")] {
        wordsBeforeDashes = words.count
        words.append(contentsOf: rest[(position + 1)...])
        return
      }
      let flagPosition = position
      do {
        var reader = FlagReader(flags: command.flags + globals, commandName: command.name)
        reader.unlistedFlags = command.promptFlags
        reader.takesValue = command.parameters.contains { $0.kind == .value }
        try reader.read(rest, &position, into: &flags)
      } catch {
        guard let onInvalidFlag else { throw error }
        onInvalidFlag(flagPosition)
      }
      if words.isEmpty, hasFlagThatTakesCommand { return words += rest[position...] }
    }
  }

  /// Inserts the value of a flag such as `grep -e` as the first argument, so that the others keep their positions.
  private mutating func takeFirstArgumentFromFlag() {
    guard let flag = command.flags.first(where: { $0.role == .firstArgument }), let word = flags.word(of: flag) else {
      return
    }
    words.insert(word, at: 0)
    wordsBeforeDashes? += 1
  }

  /// Checks the number of words, and each word against its parameter's kind.
  func checkWords(_ first: Word) throws(ShellError) {
    if words.count < command.minimumWords {
      let missing = command.parameters.filter { !$0.isOptional }.dropFirst(words.count).map(\.usage)
      throw .badArguments("\(command.name) needs \(missing.joined(separator: " "))", usage: command.usage, at: first)
        .copyingEtcdctl(command.arityMessage)
    }
    // Allow extra words if the command takes several names, unless one of them is a separator such as `;`.
    if words.count > command.maximumWords, !command.takesSeveralNames || commandSeparator != nil {
      throw tooManyArguments()
    }
    if command.takesOnlyKeysAndValues { return }
    var index = 0
    for word in words {
      index = command.parameterIndex(of: word, from: index)
      try command.parameters[index].check(word)
      index += 1
    }
  }

  private var commandSeparator: Separator? { Separator(among: words) }

  /// The format that the user tried to select with kubectl's `-o`, in a command such as `grep` that has its own `-o`.
  private var formatAfterKubectlFlag: String? {
    guard command.flags.contains(where: { $0.shorthand == "o" && flags.isGiven($0) }) else { return nil }
    return words.map(\.text).last { OutputFormat(rawValue: $0) != nil }
  }

  /// True if the extra words could be the rest of arguments with unquoted spaces. A word that begins with a slash is
  /// taken for another key, unless it continues a value.
  private var mayLackQuotes: Bool {
    guard command.parameters.contains(where: \.mayContainSpaces) else { return false }
    let continuationCount = words.indices.dropFirst().count { index in
      words[index].bytes.first != UInt8(ascii: "/") || command.parameter(at: index - 1).kind == .value
    }
    return continuationCount >= words.count - command.maximumWords
  }

  package func tooManyArguments() -> ShellError {
    let extra = words[command.maximumWords]
    // The words after a value are probably a part of it, and may be a password.
    let followsValue = command.parameters.last?.kind == .value && commandSeparator == nil
    let argument = followsValue ? "an argument after the value" : "the extra argument \"\(extra.shown)\""
    let message = "\(command.name) does not take \(argument)"
    var error = ShellError.badArguments(message, at: extra).copyingEtcdctl(command.arityMessage)
    if let separator = commandSeparator {
      error.remedy = separator.remedy
    } else {
      error.usage = command.usage
      if mayLackQuotes { error.remedy = "quote any argument that contains spaces" }
      if command.place == .session, words.count == 2, ["add", "create", "new", "set"].contains(words[0].text) {
        error.remedy = "omit `\(words[0].text)`, because \(command.name) has no subcommands"
      }
      if let format = formatAfterKubectlFlag { error.remedy = "use `-w \(format)` instead of `-o \(format)`" }
      let typed = command.name.split(separator: " ").map { Word(String($0)) } + words
      if let spelling = CommandSpelling.first(matching: typed), spelling.usage != command.name {
        error.remedy = spelling.remedy ?? error.remedy
      }
    }
    return error
  }
}

extension Command {
  /// The index of the parameter for `word`, given that `index` is the next unfilled one. Skips an optional parameter
  /// that rejects the word if a required one follows: compare `repeat 3 get a` with `repeat 3 1s get a`.
  package func parameterIndex(of word: Word, from index: Int) -> Int {
    let index = min(index, parameters.count - 1)
    let isBeforeRequired = index + 1 < parameters.count && !parameters[index + 1].isOptional
    guard parameters[index].isOptional, isBeforeRequired else { return index }
    return (try? parameters[index].check(word)) == nil ? index + 1 : index
  }
}

extension ShellError {
  static let noCommand = badArguments("no command given", remedy: "use `help` to list the commands")
}

extension CommandTable.Parsed {
  /// Expands `~` in the words that name files.
  mutating func expandPaths() {
    guard command.parameters.contains(where: { $0.kind == .file }) else { return }
    for index in words.indices where command.parameter(at: index).kind == .file {
      words[index].bytes = HomePath.expanded(words[index].bytes, in: words[index])
    }
  }
}
