import EtcdAPI
import EtcdState
import Metrics

extension EtcdNode {
  /// Registers the metrics that are computed on request.
  func registerMetrics() {
    standingInCluster()
    of(.gauge, "etcd_server_quota_backend_bytes", "Current backend storage quota size in bytes.") { node in
      Double(node.stateMachine.quota.limit ?? -1)
    }
    of(.gauge, "etcd_server_proposals_committed_total", "The total number of consensus proposals committed.") { node in
      Double(node.raftStatus.committed)
    }
    of(.gauge, "etcd_server_proposals_applied_total", "The total number of consensus proposals applied.") { node in
      Double(node.stateMachine.position.index)
    }
    of(.gauge, "etcd_debugging_auth_revision", "The current revision of auth store.") { node in
      Double(node.stateMachine.authRevision)
    }
    store()
    watches()
    checkpoints()
  }

  private func standingInCluster() {
    of(.gauge, "etcd_server_has_leader", "Whether or not a leader exists. 1 is existence, 0 is not.") { node in
      node.raftStatus.leader == 0 ? 0 : 1
    }
    of(.gauge, "etcd_server_is_leader", "Whether or not this member is a leader. 1 if is, 0 otherwise.") { node in
      node.raftStatus.role == .leader ? 1 : 0
    }
    of(.gauge, "etcd_server_is_learner", "Whether or not this member is a learner. 1 if is, 0 otherwise.") { node in
      node.raftStatus.isLearner ? 1 : 0
    }
    metrics.registry.computedSamples(.gauge, "etcd_network_known_peers", "1 for each member that this one knows.") {
      [weak self] in
      guard let self else { return [] }
      let local = Label("Local", StoredMember.key(of: memberID))
      return stateMachine.knownMembers.map { Sample(1, labels: [local, Label("Remote", StoredMember.key(of: $0.id))]) }
    }
    for (name, help) in [
      (
        "etcd_server_heartbeat_send_failures_total",
        "The total number of leader heartbeat send failures (likely overloaded from slow disk)."
      ),
      (
        "etcd_server_slow_read_indexes_total",
        "The total number of pending read indexes not in sync with leader's or timed out read index requests."
      ),
      ("etcd_server_read_indexes_failed_total", "The total number of failed read indexes seen."),
    ] {
      _ = metrics.registry.counter(name, help)
    }
    labelled(
      "etcd_server_version", "Which version is running. 1 for 'server_version' label with current version.",
      "server_version"
    ) { _ in EtcdRelease.version }
    labelled(
      "etcd_server_go_version", "Which Go version the server was built with: none.", "server_go_version"
    ) { _ in "none (Swift)" }
    labelled(
      "etcd_cluster_version",
      "Which version is running. 1 for 'cluster_version' label with current cluster version", "cluster_version"
    ) { node in node.clusterVersion.split(separator: ".").prefix(2).joined(separator: ".") }
    labelled(
      "etcd_server_id", "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
      "server_id"
    ) { node in String(node.memberID, radix: 16) }
  }

  private func store() {
    of(.gauge, "etcd_debugging_mvcc_keys_total", "Total number of keys.") { node in
      Double(node.stateMachine.keyCount)
    }
    of(.gauge, "etcd_debugging_mvcc_current_revision", "The current revision of store.") { node in
      Double(node.stateMachine.revision)
    }
    of(.gauge, "etcd_debugging_mvcc_compact_revision", "The revision of the last compaction in store.") { node in
      Double(node.stateMachine.revisions.compacted)
    }
    of(
      .gauge, "etcd_mvcc_db_total_size_in_bytes",
      "Total size of the underlying database physically allocated in bytes."
    ) { node in Double(node.databaseSize) }
    of(
      .gauge, "etcd_mvcc_db_total_size_in_use_in_bytes",
      "Total size of the underlying database logically in use in bytes."
    ) { node in Double(node.stateMachine.databaseSize) }
  }

  private func watches() {
    of(.gauge, "etcd_debugging_mvcc_watcher_total", "Total number of watchers.") { node in
      Double(node.stateMachine.watchCount)
    }
    of(.gauge, "etcd_debugging_mvcc_slow_watcher_total", "Total number of unsynced slow watchers.") { node in
      Double(node.stateMachine.unsyncedWatchCount)
    }
    of(.gauge, "etcd_debugging_mvcc_pending_events_total", "Total number of pending events to be sent.") { node in
      Double(node.stateMachine.queuedEventCount)
    }
  }

  private func checkpoints() {
    guard replicator != nil else { return }
    of(.counter, "etch_checkpoints_total", "Checkpoints written since the start.") { node in
      Double(node.replicator?.lastCheckpoint.successCount ?? 0)
    }
    of(.counter, "etch_checkpoint_failures_total", "Checkpoints that could not be written.") { node in
      Double(node.replicator?.lastCheckpoint.failureCount ?? 0)
    }
    of(
      .gauge, "etch_checkpoint_duration_seconds", "How long the last checkpoint took, beside the writes that went on."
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
