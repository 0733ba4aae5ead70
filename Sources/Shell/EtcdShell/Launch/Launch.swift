import Connections
import EtcdAPI
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage
import ShellSyntax

/// The parsed command line: where the commands come from, and which node runs them.
struct Launch: Sendable {
  enum Mode: Sendable {
    case prompt
    case script([ScriptSource])
    case oneShot([Word])
    case usage
    /// `etch manual`
    case manual
  }

  enum Node: Sendable, Equatable {
    case memory
    case durable(directory: String)
    /// Starts with a copy of a snapshot, in memory or in a new directory.
    case copy(snapshot: String, directory: String?)
    /// Several nodes in this process, in memory or each in its own directory below this one.
    case cluster(nodeCount: Int, directory: String?)
    case remote
  }

  var mode = Mode.prompt
  /// Nil if etch exits after the script.
  var followUp: FollowUp?
  /// The descriptor that the program of `-- PROGRAM` gets as its standard output.
  var programOutput: Int32?
  /// True if external programs get the embedded node instead of the cluster that the environment names.
  var isNodeDefaultForPrograms = false
  var node = Node.memory
  /// The socket through which `lab` commands control the embedded cluster of a parent `etch -- PROGRAM`.
  var labSocket: String?
  var embedded = EmbeddedOptions()
  /// The value of `--nodes`.
  var nodeCount: Int?
  var dataDirectory: String?
  /// True with `--salvage`, which accepts a damaged snapshot.
  var salvages = false
  /// The WAL to replay onto the snapshot. Without a snapshot, the node is a copy of this directory.
  var replay: ReplayOptions?
  var connection = Connection()
  var settings = Settings()
  let program: ProgramName
  /// The word that starts etch in the user's shell.
  let executablePath: String
  let isUnderSudo: Bool
  let table: CommandTable
  var warnings: [Warning] = []
  /// The variables given by `-v`.
  var variables = Variables()
  /// Set if the node is probably not what the user meant.
  var nodeDoubt: NodeDoubt?
  /// The unknown variables that resemble those for the endpoints or the context.
  var mistypedClusterVariables: [IgnoredVariable] = []
  /// False if the connection has only the default endpoint.
  var hasNamedCluster = false
  /// The flags on the command line that select a cluster or an embedded node.
  var clusterFlags: [Flag] = []
  /// True with `--check`.
  var onlyChecks = false
  /// True if standard input is a terminal.
  let isInteractive: Bool
  /// `~/.etchrc`
  let startupFile: String?
  /// The user and password from the ETCDCTL_ variables.
  var credentials = Connection()

