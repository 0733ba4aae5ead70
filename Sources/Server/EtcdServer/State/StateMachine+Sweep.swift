import MVCC

/// The sweep, which removes compacted revisions in the background. It works in steps, and holds the lock during each.
extension StateMachine {
  /// The records that a step has removed and, after the last step, the calls that waited for the sweep.
  typealias SweepStep = (removed: [Record], waiters: [@Sendable () -> Void]?)

  /// Removes compacted revisions on a separate thread. Call it when ``Core/beginSweep()`` returns true.
  func sweep() {
    runtime.run(on: .sweep) { [self] in sweepInSteps() }
  }

  private func sweepInSteps() {
    let begun = now
    while true {
      let stepBegun = now
      let (removed, waiters) = sweepStep()
      metrics.compactionPause.observe((now - stepBegun) / .milliseconds(1))
      metrics.compactedRecords.add(removed.count)
      // Free the removed records here, outside the lock.
      _ = consume removed
      guard let waiters else { continue }  // Only the last step returns the waiters.
      metrics.countCompaction(took: now - begun)
      if let revision = sweptRevision {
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

  /// The number of records that a step visits while it holds the lock.
  private static let recordsPerStep = 256

  mutating func sweepStep() -> StateMachine.SweepStep {
    let removed = isClosed ? [] : state.sweep(visiting: Self.recordsPerStep)
    if state.needsSweep && !isClosed { return (removed, nil) }
    isSweeping = false
    defer { sweepWaiters = [] }
    return (removed, sweepWaiters)
  }
}
