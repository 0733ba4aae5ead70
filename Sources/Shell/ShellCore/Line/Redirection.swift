import Essentials
import Platform
import ShellFlags
import ShellInput
import ShellLanguage
import ShellTerminal
import Synchronization

/// A pipe or a file for a command's output or input.
package final class Redirection: Sendable {
  /// The file in `put /app < app.json`.
  package let input: Word?
  /// The line in `get /app | jq .port`, and its operator. For `ls > list`, the line is `cat > list`.
  let output: (line: SystemLine, sign: Word)?

  package init(input: Word) {
    self.input = input
    output = nil
  }

  init(input: Word?, output: SystemLine, sign: Word) {
    self.input = input
    self.output = (output, sign)
  }

  /// The line that the system shell runs; nil if only the input is redirected.
  package var systemText: String? { output?.line.text }

  var effects: Effects {
    var effects = Effects.readsFiles.when(input != nil)
    if output != nil { effects.insert(isPipe ? .runsPrograms : .writesFiles) }
    return effects
  }

  /// Checks the file after `<` without opening it, because it may be a named pipe.
  package func checkInputIsReadable() throws(ShellError) {
    guard let input, access(input.text, R_OK) != 0 else { return }
    let code = errno
    let error = cannotRead(input.text, code)
    throw ShellError(error.message, status: error.status, at: input)
  }

  private var isPipe: Bool { output?.sign.sign == .pipe }

  /// - Parameters:
  ///   - output: receives the output of the last program; nil for the process's own.
  ///   - invoke: runs the command, with its output on the console that it is given.
  func run(
    _ parsed: CommandTable.Parsed, in session: Session, on output: Console?,
    invoke: @escaping @Sendable (Console?) async throws -> Void
  ) async throws {
    if let input { session.push(try FileInput(input, outer: session.input)) }
    defer { if input != nil { session.pop() } }
    guard let (line, sign) = self.output else { return try await invoke(output) }
    let effects = parsed.allEffects
    let name = isPipe ? "the external program" : "the output file"
    if try HeldWrites(session: session).skips(line, named: name, isCaptured: output?.result != nil) {
      // The dry run skips the redirection, but still runs the command, because its failure would stop the script.
      try await invoke(Console(sink: DiscardedOutput(errors: session.console), to: .redirection()))
    } else if parsed.isBackground {
      let file = try JobFile(line.paths(with: session.variables).first ?? "", after: sign, in: session)
      try await invoke(Console(sink: file, to: .redirection()))
    } else {
      try await Self.pipe(effects, to: line, sign, session, output, invoke)
    }
  }

  /// Runs the command with its output piped to `line` in the system shell, and throws if either of them fails.
  private static func pipe(
    _ effects: Effects, to line: SystemLine, _ sign: Word, _ session: Session, _ output: Console?,
    _ invoke: @escaping @Sendable (Console?) async throws -> Void
  ) async throws {
    let variables = try session.programVariables(for: line)
    let shell = session.settings.pipesThroughBash ? "bash" : "sh"
    let isStrict = session.settings.isStrict
    let check = session.settings.checksPipelines ? line.makePipelineCheck() : nil
    defer { check?.removeFiles() }
    session.console.flush()
    session.console.lendTerminal()
    defer { session.console.takeTerminalBack() }
    // If a program such as `head` exits first, cancel the command at its next output, as SIGPIPE would, unless it
    // changes the cluster or runs a finite script. Cancel a watch at once, since its next event may never come.
    let canceller = TaskCanceller<Void, any Error>()
    let isEndless = effects.contains(.keepsRunning)
    let isCancellable = !effects.writes && (!effects.contains(.runsLines) || isEndless)
    let isWaiting = !effects.isDisjoint(with: Session.waitingEffects)
    let sink = ProgramOutput(errors: session.console, holdsErrors: !isWaiting) { onExit in
      Pager(
        [shell, "-c", check?.text ?? line.text], adding: variables, for: session.programOwner, output: output,
        whenLeft: onExit)
    } onExit: { hasUnreadOutput in
      if isCancellable, hasUnreadOutput || isEndless { canceller.cancel() }
    }
    // The program normally starts at the first output, so that an early failure leaves the file unchanged.
    if isWaiting { _ = sink.program }  // Start it now, because the first output may take long.
    let replacedFile = line.files(with: session.variables, onlyReplaced: true).last
    var spool: OutputSpool?  // Holds a copy of keys until it is complete, so that a failure leaves the file intact.
    if let replacedFile, line.isFileRedirection, effects.onlyCopiesKeys {
      spool = OutputSpool(replacing: replacedFile, errors: session.console)
      // No program runs while the output is spooled, so the command can show its progress on the terminal.
      session.console.takeTerminalBack()
    }
    let console = Console(
      sink: spool ?? sink, to: .redirection(replacedFile: replacedFile, isPlain: output?.isPlain == true && isStrict))
    // Skip `del --prev-kv > FILE` if the old values can't be saved. The system shell still runs and prints the error.
    let isSkipped = effects.onlyChangesCluster && line.isFileUnwritable(with: session.variables)
    let command = canceller.start {
      Task(executorPreference: session.node.executor) { if !isSkipped { try await invoke(console) } }
    }
    let result = await withTaskCancellationHandler {
      await command.result
    } onCancel: {
      command.cancel()
    }
    let hasProgramExited = command.isCancelled && !Task.isCancelled  // Then `onExit` has cancelled the command.
    console.flush()
    if result.hasCompleteOutput { try await spool?.send(to: sink.program) }
    if !sink.hasBegun { try result.get() }  // After a failure without output, don't start the program.
    await withTaskCancellationHandler {
      await sink.program.end()
    } onCancel: {
      if session.conventions.survivesInterrupts || line.isFileRedirection { return }
      // After a signal, a program such as gzip gets time to finish its output. After a lost lock, it must not continue.
      let isLockLost = session.script.haltReason.map { $0.status != ExitStatus.interrupted } ?? false
      sink.program.stop(after: isLockLost ? .zero : .seconds(3))
    }
    // Make the prompt start on a fresh row. A full row of spaces wraps only if the program left the cursor mid-row.
    if session.mode == .prompt, session.console.isTerminal, output == nil, sign.sign == .pipe,
      let columns = Terminal.size?.columns
    {
      session.console.writeRaw(String(repeating: " ", count: columns) + "\r")
    }
    if case .failure(let error) = result, !hasProgramExited { throw error }
    let status = await sink.program.status
    if isSkipped { session.note(Warning("the command was not run, because its output file cannot be written")) }
    guard status != ExitStatus.success else { return }
    // At the prompt, add no message: the program has printed its own, or its status only means "not found".
    if session.mode == .prompt, sink.program.startFailure == nil { throw ExitAfterReport(status: status) }
    throw ShellError("exit status \(status)", cause: sink.program.startFailure, status: status, at: sign)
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

extension Session {
  /// The standard input of a program that a command is about to run.
  package var programInput: ChildProcess.Input {
    if let file = (input as? FileInput)?.openForProgram() { return .pipe(file) }
    return mode == .script ? .nothing : .own
  }
}

/// A file in the place of standard input. Questions still go to the person at the prompt.
private final class FileInput: LineInput {
  let path: String
  private let file: OneShotInput
  private let outer: any LineInput
  /// The cached contents, because `repeat` asks for them on every run.
  private let value = Mutex<[UInt8]?>(nil)

  init(_ name: Word, outer: any LineInput) throws(ShellError) {
    path = name.text
    self.outer = outer
    do {
      file = OneShotInput(file: InputFile(descriptor: try openForReading(path), name: path, isOwned: true)) {}
    } catch {
      throw ShellError(error.message, status: error.status, at: name)
    }
  }

  /// Opens the file again in blocking mode, which other programs expect.
  func openForProgram() -> Int32? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    return descriptor < 0 ? nil : descriptor
  }

  var person: (any LineInput)? { outer.person }
  var lineNumber: Int { file.lineNumber }
  var endsWithoutNewline: Bool { file.endsWithoutNewline }

  func nextLine(prompt: String) async throws -> [UInt8]? { try await file.nextLine(prompt: prompt) }
  func nextSecret(prompt: String) async throws -> String? { try await outer.nextSecret(prompt: prompt) }

  func remainingBytes() async throws -> [UInt8]? {
    if let bytes = value.withLock({ $0 }) { return bytes }
    let bytes = try await file.remainingBytes()
    value.withLock { $0 = bytes }
    return bytes
  }
}

/// Passes on only the errors of a command.
private struct DiscardedOutput: Console.Sink {
  let errors: Console

  func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors { errors.writeError(String(decoding: bytes, as: UTF8.self)) }
  }
}

