import Keyspace
import ShellCore
import ShellLanguage
import ShellSyntax

/// Runs the commands of a block, each as it runs a line of its own. An error that it throws ends the block.
package protocol BlockHost {
  var session: Session { get }

  mutating func run(_ step: Block.Step) async throws -> StepResult
  /// Called before the block does something by itself on the statement's line.
  mutating func reach(_ statement: Statement) throws
  /// Returns only if the block may continue after the error.
  mutating func fail(with error: any Error, in statement: Statement) throws
  /// The error to throw for a failure after which nothing may run.
  mutating func stop(at error: any Error, in statement: Statement) -> any Error
  /// Sends the writes that `--batch` has queued, unless `line` is about to run and can't depend on them.
  mutating func sendWrites(before line: Line?) async throws
  /// Returns false to leave the loop to the caller.
  func takeOver(loop: Block) async throws -> Bool
  /// Called before the first round of a loop. `items` is nil for `while` and `until`.
  mutating func approve(loopOver items: (all: AnySequence<Item>, count: Int)?) async throws
}

package enum StepResult {
  case done, no(ShellError)
  /// An error has been reported.
  case failed
}

/// One run of a list or block.
package struct BlockRun<Host: BlockHost> {
  /// How a part of the block has ended.
  private enum End {
    case yes
    case no(ShellError, Block.Step)
    /// An error has been reported, after which the script continues.
    case failed
    case leaveLoop, nextRound
  }

  package private(set) var host: Host
  /// The status of the last command if it has answered "no". A bare `exit` passes it on, as in Bash.
  private var statusOfNo: Int32?

  private var session: Session { host.session }
  private var heldWrites: HeldWrites { HeldWrites(session: session) }

  package init(in host: Host) { self.host = host }

  package mutating func run(whole block: Block) async throws { _ = try await run(block) }

  private mutating func run(_ block: Block) async throws -> End {
    switch block {
    case .command(let step): return try await run(step)
    case .sequence(let blocks):
      var end = End.yes
      for block in blocks {
        end = try await run(block)
        switch end {
        case .leaveLoop, .nextRound: return end
        case .yes, .no, .failed: continue  // Only a condition's last command decides.
        }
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
    case .whileLoop(let word, let condition, let body):
      if try await !host.takeOver(loop: block) { try await run(body, while: condition, at: word) }
    case .forLoop(let word, let name, let list, let body):
      if try await !host.takeOver(loop: block) { try await run(body, for: name, in: list, at: word) }
    case .leaveLoop: return .leaveLoop
    case .nextRound: return .nextRound
    }
    statusOfNo = nil
    return .yes
  }

  // MARK: Commands and chains

  private mutating func run(_ step: Block.Step) async throws -> End {
    try checkCancellation(at: step.statement)
    let earlierStatus = statusOfNo.take()
    do {
      switch try await host.run(step) {
      case .done: return .yes
      case .failed: return .failed
      case .no(let error):
        statusOfNo = error.status
        return .no(error, step)
      }
    } catch var request as ExitRequest where !request.isGiven && (request.status ?? 0) == ExitStatus.success {
      request.status = earlierStatus ?? request.status
      throw request
    }
  }

  private mutating func run(_ first: Block, followedBy others: [(sign: Separator.Kind, block: Block)]) async throws
    -> End
  {
    var end = try await run(first)
    for (sign, block) in others {
      switch (end, sign) {
      case (.yes, .and), (.no, .or): end = try await run(block)
      case (.yes, _), (.no, _): continue
      default: return end
      }
    }
    guard case .no(var error, let step) = end, step.statement.position != .condition else { return end }
    // `[ … ] && COMMAND` is how people write a short `if`. After any other command, a "no" is a failure.
    if ["[", "test"].contains(step.statement.words[0].text) { return .yes }
    if step.wantsAnswer, error.remedy == nil {
      error.remedy = "to skip only the commands after &&, write `if COMMAND; then …; fi`"
    }
    try host.fail(with: error, in: step.statement)
    return .failed
  }

  /// Ends the block after Ctrl-C or a lost lock, which a command without a request wouldn't notice.
  private mutating func checkCancellation(at statement: @autoclosure () -> Statement) throws {
    if Task.isCancelled { throw host.stop(at: CancellationError(), in: statement()) }
  }

  // MARK: Loops

  private mutating func run(_ body: Block, while condition: Block, at word: Word) async throws {
    let header = Statement(words: [word], line: word.line)
    let isDryRun = session.settings.writes.isDryRun
    if isDryRun, body.waits, body.parts.allSatisfy(\.isPartOfWait), !condition.steps.contains(where: hasResult) {
      try host.reach(header)
      return heldWrites.skipWaitingLoop()
    }
    try await host.approve(loopOver: nil)
    // The keys of a dry run don't change while it waits.
    let waitsInVain = isDryRun && body.waits
    try await runAsOneCommand(named: word) { run in
      while true {
        let skippedCount = run.session.script.skippedSteps.count
        guard case .yes = try await run.run(condition) else { return }
        if !waitsInVain, case .leaveLoop = try await run.run(body) { return }
        if waitsInVain || run.session.script.skippedSteps.count > skippedCount {
          throw run.host.stop(at: run.heldWrites.unknownCourse("when the loop ends", at: word), in: header)
        }
      }
    }
  }

  /// True for a condition that later lines depend on, as in `until put /lock me --if-absent`.
  private func hasResult(_ step: Block.Step) -> Bool {
    let line = session.line(step)
    let effects = (try? line.command.get().allEffects) ?? []
    return line.assignedName != nil || effects.contains(.writesKeys)
  }

  private mutating func run(_ body: Block, for name: String, in list: [Block.ListWord], at word: Word) async throws {
    var parts: [AnySequence<Item>] = []
    var count = 0
    var exclusions: [ListingExclusions] = []
    for entry in list {
      switch entry {
      case .numbers(let first, let last):
        parts.append(AnySequence(stride(from: first, through: last, by: first <= last ? 1 : -1).lazy.map(Item.init)))
        count += abs(last - first) + 1
      case .text(let step):
        let line = session.line(step)
        try await host.sendWrites(before: line)
        try host.reach(step.statement)
        do {
          let found = try await session.items(in: line)
          parts.append(AnySequence(found.items))
          count += found.items.count
          if let own = found.exclusions { exclusions.append(own) }
        } catch {
          throw host.stop(at: line.masked(error, in: session), in: step.statement)
        }
      }
    }
    let items = AnySequence(parts.joined())
    try await host.approve(loopOver: (items, count))
    let loop = RunningLoop(of: name, exclusions: exclusions, runsFile: true)
    try await runAsOneCommand(named: word) { run in
      try await loop.run(over: items, in: run.session) {
        try run.checkCancellation(at: Statement(words: [word], line: word.line))
        if case .leaveLoop = try await run.run(body) { return false }
        return true
      }
    }
  }

  /// Runs the rounds of a loop. `undo` reverts their writes together, so no batch crosses its ends.
  private mutating func runAsOneCommand(named word: Word, _ rounds: (inout Self) async throws -> Void) async throws {
    try await host.sendWrites(before: nil)
    try await session.withWriteLog { $0.journal }.grouping(as: word.text) {
      do {
        try await rounds(&self)
      } catch {
        try await host.sendWrites(before: nil)
        throw error
      }
      try await host.sendWrites(before: nil)
    }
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
