import Essentials
import Platform
import ShellLanguage
import ShellTerminal
import Synchronization

/// Pipes and files for a command's output and input. The system's shell does the work behind the operator:
///
///     get /app | jq .port        `jq .port` reads the output
///     ls > list, ls >> list      `cat > list` does
///     put /app < app.json        the command reads the file
///
/// A line that the command takes as it stands, such as `echo a > b`, keeps that meaning.
struct Redirection {
  let session: Session
  let statement: Statement
  let tail: Statement.Tail
  /// Receives the output of the last program; nil for the process's own.
  let output: Console?

  /// Nil if the statement has no operator, or if it belongs to the command.
  ///
  /// - Parameter statement: with its alias already expanded.
  init?(_ statement: Statement, in session: Session, on output: Console?) {
    guard let tail = session.table.redirection(in: statement, Settings()) else { return nil }
    self.session = session
    self.statement = statement
    self.tail = tail
    self.output = output
  }

  func run() async throws {
    let parsed = try session.table.parse(statement, upTo: tail, Settings())
    try tail.check(in: statement)
    if parsed.command.syntax == .assignment {
      // The result of the whole rest of the line is kept.
      var assignment = statement
      assignment.words = parsed.words + statement.words[tail.index...]
      assignment.tail?.index = parsed.words.count
      try await session.keepResult(of: assignment)
    } else if tail.kind == .read {
      try await read(parsed)
    } else if session.settings.isDryRun {
      session.noteSkipped(tail.kind == .pipe ? "the program" : "the file")
      let effects = try session.effects(of: parsed)
      guard effects.writes || effects.contains(.runsLines) else { return }
      try await session.run(parsed, on: Console(sink: KeptResult(errors: session.console), isRedirected: true))
    } else {
      let line = String(decoding: tail.text, as: UTF8.self)
      try await write(parsed, to: tail.kind == .pipe ? line : "cat \(tail.kind.rawValue) \(line)")
    }
  }

  // MARK: Input

  private func read(_ parsed: CommandTable.Parsed) async throws {
    var words = statement.words
    try session.replaceVariables(in: &words, tail.index + 1..<tail.index + 2)
    let file = words[tail.index + 1]
    let path = String(decoding: HomePath.expanded(file.bytes, in: file), as: UTF8.self)
    do throws(ShellError) {
      session.push(try FileInput(path: path, outer: session.input))
    } catch {
      throw ShellError(error.message, status: error.status, at: file)
    }
    defer { session.pop() }
    try await session.run(parsed, on: output)
  }

  // MARK: Output

  /// - Parameter line: the line for the system's shell that reads the output.
  private func write(_ parsed: CommandTable.Parsed, to line: String) async throws {
    let variables = try session.variables.forPrograms(in: line) + session.endpointVariables
    session.console.flush()
    session.console.lendTerminal()
    defer { session.console.takeTerminalBack() }
    let program = Pager(["sh", "-c", line], adding: variables, output: output)
    let effects = (try? session.effects(of: parsed)) ?? []
    // A program such as `head` may end first. As with SIGPIPE, that ends the command when it prints more, but never in the
    // middle of a write. A watch ends at once, since its next event may never come.
    let canceller = TaskCanceller<Void, any Error>()
    let mayEnd = !effects.writes && (!effects.contains(.runsLines) || effects.contains(.keepsRunning))
    let sink = ProgramOutput(program: program, errors: session.console) { if mayEnd { canceller.cancel() } }
    let console = Console(sink: sink, isRedirected: true, isPlain: output?.isPlain == true && session.settings.isStrict)
    let session = session
    let command = canceller.start {
      Task(executorPreference: session.node.executor) { try await session.run(parsed, on: console) }
    }
    Task {
      _ = await program.status
      sink.hasLeft.store(true, ordering: .relaxed)
      if mayEnd, effects.contains(.keepsRunning) { canceller.cancel() }
    }
    let result = await withTaskCancellationHandler {
      await command.result
    } onCancel: {
      command.cancel()
    }
    let hasProgramLeft = command.isCancelled && !Task.isCancelled
    console.flush()
    await program.end()
    // The program may have left the cursor in the middle of a row, where the prompt does not belong. A row of blanks only
    // reaches the next one from there.
    if session.mode == .prompt, session.console.isTerminal, output == nil, tail.kind == .pipe,
      let columns = Terminal.size?.columns
    {
      session.console.writeRaw(String(repeating: " ", count: columns) + "\r")
    }
    if case .failure(let error) = result, !hasProgramLeft { throw error }
    let status = await program.status
    guard status != ExitStatus.success else { return }
    // The program has said why, or only means "not found", as grep does.
    if session.mode == .prompt { throw ExitAfterReport(status: status) }
    throw ShellError("exit status \(status)", status: status, at: statement.words[tail.index])
  }
}

