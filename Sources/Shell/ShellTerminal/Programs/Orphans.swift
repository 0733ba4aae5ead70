import Platform

/// The processes that outlive their parents, including daemons and those with an environment of their own.
///
/// Linux can make them children of this process instead of init. Other systems can't, so there are none to find.
struct Orphans {
  /// The descendants that existed before the program started, as after `server & exec etch …`. They are left alone.
  private let earlierProcesses: Set<pid_t>

  /// Adopts the orphans of all programs from now on.
  static func adopt() -> Orphans {
    ProcessSpawner.adoptOrphans()
    return Orphans(earlierProcesses: descendants { _ in false })
  }

  /// The live orphans and their descendants.
  func findMembers() -> Set<pid_t> {
    Self.descendants { earlierProcesses.contains($0) || ChildProcess.supervises($0) || SignalWitness.isWitness($0) }
  }

  /// Reaps orphans as they exit, until this process has no children. As zombies, they would still seem to be running to
  /// a program that waits for its daemon to stop.
  func startReaping() {
    #if os(Linux)
      // If the thread cannot start, the orphans are reaped only when etch exits.
      try? startDedicatedThread {
        var info = siginfo_t()
        while true {
          guard waitid(P_ALL, 0, &info, WEXITED | WNOWAIT) == 0 else {
            if errno == EINTR { continue }
            return
          }
          let id = info._sifields._sigchld.si_pid
          // Leave supervised programs to `ChildProcess`, which needs their exit status.
          if ChildProcess.supervises(id) {
            usleep(10_000)  // `waitid` keeps reporting the program until it is reaped.
          } else if SignalWitness.isWitness(id) {
            SignalWitness.stopAndGetSignal()
          } else {
            waitpid(id, nil, WNOHANG)
          }
        }
      }
    #endif
  }

  private static func descendants(exceptThroughChild isSpared: (pid_t) -> Bool) -> Set<pid_t> {
    // Skip the process table if there are no children, because reading it takes longer than running a short program.
    var info = siginfo_t()
    let hasChildren = waitid(P_ALL, 0, &info, WEXITED | WNOWAIT | WNOHANG) == 0
    guard hasChildren else { return [] }
    let table = ProcessTable.all()
    let own = getpid()
    return table.addingDescendants(to: Set(table.filter { $0.parent == own && !isSpared($0.id) }.map(\.id)))
  }
}
