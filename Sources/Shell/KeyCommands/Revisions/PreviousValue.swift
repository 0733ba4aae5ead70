import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Invocation {
  /// The revision that wrote the value that a key had before its state at revision `now`. If that revision is
  /// compacted, returns the last revision at which the key still had that value.
  func revisionOfPreviousValue(of key: Data, at now: Int64) async throws -> Int64 {
    let last = try await lastRevisionOfPreviousValue(of: key, at: now)
    guard let previous = try await etcd.readablePair(key, at: last) else {
      throw ShellError(
        "the previous value of \(quoted(key)) was removed by compaction",
        remedy: session.replayAdvice, at: words.first)
    }
    return try await etcd.readablePair(key, at: previous.modRevision)?.modRevision ?? last
  }

  /// The error for a key that appears nowhere in the remaining history.
  func missingKey(_ key: Data, in history: KeyHistory.Extent) async -> ShellError {
    var error = await missingKey(key, at: history.last)
    if history.compacted > 0, personReadsMessages {
      error.cause =
        "if the key was deleted at or before revision \(history.compacted), compaction has removed its history"
      if error.commands.isEmpty { error.remedy = session.replayAdvice }
    }
    return error
  }

  private func lastRevisionOfPreviousValue(of key: Data, at now: Int64) async throws -> Int64 {
    let name = quoted(key)
    let present = try await etcd.pairs(of: [key], at: now)[key]
    if let present, present.version > 1 { return present.modRevision - 1 }
    // The key is missing or newly created, so search the history for its most recent deletion.
    var deletion: Int64?
    let extent = try await KeyHistory(range: KeyRange(key: key), etcd: etcd, last: now).read { entry in
      if entry.type == .delete { deletion = entry.revision }
    }
    guard extent.isCertain else {
      throw ShellError(
        "no previous value of \(name) is known", cause: KeyHistory.uncertaintyReason,
        remedy: "choose a revision from the key's history and specify it with --rev",
        run: [suggestion("log", keys: [key])], at: words.first)
    }
    if let deletion { return deletion - 1 }
    guard let present else { throw await missingKey(key, in: extent) }
    throw ShellError(
      "\(name) has no previous value"
        + (extent.compacted > 0 ? " since the compaction at revision \(extent.compacted)" : ""),
      cause: "the key was created in revision \(present.createRevision)", status: ExitStatus.conditionFailed,
      at: words.first
    )
  }
}

extension KeyHistory {
  static let uncertaintyReason =
    "etch cannot verify that the history is complete on etcd older than 3.5.13 or through a gRPC proxy"
}
