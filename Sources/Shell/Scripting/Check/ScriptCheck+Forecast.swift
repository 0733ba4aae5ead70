import ShellCore
import ShellInput
import ShellLanguage

/// What the lines so far mean for the real run of the next one.
struct Forecast {
  /// True once nothing can be said about it, which ends the automatic check.
  var isLost = false
  /// False after a line that may change the connection or the members, or wait for them.
  var isConnectionKnown = true
  /// True after a command such as `txn`, which reads some of the following lines.
  var mayBeInInputLines = false
  /// False after `cd`, which makes key names relative to a directory.
  var isAtTopLevel = true
  /// Above 0 in a block and in the command of an `each`, which may never run.
  var loopDepth = 0
  /// True if the names of the files that the script writes are not known, or are too many to keep.
  var mayWriteAnyFile = false
  /// True after a command that writes files, whose names may be computed, or that waits while another process may create a file.
  var mayHaveNewFiles = false
}

extension ScriptCheck {
  private static let writtenFileLimit = 256

  func mayHaveWritten(_ file: String) -> Bool {
    let skipped = session.script.skippedSteps
    return forecast.mayWriteAnyFile || skipped.hasPrograms || skipped.writes(file)
  }

  /// Records what a command and its redirection may do to files and to the connection.
  func record(_ parsed: CommandTable.Parsed, with placeholders: Placeholders, isPasted: Bool) {
    let effects = parsed.effects
    let command = parsed.command
    let keepsConnection =
      isPasted || effects.writes || effects.contains(.configures) || command.name == "echo"
      || command.syntax == .variable
    if !keepsConnection || command.group == .members || effects.contains(.connects) {
      forecast.isConnectionKnown = false
    }
    let waits = command.name == "sleep" || command.syntax == .comparisons || command.syntax == .wrapper
    let writesFiles = effects.union(parsed.redirection?.effects ?? []).contains(.writesFiles)
    if waits || writesFiles || !effects.isDisjoint(with: [.waits, .keepsRunning]) {
      forecast.mayHaveNewFiles = true
    }
    guard !forecast.mayWriteAnyFile else { return }
    session.script.skippedSteps.add(parsed, session.variables)
    // `--check` would rather report a file that the script might write than miss every later mistake in a file.
    let hasUnknownName = isAutomatic && writesFiles && placeholders.nameOutput(of: parsed)
    forecast.mayWriteAnyFile = hasUnknownName || session.script.skippedSteps.fileCount > Self.writtenFileLimit
  }

  /// Applies a command's effect on how the later lines are read. `--check` rehearses the command instead.
  func predict(_ parsed: CommandTable.Parsed, hasPlaceholders: Bool, at place: Place) async throws {
    let isTransaction = parsed.command.syntax == .requests && !forecast.mayBeInInputLines && !place.mayFail
    let mayReadNextLines = parsed.mayReadNextLines
    if isTransaction, mayReadNextLines { return try await checkTransaction(in: place.reader) }
    if isTransaction, let document = parsed.words.first, document.origin == .hereDocument, document.template != nil {
      try await checkTransaction(in: ScriptReader(name: "", text: document.bytes, line: document.line + 1))
    }
    if mayReadNextLines {
      forecast.mayBeInInputLines = true
      if parsed.effects.contains(.readsFiles) { forecast.isLost = true }  // `import -` may read all that is left.
    }
    if parsed.command.name == "cd" { forecast.isAtTopLevel = false }
    if parsed.command.name == "exit", forecast.loopDepth == 0 { forecast.isLost = true }
    guard parsed.effects.contains(.configures) else { return }
    let isCertain = !place.mayFail && !place.isCaptured && forecast.loopDepth == 0 && !forecast.mayBeInInputLines
    guard isCertain, !hasPlaceholders, parsed.redirection == nil else { return forecast.isLost = true }
    try await session.run(parsed)
    session.change { $0.isReadOnly = false }
  }

  /// Reads the three parts of a transaction, each of which ends with an empty line. Throws for an unset variable.
  private func checkTransaction(in reader: ScriptReader) async throws {
    for _ in 1...3 {
      while let line = try await reader.nextLine(prompt: ""), let first = line.trimmed.first {
        guard first != UInt8(ascii: "#"), var words = try? RequestLine(line, takesVariables: true).words() else {
          continue
        }
        // A comparison splits into other words than a request, so treat its value as a password.
        let command = ["put", "get", "del"].contains(words[0].text) ? [] : [Word("put"), Word("password")]
        for index in words.indices {
          words[index].line = reader.lineNumber
          var word = words[index]
          word.enableTemplateVariables()
          guard word.references.contains(where: { session.variables.values[$0.name] == nil }) else { continue }
          do throws(ShellError) {
            _ = try session.expandingVariables(
              in: words[index], after: command.isEmpty ? Array(words[..<index]) : command)
          } catch var error {
            error.status = ExitStatus.invalidInput  // As for every mistake in a transaction's lines.
            throw error
          }
        }
      }
    }
  }
}
