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

  /// True if a child of this process has not exited. Doesn't reap it.
  static func isRunning(child id: pid_t) -> Bool {
    var info = siginfo_t()
    return waitid(P_PID, id_t(id), &info, WEXITED | WNOWAIT | WNOHANG) == 0 && info.si_signo == 0
  }

  /// Waits for a child of this process, and returns its exit status, or 128 + the number of the signal that ended it.
  static func reap(_ id: pid_t) -> Int32 {
    var raw: Int32 = 0
    while waitpid(id, &raw, 0) < 0, errno == EINTR {}
    // The macros WTERMSIG and WEXITSTATUS are not available in Swift.
    let signal = raw & 0x7f
    return signal == 0 ? (raw >> 8) & 0xff : 128 + signal
  }

  /// True if the process reads a pipe other than this process's own input. Only Linux reveals that.
  static func isFilter(_ id: pid_t) -> Bool {
    guard let input = ProcessDirectory(id: id).openFile(STDIN_FILENO) else { return false }
    var status = stat()
    return stat(input.link, &status) == 0 && status.st_mode & S_IFMT == S_IFIFO
      && input.path != ProcessDirectory.own.openFile(STDIN_FILENO)?.path
  }

  static var ownExecutable: String? {
    var path = [CChar](repeating: 0, count: 4096)
    #if canImport(Darwin)
      let count = Int(proc_pidpath(getpid(), &path, UInt32(path.count)))
    #else
      let count = readlink("/proc/self/exe", &path, path.count)
    #endif
    return count > 0 ? String(decoding: path[..<count].map(UInt8.init(bitPattern:)), as: UTF8.self) : nil
  }

  #if canImport(Darwin)
    static func name(of id: pid_t) -> String? {
      var bytes = [UInt8](repeating: 0, count: 256)
      let count = proc_name(id, &bytes, UInt32(bytes.count))
      return count > 0 ? String(decoding: bytes[..<Int(count)], as: UTF8.self) : nil
    }

    static func process(_ id: pid_t, ignores signal: Int32) -> Bool {
      var name = [CTL_KERN, KERN_PROC, KERN_PROC_PID, id]
      var info = kinfo_proc()
      var size = MemoryLayout.size(ofValue: info)
      return sysctl(&name, 4, &info, &size, nil, 0) == 0 && (info.kp_proc.p_sigignore >> (signal - 1)) & 1 == 1
    }

    private static func allIDs() -> [pid_t] {
      var ids = [pid_t](repeating: 0, count: 2 * Int(max(proc_listallpids(nil, 0), 0)))
      let count = ids.withUnsafeMutableBytes { proc_listallpids($0.baseAddress, Int32($0.count)) }
      return Array(ids.prefix(Int(max(count, 0))))
    }

    static func liveEntry(_ id: pid_t) -> Entry? {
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
    static func name(of id: pid_t) -> String? { statusField("Name", of: id) }

    static func process(_ id: pid_t, ignores signal: Int32) -> Bool {
      guard let field = statusField("SigIgn", of: id), let mask = UInt64(field, radix: 16) else { return false }
      return (mask >> (signal - 1)) & 1 == 1
    }

    private static func statusField(_ name: String, of id: pid_t) -> String? {
      let lines = ProcessDirectory(id: id).contents(of: "status")?.split(separator: UInt8(ascii: "\n"))
      let label = "\(name):\t".utf8
      return lines?.first { $0.starts(with: label) }.map { String(decoding: $0.dropFirst(label.count), as: UTF8.self) }
    }

    private static func allIDs() -> [pid_t] {
      // Return nothing if /proc belongs to another PID namespace, because its IDs would name the wrong processes.
      guard let ownStat = ProcessDirectory.own.contents(of: "stat"), ownStat.starts(with: "\(getpid()) ".utf8) else {
        return []
      }
      return ProcessDirectory.allIDs
    }

    static func liveEntry(_ id: pid_t) -> Entry? {
      guard let status = ProcessDirectory(id: id).status, status[.state] != "Z", let field = status[.parent],
        let parent = pid_t(field)
      else { return nil }
      return Entry(id: id, parent: parent)
    }

    /// The environment with which a process started; empty if it can't be read.
    static func environment(of id: pid_t) -> [UInt8] {
      // Retry an empty result, because during `exec` a process briefly has neither arguments nor an environment.
      let deadline = ContinuousClock.now + .seconds(1)
      var hasArguments = false
      let process = ProcessDirectory(id: id)
      while let bytes = process.contents(of: "environ") {
        if !bytes.isEmpty || hasArguments || .now > deadline { return bytes }
        // A kernel thread or an exiting process has no executable, and will never get arguments.
        if access("\(process.path)/exe", F_OK) != 0 { break }
        hasArguments = process.contents(of: "cmdline")?.isEmpty == false  // If so, the next read is final.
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
