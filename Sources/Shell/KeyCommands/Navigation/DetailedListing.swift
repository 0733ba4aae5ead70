import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// The table of `ls -l`: each entry's size, revision and lease, and at the prompt a short preview of its value. A value
/// is read and previewed only when its row is needed.
struct DetailedListing {
  typealias Name = (key: Data, isKey: Bool)  // `isKey` is false for a name that is only a directory.

  private struct Entry {
    let key: Data
    let details: [Records.Field]
    let rank: Int64  // The sort key; see `ListingOrder`.
    let isDirectory: Bool
    let lease: Int64
    var preview: () -> Records.Field = { .nothing }
  }

  /// A table's columns depend on all its rows. So a terminal gets a long listing as several tables of this length.
  static let rowsPerTable = 500

  private let invocation: Invocation
  private let heading: String  // The heading of the column of names.
  /// The number of keys in each directory, if it is known.
  private let keyCounts: KeyMap<Int>
  private let showsExtras: Bool
  private let showsValues: Bool
  /// True for a filter such as awk, which needs the same columns in every listing, and one word in each.
  private let hasFixedColumns: Bool
  private let ages: RevisionTimes?
  private var unread: ArraySlice<Name>
  private var entries: [Entry] = []
  private var batch = ValueBatch()  // Adapts the number of keys per read to the sizes of their values.
  /// How many more bytes of values may be kept in memory until their previews are rendered.
  private var roomForValues = 32 << 20

  init(of names: [Name], keyCounts: KeyMap<Int>, heading: String, isLong: Bool, by invocation: Invocation) {
    self.invocation = invocation
    self.heading = heading
    self.keyCounts = keyCounts
    unread = names[...]
    showsExtras = isLong && invocation.showsExtrasInTable
    showsValues = showsExtras && invocation.personReadsResults  // In a pipe, a search for a name would match values.
    hasFixedColumns = invocation.typedPipeProgram != nil && !invocation.feedsPager
    ages = invocation.knownAges ?? (hasFixedColumns ? RevisionTimes() : nil)
  }

  /// The keys that have been read, which after ``sort(by:)`` is all of them.
  var keys: [Data] { entries.map(\.key) }

  mutating func sort(by order: ListingOrder) async throws {
    try await read(upTo: .max, rankedBy: order)
    entries.sort { $0.rank < $1.rank }
    if entries.contains(where: \.isDirectory) {
      invocation.console.writeErrorLine("directories are not sorted; add -R to sort the keys in them")
    }
  }

  mutating func show() async throws {
    let rowLimit = invocation.personReadsResults && invocation.format == .simple ? Self.rowsPerTable : .max
    while true {
      try await read(upTo: rowLimit)
      let shown = entries.prefix(rowLimit)
      try invocation.show(records(of: shown, timesLeft: showsExtras ? await timesLeft(of: shown) : [:]))
      entries.removeFirst(min(rowLimit, entries.count))
      if entries.isEmpty, unread.isEmpty { return }
      await invocation.console.waitForReader()
      try Task.checkCancellation()
    }
  }

  private mutating func read(upTo count: Int, rankedBy order: ListingOrder? = nil) async throws {
    while entries.count < count, !unread.isEmpty {
      try Task.checkCancellation()
      let names = takeBatch()
      let storedPairs = try await invocation.etcd.pairs(
        of: names.filter(\.isKey).map(\.key), at: invocation.viewpoint.revision)
      batch.learn(from: storedPairs.values)
      for name in names { add(name.key, storedPairs[name.key], rankedBy: order) }
    }
  }

  /// Removes and returns the next names to read. Directories need no read, so they don't count toward the batch size.
  private mutating func takeBatch() -> ArraySlice<Name> {
    var room = batch.count
    let names = unread.prefix { name in
      if name.isKey { room -= 1 }
      return room >= 0
    }
    unread = unread.dropFirst(names.count)
    return names
  }

  private mutating func add(_ key: Data, _ kv: KeyValue?, rankedBy order: ListingOrder?) {
    var details: [Records.Field]
    if let kv {
      let lease: Records.Field = kv.lease == 0 ? .nothing : .text(leaseText(kv.lease))
      details = [
        hasFixedColumns ? .count(kv.value.count) : .size(Int64(kv.value.count)), .count(kv.modRevision), lease,
      ]
    } else {
      details = [.nothing, .nothing, .nothing]  // A directory has no size, revision or lease.
    }
    if let ages { details.append(kv.flatMap { ages.age(of: $0.modRevision) }.map { .text($0) } ?? .nothing) }
    var entry = Entry(
      key: key, details: details, rank: order?.rank(of: kv) ?? 0, isDirectory: kv == nil, lease: kv?.lease ?? 0)
    if showsValues, let value = kv?.value {
      entry.preview = { [invocation] in
        let text = ValuePreview.text(of: value, named: key, under: invocation.secretPolicy)
        if text == ValuePreview.hidden || text.contains("\"\(Secrets.mask)\"") { invocation.didHideValue() }
        return .text(text)
      }
      roomForValues -= value.count
      // Over the memory limit, render the preview now, so that the value can be released.
      if roomForValues < 0 { entry.preview = { [preview = entry.preview()] in preview } }
    }
    entries.append(entry)
  }

  /// The remaining seconds of each entry's lease, by lease ID.
  private func timesLeft(of entries: ArraySlice<Entry>) async -> [Int64: Int64] {
    let ids = Set(entries.map(\.lease)).subtracting([0])
    let leases = (try? await invocation.etcd.leases(Array(ids), withKeys: false)) ?? []
    return Dictionary(leases.map { ($0.id, $0.ttl) }) { first, _ in first }
  }

  private func records(of entries: ArraySlice<Entry>, timesLeft: [Int64: Int64]) -> Records {
    var names = ["size", "revision", "lease"]
    if showsExtras { names.append("ttl") }
    if ages != nil { names.append("age") }
    if showsExtras { names.append("keys") }
    names.append(heading)
    if showsValues { names.append("value") }
    var table = Records(names)
    table.rows = entries.map { entry in
      let name = Records.Field.key(invocation.format == .simple ? invocation.displayedKey(entry.key) : entry.key)
      guard showsExtras else { return entry.details + [name] }
      let timeLeft: Records.Field = timesLeft[entry.lease].map { .text("\($0)s") } ?? .nothing
      let keyCount: Records.Field = keyCounts[entry.key].map { .count($0) } ?? .nothing
      var details = entry.details
      details.insert(timeLeft, at: 3)  // After the lease.
      return details + [keyCount, name] + (showsValues ? [entry.preview()] : [])
    }
    var columns: [String: TableLayout.Column] = ["size": .number, "revision": .number]
    if showsExtras { columns.merge(["lease": .low, "ttl": .number, "keys": .number, "value": .preview]) { $1 } }
    if invocation.words.count == 1, !invocation.isPattern(at: 0) {
      let directory = invocation.displayedKey(DirectoryPath.prefix(of: invocation.words[0].data))
      columns[heading] = .key(in: Quoting.name(directory))
    }
    let remedy = entries.contains { $0.lease != 0 } ? "use `get` or `lease of KEY`" : nil
    // The default advice for a truncated table suggests an output format that has no values. So if values are shown,
    // replace that advice.
    return table.laidOut(
      showsValues ? TableLayout(columns, remedy: remedy) : TableLayout(columns, keepsEmptyColumns: hasFixedColumns))
  }
}
