import ShellCore
import ShellLanguage

/// The kinds of words that can be typed at the cursor.
enum Expectation: Sendable {
  /// The first word of a line.
  case command
  /// The second word of a command such as `lease …`.
  case member(ofFamily: [Command])
  case flag(of: Command)
  /// The value of a flag. `prefix` is the part before it in the same word, `--order=`.
  case flagValue(Flag, prefix: String)
  case parameter(Parameter, of: Command, words: [Word])
  /// One of these words, in a transaction on one line.
  case keyword([String])
  /// The first word of a comparison in a transaction, such as `mod(/app/port)`.
  case comparison
  /// The file of a redirection.
  case file
  case nothing
}

extension CommandTable {
  func expectation(at line: TypedLine) -> Expectation { expectation(after: line.words[...], typed: line.typed) }

  /// True after a redirection operator, unless the command treats it as text.
  func expectsFile(at line: TypedLine, _ settings: Settings) -> Bool {
    guard let sign = line.words.last?.sign, sign != .pipe else { return false }
    return Line(Statement(words: line.words + [Word(line.typed)]), self, settings).tailCount > 0
  }

  func expectation(after words: ArraySlice<Word>, typed: [UInt8]) -> Expectation {
    guard let first = words.first else { return .command }
    let name = fullFirst(first.text)
    let family = family(name)
    var rest = words.dropFirst()
    let command: Command
    if !family.isEmpty {
      guard let second = rest.first else { return .member(ofFamily: family) }
      guard let found = self["\(name) \(fullSecond(second.text, name))"] else { return .nothing }
      command = found
      rest = rest.dropFirst()
    } else if let found = self[name] {
      command = found
    } else {
      return .nothing
    }
    if !command.readsFlags, command.parameters.last?.kind == .command {
      var index = 0
      for position in rest.indices {
        index = command.parameterIndex(of: rest[position], from: index)
        if command.parameters[index].kind == .command { return expectation(after: rest[position...], typed: typed) }
        index += 1
      }
      // An optional parameter before a required command may be left out.
      let next = command.parameters[min(index, command.parameters.count - 1)]
      let isLeftOut =
        next.isOptional && index > 0 && command.minimumWords > 0
        && command.parameterIndex(of: Word(typed), from: index) > index
      if next.kind == .command || isLeftOut { return .command }
    }
    let isFlagFirst = rest.first?.looksLikeFlag ?? (typed.first == UInt8(ascii: "-"))
    if command.syntax == .requests, !isFlagFirst {
      return expectation(inTransaction: rest, typed: typed)
    }
    return expectation(of: command, after: rest, typed: typed)
  }

  private func expectation(of command: Command, after words: ArraySlice<Word>, typed: [UInt8]) -> Expectation {
    let dashes = [UInt8(ascii: "-"), UInt8(ascii: "-")]
    let flags = command.flags + GlobalFlags.everywhere
    let reader = FlagReader(flags: flags, commandName: command.name)
    var positional: [Word] = []
    var position = words.startIndex
    var flagsEnded = !command.readsFlags
    while position < words.endIndex {
      let word = words[position]
      if flagsEnded || !command.takesAsFlag(word) {
        positional.append(word)
        position += 1
      } else if word.bytes == dashes {
        flagsEnded = true
        position += 1
      } else if let flag = flagAwaitingValue(word, flags), position + 1 == words.endIndex {
        return .flagValue(flag, prefix: "")
      } else {
        let start = position
        var ignored = FlagValues()
        try? reader.read(words, &position, into: &ignored)
        position = max(position, start + 1)
      }
    }
    if !flagsEnded, typed.first == UInt8(ascii: "-") {
      let text = String(decoding: typed, as: UTF8.self)
      if let equals = text.firstIndex(of: "="), text.hasPrefix("--"),
        let flag = flags.first(where: { $0.name == text[text.index(text.startIndex, offsetBy: 2)..<equals] })
      {
        return .flagValue(flag, prefix: String(text[...equals]))
      }
      return .flag(of: command)
    }
    let index = min(positional.count, command.parameters.count - 1)
    guard index >= 0, positional.count < command.maximumWords else { return .nothing }
    return .parameter(command.parameters[index], of: command, words: positional)
  }

  private func flagAwaitingValue(_ word: Word, _ flags: [Flag]) -> Flag? {
    let text = word.text
    return flags.first { flag in
      flag.kind != .bool && (text == "--\(flag.name)" || flag.shorthand.map { text == "-\($0)" } ?? false)
    }
  }
}
