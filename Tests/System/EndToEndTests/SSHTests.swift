import Foundation
import TestSupport
import Testing

@Suite struct SSHTests {
  @Test("Without ssh, the error says what to install")
  func missingProgram() async throws {
    let output = try await Program.run(
      "env", ["PATH=/nonexistent", Program.etch, "--ssh", "127.0.0.1", "--endpoints", "127.0.0.1:1", "get", "a"])
    #expect(output.status != 0)
    #expect("\(output)".contains("ssh was not found in PATH"))
  }
}
