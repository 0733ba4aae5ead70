import Scripting
import ShellCore
import ShellLanguage
import ShellSyntax
import ShellTerminal

/// Runs a list or block that was typed at the prompt. It stops at the first error, as pasted lines do.
struct PromptBlock: BlockHost {
  private var interpreter: PromptInterpreter
  /// The last command, after whose failure nothing is left out; nil in a loop.
  private var last: Statement?
  /// Set until the user has confirmed a loop that can't be previewed.
  private var unconfirmed: LoopConfirmation?

  var session: Session { interpreter.session }

  static func run(_ block: Block, by interpreter: PromptInterpreter) async throws {
    try check(block, interpreter)
    var run = BlockRun(in: PromptBlock(interpreter: interpreter, last: block.steps.last?.statement))
    try await run.run(whole: block)
  }

  /// Throws if any command has a mistake or needs approval, so that no part of the block runs.
  private static func check(_ block: Block, _ interpreter: PromptInterpreter) throws {
    let translator = interpreter.session.translator.imitatingVariables(of: block)
    var reasons: [String] = []
    for step in block.steps {
      for command in translator.translate(step) {
        do throws(ShellError) {
          if !translator.understands(command), command.meaning == .command { _ = try command.line.validCommand() }
          if case .advice(let advice) = command.meaning { throw .noEquivalent(advice) }
          if command.line.mistake == nil { try step.checkAnswer(of: command.line) }
          try interpreter.refuseMisplacedCommands(in: command)
          try translator.refuseAmbiguousProgram(in: command)
          if command.needsApproval, step.statement.position != .line {
            let cause = command.reasons.joined(separator: "; ")
            throw ShellError("the block was not run", cause: cause, remedy: "write `\(command.statement.text)`")
          }
        } catch var error {
          if block.steps.count > 1, step.statement.position == .line {
            error.cause = error.cause ?? "no command of the line was run; to use a literal ; or &&, put it in quotes"
          }
          throw command.line.masked(error, in: interpreter.session)
        }
        if command.needsApproval { reasons += command.reasons }
      }
    }
    if reasons.isEmpty { return }
    let text = block.listText { step in
      let command = translator.translate(step)[0]
      return (command.needsApproval ? command.statement : step.statement).text
    }
    guard let text else { throw ShellError("the block was not run", cause: reasons.joined(separator: "; ")) }
    throw PromptInterpreter.Correction(text, because: reasons)
  }

  func run(_ step: Block.Step) async throws -> StepResult {
    // Translate the command again, because the earlier ones may have set variables and aliases.
    for command in session.translator.translate(step) {
      do {
        try await interpreter.run(command, as: step)
      } catch {
        if step.wantsAnswer, let no = try? command.line.command.get().no(in: error) { return .no(no) }
        throw stop(at: error, in: step.statement)
      }
    }
    return .done
  }

  func reach(_ statement: Statement) {}

  func sendWrites(before line: Line?) {}

  func fail(with error: any Error, in statement: Statement) throws { throw stop(at: error, in: statement) }

  func stop(at error: any Error, in statement: Statement) -> any Error {
    guard var error = error as? ShellError, let last, statement != last else { return error }
    error.cause = [error.cause, "the rest of the line was not run"].compactMap(\.self).joined(separator: "; ")
    return error
  }

  // MARK: Loops

  /// Runs an outermost loop as one command, which is confirmed once and undone as a whole.
  func takeOver(loop: Block) async throws -> Bool {
    guard !interpreter.isInLoop, let keyword = loop.loop?.word.text else { return false }
    let command = Command(keyword, group: .session, summary: "Runs a loop", effects: .runsLines, place: .session) {
      try await run(loop: loop, as: $0)
    }
    session.beginTypedLine(keyword, text: keyword + " … done")
    try await session.run(CommandTable.Parsed(command: command))
    return true
  }

