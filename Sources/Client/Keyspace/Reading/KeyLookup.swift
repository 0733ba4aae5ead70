import Essentials
import EtcdAPI

/// Finds the stored pairs of very many keys, in any order, with few round trips.
///
/// The caller announces a group of keys with ``prefetch(_:)``, and then asks for them a page at a time. The group is
/// prefetched with one scan from its lowest key to its highest, which jumps over long runs of unrelated keys. If the
/// scan would still read too much unrelated data, it stops, and the remaining keys are read individually.
package struct KeyLookup {
  /// Groups up to this size are not scanned, because reading their keys individually takes only two round trips.
  static let unscannedGroupMax = 256
  /// The bytes that the scan may read for each key of the group. A request for one key costs about as much.
  private static let bytesPerKey = 4096
  /// The unrelated bytes to read before a jump ahead. A jump costs a few round trips, so no single value causes one.
  private static let bytesBeforeJump = 1536 << 10
  /// The approximate size of a pair without its key and value, in bytes.
  private static let pairOverhead = 64

  private let etcd: any Etcd
  private let revision: Int64
  private let keepsRevision: Bool
  private var scannedRevision: Int64
  private(set) var found: KeyMap<KeyValue> = [:]
  /// The keys of the group up to this one are in `found`, or don't exist.
  private(set) var lastScannedKey = Data()
  private var wasScanDenied = false

  /// - Parameters:
  ///   - revision: 0 for the newest.
  ///   - keepsRevision: scans all groups at the revision of the first, to avoid reading the caller's own writes.
  package init(on etcd: any Etcd, at revision: Int64, keepsRevision: Bool) {
    self.etcd = etcd
    self.revision = revision
    self.keepsRevision = keepsRevision
    scannedRevision = revision
  }

  /// Prefetches a new group of keys, and forgets the previous group.
  package mutating func prefetch(_ keys: [Data]) async throws(EtcdError) {
    found = [:]
    lastScannedKey = Data()
    guard etcd.remoteReader != nil || etcd.isKine else { return }  // Only a remote server has round trips to save.
    do throws(EtcdError) {
      var rest = keys
      while rest.count > Self.unscannedGroupMax { rest = try await scan(for: rest) }
    } catch {
      // Leave the rest to `pairs(of:)` if the scan's revision is gone, or the user may not read the keys in between.
      guard error.code == .permissionDenied || error.is(.compacted) else { throw error }
      wasScanDenied = error.code == .permissionDenied
      scannedRevision = revision
    }
  }

  /// Returns the pairs that exist among some keys of the group.
  package func pairs(of keys: [Data]) async throws(EtcdError) -> KeyMap<KeyValue> {
    var unscanned = keys.filter { lastScannedKey.lexicographicallyPrecedes($0) }
    // Sort the keys, so that they can be read as ranges within the user's permissions.
    if wasScanDenied { unscanned = KeySet(keys: unscanned).sortedKeys }
    var pairs = try await etcd.pairs(of: unscanned, at: revision)
    if found.isEmpty { return pairs }
    for key in keys { if let kv = found[key] { pairs[key] = kv } }
    return pairs
  }

  /// Scans for `keys`. Returns the remaining keys if the scan should jump ahead to them, and otherwise none.
  private mutating func scan(for keys: [Data]) async throws(EtcdError) -> [Data] {
    guard let lowest = keys.min(by: { $0.lexicographicallyPrecedes($1) }), !lowest.isEmpty,
      let highest = keys.max(by: { $0.lexicographicallyPrecedes($1) })
    else { return [] }
    var scan = KeyScan(KeyRange(key: lowest, end: highest + [0]), on: etcd, at: scannedRevision)
    defer { if keepsRevision { scannedRevision = scan.revision } }
    var wanted = KeySet()
    var count = 0  // The keys read so far, out of `scan.count`.
    var bytes = 0
    var gap = (start: lowest, bytesBefore: 0)  // The current run of unrelated keys.
    while let page = try await scan.next() {
      if wanted.isEmpty { wanted = KeySet(keys: keys) }
      for kv in page {
        bytes += kv.key.count + kv.value.count + Self.pairOverhead
        if wanted.contains(kv.key) {
          found[kv.key] = kv
          gap = (kv.key, bytes)
        }
      }
      lastScannedKey = page[page.count - 1].key
      count += page.count
      let estimatedTotalBytes = bytes / count * scan.count
      if count < scan.count, estimatedTotalBytes > keys.count * Self.bytesPerKey { return [] }
      guard bytes - gap.bytesBefore > Self.bytesBeforeJump else { continue }
      // Jump only if no wanted key sorts inside the gap. If one does, the next wanted key is probably close too.
      let rest = keys.filter { gap.start.lexicographicallyPrecedes($0) }
      if rest.allSatisfy({ lastScannedKey.lexicographicallyPrecedes($0) }) { return rest }
      gap = (lastScannedKey, bytes)
    }
    lastScannedKey = highest
    return []
  }
}
