import Platform
import GRPCWire
import NIOCore
import NIOPosix
import NIOSSL
import TransportSecurity

/// The reason why another member couldn't be reached or didn't answer.
struct PeerFailure: Error, Equatable, CustomStringConvertible {
  var description: String
  /// Whether the peer's host refused the connection because no process listens there.
  var isConnectionRefused: Bool
  /// True if this member refused the other member's certificate.
  var isAboutCertificate = false

  init(_ description: String, isConnectionRefused: Bool = false) {
    self.description = description
    self.isConnectionRefused = isConnectionRefused
  }

  static let closed = PeerFailure("the connection was closed")
  static let silent = PeerFailure("timed out waiting for a response")

  init(_ error: any Error) {
    switch error {
    case let error as PeerFailure: self = error
    case let error as NIOConnectionError:
      if let first = error.connectionErrors.first {
        self.init(first.error)
      } else {
        self.init("the name '\(error.host)' has no address")
      }
    case let error as IOError:
      let text = SystemCalls.errorText(error.errnoCode).lowercased()
      self.init(text, isConnectionRefused: error.errnoCode == ECONNREFUSED)
    case ChannelError.connectTimeout: self.init("the connection attempt timed out")
    case let refusal as CertificateRefusal:
      self.init("\(refusal.cause); \(refusal.remedy)")
      isAboutCertificate = true
    case is NIOSSLError, is BoringSSLError: self.init(tlsError: "\(error)")
    default: self.init("\(error)")
    }
  }

  private init(tlsError text: String) {
    if text.contains("WRONG_VERSION_NUMBER") || text.contains("HTTP_REQUEST") {
      self.init("the peer doesn't use TLS, so its URL must begin with http://")
    } else if text.contains("ALERT") {
      self.init(
        "the peer ended the TLS handshake (\(TLSFailure.reason(in: text))); check the peer's log for the reason")
    } else {
      self.init("TLS failed: \(TLSFailure.reason(in: text))")
    }
  }
}
