import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let countOnly = Flag.bool("count-only", short: "c", "count the keys without reading them")
  fileprivate static let order = Flag.choice(
    "sort", default: ListOrder.name, "the sort order; sorting by size or count lists the largest entry first")

  package static let diskUsage = Command(
    "du", group: .navigation, summary: "Shows the size and key count of each directory entry",
    parameters: [Parameter("directory", .directory, .reads, optional: true)],
    flags: [countOnly, order, Scope.prefix],
    details: """
      Prints the size, number of keys and name of each entry, followed by the total for the directory. Sizes include
      current keys and values, but not the history stored in the database. Because etcd does not report sizes, du
      reads every value; use --count-only to avoid this. `let` then stores only the total, and at the prompt, a long list
      also begins with it.

      du also counts the values that Kubernetes has encrypted with each key, and the Secrets that
      are not encrypted.
      """,
    examples: ["put /app/port 8080", "du --sort size", "du /app --count-only"], effects: .readsKeys, output: .lines,
    options: DiskUsageOptions.self
  ) { options, invocation in
    let directory = invocation.directory(at: 0)
    let prefix = invocation.prefix(at: 0)
    var table = UsageTable(invocation: invocation, hasSizes: options.measuresSizes)
    var total = EntryUsage(name: invocation.isPattern(at: 0) ? Data() : prefix)  // An empty name prints as "total".
    let beginsWithTotal = !options.measuresSizes && invocation.personTypesAndReads && invocation.format == .simple
    // Entries arrive in the order of their names, so any other order has to wait for the last one.
    let isStoredCount = !options.measuresSizes && invocation.console.result != nil && invocation.format == .simple
    let holdsEntries = options.order != .name || isStoredCount
    var held = [EntryUsage]()
    func take(_ entry: EntryUsage) {
      total.add(entry)
      if holdsEntries { held.append(entry) } else { table.add(entry) }
    }
    var encryption = EncryptionTally()
    if options.measuresSizes || !invocation.filter.isEmpty {
      var scan = try await invocation.scan(KeyRange(prefix: prefix), keysOnly: !options.measuresSizes)
      try await scan.measure(below: prefix, take) { page in
        if options.measuresSizes { for kv in page { encryption.add(kv) } }
      }
    } else {
      try await invocation.listingClient.countKeys(below: prefix, at: invocation.viewpoint.revision, take) { count in
        if beginsWithTotal { table.leadingTotal = count }
      }
    }
    if total.count == 0, !directory.isEmpty {
      let file = try await invocation.requireKey(directory)  // The argument may name a single key.
      total = EntryUsage(name: file.key, count: 1)
      total.keyBytes = file.key.count
      total.valueBytes = file.value.count
    }
    if isStoredCount { return invocation.console.writeLine("\(total.count)") }
    if beginsWithTotal, holdsEntries { table.leadingTotal = total.count }
    for entry in options.order.sorted(held, by: { ($0.name, $0.keyBytes + $0.valueBytes, $0.count) }) {
      table.add(entry)
    }
    table.add(total)
    try table.flush()
    encryption.report(for: invocation)
  }
}

private struct DiskUsageOptions: CommandOptions {
  let measuresSizes: Bool
  let order: ListOrder

  init(_ arguments: some Arguments) throws {
    measuresSizes = !arguments[Command.countOnly]
    order = arguments[Command.order]
    if order == .size, !measuresSizes {
      throw ShellError.badArguments(
        "--count-only and --sort size cannot be combined", at: arguments.word(of: Command.countOnly))
    }
  }
}

extension Etcd {
  /// Reports the total number of keys below `prefix`, and then the number in each entry, without reading values.
  fileprivate func countKeys(
    below prefix: Data, at revision: Int64, _ report: (EntryUsage) -> Void, reportTotal: (Int) -> Void
  ) async throws {
    var lister = DirectoryLister(below: prefix, on: self, at: revision)
    var entries: [DirectoryLister.Entry] = []
    let batchSize = 10_000
    func reportBatch() async throws {
      let requests = entries.filter { $0.keyCount == nil }.map { entry in
        RangeRequest(KeyRange(prefix: entry.name), at: lister.revision) { $0.countOnly = true }
      }
      var responses = try await ranges(requests)[...]
      for entry in entries {
        report(EntryUsage(name: entry.name, count: entry.keyCount ?? Int(responses.removeFirst().count)))
      }
      entries = []
    }
    var next = try await lister.next()
    reportTotal(lister.totalCount)
    while let entry = next {
      entries.append(entry)
      if entries.count == batchSize { try await reportBatch() }
      next = try await lister.next()
    }
    try await reportBatch()
  }
}

/// Prints the entries of `du`: as tables for a person, and otherwise each line at once, with plain numbers.
private struct UsageTable {
  let invocation: Invocation
  let hasSizes: Bool
  var records = Records(["size", "keys", "entry"])
  /// The number of keys to print above the first table, if that table is long.
  var leadingTotal: Int?

  /// A table of up to this many rows needs no `leadingTotal`, as its last row is in view even in a small window.
  private static let shortRowCount = 10
  private static let layout = TableLayout(["size": .number, "keys": .number], remedy: "add -w json")

  /// Adds a row. An entry with an empty name is labeled "total".
  mutating func add(_ entry: EntryUsage) {
    let bytes = Int64(entry.keyBytes + entry.valueBytes)
    let size: Records.Field = hasSizes ? .size(bytes) : .nothing
    invocation.reportRow(["key": .key(entry.name), "keys": .count(entry.count), "bytes": size]) {
      if invocation.personReadsResults {
        let name: Records.Field = entry.name.isEmpty ? .text("total") : .key(invocation.displayedKey(entry.name))
        if records.rows.count == DetailedListing.rowsPerTable, invocation.format == .simple {  // Starts a new table.
          try? flush()
          records.rows = []
        }
        records.rows.append([size, .count(entry.count), name])
      } else {
        invocation.console.writeLine(
          entry.name.isEmpty ? Data("total".utf8) : invocation.shownKey(entry.name),
          after: hasSizes ? "\(bytes)\t\(entry.count)\t" : "\(entry.count)\t")
      }
    }
  }

  mutating func flush() throws {
    if let count = leadingTotal.take(), records.rows.count > Self.shortRowCount {
      invocation.console.writeLine("\(keyCount(count)) in total")
    }
    if !records.rows.isEmpty { try invocation.show(records.laidOut(Self.layout)) }
  }
}
