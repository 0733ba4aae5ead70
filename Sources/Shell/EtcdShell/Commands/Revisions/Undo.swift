import Essentials
import EtcdAPI
import ShellLanguage
import ShellOutput

extension Command {
  static let undo = Command(
    "undo", group: .revisions, summary: "Takes back the last command that wrote keys in this session",
    details: """
      Restores the keys as they were before it, in one transaction. Changes nothing if another client has written one of
      them since. A second undo takes back the first. Leases that have ended do not come back.
      """,
    examples: ["put /app/port 8080", "del /app/port", "undo"], writes: true, place: .session
  ) { invocation in
    guard let write = invocation.session.lastWrite else {
      throw ShellError("this session has written no keys", remedy: "revert KEY@REV restores an earlier value")
    }
    let tooLarge = ShellError(
      "\(write.title) wrote too many keys for one transaction",
      remedy: "revert --prefix PREFIX@\(max(1, (write.revisions.min() ?? 1) - 1)) --dry-run shows a way back, "
        + "which also takes back what others have written there since")
    if write.isTooLarge { throw tooLarge }
    var leases = LeaseCache(etcd: invocation.etcd)
    var batch = WriteBatch()
    // Another client may have written between two transactions of the command. So each key is read as it was just before
    // the command's first write to it, or after the other client's.
    let writes = write.writes.sorted { $0.revision < $1.revision }
    let interrupted = try await invocation.writesAfterOthers(among: writes)
    for (index, own) in writes.enumerated() {
      var changes = KeyChanges(own.range, on: invocation.etcd, from: 0, to: own.revision - 1)
      while let some = try await changes.next() {
        for change in some {
          let isFirst = !writes[..<index].contains { $0.range.contains(change.key) }
          guard interrupted[change.key].map({ $0 == own.revision }) ?? isFirst else { continue }
          // Below a deleted prefix, another client may have added keys.
          if change.new == nil, !write.puts.contains(change.key) { continue }
          if write.wasOverwritten(change) {
            throw ShellError(
              "\(Quoting.quoted(change.key)) was changed since by another client", cause: "nothing was taken back",
              remedy: "log \(Quoting.argument(change.key)) shows its changes")
          }
          let kv = change.new ?? .with { $0.key = change.key }
          let lease = try await leases.contains(kv.lease) ? kv.lease : 0
          guard batch.hasRoom(for: kv) else { throw tooLarge }
          batch.add(
            [change.new == nil ? .delete(change.key) : .put(kv.key, kv.value, lease: lease)], for: kv,
            ifModifiedAt: change.old?.modRevision ?? 0)
        }
      }
    }
    let count = batch.operations.count
    if count > 0, try await batch.write(to: invocation.etcd) == nil {
      throw ShellError("another client has just changed these keys", cause: "nothing was taken back")
    }
    invocation.showLine("took back \(write.title): \(keyCount(count))")
  }
}

extension Invocation {
  /// Finds the keys that another client has changed between two writes of the same command.
  ///
  /// - Returns: the revision of the command's first write after that change.
  fileprivate func writesAfterOthers(among writes: [RecordedWrite.Write]) async throws -> [Data: Int64] {
    let repeated = writes.enumerated().compactMap { index, own in
      let last = own.range.isSingleKey ? writes[..<index].last { $0.range.contains(own.range.key) } : nil
      return last.map { (own, last: $0) }
    }
    if repeated.isEmpty { return [:] }
    let before = try await etcd.ranges(
      repeated.map { own, _ in .with { ($0.key, $0.revision) = (own.range.key, own.revision - 1) } })
    var found: [Data: Int64] = [:]
    for ((own, last), response) in zip(repeated, before) {
      let isOurs = response.kvs.first.map { $0.modRevision == last.revision } ?? last.isDeletion
      if !isOurs { found[own.range.key] = own.revision }
    }
    return found
  }
}

extension RecordedWrite {
  /// True if the key is not as this write has left it.
  fileprivate func wasOverwritten(_ change: KeyChange) -> Bool {
    guard let now = change.old else { return puts.contains(change.key) }
    return !revisions.contains(now.modRevision)
  }
}
