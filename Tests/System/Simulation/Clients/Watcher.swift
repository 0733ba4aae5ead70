import EtcdAPI

/// A client that watches some keys. When its connection ends, it continues on another machine after the last revision
/// received.
///
///     node-2  watch from 0    put@5 put@7 |ends          received 5…7
///     node-1  watch from 8    put@8 progress@12          received 5…12
final class Watcher: @unchecked Sendable {
  /// Revisions received without a gap.
  struct Part: Sendable {
    var from: Int64
    /// The last revision received completely.
    var through: Int64
    var writes: [Write] = []
  }

  let keys: Range<Int>
  /// More than one if revisions were compacted before the watch received them.
  private(set) var parts: [Part] = []

  private let cluster: Cluster
  private var reader: WatchReader?
  private static let timeout = Duration.milliseconds(50) ... .milliseconds(1000)

  init(_ keys: Range<Int>, on cluster: Cluster) {
    self.keys = keys
    self.cluster = cluster
  }

  /// Opens the watch, and again whenever its connection has ended, and sometimes without a reason.
  func run() {
    if reader?.isEnded ?? true || cluster.world.chance(0.1) { connect() }
    if cluster.world.chance(0.2) { reader?.requestProgress() }
    cluster.world.after(cluster.world.duration(in: Self.timeout)) { [weak self] in self?.run() }
  }

  /// Whether all writes up to a revision have arrived. If not, this requests the watch's progress.
  func hasReceivedAll(upTo revision: Int64) -> Bool {
    if parts.last?.through == revision { return true }
    reader?.requestProgress()
    return false
  }

  private func connect() {
    reader?.cancel()
    guard let process = cluster.world.pick(cluster.serving)?.process else { return }
    let next = parts.last.map { $0.through + 1 } ?? 0
    reader = WatchReader(keys, from: next, on: process) { [unowned self] in receive($0) }
    reader?.read()
  }

  private func receive(_ response: WatchResponse) {
    let revision = response.header.revision
    if response.canceled {
      parts.append(Part(from: response.compactRevision, through: response.compactRevision - 1))
    } else if response.created {
      if parts.isEmpty { parts.append(Part(from: revision + 1, through: revision)) }
    } else if let last = response.events.last {
      parts[parts.count - 1].writes += response.events.map { Write($0) }
      parts[parts.count - 1].through = last.kv.modRevision
    } else {
      parts[parts.count - 1].through = max(parts[parts.count - 1].through, revision)
    }
  }
}
