import Foundation
import TestSupport
import Testing

/// Checks the rules of Tests/Harness/README.md.
@Suite(.timeLimit(.minutes(5))) struct HarnessTests {
  private func python(_ script: String) async throws -> Program.Output {
    let harness = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../Harness").path
    return try await Program.run(
      "python3", ["-B", "-c", "import servers\n" + script],
      environment: Program.environment.merging(["PYTHONPATH": harness]) { $1 })
  }

  @Test("No port is handed out twice")
  func distinctPorts() {
    let ports = (0..<10).map { _ in FreePort.pick(count: 21) }.flatMap { $0..<$0 + 21 }
    #expect(Set(ports).count == ports.count)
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
    arguments: RealEtcd.installed + [.etch])
  func sameReadiness(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    #expect(try await !HTTPClient.request("GET", "/version", to: server.clientPort).body.contains("not_decided"))
    let script = "import http.client; print(servers.is_ready(http.client.HTTPConnection('\(server.clientAddress)')))"
    #expect(try await python(script).text == "True\n")
    server.kill()
    #expect(try await python(script).text == "False\n")
  }

  @Test("A server without a cluster version is not ready")
  func undecidedVersion() async {
    let script = "echo cluster version: to_be_decided; echo ready to serve client requests"
    await #expect(throws: Program.Failure.self) {
      try await ServedProcess.start(["-c", script], program: "sh", isServe: false)
    }
  }
}
