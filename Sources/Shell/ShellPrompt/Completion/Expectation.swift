import ShellCore
import ShellFlags
import ShellLanguage
import ShellSyntax

/// The kinds of words that can be typed at the cursor.
enum Expectation: Sendable {
  /// The first word of a command.
  case command
  /// The second word of a command such as `lease …`.
  case subcommand(ofFamily: [Command])
  case flag(of: Command)
  /// The value of a flag. `prefix` is the part before it in the same word, `--order=`.
  case flagValue(Flag, prefix: String)
  case parameter(Parameter, of: Command, words: [Word])  // An argument. `words` are the arguments before it.
  /// One of these words, in a transaction on one line.
  case keyword([String])
  /// The first word of a comparison in a transaction, such as `mod(/app/port)`.
  case comparison(targets: [String])
  /// The file of a redirection.
  case file
  case nothing
}

extension Translator {
  func expectation(at line: TypedLine) -> Expectation {
    let words = wordsForCompletion(line.words)
    return table.expectation(for: parser.role(of: line.typed, after: words[...]), typed: line.typed)
  }
}

extension CommandTable {
  func expectation(for role: WordRole, typed: [UInt8]) -> Expectation {
    switch role {
    case .command: .command
    case .subcommand(let first): .subcommand(ofFamily: family(canonicalFirstWord(first)))
    case .argument(let command, let words): expectation(of: command.definition, after: words, typed: typed)
    case .file: .file
    case .unknown: .nothing
    }
  }

  func flagReader(for command: Command) -> FlagReader {
    FlagReader(flags: command.flags + commonFlags, commandName: command.name)
  }

  private func expectation(of command: Command, after words: [Word], typed: [UInt8]) -> Expectation {
    guard command.readsFlags else { return parameter(of: command, after: words) }
    let reader = flagReader(for: command)
    var parsed = Parsed(command: command)
    var endsInInvalidFlag = false  // A final flag that still lacks its value is reported as invalid.
    try? parsed.readArguments(words[...], globals: commonFlags) { invalidFlagIndex in
      endsInInvalidFlag = invalidFlagIndex == words.count - 1
    }
    if endsInInvalidFlag, let last = words.last.flatMap(reader.lastFlag), last.inlineValue == nil {
      return .flagValue(last.flag, prefix: "")
    }

    let isFlag = parsed.wordsBeforeDashes == nil && typed.first == UInt8(ascii: "-")
    let isLeadingFlag = isFlag && parsed.words.isEmpty  // In `txn`, later flags belong to the requests.
    if command.syntax == .requests, !isLeadingFlag {
      return expectation(inTransaction: parsed.words[...], typed: typed)
    }
    if command.syntax == .comparisons, !isFlag { return expectation(inAssertion: parsed.words[...]) }
    guard isFlag else { return parameter(of: command, after: parsed.words) }
    if typed.starts(with: "--".utf8), let current = reader.lastFlag(in: Word(typed)), current.inlineValue != nil {
      return .flagValue(current.flag, prefix: "--\(current.flag.name)=")
    }
    return .flag(of: command)
  }

  private func parameter(of command: Command, after arguments: [Word]) -> Expectation {
    guard arguments.count < command.maximumWords || command.takesSeveralNames else { return .nothing }
    let index = min(arguments.count, command.parameters.count - 1)
    return .parameter(command.parameters[index], of: command, words: arguments)
  }
}
