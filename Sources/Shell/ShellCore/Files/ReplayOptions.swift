import ShellLanguage

/// The values of `--replay` and `--until`.
public struct ReplayOptions: Sendable, Equatable {
  /// The data directory whose WAL is replayed.
  public let directory: String
  /// Nil to replay the whole WAL.
  public let lastRevision: Int64?
  /// False if the replay begins with an empty store.
  public let hasBackup: Bool

  /// Nil without `--replay`.
  package init?(_ flags: FlagValues) throws(ShellError) {
    let until = flags.given(GlobalFlags.until)
    lastRevision = until.flatMap { Int64($0) }
    hasBackup = flags.isGiven(GlobalFlags.snapshot)
    guard let directory = flags.given(GlobalFlags.replay) else {
      if until == nil { return nil }
      throw .badArguments(
        "--until requires --replay",
        remedy: "add `--replay DATA-DIR`; to read a revision that has not been compacted, use `at` or --rev")
    }
    self.directory = directory
    if directory.isEmpty { throw .badArguments("--replay requires a path, but its value is empty") }
    if until != nil, (lastRevision ?? 0) < 1 {
      throw .badArguments(
        "--until must be a revision of 1 or more",
        remedy: "to find the revision of a change, omit --until and run `log KEY`",
        at: flags.word(of: GlobalFlags.until))
    }
    if flags[GlobalFlags.salvage] {
      throw .badArguments(
        "--replay and --salvage cannot be combined", cause: "a replay needs an intact backup and every later write",
        remedy: "omit --salvage; if the WAL is damaged, --until can stop the replay before the damage")
    }
  }

  /// The flags for the same replay in another process.
  package var arguments: [String] {
    let until = lastRevision.map { ["--\(GlobalFlags.until.flag.name)", String($0)] } ?? []
    return ["--\(GlobalFlags.replay.flag.name)", directory] + until
  }
}

extension Session {
  /// What to try if a revision has been compacted; nil for a node in memory, which has no WAL.
  package var replayAdvice: String? {
    if node.isEmbedded, node.dataDirectory == nil { return nil }
    return "--replay may recover older revisions from a member's WAL; see `help replay`"
  }

  /// Appends ``replayAdvice`` to a remedy.
  package func addingReplayAdvice(to remedy: String) -> String { replayAdvice.map { "\(remedy). \($0)" } ?? remedy }
}
