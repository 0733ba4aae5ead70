import Platform
import GRPCWire
import NIOCore
import X509

/// The address from which another member, or a reader of metrics, connects. As in etcd, the certificate must be valid
/// for this address, so that a certificate that was copied from another machine is refused.
///
///     no address and no DNS name in the certificate     valid anywhere
///     the address itself                                valid
///     DNS names                                         valid if a forward or reverse lookup matches one of them
struct PeerAddress: Sendable {
  private let address: SocketAddress
  private let name: AllowedName

  /// - Returns: nil for a socket file, which has no address to compare.
  init?(_ address: SocketAddress) {
    guard var text = address.ipAddress else { return nil }
    // Strip the prefix that an IPv4 client's address has on an IPv6 socket.
    let mapped = "::ffff:"
    if text.hasPrefix(mapped), text.contains(".") { text.removeFirst(mapped.count) }
    self.address = (try? SocketAddress(ipAddress: text, port: 0)) ?? address
    name = AllowedName(text)
  }

  /// The future fails unless the certificate is valid for this address. `owner` is for messages, such as `the peer`.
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
    let reverseMatch = loop.makePromise(of: Bool.self)
    startThread { reverseMatch.succeed(hasReverseName(among: names)) }
    var isValid = reverseMatch.futureResult
    // If the reverse lookup doesn't match, resolve the names one by one until one has this address.
    // Skip wildcards, and names with control characters: the resolver would truncate a name at a zero byte.
    for host in names where !host.hasPrefix("*") && host.printable == host {
      isValid = isValid.flatMap { $0 ? loop.makeSucceededFuture(true) : isAddress(of: host, on: loop) }
    }
    return isValid.flatMapThrowing { if !$0 { throw refusal } }
  }

  private func isAddress(of host: String, on loop: any EventLoop) -> EventLoopFuture<Bool> {
    HostResolver(lookingUp: host, on: loop).addresses
      .map { addresses in addresses.contains { $0.ipAddress == name.text } }
      .recover { _ in false }
  }

  private func hasReverseName(among names: [String]) -> Bool {
    guard let reverseName = reverseLookup() else { return false }
    // Here, etcd lets a wildcard stand for any number of labels.
    return names.contains { $0.hasPrefix("*.") ? reverseName.hasSuffix($0.dropFirst()) : reverseName == $0 }
  }

  /// The first name that the resolver has for the address.
  private func reverseLookup() -> String? {
    var buffer = [CChar](repeating: 0, count: Int(NI_MAXHOST))
    let status = address.withSockAddr {
      getnameinfo($0, socklen_t($1), &buffer, socklen_t(NI_MAXHOST), nil, 0, NI_NAMEREQD)
    }
    guard status == 0 else { return nil }
    return buffer.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }
  }
}
