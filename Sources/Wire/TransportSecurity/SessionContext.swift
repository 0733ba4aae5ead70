import Essentials
import NIOSSL
import Synchronization

/// A server's TLS context, for as long as the sessions that began with it may be resumed.
///
/// BoringSSL doesn't verify a client that resumes a session. But only the context that issued a session's ticket can read it.
/// So the context is replaced whenever a verdict may have changed, and clients then show their certificates again.
final class SessionContext: Sendable {
  let context: NIOSSLContext
  /// Of the files by which clients were verified.
  private let versions: [Int]
  /// When the first certificate in the chain of any accepted client expires.
  private let end = Mutex(Date.distantFuture)

  init(_ configuration: TLSConfiguration, versions: [Int]) throws {
    context = try NIOSSLContext(configuration: configuration)
    self.versions = versions
  }

  func noteAccepted(_ chain: [ParsedCertificate]) {
    end.withLock { $0 = chain.map(\.notAfter).reduce($0, min) }
  }

  func isValid(for versions: [Int]) -> Bool { versions == self.versions && Date() <= end.withLock { $0 } }
}