extension Statement.Tail {
  package func check(in statement: Statement) throws(ShellError) {
    let sign = statement.words[index]
    if statement.isBackground {
      throw .badArguments("a command with a pipe or a file cannot run in the background", at: sign)
    }
    guard statement.words.count > index + 1 else {
      throw .badArguments("\(sign.shown) needs a \(kind == .pipe ? "program" : "file") after it", at: sign)
    }
    if kind == .read, statement.words.count > index + 2 {
      throw .badArguments("only one file can follow <", at: statement.words[index + 2])
    }
  }
}

extension CommandTable {
  /// Parses the command of a statement, without the pipe or redirection that may follow it.
  package func parse(_ statement: Statement, _ settings: Settings) throws(ShellError) -> Parsed {
    try parse(statement, upTo: redirection(in: statement, settings), settings)
  }

  fileprivate func parse(
    _ statement: Statement, upTo tail: Statement.Tail?, _ settings: Settings
  ) throws(ShellError) -> Parsed {
    try parse(settings.expanded(Array(statement.words[..<(tail?.index ?? statement.words.count)])))
  }

  /// Nil if the statement has no operator, or if it belongs to the command.
  package func redirection(in statement: Statement, _ settings: Settings) -> Statement.Tail? {
    guard let tail = statement.tail, !accepts(settings.expanded(statement.words)) else { return nil }
    return tail
  }

  /// True if a command takes these words as they stand, with an operator among them.
  fileprivate func accepts(_ words: [Word], isWrapped: Bool = false) -> Bool {
    guard let parsed = try? parse(words) else { return false }
    let command = parsed.command
    // The operator is missing if `--help` follows it, which is for the other program.
    guard let place = parsed.words.firstIndex(where: \.isOperator) else { return false }
    if command.syntax == .definition { return true }
    // `assert --fails` takes the pipe as a part of its command, unless a wrapper has taken it first.
    if parsed.wraps, command.readsFlags { return !isWrapped }
    if command.syntax == .requests { return place > 0 && parsed.words[0].origin != .hereDocument }
    // `get > file` lacks the key. With the sign as the key, it would read or write something else.
    if place == 0, command.parameters.first?.isKey == true { return false }
    if command.syntax == .programAfterDashes { return parsed.wordsBeforeDashes != nil || parsed.words.count <= 2 }
    guard let last = command.parameters.last, last.kind == .command else { return true }
    // A command that runs another one, such as `time`.
    let nested = parsed.words.drop { self[$0.text] == nil && family($0.text).isEmpty }
    return accepts(Array(nested), isWrapped: true)
  }
}

extension Word {
  package var isOperator: Bool { origin == .bare && Statement.Tail.Operator(rawValue: text) != nil }
}

/// A file in the place of standard input. Questions still go to the person at the prompt.
private final class FileInput: LineInput {
  private let file: OneShotInput
  private let outer: any LineInput
  /// `repeat` reads the value again and again.
  private let value = Mutex<[UInt8]?>(nil)

  init(path: String, outer: any LineInput) throws(ShellError) {
    file = OneShotInput(file: InputFile(descriptor: try openForReading(path), name: path, isOwned: true)) {}
    self.outer = outer
  }

  var person: (any LineInput)? { outer.person }
  var lineNumber: Int { file.lineNumber }

  func nextLine(prompt: String) async throws -> [UInt8]? { try await file.nextLine(prompt: prompt) }
  func nextSecret(prompt: String) async throws -> String? { try await outer.nextSecret(prompt: prompt) }

  func remainingBytes() async throws -> [UInt8]? {
    if let bytes = value.withLock({ $0 }) { return bytes }
    let bytes = try await file.remainingBytes()
    value.withLock { $0 = bytes }
    return bytes
  }
}

/// Gives the output of a command to a program, and its errors to the session's console.
private final class ProgramOutput: Console.Sink {
  let hasLeft = Atomic(false)
  private let program: Pager
  private let errors: Console
  private let whenUnread: @Sendable () -> Void

  /// - Parameter whenUnread: called for output that comes after the program has left.
  init(program: Pager, errors: Console, whenUnread: @escaping @Sendable () -> Void) {
    self.program = program
    self.errors = errors
    self.whenUnread = whenUnread
  }

  func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors { return errors.writeError(String(decoding: bytes, as: UTF8.self)) }
    if hasLeft.load(ordering: .relaxed) { whenUnread() } else { program.write(bytes) }
  }
}
