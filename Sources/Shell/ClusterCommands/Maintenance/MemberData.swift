import Diagnosis
import DiskIO
import Essentials
import EtcdAPI
import Platform
import ShellCore
import ShellInput
import ShellLanguage

/// A data directory on this machine, whose contents `--move-old-data` moves aside.
///
///     member/              what etcd reads
///     restoring/member/    new data, until it is complete
///     old-data-1/member/   the earlier contents
///
/// Everything stays inside the data directory, which may be a mount point, so that each move is an atomic rename.
struct MemberData {
  static let flagName = "move-old-data"
  /// How long to wait for a stopped pod. The kubelet reads its manifests every 20 seconds, then allows 30 for the exit.
  private static let podExitTime = Duration.seconds(60)
  /// How long to wait for an exit if no pod is being stopped. This is long enough for a member in a crash loop.
  private static let exitTime = Duration.seconds(5)

  let path: String
  /// This machine's etcd installation, if it is configured with this directory.
  let installation: Installation?

  init(at path: String, on configured: Installation?) {
    self.path = path
    installation = if let configured, configured.hasDataDirectory(path) { configured } else { nil }
  }

  /// Returns the installation's data directory. If there is none, throws an error with `remedy`.
  static func configuredPath(in installation: Installation?, remedy: String) throws(ShellError) -> String {
    if let path = installation?.dataDirectory { return path }
    throw .badArguments(
      "found no data directory in this machine's etcd configuration", cause: installation?.dataDirectoryProblem,
      remedy: remedy)
  }

  private var memberPath: String { "\(path)/member" }
  var databasePath: String { "\(memberPath)/snap/db" }
  var exists: Bool { PeekedFile.isDirectory(memberPath) }

  var hasEverExisted: Bool { exists || !oldCopies.isEmpty }

  var oldCopies: [MemberData] {
    let names = (try? PosixDisk().list(path)) ?? []
    return names.filter { $0.hasPrefix(Installation.oldDataPrefix) }.map { MemberData(at: "\(path)/\($0)", on: nil) }
  }

  /// Whether `directory` is the parent of `path`. Users often type /var/lib/etcd for Debian's /var/lib/etcd/default.
  func isDirectChild(of directory: String) -> Bool {
    PosixDisk.folder(of: PosixDisk.resolvingSymlinks(path)) == PosixDisk.resolvingSymlinks(directory)
  }

  private func oldPath(_ number: Int) -> String {
    "\(path.hasSuffix("/") ? path : path + "/")\(Installation.oldDataPrefix)\(number)"
  }

  /// The member and cluster IDs from the WAL, or nil if the WAL is missing or damaged.
  var header: WALHeader? {
    let names = ((try? PosixDisk().list("\(memberPath)/wal")) ?? []).filter { $0.hasSuffix(".wal") }
    return names.lazy.compactMap { WALHeader(path: "\(memberPath)/wal/\($0)") }.first
  }

  /// Whether a server uses the directory. Processes are checked too, because the locked files may have been moved.
  var isInUse: Bool {
    FileLockProbe.lockedFile(inMemberDirectory: memberPath) != nil
      || ProcessDirectory.hasMember(using: PosixDisk.resolvingSymlinks(path), named: installation?.name)
  }

  func refusal(_ cause: String, remedy: String, run commands: [SuggestedCommand] = []) -> ShellError {
    ShellError("the data in \(path) was not moved", cause: cause, remedy: remedy, run: commands)
  }

  /// Throws if the directory is inaccessible, or if a distribution or a second pod manifest controls the member.
  ///
  /// - Parameter advice: what to do instead, if a distribution manages the member.
  func checkIsControllable(advice: KeyPath<Installation.Distribution, String>) throws(ShellError) {
    if access(path, R_OK | W_OK) != 0, errno != ENOENT {
      throw refusal(SystemCalls.errorText(), remedy: "run etch as root")
    }
    if let distribution = installation?.distribution {
      throw refusal("it belongs to \(distribution.name)", remedy: distribution[keyPath: advice])
    }
    if let duplicate = installation?.duplicateManifests.first {
      throw refusal("\(duplicate) also defines etcd's pod", remedy: "move this file out of the directory of manifests")
    }
  }

  func waitUntilUnused(for invocation: Invocation) async throws {
    guard isInUse else { return }
    invocation.inform("waiting for the member to exit")
    let deadline = ContinuousClock.now + (installation?.isPodStopped == true ? Self.podExitTime : Self.exitTime)
    while isInUse {
      guard .now < deadline else {
        throw refusal(
          "a member is still running with this data directory", remedy: "stop the member, and repeat this command",
          run: installation?.stopCommands ?? [])
      }
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  /// Moves the old data aside once the new data is complete. `write` creates the new data directory at the given path;
  /// nil leaves the member without data.
  func replace(for invocation: Invocation, with write: ((String) throws -> Void)? = nil) async throws {
    try await waitUntilUnused(for: invocation)
    try create(path)
    let lock = try await BackendLock(path, until: .now)  // Keeps a second etch from replacing the same data.
    let staging = "\(path)/restoring"
    defer { withExtendedLifetime(lock) { _ = rmdir(staging) } }
    if let write {
      try? FileManager.default.removeItem(atPath: "\(staging)/member")
      try create(staging)
      try write(staging)
      try await waitUntilUnused(for: invocation)  // The member may have restarted in the meantime.
    }
    try Task.checkCancellation()
    let disk = PosixDisk(keepingOwnerOf: path)
    var backup: String?
    if exists { backup = (1...).lazy.map(oldPath).first { access($0, F_OK) != 0 } }  // The first unused name.
    if let backup {
      try disk.createDirectory(backup)
      try disk.rename(memberPath, to: "\(backup)/member")
    }
    defer {  // Say where the old data is, even if a later step fails.
      if let backup {
        invocation.inform("moved the old data to \(backup); keep it until you have checked that no keys are missing")
      }
    }
    if write != nil { try disk.rename("\(staging)/member", to: memberPath) }
    if let backup { try disk.syncDirectory(backup) }
    try disk.syncDirectory(path)
  }

  /// Creates a directory if necessary, and gives it to the user that runs etcd. New files get their directory's owner.
  func create(_ directory: String) throws {
    // Create the parents separately, with default permissions, so that etcd's user can traverse them.
    try FileManager.default.createDirectory(atPath: PosixDisk.folder(of: directory), withIntermediateDirectories: true)
    try PosixDisk(keepingOwnerOf: path).createDirectory(directory)
    guard geteuid() == 0, let name = installation?.user,
      let user = (getpwnam(name) ?? uid_t(name).flatMap(getpwuid))?.pointee
    else { return }
    // Follow a symbolic link only for the data directory itself. A link inside it could redirect root's `chown`.
    let target = directory == path ? PosixDisk.resolvingSymlinks(path) : directory
    if lchown(target, user.pw_uid, user.pw_gid) != 0 { throw DiskError(.create, directory, errno: errno) }
  }
}

extension Installation {
  func hasDataDirectory(_ path: String) -> Bool {
    func components(_ path: String) -> [Substring] { PosixDisk.resolvingSymlinks(path).split(separator: "/") }
    return dataDirectory.map(components) == components(path)
  }
}
