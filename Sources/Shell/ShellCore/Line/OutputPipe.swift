import Keyspace
import ShellFlags
import ShellInput
import ShellLanguage
import ShellOutput
import ShellSyntax
import ShellTerminal
import Synchronization
import SystemShell

/// Runs a command with its output piped to a line of the system shell, or redirected to a file.
struct OutputPipe: Sendable {
  private typealias Canceller = TaskCanceller<Void, any Error>

  private let effects: Effects
  private let context: LineContext
  private let line: SystemLine
  /// True if the command prints etch's own text, and not stored values or JSON.
  private let printsText: Bool
  private let sign: Word
  private let kind: Operator
  private let session: Session
  private let output: Console?
  /// The list that the programs fill for `each`.
  private let list: ItemList?
  /// Decides the form of the command's output, which `| each` must not change.
  private let finalOutput: Console?
  /// True if the programs compute a value or an answer, so that the session's format doesn't apply.
  private let isPlain: Bool
  /// True for `member list | cut -d, -f1`, which expects etcdctl's rows.
  private let expectsCommas: Bool

  /// - Parameter output: receives the output of the last program; nil for the process's own.
  init(
    from command: CommandTable.Parsed, to target: Redirection.Output, in session: Session,
    printingOn output: Console?
  ) {
    effects = command.allEffects
    context = command.context
    list = context.feedsLoop ? ItemList.current : nil
    finalOutput = if let list { list.finalOutput } else { output }
    isPlain = finalOutput?.isPlain == true || (context.wantsAnswer && target.kind == .pipe && !context.isForEtcdctl)
    // The commas in a `log` belong to the values.
    let picker = target.line.commands.first { ["cut", "awk"].contains($0.name) }
    expectsCommas =
      command.command.name != "log"
      && picker?.call.contains { ["-d,", "-F,", "-F, ", ",", ", "].contains($0.text) } == true
    let format = command.flags.given(GlobalFlags.format) ?? (isPlain ? .simple : session.format)
    printsText =
      format == .simple && command.command.needsNode && command.command.name != "get" && !effects.contains(.backsUp)
    line = target.line
    sign = target.sign
    kind = target.kind
    self.session = session
    self.output = output
  }

  /// Throws if the command or the system shell fails.
  ///
  /// - Parameter invoke: runs the command, with its output on the console that it is given.
  func run(_ invoke: @escaping @Sendable (Console?) async throws -> Void) async throws {
    let variables = try session.programVariables(for: line)
    let check = PipelineCheck(
      line, inBash: SystemLine.runsInBash, isStored: output?.result != nil, isFed: kind == .pipe,
      isCondition: context.wantsAnswer)
    defer { check?.removeFiles() }
    session.console.flush()
    session.console.lendTerminal()
    defer { session.console.takeTerminalBack() }

    let canceller = Canceller()
    let sink = makeSink(running: check?.text ?? line.text, with: variables, cancelling: canceller)
    let spool = makeSpool()
    let console = Console(sink: spool ?? sink, to: destination)
    // Skip `del --prev-kv > FILE` if the old values can't be saved. The system shell still runs and prints the error.
    let isSkipped = effects.onlyChangesCluster && line.isFileUnwritable(with: session.variables)
    let (result, hasProgramLeft) = await runCommand(cancelledBy: canceller) {
      if isSkipped { return }
      try await KeyScan.$reader.withValue(KeyScan.Reader { await console.waitForReader() }) {
        try await invoke(console)
      }
    }
    console.flush()

    if result.hasCompleteOutput { try await spool?.send(to: sink.program) }
    if !sink.hasBegun { try result.get() }  // After a failure without output, don't start the program.
    await end(sink.program)
    moveCursorToFreshRow()
    if !hasProgramLeft { try result.get() }
    if isSkipped { session.note(Warning("the command was not run, because its output file cannot be written")) }
    try await checkStatus(of: sink.program)
    try check?.refuseEmptyMatch(in: output)
  }

