import Essentials
import EtcdAPI
import EtcdState
import Metrics

/// The metrics of a node. They have etcd's names where they mean the same.
///
/// etcd writes every change to its backend file soon after it is applied. Here the state is in memory, and the file is
/// written as a whole from time to time: see `etch_checkpoint_…`. etcd's metrics of bbolt's internal steps are missing.
public final class NodeMetrics: Sendable {
  /// Contains these metrics, and those that the services and the process add.
  public let registry = MetricRegistry()

  let puts: Counter
  let deletes: Counter
  let ranges: Counter
  let transactions: Counter
  let eventsSent: Counter
  let putBytes: Gauge
  let rangesUnderOldName: Counter
  public let watchStreams: Gauge
  public let watchResponseTime: Histogram
  public let watchEventTime: Histogram
  public let watchControlTime: Histogram
  let watchProgressTime: Histogram
  let leasesGranted: Counter
  let leasesRevoked: Counter
  let leasesRenewed: Counter
  let leasesExpired: Counter
  let leaseTimesToLive: Histogram
  let leaderChanges: Counter
  let logSync: Histogram
  let logWrite: Histogram
  let rangeTime: Histogram
  let failedRangeTime: Histogram
  let logBytes: Gauge
  let failedProposals: Counter
  let oversizedResponses: Counter
  let pendingProposals: Gauge
  let slowApplies: Counter
  let hashTime: Histogram
  let wholeHashTime: Histogram
  let snapshotTime: Histogram
  let commitTime: Histogram
  let defragmentations: Gauge
  let defragmentationTime: Histogram
  let openReads: Gauge
  let markerSync: Histogram
  let receivedSnapshotSync: Histogram
  let receivedSnapshotTime: Histogram
  let snapshotsBeingApplied: Gauge
  let promotions: Counter
  let failedPromotions: MetricFamily<Counter>
  let compactionTime: Histogram
  let compactionPause: Histogram
  let compactedRecords: Counter
  let lastCompaction: Gauge
  private let applyTimes: MetricFamily<Histogram>
  /// The histograms for frequent successful commands, cached to avoid the locked lookup in `applyTimes`.
  private let frequentApplyTimes: [String: Histogram]
  private let requestTimes: MetricFamily<Histogram>
  private let frequentRequestTimes: [String: Histogram]

  private static let syncBuckets = [Double].doubling(from: 0.001, count: 14)
  private static let hashBuckets = [Double].doubling(from: 0.01, count: 15)

