import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellSyntax
import ShellTerminal

/// Implements `--batch`: queues consecutive commands that each put or delete one key, and sends them together.
package struct ScriptBatch: Sendable {
  package struct Write: Sendable {
    let line: Line
    fileprivate let invocation: Invocation
    fileprivate let operation: RequestOp
  }

  private let session: Session
  private var lines: ArraySlice<Write> = []
  private var queue = WriteQueue()

  package init(in session: Session) { self.session = session }

  package var isEmpty: Bool { lines.isEmpty }

  /// The first line that hasn't been sent.
  var next: Statement? { lines.first?.line.statement }

  /// Prepares a line for batching. Returns nil if it must run on its own, as does any line with an error.
  package func prepareWrite(for line: Line, on output: Console?) async -> Write? {
    let position = session.position
    let settings = position.settings
    let viewpoint = position.viewpoint
    guard !settings.showsTiming, line.mistake == nil,
      case .success(let parsed) = line.command, parsed.redirection == nil, parsed.pending == nil,
      parsed.context.streams.isEmpty,
      let plainWrite = parsed.command.plainWrite,
      parsed.effects == .writesKeys, !parsed.flags.isGiven(GlobalFlags.commandTimeout)
    else { return nil }
    // A batch would bypass the guard for the keys that a loop has excluded.
    if RunningLoop.current?.hasExclusions == true { return nil }
    // A key with an empty variable, a null or a wildcard needs checks that only an unbatched run makes.
    for (index, word) in parsed.words.enumerated() {
      if word.flaw != nil || (word.hasEmptyVariableAsSegment && parsed.command.parameter(at: index).isKey) {
        return nil
      }
    }
    if settings.expandsPatterns, parsed.words[0].hasActiveWildcard { return nil }
    let invocation = Invocation(
      parsed, session: session, viewpoint: viewpoint, console: output ?? session.console,
      etcd: ReadOnlyEtcd(position.etcd))
    do {
      let guards = Guards(session, settings, viewpoint)
      try guards.checkForm(of: parsed, isCaptured: false)
      try guards.checkKeys(of: parsed, mayWrite: true)
      try invocation.checkFormat()
      try guards.checkIsIntendedNode(for: parsed)
      try await session.checkCluster(before: parsed, mayWrite: true, settings)
      return try await plainWrite(invocation).map { Write(line: line, invocation: invocation, operation: $0) }
    } catch {
      return nil
    }
  }

  package func hasRoom(for write: Write) -> Bool { queue.hasRoom(for: write.operation) }

  package mutating func add(_ write: Write) {
    if lines.isEmpty { lines = [] }  // Releases the sent lines, which an empty slice still retains.
    lines.append(write)
    queue.add(write.operation)
  }

  /// Sends the next group of queued lines in one request.
  ///
  /// - Parameter onResult: called for each sent line, with a function that prints its result or throws its error.
  package mutating func sendNext(_ onResult: (Line, _ printResult: () async throws -> Void) async -> Void) async {
    let etcd = session.jobs.fence(session.etcd) ?? session.etcd  // Writes must fail if the script has lost a lock.
    let (count, result) = await CommandTimeout.$current.withValue(session.node.commandTimeout) {
      await queue.sendNext(on: etcd)
    }
    let sent = lines.prefix(count)
    lines.removeFirst(count)
    switch result {
    case .success(let responses):
      for (write, response) in zip(sent, responses) {
        record(write, response)
        await onResult(write.line) {
          let isPut = if case .responsePut = response.response { true } else { false }
          try await write.invocation.show(
            isPut ? .put(response.responsePut) : .deleteRange(response.responseDeleteRange))
        }
      }
    case .failure(let failure):
      guard let first = sent.first, let last = sent.last else { return }
      if !failure.isRefusal { record(first, nil) }  // The write may have been applied.
      var error = ShellError(await first.invocation.explained(failure))
      if count > 1 {
        let (start, end) = (first.line.statement.line, last.line.statement.line)
        // A loop sends a line many times.
        let writes = end - start + 1 < count ? "\(count) writes, from this one on," : "lines \(start) to \(end)"
        let batchCause = "\(writes) were sent as one batch, so either all or none of them were applied"
        error.cause = error.cause.map { "\($0); \(batchCause)" } ?? batchCause
      }
      await onResult(first.line) { throw error }
    }
  }

  private func record(_ write: Write, _ response: ResponseOp?) {
    if let recorded = RecordedWrite(title: write.invocation.command.name, of: write.operation, response) {
      session.record(recorded)
      session.recordWrite()
    }
  }
}
