import ShellLanguage

extension Guards {
  /// Throws if the value of a variable or an expansion can't be what the line means by it.
  func checkInsertedValues(in parsed: CommandTable.Parsed, mayWrite: Bool) throws(ShellError) {
    if mayWrite, !parsed.flags.isEmpty,
      let word = parsed.flags.typed.first(where: { $0.word.flaw?.preventsWrite == true })?.word
    {
      throw word.errorForFlaw
    }
    for index in parsed.words.indices where parsed.words[index].origin != .bare {
      let word = parsed.words[index]
      guard word.origin == .variable || word.flaw != nil else { continue }
      let parameter = parsed.command.parameter(at: index)
      let isName = parameter.isKey || parameter.kind == .directory
      if mayWrite, let flaw = word.flaw {
        let isNullValue = flaw == .null && parameter.kind == .value && word.bytes.trimmed.elementsEqual("null".utf8)
        if (isName && flaw.preventsWrite) || isNullValue { throw word.errorForFlaw }
        if isName, word.bytes.trimmed.contains(UInt8(ascii: "\n")), word.quotedSource?.first != UInt8(ascii: "\"") {
          throw word.errorForSeveralLines
        }
      }
      let selects = isName || (parameter.kind == .text && parsed.command.listsItems != nil)
      if word.flaw == .newline, selects, mayWrite || parsed.context.decidesBranch,
        word.bytes.last == UInt8(ascii: "\n")
      {
        throw .badArguments(
          "this \(isName ? "name" : "pattern") ends in a newline, which the stored value has",
          remedy: "to drop the newline, write $(get KEY | cat)", at: word)
      }
      // In Bash, an unquoted value may be a flag, or several names.
      guard isName, word.origin == .variable, word.quotedSource?.first != UInt8(ascii: "\"") else { continue }
      if index == 1, parameter.isOptional, !parameter.isRepeated, word.bytes.first == UInt8(ascii: "-") {
        throw .badArguments(
          "a variable is never a flag, so this one would be the end of a range",
          remedy: "write the flag literally; for a key that begins with -, put the variable in double quotes", at: word)
      }
      guard word.quotedSource?.starts(with: "$(".utf8) == true, word.bytes.contains(UInt8(ascii: "\n")) else {
        continue
      }
      throw word.errorForSeveralLines
    }
  }
}

extension Word {
  fileprivate var errorForSeveralLines: ShellError {
    .badArguments(
      "the value has several lines, but would be one name",
      remedy: "write `LIST | each k COMMAND`, with $k in its place; for a name with a line break, add double quotes",
      at: self)
  }

  var errorForFlaw: ShellError {
    guard flaw == .null else {
      return .badArguments(
        "this name comes from a path with an empty variable", remedy: "check what sets the variable", at: self)
    }
    return .badArguments(
      "a pipeline's output is null, so nothing was written",
      remedy: "check the field's name; if you mean null, write it without the variable", at: self)
  }
}
