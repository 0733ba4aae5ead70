import TestSupport
import Testing

@testable import GRPCTestSupport

@Suite(.timeLimit(.minutes(3))) struct ServerTLSInteropTests {
  @Test(
    "HTTP is served over TLS beside it", .needsProgram("curl"),
    arguments: [("--http1.1", "1.1"), ("--http2", "2")])
  func http(option: String, version: String) async throws {
    let server = try await ServerUnderTest.start(tls: TestTLS.serving(try TestTLS.serverContext()))
    let output = try await Program.run(
      "curl",
      [
        "-sS", option, "--cacert", TestCertificates.shared.authority.certificate, "-w", "%{http_version}",
        "https://localhost:\(server.port)/hello",
      ])
    #expect(output.text == "hello\n\(version)", "\(output)")
  }
}
