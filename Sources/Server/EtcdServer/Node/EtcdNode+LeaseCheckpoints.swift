import EtcdAPI

/// Saves the remaining time of leases in the log: etcd's `--experimental-enable-lease-checkpoint`. Without these
/// checkpoints, each new leader resets every lease to its full TTL, so a long lease might never expire.
extension EtcdNode {
  /// etcd's batch size, which keeps each log entry small.
  private static let checkpointsPerEntry = 1000

  func beginLeaseCheckpoints() {
    guard let interval = configuration.leaseCheckpointInterval else { return }
    whileLeading(every: interval) { $0.checkpointLeases(every: interval) }
  }

  private func checkpointLeases(every interval: Duration) {
    // The checkpoints are valid only in the current term, because a later leader may renew the leases.
    let term = term.load(ordering: .relaxed)
    let all = stateMachine.beginLeaseCheckpoints(every: interval)
    for start in stride(from: 0, to: all.count, by: Self.checkpointsPerEntry) {
      let batch = Array(all[start...].prefix(Self.checkpointsPerEntry))
      propose(.leaseCheckpoint(.with { $0.checkpoints = batch }), by: .root, leadingIn: term) { [stateMachine] _ in
        stateMachine.finishLeaseCheckpoints(batch)
      }
    }
  }
}
