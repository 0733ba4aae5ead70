import EtcdAPI
import MVCC

/// Removes compacted revisions in the background.
extension StateMachine {
  /// Calls back when all compacted revisions have been removed.
  func whenSwept(_ then: @escaping @Sendable () -> Void) {
    let isSwept = core.withLock { core in
      if core.isClosed || !core.state.needsSweep { return true }
      core.sweepWaiters.append(then)
      return false
    }
    if isSwept { then() }
  }

  /// The number of records that a step visits while it holds the lock.
  private static let sweepStep = 256

  /// Removes compacted revisions on a separate thread. Call it when ``Core/beginSweep()`` returns true.
  func sweep() {
    runtime.run(on: .sweep) { [self] in sweepInSteps() }
  }

  private func sweepInSteps() {
    let begun = now
    while true {
      let stepBegun = now
      let (removed, waiters) = core.withLock { core -> ([Record], [@Sendable () -> Void]?) in
        let removed = core.isClosed ? [] : core.state.sweep(visiting: Self.sweepStep)
        if core.state.needsSweep && !core.isClosed { return (removed, nil) }
        core.isSweeping = false
        defer { core.sweepWaiters = [] }
        return (removed, core.sweepWaiters)
      }
      metrics.compactionPause.observe((now - stepBegun) / .milliseconds(1))
      metrics.compactedRecords.add(removed.count)
      // Freed here, outside the lock.
      _ = consume removed
      guard let waiters else { continue }
      metrics.countCompaction(took: now - begun)
      let revision = core.withLock { $0.isClosed ? nil : $0.state.store.sweptRevision }
      if let revision {
        logger.info(
          "finished scheduled compaction",
          metadata: ["compact-revision": .stringConvertible(revision), "took": .stringConvertible(now - begun)])
      }
      for answer in waiters { answer() }
      return
    }
  }
}

extension StateMachine.Core {
  /// Whether there are compacted revisions to remove and no sweep is running. The caller must then start one.
  mutating func beginSweep() -> Bool {
    guard state.needsSweep, !isSweeping, !isClosed else { return false }
    isSweeping = true
    return true
  }
}
