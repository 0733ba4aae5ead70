import Essentials
import LineEditing
import Scripting
import ShellCore
import ShellInput
import ShellLanguage
import ShellOutput
import ShellSyntax
import SystemShell

/// Reads lines from a person and runs them, until Ctrl-D or `exit`.
struct PromptLoop {
  let session: Session
  let input: PromptInput
  let interrupts: InterruptSource
  let completer: Completer
  let suggestions: SuggestionFilter
  let latest: LatestEntry
  let interpreter: PromptInterpreter

  func run() async -> Int32 {
    var start: LineStart?  // Text with which to prefill the next prompt.
    var previousEntry = ""
    while true {
      latest.forget()
      let typed = await input.read(prompt(), start: start)
      start = nil
      switch typed {
      case .endOfFile: if await isLeavingConfirmed() { return ExitStatus.success }
      case .editor(let text): start = await edit(text)
      case .interrupted: continue
      case .line(let text) where text.prefixMatch(of: /!!\s*($|\|)/) != nil:  // `!!` or `!! | PROGRAM`
        start = recall(previousEntry, followedBy: text.dropFirst(2))
      case .line(let text) where text.wholeMatch(of: /![0-9]+/) != nil:
        start = recall(number: text.dropFirst())
      case .line(let text):
        if !text.allSatisfy(\.isWhitespace) { previousEntry = text }
        let entry = latest.read(text, in: session)
        if session.historyFile != nil, entry.holdsSecret {
          session.note(Warning("this line may contain a secret, so it is not saved in the history"))
        }
        do throws(ExitRequest) {
          start = try await run(entry)
        } catch {
          return error.status ?? ExitStatus.success
        }
        completer.forget()
      }
    }
  }

  /// `!!` repeats the previous entry, but waits for Enter unless the entry is known to be a read.
  private func recall(_ entry: String, followedBy pipe: Substring) -> LineStart? {
    if entry.isEmpty {
      report(ShellError("there is no previous command in this session"))
      return nil
    }
    let text = entry + pipe
    let statements = try? session.parser.statements(in: text, continuation: session.continuation)
    let commands = session.translator.translate(statements ?? [])
    // Several commands never count as a read, because their effects may depend on variables that the first ones set.
    let isRead = commands.count == 1 && !commands[0].makesChanges
    return LineStart(text, isEntered: isRead)
  }

  /// `!12` repeats the entry that `history` lists with that number, unless it is a `!` line for the system shell.
  private func recall(number: Substring) -> LineStart? {
    let entries = (try? session.historyFile.map(LineEditor.entries(inHistory:))) ?? []
    if let number = Int(number), entries.indices.contains(number - 1), !entries[number - 1].hasPrefix("!") {
      return recall(entries[number - 1], followedBy: "")
    }
    report(
      ShellError("the history has no etch command with the number \(number)", remedy: "use `history` to list them"))
    return nil
  }

  /// Asks before exiting if something would be lost, as Ctrl-D is easily pressed by mistake. A second Ctrl-D means yes.
  private func isLeavingConfirmed() async -> Bool {
    guard let question = await session.questionOnLeaving() else { return true }
    return switch await input.read(Prompt(question: question)) {
    case .endOfFile: true
    case .line(let text): Answer(text)?.isYes == true
    case .editor, .interrupted: false
    }
  }

  /// Opens a line in the user's editor. The edited line then runs, unless the editor reports a failure.
  private func edit(_ text: String) async -> LineStart {
    do {
      let file = try EditedFile(Data(text.utf8), of: Data("line".utf8))
      defer { file.remove() }
      let status = try await session.run(SystemLine(session.variables.editor), [file.path])
      return LineStart(String(decoding: try file.read(), as: UTF8.self), isEntered: status == 0)
    } catch {
      report(error)
      return LineStart(text, isEntered: false)
    }
  }

