import Essentials
import ShellCore
import ShellOutput
import ShellTerminal

/// Prints the results of `ls`, `find` and `grep`: as lines right away, or as records at the end in the other formats.
struct Listing {
  private let invocation: Invocation
  let hasLines: Bool  // True if the results are printed as plain lines instead of records.
  private let isLong: Bool
  private let order: ListingOrder?
  private var records: Records
  /// The positions in `records` of the names that are directories and not also keys.
  private var directories: Set<Int> = []
  private var count = 0
  private var grid: NameGrid?
  /// The number of names to collect before the first row of the grid, so that its columns suit most of them.
  private var sampleCount = 0
  /// The number of keys in each directory; nil unless the listing shows these counts.
  var directoryCounts: DirectoryCounts?

  /// - Parameters:
  ///   - names: the fields of a record.
  ///   - isLong: adds each key's size, revision and lease. The records must then have only one field, the key.
  ///   - hasLinesInYAML: true to print plain lines even with `-w yaml`, which `grep` applies to the searched values.
  init(_ names: [String], by invocation: Invocation, isLong: Bool = false, hasLinesInYAML: Bool = false) {
    self.invocation = invocation
    self.isLong = isLong
    let order = invocation.flags[ListingOrder.flag]
    self.order = order == .name ? nil : order  // Names arrive in that order.
    let isLineFormat = (hasLinesInYAML && invocation.format == .yaml) || invocation.format == .simple
    hasLines = isLineFormat && !isLong
    records = Records(names)
    if isLong, invocation.showsExtrasInTable { directoryCounts = DirectoryCounts() }
  }

  var isEmpty: Bool { count == 0 }

  /// Prints the names in columns, if the line was typed at the prompt and they would otherwise be plain lines.
  mutating func useColumns() {
    guard hasLines, invocation.personTypesAndReads, !invocation.isGiven(ListingOrder.flag), let size = Terminal.size
    else { return }
    grid = NameGrid(width: size.columns)
    // This delays nothing, because output that may need a pager is held back until it fills the screen.
    if invocation.console.isHoldingOutput { sampleCount = size.rows }
  }

  mutating func add(_ name: Data, isKey: Bool = true) {
    if order == nil { invocation.willList(key: name, isDirectory: !isKey) }
    if grid != nil {
      count += 1
      let shown = invocation.shownKey(invocation.displayedKey(name), isKey: isKey)
      grid?.add(String(decoding: shown, as: UTF8.self))
      return
    }
    if !isKey { directories.insert(records.rows.count) }
    add([.key(name)]) { $0.reportRow(key: $0.displayedKey(name), isKey: isKey) }
  }

  /// Shows the columns so far. Call it before waiting for more names, and with `isFinal` when there are no more.
  mutating func showColumns(isFinal: Bool = false) {
    guard isFinal || count >= sampleCount, let rows = grid?.takeRows(isFinal: isFinal), !rows.isEmpty else { return }
    invocation.console.writeLine(rows.joined(separator: "\n"))
    if !isFinal { invocation.console.showHeldOutputSoon() }
  }

  /// Adds a result: calls `printLine` if lines are printed right away, and otherwise keeps `record` for ``end()``.
  mutating func add(_ record: [Records.Field], _ printLine: (Invocation) -> Void) {
    count += 1
    if hasLines, order == nil { printLine(invocation) } else { records.rows.append(record) }
  }

  /// Prints the results that were held back, reading the keys' details if they are shown or needed for sorting.
  func end() async throws {
    guard isLong || order != nil else {
      if !hasLines { try invocation.show(records) }
      return
    }
    let names = records.rows.enumerated().compactMap { position, row -> DetailedListing.Name? in
      guard case .key(let key) = row[0] else { return nil }
      return (key, isKey: !directories.contains(position))
    }
    let keyCounts = await directoryCounts?.completed(on: invocation.etcd) ?? [:]
    var details = DetailedListing(
      of: names, keyCounts: keyCounts, heading: records.names[0], isLong: isLong, by: invocation)
    if let order {
      try await details.sort(by: order)
      let directoryNames = Set(names.filter { !$0.isKey }.map(\.0))
      for key in details.keys { invocation.willList(key: key, isDirectory: directoryNames.contains(key)) }
    }
    if isLong { return try await details.show() }
    guard hasLines else { return try invocation.show(Records(records.names, rows: details.keys.map { [.key($0)] })) }
    for key in details.keys { invocation.reportRow(key: invocation.displayedKey(key)) }
  }
}

extension Invocation {
  /// True if tables include the extra columns that only a typed line gets.
  var showsExtrasInTable: Bool { showsTypedTables && format == .simple }
}