  /// - Parameters:
  ///   - arguments: the program's name first.
  ///   - isInteractive: whether standard input is a terminal.
  init(arguments: [[UInt8]], environment: [String: String], isInteractive: Bool) throws(ShellError) {
    let path = String(decoding: arguments.first ?? [], as: UTF8.self)
    program = ProgramName(path: path)
    executablePath = program == .etch ? path : ProgramName.etch.rawValue
    isUnderSudo = environment["SUDO_USER"] != nil
    let isVersion2 = program == .etcdctl && environment["ETCDCTL_API"].map(VariableValue.unwrapped) == "2"
    self.table =
      switch program {
      case .etch: .standard
      case .etcdctl: isVersion2 ? .etcdctlV2 : .etcdctl
      case .etcdutl: .etcdutl
      }
    self.isInteractive = isInteractive
    startupFile = environment["HOME"].map { "\($0)/.etchrc" }
    // The calling shell has already interpreted unquoted semicolons, so any `;` left is literal.
    var words = arguments.dropFirst().map { Word($0, endsBare: false) }
    if program == .etch, words.contains(where: \.looksLikeEndpoint) { try Self.insertEndpointsFlag(in: &words, table) }
    let externalProgram = program == .etch ? try Self.takeProgram(from: &words, table) : nil

    // Read the flags before the command into `flags`. `rest` gets the command and everything after it.
    var flags = FlagValues()
    var rest: [Word]
    if isVersion2 {
      var position = words.startIndex
      flags = try V2GlobalFlags.read(words[...], &position)
      rest = Array(words[position...])
    } else if program == .etch, let script = try Self.scriptFlags(in: words, table) {
      flags = script
      rest = []
    } else {
      var known = GlobalFlags.all
      if program == .etch { known = GlobalFlags.launch + GlobalFlags.alsoForSingleCommands + known }
      rest = try Self.readLeadingFlags(words, known, table, into: &flags)
      if Self.commandTakesDataDirectory(rest, after: flags, table) {
        flags = FlagValues()
        known.removeAll { $0.name == GlobalFlags.dataDirectory.flag.name }
        rest = try Self.readLeadingFlags(words, known, table, into: &flags)
      }
    }
    // As for other programs, a single dash stands for standard input.
    if program == .etch, rest.map(\.text) == ["-"] { rest = [] }
    let leadingFlags = flags
    if !rest.isEmpty, !isVersion2 { try Self.extractSessionFlags(&rest, self.table, &flags) }
    try Connection.rejectFileAfterBareLocal(rest.first, after: flags)
    try Self.addWatchedKey(&rest, environment, self.table)

    // With `-- PROGRAM` or `--stay`, the script seeds (fills) an embedded node, unless a flag selects a cluster. Ignore
    // the connection variables then, so that the script can't reach a real cluster by accident.
    let isSeeded = externalProgram != nil || flags[GlobalFlags.stay]
    let isIsolated = isSeeded && !GlobalFlags.remote.contains(where: flags.isGiven)
    let environmentFlags = try readEnvironment(
      isIsolated ? environment.filter { !Self.isConnectionVariable($0.key) } : environment, isVersion2: isVersion2)
    credentials.takeCredentials(from: environmentFlags)

    // Flags override environment variables. `--context` replaces the connection variables, which may be for another
    // cluster, whereas ETCDCTL_CONTEXT only supplies the settings that no other variable or flag sets.
    try applyContext(flags.isGiven(GlobalFlags.context) ? flags : environmentFlags)
    let context = connection
    if !flags.isGiven(GlobalFlags.context) {
      try connection.inherit(from: environment, matching: flags)
      try connection.apply(environmentFlags)
    }
    try connection.apply(flags)
    connection.takePassword(from: credentials)  // The password variable applies even with --context.
    settings.staysReadOnly = flags[GlobalFlags.readOnly]
    settings.isReadOnly = settings.staysReadOnly || connection.readOnlyContext != nil
    try apply(environmentFlags)
    try apply(flags)
    try chooseMode(flags, rest)
    try chooseFollowUp(flags, program: externalProgram)
    labSocket = inheritedLabSocket(environment)
    hasNamedCluster = connection.specifiesCluster
    try chooseNode(flags, environment)
    clusterFlags = (GlobalFlags.remote + GlobalFlags.embedded).filter(flags.isGiven)
    try rejectUnusedReplay()
    try applyScriptFlags(flags, environment)
    try rejectSavingContext(flags)
    try checkNode(flags, leadingFlags: leadingFlags, inherited: environmentFlags, environment)
    try warnOfIgnoredFlags(flags)
    addNoteForDetachedLocalFile(in: words)
    checkLeaving(context, flags)
    isNodeDefaultForPrograms = isIsolated
    if isIsolated { embedded.needsPort = true }
    embedded.awaitsSeed = followUp != nil
    embedded.isReadOnly = settings.staysReadOnly || (dataDirectory != nil && isDryRun)
    warnOfIneffectiveServerSettings(flags, environment)
    connection.followsEtcdctl = program == .etcdctl && !isVersion2
    if !opensPrompt { connection.reportsProblems = true }
  }

  private var isDryRun: Bool { settings.writes.isDryRun || command?.flags[DryRun.flag] == true }