  private func run(loop: Block, as invocation: Invocation) async throws {
    let translator = session.translator.imitatingVariables(of: loop)
    let commands = loop.steps.flatMap(translator.translate).map { try? $0.line.command.get() }
    let confirmation = LoopConfirmation(invocation: invocation)
    func run(on output: Console?, asksFirst: Bool) async throws {
      var host = PromptBlock(interpreter: interpreter, unconfirmed: asksFirst ? confirmation : nil)
      host.interpreter.output = output
      host.interpreter.isInLoop = true
      var run = BlockRun(in: host)
      try await run.run(whole: loop)
    }
    let needsConfirmation = commands.contains { $0.map(confirmation.isNeeded) ?? true }
    // A `while` may wait for a change that a preview would never see.
    let hasWhile = loop.parts.contains { if case .whileLoop = $0 { true } else { false } }
    let preview = LoopPreview(session: session)
    guard needsConfirmation, !hasWhile, commands.allSatisfy({ $0.map { preview.changesOnlyKeys($0) } ?? false }) else {
      do {
        return try await run(on: nil, asksFirst: needsConfirmation)
      } catch let failure as ExitAfterReport {
        // A program such as grep fails without a word, which would look like the loop's end.
        invocation.inform("the loop has stopped, because a command had exit status \(failure.status)")
        throw failure
      }
    }
    try await confirmation.runWithPreview { output in
      do {
        try await run(on: output, asksFirst: false)
      } catch let error where !(error is ExitAfterReport) {
        throw invocation.failure(error, leaving: "nothing was written")
      } catch {
        invocation.inform("the loop has stopped, and nothing was written")
        throw error
      }
    }
  }

  mutating func approve(loopOver items: (all: AnySequence<Item>, count: Int)?) async throws {
    guard let confirmation = unconfirmed.take(), items?.count != 0 else { return }
    try await confirmation.ask(toRun: "the loop", for: items)
  }
}

extension Translator {
  /// A branch never depends on a translated command, whose "no" may not be that of the command that was typed.
  fileprivate func translate(_ step: Block.Step) -> [Translation] {
    var translator = self
    translator.step = step
    if step.use == .answer || step.use == .listWord { return [translator.untranslated(step.statement)] }
    return translator.translate(single: step.statement)
  }

  /// Throws for `if cat /app/port`, where `cat` would be the system's, although it reads a key on a line of its own.
  fileprivate func refuseAmbiguousProgram(in command: Translation) throws(ShellError) {
    guard command.pasted == nil, command.line.call.innermost.first.command?.syntax == .program else { return }
    var alone = command.typed
    alone.position = .line
    let translation = translate(command: alone)
    guard translation.isChanged, translation.isValid, let name = translation.layers.last?.command.name else { return }
    throw .badArguments(
      "in a condition, this command may be a program or stand for etch's \(name)",
      remedy: "for keys, write \(name); for the program, put `env` before it", at: alone.words[0])
  }

  /// A translator in which the variables that the block sets have made-up values.
  fileprivate func imitatingVariables(of block: Block) -> Translator {
    var translator = self
    for part in block.parts {
      if case .forLoop(_, let name, _, _) = part { translator.variables.imitate([name]) }
      if case .command(let step) = part { translator.variables.imitate(parse(step.statement).namesMeantToBeSet) }
    }
    return translator
  }
}

extension Block {
  /// A list of commands as a user would type it; nil if it has a keyword.
  fileprivate func listText(_ spell: (Step) -> String) -> String? {
    switch self {
    case .command(let step): return step.statement.position == .line ? spell(step) : nil
    case .sequence(let blocks):
      let texts = blocks.compactMap { $0.listText(spell) }
      return texts.count == blocks.count ? texts.joined(separator: "; ") : nil
    case .chain(let first, let others):
      return others.reduce(first.listText(spell)) { text, next in
        guard let text, let command = next.block.listText(spell) else { return nil }
        return "\(text) \(next.sign.rawValue) \(command)"
      }
    default: return nil
    }
  }
}
