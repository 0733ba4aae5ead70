import EtcdAPI
import ShellCore
import ShellLanguage
import Vocabulary

extension Session {
  /// Adds a remedy to the error if a script used syntax that only the prompt accepts.
  package func addingScriptSpelling(of statement: Statement, to error: ShellError) -> ShellError {
    let line = Runbook(in: self).read(statement).line
    guard line.mistake == nil else { return error }  // Its remedy gives both meanings.
    var advised = error
    if settings.keepsGoing, isRefusedCondition(line) {
      advised.remedy = ShellError.remedyForConditionWhenKeepingGoing
    } else if let lines = scriptLines(for: line, failedWith: error), !lines.contains(where: secretFinder.holdsSecret) {
      let name = statement.words[0].text
      advised.remedy =
        variables.findsProgram(name) && translator.translate(statement)[0].isChanged
        ? "to run the system's `\(name)`, put ! before it; to act on keys in a script, write it like this"
        : "only the prompt accepts this spelling; in a script, write it like this"
      if let sign = line.refusedOperator {
        let separator = sign.endsInSemicolon ? ";" : sign.text
        advised.remedy = "if `\(separator)` is meant as text, quote it; otherwise write it like this"
      }
      advised.usage = nil
      advised.commands = lines.map { "\(syntax: $0)" }
    } else if error.status == ExitStatus.conditionFailed, !settings.expandsPatterns, error.remedy == nil,
      error.commands.isEmpty, readsDirectoryOrRevision(line)
    {
      advised.remedy = "a script takes wildcards, `DIR/` and `KEY@REVISION` literally, unless it has `:set patterns on`"
    }
    return advised
  }

  /// True if the line was refused, and has `&&` between etch's commands. An `||` has its own advice.
  private func isRefusedCondition(_ line: Line) -> Bool {
    guard case .failure = line.command else { return false }
    let statement = line.statement
    let put = self.line(statement).pipedPut?.put.words ?? []
    let words = statement.commandWords + put + statement.words.suffix(1)
    return words.contains { $0.isKeyword("&&") } && !words.contains { $0.isKeyword("||") }
  }

  /// True if the line reads an unquoted key that looks like a pattern, `DIR/` or `KEY@REVISION`.
  private func readsDirectoryOrRevision(_ line: Line) -> Bool {
    guard let parsed = try? line.command.get(), parsed.effects.isSubset(of: .readsKeys), let key = parsed.words.first
    else {
      return false
    }
    return (key.hasActiveWildcard || (key.isBare && key.text.contains(/(\/|@-?\d+)$/)))
      && [.key, .pastKey].contains(parsed.command.parameters[0].kind)
  }

  /// The lines with which a script can do what the prompt would do for `line`. Nil if they wouldn't avoid the error.
  private func scriptLines(for line: Line, failedWith error: ShellError) -> [String]? {
    let commands = translator.translate(line.statement)
    guard commands.allSatisfy(\.isValid) else { return nil }
    // Keep the remedy that tells how the translation differs.
    if CommandSpelling.first(matching: line.statement.words)?.caveat != nil { return nil }
    let lines = commands.flatMap(\.onePerName).map(\.withoutNameOrder)
    // A different spelling only helps if the line failed to parse or had bad arguments.
    let isMisspelled = (try? line.command.get()) == nil || error.status == ExitStatus.badArguments
    let isAccepted = lines.allSatisfy { statement in
      let line = Runbook(in: self).read(statement).line
      return (try? Guards(of: self).checkAllowed(line.command.get())) != nil
    }
    return isMisspelled && isAccepted && lines != [line.statement] ? lines.map(\.text) : nil
  }
}

extension Statement {
  /// The statement without the prompt's translation of `ls -1`, as a script has no columns to turn off.
  fileprivate var withoutNameOrder: Statement {
    var words = commandWords
    guard let range = words.map(\.text).firstRange(of: ["ls", "--order", "name"]) else { return self }
    words.removeSubrange(range.dropFirst())
    return replacingCommand(with: words)
  }
}

extension Translation {
  /// The statement split into one command per name: `rm a b` becomes `rm a` and `rm b`.
  fileprivate var onePerName: [Statement] {
    guard let parsed = layers.first, parsed.command.maximumWords == 1, parsed.words.count > 1 else {
      return [statement]
    }
    return parsed.words.map { name in
      let others = parsed.words.filter { $0 != name }
      return statement.replacingCommand(
        with: statement.commandWords.filter { word in !others.contains { $0.hasPosition(of: word) } })
    }
  }
}
