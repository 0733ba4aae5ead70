import Platform
import GRPCWire
import NIOCore
import NIOPosix
import X509

/// The address that another member, or a reader of metrics, connects from. As in etcd, its certificate must be valid for it: a certificate that
/// was copied from another machine is refused.
///
///     no address and no DNS name in the certificate     valid anywhere
///     the address itself                                valid
///     DNS names                                         valid if one of them resolves to the address, or the address to it
struct PeerAddress: Sendable {
  private let address: SocketAddress
  private let name: AllowedName

  /// - Returns: nil for a socket file, which has no address to compare.
  init?(_ address: SocketAddress) {
    guard var text = address.ipAddress else { return nil }
    // The IPv4 address of a client that connects to an IPv6 port.
    let mapped = "::ffff:"
    if text.hasPrefix(mapped), text.contains(".") { text.removeFirst(mapped.count) }
    self.address = address
    name = AllowedName(text)
  }

  func check(_ certificate: ParsedCertificate, of owner: String, on loop: any EventLoop) -> EventLoopFuture<Void> {
    if certificate.hosts.isEmpty || name.isIn(certificate) { return loop.makeSucceededVoidFuture() }
    let refusal = ChainProblem(
      certificate, certificate.mismatch(with: "\(name.text), from which \(owner) connects"),
      remedy: """
        if you expect connections from that address, replace '\(certificate.subject)' with a certificate that \
        lists the address as a SAN
        """
    ).refusal(of: certificate, shownBy: owner)
    let names = certificate.hosts.compactMap { if case .dnsName(let name) = $0 { name } else { nil } }
    if names.isEmpty { return loop.makeFailedFuture(refusal) }
    // Don't block the event loop while the resolver works.
    return NIOThreadPool.singleton.runIfActive(eventLoop: loop) {
      guard hasName(among: names) else { throw refusal }
    }
  }

  private func hasName(among names: [String]) -> Bool {
    // Here, etcd lets a wildcard stand for any number of labels.
    if let own = reverseLookup(),
      names.contains(where: { $0.hasPrefix("*.") ? own.hasSuffix($0.dropFirst()) : own == $0 })
    {
      return true
    }
    // The resolver would end a name at a zero byte.
    return names.contains { !$0.hasPrefix("*") && $0.printable == $0 && Self.lookup($0).contains(name.text) }
  }

  /// The name that the resolver returns for the address.
  private func reverseLookup() -> String? {
    address.withSockAddr { Self.text($0, socklen_t($1), NI_NAMEREQD) }
  }

  /// The addresses of a name.
  private static func lookup(_ name: String) -> [String] {
    var first: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(name, nil, nil, &first) == 0 else { return [] }
    defer { freeaddrinfo(first) }
    var addresses: [String] = []
    var next = first
    while let info = next?.pointee {
      if let text = text(info.ai_addr, info.ai_addrlen, NI_NUMERICHOST) { addresses.append(text) }
      next = info.ai_next
    }
    return addresses
  }

  private static func text(_ address: UnsafePointer<sockaddr>, _ size: socklen_t, _ flags: Int32) -> String? {
    var buffer = [CChar](repeating: 0, count: Int(NI_MAXHOST))
    guard getnameinfo(address, size, &buffer, socklen_t(buffer.count), nil, 0, flags) == 0 else { return nil }
    return buffer.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }
  }
}
