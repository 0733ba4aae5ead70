import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellInput
import ShellLanguage
import ShellOutput

/// The text of an export, one page of keys at a time. Nested maps and `.env` files come as a single page.
package struct ExportedPages {
  private let etcd: any Etcd
  private let form: ExportForm
  private let warn: WarningHandler
  private let note: NoteHandler
  /// The error if no keys are found, as the prefix may be mistyped. Nil if an empty export is allowed.
  private let noKeysError: ShellError?
  private var pages: FilteredScan
  /// The leases that have been looked up already.
  private var leaseExists: [Int64: Bool] = [:]
  private var keysWithEndedLease = ChangeSet.Sample()
  private var hasNoKeysYet = true
  private var isAtEnd = false
  private var hasShownLeaseNote = false
  /// The JSON map's first member, and those named like a record's fields, such as `key` and `value`. They are enough to
  /// tell whether `import` would mistake the map for a key-value record.
  private var recordLikeMembers: [Document.Member] = []

  package init(
    of prefix: Data, _ filter: KeyFilter = KeyFilter(), on etcd: any Etcd, at revision: Int64, as form: ExportForm,
    expectsKeys: Bool,
    warn: @escaping WarningHandler, note: @escaping NoteHandler
  ) {
    self.etcd = etcd
    self.form = form
    self.warn = warn
    self.note = note
    let problem = filter.isEmpty ? "no key begins with \(Quoting.quoted(prefix))" : "no keys are selected"
    let remedy = "check the prefix, or add --allow-empty to accept an export without keys"
    noKeysError = expectsKeys ? ShellError("\(problem), so nothing was exported", remedy: remedy) : nil
    pages = FilteredScan(KeyRange(prefix: prefix), filter, on: etcd, at: revision)
  }

  /// Called with each page of keys, before `--strip` renames them.
  package var willExport: ([KeyValue]) -> Void = { _ in }

  /// The exported revision; known after the first page.
  package var revision: Int64 { pages.revision }

  private var format: ExportFormat { form.format }

  /// The lines of the next page, and how many keys they hold; nil after the last.
  package mutating func next() async throws -> (lines: [UInt8], count: Int)? {
    if isAtEnd { return nil }
    if !form.isStreamed {
      let keys = try await allKeys()
      return (try await form.checkedText(of: keys, warn: warn, note: note), keys.count)
    }
    guard let page = try await nextKeys() else { return (try closingText(), 0) }
    if page.isEmpty { return ([], 0) }
    defer { hasNoKeysYet = false }
    if format == .ndjson { return (try await records(page), page.count) }
    if format == .json { return (try json(page), page.count) }
    return (Document.map(page.map { Document.Member($0.key, .text($0.value)) }).yaml, page.count)
  }

  package mutating func allKeys() async throws -> [KeyValue] {
    var keys: [KeyValue] = []
    var meter = InputMeter(
      "the export", limit: .remaining(), remedy: "export fewer keys, or omit --format and --nested to export any number"
    )
    while let page = try await nextKeys() {
      for kv in page {
        try meter.add(values: 2)
        // A folder gets the values as they are. Other formats are written, and parsed again to check them.
        let size = kv.key.count + kv.value.count
        if format == .folder { try meter.add(bytes: size) } else { try meter.add(text: size) }
      }
      keys += page
    }
    return keys
  }

  /// The next keys under their names in the export.
  private mutating func nextKeys() async throws -> [KeyValue]? {
    guard let page = try await pages.next(valueBytes: KeyScan.printedBytes) else {
      isAtEnd = true
      if pages.count == 0, let noKeysError { throw noKeysError }
      if keysWithEndedLease.count > 0 {
        note(
          """
          the leases of these keys have ended, so `import` will need --allow-incomplete to skip them: \
          \(keysWithEndedLease.listed)
          """)
      }
      return nil
    }
    if format != .ndjson, !hasShownLeaseNote, let leased = page.first(where: { $0.lease != 0 }) {
      hasShownLeaseNote = true
      note(
        """
        --format \(format.rawValue) does not store leases, so keys such as \(Quoting.quoted(leased.key)) would never \
        expire after an import
        """)
    }
    willExport(page)
    return try form.renamed(page)
  }

  /// Writes the lines as they are read.
  ///
  /// - Parameter marksTruncation: true to end every write but the last with the first byte of the next page. If the
  ///   export then fails or is killed, its output ends within a line, and cannot look complete.
  package mutating func stream(marksTruncation: Bool, to write: ([UInt8]) async throws -> Void) async throws {
    var held: [UInt8] = []
    while var lines = try await next()?.lines {
      guard marksTruncation else {
        try await write(lines)
        continue
      }
      if lines.isEmpty { continue }
      if !held.isEmpty {
        held.append(lines.removeFirst())
        try await write(held)
      }
      held = lines
    }
    try await write(held)
  }

  private mutating func closingText() throws(ShellError) -> [UInt8] {
    if format == .ndjson { return [] }
    if KeyRecords.isRecord(.map(recordLikeMembers)) { try warn(ExportForm.recordWarning) }
    if hasNoKeysYet { return Array("{}\n".utf8) }
    return format == .json ? Array("\n}\n".utf8) : []
  }

  private mutating func records(_ page: [KeyValue]) async throws(EtcdError) -> [UInt8] {
    var out = ByteWriter()
    let newLeases = Set(page.lazy.map(\.lease).filter { $0 != 0 }).filter { leaseExists[$0] == nil }
    let ttls = try await etcd.grantedTTLs(ofLeases: newLeases)
    for lease in newLeases.sorted() {
      leaseExists[lease] = ttls[lease] != nil
      // Skip a lease that has ended since the exported revision, because its TTL is no longer known.
      guard let ttl = ttls[lease] else { continue }
      NDJSONForm().write(
        .leaseGrant(
          .with {
            $0.id = lease
            $0.ttl = ttl
          }), to: &out)
    }
    for kv in page where kv.lease != 0 && leaseExists[kv.lease] == false { keysWithEndedLease.add(kv.key) }
    NDJSONForm().write(.range(.with { $0.kvs = page }), to: &out)
    return out.bytes
  }

  private mutating func json(_ page: [KeyValue]) throws(ShellError) -> [UInt8] {
    var out = ByteWriter()
    for kv in page {
      out.text(hasNoKeysYet && out.bytes.isEmpty ? "{\n  " : ",\n  ")
      let isKeyText = out.text(kv.key, in: .json)
      out.text(": ")
      guard isKeyText, out.text(kv.value, in: .json) else {
        throw ShellError(
          "\(Quoting.shown(Array(kv.key))) contains binary data, which --format json cannot store",
          remedy: "export with --format yaml, or without --format")
      }
      if recordLikeMembers.isEmpty || KeyRecords.fields.contains(Array(kv.key)) {
        recordLikeMembers.append(Document.Member(kv.key, .text(kv.value)))
      }
    }
    return out.bytes
  }
}
