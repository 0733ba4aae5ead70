import Essentials
import NIOSSL
import Synchronization

/// A server's TLS context, with what is needed to decide whether clients may still resume the sessions that it began.
///
/// BoringSSL doesn't verify a client that resumes a session, but a session ticket works only with the context that
/// issued it. Replacing the context after a file changes or a certificate expires forces clients to be verified again.
final class SessionContext: Sendable {
  let context: NIOSSLContext
  /// The versions of the TLS files at the time when the context was created.
  private let versions: [Int]
  /// The earliest expiry of any certificate in the chains of the accepted clients.
  private let earliestExpiry = Mutex(Date.distantFuture)

  init(_ configuration: TLSConfiguration, versions: [Int]) throws {
    context = try NIOSSLContext(configuration: configuration)
    self.versions = versions
  }

  func recordAccepted(_ chain: [ParsedCertificate]) {
    earliestExpiry.withLock { earliestExpiry in
      for certificate in chain { earliestExpiry = min(earliestExpiry, certificate.notAfter) }
    }
  }

  func isValid(for versions: [Int]) -> Bool { versions == self.versions && Date() <= earliestExpiry.withLock { $0 } }
}
