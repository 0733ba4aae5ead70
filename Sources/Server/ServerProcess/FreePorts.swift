import EtcdAPI
import NIOCore
import PeerTransport
import Platform
import Synchronization

/// Chooses ports in the place of port 0 before the shell's nodes start. A node then advertises its real address, and has the
/// same one after a restart.
public final class FreePorts: Sendable {
  /// The URLs of each node, by its number.
  private let chosen = Mutex<[Int: [String]]>([:])

  public init() {}

  /// A URL for which no port is found stays as it is, so that listening on it reports the reason.
  public func choose(for urls: [String], ofNode number: Int = 0) -> [String] {
    chosen.withLock { chosen in
      if let known = chosen[number] { return known }
      chosen[number] = []
      for text in urls {
        let url = try? EtcdURL(text)
        let taken = Array(chosen.values.joined())
        let candidates = (0..<3).compactMap { _ in
          url.flatMap { $0.port == 0 ? $0.withPort(Self.port(on: $0.host)) : nil }
        }
        chosen[number]?.append(candidates.first { !taken.contains($0) } ?? text)
      }
      return chosen[number] ?? []
    }
  }

  private static func port(on host: String) -> Int? {
    guard let address = try? SocketAddress(ipAddress: host == "localhost" ? "127.0.0.1" : host, port: 0) else {
      return nil
    }
    #if canImport(Glibc)
      let stream = Int32(SOCK_STREAM.rawValue)
    #else
      let stream = SOCK_STREAM
    #endif
    return address.withSockAddr { pointer, size in
      let descriptor = socket(Int32(pointer.pointee.sa_family), stream, 0)
      guard descriptor >= 0 else { return nil }
      defer { close(descriptor) }
      guard bind(descriptor, pointer, socklen_t(size)) == 0 else { return nil }
      // The port has the same place in the addresses of both families.
      var bound = sockaddr_in6()
      var length = socklen_t(MemoryLayout<sockaddr_in6>.size)
      let result = withUnsafeMutablePointer(to: &bound) {
        $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) }
      }
      return result == 0 ? Int(UInt16(bigEndian: bound.sin6_port)) : nil
    }
  }
}
