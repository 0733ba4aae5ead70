import Essentials
import EtcdAPI

/// A read that merges the unsent writes of an ``Overlay`` into the store's response.
struct OverlaidRead: Sendable {
  let request: RangeRequest
  let base: any Etcd
  let baseRevision: Int64
  /// The newest revision of the overlay.
  let revision: Int64
  /// The overlay's keys in the range. Like `hidden`, it may lack keys that sort beyond the request's limit.
  let own: [KeyValue]
  /// The store's keys that the overlay has replaced or deleted.
  let hidden: KeySet
  /// How many more keys the whole range has than in the store.
  let countChange: Int

  func run() async throws(EtcdError) -> RangeResponse {
    var read = request
    read.revision = baseRevision
    // Read linearizably, because a serializable read could reach a member that doesn't have this revision yet.
    read.serializable = false
    let isOverlaid = !own.isEmpty || !hidden.isEmpty
    if isOverlaid {
      // Request extra keys to make up for the hidden ones, and the values if they are needed to sort the merged keys.
      read.limit = request.limit > 0 ? request.limit + Int64(hidden.count) : 0
      if request.sortTarget == .value { read.keysOnly = false }
    }
    // If hidden keys could fill the response, read only the names first, because their values could make it too large.
    let fetchesValuesLater =
      request.limit > 0 && hidden.count >= request.limit && !read.keysOnly && request.sortTarget != .value
    if fetchesValuesLater { read.keysOnly = true }
    var response = try await base.range(read)
    response.header.revision = revision
    response.count += Int64(countChange)
    guard isOverlaid, !request.countOnly else { return response }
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
    let (first, second) = request.sortOrder == .descend ? (other, one) : (one, other)
    if isLess(first, second) { return true }
    if isLess(second, first) { return false }
    return one.key.lexicographicallyPrecedes(other.key)
  }
}
