import Keyspace
import LineEditing
import ShellCore
import ShellInput
import ShellLanguage
import ShellOutput
import ShellSyntax
import ShellTerminal

/// Runs a script's statements in order, and reports where one failed.
package struct ScriptRunner: Sendable {
  package let session: Session
  package let reader: ScriptReader
  /// Lets Ctrl-C end only the current statement. If nil, Ctrl-C ends the process.
  var interrupts: InterruptSource?
  /// True for `~/.etchrc`, which continues after an error, so that the aliases and settings that follow still apply.
  /// After an error, only the lines that may write are skipped, because they may depend on the failed line.
  var isStartupFile = false
  /// True to skip the lines of `~/.etchrc` that would switch away from the cluster selected on the command line.
  package var keepsCluster = false
  /// Receives the output in place of the session's console.
  var output: Console?
  var isSourced = false  // True if `source` runs the file.
  /// Runs the statements of a prompt without a line editor, which accepts more spellings than a script.
  package var interpreter: (@Sendable (Statement) async throws -> Void)?
  /// Lets a prompt without a line editor continue a line that ends in `&&`, `||` or `|`.
  package var continuation: LineContinuation?
  let echoes: Bool
  let isBatched: Bool

  package init(
    session: Session, reader: ScriptReader, interrupts: InterruptSource? = nil, isStartupFile: Bool = false,
    output: Console? = nil, isSourced: Bool = false
  ) {
    self.session = session
    self.reader = reader
    self.interrupts = interrupts
    self.isStartupFile = isStartupFile
    self.output = output
    self.isSourced = isSourced
    echoes = session.settings.echoes
    isBatched = session.settings.writes == .batched
  }

  struct Outcome {
    /// The status of the first failure.
    var status = ExitStatus.success
    var isOver = false
    var isInEtcdctlLine = false
    /// True while a list or block runs, which gets a single frame.
    var isInBlock = false
    var failureInBlock: ShellError?
  }

  /// - Returns: the status of the first failure, or success.
  /// - Throws: ``ExitRequest`` at an `exit` command.
  package func run() async throws(ExitRequest) -> Int32 {
    var outcome = Outcome()
    var batch = ScriptBatch(in: session)
    var runbook = Runbook(in: session, for: reader)
    var hasWarnedOfEncoding = false
    reader.use(session.systemLineRule, continuation: continuation)
    session.push(session.input(of: reader))
    defer { session.pop() }
    while !outcome.isOver {
      // Ctrl-C ends the whole script, even with `keep-going`.
      if Task.isCancelled, session.script.haltReason == nil {
        return outcome.status == ExitStatus.success ? ExitStatus.interrupted : outcome.status
      }
      guard let statement = await nextStatement(&batch, &outcome) else { continue }
      // The reader looks ahead, so warn only once the script has reached the invalid line.
      if !hasWarnedOfEncoding, let number = reader.firstNonUTF8Line, number < reader.nextLineNumber || !reader.hasMore {
        hasWarnedOfEncoding = true
        await send(&batch, &outcome)
        warnOfEncoding(onLine: number, in: statement, &outcome)
        if outcome.isOver { continue }
      }
      if let line = session.plainLine(statement) {
        runbook.mayPrecedePassword = false
        if isBatched, await add(line, to: &batch, &outcome) { continue }
        guard !outcome.isOver, begin(statement, &outcome) else { continue }
        echo(line)
        try await run(line, pasted: nil, &outcome)
      } else if interpreter == nil, let blocks = BlockReader(for: statement, session.parser) {
        await send(&batch, &outcome)
        if !outcome.isOver { try await runBlock(beginningWith: statement, blocks, &runbook, &outcome) }
      } else {
        // The prompt's interpreter reads lists and blocks, and classifies each command itself.
        let (line, kind) = interpreter == nil ? runbook.read(statement) : (session.line(statement), .own)
        if isBatched, case .own = kind, await add(line, to: &batch, &outcome) { continue }
        if !batch.isEmpty { await send(&batch, &outcome) }
        if !outcome.isOver { try await admitAndRun(statement, as: line, of: kind, &runbook, &outcome) }
      }
    }
    return outcome.status
  }

  @discardableResult
  func admitAndRun(
    _ statement: Statement, as line: Line, of kind: LineKind, step: Block.Step? = nil, _ runbook: inout Runbook,
    _ outcome: inout Outcome
  ) async throws(ExitRequest) -> StepResult {
    guard begin(statement, &outcome) else { return .failed }
    if echoes {
      // A password may look like an assignment.
      let mayBePassword =
        runbook.mayBePassword(line, of: kind) || (runbook.mayPrecedePassword && statement.words[0].isAssignment)
      if interpreter != nil || !mayBePassword { echo(kind.unwrapped == nil ? line : session.line(statement)) }
    }
    outcome.isInEtcdctlLine = kind.isForEtcdctl
    defer {
      outcome.isInEtcdctlLine = false
      if interpreter == nil, line.isRefusedGuard { stop(&outcome) }
    }
    let lastInputLine = reader.lineNumber
    do {
      if interpreter == nil, try await !runbook.admit(line, of: kind) {
        end(statement, with: nil, &outcome)
        return .done
      }
      try step?.checkInput(of: line)
      try step?.checkAnswer(of: line)
      if step?.statement.position == .condition, case .success(let parsed) = line.command {
        try await session.refuseLocalFile(in: parsed)
      }
    } catch {
      if !isStartupFile { session.recordFailure(of: line) }
      end(statement, with: line.masked(explained(error), in: session), &outcome)
      if !outcome.isOver, step == nil { await session.skipPassword(after: line, lastInputLine: lastInputLine) }
      return .failed
    }
    let result = try await run(line, pasted: kind.pasted, as: step, &outcome)
    var mayLeavePassword = session.settings.writes.isDryRun
    if case .failed = result { mayLeavePassword = true }
    if !outcome.isOver, step == nil, mayLeavePassword {
      await session.skipPassword(after: line, lastInputLine: lastInputLine)
    }
    return result
  }

  /// Adds the line to the batch. If the line has to run on its own, sends the batch instead and returns false.
  private func add(_ line: Line, to batch: inout ScriptBatch, _ outcome: inout Outcome) async -> Bool {
    guard let write = await batch.prepareWrite(for: line, on: output) else {
      await send(&batch, &outcome)
      return false
    }
    if !batch.hasRoom(for: write) { await send(&batch, &outcome) }
    batch.add(write)
    return true
  }

  /// Warns about invalid UTF-8. If that is an error, even `--keep-going` stops, since later lines aren't checked.
  private func warnOfEncoding(onLine number: Int, in statement: Statement, _ outcome: inout Outcome) {
    do {
      try session.warn(
        Warning(
          """
          \(reader.name):\(number): the line is not valid UTF-8, and its bytes are used unchanged; if the file has \
          another encoding, save it as UTF-8
          """))
    } catch {
      end(statement, with: error, &outcome)
      outcome.isOver = true
    }
  }

  /// Reads the next statement; nil at the end or after an error. Sends the batch before waiting for more input.
  private func nextStatement(_ batch: inout ScriptBatch, _ outcome: inout Outcome) async -> Statement? {
    do {
      if let statement = try reader.bufferedStatement() { return statement }
      if !batch.isEmpty, let statement = try await reader.statementFromArrivedInput() { return statement }
      await send(&batch, &outcome)
      if !outcome.isOver, let statement = try await reader.nextStatement() { return statement }
      outcome.isOver = true
    } catch {
      await send(&batch, &outcome)
      let error = session.script.haltReason.map { $0.with(cause: Self.restWasNotRun) } ?? ShellError(any: error)
      if !outcome.isOver { end(Statement(words: [], line: error.line ?? reader.nextLineNumber), with: error, &outcome) }
    }
    return nil
  }

  func send(_ batch: inout ScriptBatch, _ outcome: inout Outcome) async {
    while !outcome.isOver, let next = batch.next, begin(next, &outcome) {
      await batch.sendNext { line, printResult in
        let statement = line.statement
        echo(line)
        do {
          try await printResult()
          end(statement, with: nil, &outcome)
        } catch {
          end(statement, with: line.masked(explained(error), in: session), &outcome)
        }
      }
    }
  }

  private static let restWasNotRun = "this line and the following lines were not run"

  /// Records the script's position, and reports failed jobs. Returns false if such a failure stops the script.
  func begin(_ statement: Statement, _ outcome: inout Outcome) -> Bool {
    session.script.reach(line: statement.line, of: reader.name)
    do {
      try session.jobs.check()
    } catch {
      guard continuesAfterError else {
        end(statement, with: error.with(cause: Self.restWasNotRun), &outcome)
        return false
      }
      report(error, in: statement, &outcome)
    }
    return true
  }

  private func echo(_ line: Line) {
    guard echoes else { return }
    session.console.writeErrorLine("+ " + session.maskedText(of: line.call, isBackground: line.statement.isBackground))
  }

  @discardableResult
  private func run(_ line: Line, pasted: PastedCommand?, as step: Block.Step? = nil, _ outcome: inout Outcome)
    async throws(ExitRequest) -> StepResult
  {
    let statement = line.statement
    // Skip a switch to another cluster. A login stays on this cluster, so it is skipped only after a failure.
    if keepsCluster, let parsed = try? line.command.get(), parsed.effects.contains(.connects),
      parsed.command.group != .auth || outcome.status != ExitStatus.success
    {
      // Count this as a failure, so that later logins and writes, which were meant for that cluster, are skipped too.
      outcome.status = ExitStatus.error
      session.note(Warning("`\(parsed.command.name)` in ~/.etchrc is skipped, because a flag selects the cluster"))
      return .failed
    }
    let skippedCount = step?.use == .answer ? session.script.skippedSteps.count : nil
    do {
      if isStartupFile, outcome.status != ExitStatus.success, !session.settings.keepsGoing {
        try await WriteBan.imposing(ShellError("this line was skipped because an earlier line failed")) {
          try await run(line, pasted: pasted)
        }
      } else if pasted == nil, interrupts == nil {
        try await session.run(line, on: output)  // A shortcut for the common case.
      } else {
        try await run(line, pasted: pasted)
      }
      if let skippedCount, session.script.skippedSteps.count > skippedCount, step?.isAnswerIgnored == false {
        throw HeldWrites(session: session).unknownCourse(
          "the answer of this command",
          remedy: line.call.innermost.first.redirections.output?.kind == .pipe
            && !session.settings.writes.runsKeptPrograms ? "pass --run-let to run the programs after a |" : nil,
          at: statement.words[0])
      }
      end(statement, with: nil, &outcome)
      return .done
    } catch var request as ExitRequest {
      showFrame(of: statement, nil, outcome)
      request.status = request.status ?? outcome.status
      throw request
    } catch {
      if step?.wantsAnswer == true, let no = try? line.command.get().no(in: error) { return .no(no) }
      if interpreter == nil, !isStartupFile { session.recordFailure(of: line) }
      end(statement, with: line.masked(explained(error), in: session), &outcome)
      return .failed
    }
  }

  /// If the script was halted by a signal or a lost lock, returns that reason instead of the line's own error.
  func explained(_ error: any Error) -> any Error {
    guard var reason = session.script.haltReason, !(error is ExitAfterReport) else { return error }
    let lineError = ShellError(any: error)
    // Keep the progress of a rolling operation, and the command that resumes it.
    reason.footnote = lineError.footnote
    if !lineError.commands.isEmpty {
      reason.remedy = lineError.remedy
      reason.commands = lineError.commands
    }
    if lineError.message == FencedEtcd.refusal.message {
      return reason.with(cause: lineError.cause ?? "the write on this line was rejected")
    }
    return reason.with(cause: lineError.cause ?? "this line had already started and may have taken effect")
  }

  func end(_ statement: Statement, with error: (any Error)?, _ outcome: inout Outcome) {
    guard let error else { return showFrame(of: statement, nil, outcome) }
    if let failure = error as? ExitAfterReport {
      if outcome.status == ExitStatus.success { outcome.status = failure.status }
      let summary = ShellError(failure.summary.message, status: failure.status)
      outcome.failureInBlock = summary
      showFrame(of: statement, summary, outcome)
    } else {
      report(ShellError(any: error), in: statement, &outcome)
      showFrame(of: statement, ShellError(any: error), outcome)
    }
    outcome.isOver = !continuesAfterError
  }

  /// Ends the script after an error in a line that may guard the later ones. `~/.etchrc` continues without its writes,
  /// because it may still have to set `readonly`.
  func stop(_ outcome: inout Outcome) {
    guard !isStartupFile, !outcome.isOver else { return }
    outcome.isOver = true
    if !Task.isCancelled {
      session.console.writeErrorLine("the script stops here, because later lines may depend on this one")
    }
  }

  private func report(_ error: ShellError, in statement: Statement, _ outcome: inout Outcome) {
    let text = session.describe(error, isEtcdctlLine: outcome.isInEtcdctlLine).drop { $0 == " " }
    session.console.writeErrorLine(errorPrefix(error, statement) + text)
    session.script.lastFailure = error
    outcome.failureInBlock = error
    if outcome.status == ExitStatus.success { outcome.status = error.status }
  }

  /// Prints a frame: a JSON line with the status, which tells a program that drives the script that a command's output
  /// has ended. A sourced file counts as one command, so its lines get no frames.
  func showFrame(of statement: Statement, _ error: ShellError?, _ outcome: Outcome) {
    guard !outcome.isInBlock, session.showsFrames, session.mode == .script, !isSourced else { return }
    func text(_ text: String?) -> Records.Field { text.map { .text(String($0.drop { $0 == " " })) } ?? .nothing }
    let frame: Record = [
      "line": .count(statement.line), "status": .count(error?.status ?? ExitStatus.success),
      "error": text(error?.message), "cause": text(error?.cause), "remedy": text(error?.remedyWithCommands),
    ]
    session.console.write(frame.jsonLine)
  }

  private var continuesAfterError: Bool { isStartupFile || session.continuesAfterError }

  private func run(_ line: Line, pasted: PastedCommand?) async throws {
    if pasted != nil {
      return try await Runbook(in: session).runAtTopLevel { try await run(line, pasted: nil) }
    }
    guard interrupts != nil else { return try await session.run(line, on: output) }
    try await interruptibly { [session, interpreter] in
      if let interpreter { return try await interpreter(line.statement) }
      try await session.run(line, on: nil)
    }
  }

  /// Lets Ctrl-C cancel the work, if the runner has ``interrupts``. Returns nil if the work has failed for that reason.
  @discardableResult
  func interruptibly<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value? {
    guard let interrupts else { return try await work() }
    let canceller = TaskCanceller<Value, any Error>()
    do {
      return try await interrupts.handling(canceller.cancel) {
        try await canceller.start { Task(executorPreference: session.node.executor, operation: work) }.value
      }
    } catch {
      guard canceller.isCancelled else { throw error }
      session.console.writeErrorLine("")  // The terminal has left the cursor after its ^C.
      return nil
    }
  }

  /// `file:line:column: `, or `Error: ` for typed input.
  private func errorPrefix(_ error: ShellError, _ statement: Statement) -> String {
    if reader.isTyped { return "Error: " }
    let line = error.line ?? statement.line
    let column = error.column ?? statement.words.first?.column ?? 1
    return "\(reader.name):\(line):\(column): "
  }
}

extension Line {
  /// True for a refused line that opens a block, as `case … in` does, ends in an operator or has an `exit`. Even with
  /// `keep-going`, the lines after it must not run unconditionally.
  var isRefusedGuard: Bool {
    guard case .failure = command, let last = statement.words.last else { return false }
    if endsInOperator || call.commands.contains(where: { $0.systemLine?.outline.endsInOpenBlock == true }) {
      return true
    }
    let opensBlock = last.isKeyword("in") || (last.endsBare && last.bytes.last == UInt8(ascii: "{"))
    return (opensBlock && call.first.command == nil) || statement.words.dropFirst().contains { $0.isKeyword("exit") }
  }
}

extension ShellError {
  fileprivate func with(cause: String) -> ShellError {
    var error = self
    error.cause = cause
    return error
  }
}
