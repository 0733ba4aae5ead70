import ShellFlags
import ShellLanguage
import ShellSyntax

extension CommandTable: Grammar {
  /// A parser for lines without aliases.
  package var parser: Parser { Parser(self) }

  package func name(in words: ArraySlice<Word>) -> CommandName {
    do {
      let head = try findHead(in: words, commonFlags, skipsValues: true)
      return CommandName(head.parsed.command, end: head.end, earlyFlags: head.earlyFlags)
    } catch {
      return CommandName(nil, end: error.index + 1)
    }
  }

  package var variableCommand: any CommandSyntax { Command.variable }
  package var programCommand: any CommandSyntax { Command.program }

  package func hasSubcommands(_ word: String) -> Bool { !family(canonicalFirstWord(word)).isEmpty }

  package func operands(of simple: SimpleCommand) -> [Operand] {
    guard let command = simple.definition, command.readsFlags else { return [] }
    var parsed = Parsed(command: command)
    try? parsed.readArguments(simple.arguments, globals: commonFlags) { _ in }
    let startOfProgram = parsed.startOfProgram ?? parsed.words.count
    return parsed.words.enumerated().map { index, word in
      if index >= startOfProgram { return Operand(word, .program) }
      guard index < command.parameters.count else { return Operand(word, .other) }
      let parameter = command.parameters[index]
      switch parameter.kind {
      case .key, .pastKey: return Operand(word, parameter.isOptional ? .optionalKey : .key)
      case .directory: return Operand(word, .directory)
      case .file: return Operand(word, .file)
      default: return Operand(word, .other)
      }
    }
  }
}

extension CommandSyntax {
  /// The table's entry. The table gives the parser no other kind of command.
  package var definition: Command { unsafeDowncast(self, to: Command.self) }
}

extension SimpleCommand {
  /// Nil if the words name no command.
  package var definition: Command? { command?.definition }
}

extension Command: CommandSyntax {
  /// The number of words between `let` and its command: `NAME` and `=`.
  private static let assignmentWordCount = 2

  package var runsPrograms: Bool { effects.contains(.runsPrograms) }
  package var keepsRunning: Bool { syntax == .programAfterDashes && effects.contains(.keepsRunning) }
  package var takesNodeGroups: Bool { group == .lab && parameters.contains { $0.kind == .nodeGroups } }

  package func startOfCommand(in arguments: ArraySlice<Word>) -> Int? {
    let start: Int? =
      switch syntax {
      case .comparisons: startOfCommand(afterFlagIn: arguments)
      case .assignment: arguments.startIndex + Self.assignmentWordCount
      default: startOfCommand(afterParametersIn: arguments)
      }
    return start.flatMap { $0 < arguments.endIndex ? $0 : nil }
  }

  /// `assert --fails COMMAND`
  private func startOfCommand(afterFlagIn arguments: ArraySlice<Word>) -> Int? {
    for (position, word) in zip(arguments.indices, arguments) where word.looksLikeFlag {
      let name = word.text.prefix { $0 != "=" }
      guard let flag = flags.first(where: { $0.role == .command && name == "--\($0.name)" }) else { continue }
      let hasInlineValue = name.utf8.count < word.bytes.count
      return position + (flag.kind == .bool || hasInlineValue ? 1 : 2)
    }
    return nil
  }

  /// `repeat COUNT [PAUSE] COMMAND`
  private func startOfCommand(afterParametersIn arguments: ArraySlice<Word>) -> Int? {
    var parameter = 0
    for (position, word) in zip(arguments.indices, arguments) {
      // A variable never names a command, so it fills an optional parameter whatever its value.
      if !word.mayHaveVariables || word.isAssignment { parameter = parameterIndex(of: word, from: parameter) }
      if parameters[parameter].kind == .command { return position }
      parameter += 1
    }
    return nil
  }
}

extension Settings {
  package func parser(_ table: CommandTable) -> Parser { Parser(table, aliases: aliases) }
}

extension Session {
  package var parser: Parser { Parser(table, aliases: aliases) }

  /// The rule for where `!` starts a system shell line. It uses the session's aliases as they change.
  package var systemLineRule: SystemLineRule {
    // Weak, because the session may own the reader that keeps this rule.
    SystemLineRule { [weak self] words in
      guard let self else { return false }
      // Fast path: `!` is text after a command that wraps no other, as in `put KEY !VALUE`.
      if !hasAliases, table.singleWordCommands[words[0].bytes]?.syntax.takesCommand == false { return false }
      return parser.systemLineRule.applies(words)
    }
  }
}
