import Essentials
import EtcdAPI
import Keyspace

/// Maps times to revisions in a Kubernetes cluster. etcd stores no timestamps, but Kubernetes components renew their
/// Lease objects every few seconds, and each renewal contains the time.
///
///     revision of /registry/leases/kube-system/kube-scheduler     812        845        877
///     renewTime                                                   10:00:00   10:00:02   10:00:04
package struct KubernetesClock {
  package static let prefix = Data("/registry/".utf8)
  private static let leases = KeyRange(prefix: prefix + Data("leases/".utf8))

  private let etcd: any Etcd
  /// The key of the most recently renewed Lease, whose history serves as the clock.
  private let key: Data
  private let newest: Int64  // The cluster's current revision.

  /// Nil if the cluster has no such leases.
  package init?(of etcd: any Etcd) async {
    let found = try? await etcd.range(
      .with {
        $0.key = Self.leases.key
        $0.rangeEnd = Self.leases.end
        $0.limit = 1
        $0.keysOnly = true
        $0.sortTarget = .mod
        $0.sortOrder = .descend
      })
    guard let found, let kv = found.kvs.first else { return nil }
    self.etcd = etcd
    key = kv.key
    newest = found.header.revision
  }

  /// The revision and time of each renewal that has not been compacted.
  package func times() async -> RevisionTimes {
    var times = RevisionTimes()
    _ = try? await KeyHistory(range: KeyRange(key: key), etcd: etcd).read { entry in
      if let time = Self.time(in: entry.kv) { times.record(entry.kv.modRevision, at: time) }
    }
    times.record(newest, at: .now)
    return times
  }

  /// Finds the last renewal at or before `time` by binary search.
  ///
  /// - Returns: nil if the history doesn't reach back that far.
  package func renewal(before time: ClockTime) async -> (revision: Int64, time: ClockTime)? {
    let oldest = await etcd.oldestRevision() ?? 1
    // Search only the revisions at which the lease existed.
    guard let created = try? await etcd.range(.with { $0.key = key }).kvs.first?.createRevision else { return nil }
    var low = max(oldest, created)
    var high = newest
    while low < high {
      let middle = low + (high - low + 1) / 2
      guard let candidate = await lastRenewal(asOfRevision: middle) else { return nil }
      if candidate.time <= time { low = middle } else { high = middle - 1 }
    }
    guard let found = await lastRenewal(asOfRevision: low), found.time <= time, found.revision >= oldest else {
      return nil
    }
    return found
  }

  package static func note(revision: Int64, renewed: ClockTime, for time: ClockTime) -> String {
    "using revision \(revision), written at \(renewed) by the last Kubernetes lease renewal at or before \(time)"
  }

  private func lastRenewal(asOfRevision revision: Int64) async -> (revision: Int64, time: ClockTime)? {
    guard let kv = try? await etcd.pairs(of: [key], at: revision)[key] else { return nil }
    return Self.time(in: kv).map { (kv.modRevision, $0) }
  }

  private static func time(in kv: KeyValue) -> ClockTime? {
    let object = String(decoding: KubernetesObject.yaml(of: kv.value) ?? Array(kv.value), as: UTF8.self)
    guard let text = object.firstMatch(of: /renewTime"?: ?"?([-0-9T:]+)/)?.1,
      let date = try? Date("\(text)Z", strategy: .iso8601)
    else { return nil }
    return ClockTime(seconds: Int(date.timeIntervalSince1970))
  }
}
