import Essentials

/// The newest point of a cluster's history that a watch has seen. After a wipe or a restore, etcd accepts a watch from
/// a revision of the lost history, and silently waits until it reaches that number again.
///
///     seen        … 29  30  31 (put /a)
///     wiped       1  2  3                      the revision is lower
///     refilled    1  …  30  31 (put /b)  32    revision 31 is another write
package struct HistoryMark: Sendable {
  private var clusterID: UInt64 = 0
  private var revision: Int64 = 0
  private var lastPut: KeyValue?

  package init() {}

  package mutating func note(_ header: ResponseHeader) {
    // Neither kine nor the responses that etcd's gRPC proxy makes up have an ID, and their revisions are no evidence.
    guard header.clusterID != 0 else { return }
    clusterID = header.clusterID
    revision = max(revision, header.revision)
  }

  package mutating func note(_ response: WatchResponse) {
    note(response.header)
    if let put = response.events.last(where: { $0.type == .put }) { lastPut = put.kv }
  }

  /// True if the header is from another history, or else from a member that lags.
  package func isAhead(of header: ResponseHeader) -> Bool {
    guard clusterID != 0, header.clusterID != 0 else { return false }
    return header.clusterID != clusterID || header.revision < revision
  }

  /// Finds out whether the cluster still has this history. The reads are linearizable, so a member that lags catches
  /// up before it answers.
  ///
  /// - Parameters:
  ///   - key: one that the user may read.
  ///   - comparesValue: also reads the last put again, which takes a second request.
  /// - Returns: the cluster's current header, and the change if there was one.
  package func compare(
    with etcd: any Etcd, reading key: Data, comparesValue: Bool
  ) async throws(EtcdError) -> (header: ResponseHeader, change: HistoryChange?) {
    let current = try await etcd.range(
      .with {
        $0.key = lastPut?.key ?? (key.isEmpty ? Data([0]) : key)
        $0.keysOnly = true
      })
    let header = current.header
    if isAhead(of: header) {
      return (
        header, header.clusterID == clusterID ? .lowerRevision(from: revision, to: header.revision) : .otherCluster
      )
    }
    guard let lastPut, header.clusterID != 0 else { return (header, nil) }
    var isLost = current.kvs.contains { $0.modRevision < lastPut.modRevision }
    if !isLost, comparesValue { isLost = try await Self.isLost(lastPut, on: etcd) }
    return (header, isLost ? .otherWrite(at: lastPut.modRevision) : nil)
  }

  private static func isLost(_ put: KeyValue, on etcd: any Etcd) async throws(EtcdError) -> Bool {
    do throws(EtcdError) {
      let stored = try await etcd.range(
        .with {
          $0.key = put.key
          $0.revision = put.modRevision
        })
      return stored.kvs != [put]
    } catch  where error.is(.compacted) {
      return false
    }
  }
}

/// The evidence that a cluster's history went back.
package enum HistoryChange: Sendable, Equatable {
  case otherCluster
  case lowerRevision(from: Int64, to: Int64)
  case otherWrite(at: Int64)

  package var text: String {
    let evidence =
      switch self {
      case .otherCluster: "the cluster ID has changed"
      case .lowerRevision(let old, let new): "the revision fell from \(old) to \(new)"
      case .otherWrite(let revision): "revision \(revision) is now a different write"
      }
    return "\(EtcdError.historyWentBack.message): \(evidence)"
  }
}

extension EtcdError {
  package static let historyWentBack = EtcdError(
    .aborted, "the cluster's history went back", cause: "the cluster was wiped, restored from a snapshot or replaced")
}
