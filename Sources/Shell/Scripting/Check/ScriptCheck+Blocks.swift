import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax

// Checks every branch of a list or block, in the order of the text.
extension ScriptCheck {
  /// Reads and checks a block of a file.
  ///
  /// - Returns: false if the statement is a single command, and nil if the rest of the file can't be checked.
  func checkBlock(
    beginningWith first: Statement, _ blocks: BlockReader, _ runbook: inout Runbook, readBy reader: ScriptReader
  )
    async -> Bool?
  {
    do {
      guard let block = try await reader.block(beginningWith: first, blocks) else { return false }
      let mistakes = await mistakes(in: block, &runbook, readBy: reader)
      for (error, statement) in mistakes { report(error, in: statement, of: reader, isEtcdctlLine: false) }
      hasEarlierLines = true
      return isAutomatic && !mistakes.isEmpty ? nil : true
    } catch {
      report(ShellError(any: error), in: first, of: reader, isEtcdctlLine: false)
      return nil
    }
  }

  /// The first mistake in a block that is about to run.
  func mistake(in block: Block, _ runbook: Runbook, readBy reader: ScriptReader) async -> (ShellError, Statement)? {
    // A value may be one that a condition in the block rules out.
    session.imitate(Array(session.variables.values.keys.filter { !session.variables.parameters.contains($0) }))
    forecast.mayWriteAnyFile = true  // Leaves a file to `source`, which checks it anyway.
    var runbook = runbook.continued(in: session)
    return await mistakes(in: block, &runbook, readBy: reader).first
  }

  private func mistakes(in block: Block, _ runbook: inout Runbook, readBy reader: ScriptReader) async
    -> [(ShellError, Statement)]
  {
    forecast.loopDepth += 1
    defer { forecast.loopDepth -= 1 }
    var mistakes: [(ShellError, Statement)] = []
    for part in block.parts where !isAutomatic || mistakes.isEmpty {
      if let (word, body) = part.loop, session.settings.writes.isAtomic, body.waits {
        let error = ShellError(
          "a loop that waits cannot be part of an atomic script",
          cause: "an atomic script reads from a single revision, so it cannot wait for changes",
          remedy: "run the loop before the script", status: ExitStatus.unsupported, at: word)
        mistakes.append((error, Statement(words: [word], line: word.line)))
      }
      // A round may use what the one before has set.
      if let (_, body) = part.loop { session.imitate(body.steps.compactMap { $0.statement.words[0].assignment?.name }) }
      if case .forLoop(_, let name, _, _) = part { session.imitate([name]) }
      guard case .command(let step) = part else { continue }
      // Once a line's effect is unknown, the automatic check can't tell which variables and aliases exist.
      if isAutomatic, forecast.isLost { continue }
      let (line, kind) = runbook.read(step)
      do {
        if line.mistake == nil {
          try step.checkInput(of: line)
          try step.checkAnswer(of: line)
        }
        if step.use == .listWord { _ = try line.listing() }
        try await check(line, of: kind, &runbook, readBy: reader)
      } catch {
        session.imitate(line)
        mistakes.append((ShellError(any: line.masked(error, in: session)), step.statement))
      }
      // After `[ -n "${NAME:-}" ]`, the later lines may run only for a suitable value.
      if step.wantsAnswer { session.imitate(line.call.variableNames) }
    }
    return mistakes
  }
}

extension Statement {
  /// True if the first word is a keyword, which no line of a transaction begins with.
  var beginsBlock: Bool { Keyword(words[0]) != nil }
}
