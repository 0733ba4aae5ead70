import DiskIO
import Essentials
import EtcdAPI
import Logging

extension TLSSettings {
  /// Settings for `--auto-tls`, with a self-signed certificate. The first start generates it. Later starts reuse it,
  /// because clients may have been configured to trust it.
  ///
  /// - Parameters:
  ///   - folder: the directory for the certificate and its key.
  ///   - hosts: the DNS names and addresses for which the certificate is valid.
  ///   - years: the number of years for which the certificate is valid.
  public static func generated(
    in folder: String, on disk: any Disk, for hosts: [String], years: UInt64, _ ports: Ports, _ logger: Logger
  ) throws(EtcdError) -> TLSSettings {
    var settings = TLSSettings(certificateFile: "\(folder)/cert.pem", keyFile: "\(folder)/key.pem", for: ports)
    settings.verifiesServers = false
    do {
      if try disk.exists(settings.certificateFile), try disk.exists(settings.keyFile) { return settings }
      guard (1...1000).contains(years) else {
        throw EtcdError(
          .invalidArgument, "cannot generate a certificate that is valid for \(years) years",
          remedy: "set --self-signed-cert-validity to a number from 1 to 1000")
      }
      logger.warning(
        "automatically generate certificates", metadata: ["path": "\(folder)", "valid-years": "\(years)"])
      // Start a second early, because swift-certificates rounds times, and the certificate must be valid at once.
      let now = Date() - 1
      let generated = try SelfSignedCertificate(for: hosts, from: now, until: now + Double(years) * 365 * 24 * 3600)
      try disk.createDirectory(folder)
      try disk.replace(settings.keyFile, with: Array(generated.key.utf8))
      try disk.replace(settings.certificateFile, with: Array(generated.certificate.utf8))
      return settings
    } catch let error as EtcdError {
      throw error
    } catch let error as DiskError {
      throw EtcdError(.unavailable, "cannot store a generated certificate", cause: "\(error)", remedy: error.remedy)
    } catch {
      throw EtcdError(.internal, "cannot generate a certificate", cause: "\(error)")
    }
  }
}
