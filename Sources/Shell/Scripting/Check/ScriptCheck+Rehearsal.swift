import ShellCore
import ShellInput
import ShellLanguage
import ShellTerminal

// `--check` runs each command against a stub until its first request, because only the command knows which files and
// input lines it reads.
extension ScriptCheck {
  /// False for a command that would write a file or run a program, of which only the options are validated.
  func canRehearse(_ parsed: CommandTable.Parsed) -> Bool {
    let effects = parsed.effects
    let runsAnywhere = parsed.command.needsNode && parsed.command.place == .anywhere
    // A command that parses standard input, such as `import -`, would reject the placeholder data.
    let parsesInput = effects.contains([.readsInput, .readsFiles]) && parsed.redirection?.input == nil
    // Commands such as `alias` (`.configures`) and `explain` (`.quotation`) need no node, but can be run too.
    let canRun = runsAnywhere || effects.contains(.configures) || parsed.command.syntax == .quotation
    return canRun && effects.isDisjoint(with: [.writesFiles, .runsPrograms]) && !parsesInput
  }

  /// - Parameter hasData: false to supply no input, as for `put /color #ff0000`, whose value is read as a comment.
  func rehearse(_ typed: CommandTable.Parsed, isCaptured: Bool, hasData: Bool) async throws {
    var parsed = typed
    parsed.redirection = typed.redirection?.input.map(Redirection.init)
    session.push(CheckInput(script: session.input, hasData: hasData))
    defer { session.pop() }
    let output = isCaptured ? Console(sink: KeptResult(errors: session.console), to: .redirection()) : nil
    do {
      try await etcd.rehearse { [session, parsed] in try await session.run(parsed, on: output) }
    } catch is ExitAfterReport {}
  }
}

extension Session {
  /// A script's session that reaches nothing but the recorder, and prints nothing but warnings and notes.
  convenience init(
    rehearsingOn etcd: CallRecorder, as node: Node, _ table: CommandTable, _ settings: Settings, input: any LineInput,
    warningsTo console: Console?
  ) {
    var settings = settings
    settings.writes = settings.writes.isAtomic ? .atomic : .direct  // --atomic forbids some commands.
    let none = LocalNodes.none
    let localNodes = LocalNodes(
      boot: { _, _ in throw etcd.cancelCommand() }, restore: none.restore, clusterID: none.clusterID,
      reusesIDs: none.reusesIDs, members: none.members, hash: none.hash, v2Content: none.v2Content)
    self.init(
      node: node, console: Console(sink: WarningsOnlySink(errors: console)), input: input, mode: .script, table: table,
      settings: settings, localNodes: localNodes, findContext: { _, _ in throw etcd.cancelCommand() }
    ) { _ in throw etcd.cancelCommand() }
  }
}

/// Passes on the warnings and notes about a script, and nothing that its commands print.
private struct WarningsOnlySink: Console.Sink {
  let errors: Console?

  func write(_ bytes: [UInt8], toErrors: Bool) {
    guard toErrors, bytes.starts(with: Warning.label.utf8) || bytes.starts(with: Warning.noteLabel.utf8) else { return }
    errors?.writeError(String(decoding: bytes, as: UTF8.self))
  }
}

/// A script's lines, and made-up data in the place of standard input.
struct CheckInput: LineInput {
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
