import Essentials
import EtcdAPI
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let prefix = Flag.bool("prefix", "all keys with this prefix, replacing it by the new one")
  fileprivate static let replacedRevision = Flag.integer(
    "if-rev", "only when the keys to replace were last modified at this revision or before; 0 when there must be none")
  private static let places = [Parameter("key", .key), Parameter("new_key", .key)]

  static let cp = Command(
    "cp", group: .keys, summary: "Copies a key, or all keys with a prefix", parameters: places,
    flags: [prefix, replacedRevision],
    details: "Overwrites an existing key. The copy has no lease.",
    examples: ["set /app/port 8080", "cp /app/port /app/old-port", "cp --prefix /app/ /copy/"], writes: true
  ) { invocation in
    try await invocation.transfer("copied") { kv, new in [.put(new, kv.value)] }
  }

  static let mv = Command(
    "mv", group: .keys, summary: "Renames a key, or all keys with a prefix", parameters: places,
    flags: [prefix, replacedRevision],
    details: """
      Overwrites an existing key. Each key moves in one transaction, together with its lease; a transaction moves as
      many keys as fit into it.
      """,
    examples: ["set /app/port 8080", "mv /app/port /app/http-port", "mv --prefix /app/ /web/"], writes: true
  ) { invocation in
    try await invocation.transfer("moved") { kv, new in [.put(new, kv.value, lease: kv.lease), .delete(kv.key)] }
  }
}

extension Invocation {
  /// Writes each key under its new name, and reports how many there were.
  fileprivate func transfer(_ done: String, _ operations: (KeyValue, _ new: Data) -> [RequestOp]) async throws {
    let (old, new) = (Data(words[0].bytes), Data(words[1].bytes))
    let isPrefix = self[Command.prefix]
    if old == new || isPrefix && (old.starts(with: new) || new.starts(with: old)) {
      throw ShellError.badArguments(
        isPrefix ? "one prefix includes keys of the other" : "both names are the same key",
        remedy: isPrefix ? "end both with a slash, as in /app/ /app2/" : nil, at: words[1])
    }
    let replaced = try isGiven(Command.replacedRevision) ? count(Command.replacedRevision) : nil
    var writer = ConditionalBatchWriter(etcd: etcd)
    var pages = KeyPages(isPrefix ? KeyRange(prefix: old) : KeyRange(key: old), on: etcd)
    do {
      while let page = try await pages.next() {
        for kv in page {
          let name = new + kv.key.dropFirst(old.count)
          let condition: Compare? = replaced.map { revision in
            .with { ($0.key, $0.target, $0.result, $0.modRevision) = (name, .mod, .less, min(revision, .max - 1) + 1) }
          }
          try await writer.write(
            operations(kv, name), for: kv, ifModifiedAt: kv.modRevision, and: condition.map { [$0] } ?? [])
        }
      }
      try await writer.finish()
    } catch {
      throw failure(error, leaving: writer.remains(done))
    }
    if writer.count == 0 { throw await missingKey(old, at: pages.revision) }
    showLine("\(keyCount(writer.count)) \(done)")
    if let note = writer.note { console.writeErrorLine(note) }
  }
}
