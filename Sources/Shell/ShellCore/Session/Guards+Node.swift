import Keyspace
import Platform
import ShellInput
import ShellLanguage

// A missing flag or a mistyped path starts an empty embedded node. These checks keep the user from mistaking that node
// for the real cluster.
extension Guards {
  /// Warns or throws if the node may be the wrong one. A warning that throws stays pending.
  package func checkIsIntendedNode(for parsed: CommandTable.Parsed) throws(ShellError) {
    switch session.script.nodeDoubt {
    case nil: break
    case .refusal(let error), .failedSwitch(let error):
      if !parsed.effects.contains(.connects) { throw error }  // `login` may be what succeeds.
    case .warning(let warning):
      try session.warn(warning)
      session.script.nodeDoubt = nil
    }
  }

  /// Warns or throws if a backup or health check is about to run on a node that is new or temporary.
  func checkNodeHasData(for parsed: CommandTable.Parsed) async throws {
    let node = session.node
    // A health check at the prompt needs no warning, because the prompt shows which node is in use.
    let isCheckedByPerson = parsed.effects.contains(.judgesHealth) && session.mode == .prompt
    if node.kind == .temporaryCopy, parsed.effects.contains(.judgesHealth) {
      session.console.writeErrorLine("note: this checks only the temporary copy, not the cluster that it came from")
    } else if let directory = node.dataDirectory, !parsed.effects.contains(.judgesHealth) {
      try await check(directory, for: parsed)
    } else if node.kind == .memoryByDefault {
      if !session.script.hasWritten, !isCheckedByPerson { try checkDefaultNode(for: parsed) }
      try await checkOlderFiles(replacedBy: parsed)
    }
  }

  /// A file that is older than the in-memory node may be the last backup of the cluster that the user meant.
  private func checkOlderFiles(replacedBy parsed: CommandTable.Parsed) async throws {
    let older = parsed.replacedFiles(session.variables).first { file in
      (SystemCalls.entries(in: file).map { !$0.isEmpty } ?? hasContent(file))
        && modificationDate(of: file).map { $0 < session.script.startDate } == true
    }
    guard let older else { return }
    guard session.isTypedAtPrompt else {
      throw ShellError.badArguments(
        "\(parsed.command.name) would replace \(older) with the keys of a temporary in-memory node",
        cause: "no cluster was specified, and the file is older than this run",
        remedy: "pass --endpoints or --context to select a cluster; if you mean the in-memory node, pass `--nodes 1`")
    }
    let invocation = Invocation(
      parsed, session: session, viewpoint: viewpoint, console: session.console, etcd: session.etcd)
    try await invocation.confirm("replace \(older) with the keys of this in-memory node?")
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
      "\(name) has no keys to save", cause: cause,
      remedy: "pass --endpoints or --context to select a cluster; to back up an empty in-memory node, pass `--nodes 1`")
  }

  private func check(_ directory: DataDirectory, for parsed: CommandTable.Parsed) async throws(ShellError) {
    let name = parsed.command.name
    let replaced = parsed.replacedFiles(session.variables)
    let isBackup = parsed.effects.contains(.backsUp)
    guard isBackup || !replaced.isEmpty else { return }
    let remedy = "check the path after --data-dir"
    guard await hasNeverHeldKey else {
      // The only key of a new directory may be a timestamp that the script has written.
      guard isBackup, directory.isNew, session.mode != .prompt,
        let file = replaced.filter(hasContent).first(where: directory.isNewer)
      else { return }
      throw .badArguments(
        "\(name) would replace \(file) with only the keys that were written in this run",
        cause: "the data directory \(directory.path) has just been created",
        remedy: "\(remedy); if it is correct, remove \(file) first")
    }
    let cause = "no key has ever been written to the data directory \(directory.path)"
    if let file = replaced.filter(hasContent).first(where: directory.isNewer) {
      throw .badArguments(
        "\(name) would replace \(file) with an empty backup", cause: cause,
        remedy: "\(remedy); if you want an empty backup, remove \(file) first")
    }
    // An export has its own check for an empty result.
    guard isBackup, !parsed.command.flags.contains(where: { $0.name == "allow-empty" }) else { return }
    throw .badArguments(
      "\(name) has no keys to save", cause: cause,
      remedy: "\(remedy); to back up an empty node, pass `--nodes 1` instead")
  }

  private var hasNeverHeldKey: Bool {
    get async {
      if session.script.hasWritten { return false }
      return (try? await session.etcd.currentRevision()) == 1  // An empty store starts at revision 1.
    }
  }
}