  // MARK: Where the output goes

  private var replacedFile: String? { line.files(with: session.variables, onlyReplaced: true).last }

  private var destination: Console.Destination {
    let isTypedPipe = kind == .pipe && !line.isFromAlias && !expectsCommas
    return .redirection(
      replacedFile: replacedFile, isPlain: isPlain,
      typedProgram: isTypedPipe ? line.firstWords.first : nil)
  }

  private func makeSink(running text: String, with variables: [(String, String)], cancelling canceller: Canceller)
    -> ProgramOutput
  {
    // If a program such as `head` exits first, cancel the command at its next output, as SIGPIPE would, unless it
    // changes the cluster or runs a finite script. Cancel a watch at once, since its next event may never come.
    let isEndless = effects.contains(.keepsRunning)
    let isCancellable = !effects.writes && (!effects.contains(.runsLines) || isEndless)
    let isWaiting = !effects.isDisjoint(with: Session.waitingEffects)
    let sink = ProgramOutput(errors: session.console, holdsErrors: !isWaiting, list: list) { onExit in
      if let path = line.plainFile(with: session.variables, isForBash: context.syntax != .own),
        let file = RedirectedFile(path, appends: kind == .append, onFailure: onExit)
      {
        return file
      }
      return PipedProgram(
        SystemLine.shell(running: text), adding: variables, for: session.programOwner, output: output, onExit: onExit)
    } onExit: { hasUnreadOutput in
      if isCancellable, hasUnreadOutput || isEndless { canceller.cancel() }
    }
    // The program normally starts at the first output, so that an early failure leaves the file unchanged.
    if isWaiting { _ = sink.program }  // Start it now, because the first output may take long.
    return sink
  }

  /// Holds a copy of keys until it is complete, so that a failure leaves the file intact. Nil for other output.
  private func makeSpool() -> OutputSpool? {
    guard line.isFileRedirection, effects.onlyCopiesKeys, let replacedFile else { return nil }
    let spool = OutputSpool(replacing: replacedFile, errors: session.console)
    // No program runs while the output is spooled, so the command can show its progress on the terminal.
    session.console.takeTerminalBack()
    return spool
  }

  // MARK: Running and ending

  /// `hasProgramLeft` is true if the command was cancelled because the program had exited, which is no failure.
  private func runCommand(cancelledBy canceller: Canceller, _ body: @escaping @Sendable () async throws -> Void) async
    -> (result: Result<Void, any Error>, hasProgramLeft: Bool)
  {
    let command = canceller.start { Task(executorPreference: session.node.executor) { try await body() } }
    let result = await withTaskCancellationHandler {
      await command.result
    } onCancel: {
      command.cancel()
    }
    return (result, command.isCancelled && !Task.isCancelled)
  }

  private func end(_ program: any OutputReceiver) async {
    await withTaskCancellationHandler {
      await program.end()
    } onCancel: {
      if session.conventions.survivesInterrupts || line.isFileRedirection { return }
      // After a signal, a program such as gzip gets time to finish its output. After a lost lock, it must not continue.
      let isLockLost = session.script.haltReason.map { $0.status != ExitStatus.interrupted } ?? false
      program.stop(after: isLockLost ? .zero : .seconds(3))
    }
  }

  /// Keeps the prompt from following a program's unfinished line. A full row of spaces wraps only in that case.
  private func moveCursorToFreshRow() {
    guard session.mode == .prompt, session.console.isTerminal, output == nil, kind == .pipe,
      let columns = Terminal.size?.columns
    else { return }
    session.console.writeRaw(String(repeating: " ", count: columns) + "\r")
  }

