import ShellLanguage

extension Session {
  /// Records that keys, users or roles have changed. At the prompt, the first change to a temporary copy gets a note.
  package func recordWrite() {
    let isFirstWrite = script.recordWrite()
    guard isFirstWrite, node.kind == .temporaryCopy, mode == .prompt else { return }
    console.writeErrorLine("note: only this temporary copy was changed; to keep the result, use `export`")
  }

  /// Throws if the script sets up the embedded node, because after a switch its lines would change a real cluster.
  func checkScriptMayLeaveNode() throws(ShellError) {
    guard script[\.isSeed] else { return }
    throw .badArguments(
      "a script that sets up the embedded node cannot connect to another cluster",
      cause: "the embedded node must keep running after the script",
      remedy: "remove this line; to copy a cluster's keys, use `import context:NAME`")
  }

  package var continuesAfterError: Bool { settings.keepsGoing && !settings.writes.isAtomic && script.haltReason == nil }
}