  /// Runs all lines of an entry, which may have been pasted together. Stops at the first error, and reports how many
  /// lines were not run. Returns a corrected command for the user to accept, if there is one.
  private func run(_ entry: Entry) async throws(ExitRequest) -> LineStart? {
    let text = entry.text
    var first = entry.first
    if PastedCommand.isCommentedOut(text) {
      session.note(Warning("a line that begins with # is a comment; to run the command, remove the #"))
    }
    let reader = ScriptReader(name: "prompt", text: Array(PastedCommand.withoutRootPrompts(text).utf8), isTyped: true)
    reader.use(session.systemLineRule, continuation: session.continuation)
    session.push(EntryInput(entry: reader, typed: input))
    defer { session.pop() }
    while true {
      let (result, wasInterrupted) = await runNext(reader, known: first.take())
      switch result {
      case .success(true): continue
      case .success(false):
        suggestions.learn(text, hasFailed: false)
        return nil
      case .failure(let request as ExitRequest): throw request
      case .failure(let error):
        // An interrupted command needs no error message, only a new line after the terminal's ^C.
        if wasInterrupted { session.console.writeErrorLine("") } else { report(error) }
        suggestions.learn(text, hasFailed: !wasInterrupted && !(error is ExitAfterReport))
        let count = reader.unreadLineCount
        if count > 0 { session.console.writeErrorLine("\(count) \(count == 1 ? "line was" : "lines were") not run") }
        return (error as? PromptInterpreter.Correction).map { .offer($0.text) }
      }
    }
  }

  /// Runs the next statement, which Ctrl-C cancels. The result is false if there are no more statements.
  ///
  /// - Parameter known: a statement that has been translated already.
  private func runNext(_ reader: ScriptReader, known: (statement: Statement, commands: [Translation])?) async
    -> (Result<Bool, any Error>, wasInterrupted: Bool)
  {
    let interpreter = interpreter
    let canceller = TaskCanceller<Bool, any Error>()
    let result = await interrupts.handling(canceller.cancel) {
      await canceller.start {
        Task(executorPreference: session.node.executor) {
          guard let statement = try await reader.nextStatement() else { return false }
          let commands = known?.statement == statement ? known?.commands : nil
          try await interpreter.run(statement, translatedTo: commands, readBy: reader)
          return true
        }
      }.result
    }
    return (result, canceller.isCancelled)
  }

  private func report(_ failure: any Error) {
    // After Ctrl-C at a question there is nothing to explain.
    if failure is ExitAfterReport || failure is CancellationError { return }
    if let correction = failure as? PromptInterpreter.Correction {
      session.console.writeErrorLine(session.console.fitted(correction.reason))
      return session.console.writeErrorLine("press Enter to run the command below, or Ctrl-C to cancel")
    }
    let error = ShellError(any: failure)
    let text = session.console.fitted("Error: \(error.inOwnWords.text().escapingControls)")
    let label = TerminalStyle(color: isColored).paint("Error:", "1;31")
    session.console.writeError(text.replacing("Error:", with: label, maxReplacements: 1) + "\n")
  }

  private func prompt() -> Prompt { PromptText(session, isColored: isColored).prompt }

  private var isColored: Bool { session.console.isColored && session.settings.isColored }
}

/// Input for a command in an entry: the lines pasted below it, and then what is typed.
private struct EntryInput: LineInput {
  let entry: ScriptReader
  let typed: PromptInput

  func nextLine(prompt: String) async throws -> [UInt8]? {
    if let line = try await entry.nextLine(prompt: prompt) { return line }
    return try await typed.nextLine(prompt: prompt)
  }

  func nextSecret(prompt: String) async throws -> String? { try await typed.nextSecret(prompt: prompt) }

  func suggest(_ line: String) { typed.suggest(line) }

  var isTyped: Bool { !entry.hasMore }

  var person: (any LineInput)? { typed }

  var lineNumber: Int { entry.lineNumber }

  func remainingBytes() async throws -> [UInt8]? { try await typed.remainingBytes() }
}

extension Session {
  /// The question to ask before exiting, or nil if exiting loses nothing.
  func questionOnLeaving() async -> String? { await lossOnLeaving().map { "\($0). Exit? [y/N] " } }
}
