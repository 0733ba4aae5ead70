import Foundation
import TestSupport
import Testing

struct ConnectionLimitInteropTests {
  private static let script = Repository.file("Tests/System/Faults/descriptors.py")
  private static let starts = TestTier.count(merge: 1)

  private func crowd(_ target: String, _ flags: String...) async throws {
    let arguments = [Self.script, Program.etch, target, "\(FreePort.pick(count: 3))"] + flags
    let output = try await Program.run("python3", arguments, timeout: .seconds(300))
    #expect(output.status == 0, "\(output)")
  }

  @Test("Beside idle clients, the server writes through a checkpoint and a log rotation", .needsProgram("python3"))
  func idleClients() async throws {
    for _ in 0..<Self.starts { try await crowd("client", "--rotate") }
  }

  @Test(
    "Idle connections to any other listener leave the reserve free", .needsProgram("python3"),
    arguments: ["peer", "metrics", "embedded"])
  func otherListeners(target: String) async throws { try await crowd(target) }
}
