import Platform

/// A program and all the processes that it has started, except for daemons.
///
/// The program stays in etch's process group. In a group of its own, it could not share the terminal with etch and the
/// rest of a pipeline, and would survive a SIGKILL to etch's group. Its processes are therefore found by their parents,
/// or, if the parent has exited, by a tag in their environment.
struct ProcessTree: ProcessSet {
  /// Holds one tag for each etch among a process's ancestors.
  static let tagVariable = "ETCH_PROCESS_TAGS"

  private let root: pid_t
  /// Nil if only the program itself is to be stopped.
  private let tag: String?
  private var members: Set<pid_t> = []
  /// The processes whose environment doesn't have the tag.
  private var untagged: Set<pid_t> = []

  /// - Parameter root: a child of this process that has not been reaped.
  init(root: pid_t, tag: String?) {
    self.root = root
    self.tag = tag
  }

  /// Sends a signal to all processes, and blocks until they have exited.
  ///
  /// - Parameter gracePeriod: the time after which they are killed; nil for no limit.
  mutating func stop(with signal: Int32, gracePeriod: Duration?) {
    let deadline = gracePeriod.map { ContinuousClock.now + $0 }
    guard send(signal) else { return }
    // A shell's background processes ignore SIGINT, and those under `nohup` ignore SIGHUP.
    if signal == SIGINT || signal == SIGHUP, wait(until: deadline, while: { [root] in $0.contains(root) }) {
      send(SIGTERM)
    }
    waitOrKill(at: deadline)
  }

  mutating func findMembers() -> Set<pid_t> {
    var found: Set<pid_t> = isRootRunning ? [root] : []
    guard let tag else { return found }
    let table = ProcessTable.ownSession()
    untagged.formIntersection(table.map(\.id))
    for entry in table where !untagged.contains(entry.id) {
      if members.contains(entry.id) || Self.process(entry.id, has: tag) {
        found.insert(entry.id)
      } else {
        untagged.insert(entry.id)
      }
    }
    members = table.addingDescendants(to: found)
    untagged.subtract(members)
    return members
  }

  private static func process(_ id: pid_t, has tag: String) -> Bool {
    ProcessTable.environment(of: id).split(separator: 0).contains {
      $0.starts(with: tagVariable.utf8) && String(decoding: $0, as: UTF8.self).contains(tag)
    }
  }

  private var isRootRunning: Bool {
    var info = siginfo_t()
    return waitid(P_PID, id_t(root), &info, WEXITED | WNOWAIT | WNOHANG) == 0 && info.si_signo == 0
  }
}
