import NIOSSL

/// The reason why a TLS handshake with a client failed.
public struct TLSFailure: Error, CustomStringConvertible {
  /// The error of NIOSSL, or why the client's certificate was refused.
  public let error: any Error

  public var description: String {
    let text = "\(error)"
    // Search only the TLS library's errors for codes. Other errors may quote arbitrary names from a certificate.
    guard error is NIOSSLError || error is BoringSSLError else { return text }
    func hasAny(of parts: String...) -> Bool { parts.contains(where: text.contains) }
    if hasAny(of: "PEER_DID_NOT_RETURN_A_CERTIFICATE") { return "the client sent no certificate" }
    if hasAny(of: "HTTP_REQUEST", "WRONG_VERSION_NUMBER", "HTTPS_PROXY_REQUEST") { return "the client doesn't use TLS" }
    if hasAny(of: "UNSUPPORTED_PROTOCOL", "NO_SUPPORTED_VERSIONS_ENABLED") {
      return "the client supports no TLS version that this server allows"
    }
    if hasAny(of: "NO_SHARED_CIPHER") { return "the client supports no cipher suite that this server allows" }
    if hasAny(of: "ALERT") {
      return hasAny(of: "UNKNOWN_CA", "BAD_CERTIFICATE", "CERTIFICATE_EXPIRED", "CERTIFICATE_UNKNOWN")
        ? "the client does not trust this server's certificate (\(Self.alert(in: text)))"
        : "the client ended the handshake (\(Self.alert(in: text)))"
    }
    return Self.reason(in: text)
  }

  /// BoringSSL's reason in an error's text, without its numbers and source file: `key usage bit incorrect`.
  public static func reason(in text: String) -> String {
    guard let start = text.firstRange(of: "OPENSSL_internal:")?.upperBound else { return text }
    return text[start...].prefix { $0.isLetter || $0.isNumber || $0 == "_" }.replacing("_", with: " ").lowercased()
  }

  /// The alert in readable form: `bad certificate` for `SSLV3_ALERT_BAD_CERTIFICATE`.
  private static func alert(in text: String) -> String {
    let words = text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
    guard let word = words.first(where: { $0.contains("_ALERT_") }) else { return text }
    let parts = word.split(separator: "_")
    return parts.drop { $0 != "ALERT" }.dropFirst().joined(separator: " ").lowercased()
  }
}
