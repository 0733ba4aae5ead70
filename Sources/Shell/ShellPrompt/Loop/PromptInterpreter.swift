import Essentials
import EtcdAPI
import EtcdClient
import KeyCommands
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// Runs a statement that was typed at the prompt, where familiar spellings and pasted etcdctl lines are also accepted.
struct PromptInterpreter: Sendable {
  /// Thrown instead of running a translated command that would make changes.
  struct Correction: Error {
    let text: String
    let reason: String
  }

  private let session: Session
  private let runbook: PastedCommandRunner

  init(session: Session, environment: [String: String]) {
    self.session = session
    runbook = PastedCommandRunner(session: session, environment: environment)
  }

  private var spellings: FamiliarSpellings {
    FamiliarSpellings(table: session.table, settings: session.settings, variables: session.variables)
  }

  func run(_ typed: Statement) async throws {
    let commands = CommandList(typed, session.table, session.settings).commands
      .flatMap { ExtraArguments.commandPerName($0, session.settings) }
    guard commands.count > 1 else { return try await run(command: typed) }
    guard let mistake = commands.first(where: { !spellings.understands($0) }) else {
      return try await run(list: commands)
    }
    // The separator may be text, as in `put /motd closed; back soon`, so no part of the line may run on its own.
    let line = session.line(mistake)
    guard !spellings.isValid(typed), spellings.meaning(of: typed) == nil, case .failure(var error) = line.command else {
      return try await run(command: typed)
    }
    error.cause = "none of the line's \(commands.count) commands was run; to use a literal ; or &&, put it in quotes"
    throw line.masked(error, session.table)
  }

  /// Stops at the first failure, as pasted lines do. If a command needs approval, the whole list waits for it.
  private func run(list commands: [Statement]) async throws {
    var corrected = commands
    var reasons: [String] = []
    for (index, command) in commands.enumerated() {
      try refuseMisplacedCommand(in: spellings.translation(of: command) ?? command)
      if let pasted = PastedCommand(command, session.table, session.settings) {
        try runbook.refuseSecondClient(in: pasted.statement)
      }
      guard case .command(let translated)? = spellings.meaning(of: command) else { continue }
      let translation = translation(of: command, to: translated)
      guard needsApproval(translation) else { continue }
      corrected[index] = translation.statement
      if !reasons.contains(translation.reason) { reasons.append(translation.reason) }
    }
    if !reasons.isEmpty {
      throw Correction(text: corrected.map(\.text).joined(separator: " && "), reason: reasons.joined(separator: "; "))
    }
    for (index, command) in commands.enumerated() {
      try Task.checkCancellation()
      do {
        try await run(command: command)
      } catch var error as ShellError where index < commands.count - 1 {
        error.cause = [error.cause, "the rest of the line was not run"].compactMap(\.self).joined(separator: "; ")
        throw error
      }
    }
  }

  private func run(command typed: Statement) async throws {
    if try await runbook.updateEnvironment(typed) { return }
    let pasted = PastedCommand(typed, session.table, session.settings)
    let original = pasted?.statement ?? typed
    var statement = original
    var meaning = spellings.meaning(of: original)
    if let words = await KubectlSpelling.translateCustomResource(original.commandWords, in: session.etcd) {
      meaning = .command(original.replacingCommand(with: FlagSpelling.translate(words, session.table), pipedTo: nil))
    }
    if case .command(let translated)? = meaning { statement = translated }
    let translation = translation(of: original, to: statement)
    statement = translation.statement
    if pasted != nil { try runbook.refuseSecondClient(in: statement) }
    try refuseMisplacedCommand(in: statement)
    if let pasted { try await runbook.verify(pasted, as: statement) }

    switch meaning {
    case .advice(let advice)?:
      throw ShellError("etch has no equivalent of this command", remedy: advice)
    case .identity?:
      return session.console.writeLine(identity.escapingControls)
    case .command? where needsApproval(translation):
      // In the edit buffer, a pasted line's keys would become relative to the current directory.
      guard pasted == nil || session.viewpoint.directory.isEmpty else { return try await runbook.run(original) }
      throw Correction(text: statement.text, reason: translation.reason)
    case .command?:
      showTranslation(statement, order: translation.order)
    case nil:
      break
    }
    try await restoreTunnel(for: statement)
    try await ListingOrder.$current.withValue(translation.order) {
      if pasted == nil { try await run(statement, typedAs: typed) } else { try await runbook.run(statement) }
    }
  }

