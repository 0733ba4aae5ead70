import EtcdAPI
import EtcdState
import MVCC

extension EtcdNode {
  /// Checks a watch in etcd's order: the start revision must not be negative, the caller needs permission to read the
  /// keys, and the range must not be empty.
  public func checkWatch(_ request: WatchCreateRequest, by caller: Caller) throws(EtcdError) {
    if request.startRevision < 0 { throw .compacted }
    try stateMachine.checkRead(request, by: caller)
    let range = request.range
    if case .below(let end) = range.end, !range.start.lexicographicallyPrecedes(end) { throw .emptyWatchRange }
  }

  /// Opens a watch. Its first response has `created` set.
  ///
  /// - Parameters:
  ///   - id: the watch ID in its responses.
  ///   - isRemote: whether the reader sends encoded messages to a client. If that client doesn't keep up, one
  ///     response combines several revisions.
  public func openWatch(
    _ request: WatchCreateRequest, id: Int64, by caller: Caller, isRemote: Bool = false
  ) throws(EtcdError) -> NodeWatch {
    try checkWatch(request, by: caller)
    var interest = WatchTable.Interest(
      range: request.range, startRevision: request.startRevision, wantsPuts: !request.filters.contains(.noput),
      wantsDeletes: !request.filters.contains(.nodelete), wantsPrevious: request.prevKv)
    interest.batchesRevisions = isRemote
    let (entry, revision) = try stateMachine.openWatch(interest)

    var created = WatchResponse()
    created.header = header(revision: revision)
    created.created = true
    created.watchID = id
    let watch = NodeWatch(
      node: self, entry: entry, watchID: id, isFragmented: request.fragment, isRemote: isRemote, first: created)
    if request.progressNotify { watch.scheduleProgressNotifications() }
    return watch
  }
}

extension WatchCreateRequest {
  /// The watched range. As in etcd, an empty key stands for the smallest key, a single zero byte.
  fileprivate var range: KeyRange { KeyRange(key: key.isEmpty ? [0] : Array(key), rangeEnd: Array(rangeEnd)) }
}

extension EtcdError {
  static let emptyWatchRange = EtcdError(
    .invalidArgument, "mvcc: watcher range is empty", cause: "the range end is not greater than the start key",
    remedy: "specify a range end that is greater than the start key")
}
