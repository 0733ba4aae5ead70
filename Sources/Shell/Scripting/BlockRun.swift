import Keyspace
import ShellCore
import ShellLanguage
import ShellSyntax

/// One run of a list or block in a script. Each command takes the same path as a line of its own.
struct BlockRun {
  /// How a part of the block has ended.
  private enum End {
    case yes
    case no(ShellError, Block.Step)
    /// An error has been reported, after which the script continues.
    case failed
    case leaveLoop, nextRound
    case stop
  }

  let runner: ScriptRunner
  var runbook: Runbook
  var outcome: ScriptRunner.Outcome
  /// The status of the last command if it has answered "no". A bare `exit` passes it on, as in Bash.
  var statusOfNo: Int32?

  private var session: Session { runner.session }
  private var heldWrites: HeldWrites { HeldWrites(session: session) }

  mutating func run(whole block: Block) async throws(ExitRequest) { _ = try await run(block) }

  private mutating func run(_ block: Block) async throws(ExitRequest) -> End {
    switch block {
    case .command(let step): return try await run(step)
    case .sequence(let blocks):
      var end = End.yes
      for block in blocks {
        end = try await run(block)
        if case .yes = end { continue }
        if case .no = end { continue }  // Only a condition's last command decides.
        guard case .failed = end else { return end }
      }
      return end
    case .chain(let first, let others): return try await run(first, followedBy: others)
    case .negation(let inner):
      switch try await run(inner) {
      case .yes:
        statusOfNo = ExitStatus.error
        return inner.steps.last.map { .no(ShellError("the condition is false"), $0) } ?? .yes
      case .no:
        statusOfNo = nil
        return .yes
      case let end: return end
      }
    case .choice(let branches, let otherwise):
      for (condition, body) in branches {
        let end = try await run(condition)
        if case .yes = end { return try await run(body) }
        guard case .no = end else { return end }
      }
      if otherwise == nil { statusOfNo = nil }
      return try await run(otherwise ?? .sequence([]))
    case .whileLoop(let word, let condition, let body): return try await run(body, while: condition, at: word)
    case .forLoop(let word, let name, let list, let body): return try await run(body, for: name, in: list, at: word)
    case .leaveLoop: return .leaveLoop
    case .nextRound: return .nextRound
    }
  }

  // MARK: Commands and chains

  private mutating func run(_ step: Block.Step) async throws(ExitRequest) -> End {
    if let stop = interruption(at: step.statement) { return stop }
    let earlierStatus = statusOfNo.take()
    let result: ScriptRunner.StepResult
    do {
      result = try await runner.run(step, &runbook, &outcome)
    } catch {
      guard !error.isGiven, let earlierStatus else { throw error }
      throw ExitRequest(status: earlierStatus)
    }
    if case .no(let error) = result { statusOfNo = error.status }
    // What depends on the answer may guard the later lines, so an error in its place stops even `keep-going`.
    if case .failed = result, step.wantsAnswer { outcome.isOver = true }
    if outcome.isOver { return .stop }
    switch result {
    case .done: return .yes
    case .no(let error): return .no(error, step)
    case .failed: return .failed
    }
  }

  private mutating func run(_ first: Block, followedBy others: [(sign: Separator.Kind, block: Block)])
    async throws(ExitRequest) -> End
  {
    var end = try await run(first)
    for (sign, block) in others {
      switch (end, sign) {
      case (.yes, .and), (.no, .or): end = try await run(block)
      case (.yes, _), (.no, _): continue
      default: return end
      }
    }
    guard case .no(let error, let step) = end, step.statement.position != .condition else { return end }
    // `[ … ] && COMMAND` is how people write a short `if`. After any other command, a "no" is a failure.
    if ["[", "test"].contains(step.statement.words[0].text) { return .yes }
    return fail(with: error, in: step.statement)
  }

  private mutating func fail(with error: any Error, in statement: Statement, isFatal: Bool = false) -> End {
    runner.end(statement, with: runner.explained(error), &outcome)
    if isFatal { outcome.isOver = true }
    return outcome.isOver ? .stop : .failed
  }