  var opensPrompt: Bool { if case .prompt = mode { true } else { followUp == .prompt } }

  /// Replaces the connection with the context (saved settings) that `--context` names. Other flags are applied later.
  private mutating func applyContext(_ flags: FlagValues) throws(ShellError) {
    guard let name = flags.given(GlobalFlags.context) else { return }
    let contexts = try startupFile.map(StartupFile.init)?.contexts(table) ?? Contexts()
    connection = try contexts.connection(named: Word(name))
  }

  private mutating func apply(_ flags: FlagValues) throws(ShellError) {
    settings.format = flags.given(GlobalFlags.format) ?? settings.format
    settings.isHex = flags.given(GlobalFlags.hex) ?? settings.isHex
    settings.showsSecrets = flags[GlobalFlags.showSecrets]
    settings.keepsGoing = flags[GlobalFlags.keepGoing]
    embedded.configFile = flags.given(GlobalFlags.configFile)
    if let file = embedded.configFile, file.isEmpty {
      throw .badArguments("--config-file requires a path, but its value is empty")
    }
    if flags.all(GlobalFlags.configFile).count > 1 {
      throw .badArguments("--config-file takes only one file", remedy: "merge the files")
    }
    embedded.needsPort = embedded.configFile != nil
    embedded.addresses = Connection.endpoints(in: flags[GlobalFlags.listen])
    if flags.isGiven(GlobalFlags.listen), embedded.addresses.isEmpty {
      throw .badArguments(
        "--listen contains no address", remedy: "specify a URL, as in `--listen http://127.0.0.1:2379`")
    }
  }

  private mutating func chooseMode(_ flags: FlagValues, _ rest: [Word]) throws(ShellError) {
    let sources = ScriptSource.all(in: flags)
    if program != .etch {
      if flags[GlobalFlags.version] {
        mode = .oneShot([Word("version")])
        return
      }
      mode = .oneShot(rest.isEmpty || flags[GlobalFlags.help] ? [Word("help")] + rest : rest)
      return
    }
    if rest.first?.text == "serve" {
      throw .badArguments(
        "`serve` must come first, followed by its flags",
        remedy: "move the flags after `serve`, as in `etch serve --data-dir DIR`")
    }
    if rest.map(\.text) == ["manual"] {
      mode = .manual
      return
    }
    if !sources.isEmpty, let first = rest.first {
      let remedy =
        table.beginsCommand(first.text)
        ? "if the flag belongs to the command, put it after the command's name"
        : "give a script its arguments with -v NAME=VALUE; to run a program after it, put -- before the program"
      throw .badArguments("a command cannot be combined with -c or -f", remedy: remedy)
    }
    if flags[GlobalFlags.help], rest.isEmpty {
      mode = .usage
    } else if flags[GlobalFlags.version] {
      mode = .oneShot([Word("version")])
    } else if !rest.isEmpty {
      mode = .oneShot(flags[GlobalFlags.help] ? [Word("help")] + rest : rest)
    } else if !sources.isEmpty || !isInteractive {
      mode = .script(sources.isEmpty ? [.standardInput] : sources)
    }
  }

