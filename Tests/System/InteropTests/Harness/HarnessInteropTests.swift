import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct HarnessInteropTests {
  private func python(_ script: String) async throws -> Program.Output {
    let harness = Repository.file("Tests/Shared/Harness")
    return try await Program.run(
      "python3", ["-B", "-c", "import servers\n" + script],
      environment: ["PYTHONPATH": harness])
  }

  @Test("Another process can't take a reserved port, even if nothing listens on it", .needsProgram("python3"))
  func reservedPorts() async throws {
    let output = try await python(
      """
      servers.BLOCK_STARTS = [max(start for start in servers.BLOCK_STARTS if start < \(FreePort.pick()))]
      print(servers.free_port())
      """)
    #expect(output.errorText.contains("cannot reserve any ports"), "\(output)")
  }

  @Test(
    "A server that is ready for Swift is ready for Python", .needsProgram("python3"),
    arguments: RealEtcd.releases + [.etch])
  func sameReadiness(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    #expect(try await !HTTPClient.request("GET", "/version", to: server.clientPort).body.contains("not_decided"))
    let script = "import http.client; print(servers.is_ready(http.client.HTTPConnection('\(server.clientAddress)')))"
    #expect(try await python(script).text == "True\n")
    server.kill()
    #expect(try await python(script).text == "False\n")
  }
}
