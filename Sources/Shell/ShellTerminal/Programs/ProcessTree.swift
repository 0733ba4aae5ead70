import Platform

/// A program and all the processes that it has started, except for daemons.
///
/// The program stays in etch's process group. In a group of its own, it could not share the terminal with etch and the
/// rest of a pipeline, and would survive a SIGKILL to etch's group. Its processes are therefore found by their parents,
/// or, if the parent has exited, by a tag in their environment.
struct ProcessTree {
  /// The environment variable that holds one random tag for each etch among a process's ancestors.
  static let tagVariable = "ETCH_PROCESS_TAGS"

  /// The program's PID, or nil if the program has already been reaped.
  let root: pid_t?
  /// The tag in the environment of the program's descendants. Nil if only the program itself is to be stopped.
  private let tag: String?
  private let orphans: Orphans?
  private var members: Set<pid_t>  // The result of the last `findMembers`.
  /// The processes whose environment doesn't have the tag.
  private var untagged: Set<pid_t> = []

  /// - Parameter orphans: if set, the orphans that etch has adopted also count as members, even if they are daemons.
  init(root: pid_t?, tag: String?, orphans: Orphans? = nil, members: Set<pid_t> = []) {
    self.members = members
    self.root = root
    self.tag = tag
    self.orphans = orphans
  }

  /// Looks for the processes that are running now.
  mutating func findMembers() -> Set<pid_t> {
    var found = orphans?.findMembers() ?? []
    if let root, ProcessTable.isRunning(child: root) { found.insert(root) }
    guard let tag else { return found }
    let table = ProcessTable.ownSession()
    untagged.formIntersection(table.map(\.id))
    for entry in table where !untagged.contains(entry.id) {
      if members.contains(entry.id) || Self.process(entry.id, has: tag) || isOrphanOfOtherUser(entry, in: table) {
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

  /// True for another user's orphan that has appeared in etch's process group since the program started. It most likely
  /// came from the program through `sudo`, although its environment can't be read to check for the tag.
  private func isOrphanOfOtherUser(_ entry: ProcessTable.Entry, in session: [ProcessTable.Entry]) -> Bool {
    func startTicks(of id: pid_t) -> Int? { ProcessDirectory(id: id).status?[.startTicks].flatMap { Int($0) } }
    guard let root else { return false }
    let belongsToOtherUser = kill(entry.id, 0) != 0 && errno == EPERM
    guard belongsToOtherUser, getpgid(entry.id) == getpgrp() else { return false }
    let initPID: pid_t = 1
    let hasParent = entry.parent == getpid() || session.contains { $0.id == entry.parent && $0.id != initPID }
    guard !hasParent, let start = startTicks(of: entry.id), let programStart = startTicks(of: root),
      let ownStart = startTicks(of: getpid())
    else { return false }
    // Start times are coarse, so also require a later tick than etch's own, to rule out a process that predates etch.
    return start >= programStart && start > ownStart
  }
}