  public init() {
    puts = registry.counter("etcd_mvcc_put_total", "The number of put requests applied by this member.")
    deletes = registry.counter("etcd_mvcc_delete_total", "The number of delete requests applied by this member.")
    ranges = registry.counter("etcd_mvcc_range_total", "The number of range requests served by this member.")
    rangesUnderOldName = registry.counter(
      "etcd_debugging_mvcc_range_total", "The etcd 3.4 name for etcd_mvcc_range_total.")
    transactions = registry.counter(
      "etcd_mvcc_txn_total", "The number of transactions that ran more than one operation.")
    eventsSent = registry.counter("etcd_debugging_mvcc_events_total", "Events sent to watches.")
    putBytes = registry.gauge(
      "etcd_debugging_mvcc_total_put_size_in_bytes",
      "The total size in bytes of the keys and values in all put requests.")
    watchStreams = registry.gauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.")
    watchResponseTime = registry.histogram(
      "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
      "The time to encode and queue a watch response with events, averaged over each batch of responses.",
      bounds: Self.syncBuckets)
    watchEventTime = registry.histogram(
      "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
      "The time to encode and queue a watch response, per event.", bounds: Self.syncBuckets)
    watchControlTime = registry.histogram(
      "etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
      "The time to encode and queue a response without events.", bounds: Self.syncBuckets)
    watchProgressTime = registry.histogram(
      "etcd_debugging_server_watch_send_loop_progress_duration_seconds",
      "The time to prepare the periodic progress notification of a watch.", bounds: Self.syncBuckets)

    leasesGranted = registry.counter("etcd_debugging_lease_granted_total", "Leases created.")
    leasesRevoked = registry.counter(
      "etcd_debugging_lease_revoked_total", "The number of leases that were revoked or expired.")
    leasesRenewed = registry.counter(
      "etcd_debugging_lease_renewed_total", "Lease renewals handled by this member as leader.")
    leasesExpired = registry.counter(
      "etcd_debugging_server_lease_expired_total", "Leases that expired.")
    leaseTimesToLive = registry.histogram(
      "etcd_debugging_lease_ttl_total", "The TTLs of new leases, in seconds.",
      bounds: .doubling(from: 1, count: 24))

    leaderChanges = registry.counter(
      "etcd_server_leader_changes_seen_total", "Leader changes seen by this member.")
    logSync = registry.histogram(
      "etcd_disk_wal_fsync_duration_seconds", "The time to sync the write-ahead log.", bounds: Self.syncBuckets)
    logWrite = registry.histogram(
      "etcd_disk_wal_write_duration_seconds", "The latency of WAL writes, excluding fsync.",
      bounds: Self.syncBuckets)
    let rangeTimes = registry.histograms(
      "etcd_server_range_duration_seconds",
      "The duration of range requests, including the wait for the leader's confirmation.",
      labels: ["success"], bounds: .doubling(from: 0.0001, count: 20))
    (rangeTime, failedRangeTime) = (rangeTimes["true"], rangeTimes["false"])
    logBytes = registry.gauge("etcd_disk_wal_write_bytes_total", "Bytes appended to the write-ahead log.")
    failedProposals = registry.counter(
      "etcd_server_proposals_failed_total", "The number of proposals that were rejected or abandoned.")
    oversizedResponses = registry.counter(
      "etch_oversized_responses_total", "Responses and watches that were refused, because they don't fit in memory.")
    pendingProposals = registry.gauge(
      "etcd_server_proposals_pending", "Proposals waiting to be accepted by Raft.")
    slowApplies = registry.counter(
      "etcd_server_slow_apply_total",
      "Requests that took longer than --warning-apply-duration.")
    applyTimes = registry.histograms(
      "etcd_server_apply_duration_seconds", "The time to apply a request, by request type.",
      labels: ["op", "success", "version"], bounds: .doubling(from: 0.0001, count: 20))

    hashTime = registry.histogram(
      "etcd_mvcc_hash_rev_duration_seconds", "The time to hash the keys up to a revision.",
      bounds: Self.hashBuckets)
    wholeHashTime = registry.histogram(
      "etcd_mvcc_hash_duration_seconds", "The time to hash the whole database.", bounds: Self.hashBuckets)
    openReads = registry.gauge(
      "etcd_mvcc_db_open_read_transactions",
      "The number of open read transactions.")
    // Alerts read this metric as the time for which the backend blocks writes. In etch, that is the time to apply
    // commands, because the file is written in the background.
    commitTime = registry.histogram(
      "etcd_disk_backend_commit_duration_seconds",
      "The time to apply a batch of committed entries to the in-memory store.",
      bounds: Self.syncBuckets)
    defragmentations = registry.gauge(
      "etcd_disk_defrag_inflight",
      "Defragmentations in progress. They don't block requests."
    )
    defragmentationTime = registry.histogram(
      "etcd_disk_backend_defrag_duration_seconds", "The time to defragment.",
      bounds: .doubling(from: 0.1, count: 13))
    markerSync = registry.histogram(
      "etcd_snap_fsync_duration_seconds",
      "The latency of fsync calls on .snap files.",
      bounds: Self.syncBuckets)
    receivedSnapshotSync = registry.histogram(
      "etcd_snap_db_fsync_duration_seconds",
      "The time to write and sync a database snapshot received from the leader.",
      bounds: Self.syncBuckets)
    receivedSnapshotTime = registry.histogram(
      "etcd_snap_db_save_total_duration_seconds",
      "The total time to save a snapshot received from the leader.",
      bounds: .doubling(from: 0.1, count: 10))
    snapshotsBeingApplied = registry.gauge(
      "etcd_server_snapshot_apply_in_progress_total",
      "1 while this member installs a snapshot that the leader sent.")
    promotions = registry.counter(
      "etcd_server_learner_promote_successes",
      "Learners promoted by this member.")
    failedPromotions = registry.counters(
      "etcd_server_learner_promote_failures",
      "The number of learner promotions rejected by this member, by reason.",
      labels: ["Reason"])
    snapshotTime = registry.histogram(
      "etcd_disk_backend_snapshot_duration_seconds", "The time to send a snapshot to a client.",
      bounds: .doubling(from: 0.01, count: 17))
    compactionTime = registry.histogram(
      "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
      "The total duration of each compaction.", bounds: .doubling(from: 100, count: 14))
    compactionPause = registry.histogram(
      "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
      "How long each compaction batch blocks writes.", bounds: .doubling(from: 1, count: 13))
    compactedRecords = registry.counter(
      "etcd_debugging_mvcc_db_compaction_keys_total", "The number of key revisions removed by compaction.")
    lastCompaction = registry.gauge(
      "etcd_debugging_mvcc_db_compaction_last",
      "The Unix time when the last compaction finished, or 0 if there was no compaction since startup.")
    requestTimes = registry.histograms(
      "etcd_server_request_duration_seconds",
      "The latency of writes, range requests and read-only transactions, by request type and outcome.",
      labels: ["type", "success"], bounds: Self.syncBuckets)

    let writes = ["Put", "DeleteRange", "Txn", "Compaction", "LeaseGrant", "LeaseRevoke"]
    frequentApplyTimes = Dictionary(
      uniqueKeysWithValues: writes.map { [applyTimes] in ($0, applyTimes[$0, "true", Self.apiVersion]) })
    frequentRequestTimes = Dictionary(
      uniqueKeysWithValues: (writes + ["Range", "ReadonlyTxn"]).map { [requestTimes] in ($0, requestTimes[$0, "true"]) }
    )
  }

