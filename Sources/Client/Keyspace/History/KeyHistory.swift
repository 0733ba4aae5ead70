import EtcdAPI

/// The changes of keys, as far back as the store keeps them.
///
///     compaction                                     last
///         |      put /a 2     del /a     put /a 3     |
///     ----+---------+-----------+-----------+---------+--> revisions
///      the state    the events of a watch from there on
///
/// The history is read with a watch (see ``Replay``), because only a watch reports deleted keys.
package struct KeyHistory {
  /// A value of a key, or its deletion.
  package struct Entry: Sendable {
    package var type = Event.EventType.put
    package var kv: KeyValue
    /// The first revision at which this state can be read. Later than the change itself if that was compacted.
    package var revision: Int64
  }

  /// How much of the history was read.
  package struct Extent {
    /// The revision up to which history was compacted; 0 if all of it is kept.
    package var compacted: Int64 = 0
    package var last: Int64
    /// False if the server couldn't confirm that no more changes follow.
    package var isCertain = true
  }

  private let range: KeyRange
  private let etcd: any Etcd
  private let last: Int64

  /// - Parameter last: the last revision to report; 0 for the newest.
  package init(range: KeyRange, etcd: any Etcd, last: Int64 = 0) {
    self.range = range
    self.etcd = etcd
    self.last = last
  }

  /// - Parameter show: called with each change, the oldest first.
  package func read(_ show: (Entry) async throws -> Void) async throws -> Extent {
    let probe = try await etcd.range(
      RangeRequest(range, at: last) {
        $0.limit = 1
        $0.keysOnly = true
      })
    var extent = Extent(last: last == 0 ? probe.header.revision : last)
    let knownChange = probe.kvs.first?.modRevision ?? 0
    // An existing key has no events after its last modification.
    let lastToReplay = range.isSingleKey && knownChange > 0 ? knownChange : extent.last
    let replay = Replay(range: range, etcd: etcd, knownEvent: knownChange, last: lastToReplay)
    var end = try await replay.run(from: 1, show)
    if case .compacted(let revision) = end {
      if revision > extent.last { throw EtcdError.compacted }
      extent.compacted = revision
      // The older events are gone, so report the state at the compaction, and replay from there.
      var scan = KeyScan(range, on: etcd, at: revision)
      while let page = try await scan.next() {
        for kv in page { try await show(Entry(kv: kv, revision: revision)) }
      }
      end = replay.last > revision ? try await replay.run(from: revision + 1, show) : .complete
      if case .compacted = end { throw EtcdError.compacted }
    }
    extent.isCertain = end == .complete
    return extent
  }
}
