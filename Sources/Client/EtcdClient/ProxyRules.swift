import Essentials
import EtcdAPI
import GRPCWire
import Platform

/// Which endpoints are reached through a proxy. The rules are those of gRPC for Go, and so etcdctl's:
///
///     HTTPS_PROXY   [http://][USER[:PASSWORD]@]HOST[:PORT]   for all endpoints, with or without TLS
///     NO_PROXY      exceptions, separated by commas:
///                     example.com    the domain and its subdomains      10.0.0.1      that address
///                     .example.com   only subdomains; also with `*.`    10.0.0.0/8    that network
///                     NAME:PORT      only on that port; also IP:PORT    *             everything
///
/// Socket files, `localhost` and loopback addresses are always reached directly.
struct ProxyRules: Sendable {
  private let url: String?
  private let exceptions: [String]
  private let allowsClearPassword: Bool

  /// - Parameters:
  ///   - allowsClearPassword: true to send the password of an `https://` proxy in clear, as etcdctl does.
  ///   - variable: looks up an environment variable.
  init(allowsClearPassword: Bool = false, variable: (String) -> String? = { getenv($0).map { String(cString: $0) } }) {
    func value(of name: String) -> String? { [name, name.lowercased()].compactMap(variable).first { !$0.isEmpty } }
    self.allowsClearPassword = allowsClearPassword
    url = value(of: "HTTPS_PROXY")
    let entries = (value(of: "NO_PROXY") ?? "").lowercased().split(separator: ",")
    exceptions = entries.map { entry in entry.filter { !$0.isWhitespace } }
  }

  /// - Throws: if a proxy is needed, and its URL is invalid.
  func proxy(for address: NetworkAddress) throws(EtcdError) -> HTTPProxy? {
    guard let url, case .host(let host, let port) = address else { return nil }
    let name = host.lowercased()
    if name == "localhost" || Self.isHost(name, in: "127.0.0.0/8") || Self.isHost(name, in: "::1/128") { return nil }
    if exceptions.contains(where: { Self.exception($0, covers: name, port) }) { return nil }
    guard let proxy = Self.proxy(at: url) else {
      // Don't quote the value in the error, because any part of it may be a password.
      throw EtcdError(
        .invalidArgument, "HTTPS_PROXY is not the URL of a proxy",
        remedy:
          "set HTTPS_PROXY to http://[USER:PASSWORD@]HOST:PORT, with special characters percent-encoded, or unset it")
    }
    if !allowsClearPassword, url.lowercased().hasPrefix("https://"), URLComponents(string: url)?.password != nil {
      throw EtcdError(
        .invalidArgument, "the password in HTTPS_PROXY would be sent unencrypted",
        cause: "the URL begins with https://, but etch, like etcdctl, uses no TLS to reach a proxy",
        remedy: "to send the password anyway, write http:// and the proxy's port")
    }
    return proxy
  }

  // MARK: The proxy's URL

  private static func proxy(at url: String) -> HTTPProxy? {
    guard let parts = URLComponents(string: url.contains("://") ? url : "http://\(url)"),
      let defaultPort = ["http": 80, "https": 443][parts.scheme?.lowercased() ?? ""],
      let host = parts.host?.filter({ $0 != "[" && $0 != "]" }), !host.isEmpty,
      (1...65535).contains(parts.port ?? defaultPort),
      // Reject a password with an unescaped `/`, `?` or `#`. Its start would be parsed as the port, and printed.
      !(parts.path + (parts.query ?? "") + (parts.fragment ?? "")).contains("@")
    else { return nil }
    let credentials = parts.user.map { Data("\($0):\(parts.password ?? "")".utf8).base64EncodedString() }
    return HTTPProxy(.host(host, port: parts.port ?? defaultPort), authorization: credentials.map { "Basic \($0)" })
  }

  // MARK: Exceptions

  private static func exception(_ entry: String, covers host: String, _ port: Int) -> Bool {
    if entry == "*" { return true }
    if entry.contains("/") { return isHost(host, in: entry) }
    var name = entry
    if NetworkAddress.bytes(ofIP: entry) == nil, let colon = entry.lastIndex(of: ":") {
      let entryPort = entry[colon...].dropFirst()
      guard entryPort.isEmpty || entryPort == String(port) else { return false }
      name = entry[..<colon].filter { $0 != "[" && $0 != "]" }
    }
    if let address = NetworkAddress.bytes(ofIP: host) { return address == NetworkAddress.bytes(ofIP: name) }
    if name.hasPrefix("*.") { name.removeFirst() }
    if name.hasPrefix(".") { return host.hasSuffix(name) }
    return !name.isEmpty && (host == name || host.hasSuffix(".\(name)"))
  }

  /// True if a host is an address of a network such as `10.0.0.0/8`.
  private static func isHost(_ host: String, in network: String) -> Bool {
    let parts = network.split(separator: "/")
    guard parts.count == 2, let prefix = NetworkAddress.bytes(ofIP: String(parts[0])), let length = Int(parts[1]),
      (0...prefix.count * 8).contains(length), let address = NetworkAddress.bytes(ofIP: host),
      address.count == prefix.count
    else { return false }
    return (0..<length).allSatisfy { bit in (prefix[bit / 8] ^ address[bit / 8]) & (0x80 >> (bit % 8)) == 0 }
  }
}