/// Sends the output of a command to a program, and its errors to the session's console.
private final class ProgramOutput: Console.Sink {
  private let hasExited = Atomic(false)
  private let started = Mutex<Pager?>(nil)
  private let errors: Console
  private let holdsErrors: Bool
  private let start: @Sendable (_ onExit: @escaping @Sendable () -> Void) -> Pager
  private let onExit: @Sendable (_ hasUnreadOutput: Bool) -> Void

  /// - Parameters:
  ///   - holdsErrors: true if errors can wait until the program has left the terminal.
  ///   - onExit: called when the program ends, and again, with `true`, for each output that comes later.
  init(
    errors: Console, holdsErrors: Bool,
    start: @escaping @Sendable (_ onExit: @escaping @Sendable () -> Void) -> Pager,
    onExit: @escaping @Sendable (_ hasUnreadOutput: Bool) -> Void
  ) {
    self.errors = errors
    self.holdsErrors = holdsErrors
    self.start = start
    self.onExit = onExit
  }

  var hasBegun: Bool { started.withLock { $0 != nil } }

  /// The program, which is started on first use.
  var program: Pager {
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

  func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors {
      let text = String(decoding: bytes, as: UTF8.self)
      return holdsErrors ? errors.writeError(text) : errors.writeAtOnce(text)
    }
    if hasExited.load(ordering: .relaxed) { onExit(true) } else { program.write(bytes) }
  }
}
