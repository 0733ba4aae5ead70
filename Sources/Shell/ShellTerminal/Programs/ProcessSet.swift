import Platform

/// Processes that are stopped together, and that may start further ones meanwhile.
protocol ProcessSet {
  /// Looks for the processes that are running now.
  mutating func findMembers() -> Set<pid_t>
}

extension ProcessSet {
  /// Sends a signal to all processes.
  ///
  /// - Returns: false if there were none.
  @discardableResult mutating func send(_ signal: Int32) -> Bool {
    // A suspended process can't start another one that would miss the signal.
    var suspended: Set<pid_t> = []
    var members: Set<pid_t>
    while true {
      members = findMembers()
      let found = members.subtracting(suspended).filter { kill($0, SIGSTOP) == 0 }
      if found.isEmpty { break }
      suspended.formUnion(found)
    }
    for id in suspended { kill(id, signal) }
    for id in suspended { kill(id, SIGCONT) }
    return !members.isEmpty
  }

  /// Blocks until all processes have exited, and kills them at the deadline.
  mutating func waitOrKill(at deadline: ContinuousClock.Instant?) {
    if wait(until: deadline, while: { !$0.isEmpty }) { return }
    send(SIGKILL)
    // A process that waits for a failed disk doesn't even react to that.
    _ = wait(until: .now + .seconds(1), while: { !$0.isEmpty })
  }

  /// Returns false if the deadline has passed.
  mutating func wait(until deadline: ContinuousClock.Instant?, while condition: (Set<pid_t>) -> Bool) -> Bool {
    var microseconds: useconds_t = 1000
    while condition(findMembers()) {
      if let deadline, .now > deadline { return false }
      usleep(microseconds)
      microseconds = min(microseconds * 2, 50_000)
    }
    return true
  }
}
