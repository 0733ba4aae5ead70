import Keyspace
import ShellLanguage

// A missing flag or a mistyped path gives a new embedded node, which must not pass for the user's cluster.
extension Guards {
  /// Issues the pending warning about the node. As an error, it stops every command until the session connects.
  func warnOfNode() throws(ShellError) {
    guard let warning = session.script.nodeWarning else { return }
    try session.warn(warning)
    session.script.nodeWarning = nil
  }

  /// Checks a backup, a health check or maintenance.
  func checkNodeHasData(for parsed: CommandTable.Parsed) async throws(ShellError) {
    let node = session.node
    // A person sees in the prompt which node is being checked.
    let isCheckedByPerson = parsed.effects.contains(.judgesHealth) && session.mode == .prompt
    if node.kind == .temporaryCopy, parsed.effects.contains(.judgesHealth) {
      session.console.writeErrorLine("note: this checks only the temporary copy, not the cluster that it came from")
    } else if let directory = node.dataDirectory, !isCheckedByPerson {
      try await check(directory, for: parsed)
    } else if node.kind == .memoryByDefault, !session.script.hasWritten, !isCheckedByPerson {
      try checkUnaskedNode(for: parsed)
    }
  }

  private func checkUnaskedNode(for parsed: CommandTable.Parsed) throws(ShellError) {
    let name = parsed.command.name
    let effects = parsed.effects
    let fact = "no cluster was specified, so etch started a new, empty in-memory node"
    if session.mode == .prompt {
      if effects.isDisjoint(with: .needsExistingData) { return }
      return try session.warn(
        Warning("\(name) has no keys to work on", cause: fact, remedy: "use `connect ENDPOINTS` or `connect --local`"))
    }
    // `get --prefix / > FILE` is a backup too.
    guard effects.contains(.backsUp) || parsed.replacedFiles(session.variables).contains(where: hasContent) else {
      return
    }
    throw ShellError.badArguments(
      "\(name) would save nothing", plainly: "\(name) has no keys to save", cause: fact,
      remedy: "pass --endpoints or --context to select a cluster; to back up an empty in-memory node, pass `--nodes 1`")
  }

  private func check(_ directory: DataDirectory, for parsed: CommandTable.Parsed) async throws(ShellError) {
    let name = parsed.command.name
    let replaced = parsed.replacedFiles(session.variables)
    if parsed.effects.isDisjoint(with: .needsExistingData), replaced.isEmpty { return }
    // Only --nodes creates a cluster, so a new one is no accident.
    if directory.isNew, session.node.lab != nil, parsed.effects.contains(.judgesHealth) { return }
    let remedy = "check the path after --data-dir"
    guard await hasNeverHeldKey else {
      // A backup script may have written a mark of its own first.
      guard directory.isNew, session.mode != .prompt, parsed.effects.contains(.backsUp), !replaced.isEmpty else {
        return
      }
      return try session.warn(
        Warning(
          "\(name) saves only the keys that were written in this run",
          cause: "the data directory \(directory.path) has just been created", remedy: remedy))
    }
    let cause = "no key has ever been written to the data directory \(directory.path)"
    if !parsed.effects.contains(.judgesHealth), let file = replaced.filter(hasContent).first(where: directory.isNewer) {
      throw .badArguments(
        "\(name) would replace \(file) with an empty backup", cause: cause,
        remedy: "\(remedy); if you want an empty backup, remove \(file) first")
    }
    try session.warn(Warning("\(name) has no keys to work on", cause: cause, remedy: remedy))
  }

  private var hasNeverHeldKey: Bool {
    get async {
      if session.script.hasWritten { return false }
      return (try? await session.etcd.currentRevision()) == 1
    }
  }
}
