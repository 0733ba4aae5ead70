import Foundation
import TestSupport
import Testing

/// Servers whose certificates are verified by the machine's own authorities, without `--cacert`.
@Suite("The authorities of the system", .needsEtcd35, .timeLimit(.minutes(2)))
struct SystemAuthorityTests {
  private let certificates = TestCertificates.shared

  private func etch(_ arguments: [String], _ variables: TestEnvironment.Changes) async throws -> Program.Output {
    try await Program.run(Program.etch, arguments, environment: variables)
  }

  @Test("SSL_CERT_FILE and SSL_CERT_DIR name them, as for etcdctl")
  func variables() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.server))
    let folder = TemporaryFolder()
    try folder.write(try String(contentsOfFile: certificates.authority.certificate, encoding: .utf8), to: "ca.pem")
    for variables in [
      ["SSL_CERT_FILE": folder.file("ca.pem")],
      ["SSL_CERT_DIR": "/nowhere:\(folder.path)", "SSL_CERT_FILE": "/nowhere"],
    ] {
      let output = try await etch(["--endpoints", server.clientURL, "put", "a", "1"], variables)
      #expect(output.text == "OK\n", "\(variables): \(output)")
    }
    let unknown = try await etch(["--endpoints", server.clientURL, "put", "a", "1"], .defaultTimeouts)
    #expect(unknown.errorText.contains("which is not trusted here"), "\(unknown)")
  }

  @Test("An authority in the system's folder counts beside the bundle", .needsUserNamespaces)
  func folder() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.server))
    let script = #"""
      mount -t tmpfs none /etc/ssl && mkdir /etc/ssl/certs && cp "$1" /etc/ssl/certs/ca-certificates.crt &&
        cp "$2" /etc/ssl/certs/ours.pem && exec "$0" --endpoints "$3" put a 1
      """#
    let files = [certificates.otherAuthority.certificate, certificates.authority.certificate]
    let output = try await Program.run(
      "unshare", ["--map-root-user", "--mount", "sh", "-c", script, Program.etch] + files + [server.clientURL])
    #expect(output.text == "OK\n", "\(output)")
  }

  /// Runs the program on a machine without ca-certificates, like most containers.
  private func etchWithoutAuthorities(_ arguments: String...) async throws -> Program.Output {
    let script = #"""
      for folder in /etc/ssl /etc/pki; do [ ! -d $folder ] || mount -t tmpfs none $folder || exit 99; done
      exec "$0" "$@"
      """#
    return try await Program.run(
      "unshare", ["--map-root-user", "--mount", "sh", "-c", script, Program.etch] + arguments)
  }

  @Test("If there are none, the error says so", .needsUserNamespaces)
  func none() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.server))
    let get = try await etchWithoutAuthorities("--endpoints", server.clientURL, "get", "a")
    #expect(get.status != 0)
    #expect(get.errorText.contains("no CA certificates are installed on this machine"), "\(get)")
    #expect(get.errorText.contains("SSL_CERT_FILE or --cacert"), "\(get)")
    let careless = try await etchWithoutAuthorities(
      "--endpoints", server.clientURL, "--insecure-skip-tls-verify", "put", "a", "1")
    #expect(careless.text == "OK\n", "\(careless)")
  }

  @Test("An https endpoint that a member advertises doesn't end the program then", .needsUserNamespaces)
  func advertised() async throws {
    let secure = "https://127.0.0.1:\(FreePort.pick())"
    let server = try await RealEtcd.start(.v35, .init(arguments: ["--advertise-client-urls", secure]))
    let status = try await etchWithoutAuthorities("--endpoints", server.clientURL, "endpoint", "status", "--cluster")
    #expect(status.status == 1)
    #expect(status.errorText.contains("no CA certificates are installed on this machine"), "\(status)")
  }
}