  private func run(_ statement: Statement, typedAs typed: Statement) async throws {
    do {
      try await session.run(statement)
    } catch let error as ShellError where error.status == ExitStatus.badFeature {
      guard let listing = await resourceListing(for: typed) else { throw error }
      showTranslation(listing)
      try await session.run(listing)
    }
  }

  /// What a kubectl user means by `get pods` or `get members`, once it is known that there is no such key.
  private func resourceListing(for statement: Statement) async -> Statement? {
    let words = statement.words
    guard words.count == 2, words[0].isKeyword("get"), words[1].origin == .bare, session.viewpoint.directory.isEmpty
    else { return nil }
    if words[1].text == "members" { return Statement(words: [Word("member"), Word("list")]) }
    guard let directory = await KubectlSpelling.directory(of: words[1].text, in: session.etcd) else { return nil }
    let request = RangeRequest(KeyRange(prefix: Data(directory.utf8))) { $0.countOnly = true }
    guard let count = try? await session.etcd.range(request).count, count > 0 else { return nil }
    return Statement(words: [Word("ls"), Word("-r"), Word(directory)])
  }

  /// A lost SSH connection returns by itself, unless ssh needs an answer. Before a command, the terminal is free for that.
  private func restoreTunnel(for statement: Statement) async throws {
    guard !session.node.isEmbedded, let tunnel = session.connection.tunnel,
      let parsed = try? session.line(statement).command.get()
    else { return }
    // Commands such as `exit` and `connect` must work while the host is down.
    let usesCluster = parsed.layers.contains { $0.command.group != .session } || parsed.allEffects.contains(.runsLines)
    if usesCluster { try await tunnel.logIn() }
  }

  /// For a terminal without a line editor, where the user has to copy a correction.
  func runWithoutEditor(_ typed: Statement) async throws {
    do {
      try await run(typed)
    } catch let correction as Correction {
      throw ShellError("the command was not run", cause: correction.reason, run: ["\(syntax: correction.text)"])
    }
  }

  /// True if the statement is valid and may change the cluster, a file or the session's connection.
  func needsApproval(_ statement: Statement) -> Bool {
    guard let parsed = try? session.line(statement).command.get() else { return false }
    return parsed.allEffects.contains(.writesFiles) || parsed.layers.contains(where: Self.makesChanges)
  }

  private static func makesChanges(_ parsed: CommandTable.Parsed) -> Bool {
    switch parsed.command.name {
    case "lab status", "lab timeline": return false
    case "connect", "login", "unwatch": return true
    case "use": return !parsed.words.isEmpty
    default:
      let effects = parsed.effects
      return parsed.command.place == .lab || effects.writes || !effects.isDisjoint(with: [.runsLines, .runsPrograms])
    }
  }

  private func needsApproval(_ translation: Translation) -> Bool {
    !translation.isUnambiguous && needsApproval(translation.statement)
  }

  private func layers(of statement: Statement) -> [CommandTable.Parsed] {
    (try? session.line(statement).command.get().layers) ?? []
  }

  private func translation(of typed: Statement, to statement: Statement) -> Translation {
    Translation(of: typed, to: statement, commandName: layers(of: statement).last?.command.name)
  }

  private func refuseMisplacedCommand(in statement: Statement) throws(ShellError) {
    for text in layers(of: statement).compactMap({ $0.redirection?.systemText }) {
      if let command = MisplacedCommand(in: text, session.table, session.settings) { throw command.error }
    }
  }

  /// Some translations are approximate, so the user needs to see which command produced the output.
  private func showTranslation(_ statement: Statement, order: ListingOrder? = nil) {
    guard (try? session.line(statement).command.get())?.command.needsNode == true else { return }
    let style = TerminalStyle(color: session.console.isColored && session.settings.isColored)
    let text = "running: \(statement.text)" + (order.map { " (\($0.text))" } ?? "")
    session.console.writeError(style.paint(text.escapingControls, TerminalStyle.dim) + "\n")
  }

  private var identity: String {
    if session.node.isEmbedded { return "not logged in; the embedded node (\(session.node.name)) needs no login" }
    let connection = session.connection
    var user = connection.user ?? "no user"
    if connection.token != nil {
      user = "the user named in the JWT"
    } else if connection.user == nil,
      let file = connection.certificateFile ?? connection.localConfiguration?.certificate?.name
    {
      user = "the user named in the certificate \(file)"
    }
    let context = connection.context.map { " (context \($0))" } ?? ""
    return "\(user), connected to \(session.etcd.endpoints.joined(separator: ","))\(connection.routeText)\(context)"
  }
}
