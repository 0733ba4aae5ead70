import Platform

/// Sends notifications to systemd, when it has started this process as a service of `Type=notify`.
struct ServiceManager {
  /// The path of a socket. With `@` as its first character, it is an abstract socket without a file.
  let socketPath: String

  init?(environment: [String: String]) {
    guard let path = environment["NOTIFY_SOCKET"], path.hasPrefix("/") || path.hasPrefix("@") else { return nil }
    socketPath = path
  }

  /// Sends one message, such as `READY=1` (see sd_notify(3)). Returns the error, if any.
  func notify(_ message: String) -> String? {
    #if canImport(Glibc)
      let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue), 0)
    #else
      let descriptor = socket(AF_UNIX, SOCK_DGRAM, 0)
    #endif
    guard descriptor >= 0 else { return SystemCalls.errorText() }
    defer { close(descriptor) }
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let path = Array(socketPath.utf8)
    guard path.count < MemoryLayout.size(ofValue: address.sun_path) else {
      return "the path in NOTIFY_SOCKET is too long"
    }
    withUnsafeMutableBytes(of: &address.sun_path) { buffer in
      buffer.copyBytes(from: path)
      if path[0] == UInt8(ascii: "@") { buffer[0] = 0 }  // An abstract address starts with a zero byte.
    }
    let length = socklen_t(MemoryLayout<sockaddr_un>.offset(of: \.sun_path)! + path.count)
    let sent = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        Array(message.utf8).withUnsafeBytes { sendto(descriptor, $0.baseAddress, $0.count, 0, address, length) }
      }
    }
    return sent < 0 ? SystemCalls.errorText() : nil
  }
}
