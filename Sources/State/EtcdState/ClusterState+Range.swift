import EtcdAPI
import MVCC

extension ClusterState {
  /// Performs a range read as etcd does (server/etcdserver/apply.go, `Range`).
  ///
  /// The response's `count` is the number of keys in the range, before filters and limit. Its `more` is set if the
  /// limit left out keys that passed the filters.
  public func range(_ request: RangeRequest) throws(EtcdError) -> RangeResponse { try find(request).response }

  /// - Parameter countsRest: false to leave the keys that aren't fetched out of `count`, which saves counting them.
  func find(_ request: RangeRequest, countsRest: Bool = true) throws(EtcdError) -> FoundKeys {
    let sortsOrFilters =
      request.sortOrder != .none || request.minModRevision != 0 || request.maxModRevision != 0
      || request.minCreateRevision != 0 || request.maxCreateRevision != 0
    let limit = Int(clamping: request.limit)
    // Sorting and filtering need all keys. Otherwise fetch one key more than the limit, to know whether there are more.
    let isUnlimited = sortsOrFilters || limit <= 0 || limit == .max
    let fetchLimit = isUnlimited ? 0 : limit + 1

    let found: RangeResult
    do throws(RevisionError) {
      found = try store.range(
        KeyRange(key: request.key, rangeEnd: request.rangeEnd), at: request.revision, limit: fetchLimit,
        countOnly: request.countOnly, countsRest: countsRest)
    } catch {
      throw EtcdError(error, wanted: request.revision)
    }

    var records = found.records
    Self.filter(&records, by: request)
    Self.sort(&records, by: request)
    let more = limit > 0 && records.count > limit
    if more { records.removeSubrange(limit...) }
    var keys = FoundKeys(records: records, hasValues: !request.keysOnly, more: more, count: Int64(found.count))
    keys.header.revision = found.revision
    return keys
  }

  private static func filter(_ records: inout [Record], by request: RangeRequest) {
    if request.maxModRevision != 0 { records.removeAll { $0.modRevision > request.maxModRevision } }
    if request.minModRevision != 0 { records.removeAll { $0.modRevision < request.minModRevision } }
    if request.maxCreateRevision != 0 { records.removeAll { $0.createRevision > request.maxCreateRevision } }
    if request.minCreateRevision != 0 { records.removeAll { $0.createRevision < request.minCreateRevision } }
  }

  /// Sorts records, which arrive in key order, by the request's sort target. The default order is ascending.
  private static func sort(_ records: inout [Record], by request: RangeRequest) {
    if request.sortOrder == .none && request.sortTarget == .key { return }
    let isDescending = request.sortOrder == .descend
    func sort(_ isBefore: (Record, Record) -> Bool) {
      records.sort { isDescending ? isBefore($1, $0) : isBefore($0, $1) }
    }
    switch request.sortTarget {
    case .key: if isDescending { records.reverse() }
    case .version: sort { $0.version < $1.version }
    case .create: sort { $0.createRevision < $1.createRevision }
    case .mod: sort { $0.modRevision < $1.modRevision }
    case .value: sort { $0.hasLesserValue(than: $1) }
    case .UNRECOGNIZED: preconditionFailure("validation refuses unknown sort targets")
    }
  }
}
