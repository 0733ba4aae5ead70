import EtcdAPI
import GRPCWire
import GoText
import NIOCore
import Platform
import TransportSecurity

/// Why an endpoint can't be used, and how to resolve it.
struct ConnectionFailure: Error, Equatable, Sendable {
  var cause: String
  var remedy: String
  var kind = EtcdError.ConnectionProblem.network

  /// The failure of an endpoint that didn't respond before the caller's deadline.
  static let silent = ConnectionFailure(cause: "the connection timed out", remedy: Remedy.reach)

  static func wrongScheme(_ endpoint: Endpoint, serverUsesTLS: Bool) -> ConnectionFailure {
    let address = endpoint.authority
    return serverUsesTLS
      ? ConnectionFailure(
        cause: "the server expects TLS, but this client used plain text",
        remedy: "use https://\(address), and add --cacert if the server's CA is not in the system trust store",
        kind: .protocolMismatch)
      : ConnectionFailure(
        cause: "the server expects plain text, but this client used TLS",
        remedy: "use http://\(address)", kind: .protocolMismatch)
  }

  /// Combines the failures of all endpoints into one error.
  static func combined(_ failures: [(endpoint: Endpoint, failure: ConnectionFailure)]) -> EtcdError {
    let all = failures.map(\.endpoint.text)
    if failures.count == 1 {
      let failure = failures[0].failure
      var error = EtcdError(
        .unavailable, "cannot reach etcd at \(all[0])", cause: failure.cause, remedy: failure.remedy)
      error.connectionProblem = failure.kind
      return error
    }
    var remedies: [String] = []
    for (_, failure) in failures where !remedies.contains(failure.remedy) { remedies.append(failure.remedy) }
    return EtcdError(
      .unavailable, "cannot reach etcd at any of \(all.joined(separator: ", "))",
      cause: failures.map { "\($0.endpoint.text): \($0.failure.cause)" }.joined(separator: "; "),
      remedy: remedies.joined(separator: "; or "))
  }
}

extension EtcdError {
  /// True if the server is reachable but doesn't respond.
  package var isFrozenServer: Bool {
    code == .deadlineExceeded || [.unresponsive, .slowPage, .handshakeTimeout].contains(connectionProblem)
  }
}

extension IOError {
  /// The system's text for the error, such as `connection reset by peer`, without the name of the system call.
  var plainReason: String { SystemCalls.errorText(errnoCode).lowercased() }
}

private enum Remedy {
  static let start = "check that etcd is running and listens at this address, or pass another with --endpoints"
  static let reach = "check that the host is up and no firewall blocks it, or use another endpoint"
  static let clientURL = "use etcd's client URL (usually port 2379), not its peer URL (2380) or metrics URL"
}

extension ConnectionFailure {
  init(_ error: GRPCConnectionError, _ endpoint: Endpoint, _ tls: TLSSetup) {
    switch error {
    case .proxy(let proxy, let failure):
      self.init(failure, of: proxy)
    case .refused:
      self.init(cause: "connection refused: no server is listening there", remedy: Remedy.start, kind: .refused)
    case .unreachable(let failure as SSHFailure):
      self.init(failure, through: tls.tunnel?.destination ?? "")
    case .unreachable(let error as IOError):
      self.init(cause: "the connection failed: \(error.plainReason)", remedy: Remedy.reach)
    case .unreachable(let error):
      self.init(cause: "the connection failed: \(error)", remedy: Remedy.reach)
    case .nameNotResolved(let host, _):
      self.init(cause: "the name '\(host)' can't be resolved", remedy: "check the host name, or use the IP address")
    case .timedOut(isConnected: false):
      self.init(cause: "the connection attempt timed out", remedy: Remedy.reach)
    case .timedOut(isConnected: true):
      self.init(
        cause: "the server accepted the connection but sent nothing",
        remedy: """
          the server may be frozen or have no quorum, so check its log. If the port belongs to another service, use \
          etcd's client URL instead
          """,
        kind: .handshakeTimeout)
    case .tlsFailed(let refusal as CertificateRefusal, _):
      self.init(cause: refusal.cause, remedy: refusal.remedy, kind: .certificate)
    case .tlsFailed(let error, peerCertificate: .some) where "\(error)".contains("ALERT"):
      // An alert after the server's certificate means that the server has rejected this client.
      self.init(refusedWith: tls)
      kind = .certificate
    case .tlsFailed(let error as IOError, _):
      self.init(
        cause: "the connection broke during the TLS handshake: \(error.plainReason)",
        remedy: "the server may be starting or stopping, so check its log")
    case .tlsFailed(let error, _):
      self.init(tlsError: "\(error)")
    case .closedDuringHandshake where tls.isUsed(for: endpoint):
      self.init(closedAfterTLS: tls.ownCertificate)
    case .closedDuringHandshake:
      self.init(
        cause: "the server closed the connection immediately",
        remedy:
          "if this is a forwarded port, check that etcd is running at the other end; otherwise \(Remedy.clientURL)")
    case .notHTTP2(let firstBytes):
      let firstLine = firstBytes.readableBytesView.prefix { !"\r\n".utf8.contains($0) }
      let text = String(decoding: firstLine, as: UTF8.self)
      self.init(
        cause: text.hasPrefix("HTTP/1")
          ? """
          the server responded with HTTP/1 instead of gRPC ('\(text)'), so this may be a peer port, a metrics port \
          or another service
          """
          : """
          the response isn't from etcd; it begins with \
          \(Self.quoted(Array(firstBytes.readableBytesView.prefix(24))))
          """,
        remedy: Remedy.clientURL, kind: .protocolMismatch)
    case .cancelled:
      self = .silent
    }
  }

