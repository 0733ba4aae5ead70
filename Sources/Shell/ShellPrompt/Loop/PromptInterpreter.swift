import EtcdClient
import Scripting
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage
import ShellOutput
import ShellSyntax
import ShellTerminal
import Vocabulary

/// Runs a statement typed at the prompt, which also accepts other tools' commands and pasted etcdctl lines.
struct PromptInterpreter: Sendable {
  /// Thrown instead of running a translated command that would make changes. The prompt offers `text` for approval.
  struct Correction: Error {
    let text: String
    let reason: String

    init(_ text: String, because reasons: [String]) {
      self.text = text
      var distinctReasons: [String] = []
      for reason in reasons where !distinctReasons.contains(reason) { distinctReasons.append(reason) }
      reason = distinctReasons.joined(separator: "; ")
    }
  }

  let session: Session
  /// Receives the output in place of the session's console.
  var output: Console?
  /// True for the commands of a loop, which `undo` reverts together.
  var isInLoop = false
  private let runbook: Runbook  // Checks and runs lines that were pasted from a shell script.

  init(session: Session) {
    self.session = session
    runbook = Runbook(in: session)
  }

  /// - Parameters:
  ///   - commands: what the line stands for if it is a single command.
  ///   - reader: has the further lines of a block.
  func run(_ line: Statement, translatedTo commands: [Translation]? = nil, readBy reader: ScriptReader) async throws {
    if let blocks = BlockReader(for: line, session.parser),
      let block = try await reader.block(beginningWith: line, blocks)
    {
      return try await PromptBlock.run(block, by: self)
    }
    for command in commands ?? session.translator.translate(single: line) { try await run(command) }
  }

  /// - Parameter step: the command's place in a list or block.
  func run(_ command: Translation, as step: Block.Step? = nil) async throws {
    if try await updateEnvironment(command) { return }
    try refuseMisplacedCommands(in: command)
    try refuseMissingKey(in: command)
    let mayBeFromRunbook = command.kind.unwrapped != nil || !command.isChanged  // A pasted or untranslated line.
    if mayBeFromRunbook { try await runbook.check(command.line, of: command.kind) }
    switch command.meaning {
    case .advice(let advice): throw ShellError.noEquivalent(advice)
    case .identity: return session.console.writeLine(identity.escapingControls)
    case .command: break
    }
    if command.needsApproval {
      // After `cd`, run a pasted line untranslated, because a correction's keys would be relative to the directory.
      if command.pasted != nil, !session.viewpoint.directory.isEmpty {
        return try await execute(session.line(command.original), of: command, as: step)
      }
      throw Correction(command.statement.text, because: command.reasons)
    }
    if command.isChanged, command.makesChanges || session.recordLesson(about: command.changedWords) {
      showTranslation(command)
    }
    try await restoreTunnel(for: command)
    do {
      try await execute(session.line(command.statement, parsedAs: command.line.call), of: command, as: step)
    } catch let error as ShellError where error.missingSlashOffset != nil {  // Inserting a slash would fix it.
      // Offered on its own, the command would lose its condition or loop.
      guard step == nil, let corrected = command.typed.corrected(for: error) else { throw error }
      // Don't offer a correction that skips confirmation. `--yes` was removed, but may remain in an alias or in `-ry`.
      if session.translator.translate(command: corrected).skipsConfirmation { throw error }
      throw Correction(corrected.text, because: [error.message, "to use the name as typed, quote it"])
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

  private func execute(_ line: Line, of command: Translation, as step: Block.Step?) async throws {
    var line = command.pasted.map { line.pasted(asEtcdctl: $0.isForEtcdctl) } ?? line
    if let step {
      try step.checkAnswer(of: line)
      line = line.placed(as: step)
      if step.statement.position == .condition, case .success(let parsed) = line.command {
        try await session.refuseLocalFile(in: parsed)
      }
    }
    if command.pasted == nil { return try await session.run(line, on: output, isInLoop: isInLoop) }
    try await runbook.runAtTopLevel { try await session.run(line, on: output, isInLoop: isInLoop) }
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
  func runWithoutEditor(_ typed: Statement, readBy reader: ScriptReader) async throws {
    do {
      try await run(typed, readBy: reader)
    } catch let correction as Correction {
      throw ShellError("the command was not run", cause: correction.reason, run: ["\(syntax: correction.text)"])
    }
  }

  /// Refuses a line that would pass one of etch's commands, or a second client, to the system shell.
  func refuseMisplacedCommands(in command: Translation) throws(ShellError) {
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
    var user = connection.shownUser ?? "no user"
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

extension ShellError {
  static func noEquivalent(_ advice: String) -> ShellError {
    ShellError("etch has no equivalent of this command", remedy: advice)
  }
}
