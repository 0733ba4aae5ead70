import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import TransportSecurity

/// Settings for servers and clients with the test certificates.
enum TLSFixture {
  private static let certificates = TestCertificates.shared

  static func settings(_ pair: TestCertificates.Pair? = nil, _ change: (inout TLSSettings) -> Void = { _ in })
    -> TLSSettings
  {
    let pair = pair ?? certificates.server
    var settings = TLSSettings(certificateFile: pair.certificate, keyFile: pair.key)
    change(&settings)
    return settings
  }

  static func mutual(_ change: (inout TLSSettings) -> Void = { _ in }) -> TLSSettings {
    settings {
      $0.trustedCAFile = certificates.authority.certificate
      change(&$0)
    }
  }

  static func tls(
    _ pair: TestCertificates.Pair? = nil, authority: TestCertificates.Pair? = nil
  ) -> RemoteEtcd.TLS {
    var tls = RemoteEtcd.TLS()
    tls.caFile = (authority ?? certificates.authority).certificate
    tls.certificateFile = pair?.certificate
    tls.keyFile = pair?.key
    return tls
  }

  /// The cause of a put's failure; nil if it succeeds.
  static func put(_ url: String, _ tls: RemoteEtcd.TLS?) async throws -> String? {
    var configuration = RemoteEtcd.Configuration(endpoints: [url])
    configuration.tls = tls
    let etcd = try RemoteEtcd(configuration)
    do {
      _ = try await etcd.put(PutRequest("a"))
      await etcd.close()
      return nil
    } catch {
      await etcd.close()
      return error.cause ?? error.message
    }
  }
}
