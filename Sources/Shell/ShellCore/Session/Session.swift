import Connections
import Essentials
import EtcdAPI
import Keyspace
import ShellInput
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

/// A user's session: the node in use, the settings, the background jobs, and the console.
package final class Session: Sendable {
  /// Where commands come from. Decides whether a command can ask questions and read further lines.
  package enum Mode: Sendable { case oneShot, script, prompt }

  package enum TransactionPart: Sendable { case comparisons, requests }

  package struct Node: Sendable {
    /// Every kind except `remote` is an embedded node.
    package enum Kind: Sendable {
      case remote
      /// Keeps its data in a data directory.
      case durable
      /// Starts empty, and its data ends with it.
      case memory
      /// Like `memory`, but started only because the user named no cluster.
      case memoryByDefault
      /// A snapshot or a replayed WAL that was loaded into memory.
      case temporaryCopy
    }

    package var etcd: any Etcd
    /// The node's addresses, its directory, or `memory`.
    package var name: String
    /// A shorter name for the prompt. `style` is its colour, as the parameters of an ANSI escape sequence.
    package var shortName: String
    package var style = "1;36"
    package let kind: Kind
    /// Controls the nodes and the network of an embedded cluster; nil for a single node and for remote ones.
    package var lab: (any Lab)?
    /// Converts the node into a one-member cluster, to which ``etcd`` is then redirected. Nil if that is unsupported.
    package var growIntoCluster: (@Sendable (_ finalCount: Int) async throws -> any Lab)?
    /// True if the user has asked for a cluster, so that the node grows before any command that could tell it from one.
    package var growsOnDemand = false
    /// Reports the calls of an embedded node's other clients; nil if it accepts none.
    package var monitor: CallMonitor?
    /// The user who wrote a revision, which only a replayed WAL can tell.
    package var writerOfRevision: @Sendable (Int64) -> String? = { _ in nil }
    /// The user whose roles apply if authentication is on: the login, or else the certificate's common name.
    package var user: String?
    package var protectedFiles = ProtectedFiles()
    /// Set if a port that nobody has asked for serves every user of the machine.
    package var privacyFailure: EtcdError?
    package var dataDirectory: DataDirectory?
    /// The path of the ``LabSocket``, if the cluster is embedded in another etch process.
    package var labSocket: String?
    /// The command timeout for an embedded cluster. A single node never waits, and a remote client has its own limit.
    package var commandTimeout: Duration?
    /// Runs calls to this node without switching threads; nil if it makes no difference.
    package var executor: (any TaskExecutor)?
    /// The addresses at which other clients can reach an embedded node.
    package var urls: [String] = []
    /// True if the programs that the session starts also get these addresses in ETCDCTL_ENDPOINTS.
    package var isDefaultForPrograms = false
    /// The flags with which another process reaches this node; nil to derive them from the session's connection.
    package var launchArguments: [String]?
    /// Problems with the connection's settings. The caller that opens the node must report them.
    package var warnings: [Warning] = []
    package var closePorts: @Sendable () async -> Void = {}
    /// The TLS files that an embedded node's clients need, by the name of etcdctl's flag.
    package var clientFiles: [String: String] = [:]
    /// Called after the setup script has succeeded, so that an embedded node can report that it is ready.
    package var seedDidRun: @Sendable () -> Void = {}

    package init(
      etcd: any Etcd, name: String, shortName: String? = nil, kind: Kind, executor: (any TaskExecutor)? = nil
    ) {
      self.etcd = etcd
      self.name = name
      self.shortName = shortName ?? name
      self.kind = kind
      self.executor = executor
    }

    package var isEmbedded: Bool { kind != .remote }
    /// True if the node's data exists nowhere else, and ends with it.
    package var isInMemory: Bool { kind == .memory || kind == .memoryByDefault }
  }

  private struct State {
    var node: Node
    var settings: Settings
    var viewpoint = Viewpoint()
    var inputs: [any LineInput]
    var connection: Connection
    var addedMembers: [UInt64: String] = [:]
    var previousDirectory: [UInt8] = []
    var isDirectoryInDoubt = false
    var declaredDirectories: Set<Data> = []
    var taughtTopics: Set<String> = []
    /// The clusters of the read-only contexts that this session has left, by their names.
    var guardedClusters: [String: ClusterIdentity] = [:]
    var variables = Variables()
    var revisionTimes = RevisionTimes()
    var outage: String?
    var runningVoters: String?
    var isFreeingSpace = false
    var isRestartingMembers = false
    var transactionPart: TransactionPart?
    var labObserver: @Sendable (LabEvent) -> Void = { _ in }
  }

  package let conventions: Conventions
  /// The word that starts etch in the user's shell, such as `etch` or `./etch`.
  package let executablePath: String
  /// True if the user's shell runs as another user, so that suggested commands need `sudo` too.
  let isUnderSudo: Bool
  package let table: CommandTable
  package let console: Console
  package let jobs: Jobs
  private let writeLog = Mutex(WriteLog())
  package let script = ScriptState()
  package let localNodes: LocalNodes
  /// The file that keeps the lines typed at the prompt.
  package let historyFile: String?
  package let startupFile: String?  // `~/.etchrc`
  /// The user and password from the ETCDCTL_ environment variables.
  package let credentials: Connection
  private let connector: @Sendable (Connection) throws -> Node
  private let findContext: ContextFinder
  private let state: Mutex<State>
  /// Lets one task at a time turn the node into a cluster, since a background job may need that too.
  private let growth = Turnstile(())

  /// Returns the connection that a context names, with its password.
  package typealias ContextFinder = @Sendable (Word, Session) async throws -> Connection

  package init(
    node: Node, console: Console, input: any LineInput, mode: Mode, table: CommandTable,
    settings: Settings = Settings(), program: ProgramName = .etch, executablePath: String = "etch",
    isUnderSudo: Bool = false, localNodes: LocalNodes = .none,
    historyFile: String? = nil, startupFile: String? = nil, credentials: Connection = Connection(),
    connection: Connection = Connection(),
    findContext: @escaping ContextFinder = { name, _ in throw ShellError("no context \(name.shown)", at: name) },
    connector: @escaping @Sendable (Connection) throws -> Node
  ) {
    conventions = Conventions(program: program, mode: mode)
    self.executablePath = executablePath
    self.isUnderSudo = isUnderSudo
    self.table = table
    self.console = console
    self.localNodes = localNodes
    self.historyFile = historyFile
    self.startupFile = startupFile
    self.credentials = credentials
    self.connector = connector
    self.findContext = findContext
    jobs = Jobs(console: console, of: conventions.stopsOnJobFailure ? script : nil)
    state = Mutex(State(node: node, settings: settings, inputs: [input], connection: connection))
    for warning in node.warnings { script.recordShown(warning.problem) }  // The caller has reported them.
  }

  package var mode: Mode { conventions.mode }
  package var program: ProgramName { conventions.program }
  package var node: Node { state.withLock { $0.node } }
  package var etcd: any Etcd { state.withLock { $0.node.etcd } }
  package var settings: Settings { state.withLock { $0.settings } }
  /// The connection to remote nodes, from the program's flags until `login` or `use` changes it.
  package var connection: Connection { state.withLock { $0.connection } }

  /// The session state that a command starts with, read under a single lock.
  package struct Position {
    package var etcd: any Etcd
    let commandTimeout: Duration?
    package let settings: Settings
    package var viewpoint: Viewpoint
  }

  package var position: Position {
    state.withLock {
      Position(
        etcd: $0.node.etcd, commandTimeout: $0.node.commandTimeout, settings: $0.settings, viewpoint: $0.viewpoint)
    }
  }

  // Every line reads these settings, so they have accessors that avoid copying the whole struct.
  package var format: OutputFormat { state.withLock { $0.settings.format } }
  package var isHex: Bool { state.withLock { $0.settings.isHex } }
  package var showsFrames: Bool { state.withLock { $0.settings.showsFrames } }
  var isDryRun: Bool { state.withLock { $0.settings.writes.isDryRun } }
  var aliases: [String: [Word]] { state.withLock { $0.settings.aliases } }
  var hasAliases: Bool { state.withLock { !$0.settings.aliases.isEmpty } }

  package func withWriteLog<Value: Sendable>(_ body: (inout WriteLog) -> Value) -> Value {
    writeLog.withLock { body(&$0) }
  }

  package func change(_ body: (inout Settings) -> Void) { state.withLock { body(&$0.settings) } }

  /// The session's directory and revision, which `cd` and `at` change.
  package var viewpoint: Viewpoint {
    get { state.withLock { $0.viewpoint } }
    set { state.withLock { $0.viewpoint = newValue } }
  }

  package var previousDirectory: [UInt8] { state.withLock { $0.previousDirectory } }

  /// - Parameter isInDoubt: true if an empty variable may have left out the last part of the directory's name.
  package func changeDirectory(to directory: [UInt8], isInDoubt: Bool = false) {
    state.withLock { state in
      state.previousDirectory = state.viewpoint.directory
      state.viewpoint.directory = directory
      state.viewpoint.lineOfFailedChange = nil
      state.isDirectoryInDoubt = isInDoubt
    }
    RunningLoop.current?.recordChangeOfDirectory()
  }

  var isDirectoryInDoubt: Bool { state.withLock { $0.isDirectoryInDoubt } }

  /// The directories named by `mkdir`, with their slashes. etcd can't store an empty directory.
  package var declaredDirectories: Set<Data> {
    get { state.withLock { $0.declaredDirectories } }
    set { state.withLock { $0.declaredDirectories = newValue } }
  }

  /// Records that a message teaches something, such as a command. Returns false if an earlier message has done so.
  package func recordLesson(about topic: String) -> Bool {
    state.withLock { $0.taughtTopics.insert(topic).inserted }
  }

  package var variables: Variables { state.withLock { $0.variables } }

  package func changeVariables(_ body: (inout Variables) throws -> Void) rethrows {
    try state.withLock { try body(&$0.variables) }
  }

  /// The kind of line that `txn` is asking for, so that Tab completes such lines instead of commands; otherwise nil.
  package var transactionPart: TransactionPart? {
    get { state.withLock { $0.transactionPart } }
    set { state.withLock { $0.transactionPart = newValue } }
  }

  /// The times at which the prompt has observed revisions.
  package var revisionTimes: RevisionTimes { state.withLock { $0.revisionTimes } }
  package func recordRevision(_ revision: Int64, at time: ClockTime = .now) {
    state.withLock { $0.revisionTimes.record(revision, at: time) }
  }

  /// Forgets all revisions after the cluster was restored to an earlier one, since their numbers now mean other writes.
  package func forgetHistory() {
    withWriteLog { $0.forgetWrites() }
    state.withLock { state in
      state.revisionTimes = RevisionTimes()
      // Return from a past revision (see `at`) only at the prompt, where the user can see that change.
      if mode == .prompt { state.viewpoint.revision = 0 }
    }
  }

  /// The reason why remote nodes accept no writes, for the prompt: `no quorum 1/3`. Nil if they accept writes.
  package var outage: String? {
    get { state.withLock { $0.outage } }
    set { state.withLock { $0.outage = newValue } }
  }

  /// How many remote voters are running, for the prompt: `2/3`. Nil unless one of them is known to be down.
  package var runningVoters: String? {
    get { state.withLock { $0.runningVoters } }
    set { state.withLock { $0.runningVoters = newValue } }
  }

  /// True while `fix nospace` runs, so that the prompt doesn't recommend it.
  package var isFreeingSpace: Bool {
    get { state.withLock { $0.isFreeingSpace } }
    set { state.withLock { $0.isFreeingSpace = newValue } }
  }

  /// True while `member restart` or `member replace` stops members, so that the prompt doesn't announce outages.
  package var isRestartingMembers: Bool {
    get { state.withLock { $0.isRestartingMembers } }
    set { state.withLock { $0.isRestartingMembers = newValue } }
  }

  /// The names of members that this session has added. A member reports its name only once it has started.
  package var addedMembers: [UInt64: String] { state.withLock { $0.addedMembers } }
  /// The member's name, or the name that this session added it under. Nil for any other unstarted member.
  package func name(of member: Member) -> String? { member.name.isEmpty ? addedMembers[member.id] : member.name }
  package func recordAddedMember(_ id: UInt64, _ name: String) { state.withLock { $0.addedMembers[id] = name } }

  /// The input for commands that read their own lines: the innermost script, or the prompt.
  package var input: any LineInput { state.withLock { $0.inputs.last! } }

  package func push(_ input: any LineInput) { state.withLock { $0.inputs.append(input) } }
  package var inputDepth: Int { state.withLock { $0.inputs.count } }
  package func pop() { _ = state.withLock { $0.inputs.removeLast() } }

  /// True if unquoted wildcards in a key's name are expanded, and a trailing slash selects a directory.
  func expandsPatterns(in context: LineContext) -> Bool {
    !context.isForEtcdctl && (isTypedAtPrompt || state.withLock { $0.settings.expandsPatterns })
  }

  package func connection(toContext name: Word) async throws -> Connection { try await findContext(name, self) }

  /// Connects to other nodes, without switching to them.
  package func open(_ connection: Connection) throws -> Node {
    var node = try openNode(connection)
    node.etcd = guarded(node.etcd)
    return node
  }

  private func openNode(_ connection: Connection) throws -> Node {
    let node = try connector(connection)
    for warning in node.warnings { try warn(warning) }
    return node
  }

  /// Closes an embedded node, after disconnecting other clients, or the connection to remote ones.
  private func close(_ node: Node) async {
    await node.closePorts()
    if node.dataDirectory != nil {
      // Report storage failures, which so far may have been visible only to other clients.
      for failure in node.etcd.embeddedStorageFailures where !failure.isReadOnlySinceStart {
        warnAfterwards(Warning(failure.text))
      }
    }
    await node.etcd.close()
    // Look again, because a lost database file is only certain once the node has stopped.
    guard node.dataDirectory != nil else { return }
    for failure in node.etcd.embeddedStorageFailures where failure.error.is(.lostDatabase) {
      warnAfterwards(Warning(failure.text))
    }
  }

  /// Makes an additional client read-only in a dry run or an atomic script, because its writes wouldn't be held back.
  package func guarded(_ other: any Etcd) -> any Etcd { settings.writes.isHeldBack ? ReadOnlyEtcd(other) : other }

  /// The wrapper that holds writes in memory during a dry run or an atomic script; otherwise nil.
  var overlay: OverlayEtcd? {
    // Compare types first: a failing `as?` scans all protocol conformances, which noticeably slows a short script.
    type(of: etcd) == OverlayEtcd.self ? etcd as? OverlayEtcd : nil
  }

  /// Wraps the client in the ``overlay`` if the session has `--dry-run` or `--atomic`.
  package func holdWritesBack() {
    state.withLock { state in
      guard state.settings.writes.isHeldBack else { return }
      state.node.etcd = OverlayEtcd(
        PrefetchingEtcd.wrapping(state.node.etcd), user: state.node.user, isAtomic: state.settings.writes.isAtomic)
    }
  }

  /// Sends reads and writes to one node of the embedded cluster, or to any node if the name is nil.
  package func pin(to name: String?) throws(ShellError) {
    guard overlay == nil else { throw ShellError("cannot select a node during a dry run or an atomic script") }
    state.withLock { $0.node.pinnedNode = name }
  }

  /// Observes the embedded cluster, including one that the node only grows into later.
  package func observeLab(_ observer: @escaping @Sendable (LabEvent) -> Void) {
    state.withLock { $0.labObserver = observer }
    node.lab?.observe(observer)
  }

  /// True if `member add` may turn the standalone node into an embedded cluster.
  package var canGrow: Bool { node.growIntoCluster != nil }

  /// Turns the standalone node into a one-member cluster. Background jobs keep running. A failure changes nothing.
  ///
  /// - Parameter finalCount: the number of nodes for which the memory must suffice.
  package func growIntoCluster(toBecome finalCount: Int = 1) async throws {
    guard let lab = try await growth.withTurn({ _ in try await node.growIntoCluster?(finalCount) }) else { return }
    let observer = state.withLock { state in
      state.node.growIntoCluster = nil
      state.node.lab = lab
      state.node.commandTimeout = state.connection.commandTimeout
      return state.labObserver
    }
    lab.observe(observer)
  }

  /// Switches to other nodes or another user, once one of the nodes has answered. Stops the watches on the old node.
  package func connect(by connection: Connection, changesOnlyUser: Bool = false) async throws {
    try checkScriptMayLeaveNode()
    try await HeldWrites(session: self).checkOverlayIsUnused()
    let connection = conventions.followsMembers && !changesOnlyUser ? connection.forInteractiveSession() : connection
    let next = try openNode(connection)
    var identity = connection.clusterIdentity
    do throws(EtcdError) {
      // Every member answers this request, even without a leader and for any user.
      identity.add(try await next.etcd.memberList(MemberListRequest()))
    } catch  where error.is(.userEmpty) {
      // The server is there, and needs a login.
    } catch {
      await close(next)
      throw error
    }
    for job in jobs.all { console.writeErrorLine("[\(job.number)] stopped: \(job.title)") }
    await jobs.stopAll()
    let oldIdentity = await leaveCluster()
    let isSameCluster = oldIdentity.map(identity.isCertainly) ?? false
    let old = oldIdentity.map { (self.connection.context ?? node.name, $0) }
    withWriteLog { $0.switchCluster(from: old, to: (connection.context ?? next.name, identity)) }
    let previousNode = state.withLock { state in
      defer {
        state.node = next
        state.connection = connection
        state.outage = nil
        state.runningVoters = nil
      }
      state.viewpoint.revision = 0
      // Revision numbers of one cluster mean nothing in another.
      if !isSameCluster {
        state.revisionTimes = RevisionTimes()
        state.declaredDirectories = []
      }
      return state.node
    }
    script.nodeDoubt = nil
    holdWritesBack()
    if !changesOnlyUser || !isSameCluster { updateReadOnlyMode(for: identity) }
    await close(previousNode)
  }

  /// Identifies the remote cluster in use, and remembers it if its context is read-only.
  private func leaveCluster() async -> ClusterIdentity? {
    if node.isEmbedded { return nil }
    let identity = await identifyCluster()
    if let context = connection.readOnlyContext {
      state.withLock { $0.guardedClusters[context, default: identity].add(identity) }
    }
    return identity
  }

  /// The clusters of read-only contexts, by name: those that the session has left, and at the prompt all defined ones.
  var guardedClusters: [String: ClusterIdentity] {
    state.withLock { state in
      let defined = state.settings.contexts.filter { conventions.guardsUnusedContexts && $1.readOnlyContext != nil }
      return state.guardedClusters.merging(defined.mapValues(\.clusterIdentity)) { visited, _ in visited }
    }
  }

  /// Ends the session, and releases its locks.
  package func end() async {
    // Stop background programs if the script was halted, or if they use the embedded node, which is about to close.
    await jobs.backgroundPrograms.end(stopping: script.haltReason != nil || node.isDefaultForPrograms)
    await jobs.stopAll()
    console.flush()
    await close(node)
  }

  /// Ends a script or a single command.
  ///
  /// - Returns: the exit status, which a warning can still turn into a failure.
  package func end(after status: Int32) async -> Int32 {
    await end()
    guard status == ExitStatus.success else { return status }
    return script.takeLateWarning()?.status ?? status
  }
}