  private mutating func chooseNode(_ flags: FlagValues, _ environment: [String: String]) throws(ShellError) {
    if let nodeFlag = GlobalFlags.embedded.first(where: flags.isGiven),
      let remoteFlag = GlobalFlags.remote.first(where: flags.isGiven)
    {
      throw .badArguments(
        "--\(nodeFlag.name) and --\(remoteFlag.name) cannot be combined",
        cause: "--\(nodeFlag.name) starts an embedded node, but --\(remoteFlag.name) connects to an existing cluster")
    }
    let directory = flags.given(GlobalFlags.dataDirectory)
    if let directory, directory.isEmpty { throw .badArguments("--data-dir requires a path, but its value is empty") }
    dataDirectory = directory
    replay = try ReplayOptions(flags)
    salvages = flags[GlobalFlags.salvage]
    if salvages, !flags.isGiven(GlobalFlags.snapshot) {
      throw .badArguments(
        "--salvage requires --from-snapshot",
        remedy: "add `--from-snapshot PATH`; for `import` or `diff`, put --salvage after the command's name")
    }
    if let count = flags.given(GlobalFlags.nodeCount) {
      guard [1, 3, 5, 7].contains(count) else {
        throw .badArguments("--nodes must be 1, 3, 5 or 7", at: flags.word(of: GlobalFlags.nodeCount))
      }
      nodeCount = Int(count)
    }
    if let snapshot = flags.given(GlobalFlags.snapshot) ?? replay?.directory {
      if snapshot == "-" || snapshot == "/dev/stdin", readsStandardInput {
        throw .badArguments(
          "cannot read both the snapshot and the commands from standard input",
          remedy: "pass a command as an argument, or use -c or -f")
      }
      node = .copy(snapshot: snapshot, directory: directory)
      return
    }
    if let nodeCount {
      node = .cluster(nodeCount: nodeCount, directory: directory)
      return
    }
    if let directory {
      node = .durable(directory: directory)
      return
    }
    if embedded.listens { return }  // Keeps the default, an in-memory node.
    if connection.specifiesCluster {
      node = .remote
    } else if case .oneShot = mode {
      connection.useDefaultEndpoints()
      node = .remote
      try checkEmptyVariables(in: environment)
    }
  }

  /// Rejects `--replay` with a command that works on files, whose result could be mistaken for the replay's.
  private func rejectUnusedReplay() throws(ShellError) {
    guard replay != nil,
      let name = command?.layers.first(where: { $0.isOffline && $0.command.group == .maintenance })?.command.name
    else { return }
    let takesSnapshot = command?.layers.last?.command.parameters.isEmpty == false
    let nextStep = takesSnapshot ? name : "snapshot restore"
    throw .badArguments(
      "--replay and \(name) cannot be combined", cause: "this command works on files, so it would ignore the replay",
      remedy: """
        first save the replay by running `snapshot save NEW-FILE` with the same replay flags. Then run \
        `\(nextStep)` on NEW-FILE without them; see `help replay`
        """)
  }

  /// Adds the key from etcdctl's variables to a `watch` without one.
  private static func addWatchedKey(
    _ words: inout [Word], _ environment: [String: String], _ table: CommandTable
  ) throws(ShellError) {
    guard words.first?.text == "watch" else { return }
    let key = environment["ETCDCTL_WATCH_KEY"] ?? ""
    let end = environment["ETCDCTL_WATCH_RANGE_END"] ?? ""
    if key.isEmpty {
      if end.isEmpty { return }
      throw .badArguments("ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=\"\(end)\"")
    }
    guard let parsed = try? table.parse(words), parsed.leadingWordCount == 0 else { return }
    words.insert(contentsOf: [key, end].filter { !$0.isEmpty }.map { Word($0) }, at: 1)
  }

  /// The flags that select the same node in another process.
  var nodeArguments: [String] {
    func flag(_ flag: Flag, _ value: String?) -> [String] { value.map { ["--\(flag.name)", $0] } ?? [] }
    switch node {
    case .remote:
      return connection.arguments()
    case .memory:
      return flag(GlobalFlags.nodeCount.flag, "1")
    case .durable(let directory), .copy(_, let directory?):
      return flag(GlobalFlags.dataDirectory.flag, directory)
    case .copy(let snapshot, nil):
      if let replay { return flag(GlobalFlags.snapshot.flag, replay.hasBackup ? snapshot : nil) + replay.arguments }
      return flag(GlobalFlags.snapshot.flag, snapshot) + (salvages ? ["--\(GlobalFlags.salvage.flag.name)"] : [])
    case .cluster(let nodeCount, let directory):
      return flag(GlobalFlags.nodeCount.flag, String(nodeCount)) + flag(GlobalFlags.dataDirectory.flag, directory)
    }
  }

