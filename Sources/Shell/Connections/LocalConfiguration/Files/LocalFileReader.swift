import Platform
import ShellLanguage

/// Reads files on this machine, with the permissions of the current user.
struct LocalFileReader: HostFileReader {
  var sshDestination: String? { nil }

  func read(_ paths: [String]) throws -> [HostFile] {
    try paths.map { path in
      let file = Self.file(at: path)
      if file.isDenied {
        throw ShellError.badArguments("cannot read \(path)", cause: "permission denied", remedy: "run etch with sudo")
      }
      return file
    }
  }

  func paths(matching patterns: [String]) -> [String] {
    patterns.flatMap(SystemCalls.paths(matching:))
  }

  /// True if the file exists, or if a directory on its path exists and is closed to this user.
  static func mayExist(_ path: String) -> Bool { access(path, F_OK) == 0 || errno == EACCES }

  private static func file(at path: String) -> HostFile {
    var status = stat()
    guard stat(path, &status) == 0 else { return failure(errno) }
    guard status.st_mode & S_IFMT == S_IFREG else { return .special }
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return failure(errno) }
    defer { close(descriptor) }
    // The permissions must be those of the open file, because the path may lead to another file by now.
    guard fstat(descriptor, &status) == 0,
      let bytes = SystemCalls.rest(of: descriptor, stoppingBeyond: HostFile.sizeLimit)
    else { return failure(errno) }
    var readers = [userName(geteuid())]
    if let sudoUser = getenv("SUDO_USER") { readers.append(String(cString: sudoUser)) }
    let permissions = HostFile.Permissions(
      mode: Int(status.st_mode & 0o777), owner: userName(status.st_uid), group: groupName(status.st_gid),
      readers: readers)
    return .regular(bytes, permissions)
  }

  private static func failure(_ number: Int32) -> HostFile {
    switch number {
    case ENOENT, ENOTDIR: .missing
    case EACCES, EPERM: .denied
    default: .failed(reason: SystemCalls.errorText(number))
    }
  }

  private static let accountBufferSize = 1 << 16

  private static func userName(_ id: uid_t) -> String {
    // Recognize root without a lookup, because a container may have no user database.
    if id == 0 { return "root" }
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: accountBufferSize) { buffer in
      var entry = passwd()
      var found: UnsafeMutablePointer<passwd>?
      getpwuid_r(id, &entry, buffer.baseAddress!, buffer.count, &found)
      return found == nil ? "UID \(id)" : String(cString: entry.pw_name)
    }
  }

  private static func groupName(_ id: gid_t) -> String {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: accountBufferSize) { buffer in
      var entry = group()
      var found: UnsafeMutablePointer<group>?
      getgrgid_r(id, &entry, buffer.baseAddress!, buffer.count, &found)
      return found == nil ? "GID \(id)" : String(cString: entry.gr_name)
    }
  }
}
