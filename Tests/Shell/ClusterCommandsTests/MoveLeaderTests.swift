import TestSupport
import Testing

@Suite("Transferring leadership to the leader", .timeLimit(.minutes(3)))
struct MoveLeaderTests {
  @Test("A terminal says that nothing changed, and a script gets etcdctl's output")
  func alreadyLeader() async throws {
    let arguments = ["--nodes", "1", "move-leader", "node-1"]
    #expect(try await Program.run(Program.etch, arguments).text.hasPrefix("Leadership transferred"))
    let terminal = try PseudoTerminal.run(Program.etch, arguments: arguments)
    try terminal.wait(for: "is already the leader")
  }
}
