import EtcdAPI
import ShellLanguage
import ShellOutput
import Synchronization

/// A user's session: the node in use, the settings, the background jobs, and the console.
package final class Session: Sendable {
  /// Where commands come from. Decides whether a command can ask questions and read further lines.
  package enum Mode: Sendable { case oneShot, script, prompt }

  /// The kind of lines that `txn` reads.
  enum TransactionPart: Sendable { case comparisons, requests }

  /// The node in use.
  package struct Node: Sendable {
    var etcd: any Etcd
    /// The node's addresses, its folder, or `memory`.
    var name: String
    /// A shorter name for the prompt, and its style.
    var shortName: String
    var style = "1;36"
    var isEmbedded: Bool
    /// True if the node's data ends with it.
    var isInMemory = false
    /// Controls an embedded cluster; nil for a single node and for remote ones.
    var lab: (any Lab)?
    /// How long a command may wait for an embedded cluster. A single node never waits, and a remote client has its own limit.
    var commandTimeout: Duration?
    /// Runs calls to this node without switching threads; nil if it makes no difference.
    var executor: (any TaskExecutor)?
    /// The addresses at which other clients can reach an embedded node.
    var urls: [String] = []
    var closePorts: @Sendable () async -> Void = {}

    package init(
      etcd: any Etcd, name: String, shortName: String? = nil, isEmbedded: Bool, executor: (any TaskExecutor)? = nil
    ) {
      self.etcd = etcd
      self.name = name
      self.shortName = shortName ?? name
      self.isEmbedded = isEmbedded
      self.executor = executor
    }

    /// Closes an embedded node, after disconnecting other clients, or the connection to remote ones.
    func close() async {
      await closePorts()
      await etcd.close()
    }
  }

  private struct State {
    var node: Node
    var settings: Settings
    var viewpoint = Viewpoint()
    var inputs: [any LineInput]
    var connection: Connection
    var addedMembers: [UInt64: String] = [:]
    var lastWrite: RecordedWrite?
    var variables = Variables()
    var revisionTimes = RevisionTimes()
    var outage: String?
    var transactionPart: TransactionPart?
  }

  let mode: Mode
  let table: CommandTable
  let console: Console
  let jobs: Jobs
  /// The name under which the program was started. Decides which program's behaviour it follows.
  let program: ProgramName
  /// Starts embedded nodes and restores folders.
  let localNodes: LocalNodes
  /// The file that keeps the lines typed at the prompt.
  let historyFile: String?
  /// `~/.etchrc`
  let startFile: String?
  /// The user and password from the ETCDCTL_ variables.
  let credentials: Connection
  private let connector: @Sendable (Connection) throws -> Node
  private let state: Mutex<State>

  package init(
    node: Node, console: Console, input: any LineInput, mode: Mode, table: CommandTable,
    settings: Settings = Settings(), program: ProgramName = .etch, localNodes: LocalNodes = .none,
    historyFile: String? = nil, startFile: String? = nil, credentials: Connection = Connection(),
    connection: Connection = Connection(), connector: @escaping @Sendable (Connection) throws -> Node
  ) {
    self.mode = mode
    self.table = table
    self.console = console
    self.program = program
    self.localNodes = localNodes
    self.historyFile = historyFile
    self.startFile = startFile
    self.credentials = credentials
    self.connector = connector
    jobs = Jobs(console: console)
    state = Mutex(State(node: node, settings: settings, inputs: [input], connection: connection))
  }

  var node: Node { state.withLock { $0.node } }
  var etcd: any Etcd { state.withLock { $0.node.etcd } }
  var settings: Settings { state.withLock { $0.settings } }
  /// The connection to remote nodes, from the program's flags until `login` or `use` changes it.
  var connection: Connection { state.withLock { $0.connection } }

  /// The keys that the last command wrote which wrote any. Only known at a prompt, where `undo` needs it.
  var lastWrite: RecordedWrite? { state.withLock { $0.lastWrite } }

  func change(_ body: (inout Settings) -> Void) { state.withLock { body(&$0.settings) } }

  /// The session's directory and revision, which `cd` and `at` change.
  var viewpoint: Viewpoint {
    get { state.withLock { $0.viewpoint } }
    set { state.withLock { $0.viewpoint = newValue } }
  }

  var variables: Variables {
    get { state.withLock { $0.variables } }
    set { state.withLock { $0.variables = newValue } }
  }

  /// Set while `txn` asks for its lines, so that Tab completes those instead of commands.
  var transactionPart: TransactionPart? {
    get { state.withLock { $0.transactionPart } }
    set { state.withLock { $0.transactionPart = newValue } }
  }

  /// The times of revisions, as far as a prompt has seen them pass.
  var revisionTimes: RevisionTimes { state.withLock { $0.revisionTimes } }
  func noteRevision(_ revision: Int64, at time: ClockTime = .now) {
    state.withLock { $0.revisionTimes.note(revision, at: time) }
  }

  /// The reason why remote nodes accept no writes, for the prompt: `no quorum 1/3`. Nil if they do.
  var outage: String? {
    get { state.withLock { $0.outage } }
    set { state.withLock { $0.outage = newValue } }
  }

  /// The names of members that this session has added. A member reports its name only once it has started.
  var addedMembers: [UInt64: String] { state.withLock { $0.addedMembers } }
  func nameMember(_ id: UInt64, _ name: String) { state.withLock { $0.addedMembers[id] = name } }

  /// The input for commands that read their own lines: the innermost script, or the prompt.
  var input: any LineInput { state.withLock { $0.inputs.last! } }

  func push(_ input: any LineInput) { state.withLock { $0.inputs.append(input) } }
  var inputDepth: Int { state.withLock { $0.inputs.count } }
  func pop() { _ = state.withLock { $0.inputs.removeLast() } }

  /// True if a person reads the output. etcdctl writes the same to a terminal as to a pipe, and so does etch under its
  /// name: scripts run it by `ssh -t` and `kubectl exec -it`.
  var isForPerson: Bool { console.isTerminal && program == .etch }

  /// True if a time can be typed in the place of a revision. Only a prompt stays open long enough to note them, and in a
  /// script, `5m` is a key.
  var takesTimes: Bool { mode == .prompt && input.person != nil }

  /// The standard input of programs that commands run.
  var programInput: ChildProcess.Input { mode == .script ? .nothing : .own }

  /// Runs one statement.
  ///
  /// - Parameter other: receives the output in place of the session's console.
  func run(_ statement: Statement, on other: Console? = nil) async throws {
    let statement = try resolved(statement)
    do {
      try await run(resolved: statement, on: other)
    } catch {
      throw PasswordMask(statement).applied(to: error)
    }
  }

  private func run(resolved statement: Statement, on other: Console?) async throws {
    var statement = statement
    if let redirection = Redirection(statement, in: self, on: other) { return try await redirection.run() }
    if let tail = statement.tail {
      try replaceVariables(in: &statement.words, tail.index..<statement.words.count)
    }
    let parsed = try table.parse(statement.words)
    // In a transaction a semicolon ends a request.
    if let last = statement.words.last, last.endsInSemicolon, parsed.command.readsFlags, parsed.command !== Command.txn
    {
      let word = PasswordMask(statement).applied(to: last.shown)
      console.writeErrorLine("warning: \(word) includes its semicolon; a command needs none at its end")
    }
    try await run(parsed, isBackground: statement.isBackground, on: other)
  }

  /// Replaces an alias by its command, and then the variables by their values. A program that the line names finds those
  /// in its environment.
  func resolved(_ statement: Statement) throws(ShellError) -> Statement {
    var statement = settings.expanded(statement)
    try replaceVariables(in: &statement.words, 0..<(statement.tail?.index ?? statement.words.count))
    return statement
  }

  /// An alias keeps its variables, which are replaced whenever it is used.
  private func replaceVariables(in words: inout [Word], _ range: Range<Int>) throws(ShellError) {
    let variables = variables
    guard !variables.values.isEmpty, let first = words.first, table[table.fullFirst(first.text)] !== Command.alias
    else { return }
    try variables.replace(in: &words, range)
  }

  /// The command that does a statement's work: `put /a 1` of `time put /a 1`. Guards must ask this one.
  func innermost(of statement: Statement) throws(ShellError) -> CommandTable.Parsed {
    let parsed = try table.parse(try resolved(statement), Settings())
    guard [Command.time, .repeat, .let, .every].contains(where: { $0 === parsed.command }),
      let words = parsed.innerWords
    else { return parsed }
    return try innermost(of: Statement(words: words))
  }

  /// - Parameters:
  ///   - viewpoint: the position to resolve keys from, if not the session's own.
  ///   - other: receives the output in place of the session's console.
  func run(
    _ parsed: CommandTable.Parsed, isBackground: Bool = false, from viewpoint: Viewpoint? = nil,
    on other: Console? = nil
  ) async throws {
    let command = parsed.command
    let (node, settings, current) = state.withLock { ($0.node, $0.settings, $0.viewpoint) }
    let viewpoint = viewpoint ?? current
    let console = other ?? console
    if command.writes, !parsed.flags[DryRun.flag] {
      try settings.checkWrite(by: command, at: viewpoint.revision, mode)
      try parsed.refuseEmptyVariable()
    }
    if isBackground, !command.runsInBackground {
      throw ShellError.badArguments(
        "\(command.name) cannot run in the background",
        remedy: "\(table.backgroundCommands) take a trailing &; quote it if it is meant literally")
    }
    try command.check(node, mode)
    let isPaged = mode == .prompt && settings.isPaging && console.isTerminal && !isBackground && other == nil
    let page = isPaged ? Page(on: console) : nil
    let isRecorded = mode == .prompt && command.writes && [.keys, .revisions, .v2].contains(command.group)
    let recorder = isRecorded ? WriteRecorder(node.etcd, title: command.name) : nil
    defer { if let write = recorder?.write { state.withLock { $0.lastWrite = write } } }
    let invocation = Invocation(
      parsed, isBackground: isBackground, session: self, viewpoint: viewpoint,
      console: page.map { Console(sink: $0, isTerminal: true, isColored: console.isColored) } ?? console,
      recorder: recorder)
    func runWithin(_ timeout: Duration?) async throws {
      if let timeout { return try await CommandTimeout.$current.withValue(timeout) { try await runWithin(nil) } }
      if let page {
        try await page.run(on: node.executor) { try await invocation.run() }
      } else {
        try await invocation.run()
      }
    }
    let start = ContinuousClock.now
    var failure: (any Error)?
    do {
      let isUnlimited = program == .etcdctl && command.isUnlimitedInEtcdctl
      try await runWithin(
        parsed.flags.given(GlobalFlags.commandTimeout) ?? (isUnlimited ? CommandTimeout.unlimited : node.commandTimeout)
      )
    } catch {
      failure = error
    }
    let took = ContinuousClock.now - start
    await page?.end()
    if settings.showsTiming { failure = console.showTime(took, after: failure) }
    if let failure { throw failure }
  }

  /// Connects to other nodes, without switching to them.
  func open(_ connection: Connection) throws -> Node { try connector(connection) }

  /// Switches to other nodes or another user, once one of the nodes has answered. Stops the watches on the old node.
  func connect(by connection: Connection) async throws {
    let next = try open(connection)
    do {
      // Every member answers this request, even without a leader and for any user.
      _ = try await next.etcd.memberList(MemberListRequest())
    } catch  where error.message == EtcdError.userEmpty.message {
      // The server is there, and needs a login.
    } catch {
      await next.close()
      throw error
    }
    for job in jobs.all { console.writeErrorLine("[\(job.number)] stopped: \(job.title)") }
    await jobs.stopAll()
    let left = state.withLock { state in
      defer { (state.node, state.connection) = (next, connection) }
      // A read-only context protects its own cluster.
      if connection.isReadOnly != state.connection.isReadOnly { state.settings.isReadOnly = connection.isReadOnly }
      // Revision numbers of one cluster mean nothing in another.
      (state.viewpoint.revision, state.lastWrite) = (0, nil)
      (state.revisionTimes, state.outage) = (RevisionTimes(), nil)
      return state.node
    }
    await left.close()
  }

  /// Ends the session. In a script, watches print all earlier writes first.
  func end() async {
    if mode == .script { await jobs.catchUp(with: etcd) }
    await jobs.stopAll()
    console.flush()
    await node.close()
  }
}

