import Essentials
import EtcdAPI
import KeyCommands
import Keyspace
import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax
import ShellTerminal

/// `--check`: finds the mistakes in a script without a cluster.
///
/// Each command runs against a stub until its first request, because only the command knows which files and input lines
/// it reads. For a command that would write a file or run a program, only the options are validated.
struct ScriptCheck {
  private let session: Session
  private let etcd = CallRecorder(imitating: nil, limit: 1)
  private let console: Console

  init(_ launch: Launch, _ console: Console) {
    self.console = console
    let node = Session.Node(etcd: etcd, name: "nothing", kind: .remote)
    var settings = launch.settings
    // Report writes under --readonly, unless a dry run allows them. Keep --atomic, which forbids some commands.
    settings.isReadOnly = settings.staysReadOnly && !settings.writes.isDryRun
    settings.writes = settings.writes.isAtomic ? .atomic : .direct
    let none = LocalNodes.none
    let localNodes = LocalNodes(
      boot: { [etcd] _, _ in throw etcd.cancelCommand() }, restore: none.restore, clusterID: none.clusterID,
      reusesIDs: none.reusesIDs, members: none.members, hash: none.hash, v2Content: none.v2Content)
    session = Session(
      node: node, console: Console(sink: WarningsOnlySink(errors: console)), input: CheckInput(), mode: .script,
      table: launch.table, settings: settings, localNodes: localNodes,
      findContext: { [etcd] _, _ in throw etcd.cancelCommand() }
    ) { [etcd] _ in throw etcd.cancelCommand() }
    session.changeVariables { $0 = launch.variables }
  }

  /// - Returns: the status of the first mistake, or success.
  func run(_ readers: [ScriptReader]) async -> Int32 {
    var status = ExitStatus.success
    for reader in readers {
      let scriptStatus = await run(reader)
      if status == ExitStatus.success { status = scriptStatus }
    }
    return status
  }

  private func run(_ reader: ScriptReader) async -> Int32 {
    var status = ExitStatus.success
    var runbook = Runbook(in: session, for: reader)  // Checks lines that were pasted from a shell script.
    runbook.connected = nil  // There is no connection to compare those lines' flags with.
    await reader.lookForClientLines(session.table)
    reader.use(session.systemLineRule)
    session.push(CheckInput(script: session.input(of: reader)))
    defer { session.pop() }
    while true {
      var isEtcdctlLine = false
      var line: Line?
      var lastInputLine = 0
      do {
        guard let statement = try await reader.nextStatement() else { return status }
        let (command, kind) = runbook.read(statement)
        line = command
        lastInputLine = reader.lineNumber
        isEtcdctlLine = kind.isForEtcdctl
        guard try await runbook.admit(command, of: kind) else { continue }
        try await check(command)
      } catch {
        let statement = line?.statement
        if status == ExitStatus.success {
          status = (error as? ExitAfterReport)?.status ?? ShellError(any: error).status
        }
        if error is ExitAfterReport { continue }
        let error = ShellError(any: line?.masked(error, in: session) ?? error)
        let row = error.line ?? statement?.line ?? 1
        let column = error.column ?? statement?.words.first?.column ?? 1
        let text = session.describe(error, isEtcdctlLine: isEtcdctlLine)
        console.writeErrorLine("\(reader.name):\(row):\(column): \(text)")
        if let line { await session.skipPassword(after: line, lastInputLine: lastInputLine) }
        // Stop after a read error, which would otherwise repeat forever.
        if statement == nil, error.status == ExitStatus.io { return status }
      }
    }
  }

  /// Throws the line's first mistake.
  private func check(_ line: Line) async throws {
    let placeholderWords = session.wordsUsingLetResults(in: line.statement)  // See `imitate`.
    // Define the variable even if its `let` is invalid, so that later uses don't cause further errors.
    defer { session.imitate(line) }
    var mistakes: [any Error] = line.mistake.map { [$0] } ?? []
    // Simulate even a refused command, so that it consumes its input lines and they aren't checked as commands.
    do {
      try await simulate(try line.command.get(), line.statement, usesPlaceholders: !placeholderWords.isEmpty)
    } catch {
      mistakes.append(error)
    }
    let certainMistake = mistakes.first { mistake in
      guard let error = mistake as? ShellError, !line.failsForAnyValues(with: error) else { return true }
      // If the line uses placeholders, ignore an error at one of them or without a position. They may be its cause.
      return !placeholderWords.contains { error.line == nil || ($0.line, $0.column) == (error.line, error.column) }
    }
    if let certainMistake { throw certainMistake }
  }

