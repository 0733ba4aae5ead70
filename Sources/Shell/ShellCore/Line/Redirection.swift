import Essentials
import Platform
import ShellFlags
import ShellInput
import ShellLanguage
import ShellOutput
import ShellSyntax
import ShellTerminal
import Synchronization
import SystemShell

/// A pipe or a file for a command's output or input.
package final class Redirection: Sendable {
  struct Output {
    /// The line in `get /app | jq .port`. For `ls > list`, it is `cat > list`.
    let line: SystemLine
    let sign: Word
    let kind: Operator
    /// Set if the system shell would run one of etch's commands.
    let refusal: ShellError?
  }

  /// The file in `put /app < app.json`.
  package let input: Word?
  let output: Output?

  package convenience init(input: Word) { self.init(input: input, output: nil) }

  init(input: Word?, output: Output?) {
    self.input = input
    self.output = output
  }

  package var effects: Effects {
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

  private var isPipe: Bool { output?.kind == .pipe }

  /// - Parameters:
  ///   - output: receives the output of the last program; nil for the process's own.
  ///   - invoke: runs the command, with its output on the console that it is given.
  func run(
    _ parsed: CommandTable.Parsed, in session: Session, on output: Console?,
    invoke: @escaping @Sendable (Console?) async throws -> Void
  ) async throws {
    if let input { session.push(try FileInput(input, outer: session.input)) }
    defer { if input != nil { session.pop() } }
    guard let target = self.output else { return try await invoke(output) }
    let line = target.line
    let name = isPipe ? "the external program" : "the output file"
    // Any program but a known check, as in `get KEY | kubectl apply -f -`, may be the job itself.
    let isNeeded =
      output?.result != nil
      || (isPipe && (parsed.context.wantsAnswer || line.outline.commands.allSatisfy(\.onlyChecks)))
    if try HeldWrites(session: session).skips(line, named: name, isCaptured: isNeeded) {
      // The dry run skips the redirection, but still runs the command, because its failure would stop the script.
      try await invoke(Console(sink: DiscardedOutput(errors: session.console), to: .redirection()))
    } else if parsed.isBackground {
      let file = try JobFile(
        line.paths(with: session.variables).first ?? "", appends: target.kind == .append, in: session)
      try await invoke(Console(sink: file, to: .redirection()))
    } else {
      do {
        try await OutputPipe(from: parsed, to: target, in: session, printingOn: output).run(invoke)
      } catch
        where session.settings.writes.isDryRun && session.script.skippedSteps.count > 0
        && !(parsed.context.wantsAnswer && parsed.no(in: error) != nil)
      {
        session.script.skippedSteps.isResultUnknown = true  // The check may be about what a skipped step does.
        throw error
      }
    }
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
struct DiscardedOutput: Console.Sink {
  let errors: Console

  func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors { errors.writeError(String(decoding: bytes, as: UTF8.self)) }
  }
}

/// Prints a command's results and errors as errors, for `>&2`.
struct ErrorOutput: Console.Sink {
  let errors: Console

  func write(_ bytes: [UInt8], toErrors: Bool) {
    let text = String(decoding: bytes, as: UTF8.self)
    errors.writeError(errors.isErrorTerminal && !toErrors ? text.escapingControls : text)
  }
}
