import Keyspace
import Scripting
import ShellCore
import ShellLanguage
import ShellPrompt
import ShellTerminal

extension Command {
  static let each = Command(
    "each", group: .session, summary: "Runs a command for each item of a list",
    parameters: [Parameter("name", .text), Parameter("command", .command, repeated: true)],
    details: """
      Write each after a pipe. The rest of the line runs once for each item, with the item in $NAME.

        grep -l '^done$' /jobs | each k del $k
        !cat hosts.txt | each h put /hosts/$h up
        ls /tenants | each t source tenant.etch
        grep -l old /app | each k get $k | sed s/old/new/g | put $k

      `ls`, `find`, `keys`, `grep -l` and `get --keys-only` give full names, whatever the current directory. A directory
      keeps its final slash, and $NAME/quota has only one. `lease list` and `member list` give IDs, `user list` and
      `role list` give names. A program gives its lines, except blank ones. A line with white space or an invisible
      character at its edge is refused. After a listing, a filter reads the same text as it would without each.

      The list is complete before the first command runs, and the first error stops the line. At the prompt, you confirm
      all changes to keys at once, unless the command has --yes. `undo` reverts all items, and `let` stores a line for
      each.

      Writes, copies and exports of an item leave out the keys that match the listing's --exclude. Any other command
      is refused if it would change an excluded key that the listing saw in a listed directory.

      An item must not replace what an earlier one has moved. Outside a sourced file, the same holds for cp, >, export
      and `| put`, except in `get /n | … | put /n`. >> joins values without a separator.
      """,
    examples: ["put /tenants/a/plan free", "ls /tenants | each t put $t/quota 100"], effects: .runsLines,
    place: .session, syntax: .loop
  ) { invocation in
    guard let loop = invocation.loop else { preconditionFailure("each has no command after it") }
    try await LoopRun(loop: loop, invocation: invocation).run()
  }
}

/// One run of an `each` line.
private struct LoopRun {
  let loop: Loop
  let invocation: Invocation

  private var session: Session { invocation.session }
  private var confirmation: LoopConfirmation { LoopConfirmation(invocation: invocation) }

  func run() async throws {
    // Refuse a forbidden command even if the list is empty, and before its programs run.
    try Guards(of: session).checkForm(of: loop.sample, isCaptured: invocation.divertedOutput?.result != nil)
    let needsConfirmation = confirmation.isNeeded(for: loop.sample)
    if needsConfirmation, await LoopPreview(session: session).isPossible(for: loop.sample) {
      return try await confirmation.runWithPreview { try await runCommands(on: $0) }
    }
    try await runCommands(on: invocation.divertedOutput, asksFirst: needsConfirmation)
  }

  private func runCommands(on output: Console?, asksFirst: Bool = false) async throws {
    let (items, exclusions) = try await invocation.items()
    if items.isEmpty { return invocation.hint("the list is empty, so no command was run") }
    let earlier = session.variables
    defer { session.changeVariables { $0.restore(loop.name, from: earlier) } }
    try await loop.checkDestinations(of: items, in: session)
    if asksFirst {
      try await confirmation.ask(toRun: "`\(loop.sample.command.name)`", for: (AnySequence(items), items.count))
    }
    try await session.withWriteLog { $0.journal }.grouping(as: invocation.command.name) {
      let runsFile = loop.sample.layers.contains { $0.effects.contains([.runsLines, .readsFiles]) }
      let running = RunningLoop(of: loop.name, exclusions: exclusions.map { [$0] } ?? [], runsFile: runsFile)
      var rounds = Rounds(of: items, loop: loop, invocation: invocation, output: output)
      try await running.run(over: items, in: session) {
        try await rounds.runNext()
        return true
      }
      try await rounds.sendWrites()
    }
  }
}

/// Runs the command of an `each` for one item after the other.
private struct Rounds {
  private let items: [Item]
  private let loop: Loop
  private let invocation: Invocation
  private let output: Console?
  private var batch: ScriptBatch?
  /// Leaves out the items whose writes are still queued.
  private var doneCount = 0

  private var session: Session { invocation.session }

  init(of items: [Item], loop: Loop, invocation: Invocation, output: Console?) {
    self.items = items
    self.loop = loop
    self.invocation = invocation
    self.output = output
    // `let` stores a result for each item, such as the revision of its write.
    if session.settings.writes == .batched, session.mode == .script, output?.result == nil {
      batch = ScriptBatch(in: session)
    }
  }

  /// The loop's variable must have the item.
  mutating func runNext() async throws {
    let line = session.line(of: loop)
    if !Task.isCancelled, let write = await batch?.prepareWrite(for: line, on: output) {
      if batch?.hasRoom(for: write) == false { try await sendWrites() }
      batch?.add(write)
      return
    }
    try await sendWrites()
    do {
      try Task.checkCancellation()
      try await session.run(try line.validCommand(), on: output)
    } catch {
      throw stop(at: line.masked(error, in: session))
    }
    if let result = output?.result {
      output?.flush()
      result.endItem()
    }
    doneCount += 1
  }

  mutating func sendWrites() async throws {
    let session = session
    while batch?.isEmpty == false {
      if Task.isCancelled { throw stop(at: CancellationError()) }
      var (count, failure) = (0, (any Error)?.none)
      await batch?.sendNext { line, printResult in
        do {
          try await printResult()
          count += 1
        } catch {
          failure = failure ?? line.masked(error, in: session)
        }
      }
      doneCount += count
      if let failure { throw stop(at: failure) }
    }
  }

  /// Adds to an error how far the loop has come.
  private func stop(at error: any Error) -> any Error {
    if error is ExitRequest { return error }
    let total = items.count == 1 ? "1 item" : "\(items.count) items"
    let progress = session.stagedOverlay == nil ? "\(doneCount) of \(total) done" : "nothing was written"
    let stop = "`each` stopped at \(items[doneCount].shown(in: session)): \(progress)"
    guard error is ExitAfterReport else { return invocation.failure(error, leaving: stop) }
    invocation.inform(stop)
    return error
  }
}
