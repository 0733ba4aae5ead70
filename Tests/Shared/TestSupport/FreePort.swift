import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// TCP ports on 127.0.0.1 that no other test uses, in this or any other process. Tests/Shared/Harness/README.md has the rules.
public enum FreePort {
  private static let blockSize: UInt16 = 100
  private static let blockStarts = stride(from: UInt16(12_000), to: 32_000, by: Int(blockSize))
  /// The rest of the block that was locked last.
  private static let unused = Mutex<Range<UInt16>>(0..<0)

  /// Returns a port, or the first of several in a row. They stay reserved until this process exits.
  public static func pick(count: UInt16 = 1) -> UInt16 {
    precondition(count < blockSize)
    return unused.withLock { unused in
      while true {
        if unused.count < count { unused = lockBlock() }
        let ports = unused.prefix(Int(count))
        unused = unused.dropFirst(Int(count))
        if ports.allSatisfy(isFree) { return ports.lowerBound }
      }
    }
  }

  private static func lockBlock() -> Range<UInt16> {
    // The socket is the lock, so it is never closed.
    guard let start = blockStarts.shuffled().first(where: { SilentListener.bind($0, isUDP: true) != nil }) else {
      fatalError("cannot reserve any ports on 127.0.0.1: \(String(cString: strerror(errno)))")
    }
    return start + 1..<start + blockSize
  }

  private static func isFree(_ port: UInt16) -> Bool {
    guard let socket = SilentListener.bind(port) else { return false }
    close(socket)
    return true
  }

  static func isListening(_ port: UInt16) -> Bool {
    guard let socket = SilentListener.bind(0) else { return false }
    defer { close(socket) }
    return withUnsafePointer(to: SilentListener.loopback(port)) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
  }
}

/// A socket that listens on 127.0.0.1 and never accepts: clients can connect but get no answer.
public final class SilentListener: Sendable {
  public let port: UInt16
  private let socket: Int32

  public init() {
    port = FreePort.pick()
    guard let bound = SilentListener.bind(port), listen(bound, 64) == 0 else { fatalError("cannot listen on \(port)") }
    socket = bound
  }

  deinit { close(socket) }

  static func bind(_ port: UInt16, isUDP: Bool = false) -> Int32? {
    #if canImport(Darwin)
      let descriptor = Darwin.socket(AF_INET, isUDP ? SOCK_DGRAM : SOCK_STREAM, 0)
    #else
      let type = isUDP ? SOCK_DGRAM : SOCK_STREAM
      let descriptor = Glibc.socket(AF_INET, Int32(type.rawValue | SOCK_CLOEXEC.rawValue), 0)
    #endif
    // A program that another test is just starting has a copy of this socket, which must not keep a server off the port.
    // A UDP socket is a lock, and must be exclusive.
    var isReusable: Int32 = isUDP ? 0 : 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isReusable, socklen_t(MemoryLayout<Int32>.size))
    var address = loopback(port)
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { pointer in
        #if canImport(Darwin)
          Darwin.bind(descriptor, pointer, socklen_t(MemoryLayout<sockaddr_in>.size))
        #else
          Glibc.bind(descriptor, pointer, socklen_t(MemoryLayout<sockaddr_in>.size))
        #endif
      }
    }
    if result == 0 { return descriptor }
    close(descriptor)
    return nil
  }

  fileprivate static func loopback(_ port: UInt16) -> sockaddr_in {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    return address
  }
}
