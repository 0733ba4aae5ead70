import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import ShellOutput

/// A clock in the history of a Kubernetes cluster, from before a prompt was opened. The scheduler, the nodes and others
/// renew their leases every few seconds, and write the time into them.
///
///     revision of /registry/leases/kube-system/kube-scheduler     812        845        877
///     renewTime                                                   10:00:00   10:00:02   10:00:04
package struct KubernetesClock {
  package static let prefix = Data("/registry/".utf8)
  private static let leases = KeyRange(prefix: prefix + Data("leases/".utf8))

  private let etcd: any Etcd
  /// The lease that was renewed last.
  private let key: Data
  private let newest: Int64

  /// Nil if the cluster has no such leases.
  package init?(of etcd: any Etcd) async {
    let found = try? await etcd.range(
      .with {
        ($0.key, $0.rangeEnd, $0.limit, $0.keysOnly) = (Self.leases.key, Self.leases.end, 1, true)
        ($0.sortTarget, $0.sortOrder) = (.mod, .descend)
      })
    guard let found, let kv = found.kvs.first else { return nil }
    self.etcd = etcd
    (key, newest) = (kv.key, found.header.revision)
  }

  /// The time of the last renewal up to a revision; nil if it can't be read.
  package func time(of revision: Int64) async -> ClockTime? { await times(of: [revision])[revision] }

  /// The same for many revisions, a hundred of them at a time.
  package func times(of revisions: [Int64]) async -> [Int64: ClockTime] {
    var times: [Int64: ClockTime] = [:]
    for start in stride(from: 0, to: revisions.count, by: 100) {
      let some = revisions[start...].prefix(100)
      let found = try? await etcd.ranges(some.map { revision in .with { ($0.key, $0.revision) = (key, revision) } })
      for (revision, response) in zip(some, found ?? []) { times[revision] = Self.time(in: response) }
    }
    return times
  }

  private static func time(in response: RangeResponse) -> ClockTime? {
    guard let value = response.kvs.first?.value,
      let text = readable(value).firstMatch(of: /renewTime"?: ?"?([-0-9T:]+)/)?.1,
      let date = try? Date("\(text)Z", strategy: .iso8601)
    else { return nil }
    return ClockTime(seconds: Int(date.timeIntervalSince1970))
  }

  /// The newest revision at a time; nil if the history doesn't reach back that far.
  package func revision(at time: ClockTime) async -> Int64? {
    var low = await etcd.oldestRevision() ?? 1
    // The lease may be younger than the history.
    guard let start = try? await etcd.range(.with { $0.key = key }).kvs.first?.createRevision else { return nil }
    low = max(low, start)
    guard let first = await self.time(of: low), first <= time else { return nil }
    var high = newest
    while low < high {
      let middle = low + (high - low + 1) / 2
      guard let then = await self.time(of: middle) else { return nil }
      if then <= time { low = middle } else { high = middle - 1 }
    }
    return low
  }
}