  /// Explains a handshake in which neither side refused a certificate.
  private init(tlsError text: String) {
    if ["PROTOCOL_VERSION", "UNSUPPORTED_PROTOCOL"].contains(where: text.contains) {
      self.init(
        cause: "the server and this client have no TLS version in common; this client supports 1.2 and 1.3",
        remedy: "enable TLS 1.2 or 1.3 on the server, or upgrade the server", kind: .protocolMismatch)
    } else if text.contains("HANDSHAKE_FAILURE") {
      self.init(
        cause: "the server and this client have no cipher suite in common",
        remedy: "enable more cipher suites on the server (etcd's --cipher-suites)", kind: .protocolMismatch)
    } else if text.contains("ALERT_INTERNAL_ERROR") {
      self.init(
        cause: "the server can't load its certificate for the TLS handshake",
        remedy:
          "check that the server's certificate and key files are readable, and that the key matches the certificate",
        kind: .serverCertificateMissing)
    } else {
      self.init(cause: "the TLS handshake failed: \(TLSFailure.reason(in: text))", remedy: Remedy.clientURL)
    }
  }

  /// Explains a connection that was closed right after the handshake. etcd does this if it rejects the client
  /// certificate.
  private init(closedAfterTLS own: ParsedCertificate?) {
    guard let own else {
      self.init(
        cause: "the server closed the connection right after the TLS handshake",
        remedy: "check the server's log, and make sure that the endpoint is etcd's client URL")
      return
    }
    self.init(
      cause: """
        the server closed the connection right after the TLS handshake: it may have rejected the client \
        certificate '\(own.subject)' because the certificate is revoked or its name is not allowed
        """,
      remedy: "check the server's log, or use a different certificate with --cert and --key", kind: .certificate)
  }

  /// Explains why the server sent a TLS alert. Alerts are vague, so this client checks its own certificate for a cause.
  private init(refusedWith tls: TLSSetup) {
    guard let own = tls.ownCertificate else {
      self.init(
        cause: "the server requires a client certificate, but none was specified",
        remedy: "use --cert and --key to specify a client certificate signed by a CA that the server trusts")
      return
    }
    var reloadFailure = ""
    if let error = tls.reloadError {
      reloadFailure = "; the TLS files have changed, but reloading them failed: \(error.message): \(error.cause ?? "")"
    }
    let refused = "the server refused the client certificate '\(own.subject)'"
    switch tls.refusalOfOwnCertificate {
    case nil:
      self.init(
        cause: """
          \(refused): it may be revoked, have a name that the server doesn't allow, or be signed by a CA \
          ('\(own.issuer)') that the server doesn't trust\(reloadFailure)
          """,
        remedy: "check the server's log for the reason, or use a different certificate with --cert and --key")
    case let refusal? where refusal.isUntrusted:
      self.init(
        cause: "\(refused): it is signed by '\(own.issuer)', which the server may not trust" + reloadFailure,
        remedy: """
          use --cert and --key to specify a client certificate signed by a CA that the server trusts. Include any \
          intermediate CAs in the --cert file. The server's log has the exact reason
          """
      )
    case let refusal?:
      self.init(cause: "the server refused this client: " + refusal.cause + reloadFailure, remedy: refusal.remedy)
    }
  }

  private static func quoted(_ bytes: [UInt8]) -> String {
    let text = bytes.map { (0x20..<0x7f).contains($0) ? String(UnicodeScalar($0)) : "\\x" + $0.hexadecimal(digits: 2) }
    return "\"\(text.joined())\""
  }
}
