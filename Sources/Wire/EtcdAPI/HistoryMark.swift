import Essentials

/// Records the newest point of a cluster's history that a watch has seen, to detect a wipe or a restore. etcd doesn't
/// report either: it accepts a watch from a lost revision, and waits until it reaches that number again.
///
///     seen        … 29  30  31 (put /a)
///     wiped       1  2  3                      the revision is lower
///     refilled    1  …  30  31 (put /b)  32    revision 31 is another write
///
/// A watch that has seen no events detects the "refilled" case by rereading a ``Sample`` of its keys.
package struct HistoryMark: Sendable {
  /// The first keys of a range at one revision. Reading them again must give the same result.
  package struct Sample: Sendable {
    private static let size: Int64 = 100

    fileprivate var request: RangeRequest
    fileprivate let response: RangeResponse
    /// The most recently modified key, with its value. Only values reveal a cluster refilled with the same keys.
    fileprivate var newest: KeyValue?

    package init(of watch: WatchCreateRequest, on etcd: any Etcd) async throws(EtcdError) {
      request = .with {
        $0.key = watch.key.isEmpty ? Data([0]) : watch.key  // Unlike a watch, a range rejects an empty key.
        $0.rangeEnd = watch.rangeEnd
        $0.keysOnly = true
        $0.limit = Self.size
      }
      response = try await etcd.range(request)
      request.revision = response.header.revision
      guard let key = response.kvs.max(by: { $0.modRevision < $1.modRevision })?.key else { return }
      newest = try await etcd.range(.reading(key, at: request.revision)).kvs.first
    }

    /// Compares only names and revisions, because etcd 3.7 omits the leases from a keys-only result.
    fileprivate func matches(_ other: RangeResponse) -> Bool {
      response.kvs.elementsEqual(other.kvs) {
        $0.key == $1.key && $0.createRevision == $1.createRevision && $0.modRevision == $1.modRevision
      }
    }
  }

  private var clusterID: UInt64 = 0
  private var revision: Int64 = 0  // The highest revision in any header so far.
  private var lastPut: KeyValue?  // The last put that the watch has seen, or else the newest key of a sample.
  package private(set) var sample: Sample?

  package init() {}

  package mutating func record(_ header: ResponseHeader) {
    // Ignore headers without a cluster ID, from kine or etcd's gRPC proxy, because their revisions are unreliable.
    guard header.clusterID != 0 else { return }
    clusterID = header.clusterID
    revision = max(revision, header.revision)
  }

  package mutating func record(_ response: WatchResponse) {
    record(response.header)
    if let put = response.events.last(where: { $0.type == .put }) { lastPut = put.kv }
  }

  /// Keeps a sample for later comparisons, unless its revisions are unreliable or it may be from another history.
  package mutating func record(_ sample: Sample) {
    guard sample.response.header.clusterID != 0, !suggestsLostHistory(in: sample.response.header) else { return }
    record(sample.response.header)
    self.sample = sample
    lastPut = lastPut ?? sample.newest
  }

  /// Whether the header has another cluster ID or a lower revision. The latter may also come from a lagging member.
  package func suggestsLostHistory(in header: ResponseHeader) -> Bool {
    guard clusterID != 0, header.clusterID != 0 else { return false }
    return header.clusterID != clusterID || header.revision < revision
  }

  /// Finds out whether the cluster still has the recorded history. The reads are linearizable, so a member that lags
  /// catches up before it answers.
  ///
  /// - Parameters:
  ///   - key: any key that the user may read.
  ///   - isThorough: also reads the last put and the sample again, which takes two more requests.
  /// - Returns: the cluster's current header, and the change if there was one.
  package func compare(
    with etcd: any Etcd, reading key: Data, isThorough: Bool
  ) async throws(EtcdError) -> (header: ResponseHeader, change: HistoryChange?) {
    let current = try await etcd.range(
      .with {
        $0.key = lastPut?.key ?? (key.isEmpty ? Data([0]) : key)
        $0.keysOnly = true
      })
    let header = current.header
    if suggestsLostHistory(in: header) {
      guard header.clusterID == clusterID else { return (header, .otherCluster) }
      return (header, .lowerRevision(from: revision, to: header.revision))
    }
    if header.clusterID == 0 { return (header, nil) }  // kine or a proxy, whose revisions are unreliable.
    // Within one history, a key's mod revision never decreases, so it can't be below that of the recorded put.
    if let lastPut, current.kvs.contains(where: { $0.modRevision < lastPut.modRevision }) {
      return (header, .otherContents(at: lastPut.modRevision))
    }
    guard isThorough else { return (header, nil) }
    // Reading an old revision again must give the same result, unless it has been compacted.
    if let lastPut, let stored = try await etcd.rangeUnlessCompacted(.reading(lastPut.key, at: lastPut.modRevision)),
      stored.kvs != [lastPut]
    {
      return (header, .otherContents(at: lastPut.modRevision))
    }
    if let sample, let stored = try await etcd.rangeUnlessCompacted(sample.request), !sample.matches(stored) {
      return (header, .otherContents(at: sample.request.revision))
    }
    return (header, nil)
  }
}

extension RangeRequest {
  fileprivate static func reading(_ key: Data, at revision: Int64) -> RangeRequest {
    .with {
      $0.key = key
      $0.revision = revision
    }
  }
}

extension Etcd {
  fileprivate func rangeUnlessCompacted(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse? {
    do throws(EtcdError) { return try await range(request) } catch  where error.is(.compacted) { return nil }
  }
}

/// The evidence that a cluster was wiped, restored or replaced.
package enum HistoryChange: Sendable, Equatable {
  case otherCluster
  case lowerRevision(from: Int64, to: Int64)
  case otherContents(at: Int64)

  package var text: String {
    let evidence =
      switch self {
      case .otherCluster: "the cluster ID has changed"
      case .lowerRevision(let old, let new): "the revision fell from \(old) to \(new)"
      case .otherContents(let revision): "the keys at revision \(revision) are no longer the same"
      }
    return "\(EtcdError.historyWentBack.message) (wiped or restored): \(evidence)"
  }
}

extension EtcdError {
  package static let historyWentBack = EtcdError(
    .aborted, "the cluster's history went back", cause: "the cluster was wiped, restored from a snapshot or replaced")
}
