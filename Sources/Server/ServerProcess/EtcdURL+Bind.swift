import Platform
import EtcdAPI
import GRPCWire
import NIOCore
import PeerTransport

extension EtcdURL {
  /// The reason why a server can't listen on this URL, in etcd's words; nil if it can.
  var bindProblem: String? {
    let isIP = (try? SocketAddress(ipAddress: host, port: 0)) != nil
    return isIP || host == "localhost" || scheme.isSocketFile ? nil : "expected IP in URL for binding (\(text))"
  }

  /// The reason why this URL can't be advertised to others, in etcd's words; nil if it can.
  var hostProblem: String? {
    !scheme.isSocketFile && host.isEmpty ? "unexpected empty host (\(text))" : nil
  }

  var isIPv6: Bool { !scheme.isSocketFile && host.contains(":") }

  /// The address to listen on. As with etcd, `localhost` is the IPv4 address.
  private var listenerAddress: NetworkAddress {
    if host == "localhost", let port { .host("127.0.0.1", port: Int(port)) } else { networkAddress }
  }

  /// The URL with port 0 replaced by the port that the system chose. Any other port is kept.
  func withPort(_ chosen: Int?) -> String {
    guard port == 0, let chosen, text.hasSuffix(":0") else { return text }
    return text.dropLast() + "\(chosen)"
  }

  /// The same URL with a port that is `steps` higher; nil if there is no such port. Port 0 is left unchanged.
  func withPortIncreased(by steps: Int) -> String? {
    guard let port else { return nil }
    if port == 0 { return text }
    guard let later = UInt16(exactly: Int(port) + steps), text.hasSuffix(":\(port)") else { return nil }
    return text.dropLast("\(port)".count) + "\(later)"
  }

  /// Reserves a free port if the URL has port 0. Returns nil for any other URL.
  func reserveFreePort() throws -> PortReservation? {
    guard case .host(let host, port: 0) = listenerAddress else { return nil }
    do {
      return try PortReservation(on: host)
    } catch let error as IOError {
      throw refusal(error)
    }
  }

  /// Calls `body` with the address to listen on, and converts an I/O error to etcd's message.
  func bind<Result>(_ body: (NetworkAddress) async throws -> Result) async throws -> Result {
    do {
      return try await body(listenerAddress)
    } catch let error as IOError {
      throw refusal(error)
    }
  }

  /// Uses the words of Go's net package, as etcd does.
  private func refusal(_ error: IOError) -> EtcdError {
    let reason = SystemCalls.errorText(error.errnoCode)
    return .refusal(
      "listen \(port == nil ? "unix" : "tcp") \(address): bind: \(reason.prefix(1).lowercased())\(reason.dropFirst())",
      remedy: remedy(error.errnoCode))
  }

  private func remedy(_ number: Int32) -> String? {
    switch number {
    case EADDRINUSE: "choose another address, or check whether a server is already listening on this address"
    case EADDRNOTAVAIL: "choose an address that is assigned to this machine"
    case EACCES: "choose a port above 1023 or, for a Unix socket, a directory that the current user can write to"
    default: nil
    }
  }
}