  /// The command given as arguments, as in `etch get KEY`; nil if there is none, or if it can't be parsed.
  var command: CommandTable.Parsed? {
    guard case .oneShot(let words) = mode else { return nil }
    return try? Line(Statement(words: words), table, settings).command.get()
  }

  /// Whether standard input holds the script, or something that the command reads.
  var readsStandardInput: Bool {
    switch mode {
    case .script(let sources): sources.contains(.standardInput)
    default: command?.allEffects.contains(.readsInput) ?? false
    }
  }

  /// True if the single command works offline or can't be parsed, so that no certificate or password is needed.
  var needsNoNode: Bool {
    guard case .oneShot = mode else { return false }
    return command?.isOffline ?? true
  }

  /// True if etch may fall back to another member. Scripts, `defrag` and `endpoint …` may need the exact endpoint.
  var acceptsAnyMember: Bool {
    if case .prompt = mode { return true }
    guard let name = command?.command.name else { return false }
    return name != "defrag" && !name.hasPrefix("endpoint ")
  }

  /// Rejects `etch --ssh cp1 --local context save prod` before connecting, and shows the line to add to ~/.etchrc.
  private func rejectSavingContext(_ flags: FlagValues) throws(ShellError) {
    guard case .oneShot(let words) = mode, words.first?.text == "context",
      GlobalFlags.host.contains(where: flags.isGiven)
    else { return }
    let names = words.dropFirst().drop { ["save", "add", "create", "new", "set"].contains($0.text) }
    guard names.count == 1, let name = names.first, !name.looksLikeFlag else { return }
    throw .badArguments("a context cannot be saved from the command line", remedy: connection.remedy(forSavingAs: name))
  }

  // MARK: Variables

  /// Reads every ETCDCTL_ variable as the flag that it stands for.
  private mutating func readEnvironment(
    _ environment: [String: String], isVersion2: Bool
  ) throws(ShellError) -> FlagValues {
    let prefix = "ETCDCTL_"
    var flags = isVersion2 ? try V2GlobalFlags.read(environment) : FlagValues()
    for variable in environment.keys.filter({ $0.hasPrefix(prefix) }).sorted() {
      guard let flag = GlobalFlags.withVariable.first(where: { $0.variable == variable }) else {
        let isKnown = ["ETCDCTL_API", "ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END"].contains(variable)
        let isReadAsV2 = isVersion2 && V2GlobalFlags.successor(ofVariable: variable) != nil
        let isForHost = program == .etch && GlobalFlags.host.contains { $0.variable == variable }  // See `checkNode`.
        if !isKnown, !isReadAsV2, !isForHost { warnOfUnknownVariable(variable, holding: environment[variable] ?? "") }
        continue
      }
      try flags.set(flag, toVariable: variable, in: environment)
    }
    return flags
  }

  private mutating func warnOfUnknownVariable(_ variable: String, holding value: String) {
    let successor = V2GlobalFlags.successor(ofVariable: variable)
    let near = NearMiss.best(
      for: String(variable.trimmingPrefix("ETCDCTL_")),
      among: GlobalFlags.withVariable.map { String($0.variable.trimmingPrefix("ETCDCTL_")) })
    guard let meant = successor?.variable ?? near.map({ "ETCDCTL_\($0)" }) else {
      return warnings.append(Warning("\(variable) is not a known environment variable").asNote)
    }
    let message =
      successor == nil
      ? "\(variable) is not a known environment variable; did you mean \(meant)?"
      : "\(variable) is ignored unless ETCDCTL_API=2; use \(meant)"
    if GlobalFlags.remote.contains(where: { $0.variable == meant }) {
      let endpoints = meant == GlobalFlags.endpoints.flag.variable ? Connection.endpoints(in: value) : []
      mistypedClusterVariables.append(IgnoredVariable(message: message, endpoints: endpoints))
    } else {
      warnings.append(Warning(message))
    }
  }
}
