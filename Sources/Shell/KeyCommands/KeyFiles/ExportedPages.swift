import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// The formats that `export` writes.
enum ExportFormat: String, FlagChoice {
  case ndjson, json, yaml
}

/// The text of an export, one page of keys at a time. Its maps are flat, because a key can also be a directory.
struct ExportedPages {
  private let etcd: any Etcd
  private let format: ExportFormat
  private let warn: (String) -> Void
  private var pages: KeyScan
  /// The leases that have been written already.
  private var leases: Set<Int64> = [0]
  private var isEmpty = true
  private var isAtEnd = false
  private var leasedCount = 0
  /// The members of a JSON map that could make it look like a record, and one other.
  private var telling: [Document.Member] = []

  init(
    of prefix: Data, on etcd: any Etcd, at revision: Int64, as format: ExportFormat, warn: @escaping (String) -> Void
  ) {
    (self.etcd, self.format, self.warn) = (etcd, format, warn)
    pages = KeyScan(KeyRange(prefix: prefix), on: etcd, at: revision)
  }

  /// The number of keys; known after the first page, like the revision.
  var total: Int { pages.count }
  var revision: Int64 { pages.revision }

  /// The lines of the next page, and how many keys they hold; nil after the last.
  mutating func next() async throws -> (lines: [UInt8], count: Int)? {
    if isAtEnd { return nil }
    guard let page = try await pages.next() else { return (end(), 0) }
    if page.isEmpty { return ([], 0) }
    defer { isEmpty = false }
    if format == .ndjson { return (try await records(page), page.count) }
    leasedCount += page.count { $0.lease != 0 }
    let members = page.map { Document.Member($0.key, .text($0.value)) }
    return (format == .yaml ? Document.map(members).yaml : try json(members), page.count)
  }

  private mutating func end() -> [UInt8] {
    isAtEnd = true
    if format == .ndjson { return [] }
    if leasedCount > 0 { warn("a map has no leases, so \(keyCount(leasedCount)) would never expire after an import") }
    if KeyRecords.isRecord(.map(telling)) {
      warn("the names of these keys look like a record; import them with --format json")
    }
    return Array((isEmpty ? "{}\n" : format == .json ? "\n}\n" : "").utf8)
  }

  private mutating func records(_ page: [KeyValue]) async throws(EtcdError) -> [UInt8] {
    var out = ByteWriter()
    for lease in Set(page.map(\.lease)).subtracting(leases).sorted() {
      leases.insert(lease)
      let life = try await etcd.leaseTimeToLive(.with { $0.id = lease })
      // A lease that has ended since the exported revision has no time to live.
      if life.grantedTtl > 0 {
        NDJSONForm().write(.leaseGrant(.with { ($0.id, $0.ttl) = (lease, life.grantedTtl) }), to: &out)
      }
    }
    NDJSONForm().write(.range(.with { $0.kvs = page }), to: &out)
    return out.bytes
  }

  private mutating func json(_ members: [Document.Member]) throws(ShellError) -> [UInt8] {
    var text: [UInt8] = []
    for member in members {
      guard let key = try? Document.text(member.key).json(), let value = try? member.value.json() else {
        throw ShellError(
          "\(Quoting.shown(member.key)) has bytes that are not UTF-8, which a JSON map can't hold",
          remedy: "export with --format yaml, or without --format")
      }
      text += "\(isEmpty && text.isEmpty ? "{" : ",")\n  \(key): \(value)".utf8
      if telling.isEmpty || KeyRecords.fields.contains(member.key) { telling.append(member) }
    }
    return text
  }
}
