import ShellTerminal
import ShellCore
import ShellLanguage
import Synchronization

/// Checks and runs the lines of a runbook.
package final class PastedCommandRunner: Sendable {
  /// The session of a script keeps this object.
  private unowned let session: Session
  private let processEnvironment: [String: String]
  /// The variables from `export ETCDCTL_…` lines, which name the cluster for the runbook's later lines.
  private let exported = Mutex<[String: Word]>([:])

  private static let variablePrefix = "ETCDCTL_"
  /// These act on the members that --endpoints names, unless they have --cluster.
  private static let memberCommands = [
    "defrag", "snapshot save", "endpoint health", "endpoint status", "endpoint hashkv",
  ]

  package init(session: Session, environment: [String: String]) {
    self.session = session
    processEnvironment = environment
  }

  /// Handles `export ETCDCTL_NAME=VALUE` and `unset ETCDCTL_NAME`. Returns false for other statements.
  func updateEnvironment(_ statement: Statement) async throws -> Bool {
    let words = statement.words.drop { $0.text == "$" }
    guard let first = words.first?.text, session.settings.aliases[first] == nil else { return false }
    if first == "unset", words.dropFirst().first?.text.hasPrefix(Self.variablePrefix) == true {
      exported.withLock { for word in words.dropFirst() { $0[word.text] = nil } }
      return true
    }
    let arguments = words.dropFirst(first == "export" ? 1 : 0)
    let assignments = arguments.compactMap(\.assignment)
    guard assignments.count == arguments.count, assignments.contains(where: { $0.name.hasPrefix(Self.variablePrefix) })
    else { return false }
    exported.withLock { for (name, value) in assignments { $0[name] = expanded(value) ?? value } }
    try await PastedConnection(environment: exported.withLock { $0 }, flags: [], in: session, expand: expanded)
      .verify(needsSameEndpoints: false)
    return true
  }

  /// The session would run the pasted command, and the system the other client, which chooses its own cluster.
  func refuseSecondClient(in layers: [CommandTable.Parsed]) throws(ShellError) {
    guard layers.flatMap(\.externalPrograms).contains(where: \.runsEtcdClient) else { return }
    throw ShellError(
      "the line was not run, because it runs etcdctl or etch more than once",
      cause: "only the first would use \(session.node.name); the others may connect to a different cluster",
      remedy: """
        use a single command, such as `del --prefix PREFIX` or `edit KEY`; or put ! before the line to run all of it \
        in the system shell, without this session's connection
        """)
  }

  /// - Parameter statement: the pasted command, after any translation.
  func verify(_ pasted: PastedCommand, as statement: Statement) async throws {
    if let flag = pasted.launchFlag {
      throw ShellError(
        "the command was not run, because --\(flag.name) applies only when etch starts",
        remedy: "run the command outside etch, or put ! before it")
    }
    if pasted.statement.commandWords.contains(where: needsSystemShell) {
      throw ShellError(
        "the command was not run, because it uses backticks or takes flags from a variable",
        remedy: "type the arguments literally, or put ! before the command to run it in the system shell")
    }
    let layers = (try? session.line(statement).command.get().layers) ?? []
    let needsSameEndpoints = layers.contains { parsed in
      Self.memberCommands.contains(parsed.command.name) && !statement.words.contains { $0.text == "--cluster" }
    }
    let environment = exported.withLock { $0 }.merging(pasted.environment) { $1 }
    try await PastedConnection(environment: environment, flags: pasted.connectionFlags, in: session, expand: expanded)
      .verify(needsSameEndpoints: needsSameEndpoints)
  }

  /// A script's line without `etcdctl` or `etch` and their connection flags.
  package static func command(in line: Line, of session: Session) -> Line {
    PastedCommand(line.statement, session.table, session.settings).map { session.line($0.statement) } ?? line
  }

  /// Runs a script's line if it begins with `etcdctl` or `etch`, and returns false otherwise.
  package func runInScript(_ statement: Statement, on output: Console?) async throws -> Bool {
    guard let pasted = PastedCommand(statement, session.table, session.settings) else {
      // The line keeps its own meaning, but later lines must not ignore the cluster that it names.
      _ = try? await updateEnvironment(statement)
      return false
    }
    let line = session.line(pasted.statement)
    // The line was written for a system shell, so it never means `>/dev/null` as text.
    if let warning = line.warnings.first { throw warning.problem }
    try refuseSecondClient(in: (try? line.command.get().layers) ?? [])
    try await verify(pasted, as: pasted.statement)
    try await run(asEtcdctl: pasted.isForEtcdctl) { try await session.run(pasted.statement, on: output) }
    return true
  }

  /// A runbook's keys are not relative to the session's directory, and its pipes expect etcdctl's output.
  func run(asEtcdctl: Bool, _ body: () async throws -> Void) async throws {
    session.change { $0.isEtcdctlLine = asEtcdctl }
    defer { session.change { $0.isEtcdctlLine = false } }
    let directory = session.viewpoint.directory
    session.viewpoint.directory = []
    defer { if session.viewpoint.directory.isEmpty { session.viewpoint.directory = directory } }
    try await body()
  }

  /// A variable such as `$OPTIONS` could hide the endpoints.
  private func needsSystemShell(_ word: Word) -> Bool {
    if word.origin == .bare, word.bytes.contains(UInt8(ascii: "`")) { return true }
    guard !word.references.isEmpty, !word.looksLikeFlag, let text = expanded(word)?.text else { return false }
    return text.hasPrefix("--") || word.origin == .bare && text.contains(" --")
  }

  /// Nil if a variable is set neither in the session nor in etch's environment.
  private func expanded(_ word: Word) -> Word? {
    let values = processEnvironment.mapValues { Array($0.utf8) }.merging(session.variables.values) { $1 }
    guard word.references.allSatisfy({ values[$0.name] != nil }) else { return nil }
    var word = word
    try? word.replaceVariables { name, _ in values[name] ?? [] }
    return word
  }
}
