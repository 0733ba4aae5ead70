import EtcdAPI
import Keyspace

extension Examiner {
  /// How many revisions back the keys are counted. A mass deletion may be one request, or one request per key.
  private static let lookbackRevisions: [Int64] = [1, 10, 100, 1000, 10_000]

  /// The number of keys now and at some recent revisions, newest first. Empty if the keys can't be counted, or if that
  /// would be expensive.
  func keyCounts(at probe: Probe) async -> [SamplingWindow.KeyCount] {
    guard let current = probe.successfulRead?.revision, probe.successfulRead?.wasDenied == false,
      let compacted = probe.number(.compactedRevision), let size = probe.sizeInUse, size <= Self.scannedBytesMax
    else { return [] }
    let earlier = Self.lookbackRevisions.map { max(current - $0, compacted, 1) }
    var counts: [SamplingWindow.KeyCount] = []
    for revision in Set([current] + earlier).sorted(by: >) {
      let request = RangeRequest(.all) {
        $0.countOnly = true
        $0.serializable = true
        $0.revision = revision
      }
      guard let response = try? await etcd.call(RPCs.range, request, at: probe.endpoint) else { break }
      counts.append(SamplingWindow.KeyCount(revision: revision, keys: response.count))
    }
    return counts
  }
}
