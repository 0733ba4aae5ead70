import GoText

/// A URL as used by etcd's flags and members: `http://10.0.0.1:2379`, `https://[::1]:2379`, `unix://localhost:2379` (a
/// socket file with that name in the current directory) and `unix:///run/etcd.sock`, supported since etcd 3.6.
public struct EtcdURL: Sendable, Hashable, Comparable {
  public enum Scheme: String, Sendable {
    case http, https, unix, unixs

    public var isTLS: Bool { self == .https || self == .unixs }
    public var isSocketFile: Bool { self == .unix || self == .unixs }
  }

  public let scheme: Scheme
  /// Without the brackets of an IPv6 address. Empty for a socket's absolute path.
  public let host: String
  /// Nil for a socket.
  public let port: UInt16?
  /// The part after `scheme://`: `10.0.0.1:2379`, `[::1]:2379`, or a socket's path.
  public let address: String
  /// The whole URL as etcd writes it.
  public let text: String

  public static func < (left: EtcdURL, right: EtcdURL) -> Bool { left.text < right.text }

  /// - Throws: the messages of etcd (client/pkg/types/urls.go) and of Go's `url.Parse`.
  public init(_ input: some StringProtocol) throws(EtcdError) {
    let input = String(input.trimmingWhitespace())
    let parts = try Self.split(input)
    guard let scheme = Scheme(rawValue: parts.scheme) else {
      throw Self.invalidURL("URL scheme must be http, https, unix, or unixs: \(input)")
    }
    self.scheme = scheme
    address = parts.rest
    text = "\(scheme.rawValue)://\(parts.rest)"
    if scheme.isSocketFile, address.hasPrefix("/"), address.count > 1 {  // A socket's absolute path.
      host = ""
      port = nil
      return
    }
    let authority = address.prefix { $0 != "/" && $0 != "?" && $0 != "#" }
    let (host, port) = try Self.hostAndPort(authority, of: input)
    if authority.count < address.count { throw Self.invalidURL("URL must not contain a path: \(input)") }
    self.host = host
    if scheme.isSocketFile {
      self.port = nil
      return
    }
    guard let number = UInt16(port) else { throw Self.invalidURL("URL has no port from 0 to 65535: \(input)") }
    self.port = number
  }

  /// Parses the URLs of a flag, sorted and without duplicates, as in etcd.
  public static func list(_ text: String) throws(EtcdError) -> [EtcdURL] {
    var urls: [EtcdURL] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let url = try EtcdURL(part)
      if !urls.contains(url) { urls.append(url) }
    }
    return urls.sorted()
  }

  /// Parses the peer URLs of a member, sorted, with the checks of etcd's client.
  ///
  /// A socket's absolute path is refused, because etcd 3.5 would store that URL, fail to parse it, and then panic at
  /// every start.
  public static func peerURLs(_ texts: [some StringProtocol]) throws(EtcdError) -> [EtcdURL] {
    if texts.isEmpty { throw invalidURL("no valid URLs given") }
    var urls: [EtcdURL] = []
    for text in texts {
      let url = try EtcdURL(text)
      if url.host.isEmpty, url.scheme.isSocketFile { throw missingPort(url.text) }
      urls.append(url)
    }
    return urls.sorted()
  }

  // MARK: Parsing

  /// Splits off the scheme, which is empty if there is none. Throws the errors of Go's `url.Parse` for an invalid one.
  private static func split(_ text: String) throws(EtcdError) -> (scheme: String, rest: String) {
    let firstSegment = text.prefix { $0 != "/" && $0 != "?" && $0 != "#" }
    guard let colon = firstSegment.firstIndex(of: ":") else { return ("", text) }
    let scheme = text[..<colon]
    if scheme.isEmpty { throw parseError(text, "missing protocol scheme") }
    let isValidScheme =
      scheme.first!.isASCII && scheme.first!.isLetter
      && scheme.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "+-.".contains($0)) }
    if !isValidScheme { throw parseError(text, "first path segment in URL cannot contain colon") }
    let rest = text[text.index(after: colon)...]
    return (scheme.lowercased(), String(rest.hasPrefix("//") ? rest.dropFirst(2) : ""))  // No `//` means no address.
  }

  private static func hostAndPort(
    _ authority: Substring, of text: String
  ) throws(EtcdError) -> (host: String, port: Substring) {
    let isBracketed = authority.hasPrefix("[")
    var hostEnd = authority.lastIndex(of: ":") ?? authority.endIndex
    if isBracketed {
      guard let bracket = authority.lastIndex(of: "]") else { throw parseError(text, "missing ']' in host") }
      hostEnd = authority.index(after: bracket)
    }
    let port = authority[hostEnd...]
    let isNumericPort = port.hasPrefix(":") && port.dropFirst().allSatisfy { $0.isASCII && $0.isNumber }
    guard port.isEmpty || isNumericPort else {
      throw parseError(text, "invalid port \(GoValue.quoted(String(port))) after host")
    }
    let host = authority[..<hostEnd]
    let isUnbracketedIPv6 = !isBracketed && host.contains(":")
    if port.isEmpty || isUnbracketedIPv6 { throw missingPort(text) }
    return (String(isBracketed ? host.dropFirst().dropLast() : host), port.dropFirst())
  }

  private static func parseError(_ text: String, _ reason: String) -> EtcdError {
    invalidURL("parse \(GoValue.quoted(text)): \(reason)")
  }

  private static func missingPort(_ text: String) -> EtcdError {
    invalidURL("URL address does not have the form \"host:port\": \(text)")
  }

  private static func invalidURL(_ message: String) -> EtcdError {
    EtcdError(.invalidArgument, message, remedy: "use a URL like http://10.0.0.2:2380")
  }
}
