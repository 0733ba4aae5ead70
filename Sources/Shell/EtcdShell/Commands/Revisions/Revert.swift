import Essentials
import EtcdAPI
import ShellLanguage
import ShellOutput

extension Command {
  private static let prefix = Flag.bool(
    "prefix", "all keys with matching prefix, removing those that did not exist then")
  private static let revisionFlag = Flag.integer(
    "rev", "the revision, unless it follows the key; -3 goes three revisions back")

  static let revert = Command(
    "revert", group: .revisions, summary: "Restores the values that keys had at a revision",
    parameters: [Parameter("key", .pastKey)],
    flags: [prefix, revisionFlag, DryRun.described("show what would change, and change nothing")],
    details: """
      Writes the old values as a new revision, and keeps the history. Up to 128 changes are made in one transaction.
      Never overwrites a change that another client makes in the meantime. A key gets its old lease back if that has
      not ended.
      """,
    examples: [
      "set /app/port 8080", "set /app/port 8081", "revert /app/port@2", "revert --prefix /app/ --rev 3 --dry-run",
    ], writes: true
  ) { invocation in
    let (key, typed): (Data, Int64?) =
      if invocation.isGiven(revisionFlag) {
        (Data(invocation.words[0].bytes), try await invocation.revision(of: revisionFlag))
      } else {
        try await invocation.keyAtRevision(invocation.words[0])
      }
    guard let revision = typed, revision != 0 else {
      let flag = invocation[prefix] ? "--dry-run --prefix " : ""
      throw ShellError.badArguments(
        "revert needs a revision", remedy: "for example revert \(flag)\(Quoting.argument(key))@-1",
        at: invocation.words[0])
    }
    let range = invocation[prefix] ? KeyRange(prefix: key) : KeyRange(key: key)
    var changes = KeyChanges(range, on: invocation.etcd, from: 0, to: revision)
    if invocation[DryRun.flag] {
      while let some = try await changes.next() {
        for change in some { invocation.show(change, between: changes.revisions) }
      }
      return
    }
    try await invocation.undo(&changes)
  }
}

extension Invocation {
  /// Writes the keys as they were.
  fileprivate func undo(_ changes: inout KeyChanges) async throws {
    var writer = ConditionalBatchWriter(etcd: etcd)
    var leases = LeaseCache(etcd: etcd)
    var leaseless: [Data] = []
    do {
      while let some = try await changes.next() {
        for change in some {
          var operation = RequestOp.delete(change.key)
          if let then = change.new {
            let lease = try await leases.contains(then.lease) ? then.lease : 0
            if let now = change.old, now.value == then.value, now.lease == lease { continue }
            if lease != then.lease { leaseless.append(change.key) }
            operation = .put(change.key, then.value, lease: lease)
          }
          let kv = change.new ?? .with { $0.key = change.key }
          try await writer.write([operation], for: kv, ifModifiedAt: change.old?.modRevision ?? 0)
        }
      }
      try await writer.finish()
    } catch {
      throw failure(error, leaving: writer.remains("reverted"))
    }
    let revision = changes.revisions.new
    if writer.count == 0 { return showLine("nothing is different from revision \(revision)") }
    showLine("\(keyCount(writer.count)) reverted to revision \(revision)")
    if let note = writer.note { console.writeErrorLine(note) }
    if !leaseless.isEmpty {
      let keys = leaseless.map { Quoting.quoted($0) }.joined(separator: " ")
      console.writeErrorLine("without a lease, since theirs has ended: \(keys)")
    }
  }
}
