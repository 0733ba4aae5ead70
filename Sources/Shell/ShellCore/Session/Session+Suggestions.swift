import Keyspace
import EtcdAPI
import ShellLanguage
import ShellTerminal

extension Session {
  private static let administrativeGroups: [Command.Group?] = [.members, .health, .maintenance, .auth]

  /// The error with its cause, remedy and suggested commands, as this session's user should see it.
  ///
  /// - Parameter isEtcdctlLine: true if the error comes from an `etcdctl` line.
  package func describe(_ error: ShellError, isEtcdctlLine: Bool = false) -> String {
    error.text(for: console, as: program, isEtcdctlLine: isEtcdctlLine, formatter: formatted)
  }

  /// The labelled line that offers a command, written for the shell into which the user will paste it.
  package func formatted(_ command: SuggestedCommand) -> String {
    // Suggest sudo if etch was started with it, and for an SSH host, where the user may not be root.
    let needsSudo = isUnderSudo || connection.sshDestination != nil
    let command = needsSudo ? command.withSudo : command
    let isForSystemShell = isForSystemShell(command)
    if command.needsSystemShell, !isForSystemShell { return command.promptLine }
    let label: SuggestedCommand.Label = mayLackRootRole && requiresRootRole(command) ? .runWithRootRole : .run
    return label.rawValue + (isForSystemShell ? systemShellCommand(command) : command).text
  }

  /// True if the session is logged in as a user other than root.
  package var mayLackRootRole: Bool { connection.user != nil && connection.user != "root" }

  private func requiresRootRole(_ command: SuggestedCommand) -> Bool {
    guard let definition = definition(of: command) else { return false }
    // Exempt `make-mirror`, the only maintenance command that keeps running, because it only reads from this cluster.
    if definition.effects.contains(.keepsRunning) { return false }
    return Self.administrativeGroups.contains(definition.group)
      && !definition.effects.isDisjoint(with: [.administers, .backsUp])
  }

  private func isForSystemShell(_ command: SuggestedCommand) -> Bool {
    switch mode {
    case .prompt: return false
    case .oneShot: return true
    case .script:
      if command.needsSystemShell { return true }
      // On a remote cluster, write a command for the system shell if it is administrative or names its own endpoints.
      // Other commands may depend on the script's directory and variables, so they belong in the script.
      let isAdministrative = Self.administrativeGroups.contains(definition(of: command)?.group)
      return !node.isEmbedded && (!command.endpoints.isEmpty || isAdministrative)
    }
  }

  private func systemShellCommand(_ command: SuggestedCommand) -> SuggestedCommand {
    if command.needsSystemShell { return command }
    var arguments = isUnderSudo ? ["sudo", executablePath] : [executablePath]
    if definition(of: command)?.place != .offline {
      arguments += node.launchArguments ?? connection.arguments(replacingEndpointsWith: command.endpoints)
    }
    return "\(arguments: arguments) \(command)"
  }

  private func definition(of command: SuggestedCommand) -> Command? {
    let words = command.text.split(separator: " ").prefix(2)
    return table[words.joined(separator: " ")] ?? words.first.flatMap { table[String($0)] }
  }

  /// What to try if a revision has been compacted. Nil without a WAL: for a node in memory, and for kine (etcd on SQL).
  package var replayAdvice: String? {
    if node.etcd.isKine || (node.isEmbedded && node.dataDirectory == nil) { return nil }
    return "--replay may recover older revisions from a member's WAL; see `help replay`"
  }

  package func addingReplayAdvice(to remedy: String) -> String { replayAdvice.map { "\(remedy). \($0)" } ?? remedy }
}

extension ShellError {
  /// If the error copies etcdctl's text, a terminal gets etch's own, a log both, and whoever expects etcdctl the copy.
  package func text(
    for console: Console, as program: ProgramName, isEtcdctlLine: Bool = false, formatter: SuggestedCommand.Formatter
  ) -> String {
    if program == .etch, console.isErrorTerminal { return inOwnWords.text(formatter: formatter) }
    let error = program == .etch && !isEtcdctlLine ? explainedForLog : self
    return error.text(formatter: formatter)
  }
}
