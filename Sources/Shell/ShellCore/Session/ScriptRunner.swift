import ShellTerminal
import LineEditing
import ShellLanguage

/// Runs a script's statements in order, and reports where one failed.
package struct ScriptRunner {
  package let session: Session
  package let reader: ScriptReader
  /// Lets Ctrl-C end only the current statement. If nil, it ends the process.
  var interrupts: InterruptSource?
  /// True for `~/.etchrc`, which continues after an error, so that the aliases and settings that follow still apply.
  /// Only lines that may write are skipped then, because they may depend on the one that failed.
  var isStartFile = false
  /// Receives the output in place of the session's console.
  var output: Console?

  package init(
    session: Session, reader: ScriptReader, interrupts: InterruptSource? = nil, isStartFile: Bool = false,
    output: Console? = nil
  ) {
    self.session = session
    self.reader = reader
    self.interrupts = interrupts
    self.isStartFile = isStartFile
    self.output = output
  }

  /// - Returns: the status of the first failure, or success.
  /// - Throws: ``ExitRequest`` at an `exit` command.
  package func run() async throws(ExitRequest) -> Int32 {
    var status = ExitStatus.success
    var isWarned = false
    session.push(reader)
    defer { session.pop() }
    while true {
      // Ctrl-C ends the whole script, even with `keep-going`.
      if Task.isCancelled { return status == ExitStatus.success ? ExitStatus.interrupted : status }
      var statement: Statement?
      do {
        statement = try await reader.nextStatement()
        if !isWarned, let line = reader.foreignLine {
          isWarned = true
          session.console.writeErrorLine(
            "warning: \(reader.name):\(line): not in UTF-8, and taken as it is; if the file has another encoding, save it as UTF-8"
          )
        }
        guard let statement else { return status }
        if isStartFile, status != ExitStatus.success, !session.settings.keepsGoing {
          try await WriteBan.imposing(ShellError("not run, because an earlier line failed")) {
            try await run(statement)
          }
        } else {
          try await run(statement)
        }
      } catch let request as ExitRequest {
        throw ExitRequest(status: request.status ?? status)
      } catch let failure as ExitAfterReport {
        if status == ExitStatus.success { status = failure.status }
        if !goesOn { return status }
      } catch {
        let error = ShellError(any: error)
        let text = error.text(forPerson: session.isForPerson).drop { $0 == " " }
        session.console.writeErrorLine(place(error, statement) + text)
        if status == ExitStatus.success { status = error.status }
        if !goesOn { return status }
      }
    }
  }

  private var goesOn: Bool { isStartFile || session.settings.keepsGoing }

  private func run(_ statement: Statement) async throws {
    guard let interrupts else { return try await session.run(statement, on: output) }
    let session = session
    let canceller = TaskCanceller<Void, any Error>()
    do {
      try await interrupts.handling(canceller.cancel) {
        try await canceller.start {
          Task(executorPreference: session.node.executor) { try await session.run(statement) }
        }.value
      }
    } catch {
      guard canceller.isCancelled else { throw error }
      session.console.writeErrorLine("")  // The terminal has left the cursor after its ^C.
    }
  }

  /// `file:line:column: `
  private func place(_ error: ShellError, _ statement: Statement?) -> String {
    if reader.isTyped { return "Error: " }
    let line = error.line ?? statement?.line ?? 1
    let column = error.column ?? statement?.words.first?.column ?? 1
    return "\(reader.name):\(line):\(column): "
  }
}

/// Thrown by `exit` to end the session.
package struct ExitRequest: Error {
  /// Nil to use the session's current status.
  package var status: Int32?

  package init(status: Int32? = nil) {
    self.status = status
  }
}

/// Thrown by a command that has already reported its failure.
package struct ExitAfterReport: Error {
  package var status: Int32

  package init(status: Int32) {
    self.status = status
  }
}
