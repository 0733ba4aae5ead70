import ShellCore
import ShellLanguage
import ShellSyntax

extension ScriptRunner {
  /// Reads, checks and runs the list or block that a statement begins.
  func runBlock(
    beginningWith first: Statement, _ blocks: BlockReader, _ runbook: inout Runbook, _ outcome: inout Outcome
  )
    async throws(ExitRequest)
  {
    let block: Block?
    do {
      block = try await reader.block(beginningWith: first, blocks)
    } catch {
      end(first, with: session.script.haltReason ?? error, &outcome)
      return stop(&outcome)
    }
    guard let block else {
      let (line, kind) = runbook.read(first)
      try await admitAndRun(first, as: line, of: kind, &runbook, &outcome)
      return
    }
    // Even from a pipe, a block with a mistake doesn't run in part.
    if let (error, statement) = await ScriptCheck(before: session).mistake(in: block, runbook, readBy: reader) {
      end(statement, with: error, &outcome)
      let lines = block.steps.map { runbook.read($0.statement).line }
      if !isStartupFile { lines.forEach(session.recordFailure) }
      let guardsLaterLines = lines.contains { $0.decidesNextLines || $0.isRefusedGuard }
      if guardsLaterLines || block.steps.contains(where: \.wantsAnswer) { stop(&outcome) }
      return
    }
    var host = ScriptHost(runner: self, runbook: runbook, outcome: outcome, batch: ScriptBatch(in: session))
    host.runner.interrupts = nil  // Ctrl-C ends the whole block.
    host.outcome.isInBlock = true
    host.outcome.failureInBlock = nil
    host = (try? await interruptibly { [host] in await host.running(block) }) ?? host
    runbook = host.runbook
    outcome = host.outcome
    outcome.isInBlock = false
    showFrame(of: first, outcome.failureInBlock, outcome)
    if let request = host.exitRequest { throw request }
  }
}

private struct ScriptHost: BlockHost {
  /// Ends the block after an error has been reported.
  private struct Stop: Error {}

  var runner: ScriptRunner
  var runbook: Runbook
  var outcome: ScriptRunner.Outcome
  var batch: ScriptBatch
  var exitRequest: ExitRequest?

  var session: Session { runner.session }

  /// Runs the block, and returns the state after it.
  func running(_ block: Block) async -> ScriptHost {
    var run = BlockRun(in: self)
    var failure: (any Error)?
    do { try await run.run(whole: block) } catch { failure = error }
    var host = run.host
    do { try await host.sendWrites(before: nil) } catch { failure = error }
    host.exitRequest = failure as? ExitRequest
    if failure != nil, host.exitRequest == nil { runner.stop(&host.outcome) }
    return host
  }

  mutating func run(_ step: Block.Step) async throws -> StepResult {
    let (line, kind) = runbook.read(step)
    if runner.isBatched, step.use == .statement, kind.isOwn,
      let write = await batch.prepareWrite(for: line, on: runner.output)
    {
      if !batch.hasRoom(for: write) { try await sendWrites(before: nil) }
      batch.add(write)
      return .done
    }
    if !batch.isEmpty { try await sendWrites(before: kind.isOwn ? line : nil) }
    let result = try await runner.admitAndRun(
      step.statement, as: line.placed(as: step), of: kind, step: step, &runbook, &outcome)
    // What depends on the answer may guard the later lines, so an error in its place stops even `keep-going`.
    if case .failed = result, step.wantsAnswer { throw Stop() }
    if outcome.isOver { throw Stop() }
    return result
  }

  mutating func sendWrites(before line: Line?) async throws {
    guard let next = batch.next, runner.echoes || line?.onlyComputes != true else { return }
    // A test may have failed since these writes were queued. Without a batch, they would have been made by then.
    let wasOver = exchange(&outcome.isOver, with: false)
    if !Task.isCancelled {
      await runner.send(&batch, &outcome)
    } else if !wasOver {
      _ = stop(at: CancellationError(), in: next)
    }
    if !outcome.isOver, batch.isEmpty { return outcome.isOver = wasOver }
    outcome.isOver = outcome.isOver || wasOver
    batch = ScriptBatch(in: session)
    throw Stop()
  }

  mutating func reach(_ statement: Statement) throws { if !runner.begin(statement, &outcome) { throw Stop() } }

  mutating func fail(with error: any Error, in statement: Statement) throws {
    runner.end(statement, with: runner.explained(error), &outcome)
    if outcome.isOver { throw Stop() }
  }

  mutating func stop(at error: any Error, in statement: Statement) -> any Error {
    runner.end(statement, with: session.script.haltReason ?? error, &outcome)
    return Stop()
  }

  func takeOver(loop: Block) -> Bool { false }

  func approve(loopOver items: (all: AnySequence<Item>, count: Int)?) {}
}

extension Line {
  /// True for `exit`, and if the next lines may be the command's input. They must not run if this line is refused.
  fileprivate var decidesNextLines: Bool {
    ((try? command.get().layers) ?? []).contains { $0.mayReadNextLines || $0.command.name == "exit" }
  }
}
