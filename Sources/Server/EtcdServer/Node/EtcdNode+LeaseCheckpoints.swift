import EtcdAPI

/// A new leader gives every lease its full time again, so a long lease never ends if leaders change more often.
/// Checkpoints tell it how much was left: etcd's `--experimental-enable-lease-checkpoint`.
extension EtcdNode {
  /// As in etcd. It keeps an entry of the log small.
  private static let checkpointsPerEntry = 1000

  func beginLeaseCheckpoints() {
    guard let interval = configuration.leaseCheckpointInterval else { return }
    whileLeading(every: interval) { $0.checkpointLeases(every: interval) }
  }

  private func checkpointLeases(every interval: Duration) {
    // Only in this term: the next leader may have renewed the leases.
    let term = term.load(ordering: .relaxed)
    let all = stateMachine.beginLeaseCheckpoints(every: interval)
    for start in stride(from: 0, to: all.count, by: Self.checkpointsPerEntry) {
      let some = Array(all[start...].prefix(Self.checkpointsPerEntry))
      propose(.leaseCheckpoint(.with { $0.checkpoints = some }), by: .root, leadingIn: term) { [stateMachine] _ in
        stateMachine.finish(some)
      }
    }
  }
}