  /// Runs a command against the stub if that is possible, and otherwise validates only its flags and arguments.
  private func simulate(
    _ outer: CommandTable.Parsed, _ statement: Statement, usesPlaceholders: Bool, feedsLoop: Bool = false
  ) async throws {
    let layers = outer.layers
    if let each = layers.first(where: { $0.loop != nil }), let source = each.inner, let loop = each.loop {
      try await simulate(source, statement, usesPlaceholders: usesPlaceholders, feedsLoop: true)
      let earlier = session.variables
      session.changeVariables { $0.bind(loop.name, to: .placeholder) }
      defer { session.changeVariables { $0.restore(loop.name, from: earlier) } }
      return try await check(session.line(of: loop))
    }
    var parsed = layers[layers.count - 1]  // The innermost command, such as the `get` in `time get KEY`.
    let effects = parsed.effects
    let skippedSteps = session.script.skippedSteps  // The earlier commands, whose files were never written.
    defer { for layer in layers { session.script.skippedSteps.add(layer, session.variables) } }
    let isAssigned = feedsLoop || layers.dropLast().contains { $0.command.syntax == .assignment || $0.storesPipeline }
    for layer in layers { try Guards(of: session).checkForm(of: layer, isCaptured: isAssigned) }
    if outer.storesPipeline { try checkArguments(of: outer) }
    // A file can't be checked if an earlier line may create it, its name may have a placeholder, or it may be a pipe.
    let files = layers.flatMap(\.filesToRead)
    let isFileUnknown =
      !files.isEmpty
      && (usesPlaceholders || skippedSteps.hasPrograms
        || files.contains { skippedSteps.writes($0.text) || $0.text.hasPrefix("/dev/") })
    let isSourceCommand = effects.contains([.runsLines, .readsFiles])
    if isSourceCommand {
      // Check the sourced file even if it may change, unless it can't be opened yet or its name may have a placeholder.
      if isFileUnknown, (try? session.reader(sourcing: parsed.words[0])) == nil || usesPlaceholders { return }
      let status = await run(try session.reader(sourcing: parsed.words[0]))
      if status != ExitStatus.success { throw ExitAfterReport(status: status) }
      return
    }
    let input = layers.compactMap { $0.redirection?.input }.first
    let runsAnywhere = parsed.command.needsNode && parsed.command.place == .anywhere
    // A command that parses standard input, such as `import -`, would reject the placeholder data.
    let parsesInput = effects.contains([.readsInput, .readsFiles]) && input == nil
    // Commands such as `alias` (`.configures`) and `explain` (`.quotation`) need no node, but can be run too.
    let canSimulate = runsAnywhere || effects.contains(.configures) || parsed.command.syntax == .quotation
    if canSimulate, effects.isDisjoint(with: [.writesFiles, .runsPrograms]), !isFileUnknown, !parsesInput {
      parsed.redirection = input.map(Redirection.init)
      // In `put /color #ff0000`, the value is read as a comment. Supply no input, so that the mistake is reported.
      session.push(CheckInput(script: session.input, hasData: !statement.hasGluedComment))
      defer { session.pop() }
      let output = isAssigned ? Console(sink: KeptResult(errors: session.console), to: .redirection()) : nil
      do {
        try await etcd.rehearse { [session, parsed] in try await session.run(parsed, on: output) }
      } catch is ExitAfterReport {}
      return
    }
    try checkArguments(of: parsed)
    if effects.contains(.readsInput), input == nil, let data = try? await session.input.data(), data.scriptName != nil {
      // The rest of the script is the command's data.
      while try await data.nextLine(prompt: "") != nil {}
    }
  }

  private func checkArguments(of parsed: CommandTable.Parsed) throws {
    let invocation = Invocation(parsed, session: session, viewpoint: Viewpoint(), console: session.console, etcd: etcd)
    try invocation.checkFormat()
    try invocation.checkOptions()
    if parsed.effects.writes { try Guards(of: session).checkKeys(of: parsed, mayWrite: true) }
  }
}

extension Session {
  /// Applies a `let` or `cd` that isn't run. The variable becomes `1`, which is valid as a number, a duration and a
  /// lease ID.
  func imitate(_ line: Line) {
    if let name = line.assignedName {
      changeVariables { variables in
        variables.keep(Array("1".utf8), revision: 1, as: name)
        variables.hasPlaceholders = true
      }
    }
    guard let parsed = try? line.command.get(), parsed.command === Command.changeDirectory else { return }
    let directory = parsed.words.first.map { DirectoryPath.prefix(of: Data(viewpoint.directory($0.bytes))) }
    changeDirectory(to: Array(directory ?? Data()))
  }

  /// The words that use the result of a `let`.
  func wordsUsingLetResults(in statement: Statement) -> [Word] {
    let variables = variables
    return parser.expandingAlias(in: statement.words).filter { word in
      guard word.mayHaveVariables else { return false }
      var word = word
      word.enableTemplateVariables()
      return word.references.contains { variables.values[$0.name] != nil && !variables.parameters.contains($0.name) }
    }
  }
}

/// Passes on the warnings and notes about a script, and nothing that its commands print.
private struct WarningsOnlySink: Console.Sink {
  let errors: Console

  func write(_ bytes: [UInt8], toErrors: Bool) {
    guard toErrors, bytes.starts(with: Warning.label.utf8) || bytes.starts(with: Warning.noteLabel.utf8) else { return }
    errors.writeError(String(decoding: bytes, as: UTF8.self))
  }
}

/// A script's lines, and made-up data in the place of standard input.
private struct CheckInput: LineInput {
  var script: (any LineInput)?
  var hasData = true

  var lineNumber: Int { script?.lineNumber ?? 1 }
  var scriptName: String? { script?.scriptName }

  func nextLine(prompt: String) async throws -> [UInt8]? {
    guard let script else { return Array("data".utf8) }
    return try await script.nextLine(prompt: prompt)
  }

  func nextSecret(prompt: String) async throws -> String? { "secret" }
  func remainingBytes() async throws -> [UInt8]? { hasData ? Array("data".utf8) : nil }

  /// Data comes from the script's own lines if the script can supply it, and is made up otherwise.
  func data() async throws -> any LineInput {
    (try? await script?.data()) == nil ? CheckInput() : self
  }
}