  private func checkStatus(of program: any OutputReceiver) async throws {
    let status = await program.status
    guard status != ExitStatus.success else { return }
    if context.wantsAnswer, kind == .pipe, line.isNo(status) {
      throw ShellError("exit status \(status)", status: status, at: sign).asNo
    }
    // For input that isn't JSON, jq exits with 2, 4 or 5, depending on its version.
    if printsText, !context.isForEtcdctl, [2, 4, 5].contains(status), line.readsJSON {
      throw ShellError(
        "exit status \(status)", cause: "the command's output is text, and not JSON",
        remedy: "add `-w ndjson` before the |", status: status, at: sign)
    }
    if status == 1, RunningLoop.current?.runsFile == false, let last = line.commands.last, last.answersWithOne {
      // After `|| true`, put would fail on the empty output.
      let remedy =
        context.feedsPut
        ? "to change only the values that match, list their keys with `grep -l TEXT DIR`"
        : "to search many values, use `grep TEXT DIR`; to continue after a \"no\", add `|| true`"
      throw ShellError(
        "exit status 1", cause: "\(last.decidingName) has this status for \"no\", which may be a failed check",
        remedy: remedy, at: sign)
    }
    // At the prompt, add no message: the program has printed its own, or its status only means "not found". A `put`
    // that stores the pipeline has a message of its own.
    if session.mode == .prompt || context.feedsPut, program.unreportedFailure == nil {
      throw ExitAfterReport(status: status)
    }
    throw ShellError("exit status \(status)", cause: program.unreportedFailure, status: status, at: sign)
  }
}

extension Effects {
  /// True for a write or a transaction. False for a program or script, which might create the output file's directory.
  fileprivate var onlyChangesCluster: Bool {
    let isTransaction = contains([.runsLines, .readsKeys])
    return (writes || isTransaction) && !contains(.runsPrograms)
  }

  /// True if the output is a copy of keys rather than a log or a verdict, and so is useless unless it is complete.
  fileprivate var onlyCopiesKeys: Bool {
    !isDisjoint(with: [.readsKeys, .backsUp]) && isSubset(of: [.readsKeys, .backsUp, .readsFiles, .writesFiles])
  }
}

extension Result<Void, any Error> {
  /// True after success, or after a failure that follows the complete output, as with `diff --exit-code`.
  fileprivate var hasCompleteOutput: Bool {
    if case .failure(let error) = self { error is ExitAfterReport } else { true }
  }
}

/// Sends the output of a command to a program, and its errors to the session's console.
private final class ProgramOutput: Console.Sink {
  private let hasExited = Atomic(false)
  private let started = Mutex<(any OutputReceiver)?>(nil)
  private let errors: Console
  private let holdsErrors: Bool
  private let list: ItemList?
  private let start: @Sendable (_ onExit: @escaping @Sendable () -> Void) -> any OutputReceiver
  private let onExit: @Sendable (_ hasUnreadOutput: Bool) -> Void

  /// - Parameters:
  ///   - holdsErrors: true if errors can wait until the program has left the terminal.
  ///   - onExit: called when the program ends, and again, with `true`, for each output that comes later.
  init(
    errors: Console, holdsErrors: Bool, list: ItemList?,
    start: @escaping @Sendable (_ onExit: @escaping @Sendable () -> Void) -> any OutputReceiver,
    onExit: @escaping @Sendable (_ hasUnreadOutput: Bool) -> Void
  ) {
    self.errors = errors
    self.holdsErrors = holdsErrors
    self.list = list
    self.start = start
    self.onExit = onExit
  }

  var hasBegun: Bool { started.withLock { $0 != nil } }

  /// The program, which is started on first use.
  var program: any OutputReceiver {
    started.withLock { started in
      if let started { return started }
      let program = start { [self] in
        hasExited.store(true, ordering: .relaxed)
        onExit(false)
      }
      started = program
      return program
    }
  }

  func waitForReader() async { await started.withLock { $0 as? PipedProgram }?.waitForRoom() }

  func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors {
      let text = String(decoding: bytes, as: UTF8.self)
      return holdsErrors ? errors.writeError(text) : errors.writeAtOnce(text)
    }
    list?.add(text: bytes)
    if hasExited.load(ordering: .relaxed) { onExit(true) } else { program.write(bytes) }
  }
}
