import EtcdAPI
import GRPCWire

/// A server's address in the formats that etcdctl accepts:
///
///     127.0.0.1:2379   localhost   [::1]:2379      TLS only if a TLS option is given
///     http://10.0.0.1:2379                         never TLS
///     https://etcd-1.example:2379                  always TLS
///     unix:///run/etcd.sock   unix:etcd.sock       a socket file; TLS with `unixs:`
struct Endpoint: Sendable, Hashable {
  enum Security: Sendable, Hashable {
    case plaintext
    case tls
    /// TLS if there are TLS options.
    case asConfigured
  }

  static let defaultPort = 2379

  let text: String
  let address: NetworkAddress
  let security: Security

  init(_ text: String) throws(EtcdError) {
    self.text = text
    let (scheme, rest) = Endpoint.split(text)
    switch scheme {
    case "unix", "unixs":
      guard !rest.isEmpty else { throw Endpoint.invalid(text, "the path of the socket file is missing") }
      address = .unix(path: String(rest))
      security = scheme == "unixs" ? .tls : .asConfigured
    case nil, "http", "https":
      if let separator = rest.first(where: { $0.isWhitespace || $0 == ";" }) {
        throw Endpoint.invalid(
          text, "endpoints must be separated by commas, not \(separator == ";" ? "semicolons" : "spaces")")
      }
      // gRPC has no use for a path, and etcdctl ignores it, too.
      let authority = scheme == nil ? rest : rest.prefix { $0 != "/" }
      address = try Endpoint.hostAndPort(authority, of: text)
      switch scheme {
      case nil: security = .asConfigured
      case "https": security = .tls
      default: security = .plaintext
      }
    case let scheme?:
      throw Endpoint.invalid(text, "the scheme '\(scheme)' is not http, https, unix or unixs")
    }
  }

  var authority: String { address.authority }

  private static func split(_ text: String) -> (scheme: String?, rest: Substring) {
    if let colon = text.utf8.firstIndex(of: UInt8(ascii: ":")) {
      let scheme = text[..<colon].lowercased()
      let rest = text[text.index(after: colon)...]
      if rest.hasPrefix("//") { return (scheme, rest.dropFirst(2)) }
      if scheme == "unix" || scheme == "unixs" { return (scheme, rest) }
    }
    return (nil, text[...])
  }

  private static func hostAndPort(_ authority: Substring, of text: String) throws(EtcdError) -> NetworkAddress {
    var host = authority
    var port: Substring = ""  // Includes the leading colon.
    let scalars = authority.unicodeScalars  // A colon that a combining mark follows is not the character ":".
    if authority.hasPrefix("[") {
      guard let close = authority.firstIndex(of: "]") else {
        throw invalid(text, "the IPv6 address has no closing ']'")
      }
      host = authority[authority.index(after: authority.startIndex)..<close]
      port = authority[authority.index(after: close)...]
      guard port.isEmpty || port.hasPrefix(":") else { throw invalid(text, "']' must be followed by ':' and a port") }
    } else if let colon = scalars.firstIndex(of: ":"), colon == scalars.lastIndex(of: ":") {
      // Only a single colon separates a port. Several colons without brackets are an IPv6 address.
      host = Substring(scalars[..<colon])
      port = Substring(scalars[colon...])
    }
    guard !host.isEmpty else { throw invalid(text, "the host is missing") }
    guard !host.contains("@") else { throw invalid(text, "'\(host)' is not a valid host") }
    guard !port.isEmpty else { return .host(String(host), port: defaultPort) }
    let digits = Substring(port.unicodeScalars.dropFirst())
    guard let number = UInt16(digits), number > 0 else {
      throw invalid(text, "the port '\(digits)' is not a number from 1 to 65535")
    }
    return .host(String(host), port: Int(number))
  }

  private static func invalid(_ text: String, _ cause: String) -> EtcdError {
    let rest = split(text).rest
    // Mask the password in `USER:PASSWORD@HOST`, whatever made the endpoint invalid.
    if let colon = rest.firstIndex(of: ":"), let at = rest[colon...].lastIndex(of: "@") {
      return EtcdError(
        .invalidArgument, "'\(text[...colon])***\(text[at...])' is not a valid endpoint",
        cause: "an endpoint can't contain a user name and password", remedy: "pass the credentials with --user")
    }
    if text.hasPrefix("ssh://") {
      let destination = rest.contains(":") ? text : String(rest)  // Only the URL form can include a port.
      return EtcdError(
        .invalidArgument, "'\(text)' is not a valid endpoint", cause: cause,
        remedy: "to connect through SSH, use `--ssh \(destination) --local`")
    }
    return EtcdError(
      .invalidArgument, "'\(text)' is not a valid endpoint", cause: cause,
      remedy: """
        use HOST:PORT, http://HOST:PORT, https://HOST:PORT or unix:///PATH, and separate multiple endpoints with \
        commas
        """
    )
  }
}
