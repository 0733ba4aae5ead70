import Foundation
import TestSupport
import Testing

/// Checks the rules of Tests/Shared/Harness/README.md.
@Suite(.timeLimit(.minutes(5))) struct HarnessTests {
  @Test("No port is handed out twice")
  func distinctPorts() {
    let ports = (0..<10).map { _ in FreePort.pick(count: 21) }.flatMap { $0..<$0 + 21 }
    #expect(Set(ports).count == ports.count)
  }

  @Test("A server without a cluster version is not ready")
  func undecidedVersion() async {
    let script = "echo cluster version: to_be_decided; echo ready to serve client requests"
    await #expect(throws: Program.Failure.self) {
      try await ServedProcess.start(["-c", script], program: "sh", isServe: false)
    }
  }
}
