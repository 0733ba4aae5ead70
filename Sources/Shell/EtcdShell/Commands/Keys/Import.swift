import Essentials
import EtcdAPI
import ShellLanguage
import ShellOutput

extension Command {
  static let `import` = Command(
    "import", group: .keys, summary: "Puts the keys from a file that export wrote",
    parameters: [Parameter("file", .file)],
    flags: [DryRun.described("show which keys are new (+) or differ (~), and change nothing")],
    details: """
      Skips keys that already have the same value, so an interrupted import can simply be run again. Keys that are not
      in the file are left alone. A lease that has ended is granted anew, with the time to live from the file. Reads
      standard input if the file is -.

      Also takes what `etcdctl get --prefix / -w json` prints, whole or after `jq .kvs`.
      """,
    examples: ["set /app/port 8080", "export /app/ backup.ndjson", "del /app/port", "import backup.ndjson"],
    writes: true
  ) { invocation in
    let path = invocation.words[0].text
    let file = path == "-" ? nil : try ScriptReader.file(path)
    let input: any LineInput = file ?? invocation.session.input
    let progress = file?.size.map { ProgressBar(on: invocation.console, total: $0) }
    defer { progress?.end() }
    var importing = Import(of: ExportedKeys(in: input, named: path), on: invocation.etcd)
    importing.progress = { progress?.advance(by: $0) }
    if invocation[DryRun.flag] {
      importing.preview = { kv, isNew in invocation.showKey(kv.key, after: isNew ? "+ " : "~ ") }
    }
    let tally = try await importing.run()
    invocation.showLine(
      "\(keyCount(tally.total)): \(tally.new) new, \(tally.changed) changed, \(tally.same) the same already")
    if tally.leaseless > 0 {
      invocation.console.writeErrorLine("\(keyCount(tally.leaseless)) without a lease, since theirs has ended")
    }
  }
}

/// Writes the keys that differ from the store's, in several transactions at a time.
private struct Import {
  struct Tally: Sendable {
    var (new, changed, same, leaseless) = (0, 0, 0, 0)
    var total: Int { new + changed + same }

    static func += (tally: inout Tally, more: Tally) {
      tally.new += more.new
      tally.changed += more.changed
      tally.same += more.same
      tally.leaseless += more.leaseless
    }
  }

  /// etcd syncs its log once for all transactions that are waiting.
  private static let transactionsMax = 8
  /// The number of keys to remember, so that a repeated key isn't overtaken by its earlier value. Beyond it, the import
  /// waits for all pending transactions.
  private static let keysMax = 50_000

  private var keys: ExportedKeys
  private let etcd: any Etcd
  /// Called with the number of bytes read since the last call.
  var progress: (Int) -> Void = { _ in }
  /// Called with each key that would be written, instead of writing it.
  var preview: (@Sendable (KeyValue, _ isNew: Bool) -> Void)?

  init(of keys: ExportedKeys, on etcd: any Etcd) {
    self.keys = keys
    self.etcd = etcd
  }

  mutating func run() async throws -> Tally {
    var tally = Tally()
    var leases = LeaseCache(etcd: etcd)
    try await withThrowingTaskGroup(of: Tally.self) { group in
      var underWay = 0
      var written = Set<Data>()
      while var batch = try await keys.next() {
        progress(keys.takeSize())
        let isRepeated = written.count > Self.keysMax || batch.contains { written.contains($0.key) }
        // A preview lists keys in the order of the file, so it runs one batch at a time.
        let others = isRepeated || preview != nil ? 0 : Self.transactionsMax - 1
        while underWay > others, let done = try await group.next() {
          tally += done
          underWay -= 1
        }
        if isRepeated { written = [] }
        written.formUnion(batch.map(\.key))
        for index in batch.indices {
          let isAlive = try await leases.revive(batch[index].lease, for: keys.lives, isPretended: preview != nil)
          if !isAlive {
            batch[index].lease = 0
            tally.leaseless += 1
          }
        }
        group.addTask { [etcd, preview, batch] in try await Self.put(batch, on: etcd, preview) }
        underWay += 1
      }
      for try await done in group { tally += done }
    }
    return tally
  }

  private static func put(
    _ batch: [KeyValue], on etcd: any Etcd, _ preview: (@Sendable (KeyValue, _ isNew: Bool) -> Void)?
  ) async throws -> Tally {
    let found = try await etcd.pairs(of: batch.map(\.key))
    var tally = Tally()
    var writes = WriteBatch()
    for kv in batch {
      let current = found[kv.key]
      if let current, current.value == kv.value, current.lease == kv.lease {
        tally.same += 1
        continue
      }
      if current == nil { tally.new += 1 } else { tally.changed += 1 }
      preview?(kv, current == nil)
      writes.add([.put(kv.key, kv.value, lease: kv.lease)], for: kv)
    }
    if preview == nil, !writes.operations.isEmpty { _ = try await writes.write(to: etcd) }
    return tally
  }
}

extension LeaseCache {
  /// Returns true if keys can be attached to the lease. Grants the lease again if it has ended and its time to live is
  /// known.
  fileprivate mutating func revive(
    _ lease: Int64, for lives: [Int64: Int64], isPretended: Bool
  ) async throws(EtcdError) -> Bool {
    if try await contains(lease) { return true }
    guard let life = lives[lease] else { return false }
    if !isPretended { _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (lease, life) }) }
    add(lease)
    return true
  }
}