  /// Ends the script after Ctrl-C or a lost lock, which a command without a request wouldn't notice.
  private mutating func interruption(at statement: @autoclosure () -> Statement) -> End? {
    guard Task.isCancelled else { return nil }
    runner.end(statement(), with: session.script.haltReason ?? ShellError(any: CancellationError()), &outcome)
    outcome.isOver = true
    return .stop
  }

  // MARK: Loops

  private mutating func run(_ body: Block, while condition: Block, at word: Word) async throws(ExitRequest) -> End {
    let header = Statement(words: [word], line: word.line)
    let isDryRun = session.settings.writes.isDryRun
    if isDryRun, body.waits, body.parts.allSatisfy(\.isPartOfWait) {
      session.script.reach(line: word.line, of: runner.reader.name)
      heldWrites.skipWaitingLoop()
      return .yes
    }
    return try await grouping(as: word) { run throws(ExitRequest) in
      while true {
        let skippedCount = run.session.script.skippedSteps.count
        switch try await run.run(condition) {
        case .yes: break
        case .no: return .yes
        case let end: return end
        }
        // The keys of a dry run don't change while it waits.
        let waitsInVain = isDryRun && body.waits
        if !waitsInVain, let end = try await run.runRound(of: body) { return end }
        guard waitsInVain || run.session.script.skippedSteps.count > skippedCount else { continue }
        let error = run.heldWrites.unknownCourse("when the loop ends", at: word)
        return run.fail(with: error, in: header, isFatal: true)
      }
    }
  }

  private mutating func run(_ body: Block, for name: String, in list: [Block.ListWord], at word: Word)
    async throws(ExitRequest) -> End
  {
    var parts: [AnySequence<Item>] = []
    var exclusions: [ListingExclusions] = []
    for entry in list {
      switch entry {
      case .numbers(let first, let last):
        parts.append(AnySequence(stride(from: first, through: last, by: first <= last ? 1 : -1).lazy.map(Item.init)))
      case .text(let step):
        guard runner.begin(step.statement, &outcome) else { return .stop }
        let line = session.line(step.statement)
        do {
          let found = try await session.items(in: line)
          parts.append(AnySequence(found.items))
          if let own = found.exclusions { exclusions.append(own) }
        } catch {
          return fail(with: line.masked(error, in: session), in: step.statement, isFatal: true)
        }
      }
    }
    let loop = RunningLoop(of: name, exclusions: exclusions, runsFile: true)
    return try await grouping(as: word, within: loop) { run throws(ExitRequest) in
      for item in parts.joined() {
        if let stop = run.interruption(at: Statement(words: [word], line: word.line)) { return stop }
        run.session.changeVariables { $0.bind(name, to: item) }
        loop.begin(item)
        if let end = try await run.runRound(of: body) { return end }
      }
      return .yes
    }
  }

  /// Returns how the loop ends; nil if it continues.
  private mutating func runRound(of body: Block) async throws(ExitRequest) -> End? {
    switch try await run(body) {
    case .leaveLoop: .yes
    case .stop: .stop
    case .yes, .no, .failed, .nextRound: nil
    }
  }

  /// Runs a loop, whose writes `undo` reverts together.
  private mutating func grouping(
    as word: Word, within loop: RunningLoop? = nil, _ rounds: (inout BlockRun) async throws(ExitRequest) -> End
  ) async throws(ExitRequest) -> End {
    var result = Result<End, ExitRequest>.success(.yes)
    await session.withWriteLog { $0.journal }.grouping(as: word.text) {
      await RunningLoop.$current.withValue(loop ?? RunningLoop.current) {
        do throws(ExitRequest) { result = .success(try await rounds(&self)) } catch { result = .failure(error) }
      }
    }
    statusOfNo = nil
    return try result.get()
  }
}

extension Block {
  /// True if one of the commands is `sleep`.
  var waits: Bool { steps.contains { $0.statement.words[0].isKeyword("sleep") } }

  fileprivate var isPartOfWait: Bool {
    switch self {
    case .sequence: true
    case .command(let step):
      ["sleep", "echo"].contains(where: step.statement.words[0].isKeyword)
        && step.statement.words.allSatisfy { $0.expansions.isEmpty && $0.followingText == nil }
    default: false
    }
  }
}
