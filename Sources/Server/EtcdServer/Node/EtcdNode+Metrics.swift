import EtcdAPI
import EtcdState
import Metrics

extension EtcdNode {
  /// Registers the metrics that are computed on request.
  func registerMetrics() {
    registerClusterMetrics()
    register(
      .gauge, "etcd_server_quota_backend_bytes",
      "The database size quota in bytes, or -1 if there is no quota."
    ) { node in
      Double(node.stateMachine.quota.limit ?? -1)
    }
    register(.gauge, "etcd_server_proposals_committed_total", "The index of the last entry known to be committed.") {
      node in
      Double(node.raftStatus.committed)
    }
    register(.gauge, "etcd_server_proposals_applied_total", "The index of the last entry that this member has applied.")
    {
      node in
      Double(node.stateMachine.position.index)
    }
    register(
      .gauge, "etcd_debugging_auth_revision",
      "The revision of the auth store, which increases with each change to users or roles."
    ) { node in
      Double(node.stateMachine.authRevision)
    }
    register(.gauge, "etch_store_memory_bytes", "The memory of the keys, their history and the leases.") { node in
      Double(node.stateMachine.memoryInUse)
    }
    register(.gauge, "etch_store_history_bytes", "The most memory that a compaction can free.") { node in
      Double(node.stateMachine.historyMemory)
    }
    register(
      .gauge, "etch_store_memory_limit_bytes", "The memory at which writes are refused, or -1 if they never are."
    ) { node in
      Double(node.memoryLimit ?? -1)
    }
    registerStoreMetrics()
    registerWatchMetrics()
    registerCheckpointMetrics()
  }

  private func registerClusterMetrics() {
    register(.gauge, "etcd_server_has_leader", "1 if this member has a leader.") { node in
      node.raftStatus.leader == 0 ? 0 : 1
    }
    register(.gauge, "etcd_server_is_leader", "1 if this member is the leader.") { node in
      node.raftStatus.role == .leader ? 1 : 0
    }
    register(.gauge, "etcd_server_is_learner", "1 if this member is a learner.") { node in
      node.raftStatus.isLearner ? 1 : 0
    }
    metrics.registry.computedSamples(.gauge, "etcd_network_known_peers", "1 for each member known to this member.") {
      [weak self] in
      guard let self else { return [] }
      let local = Label("Local", StoredMember.key(of: memberID))
      return stateMachine.knownMembers.map { Sample(1, labels: [local, Label("Remote", StoredMember.key(of: $0.id))]) }
    }
    for (name, help) in [
      ("etcd_server_heartbeat_send_failures_total", "Always 0: etch doesn't count late heartbeats."),
      ("etcd_server_slow_read_indexes_total", "Always 0: etch doesn't count slow read index requests."),
      ("etcd_server_read_indexes_failed_total", "Always 0: etch doesn't count failed read index requests."),
    ] {
      _ = metrics.registry.counter(name, help)
    }
    registerInfoGauge(
      "etcd_server_version", "The label shows the etcd version that etch is compatible with.",
      "server_version"
    ) { _ in EtcdRelease.version }
    registerInfoGauge(
      "etcd_server_go_version", "A placeholder for the Go version, because etch is not written in Go.",
      "server_go_version"
    ) { _ in "none (Swift)" }
    registerInfoGauge(
      "etcd_cluster_version",
      "The cluster version, as a label.", "cluster_version"
    ) { node in node.clusterVersion.split(separator: ".").prefix(2).joined(separator: ".") }
    registerInfoGauge(
      "etcd_server_id", "This member's ID, as a label.",
      "server_id"
    ) { node in String(node.memberID, radix: 16) }
  }

  private func registerStoreMetrics() {
    register(.gauge, "etcd_debugging_mvcc_keys_total", "Keys in the store.") { node in
      Double(node.stateMachine.keyCount)
    }
    register(.gauge, "etcd_debugging_mvcc_current_revision", "The newest revision.") { node in
      Double(node.stateMachine.revision)
    }
    register(.gauge, "etcd_debugging_mvcc_compact_revision", "The revision of the last compaction.") { node in
      Double(node.stateMachine.revisions.compacted)
    }
    register(
      .gauge, "etcd_mvcc_db_total_size_in_bytes",
      "The size of the database, including unused space."
    ) { node in Double(node.databaseSize) }
    register(
      .gauge, "etcd_mvcc_db_total_size_in_use_in_bytes",
      "The size of the database, excluding unused space."
    ) { node in Double(node.stateMachine.databaseSize) }
  }

  private func registerWatchMetrics() {
    register(.gauge, "etcd_debugging_mvcc_watcher_total", "Open watches.") { node in
      Double(node.stateMachine.watchCount)
    }
    register(
      .gauge, "etcd_debugging_mvcc_slow_watcher_total", "The number of watchers that are behind the latest revision."
    ) { node in
      Double(node.stateMachine.unsyncedWatchCount)
    }
    register(.gauge, "etcd_debugging_mvcc_pending_events_total", "The number of events waiting to be sent to watchers.")
    {
      node in
      Double(node.stateMachine.queuedEventCount)
    }
  }

  private func registerCheckpointMetrics() {
    guard replicator != nil else { return }
    register(.counter, "etch_checkpoints_total", "Checkpoints written since the start.") { node in
      Double(node.replicator?.lastCheckpoint.successCount ?? 0)
    }
    register(.counter, "etch_checkpoint_failures_total", "The number of checkpoints that could not be written.") {
      node in
      Double(node.replicator?.lastCheckpoint.failureCount ?? 0)
    }
    register(
      .gauge, "etch_checkpoint_duration_seconds", "The duration of the last checkpoint. Checkpoints don't block writes."
    ) { node in Double((node.replicator?.lastCheckpoint.duration ?? .zero) / .seconds(1)) }
  }

  // MARK: Registering

  /// Registers a metric that is computed from the node. Its value is 0 if the registry outlives the node.
  private func register(
    _ kind: MetricKind, _ name: String, _ help: String, _ value: @escaping @Sendable (EtcdNode) -> Double
  ) {
    metrics.registry.computed(kind, name, help) { [weak self] in self.map(value) ?? 0 }
  }

  private func registerInfoGauge(
    _ name: String, _ help: String, _ label: String, _ value: @escaping @Sendable (EtcdNode) -> String
  ) {
    metrics.registry.computedSamples(.gauge, name, help) { [weak self] in
      guard let self else { return [] }
      return [Sample(1, labels: [Label(label, value(self))])]
    }
  }
}

extension EtcdNode: MetricsSource {
  public func metrics(at endpoint: String) async throws(EtcdError) -> String {
    String(decoding: metrics.registry.text(), as: UTF8.self)
  }
}
