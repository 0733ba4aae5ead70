/// Blocking stream sockets with a path. Each function returns nil on failure, and `errno` has the reason.
public enum UnixSocket {
  /// Creates a temporary directory that only this user can enter, with a path short enough for a socket in it.
  public static func makePrivateDirectory(prefix: String) -> String? {
    var template = "\(temporaryDirectory)/\(prefix)-XXXXXX".utf8CString
    return template.withUnsafeMutableBufferPointer { mkdtemp($0.baseAddress!).map { String(cString: $0) } }
  }

  /// The parent of the private directories.
  public static var temporaryDirectory: String {
    let path = getenv("TMPDIR").map { String(cString: $0) } ?? ""
    // A socket path is limited to 104 bytes, so leave room for the directory, the file name and the 17-byte suffix
    // that ssh adds to its control socket. Also avoid % and $, which ssh would expand.
    let isUsable = path.hasPrefix("/") && path.utf8.count <= 60 && !path.contains(where: "%$".contains)
    return isUsable ? path : "/tmp"
  }

  public static func listening(at path: String) -> Int32? {
    make(at: path) { descriptor, address, length in
      bind(descriptor, address, length) == 0 && listen(descriptor, SOMAXCONN) == 0
    }
  }

  public static func connected(to path: String) -> Int32? {
    make(at: path) { descriptor, address, length in connect(descriptor, address, length) == 0 }
  }

  private static func make(at path: String, setUp: (Int32, UnsafePointer<sockaddr>, socklen_t) -> Bool) -> Int32? {
    var address = sockaddr_un()
    guard path.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else {
      errno = ENAMETOOLONG
      return nil
    }
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    #if canImport(Glibc)
      let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    #else
      let descriptor = socket(AF_UNIX, SOCK_STREAM, 0)
    #endif
    guard descriptor >= 0 else { return nil }
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    let isReady = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        setUp(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    if isReady { return descriptor }
    let reason = errno
    close(descriptor)
    errno = reason
    return nil
  }
}
