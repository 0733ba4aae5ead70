import GoText
import Platform

extension ProcessDirectory {
  /// Start times may differ by this many seconds, because etcd derives its own from a boot time in whole seconds.
  private static let startTimeTolerance = 1.1

  /// Finds the process of a member on this machine. Returns nil if there is none, or if this user may not inspect it.
  static func member(_ memberID: UInt64, inCluster clusterID: UInt64, startTime: Double) -> ProcessDirectory? {
    allIDs.map(ProcessDirectory.init(id:)).filter { process in
      guard let time = process.startTime, abs(time - startTime) < startTimeTolerance else { return false }
      return process.openFiles.contains { $0.isWAL(ofMember: memberID, inCluster: clusterID) }
    }.only
  }

  /// True if a running member would use this directory after a restart, even if its open files have been moved.
  ///
  /// - Parameter name: the member that is configured to use the directory. The name identifies a member in a container,
  ///   which keeps seeing the original directory after it has been replaced on the host.
  package static func hasMember(using directory: String, named name: String?) -> Bool {
    // Check for an open WAL last, to rule out a process that exited meanwhile and whose directory merely seems gone.
    allIDs.map(ProcessDirectory.init(id:)).contains {
      $0.isConfigured(toUse: directory, named: name) && $0.openFiles.contains(where: \.mayBeWAL)
    }
  }

  private func isConfigured(toUse directory: String, named name: String?) -> Bool {
    guard let configured = dataDirectory else { return false }
    if isSameFile(configured.link, directory) { return true }
    // The directory may have been moved or replaced, so compare paths. Relative ones need the same working directory.
    guard configured.path == directory, directory.hasPrefix("/") || isSameFile("\(path)/cwd", ".") else { return false }
    if let name, setting("name") == name { return true }
    return access(configured.link, F_OK) != 0  // Otherwise, match only if the process has lost its directory.
  }

  /// The directory in etcd's flags or environment, and a path that leads to it from outside any container.
  var dataDirectory: (path: String, link: String)? {
    guard setting("config-file") == nil, let directory = setting("data-dir"), !directory.isEmpty else { return nil }
    return (directory, directory.hasPrefix("/") ? "\(path)/root\(directory)" : "\(path)/cwd/\(directory)")
  }

  private func setting(_ flag: String) -> String? {
    func words(in file: String) -> [String] {
      (contents(of: file) ?? []).split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }
    if let value = GoValue.flags(in: words(in: "cmdline"))[flag] { return value }
    let assignment = "ETCD_\(flag.uppercased().replacing("-", with: "_"))="
    return words(in: "environ").first { $0.hasPrefix(assignment) }.map { String($0.dropFirst(assignment.count)) }
  }
}

func isSameFile(_ path: String, _ otherPath: String) -> Bool {
  var first = stat()
  var second = stat()
  return stat(path, &first) == 0 && stat(otherPath, &second) == 0 && first.st_dev == second.st_dev
    && first.st_ino == second.st_ino
}

extension ProcessDirectory.OpenFile {
  var isWAL: Bool { path.hasSuffix(".wal") }

  /// True if the file was moved out of the container's mounted directory. Linux then reports its path as `/`.
  var hasLeftContainer: Bool { path == "/" }

  fileprivate var mayBeWAL: Bool { isWAL || hasLeftContainer }

  fileprivate func isWAL(ofMember memberID: UInt64, inCluster clusterID: UInt64) -> Bool {
    guard mayBeWAL, let header = WALHeader(path: link) else { return false }
    return header.memberID == memberID && header.clusterID == clusterID
  }
}
