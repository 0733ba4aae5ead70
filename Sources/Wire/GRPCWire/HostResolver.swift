import NIOCore
import NIOPosix
import Platform
import Synchronization

/// One lookup of a host name with the system's resolver.
///
/// A lookup can hang for many seconds, and can't be cancelled. NIO's own resolver makes all other names wait meanwhile.
/// Here each name gets a thread, and lookups of the same name share it, so that retries don't pile up. Nothing is
/// cached, because a member's address can change.
public struct HostResolver: Resolver, Sendable {
  private struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  private static let waiters = Mutex<[String: [EventLoopPromise<[SocketAddress]>]]>([:])  // By host being looked up.

  /// The host's addresses, in the system's order of preference and with port 0.
  public let addresses: EventLoopFuture<[SocketAddress]>

  public init(lookingUp host: String, on loop: any EventLoop) {
    self.init(lookingUp: host, on: loop, with: Self.systemAddresses)
  }

  init(
    lookingUp host: String, on loop: any EventLoop, with lookUp: @escaping @Sendable (String) throws -> [SocketAddress]
  ) {
    let promise = loop.makePromise(of: [SocketAddress].self)
    addresses = promise.futureResult
    let isFirst = Self.waiters.withLock { waiters in
      let isFirst = waiters[host] == nil
      waiters[host, default: []].append(promise)
      return isFirst
    }
    guard isFirst else { return }
    startThread {
      let result = Result { try lookUp(host) }
      let promises = Self.waiters.withLock { $0.removeValue(forKey: host) } ?? []
      for promise in promises { promise.completeWith(result) }
    }
  }

  public func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    addresses(of: .inet, port: port)
  }

  public func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    addresses(of: .inet6, port: port)
  }

  public func cancelQueries() {}

  private func addresses(of family: NIOBSDSocket.ProtocolFamily, port: Int) -> EventLoopFuture<[SocketAddress]> {
    addresses.map { all in
      var matching = all.filter { $0.protocol == family }
      for index in matching.indices { matching[index].port = port }
      return matching
    }
  }

  @Sendable private static func systemAddresses(of host: String) throws -> [SocketAddress] {
    var hints = addrinfo()
    hints.ai_protocol = CInt(IPPROTO_TCP)
    var list: UnsafeMutablePointer<addrinfo>?
    let status = getaddrinfo(host, nil, &hints, &list)
    guard status == 0, let list else { throw Failure(description: String(cString: gai_strerror(status))) }
    defer { freeaddrinfo(list) }
    return sequence(first: list.pointee) { $0.ai_next?.pointee }.compactMap { entry in
      let address = UnsafeRawPointer(entry.ai_addr!)
      switch entry.ai_family {
      case AF_INET: return SocketAddress(address.load(as: sockaddr_in.self), host: host)
      case AF_INET6: return SocketAddress(address.load(as: sockaddr_in6.self), host: host)
      default: return nil
      }
    }
  }
}
