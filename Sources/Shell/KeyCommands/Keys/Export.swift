import Keyspace
import ShellTerminal
import ShellCore
import DiskIO
import Essentials
import EtcdAPI
import ShellLanguage
import ShellOutput

extension Command {
  package static let export = Command(
    "export", group: .keys, summary: "Writes all keys with a prefix to a file, for import",
    parameters: [Parameter("prefix", .key), Parameter("file", .file, optional: true)],
    details: """
      Writes one line of JSON per key, as `get --prefix -w ndjson` does, all at one revision. A line before the first
      key of each lease records its time to live. Without a file, or with -, prints the lines. The file gets its name
      only when it is complete; pipes and devices get the lines as they come.
      """,
    examples: ["set /app/port 8080", "export /app/ backup.ndjson", "export ''"]
  ) { invocation in
    var pages = ExportedPages(
      of: Data(invocation.words[0].bytes), on: invocation.etcd, at: invocation.viewpoint.revision)
    let name = invocation.words.count > 1 ? invocation.words[1].text : "-"
    // Other processes may write to the same standard output, so it must not be replaced by a new file.
    if name == "-" || name == "/dev/stdout" {
      while let page = try await pages.next() { invocation.console.write(page.lines) }
      return
    }
    if let device = try await OutputDevice(name) {
      defer { device.close() }
      while let page = try await pages.next() { try await device.write(page.lines) }
      return
    }
    let path = withoutLinks(name)
    let disk = PosixDisk()
    var bar: ProgressBar?
    defer { bar?.end() }
    do {
      let file = try disk.open(path + ".part", .create)
      defer { file.close() }
      var (size, count) = (0, 0)
      while let page = try await pages.next() {
        try file.write(page.lines, at: size)
        size += page.lines.count
        count += page.count
        if bar == nil { bar = ProgressBar(on: invocation.console, total: pages.total) }
        bar?.advance(by: page.count)
      }
      try file.sync()
      try disk.rename(path + ".part", to: path)
      try disk.syncDirectory(PosixDisk.folder(of: path))
      invocation.showLine("\(keyCount(count)) exported at revision \(pages.revision)")
    } catch {
      // Removes the incomplete file. If that fails, the first error matters more.
      try? disk.remove(path + ".part")
      if let error = error as? DiskError { throw ShellError(error) }
      throw error
    }
  }
}

/// The lines of an export, one page of keys at a time.
private struct ExportedPages {
  private let etcd: any Etcd
  private var pages: KeyScan
  /// The leases that have been written already.
  private var leases: Set<Int64> = [0]

  init(of prefix: Data, on etcd: any Etcd, at revision: Int64) {
    self.etcd = etcd
    pages = KeyScan(KeyRange(prefix: prefix), on: etcd, at: revision)
  }

  /// The number of keys; known after the first page, like the revision.
  var total: Int { pages.count }
  var revision: Int64 { pages.revision }

  /// The lines of the next page, and how many keys they hold; nil after the last.
  mutating func next() async throws(EtcdError) -> (lines: [UInt8], count: Int)? {
    guard let page = try await pages.next() else { return nil }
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
    return (out.bytes, page.count)
  }
}
