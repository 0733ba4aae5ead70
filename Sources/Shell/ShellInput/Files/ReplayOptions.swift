import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage
import StoredValues

/// The values of `--replay` and `--until`.
public struct ReplayOptions: Sendable, Equatable {
  /// The data directory whose WAL is replayed.
  public let directory: String
  /// Nil to replay the whole WAL.
  public private(set) var lastRevision: Int64?
  /// The value of `--until` if it is a time. ``resolveTime(in:)`` replaces it with ``lastRevision``.
  package private(set) var lastTime: ClockTime?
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
    if let until, case .time(let time) = TypedRevision(until.utf8, withTimes: true) { lastTime = time }
    let isUntilValid = until == nil || lastTime != nil || (lastRevision ?? 0) >= 1
    guard isUntilValid else {
      throw .badArguments(
        "--until must be a revision of 1 or more",
        remedy:
          "to find the revision of a change, omit --until and run `log KEY`. For Kubernetes, a time such as 14:05 or 20m also works",
        at: flags.word(of: GlobalFlags.until))
    }
    if flags[GlobalFlags.salvage] {
      throw .badArguments(
        "--replay and --salvage cannot be combined", cause: "a replay needs an intact backup and every later write",
        remedy: "omit --salvage; if the WAL is damaged, --until can stop the replay before the damage")
    }
  }

  /// Converts ``lastTime``, if set, to a revision, and returns a note that tells the user which one was chosen.
  ///
  /// - Parameter history: the result of replaying the whole WAL.
  package mutating func resolveTime(in history: any Etcd) async throws(ShellError) -> String? {
    guard let time = lastTime.take() else { return nil }
    guard let (revision, renewed) = await KubernetesClock(of: history)?.renewal(before: time) else {
      throw ShellError(
        "no revision is known for \(time)",
        cause: "etcd does not store timestamps, and the WAL has no renewal of a Kubernetes lease up to that time",
        remedy: "specify a revision; to find that of a change, omit --until and run `log KEY`")
    }
    lastRevision = revision
    return KubernetesClock.note(revision: revision, renewed: renewed, for: time)
  }

  /// The flags for the same replay in another process.
  package var arguments: [String] {
    let until = lastRevision.map { ["--\(GlobalFlags.until.flag.name)", String($0)] } ?? []
    return ["--\(GlobalFlags.replay.flag.name)", directory] + until
  }
}
