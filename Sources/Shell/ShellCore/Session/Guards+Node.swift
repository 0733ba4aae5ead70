import Keyspace
import ShellLanguage

// A missing flag or a mistyped path starts an empty embedded node. These checks keep the user from mistaking that node
// for the real cluster.
extension Guards {
  /// Issues the pending warning that the node may be the wrong one. If that throws, the warning stays pending.
  func issuePendingNodeWarning() throws(ShellError) {
    guard let warning = session.script.nodeWarning else { return }
    try session.warn(warning)
    session.script.nodeWarning = nil
  }

  /// Warns or throws if a backup, health check or maintenance command is about to run on a new, empty node.
  func checkNodeHasData(for parsed: CommandTable.Parsed) async throws(ShellError) {
    let node = session.node
    // A health check at the prompt needs no warning, because the prompt shows which node is in use.
    let isCheckedByPerson = parsed.effects.contains(.judgesHealth) && session.mode == .prompt
    if node.kind == .temporaryCopy, parsed.effects.contains(.judgesHealth) {
      session.console.writeErrorLine("note: this checks only the temporary copy, not the cluster that it came from")
    } else if let directory = node.dataDirectory, !isCheckedByPerson {
      try await check(directory, for: parsed)
    } else if node.kind == .memoryByDefault, !session.script.hasWritten, !isCheckedByPerson {
      try checkDefaultNode(for: parsed)
    }
  }

  private func checkDefaultNode(for parsed: CommandTable.Parsed) throws(ShellError) {
    let name = parsed.command.name
    let effects = parsed.effects
    let cause = "no cluster was specified, so etch started a new, empty in-memory node"
    if session.mode == .prompt {
      if effects.isDisjoint(with: .needsExistingData) { return }
      return try session.warn(
        Warning("\(name) has no keys to work on", cause: cause, remedy: "use `connect ENDPOINTS` or `connect --local`"))
    }
    // Outside the prompt, refuse a backup, and a command that would overwrite a file, as `get --prefix / > FILE` does.
    guard effects.contains(.backsUp) || parsed.replacedFiles(session.variables).contains(where: hasContent) else {
      return
    }
    throw ShellError.badArguments(
      "\(name) would save nothing", plainly: "\(name) has no keys to save", cause: cause,
      remedy: "pass --endpoints or --context to select a cluster; to back up an empty in-memory node, pass `--nodes 1`")
  }

  private func check(_ directory: DataDirectory, for parsed: CommandTable.Parsed) async throws(ShellError) {
    let name = parsed.command.name
    let replaced = parsed.replacedFiles(session.variables)
    if parsed.effects.isDisjoint(with: .needsExistingData), replaced.isEmpty { return }
    // Don't warn about a health check of a new embedded cluster, because the user asked for one with --nodes.
    if directory.isNew, session.node.lab != nil, parsed.effects.contains(.judgesHealth) { return }
    let remedy = "check the path after --data-dir"
    guard await hasNeverHeldKey else {
      // Still warn if a script backs up a new directory, because its only key may be a timestamp that the script wrote.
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
      return (try? await session.etcd.currentRevision()) == 1  // An empty store starts at revision 1.
    }
  }
}
