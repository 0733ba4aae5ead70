import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// TCP ports on 127.0.0.1 that are not in use.
public enum FreePort {
  private static let handedOut = Mutex<Set<UInt16>>([])

  /// Returns a port that this process hasn't used before, or the first of several in a row. Ports below 32768 aren't used
  /// for outgoing connections, so a server can restart on its port.
  public static func pick(count: UInt16 = 1) -> UInt16 {
    while true {
      let first = UInt16.random(in: 12_000..<32_000)
      let ports = first..<first + count
      let isNew = handedOut.withLock { handedOut in
        guard handedOut.isDisjoint(with: ports) else { return false }
        handedOut.formUnion(ports)
        return true
      }
      if isNew, ports.allSatisfy(isFree) { return first }
    }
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

  static func bind(_ port: UInt16) -> Int32? {
    #if canImport(Darwin)
      let descriptor = Darwin.socket(AF_INET, SOCK_STREAM, 0)
    #else
      let descriptor = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    #endif
    // A program that another test is just starting has a copy of this socket, which must not keep a server off the port.
    var isReusable: Int32 = 1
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
