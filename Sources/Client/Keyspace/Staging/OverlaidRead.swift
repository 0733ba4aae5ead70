import Essentials
import EtcdAPI

/// A read that sees the keys of an overlay in the place of the store's.
struct OverlaidRead: Sendable {
  let request: RangeRequest
  let base: any Etcd
  let baseRevision: Int64
  /// The newest revision of the overlay.
  let revision: Int64
  /// The overlay's keys in the range, in order, and the store's keys that it has replaced or deleted.
  let own: [KeyValue]
  let hidden: KeySet

  func run() async throws(EtcdError) -> RangeResponse {
    var read = request
    // A member that is behind may not have the revision yet.
    read.revision = baseRevision
    read.serializable = false
    let isOverlaid = !own.isEmpty || !hidden.isEmpty
    if isOverlaid {
      read.limit = request.limit > 0 ? request.limit + Int64(hidden.count) : 0
      if request.sortTarget == .value { read.keysOnly = false }
    }
    // The values of many hidden keys could make even a read of one key too large.
    let fetchesValuesLater =
      request.limit > 0 && hidden.count >= request.limit && !read.keysOnly && request.sortTarget != .value
    if fetchesValuesLater { read.keysOnly = true }
    var response = try await base.range(read)
    response.header.revision = revision
    guard isOverlaid else { return response }
    response.count += Int64(own.count - hidden.count)
    if request.countOnly { return response }
    var kvs = (response.kvs.filter { !hidden.contains($0.key) } + own.filter(isWithinBounds)).sorted(by: precedes)
    if request.limit > 0, kvs.count > request.limit {
      kvs = Array(kvs[..<Int(request.limit)])
      response.more = true
    }
    if fetchesValuesLater {
      let ownKeys = KeySet(keys: own.map(\.key))
      let stored = try await base.pairs(of: kvs.map(\.key).filter { !ownKeys.contains($0) }, at: baseRevision)
      kvs = kvs.map { stored[$0.key] ?? $0 }
    }
    if request.keysOnly { for index in kvs.indices { kvs[index].value = Data() } }
    response.kvs = kvs
    return response
  }

  private func isWithinBounds(_ kv: KeyValue) -> Bool {
    func isBetween(_ revision: Int64, _ low: Int64, _ high: Int64) -> Bool {
      revision >= low && (high == 0 || revision <= high)
    }
    return isBetween(kv.modRevision, request.minModRevision, request.maxModRevision)
      && isBetween(kv.createRevision, request.minCreateRevision, request.maxCreateRevision)
  }

  private func precedes(_ one: KeyValue, _ other: KeyValue) -> Bool {
    func isLess(_ one: KeyValue, _ other: KeyValue) -> Bool {
      switch request.sortTarget {
      case .version: one.version < other.version
      case .create: one.createRevision < other.createRevision
      case .mod: one.modRevision < other.modRevision
      case .value: one.value.lexicographicallyPrecedes(other.value)
      default: one.key.lexicographicallyPrecedes(other.key)
      }
    }
    let (low, high) = request.sortOrder == .descend ? (other, one) : (one, other)
    return isLess(low, high) || !isLess(high, low) && one.key.lexicographicallyPrecedes(other.key)
  }
}