  /// Counts an answered request.
  func count<Response>(request type: String, _ result: Result<Response, EtcdError>, took time: Duration) {
    guard case .success = result else { return requestTimes[type, "false"].observe(time) }
    (frequentRequestTimes[type] ?? requestTimes[type, "true"]).observe(time)
  }

  /// Counts an applied command.
  ///
  /// - Parameter removedKeys: the number of keys that are gone. Revoking a lease deletes all of its keys.
  func count(_ command: LogCommand, _ result: Result<ApplyResult, EtcdError>, took time: Duration, removedKeys: Int) {
    let operation = command.operation
    guard case .success(let reply) = result else {
      return applyTimes[operation, "false", Self.apiVersion].observe(time)
    }
    (frequentApplyTimes[operation] ?? applyTimes[operation, "true", Self.apiVersion]).observe(time)
    switch (command, reply) {
    case (.put(let request), _): countIfTransaction(operationCount: countOperations(request))
    case (.deleteRange(let request), _): countIfTransaction(operationCount: countOperations(request))
    case (.txn(let request), .txn(let response)): count(request, response)
    case (.leaseGrant, .leaseGrant(let response)):
      leasesGranted.add()
      leaseTimesToLive.observe(Double(response.ttl))
    case (.leaseRevoke, _):
      leasesRevoked.add()
      deletes.add(removedKeys)
    default: break
    }
  }

  /// Counts a finished removal of compacted revisions.
  func countCompaction(took time: Duration) {
    compactionTime.observe(time / .milliseconds(1))
    lastCompaction.set(Int(Date().timeIntervalSince1970))
  }

  func countRange() {
    ranges.add()
    rangesUnderOldName.add()
  }

  /// Counts the operations of the branch that a transaction took.
  func count(_ request: TxnRequest, _ response: TxnResponse) {
    countIfTransaction(operationCount: countOperations(request, response))
  }

  /// As in etcd, counts only transactions with more than one operation on the store.
  private func countIfTransaction(operationCount: Int) {
    if operationCount > 1 { transactions.add() }
  }

  /// Counts a request's operations on the store, and returns their number. Reading the previous value counts as one.
  private func countOperations(_ request: PutRequest) -> Int {
    puts.add()
    putBytes.add(request.key.count + request.value.count)
    guard request.prevKv || request.ignoreValue || request.ignoreLease else { return 1 }
    countRange()
    return 2
  }

  private func countOperations(_ request: DeleteRangeRequest) -> Int {
    deletes.add()
    guard request.prevKv else { return 1 }
    countRange()
    return 2
  }

  private func countOperations(_ request: TxnRequest, _ response: TxnResponse) -> Int {
    let operations = response.succeeded ? request.success : request.failure
    return zip(operations, response.responses).reduce(0) { total, pair in
      let (operation, result) = pair
      switch (operation.request, result.response) {
      case (.requestPut(let put), _): return total + countOperations(put)
      case (.requestDeleteRange(let delete), _): return total + countOperations(delete)
      case (.requestTxn(let nested), .responseTxn(let answer)): return total + countOperations(nested, answer)
      case (.requestRange, _):
        countRange()
        return total + 1
      default: return total
      }
    }
  }

  private static let apiVersion = "v3"
}

extension LogCommand {
  /// The name of the request in etcd's metrics.
  var operation: String {
    switch self {
    case .put: "Put"
    case .deleteRange: "DeleteRange"
    case .txn: "Txn"
    case .compaction: "Compaction"
    case .leaseGrant: "LeaseGrant"
    case .leaseRevoke: "LeaseRevoke"
    case .leaseCheckpoint: "LeaseCheckpoint"
    case .alarm: "Alarm"
    case .clusterVersion, .memberAttributes, .membership: "unknown"
    case .authEnable: "AuthEnable"
    case .authDisable: "AuthDisable"
    case .authenticate: "Authenticate"
    case .userAdd: "AuthUserAdd"
    case .userDelete: "AuthUserDelete"
    case .userChangePassword: "AuthUserChangePassword"
    case .userGrantRole: "AuthUserGrantRole"
    case .userRevokeRole: "AuthUserRevokeRole"
    case .roleAdd: "AuthRoleAdd"
    case .roleDelete: "AuthRoleDelete"
    case .roleGrantPermission: "AuthRoleGrantPermission"
    case .roleRevokePermission: "AuthRoleRevokePermission"
    }
  }
}
