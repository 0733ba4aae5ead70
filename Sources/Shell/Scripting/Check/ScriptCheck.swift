import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax
import ShellTerminal

/// Finds the mistakes in a script without a cluster. It follows the script's aliases, settings, variables and sourced
/// files in a session of its own, in which a placeholder stands for each result that only the real run knows.
///
/// `--check` reports every mistake. The automatic check before a file runs reports only the first error that is certain
/// to occur, and stops at the first line whose effect it can't predict.
package final class ScriptCheck {
  /// The session in which the script is about to run; nil for `--check`.
  let real: Session?
  let session: Session
  let etcd = CallRecorder(imitating: nil, limit: 1)
  private let console: Console
  var forecast = Forecast()
  /// The resolved paths of the files that are being walked.
  private(set) var openFiles: [String] = []
  /// False while the script's first statement is checked, which no line precedes.
  var hasEarlierLines = false
  private var status = ExitStatus.success

  var isAutomatic: Bool { real != nil }

  /// For `--check`.
  package init(_ table: CommandTable, _ launchSettings: Settings, _ variables: Variables, on console: Console) {
    real = nil
    self.console = console
    var settings = launchSettings
    // Report writes under --readonly, unless a dry run allows them.
    settings.isReadOnly = settings.staysReadOnly && !settings.writes.isDryRun
    session = Session(
      rehearsingOn: etcd, as: .init(etcd: etcd, name: "nothing", kind: .remote), table, settings, input: CheckInput(),
      warningsTo: console)
    session.changeVariables { $0 = variables }
  }

  /// For the automatic check.
  package init(before real: Session) {
    self.real = real
    console = real.console
    var settings = real.settings
    settings.isReadOnly = false  // A dry run or a writable context may lift it.
    // The real run will print the warnings and notes.
    session = Session(
      rehearsingOn: etcd, as: .init(etcd: etcd, name: real.node.name, kind: real.node.kind), real.table, settings,
      input: real.input, warningsTo: nil)
    session.changeVariables { $0 = real.variables }
    session.script.exported = real.script.exported
    session.changeDirectory(to: real.viewpoint.directory)
    forecast.isAtTopLevel = real.viewpoint.directory.isEmpty
  }

  /// - Returns: the status of the first mistake, or success.
  package func run(_ readers: [ScriptReader]) async -> Int32 {
    for reader in readers { await reader.lookForClientLines(session.table) }
    for reader in readers { await walk(reader) }
    if isAutomatic, status != ExitStatus.success {
      console.writeErrorLine("no line of \(readers.map(\.name).joined(separator: " or ")) was run")
    }
    return status
  }

  /// Checks each line of a file.
  func walk(_ original: ScriptReader) async {
    let mayChange = isAutomatic && original.size != nil && mayHaveWritten(original.name)
    guard !mayChange, let reader = isAutomatic ? original.makeCopy() : original else { return forecast.isLost = true }
    var runbook = Runbook(in: session, for: original)  // Checks lines that were pasted from a shell script.
    reader.use(session.systemLineRule)
    session.push(isAutomatic ? session.input(of: reader) : CheckInput(script: session.input(of: reader)))
    openFiles.append(resolvedPath(original.name))
    defer {
      session.pop()
      openFiles.removeLast()
    }
    // With `keep-going`, the real run gets past any error.
    while !isAutomatic || !(forecast.isLost || Task.isCancelled || session.settings.keepsGoing) {
      var current: (line: Line, kind: LineKind)?
      var lastInputLine = 0
      do {
        guard let statement = try await reader.nextStatement() else { return }
        if let blocks = BlockReader(for: statement, session.parser),
          !forecast.mayBeInInputLines || statement.beginsBlock
        {
          guard let isChecked = await checkBlock(beginningWith: statement, blocks, &runbook, readBy: reader) else {
            return
          }
          if isChecked { continue }
        }
        if !isAutomatic || runbook.mayPrecedePassword || !isValidPlainWrite(statement) {
          let (line, kind) = runbook.read(statement)
          current = (line, kind)
          lastInputLine = reader.lineNumber
          try await check(line, of: kind, &runbook, readBy: reader)
        }
        hasEarlierLines = true
        if isAutomatic, !runbook.mayPrecedePassword {
          let followsEtcdctl = current?.kind.isForEtcdctl == true && !forecast.mayBeInInputLines
          reader.takeBufferedLines(SimplePut(variables: session.variables, mayHaveEtcdctl: followsEtcdctl).matches)
        }
      } catch {
        if isAutomatic, forecast.mayBeInInputLines { continue }  // The real run might get past this line.
        let error = ShellError(any: current?.line.masked(error, in: session) ?? error)
        report(error, in: current?.line.statement, of: reader, isEtcdctlLine: current?.kind.isForEtcdctl == true)
        if isAutomatic { return }
        if let line = current?.line { await session.skipPassword(after: line, lastInputLine: lastInputLine) }
        // Stop after a read error, which would otherwise repeat forever.
        if current == nil, error.status == ExitStatus.io { return }
      }
    }
  }

  func check(_ line: Line, of kind: LineKind, _ runbook: inout Runbook, readBy reader: ScriptReader)
    async throws
  {
    let placeholders = Placeholders(in: line, session.variables)
    // Define the variables even if the line is invalid, so that later uses don't cause further errors.
    defer { session.imitate(line) }
    if kind.pasted != nil { forecast.mayBeInInputLines = false }
    if !placeholders.isEmpty || kind.removedWords.contains(where: session.variables.hasPlaceholder) {
      forecast.isConnectionKnown = false
    }
    // Only the automatic check has a connection with which to compare the flags of a pasted line.
    runbook.connected = forecast.isConnectionKnown ? real : nil
    if isAutomatic, line.mistake == nil, case .failure(let error) = line.command, placeholders.mayCause(error) {
      return forecast.isLost = true
    }
    guard try await runbook.admit(line, of: kind) else { return }
    do {
      try await check(line, with: placeholders, at: Place(reader: reader, isPasted: kind.pasted != nil))
    } catch let certain as CertainError {
      throw certain.error
    }
  }

  func report(_ error: ShellError, in statement: Statement?, of reader: ScriptReader, isEtcdctlLine: Bool) {
    forecast.isLost = true
    // The real run stops at its first statement before anything has happened, and reports the error itself.
    guard hasEarlierLines || !isAutomatic else { return }
    let first = statement?.words.first
    let place = "\(reader.name):\(error.line ?? first?.line ?? 1):\(error.column ?? first?.column ?? 1)"
    console.writeErrorLine("\(place): \((real ?? session).describe(error, isEtcdctlLine: isEtcdctlLine))")
    real?.script.lastFailure = error
    if status == ExitStatus.success { status = error.status }
  }

  /// True for a plain `put` or `del`, which doesn't affect how later lines are checked.
  private func isValidPlainWrite(_ statement: Statement) -> Bool {
    guard case .success(let parsed)? = session.plainLine(statement)?.command else { return false }
    return (try? invocation(of: parsed).checkOptions()) != nil
  }
}
