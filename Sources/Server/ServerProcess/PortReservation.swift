import NIOCore
import Platform

/// A free port that the system gives to nobody else for as long as this object exists.
///
/// The socket is bound but never listens. Linux lets a listener bind the same port, and refuses connections while
/// nothing listens, so the port also stays reserved while a node is stopped.
final class PortReservation: Sendable {
  let port: Int
  private let descriptor: Int32

  /// False if a reservation has to end before a listener can bind its port.
  static var admitsListener: Bool {
    #if os(Linux)
      true
    #else
      false
    #endif
  }

  init(on host: String) throws {
    let address = try SocketAddress(ipAddress: host, port: 0)
    #if canImport(Glibc)
      let stream = Int32(SOCK_STREAM.rawValue)
    #else
      let stream = SOCK_STREAM
    #endif
    let descriptor = socket(Int32(address.protocol.rawValue), stream, 0)
    try Self.check(descriptor)
    do {
      port = try Self.bindFreePort(descriptor, at: address)
    } catch {
      close(descriptor)
      throw error
    }
    self.descriptor = descriptor
  }

  deinit { close(descriptor) }

  private static func bindFreePort(_ descriptor: Int32, at address: SocketAddress) throws -> Int {
    try check(fcntl(descriptor, F_SETFD, FD_CLOEXEC))
    var isOn: Int32 = 1
    try check(address.withSockAddr { bind(descriptor, $0, socklen_t($1)) })
    // Set SO_REUSEADDR only after binding, so that the system never chooses the port of another reservation.
    try check(setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size)))
    // Read the chosen port. `sockaddr_in6` also works for IPv4, because `sockaddr_in` has the port at the same offset.
    var bound = sockaddr_in6()
    var length = socklen_t(MemoryLayout<sockaddr_in6>.size)
    try withUnsafeMutablePointer(to: &bound) {
      try $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { try check(getsockname(descriptor, $0, &length)) }
    }
    return Int(UInt16(bigEndian: bound.sin6_port))
  }

  private static func check(_ result: Int32) throws {
    if result < 0 { throw IOError(errnoCode: errno, reason: "cannot reserve a port") }
  }
}
