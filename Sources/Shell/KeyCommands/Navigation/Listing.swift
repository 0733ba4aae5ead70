import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// Prints the results of `ls`, `find` and `grep`: as lines right away, or as records at the end in the other formats.
struct Listing {
  private let invocation: Invocation
  private let hasLines: Bool
  private let isLong: Bool
  private let order: ListingOrder?
  private var records: Records
  private(set) var isEmpty = true

  /// - Parameters:
  ///   - names: the fields of a record.
  ///   - isLong: adds what is known about each key. The records have one field then, the key.
  ///   - hasLinesInYAML: true if that format applies to the values that the command reads, and not to its results.
  init(_ names: [String], by invocation: Invocation, isLong: Bool = false, hasLinesInYAML: Bool = false) {
    self.invocation = invocation
    self.isLong = isLong
    order = invocation.flags[ListingOrder.flag]
    hasLines = (hasLinesInYAML && invocation.format == .yaml || invocation.format == .simple) && !isLong
    records = Records(names)
  }

  private var showsValues: Bool { isLong && invocation.showsExtras && invocation.format == .simple }

  mutating func add(_ key: Data) { add([.key(key)]) { $0.reportRow(key: $0.nameHere(key)) } }

  mutating func add(_ record: [Records.Field], _ look: (Invocation) -> Void) {
    isEmpty = false
    if hasLines, order == nil { look(invocation) } else { records.rows.append(record) }
  }

  func end() async throws {
    guard isLong || order != nil else {
      if !hasLines { try invocation.show(records) }
      return
    }
    let ages = invocation.knownAges
    var entries = try await readEntries(ages: ages)
    if order != nil {
      entries.sort { $0.rank < $1.rank }
      if entries.contains(where: \.isDirectory) {
        invocation.console.writeErrorLine("directories are not sorted; add -R to sort the keys in them")
      }
    }
    if isLong { return try invocation.show(longRecords(of: entries, hasAges: ages != nil)) }
    guard hasLines else { return try invocation.show(Records(records.names, rows: entries.map { [.key($0.key)] })) }
    for entry in entries { invocation.reportRow(key: invocation.nameHere(entry.key)) }
  }

  private struct Entry {
    let key: Data
    let details: [Records.Field]
    let rank: Int64
    let isDirectory: Bool
    let preview: Records.Field
  }

  private func readEntries(ages: RevisionTimes?) async throws -> [Entry] {
    var entries: [Entry] = []
    var rest = records.rows[...]
    var batch = ValueBatch()
    while !rest.isEmpty {
      let rows = rest.prefix(batch.count)
      rest = rest.dropFirst(rows.count)
      let keys = rows.compactMap { if case .key(let key) = $0[0] { key } else { nil } }
      let found = try await invocation.etcd.readablePairs(of: keys, at: invocation.viewpoint.revision)
      batch.learn(from: found.values)
      for key in keys {
        // A directory is not a key.
        let kv = found[key]
        var row: [Records.Field] = [
          kv.map { .size(Int64($0.value.count)) } ?? .nothing, kv.map { .count($0.modRevision) } ?? .nothing,
          kv.flatMap { $0.lease == 0 ? nil : .text(leaseText($0.lease)) } ?? .nothing,
        ]
        if let ages { row.append(kv.flatMap { ages.age(of: $0.modRevision) }.map { .text($0) } ?? .nothing) }
        let preview = showsValues ? kv.map { Records.Field.text(ValuePreview.text(of: $0.value, named: key)) } : nil
        entries.append(
          Entry(
            key: key, details: row, rank: order?.rank(of: kv) ?? 0, isDirectory: kv == nil, preview: preview ?? .nothing
          ))
      }
    }
    return entries
  }

  private func longRecords(of entries: [Entry], hasAges: Bool) -> Records {
    var names = ["size", "revision", "lease"]
    if hasAges { names.append("age") }
    names += records.names
    if showsValues { names.append("value") }
    var long = Records(names)
    long.rows = entries.map {
      $0.details + [.key(invocation.format == .simple ? invocation.nameHere($0.key) : $0.key)]
        + (showsValues ? [$0.preview] : [])
    }
    var columns: [String: TableLayout.Column] = ["size": .number, "revision": .number]
    if showsValues { columns.merge(["lease": .low, "value": .high]) { $1 } }
    if invocation.words.count == 1, !invocation.isPattern(at: 0) {
      let directory = invocation.nameHere(DirectoryPath.prefix(of: invocation.words[0].data))
      columns[records.names[0]] = .key(in: String(decoding: directory, as: UTF8.self))
    }
    return long.laidOut(TableLayout(columns))
  }
}

extension Etcd {
  /// A user may see a directory because of keys deep below it, without the right to read a key of its name.
  fileprivate func readablePairs(of keys: [Data], at revision: Int64) async throws(EtcdError) -> [Data: KeyValue] {
    do throws(EtcdError) {
      return try await pairs(of: keys, at: revision)
    } catch {
      guard error.code == .permissionDenied else { throw error }
      return try await pairs(of: keys.filter { $0.last != DirectoryPath.separator }, at: revision)
    }
  }
}
