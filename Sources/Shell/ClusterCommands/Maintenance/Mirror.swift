import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import Synchronization

/// Copies the keys of one cluster to another, and then every change.
///
///     source   /app/a = 1   /app/b = 2        put /app/a 3     del /app/b
///                 |            |                   |               |
///     mirror   /copy/a = 1  /copy/b = 2       put /copy/a 3    del /copy/b
///
/// Changes of one revision are written in one transaction, up to the number of operations that the destination allows.
/// Leases are not copied.
final class Mirror: Sendable {
  let source: any Etcd
  let destination: any Etcd
  let prefix: Data
  let destinationPrefix: Data
  /// The first revision to copy; 0 to begin with the existing keys.
  let start: Int64
  let operationsMax: Int
  private let copied = Atomic<Int>(0)

  init(
    from source: any Etcd, _ prefix: Data, startingAt start: Int64 = 0, to destination: any Etcd,
    _ destinationPrefix: Data, operationsMax: Int = ChangeWriter.defaultOperationsMax
  ) {
    self.source = source
    self.start = start
    self.operationsMax = operationsMax
    self.prefix = prefix
    self.destination = destination
    self.destinationPrefix = destinationPrefix
  }

  /// The number of keys and changes copied so far.
  var count: Int { copied.load(ordering: .relaxed) }

  /// Runs until the caller is cancelled.
  func run() async throws {
    var writer = ChangeWriter(etcd: destination, operationsMax: operationsMax) { [self] steps, _ in
      copied.wrappingAdd(steps.count, ordering: .relaxed)
    }
    // Before revision 1 there is nothing.
    let revision = start > 1 ? start - 1 : try await copyAll(by: &writer)
    let range = KeyRange(prefix: prefix)
    let watch = try await source.watchInParts(WatchCreateRequest(range, from: revision + 1))
    defer { watch.cancel() }
    while true { try await copy(try await watch.next().events, by: &writer) }
  }

  /// Copies the existing keys.
  ///
  /// - Returns: the revision that was copied.
  private func copyAll(by writer: inout ChangeWriter) async throws -> Int64 {
    var scan = KeyScan(KeyRange(prefix: prefix), on: source)
    while let page = try await scan.next() {
      for kv in page { try await writer.add(step(kv.key, kv.value)) }
    }
    try await writer.flush()
    return scan.revision
  }

  private func copy(_ events: [Event], by writer: inout ChangeWriter) async throws {
    var revision: Int64 = 0
    for event in events {
      if event.kv.modRevision > revision { try await writer.flush() }
      revision = event.kv.modRevision
      try await writer.add(step(event.kv.key, event.type == .delete ? nil : event.kv.value))
    }
    try await writer.flush()
  }

  /// - Parameter value: nil for a deletion.
  private func step(_ key: Data, _ value: Data?) -> ChangeSet.Step {
    let name = destinationPrefix + key.dropFirst(prefix.count)
    return ChangeSet.Step(changes: [KeyChange(key: name, new: value.map { KeyValue(name, $0) })])
  }
}