extension Settings {
  fileprivate func checkWrite(by command: Command, at revision: Int64, _ mode: Session.Mode) throws(ShellError) {
    if isReadOnly {
      throw ShellError(
        "\(command.name) may write, and this session is read-only",
        remedy: mode == .oneShot ? "etch … -c ':set readonly off' -c '\(command.name) …'" : ":set readonly off",
        status: ExitStatus.badFeature)
    }
    if revision != 0 {
      throw ShellError(
        "\(command.name) may write, and this session reads revision \(revision)", remedy: "at now",
        status: ExitStatus.badFeature)
    }
  }
}

extension Command {
  func check(_ node: Session.Node, _ mode: Session.Mode) throws(ShellError) {
    switch place {
    case .remote where node.isEmbedded:
      throw ShellError(
        "\(name) needs remote nodes; this is the embedded one", remedy: "connect ENDPOINTS",
        status: ExitStatus.badFeature)
    case .lab where node.lab == nil:
      throw ShellError(
        "\(name) needs an embedded cluster; this is \(node.isEmbedded ? "a single node" : node.name)",
        remedy: "start one with: etch --nodes 5", status: ExitStatus.badFeature)
    case .session where mode == .oneShot:
      throw ShellError(
        "\(name) works only at the prompt and in scripts", remedy: "etch -c '\(name) …' -c '…'",
        status: ExitStatus.badFeature)
    default: break
    }
  }
}
