import Foundation
import TestSupport
import Testing

/// Restarts, replaces and defragments the members of an embedded cluster.
@Suite(.timeLimit(.minutes(60))) struct RollingOperationTests {
  private func lab(_ lines: String...) async throws -> Program.Output {
    let script = (["put kept 1"] + lines + ["assert value(kept) = 1"]).flatMap { ["-c", $0] }
    return try await Program.run(Program.etch, ["--nodes", "3"] + script, timeout: .seconds(600))
  }

  @Test("An embedded cluster restarts its nodes, a dead one first, and runs the program for each")
  func restart() async throws {
    let output = try await lab(
      "lab kill node-2", "put a 1", "member restart -- sh -c 'echo turn $ETCH_MEMBER_NAME $ETCH_MEMBER_HOST'")
    let turns = output.text.split(separator: "\n").filter { $0.hasPrefix("turn") }
    #expect(output.status == 0 && turns.first == "turn node-2 node-2" && Set(turns).count == 3, "\(output)")
  }

  @Test("An embedded cluster replaces a node, and goes on with a learner that was added")
  func replacement() async throws {
    let output = try await lab(
      "lab pause node-2", "put a 1", "member replace node-2", "member add node-4 http://node-4:2380 --learner",
      "member replace node-1 http://node-4:2380", "member list")
    let listed = output.text.split(separator: "\n").filter { $0.hasSuffix(", false") }.map {
      $0.split(separator: ", ")[2]
    }
    #expect(output.status == 0 && listed.sorted() == ["node-2", "node-3", "node-4"], "\(output)")
  }

  @Test(
    "Nothing is done that would cost the quorum",
    arguments: ["member restart node-1", "member replace node-1", "member remove node-1", "defrag --rolling"])
  func refusal(line: String) async throws {
    let output = try await lab("lab stop node-2", "put a 1", line)
    #expect(output.status == 1 && output.errorText.contains("node-2 does not answer"), "\(output)")
    #expect(output.text == "OK\nnode-2 stopped\nOK\n")
  }

  @Test("A failing program ends the restart, and prints the command that resumes it")
  func failingProgram() async throws {
    let output = try await lab(
      "lab kill node-2", "put a 1",
      "member restart node-3 node-2 --wait-timeout 5m -- sh -c 'test $ETCH_MEMBER_NAME = node-2'")
    #expect(output.status == 1 && output.errorText.contains("\n  done:   restarted node-2"), "\(output)")
    #expect(output.errorText.contains("began restarting node-3, which may still be down"))
    let resume = "member restart node-3 --wait-timeout 5m0s -- sh -c 'test $ETCH_MEMBER_NAME = node-2'"
    #expect(output.errorText.contains("\n  run: \(resume)\n"), "\(output)")
  }
}
