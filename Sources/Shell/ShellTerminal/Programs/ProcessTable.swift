import Platform

/// Reads the system's list of processes.
enum ProcessTable {
  struct Entry {
    let id: pid_t
    let parent: pid_t
  }

  /// All live processes.
  static func all() -> [Entry] { allIDs().filter { $0 > 0 }.compactMap(liveEntry) }

  /// The other live processes in this process's session. A daemon has a session of its own.
  static func ownSession() -> [Entry] {
    let session = getsid(0)
    let own = getpid()
    return allIDs().filter { $0 > 0 && $0 != own && getsid($0) == session }.compactMap(liveEntry)
  }

  #if canImport(Darwin)
    private static func allIDs() -> [pid_t] {
      var ids = [pid_t](repeating: 0, count: 2 * Int(max(proc_listallpids(nil, 0), 0)))
      let count = ids.withUnsafeMutableBytes { proc_listallpids($0.baseAddress, Int32($0.count)) }
      return Array(ids.prefix(Int(max(count, 0))))
    }

    private static func liveEntry(_ id: pid_t) -> Entry? {
      var info = proc_bsdshortinfo()
      let size = Int32(MemoryLayout.size(ofValue: info))
      guard proc_pidinfo(id, PROC_PIDT_SHORTBSDINFO, 0, &info, size) == size, info.pbsi_status != SZOMB else {
        return nil
      }
      return Entry(id: id, parent: pid_t(info.pbsi_ppid))
    }

    /// The arguments and environment with which a process started; empty if they can't be read.
    static func environment(of id: pid_t) -> [UInt8] {
      var name = [CTL_KERN, KERN_PROCARGS2, id]
      var size = sysconf(_SC_ARG_MAX)
      var bytes = [UInt8](repeating: 0, count: size)
      return sysctl(&name, 3, &bytes, &size, nil, 0) == 0 ? Array(bytes[..<size]) : []
    }
  #else
    private static func allIDs() -> [pid_t] {
      // If /proc belongs to another PID namespace, its numbers mean other processes here.
      guard ProcessDirectory.own.contents(of: "stat")?.starts(with: "\(getpid()) ".utf8) == true else { return [] }
      return ProcessDirectory.allIDs
    }

    private static func liveEntry(_ id: pid_t) -> Entry? {
      guard let status = ProcessDirectory(id: id).status, status[.state] != "Z", let field = status[.parent],
        let parent = pid_t(field)
      else { return nil }
      return Entry(id: id, parent: parent)
    }

    /// The environment with which a process started; empty if it can't be read.
    static func environment(of id: pid_t) -> [UInt8] {
      // During `exec`, a process briefly has neither arguments nor an environment.
      let deadline = ContinuousClock.now + .seconds(1)
      var hasArguments = false
      let process = ProcessDirectory(id: id)
      while let bytes = process.contents(of: "environ") {
        if !bytes.isEmpty || hasArguments || .now > deadline { return bytes }
        // A kernel thread or an exiting process has no executable, and will never get arguments.
        if access("\(process.path)/exe", F_OK) != 0 { break }
        hasArguments = process.contents(of: "cmdline")?.isEmpty == false
        usleep(1000)
      }
      return []
    }
  #endif
}

extension [ProcessTable.Entry] {
  func addingDescendants(to ancestors: Set<pid_t>) -> Set<pid_t> {
    var found = ancestors
    while let child = first(where: { found.contains($0.parent) && !found.contains($0.id) }) { found.insert(child.id) }
    return found
  }
}
