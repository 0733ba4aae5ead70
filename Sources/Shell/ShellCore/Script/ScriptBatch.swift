import EtcdAPI
import Keyspace
import ShellLanguage
import ShellTerminal

/// Consecutive lines that each put or delete one key, and wait to be sent together: `--batch`.
struct ScriptBatch {
  struct Line {
    let statement: Statement
    fileprivate let invocation: Invocation
    fileprivate let operation: RequestOp
  }

  private let session: Session
  private var lines: ArraySlice<Line> = []
  private var queue = WriteQueue()

  init(in session: Session) { self.session = session }

  var isEmpty: Bool { lines.isEmpty }

  /// The first line that hasn't been sent.
  var next: Statement? { lines.first?.statement }

  /// Nil if the statement has to run on its own, also if it has a mistake or gets a warning.
  func line(for statement: Statement, on output: Console?) async -> Line? {
    let (etcd, _, settings, viewpoint) = session.position
    guard !settings.holdsWritesBack, !settings.showsTiming, session.script[\.unmeantNode] == nil,
      statement.tail == nil, !statement.isBackground, statement.words.last?.endsInSemicolon == false,
      session.habits(in: statement).isEmpty,
      let parsed = try? session.table.parse(try session.resolved(statement).words),
      let plainWrite = parsed.command.plainWrite, parsed.effects == .writesKeys,
      !parsed.flags.isGiven(GlobalFlags.commandTimeout)
    else { return nil }
    let invocation = Invocation(
      parsed, session: session, viewpoint: viewpoint, console: output ?? session.console, etcd: ReadOnlyEtcd(etcd))
    do {
      try session.checkWrites(of: parsed, WriteBan(settings, viewpoint))
      try invocation.checkFormat()
      return try await plainWrite(invocation).map { Line(statement: statement, invocation: invocation, operation: $0) }
    } catch {
      return nil
    }
  }

  func hasRoom(for line: Line) -> Bool { queue.hasRoom(for: line.operation) }

  mutating func add(_ line: Line) {
    if lines.isEmpty { lines = [] }
    lines.append(line)
    queue.add(line.operation)
  }

  /// Sends the first lines.
  ///
  /// - Parameter end: called for each of them in order, with a function that prints its result or throws its error.
  mutating func sendNext(_ end: (Statement, _ conclude: () async throws -> Void) async -> Void) async {
    let etcd = session.fenced(session.etcd)
    let (count, result) = await CommandTimeout.$current.withValue(session.node.commandTimeout) {
      await queue.sendNext(on: etcd)
    }
    let sent = lines.prefix(count)
    lines.removeFirst(count)
    switch result {
    case .success(let responses):
      for (line, response) in zip(sent, responses) {
        record(line, response)
        await end(line.statement) {
          let isPut = if case .responsePut = response.response { true } else { false }
          try await line.invocation.show(
            isPut ? .put(response.responsePut) : .deleteRange(response.responseDeleteRange))
        }
      }
    case .failure(let failure):
      guard let first = sent.first, let last = sent.last else { return }
      if !failure.isRefusal { record(first, nil) }
      var error = ShellError(await first.invocation.explained(failure))
      if count > 1 {
        let doubt =
          "lines \(first.statement.line) to \(last.statement.line) were sent together, and all or none were written"
        error.cause = error.cause.map { "\($0); \(doubt)" } ?? doubt
      }
      await end(first.statement) { throw error }
    }
  }

  private func record(_ line: Line, _ response: ResponseOp?) {
    if let write = RecordedWrite(title: line.invocation.command.name, of: line.operation, response) {
      session.journal.add(write)
    }
  }
}
