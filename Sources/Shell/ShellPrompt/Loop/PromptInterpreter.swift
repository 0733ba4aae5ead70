import EtcdClient
import Scripting
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax
import Vocabulary

/// Runs a statement typed at the prompt, which also accepts other tools' commands and pasted etcdctl lines.
struct PromptInterpreter: Sendable {
  /// Thrown instead of running a translated command that would make changes. The prompt offers `text` for approval.
  struct Correction: Error {
    let text: String
    let reason: String

    init(_ commands: [Statement], because reasons: [String]) {
      text = commands.map(\.text).joined(separator: " && ")
      var distinctReasons: [String] = []
      for reason in reasons where !distinctReasons.contains(reason) { distinctReasons.append(reason) }
      reason = distinctReasons.joined(separator: "; ")
    }
  }

  private let session: Session
  private let runbook: Runbook  // Checks and runs lines that were pasted from a shell script.

  init(session: Session) {
    self.session = session
    runbook = Runbook(in: session)
  }

  func run(_ line: Statement, translatedTo commands: [Translation]? = nil) async throws {
    let translator = session.translator
    let list = commands ?? translator.translate(line)
    if list.count == 1 { return try await run(list[0]) }
    // Check all commands first, so that a mistake in one keeps the whole line from running.
    if let mistake = list.first(where: { !translator.understands($0) }),
      case .failure(var error) = mistake.line.command
    {
      error.cause = "none of the line's \(list.count) commands was run; to use a literal ; or &&, put it in quotes"
      throw mistake.line.masked(error, in: session)
    }
    try await run(list)
  }

  /// Stops at the first failure, as pasted lines do. If a command needs approval, the whole list waits for it.
  private func run(_ list: [Translation]) async throws {
    try list.forEach(refuseMisplacedCommands)
    if list.contains(where: \.needsApproval) {
      throw Correction(
        list.map { $0.needsApproval ? $0.statement : $0.typed },
        because: list.filter(\.needsApproval).flatMap(\.reasons))
    }
    for (index, command) in list.enumerated() {
      try Task.checkCancellation()
      do {
        // Translate the command again, because the earlier ones may have set variables and aliases.
        try await run(session.translator.translate(command: command.typed))
      } catch var error as ShellError where index < list.count - 1 {
        error.cause = [error.cause, "the rest of the line was not run"].compactMap(\.self).joined(separator: "; ")
        throw error
      }
    }
  }

  private func run(_ command: Translation) async throws {
    if try await updateEnvironment(command) { return }
    try refuseMisplacedCommands(in: command)
    try refuseMissingKey(in: command)
    let mayBeFromRunbook = command.kind.unwrapped != nil || !command.isChanged  // A pasted or untranslated line.
    if mayBeFromRunbook { try await runbook.check(command.line, of: command.kind) }
    switch command.meaning {
    case .advice(let advice): throw ShellError("etch has no equivalent of this command", remedy: advice)
    case .identity: return session.console.writeLine(identity.escapingControls)
    case .command: break
    }
    if command.needsApproval {
      // After `cd`, run a pasted line untranslated, because a correction's keys would be relative to the directory.
      if command.pasted != nil, !session.viewpoint.directory.isEmpty {
        return try await execute(session.line(command.original), of: command)
      }
      throw Correction([command.statement], because: command.reasons)
    }
    if command.isChanged, command.makesChanges || session.recordLesson(about: command.changedWords) {
      showTranslation(command)
    }
    try await restoreTunnel(for: command)
    do {
      try await execute(session.line(command.statement, parsedAs: command.line.call), of: command)
    } catch let error as ShellError where error.missingSlashOffset != nil {  // Inserting a slash would fix it.
      guard let corrected = command.typed.corrected(for: error) else { throw error }
      // Don't offer a correction that skips confirmation. `--yes` was removed, but may remain in an alias or in `-ry`.
      if session.translator.translate(command: corrected).skipsConfirmation { throw error }
      throw Correction([corrected], because: [error.message, "to use the name as typed, quote it"])
    }
  }

  /// Handles ETCDCTL_ variables in `export`, a bare `NAME=VALUE` or `unset NAME`. Returns false for any other line.
  private func updateEnvironment(_ command: Translation) async throws -> Bool {
    let words = command.typed.words.drop { $0.text == "$" }  // Skips a pasted shell prompt.
    guard words.contains(where: \.isClientVariable) else { return false }
    if case .export = command.kind {
      try await runbook.check(command.line, of: command.kind)
    } else if words.first?.text == "unset" {
      for word in words.dropFirst() {
        session.script.exported[word.text] = nil
        session.changeVariables { $0.export(nil, as: word.text) }
      }
    } else {
      return false
    }
    return true
  }

  private func execute(_ line: Line, of command: Translation) async throws {
    guard let pasted = command.pasted else { return try await session.run(line, on: nil) }
    try await runbook.runAtTopLevel { try await session.run(line.pasted(asEtcdctl: pasted.isForEtcdctl), on: nil) }
  }

  /// Reconnects a lost SSH tunnel before a command runs, when ssh can use the terminal to ask for a password.
  private func restoreTunnel(for command: Translation) async throws {
    guard !session.node.isEmbedded, let tunnel = session.connection.tunnel else { return }
    guard let parsed = command.layers.first else { return }  // `layers` has the command, then those nested in it.
    // Commands such as `exit` and `connect` must work while the host is down.
    let usesCluster = parsed.layers.contains { $0.command.group != .session } || parsed.allEffects.contains(.runsLines)
    if usesCluster { try await tunnel.logIn() }
  }

  /// Runs a statement on a terminal without a line editor, where a correction is printed for the user to copy.
  func runWithoutEditor(_ typed: Statement) async throws {
    do {
      try await run(typed)
    } catch let correction as Correction {
      throw ShellError("the command was not run", cause: correction.reason, run: ["\(syntax: correction.text)"])
    }
  }

  /// Refuses a line that would pass one of etch's commands, or a second client, to the system shell.
  private func refuseMisplacedCommands(in command: Translation) throws(ShellError) {
    if command.pasted != nil { try runbook.refuseSecondClient(in: command.layers) }
    if let parsed = command.layers.first { try Guards(of: session).checkSystemLines(of: parsed) }
  }

  /// Explains a word such as `cat`, which would be reported as an unknown command although `cat KEY` works.
  private func refuseMissingKey(in command: Translation) throws(ShellError) {
    let words = command.typed.commandWords
    guard words.count == 1, !command.isChanged, case .failure(var error) = command.line.command,
      !session.table.beginsCommand(words[0].text), session.settings.aliases[words[0].text] == nil,
      let spelling = CommandSpelling.first(matching: words + [Word("KEY")]), spelling.usage?.contains("KEY") == true
    else { return }
    error.message = "\(words[0].shown) needs a key"
    error.remedy = spelling.remedy
    throw error
  }

  /// Prints the etch command that is about to run on the cluster, because some translations are approximate.
  private func showTranslation(_ command: Translation) {
    guard command.layers.first?.command.needsNode == true else { return }
    let statement = command.statement
    let style = TerminalStyle(color: session.console.isColored && session.settings.isColored)
    session.console.writeError(style.paint("running: \(statement.text)".escapingControls, TerminalStyle.dim) + "\n")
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
