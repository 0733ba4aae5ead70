import EtcdAPI
import EtcdState
import Metrics

extension EtcdNode {
  /// Registers the metrics that are computed on request.
  func registerMetrics() {
    standingInCluster()
    of(
      .gauge, "etcd_server_quota_backend_bytes",
      "The database size quota in bytes, or -1 if there is no quota."
    ) { node in
      Double(node.stateMachine.quota.limit ?? -1)
    }
    of(.gauge, "etcd_server_proposals_committed_total", "The index of the last entry known to be committed.") { node in
      Double(node.raftStatus.committed)
    }
    of(.gauge, "etcd_server_proposals_applied_total", "The index of the last entry that this member has applied.") {
      node in
      Double(node.stateMachine.position.index)
    }
    of(
      .gauge, "etcd_debugging_auth_revision",
      "The revision of the auth store, which increases with each change to users or roles."
    ) { node in
      Double(node.stateMachine.authRevision)
    }
    store()
    watches()
    checkpoints()
  }

  private func standingInCluster() {
    of(.gauge, "etcd_server_has_leader", "1 if this member has a leader.") { node in
      node.raftStatus.leader == 0 ? 0 : 1
    }
    of(.gauge, "etcd_server_is_leader", "1 if this member is the leader.") { node in
      node.raftStatus.role == .leader ? 1 : 0
    }
    of(.gauge, "etcd_server_is_learner", "1 if this member is a learner.") { node in
      node.raftStatus.isLearner ? 1 : 0
    }
    metrics.registry.computedSamples(.gauge, "etcd_network_known_peers", "1 for each member known to this member.") {
      [weak self] in
      guard let self else { return [] }
      let local = Label("Local", StoredMember.key(of: memberID))
      return stateMachine.knownMembers.map { Sample(1, labels: [local, Label("Remote", StoredMember.key(of: $0.id))]) }
    }
    for (name, help) in [
      (
        "etcd_server_heartbeat_send_failures_total",
        "Always 0: etch doesn't count late heartbeats."
      ),
      (
        "etcd_server_slow_read_indexes_total",
        "Always 0: etch doesn't count slow read index requests."
      ),
      (
        "etcd_server_read_indexes_failed_total", "Always 0: etch doesn't count failed read index requests."
      ),
    ] {
      _ = metrics.registry.counter(name, help)
    }
    labelled(
      "etcd_server_version", "The label shows the etcd version that etch is compatible with.",
      "server_version"
    ) { _ in EtcdRelease.version }
    labelled(
      "etcd_server_go_version", "A placeholder for the Go version, because etch is not written in Go.",
      "server_go_version"
    ) { _ in "none (Swift)" }
    labelled(
      "etcd_cluster_version",
      "The cluster version, as a label.", "cluster_version"
    ) { node in node.clusterVersion.split(separator: ".").prefix(2).joined(separator: ".") }
    labelled(
      "etcd_server_id", "This member's ID, as a label.",
      "server_id"
    ) { node in String(node.memberID, radix: 16) }
  }

  private func store() {
    of(.gauge, "etcd_debugging_mvcc_keys_total", "Keys in the store.") { node in
      Double(node.stateMachine.keyCount)
    }
    of(.gauge, "etcd_debugging_mvcc_current_revision", "The newest revision.") { node in
      Double(node.stateMachine.revision)
    }
    of(.gauge, "etcd_debugging_mvcc_compact_revision", "The revision of the last compaction.") { node in
      Double(node.stateMachine.revisions.compacted)
    }
    of(
      .gauge, "etcd_mvcc_db_total_size_in_bytes",
      "The size of the database, including unused space."
    ) { node in Double(node.databaseSize) }
    of(
      .gauge, "etcd_mvcc_db_total_size_in_use_in_bytes",
      "The size of the database, excluding unused space."
    ) { node in Double(node.stateMachine.databaseSize) }
  }

  private func watches() {
    of(.gauge, "etcd_debugging_mvcc_watcher_total", "Open watches.") { node in
      Double(node.stateMachine.watchCount)
    }
    of(.gauge, "etcd_debugging_mvcc_slow_watcher_total", "The number of watchers that are behind the latest revision.")
    { node in
      Double(node.stateMachine.unsyncedWatchCount)
    }
    of(.gauge, "etcd_debugging_mvcc_pending_events_total", "The number of events waiting to be sent to watchers.") {
      node in
      Double(node.stateMachine.queuedEventCount)
    }
  }

  private func checkpoints() {
    guard replicator != nil else { return }
    of(.counter, "etch_checkpoints_total", "Checkpoints written since the start.") { node in
      Double(node.replicator?.lastCheckpoint.successCount ?? 0)
    }
    of(.counter, "etch_checkpoint_failures_total", "The number of checkpoints that could not be written.") { node in
      Double(node.replicator?.lastCheckpoint.failureCount ?? 0)
    }
    of(
      .gauge, "etch_checkpoint_duration_seconds", "The duration of the last checkpoint. Checkpoints don't block writes."
    ) { node in Double((node.replicator?.lastCheckpoint.duration ?? .zero) / .seconds(1)) }
  }

  // MARK: Registering

  /// The registry may outlive the node. Its metrics are then 0.
  private func of(
    _ kind: MetricKind, _ name: String, _ help: String, _ value: @escaping @Sendable (EtcdNode) -> Double
  ) {
    metrics.registry.computed(kind, name, help) { [weak self] in self.map(value) ?? 0 }
  }

  private func labelled(
    _ name: String, _ help: String, _ label: String, _ value: @escaping @Sendable (EtcdNode) -> String
  ) {
    metrics.registry.computedSamples(.gauge, name, help) { [weak self] in
      self.map { [Sample(1, labels: [Label(label, value($0))])] } ?? []
    }
  }
}

extension EtcdNode: MetricsSource {
  public func metrics(at endpoint: String) async throws(EtcdError) -> String {
    String(decoding: metrics.registry.text(), as: UTF8.self)
  }
}
